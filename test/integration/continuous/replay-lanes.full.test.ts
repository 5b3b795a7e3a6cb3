// Writes that are replayed in parallel, or as ordinary commands, give what the server has after the same writes in their order.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Decimal128, Double, Long, ObjectId, Timestamp, type Db, type Document, type MongoClient } from 'mongodb';
import { setSmallLimits } from '../../../shared/limits.ts';
import { OplogEntry } from '../../../main/servers/mongo/oplog/oplog-entry.ts';
import { replayOplog, type OplogReplayOptions } from '../../../main/backup/mongo/oplog/replay.ts';
import { surveyOplog } from '../../../main/backup/mongo/oplog/survey.ts';
import { findProgram } from '../../../main/lab/programs/programs.ts';
import { internalNamespaces } from '../../../main/servers/mongo/own-names.ts';
import { testServers } from '../../fixtures/servers.ts';
import { oneOf, seededRandom } from '../../prove/proof.ts';
import { sentence } from '../../fixtures/sentence.ts';

const servers = await testServers();
// The lab's version, on which `applyOps` is not atomic.
const set = await servers.mongoSet({ members: [{}], program: (await findProgram('mongod')).path });
const client: MongoClient = await set.connect();
servers.lifetime.add(() => client.close());

const numbers = (length: number): number[] => Array.from({ length }, (_, index) => index);
const copyOf = (db: Db): Db => client.db(`${db.databaseName}_copy`);
const hashesOf = async (db: Db): Promise<Document> => (await db.command({ dbHash: 1 }))['collections'];
const insert = (db: Db, name: string, ids: readonly unknown[], rest: Document = {}) =>
  db.command({
    insert: name,
    documents: ids.map((_id) => ({ _id, ...rest })),
    ordered: false,
    bypassDocumentValidation: true,
  });
const update = (db: Db, name: string, ids: readonly unknown[], u: Document) =>
  db.command({ update: name, updates: ids.map((_id) => ({ q: { _id }, u })), bypassDocumentValidation: true });
const remove = (db: Db, name: string, ids: readonly unknown[]) =>
  db.command({ delete: name, deletes: ids.map((_id) => ({ q: { _id }, limit: 1 })) });

/** Replays what `write` does on the copy of the database. Resolves with the collections that were left out, or lack writes. */
async function replayed(db: Db, write: () => Promise<unknown>, options: Partial<OplogReplayOptions> = {}) {
  const before = await db.listCollections({}, { nameOnly: false }).toArray();
  const counts = new Map<string, number>();
  for (const { name } of before) counts.set(`${db.databaseName}.${name}`, await db.collection(name).countDocuments());
  const { operationTime } = await db.command({ ping: 1 });
  await write();
  const oplog = client.db('local').collection('oplog.rs');
  const written = await oplog.find<Buffer>({ ts: { $gt: operationTime } }, { raw: true }).toArray();
  async function* pages() {
    for (const bytes of written) {
      const lent = Buffer.from(bytes);
      yield [new OplogEntry(lent)];
      lent.fill(0);
    }
  }
  const database = db.databaseName;
  const { collections } = await replayOplog({
    client,
    pages: pages(),
    survey: await surveyOplog(pages(), '0.0', counts),
    after: '0.0',
    collections: before.map((each) => ({
      database,
      name: each.name,
      type: 'collection',
      options: each.options!,
      indexes: [],
    })),
    apart: new Set(),
    isCountable: true,
    sourceVersion: '8.0',
    isWanted: (name) => name === database,
    own: internalNamespaces([]),
    only: null,
    placeOf: ({ name }) => ({ database: copyOf(db).databaseName, name }),
    scratchName: 'scratch',
    from: null,
    onPoint: async () => undefined,
    signal: new AbortController().signal,
    onOperations: () => undefined,
    ...options,
  });
  return collections.flatMap(({ name, leftOut, refused }) =>
    leftOut ? name : refused ? `${name} lacks ${refused.writes}` : [],
  );
}

test('an _id in several spellings is one document, in every kind of collection', async () => {
  const [db, random] = [client.db('spellings'), seededRandom(1)];
  const kinds = {
    plain: {},
    collated: { collation: { locale: 'en', strength: 1 } },
    clustered: { clusteredIndex: { key: { _id: 1 }, unique: true } },
    validated: { validator: { never: { $exists: true } } },
  };
  const anyId = (): unknown => {
    const n = Math.floor(random() * 25);
    const number = oneOf<unknown>(random, [n, new Double(n || -0), Long.fromInt(n), new Decimal128(`${n}.00`)]);
    const word = oneOf(random, ['e', 'E', 'é']) + n;
    return oneOf(random, [number, word, { number }, { word }, ObjectId.createFromTime(n)]);
  };
  const some = (): unknown[] => numbers(70).map(anyId);
  const leftOut = await replayed(db, async () => {
    for (const [name, options] of Object.entries(kinds)) await db.createCollection(name, options);
    await db.createCollection('capped', { capped: true, size: 100_000, max: 30 });
    for (const round of numbers(7)) {
      for (const name of Object.keys(kinds)) {
        await insert(db, name, some(), { round, a: 1 });
        await update(db, name, some(), { $push: { rounds: round }, $rename: { a: `a${round}` } });
        await remove(db, name, some());
      }
      await insert(db, 'capped', some());
    }
    await insert(db, 'plain', [100, 101, 102]);
    await db.command({
      update: 'plain',
      updates: [{ q: { _id: 103 }, u: { $set: { at: new Timestamp(0n) } }, upsert: true }],
    });
  });
  assert.deepEqual(leftOut, []);
  assert.deepEqual(await hashesOf(copyOf(db)), await hashesOf(db));
  const inOrder = (of: Db) => of.collection('capped').find().toArray();
  assert.deepEqual(await inOrder(copyOf(db)), await inOrder(db));
});

test('an insert replaces a document that the copy already holds', async () => {
  const db = client.db('ahead');
  await db.createCollection('orders');
  await insert(copyOf(db), 'orders', [3, 7], { isLater: true });
  assert.deepEqual(await replayed(db, () => insert(db, 'orders', numbers(10))), []);
  assert.deepEqual(await hashesOf(copyOf(db)), await hashesOf(db));
});

test('a collection that lacks a document does not take the others of its batch with it', async () => {
  const db = client.db('lacking');
  for (const each of [db, copyOf(db)]) for (const name of ['whole', 'harmed']) await insert(each, name, [0.5, 1]);
  await remove(copyOf(db), 'harmed', [1]);
  const leftOut = await replayed(db, async () => {
    await update(db, 'whole', [0.5], { $set: { n: 1 } });
    await remove(db, 'whole', [0.5]);
    await update(db, 'harmed', [1], { $set: { n: 1 } });
  });
  assert.deepEqual(leftOut, ['harmed']);
  assert.deepEqual(await hashesOf(copyOf(db)), { whole: (await hashesOf(db))['whole'] });
});

test('inserts do not create a collection again that was dropped during the replay', async () => {
  const db = client.db('dropped');
  const write = async (): Promise<void> => {
    await insert(db, 'orders', numbers(2000));
    await insert(db, 'orders', ['a', 'b', 'c', 'd']);
  };
  const onPoint: OplogReplayOptions['onPoint'] = async (point) => {
    if (point?.operations) await copyOf(db).dropCollection('orders');
  };
  assert.deepEqual(await replayed(db, write, { onPoint }), ['orders']);
});

test('writes are sent before a later drop or rename, also when no checkpoint can be saved', async (t) => {
  const db = client.db('barriers');
  const write = async (): Promise<void> => {
    await insert(db, 'orders', [1]);
    await db.dropCollection('orders');
    await insert(db, 'orders', [2, 3]);
    await db
      .collection('orders')
      .aggregate([{ $out: 'report' }])
      .toArray();
  };
  setSmallLimits(['replayCheckpointCollections']);
  t.after(() => setSmallLimits([]));
  for (const name of ['a', 'b', 'c', 'd', 'e']) for (const each of [db, copyOf(db)]) await each.createCollection(name);
  assert.deepEqual(await replayed(db, write), []);
  assert.deepEqual(await hashesOf(copyOf(db)), await hashesOf(db));
});

test('a replay fails if the server does not have the number of documents that the oplog says', async () => {
  const db = client.db('counted');
  for (const each of [db, copyOf(db)]) await insert(each, 'orders', [1, 2, 3]);
  await remove(copyOf(db), 'orders', [3]);
  const write = async (): Promise<void> => {
    await insert(db, 'orders', [4]);
    await db.renameCollection('orders', 'sales');
  };
  await assert.rejects(
    replayed(db, write),
    sentence('backup.replay-other-count', { where: 'counted.sales', found: 3, documents: 4 }),
  );
});

test('a write that the server refuses is named, and the other documents of its collection go on', async () => {
  const db = client.db('refusing');
  for (const each of [db, copyOf(db)]) await each.createCollection('orders');
  await copyOf(db).collection('orders').createIndex({ place: '2dsphere' });
  const write = async (): Promise<void> => {
    await insert(db, 'orders', [1, 2, 3]);
    await insert(db, 'orders', [4], { place: 'nowhere' });
    await update(db, 'orders', [4, 1], { $set: { n: 1 } });
    await remove(db, 'orders', [2]);
  };
  assert.deepEqual(await replayed(db, write), ['orders lacks 1']);
  assert.deepEqual(await copyOf(db).collection('orders').find().sort('_id').toArray(), [{ _id: 1, n: 1 }, { _id: 3 }]);
});
