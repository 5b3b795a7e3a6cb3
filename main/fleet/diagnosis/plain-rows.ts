// The rows of the problems that explain no other, and whose rule brings its own advice.

import type { DiagnosisTable } from './evidence.ts';
import { notify, page } from './alert-policy.ts';

export const PLAIN_ROWS = {
  // Empty servers: nobody uses them yet.
  'redis.no-cluster': { rank: 1.4, alert: notify(5) },
  'redis.too-few-primaries': { rank: 2.5, alert: notify(5) },
  'redis.sentinel-refuses': { rank: 3, alert: null },
  'redis.replicas-unknown': { rank: 3.1, alert: null },
  'redis.node-partial': { rank: 3.2, alert: null },
  'redis.epochs-differ': { rank: 3.4, alert: null },
  // People's own rules say it themselves.
  'redis.own-rule': { rank: 4, alert: null },
  'redis.slots-moving': { rank: 5.1, alert: null },
  'redis.versions-differ': { rank: 5, alert: null },

  'mongo.no-spare-voter': { rank: 2.2, alert: notify(1) },
  'mongo.no-standby': { rank: 2.2, alert: notify(5) },
  'mongo.router': { rank: 3, alert: null },
  'mongo.member-partial': { rank: 3.2, alert: null },
  'mongo.missing-privilege': { rank: 3.3, alert: null },
  'mongo.own-rule': { rank: 4, alert: null },
  'mongo.versions-differ': { rank: 5, alert: null },
  'mongo.even-voters': { rank: 5, alert: null },
  'mongo.priority': { rank: 5, alert: null },

  'apps.none-serving': { rank: 1.7, alert: page(30) },
  'apps.silent': { rank: 3, alert: notify(1) },
  'apps.unclear': { rank: 3, alert: notify(1) },
  'apps.upstream': { rank: 3.1, alert: null },
  'apps.own-rule': { rank: 4, alert: null },
  'apps.drained': { rank: 5, alert: null },
  'apps.versions-differ': { rank: 5, alert: null },

  // A store may be out of reach for a moment, and what lies there is then missed.
  'backup.none': { rank: 2.3, alert: notify(5) },
  'backup.left-out': { rank: 2.3, alert: notify(5) },
  'backup.no-store': { rank: 2.3, alert: notify(5) },
  'backup.damaged': { rank: 2.3, alert: notify(5) },
  'backup.shrunk': { rank: 2.3, alert: notify(1) },
  'backup.empty': { rank: 2.3, alert: notify(1) },
  'backup.drill': { rank: 2.4, alert: notify(5) },
  'backup.replay-failed': { rank: 2.4, alert: notify(1) },
  'backup.oplog-gap': { rank: 4.4, alert: notify(5) },
  'backup.stream-fork': { rank: 4.4, alert: notify(5) },
  'backup.fork': { rank: 4.4, alert: notify(5) },
  'backup.oplog-adrift': { rank: 4.4, alert: notify(5) },
  'backup.not-consistent': { rank: 4.4, alert: notify(5) },
  'backup.store-behind': { rank: 4.6, alert: notify(5) },
  'backup.owner': { rank: 4.4, alert: notify(5), isAskedOnce: true },
  'backup.old': { rank: 4.5, alert: notify(5) },
  'backup.stream-gap': { rank: 4.4, alert: notify(5) },
  'backup.rto': { rank: 4.5, alert: notify(5) },
  'backup.housekeeping': { rank: 4.5, alert: notify(5) },
  'backup.unrestorable': { rank: 4.4, alert: notify(5) },
  'backup.replay-unproven': { rank: 4.5, alert: null },
  'backup.unverified': { rank: 4.7, alert: notify(5) },
  'backup.proof-stale': { rank: 5, alert: notify(5) },
  'backup.unfinished': { rank: 5.1, alert: null },

  'schedule.refused': { rank: 4.5, alert: notify(5) },
  'schedule.failed': { rank: 4.5, alert: notify(5) },
  'run.half-done': { rank: 2, alert: notify(5) },
  'clock.ahead': { rank: 4.5, alert: null },
  'clock.behind': { rank: 4.5, alert: null },
} satisfies DiagnosisTable;
