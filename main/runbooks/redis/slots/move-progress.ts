// Says how far a move is: in keys, which are counted, and in bytes, of which those that have not been looked at are an estimate.

import type { Clock } from '../../../../shared/clock.ts';
import { textsOf, type Text } from '../../../../shared/text.ts';
import type { ReportedProgress } from '../../../steps/progress.ts';
import type { MigrationSizeEstimate } from './expected-load.ts';
import type en from './en.json';

const text = textsOf<typeof en>();

/** Keys travel a few at a time. Nobody reads faster than this. */
const TELL_EVERY_MS = 100;

export interface SlotMoveProgress {
  readonly keys: number;
  /** `bytes`: null where only the servers know which keys have gone. */
  moved(keys: number, bytes: number | null): void;
  /** What the step says when it has ended. */
  summary(): Text;
}

export function createSlotMoveProgress(
  { keys: expected, bytesPerKey }: MigrationSizeEstimate,
  { progress, clock }: { readonly progress: (progress: ReportedProgress) => void; readonly clock: Clock },
): SlotMoveProgress {
  let keys = 0;
  let bytes = 0;
  let isEstimate = false;
  let toldAtMs = -Infinity;
  return {
    get keys() {
      return keys;
    },
    moved(more, moreBytes) {
      keys += more;
      bytes += moreBytes ?? more * (bytesPerKey ?? 0);
      isEstimate ||= moreBytes === null;
      if (clock.now() - toldAtMs < TELL_EVERY_MS && keys < expected) return;
      toldAtMs = clock.now();
      const total = Math.round(bytes + Math.max(0, expected - keys) * (bytesPerKey ?? 0));
      const detail = text(isEstimate ? 'progress.estimated' : 'progress.bytes', { done: Math.round(bytes), total });
      progress({
        done: keys,
        total: Math.max(expected, keys),
        unit: 'keys',
        detail: bytesPerKey === null ? null : detail,
      });
    },
    summary: () => text(isEstimate ? 'act.movedAbout' : 'act.moved', { keys, bytes: Math.round(bytes) }),
  };
}
