// The rows in the order in which they are played, and the runbooks that need none.

import type { Cell } from './cell.ts';
import { faultsOf } from './faults.ts';
import * as mongoData from './mongo-data.ts';
import * as mongoRoles from './mongo-roles.ts';
import { MOVE_ROWS } from './move.ts';
import * as redisData from './redis-data.ts';
import * as redisRoles from './redis-roles.ts';
import * as slots from './redis-slots.ts';
import type { Row } from './row.ts';

const ofRedis = (row: Row): Row => ({ ...row, variant: 'redis' });

/** Those that can do the most harm come first. The place of a row also decides on which version it begins. */
export const ROWS: readonly Row[] = [
  ...[slots.moveSlots, slots.rebalance, redisRoles.failover, redisRoles.sentinelFailover, mongoRoles.failover],
  ...[mongoData.restore, redisRoles.restartNodes, mongoData.cutOver, mongoData.archive, slots.repairSlots],
  ...[mongoData.copy, ofRedis(redisData.restore), redisData.copy, mongoData.revert, ofRedis(redisData.revert)],
  ...[mongoData.reindex, mongoRoles.restartMembers, mongoData.cutBack, slots.giveUpShard, redisRoles.setPrimary],
  ...[redisRoles.addNode, redisRoles.removeNode, redisRoles.follow, mongoRoles.addMember, mongoRoles.removeMember],
  ...[mongoRoles.changeMember, mongoRoles.resyncMember, mongoRoles.forceReconfigure, redisData.renameKeys],
  ...[
    redisData.deleteKeys,
    redisData.expireKeys,
    mongoData.updateDocuments,
    mongoData.deleteDocuments,
    mongoData.importFile,
    slots.unheardSlots,
  ],
  ...MOVE_ROWS,
];

export const cellsOf = (seed: number): Cell[] =>
  ROWS.flatMap((row, place) =>
    faultsOf(row).map((fault) => ({
      name: `${row.runbook}${row.variant ? `:${row.variant}` : ''}/${fault.name}`,
      ...{ row, fault, turn: place + Math.abs(seed - 1) },
    })),
  );

const those = (reason: string, ids: string) =>
  ids
    .trim()
    .split(/\s+/)
    .map((id) => [id, reason] as const);

/** The runbooks that change something and have no row, each with the reason. */
export const WITHOUT_ROW: ReadonlyMap<string, string> = new Map([
  ...those(
    'It changes settings, users or connections, and neither roles, slots, members nor data.',
    `redis.configure redis.sentinel-monitor redis.sentinel-set redis.sentinel-reset redis.sentinel-login redis.announce
    redis.acl-user redis.node-password redis.replica-login redis.disconnect-client redis.kill-script redis.watch-misses
    mongo.resize-oplog mongo.renew-certificates mongo.set-validator mongo.create-user mongo.create-users mongo.change-user mongo.rotate-password
    mongo.kill-operation mongo.unblock mongo.profiler mongo.finish-upgrade applications.watch`,
  ),
  ...those(
    'It makes a deployment, or reconnects one, that serves no client yet.',
    'redis.create-cluster redis.meet-nodes mongo.initiate',
  ),
  ...those(
    'It sends one command, or changes one key or document, so it has no middle.',
    `redis.edit-key redis.command redis.pending-entries redis.consumer-group redis.consumer mongo.command mongo.aggregate
    mongo.edit-document mongo.insert-document mongo.create-collection mongo.rename-collection`,
  ),
  ...those(
    'No client can work on what it drops or brings back. The proof `hazards` interrupts those that take several commands.',
    'mongo.drop-collection mongo.drop-database mongo.undrop-database backup.release',
  ),
  ...those(
    'It writes keys with the writer of redis.copy-from, which repeats what a failover may have lost.',
    'redis.import',
  ),
  ...those('It writes with the steps of mongo.copy-from and redis.copy-from.', 'staging.refresh'),
  ...those('It fences and copies with the steps of move.start.', 'move.resync'),
  ...those('It changes keys with the steps of redis.expire-keys.', 'redis.invalidate-keys'),
  ...those(
    'It changes no document, and any change of roles is that of mongo.failover or mongo.restart-members.',
    `mongo.create-index mongo.roll-index mongo.drop-index mongo.compact mongo.validate mongo.require-login maintenance.weekly`,
  ),
  ...those('It writes only data of its own.', 'redis.benchmark mongo.measure-writes'),
  ...those(
    'It changes backup stores, and no server.',
    'backup.accept-size backup.accept-store backup.claim backup.retain backup.delete runs.discard-undo',
  ),
  ...those('It writes with the batches of backup.revert, or with the steps of the runbook that it calls.', 'runs.undo'),
  ...those(
    'It changes the kind of deployment and the clients’ settings with it. The proof `readiness` walks this road under load.',
    'road.replica-set road.grow-set road.cluster-mode road.grow-cluster road.spread-slots road.plain-redis',
  ),
  ...those(
    'It works on application servers or a CDN.',
    'road.add-apps road.switch-apps apps.deploy apps.drain apps.undrain apps.load apps.soak cdn.purge-nginx cdn.purge-cloudflare',
  ),
]);
