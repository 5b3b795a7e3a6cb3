// Two consoles know the same servers under different names, and use one store.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readStoredClaims } from '../../../main/backup/ownership/records.ts';
import {
  addRestoreTiming,
  readRestoreTimings,
  readRtoTarget,
  writeRtoTarget,
} from '../../../main/backup/recovery/rto-files.ts';
import { idsInFolder } from '../../fixtures/backup/machines.ts';
import { runRunbook, startConsole } from '../../fixtures/console.ts';
import { testServers } from '../../fixtures/servers.ts';

const servers = await testServers();
const set = await servers.sharedSet();
const client = await set.connect();
servers.lifetime.add(() => client.close());
const MAJORITY = { writeConcern: { w: 'majority' } } as const;

async function consoleOn(store: string, id: string, keep = { count: 5 }) {
  const started = await startConsole({
    lifetime: servers.lifetime,
    folder: await servers.newFolder('console'),
    operator: `operator of ${id}`,
    mongo: { seeds: set.seeds, name: set.name },
    profile: { id, name: id, stores: [{ kind: 'local', id: 'shared', folder: store, keep }] },
  });
  const { backups } = await started.engine.fleet.storesOf(id);
  return { ...started, backups, run: (runbookId, parameters = {}) => runRunbook(started, runbookId, parameters) };
}

async function exchange(...consoles): Promise<void> {
  for (const { engine, profileId } of consoles) await engine.team.sync(profileId, true);
}

test('a console counts and restores the backups that another one took of its servers, and never deletes them', async () => {
  const store = await servers.newFolder('store');
  const orders = client.db('team_shop').collection('orders');
  await orders.insertOne({ _id: 1 }, MAJORITY);
  const timer = await consoleOn(store, 'shop');
  await timer.run('backup.take');
  const { operationTime } = await client
    .db('team_shop')
    .command({ insert: 'orders', documents: [{ _id: 2 }], ...MAJORITY });
  await orders.insertOne({ _id: 3 }, MAJORITY);
  await timer.run('backup.oplog-slice');
  await timer.run('backup.take');
  const taken = [idsInFolder(store), idsInFolder(store, 'oplog')];

  const desk = await consoleOn(store, 'prod', { count: 1 });
  const { stores } = await desk.app.call('backups.check', { profileId: 'prod', isQuick: true });
  assert.deepEqual(
    stores.map(({ state, set: id }) => [state, id]),
    [['fresh', taken[0][1]]],
  );
  const restored = async (name, parameters) => {
    await desk.run('backup.restore', {
      collections: 'team_shop.orders',
      mode: 'in-place',
      rename: `team_shop.orders=team_shop.${name}`,
      ...parameters,
    });
    return client.db('team_shop').collection(name).distinct('_id');
  };
  assert.deepEqual(await restored('newest', { set: 'newest' }), [1, 2, 3]);
  assert.deepEqual(await restored('earlier', { until: `${operationTime.t}.${operationTime.i}` }), [1, 2]);

  await desk.run('backup.take');
  await desk.run('backup.retain');
  assert.deepEqual([idsInFolder(store).slice(0, 2), idsInFolder(store, 'oplog')], taken);
});

test('claims, RTOs and timings that two consoles write at the same time all count, with those of an earlier release', async () => {
  const store = await servers.newFolder('store');
  const both = [await consoleOn(store, 'shop'), await consoleOn(store, 'shop')];
  const stores = await Promise.all(both.map(async ({ backups }) => (await backups.find()).objects));
  const { id } = await (await both[0].backups.deployment()).identify();
  const timing = (atMs: number) => ({ step: 'mongo-load', work: 1, tookMs: 1, atMs });
  await stores[0].put(`claims-${id}.json`, JSON.stringify({ version: 1, claims: { old: { isOwn: true, atMs: 0 } } }));
  await stores[0].put(`rto-timings-shop.${id}.json`, JSON.stringify({ timings: [timing(0)] }));
  await stores[0].put('reverts/none', '');

  // Each write waits for the other console's, so both have read before either writes.
  let other: (() => void) | undefined;
  for (const objects of stores) {
    const { put } = objects;
    objects.put = async (...args) => {
      if (other) other = void other();
      else await new Promise<void>((resolve) => (other = resolve));
      return put(...args);
    };
  }
  const together = (write) => Promise.all(both.map(({ backups }, index) => write(backups, index + 1)));
  await together(async (backups, number) => (await backups.deployment()).claim([`key${number}`], true));
  await together((backups, number) => addRestoreTiming(backups, 'shop', timing(number)));
  await together((backups, number) => writeRtoTarget(backups, 'shop', number * 1000));

  assert.deepEqual(Object.keys(await readStoredClaims(stores[0], id)).sort(), ['key1', 'key2', 'old']);
  assert.deepEqual(await readRestoreTimings(both[0].backups, 'shop'), [0, 1, 2].map(timing));
  assert.equal(await readRtoTarget(both[1].backups, 'shop'), 1000);
});

test('a console lists the schedules of another, adds no duplicate unless told to, and runs none of them', async () => {
  const store = await servers.newFolder('store');
  const [timer, desk] = [await consoleOn(store, 'shop'), await consoleOn(store, 'prod')];
  const add = ({ app, profileId }, more = {}) => {
    const times = { cron: '* * * * *', timeZone: 'UTC', missed: 'catch-up', enabled: true };
    const schedule = { name: 'Backup', profileId, runbookId: 'backup.take', parameters: {}, ...times };
    return app.call('schedules.save', {
      id: null,
      schedule: { ...schedule, notify: { on: 'never', channels: [] } },
      ...more,
    });
  };
  const listed = async () => {
    await exchange(timer, desk);
    return (await desk.app.call('schedules.shared', { profileId: 'prod' })).map(({ id, console }) => [
      id,
      console.operator,
    ]);
  };
  const { id } = await add(timer);
  assert.deepEqual(await listed(), [[id, 'operator of shop']]);
  await assert.rejects(desk.app.call('schedules.runNow', { id }), { code: 'not_found' });
  await assert.rejects(add(desk), { id: 'schedules.duplicate' });
  await add(desk, { allowDuplicate: true });

  await timer.app.call('schedules.remove', { id });
  assert.deepEqual(await listed(), []);
  const damaged = {
    id,
    name: 'Backup',
    runbookId: 'backup.take',
    parameters: {},
    cron: 'x',
    timeZone: 'UTC',
    enabled: true,
  };
  await timer.engine.team.post('schedules', 'shop', 'shop', JSON.stringify({ schedules: [damaged] }));
  assert.deepEqual(await listed(), []);
});

test('the timeline and the report name the restore that another console has made', async () => {
  const store = await servers.newFolder('store');
  const [timer, desk] = [await consoleOn(store, 'shop'), await consoleOn(store, 'prod')];
  const carts = client.db('team_carts').collection('carts');
  await carts.insertOne({ _id: 1 }, MAJORITY);
  await timer.run('backup.take');
  await carts.drop(MAJORITY);
  await timer.run('backup.oplog-slice');
  const dropSeenBy = async ({ app, profileId }) =>
    (await app.call('timeline.read', { profileId, lengthMs: 3_600_000, patienceMs: 60_000 })).marks[0];
  const { restore, restoredBy } = await dropSeenBy(desk);
  assert.equal(restoredBy, undefined);

  const { run } = await timer.run('backup.restore', restore);
  await exchange(timer, desk);
  const mark = await dropSeenBy(desk);
  assert.deepEqual(
    [mark.restoredBy, mark.otherConsoles.map(({ operator }) => operator)],
    [run.id, ['operator of shop']],
  );
  const period = { fromMs: run.startedMs - 60_000, toMs: Date.now() + 60_000 };
  const report = await desk.app.call('reports.make', {
    profileId: 'prod',
    ...period,
    format: 'markdown',
    language: 'en',
  });
  assert.match(report.content, /operator of shop \\?\(/);
});
