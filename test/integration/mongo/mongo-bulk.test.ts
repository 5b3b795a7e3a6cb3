// What `bulk-connection.ts` relies on in the driver, on a server that signs its cluster time and checks the signature.

import assert from 'node:assert/strict';
import { Socket } from 'node:net';
import { test } from 'node:test';
import { BSON, MongoClient, type MongoClientOptions } from 'mongodb';
import { limits, setSmallLimits } from '../../../shared/limits.ts';
import { readDocumentCounts } from '../../../main/servers/mongo/collections/collection-totals.ts';
import { readRawBatches } from '../../../main/servers/mongo/raw/raw-batches.ts';
import { canFreeReplyBuffers, rawDocumentSequence } from '../../../main/servers/mongo/wire/bulk-connection.ts';
import { createGuardedMongoClient } from '../../../main/servers/mongo/wire/guarded-client.ts';
import { testKeyFile } from '../../fixtures/faults.ts';
import { testServers } from '../../fixtures/servers.ts';
import { PATIENCE_MS } from '../../fixtures/wait-for.ts';

const servers = await testServers();
const auth = { username: 'root', password: 'canary-secret' };
const set = await servers.mongoSet({
  members: [{}],
  keyFile: await testKeyFile(await servers.newFolder('key')),
  admin: auth,
});
const documents = Array.from({ length: 3000 }, (_, index) => ({ _id: index, text: `${index}`.repeat(1000) }));
const parts = [documents.slice(0, 1000), documents.slice(1000)].map((some) =>
  Buffer.concat(some.map((each) => BSON.serialize(each))),
);

function open(options: MongoClientOptions = {}) {
  const client = createGuardedMongoClient(`mongodb://${set.seeds[0]}/`, { auth, ...options }, () => undefined);
  servers.lifetime.add(() => client.close());
  return client.db('bulk');
}

test('documents go to the socket as they were given, without a copy', async (context) => {
  const write = context.mock.method(Socket.prototype, 'write');
  const db = open();
  await db.command({ insert: 'plain', documents: rawDocumentSequence('documents', parts) });
  const written: unknown[] = write.mock.calls.map((call) => call.arguments[0]);
  assert.ok(parts.every((part) => written.includes(part)));
  assert.deepEqual(await db.collection('plain').find().sort('_id').toArray(), documents);
});

test('a connection that compresses sends them in the driver’s own way', async () => {
  const db = open({ compressors: ['zlib'] });
  await db.command({ insert: 'packed', documents: rawDocumentSequence('documents', parts) });
  assert.deepEqual(await db.collection('packed').find().sort('_id').toArray(), documents);
});

test('a compressed reply is unpacked into one buffer', async (t) => {
  setSmallLimits(['slowLinkMs']);
  t.after(() => setSmallLimits([]));
  const db = open({ compressors: ['zstd'] });
  const packedBytes = async () => (await db.admin().serverStatus())['network'].compression.zstd.compressor.bytesIn;
  const before = await packedBytes();
  const concat = t.mock.method(Buffer, 'concat');
  assert.deepEqual(await db.collection('plain').find().sort('_id').batchSize(1000).toArray(), documents);
  assert.ok((await packedBytes()) - before > 10e6);
  assert.equal(concat.mock.calls.filter(({ result }) => result.length > 1e6).length, 0);
});

test('many collections are counted by a few commands, and one that is gone counts as empty', async () => {
  const { client } = open({ monitorCommands: true });
  const sent: string[] = [];
  client.on('commandStarted', ({ commandName }) => sent.push(commandName));
  const plain = { database: 'bulk', name: 'plain' };
  const [packed, gone] = ['packed', 'gone'].map((name) => ({ ...plain, name }));
  const count = async (...places) => Object.fromEntries(await readDocumentCounts(client, places));
  assert.deepEqual(await count(...Array(251).fill(plain), packed), { 'bulk.plain': 3000, 'bulk.packed': 3000 });
  assert.deepEqual(sent, ['aggregate', 'aggregate']);
  assert.deepEqual(await count(plain, gone), { 'bulk.plain': 3000, 'bulk.gone': 0 });
});

test('a raw reply may be freed: the next commands do not need it', async () => {
  const db = open();
  assert.equal(canFreeReplyBuffers(db.client), true);
  assert.equal(canFreeReplyBuffers(new MongoClient(set.uri)), false);
  const { cursor } = await db.command({ find: 'plain', batchSize: 500, singleBatch: true }, { raw: true });
  ((cursor as Buffer).buffer as ArrayBuffer).transfer(0);
  assert.equal(await db.collection('plain').countDocuments(), documents.length);
});

test('batches shrink while documents are larger than expected, and grow again after them', async (t) => {
  const db = open();
  const uneven = Array.from({ length: 1200 }, (_, _id) => ({ _id, text: 'x'.repeat(_id < 200 ? 100_000 : 10) }));
  await db.collection('uneven').insertMany(uneven);
  const reading = { client: db.client, database: 'bulk', collection: 'uneven', level: 'local', signal: t.signal };
  const arrays = await Array.fromAsync(readRawBatches({ ...reading, batchSize: 100 }), ({ array }) => array);
  const batches = arrays.map((array) => Object.values(BSON.deserialize(array)));
  assert.deepEqual(batches.flat(), uneven);
  for (const { length } of arrays.slice(1))
    assert.ok(length <= 2 * limits.cursorBatchBytes, `a batch has ${length} bytes`);
  assert.equal(batches.at(-2).length, 100);
});

test('text that is not UTF-8 fails no command, no cursor and no error reply', async () => {
  const db = open();
  const latin1 = Buffer.from(
    Buffer.from(BSON.serialize({ _id: 'caf?' }))
      .toString('latin1')
      .replace('?', 'é'),
    'latin1',
  );
  await db.command({ insert: 'legacy', documents: rawDocumentSequence('documents', [latin1]) });
  const shown = [{ _id: 'caf\uFFFD' }];
  assert.deepEqual((await db.command({ find: 'legacy' })).cursor.firstBatch, shown);
  assert.deepEqual(await db.collection('legacy').find().toArray(), shown);
  const converted = db.collection('legacy').aggregate([{ $project: { number: { $toInt: '$_id' } } }]);
  await assert.rejects(converted.toArray(), { codeName: 'ConversionFailure' });
});

test('the server stops a command at its time limit', async () => {
  const endless = { find: 'plain', filter: { $where: 'sleep(100) || false' } };
  await assert.rejects(open().command(endless, { maxTimeMS: 50 }), { codeName: 'MaxTimeMSExpired' });
});

test('raw commands that a former primary refuses all fail with "not primary" @full', async () => {
  const [client, admin] = [open({ directConnection: true }), open({ directConnection: true }).client.db('admin')];
  await Promise.all([1, 2, 3].map(() => client.command({ ping: 1 })));
  await admin.command({ replSetStepDown: 600, force: true });
  const refused = () =>
    assert.rejects(client.command({ insert: 'late', documents: [{}] }, { raw: true }), { code: 10_107 });
  await Promise.all([1, 2, 3].map(refused));
  await admin.command({ replSetFreeze: 0 });
  await set.primary();
});

// Node destroys a socket that its peer has closed, and says so only later in the same turn of the event loop.
test(
  'a command that meets a socket as it closes fails, and the next one works',
  { timeout: PATIENCE_MS },
  async (t) => {
    const db = open();
    await db.command({ ping: 1 });
    const { write } = Socket.prototype;
    t.mock.method(Socket.prototype, 'write', function (bytes, ...rest) {
      if (bytes.includes('too late')) this.destroy();
      return write.call(this, bytes, ...rest);
    });
    for (const command of [{ ping: 1 }, { insert: 'late', documents: rawDocumentSequence('documents', parts) }]) {
      await assert.rejects(db.command({ ...command, comment: 'too late' }), { name: 'MongoNetworkError' });
      assert.equal((await db.command({ ping: 1 })).ok, 1);
    }
  },
);
