// Typed commands: reads at once and page by page, changes through a plan.

import assert from 'node:assert/strict';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { MongoClient } from 'mongodb';
import { runRunbook, startConsole } from '../../fixtures/console.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const servers = await testServers();
const set = await servers.sharedSet();
const client = await set.connect();
const { lifetime } = servers;
lifetime.add(() => client.close());
const db = client.db('shop', { writeConcern: { w: set.seeds.length } });
const folder = await servers.newFolder();
const console = await startConsole({ lifetime, folder, mongo: { seeds: set.seeds, name: set.name } });
const { app, profileId } = console;
await db.collection<{ _id: number }>('many').insertMany(Array.from({ length: 60 }, (_, _id) => ({ _id })));

const ask = (command: string) => app.call('mongo.ask', { profileId, database: 'shop', command });
const answer = async (command: string) => (await ask(command)).page.text;
const send = (command: string) => runRunbook(console, 'mongo.command', { database: 'shop', command });
const openCursors = async () =>
  (
    await client
      .db('admin')
      .aggregate([{ $currentOp: { idleCursors: true } }, { $match: { type: 'idleCursor', ns: 'shop.many' } }])
      .toArray()
  ).length;

test('the usual lines of mongosh are answered', async () => {
  for (const [typed, expected] of [
    ['rs.status()', /stateStr: 'PRIMARY'/],
    ['rs.status().members.length', new RegExp(`^${set.seeds.length}$`)],
    ['rs.isMaster()', /ismaster: true/],
    ['db.serverStatus().connections', /^\{\s+current: \d+/],
    ['db.currentOp()', /inprog: \[/],
    ['db.stats();', /db: 'shop'/],
    ['db.system.profile.find({ millis: { \\$gt: 1000 } }).sort({ ts: -1 }).limit(10)', /^$/],
    ["db.many.find({ _id: 7 }).setReadPreference('nearest');", /^\{ _id: 7 \}$/],
    ['db.many.countDocuments({ _id: { $lt: 5 } })', /^5$/],
    ['db.many.countDocuments({ _id: -1 })', /^0$/],
    ['db.many.findOne({ _id: -1 })', /^null$/],
    ['db.many.find().limit(3).count()', /^3$/],
    ['db.many.find().toArray().length', /^60$/],
    ['show collections', /'many'/],
    ['db.many.aggregate([{ $changeStream: {} }])', /^$/],
  ] as const)
    assert.match(await answer(typed), expected, typed);
  await assert.rejects(ask("db.many.find().readPref('secondary')"), { id: 'mongo.no-member-answers' });
});

test('a cursor is read page by page, and is closed at its end or when it is left', async () => {
  const { cursorId, page } = await ask('db.many.find().sort({ _id: 1 })');
  const pages = [page];
  while (pages.at(-1)!.hasMore) pages.push(await app.call('mongo.askMore', { cursorId }));
  assert.deepEqual(
    pages.map(({ documents }) => documents),
    [20, 20, 20],
  );
  assert.equal(
    pages.map(({ text }) => text).join('\n'),
    Array.from({ length: 60 }, (_, id) => `{ _id: ${id} }`).join('\n'),
  );
  const left = await ask('db.many.find()');
  assert.equal(await openCursors(), 1);
  await app.call('mongo.askClose', { cursorId: left.cursorId });
  await waitFor(async () => (await openCursors()) === 0);
});

test('a change needs a plan, and its values keep their types and order', async () => {
  const fields = [
    "_id: ObjectId('65a000000000000000000001')",
    "'2': Long('9007199254740993')",
    "'1': Decimal128('0.10')",
    'whole: Double(1)',
    "at: ISODate('2026-01-02T03:04:05.006Z')",
    'pattern: /^a.b/i',
    "key: UUID('123e4567-e89b-42d3-a456-426614174000')",
  ];
  const insert = `db.typed.insertOne({ ${fields.join(', ')} })`;
  for (const change of [insert, "db.many.aggregate([{ $merge: 'typed' }])", '{ somethingNew: 1 }'])
    await assert.rejects(ask(change), { id: 'mongo.typed-only-reads' });
  assert.equal((await send(insert)).run.status, 'done');
  const types = {
    2: { $type: 'long' },
    1: { $type: 'decimal' },
    whole: { $type: 'double' },
    pattern: { $type: 'regex' },
  };
  assert.equal(await db.collection('typed').countDocuments(types), 1);
  assert.equal(await answer('db.typed.findOne()'), `{\n  ${fields.join(',\n  ')}\n}`);
  assert.equal(await answer("db.typed.distinct('2')"), "[Long('9007199254740993')]");
  const timed = await send('db.typed.updateOne({}, { $set: { at: new Date() } }); db.typed.countDocuments()');
  assert.equal(timed.steps['send-2']!.reading!.values!['reply'], '1');
});

test('write errors and an unmet write concern fail the run', async () => {
  await assert.rejects(send('db.many.insertMany([{ _id: 100 }, { _id: 1 }])'), /failed: .*rejected 1 .*E11000/);
  await assert.rejects(
    send('db.many.insertOne({}, { writeConcern: { w: 9 } })'),
    /failed: The write concern was not met/,
  );
});

test('a password reaches the server, and no plan or file', async () => {
  const command = 'db.createUser({ user: "typist", pwd: "correct-horse", roles: [{ role: "read", db: "shop" }] });';
  const state = await send(command);
  const signedIn = new MongoClient(`mongodb://typist:correct-horse@${set.seeds.join(',')}/shop`);
  await (await signedIn.connect()).close();
  await assert.rejects(send(state.plan.parameters['command']!), { id: 'mongo.password-not-kept' });
  await assert.rejects(send(command), /already exists/);
  await db.command({ dropUser: 'typist' });
  // The locks of the last run are still being removed.
  const files = (await waitFor(() => readdir(folder, { recursive: true, withFileTypes: true }))).filter((each) =>
    each.isFile(),
  );
  const written = await Promise.all(
    files.map(({ parentPath, name }) => readFile(join(parentPath, name), 'utf8').catch(() => '')),
  );
  assert.ok(written.filter((each) => each.includes('typist')).length >= 3);
  assert.ok(![JSON.stringify(state), ...written].some((each) => each.includes('correct-horse')));
});
