// All indexes of all collections, with what every member counted of their use, and what is worth a look: missing, different from what is
// declared, redundant, unused, or meant to delete what it cannot.

import type { Document, MongoClient } from 'mongodb';
import type { IndexFinding, IndexList, IndexRow } from '../../../shared/contract/mongo/insight.ts';
import type { Session } from '../../fleet/session.ts';
import { atOnce } from '../../kit/at-once.ts';
import { systemClock } from '../../kit/system-clock.ts';
import { withinTime } from '../../kit/within-time.ts';
import { toMongoError } from '../../mongo/errors.ts';
import type { MongoAccess } from '../../mongo/mongo-access.ts';
import {
  buildParameters,
  correctionOf,
  declaredAs,
  declaredKeys,
  differenceOf,
  parseCatalogue,
  type DeclaredIndex,
  type IndexCatalogue,
} from '../../mongo/queries/declared-indexes.ts';
import {
  beginsWith,
  isUnused,
  keyText,
  liveIndex,
  redundantTo,
  writtenKey,
  type IndexUse,
  type LiveIndex,
} from '../../mongo/queries/live-index.ts';
import { numberOf } from '../../mongo/reading/set-status.ts';
import { askEachMember, knownMongo, LOOK } from '../ask-members.ts';
import { listOf } from '../server-lists.ts';
import { expiringNothing, stoppedExpiry } from './expiry.ts';

const AT_ONCE = 4;
const MOST_COLLECTIONS = 1_000;
const MOST_ROWS = 5_000;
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
  only?: readonly string[],
): Promise<IndexList> {
  const { mongo, fleet } = await knownMongo(session);
  const { catalogue, fault } = declaredOf(session);
  const known = Object.keys(fleet.mongoCollections);
  const all = [...new Set([...(only ?? (await listCollections(mongo, known))), ...Object.keys(catalogue)])];
  const namespaces = all.slice(0, MOST_COLLECTIONS);
  const limits = { signal, timeoutMs: LONGEST_MS };
  const asked = await askEachMember(session, (client) => usesOn(client, namespaces, signal), limits);
  const stopped = asked.answered.length === 0 ? null : await stoppedExpiry(mongo.client(), atMs);
  const shardKeys = asked.answered.length === 0 ? new Map() : await shardKeysOf(mongo.client());
  // Who may not read the configuration sees no hidden members, and one of them may be the only one that uses an index.
  const unseen = fleet.mongo?.votersUp === null ? [null] : [];
  const readOne = async (namespace: string): Promise<readonly IndexRow[] | null> => {
    const collection = collectionOf(mongo.client(), namespace);
    const specs = await specsOf(collection);
    if (specs === null) return null;
    const [stats] = await collection
      .aggregate([{ $collStats: { storageStats: {} } }], LOOK)
      .toArray()
      .catch(() => []); // the list stands without sizes
    const uses = asked.answered.map(({ answer }) => answer.get(namespace) ?? null);
    return rowsOf(namespace, specs, {
      declared: catalogue[namespace] ?? [],
      sizes: (stats?.['storageStats']?.['indexSizes'] ?? {}) as Document,
      // A member that did not tell may be the one that uses it.
      uses: [...uses, ...asked.unread.map(() => null), ...unseen],
      idle: await expiringNothing(collection, specs),
      shardKey: shardKeys.get(namespace) ?? null,
      stopped,
      nowMs: atMs,
    });
  };
  // Where no member answered, the others would only be waited for.
  const reading = asked.answered.length === 0 ? [] : atOnce(namespaces, AT_ONCE, readOne, signal);
  const found = await withinTime(Promise.resolve(reading), { clock: systemClock, ...limits });
  const rows = found.flatMap((each) => each ?? []);
  const weight = ({ finding, sizeBytes }: IndexRow): number => RANK.indexOf(finding) * 1e15 + (sizeBytes ?? 0);
  return {
    ...listOf(asked, rows, weight, { atMs, most: MOST_ROWS }),
    declaredFault: fault,
    refused: namespaces.filter((_, index) => found[index] === null),
    leftOut: all.length - namespaces.length,
  };
}

/** `known`: by the board, which learns of a new collection up to half a minute later. */
async function listCollections(mongo: MongoAccess, known: readonly string[]): Promise<readonly string[]> {
  return mongo.readCollections('in-turn').then(Object.keys, () => known); // who did not answer is named by the members
}

/** A shard keeps them, by namespace: its balancer and its orphans need an index that begins with them, and counts as no use. */
async function shardKeysOf(client: MongoClient): Promise<ReadonlyMap<string, LiveIndex['key']>> {
  const found = await client
    .db('config')
    .collection<{ _id: string; key: Document }>('cache.collections')
    .find({}, { projection: { key: 1 }, ...LOOK, readPreference: 'primaryPreferred' })
    .toArray()
    .catch(() => []); // where nobody may look there, it is mostly no shard
  return new Map(found.map(({ _id, key }) => [_id, liveIndex({ key }).key]));
}

/** None for a collection that is declared and not made yet. Null: this user may not look. */
async function specsOf(collection: ReturnType<typeof collectionOf>): Promise<readonly LiveIndex[] | null> {
  try {
    return (await collection.listIndexes(LOOK).toArray()).map(liveIndex);
  } catch (error) {
    const { code } = toMongoError(error, collection.namespace);
    if (code === 'not_found') return [];
    if (code === 'denied') return null;
    throw toMongoError(error, collection.namespace);
  }
}

function collectionOf(client: MongoClient, namespace: string) {
  const [database = '', ...name] = namespace.split('.');
  return client.db(database).collection(name.join('.'));
}

type Uses = ReadonlyMap<string, IndexUse>;

/** By namespace, then by index. Null: this member may not be asked. */
async function usesOn(
  client: MongoClient,
  namespaces: readonly string[],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, Uses | null>> {
  await client.db('admin').command({ ping: 1 }, LOOK); // a member that is down is waited for once, not for each collection
  const found = await atOnce(
    namespaces,
    AT_ONCE,
    async (namespace) => {
      const rows = await collectionOf(client, namespace)
        .aggregate([{ $indexStats: {} }], LOOK)
        .toArray()
        .catch(() => null);
      const uses = rows?.map(({ name, accesses }): [string, IndexUse] => [
        String(name),
        { count: numberOf(accesses.ops) ?? 0, sinceMs: (accesses.since as Date).getTime() },
      ]);
      return [namespace, uses ? new Map(uses) : null] as const;
    },
    signal,
  );
  return new Map(found);
}

function declaredOf({ profile }: Session): { readonly catalogue: IndexCatalogue; readonly fault: string | null } {
  try {
    return { catalogue: parseCatalogue(profile.mongo?.indexes ?? ''), fault: null };
  } catch (error) {
    return { catalogue: {}, fault: (error as Error).message };
  }
}

interface Known {
  readonly declared: readonly DeclaredIndex[];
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
export function rowsOf(namespace: string, live: readonly LiveIndex[], known: Known): readonly IndexRow[] {
  const { declared, sizes, nowMs } = known;
  const found = declaredAs(declared, live);
  const there = new Set(found.values());
  return [
    ...live.map((index): IndexRow => {
      const wanted = found.get(index);
      const uses = known.uses.map((each) => each?.get(index.name) ?? null);
      const correction = wanted === undefined ? null : correctionOf(namespace, wanted, index);
      const isTold = uses.every((use) => use !== null);
      return {
        id: `${namespace} ${index.name}`,
        namespace,
        name: index.name,
        keys: keyText(writtenKey(index)),
        kinds: kindsOf(index, wanted !== undefined),
        ttlSeconds: index.ttlSeconds,
        sizeBytes: numberOf(sizes[index.name]),
        uses: isTold ? uses.reduce((sum, use) => sum + use!.count, 0) : null,
        sinceMs: isTold && uses.length > 0 ? Math.max(...uses.map((use) => use!.sinceMs)) : null,
        ...findingOf(index, live, {
          ...{ wanted, uses, isIdle: known.idle.has(index.name), stopped: known.stopped, nowMs },
          isOfShard: known.shardKey !== null && beginsWith(index.key, known.shardKey),
        }),
        ...(correction && { build: correction }),
      };
    }),
    ...declared
      .filter((wanted) => !there.has(wanted))
      .map((wanted): IndexRow => {
        const keys = declaredKeys(wanted);
        const plain = { ttlSeconds: wanted.expireAfterSeconds ?? null, sizeBytes: null, uses: null, sinceMs: null };
        return {
          ...{ id: `${namespace} ${keys}`, namespace, name: wanted.name ?? '', keys, ...plain },
          kinds: [...(wanted.unique ? (['unique'] as const) : []), 'declared'],
          finding: 'missing',
          because: null,
          build: buildParameters(namespace, wanted),
        };
      }),
  ];
}

interface Judged {
  readonly wanted: DeclaredIndex | undefined;
  readonly uses: readonly (IndexUse | null)[];
  readonly isIdle: boolean;
  readonly stopped: string | null;
  /** It begins with the key of a sharded collection. */
  readonly isOfShard: boolean;
  readonly nowMs: number;
}

/** What is declared is wanted, however seldom it is used. */
function findingOf(
  index: LiveIndex,
  all: readonly LiveIndex[],
  { wanted, uses, isIdle, stopped, isOfShard, nowMs }: Judged,
): Pick<IndexRow, 'finding' | 'because'> {
  const difference = wanted === undefined ? null : differenceOf(wanted, index, all);
  if (difference !== null) return { finding: 'differs', because: difference };
  if (index.ttlSeconds !== null && stopped !== null) return { finding: 'expiry-stopped', because: stopped };
  if (isIdle) return { finding: 'expires-nothing', because: null };
  if (wanted !== undefined || isOfShard) return { finding: null, because: null };
  const better = redundantTo(index, all);
  if (better !== null) return { finding: 'redundant', because: better.name };
  return { finding: isUnused(index, uses, nowMs) ? 'unused' : null, because: null };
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
