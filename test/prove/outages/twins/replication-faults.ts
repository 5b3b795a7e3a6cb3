// The faults of a Redis primary with replicas that several cells begin with.

import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { cutOff, replicated } from './redis-site.ts';

export const watched = (site, lines = [[], []], sentinelLines = []) => replicated(site, lines, sentinelLines);
const tellSentinels = ({ sentinels }, command) =>
  Promise.all(sentinels.map((each) => each.send(`SENTINEL ${command}`)));
export const untilLonely = (sentinel) => sentinel.until('SENTINEL CKQUORUM main', /NOQUORUM/);
export const REPLICATOR = ['user copier on >copy +psync +replconf +ping', 'masteruser copier', 'masterauth copy'];
export const PASSWORD = ['requirepass old', 'masterauth old'];
export const LAST_RESORT = /^Start/;

/** Gives the replica these settings, and lets it connect again. */
export async function unlink(replica, ...settings) {
  await replica.send('CONFIG SET', ...settings);
  await replica.send('CLIENT KILL TYPE master');
}

export async function restartEmpty(primary) {
  await primary.stop();
  rmSync(join(primary.folder, 'dump.rdb'));
  await primary.start();
}

export async function emptiedAfterBackup(site) {
  const it = await replicated(site);
  await it.app.write('large', { bytes: 2000 });
  await site.connect(it.connection, it.env);
  assert.equal((await site.marsad('run', 'backup.take', '--yes')).code, 0);
  await restartEmpty(it.nodes[0]);
  await it.nodes[1].until('DBSIZE', /^0$/);
  return { ...it, problem: /restarted-empty/ };
}

export async function split(site) {
  const it = await replicated(site);
  await it.nodes[1].send('REPLICAOF NO ONE');
  await it.app.write('on-first');
  await it.app.write('on-second', { to: it.nodes[1] });
  return { ...it, problem: /split/ };
}

/** Marsad is with the replica and one Sentinel. The application works on, beside the primary. */
export async function inMinority(site) {
  const it = await watched(site);
  await cutOff(site, it.nodes, 1, 3);
  await untilLonely(it.sentinels[1]);
  await it.sentinels[1].until('SENTINEL MASTER main', /s_down/);
  return { ...it, problem: /sentinels-lost/, impossible: LAST_RESORT };
}

export async function syncLoop(site, limit) {
  const it = await replicated(site, [[`client-output-buffer-limit replica ${limit}`, 'repl-backlog-size 16kb'], []]);
  await it.nodes[0].send('CONFIG SET rdb-key-save-delay 5000');
  const timer = setInterval(() => it.nodes[0].send('SET report', 'x'.repeat(100_000)), 200);
  await it.nodes[0].until('INFO stats', /sync_full:(?:[6-9]|\d\d)/);
  return { ...it, problem: /sync-buffer/, later: async () => clearInterval(timer) };
}

export async function sentinelsShutOut(site) {
  const it = await watched(site, [PASSWORD, PASSWORD], ['auth-pass main old']);
  await tellSentinels(it, 'SET main auth-pass wrong');
  // A Sentinel of Redis 6.2.6 keeps the connections on which it has signed in.
  for (const node of it.nodes) await node.send('CLIENT KILL TYPE normal');
  for (const sentinel of it.sentinels) await sentinel.until('SENTINEL MASTER main', /s_down/);
  return { ...it, problem: /shut-out/ };
}

export async function withSentinelOption(site, option, count, problem) {
  const it = await watched(site);
  await tellSentinels({ sentinels: it.sentinels.slice(0, count) }, `SET main ${option}`);
  const valueOn = async (sentinel) =>
    RegExp(`${option.split(' ')[0]},\\d+`).exec(await sentinel.send('SENTINEL MASTER main'))[0];
  return { ...it, problem, options: () => Promise.all(it.sentinels.map(valueOn)) };
}
