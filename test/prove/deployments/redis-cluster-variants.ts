// Redis Clusters with other settings, versions and numbers of replicas than the usual six nodes.

import type { Site } from './deployment.ts';
import { AUTOMATIC_FAILOVER, DOWN, naming } from './shown.ts';
import { SAMPLE } from './redis-sites.ts';

export const REDIS_CLUSTER_VARIANTS: readonly Site[] = [
  {
    servers: { kind: 'redis', settings: { 'cluster-replica-no-failover': 'yes' }, steps: SAMPLE },
    deployments: [
      {
        // Nobody read the primary before it died, so the loss has no figure. The plan must not say that there is none.
        name: 'a primary died while its replica was cut off, before any console was open',
        steps: [
          '4: CONFIG SET masterauth wrong',
          '4: CLIENT KILL TYPE master',
          '4 until master_link_status:down',
          'kill 1',
          '2 until cluster_state:fail',
        ],
        board: 'critical',
        shows: [naming('redis.primary-down', /{port 1}/)],
        neverShows: ['problem.redis.primary-down.cause.stale'],
        plans: [
          {
            runbook: 'redis.failover',
            parameters: { replica: '{id 4}', mode: 'force' },
            blocked: false,
            says: [/missing any writes since then/],
            neverSays: [/Replication lag is low/],
          },
        ],
      },
    ],
  },
  {
    servers: { kind: 'redis', alone: 1, settings: { 'cluster-enabled': 'yes' } },
    deployments: [
      {
        name: 'an empty server that nobody has made a cluster of',
        board: 'critical',
        shows: ['redis.no-cluster'],
        says: [/→ redis\.create-cluster/],
        neverShows: ['redis.slots-unowned', 'redis.cluster-fail', 'redis.slots-open'],
        plans: [{ runbook: 'redis.repair-slots', blocked: true, says: [/not in a cluster yet/] }],
      },
    ],
  },
  {
    // It has more replicas than are asked at a time.
    servers: { kind: 'redis', replicas: 7, steps: SAMPLE },
    deployments: [
      {
        name: 'a cluster of 24 nodes',
        board: 'healthy',
        asks: [{ call: 'redis.clients', says: [/"nodes": 24/, /"unread": \[\]/] }],
      },
      {
        name: 'a cluster of 24 nodes in which one replica hangs',
        steps: ['pause 24', '1 until slave,fail '],
        board: 'attention',
        shows: [naming(DOWN, /{port 24}/)],
        neverShows: [
          naming(DOWN, /{port 23}/),
          'redis.no-healthy-replica',
          'redis.lag',
          'redis.lag-at-least',
          'redis.link-down',
        ],
        asks: [{ call: 'redis.clients', says: [/"address"/, /"unread": \[\s*\{\s*"server": "[^"]*{port 24}"/] }],
      },
      {
        name: 'a cluster of 24 nodes in which nobody answers',
        steps: [`pause ${Array.from({ length: 24 }, (_, index) => index + 1).join(' ')}`],
        board: 'unreadable',
        shows: ['redis.unreachable'],
        asks: [{ call: 'redis.slowLog', neverSays: [/"tookMs"/] }],
      },
    ],
  },
  {
    servers: { kind: 'redis', version: 'redis-6.2', steps: SAMPLE },
    deployments: [{ name: 'a cluster of Redis 6.2', board: 'healthy', backup: 'whole' }],
  },
  {
    servers: {
      kind: 'redis',
      versions: ['redis-6.2', 'redis-6.2', 'redis-6.2', null, null, null],
      steps: SAMPLE,
    },
    normally: 'attention',
    deployments: [
      {
        name: 'a cluster in the middle of an upgrade from 6.2 to 7.0',
        board: 'attention',
        shows: ['redis.versions-differ'],
        backup: 'whole',
      },
    ],
  },
  {
    servers: { kind: 'redis', version: 'redis-7.4', steps: SAMPLE },
    deployments: [{ name: 'a cluster of Redis 7.4', board: 'healthy', backup: 'whole' }],
  },
  {
    servers: { kind: 'redis', version: 'valkey-9.1', steps: SAMPLE },
    deployments: [{ name: 'a cluster of Valkey 9.1', board: 'healthy', backup: 'whole' }],
  },
  {
    servers: { kind: 'redis', replicas: 0, steps: SAMPLE },
    normally: 'attention',
    deployments: [
      {
        name: 'a cluster without replicas',
        board: 'attention',
        shows: ['redis.no-healthy-replica'],
        backup: 'whole',
      },
      {
        name: 'ports that are translated on the way, and told to the console',
        met: 'redis/RedisInsight#2735',
        steps: ['2: CONFIG SET cluster-announce-port 1002', '1 until :1002@'],
        undo: ['2: CONFIG SET cluster-announce-port 0', '1 until :{port 2}@'],
        seeds: [1],
        connection: { addressMap: { '127.0.0.1:1002': '127.0.0.1:{port 2}' } },
        board: 'attention',
      },
      {
        name: 'ports that are translated on the way, and the console does not know',
        met: 'redis/RedisInsight#2735',
        steps: ['2: CONFIG SET cluster-announce-port 1002', '1 until :1002@'],
        undo: ['2: CONFIG SET cluster-announce-port 0', '1 until :{port 2}@'],
        seeds: [1],
        board: 'attention',
        says: [/1002/, /addressMap|address/],
        neverShows: [...AUTOMATIC_FAILOVER, 'redis.node-down', 'redis.primary-down'],
      },
      {
        name: 'a cluster without replicas that lost a primary',
        steps: ['kill 3', '1 until cluster_state:fail'],
        board: 'critical',
        shows: [naming('redis.primary-down', /{port 3}/), 'problem.redis.primary-down.cause.no-replica'],
        neverShows: ['redis.slots-unowned', ...AUTOMATIC_FAILOVER, 'problem.redis.primary-down.cause.stale'],
      },
    ],
  },
  {
    servers: { kind: 'redis', withTls: true, steps: SAMPLE },
    deployments: [{ name: 'a cluster that speaks TLS only', board: 'healthy', backup: 'whole' }],
  },
];
