// A second store is away for some backups. It gets them all when it returns, or the hole is named.

import { test } from 'node:test';
import assert from 'node:assert/strict';
import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { idsInFolder, newMachine } from '../../../fixtures/backup/machines.ts';
import { shiftedClocks } from '../../../fixtures/processes/shifted-clock.ts';
import { testServers } from '../../../fixtures/servers.ts';
import { available } from '../../../fixtures/systems/needs.ts';
import { findProgram } from '../../../../main/lab/programs/programs.ts';

const servers = await testServers();
const DAY_MS = 86_400_000;

async function twoStores(keep, program?: string) {
  const node = await servers.redisNode({ program, settings: { 'repl-diskless-sync-delay': '0' } });
  const client = new Redis({ port: node.port });
  servers.lifetime.add(() => client.disconnect());
  await client.set('order', 1);
  const [near, far] = [await servers.newFolder('near'), await servers.newFolder('far')];
  const machine = await newMachine(servers, {
    redis: { seeds: [`127.0.0.1:${node.port}`] },
    stores: [
      { kind: 'local', id: 'near', folder: near, keep },
      { kind: 'local', id: 'far', folder: far },
    ],
  });
  return {
    machine,
    client,
    near,
    far,
    unmount: () => renameSync(far, `${far}.away`),
    mount: () => renameSync(`${far}.away`, far),
    async missNight() {
      assert.equal((await machine.run('backup.take', 'store=all')).code, 7);
      return idsInFolder(near).at(-1);
    },
  };
}

test('retention holds what a store has missed, and any backup into that store catches up', async () => {
  const { machine, near, far, unmount, mount, missNight } = await twoStores({ count: 1 });
  const first = await machine.take('store=all');
  unmount();
  const missed = [await missNight(), await missNight(), await missNight()];
  await machine.marsad('run', 'backup.retain', '--yes');
  assert.deepEqual(idsInFolder(near), missed);

  mount();
  await machine.marsad('run', 'backup.retain', '--yes');
  const byHand = await machine.take('store=far');
  assert.deepEqual(idsInFolder(far), [first, ...missed, byHand]);

  rmSync(join(far, missed[0]), { recursive: true });
  await machine.marsad('run', 'backup.copy-missed', '--yes');
  await machine.marsad('run', 'backup.retain', '--yes');
  assert.deepEqual([idsInFolder(near), idsInFolder(far)], [[missed[2]], [first, ...missed.slice(1), byHand]]);
});

test('a newer backup in the store does not hide the ones before it', async () => {
  const { machine, far, unmount, mount, missNight } = await twoStores({ days: 7 });
  const first = await machine.take('store=all');
  unmount();
  const missed = [await missNight(), await missNight()];
  mount();
  await machine.marsad('run', 'backup.copy', `set=${missed[1]}`, 'to=far', '--yes');
  await machine.marsad('run', 'backup.copy-missed', '--yes');
  assert.deepEqual(idsInFolder(far), [first, ...missed]);
});

test('the hold ends after 30 days, and the hole is named for as long as the store lacks it', async () => {
  const clock = await available(await shiftedClocks(await servers.newFolder('clock'))).movable();
  const redis = await clock.wrap((await findProgram('redis-server')).path);
  const { machine, near, far, unmount, mount, missNight } = await twoStores({ days: 2 }, redis);
  Object.assign(machine.env, clock.environment);
  await machine.take('store=all');
  unmount();
  const missed = [];
  for (const days of [1, 2, 28]) {
    clock.advance(days * DAY_MS);
    missed.push(await missNight());
  }
  await machine.marsad('run', 'backup.retain', '--yes');
  assert.deepEqual(idsInFolder(near), missed);

  for (const lost of missed.slice(0, 2)) {
    clock.advance(2.1 * DAY_MS);
    const { code, stdout, stderr } = await machine.run('backup.retain');
    assert.deepEqual([code, (stdout + stderr).includes(`“far” never got ${lost}`)], [7, true]);
  }
  mount();
  const last = await machine.take('store=all');
  await machine.marsad('run', 'backup.retain', '--yes');
  assert.deepEqual([idsInFolder(near), idsInFolder(far).slice(1)], [[last], [missed[2], last]]);
  for (const command of [['backups'], ['backups', 'check']])
    assert.match(
      await machine.marsad(...command),
      new RegExp(`never got 2 backups, from ${missed[0]} to ${missed[1]}`),
    );
});

test('an import goes on without a store that fails, which gets it later', async () => {
  const { machine, client, near, far, unmount, mount } = await twoStores({ days: 7 });
  await machine.take('store=all');
  await client.save();
  const dump = join(await servers.newFolder('dump'), 'dump.rdb');
  writeFileSync(dump, readFileSync(join((await client.config('GET', 'dir'))[1], 'dump.rdb')));
  unmount();
  assert.equal((await machine.run('backup.adopt-rdb', `path=${dump}`, 'store=all', 'taken=2026-01-01')).code, 7);
  mount();
  await machine.marsad('run', 'backup.copy-missed', '--yes');
  assert.deepEqual([idsInFolder(far).length, idsInFolder(far)], [2, idsInFolder(near)]);
});
