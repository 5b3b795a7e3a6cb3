// An application in a thread of its own: a request every three milliseconds, one in five of them an update. It does not wait for answers,
// so a stall counts for every request that it delays. Each message to it is answered with the latencies since the last one.

import { parentPort, workerData } from 'node:worker_threads';
import { MongoClient } from 'mongodb';
import { timed } from '../bench.ts';

const { uri, count } = workerData as { readonly uri: string; readonly count: number };
const orders = new MongoClient(uri, { w: 1, minPoolSize: 10 }).db('bench').collection<{ _id: number }>('orders');
const latencies: number[] = [];
parentPort!.on('message', () => parentPort!.postMessage(latencies.splice(0)));
let turn = 0;
setInterval(() => {
  const filter = { _id: ((turn += 1) * 7919) % count };
  const request = () => (turn % 5 === 0 ? orders.updateOne(filter, { $inc: { total: 1 } }) : orders.findOne(filter));
  void timed(request).then((ms) => latencies.push(ms));
}, 3);
