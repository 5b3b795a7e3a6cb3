// Hands out the memory that the primaries have left below maxmemory, so that Redis evicts no key for a written one.

import type { SlotOwners } from '../keys/slot-owners.ts';
import { numericInfoField, parseInfo } from '../reading/parse-info.ts';
import type { RedisAccess } from '../redis-access.ts';

/** This share of `maxmemory` is left to the clients that write meanwhile. */
export const RESERVED_MEMORY_SHARE = 0.05;
/** The buffers of Marsad's own connections count as used memory. */
const MIN_RESERVED_BYTES = 128 * 1024;
/** Clients write too, and an operator may set a limit. Over a slow link a reading lasts longer, so that it costs a small share of the time. */
const LASTS = { ms: 1000, roundTrips: 30 };

/** What a primary may still be given. Infinity without a limit, and null if INFO does not tell. */
export async function readFreeMemory(redis: RedisAccess, node: string, reservedShare: number): Promise<number | null> {
  const info = parseInfo(String(await redis.command(node, ['INFO', 'memory'])));
  const [limit, used] = [numericInfoField(info, 'maxmemory'), numericInfoField(info, 'used_memory')];
  if (limit === 0) return Infinity;
  if (limit === null || used === null) return null;
  const counted = used - (numericInfoField(info, 'mem_not_counted_for_evict') ?? 0);
  return Math.max(0, limit - Math.max(MIN_RESERVED_BYTES, limit * reservedShare) - counted);
}

export class MemoryBudget {
  readonly #redis: RedisAccess;
  readonly #owners: SlotOwners;
  readonly #reservedShare: number;
  #freeBytes = new Map<string, number>();
  #hasLimit = false;
  #expiresMs = 0;

  constructor(redis: RedisAccess, owners: SlotOwners, reservedShare: number) {
    this.#redis = redis;
    this.#owners = owners;
    this.#reservedShare = reservedShare;
  }

  /** Call it once everything that was admitted has been written. */
  async refresh(): Promise<void> {
    const beganMs = performance.now();
    const reads = this.#owners.nodes.map(async (node) => {
      // Such a server is taken at its word when it refuses a write. The plan has said that its limit is unknown.
      return [node, (await readFreeMemory(this.#redis, node, this.#reservedShare)) ?? Infinity] as const;
    });
    this.#freeBytes = new Map(await Promise.all(reads));
    this.#hasLimit = Math.min(...this.#freeBytes.values()) < Infinity;
    const nowMs = performance.now();
    this.#expiresMs = nowMs + Math.max(LASTS.ms, LASTS.roundTrips * (nowMs - beganMs));
  }

  expire(): void {
    this.#expiresMs = 0;
  }

  get isExpired(): boolean {
    return performance.now() > this.#expiresMs;
  }

  /** Returns whether the key may take so much more, and counts it. `bytesOf` is called only if its node has a limit. */
  admit(key: Buffer, bytesOf: () => number): boolean {
    if (!this.#hasLimit) return true;
    const node = this.#owners.of(key);
    const freeBytes = this.#freeBytes.get(node) ?? 0;
    const bytes = freeBytes === Infinity ? 0 : bytesOf();
    if (bytes <= 0) return true;
    if (bytes > freeBytes) return false;
    // It counts twice, so the server is asked again long before an estimate that is too low does harm.
    this.#freeBytes.set(node, freeBytes - 2 * bytes);
    return true;
  }
}
