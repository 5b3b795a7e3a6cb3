// Knows which node owns each slot, and reads it again when a node says otherwise.

import { SLOT_COUNT, slotOfKey } from '../../../../shared/slots.ts';
import type { RedisAccess, RedisReading } from '../redis-access.ts';
import { appError } from '../../../kit/app-error.ts';
import { WHILE_LATE } from '../reading/read-with-retry.ts';
import { retry } from '../../../../shared/errors/retry.ts';

/** Outside a cluster. An old primary takes writes for some seconds more and throws them away, so the Sentinels' word counts. */
export function solePrimaryOf({ summary, nodes }: RedisReading): string | undefined {
  return summary.sentinel ? summary.askedNode : Object.values(nodes).find(({ role }) => role === 'primary')?.id;
}

const readNodes = (redis: RedisAccess): Promise<RedisReading> => retry(() => redis.read(), WHILE_LATE);

export class SlotOwners {
  readonly #redis: RedisAccess;
  #owners: (string | undefined)[] = [];
  isCluster = false;

  constructor(redis: RedisAccess, reading: RedisReading) {
    this.#redis = redis;
    this.update(reading);
  }

  static async read(redis: RedisAccess): Promise<SlotOwners> {
    return new SlotOwners(redis, await readNodes(redis));
  }

  async refresh(): Promise<void> {
    this.update(await readNodes(this.#redis));
  }

  update(reading: RedisReading): void {
    this.isCluster = reading.summary.mode === 'cluster';
    this.#owners = this.isCluster ? Array.from({ length: SLOT_COUNT }) : [solePrimaryOf(reading)];
    for (const { id, role, ranges } of this.isCluster ? Object.values(reading.nodes) : [])
      for (const { from, to } of role === 'primary' ? ranges : []) this.#owners.fill(id, from, to + 1);
  }

  /** The nodes that own a slot. */
  get nodes(): readonly string[] {
    return [...new Set(this.#owners)].filter((node) => node !== undefined);
  }

  /** Node id of the owner of a key's slot. Throws `blocked` if the slot has none. */
  of(key: Buffer): string {
    const owner = this.find(key);
    if (owner === undefined) throw appError('blocked', 'backup.slot-no-owner-now', { slotOfKey: slotOfKey(key) });
    return owner;
  }

  find(key: Buffer): string | undefined {
    return this.#owners[this.isCluster ? slotOfKey(key) : 0];
  }

  /** Tells for a key where its slot is moving to, according to the node that it leaves. */
  async importersAt(nodeId: string): Promise<(key: Buffer) => string | undefined> {
    const myself = (await this.#redis.viewOf(nodeId)).find(({ isMyself }) => isMyself);
    return (key) => myself?.open.find(({ slot, kind }) => slot === slotOfKey(key) && kind === 'migrating')?.peer;
  }
}
