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
  staleMember,
  wrongSetName,
} from './set-causes.ts';
import { blockingOperation, collectionScans, waitingIndexBuild } from './work-causes.ts';
import { longOperation, otherFilesOnDisk, overloadedMachine, pathFromHere, shownBy, slowLink } from '../suspects.ts';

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

export const MONGO_ROWS: DiagnosisTable = {
  // The members disagree about who they are.
  'mongo.split': { find: mongoSplit, runbooks: ['backup.rescue'], anywhere: [...OF_LOST_MEMBER, 'mongo.member-state'] },
  'mongo.not-initiated': { runbooks: ['mongo.initiate'] },
  'mongo.wrong-replset': {
    find: wrongSetName,
    runbooks: ['mongo.resync-member', 'backup.rescue'],
    refutes: SEEMS_DOWN,
    near: [...OF_IDLE_MEMBER, 'mongo.unreachable'],
    anywhere: OF_LOST_MEMBER,
  },
  'mongo.members-moved': {
    find: movedMembers,
    anywhere: [...OF_LOST_MEMBER, ...SEEMS_DOWN, 'mongo.unreachable'],
    runbooks: ['mongo.force-reconfigure'],
  },
  'mongo.member-isolated': {
    find: isolatedMember,
    refutes: SEEMS_DOWN,
    near: OF_IDLE_MEMBER,
    anywhere: [...OF_LOST_MEMBER, 'mongo.sign-ins', 'mongo.priority'],
  },
  'mongo.no-candidate': {
    find: noCandidate,
    anywhere: OF_LOST_MAJORITY,
    runbooks: ['mongo.force-reconfigure', 'mongo.unblock'],
  },

  // A member does not replicate.
  'mongo.too-stale': {
    find: staleMember,
    near: OF_IDLE_MEMBER,
    anywhere: OF_LOST_MEMBER,
    runbooks: ['mongo.resync-member'],
  },
  'mongo.maintenance': {
    find: maintenanceMode,
    near: ['mongo.member-state'],
    anywhere: ['mongo.no-standby', 'mongo.no-primary'],
    runbooks: ['mongo.unblock'],
  },
  'mongo.rolled-back': { find: rolledBackWrites },
  'mongo.fsync-locked': {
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
  'mongo.index-build-waits': { find: waitingIndexBuild, runbooks: ['mongo.unblock'] },
  'mongo.blocking-operation': {
    find: blockingOperation,
    near: ['mongo.queue', 'mongo.connections', 'mongo.writes-refused'],
    runbooks: ['mongo.unblock', 'mongo.kill-operation'],
  },
  'mongo.collection-scans': { find: collectionScans, near: ['mongo.queue'], runbooks: ['mongo.create-index'] },
  'mongo.writes-blocked': {
    anywhere: ['mongo.writes-refused'],
    cure: allowWrites,
    runbooks: ['mongo.unblock'],
  },
  'mongo.connections': { near: ['mongo.connections-refused'], cure: stopConnectionLeak, guide: LOAD_GUIDE },
  // The other members need new connections too, to replicate.
  'mongo.connections-refused': {
    anywhere: ['mongo.majority-writes', 'mongo.wtimeouts', 'mongo.no-standby', 'mongo.lag'],
    cure: stopConnectionLeak,
  },

  // Members are down.
  'mongo.unreachable': {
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
  'mongo.member-down': { near: OF_IDLE_MEMBER, anywhere: OF_LOST_MEMBER, cure: restartMember, guide: FAILOVER_GUIDE },
  'mongo.member-state': { near: ['mongo.lag', 'mongo.outrun'], anywhere: OF_LOST_MEMBER, suspects: [shownBy('logs')] },
  'mongo.no-primary': {
    anywhere: [...OF_LOST_MEMBER, ...OF_OUTAGE, ...OF_UNSAVED_WRITES, 'mongo.writes-refused'],
    cure: regainMajority,
    guide: FAILOVER_GUIDE,
    runbooks: ['mongo.force-reconfigure'],
  },
  'mongo.majority-writes': {
    anywhere: [...OF_LOST_MEMBER, ...OF_OUTAGE, 'mongo.cache-full', 'mongo.cache-dirty'],
    cure: removeVotes,
    runbooks: ['mongo.change-member'],
  },
  'mongo.write-concern': { anywhere: ['mongo.wtimeouts'], cure: lowerWriteConcern, runbooks: ['mongo.unblock'] },

  // A member is at a limit.
  'mongo.cache-dirty': {
    near: [...OF_SLOW_MEMBER, 'mongo.cache-full'],
    suspects: [longOperation, shownBy('operations'), overloadedMachine],
    runbooks: ['mongo.kill-operation'],
    guide: SLOWNESS_GUIDE,
  },
  'mongo.cache-full': {
    near: OF_SLOW_MEMBER,
    suspects: [longOperation, shownBy('queries'), overloadedMachine],
    runbooks: ['mongo.kill-operation'],
    guide: LOAD_GUIDE,
  },
  'mongo.queue': {
    near: OF_SLOW_MEMBER,
    suspects: [longOperation, shownBy('queries'), overloadedMachine],
    runbooks: ['mongo.kill-operation'],
    guide: LOAD_GUIDE,
  },
  'mongo.lag': {
    near: ['mongo.outrun'],
    anywhere: ['mongo.flow-control', 'mongo.wtimeouts', 'mongo.no-standby'],
    suspects: [longOperation, overloadedMachine, slowLink],
    runbooks: ['mongo.kill-operation'],
    guide: SLOWNESS_GUIDE,
  },
  'mongo.flow-control': {
    suspects: [longOperation, shownBy('lag')],
    runbooks: ['mongo.kill-operation'],
    guide: SLOWNESS_GUIDE,
  },
  'mongo.oplog-window': { anywhere: ['mongo.outrun', 'backup.oplog-outrun'], cure: growOplog, guide: RESIZE },
  'mongo.outrun': { cure: growOplog, guide: RESIZE },
  'mongo.disk': { near: ['mongo.disk-soon'], suspects: [otherFilesOnDisk, shownBy('collections')], guide: DISK_GUIDE },
  'mongo.disk-soon': { near: ['mongo.disk'], suspects: [otherFilesOnDisk, shownBy('collections')], guide: DISK_GUIDE },
  'mongo.certificate': { near: ['mongo.certificate-expired'], guide: RENEWAL },
  'mongo.certificate-expired': { guide: RENEWAL },
  'mongo.sign-ins': { suspects: [shownBy('logs')], guide: guideTo('emergency.data-breach') },

  // These explain no other problem.
  'mongo.writes-refused': { suspects: [shownBy('logs')] },
  'mongo.wtimeouts': { suspects: [shownBy('lag')] },
  'mongo.member-cut-off': { suspects: [pathFromHere] },
  'mongo.member-silent': { suspects: [pathFromHere] },
};
