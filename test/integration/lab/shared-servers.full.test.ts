// No test may pass or fail for what an earlier file did on the same servers.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Cluster } from 'ioredis';
import { Lifetime } from '../../../shared/lifetime.ts';
import { serversIn, type TestServers } from '../../fixtures/servers.ts';

async function inFile<T>(work: (servers: TestServers) => Promise<T>): Promise<T> {
  const lifetime = new Lifetime('a test file');
  try {
    return await work(await serversIn(lifetime));
  } finally {
    await lifetime.dispose();
  }
}

test('the next file gets the same cluster, without the keys, functions, users and settings of the last', async () => {
  const used = await inFile(async (servers) => {
    const { nodes, seeds } = await servers.sharedCluster();
    const [cluster, first] = [new Cluster([...seeds]), nodes[0]!.connect()];
    for (let index = 0; index < 50; index += 1) await cluster.set(`key:${index}`, index);
    await first.call('FUNCTION', 'LOAD', "#!lua name=left\nredis.register_function('one', function() return 1 end)");
    await first.call('ACL', 'SETUSER', 'left', 'on');
    await first.config('SET', 'maxmemory', '1gb');
    for (const client of [cluster, first]) client.disconnect();
    return seeds;
  });
  await inFile(async (servers) => {
    const { nodes, seeds } = await servers.sharedCluster();
    assert.deepEqual(seeds, used);
    for (const client of nodes.map((node) => node.connect())) {
      servers.lifetime.add(() => client.disconnect());
      assert.equal(await client.dbsize(), 0);
      assert.deepEqual(await client.call('FUNCTION', 'LIST'), []);
      assert.deepEqual(await client.call('ACL', 'USERS'), ['default']);
      assert.match(await client.info('memory'), /^maxmemory:0\r$/m);
    }
  });
});

test('the next file gets the same set, without the databases, users and parameters of the last', async () => {
  const onSet = <T>(work: (client, uri: string) => Promise<T>) =>
    inFile(async (servers) => {
      const set = await servers.sharedSet();
      const client = await set.connect();
      servers.lifetime.add(() => client.close());
      return work(client, set.uri);
    });
  const used = await onSet(async (client, uri) => {
    await client.db('shop').collection('orders').insertOne({});
    await client.db('shop').command({ createUser: 'left', pwd: 'left', roles: [] });
    await client.db('shop').command({ profile: 0, slowms: 1 });
    await client.db('admin').command({ setParameter: 1, notablescan: true });
    return uri;
  });
  await onSet(async (client, uri) => {
    const admin = client.db('admin');
    assert.equal(uri, used);
    assert.deepEqual((await admin.command({ listDatabases: 1, filter: { name: 'shop' } })).databases, []);
    assert.deepEqual((await admin.command({ usersInfo: { forAllDBs: true } })).users, []);
    assert.equal((await admin.command({ profile: -1 })).slowms, 100);
    assert.equal((await admin.command({ getParameter: 1, notablescan: 1 })).notablescan, false);
  });
});

test('a file that breaks shared servers fails, and the next one gets others', async () => {
  const options = { primaries: 1, replicasPerPrimary: 0 };
  const broken = [];
  for (const harm of [(node) => node.restart(), (node) => node.connect().call('CLUSTER', 'DELSLOTS', 1)]) {
    const file = inFile(async (servers) => {
      const { nodes } = await servers.sharedCluster(options);
      assert.ok(!broken.includes(nodes[0]));
      broken.push(nodes[0]);
      await harm(nodes[0]);
    });
    await assert.rejects(file, ({ errors }) => /needs servers of its own/.test(errors[0].message));
  }
});
