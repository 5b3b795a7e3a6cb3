// The diagnosis of MongoDB: each cause with the evidence that finds it, its effects and its cure. A cause stands above its effects.

import { DISK_GUIDE, OF_OUTAGE, OF_UNSAVED_WRITES, SLOWNESS_GUIDE, guideTo, reachServers } from '../common-rows.ts';
import type { DiagnosisTable, ProblemPatterns } from '../evidence.ts';
import {
  allowWrites,
  growOplog,
  lowerWriteConcern,
  regainMajority,
  removeVotes,
  restartMember,
  stopConnectionLeak,
  unblockMember,
} from './cures.ts';
import {
  isolatedMember,
  maintenanceMode,
  mongoSplit,
  movedMembers,
  noCandidate,
  rolledBackWrites,
  slowOplogFetch,
  staleMember,
  wrongSetName,
} from './set-causes.ts';
import { blockingOperation, collectionScans, waitingIndexBuild } from './work-causes.ts';
import { longOperation, otherFilesOnDisk, overloadedMachine, pathFromHere, shownBy, slowLink } from '../suspects.ts';
import { AS_ITS_EFFECTS, notify, page } from '../alert-policy.ts';

const OF_LOST_MAJORITY: ProblemPatterns = [
  'mongo.no-primary',
  'mongo.majority-writes',
  'mongo.write-concern',
  'mongo.wtimeouts',
];
const OF_LOST_MEMBER: ProblemPatterns = [
  ...OF_LOST_MAJORITY,
  'mongo.no-spare-voter',
  'mongo.no-standby',
  'mongo.flow-control',
];
const OF_SLOW_MEMBER: ProblemPatterns = ['mongo.lag', 'mongo.queue', 'mongo.connections', 'mongo.connections-refused'];
const OF_IDLE_MEMBER: ProblemPatterns = ['mongo.member-state', 'mongo.lag', 'mongo.outrun'];
const SEEMS_DOWN: ProblemPatterns = ['mongo.member-down', 'mongo.member-silent', 'mongo.member-cut-off'];

const FAILOVER_GUIDE = guideTo('issue.mongo-failover');
const LOAD_GUIDE = guideTo('issue.high-cpu');
const RENEWAL = guideTo('mongo.renew-certificates');
const RESIZE = guideTo('mongo.resize-oplog', { sizeMb: '' });

export const MONGO_ROWS = {
  // The members disagree about who they are.
  'mongo.split': {
    priority: 'outage',
    alert: page(30),
    find: mongoSplit,
    runbooks: ['backup.rescue'],
    anywhere: [...OF_LOST_MEMBER, 'mongo.member-state'],
  },
  // Empty servers: nobody uses them yet.
  'mongo.not-initiated': { priority: 'outage', alert: notify(5), runbooks: ['mongo.initiate'] },
  'mongo.wrong-replset': {
    priority: 'risk',
    ...AS_ITS_EFFECTS,
    find: wrongSetName,
    runbooks: ['mongo.resync-member', 'backup.rescue'],
    refutes: SEEMS_DOWN,
    near: [...OF_IDLE_MEMBER, 'mongo.unreachable'],
    anywhere: OF_LOST_MEMBER,
  },
  'mongo.members-moved': {
    priority: 'outage',
    ...AS_ITS_EFFECTS,
    find: movedMembers,
    anywhere: [...OF_LOST_MEMBER, ...SEEMS_DOWN, 'mongo.unreachable'],
    runbooks: ['mongo.force-reconfigure'],
  },
  'mongo.member-isolated': {
    priority: 'risk',
    ...AS_ITS_EFFECTS,
    find: isolatedMember,
    refutes: SEEMS_DOWN,
    near: OF_IDLE_MEMBER,
    anywhere: [...OF_LOST_MEMBER, 'mongo.sign-ins', 'mongo.priority'],
  },
  'mongo.no-candidate': {
    priority: 'outage',
    alert: page(30),
    find: noCandidate,
    anywhere: OF_LOST_MAJORITY,
    runbooks: ['mongo.force-reconfigure', 'mongo.unblock'],
  },

  // A member does not replicate.
  'mongo.too-stale': {
    priority: 'risk',
    ...AS_ITS_EFFECTS,
    find: staleMember,
    near: OF_IDLE_MEMBER,
    anywhere: OF_LOST_MEMBER,
    runbooks: ['mongo.resync-member'],
  },
  'mongo.slow-fetch': {
    priority: 'risk',
    ...AS_ITS_EFFECTS,
    find: slowOplogFetch,
    near: ['mongo.lag'],
    anywhere: [
      'mongo.majority-writes',
      'mongo.write-concern',
      'mongo.wtimeouts',
      'mongo.no-standby',
      'mongo.flow-control',
    ],
  },
  'mongo.maintenance': {
    priority: 'risk',
    alert: notify(5),
    find: maintenanceMode,
    near: ['mongo.member-state'],
    anywhere: ['mongo.no-standby', 'mongo.no-primary'],
    runbooks: ['mongo.unblock'],
  },
  'mongo.rolled-back': { priority: 'harm', alert: notify(5), find: rolledBackWrites },
  // A secondary is locked for every snapshot of its disk.
  'mongo.fsync-locked': {
    priority: 'outage',
    alert: notify(30),
    graveAlert: page(30),
    near: [...OF_SLOW_MEMBER, 'mongo.outrun'],
    anywhere: [
      'mongo.flow-control',
      'mongo.wtimeouts',
      'mongo.majority-writes',
      'mongo.write-concern',
      'mongo.no-standby',
    ],
    cure: unblockMember('fsync-lock'),
    runbooks: ['mongo.unblock'],
  },

  // Work waits, or is slow.
  'mongo.index-build-waits': {
    priority: 'harm',
    alert: notify(5),
    find: waitingIndexBuild,
    runbooks: ['mongo.unblock'],
  },
  'mongo.blocking-operation': {
    priority: 'outage',
    alert: page(15),
    find: blockingOperation,
    near: ['mongo.queue', 'mongo.connections', 'mongo.writes-refused'],
    runbooks: ['mongo.unblock', 'mongo.kill-operation'],
  },
  'mongo.collection-scans': {
    priority: 'harm',
    alert: notify(5),
    find: collectionScans,
    near: ['mongo.queue'],
    runbooks: ['mongo.create-index'],
  },
  'mongo.writes-blocked': {
    priority: 'outage',
    alert: page(30),
    anywhere: ['mongo.writes-refused'],
    cure: allowWrites,
    runbooks: ['mongo.unblock'],
  },
  'mongo.connections': {
    priority: 'worsening',
    alert: notify(2),
    near: ['mongo.connections-refused'],
    cure: stopConnectionLeak,
    guide: LOAD_GUIDE,
  },
  // The other members need new connections too, to replicate.
  'mongo.connections-refused': {
    priority: 'outage',
    alert: notify(1),
    graveAlert: page(30),
    anywhere: ['mongo.majority-writes', 'mongo.wtimeouts', 'mongo.no-standby', 'mongo.lag'],
    cure: stopConnectionLeak,
  },

  // Members are down.
  'mongo.unreachable': {
    priority: 'outage',
    alert: page(30),
    anywhere: [
      ...OF_LOST_MEMBER,
      ...OF_OUTAGE,
      ...OF_UNSAVED_WRITES,
      'mongo.member-down',
      'mongo.member-state',
      'mongo.lag',
    ],
    cure: reachServers,
  },
  'mongo.member-down': {
    priority: 'risk',
    before: ['mongo.no-spare-voter', 'mongo.no-standby'],
    alert: notify(1),
    isServerLoss: true,
    isByPeers: true,
    near: OF_IDLE_MEMBER,
    anywhere: OF_LOST_MEMBER,
    cure: restartMember,
    guide: FAILOVER_GUIDE,
  },
  'mongo.member-state': {
    priority: 'worsening',
    alert: notify(5),
    near: ['mongo.lag', 'mongo.outrun'],
    anywhere: OF_LOST_MEMBER,
    suspects: [shownBy('logs')],
  },
  // An election takes 10 to 12 s.
  'mongo.no-primary': {
    priority: 'outage',
    alert: page(30),
    anywhere: [...OF_LOST_MEMBER, ...OF_OUTAGE, ...OF_UNSAVED_WRITES, 'mongo.writes-refused'],
    cure: regainMajority,
    guide: FAILOVER_GUIDE,
    runbooks: ['mongo.force-reconfigure'],
  },
  'mongo.majority-writes': {
    priority: 'outage',
    alert: page(30),
    anywhere: [...OF_LOST_MEMBER, ...OF_OUTAGE, 'mongo.cache-full', 'mongo.cache-dirty'],
    cure: removeVotes,
    runbooks: ['mongo.change-member'],
  },
  'mongo.write-concern': {
    priority: 'outage',
    alert: page(30),
    anywhere: ['mongo.wtimeouts'],
    cure: lowerWriteConcern,
    runbooks: ['mongo.unblock'],
  },

  // A member is at a limit.
  'mongo.cache-dirty': {
    priority: 'worsening',
    alert: notify(1),
    near: [...OF_SLOW_MEMBER, 'mongo.cache-full'],
    suspects: [longOperation, shownBy('operations'), overloadedMachine],
    runbooks: ['mongo.kill-operation'],
    guide: SLOWNESS_GUIDE,
  },
  'mongo.cache-full': {
    priority: 'worsening',
    alert: notify(1),
    near: OF_SLOW_MEMBER,
    suspects: [longOperation, shownBy('queries'), overloadedMachine],
    runbooks: ['mongo.kill-operation'],
    guide: LOAD_GUIDE,
  },
  'mongo.queue': {
    priority: 'worsening',
    alert: notify(2),
    near: OF_SLOW_MEMBER,
    suspects: [longOperation, shownBy('queries'), overloadedMachine],
    runbooks: ['mongo.kill-operation'],
    guide: LOAD_GUIDE,
  },
  'mongo.lag': {
    priority: 'worsening',
    alert: null,
    graveAlert: notify(1),
    near: ['mongo.outrun'],
    anywhere: ['mongo.flow-control', 'mongo.wtimeouts', 'mongo.no-standby'],
    suspects: [longOperation, overloadedMachine, slowLink],
    runbooks: ['mongo.kill-operation'],
    guide: SLOWNESS_GUIDE,
  },
  'mongo.flow-control': {
    priority: 'worsening',
    alert: notify(1),
    needsProbe: true,
    suspects: [longOperation, shownBy('lag')],
    runbooks: ['mongo.kill-operation'],
    guide: SLOWNESS_GUIDE,
  },
  'mongo.oplog-window': {
    priority: 'worsening',
    alert: notify(5),
    anywhere: ['mongo.outrun', 'backup.oplog-outrun'],
    cure: growOplog,
    guide: RESIZE,
  },
  'mongo.outrun': { priority: 'outage', alert: page(120), cure: growOplog, guide: RESIZE },
  'mongo.disk': {
    priority: 'worsening',
    alert: notify(5),
    graveAlert: page(300),
    near: ['mongo.disk-soon'],
    suspects: [otherFilesOnDisk, shownBy('collections')],
    guide: DISK_GUIDE,
  },
  'mongo.disk-soon': {
    priority: 'risk',
    alert: page(300),
    near: ['mongo.disk'],
    suspects: [otherFilesOnDisk, shownBy('collections')],
    guide: DISK_GUIDE,
  },
  'mongo.certificate': {
    priority: 'worsening',
    alert: notify(0),
    graveAlert: page(0),
    near: ['mongo.certificate-expired'],
    guide: RENEWAL,
  },
  'mongo.certificate-expired': { priority: 'outage', alert: page(0), guide: RENEWAL },
  'mongo.sign-ins': {
    priority: 'worsening',
    alert: notify(5),
    needsProbe: true,
    suspects: [shownBy('logs')],
    guide: guideTo('emergency.data-breach'),
  },

  // These explain no other problem.
  'mongo.writes-refused': { priority: 'outage', alert: page(30), needsProbe: true, suspects: [shownBy('logs')] },
  'mongo.wtimeouts': { priority: 'outage', alert: page(30), suspects: [shownBy('lag')] },
  'mongo.member-cut-off': { priority: 'unknown', alert: null, needsProbe: true, suspects: [pathFromHere] },
  'mongo.member-silent': { priority: 'unknown', alert: null, needsProbe: true, suspects: [pathFromHere] },
} satisfies DiagnosisTable;
