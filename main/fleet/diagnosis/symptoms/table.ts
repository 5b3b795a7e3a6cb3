// The rows of the problems that need no known cause.

import type { DiagnosisTable, FindCure } from '../evidence.ts';
import { rejoinDisplacedPrimary } from '../redis/role-cures.ts';
import { shownBy } from '../suspects.ts';
import { engineText } from '../../../../shared/texts/texts.ts';
import { marsadCommand } from '../../../../shared/writers/marsad-command.ts';
import { notify, page } from '../alert-policy.ts';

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
      'redis.replication-login',
      'redis.replicas-unreachable',
      'redis.no-healthy-replica',
    ],
  },
  'redis.client-errors': {
    rank: 2.5,
    alert: notify(5),
    isSymptom: true,
    follows: ['redis.slots-open', 'redis.refuses-clients', 'redis.replication-login', 'redis.node-refuses'],
  },
  'redis.redirects': { rank: 4.3, alert: null, isSymptom: true, follows: ['redis.slots-open', 'redis.bus-blocked'] },
  'redis.repeated-flushes': { rank: 4.3, alert: notify(5), isSymptom: true },
  'redis.dropped-clients': {
    rank: 4.3,
    alert: notify(5),
    isSymptom: true,
    follows: ['redis.client-buffer', 'redis.sync-buffer', 'redis.replica-unfit'],
  },
  'redis.aborted-transactions': { rank: 4.3, alert: null, isSymptom: true, follows: ['redis.client-errors'] },
  'redis.unread-queue': { rank: 4.3, alert: notify(5), isSymptom: true },
  'redis.stalls': {
    rank: 4.3,
    alert: notify(5),
    isSymptom: true,
    follows: ['redis.slow-commands', 'redis.costly-commands', 'redis.large-replies'],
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
  'mongo.write-conflicts': { rank: 4.3, alert: null, isSymptom: true, suspects: [shownBy('operations')] },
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
