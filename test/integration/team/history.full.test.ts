// The history in a store: what consoles see of it, and what they make of files that are missing, changed or not theirs.

import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { cp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { Redis } from 'ioredis';
import { freePorts } from '../../../main/lab/servers/free-ports.ts';
import { clockAhead } from '../../fixtures/clocks/clock-ahead.ts';
import { testServers } from '../../fixtures/servers.ts';
import { startTeam } from '../../fixtures/team.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const servers = await testServers();
const [node, otherNode] = await Promise.all([servers.redisNode(), servers.redisNode()]);
const redisSeeds = [`127.0.0.1:${node.port}`];
const look = { id: 'look', title: 'Look', wait: '1 ms' };
const files = [
  { runbook: 'own.look', title: 'Look', summary: 'Look', area: 'redis', steps: [look] },
  {
    runbook: 'own.ask',
    title: 'Ask',
    summary: 'Ask',
    area: 'redis',
    steps: [{ id: 'ask', title: 'Ask', manual: true }],
  },
];
const common = { redisSeeds, files };

async function finishRun(console, runbookId = 'own.look', parameters = {}) {
  const runId = await console.start(runbookId, parameters);
  assert.equal((await console.engine.runbooks.settled(runId)).run.status, 'done');
  await console.sync();
  return runId;
}
async function post(console, count: number) {
  for (let index = 0; index < count; index += 1) {
    await console.engine.team.post('schedules', console.profileId, 'list', `"${Math.random()}"`);
    await console.sync();
  }
}
const faultsOf = async (console) => {
  await console.sync();
  const { chains, faults } = await console.engine.team.verify();
  return [...faults, ...chains.flatMap((chain) => chain.faults)].map(({ kind }) => kind);
};
/** Without Marsad's code. */
async function plainText(history: string): Promise<string> {
  const texts = await Promise.all((await readdir(history)).map((name) => readFile(join(history, name), 'utf8')));
  const batches = texts.flatMap((text) => text.trim().split('\n')).map((line) => JSON.parse(line));
  return batches.map(({ content }) => gunzipSync(Buffer.from(content, 'base64'))).join();
}

test('consoles of other servers share the store and no history', async () => {
  const team = await startTeam(servers, common);
  const [day, night] = [await team.add('day'), await team.add('night')];
  const staging = await team.add('staging', { redisSeeds: [`127.0.0.1:${otherNode.port}`], profile: { id: 'of-day' } });
  const [runId, otherId] = [await finishRun(day), await finishRun(staging)];
  await night.sync();
  assert.deepEqual(
    (await night.engine.runbooks.history({})).map(({ id }) => id),
    [runId],
  );
  assert.deepEqual([staging.run(runId), day.run(otherId)], [undefined, undefined]);
});

test('consoles find each other once servers that were down have answered', async () => {
  const [port] = await freePorts(1);
  const clock = clockAhead();
  const team = await startTeam(servers, { files, redisSeeds: [`127.0.0.1:${port}`], clock });
  const [day, night] = [await team.add('day'), await team.add('night')];
  await day.sync();
  assert.deepEqual((await night.sync()).consoles, []);
  await servers.redisNode({ port });
  await waitFor(
    async () => {
      clock.skip(31_000);
      return (await day.sync()).consoles.length + (await night.sync()).consoles.length === 2;
    },
    { intervalMs: 500 },
  );
});

test('a run that begins on rebuilt servers reaches their other consoles whole', async () => {
  const [port] = await freePorts(1);
  const start = () => servers.redisNode({ port, cluster: {} });
  const clock = clockAhead();
  const team = await startTeam(servers, { files, redisSeeds: [`127.0.0.1:${port}`], clock });
  const before = await start();
  const first = await team.add('day');
  await first.sync();
  await first.close();
  await before.stop();
  await start();
  clock.skip(5 * 60_000);
  const [day, night] = [await team.add('day', { folder: first.folder }), await team.add('night')];
  const runId = await day.start('own.ask');
  await day.until(runId, 'waiting');
  await day.sync();
  await day.engine.runbooks.answer(runId, { stepId: 'ask', value: 'done', note: '' });
  await day.engine.runbooks.settled(runId);
  await waitFor(async () => (await day.sync()) && (await night.sync()) && night.run(runId)?.status === 'done', {
    intervalMs: 500,
  });
});

test('a long chain is packed into few files, and a new console reads all of it in order', async () => {
  const team = await startTeam(servers, common);
  const day = await team.add('day');
  await post(day, 70);
  assert.ok((await readdir(team.history)).length <= 9);
  const night = await team.add('night');
  await post(day, 1);
  await night.sync();
  const { lines } = night.engine.team.logs('schedules', 'list')[0];
  assert.equal(new Set(lines).size, 71);
  assert.deepEqual(await faultsOf(night), []);
});

test('a changed, missing or newer file is named, the rest is read, and its console writes a missing one again', async () => {
  const team = await startTeam(servers, common);
  const day = await team.add('day');
  await post(day, 3);
  const runId = await finishRun(day);
  const names = (await readdir(team.history)).sort();
  const [second, last] = [join(team.history, names[1]), join(team.history, names.at(-1))];
  const original = await readFile(second, 'utf8');
  const witness = await team.add('witness');
  await witness.sync();
  await post(witness, 1);

  for (const [name, content, kind] of [
    ['changed', original.replace(/"writtenMs":\d/, '"writtenMs":2'), 'changed'],
    ['extended', original.replace(/}\n$/, ',"writtenMs":1}\n'), 'changed'],
    ['empty', '', 'changed'],
    ['newer', '{"version":2}\n', 'unread'],
  ]) {
    await writeFile(second, content);
    const reader = await team.add(name);
    assert.deepEqual(
      (await reader.sync()).skipped.map(({ file }) => file),
      [second],
      name,
    );
    assert.equal(reader.run(runId).status, 'done');
    assert.deepEqual(await faultsOf(reader), [kind], name);
    await reader.close();
  }
  await day.close();
  await Promise.all([rm(second), rm(last)]);
  assert.deepEqual(await faultsOf(await team.add('late')), ['gap', 'gap'], 'the witness has seen the end');
  await (await team.add('day', { folder: day.folder })).sync();
  assert.deepEqual(await faultsOf(witness), []);
});

test('a run whose end is in a damaged file cannot be taken over, and shows its result once the file is back', async () => {
  const team = await startTeam(servers, common);
  const day = await team.add('day');
  const runId = await day.start('own.ask');
  await day.until(runId, 'waiting');
  await day.sync();
  const before = await readdir(team.history);
  await day.engine.runbooks.answer(runId, { stepId: 'ask', value: 'done', note: '' });
  await day.engine.runbooks.settled(runId);
  await day.close();
  const later = (await readdir(team.history)).filter((name) => !before.includes(name));
  for (const name of later) await writeFile(join(team.history, name), 'damaged');
  const night = await team.add('night');
  await night.trustAll();
  assert.equal(night.run(runId).error.id, 'team.run-unread');
  const { ways } = await night.engine.runbooks.ways(runId);
  assert.deepEqual(
    ways.filter(({ possible }) => possible).map(({ way }) => way),
    ['stop'],
  );
  await night.close();
  for (const name of later) await rm(join(team.history, name));
  await (await team.add('day', { folder: day.folder })).sync();
  const again = await team.add('night', { folder: night.folder });
  await again.sync();
  assert.equal(again.run(runId).status, 'done');
});

test('a store that cannot be written holds up no run, and gets everything later', async () => {
  const team = await startTeam(servers, common);
  const [day, night] = [await team.add('day'), await team.add('night')];
  await night.sync();
  await day.sync();
  await rename(team.history, `${team.history}.away`);
  await writeFile(team.history, '');
  const runId = await finishRun(day);
  assert.deepEqual(
    (await day.sync()).behind.map(({ storeId }) => storeId),
    ['shared'],
  );
  await rm(team.history);
  await rename(`${team.history}.away`, team.history);
  assert.deepEqual((await day.sync()).behind, []);
  await night.sync();
  assert.equal(night.run(runId).status, 'done');
});

test('a copy of a data folder becomes a console of its own, and overwrites nothing', async () => {
  const team = await startTeam(servers, common);
  const first = await team.add('day');
  const runIds = [await finishRun(first)];
  await first.close();
  const folder = await servers.newFolder('clone');
  await cp(first.folder, folder, { recursive: true });
  const day = await team.add('day', { folder: first.folder });
  runIds.push(await finishRun(day));
  const clone = await team.add('day', { folder });
  runIds.push(await finishRun(clone));
  assert.notEqual((await clone.sync()).ownId, (await day.sync()).ownId);
  const night = await team.add('night');
  for (const console of [night, day, clone]) {
    assert.deepEqual(await faultsOf(console), []);
    const runs = await console.engine.runbooks.history({});
    assert.deepEqual(runs.map(({ id, status }) => `${id} ${status}`).sort(), runIds.map((id) => `${id} done`).sort());
  }
});

test('an encrypted history shows nothing without the passphrase, and a plain one holds no hash of a password', async () => {
  const password = 'the password of an application';
  const redis = new Redis(node.port, '127.0.0.1');
  await redis.acl('SETUSER', 'shop', 'on', `>${password}`, '~*', '+get');
  redis.disconnect();
  const plain = await startTeam(servers, common);
  const day = await plain.add('day');
  const ofOldRelease = { subject: 'redis.acl-user', about: { password: hash('sha256', password) } };
  await day.engine.audit.append({ who: 'day', action: 'run.start', target: day.profileId, ...ofOldRelease });
  await finishRun(day, 'redis.acl-user', {
    user: 'shop',
    password: hash('sha256', 'new'),
    change: 'set',
    rules: '+set',
  });
  assert.match(await plainText(plain.history), /acl-user/);
  for (const each of [password, 'new']) assert.ok(!(await plainText(plain.history)).includes(hash('sha256', each)));

  const sealed = await startTeam(servers, { ...common, passphrase: 'the passphrase of the team' });
  const runId = await finishRun(await sealed.add('day'));
  await assert.rejects(plainText(sealed.history), { code: 'Z_DATA_ERROR' });
  const stranger = await sealed.add('stranger', { passphrase: 'another passphrase entirely' });
  assert.equal((await stranger.sync()).skipped[0].error.id, 'team.encrypted-file');
  assert.equal(stranger.run(runId), undefined);
  assert.deepEqual(await faultsOf(stranger), [], 'a chain is checked without the key');

  const passphrase = 'the passphrase of the team';
  const early = await sealed.add('early', { passphrase: undefined, secrets: { backupPassphrase: passphrase } });
  const trusted = async (console) => (await console.sync()).consoles.filter(({ isTrusted }) => isTrusted);
  assert.deepEqual(await trusted(early), []);
  await early.close();
  const encrypting = await sealed.add('early', { folder: early.folder });
  assert.deepEqual(
    (await trusted(encrypting)).map(({ operator }) => operator),
    ['day'],
  );
});

test('a run without a lease is interrupted once its console has been silent, and not by clocks that differ', async () => {
  const team = await startTeam(servers, common);
  const clock = clockAhead();
  clock.skip(10 * 60_000);
  const [day, night] = [await team.add('day'), await team.add('night', { clock })];
  const runId = await day.start('own.ask');
  await day.until(runId, 'waiting');
  await day.sync();
  await night.sync();
  assert.equal(night.run(runId).status, 'waiting');
  // From here on nothing of that console arrives.
  const frozen = await servers.newFolder('frozen');
  await cp(team.store, frozen, { recursive: true });
  await night.close();
  const stores = [{ kind: 'local', id: 'shared', folder: frozen }];
  const later = await team.add('night', { folder: night.folder, clock, profile: { stores } });
  await later.sync();
  clock.skip(60_000);
  await later.sync();
  assert.equal(later.run(runId).status, 'interrupted');
  assert.equal((await later.engine.team.verify()).chains.find(({ isOwn }) => !isOwn).isSilent, true);
});

test('a console that stays open gets the runs of others by itself', async () => {
  const team = await startTeam(servers, common);
  const [day, night] = [await team.add('day'), await team.add('night', { face: 'browser' })];
  const runId = await day.start('own.look');
  await waitFor(() => night.engine.runbooks.runs.get().state.runs[runId]?.status === 'done');
});
