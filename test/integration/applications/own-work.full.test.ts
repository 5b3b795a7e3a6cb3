// Two consoles on different machines look at the same servers. What one of them does in a run is no accident for the other.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { Redis } from 'ioredis';
import { environmentOf } from '../../fixtures/processes/command-line.ts';
import { commandRunner, runMarsad } from '../../fixtures/processes/command-runner.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const servers = await testServers();
const { lifetime } = servers;
const [{ port }, set, store] = await Promise.all([
  servers.redisNode(),
  servers.mongoSet({ members: [{}] }),
  servers.newFolder('store'),
]);
const [redis, client] = [new Redis({ port, enableReadyCheck: false, disableClientInfo: true }), await set.connect()];
lifetime.add(() => (redis.disconnect(), client.close()));
const shop = client.db('shop');

async function openMachine(name) {
  const folder = await servers.newFolder(name);
  const env = environmentOf(folder, join(folder, 'lab'));
  const run = commandRunner(env, (end) => lifetime.add(end));
  const marsad = (line) => run(line.split(' '));
  const succeed = async (line) => {
    const { code, stdout, stderr } = await marsad(line);
    assert.equal(code, 0, stdout + stderr);
    return stdout;
  };
  const urls = `redis://127.0.0.1:${port} mongodb://${set.seeds.join()}/?replicaSet=${set.name}`;
  await succeed(`connections add Shop ${urls} --environment staging --backups ${store}`);
  return { env, succeed, board: async () => (await marsad('fleet')).stdout };
}

const [desk, other] = [await openMachine('desk'), await openMachine('other')];
const ALARM = /deleted or (?:overwritten|lost)/;
const fillKeys = (prefix, value = 'x') =>
  redis.pipeline(Array.from({ length: 3000 }, (_, id) => ['set', `${prefix}:${id}`, value])).exec();
const fillDocuments = (name) => shop.collection(name).insertMany(Array.from({ length: 3000 }, (_, _id) => ({ _id })));

test('looking at a single Redis causes no error in it', async () => {
  await redis.set('one', 'key');
  await redis.config('RESETSTAT');
  for (const line of ['fleet', 'keys', 'applications', 'commandstats']) await desk.succeed(line);
  assert.doesNotMatch(await redis.info('everything'), /errorstat_|failed_calls=[1-9]/);
  const { rows } = JSON.parse(await desk.succeed('commandstats --json'));
  assert.equal(rows[0].sender === 'tools', false);
});

test('MongoDB accepts the end of Marsad’s sessions', async () => {
  await desk.succeed('applications');
  await waitFor(async () => {
    const { endSessions } = (await client.db('admin').command({ serverStatus: 1 })).metrics.commands;
    return endSessions.total > endSessions.failed;
  });
});

test('a dropped system.profile is no lost data', async () => {
  await shop.command({ profile: 2 });
  await shop.command({ profile: 0 });
  await other.board();
  await shop.collection('system.profile').drop();
  assert.doesNotMatch(await other.board(), ALARM);
});

test('the counters show the deletions of a client, and not those of a run', async () => {
  await Promise.all([fillKeys('old'), fillDocuments('old')]);
  const [third, fourth] = [await openMachine('third'), await openMachine('fourth')];
  await third.board();
  await desk.succeed('run redis.delete-keys pattern=old:* --yes');
  await desk.succeed('run mongo.delete-documents namespace=shop.old filter={} --yes');
  assert.deepEqual([await redis.dbsize(), await shop.collection('old').countDocuments()], [1, 0]);
  assert.doesNotMatch(await third.board(), ALARM);

  await Promise.all([fillKeys('old'), fillDocuments('old')]);
  await fourth.board();
  await Promise.all([redis.flushall(), shop.collection('old').deleteMany({})]);
  const board = await fourth.board();
  assert.equal(board.match(new RegExp(ALARM, 'g'))?.length, 2, board);
});

test('the timeline names the run, and keeps the writes of a client apart from it', async () => {
  await Promise.all([fillKeys('product'), fillDocuments('products'), fillDocuments('orders')]);
  const last = await openMachine('last');
  await last.succeed('run backup.take --yes');
  await last.succeed('backups continuous on');
  let stop;
  const saving = runMarsad(['backups', 'continuous', 'run'], { env: last.env, onStderr: (_, kill) => (stop = kill) });
  lifetime.add(() => (stop('SIGTERM'), saving));
  await waitFor(() => last.succeed('backups continuous status'));

  await desk.succeed('run redis.invalidate-keys pattern=product:* within=1h --yes');
  await desk.succeed('run mongo.update-documents namespace=shop.products filter={} update={$set:{price:1}} --yes');
  await shop.collection('orders').updateMany({}, { $set: { state: 'lost' } });
  const marks = await waitFor(async () => {
    const found = JSON.parse(await last.succeed('backups timeline --json')).marks;
    return found.filter((mark) => mark.collections ?? mark.families).length === 3 && found;
  });
  assert.deepEqual(Object.fromEntries(marks.map((mark) => [mark.collections ?? mark.families, mark.run?.runbookId])), {
    'product:*': 'redis.invalidate-keys',
    'shop.products': 'mongo.update-documents',
    'shop.orders': undefined,
  });
  assert.ok(
    marks.every((mark) => mark.revert),
    'a run can be a mistake too',
  );
  const board = await last.board();
  assert.match(board, /shop\.orders/);
  assert.doesNotMatch(board, /shop\.products|product:\*/);
});
