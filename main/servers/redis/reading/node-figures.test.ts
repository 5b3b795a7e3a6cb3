import assert from 'node:assert/strict';
import { test } from 'node:test';
import { array, assert as holds, boolean, nat, property, tuple } from 'fast-check';
import { redisFigure } from '../../../../shared/model/redis.ts';
import type { RedisFigure } from '../../../../shared/readings/redis.ts';
import { NodeFiguresMeter, unreachableNodeFigures } from './node-figures.ts';
import type { RedisInfo } from './parse-info.ts';
import { UNKNOWN_LAG } from './replication-lag.ts';

const START: Readonly<Record<string, string>> = {
  run_id: 'one',
  total_commands_processed: '1000',
  keyspace_hits: '80',
  keyspace_misses: '20',
  evicted_keys: '0',
  expired_keys: '5',
  used_memory: '1048576',
  maxmemory: '0',
  mem_fragmentation_ratio: '1.25',
  connected_clients: '7',
  db0: 'keys=10,expires=4,avg_ttl=0',
};

function info(fields: Readonly<Record<string, string>> = {}): RedisInfo {
  return new Map(Object.entries({ ...START, ...fields }));
}

function reader(): (atMs: number, fields?: Readonly<Record<string, string>>) => (figure: RedisFigure) => number | null {
  const meter = new NodeFiguresMeter();
  return (atMs, fields) => {
    const row = meter.row(info(fields), atMs, UNKNOWN_LAG);
    return (figure) => redisFigure(row, figure);
  };
}

test('the first reading has levels and no rates', () => {
  const figure = reader()(1000);
  assert.deepEqual(
    (['usedMemoryBytes', 'maxMemoryBytes', 'keys', 'keysWithTtl', 'fragmentationRatio', 'clients'] as const).map(
      figure,
    ),
    [1_048_576, 0, 10, 4, 1.25, 7],
  );
  assert.deepEqual((['opsPerSecond', 'hitsPerSecond', 'hitRatio', 'expiredPerSecond'] as const).map(figure), [
    null,
    null,
    null,
    null,
  ]);
});

test('rates count the time that really passed', () => {
  const read = reader();
  read(1000);
  const figure = read(3500, {
    total_commands_processed: '1500',
    keyspace_hits: '170',
    keyspace_misses: '30',
    expired_keys: '10',
  });
  assert.deepEqual(
    (['opsPerSecond', 'hitsPerSecond', 'missesPerSecond', 'expiredPerSecond', 'hitRatio'] as const).map(figure),
    [200, 36, 4, 2, 0.9],
  );
});

test('a restart and a reset of the counters begin anew', () => {
  const read = reader();
  read(1000);
  assert.equal(read(2000, { run_id: 'two', total_commands_processed: '9000' })('opsPerSecond'), null);
  assert.equal(read(3000, { run_id: 'two', total_commands_processed: '3' })('opsPerSecond'), null);
  assert.equal(read(4000, { run_id: 'two', total_commands_processed: '13' })('opsPerSecond'), 10);
});

test('the hit ratio looks back one minute, not further', () => {
  const read = reader();
  read(0, { keyspace_hits: '0', keyspace_misses: '0' });
  read(30_000, { keyspace_hits: '0', keyspace_misses: '1000' });
  assert.equal(read(90_000, { keyspace_hits: '300', keyspace_misses: '1100' })('hitRatio'), 0.75);
  assert.equal(read(160_000, { keyspace_hits: '300', keyspace_misses: '1100' })('hitRatio'), null);
});

test('a silent node has no figure but the lag its primary tells', () => {
  const row = unreachableNodeFigures({ lagBytes: 12, lagMs: 3000, leastLagMs: null });
  assert.deepEqual(
    [redisFigure(row, 'lagBytes'), redisFigure(row, 'lagMs'), redisFigure(row, 'keys')],
    [12, 3000, null],
  );
});

test('a node that may not tell INFO has no figures', () => {
  const row = new NodeFiguresMeter().row(new Map(), 1000, UNKNOWN_LAG);
  assert.ok(row.every((value) => value === null));
});

test('whatever the counters do, no rate is negative and no ratio leaves 0–1', () => {
  holds(
    property(array(tuple(nat(3000), nat(1000), nat(1000), boolean())), (steps) => {
      const read = reader();
      let atMs = 0;
      for (const [elapsed, hits, misses, restarts] of steps) {
        const figure = read((atMs += elapsed), {
          keyspace_hits: String(hits),
          keyspace_misses: String(misses),
          run_id: restarts ? 'two' : 'one',
        });
        const [rate, ratio] = [figure('hitsPerSecond'), figure('hitRatio')];
        assert.ok(rate === null || (rate >= 0 && Number.isFinite(rate)));
        assert.ok(ratio === null || (ratio >= 0 && ratio <= 1));
      }
    }),
  );
});

test('backups are no copies to replicas, and a replica counts also while it is away again', () => {
  const copiesTo = (port: number): number | null => {
    const meter = new NodeFiguresMeter();
    const slave0 = `ip=10.0.0.2,port=${port},state=wait_bgsave,offset=0,lag=0`;
    meter.row(info({ sync_full: '0', connected_slaves: '0' }), 0, UNKNOWN_LAG);
    meter.row(info({ sync_full: '2', connected_slaves: '1', slave0 }), 1000, UNKNOWN_LAG);
    return redisFigure(meter.row(info({ sync_full: '3', connected_slaves: '0' }), 2000, UNKNOWN_LAG), 'fullCopies');
  };
  assert.deepEqual([copiesTo(0), copiesTo(6379)], [0, 2], 'the first copy of a new replica does not count');
});

test('the backups that a replica has served are no copies to replicas once it is promoted', () => {
  const meter = new NodeFiguresMeter();
  const promoted = { connected_slaves: '1', slave0: 'ip=10.0.0.2,port=6379,state=online,offset=0,lag=0' };
  const copiesAt = (atMs: number, fields: Record<string, string>) =>
    redisFigure(meter.row(info(fields), atMs, UNKNOWN_LAG), 'fullCopies');
  copiesAt(0, { sync_full: '0', connected_slaves: '0' });
  copiesAt(1000, { sync_full: '4', connected_slaves: '0' });
  assert.equal(copiesAt(2000, { sync_full: '4', ...promoted }), 0);
  assert.equal(copiesAt(3000, { sync_full: '8', ...promoted }), 3);
});

test('one evicted key in a short tick is not more than one a second', () => {
  const read = reader();
  for (let second = 0; second < 10; second += 1) read(second * 1000);
  assert.ok(read(9900, { evicted_keys: '1' })('evictedPerSecond')! < 0.2);
  assert.equal(
    read(69_900, { evicted_keys: '601' })('evictedPerSecond'),
    10,
    'where ticks are far apart, the last one tells',
  );
});

test('a restore neither shortens the backlog, nor do the misses before it count', () => {
  const read = reader();
  const at = (second: number, written: number, hits: number, misses: number, restores: number) =>
    read(second * 1000, {
      role: 'master',
      connected_slaves: '1',
      repl_backlog_size: '1000000',
      master_repl_offset: String(written),
      keyspace_hits: String(hits),
      keyspace_misses: String(misses),
      cmdstat_restore: `calls=${restores},usec=1`,
    });
  at(1, 0, 0, 0, 0);
  assert.equal(at(2, 1000, 0, 500, 0)('backlogMs'), 1_000_000);
  at(3, 9_000_000, 0, 600, 40_000);
  at(4, 9_001_000, 90, 610, 40_000);
  const after = at(5, 9_002_000, 180, 620, 40_000);
  assert.deepEqual([after('backlogMs'), after('hitRatio')], [1_000_000, 0.9]);
  assert.equal(at(6, 18_000_000, 180, 620, 40_000)('backlogMs')! < 60_000, true, 'an application’s burst counts');
});
