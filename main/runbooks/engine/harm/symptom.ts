// What is worse than before a run, and how much of it is usual.

import type { Wording } from '../../../../shared/text.ts';
import type { DeclaredSideEffect } from '../../../steps/intents.ts';
import type { HarmLedger } from './ledger.ts';

export interface HarmSymptom {
  readonly id: string;
  readonly what: Wording;
  /** It is harm once it has lasted this long. */
  readonly patienceMs: number;
  readonly acceptedBy: readonly DeclaredSideEffect[];
  /**
   * True for what every restart and failover passes through. Such a state is no safe point, because a later step may be the one that brings the
   * server back. It is judged when the run ends.
   */
  readonly isOutage: boolean;
  /** The database in which it happened, if the run cannot have caused it. Then it is noted, and is no harm. */
  readonly byOthersIn?: string;
}

export const HARM_GRACE_PERIOD_MS = 1500;
/** Traffic varies. A counter has to grow this much faster than before. */
const TOLERANCE = 3;

/** A burst is allowed for as well, by one second more. */
export function toleratedCounterIncrease(ledger: HarmLedger, counter: string): number {
  return TOLERANCE * ledger.usualRate(counter) * (ledger.elapsedMs + 1000);
}
