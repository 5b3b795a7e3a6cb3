// A backup that outlasts its snapshot, on a server that asks for a login: what it saves of the oplog, and who can take and restore it.

import assert from 'node:assert/strict';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { BSON, type Document, Timestamp } from 'mongodb';
import { compareDocumentIds, requireDocumentId } from '../../../main/servers/mongo/raw/id-order.ts';
import { dumpMongo } from '../../../main/backup/mongo/copy/dump-mongo.ts';
import { listCollectionsToDump } from '../../../main/backup/mongo/copy/moment.ts';
import { needsOplogReplay } from '../../../main/backup/mongo/oplog/saved-writes.ts';
import { applyCapturedOplog } from '../../../main/backup/mongo/restore/apply-writes.ts';
import { openBackupSet } from '../../../main/backup/set/open-set.ts';
import { backupFilesInFolder } from '../../../main/backup/set/set-files.ts';
import { WorkerPool } from '../../../main/backup/workers/worker-pool.ts';
import { systemClock } from '../../../main/kit/system-clock.ts';
import { testKeyFile } from '../../fixtures/faults.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { startBench, type Bench, assertDone } from '../../fixtures/bench/start-bench.ts';

const password = 'canary-secret';
const PARAMETERS = {
  enableTestCommands: 1,
  minSnapshotHistoryWindowInSeconds: 0,
  maxNumberOfTransactionOperationsInSingleOplogEntry: 2,
};
const servers = await testServers();
const set = await servers.mongoSet({
  members: [{}],
  keyFile: await testKeyFile(await servers.newFolder('key')),
  admin: { username: 'root', password },
  args: Object.entries(PARAMETERS).flatMap(([name, value]) => ['--setParameter', `${name}=${value}`]),
});
const admin = await set.connect();
servers.lifetime.add(() => admin.close());
// Only this role may prepare a transaction, as the coordinator of a sharded cluster does.
await admin.db('admin').command({ grantRolesToUser: 'root', roles: ['__system'] });
const store = await servers.newFolder('store');
const shop = admin.db('shop');
const orders = shop.collection<{ _id: number; n?: number; text?: string }>('a');
await orders.insertMany(Array.from({ length: 400 }, (_, _id) => ({ _id, n: 0, text: 'x'.repeat(1000) })));
await shop.collection('b').insertOne({ n: 0 });
await shop.createCollection('log', { capped: true, size: 100_000, max: 3 });

async function benchOf(user: string, roles: readonly string[]): Promise<Bench> {
  await admin.db('admin').command({ createUser: user, pwd: password, roles });
  return startBench({
    dataFolder: await servers.newFolder(user),
    lifetime: servers.lifetime,
    mongo: { seeds: set.seeds, replicaSet: set.name, username: user, password },
    profile: { stores: [{ kind: 'local', id: 'here', folder: store }] },
  });
}

/** Takes a backup that is paused in its first collection while `work` runs, and until the server has dropped its snapshot. */
async function takeAround(bench: Bench, work: () => Promise<unknown>) {
  const { engine } = bench;
  const runId = await bench.start('backup.take', { what: 'mongo', rate: '0.15', priority: 'low', compression: 'none' });
  await waitFor(() => (engine.run(runId).get().state.steps['mongo']?.progress?.done ?? 0) > 0, { intervalMs: 5 });
  await engine.pause(runId);
  await work();
  const { operationTime: atClusterTime } = await admin.db('admin').command({ hello: 1 });
  await waitFor(async () => {
    await admin.db('admin').command({ appendOplogNote: 1, data: {} });
    const read = shop.command({ find: 'a', limit: 1, readConcern: { level: 'snapshot', atClusterTime } });
    return read.then(
      () => false,
      ({ codeName }) => codeName === 'SnapshotTooOld',
    );
  });
  await engine.continue(runId);
  const state = await engine.settled(runId);
  assertDone(state);
  return { state, manifest: await bench.context.backups.manifestOf(state.outputs['set']!) };
}

const hashesOf = async (database: string) => (await admin.db(database).command({ dbHash: 1 }))['collections'];

test('the users of the manual take and restore one point in time, with a transaction that was prepared before it began', async () => {
  const reader = await benchOf('reader', ['clusterMonitor', 'readAnyDatabase']);
  await using session = admin.startSession();
  session.startTransaction();
  for (const _id of [1001, 1002, 1003, 1004, 1005])
    await shop.collection<Document>('b').insertOne({ _id } as Document, { session });
  const { prepareTimestamp } = await admin.db('admin').command({ prepareTransaction: 1 }, { session });
  const { manifest } = await takeAround(reader, async () => {
    const { operationTime } = await admin.db('admin').command({ appendOplogNote: 1, data: {} });
    assert.ok(operationTime.greaterThan(prepareTimestamp));
    await admin.db('admin').command({ commitTransaction: 1, commitTimestamp: operationTime }, { session });
    await admin.withSession((own) =>
      own.withTransaction(() => orders.updateMany({ _id: { $mod: [50, 0] } }, { $inc: { n: 1 } }, { session: own })),
    );
    await orders.deleteMany({ _id: { $in: [1, 399] } });
    for (let n = 0; n < 5; n += 1) await shop.collection('log').insertOne({ n });
    await shop.collection('b').rename('c');
    await shop.command({ createUser: 'canary-user', pwd: password, roles: [] });
  });
  const { consistency, apart, oplog, collections } = manifest.mongo!;
  assert.deepEqual([consistency, apart, collections.map(({ name }) => name)], ['point-in-time', [], ['a', 'c', 'log']]);
  const folder = join(store, manifest.id, 'oplog');
  const saved = Buffer.concat(await Promise.all((await readdir(folder)).map((name) => readFile(join(folder, name)))));
  assert.doesNotMatch(saved.toString('latin1'), /canary-user|storedKey/);
  // Of the prepared transaction, the other one, the deletes, and the capped collection with its own two deletes.
  assert.equal(
    oplog!.parts.reduce((sum, { documents }) => sum + documents, 0),
    5 + 8 + 2 + 7,
  );

  const poor = await benchOf('poor', ['restore', 'readAnyDatabase']);
  const { steps } = await poor.plan('backup.restore', { set: manifest.id });
  assert.match(JSON.stringify(steps.find(({ id }) => id === 'check-rights')!.reading), /update, remove/);
  const operator = await benchOf('operator', [
    'clusterMonitor',
    'readWriteAnyDatabase',
    'dbAdminAnyDatabase',
    'restore',
  ]);
  const restored = await operator.run('backup.restore', { set: manifest.id });
  assertDone(restored);
  const side = `shop__restore_${restored.outputs['restored']}`;
  assert.deepEqual(await hashesOf(side), await hashesOf('shop'));
  assert.equal(restored.steps['prove']?.reading?.key, 'prove.done');

  const opened = await openBackupSet(backupFilesInFolder(join(store, manifest.id)), operator.context.backups.keys);
  const faultsOfReplay = async (appliedUpTo: number | null, goesLive = false): Promise<readonly string[]> => {
    const faults = new Set<string>();
    const replayed = opened.manifest.mongo!.collections.filter(needsOplogReplay);
    await applyCapturedOplog({
      client: admin,
      set: opened,
      targets: replayed.map((collection) => ({
        collection,
        at: { database: side, name: collection.name },
        appliedUpTo,
      })),
      goesLive,
      signal: new AbortController().signal,
      onApplied: async () => undefined,
      onFault: async ({ name }) => void faults.add(name),
    });
    return [...faults];
  };
  assert.deepEqual(await faultsOfReplay(0), [], 'an interrupted replay may be repeated');
  assert.deepEqual(await hashesOf(side), await hashesOf('shop'));
  assert.ok((await faultsOfReplay(null)).includes('a'), 'a first replay notices a delete that finds no document');
  await admin.db(side).collection('c').insertOne({});
  assert.deepEqual(await faultsOfReplay(0), ['c'], 'side by side, a wrong count is named');
  await assert.rejects(faultsOfReplay(0, true), /wrong number of documents in shop\.c/);
  await admin.db(side).dropDatabase();
  assertDone(await operator.run('backup.drill', { set: manifest.id }));
});

test('a user who may not read the oplog is warned first, and the backup says why it is not consistent', async () => {
  const { state, manifest } = await takeAround(await benchOf('blind', ['readAnyDatabase']), async () => undefined);
  assert.equal(state.plan.warnings[0]?.key, 'warning.noOplog');
  const { consistency, inconsistency, oplog } = manifest.mongo!;
  assert.deepEqual([consistency, inconsistency, oplog], ['each-collection', 'no-oplog-access', undefined]);
});

test('a copy whose oplog no longer reaches back to its start is finished, and says so', async () => {
  const pool = new WorkerPool();
  const clusterTime = new Timestamp({ t: 1, i: 1 });
  const listed = await listCollectionsToDump({ client: admin, only: ['shop'] });
  const found = { ...listed, clusterTime, asOf: null, accounts: [], unsettled: new Set<string>() };
  const dumped = await dumpMongo({
    source: { client: () => admin, renew: async () => undefined },
    format: { files: backupFilesInFolder(await servers.newFolder('set')), compression: 'none', pool, seal: null },
    level: 'snapshot',
    kept: { found, collections: new Map(), oplog: [] },
    clock: systemClock,
    signal: new AbortController().signal,
    onBatch: () => undefined,
  }).finally(() => pool.close());
  assert.deepEqual([dumped.inconsistency, dumped.oplog, dumped.apart.length], ['oplog-outrun', undefined, 3]);
});

test('a collection that comes and goes between two listings is in the backup only if it existed at its point in time', async () => {
  const [pool, commands, brief] = [new WorkerPool(), admin.db('admin'), admin.db('brief')];
  await commands.command({ setParameter: 1, minSnapshotHistoryWindowInSeconds: 300 });
  await brief.createCollection('lasting');
  let dropped;
  // The backup asks the primary for its last write between its two listings. The second listing then waits for the drop.
  const command = async (...words) => {
    if (dropped === undefined) {
      await brief.collection('passing').insertOne({});
      const data = { failCommands: ['listCollections'], blockConnection: true, blockTimeMS: 2000 };
      const { count } = await commands.command({ configureFailPoint: 'failCommand', mode: { times: 1 }, data });
      const listing = commands.command({ waitForFailPoint: 'failCommand', timesEntered: count + 1, maxTimeMS: 60_000 });
      dropped = listing.then(() => brief.collection('passing').drop());
    }
    return commands.command(...words);
  };
  const { clusterTime, collections } = await dumpMongo({
    source: { client: () => admin, primary: () => ({ db: () => ({ command }) }), renew: async () => undefined },
    format: { files: backupFilesInFolder(await servers.newFolder('set')), compression: 'none', pool, seal: null },
    level: 'snapshot',
    databases: ['brief'],
    clock: systemClock,
    signal: new AbortController().signal,
    onBatch: () => undefined,
  }).finally(() => pool.close());
  await dropped;
  await commands.command({ setParameter: 1, minSnapshotHistoryWindowInSeconds: 0 });
  const [t, i] = clusterTime.split('.').map(Number);
  const logged = { ns: 'brief.$cmd', 'o.drop': 'passing', ts: { $lte: new Timestamp({ t, i }) } };
  const isDropped = (await admin.db('local').collection('oplog.rs').findOne(logged)) !== null;
  assert.deepEqual(collections.map(({ name }) => name).sort(), isDropped ? ['lasting'] : ['lasting', 'passing']);
});

test('_ids are ordered as the index of the server orders them', async () => {
  const { Binary, BSONSymbol, Code, Decimal128, Double, Long, MaxKey, MinKey, ObjectId } = BSON;
  const decimals = ['-Infinity', '-1E+400', '-0.1', '1E-400', '0.1', '9007199254740992.5', '1E+400'];
  const plain = [
    [new MinKey(), null, new MaxKey(), true, false, new Date(-1), new Date(1), new Code('a'), new Code('a', { b: 1 })],
    [NaN, Infinity, -0.1, 0, 0.1, 2, new Double(2 ** 53), Long.fromBigInt(2n ** 53n + 1n), Long.MIN_VALUE],
    decimals.map((each) => Decimal128.fromString(each)),
    ['', 'a', 'a\0', 'B', 'é', '\uFFFD', '😀', new BSONSymbol('aa'), new ObjectId('0'.repeat(24)), new ObjectId()],
    [new Binary(Buffer.from('b')), new Binary(Buffer.from('aa')), new Binary(Buffer.from('a'), 128)],
    [new Timestamp({ t: 1, i: 2 }), new Timestamp({ t: 2 ** 31, i: 1 })],
  ].flat();
  const nested = [...plain, /a/i, /ab/].flatMap((value) => [
    { a: value },
    { b: value },
    { a: [value] },
    { a: 2, b: value },
  ]);
  const ids = admin.db('other').collection('ids');
  await ids.insertMany([...plain, {}, ...nested].map((_id) => ({ _id })) as Document[], { forceServerObjectId: true });
  const sorted = (await ids.find({}, { raw: true, hint: { _id: 1 } }).toArray()).map((each) =>
    requireDocumentId(Buffer.from(each as never)),
  );
  for (const [first, a] of sorted.entries())
    for (const [second, b] of sorted.entries())
      assert.equal(Math.sign(compareDocumentIds(a, b)) + 0, Math.sign(first - second), `${first} ${second}`);
});
