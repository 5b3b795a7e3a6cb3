// The diagnosis of Redis: each cause with the evidence that finds it, its effects and its cure. A cause stands above its effects.

import { DISK_GUIDE, OF_OUTAGE, OF_UNSAVED_WRITES, SLOWNESS_GUIDE, guideTo, reachServers } from '../common-rows.ts';
import type { DiagnosisTable, ProblemPatterns } from '../evidence.ts';
import { fragmentedMemory, largeClientBuffer, leakedConnections, slowCommands } from './client-causes.ts';
import {
  blockedBus,
  halfForgottenNodes,
  replacedPrimaries,
  slotMapsDiffer,
  strayKeys,
  unjoinedNodes,
  wrongAnnouncement,
} from './cluster-causes.ts';
import {
  alignSentinelOption,
  alignUser,
  forgetNode,
  freeConnections,
  makeReplicaFit,
  provideReplica,
  raiseMemory,
  reloadCertificate,
  repairFolder,
  restartNode,
  restartSentinel,
  restoreLogin,
  serveClientsAgain,
} from './cures.ts';
import {
  olderReplica,
  redisSplit,
  replicationCycle,
  replicationLogin,
  restartedEmpty,
  smallReplicaBuffer,
  wrongPrimaryAddress,
} from './replication-causes.ts';
import { followAgreedPrimary, replaceClusterPrimary, replaceLostPrimary } from './role-cures.ts';
import {
  deadSentinels,
  stalledFailover,
  unheardPrimary,
  unreachableQuorum,
  unreachableReplicas,
} from './sentinel-causes.ts';
import {
  jumpingClock,
  overloadedMachine,
  pathFromHere,
  pathToSentinel,
  pathToSource,
  pausedReplica,
  shownBy,
  slowLink,
} from '../suspects.ts';

const OF_REDIS_REPLICATION: ProblemPatterns = [
  'redis.link-down',
  'redis.lag',
  'redis.lag-at-least',
  'redis.full-copies',
  'redis.loading',
  'redis.no-healthy-replica',
  'redis.sentinel-no-successor',
];
const OF_LOST_PRIMARY: ProblemPatterns = [
  ...OF_REDIS_REPLICATION,
  'redis.cluster-fail',
  'redis.slots-unowned',
  'redis.slots-open',
  'redis.stray-primary',
  'redis.node-down',
  'redis.refuses-clients',
  'redis.sentinels-disagree',
  'redis.sentinel-unfit',
];
const OF_LOST_SENTINEL: ProblemPatterns = ['redis.sentinel-quorum', 'redis.sentinels-disagree'];
const OF_FAILED_SYNC: ProblemPatterns = [
  ...OF_REDIS_REPLICATION,
  'redis.replica-unfit',
  'redis.refuses-clients/NOREPLICAS',
  'redis.refuses-clients/MASTERDOWN',
];
const OF_FAILED_LOGIN: ProblemPatterns = [
  'redis.refused',
  'redis.refuses-clients/NOAUTH',
  'redis.refuses-clients/WRONGPASS',
  'redis.refuses-clients/NOPERM',
];
const OF_FULL_MEMORY: ProblemPatterns = [
  'redis.memory',
  'redis.evictions',
  'redis.refuses-clients/OOM',
  'redis.hit-ratio',
];
const SEEMS_DOWN: ProblemPatterns = [
  'redis.primary-down',
  'redis.primary-lost',
  'redis.node-down',
  'redis.node-suspected',
];

const configure = (setting: string) => guideTo('redis.configure', { setting, value: '' });

export const REDIS_ROWS: DiagnosisTable = {
  // The servers disagree about who they are.
  'redis.split': {
    find: redisSplit,
    anywhere: [...OF_LOST_SENTINEL, 'redis.stray-primary', 'redis.sentinel-no-successor'],
    runbooks: ['redis.set-primary'],
  },
  'redis.only-replicas': {
    find: replicationCycle,
    anywhere: [...OF_FAILED_SYNC, ...OF_OUTAGE, 'redis.refuses-clients/READONLY'],
    runbooks: ['redis.set-primary'],
  },
  'redis.nodes-unjoined': {
    find: unjoinedNodes,
    anywhere: ['redis.cluster-fail', 'redis.slots-unowned', 'redis.no-healthy-replica', 'redis.too-few-primaries'],
    runbooks: ['redis.command'],
  },
  'redis.wrong-announce': {
    find: wrongAnnouncement,
    refutes: SEEMS_DOWN,
    near: [
      ...OF_FAILED_SYNC,
      'redis.node-unreached',
      'redis.replicas-unknown',
      'redis.nodes-moved',
      'redis.unreachable',
    ],
    runbooks: ['redis.announce'],
  },
  'redis.nodes-moved': {
    anywhere: [...OF_LOST_PRIMARY, 'redis.primary-down', 'redis.replica-unfit', 'redis.node-suspected'],
    runbooks: ['redis.meet-nodes'],
  },
  'redis.primary-replaced': {
    find: replacedPrimaries,
    near: [...OF_LOST_PRIMARY, 'redis.primary-down'],
    runbooks: ['redis.failover', 'redis.give-up-shard'],
  },
  'redis.bus-blocked': {
    find: blockedBus,
    refutes: SEEMS_DOWN,
    near: [...OF_FAILED_SYNC, 'redis.cluster-fail', 'redis.epochs-differ', 'redis.refuses-clients/CLUSTERDOWN'],
    anywhere: ['redis.node-suspected'],
    runbooks: ['redis.announce'],
  },
  'redis.slot-maps-differ': {
    find: slotMapsDiffer,
    anywhere: ['redis.slots-unowned', 'redis.refuses-clients/CLUSTERDOWN'],
    runbooks: ['redis.repair-slots'],
  },
  'redis.stray-keys': { find: strayKeys, runbooks: ['redis.repair-slots'] },
  'redis.half-forgotten': { find: halfForgottenNodes, near: ['redis.node-down'], runbooks: ['redis.remove-node'] },
  'redis.restarted-empty': {
    find: restartedEmpty,
    anywhere: ['redis.hit-ratio', 'redis.full-copies'],
    runbooks: ['backup.restore'],
  },
  'redis.wrong-primary': {
    find: wrongPrimaryAddress,
    near: [...OF_FAILED_SYNC, 'redis.primary-lost'],
    runbooks: ['redis.set-primary'],
  },

  // The Sentinels cannot do their work.
  'redis.sentinels-shut-out': {
    find: unheardPrimary,
    anywhere: [...OF_FAILED_LOGIN, ...OF_LOST_SENTINEL, 'redis.sentinel-no-successor'],
    runbooks: ['redis.sentinel-login'],
  },
  'redis.quorum-too-high': {
    find: unreachableQuorum,
    anywhere: ['redis.sentinel-quorum', 'redis.primary-lost'],
    runbooks: ['redis.sentinel-set'],
  },
  'redis.sentinels-lost': {
    find: deadSentinels,
    anywhere: ['redis.sentinel-quorum', 'redis.sentinel-down', 'redis.primary-lost'],
    runbooks: ['redis.sentinel-failover', 'redis.sentinel-reset'],
  },
  'redis.replicas-unreachable': {
    find: unreachableReplicas,
    refutes: ['redis.node-down'],
    anywhere: ['redis.sentinel-no-successor', 'redis.primary-lost'],
    runbooks: ['redis.announce', 'redis.set-primary'],
  },
  'redis.failover-stalled': {
    find: stalledFailover,
    anywhere: ['redis.sentinel-no-successor', 'redis.primary-lost'],
    runbooks: ['redis.set-primary'],
  },

  // A replica cannot sync.
  'redis.replication-login': {
    find: replicationLogin,
    near: [...OF_FAILED_SYNC, ...OF_FAILED_LOGIN],
    runbooks: ['redis.node-password', 'redis.acl-user', 'backup.rescue'],
  },
  'redis.replica-too-old': {
    find: olderReplica,
    near: [...OF_FAILED_SYNC, 'redis.versions-differ'],
    runbooks: ['backup.rescue'],
  },
  'redis.sync-buffer': {
    find: smallReplicaBuffer,
    near: [...OF_FAILED_SYNC, 'redis.backlog'],
    runbooks: ['redis.configure', 'backup.rescue'],
  },

  // Clients use a server up.
  'redis.client-buffer': {
    find: largeClientBuffer,
    near: [...OF_FULL_MEMORY, 'redis.memory-soon'],
    runbooks: ['redis.disconnect-client'],
  },
  'redis.idle-clients': {
    find: leakedConnections,
    near: ['redis.clients', 'redis.rejected'],
    runbooks: ['redis.configure'],
  },
  'redis.slow-commands': { find: slowCommands, runbooks: ['redis.disconnect-client'] },
  'redis.fragmented': { find: fragmentedMemory, runbooks: ['redis.configure'] },

  // Servers are down. Those that were all away come back one by one.
  'redis.unreachable': {
    anywhere: [
      ...OF_LOST_PRIMARY,
      ...OF_LOST_SENTINEL,
      ...OF_OUTAGE,
      ...OF_UNSAVED_WRITES,
      'redis.primary-down',
      'redis.primary-lost',
      'redis.sentinel-down',
    ],
    cure: reachServers,
  },
  'redis.primary-down': {
    near: OF_LOST_PRIMARY,
    anywhere: [...OF_OUTAGE, ...OF_UNSAVED_WRITES],
    cure: replaceClusterPrimary,
    runbooks: ['redis.failover', 'redis.give-up-shard'],
  },
  'redis.primary-lost': {
    near: OF_LOST_PRIMARY,
    anywhere: [...OF_OUTAGE, ...OF_UNSAVED_WRITES],
    cure: replaceLostPrimary,
    runbooks: ['redis.set-primary'],
  },
  'redis.node-down': {
    near: [...OF_REDIS_REPLICATION, 'redis.primary-down', 'redis.refuses-clients/NOREPLICAS'],
    cure: restartNode,
    runbooks: ['redis.remove-node'],
  },
  'redis.node-without-address': { cure: forgetNode, runbooks: ['redis.remove-node'] },
  'redis.slots-unowned': { anywhere: [...OF_OUTAGE, 'redis.cluster-fail'], runbooks: ['redis.repair-slots'] },
  'redis.cluster-fail': { anywhere: [...OF_OUTAGE, 'redis.slots-unowned'], guide: guideTo('emergency.total-failure') },
  'redis.slots-open': { runbooks: ['redis.repair-slots'] },
  'redis.stray-primary': { cure: followAgreedPrimary, runbooks: ['redis.set-primary'] },
  'redis.sentinel-down': { anywhere: OF_LOST_SENTINEL, cure: restartSentinel, runbooks: ['redis.sentinel-reset'] },
  'redis.sentinel-unheard': { anywhere: OF_LOST_SENTINEL, suspects: [pathToSentinel] },
  'redis.sentinel-unfit': { anywhere: OF_LOST_SENTINEL, cure: followAgreedPrimary, runbooks: ['redis.set-primary'] },
  'redis.sentinel-tilt': { anywhere: OF_LOST_SENTINEL, suspects: [overloadedMachine, jumpingClock] },
  'redis.sentinel-settings': { cure: alignSentinelOption, runbooks: ['redis.sentinel-set'] },

  // A server is at a limit.
  'redis.certificate': {
    near: ['redis.certificate-expired'],
    cure: reloadCertificate,
    guide: configure('tls-cert-file'),
  },
  'redis.certificate-expired': { near: OF_REDIS_REPLICATION, anywhere: OF_OUTAGE },
  'redis.loading': { near: [...OF_REDIS_REPLICATION, 'redis.refuses-clients'] },
  'redis.save-failed': {
    near: ['redis.refuses-clients/MISCONF'],
    cure: repairFolder,
    guide: DISK_GUIDE,
    runbooks: ['redis.command'],
  },
  'redis.node-refuses': { near: [...OF_FAILED_LOGIN, 'redis.replicas-unknown'], cure: restoreLogin },
  'redis.user-differs': { anywhere: OF_FAILED_LOGIN, cure: alignUser, runbooks: ['redis.acl-user'] },
  'redis.refuses-clients': {
    near: ['redis.refused'],
    anywhere: OF_OUTAGE,
    cure: serveClientsAgain,
    runbooks: ['redis.configure', 'redis.command', 'redis.kill-script', 'redis.acl-user'],
  },
  'redis.memory': {
    near: ['redis.evictions', 'redis.refuses-clients/OOM'],
    cure: raiseMemory,
    guide: configure('maxmemory'),
  },
  'redis.memory-soon': { near: ['redis.memory', 'redis.refuses-clients/OOM'], guide: configure('maxmemory') },
  'redis.evictions': { cure: raiseMemory, guide: configure('maxmemory') },
  'redis.no-max-memory': { guide: configure('maxmemory') },
  'redis.clients': { near: ['redis.rejected'], cure: freeConnections, guide: configure('maxclients') },
  'redis.rejected': { cure: freeConnections, guide: configure('maxclients') },
  'redis.refused': {
    suspects: [shownBy('logs')],
    guide: guideTo('emergency.data-breach'),
  },

  // A shard could not bear a failure.
  'redis.replica-unfit': {
    near: OF_REDIS_REPLICATION,
    cure: makeReplicaFit,
    runbooks: ['redis.configure', 'redis.follow'],
  },
  'redis.link-down': { near: OF_REDIS_REPLICATION, suspects: [pathToSource], runbooks: ['backup.rescue'] },
  'redis.lag': {
    near: ['redis.no-healthy-replica', 'redis.full-copies'],
    suspects: [pausedReplica, shownBy('slowlog'), overloadedMachine, slowLink],
    guide: SLOWNESS_GUIDE,
  },
  'redis.lag-at-least': {
    near: ['redis.no-healthy-replica', 'redis.full-copies'],
    suspects: [pausedReplica, shownBy('slowlog'), overloadedMachine, slowLink],
    guide: SLOWNESS_GUIDE,
  },
  'redis.backlog': { near: ['redis.full-copies'], guide: configure('repl-backlog-size') },
  'redis.full-copies': { guide: configure('repl-backlog-size') },
  'redis.no-healthy-replica': { cure: provideReplica, runbooks: ['redis.add-node'] },
  'redis.shard-on-one-host': { guide: guideTo('redis.follow', { replica: '' }) },
  'redis.majority-on-one-host': { guide: guideTo('redis.failover', { replica: '' }) },

  // These explain no other problem.
  'redis.node-suspected': { suspects: [shownBy('slowlog'), overloadedMachine] },
  'redis.node-unreached': { suspects: [pathFromHere] },
  'redis.sentinel-unreached': { suspects: [pathFromHere] },
  'redis.sentinel-quorum': { suspects: [shownBy('sentinels')] },
  'redis.sentinel-no-successor': { suspects: [shownBy('sentinels')] },
  'redis.sentinels-disagree': { suspects: [shownBy('sentinels')] },
  'redis.hit-ratio': { suspects: [shownBy('cache-advice')] },
};
