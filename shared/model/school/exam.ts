// The exam as screens and the command line see it, and its rules. Nothing of a sitting under way tells which option is right.

import type { Wording } from '../../text.ts';
import type { ExamResult } from './progress.ts';
import type { ExamQuestion, ExamTopic } from './questions.ts';

export const EXAM_QUESTIONS_PER_TOPIC: Readonly<Record<ExamTopic, number>> = {
  redis: 15,
  caching: 15,
  database: 10,
  cdn: 5,
  monitoring: 5,
};
export const EXAM_DURATION_MS = 60 * 60_000;
/** Of the exam and of the practical, in percent. */
export const PASS_MARK = 70;

export interface AskedExamQuestion {
  /** From 1. */
  readonly number: number;
  /** Its name. A word like “primary” means one thing in Redis and another in MongoDB. */
  readonly topic: Wording;
  readonly stem: Wording;
  readonly options: readonly Wording[];
  /** The place of an option, from 0; null while there is no answer. */
  readonly chosen: number | null;
  /** The trainee wants to come back to it. */
  readonly isMarked: boolean;
}

export interface ExamSitting {
  /** From 1. */
  readonly number: number;
  /** By the clock of the engine, when it answered. */
  readonly leftMs: number;
  readonly questions: readonly AskedExamQuestion[];
}

export interface ExamState {
  /** Null while none is under way. */
  readonly sitting: ExamSitting | null;
  /** Of the sittings that ended, oldest first. */
  readonly results: readonly ExamResult[];
}

export interface ExamReview extends ExamScore {
  readonly number: number;
  readonly seed: number;
  readonly endedMs: number;
  /** What the result means and how sure it is, a sentence or two each. The first is the verdict. */
  readonly remarks: readonly Wording[];
  readonly topics: readonly {
    readonly topic: ExamTopic;
    readonly name: Wording;
    readonly right: number;
    readonly asked: number;
  }[];
  readonly questions: readonly (ExamQuestion &
    Pick<AskedExamQuestion, 'number' | 'chosen'> & { readonly isRight: boolean })[];
}

/** All figures but the counts are percent. */
export interface ExamScore {
  readonly right: number;
  readonly asked: number;
  readonly percent: number;
  readonly isPassed: boolean;
  /** One standard error at the pass mark: 6.5 with 50 questions. */
  readonly error: number;
  /** Within that error of the pass mark: other questions could well give the other verdict. */
  readonly isClose: boolean;
  /** Wilson's interval at 95 %, which stays sound near 0 and 100. */
  readonly low: number;
  readonly high: number;
}

const Z_95 = 1.96;
const tenths = (figure: number): number => Math.round(figure * 10) / 10;

export function computeExamScore({ right, asked }: Pick<ExamResult, 'right' | 'asked'>): ExamScore {
  const share = right / asked;
  const error = Math.sqrt((PASS_MARK * (100 - PASS_MARK)) / asked);
  const pull = Z_95 ** 2 / asked;
  const middle = (share + pull / 2) / (1 + pull);
  const reach = (Z_95 * Math.sqrt((share * (1 - share) + pull / 4) / asked)) / (1 + pull);
  return {
    right,
    asked,
    percent: tenths(share * 100),
    isPassed: right * 100 >= PASS_MARK * asked,
    error: tenths(error),
    isClose: Math.abs(share * 100 - PASS_MARK) <= error,
    low: Math.max(0, Math.round((middle - reach) * 100)),
    high: Math.round((middle + reach) * 100),
  };
}

/** The points that each part of the practical can earn. The machine grades the first, the trainer the others. */
export const PRACTICAL_EXAM_WEIGHTS = { functional: 40, code: 30, documentation: 20, presentation: 10 } as const;
export type PracticalExamPoints = Readonly<Record<keyof typeof PRACTICAL_EXAM_WEIGHTS, number>>;
export type ExamMarks = Omit<PracticalExamPoints, 'functional'>;
export const TRAINER_GRADED_PARTS = [
  'code',
  'documentation',
  'presentation',
] as const satisfies readonly (keyof ExamMarks)[];

/** The id of whoever works at this console. */
export const LOCAL_EXAM_CANDIDATE_ID = 'own';

/** Somebody who may get a certificate: whoever works at this console, or a trainee on its board. */
export interface ExamCandidate {
  readonly id: string;
  /** Null for this console's own: nobody has said the name. */
  readonly name: string | null;
  /** The best sitting, and how many there were; null before the first. */
  readonly exam: (ExamScore & { readonly sittings: number }) | null;
  /** Of 40, from the best attempt that has ended; null before the first. */
  readonly functional: number | null;
  readonly marks: ExamMarks | null;
  /** Of 100; null while a part is missing. */
  readonly practical: number | null;
  /** `close`: the practical is passed, and the exam is missed by less than its error. The trainer may let the practical decide. */
  readonly standing: 'passed' | 'close' | 'failed' | 'incomplete';
  readonly why: Wording;
}
