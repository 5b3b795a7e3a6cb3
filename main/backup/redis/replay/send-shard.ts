// Replays a shard on a server whose disk is out of reach, by sending it the keys and the commands. Such a server expires keys by today's
// clock, so every expiry is sent far in the future, and whoever copies the result takes that off again.

import type { Clock } from '../../../../shared/clock.ts';
import { appError, errorPart } from '../../../kit/app-error.ts';
import { streamRegularFile } from '../../../kit/files/plain-file.ts';
import { parseInfo } from '../../../servers/redis/reading/parse-info.ts';
import type { RedisAccess } from '../../../servers/redis/redis-access.ts';
import { encodeRespCommand } from '../../../servers/redis/wire/resp.ts';
import { requireOnlyDataCommands } from '../adopt/load-aof.ts';
import { HASH_FIELD_TTL_RDB_TYPES } from '../values/redis-value.ts';
import { readFunctionLibraries, loadFunctionLibraries } from '../restore/functions.ts';
import { restoreKeys } from '../restore/restore-keys.ts';
import { readTargetRdbFormat } from '../../../servers/redis/bulk/write-limits.ts';
import { ReplicationCommandCursor } from '../../../servers/redis/replication/command-cursor.ts';
import type { ShardHistory } from './history.ts';
import type { ShardAof } from './write-aof.ts';
import { createDefinitions } from '../definitions/create.ts';
import { readBackupInventory } from '../definitions/in-backup.ts';
import { errorFactsOf } from '../../../../shared/errors/kinds.ts';
import { parseCommandStats } from '../../../servers/redis/traffic/command-stats.ts';

/** About 127 years, in whole seconds. */
export const REPLAY_EXPIRY_OFFSET_MS = 4e12;
const LAST_MS = 2n ** 63n - 1n;

/** Commands whose third word is the time, with its unit. */
const TIME_UNITS: Readonly<Record<string, bigint>> = {
  PEXPIREAT: 1n,
  EXPIREAT: 1000n,
  RESTORE: 1n,
  'RESTORE-ASKING': 1n,
};
/** Commands that take PXAT or EXAT, with the place of their first option. */
const OPTIONS_AT: Readonly<Record<string, (words: readonly Buffer[]) => number>> = {
  SET: () => 3,
  MSETEX: ([, count]) => 2 + 2 * Number(count),
};
/** The file is cut between transactions, and nobody else uses the server. */
const LEFT_OUT = ['MULTI', 'EXEC'];
const [SILENT, ANSWERING] = ['OFF', 'ON'].map((mode) => encodeRespCommand(['CLIENT', 'REPLY', mode])) as [
  Buffer,
  Buffer,
];

/** A client has to send the public twin of such a command. */
const isInternal = (name: string): boolean => name.startsWith('_FT.');

interface Receiver {
  /** A standalone server that nobody else uses. */
  readonly redis: RedisAccess;
  readonly node: string;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** The times of hash fields lie inside the values, where they cannot be postponed. Throws `limited`. */
export function requireNoHashFieldTtls({ base }: ShardHistory): void {
  if (base?.snapshotFile) throw appError('limited', 'backup.spare-cannot-load', {}, { retryable: false });
  if ([...HASH_FIELD_TTL_RDB_TYPES].some((type) => base?.keysByType?.[type])) throw cannotPostpone('HPEXPIREAT');
}

function cannotPostpone(command: string): Error {
  return appError('limited', 'backup.spare-cannot-postpone', { command }, { retryable: false });
}

export async function flushRedisServer(redis: RedisAccess, node: string): Promise<void> {
  await redis.command(node, ['FLUSHALL', 'SYNC'], { timeoutMs: 10 * 60_000 });
  await redis.pipeline(node, [['FUNCTION', 'FLUSH']]); // unknown before Redis 7
}

/** Replaces the server's data. `aof` holds no base. Throws `limited`, `unsupported`. */
export async function replayShardOverNetwork(
  { set, base }: ShardHistory,
  aof: ShardAof,
  index: number,
  receiver: Receiver,
): Promise<void> {
  const { redis, node, clock, signal } = receiver;
  const form = await readTargetRdbFormat(redis);
  const names = [...aof.names];
  const values = { path: errorPart('backup.stream-of', { shard: index + 1 }), server: form?.name ?? 'Redis' };
  await requireOnlyDataCommands(names, values, receiver).catch((error: unknown) => {
    const { command } = errorFactsOf(error);
    throw command ? appError('limited', 'backup.spare-lacks-command', { command }, { retryable: false }) : error;
  });
  await requireKnownTimes(names, receiver);
  await flushRedisServer(redis, node);
  const before = await lossesOf(names, receiver);
  const refused = (): Error => appError('limited', 'backup.spare-lost-data', {}, { retryable: false });
  if (base !== null) {
    const inSet = { ...set.manifest.redis!, shards: [base] };
    const all = {
      filter: null,
      database: null,
      shiftsToMs: base.startedMs + REPLAY_EXPIRY_OFFSET_MS,
      conflict: 'replace',
    } as const;
    const unwatched = { onKeys: () => undefined, onAgain: () => undefined };
    const { left } = await restoreKeys({ redis, set, inSet, clock, signal, mayEvict: true, ...all, ...unwatched });
    if (left.length > 0) throw refused();
    const { definitions } = await readBackupInventory(set, [base], signal);
    if ((await createDefinitions(definitions, receiver)).length > 0) throw refused();
    if (base.functions > 0)
      await loadFunctionLibraries(redis, await readFunctionLibraries(set, inSet), { replaces: true, signal });
  }
  await sendCommands(aof, receiver);
  if ((await lossesOf(names, receiver)) !== before) throw refused();
}

/** The server says which commands take a time, so one of a newer version is refused and not replayed by today's clock. */
async function requireKnownTimes(names: readonly string[], { redis, node }: Receiver): Promise<void> {
  // The time of XCLAIM is no expiry.
  const others = names.filter((name) => !(name in TIME_UNITS || name in OPTIONS_AT || name === 'XCLAIM'));
  const docs = await redis.pipeline(
    node,
    others.map((name) => ['COMMAND', 'DOCS', name]),
  );
  const timed = others.find((name, index) => /^H.*EX/.test(name) || String(docs[index]).includes('unix-time'));
  if (timed) throw cannotPostpone(timed);
}

/** Changes if the server restarts, evicts a key or fails one of these commands. */
async function lossesOf(names: readonly string[], { redis, node }: Receiver): Promise<string> {
  const info = parseInfo(String(await redis.command(node, ['INFO', 'all'])));
  const failures = parseCommandStats(info)
    .filter(({ name }) => names.includes(name.split('|')[0]!.toUpperCase()))
    .reduce((sum, { rejected, failed }) => sum + (rejected ?? 0) + (failed ?? 0), 0);
  return [info.get('run_id'), info.get('evicted_keys'), failures].join();
}

async function sendCommands({ path, names }: ShardAof, { redis, node, signal }: Receiver): Promise<void> {
  await redis.command(node, ['CLIENT', 'REPLY', 'ON']); // throws where it is refused
  const cursor = new ReplicationCommandCursor(
    new Set([...LEFT_OUT, ...[...names].filter(isInternal), ...Object.keys({ ...TIME_UNITS, ...OPTIONS_AT })]),
  );
  const pipe = await redis.openPipe(node);
  try {
    for await (const portion of streamRegularFile(path, { signal })) {
      const bytes = cursor.begin(portion);
      const parts = [SILENT];
      let kept = 0;
      for (; cursor.next(); kept = cursor.to) {
        parts.push(bytes.subarray(kept, cursor.from));
        if (!LEFT_OUT.includes(cursor.name)) parts.push(encodeRespCommand(postponed(cursor.name, cursor.words())));
      }
      await pipe.exchange(Buffer.concat([...parts, bytes.subarray(kept, cursor.from), ANSWERING]), 1);
    }
  } finally {
    pipe.close();
  }
}

function postponed(name: string, words: readonly Buffer[]): readonly Buffer[] {
  if (isInternal(name)) return words.with(0, Buffer.from(name.slice(1)));
  const later = (index: number, unit: bigint): readonly Buffer[] => {
    const ms = BigInt(String(words[index])) * unit + BigInt(REPLAY_EXPIRY_OFFSET_MS);
    return words.with(index, Buffer.from(String((ms < LAST_MS ? ms : LAST_MS) / unit)));
  };
  if (name.startsWith('RESTORE')) {
    if (HASH_FIELD_TTL_RDB_TYPES.has(words[3]![0]!)) throw cannotPostpone('HPEXPIREAT');
    if (String(words[2]) === '0') return words;
  }
  if (name in TIME_UNITS) return later(2, TIME_UNITS[name]!);
  const from = OPTIONS_AT[name]?.(words) ?? Infinity;
  const option = words.findIndex((word, index) => index >= from && /^[ep]xat$/i.test(String(word)));
  return option < 0 ? words : later(option + 1, /^e/i.test(String(words[option])) ? 1000n : 1n);
}
