// Notes how long the steps of a restore took, and estimates the next restore from those timings.

import { clusterTimeToMs } from '../../../shared/backups/moment.ts';
import {
  redisRestoreWorkload,
  type RedisRestoreSize,
  type RestoreTiming,
  type RestoreWorkload,
  estimateRestoreMs,
  mongoRestoreWorkload,
  OPLOG_OVERHEAD_FACTORS,
  sum,
  backupVerifyWorkload,
  type TimedRestoreStep,
} from '../../../shared/backups/rto/restore-time.ts';
import { isInAdminDatabase } from '../../servers/mongo/collections/names.ts';
import { planRedisPitr } from '../recovery/planner.ts';
import { backupContentsOf } from '../set/manifest-figures.ts';
import type { Manifest } from '../set/manifest.ts';
import type { RecoveryContext, RunContext } from '../context.ts';
import { addRestoreTiming, nullOnErrorOrTimeout, readRestoreTimings } from '../recovery/rto-files.ts';
import { readPitrHistory, replaySizeBetween } from '../recovery/rto-forecast.ts';
import { collectionsToRestore, type RestorePlanData } from './plan/choice.ts';
import { journalKey } from '../../../shared/model/runs/journal-key.ts';
import { ownershipOfManifest } from '../stores/planned-copy.ts';

type Stores = Pick<RecoveryContext, 'backups' | 'clock'>;

export async function recordRedisReplayTiming(
  context: Stores,
  base: Manifest,
  toMs: number,
  tookMs: number,
): Promise<void> {
  const step = 'redis-replay';
  const noting = redisWorkAt(context, base, toMs).then((work) =>
    note(context, base, { step, work: work[step]!, tookMs }),
  );
  await nullOnErrorOrTimeout(noting, context.clock);
}

const sourceOf = async (backups: Stores['backups'], manifest: Manifest): Promise<string> =>
  (await ownershipOfManifest(backups, manifest)).profileId;

async function note(
  { backups, clock }: Stores,
  manifest: Manifest,
  timing: Omit<RestoreTiming, 'atMs'>,
): Promise<void> {
  return addRestoreTiming(backups, await sourceOf(backups, manifest), { ...timing, atMs: clock.now() });
}

async function redisWorkAt({ backups }: Stores, base: Manifest, toMs: number): Promise<RestoreWorkload> {
  const history = await readPitrHistory(backups, await sourceOf(backups, base), 'redis');
  return redisRestoreWorkload(redisBackupSize(base), replaySizeBetween(history, base.startedMs, toMs));
}

export function redisBackupSize(manifest: Manifest): RedisRestoreSize {
  const { redis, sizes } = backupContentsOf(manifest);
  return { keys: redis!.keys, bytes: sizes!.bytes.redis };
}

export const REPLAYED_DOCS_JOURNAL_KEY = journalKey<number>('replayed-documents');
export const REPLAYED_KEYS_JOURNAL_KEY = journalKey<RedisRestoreSize>('replayed-keys');
type Recorded = RunContext['recorded'];

/** Null if it is unknown. A replay or Redis counts whole even if only a part of it is chosen. */
export function estimateRestoreDuration(context: RecoveryContext, data: RestorePlanData): Promise<number | null> {
  const estimate = async (): Promise<number | null> => {
    const manifest = await manifestOf(context, data);
    const timings = await readRestoreTimings(context.backups, await sourceOf(context.backups, manifest));
    if (timings.length === 0) return null;
    const { work, bytes } = await workOf(context, data, manifest, () => undefined);
    const ms = estimateRestoreMs(timings, work);
    // The limit holds for the loading, and again for the comparison.
    return ms && Math.max(ms, (2 * bytes * 1000) / (data.bytesPerSecond ?? Infinity));
  };
  return nullOnErrorOrTimeout(estimate(), context.clock);
}

export async function recordRestoreStepTiming(
  context: RunContext,
  data: RestorePlanData,
  step: TimedRestoreStep,
  tookMs: number,
): Promise<void> {
  const manifest = await manifestOf(context, data);
  if (passesOverSome(data, manifest, step)) return;
  const { work } = await workOf(context, data, manifest, context.recorded);
  const hello = step in OPLOG_OVERHEAD_FACTORS && (await context.mongo!.client().db('admin').command({ hello: 1 }));
  const isStandalone = hello && hello['setName'] === undefined && manifest.mongo!.clusterTime !== null;
  await note(context, manifest, { step, work: work[step]!, tookMs, ...(isStandalone && { isStandalone }) });
}

/** How much of its work such a step did is not known. */
function passesOverSome({ mongo, redis }: RestorePlanData, manifest: Manifest, step: TimedRestoreStep): boolean {
  if (step.startsWith('redis-')) return (redis!.keys ?? redis!.database) !== undefined;
  if (step === 'mongo-compare') return mongo!.hasOplog === true;
  if (step !== 'mongo-replay') return false;
  const all = manifest.mongo!.collections.filter((each) => !isInAdminDatabase(each));
  return mongo!.replay!.isOfDump === true || collectionsToRestore(manifest, mongo!).length < all.length;
}

function manifestOf({ backups }: Stores, { set, fetchFrom }: RestorePlanData): Promise<Manifest> {
  return backups.manifestOf(set, fetchFrom ?? undefined);
}

async function workOf(
  context: RecoveryContext,
  { mongo, redis }: RestorePlanData,
  manifest: Manifest,
  recorded: Recorded,
) {
  const { backups, profile, signal } = context;
  const work: RestoreWorkload = {};
  let bytes = 0;
  if (mongo) {
    const chosen = collectionsToRestore(manifest, mongo);
    const all = (figure: 'sizeBytes' | 'documents' | 'indexes'): number => sum(chosen.map((each) => each[figure]));
    const documents = recorded(REPLAYED_DOCS_JOURNAL_KEY) ?? all('documents');
    const history = mongo.replay && (await readPitrHistory(backups, await sourceOf(backups, manifest), 'mongo'));
    const replay = history ? replaySizeBetween(history, manifest.startedMs, endOf(mongo.replay!.upTo)) : null;
    bytes = all('sizeBytes');
    const size = { bytes, documents, collections: chosen.length, indexes: all('indexes') };
    Object.assign(work, backupVerifyWorkload(bytes), mongoRestoreWorkload(size, replay));
  }
  if (redis?.time) {
    const base = (await planRedisPitr(backups, profile.id, redis.time, signal)).histories[0]!.set.manifest;
    const replayed = recorded(REPLAYED_KEYS_JOURNAL_KEY);
    bytes += redisBackupSize(base).bytes;
    Object.assign(
      work,
      replayed ? redisRestoreWorkload(replayed, null) : await redisWorkAt(context, base, redis.time.atMs),
    );
  } else if (redis) {
    bytes += redisBackupSize(manifest).bytes;
    Object.assign(work, backupVerifyWorkload(bytes), redisRestoreWorkload(redisBackupSize(manifest), null));
  }
  return { work, bytes };
}

/** Writes are counted by the second, so a moment within one counts all of it. */
const endOf = (moment: string): number => clusterTimeToMs(moment) + (moment.endsWith('.0') ? 0 : 1000);
