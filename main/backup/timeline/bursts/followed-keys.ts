// Follows a few keys from a backup through the replication stream. It keeps checksums of their values, and computes no value. Pure.

import { crc32 } from 'node:zlib';
import type { ReplicatedCommand } from '../../redis/decoder/command-reader.ts';
import type { KeyWrite } from '../../../servers/redis/replication/commands.ts';
import { expiryAfterWrite } from '../../redis/replay/absolute-expiry.ts';
import { RedisValue } from '../../redis/values/redis-value.ts';

/** A hash may have millions of fields. Beyond this count, only the sampled ones are followed. */
const MOST_FIELDS = 256;
/** The name of the only part of a value that is no hash. A field is named in latin1, so none has this name. */
export const WHOLE_VALUE = '∗';

/** A checksum, or a symbol for content that the stream does not show and that equals only itself. */
export type Content = number | symbol;

export interface KeyState {
  expiresAtMs: number | null;
  /** The fields of a hash, or `WHOLE_VALUE`. */
  readonly parts: Map<string, Content>;
}

/** A key of one database of one shard. */
export interface KeyPlace {
  readonly shard: number;
  readonly database: number;
  readonly name: string;
}

export const nameOf = (bytes: Buffer): string => bytes.toString('latin1');

const STRING_AT: Readonly<Record<string, number>> = {
  SET: 2,
  SETNX: 2,
  GETSET: 2,
  MSET: 2,
  MSETNX: 2,
  SETEX: 3,
  PSETEX: 3,
};

export class FollowedKeys {
  /** The sampled fields of each followed key. */
  readonly #wanted = new Map<string, Set<string>>();
  /** By shard, database and name. */
  readonly #shards = new Map<number, Map<number, Map<string, KeyState>>>();

  follow(name: string, fields: readonly string[]): void {
    this.#wanted.set(name, new Set([...(this.#wanted.get(name) ?? []), ...fields]));
  }

  isFollowed(name: string): boolean {
    return this.#wanted.has(name);
  }

  /** `value` is null if it is too large to be read. */
  load({ shard, database, name }: KeyPlace, expiresAtMs: number | null, value: RedisValue | null): void {
    const state = { expiresAtMs, parts: new Map<string, Content>() };
    this.#keysOf(shard, database).set(name, state);
    if (value?.kind !== 'hash') state.parts.set(WHOLE_VALUE, value?.bytes ? crc32(value.bytes) : Symbol());
    else for (const [field, [bytes]] of value.members) this.#setField(name, state, field, crc32(bytes!));
  }

  /** Returns a copy of the key's state in each place where it exists. */
  placesOf(name: string): readonly (KeyPlace & KeyState)[] {
    return [...this.#shards].flatMap(([shard, databases]) =>
      [...databases].flatMap(([database, keys]) => {
        const state = keys.get(name);
        return state ? [{ shard, database, name, expiresAtMs: state.expiresAtMs, parts: new Map(state.parts) }] : [];
      }),
    );
  }

  apply(command: ReplicatedCommand): void {
    const { shard, database, name, words } = command;
    if (name === 'FLUSHALL') this.#shards.delete(shard);
    else if (name === 'FLUSHDB') this.#shards.get(shard)?.delete(database);
    else if (name === 'SWAPDB') {
      const [a, b] = [Number(words[1]), Number(words[2])];
      const [ofA, ofB] = [this.#keysOf(shard, a), this.#keysOf(shard, b)];
      this.#shards.get(shard)!.set(a, ofB).set(b, ofA);
    } else for (const write of command.writes) if (this.#wanted.has(nameOf(write.key))) this.#write(command, write);
  }

  #write(command: ReplicatedCommand, write: KeyWrite): void {
    const { effect, members, words, database } = write;
    const [name, keys] = [nameOf(write.key), this.#keysOf(command.shard, database)];
    if (effect === 'delete' || effect === 'replace') keys.delete(name);
    if (effect === 'delete' || (effect === 'expiry' && !keys.has(name))) return;
    if (command.name.startsWith('RESTORE'))
      return this.load({ ...command, database, name }, expiryAfterWrite(command, write), new RedisValue(words[3]!));
    const state = keys.get(name) ?? { expiresAtMs: null, parts: new Map() };
    keys.set(name, state);
    if (effect === 'replace' || effect === 'expiry') state.expiresAtMs = expiryAfterWrite(command, write);
    if (effect === 'expiry' || /^HP(?:EXPIREAT|ERSIST)$/.test(command.name)) return;
    if (!command.name.startsWith('H')) {
      const value = words[STRING_AT[command.name] ?? -1];
      return void state.parts.set(WHOLE_VALUE, value ? crc32(value) : Symbol());
    }
    // Every command that sets fields ends with their pairs of name and value.
    const values = words.slice(words.length - 2 * members.length);
    for (const [index, field] of members.map(nameOf).entries())
      if (effect === 'remove-members') state.parts.delete(field);
      else this.#setField(name, state, field, effect === 'set-members' ? crc32(values[2 * index + 1]!) : Symbol());
  }

  #setField(name: string, { parts }: KeyState, field: string, content: Content): void {
    if (parts.size < MOST_FIELDS || parts.has(field) || this.#wanted.get(name)?.has(field)) parts.set(field, content);
  }

  #keysOf(shard: number, database: number): Map<string, KeyState> {
    const databases = this.#shards.get(shard) ?? new Map<number, Map<string, KeyState>>();
    const keys = databases.get(database) ?? new Map<string, KeyState>();
    this.#shards.set(shard, databases.set(database, keys));
    return keys;
  }
}
