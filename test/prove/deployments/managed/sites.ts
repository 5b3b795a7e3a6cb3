// Managed services, imitated by a proxy in front of real servers. None of the services themselves was tried, and no connection names one.

import type { RedisService } from '../../../fixtures/network/service-proxy.ts';
import type { Deployment, OtherRun, Plan, Site } from '../deployment.ts';
import { SHOP } from '../mongo/contents.ts';
import { SAMPLE } from '../redis-sites.ts';
import {
  ATLAS_FREE,
  AZURE_CACHE,
  AZURE_MANAGED_REDIS,
  DOCUMENTDB,
  ELASTICACHE,
  ELASTICACHE_SERVERLESS,
  killingReads,
  MEMORYDB,
  MEMORYSTORE,
  REDIS_CLOUD,
} from './services.ts';

const refused = (...runbooks: string[]): Plan[] =>
  runbooks.map((runbook) => ({ runbook, blocked: true, says: [/withheld/] }));

export const EDIT_KEY: OtherRun = {
  runbook: 'redis.edit-key',
  parameters: { key: 'hash', action: 'expire', ttl: '30d' },
};
export const INSERT_DOCUMENT: OtherRun = {
  runbook: 'mongo.insert-document',
  parameters: { namespace: 'shop.orders', document: '{ customer: 9 }' },
};
const NO_LEASE = /another machine is not locked out/;

/** `refuses`: runbooks, besides those that every service refuses. */
function redisService(name: string, service: RedisService, ...refuses: string[]): Deployment {
  const lease = service.withholds.some((each) => /^CLIENT( LIST)?$/.test(each))
    ? { foresees: [NO_LEASE] }
    : { neverSays: [NO_LEASE] };
  return {
    name: `managed: ${name}`,
    service,
    // Without the state of the replicas in INFO, nobody can tell whether one could take over.
    board: service.infoFields ? 'unknown' : 'healthy',
    asks: [
      { call: 'redis.keys', says: [/"scores"/] },
      { call: 'redis.key', input: { key: btoa('hash') }, says: [/"field"/] },
      { call: 'redis.clients' },
      { call: 'redis.slowLog' },
      { call: 'scorecard.read', neverSays: [/Its log says why/] },
    ],
    plans: [
      ...refused('redis.acl-user', 'redis.failover', 'redis.rebalance', 'redis.add-node', ...refuses),
      { runbook: 'backup.take', blocked: true, says: [/redisBy=scan/] },
    ],
    runs: [{ ...EDIT_KEY, ...lease }],
    backup: {
      parameters: { redisBy: 'scan' },
      foresees: service.infoFields ? [/does not report its memory/] : [],
      restore: lease,
    },
  };
}

const ON_MONGO_SERVICE = {
  // Without replSetGetStatus nobody can tell the lag.
  board: 'unknown',
  neverSays: [/lacks the privilege|total-failure|not responding/],
  asks: [
    { call: 'mongo.collections', says: [/shop\./] },
    { call: 'mongo.operations' },
    { call: 'scorecard.read', neverSays: [/Its log says why/] },
  ],
  runs: [INSERT_DOCUMENT],
} as const satisfies Partial<Deployment>;
const ADMINISTRATION = ['mongo.failover', 'mongo.add-member', 'mongo.resize-oplog', 'mongo.restart-members'];
const ATLAS_ADMIN = { roles: ['readWriteAnyDatabase', 'dbAdminAnyDatabase', 'clusterMonitor', 'backup'] };

export const MANAGED_SITES: readonly Site[] = [
  {
    servers: { kind: 'redis', alone: 1, steps: SAMPLE },
    deployments: [
      redisService('ElastiCache', ELASTICACHE, 'redis.configure'),
      { ...redisService('Memorystore for Redis', MEMORYSTORE, 'redis.configure'), inSample: true },
      redisService('Redis Cloud', REDIS_CLOUD),
      {
        name: 'managed: a host name alone refuses nothing',
        // The name stands for a server that nobody announces, so it is never looked up.
        connection: { addressMap: { 'shop.example.cache.amazonaws.com:6379': '127.0.0.1:1' } },
        board: 'healthy',
        runs: [{ runbook: 'redis.configure', parameters: { setting: 'slowlog-max-len', value: '200' } }],
      },
    ],
  },
  {
    servers: { kind: 'redis', steps: SAMPLE },
    deployments: [
      redisService('ElastiCache Serverless', ELASTICACHE_SERVERLESS, 'redis.configure', 'redis.delete-keys'),
      redisService('MemoryDB', MEMORYDB, 'redis.configure'),
      redisService('Azure Cache for Redis', AZURE_CACHE, 'redis.configure'),
      redisService('Azure Managed Redis', AZURE_MANAGED_REDIS),
    ],
  },
  {
    servers: { kind: 'mongo', withLogin: true, isSteady: true, steps: SHOP },
    deployments: [
      {
        ...ON_MONGO_SERVICE,
        name: 'managed: Atlas M10 and up',
        user: ATLAS_ADMIN,
        board: 'healthy',
        plans: ADMINISTRATION.map((runbook) => ({ runbook, blocked: true, says: [/may not run/] })),
        backup: 'whole',
      },
      {
        ...ON_MONGO_SERVICE,
        name: 'managed: Atlas Free and Flex',
        inSample: true,
        service: ATLAS_FREE,
        user: ATLAS_ADMIN,
        plans: refused(...ADMINISTRATION, 'mongo.change-user'),
        backup: { neverSays: [/not be consistent/], restore: {} },
      },
      {
        name: 'managed: reads are killed now and then',
        service: killingReads(),
        user: { roles: ['root'] },
        board: 'healthy',
        neverSays: [/total-failure|not responding/],
        backup: 'whole',
      },
      {
        ...ON_MONGO_SERVICE,
        name: 'managed: DocumentDB',
        service: DOCUMENTDB,
        user: { roles: ['root'] },
        plans: [
          ...refused(...ADMINISTRATION, 'mongo.compact'),
          { runbook: 'backup.oplog-slice', blocked: true, says: [/has no oplog/] },
        ],
        backup: { foresees: [/no snapshot reads/], restore: {} },
      },
    ],
  },
];
