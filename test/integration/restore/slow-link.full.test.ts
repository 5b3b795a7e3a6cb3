// Over a slow link MongoDB's batches are compressed, and small collections are worked on side by side.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { setSmallLimits } from '../../../shared/limits.ts';
import { runRunbook, startConsole } from '../../fixtures/console.ts';
import { slowLink } from '../../fixtures/network/slow-link.ts';
import { testServers } from '../../fixtures/servers.ts';

const servers = await testServers();
const { lifetime, folder } = servers;
const set = await servers.mongoSet({ members: [{}] });
const client = await set.connect();
lifetime.add(() => client.close());

test('a backup, a restore in place and a cut-over bring back every collection, and send a fraction of their bytes', async () => {
  const shop = client.db('shop');
  const documents = (count: number) =>
    Array.from({ length: count }, (_, number) => ({ note: `order ${number} `.repeat(200) }));
  // More small collections than connections, and more large ones than the budget takes.
  const sizes = [3000, 3000, 3000, ...Array.from({ length: 35 }, () => 5)];
  await Promise.all(sizes.map((count, number) => shop.collection(`c${number}`).insertMany(documents(count))));
  const hashes = async () => (await shop.command({ dbHash: 1 }))['collections'];
  const [before, { dataSize }] = [await hashes(), await shop.stats()];
  const link = slowLink(lifetime, { roundTripMs: 20, bytesPerSecond: 50e6 });
  const far = `127.0.0.1:${await link.to(set.members[0]!.port)}`;
  const mongo = { seeds: [far], replicaSet: set.name, addressMap: { [set.seeds[0]!]: far } };
  const marsad = await startConsole({ lifetime, folder, profile: { mongo } });

  await runRunbook(marsad, 'backup.take');
  await Promise.all(sizes.map((_, number) => shop.collection(`c${number}`).deleteOne({})));
  await runRunbook(marsad, 'backup.restore', { set: 'newest', mode: 'in-place', keepOld: 'false' });

  assert.deepEqual(await hashes(), before);
  // The documents cross the link three times: for the backup, the restore and its comparison.
  assert.ok(link.used().bytes < dataSize, `${link.used().bytes} bytes for ${dataSize}`);

  await Promise.all(sizes.map((_, number) => shop.collection(`c${number}`).deleteOne({})));
  const { restored } = (await runRunbook(marsad, 'backup.restore', { set: 'newest' })).outputs;
  await runRunbook(marsad, 'backup.cut-over', { restored: restored! });
  await runRunbook(marsad, 'backup.release', { restored: restored!, typed: restored! });
  assert.deepEqual(await hashes(), before);
});

test('a restore in place keeps every insert that clients send while it exchanges many collections', async () => {
  const own = await servers.mongoSet({ members: [{}] });
  const application = await own.connect();
  lifetime.add(() => application.close());
  const shop = application.db('shop');
  const collections = Array.from({ length: 20 }, (_, number) => shop.collection(`c${number}`));
  for (const each of collections) await each.insertOne({ isInBackup: true });
  const link = slowLink(lifetime, { roundTripMs: 60, bytesPerSecond: 50e6 });
  const far = `127.0.0.1:${await link.to(own.members[0]!.port)}`;
  const mongo = { seeds: [far], replicaSet: own.name, addressMap: { [own.seeds[0]!]: far } };
  const marsad = await startConsole({ lifetime, folder: await servers.newFolder(), profile: { mongo } });
  await runRunbook(marsad, 'backup.take');
  for (const each of collections) await each.deleteMany();

  const [acknowledged, stop] = [new Set<string>(), new AbortController()];
  const writers = collections.map(async (each) => {
    for (; !stop.signal.aborted; await delay(50)) acknowledged.add(`${(await each.insertOne({})).insertedId}`);
  });
  await runRunbook(marsad, 'backup.restore', { set: 'newest', mode: 'in-place' }).finally(() => stop.abort());
  await Promise.all(writers);

  for (const each of collections) assert.equal(await each.countDocuments({ isInBackup: true }), 1);
  // The earlier inserts are in the collections that the restore has set aside.
  for (const each of await shop.collections())
    for (const id of await each.distinct('_id')) acknowledged.delete(`${id}`);
  assert.deepEqual([...acknowledged], []);
});

test('the large collections of a backup share four cursors', async (t) => {
  t.after(() => setSmallLimits([]));
  const own = await servers.mongoSet({ members: [{}] });
  const application = await own.connect();
  lifetime.add(() => application.close());
  const shop = application.db('shop');
  for (const name of ['orders', 'carts'])
    await shop.collection(name).insertMany(Array.from({ length: 2000 }, () => ({ note: 'order '.repeat(60) })));
  const link = slowLink(lifetime, { roundTripMs: 20, bytesPerSecond: 50e6 });
  const far = `127.0.0.1:${await link.to(own.members[0]!.port)}`;
  const mongo = { seeds: [far], replicaSet: own.name, addressMap: { [own.seeds[0]!]: far } };
  const marsad = await startConsole({ lifetime, folder: await servers.newFolder(), profile: { mongo } });
  await shop.command({ profile: 2 });
  setSmallLimits(['cursorBatchBytes', 'idRangeBytes']);
  await runRunbook(marsad, 'backup.take');

  // The server's profiler has the first and the last batch of each cursor.
  const batches = await shop
    .collection('system.profile')
    .find({ cursorid: { $exists: true } })
    .toArray();
  const open = new Set<string>();
  let most = 0;
  for (const { cursorid, cursorExhausted } of batches) {
    open[cursorExhausted ? 'delete' : 'add'](String(cursorid));
    most = Math.max(most, open.size);
  }
  assert.equal(most, 4);
});

test('a backup and a restore leave a member near its connection limit room for the application', async () => {
  const crowded = await servers.mongoSet({ members: [{}], args: ['--maxConns', '60'] });
  const application = await crowded.connect();
  lifetime.add(() => application.close());
  const shop = application.db('shop');
  for (let number = 0; number < 40; number += 1) await shop.collection(`c${number}`).insertOne({ number });
  const link = slowLink(lifetime, { roundTripMs: 20, bytesPerSecond: 50e6 });
  const far = `127.0.0.1:${await link.to(crowded.members[0]!.port)}`;
  const mongo = { seeds: [far], replicaSet: crowded.name, addressMap: { [crowded.seeds[0]!]: far } };
  const marsad = await startConsole({ lifetime, folder: await servers.newFolder(), profile: { mongo } });
  let fewestFree = Infinity;
  const look = async () => (await shop.admin().serverStatus())['connections'].available;
  const timer = setInterval(() => void look().then((free) => (fewestFree = Math.min(fewestFree, free))), 100);

  try {
    await runRunbook(marsad, 'backup.take');
    await runRunbook(marsad, 'backup.restore', { set: 'newest', mode: 'in-place' });
  } finally {
    clearInterval(timer);
  }
  assert.ok(fewestFree >= 20 && fewestFree < 60, `${fewestFree} connections were free`);
});
