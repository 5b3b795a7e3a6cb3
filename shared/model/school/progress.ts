// Where a trainee is in the course. The trainee's own console keeps it, and tells the trainer's when it has joined a class.

import type { Wording } from '../../text.ts';

/** One try at an exercise. */
export interface ExerciseAttempt {
  readonly exerciseId: string;
  readonly level: 'guided' | 'alone';
  readonly seed: number;
  readonly startedMs: number;
  /** Null while it goes on. */
  readonly endedMs: number | null;
  readonly outcome: 'working' | 'passed' | 'failed' | 'left';
  /** The first step that does not hold yet; null when all do. */
  readonly step: { readonly id: string; readonly title: Wording; readonly sinceMs: number } | null;
  readonly lastWrong: Wording | null;
  /** 0 to 100, after the cost of hints. */
  readonly points: number;
}

/** One sitting of the exam. */
export interface ExamResult {
  readonly endedMs: number;
  readonly right: number;
  readonly asked: number;
  /** By the id of the question. */
  readonly answers: Readonly<Record<string, boolean>>;
}
