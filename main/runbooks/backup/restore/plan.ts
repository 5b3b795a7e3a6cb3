// What a restore would do, and what to know before: read from the set and the servers, and changing neither.

import { AppError } from '../../../../shared/errors.ts';
import type { Plan } from '../../../../shared/model/run.ts';
import { formatClusterTimeUtc } from '../../../../shared/backups/moment.ts';
import { someOf, text, type Text } from '../../../../shared/text.ts';
import { accountCollections, parseNamespace } from '../../../backup/mongo/collections/names.ts';
import { readCollectionsByName } from '../../../backup/mongo/in-place/put-in-place.ts';
import { readPersistenceModes } from '../../../backup/redis/restore/target.ts';
import type { Manifest, CollectionManifest } from '../../../backup/set/manifest.ts';
import { isUnauthorized } from '../../../mongo/errors.ts';
import { readInternalNamespaces } from '../../../mongo/own-names.ts';
import type { PlanDraft, RunbookContext } from '../../../runbook/runbook.ts';
import { withMongoErrors } from '../../mongo/primary.ts';
import { resolveBackupCopy } from '../stored-set.ts';
import {
  isUnrenamableCollection,
  chooseRestoreCollections,
  collectionsToRestore,
  mayMatchNewerCollections,
  planInPlaceRestore,
  restoreTargetDatabases,
  restoreTargetNamespace,
  type MongoRestoreSelection,
  type RedisRestoreOptions,
  type RestorePlanData,
} from './choice.ts';
import { backupQualityWarnings } from './forecast/mark-warnings.ts';
import { namespacesCreatedInOplog, planOplogReplay } from './replay.ts';
import { appError, errorPart } from '../../../kit/app-error.ts';
import type { RestoreRequest } from './parameters.ts';

/** Redis is restored as the set holds it. */
export async function planRestoreFromBackup(
  context: RunbookContext,
  asked: RestoreRequest & { readonly set: string },
): Promise<PlanDraft<RestorePlanData>> {
  const { what, until, mode, keepOld, accounts, rate } = asked;
  const { set, store, fetchFrom } = await resolveBackupCopy(context, asked);
  const manifest = await context.backups.manifestOf(set, store.id);
  const mongo = what !== 'redis' && manifest.mongo !== null && context.mongo !== null;
  const couldRedis = what !== 'mongo' && manifest.redis !== null && context.redis !== null;
  const namesKeys = asked.redisKeys !== undefined || asked.redisDatabase !== undefined;
  const isOnlyBeside = what === 'usual' && mongo && mode === 'beside' && !namesKeys;
  const leavesRedis = couldRedis && isOnlyBeside;
  const wanted = {
    mongo: what !== 'redis',
    redis: what !== 'mongo' && !isOnlyBeside,
    allOfMongo: asked.databases === undefined && asked.collections === undefined,
  };
  const redis = couldRedis && !leavesRedis;
  if (!mongo && !redis) throw nothingToRestore(set, what, manifest);
  if (until !== undefined) requireFollowable(mode, asked);
  const replay =
    mongo && until !== undefined ? await planOplogReplay(context, manifest, { ...asked, until }) : undefined;
  const created =
    replay && mayMatchNewerCollections(manifest, asked)
      ? await namespacesCreatedInOplog(context, manifest, replay)
      : [];
  const chosen = mongo ? chooseRestoreCollections(manifest, asked, created) : { databases: [] };
  const {
    choice: placed,
    leftOut,
    warnings: ofPlacing,
  } = mode === 'in-place'
    ? await planInPlaceRestore(context, collectionsToRestore(manifest, chosen), chosen, replay !== undefined)
    : { choice: chosen, leftOut: [], warnings: [] };
  const collections = collectionsToRestore(manifest, placed);
  if (mongo && accounts === 'true') requireAccounts(manifest, mode);
  // A pattern means the keys that the connection's other runbooks see. A whole restore covers all databases.
  const own = context.profile.redis?.database;
  const redisDatabase = asked.redisDatabase ?? (asked.redisKeys === undefined ? undefined : own);
  const reachesOthers = redis && own !== undefined && redisDatabase === undefined;
  const data: RestorePlanData = {
    set,
    fetchFrom,
    mongo: mongo
      ? {
          ...placed,
          mode,
          keepOld: keepOld === 'true',
          ...(asked.mongoTtl !== 'stop' && { ttl: asked.mongoTtl }),
          ...(leftOut.length > 0 && { leftOut }),
          ...(mode === 'in-place' &&
            (replay || collections.some(isUnrenamableCollection)) && { makesDirect: true as const }),
          accounts: accounts === 'true',
          ...(accounts === 'true' &&
            manifest.parameters['mongoAccounts'] === 'databases' && { lacksAdminAccounts: true as const }),
          ...(manifest.mongo?.oplog &&
            (replay || collections.some((each) => each.replay)) && { hasOplog: true as const }),
          ...(replay && { replay }),
        }
      : null,
    redis: redis ? toRedisRestoreOptions({ ...asked, redisDatabase }, backupRedisFunctionCount(manifest) > 0) : null,
    bytesPerSecond: rate === undefined ? null : rate * 1e6,
    isWhole:
      (mongo || manifest.mongo === null) &&
      (redis || manifest.redis === null) &&
      asked.databases === undefined &&
      asked.collections === undefined &&
      until === undefined &&
      !(redis && isPartOfRedis(asked, manifest)) &&
      leftOut.length === 0 &&
      manifest.mongo?.missing === undefined,
  };
  return {
    title:
      replay && !redis
        ? text(`plan.mongo.${mode}`, { set, moment: formatClusterTimeUtc(replay.upTo) })
        : text(titleKey(mongo ? mode : null, data.redis), { set }),
    changes: [
      ...(mongo ? await mongoChanges(context, collections, placed, mode, replay) : []),
      ...(data.redis ? [redisChange(manifest, data.redis)] : []),
      ...(data.redis?.functions ? [functionsChange(manifest, data.redis.functions)] : []),
    ],
    warnings: [
      ...(mongo && redis && restoresAllKeysImplicitly(asked) ? [text('warning.redisToo')] : []),
      ...(await backupQualityWarnings(context, manifest, data, wanted)),
      ...(await warnings(context, manifest, data)),
      ...(redis && until !== undefined ? [text('warning.replayRedis')] : []),
      ...(reachesOthers ? [text('warning.redisDatabases', { database: own })] : []),
      ...(leavesRedis ? [redisLeft(manifest)] : []),
      ...ofPlacing,
    ],
    wayBack: text(wayBackKey(data)),
    onlyAdds: data.mongo?.mode === 'beside' && !data.mongo.accounts && data.redis === null,
    data,
  };
}

/** Only a part of MongoDB was named, and nothing was said of Redis. */
export function restoresAllKeysImplicitly({
  what,
  databases,
  collections,
  redisKeys,
  redisDatabase,
  redisUntil,
}: RestoreRequest): boolean {
  return (
    what === 'usual' &&
    (databases ?? collections) !== undefined &&
    (redisKeys ?? redisDatabase ?? redisUntil) === undefined
  );
}

function wayBackKey({ mongo, redis }: RestorePlanData): string {
  const replacesKeys = redis?.conflict === 'replace';
  if (mongo === null) return replacesKeys ? 'wayBack.onlyRedis' : 'wayBack.addsKeys';
  if (mongo.mode === 'in-place') return `wayBack.${mongo.keepOld ? 'kept' : 'dropped'}${replacesKeys ? '.redis' : ''}`;
  return replacesKeys ? 'wayBack.beside' : 'wayBack.onlyBeside';
}

/** What is replaced or renamed has to be known to the plan, which reads the oplog only for collections that are named. */
function requireFollowable(
  mode: 'beside' | 'in-place',
  { collections, rename }: Pick<RestoreRequest, 'collections' | 'rename'>,
): void {
  if (collections !== undefined || (rename === undefined && mode === 'beside')) return;
  const what = errorPart(rename === undefined ? 'backup.in-place' : 'backup.new-names');
  throw appError(
    'bad_request',
    'backup.up-moment-only-collections-named',
    { what },
    { details: { field: 'collections' } },
  );
}

/** They have no beside, and no part of them can be compared before it counts. */
function requireAccounts({ id, mongo }: Manifest, mode: 'beside' | 'in-place'): void {
  if (mode === 'beside')
    throw appError('bad_request', 'backup.users-roles-can-only-restored', {}, { details: { field: 'accounts' } });
  const { users, roles } = accountCollections(mongo?.collections ?? []);
  if (users === null && roles === null)
    throw appError('bad_request', 'backup.set-holds-no-users-roles', { id }, { details: { field: 'accounts' } });
}

function nothingToRestore(set: string, what: string, { mongo, redis }: Manifest): AppError {
  const holds = [mongo ? 'MongoDB' : '', redis ? 'Redis' : ''].filter((part) => part !== '').join(' and ');
  return appError('bad_request', 'backup.nothing-restore-set-holds-asked', { set, holds: holds || 'nothing', what });
}

/** Says of both what happens to them: `beside` is about MongoDB, and Redis keys have no beside. */
function titleKey(mongo: 'beside' | 'in-place' | null, redis: RedisRestoreOptions | null): string {
  if (redis === null) return mongo === 'in-place' ? 'plan.inPlace' : 'plan.title';
  const keys = redis.conflict === 'replace' ? 'replace' : 'missing';
  return mongo === null ? `plan.redis.${keys}` : `plan.${mongo === 'in-place' ? 'inPlace' : 'beside'}.${keys}`;
}

async function mongoChanges(
  { mongo }: RunbookContext,
  collections: readonly CollectionManifest[],
  chosen: MongoRestoreSelection,
  mode: 'beside' | 'in-place',
  replay: Replay | undefined,
): Promise<Plan['changes']> {
  const client = mongo!.client();
  const own = await withMongoErrors(errorPart('server.primary'), () => readInternalNamespaces(client));
  const younger = (chosen.younger ?? []).map((namespace) => ({ ...parseNamespace(namespace), documents: 0 }));
  const placed = [...collections, ...younger].map((collection) => ({
    ...restoreTargetNamespace(chosen, collection),
    documents: collection.documents,
  }));
  const databases = restoreTargetDatabases(chosen).filter((name) => placed.some(({ database }) => database === name));
  return Promise.all(
    databases.map((database) =>
      withMongoErrors(database, async () => {
        const names = await readCollectionsByName(client, database);
        const mine = placed.filter((each) => each.database === database);
        const replaced = mine.filter(({ name }) => names.has(name));
        const counts = replaced
          .filter(({ name }) => names.get(name)?.type !== 'view')
          .map(({ name }) => client.db(database).collection(name).estimatedDocumentCount());
        const documents = await Promise.all(counts).catch(nullIfRefused);
        return {
          where: database,
          now: text('change.now', {
            collections: [...names.keys()].filter((name) => !name.startsWith('system.') && !own.hasCollection(name))
              .length,
          }),
          // How many documents a replay leaves is known only afterwards.
          after: text(`change.${mode === 'in-place' ? 'inPlace' : 'beside'}${replay ? '.until' : ''}`, {
            ...(replay && { moment: formatClusterTimeUtc(replay.upTo), names: someOf(mine.map(({ name }) => name)) }),
            collections: mine.length,
            documents: mine.reduce((sum, { documents }) => sum + documents, 0),
            replaced: replaced.length,
            database,
          }),
          ...(replaced.length > 0 &&
            documents && {
              seen: text('change.seen', {
                documents: documents.reduce((sum, count) => sum + count, 0),
                replaced: replaced.length,
              }),
            }),
        };
      }),
    ),
  );
}

/** The check of rights tells what is missing; the plan is there to show it. */
function nullIfRefused(error: unknown): null {
  if (isUnauthorized(error)) return null;
  throw error;
}

export function toRedisRestoreOptions(
  {
    redisConflict,
    redisKeys,
    redisDatabase,
    redisTimes,
    redisFunctions,
    redisWhenFull,
    redisUnfit,
    redisSave,
  }: RestoreRequest,
  mayHaveFunctions: boolean,
): RedisRestoreOptions {
  return {
    conflict: redisConflict,
    ...(redisKeys === undefined ? {} : { keys: redisKeys }),
    ...(redisDatabase === undefined ? {} : { database: redisDatabase }),
    ...(redisTimes === 'shift' ? { shiftsTimes: true } : {}),
    ...(redisWhenFull === 'go-on' ? { whenFull: redisWhenFull } : {}),
    ...(redisUnfit === 'leave-out' ? { leavesUnfit: true } : {}),
    ...(redisSave === 'true' ? { saves: true } : {}),
    ...(redisFunctions !== 'none' && mayHaveFunctions ? { functions: redisFunctions } : {}),
  };
}

/** With other times it is not what the set holds, either. */
function isPartOfRedis(
  { redisKeys, redisDatabase, redisTimes, redisFunctions }: RestoreRequest,
  manifest: Manifest,
): boolean {
  const leavesFunctions = redisFunctions === 'none' && backupRedisFunctionCount(manifest) > 0;
  return redisKeys !== undefined || redisDatabase !== undefined || redisTimes === 'shift' || leavesFunctions;
}

/** Of one shard: all hold the same. */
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
      ? text(`change.redis.part.${conflict}`, { pattern: part.keys ?? '*', database: part.database ?? '*' })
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

type Replay = NonNullable<NonNullable<RestorePlanData['mongo']>['replay']>;

/** Where Redis is left out because it would not be beside: what it would do. */
function redisLeft({ redis }: Manifest): Text {
  return text('warning.redisBeside', { keys: redis!.shards.reduce((sum, { keys }) => sum + keys, 0) });
}

async function warnings(context: RunbookContext, manifest: Manifest, data: RestorePlanData): Promise<readonly Text[]> {
  const { profile, redis } = context;
  const { profileId, mongo } = manifest;
  const signsIn = (profile.mongo?.username ?? profile.mongo?.signIn) !== undefined;
  const hasKeysWithTtl = manifest.redis?.shards.some(({ keysWithTtl }) => keysWithTtl > 0);
  // Where it cannot be read now, the checks say so.
  const nodes = data.redis && redis ? await readPersistenceModes(redis).catch(() => []) : [];
  return [
    ...(profileId === profile.id ? [] : [text('warning.otherProfile', { profileId })]),
    ...(data.mongo && mongo?.unconfirmed ? [text('warning.unconfirmed')] : []),
    ...(data.mongo?.mode === 'in-place' ? [inPlaceWarning(data.mongo)] : []),
    ...(data.mongo?.younger ? [text('warning.younger', { names: data.mongo.younger.join(', ') })] : []),
    ...(data.mongo?.replay && (data.mongo.accounts || (data.mongo.replay.everyDatabase && signsIn))
      ? [text('warning.replayAccounts')]
      : []),
    ...(data.mongo?.accounts ? [text('warning.accounts')] : []),
    ...(data.mongo?.lacksAdminAccounts ? [text('warning.accounts.admin')] : []),
    ...(nodes.some(({ keeps }) => keeps === 'nothing') && !data.redis?.saves ? [text('warning.redisNotKept')] : []),
    ...(data.redis?.shiftsTimes && hasKeysWithTtl ? [text('warning.redisTimes')] : []),
    ...(data.redis && !data.redis.functions && backupRedisFunctionCount(manifest) > 0
      ? [text('warning.functions')]
      : []),
  ];
}

function inPlaceWarning({ replay, keepOld }: NonNullable<RestorePlanData['mongo']>): Text {
  const key = `warning.inPlace${replay ? '.until' : ''}${keepOld ? '' : '.dropped'}`;
  return replay ? text(key, { moment: formatClusterTimeUtc(replay.upTo) }) : text(key);
}
