// The board of a class, from what is stored of it. It never guesses: who has not been heard for a while is silent.

import type { ClassBoard, ClassSummary, TraineeRow } from '../../../shared/model/school/classroom.ts';
import { PRACTICAL_EXERCISE_ID } from '../../../shared/model/school/exercise.ts';
import type { ExerciseAttempt } from '../../../shared/model/school/progress.ts';
import type { StoredClass, Trainee } from './class-store.ts';
import { formatClassroomToken } from './token.ts';

/** Trainees report every two seconds, and the listener writes that down every four. */
export const TRAINEE_OFFLINE_AFTER_MS = 20_000;

export const isClassOpen = ({ openUntilMs }: StoredClass, nowMs: number): boolean => (openUntilMs ?? 0) > nowMs;

/** An exercise that the robot solved has no points, and is no result. The practical is told apart. */
export const isPassedExerciseAttempt = ({ outcome, points, exerciseId }: ExerciseAttempt): boolean =>
  outcome === 'passed' && points > 0 && exerciseId !== PRACTICAL_EXERCISE_ID;

export function toClassSummary(stored: StoredClass, nowMs: number): ClassSummary {
  const { id, name, createdMs, servedMs } = stored;
  const status = !isClassOpen(stored, nowMs)
    ? 'closed'
    : nowMs - servedMs < TRAINEE_OFFLINE_AFTER_MS
      ? 'open'
      : 'unserved';
  return { id, name, createdMs, status };
}

export function buildClassBoard(stored: StoredClass, nowMs: number): ClassBoard {
  const summary = toClassSummary(stored, nowMs);
  const isServed = summary.status === 'open';
  const isStuck = ({ signal, presence }: TraineeRow): number => Number(signal === 'stuck' && presence === 'here');
  const trainees = stored.trainees
    .map((trainee) => rowOf(trainee, isServed && nowMs - trainee.heardMs < TRAINEE_OFFLINE_AFTER_MS))
    .toSorted((one, other) => isStuck(other) - isStuck(one) || one.name.localeCompare(other.name));
  return {
    ...summary,
    address: stored.token.address,
    token: isServed ? formatClassroomToken(stored.token) : null,
    openUntilMs: isServed ? stored.openUntilMs : null,
    isFrozen: stored.isFrozen,
    trainees,
    commonWrong: commonWrong(trainees),
  };
}

function rowOf({ id, name, came, heardMs, behindMs, report, orders }: Trainee, isHeard: boolean): TraineeRow {
  const { signal, attempts, exams, refused } = report;
  const newest = attempts.at(-1);
  const passed = attempts.filter(isPassedExerciseAttempt);
  return {
    id,
    name,
    heardMs,
    signal,
    refused,
    presence: came !== 'network' ? came : isHeard ? 'here' : 'silent',
    current:
      newest === undefined
        ? null
        : {
            ...newest,
            startedMs: newest.startedMs + behindMs,
            endedMs: newest.endedMs === null ? null : newest.endedMs + behindMs,
            step: newest.step && { ...newest.step, sinceMs: newest.step.sinceMs + behindMs },
          },
    passed: new Set(passed.map(({ exerciseId }) => exerciseId)).size,
    sittings: exams.length,
    waitingOrders: orders.length,
  };
}

/** The same mistake names another server or figure under another seed, so digits do not tell two apart. */
function commonWrong(rows: readonly TraineeRow[]): ClassBoard['commonWrong'] {
  const all = rows.flatMap(({ current }) => current?.lastWrong ?? []);
  return [...Map.groupBy(all, ({ en }) => en.replaceAll(/\d+/g, '')).values()]
    .map((same) => ({ words: same[0]!, trainees: same.length }))
    .toSorted((one, other) => other.trainees - one.trainees)
    .slice(0, 3);
}
