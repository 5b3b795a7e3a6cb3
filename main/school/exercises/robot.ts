// The robot trainee: it does a solution of the file as a person would, and is judged as a person is.

import type { SchoolState } from '../../../shared/model/school/exercise.ts';
import { appError } from '../../kit/app-error.ts';
import { performExerciseActions } from './acts.ts';
import { EXERCISE_CHECK_INTERVAL_MS, type ExerciseAttempts } from './attempts.ts';
import type { ExerciseSolution } from './format.ts';
import type { ExerciseEnvironment } from './grounds.ts';
import { pickExerciseVariant, type CurrentExerciseAttempt } from './record.ts';

/** Far more than any step needs on a slow machine. */
const PATIENCE_MS = 120_000;

/** Those that fit the variant of that seed. */
export function exerciseSolutionsFor(
  attempt: Pick<CurrentExerciseAttempt, 'file' | 'seed'>,
): readonly ExerciseSolution[] {
  return attempt.file.solutions.filter(
    ({ variant }) => variant === undefined || variant === pickExerciseVariant(attempt)?.name,
  );
}

/** Resolves when the attempt has ended, or stands at the step at which the solution is meant to stop. */
export async function autoSolveExercise(
  attempts: ExerciseAttempts,
  grounds: ExerciseEnvironment,
  name?: string,
): Promise<SchoolState> {
  const { clock, signal } = grounds;
  const first = await attempts.underWay();
  const fitting = exerciseSolutionsFor(first);
  const solution = fitting.find((each) => (name === undefined ? each.passes : each.name === name));
  if (solution === undefined)
    throw appError('not_found', 'school.no-solution', { name, names: fitting.map((each) => each.name).join(', ') });
  await attempts.handToRobot();

  const indexOf = (stepId: string | undefined): number => first.file.steps.findIndex(({ id }) => id === stepId);
  const isOver = ({ current }: SchoolState): boolean =>
    current?.attempt.startedMs !== first.startedMs || current.phase === 'ended' || current.phase === 'no-lab';

  /** False where it did not come to that. */
  async function comesTo(holds: (steps: NonNullable<SchoolState['current']>['steps']) => boolean): Promise<boolean> {
    for (
      const untilMs = clock.now() + PATIENCE_MS;
      clock.now() < untilMs;
      await clock.sleep(EXERCISE_CHECK_INTERVAL_MS, signal)
    ) {
      const state = await attempts.refresh();
      if (isOver(state)) return false;
      if (state.current!.phase === 'working' && holds(state.current!.steps)) return true;
    }
    return false;
  }

  let places = {};
  for (const action of solution.do) {
    const isDue = await comesTo((steps) =>
      'until' in action
        ? ['holds', 'given-up'].includes(steps[indexOf(action.until)]!.status)
        : !('answer' in action) || steps[indexOf(action.answer)]!.status !== 'later',
    );
    if (!isDue) return attempts.refresh();
    const current = await attempts.underWay();
    if (!('answer' in action)) {
      places = await performExerciseActions([action], {
        ...current,
        grounds,
        sinceMs: current.startedMs,
        places: { ...current.places, ...places },
      });
    } else if (current.held === indexOf(action.answer)) {
      await attempts.answer(action.answer, action.with);
    }
  }
  await comesTo((steps) => Boolean(steps[indexOf(solution['stops-at'])]?.wrong));
  return attempts.refresh();
}
