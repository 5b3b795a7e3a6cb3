// Tries each row of behaviours.ts on the real program of every supported version. An exception that no longer holds fails too.

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test } from 'node:test';
import type { RedisProcess } from '../../../main/lab/servers/redis-process.ts';
import { parseInfo } from '../../../main/servers/redis/reading/parse-info.ts';
import { slotOfKey } from '../../../shared/slots.ts';
import { STEADY_CLUSTER, testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { BEHAVIOURS, VERSIONS, type Scene, type Server } from './behaviours.ts';

const servers = await testServers();

function serverOf(handle: RedisProcess): Server {
  async function send(command: string, ...more: string[]): Promise<string> {
    const [client, [name, ...words]] = [handle.connect(), command.split(' ')];
    const reply = await client.call(name!, ...words, ...more).catch(({ message }) => `-${message}`);
    client.disconnect();
    return String(reply);
  }
  function connect() {
    const client = handle.connect();
    servers.lifetime.add(() => client.disconnect());
    return client;
  }
  return { handle, connect, send, info: async () => parseInfo(await send('INFO all')) };
}

function sceneOn(name: (typeof VERSIONS)[number]): Scene {
  const version = name === 'redis-7.0' ? {} : { version: name };
  const node: Scene['node'] = async (options) => serverOf(await servers.redisNode({ ...version, ...options }));
  let cluster: ReturnType<typeof servers.redisCluster> | undefined;
  let tag = 0;
  return {
    node,
    async pair() {
      // A ping would move the offsets between two readings.
      const primary = await node({ settings: { 'repl-ping-replica-period': '50' } });
      const replica = await node({ settings: { replicaof: `127.0.0.1 ${primary.handle.port}` } });
      await waitFor(async () => (await replica.info()).get('master_link_status') === 'up');
      return [primary, replica];
    },
    async sentinel() {
      const { sentinels, nodes } = await servers.redisSentinel({ ...version, sentinels: 1, replicas: 0 });
      return [serverOf(sentinels[0]!), serverOf(nodes[0]!)];
    },
    async strandedKey() {
      cluster ??= servers.redisCluster({ ...STEADY_CLUSTER, ...version, replicasPerPrimary: 0 });
      const [owner, holder] = (await cluster).nodes.map(serverOf) as [Server, Server];
      const [ownerId, holderId] = [await owner.send('CLUSTER MYID'), await holder.send('CLUSTER MYID')];
      // The first primary owns the lowest third of the slots.
      while (slotOfKey(`order${(tag += 1)}`) > 5000);
      const [key, slot] = [`order${tag}`, String(slotOfKey(`order${tag}`))];
      await holder.send('FLUSHALL');
      await owner.send(`SET ${key} older`);
      await holder.send(`CLUSTER SETSLOT ${slot} IMPORTING ${ownerId}`);
      assert.equal(await owner.send(`MIGRATE 127.0.0.1 ${holder.handle.port} ${key} 0 5000`), 'OK');
      await holder.send(`CLUSTER SETSLOT ${slot} STABLE`);
      return { owner, holder, key, slot, ownerId, holderId };
    },
  };
}

for (const version of VERSIONS) {
  const scene = sceneOn(version);
  for (const { says, except, holds } of BEHAVIOURS) {
    const isException = except?.on.includes(version) ?? false;
    test(`${version}${isException ? ', NOT' : ''}: ${says}`, async () =>
      assert.equal(await holds(scene), !isException));
  }
}

test('the files that rely on the behaviours exist', () => {
  const files = BEHAVIOURS.flatMap(({ usedBy }) => usedBy);
  assert.deepEqual(
    files.filter((file) => !existsSync(`main/${file}`)),
    [],
  );
});
