// Which keys a node has in its slots, and how large they are.

import type { KeyNames } from '../../../redis/keys/key-names.ts';
import type { KeyPipe, RedisAccess, RedisCommand } from '../../../redis/redis-access.ts';
import type { Pace, Parcel } from './pace.ts';

const KEYS_A_SLOT = 100_000;
const ANSWER_MS = 60_000;

/** Keys in each of these slots, by the node's own count. */
export async function countKeys(
  redis: RedisAccess,
  node: string,
  slots: readonly number[],
): Promise<ReadonlyMap<number, number>> {
  if (slots.length === 0) return new Map();
  const pipe = await redis.openKeyPipe(node, 'primary');
  try {
    const counts = await pipe.countsOf(slots);
    return new Map(slots.map((slot, index) => [slot, counts[index]!]));
  } finally {
    pipe.close();
  }
}

/** By the word of that node. Of a slot with more than 100,000, the first. */
export async function keysInSlots(
  redis: RedisAccess,
  node: string,
  slots: readonly number[],
): Promise<ReadonlyMap<number, readonly Buffer[]>> {
  const ask = (slot: number): RedisCommand => ['CLUSTER', 'GETKEYSINSLOT', String(slot), String(KEYS_A_SLOT)];
  const replies = await redis.pipeline(node, slots.map(ask), { timeoutMs: ANSWER_MS });
  return new Map(
    slots.map((slot, index) => {
      const reply = replies[index] ?? null;
      if (reply instanceof Error) throw reply;
      return [slot, Array.isArray(reply) ? reply.filter((key) => Buffer.isBuffer(key)) : []];
    }),
  );
}

/** With the bytes of each key as the server reckons them, which looks at five elements of a collection. */
export async function sizedKeysIn(
  pipe: KeyPipe,
  slots: readonly number[],
  { questions }: Pace,
): Promise<ReadonlyMap<number, Parcel>> {
  const asked = slots.map((slot) => ({ slot, count: KEYS_A_SLOT }));
  const found: KeyNames[] = [];
  for (let from = 0; from < asked.length; from += questions.slots)
    found.push(...(await pipe.namesIn(asked.slice(from, from + questions.slots))));
  const sizes: number[] = [];
  for (const some of inPortions(found, questions.sizes))
    for (const facts of await pipe.factsOf(some, Infinity)) sizes.push(facts?.bytes ?? 0); // it is gone
  let at = 0;
  const parcelOf = ({ bytes: names, starts, ends }: KeyNames): Parcel =>
    starts.map((start, index) => ({ key: names.subarray(start, ends[index]), bytes: sizes[at++]! }));
  return new Map(slots.map((slot, index) => [slot, parcelOf(found[index]!)]));
}

/** The same names in the same order, `most` of them in each portion but the last. */
function* inPortions(all: readonly KeyNames[], most: number): Generator<readonly KeyNames[]> {
  let portion: KeyNames[] = [];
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
