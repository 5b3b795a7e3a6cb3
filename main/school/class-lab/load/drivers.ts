// Connections as a careful application opens them: through the relays, so that faults of the network hit them, and following a failover.

import { readFileSync } from 'node:fs';
import { Cluster, Redis } from 'ioredis';
import { MongoClient } from 'mongodb';
import type { LabPlatform } from '../platform.ts';
import { isSingleMachineLab, LAB_SENTINEL_MASTER_NAME } from '../shapes.ts';
import { LOAD_REQUEST_TIMEOUT_MS } from './clients.ts';

const NAME = 'class-clients';
const RETRY_MS = 200;

export function openLabRedisClient(platform: LabPlatform): Redis | Cluster {
  const { shape, profile, secrets, tls } = platform;
  const at = (kind: 'redis' | 'sentinel') => platform.servers(kind).map(({ port }) => ({ host: '127.0.0.1', port }));
  const username = profile.redis?.username;
  const options = {
    connectionName: NAME,
    socketTimeout: 5000, // a paused server never closes its connections
    ...(username !== undefined && { username }),
    ...(secrets.redisPassword !== undefined && { password: secrets.redisPassword }),
    ...(tls !== null && { tls: { ca: readFileSync(tls.caFile) } }),
  };
  const client =
    shape.redis?.mode === 'cluster' || (isSingleMachineLab(shape) && profile.redis!.seeds.length > 1)
      ? new Cluster(at('redis').slice(0, 6), {
          redisOptions: options,
          clusterRetryStrategy: () => RETRY_MS,
          retryDelayOnFailover: RETRY_MS,
          retryDelayOnClusterDown: RETRY_MS,
        })
      : new Redis({
          ...options,
          ...(shape.redis?.mode === 'sentinel'
            ? {
                sentinels: at('sentinel'),
                name: LAB_SENTINEL_MASTER_NAME,
                failoverDetector: true,
                sentinelCommandTimeout: 2000,
              }
            : at('redis')[0]),
          retryStrategy: () => RETRY_MS,
          sentinelRetryStrategy: () => RETRY_MS,
          maxRetriesPerRequest: LOAD_REQUEST_TIMEOUT_MS / RETRY_MS,
          // A primary that has become a replica: ask the Sentinels anew, and send the command again.
          reconnectOnError: ({ message }) => (/^(?:READONLY|UNBLOCKED)/.test(message) ? 2 : false),
        });
  client.on('error', () => undefined); // each request that suffers from it is counted
  platform.lifetime.add(() => client.disconnect());
  return client;
}

export function openLabMongoClient(platform: LabPlatform): MongoClient {
  const { profile, secrets, tls } = platform;
  const { username, authSource = 'admin', seeds: members = [], replicaSet } = profile.mongo ?? {};
  const client = new MongoClient(`mongodb://${members.join(',')}/`, {
    ...(replicaSet !== undefined && { replicaSet }),
    appName: NAME,
    maxPoolSize: 20,
    heartbeatFrequencyMS: 2000,
    connectTimeoutMS: 5000,
    ...(username !== undefined && { auth: { username, password: secrets.mongoPassword ?? '' }, authSource }),
    ...(tls !== null && { tls: true, tlsCAFile: tls.caFile }),
  });
  // Not awaited: it would wait for servers that a fault has paused.
  platform.lifetime.add(() => void client.close().catch(platform.report));
  return client;
}
