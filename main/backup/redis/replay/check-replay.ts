// Checks the result of a replay as far as the stream allows. The stream holds no counts and no checksums, but its last write to a key often
// says whether the key exists, and a plain SET says its value. That is read from the end of the AOF, and the server is asked.

import { open } from 'node:fs/promises';
import { limits } from '../../../../shared/limits.ts';
import { appError } from '../../../kit/app-error.ts';
import type { RedisAccess, RedisCommand } from '../../../servers/redis/redis-access.ts';
import { ReplicatedCommandReader, type ReplicatedCommand } from '../decoder/command-reader.ts';
import type { KeyWrite } from '../../../servers/redis/replication/commands.ts';
import { printableKeyName } from '../../../servers/redis/keys/key-name.ts';
import { hyperLogLogRegisters } from '../values/hyperloglog.ts';
import { HASH_FIELD_TTL_RDB_TYPES } from '../values/redis-value.ts';
import { isRedisError } from '../../../servers/redis/errors.ts';

const ANSWER_MS = 60_000;

/** A place between two commands of an AOF. */
export interface AofPosition {
  readonly at: number;
  /** The database that is selected there. */
  readonly database: number;
}

export interface ExpectedKey {
  readonly database: number;
  readonly key: Buffer;
  /** The last command that wrote it. */
  readonly command: string;
  /** Whether it exists, or the value of a string without a TTL. */
  readonly state: boolean | Buffer;
}

/** The key exists after these. Any other command may have deleted it, as ZINTERSTORE does with an empty result. */
const CREATING = /^(?:M?SET|RESTORE|RENAME|HM?SET(?:NX)?$|[SZX]ADD|PFADD|APPEND|[HZ]?INCR|DECR|[LR]PUSH)/;

function stateAfter({ name }: ReplicatedCommand, { effect, words }: KeyWrite): ExpectedKey['state'] | null {
  if (effect === 'delete') return false;
  // PFCOUNT changes the bytes of a HyperLogLog, and a server may drop the expired fields of a hash that it is given.
  if (/^M?SET(?:NX)?$/.test(name) && words.length === 3) return hyperLogLogRegisters(words[2]!) ? true : words[2]!;
  if (name.startsWith('RESTORE') && HASH_FIELD_TTL_RDB_TYPES.has(words[3]![0]!)) return null;
  return CREATING.test(name) ? true : null;
}

/** Returns what the commands from `from` to the end of the file say of their keys. */
export async function readExpectedKeys(path: string, from: AofPosition): Promise<readonly ExpectedKey[]> {
  const reader = new ReplicatedCommandReader(0, from.database);
  const expected = new Map<string, ExpectedKey>();
  await using file = await open(path, 'r');
  for await (const bytes of file.createReadStream({ start: from.at, autoClose: false }))
    for (const command of reader.push({ atMs: 0, bytes: bytes as Buffer })) {
      if (command.kind !== 'keys' && command.kind !== 'functions') expected.clear();
      for (const write of command.writes) {
        const [{ database, key }, state] = [write, stateAfter(command, write)];
        const name = `${database} ${key.toString('latin1')}`;
        if (state === null) expected.delete(name);
        else expected.set(name, { database, key, command: command.name, state });
      }
    }
  return [...expected.values()];
}

/** Throws `damaged`. Only a spare server may be asked with EXISTS: any other would delete a key that has expired by today's clock. */
export async function requireExpectedKeys(
  expected: readonly ExpectedKey[],
  { redis, node, isSpare }: { readonly redis: RedisAccess; readonly node: string; readonly isSpare: boolean },
): Promise<void> {
  const question = ({ key, state }: ExpectedKey): RedisCommand =>
    Buffer.isBuffer(state) ? ['GET', key] : isSpare || !state ? ['EXISTS', key] : ['DEBUG', 'OBJECT', key];
  for (const [database, all] of Map.groupBy(expected, (each) => each.database))
    for (let from = 0; from < all.length; from += limits.pipelineCommands) {
      const keys = all.slice(from, from + limits.pipelineCommands);
      const replies = await redis.inDatabase(database).pipeline(node, keys.map(question), { timeoutMs: ANSWER_MS });
      for (const [index, { key, command, state }] of keys.entries()) {
        const reply = replies[index];
        if (reply instanceof Error && !isRedisError(reply, 'no-key', 'WRONGTYPE')) throw reply;
        const exists = reply === 1 || Buffer.isBuffer(reply);
        if (Buffer.isBuffer(state) ? Buffer.isBuffer(reply) && reply.equals(state) : exists === state) continue;
        throw appError(
          'damaged',
          'backup.replay-contradicts-stream',
          { key: printableKeyName(key), command },
          { retryable: false },
        );
      }
    }
}
