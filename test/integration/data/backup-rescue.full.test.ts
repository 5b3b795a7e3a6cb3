// A rescue backup holds one server's data, restores by its id, and is never taken for a backup of the deployment.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MongoClient } from 'mongodb';
import { runRunbook, startConsole, type ConsoleOptions, type TestConsole } from '../../fixtures/console.ts';
import { testServers } from '../../fixtures/servers.ts';

const servers = await testServers();
const { lifetime } = servers;
const consoleOn = async (options: Partial<ConsoleOptions>) =>
  startConsole({ lifetime, folder: await servers.newFolder(), ...options });
const addressOf = ({ port }: { readonly port: number }): string => `127.0.0.1:${port}`;

async function rescue(desk: TestConsole, what: string, server: string): Promise<string> {
  return (await runRunbook(desk, 'backup.rescue', { what, server })).outputs['rescued']!;
}

test('a Redis outside the topology is saved as a primary and as an unlinked replica, and `newest` and retention ignore both', async () => {
  const [own, stray] = await Promise.all([servers.redisNode(), servers.redisNode()]);
  const [kept, lost] = [own.connect(), stray.connect()];
  lifetime.add(() => [kept, lost].forEach((client) => client.disconnect()));
  await Promise.all([kept.set('regular', '1'), lost.set('stray', '2')]);
  const stores = [{ kind: 'local' as const, id: 'local', folder: await servers.newFolder(), keep: { count: 1 } }];
  const desk = await consoleOn({
    redisSeeds: [addressOf(own)],
    passphrase: 'a long enough passphrase',
    profile: { stores },
  });
  await runRunbook(desk, 'backup.take');
  const sets = [await rescue(desk, 'redis', addressOf(stray))];
  await lost.replicaof('127.0.0.1', stray.port);
  sets.push(await rescue(desk, 'redis', addressOf(stray)));
  await runRunbook(desk, 'backup.retain');
  for (const set of ['newest', ...sets]) {
    await kept.flushall();
    await runRunbook(desk, 'backup.restore', { set });
    assert.deepEqual(await kept.keys('*'), [set === 'newest' ? 'regular' : 'stray']);
  }
});

test('one node of a cluster is saved, and its keys are restored', async () => {
  const cluster = await servers.sharedCluster({ replicasPerPrimary: 0 });
  const node = cluster.nodes[0]!;
  const client = node.connect();
  lifetime.add(() => client.disconnect());
  await Promise.allSettled(Array.from({ length: 60 }, (_, index) => client.set(`key:${index}`, index)));
  const keys = await client.dbsize();
  assert.ok(keys > 0);
  const desk = await consoleOn({ redisSeeds: cluster.seeds });
  const set = await rescue(desk, 'redis', addressOf(node));
  await client.flushall();
  await runRunbook(desk, 'backup.restore', { set });
  assert.equal(await client.dbsize(), keys);
});

test('a standalone mongod is saved, and restored into the replica set', async () => {
  const [replicaSet, stray] = await Promise.all([servers.sharedSet(1), servers.mongod()]);
  const [kept, lost] = [replicaSet.seeds[0]!, addressOf(stray)].map(
    (address) => new MongoClient(`mongodb://${address}/?directConnection=true`),
  );
  lifetime.add(async () => void (await Promise.all([kept!.close(), lost!.close()])));
  await lost!
    .db('shop')
    .collection('orders')
    .insertMany([{ n: 1 }, { n: 2 }]);
  const desk = await consoleOn({ mongo: replicaSet });
  const set = await rescue(desk, 'mongo', addressOf(stray));
  await assert.rejects(runRunbook(desk, 'backup.restore', { set: 'newest' }), { code: 'not_found' });
  await runRunbook(desk, 'backup.restore', { set, mode: 'in-place' });
  assert.equal(await kept!.db('shop').collection('orders').countDocuments(), 2);
});
