// The rows of the problems that need no known cause.

import type { DiagnosisTable, FindCure } from '../evidence.ts';
import { shownBy } from '../suspects.ts';
import { engineText } from '../../../../shared/texts/texts.ts';
import { marsadCommand } from '../../../../shared/writers/marsad-command.ts';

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
export const LEADING_ROWS: DiagnosisTable = {
  'redis.data-lost': {
    anywhere: ['redis.hit-ratio', 'redis.heavy-shard', 'redis.client-errors', 'redis.repeated-flushes'],
  },
  'mongo.data-lost': { anywhere: ['mongo.collection-scans', 'mongo.wasted-reads'] },
  'redis.node-reset': { anywhere: ['redis.node-without-address', 'redis.no-healthy-replica'] },
};

export const SYMPTOM_ROWS: DiagnosisTable = {
  'redis.displaced-primary': { follows: ['redis.split'] },
  'redis.outsider': {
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
    isSymptom: true,
    follows: ['redis.slots-open', 'redis.refuses-clients', 'redis.replication-login', 'redis.node-refuses'],
  },
  'redis.redirects': { isSymptom: true, follows: ['redis.slots-open', 'redis.bus-blocked'] },
  'redis.repeated-flushes': { isSymptom: true },
  'redis.dropped-clients': {
    isSymptom: true,
    follows: ['redis.client-buffer', 'redis.sync-buffer', 'redis.replica-unfit'],
  },
  'redis.costly-commands': { isSymptom: true, follows: ['redis.slow-commands'], suspects: [shownBy('slowlog')] },
  'redis.large-replies': {
    isSymptom: true,
    follows: ['redis.slow-commands', 'redis.costly-commands', 'redis.client-buffer'],
    suspects: [shownBy('keys')],
  },
  'redis.connection-leak': { isSymptom: true, follows: ['redis.idle-clients', 'redis.clients'] },
  'redis.connection-churn': {
    isSymptom: true,
    follows: ['redis.connection-leak', 'redis.client-errors', 'redis.refused'],
  },
  'redis.heavy-shard': {
    isSymptom: true,
    follows: ['redis.client-buffer', 'redis.sync-buffer'],
    suspects: [heaviestSlots, shownBy('keys')],
  },
  'redis.hot-shard': {
    isSymptom: true,
    follows: ['redis.heavy-shard', 'redis.redirects'],
    suspects: [heaviestSlots],
  },

  'mongo.outsider': { isSymptom: true, follows: ['mongo.members-moved', 'mongo.wrong-replset'] },
  'mongo.writes-to-secondary': { follows: ['mongo.no-primary', 'mongo.split'], anywhere: ['apps.unhealthy'] },
  'mongo.write-conflicts': { isSymptom: true, suspects: [shownBy('operations')] },
  'mongo.client-errors': {
    isSymptom: true,
    follows: [
      'mongo.sign-ins',
      'mongo.member-isolated',
      'mongo.member-down',
      'mongo.wrong-replset',
      'mongo.write-conflicts',
    ],
  },
  'mongo.wasted-reads': { isSymptom: true, follows: ['mongo.collection-scans'], suspects: [shownBy('queries')] },
  'mongo.slow-operations': {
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
  'mongo.cursor-leak': { isSymptom: true },
  'mongo.connection-leak': { isSymptom: true, follows: ['mongo.connections', 'mongo.queue'] },
  'mongo.connection-churn': {
    isSymptom: true,
    follows: ['mongo.connection-leak', 'mongo.sign-ins', 'mongo.member-isolated'],
  },
};
