// Holds back the keys of queues during a restore, and writes each queue in one transaction, so that no worker meets half of it. In a cluster
// that is one transaction for each slot. Of a queue that is too large to hold, the data of the jobs goes first, and the lists follow together.

import type { DataMark } from '../../../../shared/model/apps/inventory.ts';
import { slotOfKey } from '../../../../shared/slots.ts';
import { holdsEntries, keyGroupFinder } from '../../../inventory/key-groups.ts';
import type { SlotOwners } from '../../../servers/redis/keys/slot-owners.ts';
import type { RedisCommand } from '../../../servers/redis/redis-access.ts';
import { isNonClusterNodeId } from '../../../../shared/model/redis.ts';
import type { EncodedRdbValue } from '../../../servers/redis/rdb/older-form.ts';
import { buildRestorePayload, formatExpiryArgument } from '../../../servers/redis/rdb/restore-payload.ts';
import { redisKindOfRdbType } from '../values/redis-value.ts';
import type { KeyRestoreContext, KeyToRestore } from './each-key.ts';
import { readInDatabase } from './keys.ts';
import { eachKeyNotInBackup, unlinkKeys } from './newer-keys.ts';

export interface WholeQueues {
  readonly queues: readonly DataMark[];
  /** Their existing keys are overwritten, and their newer keys deleted. */
  readonly replaces: boolean;
  readonly removesNewer: boolean;
}

interface HeldKey {
  readonly database: number;
  readonly key: Buffer;
  /** Absent for a newer key, which is deleted. */
  readonly old?: { readonly chosen: KeyToRestore; readonly written: EncodedRdbValue };
}

/** Redis serves nobody else during a transaction, which takes some tens of milliseconds at this size. */
const MAX_HELD_BYTES = 8 * 1024 * 1024;
const BYTES_PER_KEY = 400;

export const mayHoldJobs = (rdbType: number): boolean => holdsEntries(redisKindOfRdbType(rdbType));

export class HeldQueues {
  removed = 0;
  readonly #options: KeyRestoreContext;
  readonly #whole: WholeQueues;
  readonly #queueOf: (database: number, key: Buffer) => DataMark | undefined;
  readonly #held: HeldKey[] = [];
  /** Each kind has its own allowance. */
  readonly #bytes = { entries: 0, values: 0, newer: 0 };

  constructor(options: KeyRestoreContext, whole: WholeQueues) {
    this.#options = options;
    this.#whole = whole;
    this.#queueOf = keyGroupFinder(whole.queues);
  }

  replaces({ database, key }: Pick<KeyToRestore, 'database' | 'key'>): boolean {
    return this.#whole.replaces && this.#queueOf(database, key) !== undefined;
  }

  /** Returns false if the caller has to send it. */
  hold(chosen: KeyToRestore, written: EncodedRdbValue): boolean {
    if (!this.#queueOf(chosen.database, chosen.key)) return false;
    if (!this.#hasRoom(mayHoldJobs(chosen.type) ? 'entries' : 'values', written.value.length)) return false;
    const [key, value] = [Buffer.from(chosen.key), Buffer.from(written.value)];
    this.#held.push({
      database: chosen.database,
      key,
      old: { chosen: { ...chosen, key }, written: { ...written, value } },
    });
    return true;
  }

  #hasRoom(kind: 'entries' | 'values' | 'newer', bytes: number): boolean {
    return (this.#bytes[kind] += bytes + BYTES_PER_KEY) <= MAX_HELD_BYTES;
  }

  /** Returns the number of restored keys. Those that a transaction did not write go to `resend`, which knows every reply of a server. */
  async write(
    owners: SlotOwners,
    resend: (chosen: KeyToRestore, written: EncodedRdbValue) => Promise<void> | undefined,
    untilSent: () => Promise<void>,
  ): Promise<number> {
    const { redis, signal } = this.#options;
    if (this.#whole.removesNewer) await this.#holdNewer();
    const placeOf = ({ database, key }: HeldKey): string =>
      `${database} ${isNonClusterNodeId(owners.of(key)) ? 0 : slotOfKey(key)}`;
    const hasJobs = (keys: readonly HeldKey[]): number =>
      Number(keys.some(({ old }) => old && mayHoldJobs(old.chosen.type)));
    const places = [...Map.groupBy(this.#held, placeOf).values()].toSorted((a, b) => hasJobs(a) - hasJobs(b));
    let restored = 0;
    for (const keys of places) {
      signal.throwIfAborted();
      const [{ database, key }] = keys as [HeldKey];
      if (keys.length === 1 && keys[0]!.old && !hasJobs(keys)) {
        await resend(keys[0]!.old.chosen, keys[0]!.old.written);
        continue;
      }
      await untilSent();
      const commands = [['MULTI'], ...keys.map((each) => this.#commandOf(each)), ['EXEC']];
      const sent = await readInDatabase(redis, owners.of(key), database, commands);
      // A user who may not run MULTI has run the commands one by one.
      const replies = sent[0] instanceof Error ? sent.slice(1, -1) : sent.at(-1);
      for (const [index, each] of keys.entries()) {
        const reply = Array.isArray(replies) ? replies[index] : undefined;
        const isDone = reply !== undefined && !(reply instanceof Error);
        if (!each.old && !isDone) await unlinkKeys(redis, owners.of(key), database, [each.key]);
        if (!each.old) this.removed += 1;
        else if (isDone) restored += 1;
        else await resend(each.old.chosen, each.old.written);
      }
    }
    await untilSent();
    return restored;
  }

  #commandOf({ key, old }: HeldKey): RedisCommand {
    if (old === undefined) return ['UNLINK', key];
    const { type, value, rdbVersion } = old.written;
    const expiry = formatExpiryArgument(old.chosen.expiresAtMs ?? 0);
    const replace = this.#whole.replaces ? ['REPLACE'] : [];
    return ['RESTORE', key, expiry, buildRestorePayload(type, value, rdbVersion), ...replace, 'ABSTTL'];
  }

  async #holdNewer(): Promise<void> {
    const filter = (key: Buffer, database: number): boolean => this.#queueOf(database, key) !== undefined;
    await eachKeyNotInBackup({ ...this.#options, filter }, async (node, database, keys) => {
      const { held = [], now = [] } = Object.groupBy(keys, ({ length }) =>
        this.#hasRoom('newer', length) ? 'held' : 'now',
      );
      this.#held.push(...held.map((key) => ({ database, key: Buffer.from(key) })));
      if (now.length > 0) await unlinkKeys(this.#options.redis, node, database, now);
      this.removed += now.length;
    });
  }
}
