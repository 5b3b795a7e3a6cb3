// Turns the result of a merge into the steps of a script, which checks and writes a key at once. Unlike WATCH it can check single members,
// and add to a counter, a list or a stream, so clients that keep writing to the key cannot hold the revert up.

import { hash } from 'node:crypto';
import { limits } from '../../../../shared/limits.ts';
import { spellAsMerged } from '../../../servers/redis/replication/commands.ts';
import { formatExpiryArgument } from '../../../servers/redis/rdb/restore-payload.ts';
import { formatStreamId } from '../../../servers/redis/rdb/stream-entries.ts';
import { differentMembers, isSameList, type MemberKind, type RedisValue } from '../../redis/values/redis-value.ts';
import { formatZsetScore } from '../../redis/values/value-text.ts';
import { commonMemberKind, type RedisValueWithExpiry } from './key-value.ts';
import { KEY_CONTENT_PATH, memberPath } from './key-paths.ts';

/**
 * ARGV is a row of steps of four words. The conditions come first, and the script returns 0 at the first one that fails. Lua cannot unpack
 * 8,000 values, so the step `stream` gives up before it writes if a new entry has that many.
 */
export const REVERT_SCRIPT = `local key, call = KEYS[1], redis.call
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
  elseif step == 'counter' then ok = string.find(c == '0' and (call('GET', key) or '') or call('HGET', key, a) or '0', '^%-?%d+$') ~= nil
  elseif step == 'ranked' then ok = call('ZSCORE', key, a) ~= false
  elseif step == 'score' then call('zADD', key, string.format('%.17g', c + ((call('ZSCORE', key, a) or 0) - b)), a)
  elseif step == 'stream' then
    local added = call('XRANGE', key, '(' .. b, '+')
    ok = call('XLEN', key) == c + #added and #call('XINFO', 'GROUPS', key) == 0
    for _, entry in ipairs(added) do ok = ok and #entry[2] < 7000 end
    if ok then
      call('rESTORE', key, 0, a, 'REPLACE')
      for _, entry in ipairs(added) do call('xADD', key, entry[1], unpack(entry[2])) end
    end
  elseif step:upper() == 'RESTORE' then call(step, key, a, b, 'REPLACE', 'ABSTTL')
  elseif step == 'HPEXPIREAT' then call(step, key, a, 'FIELDS', 1, b)
  else call(step, key, unpack({a, b}, 1, tonumber(c))) end
  if not ok then return 0 end
end
return 1`;

type Word = string | Buffer;
type Step = readonly [string, Word, Word, string];

export interface StepOptions {
  /** The server has PEXPIRETIME. */
  readonly isExact: boolean;
  /** Returns the payload that the live server reads. */
  readonly payloadOf: (value: RedisValue) => Buffer;
}

/** Redis 6.2 tells an expiry only as a duration. */
export const EXPIRY_SLACK_MS = 1000;
const ADD = { hash: 'HSET', set: 'SADD', zset: 'ZADD' } as const;
const REMOVE = { hash: 'HDEL', set: 'SREM', zset: 'ZREM' } as const;

const command = (name: string, ...words: [] | [Word] | [Word, Word]): Step => [
  name,
  words[0] ?? '',
  words[1] ?? '',
  String(words.length),
];
const ofType = (type: string): Step => ['type', type, '', ''];
const scoreText = (score: Buffer): string => formatZsetScore(score.readDoubleLE());

/** Returns null unless both are integers, and so small that their difference is one too. */
function difference(to: Buffer | null, from: Buffer | null | undefined): string | null {
  const texts = [to, from ?? '0'].map((bytes) => (bytes && bytes.length < 19 ? String(bytes) : ''));
  return texts.every((text) => /^(?:0|-?[1-9]\d*)$/.test(text)) ? String(BigInt(texts[0]!) - BigInt(texts[1]!)) : null;
}

/** Returns the steps of each call of the script. A large change has several calls, so that none blocks the server for long. */
export function revertScriptCalls(
  now: RedisValueWithExpiry,
  result: RedisValueWithExpiry | null,
  { isExact, payloadOf }: StepOptions,
): readonly (readonly Step[])[] {
  const [seen, wanted] = [now.expiresAtMs, result?.expiresAtMs ?? null];
  const sameExpiry: Step = [isExact ? 'expiry' : 'ttl', String(seen ?? -1), String(EXPIRY_SLACK_MS), ''];
  const sameKey = (): Step[] => [sameExpiry, ['dump', hash('sha1', now.content.dump), '', '']];
  const once = (...steps: Step[]): Step[][] => [steps];
  if (result === null) return once(...sameKey(), command('UNLINK'));

  const setExpiry = wanted === null ? command('PERSIST') : command('PEXPIREAT', formatExpiryArgument(wanted));
  // An earlier expiry affects every part of the key.
  const expiry = { checks: (wanted ?? Infinity) < (seen ?? Infinity) ? sameKey() : [sameExpiry], writes: [setExpiry] };
  const { content, onTop } = result;
  if (content.equals(now.content)) return once(...expiry.checks, setExpiry);

  const isOnTop = onTop?.has(KEY_CONTENT_PATH) === true;
  const kind = commonMemberKind(now.content, content);
  const changes = kind ? memberChanges(kind, now.content, result) : isOnTop ? additions(now.content, content) : null;
  if (changes) {
    const all = seen === wanted ? changes : [expiry, ...changes];
    return Array.from({ length: Math.ceil(all.length / limits.revertScriptMembers) }, (_, index) => {
      const part = all.slice(index * limits.revertScriptMembers, (index + 1) * limits.revertScriptMembers);
      return [ofType(content.kind), ...part.flatMap(({ checks }) => checks), ...part.flatMap(({ writes }) => writes)];
    });
  }
  const [live, merged] = [now.content.stream, content.stream];
  if (isOnTop && live?.groups.size === 0 && live.lastId === merged?.lastId) {
    const rebuild: Step = ['stream', payloadOf(content), formatStreamId(live.lastId), String(live.entries.length)];
    return once(ofType('stream'), ...expiry.checks, rebuild, setExpiry);
  }
  const restore = command(
    isOnTop ? spellAsMerged('RESTORE') : 'RESTORE',
    formatExpiryArgument(wanted ?? 0),
    payloadOf(content),
  );
  return once(...sameKey(), restore);
}

interface PartChange {
  readonly checks: readonly Step[];
  readonly writes: readonly Step[];
}

function memberChanges(
  kind: MemberKind,
  { members: current }: RedisValue,
  { content: { members }, onTop }: RedisValueWithExpiry,
): readonly PartChange[] {
  const names = differentMembers(current, members);
  // Removals come last, because an empty key loses its expiry.
  return [...names.filter((name) => members.has(name)), ...names.filter((name) => !members.has(name))].map(
    (name): PartChange => {
      const member = Buffer.from(name, 'latin1');
      const [[was, hadExpiry] = [], [value, expiry] = []] = [current.get(name), members.get(name)];
      if (value && onTop?.has(memberPath(name))) {
        if (kind === 'zset' && [was, value].every((score) => Number.isFinite(score?.readDoubleLE() ?? 0)))
          return {
            checks: was ? [['ranked', member, '', '']] : [],
            writes: [['score', member, was ? scoreText(was) : '0', scoreText(value)]],
          };
        const increment = kind === 'hash' && hadExpiry === expiry ? difference(value, was) : null;
        if (increment)
          return {
            checks: [['counter', member, '', '1']],
            writes: [command(spellAsMerged('HINCRBY'), member, increment)],
          };
      }
      const checks: Step[] = [
        [kind, member, was && kind === 'zset' ? scoreText(was) : (was ?? ''), current.has(name) ? '1' : '0'],
      ];
      if (!members.has(name)) return { checks, writes: [command(REMOVE[kind], member)] };
      const add =
        kind === 'zset'
          ? command(ADD.zset, scoreText(value!), member)
          : value
            ? command(ADD.hash, member, value)
            : command(ADD.set, member);
      return { checks, writes: expiry ? [add, command('HPEXPIREAT', expiry, member)] : [add] };
    },
  );
}

/** Returns null unless the result is the live counter with more added, or the live list with more elements at one end. */
function additions(now: RedisValue, result: RedisValue): readonly PartChange[] | null {
  if (now.kind === 'string') {
    const increment = difference(result.bytes, now.bytes);
    return increment
      ? [{ checks: [['counter', '', '', '0']], writes: [command(spellAsMerged('INCRBY'), increment)] }]
      : null;
  }
  const [current, elements] = [now.elements, result.elements];
  const more = elements.length - current.length;
  if (more <= 0) return null;
  const pushes = (name: string, pushed: readonly string[]): readonly PartChange[] =>
    pushed.map((element) => ({ checks: [], writes: [command(spellAsMerged(name), Buffer.from(element, 'latin1'))] }));
  if (isSameList(elements.slice(more), current)) return pushes('LPUSH', elements.slice(0, more).reverse());
  return isSameList(elements.slice(0, -more), current) ? pushes('RPUSH', elements.slice(-more)) : null;
}
