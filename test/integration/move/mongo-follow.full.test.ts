// What a follower of MongoDB has to come through, from 6.0 to 8.3 and back, with logins.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Double, MongoClient, Timestamp } from 'mongodb';
import { mongoOf, moveDesk, takesWrite } from '../../fixtures/data/move.ts';
import { readDatabase } from '../../fixtures/data/two-sides.ts';
import { testKeyFile } from '../../fixtures/faults.ts';
import { testServers } from '../../fixtures/servers.ts';
import { findTestServer } from '../../fixtures/test-servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { startMongoWorkload } from '../../fixtures/workload/mongo.ts';

const servers = await testServers();
const admin = { username: 'root', password: 'test-secret' };
const keyFile = await testKeyFile(await servers.newFolder('key'));
const sets = await Promise.all(
  ['mongo-6.0', 'mongo-8.3'].map(async (version, side) =>
    servers.mongoSet({
      name: `set-${side}`,
      members: [{}, {}],
      admin,
      keyFile,
      program: (await findTestServer(version)).path,
      settings: { electionTimeoutMillis: 10_000 },
    }),
  ),
);

/** The switch asks who is connected, and takes these for Marsad. */
function connect(side, auth = admin, appName = 'marsad') {
  const client = new MongoClient(sets[side].uri, { auth, authSource: 'admin', appName });
  servers.lifetime.add(() => client.close());
  return client;
}
const [source, target] = [connect(0), connect(1)];
const shop = source.db('shop');
const login = { username: 'shop', password: 'shop-secret' };
await source.db('admin').command({
  createRole: 'seller',
  privileges: [],
  roles: ['shop', 'workload'].map((db) => ({ role: 'readWrite', db })),
});
await source.db('admin').command({ createUser: login.username, pwd: login.password, roles: ['seller'] });
const people = shop.collection('people');
await people.createIndex({ email: 1 }, { unique: true });
await people.insertMany(Array.from({ length: 500 }, (_, _id) => ({ _id, email: `${_id}@example.com` })));
await shop.createCollection('log', { capped: true, size: 1_000_000, max: 5 });
await shop.createCollection('heat', { timeseries: { timeField: 'at' } });
await shop.createCollection('tags', { collation: { locale: 'en', strength: 2 } });
await shop.collection('tags').insertMany([{ _id: 'a' }, { _id: 1 }]);
await shop.collection('log').insertOne({ _id: 9 });
await shop.collection('heat').insertOne({ _id: 0, at: new Date(0), degrees: 20 });

const desk = await moveDesk(
  servers,
  {
    old: { mongo: { ...mongoOf(sets[0]), username: 'root' } },
    new: { mongo: { ...mongoOf(sets[1]), username: 'root' } },
  },
  { MARSAD_MONGO_PASSWORD_OLD: admin.password, MARSAD_MONGO_PASSWORD_NEW: admin.password },
);
const options = { auth: login, authSource: 'admin' };
const workload = await startMongoWorkload({ uri: sets[0].uri, options }, servers.lifetime, {
  standby: { uri: sets[1].uri, options },
});

/** Capped collections and time series are copied in the pause. */
async function contentOf(client, isWhole) {
  const { log, heat, ...others } = await readDatabase(client, 'shop');
  return isWhole ? { log, heat, ...others } : others;
}
const untilEqual = (isWhole = false) =>
  waitFor(async () => assert.deepEqual(await contentOf(target, isWhole), await contentOf(source, isWhole)) ?? true, {
    intervalMs: 300,
  });

let follower;

test('the users and roles arrive, and may read but not write', async () => {
  await desk.move(0, 'start', 'from=old');
  follower = desk.follow();
  await untilEqual(true);
  const there = connect(1, login).db('shop').collection('people');
  assert.deepEqual([await there.countDocuments(), await takesWrite(there.insertOne({}))], [500, false]);
});

test('values that change places in a unique index, and _ids that only look alike', async () => {
  await desk.untilReady();
  await follower.kill();
  for (const [_id, email] of [
    [1, 'free'],
    [2, '1@example.com'],
    [1, '2@example.com'],
  ])
    await people.updateOne({ _id }, { $set: { email } });
  await shop.collection('tags').deleteMany({});
  await shop.collection('tags').insertMany([{ _id: 'A' }, { _id: new Double(1), $odd: 1 }]);
  await people.updateOne({ _id: 3 }, [{ $set: { at: { $literal: new Timestamp({ t: 0, i: 0 }) } } }]);
  follower = desk.follow();
  await untilEqual();
});

test('a transaction of several entries', async () => {
  await shop.createCollection('blobs');
  await untilEqual();
  await source.withSession((session) =>
    session.withTransaction(() =>
      shop.collection('blobs').insertMany(
        [1, 2, 3].map((_id) => ({ _id, text: 'x'.repeat(7_000_000) })),
        { session },
      ),
    ),
  );
  await waitFor(async () => (await target.db('shop').collection('blobs').countDocuments()) === 3);
  await shop.dropCollection('blobs');
});

test('indexes, validators, views, renames and drops', async () => {
  await people.createIndex({ at: 1 }, { expireAfterSeconds: 1_000_000_000, sparse: true });
  await shop.command({ collMod: 'people', validator: { missing: { $exists: true } } });
  await shop.createCollection('few', { viewOn: 'people', pipeline: [{ $limit: 2 }] });
  await people.aggregate([{ $match: { _id: { $lt: 9 } } }, { $out: 'first' }]).toArray();
  await untilEqual();
  await people.updateOne({ _id: 4 }, { $set: { old: true } }, { bypassDocumentValidation: true });
  await shop.command({ collMod: 'people', validator: {}, index: { name: 'at_1', expireAfterSeconds: 1_100_000_000 } });
  await shop.renameCollection('first', 'away');
  await shop.collection('away').deleteOne({ _id: 1 });
  await shop.renameCollection('away', 'first');
  await shop.dropCollection('few');
  await people.dropIndex('email_1');
  await people.updateOne({ _id: 5 }, { $set: { email: '6@example.com' } });
  await shop.command({ collMod: 'people', validator: { email: { $exists: true } } });
  await untilEqual();
});

test('an election on each side', async () => {
  for (const client of [source, target]) await waitFor(() => client.db('admin').command({ replSetStepDown: 20 }));
  await people.updateMany({}, { $set: { elected: true } });
  await untilEqual();
  await desk.untilReady();
});

test('an application that passes the write block keeps the switch from beginning', async () => {
  const careless = connect(0, admin, 'careless');
  await careless.db('shop').collection('people').findOne();
  assert.match(await desk.move(3, 'switch'), /careless/);
  await careless.close();
});

test('capped collections and time series arrive with the switch, and come back with the way back', async () => {
  const write = async (db, from) => {
    for (const _id of [5, 1, 4, 2, 3, 0]) await db.collection('log').insertOne({ _id: from + _id });
    await db.collection('heat').insertOne({ _id: from, at: new Date(from), degrees: 21 });
  };
  await write(shop, 100);
  await desk.move(0, 'switch', 'within=30s');
  assert.deepEqual(await contentOf(target, true), await contentOf(source, true));
  await write(target.db('shop'), 200);
  await target
    .db('shop')
    .collection('people')
    .deleteMany({ _id: { $gt: 100 } });
  await target.db('shop').collection('later').insertOne({ _id: 1 });
  await workload.served();
  await desk.move(0, 'back', 'within=30s');
  assert.deepEqual(await contentOf(source, true), await contentOf(target, true));
  assert.equal(await people.countDocuments(), 101);
  await workload.served();
  await workload.settle();
});
