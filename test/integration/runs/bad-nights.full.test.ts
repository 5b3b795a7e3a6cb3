// Who hears what of a bad night under the system's timer, beyond the ordinary nights that the proof of a year counts.

import { test } from 'node:test';
import assert from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { asEarlierRelease, newMachine } from '../../fixtures/backup/machines.ts';
import { DAY_MS, install, SURE } from '../../fixtures/backup/unattended/installation.ts';
import { backupIdsIn } from '../../fixtures/backup/unattended/stores.ts';
import { testServers } from '../../fixtures/servers.ts';

const servers = await testServers();
const site = await install(servers, 'timer');
const { machine, webhook, marsad, s3 } = site;
await site.mongo.db('shop').collection('orders').insertOne({ _id: 1 });
await site.redis.rpush('orders', 1);
await marsad('backups', 'policy', '--drill', 'off');
await machine.at('02:00');

async function messagesAt(...times) {
  webhook.messages.length = 0;
  for (const time of times) await machine.at(time);
  return webhook.messages.splice(0);
}
const eventsAt = async (...times) => (await messagesAt(...times)).map(({ event, result }) => result ?? event);

function edit(t, name, change) {
  const [file, text] = [join(site.settings, name), readFileSync(join(site.settings, name), 'utf8')];
  const content = JSON.parse(text);
  change(content);
  writeFileSync(file, JSON.stringify(content));
  t.after(() => writeFileSync(file, text));
}
const notifyBy = (t, notify) =>
  edit(t, 'schedules.json', ({ schedules }) => schedules.forEach((schedule) => (schedule.notify = notify)));

test('a store that fails in the evening is one alert, which ends only when the store has caught up', async () => {
  await machine.at('05:30');
  await s3.kill();
  const [began, ...rest] = await messagesAt('21:11', '02:00', '02:11');
  assert.deepEqual([began.event, rest], ['alert.began', []]);
  await s3.restart();
  assert.deepEqual(await eventsAt('02:26'), [], 'the next retry is not due yet');
  const [over, ...more] = await messagesAt('02:41');
  assert.deepEqual([over.event, over.alert.id, more], ['alert.over', began.alert.id, []]);
  assert.deepEqual(await backupIdsIn(site, 's3'), await backupIdsIn(site, 'local'));
});

test('a database that goes down beside a failing store is news', async () => {
  await s3.kill();
  assert.deepEqual(await eventsAt('02:00'), ['incomplete']);
  await machine.at('05:30');
  await site.mongod.kill();
  const [failed] = await messagesAt('01:56', '02:00').then((all) => all.filter(({ result }) => result));
  assert.match(failed.error.message, /MongoDB/);
  await Promise.all([s3.restart(), site.mongod.restart()]);
  assert.deepEqual(await eventsAt('05:30', '05:41'), ['alert.over']);
});

test('a channel that only the schedules name hears of the failure and of its end', async (t) => {
  edit(t, 'notifications.json', ({ settings }) => (settings.alerts.channels = []));
  notifyBy(t, { on: 'failure', channels: ['webhook'] });
  await s3.kill();
  const [failed, ...rest] = await messagesAt('02:00', '02:11', '05:30');
  assert.deepEqual([failed.result, rest], ['incomplete', []]);
  assert.match(failed.text, /^Incomplete: Take a backup .*store “s3”.*cannot be reached/);
  await s3.restart();
  assert.deepEqual(await eventsAt('12:11'), ['alert.over']);
});

test('a schedule whose rule is always reports every result', async (t) => {
  notifyBy(t, { on: 'always', channels: ['webhook'] });
  await s3.kill();
  assert.deepEqual(await eventsAt('02:00', '02:11'), ['incomplete', 'incomplete']);
  await s3.restart();
  assert.deepEqual(await eventsAt('02:41', '05:30'), ['done', 'alert.over', 'done']);
});

test('the question whose some backups are is asked once, and the answer ends it', async () => {
  const [node, folder] = [await servers.redisNode(), await servers.newFolder('other')];
  const stores = [{ kind: 'local', id: 'local', folder }];
  const other = await newMachine(servers, { redis: { seeds: [`127.0.0.1:${node.port}`] }, stores });
  const set = await other.take();
  asEarlierRelease(folder);
  cpSync(join(folder, set), join(site.store, set), { recursive: true });
  const [asked, ...rest] = await messagesAt('05:30', '02:00', '05:30', '02:00', '05:30');
  assert.deepEqual(rest, []);
  assert.match(JSON.stringify(asked), new RegExp(set));
  await marsad('run', 'backup.claim', `set=${set}`, 'owner=other', ...SURE);
  assert.deepEqual(await eventsAt('12:11'), ['alert.over']);
});

test('a backup that the bucket will never get is news, and the last message names it', async () => {
  await marsad('connections', 'edit', '--keep', 'local=2', '--keep', 's3=90', ...SURE);
  await s3.kill();
  await machine.at('02:00');
  const lost = (await backupIdsIn(site, 'local')).at(-1);
  site.clock.advance(33 * DAY_MS);
  assert.match(JSON.stringify(await messagesAt('05:30')), new RegExp(`never got ${lost}`));
  await s3.restart();
  const [over, ...more] = await messagesAt('12:11');
  assert.deepEqual([over.event, over.holes, more], ['alert.over', [{ store: 's3', lost: [lost] }], []]);
  assert.match(over.more, new RegExp(`“s3” has a hole.*${lost}`));
});
