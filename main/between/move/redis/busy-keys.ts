// Large keys that keep changing, such as a queue of a million jobs. To read one again takes a second, which would be the pause of the switch. So
// it is copied once together with the offset of the stream, and its commands from that offset on are replayed.
//
// A command is sent once. After any doubt, and after a crash, the key is copied again.

import type { KeyPlace } from '../../../servers/redis/bulk/command-batch.ts';
import type { OnWritten } from '../../../servers/redis/bulk/refused-keys.ts';
import { FIELD_EXPIRY_TYPES } from '../../../servers/redis/rdb/older-form.ts';
import { readKeyAtOffset } from '../../../servers/redis/replication/key-at-offset.ts';
import { commandKind, type KeyWrite } from '../../../servers/redis/replication/commands.ts';
import type { RedisAccess, RedisCommand } from '../../../servers/redis/redis-access.ts';
import { isUnanswered } from '../../../../shared/errors/retry.ts';
import { unknownIf } from '../../../kit/evidence.ts';
import { redisKindOfRdbType } from '../../../backup/redis-data.ts';
import { writeStoredKey, type KeyCopier } from '../../redis/copy-named-keys.ts';

interface Origin {
  readonly node: string;
  /** Where the command ends. */
  readonly offset: number;
  readonly name: string;
  readonly connected: readonly Buffer[];
}

interface Pending extends Pick<Origin, 'node' | 'offset'> {
  /** Null if it cannot be replayed. */
  readonly command: RedisCommand | null;
  readonly isOfUnknownDatabase: boolean;
}

interface BusyKey extends KeyPlace {
  /** What the target has a copy of. Null while it is being copied. */
  base: (Pick<Origin, 'node' | 'offset'> & { readonly kind: string; expiresAtMs: number }) | null;
  pending: Pending[];
}

const MOST_KEYS = 200;
const COMMANDS_AT_ONCE = 5000;
/** A key that expires on the target before its renewal arrives would be made anew by the next command, with only that element. */
const EXPIRY_MARGIN_MS = 60_000;
/** The same goes for the fields of a hash. These commands make them expire. */
const FIELD_EXPIRY_COMMANDS: readonly string[] = ['HPEXPIREAT', 'HSETEX'];
const LENGTH_COMMANDS: Readonly<Record<string, string>> = {
  string: 'STRLEN',
  list: 'LLEN',
  set: 'SCARD',
  zset: 'ZCARD',
  hash: 'HLEN',
  stream: 'XLEN',
};

export const hasFieldExpiry = (dump: Buffer): boolean => FIELD_EXPIRY_TYPES.includes(dump[0]!);

/** The command that does the same to this key alone. An element that comes from another list is not in the log. */
function replayOf({ key, effect, words }: KeyWrite, { name, connected }: Origin): RedisCommand | null {
  if (commandKind(name) !== 'keys' || effect === 'replace' || effect === 'delete') return null;
  if (effect === 'expiry') return name === 'PEXPIREAT' || name === 'PERSIST' ? words : null;
  if (connected.every((each) => each.equals(key)))
    return FIELD_EXPIRY_COMMANDS.includes(name) || connected.length > 1 ? null : words;
  if (name === 'SMOVE') return [effect === 'set-members' ? 'SADD' : 'SREM', key, words[3]!];
  if (effect !== 'pop') return null;
  return [name === 'LMOVE' && String(words[3]).toUpperCase() === 'LEFT' ? 'LPOP' : 'RPOP', key];
}

export class BusyKeys {
  /** By name in latin1. Of keys with the same name in several databases, only one is here. */
  readonly #keys = new Map<string, BusyKey>();
  readonly #onChanged: (database: number, name: string) => void;

  /** `onChanged` gets a key that has left while it had commands. */
  constructor(onChanged: (database: number, name: string) => void) {
    this.#onChanged = onChanged;
  }

  has(name: string): boolean {
    return this.#keys.size > 0 && this.#keys.has(name);
  }

  get hasPending(): boolean {
    return [...this.#keys.values()].some(({ pending }) => pending.length > 0);
  }

  /** Returns false if the write is to no busy key. A database below 0 is unknown. */
  take(write: KeyWrite, origin: Origin): boolean {
    const busy = this.#keys.size > 0 ? this.#keys.get(write.key.toString('latin1')) : undefined;
    const isOfUnknownDatabase = write.database < 0;
    if (!busy || (busy.database !== write.database && !isOfUnknownDatabase)) return false;
    busy.pending.push({
      node: origin.node,
      offset: origin.offset,
      command: replayOf(write, origin),
      isOfUnknownDatabase,
    });
    return true;
  }

  /** Takes the commands so far. The result replays them, and returns the keys that have to be copied instead. */
  takePending(): (copier: KeyCopier, isOnlyDatabase: (database: number) => boolean) => Promise<readonly KeyPlace[]> {
    const taken = Array.from(this.#keys.values(), (busy) => ({ busy, pending: busy.pending.splice(0) }));
    return async (copier, isOnlyDatabase) => {
      const stale: KeyPlace[] = [];
      for (const { busy, pending } of taken) {
        const { key, database } = busy;
        if (!isOnlyDatabase(database) && pending.some((each) => each.isOfUnknownDatabase))
          stale.push({ key, database: -1 });
        else if (!(await replay(copier, busy, pending))) stale.push({ key, database });
      }
      return stale;
    };
  }

  /**
   * Copies a large key, and replays its commands from then on if it can. Returns false if it has not copied it. `source` is the access of a run.
   * `onRead` is called just before the key is read.
   */
  async copy(
    copier: KeyCopier,
    source: RedisAccess,
    place: KeyPlace,
    onRead: () => void,
    onResult: OnWritten,
  ): Promise<boolean> {
    const name = place.key.toString('latin1');
    if (!this.#keys.has(name) && this.#keys.size >= MOST_KEYS) return false;
    const busy = this.#keys.get(name) ?? { ...place, base: null, pending: [] };
    if (busy.database !== place.database) return false;
    this.#keys.set(name, Object.assign(busy, { base: null }));
    onRead();
    const node = copier.reader.owners.of(place.key);
    const stored = await readKeyAtOffset(source.inDatabase(place.database), node, place.key);
    if (stored === null) return (this.release(place.database, name), false);
    let isWritten = false;
    await writeStoredKey(copier.writes, place, stored, (...result) => {
      isWritten = typeof result[0] === 'number';
      onResult(...result);
    });
    await copier.writes.flush();
    const [type, expiresAtMs] = [stored.dump[0]!, stored.expiresAtMs ?? Infinity];
    const kind = redisKindOfRdbType(type);
    if (!isWritten || !LENGTH_COMMANDS[kind] || hasFieldExpiry(stored.dump)) this.release(place.database, name);
    else busy.base = { node, offset: stored.offset, kind, expiresAtMs };
    return true;
  }

  /** The key is copied like any other from now on. */
  release(database: number, name: string): void {
    const busy = this.#keys.size > 0 ? this.#keys.get(name) : undefined;
    if (busy?.database !== database) return;
    this.#keys.delete(name);
    if (busy.pending.length > 0)
      this.#onChanged(busy.pending.some((each) => each.isOfUnknownDatabase) ? -1 : database, name);
  }

  releaseAll(): void {
    for (const [name, { database }] of this.#keys) this.release(database, name);
  }

  /** The first key whose length differs between the sides, which must both stand still. */
  async findDifferent({ reader, writes }: KeyCopier): Promise<Buffer | undefined> {
    const asking = Array.from(this.#keys.values(), async ({ key, database, base }) => {
      const ask = ({ redis, owners }: typeof reader) =>
        redis.inDatabase(database).command(owners.of(key), [LENGTH_COMMANDS[base!.kind]!, key]);
      const [here, other] = await Promise.all([ask(reader), ask(writes.reader)]);
      return here === other ? undefined : key;
    });
    return (await Promise.all(asking)).find(Boolean);
  }
}

/** Returns false if the key has to be copied instead. */
async function replay(
  { reader, writes }: KeyCopier,
  { key, database, base }: BusyKey,
  pending: readonly Pending[],
): Promise<boolean> {
  const due = pending.filter(({ node, offset }) => node !== base?.node || offset > base.offset);
  if (due.length === 0) return true;
  if (base === null || due.some(({ node, command }) => node !== base.node || command === null)) return false;
  const commands = due.map(({ command }) => command!);
  const isLasting = (): boolean => base.expiresAtMs > reader.redis.clock.now() + EXPIRY_MARGIN_MS;
  for (const [name, , atMs] of commands) {
    if (!isLasting()) return false;
    const upper = String(name).toUpperCase();
    if (upper === 'PEXPIREAT' || upper === 'PERSIST') base.expiresAtMs = upper === 'PERSIST' ? Infinity : Number(atMs);
  }
  for (let at = 0; at < commands.length; at += COMMANDS_AT_ONCE) {
    const some = commands.slice(at, at + COMMANDS_AT_ONCE);
    const replies = await writes.exchange(writes.ownerOf(key), database, some).catch(unknownIf(isUnanswered));
    if (replies === null || replies.some((reply) => reply instanceof Error)) return false;
  }
  return isLasting();
}
