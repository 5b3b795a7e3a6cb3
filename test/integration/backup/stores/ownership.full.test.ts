// Several machines with a connection named Shop use one store. Each deletes, counts and restores only the backups of its own deployment.

import { test } from 'node:test';
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { asEarlierRelease, idsInFolder, newMachine } from '../../../fixtures/backup/machines.ts';
import { MAIN } from '../../../fixtures/processes/engine-file.ts';
import { testServers } from '../../../fixtures/servers.ts';
import { waitFor } from '../../../fixtures/wait-for.ts';
import { sentence } from '../../../fixtures/sentence.ts';

const servers = await testServers();

/** A Redis whose key `order` has this value. Null: it is empty. */
async function redisWith(value, options = {}) {
  const node = await servers.redisNode({ settings: { 'repl-diskless-sync-delay': '0' }, ...options });
  const client = new Redis({ port: node.port }).on('error', () => {});
  servers.lifetime.add(() => client.disconnect());
  if (value !== null) await client.set('order', value);
  return { node, client, redis: { seeds: [`127.0.0.1:${node.port}`] } };
}

/** A new process at the same address. */
async function replace({ node, client }, value) {
  client.disconnect();
  await node.kill();
  return redisWith(value, { port: node.port });
}

async function mongoWith(value, options = {}) {
  const set = await servers.mongoSet({ members: [{}], name: 'rs0', ...options });
  const client = await set.connect();
  servers.lifetime.add(() => client.close());
  const orders = client.db('shop').collection('orders');
  if (value !== null) await orders.insertOne({ value }, { writeConcern: { w: 'majority', j: true } });
  return { set, client, orders, mongo: { seeds: set.seeds, replicaSet: 'rs0' } };
}

async function sharedStore() {
  const store = await servers.newFolder('store');
  const machineFor = ({ redis, mongo }, keep = { count: 1 }, more = {}, home = undefined) =>
    newMachine(
      servers,
      { redis, mongo, stores: [{ kind: 'local', id: 'shared', folder: store, keep }], ...more },
      home,
    );
  return { store, machineFor };
}

async function restoreNewest(machine, { client }, ...words) {
  await client.flushall();
  const { code } = await machine.run('backup.restore', 'set=newest', ...words);
  return [code, await client.get('order')];
}

for (const encryption of ['none', 'passphrase'])
  test(`staging neither deletes, counts nor restores production's backups, with the encryption ${encryption}`, async () => {
    const { store, machineFor } = await sharedStore();
    const [live, staged] = [await redisWith('real'), await redisWith('test')];
    const more = { backup: { encryption } };
    const [production, staging] = [
      await machineFor(live, { days: 30 }, more),
      await machineFor(staged, { count: 1 }, more),
    ];
    production.env.MARSAD_BACKUP_PASSPHRASE = 'the passphrase of production';
    staging.env.MARSAD_BACKUP_PASSPHRASE = 'the passphrase of staging';
    const own = [await production.take(), await production.take()];
    assert.deepEqual(await staging.check(), [8, 'unclear']);
    const refused = await staging.run('backup.restore', 'set=newest');
    assert.match(refused.stderr, sentence('backup.owner-unclear'));
    assert.equal(await staged.client.get('order'), 'test');

    const [, last] = [await staging.take(), await staging.take()];
    assert.equal((await staging.run('backup.retain')).code, 7);
    assert.deepEqual(idsInFolder(store), [...own, last]);
    assert.deepEqual(await restoreNewest(production, live), [0, 'real']);
    assert.doesNotMatch(await production.marsad('backups'), /backup\.claim/);
    if (encryption !== 'none') await staging.marsad('run', 'backup.rotate-key', '--yes');

    // Production's next backup shows that it goes on beside staging, so nobody has to answer.
    own.push(await production.take());
    assert.equal((await staging.run('backup.retain')).code, 0);
    assert.deepEqual(await restoreNewest(staging, staged), [0, 'test']);
    assert.deepEqual(await restoreNewest(production, live), [0, 'real']);
  });

test('a desk joins the timer of the same servers at any address and under any name, and a restart of Redis changes nothing', async () => {
  const { store, machineFor } = await sharedStore();
  let live = await redisWith('real');
  const timer = await machineFor(live);
  await timer.take();
  const desk = await machineFor({ redis: { seeds: [`localhost:${live.node.port}`] } });
  const colleague = await machineFor(live, { count: 1 }, { id: 'prod' });
  assert.deepEqual(
    [await desk.check(), await colleague.check()],
    [
      [0, 'fresh'],
      [0, 'fresh'],
    ],
  );
  await colleague.marsad('plan', 'backup.restore', 'set=newest');
  live = await replace(live, 'restarted');
  await desk.take();
  const last = await timer.take();
  await live.node.kill();
  assert.equal((await desk.attempt('backups', '--json')).stdout.match(/"ownership": ?"own"/g).length, 3);
  live = await redisWith('again', { port: live.node.port });
  assert.equal((await desk.run('backup.retain')).code, 0);
  assert.deepEqual(idsInFolder(store), [last]);
});

test('a new machine with empty servers recovers, and is asked once before it deletes', async () => {
  const { store, machineFor } = await sharedStore();
  const lost = await redisWith('real');
  const old = await machineFor(lost);
  const before = [await old.take(), await old.take()];
  await lost.node.kill();
  const rebuilt = await redisWith(null);
  const machine = await machineFor(rebuilt);
  assert.match(await machine.marsad('plan', 'backup.restore', 'set=newest'), /not known to be of these servers/);
  assert.deepEqual(await restoreNewest(machine, rebuilt), [0, 'real']);
  const last = await machine.take();
  assert.equal((await machine.run('backup.retain')).code, 7);
  assert.deepEqual(idsInFolder(store), [...before, last]);

  await machine.answer('this');
  const timer = await machineFor(rebuilt);
  assert.equal((await timer.run('backup.retain')).code, 0);
  // The restore has proven the second one, and the last proven backup stays.
  assert.deepEqual(idsInFolder(store), [before[1], last]);
});

test('a new machine chooses between two deployments of one name, and “another” ends the question', async () => {
  const { store, machineFor } = await sharedStore();
  const ids = [];
  for (const value of ['real', 'test']) ids.push(await (await machineFor(await redisWith(value))).take());
  const rebuilt = await redisWith(null);
  const machine = await machineFor(rebuilt);
  assert.deepEqual((await restoreNewest(machine, rebuilt))[1], null);
  assert.deepEqual((await restoreNewest(machine, rebuilt, 'from=shop'))[1], null);
  const { sets } = JSON.parse(await machine.marsad('backups', '--json'));
  const { profileId } = sets.find(({ id }) => id === ids[0]);
  assert.ok((await machine.marsad('backups', 'recover')).includes(`from=${profileId}`));
  assert.deepEqual(await restoreNewest(machine, rebuilt, `from=${profileId}`), [0, 'real']);
  ids.push(await machine.take());
  await machine.answer('other');
  await machine.answer('other');
  assert.equal((await machine.run('backup.retain')).code, 0);
  assert.deepEqual(idsInFolder(store), ids);
});

test('a copy of production’s machine, with other servers at the same address, is another deployment', async () => {
  const { store, machineFor } = await sharedStore();
  let server = await redisWith('real');
  const production = await machineFor(server, { days: 30 });
  const own = [await production.take(), await production.take()];
  const home = await servers.newFolder('copy');
  cpSync(production.folder, home, { recursive: true });
  server = await replace(server, 'test');
  const staging = await machineFor(server, { count: 1 }, {}, home);
  await staging.run('backup.retain');
  const staged = await staging.take();
  await staging.run('backup.retain');
  assert.deepEqual(idsInFolder(store), [...own, staged]);
  server = await replace(server, 'real');
  assert.deepEqual(await restoreNewest(production, server), [0, 'real']);
});

test('a connection that is pointed at staging takes staging’s backups for its own, and leaves production’s', async () => {
  const { store, machineFor } = await sharedStore();
  const [live, staged] = [await redisWith('real'), await redisWith('test')];
  const desk = await machineFor(live);
  const own = [await desk.take(), await desk.take()];
  await (await machineFor(staged)).take();
  desk.configure({ redis: staged.redis });
  const last = await desk.take();
  await desk.run('backup.retain');
  assert.deepEqual(idsInFolder(store), [...own, last]);
});

test('the check asks the servers behind a new address, and doubts its backups while they are silent', async () => {
  const { machineFor } = await sharedStore();
  const [live, staged] = [await redisWith('real'), await redisWith('test')];
  const desk = await machineFor(live);
  await desk.take();
  desk.configure({ redis: { seeds: [`localhost:${live.node.port}`] } });
  assert.deepEqual(await desk.check(), [0, 'fresh']);
  await staged.node.kill();
  desk.configure({ redis: staged.redis });
  assert.deepEqual(await desk.check(), [8, 'unclear']);
  await desk.answer('this');
  assert.deepEqual(await desk.check(), [0, 'fresh']);
});

test('the check notices other servers at the same address, and the board does not count the old backups', async () => {
  const { machineFor } = await sharedStore();
  const live = await mongoWith('real');
  const desk = await machineFor(live);
  await desk.take();
  await live.client.close();
  await live.set.stop();
  await mongoWith('test', { ports: [live.set.members[0].port] });
  assert.deepEqual(await desk.check(), [8, 'unclear']);
  const { sets, lastSetMs } = JSON.parse((await desk.attempt('fleet', '--json')).stdout).backups;
  assert.deepEqual([sets, lastSetMs], [0, null]);
});

test('`newest` does not bring the keys of servers at which the connection was pointed for a while', async () => {
  const { machineFor } = await sharedStore();
  const [live, staged] = [await redisWith('real'), await redisWith('test')];
  const desk = await machineFor(live);
  const own = await desk.take();
  desk.configure({ redis: staged.redis });
  await desk.take();
  const restarted = await replace(live, 'later');
  desk.configure({ redis: live.redis });
  assert.notEqual((await desk.run('backup.restore', 'set=newest')).code, 0);
  await desk.marsad('run', 'backup.claim', `set=${own}`, 'owner=this', '--yes');
  assert.deepEqual(await restoreNewest(desk, restarted), [0, 'real']);
});

test('a replica set keeps its backups through a restart, a copy of its disk does not get them, and a rebuilt one asks', async () => {
  const { store, machineFor } = await sharedStore();
  const live = await mongoWith('real');
  const production = await machineFor(live);
  const first = await production.take();
  const [member] = live.set.members;
  async function restart() {
    await member.kill('SIGTERM');
    await member.restart();
    await live.set.primary();
  }
  const retain = async (machine) => [(await machine.run('backup.retain')).code, idsInFolder(store)];
  // To a machine that has never met them, restarted servers are the same as a copy of their disks.
  await restart();
  const staging = await machineFor(live);
  assert.deepEqual(await staging.check(), [8, 'unclear']);
  const staged = await staging.take();
  assert.deepEqual(await retain(staging), [7, [first, staged]]);
  await restart();
  const second = await production.take();
  assert.deepEqual(await retain(production), [0, [staged, second]]);

  await live.client.close();
  await live.set.stop();
  const rebuilt = await mongoWith(null, { ports: [member.port] });
  await production.marsad('run', 'backup.restore', 'set=newest', 'mode=in-place', '--yes');
  assert.equal((await rebuilt.orders.findOne()).value, 'real');
  const [third, fourth] = [await production.take(), await production.take()];
  assert.deepEqual(await retain(production), [7, [staged, second, fourth]], third);
  assert.deepEqual(await production.check(), [0, 'fresh']);
});

test('of an earlier release’s backups, each machine owns those that its journals show', async () => {
  const { store, machineFor } = await sharedStore();
  const [live, staged] = [await redisWith('real'), await redisWith('test')];
  const [production, staging] = [await machineFor(live, { days: 30 }), await machineFor(staged)];
  const own = [await production.take(), await production.take()];
  const [, last] = [await staging.take(), await staging.take()];
  asEarlierRelease(store, production, staging);
  assert.equal((await staging.run('backup.retain')).code, 7);
  assert.deepEqual(idsInFolder(store), [...own, last]);
  assert.deepEqual(await production.check(), [0, 'fresh']);
  assert.deepEqual(await restoreNewest(production, live), [0, 'real']);

  // Its next backup tells the other consoles which of them are production's.
  own.push(await production.take());
  assert.equal((await staging.run('backup.retain')).code, 0);
  const desk = await machineFor(live);
  await desk.run('backup.retain');
  assert.deepEqual(idsInFolder(store), [own[1], last, own[2]]);
});

test('a desk knows an earlier release’s backups by the logs of their running servers, and their slices go with them', async () => {
  const { store, machineFor } = await sharedStore();
  const live = { ...(await mongoWith('real')), redis: (await redisWith('real')).redis };
  const timer = await machineFor(live);
  await timer.take();
  for (const value of ['later', 'last']) {
    await live.orders.insertOne({ value }, { writeConcern: { w: 'majority' } });
    await timer.marsad('run', 'backup.oplog-slice');
  }
  asEarlierRelease(store, timer);
  const desk = await machineFor(live);
  assert.deepEqual(await desk.check(), [0, 'fresh']);
  await live.orders.insertOne({ value: 'new' }, { writeConcern: { w: 'majority' } });
  const last = await desk.take();
  assert.equal((await (await machineFor(live)).run('backup.retain')).code, 0);
  assert.deepEqual([idsInFolder(store), idsInFolder(store, 'oplog').length], [[last], 1]);
});

test('two deployments of one name each save their writes, and each has its own RPO', async (context) => {
  const { store, machineFor } = await sharedStore();
  const sites = [];
  for (const value of ['real', 'test']) {
    const server = await redisWith(value);
    const machine = await machineFor(server);
    await machine.marsad('backups', 'continuous', 'on');
    const child = spawn(process.execPath, [MAIN, 'backups', 'continuous', 'run'], {
      env: machine.env,
      stdio: 'ignore',
    });
    context.after(() => child.kill('SIGKILL'));
    sites.push({
      ...server,
      machine,
      child,
      status: async () => (await machine.attempt('backups', 'continuous', 'status')).code,
    });
  }
  const [production, staging] = sites;
  for (const { status } of sites) await waitFor(async () => (await status()) === 0, { what: 'continuous backup' });
  await production.client.set('later', 'real');
  await staging.client.set('later', 'test');
  const until = new Date(Date.now() + 1000).toISOString();
  await waitFor(() => Date.now() > Date.parse(until) + 1000);
  await production.client.flushall();
  await production.machine.marsad('run', 'backup.restore', `until=${until}`, '--yes');
  assert.deepEqual(await production.client.mget('order', 'later'), ['real', 'real']);

  await production.machine.marsad('backups', 'continuous', 'off');
  // The service has given its lease back by now, so no later beat can turn the status on again.
  const files = readdirSync(store).filter((name) => /^continuous-.*\.json$/.test(name));
  const holders = files.map((name) => JSON.parse(readFileSync(join(store, name), 'utf8')).holder?.pid ?? null);
  assert.deepEqual(new Set(holders), new Set([null, staging.child.pid]));
  const [side] = JSON.parse(
    (await production.machine.attempt('backups', 'continuous', 'status', '--json')).stdout,
  ).sides;
  assert.deepEqual([side.phase, side.rpoMs, await staging.status()], ['off', null, 0]);
  assert.equal(files.length, 2);
  await staging.machine.take();
  await staging.machine.run('backup.retain');
  await production.client.flushall();
  await production.machine.marsad('run', 'backup.restore', `until=${until}`, '--yes');
  assert.deepEqual(await production.client.mget('order', 'later'), ['real', 'real']);
});
