// Collections change their names while clients write to two of them in each transaction. Both must then hold the same transactions.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MongoClient } from 'mongodb';
import { assertDone, readingOf, startBench } from '../../fixtures/bench/start-bench.ts';
import {
  countWritesSince,
  MOST_CHANGES,
  readOperationTime,
} from '../../../main/servers/mongo/collections/recent-changes.ts';
import { keepingTransactionsWhole } from '../../../main/steps/whole-transactions.ts';
import { testKeyFile } from '../../fixtures/faults.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const password = 'test-secret';
const servers = await testServers();
const keyFile = await testKeyFile(await servers.newFolder('key'));
const set = await servers.mongoSet({ members: [{}], keyFile, admin: { username: 'root', password } });
const client: MongoClient = await set.connect();
servers.lifetime.add(() => client.close());
const bank = client.db('bank');
const NAMES = ['accounts', ...Array.from({ length: 8 }, (_, number) => `details${number}`), 'journal'];
for (const name of NAMES) await bank.collection(name).insertOne({ id: 0 });

const admin = client.db('admin');
const privileges = [{ resource: { anyResource: true }, actions: ['anyAction'] }];
await admin.command({ createRole: 'anything', privileges, roles: [] });
await admin.command({ createUser: 'owner', pwd: password, roles: ['anything'] });
await admin.command({ createUser: 'writer', pwd: password, roles: ['readWriteAnyDatabase', 'clusterMonitor'] });
const storeFolder = await servers.newFolder('store');
const benchOf = async (username: string) =>
  startBench({
    dataFolder: await servers.newFolder(),
    storeFolder,
    lifetime: servers.lifetime,
    mongo: { seeds: set.seeds, replicaSet: set.name, username, password },
  });
// Of the two who cannot hold the clients, only root may read the oplog.
const [owner, root, writer] = [await benchOf('owner'), await benchOf('root'), await benchOf('writer')];
const restore = { set: (await owner.take()).id, mode: 'in-place' };

let transfers = 0;
function transfer(): Promise<unknown> {
  const id = (transfers += 1);
  return client.withSession((session) =>
    session.withTransaction(async () => {
      for (const name of ['accounts', 'journal']) await bank.collection(name).insertOne({ id }, { session });
    }),
  );
}

async function underTransfers<Result>(work: () => Promise<Result>): Promise<Result> {
  const load = { isRunning: true };
  const lanes = [1, 2, 3].map(async () => {
    while (load.isRunning) await transfer();
  });
  const before = transfers;
  await waitFor(async () => transfers > before + 10);
  return work().finally(() => ((load.isRunning = false), Promise.all(lanes)));
}

async function assertWhole(prefix: string): Promise<void> {
  const [accounts, journal] = ['accounts', 'journal'].map((name) => bank.collection(prefix + name).distinct('id'));
  assert.deepEqual(await accounts, await journal);
}

test('a restore in place counts the later writes, and a user with readWrite may run it while no transaction does', async () => {
  await bank.collection('accounts').insertMany([{ id: -1 }, { id: -2 }]);
  await client.db('other').collection('accounts').insertOne({ id: -3 });
  for (const bench of [owner, writer]) {
    const { outcome } = await bench.plan('backup.restore', restore);
    assert.equal(outcome?.figures.find(({ label }) => label.key === 'outcome.later')?.value, 2);
  }
  assertDone(await writer.run('backup.restore', restore));
  await assertWhole('');
});

test('a restore in place and its cut-back split no transaction, and are blocked for a user who cannot hold the clients', async () => {
  const { outputs } = await underTransfers(async () => {
    for (const bench of [root, writer])
      assert.equal(readingOf(await bench.plan('backup.restore', restore), 'check-transactions').ok, false);
    const state = await owner.run('backup.restore', restore);
    assertDone(state);
    return state;
  });
  const restored = outputs['restored']!;
  await assertWhole('');
  await assertWhole(`__before_${restored}.`);
  assertDone(await underTransfers(() => owner.run('backup.cut-back', { restored })));
  await assertWhole('');
  await assertWhole(`__restore_${restored}.`);
});

test('a transaction that came between two renames is reported', async () => {
  const missing: unknown[] = [];
  const journal = { record: async () => undefined, recorded: () => undefined };
  const context = {
    ...root.context,
    ...journal,
    missing: async (_: string, what: unknown) => void missing.push(what),
  };
  await keepingTransactionsWhole(context, ['bank.accounts', 'bank.journal'], async () => {
    for (const name of ['accounts', 'journal']) {
      await transfer();
      await bank.renameCollection(name, `old_${name}`);
      await bank.renameCollection(name === 'accounts' ? 'details0' : 'details1', name);
    }
    await transfer();
    return { wereClientsHeld: false };
  });
  assert.partialDeepStrictEqual(missing, [{ values: { split: 1 } }]);
});

test('each write to the chosen collections counts once, also in a transaction or a batch, up to the limit @full', async () => {
  const shop = client.db('shop');
  const [orders, carts, log] = ['orders', 'carts', 'log'].map((name) => shop.collection(name));
  const since = await readOperationTime(client);
  await orders.insertMany([{ n: 1 }, { n: 2 }, { n: 3 }]);
  await orders.createIndex({ n: 1 });
  await log.insertMany([{}, {}]);
  await carts.insertOne({});
  await client.withSession((session) =>
    session.withTransaction(async () => {
      await orders.updateMany({ n: { $lt: 3 } }, { $set: { paid: true } }, { session });
      await log.insertOne({}, { session });
      await carts.deleteOne({}, { session });
    }),
  );
  assert.equal(await countWritesSince(client, 'shop', since, ['orders', 'carts']), 7);
  assert.equal(await countWritesSince(client, 'shop', since, ['$none']), 0);
  await log.insertMany(Array.from({ length: MOST_CHANGES }, () => ({})));
  assert.equal(await countWritesSince(client, 'shop', since, ['log']), MOST_CHANGES);
  await shop.dropDatabase();
});
