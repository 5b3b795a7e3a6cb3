// Knows which node owns each slot, and reads it again when a node says otherwise.

import { SLOT_COUNT, slotOfKey } from '../../../../shared/slots.ts';
import type { RedisAccess } from '../redis-access.ts';
import { appError } from '../../../kit/app-error.ts';
import { WHILE_LATE } from '../reading/read-with-retry.ts';
import { retry } from '../../../../shared/errors/retry.ts';

export class SlotOwners {
  readonly #redis: RedisAccess;
  #owners: (string | undefined)[] = [];
  isCluster = false;

  constructor(redis: RedisAccess) {
    this.#redis = redis;
  }

  async refresh(): Promise<void> {
    const { summary, nodes } = await retry(() => this.#redis.read(), WHILE_LATE);
    this.isCluster = summary.mode === 'cluster';
    const primaries = Object.values(nodes).filter(({ role }) => role === 'primary');
    if (!this.isCluster) {
      // An old primary takes writes for some seconds more, and throws them away: who knows better are the Sentinels.
      const owner = summary.sentinel === undefined ? primaries[0]?.id : summary.askedNode;
      this.#owners = Array.from({ length: SLOT_COUNT }, () => owner);
      return;
    }
    const owners: (string | undefined)[] = Array.from({ length: SLOT_COUNT });
    for (const { id, ranges } of primaries) for (const { from, to } of ranges) owners.fill(id, from, to + 1);
    this.#owners = owners;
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

  /** Groups them by the node and database where they are asked for. */
  homesOf<Key extends { readonly key: Buffer; readonly database: number }>(
    keys: readonly Key[],
  ): readonly (readonly [node: string, database: number, keys: readonly Key[]])[] {
    const homes = Map.groupBy(keys, ({ key, database }) => `${this.of(key)} ${database}`);
    return [...homes.values()].map((own) => [this.of(own[0]!.key), own[0]!.database, own]);
  }

  find(key: Buffer): string | undefined {
    return this.#owners[this.isCluster ? slotOfKey(key) : 0];
  }

  /** Where a slot is moving to, according to the node it leaves. */
  async importerOf(key: Buffer, nodeId: string): Promise<string | undefined> {
    const slot = slotOfKey(key);
    const myself = (await this.#redis.viewOf(nodeId)).find(({ isMyself }) => isMyself);
    return myself?.open.find((open) => open.slot === slot && open.kind === 'migrating')?.peer;
  }
}
