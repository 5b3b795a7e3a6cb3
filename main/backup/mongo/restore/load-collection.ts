// Makes one collection of a set again: options, documents, and later its indexes.

import type { Document, MongoClient } from 'mongodb';
import { appError } from '../../../kit/app-error.ts';
import { isUnauthorized } from '../../../mongo/errors.ts';
import { CHUNK_BYTES, freeChunk } from '../../set/compression.ts';
import { damaged } from '../../set/errors.ts';
import type { MongoCollectionInSet } from '../../set/manifest.ts';
import type { OpenSet } from '../../set/open-set.ts';
import { readFile, readText } from '../../set/read-file.ts';
import type { Pace } from '../../workers/pace.ts';
import type { Digest } from '../../workers/tasks.ts';
import type { WorkerPool } from '../../workers/worker-pool.ts';
import { eachDocument } from '../bson/bson.ts';
import { addHashes, ContentHash, hashKindOf, type HashKind } from '../bson/content-hash.ts';
import { insertRaw } from '../bson/insert-raw.ts';
import { batchSizeOf, readRawBatches } from '../bson/raw-batches.ts';
import { type DocumentRun, documentRuns } from '../bson/split-documents.ts';
import { listIndexes, storedName, withoutNamespace } from '../collections/list-collections.ts';
import { comparableIndexes, isMadeWithCollection, parseMetadata, type Metadata } from '../collections/metadata.ts';
import type { Place } from '../collections/names.ts';
import { isRefusal, type Refused } from '../server-errors.ts';

const BATCHES_AT_ONCE = 2;
/** There is already another document with this _id. */
const DUPLICATE_KEY = 11_000;

/** Where a collection of a set goes. */
export type Destination = Place;

export async function readMetadata(set: OpenSet, { metadataFile }: MongoCollectionInSet): Promise<Metadata> {
  return parseMetadata(await readText(set, metadataFile));
}

/**
 * Creates the empty collection, view or time series with its options. It leaves out the time after which documents expire: the server would
 * delete some before they are compared.
 */
export async function createCollection(client: MongoClient, to: Destination, { options }: Metadata): Promise<void> {
  const { autoIndexId: _obsolete, uuid: _uuid, expireAfterSeconds: _later, ...rest } = options;
  await client.db(to.database).command({ create: to.name, ...rest, writeConcern: { w: 'majority' } });
}

export interface LoadOptions {
  readonly client: MongoClient;
  readonly set: OpenSet;
  readonly collection: MongoCollectionInSet;
  readonly to: Destination;
  readonly signal: AbortSignal;
  readonly onDocuments: (documents: number, bytes: number) => void;
}

/**
 * Inserts every document that the server accepts, and returns what it refused, or null. A capped collection gets one batch after another,
 * because order is part of it.
 */
export async function loadDocuments(options: LoadOptions, metadata: Metadata): Promise<Refused | null> {
  const { client, set, collection, to, signal, onDocuments } = options;
  if (collection.dataFile === null) return null;
  const hash = new ContentHash(hashKindOf(collection.contentHash));
  let [refused, reason] = [0, ''];
  const target = storedName({ ...to, type: collection.type });
  const most = metadata.options['capped'] === undefined ? BATCHES_AT_ONCE : 1;
  const inFlight = new Set<Promise<void>>();
  let failure: unknown;
  const send = async (run: DocumentRun): Promise<void> => {
    while (inFlight.size >= most) await Promise.race(inFlight);
    if (failure !== undefined) throw failure;
    const job: Promise<void> = insertRaw(client, to.database, target, run)
      .then((found) => {
        for (const { document, code } of found) {
          hash.add(document);
          reason = code === DUPLICATE_KEY ? 'DuplicateKey' : `error ${code}`;
        }
        refused += found.length;
        onDocuments(run.documents - found.length, run.bytes);
      })
      .catch((error: unknown) => {
        failure ??= error;
      })
      .finally(() => inFlight.delete(job));
    inFlight.add(job);
  };
  // A chunk is freed when the batches have passed it and the server has answered for them.
  let before: readonly Buffer[] = [];
  try {
    for await (const run of documentRuns(readFile(set, collection.dataFile), signal)) {
      const passed = before.filter(({ buffer }) => run.parts.every((part) => part.buffer !== buffer));
      if (passed.length > 0) void Promise.all(inFlight).then(() => passed.forEach(freeChunk));
      before = run.parts;
      await send(run);
    }
  } finally {
    await Promise.all(inFlight);
  }
  if (failure !== undefined) throw failure;
  before.forEach(freeChunk);
  return refused === 0 ? null : { documents: refused, reason, contentHash: hash.toString() };
}

export interface CompareOptions {
  readonly client: MongoClient;
  readonly collection: MongoCollectionInSet;
  readonly at: Destination;
  readonly pool: WorkerPool;
  readonly pace: Pace;
  readonly signal: AbortSignal;
  readonly onDocuments: (documents: number, bytes: number) => void;
}

/**
 * Reads the collection back and compares it with the manifest, counting what was refused. The server's own count must agree as well:
 * what our reading missed when the set was taken, it would miss here, too. Throws `damaged` if anything differs.
 */
export async function compareDocuments(options: CompareOptions, refused: Refused | null = null): Promise<void> {
  const { client, collection, at, signal } = options;
  if (collection.dataFile === null) return;
  const stored = client.db(at.database).collection(storedName({ ...at, type: collection.type }));
  const found = await readContent(options);
  const asked = client.db(at.database).command({ count: stored.collectionName }, { signal });
  const tally = await asked.then(
    ({ n }) => Number(n),
    () => null,
  );
  // A crash of the server can spoil its tally.
  const counted =
    tally === found.documents ? tally : await stored.countDocuments({}, { hint: { $natural: 1 }, signal });
  const contentHash = refused ? addHashes(found.contentHash, refused.contentHash) : found.contentHash;
  const where = `${collection.database}.${collection.name}`;
  const written = collection.documents - (refused?.documents ?? 0);
  for (const documents of [found.documents, counted])
    if (documents !== written)
      throw damaged('damage.has-after-loading-backup-has', { where, found: documents, written });
  if (contentHash !== collection.contentHash) throw damaged('damage.has-other-documents-after-loading', { where });
  if (collection.type === 'timeseries') await requireReadable(options, where);
}

/** A server takes any bucket, but MongoDB 6.0 cannot unpack all that 8.0 packs: every query of the series would fail. */
async function requireReadable({ client, at, signal }: CompareOptions, where: string): Promise<void> {
  try {
    await client
      .db(at.database)
      .collection(at.name)
      .countDocuments({}, { hint: { $natural: 1 }, signal });
  } catch (error) {
    if (isUnauthorized(error)) return; // a role may reach the buckets alone
    if (!isRefusal(error)) throw error;
    throw appError('unsupported', 'backup.series-not-readable', { where }, { cause: error });
  }
}

export interface ReadContentOptions extends Omit<CompareOptions, 'collection'> {
  /** `contentHash`: what the result will be compared with, if that is known. */
  readonly collection: Pick<MongoCollectionInSet, 'type' | 'documents' | 'sizeBytes'> & Partial<Content>;
}

export type Content = Pick<MongoCollectionInSet, 'documents' | 'contentHash'>;

/** How two of them differ; null if they do not. */
export function differenceOf(a: Content, b: Content): 'documents' | 'content' | null {
  if (a.documents !== b.documents) return 'documents';
  return a.contentHash === b.contentHash ? null : 'content';
}

/** Counts and hashes the documents of a restored collection. */
export async function readContent(options: ReadContentOptions): Promise<Content> {
  const { client, collection, at, pool, pace, signal, onDocuments } = options;
  const digest = new DocumentsDigest(
    pool,
    collection.contentHash === undefined ? 'murmur3' : hashKindOf(collection.contentHash),
  );
  const place = { database: at.database, collection: storedName({ ...at, type: collection.type }) };
  const batchSize = batchSizeOf(collection.sizeBytes / Math.max(collection.documents, 1));
  const batches = readRawBatches({ client, ...place, level: 'local', batchSize, signal });
  for await (const { array, free } of batches) {
    await pace.take(array.length, signal);
    const { documents, bytes } = await digest.add(array);
    free();
    onDocuments(documents, bytes);
  }
  return digest.end();
}

/** Builds all indexes and compares them with the set. Returns the names of those that the server refuses. */
export async function buildIndexes(
  client: MongoClient,
  at: Destination,
  { indexes, options }: Metadata,
  { isReplicaSet, signal }: { readonly isReplicaSet: boolean; readonly signal: AbortSignal },
): Promise<readonly string[]> {
  const staying = await dropUnaskedIndex(client, at, { indexes, options });
  const specs = indexes.filter((spec) => !isMadeWithCollection(spec)).map(withoutNamespace);
  const build = async (some: readonly Document[]): Promise<void> => {
    const command = {
      createIndexes: at.name,
      indexes: some,
      // A member that is down must not delay a restore.
      ...(isReplicaSet ? { commitQuorum: 'majority', writeConcern: { w: 'majority' } } : {}),
    };
    // Without a majority the server waits for ever. The run ends that when it loses its lease.
    await client.db(at.database).command(command, { signal });
  };
  const refused = new Set<unknown>();
  const buildOrRefuse = (some: readonly Document[], onRefused: () => unknown): Promise<unknown> =>
    build(some).catch((error: unknown) => {
      if (!isRefusal(error)) throw error;
      return onRefused();
    });
  const oneByOne = async (): Promise<void> => {
    for (const spec of specs) await buildOrRefuse([spec], () => refused.add(spec['name']));
  };
  if (specs.length > 0) await buildOrRefuse(specs, oneByOne);
  const built = (await listIndexes(client, at.database, at.name)).filter(({ name }) => name !== staying);
  if (comparableIndexes(built) !== comparableIndexes(indexes.filter(({ name }) => !refused.has(name)))) {
    throw damaged('damage.indexes-not-those-set-after', { database: at.database, name: at.name });
  }
  return [...refused].map(String);
}

/**
 * From MongoDB 6.3 a new time series gets an index by itself, which the saved one may lack, or have under another name. Returns its name if
 * it has to stay: the role `restore` may drop no index, and one index more is no reason to give up the series.
 */
async function dropUnaskedIndex(
  client: MongoClient,
  at: Destination,
  { indexes, options }: Metadata,
): Promise<string | null> {
  const { metaField, timeField } = (options['timeseries'] ?? {}) as Document;
  if (metaField === undefined) return null;
  const index = `${metaField}_1_${timeField}_1`;
  const named = (specs: readonly Document[]) => specs.filter(({ name }) => name === index);
  const there = named(await listIndexes(client, at.database, at.name));
  if (there.length === 0 || comparableIndexes(there) === comparableIndexes(named(indexes))) return null;
  try {
    await client.db(at.database).command({ dropIndexes: at.name, index, writeConcern: { w: 'majority' } });
    return null;
  } catch (error) {
    if (!isUnauthorized(error)) throw error;
    return index;
  }
}

/** Hashes documents in the workers, as a server sends them. */
export class DocumentsDigest {
  readonly #pool: WorkerPool;
  readonly #kind: HashKind;
  readonly #hash: ContentHash;
  readonly #digesting: Promise<Digest>[] = [];
  #slab: Buffer<ArrayBuffer>;
  #bytes = 0;
  #documents = 0;

  constructor(pool: WorkerPool, kind: HashKind) {
    this.#kind = kind;
    this.#hash = new ContentHash(kind);
    this.#pool = pool;
    this.#slab = pool.slabs.take();
  }

  /** Adds the documents of a BSON array. Call it again only when it has resolved. */
  async add(array: Buffer): Promise<{ readonly documents: number; readonly bytes: number }> {
    const ends: number[] = [];
    eachDocument(array, (from, to) => ends.push(from, to));
    let total = 0;
    for (let index = 0; index < ends.length; index += 2) {
      const [from, to] = [ends[index]!, ends[index + 1]!];
      total += to - from;
      if (to - from > CHUNK_BYTES) this.#hash.add(array.subarray(from, to));
      else {
        if (this.#bytes + to - from > CHUNK_BYTES) await this.#send();
        array.copy(this.#slab, this.#bytes, from, to);
        this.#bytes += to - from;
      }
    }
    this.#documents += ends.length / 2;
    return { documents: ends.length / 2, bytes: total };
  }

  async end(): Promise<Content> {
    await this.#send();
    while (this.#digesting.length > 0) await this.#mergeNext();
    this.#pool.slabs.give(this.#slab);
    return { documents: this.#documents, contentHash: this.#hash.toString() };
  }

  async #send(): Promise<void> {
    const job = this.#pool.run({ kind: 'digest', slab: this.#slab, bytes: this.#bytes, hash: this.#kind });
    job.catch(() => undefined); // awaited in its turn
    this.#digesting.push(job);
    while (this.#digesting.length > this.#pool.size) await this.#mergeNext();
    [this.#slab, this.#bytes] = [this.#pool.slabs.take(), 0];
  }

  async #mergeNext(): Promise<void> {
    const { slab, lanes } = await this.#digesting.shift()!;
    this.#hash.merge(lanes);
    this.#pool.slabs.give(slab);
  }
}
