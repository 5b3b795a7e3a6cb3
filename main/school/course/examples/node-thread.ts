// The thread of an example of application code. A driver is loaded only where the code names it.

import { setTimeout as sleep } from 'node:timers/promises';
import { format } from 'node:util';
import { constants, runInThisContext } from 'node:vm';
import { parentPort, workerData } from 'node:worker_threads';
import type { LabTopologyName } from '../../../../shared/model/school/class-lab.ts';
import type { ServerAddresses } from '../../../../shared/model/school/lesson.ts';
import { SAMPLE_DATABASE } from '../../../lab/sample/sample-shape.ts';
import { labServerNames, LAB_REPLICA_SET_NAME, CLASS_LAB_TOPOLOGIES } from '../../class-lab/shapes.ts';

export interface JsExampleWorkerData {
  readonly code: string;
  readonly shape: LabTopologyName;
  readonly addresses: ServerAddresses;
}

const { code, shape, addresses } = workerData as JsExampleWorkerData;
const seeds = (kind: 'redis' | 'mongod') =>
  labServerNames(CLASS_LAB_TOPOLOGIES[shape], kind).map((name) => addresses[name]!);
const print = (...values: readonly unknown[]): void => void parentPort!.postMessage(format(...values));

Object.assign(console, { log: print, error: print, warn: print });
Object.assign(globalThis, { sleep });
if (/\bredis\b/.test(code)) {
  const { Cluster, Redis } = await import('ioredis');
  const isCluster = CLASS_LAB_TOPOLOGIES[shape].redis?.mode === 'cluster';
  const redis = isCluster ? new Cluster(seeds('redis').slice(0, 6)) : new Redis(seeds('redis')[0]!);
  await redis.ping(); // so that an example which measures time does not measure the connection
  Object.assign(globalThis, { redis });
}
if (/\b(?:db|client)\./.test(code)) {
  const { MongoClient } = await import('mongodb');
  const client = await MongoClient.connect(
    `mongodb://${seeds('mongod').join(',')}/?replicaSet=${LAB_REPLICA_SET_NAME}`,
  );
  Object.assign(globalThis, { client, db: client.db(SAMPLE_DATABASE) });
}
await runInThisContext(`(async () => {${code}\n})()`, {
  importModuleDynamically: constants.USE_MAIN_CONTEXT_DEFAULT_LOADER,
});
parentPort!.postMessage(null);
