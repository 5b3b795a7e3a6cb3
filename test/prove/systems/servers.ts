// The Linux servers that a desk works with. They judge what it did, through the plain drivers.

import { Cluster } from 'ioredis';
import { MongoClient } from 'mongodb';
import type { Lifetime } from '../../../shared/lifetime.ts';
import { testLab } from '../../fixtures/lab.ts';
import { setNodeTimeout } from '../crash/node-timeout.ts';

/** Names that a server on Linux allows, and that mean something else as file names on Windows or macOS. */
const COLLECTIONS: Readonly<Record<string, readonly string[]>> = {
  أرشيف: ['الطلبات', 'Orders', 'orders', 'ORDERS'],
  aux: ['con', 'nul.old', 'a*b', 'ends with a dot.x'],
  'a:b?': ['c:d'],
  Été: ['items'],
};

export type Servers = Awaited<ReturnType<typeof startServers>>;

export async function startServers(lifetime: Lifetime) {
  const { profile } = await testLab(lifetime, { size: { documents: 2_000, keys: 1_000 }, load: 'off' });
  await setNodeTimeout(profile.redis!.seeds);
  const [redisSeed = ''] = profile.redis!.seeds;
  const mongoAddress = `mongodb://${profile.mongo!.seeds.join(',')}/?replicaSet=${profile.mongo!.replicaSet}`;
  const mongo = await new MongoClient(mongoAddress).connect();
  lifetime.add(() => mongo.close());
  const redis = new Cluster([`redis://${redisSeed}`]);
  lifetime.add(() => redis.disconnect());
  for (const [database, names] of Object.entries(COLLECTIONS))
    for (const name of names) await mongo.db(database).collection(name).insertOne({ database, name });
  const keys = ['مفتاح', 'Key', 'key', 'C:\\key'];
  for (const key of keys) await redis.set(key, `value of ${key}`);

  return {
    addresses: [mongoAddress, `redis://${redisSeed}`],
    mongoPrimary: async (): Promise<string> => (await mongo.db('admin').command({ hello: 1 }))['primary'],
    /** The lines of CLUSTER NODES. */
    async redisNodes(): Promise<readonly { readonly id: string; readonly isPrimary: boolean }[]> {
      const lines = String(await redis.cluster('NODES'))
        .trim()
        .split('\n');
      return lines.map((line) => ({ id: line.split(' ')[0]!, isPrimary: line.split(' ')[2]!.includes('master') }));
    },
    /** The hashes of the odd collections, and the values of the odd keys. */
    async content(): Promise<unknown> {
      const hashes = Object.keys(COLLECTIONS).map(
        async (name) => (await mongo.db(name).command({ dbHash: 1 }))['collections'],
      );
      return Promise.all([...hashes, ...keys.map((key) => redis.get(key))]);
    },
    async loseContent(): Promise<void> {
      for (const name of Object.keys(COLLECTIONS)) await mongo.db(name).dropDatabase();
      for (const key of keys) await redis.del(key);
    },
  };
}
