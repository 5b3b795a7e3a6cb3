// The attempts of a console, for every feature that asks. They are made at the first call: most consoles never go to school.

import { createAttempts, type ExerciseAttempts } from '../../exercises/attempts.ts';
import type { Grounds } from '../../exercises/grounds.ts';
import { openRecords } from '../../exercises/record.ts';
import type { SchoolEngine } from '../school-engine.ts';
import { groundsOf } from './grounds-of.ts';

export interface Exercises extends ExerciseAttempts {
  readonly grounds: Grounds;
}

const made = new WeakMap<SchoolEngine, Exercises>();

/** Its `state` is empty until the first `refresh`. */
export function exercisesOf(engine: SchoolEngine): Exercises {
  const known = made.get(engine);
  if (known) return known;
  const { lifetime, report } = engine;
  const over = new AbortController();
  const grounds = groundsOf(engine, over.signal);
  const records = openRecords(engine.host.paths.data, engine.reportFile);
  const exercises = { ...createAttempts({ grounds, records, lifetime, report }), grounds };
  lifetime.add(() => over.abort()); // added last, so it comes before the wait for the last look
  made.set(engine, exercises);
  return exercises;
}
