// What was restored beside is cut over in one step, goes back in one step, and is released: with clients at work, a console that
// is killed in the middle, an election, and people who rename things meanwhile.

import assert from 'node:assert/strict';
import { before, test } from 'node:test';
import { isRestoredSince } from '../../../shared/timeline/restored-since.ts';
import { setTimeout as delay } from 'node:timers/promises';
import { ObjectId, type MongoClient } from 'mongodb';
import { findRestoresOnServer } from '../../../main/backup/mongo/in-place/find-restored.ts';
import type { MongoSetHandle } from '../../../main/lab/servers/mongo-set.ts';
import { readCollectionsByName } from '../../../main/servers/mongo/collections/list-collections.ts';
import { backupCutOverRunbook } from '../../../main/runbooks/backup/cut-over/cut-over.ts';
import type { BackupSet } from '../../../shared/model/backup.ts';
import { STEADY_SET } from '../../fixtures/clocks/election-timeout.ts';
import { testServers } from '../../fixtures/servers.ts';
import { takeWay } from '../../fixtures/take-way.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { type Bench, type Parameters, assertDone, startBench } from '../../fixtures/bench/start-bench.ts';
import { describeDatabase } from '../backup-mongo-data.ts';
import { consoleAfter, killWhen, startConsoleToKill } from '../killed-console.ts';

const servers = await testServers();
const MANY = Array.from({ length: 40 }, (_, index) => `part_${index}`);
let mongo: MongoSetHandle;
let client: MongoClient;
let bench: Bench;
let set: BackupSet;
let storeFolder: string;

before(async () => {
  mongo = await servers.mongoSet(STEADY_SET);
  client = await mongo.connect();
  servers.lifetime.add(() => client.close());
  const shop = client.db('shop');
  await shop.createCollection('orders', { validator: { index: { $type: 'number' } } });
  for (const name of ['orders', 'users']) {
    await shop.collection(name).insertMany(Array.from({ length: 500 }, (_, index) => ({ index, state: 'then' })));
    await shop.collection(name).createIndex({ index: 1 });
  }
  await shop.createCollection('recent', { viewOn: 'orders', pipeline: [{ $match: { index: { $gt: 489 } } }] });
  for (const name of MANY) await client.db('many').collection(name).insertOne({ state: 'then' });
  storeFolder = await servers.newFolder('store');
  bench = await startBench({ ...target(), dataFolder: await servers.newFolder('data'), lifetime: servers.lifetime });
  set = await bench.take();
});

const target = () => ({ storeFolder, mongo: { seeds: mongo.seeds, replicaSet: mongo.name } });

/** Restores beside and gives the id of what is there then. */
async function restoreBeside(databases: string): Promise<string> {
  const known = new Set((await findRestoresOnServer(client)).map(({ id }) => id));
  assertDone(await bench.run('backup.restore', { set: set.id, databases, mode: 'beside' }));
  const found = (await findRestoresOnServer(client)).find(({ id }) => !known.has(id));
  assert.ok(found, 'what it left is found');
  return found.id;
}

async function leftOf(id: string) {
  return (await findRestoresOnServer(client)).find((each) => each.id === id);
}

/** Of what clients see: not what restores keep. */
async function shown(database: string): Promise<Map<string, string>> {
  const all = await describeDatabase(client, database);
  return new Map([...all].filter(([name]) => !name.startsWith('__')));
}

/** Asked often while a console starts, so the server does the choosing. */
async function namesLike(database: string, name: RegExp): Promise<number> {
  return (await client.db(database).listCollections({ name }, { nameOnly: true }).toArray()).length;
}

async function keptIn(database: string): Promise<number> {
  return namesLike(database, /^__before_/);
}

const reading = (state: { readonly steps: Readonly<Record<string, { readonly reading: unknown }>> }, step: string) =>
  state.steps[step]?.reading as { readonly key: string; readonly values: Readonly<Record<string, number>> };

test('beside, cut over while clients write, back, over again, released: nothing is lost on the way', async () => {
  const shop = client.db('shop');
  const then = await shown('shop');
  await shop.collection('orders').updateMany({}, { $set: { state: 'now' } });
  // An _id tells whole seconds, and this may still be the second of the backup.
  await shop.collection('users').insertOne({ _id: ObjectId.createFromTime(Date.now() / 1000 + 5), index: 1000 });
  await shop.command({ collMod: 'recent', viewOn: 'users', pipeline: [] });
  const id = await restoreBeside('shop');
  const now = await shown('shop');

  const plan = await bench.engine.plan('bench', 'backup.cut-over', { restored: id });
  assert.equal(plan.blocked, false, JSON.stringify(plan.steps));
  assert.deepEqual(
    plan.changes.map(({ where, seen, after }) => [where, seen?.values?.['documents'], after.values?.['documents']]),
    [
      ['shop.orders', 500, 500],
      ['shop.recent', undefined, undefined],
      ['shop.users', 501, 500],
    ],
  );
  assert.deepEqual(
    plan.changes.map(({ seen }) => seen?.values?.['newer']),
    [0, undefined, 1],
    'the plan counts the documents that were inserted since the backup',
  );

  const acknowledged: number[] = [];
  const stop = new AbortController();
  const writer = (async () => {
    for (let number = 10_000; !stop.signal.aborted; number += 1) {
      await shop.collection('orders').insertOne({ index: number });
      acknowledged.push(number);
      await delay(1);
    }
  })();
  const state = await bench.run('backup.cut-over', { restored: id });
  stop.abort();
  await writer;
  assertDone(state);
  const { gapMs, tookMs } = reading(state, 'place').values as { gapMs: number; tookMs: number };
  console.log(`cut over: ${tookMs.toFixed(1)} ms in all, longest gap ${gapMs.toFixed(1)} ms`);
  const left = (await leftOf(id))!;
  assert.deepEqual(left.sideDatabases, [], 'the emptied database beside is removed');
  const everywhere = await Promise.all(
    [{ database: 'shop', name: 'orders' }, ...left.kept].map(({ name }) =>
      shop.collection(name).distinct('index', { index: { $gte: 10_000 } }),
    ),
  );
  assert.deepEqual(new Set(everywhere.flat()), new Set(acknowledged), 'every acknowledged write is somewhere');
  await shop.collection('orders').deleteMany({ index: { $gte: 10_000 } });
  for (const { name } of left.kept) await shop.collection(name).deleteMany({ index: { $gte: 10_000 } });
  assert.deepEqual(await shown('shop'), then);

  const back = await bench.run('backup.cut-back', { restored: id });
  assertDone(back);
  const loss = { database: 'mongo', atMs: 0, collections: ['shop.orders'] } as const;
  assert.deepEqual([isRestoredSince([state.run], loss), isRestoredSince([state.run, back.run], loss)], [true, false]);
  assert.deepEqual(await shown('shop'), now);
  await assert.rejects(bench.engine.plan('bench', 'backup.cut-back', { restored: id }), { code: 'bad_request' });

  assertDone(await bench.run('backup.cut-over', { restored: id, collections: 'shop.orders, shop.recent' }));
  const mixed = await shown('shop');
  assert.equal(mixed.get('orders'), then.get('orders'));
  assert.equal(mixed.get('recent'), then.get('recent'));
  assert.equal(mixed.get('users'), now.get('users'));

  await assert.rejects(bench.run('backup.release', { restored: id, what: 'all' }), { code: 'blocked' });
  assert.ok(await leftOf(id));
  assertDone(await bench.run('backup.release', { restored: id, what: 'all', typed: id }));
  assert.equal(await leftOf(id), undefined);
  assert.deepEqual(await shown('shop'), mixed, 'what bears its own name stays');
});

test('what a restore in place keeps goes back and is released by the same runbooks', async () => {
  await client.db('shop').collection('users').insertOne({ index: 2000 });
  const now = await shown('shop');
  const restore = { set: set.id, databases: 'shop', mode: 'in-place', what: 'mongo' };
  assertDone(await bench.run('backup.restore', restore));
  const [found] = await findRestoresOnServer(client);
  assertDone(await bench.run('backup.cut-back', { restored: found!.id }));
  assert.deepEqual(await shown('shop'), now);
  assertDone(await bench.run('backup.release', { restored: found!.id, what: 'restored', typed: found!.id }));
  assert.deepEqual(await findRestoresOnServer(client), []);
});

test('what nobody recorded is known by its names alone: it goes back and is released', async () => {
  const older = client.db('older');
  await older.collection('orders').insertOne({ restored: true });
  await older.collection('__before_1b2c3d4e.orders').insertOne({ old: true });
  await older.collection('__restore_1b2c3d4e.users').insertOne({ half: true });
  const restored = '1b2c3d4e';
  await assert.rejects(bench.engine.plan('bench', 'backup.cut-over', { restored }), { code: 'conflict' });
  assertDone(await bench.run('backup.cut-back', { restored }));
  assert.equal((await older.collection('orders').findOne())?.['old'], true);
  assertDone(await bench.run('backup.release', { restored, what: 'all', typed: restored }));
  assert.deepEqual([...(await readCollectionsByName(client, 'older')).keys()], ['orders']);
});

test('other indexes, other counts, and names that somebody took meanwhile hold it up', async () => {
  const shop = client.db('shop');
  const id = await restoreBeside('shop');
  const orders = { restored: id, collections: 'shop.orders' };
  const blocking = async (parameters: Parameters = orders): Promise<string[]> => {
    const { steps } = await bench.engine.plan('bench', 'backup.cut-over', parameters);
    return steps.filter((step) => step.reading?.ok === false).map((step) => step.id);
  };
  await shop.collection('orders').createIndex({ state: 1 });
  assert.deepEqual(await blocking(), ['check-same']);
  assert.deepEqual(await blocking({ ...orders, acceptDifferences: 'true' }), []);
  await shop.collection('orders').dropIndex('state_1');
  const { database, name } = (await leftOf(id))!.collections[0]!.at;
  await client.db(database).collection(name).insertOne({ index: 1 });
  assert.deepEqual(await blocking(), ['check-counts']);
  await client
    .db(database)
    .collection(name)
    .deleteOne({ state: { $exists: false } });
  assert.deepEqual(await blocking(), []);

  const waiting = shop.collection(`__restore_${id}.orders`);
  await waiting.insertOne({ ofSomebody: true });
  const { run: refused } = await bench.run('backup.cut-over', orders);
  assert.equal(refused.error?.code, 'conflict', JSON.stringify(refused.error));
  assert.equal(await waiting.countDocuments(), 1, 'what this run did not bring is not replaced');
  await waiting.drop();

  const plan = await bench.engine.plan('bench', 'backup.cut-over', orders);
  await shop.renameCollection('orders', 'elsewhere');
  const request = { profileId: 'bench', runbookId: 'backup.cut-over', parameters: orders, planHash: plan.hash };
  await assert.rejects(
    bench.engine.start({ ...request, confirmation: '', reason: 'a test', production: false }),
    { code: 'conflict' },
    'the name is free now: another plan',
  );
  await shop.renameCollection('elsewhere', 'orders');
  await client.db(database).collection(name).drop();
  await assert.rejects(bench.engine.plan('bench', 'backup.cut-over', orders), { code: 'bad_request' });
  assertDone(await bench.run('backup.release', { restored: id, what: 'all', typed: id }));
});

test('the audit log names what is copied into place, too', () => {
  const copies = [{ database: 'shop', name: 'weather', at: { database: 'shop__restore_a', name: 'weather' } }];
  const about = backupCutOverRunbook.about?.({ id: 'a', entries: [], copies, acceptDifferences: false });
  assert.deepEqual(about, { restore: 'a', collections: ['shop.weather'] });
});

test('where there was nothing of that name, there is nothing again on the way back', async () => {
  const id = await restoreBeside('shop');
  const shop = client.db('shop');
  await shop.collection('orders').drop();
  const plan = await bench.engine.plan('bench', 'backup.cut-over', { restored: id });
  assert.equal(plan.changes[0]?.now.key, 'now.nothing');
  assertDone(await bench.run('backup.cut-over', { restored: id }));
  assertDone(await bench.run('backup.cut-back', { restored: id }));
  assert.equal(
    (await readCollectionsByName(client, 'shop')).has('orders'),
    false,
    'there was none, and there is none again',
  );
  assertDone(await bench.run('backup.cut-over', { restored: id }));
  assertDone(await bench.run('backup.release', { restored: id, typed: id }));
  assert.deepEqual(await findRestoresOnServer(client), []);
});

for (const way of ['resume', 'undo'] as const) {
  test(`kill -9 in the middle of the renames, then ${way}: all of it or nothing of it`, async () => {
    const many = client.db('many');
    for (const name of MANY) await many.collection(name).updateMany({}, { $set: { state: 'now' } });
    const id = await restoreBeside('many');
    const dataFolder = await servers.newFolder('killed');
    const consoleTarget = { ...target(), dataFolder };
    const child = startConsoleToKill(
      servers.lifetime,
      { ...consoleTarget, standsAt: 'mongo-placed' },
      'backup.cut-over',
      {
        restored: id,
      },
    );
    await killWhen(child, async () => (await keptIn('many')) > 0);
    const done = await keptIn('many');
    console.log(`killed after ${done} of ${MANY.length} names`);
    const { bench: next, interrupted } = await consoleAfter(servers.lifetime, consoleTarget);
    assert.ok(interrupted, 'the run is known as interrupted');
    await takeWay(next.engine, interrupted, way);
    const { run } = await next.engine.settled(interrupted);
    assert.equal(run.status, way === 'resume' ? 'done' : 'cancelled', JSON.stringify(run.error));
    const states = await Promise.all(MANY.map(async (name) => (await many.collection(name).findOne())?.['state']));
    assert.deepEqual([...new Set(states)], [way === 'resume' ? 'then' : 'now']);
    assertDone(await bench.run('backup.release', { restored: id, what: 'all', typed: id }));
    assert.deepEqual(
      [...(await readCollectionsByName(client, 'many')).keys()].filter((name) => name.startsWith('__')),
      [],
    );
  });
}

test('kill -9 of a restore in place amid the renames, then undo: what clients wrote since is kept until it is released, which may be interrupted', async () => {
  const many = client.db('many');
  for (const name of MANY) await many.collection(name).updateMany({}, { $set: { state: 'now' } });
  const consoleTarget = { ...target(), dataFolder: await servers.newFolder('killed') };
  const parameters = { set: set.id, databases: 'many', mode: 'in-place', what: 'mongo' };
  const child = startConsoleToKill(
    servers.lifetime,
    { ...consoleTarget, standsAt: 'mongo-placed' },
    'backup.restore',
    parameters,
  );
  await killWhen(child, async () => (await keptIn('many')) > 0);
  const done = await keptIn('many');
  console.log(`killed after ${done} of ${MANY.length} names`);
  for (const name of MANY) await many.collection(name).insertOne({ late: true });
  const { bench: next, interrupted } = await consoleAfter(servers.lifetime, consoleTarget);
  await takeWay(next.engine, interrupted!, 'undo');
  assert.equal((await next.engine.settled(interrupted!)).run.status, 'cancelled');
  const found = (await findRestoresOnServer(client)).find(({ kept, side }) => kept.length + side.length > 0)!;
  const late = await Promise.all(
    [...MANY, ...[...found.side, ...found.kept].map(({ name }) => name)].map((name) =>
      many.collection(name).countDocuments({ late: true }),
    ),
  );
  assert.equal(
    late.reduce((sum, count) => sum + count, 0),
    MANY.length,
    'every write is somewhere',
  );

  const releaseTarget = { ...target(), dataFolder: await servers.newFolder('killed') };
  const release = { restored: found.id, what: 'all', typed: found.id };
  const listed = found.side.length + found.kept.length;
  const releasing = startConsoleToKill(servers.lifetime, releaseTarget, 'backup.release', release);
  await killWhen(releasing, async () => (await namesLike('many', /^__/)) < listed);
  const after = await consoleAfter(servers.lifetime, releaseTarget);
  if (after.interrupted) {
    await takeWay(after.bench.engine, after.interrupted, 'resume');
    assertDone(await after.bench.engine.settled(after.interrupted));
  }
  assert.equal(await leftOf(found.id), undefined, 'an interrupted release goes on');
  for (const name of MANY) await many.collection(name).deleteMany({ late: true });
});

test('a cut-over that leaves a time series behind is incomplete, and finishes once the live one is dropped', async () => {
  const metrics = client.db('metrics');
  await metrics.createCollection('readings', { timeseries: { timeField: 'at' } });
  for (const name of ['readings', 'sensors']) await metrics.collection(name).insertOne({ at: new Date() });
  const { id } = await bench.take();
  const { restored } = (await bench.run('backup.restore', { set: id, databases: 'metrics' })).outputs;
  for (const name of ['readings', 'sensors']) await metrics.collection(name).insertOne({ at: new Date() });
  const counts = () => Promise.all(['readings', 'sensors'].map((name) => metrics.collection(name).countDocuments()));

  const state = await bench.run('backup.cut-over', { restored: restored! });
  assert.deepEqual([state.run.status, await counts()], ['incomplete', [2, 1]]);
  assert.match(JSON.stringify(state.missing), /metrics\.readings/);

  await metrics.dropCollection('readings');
  assertDone(await bench.run('backup.cut-over', { restored: restored! }));
  assert.deepEqual(await counts(), [1, 1]);
});

test('an election in the middle is waited for, and all names change', async () => {
  const many = client.db('many');
  for (const name of MANY) await many.collection(name).updateMany({}, { $set: { state: 'now' } });
  const id = await restoreBeside('many');
  const runId = await bench.start('backup.cut-over', { restored: id });
  await waitFor(async () => (await keptIn('many')) > 0, { intervalMs: 1 });
  await client.db('admin').command({ replSetStepDown: 5, force: true });
  const state = await bench.engine.settled(runId);
  assertDone(state);
  console.log(`an election in the middle: longest gap ${reading(state, 'place').values['gapMs']?.toFixed(0)} ms`);
  const states = await Promise.all(MANY.map(async (name) => (await many.collection(name).findOne())?.['state']));
  assert.deepEqual([...new Set(states)], ['then']);
  assertDone(await bench.run('backup.release', { restored: id, what: 'all', typed: id }));
});
