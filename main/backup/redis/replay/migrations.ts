// Settles keys that were migrating at the point in time. MIGRATE appears as RESTORE-ASKING in the stream of the target and as DEL in that
// of the source. The two arrive apart, so a cut between them would leave the key on neither shard, or on both.

import { redisKeyFingerprint } from '../restore/keys.ts';

/** A range of bytes in a shard's AOF. */
export interface AofRange {
  readonly from: number;
  readonly to: number;
}

interface Received extends AofRange {
  readonly database: number;
  readonly key: Buffer;
}

/** What a shard received and deleted shortly before and after the point in time. */
export class KeyMigrations {
  readonly received: Received[] = [];
  /** Pairs of a key's fingerprint and the place of its DEL: there may be millions. */
  readonly #deleted: number[] = [];

  addDeleted(database: number, key: Buffer, at: number): void {
    this.#deleted.push(redisKeyFingerprint({ database, key }), at);
  }

  /** On which sides of `cut` each of the keys was deleted. */
  deletions(keys: ReadonlySet<number>, cut: number): ReadonlyMap<number, Sides> {
    const found = new Map<number, Sides>();
    for (let index = 0; index < this.#deleted.length; index += 2) {
      const print = this.#deleted[index]!;
      if (keys.has(print))
        found.set(print, (found.get(print) ?? 0) | (this.#deleted[index + 1]! < cut ? BEFORE : AFTER));
    }
    return found;
  }
}

type Sides = number;
const [BEFORE, AFTER] = [1, 2];

export interface KeyMigrationFixes {
  /** It has left its source, and its RESTORE-ASKING lies after the cut. */
  readonly arriving: readonly Received[];
  /** Its target has it already, perhaps with newer writes, and its DEL lies after the cut. */
  readonly leaving: readonly Received[];
}

/** For each shard, what to add to its replay. */
export function reconcileKeyMigrations(
  shards: readonly { readonly migrations: KeyMigrations; readonly cut: number }[],
): KeyMigrationFixes[] {
  const prints = new Set(shards.flatMap(({ migrations }) => migrations.received.map(redisKeyFingerprint)));
  const deletions = shards.map(({ migrations, cut }) => migrations.deletions(prints, cut));
  const settlements = shards.map(() => ({ arriving: [] as Received[], leaving: [] as Received[] }));
  for (const [target, { migrations, cut }] of shards.entries()) {
    for (const [print, all] of Map.groupBy(migrations.received, redisKeyFingerprint)) {
      const first = all[0]!;
      const sources = (sides: Sides): number[] =>
        deletions.flatMap((deleted, source) => (source !== target && deleted.get(print) === sides ? [source] : []));
      if (first.from < cut) {
        // A target that has passed the key on again says nothing about who holds it now.
        if (((deletions[target]!.get(print) ?? 0) & BEFORE) !== 0) continue;
        for (const source of sources(AFTER)) settlements[source]!.leaving.push(first);
      } else if (sources(BEFORE).length > 0 && sources(AFTER).length + sources(BEFORE | AFTER).length === 0)
        settlements[target]!.arriving.push(first);
    }
  }
  return settlements;
}
