// One connected profile: its connections, its one poll, and what is known of it as live values. It reads the servers only
// while somebody watches (and a little longer), and it never changes anything on them.

import type { ScheduledBackup } from '../../shared/backups/stores/freshness.ts';
import { discardAs } from '../../shared/errors/discard.ts';
import type { AlertRule, CapacityForecast } from '../../shared/model/alerting/alert.ts';
import { BACKUPS_TABLES, type BackupsState } from '../../shared/model/backup.ts';
import {
  FLEET_TABLES,
  fleetReadErrorToAppError,
  type FleetState,
  type MetricHistoryState,
  type HistoryWindow,
} from '../../shared/model/fleet.ts';
import type { FleetEvent } from '../../shared/model/health.ts';
import type { Profile } from '../../shared/model/profile.ts';
import type { FailingSchedule } from '../../shared/model/schedule.ts';
import type { BackupCatalogue } from '../backup/catalogue.ts';
import {
  createBackupHeartbeatReader,
  type BackupHeartbeat,
  readOplogBackupStatus,
  type OplogBackupStatus,
} from '../backup/status.ts';
import { collectGarbageIfDue } from '../kit/garbage.ts';
import { createLiveState, activateWhileSubscribed, type Live } from '../kit/live.ts';
import type { MongoAccess } from '../servers/mongo/mongo-access.ts';
import type { RedisAccess } from '../servers/redis/redis-access.ts';
import { unlessAborted } from '../kit/within-time.ts';
import type { DatabaseAccesses } from './connections.ts';
import { createFleetAreaReader } from './area-reader.ts';
import { ProbeScheduler, hintsIn } from './diagnosis/probe.ts';
import {
  fleetEventsBetween,
  initialFleetState,
  isLargeFleet,
  toFleetProfile,
  applyPollToFleetState,
  withFleetProblems,
} from './state.ts';
import { createAppTierReader } from './areas/apps/app-figures.ts';
import { appendFleetEvents } from './areas/event.ts';
import { createChartHistory, type ChartHistoryLoader } from './history.ts';
import { createProcessStallFilter } from './own-stall.ts';
import { createPoller } from './poller.ts';
import { appError } from '../kit/app-error.ts';
import type { ShardNumbers } from './areas/redis/shard-numbers.ts';
import { NO_RUN_TOPOLOGY_CHANGES } from './run-work.ts';
import type { LiveChartId } from '../../shared/readings/reading.ts';
import { Recollection, type RecollectionSources } from './diagnosis/recollection.ts';
import { HALF_MS, MAPS_DIFFER } from '../servers/connect/traffic/traffic-watch.ts';

const COLLECTIONS_PERIOD_MS = 30_000;
/** Asked every second, day and night, a MongoDB primary would spend more than a thousandth of a core on it. */
const UNATTENDED_MS = 2000;
const BACKUPS_PERIOD_MS = 5_000;
const HEARTBEAT_PERIOD_MS = 2000;
/** There may be thousands of slices. */
const OPLOG_PERIOD_MS = 60_000;
/** An area that takes longer than this is shown late; the others are not held up. Each access gives up on single servers sooner. */
const DEADLINE_MS = 2500;
const FIRST_DEADLINE_MS = 6000;
/** One application server that hangs must not slow down the figures of the databases. */
const APPS_DEADLINE_MS = 250;
/** The pause between the first two readings of a quick start. */
const QUICK_START_MS = 100;
/** In a large fleet, what a tick leaves to do waits until the page has drawn. */
const DRAWING_MS = 70;

export interface Session extends Pick<DatabaseAccesses, 'podOperatorOf'> {
  readonly profile: Profile;
  /** Null: the profile has none. */
  readonly redis: RedisAccess | null;
  readonly mongo: MongoAccess | null;
  readonly backups: BackupCatalogue;
  /** Everything about the fleet. Subscribing to this, to a chart or to the sets is what makes the session poll. */
  readonly fleet: Live<FleetState>;
  /**
   * For the recorder, which watches day and night: while nobody else does, the servers are asked for less. It hears of every tick after the
   * pages did, until the returned function is called.
   */
  unattended(hear: (state: FleetState) => void): () => void;
  readonly recollection: Recollection;
  readonly backupSets: Live<BackupsState>;
  history(chart: LiveChartId, window: HistoryWindow): Live<MetricHistoryState>;
  /** One fresh reading, whether or not somebody watches: for the command line and for reports. */
  reading(): Promise<FleetState>;
  /** Something the console itself did: a run began, ended, failed. */
  addEvent(event: Omit<FleetEvent, 'id' | 'atMs'>): void;
  /** The backup sets changed: read them at the next tick. */
  backupsChanged(): void;
  isReadOnly(): boolean;
  /** No confirmation here: `fleet.setReadOnly` asks for it. */
  setReadOnly(readOnly: boolean): void;
  /** The name, colour or environment changed; the servers are the same. What becomes production becomes read-only. */
  rename(profile: Profile): void;
  /** Takes the second reading shortly after the first, unless it was taken already. */
  startQuickly(how: { readonly awaitsDiagnosis: boolean }): void;
  /** The interval changed. */
  wake(): void;
  /** Aborted when the profile is disconnected. */
  readonly ended: AbortSignal;
}

export interface SessionOptions extends Omit<DatabaseAccesses, 'tunnel'>, RecollectionSources {
  /** The numbers that shards had in an earlier session. */
  readonly shards?: ShardNumbers;
  readonly readOnly: boolean;
  readonly intervalMs: () => number;
  /** After how many days the proof of a restore is stale. */
  readonly proofDays: () => number;
  /** True if the board is not to warn that there is no backup. */
  readonly mayLackBackups?: boolean;
  /** Schedules of the profile that do not do their work. */
  readonly schedules: () => readonly FailingSchedule[];
  readonly scheduledBackups?: () => readonly ScheduledBackup[];
  /** People's own alert rules. */
  readonly rules?: () => readonly AlertRule[];
  /** What will be full soon. */
  readonly outlook?: () => readonly CapacityForecast[];
  /** What was recorded before this session. */
  readonly recall?: ChartHistoryLoader;
  /** True while a backup of this profile is being written by this console. */
  readonly isBackupRunning: () => boolean;
  /** How long it goes on reading when nobody watches any more. */
  readonly lingerMs: number;
  readonly measuresCollections?: boolean | undefined;
  readonly onTick: (state: FleetState) => void;
}

export function createSession(options: SessionOptions): Session {
  const {
    redis,
    mongo,
    backups,
    clock,
    lifetime,
    intervalMs,
    proofDays,
    schedules,
    isBackupRunning,
    lingerMs,
    onTick,
    report,
  } = options;
  let profile = options.profile;
  const ended = new AbortController();
  const fleet = createLiveState<FleetState>(initialFleetState(profile, options.readOnly, intervalMs()), FLEET_TABLES);
  const backupSets = createLiveState<BackupsState>({ stores: {}, sets: {} }, BACKUPS_TABLES);
  let quickStart: Parameters<Session['startQuickly']>[0] | undefined;
  let eventCount = 0;
  let onlookers = 0;
  const recorders = new Set<(state: FleetState) => void>();
  /** Those who wait for readings, beside the recorder. */
  let waiting = 0;
  const paceMs = (): number => Math.max(intervalMs(), mongo !== null && waiting === 0 ? UNATTENDED_MS : 0);

  const reader = <Reading>(ask: (() => Promise<Reading>) | null, periodMs = 0) =>
    createFleetAreaReader({ clock, periodMs, ask });
  const hasStore = profile.stores.length > 0;
  const { apps } = profile;
  const heartbeats = createBackupHeartbeatReader(backups, profile.id, clock);
  const needsAvailability = (): boolean =>
    options.rules?.().some(({ figure }) => figure === 'app.availability') ?? false;
  const needsSizes =
    options.measuresCollections !== false || options.rules?.().some(({ figure }) => figure.startsWith('data.'));
  const readers = {
    heartbeat: reader(hasStore ? heartbeats.read : null, HEARTBEAT_PERIOD_MS),
    apps: reader(
      apps === undefined ? null : createAppTierReader(apps, { clock, signal: ended.signal, needsAvailability }),
    ),
    redis: reader(redis && (() => redis.read({ allowsSplit: true }))),
    mongo: reader(mongo && (() => mongo.read({ allowsSplit: true }))),
    collections: reader(
      mongo && needsSizes ? () => mongo.readCollections(onlookers > 0 ? 'all' : 'in-turn') : null,
      COLLECTIONS_PERIOD_MS,
    ),
    backups: reader(hasStore ? () => backups.read() : null, BACKUPS_PERIOD_MS),
    oplog: reader(
      hasStore && mongo !== null ? () => readOplogBackupStatus(backups, profile.id) : null,
      OPLOG_PERIOD_MS,
    ),
  };
  let sets: BackupsState | null = null;
  let oplog: OplogBackupStatus | null = null;
  let heartbeat: BackupHeartbeat | null = null;

  const addEvent: Session['addEvent'] = (event) => {
    eventCount += 1;
    const atMs = clock.now();
    const whole: FleetEvent = { ...event, id: `${atMs}-own-${eventCount}`, atMs };
    fleet.update((state) => ({ ...state, events: appendFleetEvents(state.events, [whole]) }));
  };
  const probes = new ProbeScheduler({ profile, redis, mongo, clock, signal: ended.signal }, report);
  const recollection = new Recollection(options);
  /** The last state in which all nodes of a cluster named the same owners. */
  let agreed: FleetState | undefined;
  let watchedSinceMs: number | undefined;
  const withoutOwnStall = createProcessStallFilter(clock, addEvent);

  async function tick(signal: AbortSignal): Promise<void> {
    // While somebody unlocks a password manager, no server has been asked, so none is late.
    if (fleet.get().state.clock.tick === 0 && options.untilSignedIn)
      await unlessAborted(signal, options.untilSignedIn()).catch(discardAs('wait-ended'));
    const startedMs = clock.now();
    const before = fleet.get().state;
    const isFirst = before.clock.tick === 0;
    const deadlineMs = isFirst ? FIRST_DEADLINE_MS : DEADLINE_MS;
    const [ofRedis, ofMongo, ofBackups, ofOplog, ofCollections, ofApps, ofHeartbeat] = await Promise.all([
      readers.redis.read(deadlineMs, signal),
      readers.mongo.read(deadlineMs, signal),
      readers.backups.read(deadlineMs, signal),
      // Slow: a tick starts them, a later one takes the answer. Whoever reads but once is told of the slices all the same.
      readers.oplog.read(isFirst ? deadlineMs : 0, signal),
      // A command in a hurry ends before the collections are measured, so the servers are spared that.
      quickStart && (before.clock.tick < 2 || isMeasuringTraffic(before))
        ? ({ kind: 'same' } as const)
        : readers.collections.read(0, signal),
      readers.apps.read(isFirst ? deadlineMs : APPS_DEADLINE_MS, signal),
      readers.heartbeat.read(isFirst ? deadlineMs : APPS_DEADLINE_MS, signal),
      recollection.readMove(),
    ]);
    if (signal.aborted) return;
    if (ofBackups.kind === 'read') backupSets.update(() => (sets = ofBackups.reading));
    if (ofOplog.kind === 'read') oplog = ofOplog.reading;
    if (ofHeartbeat.kind === 'read') heartbeat = ofHeartbeat.reading;
    const work = options.work?.() ?? NO_RUN_TOPOLOGY_CHANGES;
    const read = applyPollToFleetState(before, {
      startedMs,
      endedMs: clock.now(),
      intervalMs: paceMs(),
      ...withoutOwnStall(before, startedMs, { redis: ofRedis, mongo: ofMongo }),
      collections: ofCollections,
      backups: ofBackups,
      apps: ofApps,
      shards: options.shards ?? {},
      removed: work.removed,
      backupRunning: isBackupRunning(),
      scheduledBackups: options.scheduledBackups,
      heartbeat,
    });
    const isLarge = isLargeFleet(read);
    // The figures are most of the change. The page takes them in while the problems are found.
    if (isLarge) fleet.update((now) => ({ ...now, redisFigures: read.redisFigures }), { isPart: true });
    const known = {
      backups: sets,
      oplog,
      heartbeat,
      hasStore,
      proofDays: proofDays(),
      mayLackBackups: options.mayLackBackups ?? false,
      schedules: schedules(),
      rules: options.rules?.() ?? [],
      outlook: options.outlook?.() ?? [],
      slotWork: work.slots,
      halfDone: work.halfDone ?? [],
      changing: work.changing,
      watchedSinceMs: (watchedSinceMs ??= startedMs),
      restarts: profile.restarts,
    };
    if (heartbeat !== null || before.losses) void recollection.readLosses(onlookers > 0);
    recollection.notice({ redis: ofRedis, mongo: ofMongo }, read);
    const after = withFleetProblems(recollection.addTo(read, probes.latest.views), known, probes.latest);
    const hints = hintsIn({ redis: ofRedis, mongo: ofMongo });
    const isDisputed = hints.redis?.includes(MAPS_DIFFER) ?? true;
    const isMeasuring = [ofRedis, ofMongo].some((each) => each.kind === 'read' && each.reading.summary.isMeasuring);
    const isDiagnosing = probes.notice(after, hints, onlookers > 0) || isMeasuring || recollection.isPending;
    fleet.update((now) => ({
      ...after,
      profile: now.profile,
      isDiagnosing,
      events: appendFleetEvents(now.events, fleetEventsBetween(before, after, isDisputed ? after : agreed)),
    }));
    if (!isDisputed) agreed = after;
    const reported = fleet.get().state;
    if (isLarge) await clock.sleep(DRAWING_MS, signal).catch(discardAs('wait-ended'));
    history.add(reported);
    onTick(reported);
    for (const hear of recorders) hear(reported);
    if (isLarge && onlookers > 0) collectGarbageIfDue();
  }

  lifetime.add(() => ended.abort());
  function nextTickMs(): number {
    const { state } = fleet.get();
    if (!quickStart || state.clock.tick !== 1) return paceMs();
    // Doubtful counters are settled only after this time, so the servers are spared the polls before it.
    return (
      state.clock.tookMs + (quickStart.awaitsDiagnosis && isMeasuringTraffic(state) ? HALF_MS.least : QUICK_START_MS)
    );
  }
  const poller = createPoller({ clock, lifetime, intervalMs: nextTickMs, tick, report });
  function hold(): () => void {
    waiting += 1;
    poller.wake();
    const release = poller.hold();
    return () => {
      waiting -= 1;
      release();
    };
  }
  /** Reads on for a while after the last look: whoever looks elsewhere for a minute finds the charts without a hole. */
  function holdAWhile(): () => void {
    const release = hold();
    return () => void clock.sleep(lingerMs, ended.signal).then(release, release);
  }
  function lookOn(): () => void {
    if (onlookers === 0) readers.collections.expire();
    onlookers += 1;
    const leave = (): void => void (onlookers -= 1);
    // Whoever comes back at once has them measured no sooner for it.
    return () => void clock.sleep(COLLECTIONS_PERIOD_MS, ended.signal).then(leave, leave);
  }
  const watched = <State>(value: Live<State>): Live<State> => activateWhileSubscribed(value, holdAWhile);
  const history = createChartHistory(watched, (...asked) => options.recall?.(profile.id, ...asked) ?? []);

  return {
    get profile() {
      return profile;
    },
    redis,
    mongo,
    backups,
    podOperatorOf: options.podOperatorOf,
    fleet: activateWhileSubscribed(watched(fleet), lookOn),
    unattended(hear) {
      recorders.add(hear);
      const release = poller.hold();
      return () => {
        recorders.delete(hear);
        release();
      };
    },
    recollection,
    backupSets: watched(backupSets),
    history: history.of,
    reading: () => nextReading(fleet, hold, ended.signal),
    addEvent,
    backupsChanged: () => {
      backups.expire();
      readers.backups.expire();
      backups.oplog.expire();
      backups.stream.expire();
      readers.oplog.expire();
      heartbeats.expire();
    },
    isReadOnly: () => fleet.get().state.profile.readOnly,
    setReadOnly: (readOnly) => fleet.update((state) => ({ ...state, profile: toFleetProfile(profile, readOnly) })),
    rename(renamed) {
      const becomesProduction = renamed.environment === 'production' && profile.environment !== 'production';
      profile = renamed;
      fleet.update((state) => ({
        ...state,
        profile: toFleetProfile(renamed, state.profile.readOnly || becomesProduction),
      }));
    },
    startQuickly: (how) => void (quickStart = how),
    wake: poller.wake,
    ended: ended.signal,
  };
}

const isMeasuringTraffic = ({ redis, mongo }: FleetState): boolean => Boolean(redis?.isMeasuring || mongo?.isMeasuring);

/** The state after the next tick. Every tick changes the clock, so every tick is told. */
function nextReading(fleet: Live<FleetState>, hold: () => () => void, ended: AbortSignal): Promise<FleetState> {
  const { promise, resolve, reject } = Promise.withResolvers<FleetState>();
  const tick = fleet.get().state.clock.tick;
  const unsubscribe = fleet.subscribe(() => {
    const { state } = fleet.get();
    if (state.clock.tick > tick) resolve(state);
  });
  const release = hold();
  const end = (): void => reject(appError('cancelled', 'fleet.profile-disconnected-while-being-read'));
  ended.addEventListener('abort', end, { once: true });
  if (ended.aborted) end();
  return promise.finally(() => {
    unsubscribe();
    release();
    ended.removeEventListener('abort', end);
  });
}

/** The Redis of a connection, with its nodes as the board shows them. If it has never been read, this throws the reason. */
export async function requireRedisWithState(
  session: Session,
): Promise<{ readonly redis: RedisAccess; readonly fleet: FleetState }> {
  const { redis } = session;
  if (redis === null) throw appError('not_found', 'fleet.profile-no-redis');
  const { state } = session.fleet.get();
  const fleet = state.redis === null ? await session.reading() : state;
  if (fleet.redis === null && fleet.trouble.redis !== null) throw fleetReadErrorToAppError(fleet.trouble.redis);
  return { redis, fleet };
}
