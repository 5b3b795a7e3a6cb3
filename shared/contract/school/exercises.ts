// Exercises reach only the class lab, never a profile of the user's own: every call here is `read`. A console has one attempt at a time.

import { z } from 'zod';
import { defineRpcCall, EmptyInput, defineRpcStream } from '../define.ts';
import type { RunbookFileProblem } from '../../model/runs/runbook-file.ts';
import { EXERCISE_LEVELS, type ExerciseList, type SchoolState } from '../../model/school/exercise.ts';

const id = z.string().min(1).max(60);
const answer = z.union([z.string().max(50_000), z.array(id).max(20)]);

export const exercisesContract = {
  'school.exercises': defineRpcCall<ExerciseList>()('read', EmptyInput),
  /** The attempt is judged again and again while somebody watches. */
  'school.watch': defineRpcStream<SchoolState>()(EmptyInput, []),
  /** Leaves the attempt under way, and resolves when the lab is ready; the stream tells of it meanwhile. Without a seed, chance picks one. */
  'school.start': defineRpcCall<SchoolState>()(
    'read',
    z.strictObject({
      exerciseId: id,
      level: z.enum(EXERCISE_LEVELS).default('guided'),
      seed: z.number().int().min(0).max(999_999_999).optional(),
    }),
  ),
  /** Judges now. With `settle`, a step gets its `within` before it counts as not done. */
  'school.check': defineRpcCall<SchoolState>()('read', z.strictObject({ settle: z.boolean().default(false) })),
  /** Takes the next hint of the step that is to be done. */
  'school.hint': defineRpcCall<SchoolState>()('read', EmptyInput),
  'school.answer': defineRpcCall<SchoolState>()('read', z.strictObject({ stepId: id, answer })),
  /** In a timed exercise: goes on to the next step, without the points of this one. */
  'school.giveUp': defineRpcCall<SchoolState>()('read', z.strictObject({ stepId: id })),
  /** The same exercise with the same seed, on a fresh lab. */
  'school.reset': defineRpcCall<SchoolState>()('read', EmptyInput),
  /** Undoes the faults and stops the load. */
  'school.leave': defineRpcCall<SchoolState>()('read', EmptyInput),
  'school.freeze': defineRpcCall<SchoolState>()('read', z.strictObject({ frozen: z.boolean() })),
  'school.giveTime': defineRpcCall<SchoolState>()(
    'read',
    z.strictObject({ minutes: z.number().int().min(1).max(240) }),
  ),
  /** The robot trainee does a solution of the attempt under way: the first that passes, unless one is named. It earns no points. */
  'school.solve': defineRpcCall<SchoolState>()('read', z.strictObject({ solution: id.optional() })),
  /** What is wrong with the text of an exercise file. */
  'school.checkFile': defineRpcCall<{ readonly problems: readonly RunbookFileProblem[] }>()(
    'read',
    z.strictObject({ source: z.string().max(200_000) }),
  ),
};
