// Comparisons and copies by users with few roles, and with selections of which a part matches nothing.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Code, type Document } from 'mongodb';
import { commandLineWith, readDatabase } from '../../fixtures/data/two-sides.ts';
import { testServers } from '../../fixtures/servers.ts';
import { testKeyFile } from '../../fixtures/faults.ts';

const servers = await testServers();
const admin = { username: 'root', password: 'test-secret' };
const keyFile = await testKeyFile(await servers.newFolder('key'));
const sets = await Promise.all([0, 1].map(() => servers.mongoSet({ members: [{}], admin, keyFile })));
const [source, target] = await Promise.all([sets[0]!.connect(), sets[1]!.connect()]);
servers.lifetime.add(async () => void (await Promise.all([source.close(), target.close()])));
const on = (role: string, ...databases: string[]) => databases.map((db) => ({ role, db }));
const user = (createUser: string, roles: Document[]) => ({ createUser, pwd: admin.password, roles });
for (const client of [source, target]) await client.db('admin').command(user('reader', on('read', 'shop', 'open')));
const copierRoles = [...on('readWrite', 'code', 'marsad'), ...on('dbAdmin', 'code')];
await target.db('admin').command(user('copier', copierRoles));
const logins = {
  source: [0, 'root'],
  target: [1, 'root'],
  sourcereader: [0, 'reader'],
  targetreader: [1, 'reader'],
  copier: [1, 'copier'],
} as const;
const desk = await commandLineWith(
  servers,
  Object.fromEntries(
    Object.entries(logins).map(([id, [side, username]]) => [
      id,
      { mongo: { seeds: [...sets[side]!.seeds], replicaSet: sets[side]!.name, username } },
    ]),
  ),
  Object.fromEntries(Object.keys(logins).map((id) => [`MARSAD_MONGO_PASSWORD_${id.toUpperCase()}`, admin.password])),
);
const copy = (code: number, to: string, ...words: string[]) =>
  desk.run(code, to, 'mongo.copy-from', 'from=source', ...words);
const unreadOf = async (here: string, other: string, ...words: string[]) =>
  (await desk.compare(7, here, other, '--settle', '10ms', ...words)).unread;
const placesOf = (unread: readonly { readonly where: string }[]) => unread.map(({ where }) => where).toSorted();

for (const client of [source, target]) {
  await client
    .db('shop')
    .collection('orders')
    .insertOne({ _id: 1 as never, country: 'EG' });
  await client
    .db('shop')
    .collection('users')
    .insertOne({ _id: 1 as never });
  await client
    .db('secret')
    .collection('keys')
    .insertOne({ _id: 1 as never });
}

test('a filter or a pattern that selects nothing proves nothing', async () => {
  const filtered = (collections: string, filter: string) => ['--collections', collections, '--filter', filter];
  assert.deepEqual(placesOf(await unreadOf('source', 'target', ...filtered('shop', '{ contry: "EG" }'))), ['shop.*']);
  const both = filtered('shop.orders,shop.users', '{ country: "EG" }');
  assert.deepEqual(placesOf(await unreadOf('source', 'target', ...both)), ['shop.users']);
  await desk.ending(2, ['compare', 'target', '--collections', 'shop,shpo', '--profile', 'source']);
  await desk.compare(0, 'source', 'target', ...filtered('shop', '{ country: "EG" }'));
});

test('what a user may not list is neither equal nor missing, and the grant is named', async () => {
  const named = await unreadOf('source', 'targetreader', '--collections', 'shop,secret');
  assert.deepEqual(placesOf(named), ['secret.*']);
  assert.ok((named[0]!.reason as unknown as string).includes('{ role: "read", db: "secret" }'));
  assert.deepEqual(placesOf(await unreadOf('source', 'targetreader')), ['*.*', 'secret.*']);
  const all = await unreadOf('sourcereader', 'targetreader');
  assert.ok(all.length === 2 && all.every(({ reason }) => (reason as unknown as string).includes('readAnyDatabase')));
});

test('a copy of all databases is incomplete if the source’s user sees only some', async () => {
  await desk.run(7, 'target', 'mongo.copy-from', 'from=sourcereader', 'collections=*.users');
});

test('a collection that a copy has kept is no difference for a user who cannot read the record of it', async () => {
  await copy(0, 'target', 'collections=shop');
  await desk.compare(0, 'sourcereader', 'targetreader', '--collections', 'shop');
  await target.db('open').collection('__before_20240101.orders').insertOne({});
  assert.equal((await desk.compare(8, 'sourcereader', 'targetreader', '--collections', 'open')).extra, 1);
});

test('a filter empties no collection of the target in which it matches nothing', async () => {
  for (const client of [source, target]) {
    const db = client.db('parts');
    await db.createCollection('series', { timeseries: { timeField: 'at' } });
    for (const name of ['series', 'other']) await db.collection(name).insertOne({ at: new Date(0) });
    await db.collection('chosen').insertOne({ isNew: client === source });
  }
  const before = await readDatabase(target, 'parts');
  await copy(2, 'target', 'collections=parts', 'filter={ isNwe: true }', 'timeSeries=drop');
  assert.deepEqual(await readDatabase(target, 'parts'), before);
  await copy(7, 'target', 'collections=parts', 'filter={ isNew: true }', 'timeSeries=drop');
  const { chosen } = await readDatabase(source, 'parts');
  assert.deepEqual(await readDatabase(target, 'parts'), { ...before, chosen });
  for (const _time of [1, 2])
    await copy(0, 'target', 'collections=parts.chosen,parts.other', 'filter={ isNew: true }', 'toDatabase=fresh');
});

test('stored functions are copied and replaced under the documented roles', async () => {
  const functionsOf = (client: typeof source) => client.db('code').collection<Document & { _id: string }>('system.js');
  await functionsOf(source).insertOne({ _id: 'total', value: new Code('function () {}') });
  await (
    await source.db('code').createCollection('visits', { timeseries: { timeField: 'at' } })
  ).insertOne({ at: new Date(0) });
  await copy(0, 'copier', 'collections=code');
  await functionsOf(target).insertOne({ _id: 'old' });
  await copy(0, 'copier', 'collections=code', 'timeSeries=drop');
  assert.deepEqual(await functionsOf(target).find().toArray(), await functionsOf(source).find().toArray());
  assert.deepEqual(await readDatabase(target, 'code'), await readDatabase(source, 'code'));
});

test('the plan names every collection that will be dropped without a way back', async () => {
  const names = Array.from({ length: 7 }, (_, n) => `series${n}`);
  for (const client of [source, target])
    for (const name of names) await client.db('many').createCollection(name, { timeseries: { timeField: 'at' } });
  const words = ['mongo.copy-from', 'from=source', 'collections=many', 'timeSeries=drop', '--profile', 'target'];
  const said = await desk.ending(0, ['plan', ...words, '--json']);
  assert.ok(said.includes(names.map((name) => `many.${name}`).join(', ')));
});
