// The ways out of a run that was interrupted, as data.

import type { SuggestedRunbook } from '../run.ts';
import type { TeamConsole } from '../team.ts';
import type { Text } from '../../text.ts';

/** A way out of an interrupted run, with its own plan. */
export interface RunRecoveryOption {
  readonly way: 'resume' | 'undo' | 'stop';
  readonly possible: boolean;
  /** Why it is not possible, or what it leaves behind. */
  readonly reason: Text | null;
  /** Step by step: it is run, it is known to be done, what it left is cleaned up, it stays as it is, or nobody can tell. */
  readonly steps: readonly {
    readonly stepId: string;
    readonly title: Text;
    readonly does: 'run' | 'is-done' | 'clean' | 'stays' | 'unknown';
    /** For `clean`: what is cleaned up. */
    readonly detail: Text | null;
  }[];
  /** Confirmed with this; refused with `conflict` when the servers say something else by then. */
  readonly hash: string;
}

/** What the servers say of an interrupted run now, and the ways from there. */
export interface RunRecoveryOptions {
  readonly runId: string;
  readonly readAtMs: number;
  /** False where the servers could not be read: acts stay unknown. */
  readonly serversRead: boolean;
  /** Its journal cannot be read to the end. */
  readonly isDamaged?: true;
  /** The same job as a new plan. It is present if the run cannot be resumed because its target has changed. */
  readonly newPlan?: SuggestedRunbook;
  /** The other consoles that have worked on the run. Absent if there are none. */
  readonly takenFrom?: readonly TeamConsole[];
  readonly ways: readonly RunRecoveryOption[];
}
