// A class on the local network: the board that its trainer sees, and the seat of one trainee.

import type { Wording } from '../../text.ts';
import type { ExamCandidate } from './exam.ts';
import type { ExerciseAttempt, ExamResult } from './progress.ts';

export const TRAINEE_SIGNALS = ['stuck', 'done'] as const;
export type TraineeSignal = (typeof TRAINEE_SIGNALS)[number];

/** All that a trainee's console tells the trainer, beside the name. Never code, connections or anything of other servers. */
export interface TraineeReport {
  readonly signal: TraineeSignal | null;
  /** Oldest first. */
  readonly attempts: readonly (ExerciseAttempt & { readonly title: Wording })[];
  readonly exams: readonly ExamResult[];
  /** Why the trainer's last order could not be done. */
  readonly refused: Wording | null;
}

export interface TraineeRow {
  readonly id: string;
  readonly name: string;
  /** `silent`: nobody knows what the trainee does now. The row shows what was heard last. */
  readonly presence: 'here' | 'silent' | 'left' | 'file';
  readonly heardMs: number;
  readonly signal: TraineeSignal | null;
  /** The newest attempt, with its times on the trainer's clock. */
  readonly current: TraineeReport['attempts'][number] | null;
  /** How many different exercises were passed. */
  readonly passed: number;
  /** How often the exam was taken. */
  readonly sittings: number;
  /** Orders that the trainee's console has not fetched yet. */
  readonly waitingOrders: number;
  readonly refused: Wording | null;
}

export interface ClassSummary {
  readonly id: string;
  readonly name: string;
  readonly createdMs: number;
  /** `unserved`: it was left open, but no console listens. */
  readonly status: 'open' | 'unserved' | 'closed';
}

export interface ClassBoard extends ClassSummary {
  /** Where it listens, or listened last. */
  readonly address: string;
  /** What trainees join with; null unless it is open. */
  readonly token: string | null;
  /** It closes by itself then. */
  readonly openUntilMs: number | null;
  readonly isFrozen: boolean;
  /** Who is stuck comes first. */
  readonly trainees: readonly TraineeRow[];
  /** Of the newest attempts, at most three. */
  readonly commonWrong: readonly { readonly words: Wording; readonly trainees: number }[];
}

export interface TrainerBoardState {
  /** Newest first. */
  readonly classes: readonly ClassSummary[];
  readonly board: ClassBoard | null;
  /** Where this machine can listen, the likeliest first. */
  readonly addresses: readonly string[];
}

export interface ClassResults {
  /** By name. The id is the one that `exam.grade` and `certificate.issue` take. */
  readonly trainees: readonly (ExamCandidate & {
    readonly name: string;
    /** The best attempt at each exercise that was passed. */
    readonly passed: readonly Pick<TraineeReport['attempts'][number], 'exerciseId' | 'title' | 'points'>[];
  })[];
  /** Over all sittings of the class, the hardest first. */
  readonly questions: readonly {
    readonly id: string;
    /** Null: this version does not have the question. */
    readonly stem: Wording | null;
    readonly asked: number;
    readonly right: number;
    readonly flag: 'strong-miss' | 'too-hard' | 'too-easy' | null;
  }[];
}

export const examCandidateId = (classId: string, traineeId: string): string => `${classId}.${traineeId}`;

export interface TraineeClassState {
  /** `removed`: the trainer has deleted this trainee. */
  readonly status: 'none' | 'joined' | 'unreachable' | 'removed';
  readonly name: string;
  readonly className: string;
  readonly address: string;
  readonly heardMs: number | null;
  readonly isFrozen: boolean;
  /** From the trainer, oldest first. */
  readonly messages: readonly { readonly atMs: number; readonly text: string }[];
  readonly report: TraineeReport;
}
