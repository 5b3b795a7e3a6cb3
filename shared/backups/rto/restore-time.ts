// Estimates how long a restore takes, from the time that each of its steps took before on this deployment. Pure.
//
// The work of a step is counted in a unit of its own. The constants express its fixed costs in that unit, so that a small restore does not
// pass for a slow one. No speed is assumed: that comes from the timings alone.

import type { WriteActivity } from '../../timeline/activity.ts';

/** The steps of `backup.restore` that grow with the data. */
export const TIMED_RESTORE_STEPS = [
  'verify-set',
  'verify-oplog',
  'mongo-load',
  'mongo-compare',
  'mongo-replay',
  'mongo-index',
  'redis-replay',
  'redis-restore',
  'redis-compare',
] as const;
export type TimedRestoreStep = (typeof TIMED_RESTORE_STEPS)[number];

export type RestoreWorkload = Readonly<Partial<Record<TimedRestoreStep, number>>>;

export interface RestoreTiming {
  readonly step: string;
  readonly work: number;
  readonly tookMs: number;
  readonly atMs: number;
  /** The data of a replica set went to a standalone server, as in a drill. */
  readonly isStandalone?: boolean | undefined;
}

export interface MongoRestoreSize {
  readonly bytes: number;
  readonly documents: number;
  readonly collections: number;
  readonly indexes: number;
}

export interface RedisRestoreSize {
  readonly bytes: number;
  readonly keys: number;
}

export interface ReplaySize {
  readonly writes: number;
  readonly slices: number;
}

export const backupVerifyWorkload = (bytes: number): RestoreWorkload => ({ 'verify-set': 20e6 + bytes });

export function mongoRestoreWorkload(
  { bytes, documents, collections, indexes }: MongoRestoreSize,
  replay: ReplaySize | null,
): RestoreWorkload {
  const loaded = 1e6 * (1 + collections) + 300 * documents + bytes;
  const replayed = replay && 500 + 20 * replay.slices + replay.writes;
  return {
    'mongo-load': loaded,
    'mongo-compare': loaded,
    'mongo-index': 5000 * (1 + indexes) + documents,
    ...(replayed && { 'verify-oplog': replayed, 'mongo-replay': replayed }),
  };
}

export function redisRestoreWorkload({ bytes, keys }: RedisRestoreSize, replay: ReplaySize | null): RestoreWorkload {
  const loaded = 5000 + keys + bytes / 1000;
  return {
    'redis-restore': loaded,
    'redis-compare': loaded,
    ...(replay && { 'redis-replay': 400_000 + 3 * loaded + 2000 * replay.slices + replay.writes }),
  };
}

/** A step of the activity that lies partly in the period counts by its share. */
export function writesBetween(activities: readonly WriteActivity[], fromMs: number, toMs: number): number {
  let writes = 0;
  for (const { stepMs, counts } of activities)
    for (const [atMs, count] of counts)
      writes += (count * Math.max(0, Math.min(toMs, atMs + stepMs) - Math.max(fromMs, atMs))) / stepMs;
  return writes;
}

/** Timings say nothing of a restore that is larger by more than this. */
const MOST_EXTRAPOLATION = 100;

/** A drill compares in its own way. Until a restore has timed them, the comparisons count as this share of the loading. */
const STAND_INS: Readonly<Partial<Record<TimedRestoreStep, readonly [TimedRestoreStep, number]>>> = {
  'mongo-compare': ['mongo-load', 0.2],
  'redis-compare': ['redis-restore', 0.5],
};

/** A primary also writes its oplog. On MongoDB 8.0 an insert costs it 1.4 times what it costs a standalone server, and an update twice. */
export const OPLOG_OVERHEAD_FACTORS: RestoreWorkload = { 'mongo-load': 1.4, 'mongo-replay': 1.7 };

/** Null if one of the steps was never timed at a comparable size. */
export function estimateRestoreMs(timings: readonly RestoreTiming[], work: RestoreWorkload): number | null {
  const steps = TIMED_RESTORE_STEPS.map((step) => (work[step] === undefined ? 0 : stepMs(timings, step, work[step])));
  return steps.every((ms) => ms !== null) ? sum(steps) : null;
}

function stepMs(timings: readonly RestoreTiming[], step: TimedRestoreStep, work: number): number | null {
  const all = timings.filter((timing) => timing.step === step);
  const onReplicaSet = all.filter(({ isStandalone }) => !isStandalone);
  const own = onReplicaSet.some((timing) => 4 * timing.work >= work) ? onReplicaSet : all;
  const times = own.map(
    ({ tookMs, isStandalone }) => tookMs * (isStandalone ? (OPLOG_OVERHEAD_FACTORS[step] ?? 1) : 1),
  );
  if (own.some((timing) => timing.work * MOST_EXTRAPOLATION >= work))
    return (work * sum(times)) / sum(own.map((timing) => timing.work));
  const [other, share = 0] = STAND_INS[step] ?? [];
  const otherMs = other ? stepMs(timings, other, work) : null;
  return otherMs === null ? null : otherMs * share;
}

const KEPT_TIMINGS = 5;
const LARGEST_LASTS_MS = 90 * 24 * 3_600_000;

/** Keeps the newest of each step, and the largest: a few restores of one small collection must not displace a whole drill. */
export function withRestoreTiming(timings: readonly RestoreTiming[], added: RestoreTiming): readonly RestoreTiming[] {
  const isAlike = ({ step, isStandalone }: RestoreTiming): boolean =>
    step === added.step && isStandalone === added.isStandalone;
  const own = [...timings.filter(isAlike), added];
  const newest = own.slice(-KEPT_TIMINGS);
  const larger = own.filter(
    ({ work, atMs }) => added.atMs - atMs < LARGEST_LASTS_MS && newest.every((each) => 2 * each.work < work),
  );
  return [...timings.filter((each) => !isAlike(each)), ...larger.slice(0, 1), ...newest];
}

/** Joins the timings that two consoles have noted without knowing of each other. */
export function joinRestoreTimings(a: readonly RestoreTiming[], b: readonly RestoreTiming[]): readonly RestoreTiming[] {
  const all = new Map([...a, ...b].map((each) => [`${each.step} ${each.atMs} ${each.work} ${each.tookMs}`, each]));
  return [...all.values()].sort((one, other) => one.atMs - other.atMs).reduce(withRestoreTiming, []);
}

export const sum = (values: readonly number[]): number => values.reduce((all, value) => all + value, 0);

/** Rounds up to the second, or from ten minutes on to the minute. */
export function roundUpEstimateMs(ms: number): number {
  const unitMs = ms < 600_000 ? 1000 : 60_000;
  return Math.max(1, Math.ceil(ms / unitMs)) * unitMs;
}
