// Describes a restore, a cut-over or a cut-back as the change of which the inventory says whom it affects.

import {
  PLAN_READING_MS,
  type ChangeEffect,
  type CollectionsChange,
  type DataChange,
  type KeysChange,
} from '../../inventory/affected/affected.ts';
import { KeySampler } from '../../inventory/key-sampler.ts';
import { namespaceOf, parseNamespace } from '../../servers/mongo/collections/names.ts';
import type { ReplayContext } from '../context.ts';
import type { CutBackPlanData, CutOverEntry, CutOverPlanData } from '../mongo/in-place/cut-over-plan.ts';
import { preRestoreCollectionName, stagingCollectionName } from '../mongo/in-place/restore-names.ts';
import { planRedisPitr } from '../recovery/planner.ts';
import {
  collectionsToRestore,
  restoreTargetNamespace,
  type RedisRestoreOptions,
  type RestorePlanData,
} from '../restore/plan/choice.ts';
import { replayIntoTempBackup } from '../scratch/replay-redis.ts';
import { openPlannedBackup, ownershipOfManifest } from '../stores/planned-copy.ts';
import { HeldJobs } from './held-jobs.ts';
import { sampleBackupCollections, sampleBackupKeys, sampleStreamKeys } from './old-data.ts';
import { countsFor } from '../../../shared/backups/stores/own-sets.ts';

export async function restoreChange(
  context: ReplayContext,
  data: RestorePlanData,
  system: DataChange['system'],
): Promise<DataChange | null> {
  if (system === 'redis') return data.redis && keysChange(context, data, data.redis);
  return data.mongo?.mode === 'in-place' ? collectionsChange(context, data, data.mongo) : null;
}

export function effectOnQueues({ queues, conflict, removesNewer }: RedisRestoreOptions): ChangeEffect {
  if (queues) return ({ replace: 'replaces', merge: 'mixes' } as const)[queues];
  return conflict !== 'replace' ? 'fills' : removesNewer ? 'replaces' : 'overwrites';
}

async function keysChange(
  context: ReplayContext,
  data: RestorePlanData,
  redis: RedisRestoreOptions,
): Promise<KeysChange> {
  const { backups, profile, signal, runId } = context;
  const { time, keys = '*', database = null, fromDatabase, removesNewer = false } = redis;
  const sampler = new KeySampler();
  const held = time && runId === undefined ? new HeldJobs(time.atMs) : undefined;
  const briefly = () => ({ sampler, signal, held, untilMs: performance.now() + PLAN_READING_MS });
  const histories = time && (await planRedisPitr(backups, profile.id, time, signal)).histories;
  const set = !time
    ? await openPlannedBackup(context, data)
    : runId === undefined
      ? histories![0]!.set
      : await replayIntoTempBackup(context, time, runId);
  const hasAllKeys = await sampleBackupKeys(set, { ...briefly(), ...(runId !== undefined && { untilMs: Infinity }) });
  const hasAllWrites = !time || (await sampleStreamKeys(histories!, time.atMs, briefly())) || runId !== undefined;
  const inTarget = <Value>(all: Iterable<readonly [database: number, Value]>): (readonly [number, Value])[] =>
    [...all].flatMap(([number, value]) =>
      number === (fromDatabase ?? number) ? [[fromDatabase === undefined ? number : database!, value] as const] : [],
    );
  return {
    system: 'redis',
    effect: effectOnQueues(redis),
    database,
    patterns: [keys],
    old: {
      keys: new Map(inTarget(sampler.keys)),
      isWhole: hasAllKeys && hasAllWrites,
      ...(held && { held: inTarget(held.keys) }),
    },
    typed: [keys],
    isWithMongo: data.mongo?.mode === 'in-place',
    reachesNewer: removesNewer || redis.queues === 'replace',
  };
}

async function collectionsChange(
  context: ReplayContext,
  data: RestorePlanData,
  mongo: NonNullable<RestorePlanData['mongo']>,
): Promise<CollectionsChange> {
  const set = await openPlannedBackup(context, data);
  const chosen = collectionsToRestore(set.manifest, mongo).filter(({ type }) => type === 'collection');
  const targetOf = (namespace: string): string => namespaceOf(restoreTargetNamespace(mongo, parseNamespace(namespace)));
  const old = await sampleBackupCollections(set, chosen);
  const verdict = await ownershipOfManifest(context.backups, set.manifest);
  return {
    system: 'mongo',
    effect: 'replaces',
    namespaces: [...chosen.map(namespaceOf), ...(mongo.younger ?? [])].map(targetOf),
    old: old.map((each) => ({ ...each, namespace: targetOf(each.namespace) })),
    // After a total loss, the new connection often has the old one's name.
    isRecovery: !countsFor(verdict, context.profile.id) || verdict.ownership === 'presumed',
  };
}

export function cutOverChange({ runId }: ReplayContext, { id, entries }: CutOverPlanData): CollectionsChange {
  const stored = entries.filter(({ type }) => type === 'collection');
  // By the time of the exchange, a run has moved each of them beside its live collection.
  const placeOf = (each: CutOverEntry): string =>
    runId ? `${each.database}.${stagingCollectionName(id, each)}` : namespaceOf(each.at);
  const copies = Object.fromEntries(stored.map((each) => [namespaceOf(each), placeOf(each)]));
  return { system: 'mongo', effect: 'replaces', namespaces: Object.keys(copies), copies };
}

export function cutBackChange(_context: unknown, { id, placements }: CutBackPlanData): CollectionsChange {
  const stored = placements.filter(({ restored }) => restored.type === 'collection');
  const copies = Object.fromEntries(
    stored.map((each) => [namespaceOf(each), `${each.database}.${preRestoreCollectionName(id, each)}`]),
  );
  return { system: 'mongo', effect: 'replaces', namespaces: Object.keys(copies), copies };
}
