// Which runbooks this proof interrupts, and where the others are tested instead.

import type { RunbookInfo } from '../../../shared/model/run.ts';

/** They change the cluster itself, which the other runbooks here need whole. Tests of their own cut them, and compare what is left. */
const CUT_ELSEWHERE: ReadonlySet<string> = new Set([
  ...['redis.move-slots', 'redis.rebalance', 'redis.repair-slots'], // test/prove/slots.ts, test/integration/redis/redis-repair-slots.full.test.ts
  ...['redis.create-cluster', 'redis.add-node', 'redis.remove-node', 'redis.give-up-shard'], // test/integration/redis/redis-nodes.full.test.ts
  ...['redis.follow', 'redis.restart-nodes', 'redis.configure'], // the same
  ...['redis.acl-user', 'redis.node-password'], // test/integration/redis/redis-acl.full.test.ts
  ...['redis.sentinel-failover', 'redis.sentinel-monitor', 'redis.sentinel-set', 'redis.sentinel-reset'], // test/integration/redis/redis-sentinel.full.test.ts
  ...['mongo.initiate', 'mongo.force-reconfigure', 'mongo.resize-oplog', 'mongo.set-validator'], // one command that a server does whole or not at all
  ...['mongo.restart-members', 'mongo.resync-member', 'mongo.roll-index', 'mongo.renew-certificates'], // a person does the work
  ...['apps.drain', 'apps.undrain', 'apps.deploy'], // they need nginx and the shop: test/prove/school/apps.ts
  ...['cdn.purge-nginx', 'cdn.purge-cloudflare'], // they need caches: test/prove/web/edge.ts
  ...['road.add-apps', 'road.replica-set', 'road.cluster-mode', 'road.plain-redis', 'road.switch-apps'], // they begin on one machine: test/prove/readiness/road.ts
  ...['road.grow-set', 'road.grow-cluster', 'road.spread-slots'], // the steps of mongo.add-member, redis.add-node and redis.rebalance
  ...[
    'redis.kill-script',
    'redis.meet-nodes',
    'redis.announce',
    'redis.sentinel-login',
    'redis.replica-login',
    'redis.set-primary',
    'mongo.unblock',
  ], // they need a sick server, and their commands may be sent twice
  'backup.copy-missed', // the step of backup.copy, once for each backup
  'backup.accept-store', // it writes two small files, and may do so twice
  'backup.claim', // the same
  'backup.rescue', // it only reads, and begins an unfinished copy again
  'backup.prove-replay', // it needs two backups with slices between them, and only reads the stores until its one verdict
  'backup.revert', // it needs saved writes and a mistake: test/prove/revert kills its console
  ...['apps.load', 'apps.soak', 'redis.benchmark'], // the load ends with its console, and leaves nothing that lasts
  'mongo.finish-upgrade', // it needs upgraded members, and its one command may be sent twice
  'redis.command', // nobody can tell whether an unknown command has run: the run stops, and says so
]);

/** Every point of these starts servers, which a sample has no time for. */
const ONLY_IN_WHOLE: ReadonlySet<string> = new Set(['mongo.add-member', 'mongo.remove-member', 'mongo.require-login']);

export function isCutHere({ id }: RunbookInfo, isWhole: boolean): boolean {
  return !CUT_ELSEWHERE.has(id) && (isWhole || !ONLY_IN_WHOLE.has(id));
}
