// Two things that a busy server does between the plan of a backup and its start, and that must not refuse it.

import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { planDifferences } from '../../../shared/plan-differences.ts';
import { startConsole } from '../../fixtures/console.ts';
import type { TestServers } from '../../fixtures/servers.ts';

/** More than half of the test server's oplog. */
const WRITTEN_MB = 150;

export async function startOnBusyServer(servers: TestServers): Promise<string> {
  const { lifetime } = servers;
  const set = await servers.mongoSet({ members: [{}] });
  const client = await set.connect();
  lifetime.add(() => client.close());
  const orders = client.db('shop').collection('orders');
  for (let megabyte = 0; megabyte < WRITTEN_MB; megabyte += 1) await orders.insertOne({ text: 'x'.repeat(1e6) });
  await orders.deleteMany();
  const cluster = await servers.redisCluster();
  const profile = { redis: { seeds: [...cluster.seeds] }, mongo: { seeds: [...set.seeds], replicaSet: set.name } };
  const { app, profileId } = await startConsole({ lifetime, folder: await servers.newFolder(), profile });
  const asked = { profileId, runbookId: 'backup.take', parameters: { redisFrom: 'primary' } };
  const plan = await app.call('runbooks.plan', asked);
  assert.equal(plan.warnings[0]?.key, 'warning.shortOplog');

  for (const server of [set.members[0]!, cluster.nodes[0]!]) {
    server.pause();
    const [stalled] = await Promise.all([app.call('runbooks.plan', asked), sleep(1500).then(() => server.resume())]);
    assert.deepEqual([planDifferences(plan, stalled), stalled.hash], [[], plan.hash]);
  }

  await client.db('admin').command({ replSetResizeOplog: 1, size: 990 });
  await app.call('runbooks.start', { ...asked, planHash: plan.hash, confirmation: '', reason: '' });
  assert.match((await app.call('runbooks.plan', asked)).outcome!.sentence.key, /consistent$/);
  return '';
}
