// Chooses the sentence, the colour and the runbook for where a move stands. Pure.

import type { Health } from '../../../shared/model/health.ts';
import { needsResync, type MoveStatus } from '../../../shared/model/move.ts';
import type en from './en.json';

type VerdictKey<Key = keyof typeof en> = Key extends `verdict.${infer Name}` ? Name : never;

export interface MoveVerdict {
  readonly key: VerdictKey;
  /** Absent while the move only needs time. */
  readonly health?: Health;
  readonly runbook?: 'start' | 'switch' | 'back' | 'resync' | 'finish';
}

export function verdictOf({ next, phase, active, error, systems }: MoveStatus): MoveVerdict {
  if (phase === 'switching') return error ? { key: 'broken', health: 'critical' } : { key: 'switching' };
  switch (next) {
    case 'start':
      return { key: 'unbegun', health: 'attention', runbook: 'start' };
    case 'switch':
    case 'finish':
      return { key: next, health: 'healthy', runbook: next };
    case 'repair':
      if (needsResync({ error, systems })) return { key: 'repair', health: 'attention', runbook: 'resync' };
      // Only a person can say that the applications no longer cross slots, and says so in the plan.
      return error || systems.some((each) => each.error || each.obstacles.length > 0)
        ? { key: 'repair', health: 'attention' }
        : { key: 'crossSlot', health: 'attention', runbook: active === 'old' ? 'switch' : 'back' };
    // An open console follows by itself, so `follow` lasts only until it has taken its turn.
    case 'follow':
    case 'wait':
      return { key: phase === 'following' ? 'catchingUp' : phase === 'verifying' ? 'verifying' : 'copying' };
  }
}
