// The collections that points look at: the largest ones, so that thousands of them cost the servers no more than two hundred.

import { readLibraryCollections } from '../../../../inventory/library-collections.ts';
import type { Collection, Document } from 'mongodb';
import type { MongoCollection } from '../../../../../shared/model/mongo.ts';
import type { ScorecardVerdict } from '../../../../../shared/model/readiness/scorecard.ts';
import { wordingsOf, type Wording } from '../../../../../shared/text.ts';
import { AppError } from '../../../../../shared/errors.ts';
import { errorWordingWithHint, errorPart } from '../../../../kit/app-error.ts';
import { mapConcurrently } from '../../../../kit/at-once.ts';
import { isRefused, withMongoErrors } from '../../../../servers/mongo/errors.ts';
import { readInternalNamespaces } from '../../../../servers/mongo/own-names.ts';
import { parseLiveIndex, type LiveIndex } from '../../../../servers/mongo/queries/live-index.ts';
import { bsonToNumber, subdocumentOf } from '../../../../servers/mongo/reading/set-status.ts';
import { mongoScanClient, MONGO_INSPECT_READ_OPTIONS } from '../../../../features/ask-members.ts';
import { pointUnknown, type ScorecardContext } from '../point.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };
import { adminCommand } from './servers.ts';

const w = wordingsOf(en, ar);

const MAX_COLLECTIONS = 200;
const AT_ONCE = 4;
const STORAGE_STATS = [
  { $collStats: { storageStats: {} } },
  { $project: { 'storageStats.count': 1, 'storageStats.size': 1 } },
];

export interface MeasuredCollection {
  readonly namespace: string;
  readonly collection: Collection;
  /** As it was made: validator, `capped`. */
  readonly options: Document;
  readonly documents: number;
  readonly dataBytes: number;
  readonly indexes: readonly LiveIndex[];
}

export interface MeasuredCollections {
  /** The largest first. */
  readonly measured: readonly MeasuredCollection[];
  /** Says how many were left out; empty where none was. */
  readonly limits: readonly Wording[];
  /** One for each that could not be measured, or one where there is none at all. */
  readonly gaps: readonly ScorecardVerdict[];
  /** One where a collection that was left out matters, by the figures of the board, or has no figures there. */
  gapsAmong(matters: (collection: MongoCollection) => boolean): readonly ScorecardVerdict[];
}

type Listed = Pick<MeasuredCollection, 'namespace' | 'collection' | 'options'>;

const nothing = (why: Wording): MeasuredCollections => ({
  measured: [],
  limits: [],
  gaps: [pointUnknown(why)],
  gapsAmong: () => [],
});

export async function largestCollections(context: ScorecardContext): Promise<MeasuredCollections> {
  const all = await withMongoErrors(errorPart('server.primary'), () => listAll(context));
  if (all === null) return nothing(w('no-listing'));
  if (all.length === 0) return nothing(w('no-collections'));
  const board = all.length <= MAX_COLLECTIONS ? {} : await sizesOf(context);
  const bytesOf = ({ namespace }: Listed): number => board[namespace]?.dataBytes ?? 0;
  const chosen = all.toSorted((a, b) => bytesOf(b) - bytesOf(a)).slice(0, MAX_COLLECTIONS);
  const { found, gaps } = await queryEachCollection(context, chosen, measure);
  const limits = chosen.length === all.length ? [] : [w('largest-only', { looked: chosen.length, all: all.length })];
  const leftOut = all.filter((each) => !chosen.includes(each)).map(({ namespace }) => board[namespace]);
  return {
    measured: found.toSorted((a, b) => b.dataBytes - a.dataBytes),
    limits,
    gaps,
    gapsAmong: (matters) =>
      leftOut.some((each) => each === undefined || matters(each)) ? [pointUnknown(...limits)] : [],
  };
}

/** A few at a time. After a refusal or a timeout no further one is asked: the others would only say the same. */
export async function queryEachCollection<Each extends Listed, Answer>(
  { signal }: ScorecardContext,
  collections: readonly Each[],
  ask: (each: Each) => Promise<Answer>,
): Promise<{ readonly found: readonly Answer[]; readonly gaps: readonly ScorecardVerdict[] }> {
  const found: Answer[] = [];
  let gap: ScorecardVerdict | undefined;
  const askOne = async (each: Each): Promise<void> => {
    try {
      if (gap === undefined) found.push(await withMongoErrors(each.namespace, () => ask(each)));
    } catch (error) {
      if (!(error instanceof AppError) || signal.aborted) throw error;
      if (error.code !== 'not_found') gap ??= pointUnknown(errorWordingWithHint(error)); // else it was dropped meanwhile
    }
  };
  await mapConcurrently(collections, AT_ONCE, askOne, signal);
  return { found, gaps: gap === undefined ? [] : [gap] };
}

/** Null: this user may not list the databases. */
async function listAll({ session, signal }: ScorecardContext): Promise<readonly Listed[] | null> {
  const client = await mongoScanClient(session);
  // Without the right the server would list some databases in silence, and a point would be earned on those alone.
  const listing = { listDatabases: 1, nameOnly: true, authorizedDatabases: false };
  const reply = await adminCommand(client, listing).catch((error: unknown) => {
    if (isRefused(error)) return null;
    throw error;
  });
  if (reply === null) return null;
  const own = await readInternalNamespaces(client);
  const names = (reply['databases'] as readonly Document[])
    .map(({ name }) => String(name))
    .filter((name) => !own.hasDatabase(name));
  const listOne = async (database: string): Promise<Listed[]> => {
    const listed = await client
      .db(database)
      .listCollections({ type: 'collection' }, { ...MONGO_INSPECT_READ_OPTIONS, nameOnly: false })
      .toArray();
    return listed
      .filter(({ name }) => !name.startsWith('system.') && !own.hasCollection(name))
      .map(({ name, options = {} }) => ({
        namespace: `${database}.${name}`,
        collection: client.db(database).collection(name),
        options,
      }));
  };
  return (await mapConcurrently(names, AT_ONCE, listOne, signal)).flat();
}

/** The board of a command has none, nor that of a console that has just connected. */
async function sizesOf({ session }: ScorecardContext): Promise<Readonly<Record<string, MongoCollection>>> {
  const sizes = session.fleet.get().state.mongoCollections;
  return Object.keys(sizes).length > 0 ? sizes : session.mongo!.readCollections('in-turn');
}

async function measure(listed: Listed): Promise<MeasuredCollection> {
  const [stats = {}] = await listed.collection.aggregate(STORAGE_STATS, MONGO_INSPECT_READ_OPTIONS).toArray();
  const storage = subdocumentOf(stats, 'storageStats');
  return {
    ...listed,
    documents: bsonToNumber(storage['count']) ?? 0,
    dataBytes: bsonToNumber(storage['size']) ?? 0,
    indexes: (await listed.collection.listIndexes(MONGO_INSPECT_READ_OPTIONS).toArray()).map(parseLiveIndex),
  };
}

export async function libraryCollections(
  { engine, profileId, signal }: ScorecardContext,
  among: readonly string[],
): Promise<ReadonlySet<string>> {
  return among.length === 0 ? new Set() : readLibraryCollections(await engine.contextOf(profileId, signal), among);
}
