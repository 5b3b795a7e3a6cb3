// Looks at the keys of adopted files together: which have expired, which slots they cover, and whether two files hold the same key.

import { SLOT_COUNT, slotOfKey, type SlotRange } from '../../../../shared/slots.ts';
import { limits } from '../../../../shared/limits.ts';
import { appError } from '../../../kit/app-error.ts';
import type { LargeRdbEntry, RdbEntry } from '../rdb/rdb-reader.ts';
import { redisKeyFingerprint } from '../restore/keys.ts';
import { printableKeyName } from '../../../servers/redis/keys/key-name.ts';

export interface ShardKeyIterator {
  readonly path: string;
  /** Reads its keys once more each time. */
  eachKey(onKey: (entry: RdbEntry | LargeRdbEntry) => void): Promise<void>;
}

export interface ImportedKeysAnalysis {
  readonly expired: number;
  /** No two files have keys of the same slot, as in a cluster. */
  readonly isDisjoint: boolean;
  /** Slots without keys, where chance cannot explain that: the file of a shard may be missing. */
  readonly gap: SlotRange | null;
}

const MAX_SUSPECTS = 1000;
/** If so many slots are in use, so long a run of empty ones comes by chance less than once in a million times. */
const GAP = { usedSlots: 400, slots: 1000 } as const;

/** Throws `conflict` if a key is in two files: a restore could keep only one of its values. */
export async function analyseImportedKeys(
  shards: readonly ShardKeyIterator[],
  nowMs: number,
): Promise<ImportedKeysAnalysis> {
  const keysInSlot = new Float64Array(SLOT_COUNT);
  const lastShard = new Int32Array(SLOT_COUNT).fill(-1);
  const shared = new Set<number>();
  let expired = 0;
  for (const [index, shard] of shards.entries())
    await shard.eachKey(({ key, expiresAtMs }) => {
      const slot = slotOfKey(key);
      if (lastShard[slot]! >= 0 && lastShard[slot] !== index) shared.add(slot);
      lastShard[slot] = index;
      keysInSlot[slot]! += 1;
      if (expiresAtMs !== null && expiresAtMs <= nowMs) expired += 1;
    });
  for (const slots of passesOver(shared, keysInSlot)) await requireDistinct(shards, slots, keysInSlot);
  return { expired, isDisjoint: shared.size === 0, gap: gapIn(keysInSlot) };
}

function passesOver(slots: ReadonlySet<number>, keysInSlot: Float64Array): readonly Set<number>[] {
  const passes: Set<number>[] = [];
  let keys = Infinity;
  for (const slot of slots) {
    if (keys + keysInSlot[slot]! > limits.surveyPassKeys) {
      passes.push(new Set());
      keys = 0;
    }
    passes.at(-1)!.add(slot);
    keys += keysInSlot[slot]!;
  }
  return passes;
}

/** Equal fingerprints only raise a suspicion. A second reading compares the names. */
async function requireDistinct(
  shards: readonly ShardKeyIterator[],
  slots: ReadonlySet<number>,
  keysInSlot: Float64Array,
) {
  const prints = new Float64Array([...slots].reduce((sum, slot) => sum + keysInSlot[slot]!, 0));
  let count = 0;
  for (const shard of shards)
    await shard.eachKey((entry) => {
      if (slots.has(slotOfKey(entry.key))) prints[count++] = redisKeyFingerprint(entry);
    });
  prints.sort();
  const suspects = new Set<number>();
  for (let at = 1; at < count && suspects.size < MAX_SUSPECTS; at += 1)
    if (prints[at] === prints[at - 1]) suspects.add(prints[at]!);
  if (suspects.size === 0) return;
  const holders = new Map<string, string>();
  for (const { path, eachKey } of shards)
    await eachKey((entry) => {
      if (!suspects.has(redisKeyFingerprint(entry))) return;
      const name = `${entry.database} ${entry.key.toString('latin1')}`;
      const first = holders.get(name);
      if (first !== undefined)
        throw appError('conflict', 'backup.key-in-two-files', {
          key: printableKeyName(entry.key),
          first,
          second: path,
        });
      holders.set(name, path);
    });
}

function gapIn(keysInSlot: Float64Array): SlotRange | null {
  if (keysInSlot.filter((keys) => keys > 0).length < GAP.usedSlots) return null;
  for (let from = 0, slot = 0; slot <= SLOT_COUNT; slot += 1) {
    if (keysInSlot[slot] === 0) continue;
    if (slot - from >= GAP.slots) return { from, to: slot - 1 };
    from = slot + 1;
  }
  return null;
}
