// The rules of the merge that need no server. test/integration/revert/merge-cases.ts holds them against a twin.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Clock } from '../../../../shared/clock.ts';
import { encodeRespCommands } from '../../../servers/redis/wire/resp.ts';
import { ReplicatedCommandReader } from '../../redis/decoder/command-reader.ts';
import { RedisValue } from '../../redis/values/redis-value.ts';
import { mergeRevertSubject, type RevertMergeOptions } from '../merge.ts';
import { ROOT_FIELD_PATH } from '../paths.ts';
import type { RedisValueWithExpiry } from './key-value.ts';
import { keyMergeStrategy } from './key-model.ts';
import { laterWritePaths } from './later-writes.ts';
import { revertScriptCalls } from './write-steps.ts';

type Key = RedisValueWithExpiry | null;

const [MISTAKE_MS, LATER_MS, NOW_MS] = [10_000, 20_000, 30_000];
const model = keyMergeStrategy({ now: () => NOW_MS } as Clock, 0);

const key = (content: RedisValue | null, expiresAtMs: number | null = null): Key => content && { content, expiresAtMs };
const text = (value: string, expiresAtMs?: number): Key =>
  key(RedisValue.ofShortString(Buffer.from(value)), expiresAtMs);
const list = (elements: string): Key => key(RedisValue.ofList([...elements]));
/** Each field is `name=value`, or `name=value=expiry`. */
function hash(fields: string, expiresAtMs?: number): Key {
  const members = fields.split(' ').map((field) => field.split('='));
  return key(
    RedisValue.ofMembers(
      'hash',
      new Map(members.map(([name, ...parts]) => [name!, parts.map((part) => Buffer.from(part))])),
    ),
    expiresAtMs,
  );
}

function merge(
  before: Key,
  after: Key,
  later: string,
  now: Key,
  options: RevertMergeOptions<RedisValueWithExpiry> = {},
) {
  const bytes = encodeRespCommands(
    later
      .split(', ')
      .filter(Boolean)
      .map((command) => command.split(' ')),
  );
  const touches = new Map(
    new ReplicatedCommandReader(0, 0)
      .push({ atMs: LATER_MS, bytes })
      .flatMap(({ writes, isMerge, position }) =>
        laterWritePaths(writes[0]!, isMerge).map((path) => [path, position] as const),
      ),
  );
  const subject = {
    number: 1,
    container: 'db0',
    id: Buffer.from('k'),
    changes: [{ before, after, position: MISTAKE_MS * 1000 }],
  };
  return mergeRevertSubject(model, subject, now, { touches, ...options });
}

/** Returns the merged value, and after a `!` its conflicts. */
function merged(...given: Parameters<typeof merge>): string {
  const { result, conflicts } = merge(...given);
  return [model.valueText(result, ROOT_FIELD_PATH) ?? 'none', ...conflicts.map((path) => `!${model.fieldText(path)}`)]
    .join(' ')
    .replaceAll('"', '');
}

test('increments go on top of the old value, also those that are not saved yet', () => {
  assert.equal(merged(text('1825'), null, 'incr k', text('54')), '1879');
  assert.equal(merged(text('2'), null, 'incr k, incr k', text('2')), '4');
  assert.equal(merged(hash('a=10 b=1'), hash('a=0 b=0'), 'hincrby k a 5', hash('a=5 b=2')), '{ a: 15, b: 3 }');
  assert.equal(merged(text('1825'), null, 'set k 50, incr k', text('54')), '54 !');
});

test('a value that no saved write explains waits for the stream, even if it equals the old one', () => {
  for (const now of ['1', '7']) assert.equal(merge(text('1'), null, '', text(now)).isUnexplained, true);
  assert.equal(merge(hash('a=1'), null, 'hset k b 1', hash('a=1 b=1')).isUnexplained, true);
  assert.equal(merge(text('1'), null, 'set k 7', text('7')).isUnexplained, false);
});

test('nothing is put on top twice', () => {
  const old = { forcedUpTo: Infinity };
  assert.equal(merged(text('1825'), null, 'incr k, iNCRBY k 1825', text('1879')), '1879 !');
  assert.equal(merged(text('1825'), null, 'incr k, iNCRBY k 1825', text('1879'), old), '1879 !');
  assert.equal(merged(text('1825'), null, 'incr k', text('1879'), { isStreamComplete: false }), '1879 !');
  assert.equal(merged(list('12'), null, 'rpush k 3, lPUSH k 2, lPUSH k 1, lpop k 2', list('3')), '[ 3 ]');
  assert.equal(merged(list('12'), null, 'rpush k 3, rESTORE k 0 dump, lpop k 2', list('3')), '[ 3 ] !');
});

test('the old value wins only over what could not be merged', () => {
  const old = { forcedUpTo: Infinity };
  assert.equal(merged(list('12'), null, 'rpush k 3', list('3'), old), '[ 1, 2, 3 ]');
  assert.equal(merged(hash('a=1 b=1'), null, 'hset k a 5, hincrby k b 1', hash('a=5 b=1'), old), '{ a: 1, b: 2 }');
  assert.equal(merged(text('a'), null, 'set k b', text('b'), { forcedUpTo: LATER_MS * 1000 - 1 }), 'b !');
});

test('old elements return ahead of newer ones, none twice, and a pop took what it took', () => {
  assert.equal(merged(list('123'), null, 'rpush k 4 5, lpop k', list('5')), '[ 1, 2, 3, 5 ]');
  assert.equal(merged(list('321'), null, 'lpush k 4', list('4')), '[ 4, 3, 2, 1 ]');
  assert.equal(merged(list('123'), null, 'rpush k 2 4, lpop k', list('4')), '[ 1, 3, 4 ] !');
  assert.equal(merged(list('1234'), list('23'), 'lpop k, rpush k 5', list('35')), '[ 1, 3, 4, 5 ]');
  assert.equal(merged(list('12'), list('12x'), 'lpop k, rpush k 3', list('2x3')), '[ 2, 3 ]');
  assert.equal(merged(list('12'), list('21'), 'lpop k 2', null), 'none');
  assert.equal(merged(list('21'), null, 'lpush k 3 4 5, ltrim k 0 1', list('54')), '[ 5, 4 ]');
});

test('a list is left alone where its values do not tell the result', () => {
  assert.equal(merged(list('x'), list('xx'), 'lpop k', list('x')), '[ x ] !');
  assert.equal(merged(list('1'), list('1x'), 'rpop k, rpush k x', list('1x')), '[ 1, x ] !');
  assert.equal(merged(list('12'), null, '', list('3')), '[ 3 ] !');
});

test('what would have expired by now stays away, and what expired because of the mistake returns', () => {
  assert.equal(merged(hash('a=1 b=1', LATER_MS - 1), null, 'hset k a 2', hash('a=2')), '{ a: 2 }');
  assert.equal(
    merged(hash('a=1', LATER_MS + 1), null, 'hset k b 2, pexpireat k 90000', hash('b=2', 90_000)),
    '{ a: 1, b: 2 }',
  );
  assert.equal(merged(hash('a=1', LATER_MS + 1), null, 'hset k b 2', hash('b=2')), '{ b: 2 } !(TTL)');
  // A rate limiter sets its expiry only on a new key.
  assert.equal(
    merged(hash('a=95', LATER_MS + 1), null, 'hincrby k a 1, pexpireat k 90000', hash('a=1', 90_000)),
    '{ a: 1 } !(TTL)',
  );
  assert.equal(merged(hash('a=1=15000 b=2'), null, '', null), '{ b: 2 }');
  assert.equal(merged(hash('a=1 b=2'), hash('a=1=20000 b=2'), 'HDEL k a', hash('b=2')), '{ a: 1, b: 2 }');
  assert.equal(merged(hash('a=1 b=2'), hash('a=1=25000 b=2'), 'HDEL k a', hash('b=2')), '{ b: 2 } !a');
});

test('an expiry that MIGRATE has shifted is still the mistake’s, and one that a client has set is not', () => {
  const expiryAfter = (before: Key, later: string, nowMs: number) => {
    const { result, conflicts } = merge(before, text('a', 90_000), later, text('a', nowMs));
    return [result!.expiresAtMs, conflicts.length];
  };
  assert.deepEqual(expiryAfter(text('a'), '', 90_003), [null, 0]);
  assert.deepEqual(expiryAfter(text('a', 60_000), '', 90_003), [60_000, 0]);
  assert.deepEqual(expiryAfter(text('a'), 'pexpireat k 90003', 90_003), [90_003, 1]);
});

test('a large merge is written in parts', () => {
  const members = Array.from({ length: 20_000 }, (_, index) => `${index}=1`).join(' ');
  const { now, result } = merge(hash(members), null, 'hset k new 1', hash('new=1'));
  assert.equal(revertScriptCalls(now!, result, { isExact: true, payloadOf: ({ dump }) => dump }).length, 4);
});

test('the undo log of an earlier release is read', () => {
  const logged = '[5000,"hash",[["a",["MQ=="]],["b",["Mg==","OTAwMDA="]]]]';
  assert.ok(model.isSame(model.decode(logged), hash('a=1 b=2=90000', 5000)));
  assert.ok(model.isSame(model.decode(model.encode(hash('a=1 b=2=90000')!)), hash('a=1 b=2=90000')));
});
