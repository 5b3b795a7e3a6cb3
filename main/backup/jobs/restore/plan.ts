// This file plans a restore and its warnings. It reads the backup set and the servers, and changes neither.

import { discardAs } from '../../../../shared/errors/discard.ts';
import { splitKeyFamilies } from '../../../../shared/views/redis/stale-caches.ts';
import { appError } from '../../../kit/app-error.ts';
import type { Plan } from '../../../../shared/model/run.ts';
import { formatClusterTimeUtc } from '../../../../shared/backups/moment.ts';
import { someOf, textsOf, type Text } from '../../../../shared/text.ts';
import { readDocumentCounts } from '../../../servers/mongo/collections/collection-totals.ts';
import { planRestoreCollections } from '../../restore/plan/plan-collections.ts';
import { readPersistenceModes } from '../../redis/restore/target.ts';
import {
  collectionsToRestore,
  restoreTargetDatabases,
  restoreTargetNamespace,
  type RedisRestoreOptions,
  type RestorePlanData,
} from '../../restore/plan/choice.ts';
import type { RestoreRequest } from '../../restore/plan/request.ts';
import { resolveBackupCopy } from '../../stores/planned-copy.ts';
import type { Manifest, CollectionManifest } from '../../set/manifest.ts';
import {
  storageNamespaceOf,
  readCollectionsOfDatabases,
  type CollectionsByName,
} from '../../../servers/mongo/collections/list-collections.ts';
import { namespaceOf, parseNamespace } from '../../../servers/mongo/collections/names.ts';
import { isRefused, withMongoErrors } from '../../../servers/mongo/errors.ts';
import { readInternalNamespaces, type InternalNamespaces } from '../../../servers/mongo/own-names.ts';
import type { PlanDraft } from '../../../steps/step.ts';
import type { JobContext } from '../../context.ts';
import { backupQualityWarnings } from './forecast/quality-warnings.ts';
import { errorPart } from '../../../kit/app-error.ts';
import { unknownIf } from '../../../kit/evidence.ts';
import { mapSideBySide } from '../../../servers/mongo/wire/distance.ts';
import type { RestoreWords } from '../word-keys.ts';
import { generalWarning, lossWarning } from '../../../steps/make-steps.ts';
import { ownershipOfManifest } from '../../stores/planned-copy.ts';
import { addedCollectionsWarnings } from '../../../inventory/affected/words.ts';
import { rescueOwnerOf } from '../../../../shared/model/backup.ts';

const text = textsOf<RestoreWords>();

const DATABASES_AT_ONCE = 4;

/** Plans the restore from the backup `id`. That covers MongoDB, and also Redis unless Redis is restored to a point in time. */
export async function planRestoreFromBackup(
  context: JobContext,
  request: RestoreRequest,
  id: string,
): Promise<PlanDraft<RestorePlanData>> {
  const { expects, remarks } = request;
  const { set, store, fetchFrom } = await resolveBackupCopy(context, { set: id, store: request.store });
  const manifest = await context.backups.manifestOf(set, store.id);
  const [ofMongo, internal] = await Promise.all([
    request.mongo && planRestoreCollections(context, manifest, request.source, request.mongo),
    // An in-place plan lists the collections first, so this read goes out beside that one. Its error is reported later.
    request.mongo?.where.mode === 'in-place' && context.mongo
      ? readInternalNamespaces(context.mongo.client()).catch(discardAs('optional'))
      : undefined,
  ]);
  const mongo = ofMongo?.data ?? null;
  const keys =
    request.redis?.when.kind === 'backup' ? { ...request.redis.options, ...definitionLabelsOf(manifest) } : null;
  if (keys?.removesNewer && !isSavedByCopy(manifest, keys))
    throw appError('bad_request', 'backup.only-with-redis-time', {}, { details: { field: 'redisUntil' } });
  const redis = keys && (backupRedisFunctionCount(manifest) > 0 ? keys : withoutFunctions(keys));
  const allOfMongo = (request.mongo?.what.databases ?? request.mongo?.what.collections) === undefined;
  const data: RestorePlanData = {
    set,
    fetchFrom,
    mongo,
    redis,
    bytesPerSecond: request.bytesPerSecond,
    isWhole:
      (mongo === null ? manifest.mongo === null : allOfMongo && !mongo.replay && !mongo.leftOut) &&
      (redis === null ? manifest.redis === null : !isPartOfRedis(redis, manifest)) &&
      manifest.mongo?.missing === undefined,
  };
  const own = context.profile.redis?.database;
  const ofCollections = mongo
    ? await mongoChanges(context, collectionsToRestore(manifest, mongo), mongo, ofMongo!.live, internal)
    : [];
  return {
    title:
      mongo?.replay && !redis
        ? text(`plan.mongo.${mongo.mode}`, { set, moment: formatClusterTimeUtc(mongo.replay.upTo) })
        : text(titleKey(mongo?.mode ?? null, redis), { set }),
    changes: [
      ...ofCollections,
      ...(redis ? [redisChange(manifest, redis)] : []),
      ...(redis?.functions ? [functionsChange(manifest, redis.functions)] : []),
    ],
    warnings: [
      ...addedCollectionsWarnings(ofMongo?.added ?? []),
      ...(mongo && remarks.has('renames-some') ? notRenamed(manifest, mongo) : []),
      ...(redis?.removesNewer ? [lossWarning(text('warning.time.removes'))] : []),
      ...(await backupQualityWarnings(context, manifest, data, { ...expects, allOfMongo })),
      ...(await warnings(context, manifest, data)),
      ...(redis && own !== undefined && redis.database === undefined
        ? [text('warning.redisDatabases', { database: own })]
        : []),
      ...(remarks.has('leaves-redis') && manifest.redis ? [generalWarning(redisLeft(manifest))] : []),
      ...(['taken', 'direct'] as const).flatMap((key) =>
        ofMongo?.[key].length ? [text(`warning.${key}`, { names: ofMongo[key].join(', ') })] : [],
      ),
    ],
    wayBack: restoreWayBack(data),
    onlyAdds: mongo?.mode === 'beside' && redis === null,
    data,
  };
}

function notRenamed(manifest: Manifest, mongo: NonNullable<RestorePlanData['mongo']>): readonly Text[] {
  const chosen = mongo.only ?? collectionsToRestore(manifest, mongo).map(namespaceOf);
  const others = chosen.filter((namespace) => mongo.names?.[namespace] === undefined);
  return others.length === 0 ? [] : [lossWarning(text('warning.notRenamed', { names: others.join(', ') }))];
}

/** Null for keys alone, whose way back is the undo log. */
export function restoreWayBack({ mongo }: RestorePlanData): Text | null {
  if (mongo === null) return null;
  return text(mongo.mode === 'beside' ? 'wayBack.onlyBeside' : `wayBack.${mongo.keepOld ? 'kept' : 'dropped'}`);
}

/** The title covers both databases, because `beside` applies only to MongoDB: Redis keys are restored in place. */
function titleKey(mongo: 'beside' | 'in-place' | null, redis: RedisRestoreOptions | null): Parameters<typeof text>[0] {
  if (redis === null) return mongo === 'in-place' ? 'plan.inPlace' : 'plan.title';
  const keys = redis.conflict === 'replace' ? 'replace' : 'missing';
  return mongo === null ? `plan.redis.${keys}` : `plan.${mongo === 'in-place' ? 'inPlace' : 'beside'}.${keys}`;
}

async function mongoChanges(
  { mongo, isConfirmed }: JobContext,
  collections: readonly CollectionManifest[],
  { mode, replay, ...chosen }: NonNullable<RestorePlanData['mongo']>,
  known: ReadonlyMap<string, CollectionsByName>,
  internal: InternalNamespaces | undefined,
): Promise<Plan['changes']> {
  const client = mongo!.client();
  const younger = (chosen.younger ?? []).map((namespace) => ({ ...parseNamespace(namespace), documents: 0 }));
  const placed = [...collections, ...younger].map((collection) => ({
    ...restoreTargetNamespace(chosen, collection),
    documents: collection.documents,
  }));
  const databases = restoreTargetDatabases(chosen).filter((name) => placed.some(({ database }) => database === name));
  const unread = databases.filter((name) => !known.has(name));
  const [own, live] = await withMongoErrors(errorPart('server.primary'), () =>
    Promise.all([internal ?? readInternalNamespaces(client), readCollectionsOfDatabases(client, unread)]),
  );
  return mapSideBySide(client, databases, DATABASES_AT_ONCE, (database) =>
    withMongoErrors(database, async () => {
      const names = known.get(database) ?? live.get(database)!;
      const mine = placed.filter((each) => each.database === database);
      const replaced = mine.filter(({ name }) => names.has(name));
      const stored = replaced.filter(({ name }) => names.get(name)?.type !== 'view');
      // A backup counts the buckets of a time series, and not its measurements.
      const places = stored.map(({ name }) => storageNamespaceOf({ database, name, ...names.get(name)! }));
      const counts = isConfirmed ? null : await readDocumentCounts(client, places).catch(unknownIf(isRefused));
      const documents = counts && [...counts.values()].reduce((sum, count) => sum + count, 0);
      return {
        where: database,
        now: text('change.now', {
          collections: [...names.keys()].filter((name) => !name.startsWith('system.') && !own.hasCollection(name))
            .length,
        }),
        // The number of documents after an oplog replay is not known in advance.
        after: text(`change.${mode === 'in-place' ? 'inPlace' : 'beside'}${replay ? '.until' : ''}`, {
          ...(replay && { moment: formatClusterTimeUtc(replay.upTo), names: someOf(mine.map(({ name }) => name)) }),
          collections: mine.length,
          documents: mine.reduce((sum, { documents }) => sum + documents, 0),
          replaced: replaced.length,
          database,
        }),
        ...(replaced.length > 0 &&
          documents !== null && { seen: text('change.seen', { documents, replaced: replaced.length }) }),
      };
    }),
  );
}

/**
 * True if this is the rescue backup that a copy of keys took for this pattern and database. Other rescue backups may hold only one server or a
 * few keys, so a key that they lack need not be newer.
 */
function isSavedByCopy({ parameters }: Manifest, { keys = '', database }: RedisRestoreOptions): boolean {
  const { savedKeys = '', savedDatabases = '' } = parameters;
  return splitKeyFamilies(savedKeys).includes(keys) && savedDatabases.split(',').includes(String(database));
}

function withoutFunctions({ functions: _functions, ...options }: RedisRestoreOptions): RedisRestoreOptions {
  return options;
}

/** True if the restored keys will differ from the whole backup: the restore selects some of them, or shifts their expiry times. */
function isPartOfRedis({ keys, database, shiftsTimes, functions }: RedisRestoreOptions, manifest: Manifest): boolean {
  const leavesFunctions = functions === undefined && backupRedisFunctionCount(manifest) > 0;
  return keys !== undefined || database !== undefined || shiftsTimes === true || leavesFunctions;
}

/** Counts one shard, because all shards have the same functions. */
export function backupRedisFunctionCount({ redis }: Manifest): number {
  return Math.max(0, ...(redis?.shards ?? []).map(({ functions }) => functions));
}

function redisChange({ redis }: Manifest, { conflict, ...part }: RedisRestoreOptions): Plan['changes'][number] {
  const keys = redis!.shards.reduce((sum, shard) => sum + shard.keys, 0);
  const isPart = part.keys !== undefined || part.database !== undefined;
  const database = part.database ?? (redis!.shards.some(({ keysElsewhere }) => keysElsewhere > 0) ? null : 0);
  return {
    where: 'Redis',
    now: database === null ? text('change.redis.nowEverywhere') : text('change.redis.nowIn', { database }),
    after: isPart
      ? text(`change.redis.part.${part.removesNewer ? 'removes' : conflict}`, {
          pattern: part.keys ?? '*',
          database: part.fromDatabase ?? part.database ?? '*',
        })
      : text(`change.redis.${conflict}`, { keys }),
  };
}

function functionsChange(manifest: Manifest, functions: 'missing' | 'replace'): Plan['changes'][number] {
  const libraries = backupRedisFunctionCount(manifest);
  return {
    where: 'Redis',
    now: text('change.functions.now'),
    after: text(`change.functions.${functions}`, { libraries }),
  };
}

/** Describes what restoring Redis would do, for a side-by-side restore that skips it. */
function redisLeft({ redis }: Manifest): Text {
  return text('warning.redisBeside', { keys: redis!.shards.reduce((sum, { keys }) => sum + keys, 0) });
}

async function warnings(context: JobContext, manifest: Manifest, data: RestorePlanData): Promise<readonly Text[]> {
  const { profile, redis } = context;
  const { mongo } = manifest;
  const { profileId, ownership, sharedWith } = await ownershipOfManifest(context.backups, manifest);
  const signsIn = (profile.mongo?.username ?? profile.mongo?.signIn) !== undefined;
  const hasKeysWithTtl = manifest.redis?.shards.some(({ keysWithTtl }) => keysWithTtl > 0);
  // A check reads it again, and says the same.
  const nodes = data.redis && redis ? await readPersistenceModes(redis).catch(discardAs('tried-again', [])) : [];
  return [
    ...([profile.id, rescueOwnerOf(profile.id)].includes(sharedWith ?? profileId)
      ? []
      : [text('warning.otherProfile', { profileId })]),
    ...(ownership === 'presumed' ? [lossWarning(text('warning.presumed'))] : []),
    ...(data.mongo && mongo?.unconfirmed ? [lossWarning(text('warning.unconfirmed'))] : []),
    ...(data.mongo?.mode === 'in-place' ? [inPlaceWarning(data.mongo)] : []),
    ...(data.mongo?.younger ? [generalWarning(text('warning.younger', { names: data.mongo.younger.join(', ') }))] : []),
    ...(data.mongo?.replay && (data.mongo.accounts || (data.mongo.replay.everyDatabase && signsIn))
      ? [generalWarning(text('warning.replayAccounts'))]
      : []),
    ...(data.mongo?.accounts ? [text('warning.accounts')] : []),
    ...(data.mongo?.accountsFrom
      ? [generalWarning(text('warning.accountsFrom', { set: data.mongo.accountsFrom }))]
      : []),
    ...(data.mongo?.lacksAdminAccounts ? [text('warning.accounts.admin')] : []),
    ...(nodes.some(({ keeps }) => keeps === 'nothing') && !data.redis?.saves ? [text('warning.redisNotKept')] : []),
    ...(data.redis?.shiftsTimes && hasKeysWithTtl ? [text('warning.redisTimes')] : []),
    ...(data.redis && !data.redis.functions && backupRedisFunctionCount(manifest) > 0
      ? [text('warning.functions')]
      : []),
  ];
}

function inPlaceWarning({ replay, keepOld }: NonNullable<RestorePlanData['mongo']>): Text {
  const key = `warning.inPlace${replay ? '.until' : ''}${keepOld ? '' : '.dropped'}` as const;
  const warning = replay ? text(key, { moment: formatClusterTimeUtc(replay.upTo) }) : text(key);
  return keepOld ? generalWarning(warning) : lossWarning(warning);
}

export function definitionLabelsOf({ redis }: Manifest): Pick<RedisRestoreOptions, 'definitions'> {
  const definitions = [...new Set(redis?.shards.flatMap((shard) => shard.definitions ?? []))];
  return definitions.length > 0 ? { definitions } : {};
}
