// The rows of the problems that need no known cause.

import type { DiagnosisTable, FindCure } from '../evidence.ts';
import { rejoinDisplacedPrimary } from '../redis/role-cures.ts';
import { longOperation, shownBy } from '../suspects.ts';
import { engineText } from '../../../../shared/texts/texts.ts';
import { marsadCommand } from '../../../../shared/writers/marsad-command.ts';
import { notify, page } from '../alert-policy.ts';
import { longRunningOperation, repeatedSlowQuery } from '../mongo/work-causes.ts';
import { droppedSubscribers, growingQueue, runningMonitor } from '../redis/client-causes.ts';

const heaviestSlots: FindCure = ({ variant }, { state }) => [
  {
    text: engineText('cure.check.slots'),
    command: marsadCommand('slots', [], {
      by: variant === 'usedMemoryBytes' ? 'memory' : (variant ?? 'traffic'),
      profile: state.profile.id,
    }),
  },
];

/** These explain problems of the other tables, so they stand above them. */
export const LEADING_ROWS = {
  'redis.data-lost': {
    rank: 1.8,
    alert: page(0),
    anywhere: ['redis.hit-ratio', 'redis.heavy-shard', 'redis.client-errors', 'redis.repeated-flushes'],
  },
  'mongo.data-lost': { rank: 1.8, alert: page(0), anywhere: ['mongo.collection-scans', 'mongo.wasted-reads'] },
  'redis.node-reset': {
    rank: 2,
    alert: notify(5),
    anywhere: ['redis.node-without-address', 'redis.no-healthy-replica'],
  },
} satisfies DiagnosisTable;

export const SYMPTOM_ROWS = {
  'redis.displaced-primary': {
    rank: 2,
    alert: null,
    graveAlert: page(30),
    follows: ['redis.split'],
    cure: rejoinDisplacedPrimary,
    runbooks: ['redis.set-primary'],
  },
  'redis.outsider': {
    rank: 2.5,
    alert: null,
    isSymptom: true,
    follows: [
      'redis.wrong-primary',
      'redis.half-forgotten',
      'redis.node-forgotten',
      'redis.replication-login',
      'redis.replicas-unreachable',
      'redis.no-healthy-replica',
    ],
  },
  'redis.data-deleted': {
    rank: 4.35,
    alert: page(0),
    follows: ['redis.restarted-empty', 'redis.repeated-flushes'],
    anywhere: ['redis.hit-ratio', 'redis.heavy-shard'],
  },
  'redis.unstable-primary': { rank: 4.3, alert: notify(1), isSymptom: true },
  'redis.client-errors': {
    rank: 2.5,
    alert: notify(5),
    isSymptom: true,
    follows: ['redis.slots-open', 'redis.refuses-clients', 'redis.replication-login', 'redis.node-refuses'],
  },
  'redis.redirects': { rank: 4.3, alert: null, isSymptom: true, follows: ['redis.slots-open', 'redis.bus-blocked'] },
  'redis.repeated-flushes': { rank: 4.3, alert: notify(5), isSymptom: true },
  'redis.dropped-subscribers': {
    rank: 4.3,
    alert: notify(5),
    find: droppedSubscribers,
    anywhere: ['redis.dropped-clients', 'redis.slow-subscribers', 'redis.no-subscribers', 'redis.large-replies'],
  },
  'redis.dropped-clients': {
    rank: 4.3,
    alert: notify(5),
    isSymptom: true,
    follows: ['redis.client-buffer', 'redis.sync-buffer', 'redis.replica-unfit'],
  },
  'redis.aborted-transactions': { rank: 4.3, alert: null, isSymptom: true, follows: ['redis.client-errors'] },
  'redis.script-errors': {
    rank: 4.3,
    alert: null,
    isSymptom: true,
    follows: ['redis.refuses-clients', 'redis.client-errors'],
  },
  'redis.killed-clients': { rank: 4.3, alert: null, isSymptom: true, follows: ['redis.unstable-primary'] },
  'redis.unread-queue': { rank: 4.3, alert: notify(5), isSymptom: true },
  'redis.growing-queue': {
    rank: 4.3,
    alert: notify(5),
    isSymptom: true,
    find: growingQueue,
    follows: ['redis.unread-queue'],
    suspects: [shownBy('keys')],
  },
  'redis.writes-to-replica': { rank: 2.5, alert: notify(5) },
  'redis.monitor-running': { rank: 4.4, alert: null, find: runningMonitor, follows: ['redis.client-buffer'] },
  'redis.idle-timeouts': { rank: 4.4, alert: null, isSymptom: true },
  'redis.fruitless-sets': { rank: 4.3, alert: null, isSymptom: true },
  'redis.slow-subscribers': {
    rank: 4.3,
    alert: notify(5),
    isSymptom: true,
    follows: ['redis.client-buffer', 'redis.dropped-clients', 'redis.sync-buffer', 'redis.lag', 'redis.large-replies'],
  },
  'redis.no-subscribers': { rank: 4.3, alert: null, isSymptom: true, follows: ['redis.dropped-clients'] },
  'redis.fast-growth': {
    rank: 4.3,
    alert: notify(2),
    isSymptom: true,
    follows: [
      'redis.memory',
      'redis.client-buffer',
      'redis.slow-subscribers',
      'redis.growing-queue',
      'redis.unread-queue',
    ],
    suspects: [shownBy('keys')],
  },
  'redis.persistence-pauses': { rank: 4.3, alert: notify(5), follows: ['redis.full-copies', 'redis.sync-buffer'] },
  'redis.stalls': {
    rank: 4.3,
    alert: notify(5),
    isSymptom: true,
    follows: ['redis.slow-commands', 'redis.costly-commands', 'redis.large-replies', 'redis.persistence-pauses'],
    suspects: [shownBy('slowlog')],
  },
  'redis.costly-commands': {
    rank: 4.3,
    alert: null,
    isSymptom: true,
    follows: ['redis.slow-commands'],
    suspects: [shownBy('slowlog')],
  },
  'redis.large-replies': {
    rank: 4.3,
    alert: null,
    isSymptom: true,
    follows: ['redis.slow-commands', 'redis.costly-commands', 'redis.client-buffer'],
    suspects: [shownBy('keys')],
  },
  'redis.connection-leak': {
    rank: 4.3,
    alert: notify(5),
    isSymptom: true,
    follows: ['redis.idle-clients', 'redis.clients'],
  },
  'redis.connection-churn': {
    rank: 4.3,
    alert: null,
    isSymptom: true,
    follows: ['redis.connection-leak', 'redis.client-errors', 'redis.refused'],
  },
  'redis.heavy-shard': {
    rank: 4.3,
    alert: null,
    isSymptom: true,
    follows: ['redis.client-buffer', 'redis.sync-buffer'],
    suspects: [heaviestSlots, shownBy('keys')],
  },
  'redis.hot-shard': {
    rank: 4.3,
    alert: null,
    isSymptom: true,
    follows: ['redis.heavy-shard', 'redis.redirects'],
    suspects: [heaviestSlots],
  },

  'mongo.outsider': {
    rank: 2.5,
    alert: null,
    isSymptom: true,
    follows: ['mongo.members-moved', 'mongo.wrong-replset'],
  },
  'mongo.writes-to-secondary': {
    rank: 1.5,
    alert: notify(1),
    follows: ['mongo.no-primary', 'mongo.split'],
    anywhere: ['apps.unhealthy'],
  },
  'mongo.data-deleted': { rank: 4.35, alert: page(0) },
  'mongo.cursors-lost': { rank: 4.35, alert: null },
  'mongo.unstable-primary': { rank: 4.3, alert: notify(1), isSymptom: true },
  'mongo.stalls': { rank: 4.3, alert: notify(5), isSymptom: true, follows: ['mongo.queue', 'mongo.unstable-primary'] },
  'mongo.write-conflicts': {
    rank: 4.3,
    alert: null,
    isSymptom: true,
    anywhere: ['mongo.writes-refused'],
    suspects: [shownBy('operations')],
  },
  'mongo.client-errors': {
    rank: 2.5,
    alert: notify(5),
    isSymptom: true,
    follows: [
      'mongo.sign-ins',
      'mongo.member-isolated',
      'mongo.member-down',
      'mongo.wrong-replset',
      'mongo.write-conflicts',
    ],
  },
  'mongo.long-operation': {
    rank: 4.3,
    alert: null,
    isSymptom: true,
    find: longRunningOperation,
    follows: ['mongo.index-build-waits', 'mongo.fsync-locked', 'mongo.member-down'],
    suspects: [shownBy('operations'), longOperation],
    runbooks: ['mongo.kill-operation'],
  },
  'mongo.slow-query': {
    rank: 4.3,
    alert: null,
    isSymptom: true,
    find: repeatedSlowQuery,
    follows: ['mongo.collection-scans', 'mongo.write-conflicts', 'mongo.flow-control', 'mongo.lag', 'mongo.stalls'],
    anywhere: ['mongo.wasted-reads', 'mongo.slow-operations'],
    suspects: [shownBy('queries')],
  },
  'mongo.wasted-reads': {
    rank: 4.3,
    alert: null,
    isSymptom: true,
    follows: ['mongo.collection-scans'],
    suspects: [shownBy('queries')],
  },
  'mongo.slow-operations': {
    rank: 4.3,
    alert: null,
    isSymptom: true,
    follows: [
      'mongo.collection-scans',
      'mongo.wasted-reads',
      'mongo.write-conflicts',
      'mongo.flow-control',
      'mongo.queue',
      'mongo.stalls',
      'mongo.lag',
    ],
    suspects: [shownBy('queries'), shownBy('operations')],
  },
  'mongo.cursor-leak': { rank: 4.3, alert: notify(5), isSymptom: true },
  'mongo.connection-leak': {
    rank: 4.3,
    alert: notify(5),
    isSymptom: true,
    follows: ['mongo.connections', 'mongo.queue'],
  },
  'mongo.connection-churn': {
    rank: 4.3,
    alert: null,
    isSymptom: true,
    follows: ['mongo.connection-leak', 'mongo.sign-ins', 'mongo.member-isolated'],
  },
} satisfies DiagnosisTable;
