// The questions of the exam, which the reviews of the course ask too. Words may hold `code` between backticks.

import type { Wording } from '../../text.ts';

export const EXAM_TOPICS = ['redis', 'caching', 'database', 'cdn', 'monitoring'] as const;
export type ExamTopic = (typeof EXAM_TOPICS)[number];

export interface QuestionOption {
  readonly words: Wording;
  readonly isRight: boolean;
  /** Why it is right, or why it is wrong. */
  readonly why: Wording;
}

export interface QuestionSource {
  readonly url: string;
  /** What the answer holds for: `Redis 7–8`. */
  readonly version: string;
  /** The day on which somebody compared the question with that page; null where nobody did. */
  readonly checked: string | null;
}

export interface ExamQuestion {
  /** `redis-001`. Results name it, so it is never given to another question. */
  readonly id: string;
  readonly topic: ExamTopic;
  /** The session of the course that teaches it, 1 to 9. */
  readonly session: number;
  /** The id of the section of that session. */
  readonly section: string;
  /** What it tests. Questions with one goal hint at each other, so a sitting takes one of them while it can. */
  readonly goal: string;
  readonly stem: Wording;
  /** Exactly one is right. Its place tells nothing. */
  readonly options: readonly QuestionOption[];
  readonly source: QuestionSource;
}
