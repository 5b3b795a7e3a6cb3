// The oplog's tail and the housekeeping of its slices: whatever is merged, copied and removed, the same documents come back.

import assert from 'node:assert/strict';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { runSliceHousekeeping } from '../../../main/backup/continuous/housekeeping.ts';
import { readOplogEntries } from '../../../main/backup/mongo/oplog/entries.ts';
import { followOplog } from '../../../main/backup/mongo/oplog/follow-oplog.ts';
import { openOplogSlice } from '../../../main/backup/mongo/oplog/open-slice.ts';
import { OPLOG_SLICE_ADAPTER } from '../../../main/backup/mongo/oplog/oplog-slices.ts';
import { readMongoPitrCoverage, readOplogSlices } from '../../../main/backup/recovery/read-coverage.ts';
import { withWorkerPool } from '../../../main/backup/workers/worker-pool.ts';
import { systemClock } from '../../../main/kit/system-clock.ts';
import { createMongoAccess } from '../../../main/servers/mongo/create-mongo-access.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import { s3Server } from '../../fixtures/backup/s3-server.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { type Bench, assertDone, startBench } from '../../fixtures/bench/start-bench.ts';

const servers = await testServers();
const { lifetime } = servers;
const set = await servers.mongoSet({ members: [{}] });
const client = await set.connect();
lifetime.add(() => client.close());
const mongo = { seeds: [...set.seeds], replicaSet: set.name };
const access = createMongoAccess({ target: mongo, lifetime, clock: systemClock });
const DAY_MS = 86_400_000;

/** A console that follows the oplog. */
function tail(bench: Bench, storeId = 'here') {
  const stop = new AbortController();
  let [savedMs, bases] = [0, 0];
  const ended = followOplog({
    access,
    profile: { id: 'bench' } as Profile,
    backups: bench.catalogue,
    storeId,
    operator: 'tester',
    clock: systemClock,
    sliceEveryMs: 20,
    signal: stop.signal,
    onSaved: (atMs) => void (savedMs = atMs),
    takeBase: async () => ((bases += 1), (await bench.take()).id),
  });
  return {
    bases: () => bases,
    saved(nowMs = Date.now()) {
      return Promise.race([ended, waitFor(() => savedMs > nowMs)]);
    },
    stop: () => (stop.abort(), ended),
  };
}

function tidy({ catalogue: backups }: Bench, aheadMs: number, stores: readonly string[], mayRemove = true) {
  const clock = { ...systemClock, now: () => Date.now() + aheadMs };
  const [storeId = '', ...copyTo] = stores;
  const about = { profileId: 'bench', operator: 'tester', signal: new AbortController().signal, clock };
  return withWorkerPool((pool) =>
    runSliceHousekeeping({
      ...about,
      pool,
      backups,
      storeId,
      copyTo,
      profile: { id: 'bench', stores: [] },
      side: 'mongo',
      kind: OPLOG_SLICE_ADAPTER,
      mayRemove: () => mayRemove,
    }),
  );
}

async function write(database: string, n: number): Promise<string> {
  const { operationTime } = await client.db(database).command({ insert: 'orders', documents: [{ n }] });
  return `${operationTime.t}.${operationTime.i}`;
}

async function restoredNumbers(database: string): Promise<number[]> {
  const { databases } = await client.db().admin().listDatabases();
  const { name } = databases.find((each) => each.name.startsWith(`${database}__restore_`))!;
  return (await client.db(name).collection('orders').distinct('n')).sort((a, b) => a - b);
}

test('two consoles and a schedule save at once, their slices become one, and a restore that was planned before goes on', async () => {
  await write('shop', 0);
  const bench = await startBench({ dataFolder: await servers.newFolder('data'), lifetime, mongo });
  const first = tail(bench);
  await first.saved();
  const second = tail(bench);
  const times = [''];
  for (let n = 1; n <= 8; n += 1) {
    times.push(await write('shop', n));
    if (n === 3) assertDone(await bench.run('backup.oplog-slice'));
    if (n === 6) await second.stop();
    await first.saved();
  }
  times.push(await write('shop', 9));
  await first.stop(); // saves what is pending
  assert.deepEqual([first.bases(), second.bases()], [1, 0]);
  const before = await readMongoPitrCoverage(bench.catalogue, 'bench');
  assert.deepEqual([before.spans.length, before.gaps], [1, []]);
  const { slices, sets, to } = before.spans[0]!;
  const source = { oplog: bench.catalogue.oplog, profileId: 'bench', signal: new AbortController().signal };
  const opened = await Promise.all(slices.map((slice) => openOplogSlice(source, slice)));
  const timesIn = () => Array.fromAsync(readOplogEntries(opened, to), ({ at }) => at);
  const entries = await timesIn();

  await tidy(bench, 2 * DAY_MS, ['here']);
  await tidy(bench, 3 * DAY_MS, ['here'], false);
  assert.ok((await readOplogSlices(source.oplog, 'bench')).length > slices.length, 'a deposed console removes nothing');
  await tidy(bench, 3 * DAY_MS, ['here']);
  assert.ok((await readdir(join(bench.storeFolder, 'oplog'))).length <= 2, 'one, or two around midnight');
  assert.deepEqual(await timesIn(), entries);

  const next = tail(bench);
  const last = await write('shop', 10);
  await next.saved().then(next.stop);
  const after = await readMongoPitrCoverage(bench.catalogue, 'bench');
  assert.deepEqual([after.spans.length, next.bases(), after.spans[0]!.to >= last], [1, 0, true]);
  assertDone(
    await bench.run('backup.restore', { set: sets[0]!.id, what: 'mongo', databases: 'shop', until: times[5]! }),
  );
  assert.deepEqual(await restoredNumbers('shop'), [0, 1, 2, 3, 4, 5]);
});

test('a slice that is lost is saved again while the oplog has its writes', async () => {
  const bench = await startBench({ dataFolder: await servers.newFolder('data'), lifetime, mongo });
  const first = tail(bench);
  for (let n = 0; n < 4; n += 1) await write('lost', n).then(() => first.saved());
  await first.stop();
  const { slices, to } = (await readMongoPitrCoverage(bench.catalogue, 'bench')).spans[0]!;
  await rm(join(bench.storeFolder, 'oplog', slices[1]!.id), { recursive: true });
  const second = tail(bench);
  await second.saved().then(second.stop);
  const { spans } = await readMongoPitrCoverage(bench.catalogue, 'bench');
  assert.deepEqual([spans.length, spans[0]!.to >= to, second.bases()], [1, true, 0]);
});

test('encrypted slices are merged in a bucket with object lock, and a second store alone restores', async (context) => {
  const server = await s3Server(servers, { program: 'minio', withObjectLock: true });
  if ('unavailable' in server) return context.skip(server.unavailable);
  const locked = { ...server.target, objectLock: { mode: 'compliance', days: 1 } } as const;
  const folder = await servers.newFolder('second');
  const passphrase = 'correct horse battery';
  const options = { lifetime, mongo, passphrase, withoutLocal: true, storeKeys: { offsite: server.keys } };
  const stores = [locked, { kind: 'local', id: 'second', folder }] as const;
  const bench = await startBench({ ...options, stores, dataFolder: await servers.newFolder('data') });
  await write('sealed', 0);
  const own = tail(bench, 'offsite');
  await own.saved();
  const times = [];
  for (let n = 1; n <= 3; n += 1) times.push(await write('sealed', n).then((at) => own.saved().then(() => at)));
  await own.stop();
  const [short] = await readOplogSlices(bench.catalogue.oplog, 'bench');
  for (const days of [2, 3]) await tidy(bench, days * DAY_MS, ['offsite', 'second']);
  bench.catalogue.oplog.expire();
  assert.ok((await readOplogSlices(bench.catalogue.oplog, 'bench')).length <= 2);
  assert.deepEqual((await bench.catalogue.oplog.read()).stores['offsite']?.unfinished, []);
  assert.ok(
    (await server.versionsOf(`${locked.prefix ? `${locked.prefix}/` : ''}oplog/${short!.id}/`)) > 0,
    'its versions stay',
  );

  const other = await startBench({ ...options, stores: [stores[1]], dataFolder: await servers.newFolder('data') });
  const [base] = await other.catalogue.list();
  assertDone(
    await other.run('backup.restore', { set: base!.id, what: 'mongo', databases: 'sealed', until: times[1]! }),
  );
  assert.deepEqual(await restoredNumbers('sealed'), [0, 1, 2]);
});
