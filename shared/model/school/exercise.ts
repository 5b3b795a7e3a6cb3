// Exercises as screens and the command line see them. Nothing here gives away an answer, a hidden fault or a hint that was not taken.

import type { Wording } from '../../text.ts';
import type { RunbookFileProblem } from '../runs/runbook-file.ts';
import type { LabTopologyName } from './class-lab.ts';
import type { ExerciseAttempt } from './progress.ts';

export const EXERCISE_LEVELS = ['guided', 'alone'] as const satisfies readonly ExerciseAttempt['level'][];

/** The exercise that the machine grades in the practical exam. */
export const PRACTICAL_EXERCISE_ID = 'practical';

/** The trainer's tour of ten minutes. */
export const DEMO_EXERCISE_ID = 'demo';

export interface ExerciseSummary {
  readonly id: string;
  /** 1 to 9; null where it belongs to none. */
  readonly session: number | null;
  readonly title: Wording;
  readonly minutes: number;
  /** Null: it needs no servers. */
  readonly shape: LabTopologyName | null;
  readonly steps: number;
  readonly origin: 'shipped' | 'own';
  /** A tour that a trainer shows. It has no points, and is not kept as an attempt. */
  readonly isDemo: boolean;
  /** Markdown. Places that an attempt fills in show as their names. */
  readonly goal: Wording;
}

export interface ExerciseList {
  /** In the order of the course. */
  readonly exercises: readonly ExerciseSummary[];
  /** Files of the user's own that cannot be used. */
  readonly broken: readonly { readonly fileName: string; readonly problems: readonly RunbookFileProblem[] }[];
  /** Where the user's own files lie. */
  readonly folder: string;
}

export interface ExerciseAnswerOption {
  readonly id: string;
  readonly label: Wording;
}

/** What a step asks that is not read from servers. Parts and options are shuffled by the seed. */
export type ExerciseQuestion =
  /** The answer: the ids of all parts, first to last. */
  | { readonly kind: 'order'; readonly parts: readonly ExerciseAnswerOption[] }
  /** The answer: the id of one part for each place, in the order of the places. `server`: where it lies on the diagram. */
  | {
      readonly kind: 'place';
      readonly places: readonly { readonly label: Wording; readonly server: string | null }[];
      readonly parts: readonly ExerciseAnswerOption[];
    }
  /** The answer: a list with the id of one option. */
  | { readonly kind: 'choose'; readonly options: readonly ExerciseAnswerOption[] }
  /** The answer: the source text. */
  | { readonly kind: 'code'; readonly test: string; readonly starter: string };

/** Else whoever tries every option would do as well as whoever looks at the servers. Code may be run as often as one likes. */
export const WRONG_ANSWER_PENALTY = 5;

export type ExerciseStepAnswer = string | readonly string[];

export interface ExerciseHint {
  /** The points that it costs now, or that it did cost. */
  readonly costs: number;
  /** Null until it is taken. They are taken in order. */
  readonly words: Wording | null;
}

/** One line of what the servers or the tests say. `holds` is null where nobody can tell. */
export interface ExerciseFinding {
  readonly holds: boolean | null;
  readonly words: Wording;
}

export interface ExerciseStepView {
  readonly id: string;
  readonly title: Wording;
  /** Steps are judged in order, and one that held stays so. `later`: an earlier one does not hold yet. */
  readonly status: 'holds' | 'given-up' | 'not-yet' | 'cannot-tell' | 'later';
  /** True for the step under way in a timed exercise. */
  readonly mayGiveUp: boolean;
  /** What to do, in Markdown; null when working alone. */
  readonly how: Wording | null;
  /** Where to do it, as `href(screen, id, parameters)` takes it; null when working alone. */
  readonly link: {
    readonly screen: string;
    readonly id: string | null;
    readonly parameters: Readonly<Record<string, string>>;
  } | null;
  /** Null: the step is judged by the servers. */
  readonly question: ExerciseQuestion | null;
  /** The last answer that was given. */
  readonly answer: ExerciseStepAnswer | null;
  readonly findings: readonly ExerciseFinding[];
  /** What the code of the last answer printed. */
  readonly printed: string;
  /** The sentence for the known mistake that is seen now. */
  readonly wrong: Wording | null;
  readonly hints: readonly ExerciseHint[];
}

/** What must hold from start to end. One that is broken fails the attempt. */
export interface ExerciseInvariantView {
  readonly title: Wording;
  readonly status: 'holds' | 'broken' | 'cannot-tell';
  readonly findings: readonly ExerciseFinding[];
  readonly wrong: Wording | null;
}

export interface ExerciseAttemptView {
  readonly attempt: ExerciseAttempt;
  readonly title: Wording;
  /** Markdown. */
  readonly goal: Wording;
  readonly shape: LabTopologyName | null;
  readonly isDemo: boolean;
  /** `preparing`: the lab is being built. `no-lab`: it could not be built, or is gone; a reset builds it again. */
  readonly phase: 'preparing' | 'working' | 'no-lab' | 'ended';
  /** What is being prepared, or what is wrong with the lab. */
  readonly doing: Wording | null;
  readonly steps: readonly ExerciseStepView[];
  readonly always: readonly ExerciseInvariantView[];
  /** With the extra time. Only the practical ends when it is over. */
  readonly allowedMs: number;
  /** The time used is `usedMs`, plus what has passed since `runningSinceMs`. That is null while the clock stands. */
  readonly usedMs: number;
  readonly runningSinceMs: number | null;
}

export interface SchoolState {
  /** The newest attempt, also when it has ended; null before the first, and after leaving. */
  readonly current: ExerciseAttemptView | null;
  /** Oldest first, the current one among them unless it is a demo. */
  readonly attempts: readonly ExerciseAttempt[];
  /** The trainer has stopped the clock. Nothing is judged, answered or started meanwhile. */
  readonly isFrozen: boolean;
}

/** The practical is not failed by a step that was given up: its points and the trainer's marks decide together. */
export function shownOutcome<Outcome extends string>({
  exerciseId,
  outcome,
}: {
  readonly exerciseId: string;
  readonly outcome: Outcome;
}): Outcome | 'scored' {
  return exerciseId === PRACTICAL_EXERCISE_ID && outcome === 'failed' ? 'scored' : outcome;
}
