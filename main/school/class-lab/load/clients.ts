// What the clients of the class lab have in common: they remember each write that a server acknowledged, and look for it later.

import type { Collection } from 'mongodb';

/** A request that takes longer has failed. Longer than a planned failover, shorter than a trainee's patience. */
export const LOAD_REQUEST_TIMEOUT_MS = 10_000;

export interface AckedWriteTracker {
  /** Since `forget`. */
  acknowledged(): number;
  forget(): void;
  /** Rejects while the servers cannot tell. */
  countLost(): Promise<number>;
}

/** Only so many of the newest are looked for: a load may run for hours. */
const MAX_KEPT = 100_000;

export function createAckedWriteTracker<Id>(
  countFound: (ids: readonly Id[]) => Promise<number>,
): AckedWriteTracker & { add(id: Id): void } {
  let ids: Id[] = [];
  let count = 0;
  return {
    add(id) {
      count += 1;
      if (ids.push(id) >= 2 * MAX_KEPT) ids = ids.slice(-MAX_KEPT);
    },
    acknowledged: () => count,
    forget() {
      [ids, count] = [[], 0];
    },
    async countLost() {
      const sought = ids.slice(-MAX_KEPT); // before the servers are asked: a later write would look lost
      return sought.length === 0 ? 0 : sought.length - (await countFound(sought));
    },
  };
}

const BATCH = 10_000;

export async function countDocumentsByIds(collection: Collection, ids: readonly unknown[]): Promise<number> {
  let found = 0;
  for (let from = 0; from < ids.length; from += BATCH) {
    const filter: object = { _id: { $in: ids.slice(from, from + BATCH) } };
    found += await collection.countDocuments(filter);
  }
  return found;
}
