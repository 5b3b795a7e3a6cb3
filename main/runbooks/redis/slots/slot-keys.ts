// Which keys a node has in its slots, and how large they are. On Valkey 9 a slot spans all databases, but every command here sees only one.

import { databasesInUse } from '../../../servers/redis/keys/databases.ts';
import type { PackedKeyNames } from '../../../servers/redis/keys/key-names.ts';
import type { KeyScanPipe, RedisPipeOptions, RedisAccess, RedisCommand } from '../../../servers/redis/redis-access.ts';
import { createKeyMigrationThrottle, type KeyMigrationThrottle, type KeyBatch } from './pace.ts';

/** At most so many slots are open between two nodes at a time. Commands on several keys of an open slot may get TRYAGAIN. */
export const MAX_MIGRATING_SLOTS = 32;
/** Of a group that has more, the keys are read and held bit by bit. */
const KEYS_AT_ONCE = 5000;
const KEYS_A_SLOT = 100_000;
const ANSWER_MS = 60_000;
/** MEMORY USAGE leaves out a key's share of the hash tables, and its expiry. */
const KEY_OVERHEAD_BYTES = 32;

export function sumOf(numbers: Iterable<number>): number {
  let sum = 0;
  for (const number of numbers) sum += number;
  return sum;
}

/** Database 0, and the others that hold keys. */
export async function usedDatabaseNumbers(redis: RedisAccess, node: string): Promise<readonly number[]> {
  const used = await databasesInUse(redis, [{ id: node }]);
  return [...new Set([0, ...used.map(({ database }) => database)])];
}

/** Counts the keys of all databases in slots that the node owns or imports. `countHeldKeys` also counts in other slots. */
export async function countKeysInSlots(
  redis: RedisAccess,
  node: string,
  slots: readonly number[],
): Promise<ReadonlyMap<number, number>> {
  const totals = new Map(slots.map((slot) => [slot, 0]));
  if (slots.length === 0) return totals;
  for (const database of await usedDatabaseNumbers(redis, node)) {
    const pipe = await redis.inDatabase(database).openKeyPipe(node, 'primary');
    const counts = await pipe.countsOf(slots).finally(() => pipe.close());
    for (const [index, slot] of slots.entries()) totals.set(slot, totals.get(slot)! + counts[index]!);
  }
  return totals;
}

/** The names in one slot, in the database of this access. Of a slot with more than 100,000, the first. */
export async function keysInSlot(redis: RedisAccess, node: string, slot: number): Promise<readonly Buffer[]> {
  const command: RedisCommand = ['CLUSTER', 'GETKEYSINSLOT', String(slot), String(KEYS_A_SLOT)];
  const reply = await redis.commandBuffer(node, command, { timeoutMs: ANSWER_MS });
  return Array.isArray(reply) ? reply.filter((key) => Buffer.isBuffer(key)) : [];
}

export function batchSlotsByKeyCount(
  slots: readonly number[],
  counts: ReadonlyMap<number, number>,
): readonly (readonly number[])[] {
  const groups: number[][] = [];
  let keys = 0;
  for (const slot of slots) {
    const count = counts.get(slot) ?? 0;
    const group = groups.at(-1);
    if (group === undefined || group.length === MAX_MIGRATING_SLOTS || keys + count > KEYS_AT_ONCE) {
      groups.push([slot]);
      keys = count;
    } else {
      group.push(slot);
      keys += count;
    }
  }
  return groups;
}

/** The keys of one slot in one database. */
export interface SlotKeys {
  readonly slot: number;
  readonly database: number;
  readonly keys: KeyBatch;
}

/** What keys will take at their receiver. */
export interface KeyMemoryFootprint {
  readonly bytes: number;
  readonly largest: number;
}

export function memoryFootprintOfKeys(keys: KeyBatch): KeyMemoryFootprint {
  let [bytes, largest] = [0, 0];
  for (const key of keys) {
    bytes += key.bytes + KEY_OVERHEAD_BYTES;
    largest = Math.max(largest, key.bytes);
  }
  return { bytes, largest };
}

export function sumMemoryFootprints(loads: readonly KeyMemoryFootprint[]): KeyMemoryFootprint {
  return {
    bytes: sumOf(loads.map(({ bytes }) => bytes)),
    largest: Math.max(0, ...loads.map(({ largest }) => largest)),
  };
}

/** A slot with more keys than one listing holds is scaled up to its count. */
export function memoryFootprintOfSlots(
  found: readonly SlotKeys[],
  counts: ReadonlyMap<number, number>,
): KeyMemoryFootprint {
  return sumMemoryFootprints(
    found.map(({ slot, keys }) => {
      const { bytes, largest } = memoryFootprintOfKeys(keys);
      const scale = keys.length < KEYS_A_SLOT ? 1 : Math.max(1, (counts.get(slot) ?? 0) / keys.length);
      return { bytes: bytes * scale, largest };
    }),
  );
}

export interface SlotKeyReaderOptions extends RedisPipeOptions {
  /** True: collections are sized by thousands of their elements instead of five, which takes the server longer. */
  readonly isExact: boolean;
}

/** Lists and sizes the keys of slots, in portions small enough that the node's clients do not feel it. */
export class SlotKeyReader {
  readonly #pipes = new Map<number, KeyScanPipe>();
  readonly #open: (database: number) => Promise<KeyScanPipe>;
  readonly #isExact: boolean;
  readonly pace: KeyMigrationThrottle;

  private constructor(
    open: (database: number) => Promise<KeyScanPipe>,
    first: KeyScanPipe,
    pace: KeyMigrationThrottle,
    isExact: boolean,
  ) {
    this.#open = open;
    this.#pipes.set(0, first);
    this.pace = pace;
    this.#isExact = isExact;
  }

  static async open(redis: RedisAccess, node: string, options: SlotKeyReaderOptions): Promise<SlotKeyReader> {
    const open = (database: number) => redis.inDatabase(database).openKeyPipe(node, 'primary', options);
    const first = await open(0);
    try {
      const reader = new SlotKeyReader(open, first, await createKeyMigrationThrottle(first), options.isExact);
      await reader.include(await usedDatabaseNumbers(redis, node));
      return reader;
    } catch (error) {
      first.close();
      throw error;
    }
  }

  /** Reads these databases too from now on. */
  async include(databases: readonly number[]): Promise<void> {
    for (const database of databases)
      if (!this.#pipes.has(database)) this.#pipes.set(database, await this.#open(database));
  }

  async keysIn(slots: readonly number[]): Promise<readonly SlotKeys[]> {
    const found: SlotKeys[] = [];
    for (const [database, pipe] of this.#pipes) {
      const parcels = await this.#sizedKeys(pipe, slots);
      found.push(...slots.map((slot, index) => ({ slot, database, keys: parcels[index]! })));
    }
    return found;
  }

  close(): void {
    for (const pipe of this.#pipes.values()) pipe.close();
  }

  async #sizedKeys(pipe: KeyScanPipe, slots: readonly number[]): Promise<readonly KeyBatch[]> {
    const { questions } = this.pace;
    const asked = slots.map((slot) => ({ slot, count: KEYS_A_SLOT }));
    const found: PackedKeyNames[] = [];
    for (let from = 0; from < asked.length; from += questions.slots)
      found.push(...(await pipe.namesIn(asked.slice(from, from + questions.slots))));
    const sizes: number[] = [];
    for (const some of inPortions(found, questions.sizes))
      for (const bytes of await pipe.sizesOf(some, this.#isExact)) sizes.push(bytes ?? 0); // it is gone
    let at = 0;
    return found.map(({ bytes: names, starts, ends }) =>
      starts.map((start, index) => ({ key: names.subarray(start, ends[index]), bytes: sizes[at++]! })),
    );
  }
}

/** What these slots of a node take. It reads every key. */
export async function measureSlotMemory(
  redis: RedisAccess,
  node: string,
  counts: ReadonlyMap<number, number>,
): Promise<KeyMemoryFootprint> {
  const reader = await SlotKeyReader.open(redis, node, { isExact: true });
  const loads: KeyMemoryFootprint[] = [];
  try {
    const filled = [...counts.keys()].filter((slot) => counts.get(slot) !== 0);
    for (const group of batchSlotsByKeyCount(filled, counts))
      loads.push(memoryFootprintOfSlots(await reader.keysIn(group), counts));
  } finally {
    reader.close();
  }
  return sumMemoryFootprints(loads);
}

/** The same names in the same order, `most` of them in each portion but the last. */
function* inPortions(all: readonly PackedKeyNames[], most: number): Generator<readonly PackedKeyNames[]> {
  let portion: PackedKeyNames[] = [];
  let room = most;
  for (const names of all)
    for (let from = 0; from < names.length;) {
      const part = names.slice(from, from + room);
      portion.push(part);
      from += part.length;
      room -= part.length;
      if (room > 0) continue;
      yield portion;
      [portion, room] = [[], most];
    }
  if (portion.length > 0) yield portion;
}
