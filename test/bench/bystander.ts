// An application that reads from a primary every two milliseconds. It has a thread of its own, so that the engine's work is not in its
// figures. Each message to it is answered with the latencies since the last one.

import { setTimeout as delay } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import { Cluster } from 'ioredis';
import { MongoClient } from 'mongodb';
import { timed } from './bench.ts';

const { uri, count } = workerData as { readonly uri: string; readonly count: number };
const redis = uri.startsWith('redis') ? new Cluster([uri]) : null;
const orders = redis ? null : new MongoClient(uri).db('bench').collection<{ _id: number }>('orders');
const latencies: number[] = [];
parentPort!.on('message', () => parentPort!.postMessage(latencies.splice(0)));
for (let turn = 0; ; turn += 1) {
  const n = (turn * 7919) % count;
  latencies.push(
    await timed(() => redis?.get(`cart:{${Math.floor(n / 500)}}:${n % 500}`) ?? orders!.findOne({ _id: n })),
  );
  await delay(2);
}
