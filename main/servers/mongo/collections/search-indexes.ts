// The search and vector indexes of a collection. mongot keeps them by the collection's UUID, so neither `listIndexes` nor the oplog has
// them, and a restored collection begins without any.

import { setTimeout as delay } from 'node:timers/promises';
import { type Document, type MongoClient, MongoServerError } from 'mongodb';
import type { Wording } from '../../../../shared/text.ts';
import { errorPart } from '../../../kit/app-error.ts';
import { isUnauthorized } from '../errors.ts';
import type { Namespace } from './names.ts';
import { isTransientMongoError } from '../transient-errors.ts';

/** CommandNotFound, CommandNotSupported, DocumentDB's refusals, SearchNotEnabled, an unknown stage, and "only on Atlas". */
const NO_SEARCH_CODES: ReadonlySet<number> = new Set([59, 115, 303, 304, 31082, 40324, 6047401]);
/** The name is free, or that of a view or a time series. */
const NO_COLLECTION_CODES: ReadonlySet<number> = new Set([26, 166, 40602]);
/** The role `restore` may read it, unlike the collections that it writes. */
const VERSION_COLLECTION: Namespace = { database: 'admin', name: 'system.version' };
const ANSWER_MS = 30_000;
/** A large index takes hours, and the documents must not wait for it. */
const BUILD_WAIT_MS = 60_000;
const POLL_MS = 500;

const withoutSearch = new WeakSet<MongoClient>();

function readStates(client: MongoClient, { database, name }: Namespace): Promise<Document[]> {
  return client
    .db(database)
    .collection(name)
    .aggregate([{ $listSearchIndexes: {} }], { maxTimeMS: ANSWER_MS })
    .toArray();
}

/** As `createSearchIndexes` takes them. If they cannot be listed, one entry named `*` has the reason as `unlisted`. */
export async function readSearchIndexSpecs(client: MongoClient, at: Namespace): Promise<readonly Document[]> {
  if (withoutSearch.has(client)) return [];
  try {
    return (await readStates(client, at))
      .filter(({ status }) => status !== 'DELETING')
      .map(({ name, type, latestDefinition }) => ({ name, ...(type && { type }), definition: latestDefinition }));
  } catch (error) {
    if (!(error instanceof MongoServerError) || mayPass(error)) throw error;
    // A server checks the privilege first, so a refusal does not say whether it has search.
    let cause: MongoServerError | null = error;
    for (const probed of [at, VERSION_COLLECTION]) if (isUnauthorized(cause)) cause = await searchError(client, probed);
    if (NO_SEARCH_CODES.has(Number(cause?.code))) withoutSearch.add(client);
    const hasNone = withoutSearch.has(client) || NO_COLLECTION_CODES.has(Number(cause?.code));
    return hasNone ? [] : [{ name: '*', unlisted: error.message }];
  }
}

/** A search needs only `find`, and one in an unknown index has no hits. Returns null if the server runs it. */
async function searchError(client: MongoClient, { database, name }: Namespace): Promise<MongoServerError | null> {
  const pipeline = [{ $search: { index: 'marsad-probe', exists: { path: '_id' } } }, { $limit: 1 }];
  try {
    await client.db(database).collection(name).aggregate(pipeline, { maxTimeMS: ANSWER_MS }).toArray();
    return null;
  } catch (error) {
    if (!(error instanceof MongoServerError) || mayPass(error)) throw error;
    return error;
  }
}

export async function lacksSearch(client: MongoClient, at: Namespace): Promise<boolean> {
  await readSearchIndexSpecs(client, at);
  return withoutSearch.has(client);
}

/** The caller tries again, as after an election. A mongot that is down must not hold up the documents. */
const mayPass = (error: MongoServerError): boolean =>
  isTransientMongoError(error) && !/search|mongot/i.test(error.message);

/** Creates those that the collection lacks; of two with one name, the last. Returns why each that cannot be queried is not, by its name. */
export async function createSearchIndexes(
  client: MongoClient,
  at: Namespace,
  specs: readonly Document[],
  signal: AbortSignal,
): Promise<Readonly<Record<string, string | Wording>>> {
  if (specs.length === 0) return {};
  const existing = new Set((await readSearchIndexSpecs(client, at)).map(({ name }) => name));
  const faults = new Map<string, string | Wording>();
  const building = new Set<string>();
  const reasonOf = (error: unknown): string => {
    if (!(error instanceof MongoServerError) || mayPass(error)) throw error;
    return error.message;
  };
  for (const [name, spec] of new Map(specs.map((each) => [String(each['name']), each]))) {
    if (spec['unlisted']) faults.set(name, errorPart('definitions.unlisted', { reason: spec['unlisted'] }));
    else if (existing.has(name)) building.add(name);
    else
      await client
        .db(at.database)
        .command({ createSearchIndexes: at.name, indexes: [spec], maxTimeMS: ANSWER_MS }, { signal })
        .then(
          () => building.add(name),
          (error: unknown) => faults.set(name, reasonOf(error)),
        );
  }
  for (const untilMs = performance.now() + BUILD_WAIT_MS; building.size > 0 && performance.now() < untilMs;) {
    const states = await readStates(client, at).catch((error: unknown): Document[] =>
      Array.from(building, (name) => ({ name, status: 'FAILED', message: reasonOf(error) })),
    );
    for (const { name, status, queryable, message } of states)
      if ((queryable || status === 'FAILED') && building.delete(name) && !queryable)
        faults.set(name, String(message ?? status));
    if (building.size > 0) await delay(POLL_MS, undefined, { signal });
  }
  for (const name of building) faults.set(name, errorPart('definitions.building'));
  return Object.fromEntries(faults);
}
