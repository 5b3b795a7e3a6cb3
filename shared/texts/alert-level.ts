// Who is told of a problem, and after how long: one row for each kind.

import type { Problem } from '../model/health.ts';
import type { ProblemKind } from './texts.ts';

type Tell = NonNullable<Problem['tell']>;

/** `page`: requests fail or data are lost now. `notify`: it can wait until morning. */
export type AlertLevel = Tell['level'];

const page = (seconds: number): Tell => ({ level: 'page', lastsMs: seconds * 1000 });
const notify = (minutes: number): Tell => ({ level: 'notify', lastsMs: minutes * 60_000 });
/** It stands on the board: advice, and what Marsad cannot read. */
const NOBODY = null;

interface Row {
  readonly usual: Tell | null;
  /** Past its second limit. */
  readonly grave?: Tell;
}

/** A cause is grave where one of its effects pages. */
const AS_ITS_EFFECTS: Row = { usual: notify(1), grave: page(15) };

/** What lasts for longer than nothing was read twice at least: one late answer tells nobody. */
const ROWS: Readonly<Record<ProblemKind, Row>> = {
  'redis.unreachable': { usual: page(30) },
  // A replica takes over when the others have missed the primary for cluster-node-timeout, 15 s by default. Grave: none can.
  'redis.primary-down': { usual: page(30), grave: page(15) },
  'redis.primary-lost': { usual: page(30) },
  'redis.stray-primary': { usual: page(30) },
  'redis.cluster-fail': { usual: page(15) },
  'redis.slots-unowned': { usual: page(15) },
  'redis.no-cluster': { usual: notify(5) }, // empty servers: nobody uses them yet
  'redis.loading': { usual: notify(5), grave: page(30) },
  'redis.rejected': { usual: page(0) }, // counted by the server, so that one reading is enough
  // Grave: the server refuses everybody. A refused login may be one stray client.
  'redis.refuses-clients': { usual: notify(1), grave: page(15) },
  'redis.nodes-moved': { usual: page(15) },
  'redis.user-differs': { usual: notify(5) },
  'redis.replica-unfit': { usual: notify(5) },
  'redis.save-failed': { usual: page(60) },
  'redis.node-down': { usual: notify(1) },
  'redis.link-down': { usual: notify(1) },
  // A replica that copies all its data anew takes minutes.
  'redis.no-healthy-replica': { usual: notify(5) },
  'redis.too-few-primaries': { usual: notify(5) },
  'redis.majority-on-one-host': { usual: notify(5) },
  'redis.shard-on-one-host': { usual: notify(5) },
  'redis.memory': { usual: notify(5), grave: page(60) },
  'redis.memory-soon': { usual: notify(5) },
  'redis.evictions': { usual: notify(5) },
  'redis.clients': { usual: notify(2) },
  'redis.full-copies': { usual: notify(0) },
  'redis.backlog': { usual: notify(10) },
  'redis.refused': { usual: notify(5) },
  'redis.lag': { usual: NOBODY, grave: notify(1) },
  'redis.lag-at-least': { usual: NOBODY, grave: notify(1) },
  'redis.slots-open': { usual: notify(5) },
  'redis.certificate': { usual: notify(0), grave: page(0) },
  'redis.certificate-expired': { usual: page(0) },
  'redis.sentinel-quorum': { usual: notify(1) },
  'redis.sentinel-no-successor': { usual: notify(5) },
  'redis.sentinels-disagree': { usual: notify(1) },
  'redis.sentinel-down': { usual: notify(1) },
  'redis.sentinel-unheard': { usual: notify(1) },
  'redis.sentinel-unfit': { usual: notify(1) },
  'redis.sentinel-tilt': { usual: notify(1) },

  'mongo.unreachable': { usual: page(30) },
  'mongo.no-primary': { usual: page(30) }, // an election takes 10 to 12 s
  'mongo.majority-writes': { usual: page(30) },
  'mongo.write-concern': { usual: page(30) },
  'mongo.wtimeouts': { usual: page(30) },
  'mongo.writes-refused': { usual: page(30) },
  'mongo.writes-blocked': { usual: page(30) },
  'mongo.fsync-locked': { usual: notify(30), grave: page(30) }, // a secondary is locked for every snapshot of its disk
  'mongo.connections-refused': { usual: notify(1), grave: page(30) },
  'mongo.not-initiated': { usual: notify(5) }, // empty servers: nobody uses them yet
  'mongo.no-standby': { usual: notify(5) },
  'mongo.outrun': { usual: page(120) },
  'mongo.member-down': { usual: notify(1) },
  'mongo.no-spare-voter': { usual: notify(1) },
  'mongo.member-state': { usual: notify(5) },
  'mongo.lag': { usual: NOBODY, grave: notify(1) },
  'mongo.flow-control': { usual: notify(1) },
  'mongo.cache-full': { usual: notify(1) },
  'mongo.cache-dirty': { usual: notify(1) },
  'mongo.queue': { usual: notify(2) },
  'mongo.connections': { usual: notify(2) },
  'mongo.sign-ins': { usual: notify(5) },
  'mongo.oplog-window': { usual: notify(5) },
  'mongo.disk': { usual: notify(5), grave: page(300) },
  'mongo.disk-soon': { usual: page(300) },
  'mongo.certificate': { usual: notify(0), grave: page(0) },
  'mongo.certificate-expired': { usual: page(0) },

  'redis.split': { usual: page(30) },
  'redis.only-replicas': { usual: page(30) },
  'redis.nodes-unjoined': AS_ITS_EFFECTS,
  'redis.wrong-announce': AS_ITS_EFFECTS,
  'redis.bus-blocked': AS_ITS_EFFECTS,
  'redis.slot-maps-differ': AS_ITS_EFFECTS,
  'redis.stray-keys': { usual: notify(5) },
  'redis.half-forgotten': { usual: notify(5) },
  'redis.restarted-empty': { usual: page(30) },
  'redis.wrong-primary': AS_ITS_EFFECTS,
  'redis.sentinels-shut-out': AS_ITS_EFFECTS,
  'redis.quorum-too-high': AS_ITS_EFFECTS,
  'redis.sentinels-lost': AS_ITS_EFFECTS,
  'redis.primary-replaced': AS_ITS_EFFECTS,
  'redis.failover-stalled': AS_ITS_EFFECTS,
  'redis.replicas-unreachable': AS_ITS_EFFECTS,
  'redis.replication-login': AS_ITS_EFFECTS,
  'redis.replica-too-old': AS_ITS_EFFECTS,
  'redis.sync-buffer': AS_ITS_EFFECTS,
  'redis.client-buffer': AS_ITS_EFFECTS,
  'redis.idle-clients': AS_ITS_EFFECTS,
  'redis.slow-commands': { usual: notify(5) },
  'redis.fragmented': { usual: NOBODY },
  'mongo.split': { usual: page(30) },
  'mongo.wrong-replset': AS_ITS_EFFECTS,
  'mongo.members-moved': AS_ITS_EFFECTS,
  'mongo.member-isolated': AS_ITS_EFFECTS,
  'mongo.no-candidate': { usual: page(30) },
  'mongo.too-stale': AS_ITS_EFFECTS,
  'mongo.maintenance': { usual: notify(5) },
  'mongo.rolled-back': { usual: notify(5) },
  'mongo.index-build-waits': { usual: notify(5) },
  'mongo.blocking-operation': AS_ITS_EFFECTS,
  'mongo.collection-scans': { usual: notify(5) },

  'apps.none-serving': { usual: page(30) },
  'apps.unhealthy': { usual: notify(1) },
  'apps.silent': { usual: notify(1) },
  'apps.unclear': { usual: notify(1) },
  'apps.drained': { usual: NOBODY },
  'apps.upstream': { usual: NOBODY },
  'apps.versions-differ': { usual: NOBODY },

  // A store may be out of reach for a moment, and what lies there is then missed.
  'backup.none': { usual: notify(5) },
  'backup.left-out': { usual: notify(5) },
  'backup.no-store': { usual: notify(5) },
  'backup.shrunk': { usual: notify(1) },
  'backup.empty': { usual: notify(1) },
  'backup.not-consistent': { usual: notify(5) },
  'backup.damaged': { usual: notify(5) },
  'backup.drill': { usual: notify(5) },
  'backup.replay-failed': { usual: notify(1) },
  'backup.unrestorable': { usual: notify(5) },
  'backup.unreachable': { usual: notify(5) },
  'backup.store': { usual: notify(5) },
  'backup.old': { usual: notify(5) },
  'backup.unverified': { usual: notify(5) },
  'backup.proof-stale': { usual: notify(5) },
  'backup.oplog-outrun': { usual: notify(5) },
  'backup.oplog-gap': { usual: notify(5) },
  'backup.stream-fork': { usual: notify(5) },
  'backup.fork': { usual: notify(5) },
  'backup.oplog-adrift': { usual: notify(5) },
  'backup.rpo': { usual: notify(1) },
  'backup.stream-gap': { usual: notify(5) },
  'backup.rto': { usual: notify(5) },
  'backup.housekeeping': { usual: notify(5) },
  'backup.oplog-late': { usual: notify(5) },
  'schedule.refused': { usual: notify(5) },
  'schedule.failed': { usual: notify(5) },
  'run.half-done': { usual: notify(5) },
  'clock.ahead': { usual: NOBODY },
  'clock.behind': { usual: NOBODY },

  'redis.own-rule': { usual: NOBODY }, // people's own rules say it themselves
  'mongo.own-rule': { usual: NOBODY },
  'apps.own-rule': { usual: NOBODY },

  'redis.node-refuses': { usual: NOBODY },
  'redis.node-unreached': { usual: NOBODY },
  'redis.node-suspected': { usual: NOBODY },
  'redis.node-partial': { usual: NOBODY },
  'redis.node-without-address': { usual: NOBODY },
  'redis.replicas-unknown': { usual: NOBODY },
  'redis.sentinel-refuses': { usual: NOBODY },
  'redis.sentinel-unreached': { usual: NOBODY },
  'redis.sentinel-settings': { usual: NOBODY },
  'redis.epochs-differ': { usual: NOBODY },
  'redis.slots-moving': { usual: NOBODY },
  'redis.no-max-memory': { usual: NOBODY },
  'redis.versions-differ': { usual: NOBODY },
  'redis.hit-ratio': { usual: NOBODY },
  'mongo.router': { usual: NOBODY },
  'mongo.member-cut-off': { usual: NOBODY },
  'mongo.member-silent': { usual: NOBODY },
  'mongo.member-partial': { usual: NOBODY },
  'mongo.missing-privilege': { usual: NOBODY },
  'mongo.versions-differ': { usual: NOBODY },
  'mongo.even-voters': { usual: NOBODY },
  'mongo.priority': { usual: NOBODY },
  'redis.data-lost': { usual: page(0) },
  'mongo.data-lost': { usual: page(0) },
  'redis.node-reset': { usual: notify(5) },
  'redis.displaced-primary': { usual: NOBODY, grave: page(30) },
  'redis.outsider': { usual: NOBODY },
  'redis.client-errors': { usual: notify(5) },
  'redis.redirects': { usual: NOBODY },
  'redis.repeated-flushes': { usual: notify(5) },
  'redis.dropped-clients': { usual: notify(5) },
  'redis.costly-commands': { usual: NOBODY },
  'redis.large-replies': { usual: NOBODY },
  'redis.connection-leak': { usual: notify(5) },
  'redis.connection-churn': { usual: NOBODY },
  'redis.heavy-shard': { usual: NOBODY },
  'redis.hot-shard': { usual: NOBODY },
  'mongo.outsider': { usual: NOBODY },
  'mongo.writes-to-secondary': { usual: notify(1) },
  'mongo.write-conflicts': { usual: NOBODY },
  'mongo.client-errors': { usual: notify(5) },
  'mongo.wasted-reads': { usual: NOBODY },
  'mongo.slow-operations': { usual: NOBODY },
  'mongo.cursor-leak': { usual: notify(5) },
  'mongo.connection-leak': { usual: notify(5) },
  'mongo.connection-churn': { usual: NOBODY },
  'backup.unfinished': { usual: NOBODY },
  'backup.replay-unproven': { usual: NOBODY },
};

/** Null: nobody is told of it. */
export function alertPolicyForProblem({ kind, tell, grave }: Pick<Problem, 'kind' | 'tell' | 'grave'>): Tell | null {
  const row = ROWS[kind] as Row | undefined; // an earlier version may have told of what is no problem any more
  return tell ?? (grave ? row?.grave : undefined) ?? row?.usual ?? null;
}

/** For a list of all that is told: what, from which limit, and when. */
export const ALERTING_PROBLEM_KINDS = Object.entries(ROWS).flatMap(([kind, { usual, grave }]) => [
  ...(usual === null ? [] : [{ kind: kind as ProblemKind, isGrave: false, ...usual }]),
  ...(grave === undefined ? [] : [{ kind: kind as ProblemKind, isGrave: true, ...grave }]),
]);
