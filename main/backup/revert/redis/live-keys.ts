// Reads and writes the live keys of a revert. A script checks and writes each key in one step. Unlike WATCH it can check single members, so
// clients that keep writing to other members of the key cannot hold the revert up.

import { createHash } from 'node:crypto';
import type { Clock } from '../../../../shared/clock.ts';
import { AppError } from '../../../../shared/errors.ts';
import type { RedisAccess, RedisBufferReply, RedisCommand } from '../../../redis/redis-access.ts';
import { canServerReadRdbType, downgradeRdbValue, type SupportedRdbVersion } from '../../redis/rdb/older-form.ts';
import { formatExpiryArgument, buildRestorePayload } from '../../redis/rdb/restore-payload.ts';
import { shortRedisErrorMessage } from '../../redis/restore/keys.ts';
import { SlotOwners } from '../../redis/restore/slot-owners.ts';
import { readTargetRdbFormat } from '../../redis/restore/target.ts';
import type { RevertMergeResult, RevertSubject } from '../merge.ts';
import type { LiveValueAccess } from '../revert.ts';
import {
  commonMergeableType,
  keyContentFromDump,
  diffRedisValueMembers,
  isSameContent,
  keyMergeStrategy,
  redisValueMembers,
  formatZsetScore,
  parseDumpPayload,
  type RedisValueWithExpiry,
} from './key-model.ts';

/** ARGV is a row of steps of four words. The conditions come first, and the script returns 0 at the first one that fails. */
const SCRIPT = `local key, call = KEYS[1], redis.call
for i = 1, #ARGV, 4 do
  local step, a, b, c = ARGV[i], ARGV[i + 1], ARGV[i + 2], ARGV[i + 3]
  local ok = true
  if step == 'type' then ok = call('TYPE', key).ok == a
  elseif step == 'dump' then ok = redis.sha1hex(call('DUMP', key) or '') == a
  elseif step == 'expiry' then ok = call('PEXPIRETIME', key) == tonumber(a)
  elseif step == 'ttl' then
    local ttl, now = call('PTTL', key), call('TIME')
    if ttl >= 0 then ttl = now[1] * 1000 + now[2] / 1000 + ttl end
    ok = math.abs(ttl - a) <= tonumber(b)
  elseif step == 'hash' then ok = call('HGET', key, a) == (c == '1' and b)
  elseif step == 'set' then ok = call('SISMEMBER', key, a) == tonumber(c)
  elseif step == 'zset' then ok = tonumber(call('ZSCORE', key, a) or '') == tonumber(b)
  elseif step == 'RESTORE' then call(step, key, a, b, 'REPLACE', 'ABSTTL')
  elseif step == 'HPEXPIREAT' then call(step, key, a, 'FIELDS', 1, b)
  else call(step, key, unpack({a, b}, 1, tonumber(c))) end
  if not ok then return 0 end
end
return 1`;

type Word = string | Buffer;
type Step = readonly [string, Word, Word, string];
type Reply = RedisBufferReply | Error;

const ADD = { hash: 'HSET', set: 'SADD', zset: 'ZADD' } as const;
const REMOVE = { hash: 'HDEL', set: 'SREM', zset: 'ZREM' } as const;
/** Errors that a failover or a slot migration causes for a while. */
const PASSING = /^(?:MOVED|ASK|TRYAGAIN|CLUSTERDOWN|READONLY|LOADING|MASTERDOWN|NOREPLICAS|NOSCRIPT|UNBLOCKED|BUSY)$/;
const PATIENCE_MS = 60_000;
const PAUSE_MS = 200;
const REPLICA_WAIT_MS = 2000;
/** The RDB version of Redis 7.0, which added PEXPIRETIME. */
const EXACT_EXPIRY_SINCE = 10;
const EXPIRY_SLACK_MS = 1000;

const sha1 = (bytes: Word): string => createHash('sha1').update(bytes).digest('hex');
const command = (name: string, ...words: readonly Word[]): Step => [
  name,
  words[0] ?? '',
  words[1] ?? '',
  String(words.length),
];
const replyOf = (error: unknown): string => (error instanceof AppError ? String(error.details?.['reply']) : '');
const isPassing = (error: unknown): boolean =>
  PASSING.test(replyOf(error)) ||
  (error instanceof AppError && ['unreachable', 'timeout', 'blocked'].includes(error.code));

export async function createLiveKeyAccess(
  redis: RedisAccess,
  clock: Clock,
  signal: AbortSignal,
): Promise<LiveValueAccess<RedisValueWithExpiry>> {
  const owners = new SlotOwners(redis);
  await owners.refresh();
  const form = await readTargetRdbFormat(redis);
  const isExact = form !== null && form.rdbVersion >= EXACT_EXPIRY_SINCE;
  /** Keys that have left their slot's owner during a migration, with the node that has them. */
  const importers = new WeakMap<RevertSubject<RedisValueWithExpiry>, string>();

  /** Sends each subject's commands to its node, between the commands of `around`, and returns their replies. */
  async function ask(
    subjects: readonly RevertSubject<RedisValueWithExpiry>[],
    commandsOf: (index: number) => readonly RedisCommand[],
    around: (node: string) => readonly [first: RedisCommand[], last: RedisCommand[]] = () => [[], []],
  ): Promise<readonly Reply[][]> {
    const replies = subjects.map((): Reply[] => []);
    const nodeOf = (index: number): string => importers.get(subjects[index]!) ?? owners.of(subjects[index]!.id);
    for (const group of Map.groupBy(
      subjects.keys(),
      (index) => `${nodeOf(index)} ${subjects[index]!.container}`,
    ).values()) {
      const [node, database] = [nodeOf(group[0]!), Number(subjects[group[0]!]!.container.slice('db'.length))];
      const [commands, last] = around(node);
      const places = group.map((index) =>
        commandsOf(index).map(
          (each) => commands.push(...(importers.has(subjects[index]!) ? [['ASKING']] : []), each) - 1,
        ),
      );
      const answers = await redis
        .inDatabase(database)
        .pipeline(node, [...commands, ...last], { timeoutMs: PATIENCE_MS });
      if (last.length > 0 && answers[0] instanceof Error) throw answers[0];
      // A user who may not run WAIT can revert all the same.
      if (answers.slice(commands.length).some(isPassing)) throw answers.at(-1);
      for (const [at, index] of group.entries()) replies[index] = places[at]!.map((place) => answers[place]!);
    }
    return replies;
  }

  async function readOnce(
    subjects: readonly RevertSubject<RedisValueWithExpiry>[],
  ): Promise<readonly (RedisValueWithExpiry | null)[]> {
    const replies = await ask(subjects, (index) => {
      const key = subjects[index]!.id;
      return [['DUMP', key], ...(isExact ? [['PEXPIRETIME', key]] : [['PTTL', key], ['TIME']])];
    });
    const errors = replies.map((own) => own.find((reply) => reply instanceof Error));
    for (const [index, subject] of subjects.entries()) {
      const importer = replyOf(errors[index]) === 'ASK' && (await owners.importerOf(subject.id, owners.of(subject.id)));
      if (importer) importers.set(subject, importer);
      else if (errors[index]) importers.delete(subject);
    }
    if (errors.some(Boolean)) throw errors.find(Boolean);
    return replies.map(([dump, expiry, time]) => {
      const [seconds = 0, microseconds = 0] = Array.isArray(time) ? time.map(Number) : [];
      const expiresAtMs = Number(expiry) < 0 ? null : Number(expiry) + seconds * 1000 + Math.floor(microseconds / 1000);
      return Buffer.isBuffer(dump) ? { content: keyContentFromDump(dump), expiresAtMs } : null;
    });
  }

  async function recover(error: unknown): Promise<void> {
    if (!isPassing(error)) throw error;
    await clock.sleep(PAUSE_MS, signal);
    await owners.refresh().catch(() => undefined); // the next command says what is wrong
  }

  return {
    model: keyMergeStrategy(clock, isExact ? 0 : EXPIRY_SLACK_MS),
    async read(subjects) {
      for (const deadlineMs = clock.now() + PATIENCE_MS; ;) {
        try {
          return await readOnce(subjects);
        } catch (error) {
          if (clock.now() > deadlineMs) throw error;
          await recover(error);
        }
      }
    },
    async write(edits) {
      try {
        const nodes = Object.values((await redis.read({ isExact: true, maxAgeMs: REPLICA_WAIT_MS })).nodes);
        const replicasOf = (id: string): number =>
          nodes.filter(({ primary, presence }) => primary === id && presence === 'live').length;
        const script = sha1(SCRIPT);
        const replies = await ask(
          edits.map(({ subject }) => subject),
          (index) => [
            ['EVALSHA', script, '1', edits[index]!.subject.id, ...stepsOf(edits[index]!, form, isExact).flat()],
          ],
          // Without WAIT a failover could lose a batch that counts as done.
          (node) => [[['SCRIPT', 'LOAD', SCRIPT]], [['WAIT', String(replicasOf(node)), String(REPLICA_WAIT_MS)]]],
        );
        // A full server would refuse all the rest, too.
        const full = replies.flat().find((reply) => reply instanceof AppError && reply.code === 'limited');
        if (full) throw full;
        const passing = replies.flat().find(isPassing);
        if (passing) await recover(passing);
        return replies.map(([reply]) =>
          reply === 1
            ? 'written'
            : reply instanceof Error && !isPassing(reply)
              ? { reason: shortRedisErrorMessage(reply) }
              : 'unsure',
        );
      } catch (error) {
        await recover(error);
        return edits.map(() => 'unsure');
      }
    },
  };
}

function stepsOf(
  { now, result }: RevertMergeResult<RedisValueWithExpiry>,
  form: SupportedRdbVersion | null,
  isExact: boolean,
): readonly Step[] {
  const [seen, wanted] = [now?.expiresAtMs ?? null, result?.expiresAtMs ?? null];
  const sameExpiry: Step = [isExact ? 'expiry' : 'ttl', String(seen ?? -1), String(EXPIRY_SLACK_MS), ''];
  const sameKey: Step[] =
    now === null ? [['type', 'none', '', '']] : [sameExpiry, ['dump', sha1(now.content.dump!), '', '']];
  const setExpiry = wanted === null ? command('PERSIST') : command('PEXPIREAT', formatExpiryArgument(wanted));
  if (result === null) return [...sameKey, command('UNLINK')];
  if (isSameContent(now, result))
    return [...((wanted ?? Infinity) < (seen ?? Infinity) ? sameKey : [sameExpiry]), setExpiry];

  const { content } = result;
  const isInPlace = now !== null && commonMergeableType(now, result) !== null;
  if (content.type === 'other' || (!isInPlace && content.dump !== null))
    return [...sameKey, command('RESTORE', formatExpiryArgument(wanted ?? 0), payloadFor(content.dump!, form))];

  const { type, members } = content;
  const current = redisValueMembers(isInPlace ? now : null);
  const [conditions, adds, removals]: [Step[], Step[], Step[]] = [
    [['type', type, '', ''], ...(seen === wanted ? [] : [sameExpiry])],
    [],
    [],
  ];
  for (const name of diffRedisValueMembers(current, members)) {
    const member = Buffer.from(name, 'latin1');
    const [[was] = [], [value, expiry] = []] = [current.get(name), members.get(name)];
    conditions.push([
      type,
      member,
      was && type === 'zset' ? formatZsetScore(was) : (was ?? ''),
      current.has(name) ? '1' : '0',
    ]);
    if (!members.has(name)) removals.push(command(REMOVE[type], member));
    else
      adds.push(
        command(
          ADD[type],
          ...(type === 'zset' ? [formatZsetScore(value!), member] : value ? [member, value] : [member]),
        ),
      );
    if (expiry) adds.push(command('HPEXPIREAT', expiry, member));
  }
  if (!isInPlace) return [...sameKey, command('UNLINK'), ...adds, setExpiry];
  // An earlier expiry affects every member. Removals come last, because an empty key loses its expiry.
  return [
    ...((wanted ?? Infinity) < (seen ?? Infinity) ? sameKey : conditions),
    ...adds,
    ...removals,
    ...(seen === wanted ? [] : [setExpiry]),
  ];
}

/** The temporary server may be newer than the live one. */
function payloadFor(dump: Buffer, form: SupportedRdbVersion | null): Buffer {
  const written = parseDumpPayload(dump);
  const older =
    form === null || canServerReadRdbType(written.type, written.rdbVersion, form)
      ? null
      : downgradeRdbValue(written, form);
  return older ? buildRestorePayload(older.type, older.value, older.rdbVersion) : dump;
}
