// A Redis Cluster and a replica set, through port-forwards: board, failovers, backup and restore, while pods move and the API server dies.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Cluster } from 'ioredis';
import type { MongoClient } from 'mongodb';
import type { FleetState } from '../../../shared/model/fleet.ts';
import { runRunbook } from '../../fixtures/console.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import type { Part, Rig } from './rig.ts';
import { addAndOpen, live, marsad, rulesFor } from './user.ts';
import { mongoSet, redisCluster } from './workloads.ts';

const isWhole = ({ redisNodes, mongoMembers, trouble }: FleetState): boolean =>
  trouble.redis === null &&
  trouble.mongo === null &&
  live(redisNodes).length === 6 &&
  live(mongoMembers)
    .map(({ state }) => state)
    .toSorted()
    .join() === 'PRIMARY,SECONDARY,SECONDARY';

export const proveConnection: Part = async (rig, held) => {
  const [cache, db] = await Promise.all([redisCluster(rig, 'cache'), mongoSet(rig, 'db')]);
  const place = await rig.placeFor('dba', rulesFor('cache', 'db'));
  const { stdout, stderr } = await marsad(rig, place, 'connections', 'find', '--namespace', place.namespace);
  assert.match(stdout, /redis\/cache +6\/6 .*cache\/redis-password\n.*mongo\/db +3\/3 .*db\/password/, stderr);
  held('both deployments and their Secrets are found');

  const console = await addAndOpen(rig, place, 'redis/cache', 'mongo/db', '--pod-ca', rig.tls.caFile);
  await console.shows('all servers', isWhole);
  held('the board shows 6 nodes by pod IP, and 3 members by the DNS names of their certificate');

  const primaryOf = async (): Promise<string> =>
    (await db.at('db-0', (client) => client.db('admin').command({ hello: 1 }))).primary.split('.')[0];
  const onPrimary = async <Result>(use: (client: MongoClient) => Promise<Result>) => db.at(await primaryOf(), use);
  const inCluster = <Result>(use: (client: Cluster) => Promise<Result>): Promise<Result> =>
    cache.at('cache-0', async ({ options: { host, port } }) => {
      const client = new Cluster([{ host: host!, port: port! }], { redisOptions: { password: cache.password } });
      return use(client).finally(() => client.disconnect());
    });
  const data = Array.from({ length: 2000 }, (_, n) => ({ n, text: randomBytes(4000).toString('hex') }));
  await inCluster((client) => Promise.all(data.map(({ n, text }) => client.set(`key:${n}`, text))));
  await onPrimary((client) =>
    client
      .db('shop')
      .collection('orders')
      .insertMany(structuredClone(data), { writeConcern: { w: 3 } }),
  );

  const replica = await cache.at('cache-3', (redis) => redis.cluster('MYID'));
  await waitFor(() =>
    cache.at('cache-3', async (redis) => /master_link_status:up/.test(await redis.info('replication'))),
  );
  await runRunbook(console, 'redis.failover', { replica });
  assert.equal((await cache.at('cache-3', (redis) => redis.role()))[0], 'master');
  const before = await primaryOf();
  await runRunbook(console, 'mongo.failover');
  assert.notEqual(await waitFor(primaryOf), before);
  held('a failover of each');

  for (const pod of [...db.pods, ...cache.pods.slice(0, 3)]) await rig.replacePod(pod);
  const showsEveryPod = async (what: string): Promise<void> => {
    const ips = await Promise.all(cache.pods.map(async (pod) => (await rig.readyPod(pod)).status!.podIP));
    await console.shows(
      what,
      (state) => isWhole(state) && live(state.redisNodes).every(({ host }) => ips.includes(host)),
    );
  };
  await showsEveryPod('the pods at their new addresses');
  held('pods are replaced one by one, at new addresses');
  const moved = await Promise.all(cache.pods.map((pod) => rig.replacePod(pod)));
  // Redis does not find its peers again by itself; an operator introduces them.
  for (const pod of cache.pods)
    await waitFor(() =>
      cache.at(pod, async (redis) => {
        const [, bus] = (await redis.config('GET', 'cluster-port')) as string[];
        for (const { status } of moved) await redis.call('CLUSTER', 'MEET', status!.podIP!, redis.options.port!, bus!);
        return true;
      }),
    );
  await showsEveryPod('the cluster, all at new addresses');
  held('all Redis pods are replaced at once');

  const startAgain = await rig.killApiServer();
  await console.shows('the API server as the cause', ({ trouble }) =>
    [trouble.redis, trouble.mongo].every((each) => /API server/.test(each?.message ?? '')),
  );
  await startAgain();
  await console.shows('all servers again', isWhole);
  held('the API server is killed: the board says so, and recovers by itself');

  await waitFor(
    () =>
      inCluster(async (client) =>
        (await Promise.all(data.slice(0, 50).map(({ n }) => client.get(`key:${n}`)))).every(Boolean),
      ),
    { intervalMs: 500 },
  );
  await runRunbook(console, 'backup.take', { what: 'all' });
  await inCluster((client) => Promise.all(data.map(({ n }) => client.del(`key:${n}`))));
  await onPrimary((client) =>
    client
      .db('shop')
      .collection('orders')
      .deleteMany({ n: { $gt: 9 } }),
  );
  await runRunbook(console, 'backup.restore', { set: 'newest', mode: 'in-place' });
  const values = await inCluster((client) =>
    Promise.all(data.map(async ({ n }) => ({ n, text: await client.get(`key:${n}`) }))),
  );
  const documents = await onPrimary((client) =>
    client.db('shop').collection('orders').find().project({ _id: 0 }).sort('n').toArray(),
  );
  assert.deepEqual([values, documents], [data, data]);
  held('a backup and a restore bring back 2,000 keys and 2,000 documents, 32 MB, exactly');

  assert.deepEqual(await filesWith(rig, [cache.password, db.password]), []);
  held('no file of the console or of the command line holds a password');
};

async function filesWith({ folder }: Rig, secrets: readonly string[]): Promise<string[]> {
  const found: string[] = [];
  for (const owner of ['user', 'console'])
    for (const entry of await readdir(join(folder, owner), { recursive: true, withFileTypes: true })) {
      const path = join(entry.parentPath, entry.name);
      const bytes = entry.isFile() ? await readFile(path) : Buffer.of();
      if (secrets.some((secret) => bytes.includes(secret) || bytes.includes(btoa(secret)))) found.push(path);
    }
  return found;
}
