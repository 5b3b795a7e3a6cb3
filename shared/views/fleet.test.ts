import assert from 'node:assert/strict';
import { test } from 'node:test';
import { initialFleetState, withFleetProblems } from '../../main/fleet/state.ts';
import {
  allRead,
  backupsView,
  memberKey,
  mongoFigures,
  mongoReading,
  nodeId,
  redisFigures,
  redisReading,
  stateAfter,
  TEST_PROFILE,
} from '../../test/fixtures/fleet-rows.ts';
import { cells, factWords, words } from '../../test/fixtures/view-words.ts';
import type { RedisNode } from '../model/redis.ts';
import { fleetAreaStatus, FLEET_REDIS_COLUMNS, fleetSummary, mongoFacts, redisFacts } from './fleet.ts';
import { redisNodeRows } from './redis/nodes.ts';

const redisDetails = (changes: Readonly<Record<number, Partial<RedisNode>>>, lagMs = 20) => {
  const reading = redisReading(3, changes);
  const figures = { ...reading.figures, [nodeId(3)]: redisFigures({ lagMs }) };
  const silent = Object.values(reading.nodes).filter(({ presence }) => presence === 'down');
  for (const { id } of silent) figures[id] = [];
  return factWords(redisFacts(stateAfter(allRead({ ...reading, figures }))).details);
};

test('a cluster that is well', () => {
  assert.deepEqual(redisDetails({}), {
    'slots covered': '16,384 / 16,384',
    'failover ready': '3 of 3 shards',
    'largest lag': '20 ms',
    memory: '132 MB / 6.4 GB',
    'evicted/s': '0',
  });
});

test('with a primary down its memory is missing, and says so', () => {
  assert.equal(redisDetails({ 1: { presence: 'down' } })['memory'], '88.2 MB / 4.3 GB · 2 of 3 nodes');
});

test('a shard is ready for a failover only with a replica that is up and close', () => {
  const ready = (changes: Partial<RedisNode>, lagMs?: number) => redisDetails({ 3: changes }, lagMs)['failover ready'];
  assert.equal(ready({}, 2_400), '2 of 3 shards (attention)');
  assert.equal(ready({ replicationLink: 'syncing' }), '2 of 3 shards (attention)');
  assert.equal(ready({ presence: 'late' }), 'cannot be read');
});

test('arbiters and members of priority 0 never count as ready, and a sum without any figure is not 0', () => {
  const { figures, ...reading } = mongoReading({ 1: { priority: 0 }, 2: { arbiter: true, state: 'ARBITER' } });
  const facts = mongoFacts(stateAfter(allRead(undefined, { ...reading, figures: {} })));
  assert.equal(factWords(facts.details)['failover ready'], '0 of 0 (attention)');
  assert.equal(factWords(facts.figures)['ops/s'], '–');
  const behind = { ...figures, [memberKey(2)]: mongoFigures({ lagMs: 4_000 }) };
  const all = mongoFacts(stateAfter(allRead(undefined, { ...mongoReading(), figures: behind })));
  assert.equal(factWords(all.details)['failover ready'], '1 of 2');
  assert.equal(factWords(all.figures)['largest lag'], '4 s (attention)');
  const { [memberKey(0)]: _silent, ...others } = figures;
  const part = mongoFacts(stateAfter(allRead(undefined, { ...mongoReading(), figures: others })));
  assert.match(factWords(part.figures)['ops/s']!, / · 2 of 3 members$/);
});

test('the health of a node is its presence first', () => {
  const changes = {
    0: { presence: 'down', health: 'critical' },
    1: { loadingMs: 900 },
    2: { presence: 'late' },
  } as const;
  const rows = redisNodeRows(stateAfter(allRead(redisReading(3, changes))));
  assert.deepEqual(cells(FLEET_REDIS_COLUMNS, rows, 'health').flat(), [
    'down',
    'healthy',
    'loading its data',
    'healthy',
    'slow to respond',
    'healthy',
  ]);
});

test('problems are counted in a sentence and at their area', () => {
  const state = withFleetProblems(
    stateAfter(allRead(redisReading(3, { 3: { replicationLink: 'down' } }))),
    backupsView(),
  );
  const summary = fleetSummary(state).map(words);
  assert.match(summary.join(' '), /^\d things? needs? attention\. Everything else is as it should be\.$/);
  const { name, health, word } = fleetAreaStatus(state, 'redis');
  assert.deepEqual([words(name), health], ['Redis Cluster', 'attention']);
  assert.match(words(word), /things? to look at$/);
});

test('a lab without a backup raises no problem, but its backups are not called healthy', () => {
  const state = stateAfter(allRead(redisReading(3)));
  const { health, word } = fleetAreaStatus(
    { ...state, backups: { ...state.backups!, health: 'healthy', sets: 0 } },
    'backup',
  );
  assert.deepEqual([health, words(word)], ['unknown', 'none yet']);
});

test('before anything is read there is no area', () => {
  const empty = initialFleetState(TEST_PROFILE, false, 1000);
  assert.deepEqual([fleetAreaStatus(empty, 'redis').health, redisFacts(empty).figures[0]?.value], [null, null]);
});
