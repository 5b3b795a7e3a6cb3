// What a collection holds: documents as the server has them, fields as a sample tells, and one document changed without losing anybody's work.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { Decimal128, Double, Long, type Document } from 'mongodb';
import { rawBsonDocument } from '../../../main/servers/mongo/values/documents.ts';
import { streamToFile } from '../../../main/terminal/export/stream-out.ts';
import type { RpcRequestOf } from '../../../shared/contract/index.ts';
import type { ExportSummary } from '../../../shared/contract/mongo/data.ts';
import { readExportChunks } from '../../../shared/views/mongo/export.ts';
import { anyDocuments } from '../../fixtures/backup/any-bson.ts';
import { toolBesideMongodump } from '../../fixtures/backup/vendor-tool.ts';
import { startConsole, runRunbook } from '../../fixtures/console.ts';
import { testServers } from '../../fixtures/servers.ts';

const servers = await testServers();
const set = await servers.sharedSet();
const client = await set.connect();
servers.lifetime.add(() => client.close());
const orders = client.db('shop').collection<Document>('orders');
const COUNT = 500;
await orders.insertMany(
  Array.from({ length: COUNT }, (_, index) => ({
    _id: `order ${index}`,
    state: index % 5 === 0 ? 'open' : 'done',
    price: new Double(index),
    views: Long.fromString('9007199254740993'),
    customer: { name: `"${index}", said he`, city: 'Daraa' },
    ...(index === 7 ? { note: 'x'.repeat(400_000) } : {}),
  })) as never[],
);
await orders.createIndex({ state: 1 });
const console = await startConsole({
  lifetime: servers.lifetime,
  folder: await servers.newFolder('console'),
  mongo: { seeds: set.seeds, name: set.name },
});
const { app, profileId } = console;
const namespace = 'shop.orders';
const exportsFolder = await servers.newFolder('exports');
const mongoimport = await toolBesideMongodump('mongoimport');

test('documents are found as in mongosh, page by page, and told how', async () => {
  const query = { profileId, namespace, filter: '{state: open}', sort: '{price: -1}' };
  const first = await app.call('mongo.documents', { ...query, limit: 60 });
  assert.deepEqual([first.documents.length, first.hasMore, first.count], [60, true, 100]);
  assert.deepEqual(first.plan, { index: 'state_1', sortsInMemory: true });
  const last = await app.call('mongo.documents', { ...query, skip: 60, limit: 60 });
  assert.deepEqual([last.documents.length, last.hasMore], [40, false]);
  const ids = new Set([...first.documents, ...last.documents].map(({ id }) => id));
  assert.equal(ids.size, 100);
  assert.match(first.documents[0]!.text!, /"views": \{"\$numberLong":"9007199254740993"\}/);
  const [only] = (await app.call('mongo.documents', { ...query, fields: '{price: 1}' })).documents;
  assert.equal(only!.text, '{ "_id": "order 495", "price": 495 }');
  assert.equal(only!.shellText, "{ _id: 'order 495', price: Double(495) }");
});

test('a document too large to show is named, and what is no query is refused', async () => {
  const { documents } = await app.call('mongo.documents', { profileId, namespace, filter: '{_id: "order 7"}' });
  assert.deepEqual([documents[0]!.text, documents[0]!.id], [null, '"order 7"']);
  for (const filter of ['{state: ', '{$where: "sleep(1000)"}'])
    await assert.rejects(app.call('mongo.documents', { profileId, namespace, filter }), { name: 'AppError' });
  await assert.rejects(app.call('mongo.documents', { profileId, namespace: 'admin.system.users' }), {
    code: 'bad_request',
  });
});

async function exported(query: Omit<RpcRequestOf<'mongo.export'>, 'profileId'>, out = join(exportsFolder, 'out')) {
  const id = await app.call('mongo.export', { profileId, ...query });
  const opened = { next: () => app.call('mongo.exportNext', id), close: () => app.call('mongo.exportClose', id) };
  let summary: ExportSummary | undefined;
  const file = await streamToFile(
    out,
    readExportChunks(opened, (now) => (summary = now)),
  );
  return { ...summary!, file, text: await readFile(file, 'utf8') };
}

test(
  'mongoimport reads an export back to the same bytes',
  { skip: mongoimport === null && 'no mongoimport' },
  async () => {
    const database = client.db('types');
    await database.command({ insert: 'source', documents: anyDocuments(500, 1).map(rawBsonDocument) });
    const { file, documents, inexactDocuments } = await exported({ namespace: 'types.source', format: 'jsonl' });
    assert.deepEqual([documents, inexactDocuments], [500, 0]);
    await promisify(execFile)(mongoimport!, [
      '--uri',
      set.uri,
      '--db',
      'types',
      '--collection',
      'copy',
      '--file',
      file,
    ]);
    const stored = async (name: string) =>
      (
        await database
          .collection(name)
          .find({}, { raw: true, sort: { _id: 1 } })
          .toArray()
      ).map((raw) => Buffer.from(raw as never).toString('hex'));
    assert.deepEqual(await stored('copy'), await stored('source'));
    await database.collection('ambiguous').insertOne({ price: { $numberLong: '5' } });
    assert.equal((await exported({ namespace: 'types.ambiguous', format: 'jsonl' })).inexactDocuments, 1);
    await database.dropDatabase();
  },
);

test('a CSV has a column for every field, and whole values', async () => {
  const { text, hasMore } = await exported({ namespace, format: 'csv', sort: '{price: 1}', limit: 8 });
  const lines = text.split('\r\n');
  assert.deepEqual([lines[0], lines.length, hasMore], ['_id,state,price,views,customer,note', 10, true]);
  assert.match(lines[8]!, /^order 7,done,7,9007199254740993,"\{""name"".*\}",x{400000}$/);
  const chosen = await exported({
    namespace,
    format: 'csv',
    filter: '{price: 5}',
    fields: '{price: 1, state: 1, _id: 0}',
  });
  assert.deepEqual([chosen.text, chosen.hasMore], ['price,state\r\n5,open\r\n', false]);
});

test('an export that fails leaves the older file, and no other', async () => {
  const { file, text } = await exported({ namespace, format: 'jsonl', limit: 1 });
  await assert.rejects(exported({ namespace: 'shop.mistyped', format: 'jsonl' }), { code: 'not_found' });
  assert.deepEqual([await readdir(exportsFolder), await readFile(file, 'utf8')], [['out'], text]);
  if (existsSync('/dev/full'))
    await assert.rejects(exported({ namespace, format: 'csv' }, '/dev/full'), { code: 'limited' });
});

test('sizes, fields and the largest documents', async () => {
  const { rows } = await app.call('mongo.collections', { profileId });
  const row = rows.find((each) => each.namespace === namespace)!;
  assert.deepEqual([row.documents, row.indexes], [COUNT, 2]);
  assert.ok(row.reusableBytes !== null && row.dataBytes > 400_000);
  assert.equal(row.grown, null, 'there is no backup yet');
  const sample = await app.call('mongo.sample', { profileId, namespace });
  assert.equal(sample.sampled, COUNT);
  assert.deepEqual([sample.largest[0]!.id, sample.isLargestOfAll], ['"order 7"', true]);
  const fields = new Map(sample.fields.map((field) => [field.path, field]));
  assert.deepEqual(fields.get('views')!.types, [{ name: 'long', share: 1 }]);
  assert.equal(fields.get('customer.city')!.shardKey, 'one-value');
  assert.equal(fields.get('note')!.present, 1 / COUNT);
});

test('growth is counted from a backup', async () => {
  await runRunbook(console, 'backup.take', { what: 'mongo' });
  await orders.insertMany([{ late: 1 }, { late: 2 }] as never[]);
  const { rows, grownSinceMs } = await app.call('mongo.collections', { profileId });
  assert.equal(rows.find((each) => each.namespace === namespace)!.grown, 2);
  assert.ok(grownSinceMs! <= Date.now());
});

test('one document changes: its fields keep their types, and all others stay', async () => {
  const before = await orders.findOne({ _id: 'order 9' } as never, { promoteValues: false });
  await runRunbook(console, 'mongo.edit-document', {
    namespace,
    id: '"order 9"',
    unset: 'customer.name',
    set: '{price: 12, "customer.city": Izra, paid: NumberDecimal("1.50")}',
  });
  const after = await orders.findOne({ _id: 'order 9' } as never, { promoteValues: false });
  assert.deepEqual(after, {
    ...before!,
    price: new Double(12),
    customer: { city: 'Izra' },
    paid: Decimal128.fromString('1.50'),
  });
  const plan = (parameters: Record<string, string>) =>
    app.call('runbooks.plan', {
      profileId,
      runbookId: 'mongo.edit-document',
      parameters: { namespace, ...parameters },
    });
  await assert.rejects(plan({ id: '"order 9"', set: '{price: 12}' }), { code: 'bad_request' });
  await assert.rejects(plan({ id: '"nobody"', set: '{price: 12}' }), { code: 'not_found' });
  await assert.rejects(plan({ id: '"order 9"', set: '{_id: 12}' }), { code: 'bad_request' });
});

test('where nobody signs in, a user that never managed others can be dropped', async () => {
  await runRunbook(console, 'mongo.create-users', { database: 'shop' });
  await runRunbook(console, 'mongo.change-user', { user: 'shop_readonly', change: 'drop' });
  const { users } = await orders.db.admin().command({ usersInfo: { forAllDBs: true } });
  assert.ok(!JSON.stringify(users).includes('shop_readonly'));
  const roles = [{ role: 'userAdmin', db: 'admin' }]; // it can give itself all others
  await orders.db.admin().command({ createUser: 'keeper', pwd: 'a test', roles });
  const drop = { runbookId: 'mongo.change-user', parameters: { user: 'keeper', change: 'drop' } };
  const plan = await app.call('runbooks.plan', { profileId, ...drop });
  assert.match(JSON.stringify(plan.steps), /administrator\.none/, 'nobody could manage users any more');
});

test('what is restored beside loses nothing, and can be looked at before a cut-over', async () => {
  const { outputs } = await runRunbook(console, 'backup.take', { what: 'mongo' });
  const effectOf = async (mode: string) => {
    const parameters = { set: outputs['set']!, mode };
    return (await app.call('runbooks.plan', { profileId, runbookId: 'backup.restore', parameters })).effect;
  };
  assert.deepEqual([await effectOf('beside'), await effectOf('in-place')], ['write', 'destroy']);
  await runRunbook(console, 'backup.restore', { set: outputs['set']!, mode: 'beside' });
  const { rows } = await app.call('mongo.collections', { profileId });
  const copy = rows.find((each) => /^shop__restore_\w+\.orders$/.test(each.namespace))!;
  const { count } = await app.call('mongo.documents', { profileId, namespace: copy.namespace });
  assert.equal(count, await orders.countDocuments());
});

test('the plan of a validator that only logs says how many documents violate it', async () => {
  const parameters = { namespace: 'shop.checked', validator: "{state: 'done'}", mode: 'warn' };
  await client
    .db('shop')
    .collection('checked')
    .insertMany([{ state: 'done' }, { state: 'open' }, {}], { writeConcern: { w: 'majority' } });
  const { outcome } = await app.call('runbooks.plan', { profileId, runbookId: 'mongo.set-validator', parameters });
  assert.deepEqual(
    outcome.figures.map(({ value }) => value),
    [2],
  );
});
