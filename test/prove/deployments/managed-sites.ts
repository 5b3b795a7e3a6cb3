// Managed services, imitated by their documented limits on real servers. None of the services themselves was tried. The name under which Marsad
// knows a service stands in the address map, for a server that nobody announces: it is never looked up or connected to.

import type { Plan, Site, Step } from './deployment.ts';
import { SHOP } from './mongo/contents.ts';
import { SAMPLE } from './redis-sites.ts';

const named = (host: string) => ({ addressMap: { [host]: '127.0.0.1:1' } });
const without = (commands: string) =>
  Object.fromEntries(commands.split(' ').map((name) => [`rename-command ${name}`, '""']));
const refused = (says: RegExp, ...runbooks: string[]): Plan[] =>
  runbooks.map((runbook) => ({ runbook, blocked: true, says: [says] }));

/** DEBUG is restricted too, but the proof needs it to compare the data. */
const RESTRICTED = 'BGREWRITEAOF BGSAVE CONFIG MIGRATE PSYNC REPLICAOF SAVE SLAVEOF SYNC';
/** DocumentDB answers what it does not have with this code. */
const unsupported = (mode: string): Step => [
  'admin',
  {
    configureFailPoint: 'failCommand',
    mode,
    data: {
      appName: 'marsad',
      errorCode: 303,
      failCommands: ['replSetGetConfig', 'getDiagnosticData', 'getLog', 'getCmdLineOpts'],
    },
  },
];

export const MANAGED_SITES: readonly Site[] = [
  {
    servers: { kind: 'redis', alone: 1, steps: SAMPLE, settings: without(RESTRICTED) },
    deployments: [
      {
        name: 'managed: the restricted commands of ElastiCache',
        connection: named('shop.example.cache.amazonaws.com:6379'),
        board: 'healthy',
        asks: [
          { call: 'redis.clients' },
          { call: 'redis.slowLog' },
          { call: 'scorecard.read', neverSays: [/Its log says why/] },
        ],
        plans: refused(/ElastiCache/, 'redis.configure', 'redis.acl-user', 'redis.failover', 'redis.rebalance'),
        backup: { parameters: { redisBy: 'scan' } },
      },
      {
        name: 'managed: a service behind a name of its own',
        board: 'healthy',
        plans: refused(/removed or renamed/, 'redis.configure'),
      },
    ],
  },
  {
    servers: { kind: 'redis', alone: 1, steps: SAMPLE, settings: without(`${RESTRICTED} ACL REPLCONF`) },
    deployments: [
      {
        name: 'managed: the commands that Azure Cache for Redis disables',
        connection: named('shop.redis.cache.windows.net:6380'),
        board: 'healthy',
        asks: [{ call: 'redis.clients' }, { call: 'scorecard.read', neverSays: [/Its log says why/] }],
        plans: refused(/Azure/, 'redis.configure', 'redis.acl-user', 'redis.move-slots'),
        backup: { parameters: { redisBy: 'scan' } },
      },
    ],
  },
  {
    servers: { kind: 'mongo', withLogin: true, steps: SHOP },
    deployments: [
      {
        name: 'managed: the roles of an administrator on Atlas',
        user: { roles: ['readWriteAnyDatabase', 'dbAdminAnyDatabase', 'clusterMonitor', 'backup'] },
        connection: named('shop-shard-00-00.example.mongodb.net:27017'),
        board: 'healthy',
        asks: [{ call: 'mongo.collections', says: [/shop\./] }, { call: 'mongo.operations' }],
        plans: refused(/Atlas/, 'mongo.failover', 'mongo.add-member', 'mongo.change-user', 'mongo.resize-oplog'),
        backup: {},
      },
    ],
  },
  {
    servers: { kind: 'mongo', withLogin: true, steps: SHOP, arguments: ['--setParameter', 'enableTestCommands=1'] },
    deployments: [
      {
        name: 'managed: the commands that DocumentDB does not support',
        user: { roles: ['root'] },
        steps: [unsupported('alwaysOn')],
        undo: [unsupported('off')],
        connection: named('shop.example.eu-west-1.docdb.amazonaws.com:27017'),
        board: 'healthy',
        asks: [{ call: 'mongo.collections', says: [/shop\./] }],
        plans: refused(/DocumentDB/, 'mongo.failover', 'mongo.add-member'),
      },
    ],
  },
];
