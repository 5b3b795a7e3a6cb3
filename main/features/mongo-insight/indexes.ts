// All indexes of all collections, with what every member counted of their use, and what is worth a look: missing, different from what is
// declared, redundant, unused, or meant to delete what it cannot.

import { MongoServerError, type Document, type MongoClient } from 'mongodb';
import type { IndexFinding, IndexList, IndexRow } from '../../../shared/contract/mongo/insight.ts';
import { discard, discardAs } from '../../../shared/errors/discard.ts';
import type { Session } from '../../fleet/session.ts';
import { mapConcurrently } from '../../kit/at-once.ts';
import { systemClock } from '../../kit/system-clock.ts';
import { withTimeout } from '../../kit/within-time.ts';
import { aggregateTogether, STATS_TOGETHER } from '../../servers/mongo/collections/aggregate-together.ts';
import { toMongoError, withMongoErrors } from '../../servers/mongo/errors.ts';
import type { MongoAccess } from '../../servers/mongo/mongo-access.ts';
import { findRedundantIndexes } from '../../servers/mongo/queries/ask-planner.ts';
import {
  indexBuildParameters,
  matchDeclaredIndexes,
  parseDeclaredIndexes,
  type DeclaredIndexFile,
} from '../../servers/mongo/queries/declared-indexes.ts';
import {
  hasIndexPrefix,
  isIndexUnused,
  formatIndexKey,
  listLiveIndexes,
  parseLiveIndex,
  indexKeyAsDeclared,
  type IndexUsageStats,
  type LiveIndex,
} from '../../servers/mongo/queries/live-index.ts';
import {
  formatIndexDifferences,
  differsOnlyInTtl,
  type IndexDefinition,
  type IndexMatch,
} from '../../servers/mongo/queries/same-index.ts';
import { bsonToNumber, isShard } from '../../servers/mongo/reading/set-status.ts';
import {
  mongoScanClient,
  queryEachMongoMember,
  requireMongoWithState,
  MONGO_INSPECT_READ_OPTIONS,
} from '../ask-members.ts';
import { buildRankedList } from '../server-lists.ts';
import { findIneffectiveTtlIndexes, detectStoppedTtlMonitor } from './expiry.ts';
import { describeParseError } from '../../../shared/input/fault.ts';
import type { Wording } from '../../../shared/text.ts';
import { errorWording } from '../../kit/app-error.ts';

const AT_ONCE = 4;
const FIRST_COLLECTIONS = 25;
const MAX_COLLECTIONS = 1_000;
const INDEX_SIZES = [{ $collStats: { storageStats: {} } }, { $project: { 'storageStats.indexSizes': 1 } }];
const INDEX_USES = [{ $indexStats: {} }];
const MAX_ROWS = 5_000;
/** Thousands of collections take their time. */
const LONGEST_MS = 60_000;

/** The worst comes last: its rank is highest. */
const RANK: readonly (IndexFinding | null)[] = [
  null,
  'unused',
  'redundant',
  'expires-nothing',
  'expiry-stopped',
  'differs',
  'missing',
];

/** `only`: these collections, and the declared ones, in place of all. */
export async function readIndexes(
  session: Session,
  atMs: number,
  signal: AbortSignal,
  libraryCollections: (among: readonly string[]) => Promise<ReadonlySet<string>>,
  { only, isFirstLook }: { readonly only?: readonly string[]; readonly isFirstLook?: boolean },
): Promise<IndexList> {
  const { mongo, fleet } = await requireMongoWithState(session);
  const { catalogue, fault } = declaredOf(session);
  const known = Object.keys(fleet.mongoCollections);
  const all = [...new Set([...(only ?? (await listCollections(mongo, known))), ...Object.keys(catalogue)])];
  const namespaces = all.slice(0, isFirstLook ? FIRST_COLLECTIONS : MAX_COLLECTIONS);
  const limits = { signal, timeoutMs: LONGEST_MS };
  const asked = await queryEachMongoMember(session, (client) => usesOn(client, namespaces, signal), limits);
  const stopped = asked.answered.length === 0 ? null : await detectStoppedTtlMonitor(mongo.client(), atMs);
  const shardKeys = asked.answered.length === 0 ? new Map() : await shardKeysOf(mongo.client());
  const sizes = await statsTogether(mongo.client(), asked.answered.length === 0 ? [] : namespaces, INDEX_SIZES);
  // Who may not read the configuration sees no hidden members, and one of them may be the only one that uses an index.
  const unseen = fleet.mongo?.votersUp === null ? [null] : [];
  const readOne = async (namespace: string): Promise<readonly IndexRow[] | null> => {
    const collection = collectionOf(mongo.client(), namespace);
    const specs = await specsOf(collection);
    if (specs === null) return null;
    const [stats] =
      sizes.get(namespace) ??
      (await collection.aggregate(INDEX_SIZES, MONGO_INSPECT_READ_OPTIONS).toArray().catch(discardAs('unknown', []))); // the list stands without sizes
    const uses = asked.answered.map(({ answer }) => answer.get(namespace) ?? null);
    const declared = catalogue[namespace] ?? [];
    const [found, redundant] = await withMongoErrors(
      namespace,
      async () =>
        [
          await matchDeclaredIndexes(collection, declared, specs),
          await findRedundantIndexes(collection, specs),
        ] as const,
    );
    return rowsOf(namespace, specs, {
      declared,
      found,
      redundant,
      sizes: (stats?.['storageStats']?.['indexSizes'] ?? {}) as Document,
      // A member that did not tell may be the one that uses it.
      uses: [...uses, ...asked.unread.map(() => null), ...unseen],
      idle: await findIneffectiveTtlIndexes(collectionOf(await mongoScanClient(session), namespace), specs),
      // Every index begins with an empty key, so none is called spare while the shard keys are unknown.
      shardKey: shardKeys === null ? [] : (shardKeys.get(namespace) ?? null),
      stopped,
      nowMs: atMs,
    });
  };
  // Where no member answered, the others would only be waited for.
  const reading = asked.answered.length === 0 ? [] : mapConcurrently(namespaces, AT_ONCE, readOne, signal);
  const found = await withTimeout(Promise.resolve(reading), { clock: systemClock, ...limits });
  const judged = found.flatMap((each) => each ?? []);
  const isSpare = ({ finding }: IndexRow): boolean => finding === 'unused' || finding === 'redundant';
  // A library may need its index only after a crash, and builds it again at its next start.
  const withSpare = judged.filter(isSpare).map(({ namespace }) => namespace);
  const owned = withSpare.length > 0 ? await libraryCollections(withSpare) : new Set();
  const rows = judged.map((row) =>
    isSpare(row) && owned.has(row.namespace) ? { ...row, finding: null, because: null } : row,
  );
  const weight = ({ finding, sizeBytes }: IndexRow): number => RANK.indexOf(finding) * 1e15 + (sizeBytes ?? 0);
  return {
    ...buildRankedList(asked, rows, weight, { atMs, most: MAX_ROWS }),
    declaredFault: fault?.en ?? null,
    ...(fault && { declaredFaultWords: fault }),
    refused: namespaces.filter((_, index) => found[index] === null),
    leftOut: all.length - namespaces.length,
  };
}

/** `known`: by the board, which learns of a new collection up to half a minute later. */
async function listCollections(mongo: MongoAccess, known: readonly string[]): Promise<readonly string[]> {
  return mongo.readCollections('in-turn').then(
    Object.keys,
    discardAs('optional', () => known),
  ); // who did not answer is named by the members
}

/** A shard keeps them, by namespace: its balancer and its orphans need an index that begins with them, and counts as no use. Null: a shard does not tell. */
async function shardKeysOf(client: MongoClient): Promise<ReadonlyMap<string, LiveIndex['key']> | null> {
  try {
    const cache = client.db('config').collection<{ _id: string; key: Document }>('cache.collections');
    const found = await cache.find({}, { projection: { key: 1 }, ...MONGO_INSPECT_READ_OPTIONS }).toArray();
    return new Map(found.map(({ _id, key }) => [_id, parseLiveIndex({ key }).key]));
  } catch (error) {
    discard('unknown', error);
    return (await isShard(client).catch(discardAs('unknown', true))) ? null : new Map();
  }
}

/** None for a collection that is declared and not made yet, or is a view. Null: the server refuses to list them. */
async function specsOf(collection: ReturnType<typeof collectionOf>): Promise<readonly LiveIndex[] | null> {
  try {
    return await listLiveIndexes(collection, MONGO_INSPECT_READ_OPTIONS);
  } catch (error) {
    const { code, details } = toMongoError(error, collection.namespace);
    if (code === 'not_found' || details?.['codeName'] === 'CommandNotSupportedOnView') return [];
    if (code === 'denied' || (code === 'bad_request' && error instanceof MongoServerError)) return null;
    throw toMongoError(error, collection.namespace);
  }
}

function collectionOf(client: MongoClient, namespace: string) {
  const [database = '', ...name] = namespace.split('.');
  return client.db(database).collection(name.join('.'));
}

/** Those that are missing are asked alone. */
function statsTogether(client: MongoClient, namespaces: readonly string[], pipeline: readonly Document[]) {
  const asking = aggregateTogether(client, namespaces, pipeline, {
    ...MONGO_INSPECT_READ_OPTIONS,
    size: STATS_TOGETHER,
  });
  return asking.catch(discardAs('tried-again', () => new Map<string, readonly Document[]>()));
}

type Uses = ReadonlyMap<string, IndexUsageStats>;

/** By namespace, then by index. Null: this member may not be asked. */
async function usesOn(
  client: MongoClient,
  namespaces: readonly string[],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, Uses | null>> {
  await client.db('admin').command({ ping: 1 }, MONGO_INSPECT_READ_OPTIONS); // a member that is down is waited for once, not for each collection
  const together = await statsTogether(client, namespaces, INDEX_USES);
  const found = await mapConcurrently(
    namespaces,
    AT_ONCE,
    async (namespace) => {
      const rows =
        together.get(namespace) ??
        (await collectionOf(client, namespace)
          .aggregate(INDEX_USES, MONGO_INSPECT_READ_OPTIONS)
          .toArray()
          .catch(discardAs('unknown', null)));
      const uses = rows?.map(({ name, accesses }): [string, IndexUsageStats] => [
        String(name),
        { count: bsonToNumber(accesses.ops) ?? 0, sinceMs: (accesses.since as Date).getTime() },
      ]);
      return [namespace, uses ? new Map(uses) : null] as const;
    },
    signal,
  );
  return new Map(found);
}

function declaredOf({ profile }: Session): { readonly catalogue: DeclaredIndexFile; readonly fault: Wording | null } {
  try {
    const { value = {}, fault } = parseDeclaredIndexes(profile.mongo?.indexes ?? '');
    return { catalogue: value, fault: fault ? describeParseError(fault) : null };
  } catch (error) {
    return { catalogue: {}, fault: errorWording(error as Error) };
  }
}

interface Known {
  readonly declared: readonly IndexDefinition[];
  readonly found: ReadonlyMap<IndexDefinition, IndexMatch>;
  /** By name, with the name of the index that does its work. */
  readonly redundant: ReadonlyMap<string, string>;
  readonly sizes: Document;
  readonly uses: readonly (Uses | null)[];
  /** Names of TTL indexes on what is no date. */
  readonly idle: ReadonlySet<string>;
  /** Why the server deletes nothing that has expired. */
  readonly stopped: string | null;
  /** Null: the collection is not sharded. */
  readonly shardKey: LiveIndex['key'] | null;
  readonly nowMs: number;
}

/** Judges the indexes of one collection by what is known of them. */
function rowsOf(namespace: string, live: readonly LiveIndex[], known: Known): readonly IndexRow[] {
  const { declared, found, sizes } = known;
  return [
    ...live.map((index): IndexRow => {
      const [wanted, match] = [...found].find(([, each]) => each.index === index) ?? [];
      const uses = known.uses.map((each) => each?.get(index.name) ?? null);
      const isReported = uses.every((use) => use !== null);
      const difference = wanted && formatIndexDifferences(wanted, match!);
      return {
        id: `${namespace} ${index.name}`,
        namespace,
        name: index.name,
        keys: formatIndexKey(indexKeyAsDeclared(index)),
        kinds: kindsOf(index, wanted !== undefined),
        ttlSeconds: index.ttlSeconds,
        sizeBytes: bsonToNumber(sizes[index.name]),
        uses: isReported ? uses.reduce((sum, use) => sum + use!.count, 0) : null,
        sinceMs: isReported && uses.length > 0 ? Math.max(...uses.map((use) => use!.sinceMs)) : null,
        ...(difference
          ? { finding: 'differs', because: difference }
          : findingOf(index, wanted !== undefined, uses, known)),
        ...(wanted && differsOnlyInTtl(wanted, match!) && { build: indexBuildParameters(namespace, wanted) }),
      };
    }),
    ...missingRows(
      namespace,
      declared.filter((wanted) => !found.has(wanted)),
    ),
  ];
}

function missingRows(namespace: string, missing: readonly IndexDefinition[]): readonly IndexRow[] {
  const indexes = missing.map((wanted) => parseLiveIndex({ name: '', ...wanted }));
  const texts = indexes.map(({ key }) => formatIndexKey(key));
  return indexes.map(({ name, isUnique, ttlSeconds }, place) => {
    const keys = texts[place]!;
    return {
      id: `${namespace} ${keys}${texts.indexOf(keys) === place ? '' : ` ${place}`}`,
      namespace,
      name,
      keys,
      kinds: [...(isUnique ? (['unique'] as const) : []), 'declared'],
      ttlSeconds,
      sizeBytes: null,
      uses: null,
      sinceMs: null,
      finding: 'missing',
      because: null,
      build: indexBuildParameters(namespace, missing[place]!),
    };
  });
}

/** What is declared is wanted, however seldom it is used. */
function findingOf(
  index: LiveIndex,
  isDeclared: boolean,
  uses: readonly (IndexUsageStats | null)[],
  { idle, stopped, shardKey, redundant, nowMs }: Known,
): Pick<IndexRow, 'finding' | 'because'> {
  if (index.ttlSeconds !== null && stopped !== null) return { finding: 'expiry-stopped', because: stopped };
  if (idle.has(index.name)) return { finding: 'expires-nothing', because: null };
  if (isDeclared || (shardKey !== null && hasIndexPrefix(index.key, shardKey))) return { finding: null, because: null };
  const better = redundant.get(index.name);
  if (better !== undefined) return { finding: 'redundant', because: better };
  // It takes over the queries of a redundant index: whoever followed both pieces of advice would be left with neither.
  const isCover = [...redundant.values()].includes(index.name);
  return { finding: !isCover && isIndexUnused(index, uses, nowMs) ? 'unused' : null, because: null };
}

function kindsOf(index: LiveIndex, isWanted: boolean): IndexRow['kinds'] {
  const { isUnique, isSparse, isPartial, isHidden, ttlSeconds } = index;
  return [
    ...(isUnique ? (['unique'] as const) : []),
    ...(isSparse ? (['sparse'] as const) : []),
    ...(isPartial ? (['partial'] as const) : []),
    ...(isHidden ? (['hidden'] as const) : []),
    ...(ttlSeconds === null ? [] : (['ttl'] as const)),
    ...(isWanted ? (['declared'] as const) : []),
  ];
}
