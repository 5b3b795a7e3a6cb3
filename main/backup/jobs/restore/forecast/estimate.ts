// What a dry run of a restore says: collection by collection and key family by key family, what is there now and what would become
// of it. Reads the set and the servers, and changes neither.

import type { MongoClient } from 'mongodb';
import type { PlannedChange } from '../../../../../shared/model/run.ts';
import { textsOf, type Text } from '../../../../../shared/text.ts';
import { readCollectionMetadata } from '../../../mongo/restore/load-collection.ts';
import type { KeyRestoreContext } from '../../../redis/restore/each-key.ts';
import {
  KEY_SAMPLING_THRESHOLD,
  estimateKeyConflicts,
  type KeyConflictEstimate,
} from '../../../redis/restore/estimate-keys.ts';
import { OTHER_KEY_FAMILIES_LABEL } from '../../../redis/restore/keys.ts';
import {
  collectionsToRestore,
  restoreTargetDatabases,
  restoreTargetNamespace,
  type RedisRestoreOptions,
  type RestorePlanData,
} from '../../../restore/plan/choice.ts';
import { openPlannedBackup } from '../../../stores/planned-copy.ts';
import type { CollectionManifest } from '../../../set/manifest.ts';
import {
  type ListedCollection,
  type CollectionEntry,
  readCollectionsOfDatabases,
} from '../../../../servers/mongo/collections/list-collections.ts';
import { diffCollectionMetadata } from '../../../../servers/mongo/collections/metadata.ts';
import { namespaceOf, parseNamespace } from '../../../../servers/mongo/collections/names.ts';
import { readCollectionDefinitions } from '../../../../servers/mongo/collections/collection-totals.ts';
import { mapConcurrently } from '../../../../kit/at-once.ts';
import { withMongoErrors } from '../../../../servers/mongo/errors.ts';
import { readInternalNamespaces } from '../../../../servers/mongo/own-names.ts';
import type { ChangeEstimate } from '../../../../steps/step.ts';
import type { StepContext } from '../../job.ts';
import { errorPart } from '../../../../kit/app-error.ts';
import type { RestoreWords } from '../../word-keys.ts';

const text = textsOf<RestoreWords>();

/** Rows beyond this limit are summarised in one row. */
const MAX_ROWS = 500;
const READ_AT_ONCE = 8;

export async function estimateMongoRestoreChanges(
  context: StepContext,
  data: RestorePlanData,
): Promise<ChangeEstimate> {
  const mongo = data.mongo!;
  const set = await openPlannedBackup(context, data);
  const client = context.mongo!.client();
  return withMongoErrors(errorPart('server.primary'), async () => {
    const wanted = collectionsToRestore(set.manifest, mongo);
    const targets = wanted.map((collection) => ({ collection, ...restoreTargetNamespace(mongo, collection) }));
    const shapes = await readCollectionDefinitions(client, targets);
    const rows = new Map<string, PlannedChange>();
    await mapConcurrently(targets.slice(0, MAX_ROWS), READ_AT_ONCE, async ({ collection, database, name }) => {
      const where = `${database}.${name}`;
      const live = shapes.get(where);
      const metadata = await readCollectionMetadata(set, collection);
      const differences =
        live?.type === 'collection' && collection.type === 'collection' ? diffCollectionMetadata(live, metadata) : [];
      rows.set(where, {
        where,
        now: await nowOf(client, live, { database, name }),
        after: afterOf(mongo, collection, live, { indexes: metadata.indexes.length, differences }),
      });
    });
    const younger = (mongo.younger ?? []).map((namespace) => restoreTargetNamespace(mongo, parseNamespace(namespace)));
    const liveYounger = await readCollectionDefinitions(client, younger);
    const youngerRows = await mapConcurrently(younger.slice(0, MAX_ROWS), READ_AT_ONCE, async (place) => ({
      where: namespaceOf(place),
      now: await nowOf(client, liveYounger.get(namespaceOf(place)), place),
      after: text('after.younger'),
    }));
    const kept = await untouched(client, mongo, [...targets, ...younger]);
    const replaced =
      targets.filter(({ database, name }) => shapes.has(`${database}.${name}`)).length + liveYounger.size;
    const collections = targets.length + younger.length;
    return {
      text: text(mongo.replay ? 'foresee.mongo.until' : `foresee.mongo.${mongo.mode}`, {
        collections,
        replaced,
        created: collections - replaced,
        kept: kept.length,
      }),
      changes: [
        ...targets.flatMap(({ database, name }) => rows.get(`${database}.${name}`) ?? []),
        ...(targets.length > MAX_ROWS ? [rest(targets.length - MAX_ROWS)] : []),
        ...youngerRows,
        ...kept.slice(0, MAX_ROWS).map((where) => ({ where, now: text('now.there'), after: text('after.stays') })),
        ...(kept.length > MAX_ROWS ? [rest(kept.length - MAX_ROWS)] : []),
      ],
    };
  });
}

async function nowOf(
  client: MongoClient,
  live: ListedCollection | undefined,
  { database, name }: { readonly database: string; readonly name: string },
): Promise<Text> {
  if (live === undefined) return text('now.nothing');
  if (live.type === 'view') return text('now.view');
  const documents = await client.db(database).collection(name).estimatedDocumentCount();
  return text('now.collection', { documents, indexes: live.indexes.length });
}

function afterOf(
  { mode, keepOld }: NonNullable<RestorePlanData['mongo']>,
  { type, documents }: CollectionManifest,
  live: ListedCollection | undefined,
  { indexes, differences }: { readonly indexes: number; readonly differences: readonly string[] },
): Text {
  const values = { documents, indexes };
  if (mode === 'beside') return text(type === 'view' ? 'after.view.beside' : 'after.beside', values);
  if (type === 'view') return text(live?.type === 'view' ? 'after.view.changed' : 'after.view.created');
  if (live?.type !== 'collection') return text('after.created', values);
  const key = `after.${keepOld ? 'kept' : 'dropped'}${differences.length > 0 ? '.differs' : ''}` as const;
  return text(key, { ...values, differences: differences.join(', ') });
}

/** Collections that are in the same databases but not in the backup. */
async function untouched(
  client: MongoClient,
  mongo: NonNullable<RestorePlanData['mongo']>,
  targets: readonly { readonly database: string; readonly name: string }[],
): Promise<readonly string[]> {
  if (mongo.mode === 'beside') return [];
  const named = new Set(targets.map(({ database, name }) => `${database}.${name}`));
  const own = await readInternalNamespaces(client);
  const isOfUser = ([name, { type }]: readonly [string, CollectionEntry]): boolean =>
    !name.startsWith('system.') && !own.hasCollection(name) && type !== 'view';
  return [...(await readCollectionsOfDatabases(client, restoreTargetDatabases(mongo)))]
    .flatMap(([database, names]) => [...names].filter(isOfUser).map(([name]) => `${database}.${name}`))
    .filter((where) => !named.has(where));
}

const rest = (more: number): PlannedChange => ({
  where: OTHER_KEY_FAMILIES_LABEL,
  now: text('now.more', { more }),
  after: text('after.more'),
});

/** Counts every key. Checks each for existence, or every n-th key in a large keyspace. */
export async function estimateRedisRestoreChanges(
  options: KeyRestoreContext,
  data: RestorePlanData,
): Promise<ChangeEstimate> {
  const inSet = options.inSet.shards.reduce((sum, { keys }) => sum + keys, 0);
  const everyNth = Math.max(1, Math.ceil(inSet / KEY_SAMPLING_THRESHOLD));
  const families = await estimateKeyConflicts(options, everyNth);
  const { conflict } = data.redis!;
  const sum = (figure: (family: KeyConflictEstimate) => number): number =>
    families.reduce((total, family) => total + figure(family), 0);
  return {
    text: text(everyNth === 1 ? `foresee.redis.${conflict}` : `foresee.redis.${conflict}.about`, {
      keys: sum(({ keys }) => keys),
      over: sum(({ over }) => over),
      existing: sum(existingOf),
      created: sum((family) => family.keys - family.over - existingOf(family)),
      asked: sum(({ asked }) => asked),
      everyNth,
    }),
    changes: families.map((family) => estimatedFamily(family, conflict, everyNth > 1)),
  };
}

/** Extrapolates the number of existing keys from the sample. */
function existingOf({ keys, over, asked, existing }: KeyConflictEstimate): number {
  return asked === 0 ? 0 : Math.round((existing / asked) * (keys - over));
}

function estimatedFamily(
  family: KeyConflictEstimate,
  conflict: RedisRestoreOptions['conflict'],
  isEstimate: boolean,
): PlannedChange {
  const existing = existingOf(family);
  const about = isEstimate ? '.about' : '';
  return {
    where: family.family,
    now: text(`now.keys${about}`, { keys: family.keys, existing }),
    after: text(`after.keys.${conflict}${about}`, {
      existing,
      created: family.keys - family.over - existing,
      over: family.over,
    }),
  };
}
