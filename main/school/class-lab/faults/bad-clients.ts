// Clients that misbehave. They live in the supervisor. One that a trainee disconnects does not come back: that stands for stopping its program.

import { setTimeout as delay } from 'node:timers/promises';
import type { Document, MongoClient } from 'mongodb';
import { SAMPLE_DATABASE } from '../../../lab/sample/sample-shape.ts';
import { withLabMongoClient, withLabRedisClient } from '../servers/roles.ts';
import { retryUntilServersReady, type ServerFaultInjector, type FaultInjectionContext } from './fault.ts';
import { faultWords } from './fault-words.ts';
import {
  setRedisConfigWithUndo,
  redisClientForFault,
  readRedisInfoField,
  findHashTagForNode,
  removeKeys,
} from './redis-tools.ts';

const READER = 'banner-widget';
const REPORT = 'nightly-report';
const LEAKER = 'leaky-worker';

/** Works until the fault ends or the work fails. Returns whether that has happened. */
function keepDoing({ lifetime }: FaultInjectionContext, pauseMs: number, work: () => Promise<unknown>): () => boolean {
  let isOver = false;
  const loop = async (): Promise<void> => {
    while (!lifetime.ended) {
      await work();
      await delay(pauseMs);
    }
  };
  const end = (): void => void (isOver = true);
  loop().then(end, end); // being disconnected is the repair, and no trouble
  return () => isOver;
}

const BANNER_BYTES = 4000;
const READS = 150;
const READ_EVERY_MS = 50;

export const injectHotKey: ServerFaultInjector = async (context, server) => {
  const redis = redisClientForFault(context, server);
  const key = `banner:${await findHashTagForNode(redis, server, 4000)}`;
  context.onUndo(() => removeKeys(context.platform, [key]));
  await redis.set(key, '.'.repeat(BANNER_BYTES));
  await redis.call('CLIENT', 'SETNAME', READER);
  const read = () => Promise.all(Array.from({ length: READS }, () => redis.getBuffer(key)));
  const isOver = keepDoing(context, READ_EVERY_MS, read);
  return { words: faultWords('hot-key.done', { name: server.name, key, client: READER }), isOver };
};

export const injectSlowQuery: ServerFaultInjector = (context, server) =>
  (server.kind === 'redis' ? slowScript : slowPipeline)(context, server);

const SCRIPT = "for _ = 1, ARGV[1] do redis.call('KEYS', '*report*') end";
const BLOCK_MS = 200;
const BREATH_MS = 50;

const slowScript: ServerFaultInjector = async (context, server) => {
  const redis = redisClientForFault(context, server);
  await redis.call('CLIENT', 'SETNAME', REPORT);
  let rounds = 100;
  const isOver = keepDoing(context, BREATH_MS, async () => {
    const begunMs = performance.now();
    await redis.call('EVAL_RO', SCRIPT, 0, rounds);
    // As long on every machine, and never so long that the others take the node for dead.
    rounds = Math.ceil(rounds * Math.min(2, BLOCK_MS / (performance.now() - begunMs)));
  });
  return { words: faultWords('slow-query.redis', { name: server.name, client: REPORT }), isOver };
};

/** For each day of a year and each order it reads all orders: no index serves a comparison of computed values. */
const PIPELINE: Document[] = [
  { $project: { customerId: 1, day: { $range: [0, 365] } } },
  { $unwind: '$day' },
  {
    $lookup: {
      from: 'orders',
      as: 'others',
      let: { customer: '$customerId' },
      pipeline: [
        { $match: { $expr: { $eq: [{ $toUpper: '$customerId' }, { $toUpper: '$$customer' }] } } },
        { $project: { _id: 1 } },
      ],
    },
  },
  { $group: { _id: '$day', orders: { $sum: { $size: '$others' } } } },
];

const slowPipeline: ServerFaultInjector = async (context, server) => {
  const { platform, lifetime, onUndo } = context;
  const client = await platform.mongo(server.name);
  lifetime.add(() => client.close());
  // The server goes on with an operation whose client has left.
  onUndo(async () => {
    await server.start();
    await withLabMongoClient(platform, server, (admin) =>
      retryUntilServersReady(async () => {
        const running = await reportsOn(admin);
        for (const op of running) await admin.db('admin').command({ killOp: 1, op });
        return running.length === 0;
      }),
    );
  });
  const orders = client.db(SAMPLE_DATABASE).collection('orders');
  const isOver = keepDoing(context, BREATH_MS, () => orders.aggregate(PIPELINE, { comment: REPORT }).toArray());
  await retryUntilServersReady(async () => (await reportsOn(client)).length > 0);
  return { words: faultWords('slow-query.mongo', { name: server.name, comment: REPORT }), isOver };
};

async function reportsOn(client: MongoClient): Promise<readonly number[]> {
  const asked = [{ $currentOp: { allUsers: true } }, { $match: { 'command.comment': REPORT } }];
  const operations = await client.db('admin').aggregate<{ opid: number }>(asked).toArray();
  return operations.map(({ opid }) => opid);
}

const CONNECTIONS = 600;
const AT_ONCE = 50;
/** So that the trainee can still get in. */
const SPARE = 25;

export const injectConnectionFlood: ServerFaultInjector = async (context, server) => {
  for (let opened = 0; opened < CONNECTIONS; opened += AT_ONCE) {
    await Promise.all(
      Array.from({ length: AT_ONCE }, () => redisClientForFault(context, server).call('CLIENT', 'SETNAME', LEAKER)),
    );
  }
  const counts = await withLabRedisClient(context.platform, server, (redis) =>
    Promise.all(
      ['connected_clients', 'connected_slaves', 'cluster_connections'].map((name) => readRedisInfoField(redis, name)),
    ),
  );
  const limit = counts.reduce((sum, count) => sum + Number(count ?? 0), SPARE);
  await setRedisConfigWithUndo(context, server, { maxclients: String(limit) });
  const values = { name: server.name, client: LEAKER, connections: CONNECTIONS, limit };
  return { words: faultWords('connection-flood.done', values) };
};
