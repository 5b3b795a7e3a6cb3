// A cluster and a replica set, tiny or ten times the size of the lab, and what their servers have done for a piece of work.

import type { Db } from 'mongodb';
import { mongoOf, redisOf } from '../../fixtures/data/move.ts';
import { commandLineWith } from '../../fixtures/data/two-sides.ts';
import { STEADY_CLUSTER, type TestServers } from '../../fixtures/servers.ts';
import { openRedisClient } from '../../fixtures/workload/redis-client.ts';
import { scaled } from '../bench.ts';

export interface Shape {
  readonly families: number;
  readonly keysOfFamily: number;
  /** Of the keys `big:hash`, `big:list`, `big:zset` and `big:stream`. */
  readonly elements: number;
  readonly collections: number;
  readonly orders: number;
  readonly blobs: number;
  readonly blobBytes: number;
}

export const TINY: Shape = {
  families: 3,
  keysOfFamily: 20,
  elements: 20,
  collections: 2,
  orders: 50,
  blobs: 2,
  blobBytes: 2400,
};

/** MARSAD_BENCH_SHAPE chooses one. */
export const LARGE: Readonly<Record<string, Shape>> = {
  usual: {
    families: 296,
    keysOfFamily: scaled(4400),
    elements: scaled(300_000),
    collections: scaled(498),
    orders: scaled(1_000_000),
    blobs: scaled(100),
    blobBytes: 8_000_000,
  },
  flat: {
    families: 4,
    keysOfFamily: scaled(325_000),
    elements: scaled(1_000_000),
    collections: scaled(3000),
    orders: scaled(200_000),
    blobs: scaled(4000),
    blobBytes: 200_000,
  },
};

const range = (length: number): number[] => Array.from({ length }, (_, index) => index);
/** A name with a digit would count as an id. The first is `aart`. */
const familyName = (number: number): string =>
  `${'abcdefghijklmnopqrst'[number % 20]}${'aeiou'[Math.floor(number / 20) % 5]}${['rt', 'sk', 'mp'][Math.floor(number / 100)]}`;

const FILL = `for i = tonumber(ARGV[1]), tonumber(ARGV[2]) do
  local key = ARGV[3] .. ':' .. i .. ':' .. KEYS[1]
  if ARGV[4] == '0' then redis.call('HSET', key, 'a', i, 'b', 'value')
  elseif ARGV[4] == '1' then redis.call('SET', key, 'value ' .. i, 'EX', 86400)
  else redis.call('SET', key, 'value ' .. i) end
end`;
const ADD_ELEMENT = {
  hash: "'HSET', KEYS[1], 'field' .. i, i",
  list: "'RPUSH', KEYS[1], 'item' .. i",
  zset: "'ZADD', KEYS[1], i, 'member' .. i",
  stream: "'XADD', KEYS[1], '*', 'n', i",
};

async function fillRedis(ports: readonly number[], { families, keysOfFamily, elements }: Shape): Promise<void> {
  const client = openRedisClient({ ports });
  const run = (script: string, key: string, ...words: (string | number)[]) =>
    client.send(key, [['EVAL', script, 1, key, ...words]]);
  for (const family of range(families))
    for (let from = 0; from < keysOfFamily; from += 200)
      await run(
        FILL,
        `{${family}-${from}}`,
        from,
        Math.min(keysOfFamily, from + 200) - 1,
        familyName(family),
        family % 4,
      );
  for (const [type, command] of Object.entries(ADD_ELEMENT))
    for (let from = 0; from < elements; from += 5000)
      await run(`for i = ${from}, ${Math.min(elements, from + 5000) - 1} do redis.call(${command}) end`, `big:${type}`);
  await client.send('big:stream', [['XGROUP', 'CREATE', 'big:stream', 'workers', '0']]);
  client.close();
}

async function fillMongo(db: Db, { collections, orders, blobs, blobBytes }: Shape): Promise<void> {
  for (const number of range(collections)) await db.collection(`c${number}`).insertMany(range(10).map((v) => ({ v })));
  const order = {
    _id: '$n',
    user: { $mod: ['$n', 5003] },
    status: { $arrayElemAt: [['open', 'paid', 'sent'], { $mod: ['$n', 3] }] },
    total: { $mod: ['$n', 977] },
    at: { $toDate: { $add: [1.7e12, { $multiply: ['$n', 1000] }] } },
  };
  for (let from = 0; from < orders; from += 50_000) {
    const numbers = { $documents: [{ n: { $range: [from, Math.min(orders, from + 50_000)] } }] };
    await db
      .aggregate([numbers, { $unwind: '$n' }, { $project: order }, { $merge: { into: 'orders', whenMatched: 'fail' } }])
      .toArray();
  }
  await db.collection('orders').createIndex({ user: 1 });
  const events = range(Math.floor(blobBytes / 104)).map((n) => ({ n, kind: 'click', at: new Date(n * 1000) }));
  const all = db.collection<{ _id: number }>('blobs');
  await all.insertOne({ _id: 0, text: 'lorem ipsum '.repeat(blobBytes / 24), events });
  for (let _id = 1; _id < blobs; _id += 1)
    await all.aggregate([{ $match: { _id: 0 } }, { $set: { _id } }, { $merge: 'blobs' }]).toArray();
}

export interface ServerWork {
  readonly redisCommands: number;
  /** Of the slowest command. */
  readonly blockedMs: number;
  readonly mongoCommands: number;
  readonly examined: number;
}

export type Deployment = Awaited<ReturnType<typeof startDeployment>>;

export async function startDeployment(servers: TestServers, shape: Shape) {
  const [{ nodes }, set] = await Promise.all([
    servers.redisCluster(STEADY_CLUSTER),
    servers.mongoSet({ members: [{}] }),
  ]);
  const [mongo, clients] = [await set.connect(), nodes.map((node) => node.connect())];
  servers.lifetime.add(async () => (clients.forEach((client) => client.disconnect()), mongo.close()));
  await Promise.all([
    fillRedis(
      nodes.map(({ port }) => port),
      shape,
    ),
    fillMongo(mongo.db('shop'), shape),
  ]);
  const state = { MARSAD_PROFILE: 'shop', XDG_STATE_HOME: await servers.newFolder('state') };
  const { env } = await commandLineWith(servers, { shop: { redis: redisOf(nodes), mongo: mongoOf(set) } }, state);

  async function countMongo(): Promise<readonly [commands: number, examined: number]> {
    const { opcounters, metrics } = await mongo.db('admin').command({ serverStatus: 1 });
    return [opcounters.command + opcounters.query + opcounters.getmore, metrics.queryExecutor.scannedObjects];
  }

  /** The returned function tells what the servers have done since. */
  async function beginCounting(): Promise<() => Promise<ServerWork>> {
    await Promise.all(clients.flatMap((client) => [client.config('RESETSTAT'), client.slowlog('RESET')]));
    const before = await countMongo();
    return async () => {
      const [after, infos] = await Promise.all([
        countMongo(),
        Promise.all(clients.map((client) => client.info('commandstats'))),
      ]);
      const calls = [
        ...infos.join().matchAll(/cmdstat_(?!replconf|config\|resetstat|slowlog\|reset)\S+?:calls=(\d+)/g),
      ];
      const slow = (await Promise.all(clients.map((client) => client.slowlog('GET', 128)))).flat() as [
        number,
        number,
        number,
      ][];
      return {
        redisCommands: calls.reduce((sum, [, count]) => sum + Number(count), 0),
        blockedMs: Math.max(0, ...slow.map(([, , microseconds]) => Math.round(microseconds / 1000))),
        mongoCommands: after[0] - before[0] - 1,
        examined: after[1] - before[1],
      };
    };
  }

  const addresses = nodes.map(({ port }) => `127.0.0.1:${port}`);
  return { env, beginCounting, primary: addresses[1]!, replica: addresses[4]!, member: set.seeds[0]! };
}
