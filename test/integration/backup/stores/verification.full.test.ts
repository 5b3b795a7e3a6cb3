// Injects the faults of the table in docs/backups.md into `backup.take`. Those inside a worker are in
// main/backup/workers/validate-documents.test.ts.

import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { appendFile, readFile, rm, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { startBench } from '../../../fixtures/bench/start-bench.ts';
import { imitateMongoService } from '../../../fixtures/network/service-proxy.ts';
import { testServers } from '../../../fixtures/servers.ts';

const DOCUMENTS = 3000;
const servers = await testServers();
const set = await servers.sharedSet();
const client = await set.connect();
servers.lifetime.add(() => client.close());
const orders = Array.from({ length: DOCUMENTS }, (_, _id) => ({ _id, text: crypto.randomUUID().repeat(100) }));
await client
  .db('shop')
  .collection('orders')
  .insertMany(orders, { writeConcern: { w: 'majority' } });

const mongo = { seeds: set.seeds, replicaSet: set.name };
const benchWith = async (options) =>
  startBench({ dataFolder: await servers.newFolder(), lifetime: servers.lifetime, mongo, ...options });

const flipBit = (place) => async (path) => {
  const bytes = await readFile(path);
  bytes[Math.floor(place * (bytes.length - 1))] ^= 1;
  await writeFile(path, bytes);
};

const STORE_FAULTS = {
  'is missing': (path) => rm(path),
  'is empty': (path) => truncate(path),
  'lacks its last byte': async (path) => truncate(path, (await readFile(path)).length - 1),
  'has a byte too many': (path) => appendFile(path, '\0'),
  'has another first bit': flipBit(0),
  'has another bit in the middle': flipBit(0.5),
  'has another last bit': flipBit(1),
};

for (const passphrase of [undefined, 'correct horse battery'])
  test(`a new ${passphrase ? 'encrypted ' : ''}backup fails if the store changes a file of documents`, async () => {
    for (const [fault, inject] of Object.entries({ ...STORE_FAULTS, stays: () => undefined })) {
      const bench = await benchWith({
        passphrase,
        async onJournal({ type, step }, phase) {
          if (type === 'act' && step === 'finish' && phase === 'after')
            await inject(globSync(join(bench.storeFolder, '**/mongo/**/*.bson.zst*'))[0]);
        },
      });
      const { run, steps } = await bench.run('backup.take');
      const expected = fault === 'stays' ? 'done' : 'failed';
      assert.deepEqual([run.status, steps.read.status], [expected, expected], `the file ${fault}`);
    }
  });

async function takeWhileLosing(times) {
  let lost = 0;
  const member = set.seeds[0];
  const port = await imitateMongoService(servers.lifetime, Number(member.split(':')[1]), {
    refusal: () => undefined,
    replies: {
      getMore({ cursor }) {
        if (cursor.ns !== 'shop.orders' || Number(cursor.id) !== 0 || lost === times) return;
        cursor.nextBatch.pop();
        lost += 1;
      },
    },
  });
  const others = Object.fromEntries(set.seeds.map((seed) => [seed, `127.0.0.1:${port}`]));
  const bench = await benchWith({ profile: { mongo: { ...mongo, addressMap: others } } });
  const { run } = await bench.run('backup.take');
  assert.ok(lost > 0);
  return { status: run.status, sets: await bench.catalogue.list() };
}

test('a collection that lost a document on its way is read again', async () => {
  const { status, sets } = await takeWhileLosing(1);
  assert.deepEqual([status, sets[0].mongo.documents], ['done', DOCUMENTS]);
});

test('a backup whose every reading loses a document does not end as done', async () => {
  assert.notEqual((await takeWhileLosing(Infinity)).status, 'done');
});
