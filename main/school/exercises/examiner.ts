// One look at an attempt, and what follows from it. Steps are judged in order; a step that held stays so, because the next one may
// undo its state on purpose: a server is stopped, and then started again.

import type { Wording } from '../../../shared/text.ts';
import { durationMs } from '../../runbook-files/format.ts';
import type { ExerciseStep } from './format.ts';
import type { Grounds } from './grounds.ts';
import { judge, mistakeSeen, type ExerciseVerdict } from './judge.ts';
import { lookAt, type Look } from './lab-readings.ts';
import { isLabOf, said } from './placeholders.ts';
import { ended, stepOf, type CurrentAttempt } from './record.ts';
import type { ExerciseObservation } from './view.ts';
import { words } from './words.ts';

const USUAL_WITHIN = '5 s';

export function settlesInMs(step: ExerciseStep | undefined): number {
  if (step !== undefined && step.check === undefined) return 0;
  return durationMs(step?.within ?? USUAL_WITHIN) + durationMs(step?.for ?? '0 s');
}

export interface Examined {
  readonly seen: ExerciseObservation;
  /** Left out where nothing follows. */
  readonly change?: (current: CurrentAttempt) => CurrentAttempt;
}

/** The step lies behind, and the next one is to be done. */
export function advanced(
  current: CurrentAttempt,
  result: CurrentAttempt['results'][string],
  nowMs: number,
): CurrentAttempt {
  const results = { ...current.results, [stepOf(current)!.id]: result };
  const next = { ...current, results, held: current.held + 1, barred: null, stepSinceMs: nowMs };
  return stepOf(next)?.first === undefined ? next : { ...next, preparedBy: process.pid };
}

export function withStepGivenUp(current: CurrentAttempt, nowMs: number): CurrentAttempt {
  const givenUp = [...current.givenUp, stepOf(current)!.id];
  return advanced({ ...current, givenUp }, { answer: null, findings: [], wrong: null }, nowMs);
}

/** No step is left. Who gave one up keeps the points of the others, and has not passed. */
function finished(current: CurrentAttempt, nowMs: number): CurrentAttempt {
  const steps = current.givenUp.length;
  if (steps === 0) return ended(current, 'passed', nowMs);
  return ended({ ...current, lastWrong: words('gaveUp', { steps }) }, 'failed', nowMs);
}

export function createExaminer(grounds: Grounds): (current: CurrentAttempt) => Promise<Examined> {
  const { clock } = grounds;
  let standing = { what: '', sinceMs: 0 };

  /** How long this console has seen just this at every look. */
  function standsForMs(what: string): number {
    if (standing.what !== what) standing = { what, sinceMs: clock.now() };
    return clock.now() - standing.sinceMs;
  }

  async function examineStep(step: ExerciseStep, current: CurrentAttempt, look: Look): Promise<Examined> {
    const verdict = await judge(step.check!, look, current.places, current.file.timed);
    // Halfway through a runbook the servers show many things that would be mistakes at its end.
    const mistake = verdict.holds || grounds.isRunGoing() ? null : await mistakeSeen(step, look, current.places);
    const forMs = standsForMs(JSON.stringify([current.startedMs, step.id, verdict.holds === true, mistake]));
    const leftMs = durationMs(step.for ?? '0 s') - forMs;
    if (verdict.holds && leftMs <= 0) {
      const result = { answer: null, findings: verdict.findings, wrong: null };
      return { seen: {}, change: (now) => advanced(now, result, clock.now()) };
    }
    const wrong: Wording | null = forMs >= durationMs(step.within ?? USUAL_WITHIN) ? mistake : null;
    const staying = verdict.holds
      ? [{ holds: false, words: words('mustStay', { leftMs: Math.ceil(leftMs / 1000) * 1000 }) }]
      : [];
    const seen = { step: { id: step.id, holds: verdict.holds, findings: [...verdict.findings, ...staying], wrong } };
    const isNews = wrong !== null && wrong.en !== current.lastWrong?.en;
    return isNews ? { seen, change: (now) => ({ ...now, lastWrong: wrong }) } : { seen };
  }

  return async (current) => {
    const { file, places, startedMs } = current;
    const step = stepOf(current);
    const finish = (now: CurrentAttempt): CurrentAttempt => finished(now, clock.now());
    if (file.lab === undefined) return step === undefined ? { seen: {}, change: finish } : { seen: {} };
    const lab = await grounds.lab.state();
    if (!isLabOf(places, lab)) return { seen: { noLab: words('labGone') } };

    const look = lookAt(grounds, lab, startedMs);
    const always: Record<string, ExerciseVerdict> = {};
    for (const { id, check, say } of file.always ?? []) {
      const { holds, findings } = (always[id] = await judge(check, look, places));
      if (holds !== false) continue;
      const broken = { broken: { id, findings }, lastWrong: said(say, places) };
      return { seen: { always }, change: (now) => ended({ ...now, ...broken }, 'failed', clock.now()) };
    }
    if (step === undefined) {
      const isOver = Object.values(always).every(({ holds }) => holds) && !grounds.isRunGoing();
      return isOver ? { seen: { always }, change: finish } : { seen: { always } };
    }
    if (step.check === undefined || current.barred !== null) return { seen: { always } };
    const examined = await examineStep(step, current, look);
    return { ...examined, seen: { ...examined.seen, always } };
  };
}
