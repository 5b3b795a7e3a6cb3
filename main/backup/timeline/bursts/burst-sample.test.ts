// The verdict on a burst, from the commands that Redis replicates before it and during it.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BurstSample, WriteOutcome } from '../../../../shared/model/timeline.ts';
import { lossVerdictOf } from '../../../../shared/timeline/marks.ts';
import { encodeRespCommands } from '../../../servers/redis/wire/resp.ts';
import { ReplicatedCommandReader } from '../../redis/decoder/command-reader.ts';
import { shapeOfCommand } from '../../revert/ledger/redis-writes.ts';
import { shapeIdOf, shapeKeyOf } from '../../revert/ledger/tally.ts';
import { BurstSampler } from './burst-sample.ts';
import { FollowedKeys } from './followed-keys.ts';

const AT_MS = 1_800_000_000_000;
const [SOON, LATER] = [AT_MS + 10_000, AT_MS + 3_600_000];

/** `#` stands for each id. Commands are separated by `;`, and the one that the burst is named after begins with `!`. */
function sampleOf(
  before: string,
  during: string,
  { existing = 1000, written = 1000, usualCount = 0 } = {},
): BurstSample {
  const reader = new ReplicatedCommandReader(0, 0);
  const arrival = (atMs: number, text: string, count: number) => {
    const lines = Array.from({ length: count }, (_, id) => text.replaceAll('#', `${id}`).split('; ')).flat();
    return reader.push({ atMs, bytes: encodeRespCommands(lines.map((line) => line.replace('!', '').split(' '))) });
  };
  const [main] = arrival(
    0,
    during.split('; ').find((line) => line.startsWith('!'))!,
    1,
  );
  const shapes = [null, 1].map((transaction) =>
    shapeIdOf(shapeKeyOf(shapeOfCommand({ ...main!, transaction }, main!.writes[0]))),
  );
  const stream = [arrival(AT_MS - 60_000, before, existing), arrival(AT_MS, during, written)];
  const [sampler, keys] = [new BurstSampler({ fromMs: AT_MS, toMs: AT_MS, shapes, usualCount }), new FollowedKeys()];
  for (const commands of stream) sampler.choose(commands);
  sampler.followIn(keys);
  for (const commands of stream) {
    sampler.observe(commands, keys);
    for (const command of commands) keys.apply(command);
  }
  return sampler.result(keys);
}

const verdictOf = (sample?: BurstSample) =>
  lossVerdictOf({ database: 'redis', kind: 'updates', atMs: AT_MS, toMs: AT_MS, count: 1, ...(sample && { sample }) });

const QUEUED = 'hset rq:job:j# status queued; rpush rq:queue:mail j#';

const CASES: readonly (readonly [name: string, before: string, during: string, outcome: WriteOutcome])[] = [
  ['new jobs', 'set other 1', 'MULTI; !hset rq:job:j# status queued; rpush rq:queue:mail j#; EXEC', 'created'],
  ['a refill after a flush', 'set page:# old; FLUSHALL', '!set page:# new', 'created'],
  ['a refill after an expiry', `set page:# old PXAT ${AT_MS - 5000}`, '!set page:# new', 'created'],
  ['a new field', 'hset user:# name n#', '!hset user:# city c#', 'created'],
  ['new keys that get a TTL', 'set other 1', `hset code:# a 1; !PEXPIREAT code:# ${SOON}`, 'created'],
  ['the same names in another database', 'SELECT 1; set price:# 5', 'SELECT 0; !set price:# 0', 'created'],
  ['an import of the same values', 'hset user:# name n#', '!hset user:# name n#', 'unchanged'],
  ['an import that deletes first', 'hset user:# name n#', '!del user:#; hset user:# name n#', 'unchanged'],
  ['sessions that are extended', `set sess:# s# PXAT ${SOON}`, `!PEXPIREAT sess:# ${LATER}`, 'unchanged'],
  ['a warm-up', `set page:# old# PXAT ${SOON}`, `!set page:# new# PXAT ${LATER}`, 'refreshed'],
  ['a worker that takes jobs in a script', QUEUED, 'MULTI; RPOP rq:queue:mail; !hset rq:job:j# status on; EXEC', 'job'],
  ['a worker without transactions', QUEUED, '!hset rq:job:j# status done; zrem rq:wip:mail j#:1', 'job'],
  ['jobs that are fields', 'hset dramatiq:q.msgs j# x', '!hdel dramatiq:q.msgs j#; srem dramatiq:acks j#', 'job'],
  ['a purge of expiring keys', `set page:# p# PXAT ${LATER}`, '!del page:#', 'unclear'],
  ['a shorter TTL', `set page:# p# PXAT ${LATER}`, `!PEXPIREAT page:# ${SOON}`, 'unclear'],
  ['overwritten values', 'set price:# 5#', '!set price:# 0', 'lost'],
  ['overwritten fields', 'hset user:# name n# city c', '!hset user:# name x#', 'lost'],
  ['deleted fields of one hash', 'hset balances u# 5', '!hdel balances u#', 'lost'],
  ['deleted lists', 'rpush cart:# a', '!unlink cart:#', 'lost'],
  ['a TTL on keys that had none', 'rpush cart:# a', `!PEXPIREAT cart:# ${LATER}`, 'lost'],
  ['deleted sessions', `set sess:# s# PXAT ${LATER}`, '!del sess:#', 'lost'],
  ['one value in place of many', `set login:# s# PXAT ${LATER}`, `!set login:# {} PXAT ${LATER}`, 'lost'],
  ['a value that loses its TTL', `set login:# s# PXAT ${LATER}`, '!set login:# x#', 'lost'],
  ['waiting jobs that are overwritten', QUEUED, '!hset rq:job:j# status x', 'lost'],
  ['a loss beside a queue with the same ids', 'set user:# u#', '!set user:# x; lrem bull:mail:active 0 #', 'lost'],
];

for (const [name, before, during, outcome] of CASES)
  test(`${name}: ${outcome}`, () => {
    const sample = sampleOf(before, during);
    assert.deepEqual(
      Object.entries(sample.found).flatMap(([each, count]) => (count > 0 ? each : [])),
      [outcome],
    );
    assert.equal(verdictOf(sample), { lost: 'loss', unclear: 'unknown' }[outcome as string] ?? 'no-loss');
  });

test('an import is a loss if the keys that it overwrites are a bulk change, beyond the usual writes', () => {
  const verdictWith = (existing: number, usualCount = 0) =>
    verdictOf(sampleOf('set sku:# old', '!set sku:# new', { existing, written: 10_000, usualCount }));
  assert.deepEqual([verdictWith(20), verdictWith(1000), verdictWith(1000, 1000)], ['no-loss', 'loss', 'no-loss']);
});

test('a burst without a sample is neither a loss nor harmless', () => {
  assert.equal(verdictOf(), 'unknown');
});
