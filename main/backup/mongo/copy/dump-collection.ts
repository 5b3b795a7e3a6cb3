// Copies one collection into a set: raw documents, packed and hashed in worker threads, with the options and indexes to make it again. Says
// so if the collection cannot be read as it was at the common moment.

import { MongoServerError, type Document, type MongoClient, type Timestamp } from 'mongodb';
import type { Clock } from '../../../../shared/clock.ts';
import type { SetFormat } from '../../set/file-writer.ts';
import type { MongoApart, MongoCollectionInSet, MongoMissing, SetFile } from '../../set/manifest.ts';
import type { Pace } from '../../workers/pace.ts';
import { orAsked, type ReadLevel } from '../bson/raw-batches.ts';
import type { AccountChoice } from '../collections/accounts.ts';
import { type FoundCollection, storedName } from '../collections/list-collections.ts';
import { dataFile, namespaceOf } from '../collections/names.ts';
import { repeatWhenBrokenOff } from '../server-errors.ts';
import { type LossReason, type Moment, MomentLost } from './moment.ts';
import { type DumpSource, isOrderedById, placeToRead, readCollection } from './read-collection.ts';
import { DocumentsFile, NO_DOCUMENTS, writeMetadata } from './write-documents.ts';
import { appError } from '../../../kit/app-error.ts';

export interface DumpMongoOptions {
  readonly source: DumpSource;
  /** Default: every user database. */
  readonly databases?: readonly string[];
  /** Databases that are left out. */
  readonly without?: ReadonlySet<string>;
  readonly format: SetFormat;
  /** `snapshot` if the server keeps history (a replica set), else `local`. */
  readonly level: Exclude<ReadLevel, 'majority'>;
  /** Default: none. */
  readonly accounts?: AccountChoice;
  /** Default: no limit. */
  readonly pace?: Pace;
  /** Reads one collection at a time, with one cursor. */
  readonly isGentle?: boolean;
  /** Several cursors read a collection of at least twice this size. */
  readonly rangeBytes?: number;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly onBatch: (batch: { readonly namespace: string; readonly documents: number; readonly bytes: number }) => void;
  /** A collection begins, or begins again. `sizeBytes`: about how large it is. */
  readonly onBegin?: (namespace: string, sizeBytes: number) => void;
  readonly onEnd?: (namespace: string) => void;
  /** The moment is lost for this collection: everything is read again at a new one. */
  readonly onRestart?: (namespace: string, reason: LossReason) => void;
  /** What an earlier try finished at a moment that the server still has. The rest is read at the same moment. */
  readonly kept?: KeptDump;
  /** A moment was chosen: forget earlier ones. Only if the server keeps history. */
  readonly onMoment?: (found: FoundMoment & { readonly clusterTime: Timestamp }) => Promise<void>;
  /** The collection is finished and its files are on the disk. Only if the server keeps history. */
  readonly onCollection?: (namespace: string, dumped: DumpedCollection) => Promise<void>;
}

/** What there was at the moment. Without a common moment each collection has its own, from `asOf.fromMs` on. */
export interface FoundMoment extends Moment {
  /** Null if this user may not read them. */
  readonly accounts: readonly FoundCollection[] | null;
}

export interface KeptDump {
  readonly found: FoundMoment & { readonly clusterTime: Timestamp };
  /** By namespace. */
  readonly done: ReadonlyMap<string, DumpedCollection>;
}

export interface DumpedCollection {
  /** Absent if a client dropped the collection before it could be read. */
  readonly written?: { readonly collection: MongoCollectionInSet; readonly files: readonly SetFile[] };
  readonly apart?: MongoApart;
  /** Present if it could not be read; then nothing is written. */
  readonly missing?: MongoMissing;
}

/** What the copy of one collection needs to know of the whole. */
export interface DumpUnderWay extends DumpMongoOptions {
  /** Null if there is no common moment. */
  readonly at: Timestamp | null;
  /** A replica set without a majority. */
  readonly isUnconfirmed: boolean;
  readonly pace: Pace;
  readonly rangeBytes: number;
  /** If the moment is lost now, the collection is read at its own moment, and the others stay. */
  readonly isLastAttempt: boolean;
}

/** Errors that mean "not with a snapshot": history is gone, or this kind of collection has none. */
const NO_SNAPSHOT_CODES: ReadonlySet<unknown> = new Set([20, 72, 115, 239, 246]);
/** The moment is no longer in the server's history. */
const SNAPSHOT_TOO_OLD = 239;
const NAMESPACE_NOT_FOUND = 26;
/** CursorNotFound and QueryPlanKilled are among them: a reader gets them when the collection is dropped. */
const GONE_CODES: ReadonlySet<unknown> = new Set([NAMESPACE_NOT_FOUND, 43, 175]);

type Options = DumpUnderWay & { readonly apart?: MongoApart['reason'] };

export async function dumpCollection(found: FoundCollection, options: Options): Promise<DumpedCollection> {
  const { at } = options;
  const namespace = namespaceOf(found);
  if (at === null || found.type === 'view') return apartFor(options.apart);
  if (found.options['capped'] !== undefined) return apartFor('capped');
  try {
    return { written: await write(found, { level: 'snapshot', at }, options) };
  } catch (error) {
    if (!(error instanceof MongoServerError)) throw error;
    if (!NO_SNAPSHOT_CODES.has(error.code) && error.code !== NAMESPACE_NOT_FOUND) throw error;
    const reason = error.code === SNAPSHOT_TOO_OLD ? 'history' : 'changed';
    if (reason === 'history' ? options.kept : !options.isLastAttempt) throw new MomentLost(namespace, reason, error);
    return apartFor(reason);
  }

  async function apartFor(reason: MongoApart['reason'] | undefined): Promise<DumpedCollection> {
    const written = await writeByItself(found, options);
    return { ...(written && { written }), ...(reason && { apart: { namespace, reason } }) };
  }
}

type Written = NonNullable<DumpedCollection['written']>;

/** `at` null: each collection at its own moment. */
interface Reading {
  readonly level: ReadLevel;
  readonly at: Timestamp | null;
}

/** Leaves out a collection that a client drops meanwhile, as if it had been dropped a moment earlier. */
async function writeByItself(found: FoundCollection, options: Options): Promise<Written | undefined> {
  const { level, source } = options;
  try {
    return await write(found, { level, at: null }, options).catch((error: unknown) => {
      const hasNoSnapshot = error instanceof MongoServerError && NO_SNAPSHOT_CODES.has(error.code);
      if (level !== 'snapshot' || !hasNoSnapshot) throw error;
      return write(found, { level: 'majority', at: null }, options);
    });
  } catch (error) {
    if (!(error instanceof MongoServerError) || !GONE_CODES.has(error.code)) throw error;
    const db = source.client().db(found.database);
    if (await db.listCollections({ name: found.name }, { nameOnly: true }).hasNext()) throw error;
    return undefined;
  }
}

async function write(found: FoundCollection, reading: Reading, options: DumpUnderWay): Promise<Written> {
  const { database, name, type } = found;
  const { files } = options.format;
  const metadata = await writeMetadata(options.format, found);
  const base = { database, name, type, indexes: found.indexes.length, metadataFile: metadata.path };
  if (type === 'view') {
    const nothing = { ...NO_DOCUMENTS, clusterTime: null, dataFile: null, readConcern: reading.level };
    return { collection: { ...base, ...nothing }, files: [metadata] };
  }
  const over = new AbortController();
  const counter = options.source.client();
  const counting = { client: counter, signal: AbortSignal.any([options.signal, over.signal]) };
  let counted: Promise<number | null> | undefined;
  const count = (isByIndex: boolean): void => {
    if (reading.at === null || options.isGentle) return;
    counted ??= countMeanwhile(found, reading.at, { ...counting, isByIndex: !isByIndex && isOrderedById(found) });
  };
  try {
    // Reads a large collection by ranges of _id. If the server counts other documents, reads it again in storage order: the index may lack
    // some.
    for (const rangeBytes of [options.rangeBytes, Infinity]) {
      const { file, ...content } = await copyDocuments(found, reading, { ...options, rangeBytes }, count);
      const { documents } = content;
      if (options.source.client() !== counter) over.abort(); // that member was given up, and may never answer
      if (
        reading.at === null ||
        (await counted) === documents ||
        (await isWhole(found, reading.at, documents, options))
      )
        return { collection: { ...base, ...content, dataFile: file.path }, files: [file, metadata] };
      await files.remove(file.path);
    }
    throw appError('conflict', 'backup.other-documents-than-can-read', { namespaceOf: namespaceOf(found) });
  } catch (error) {
    over.abort();
    await files.remove(metadata.path);
    throw error;
  }
}

async function copyDocuments(
  found: FoundCollection,
  { level, at }: Reading,
  options: DumpUnderWay,
  count: (isByIndex: boolean) => void,
) {
  const { format, isGentle = false, onBatch } = options;
  const namespace = namespaceOf(found);
  const file = await DocumentsFile.create(format, dataFile(found.database, storedName(found)));
  let clusterTime: string | null = null;
  try {
    const onBegin = (bytes: number, isByIndex: boolean): void => {
      options.onBegin?.(namespace, bytes);
      count(isByIndex);
    };
    for await (const batch of readCollection({ ...options, found, level, at, isGentle, onBegin })) {
      clusterTime ??= batch.clusterTime;
      onBatch({ namespace, ...(await file.write(batch.array)) });
      batch.free();
    }
    return { ...(await file.finish()), readConcern: level, clusterTime };
  } catch (error) {
    await file.abandon();
    throw error;
  }
}

/**
 * The server's own count at that moment, taken while the copy is made: afterwards it would take almost as long again. It goes the other way than
 * the copy: by the index on _id, which is twice as fast, or in storage order. It asks by name, which a rename can spoil, so {@link hadDocuments}
 * decides where it differs from the copy. Null if the server does not tell.
 */
async function countMeanwhile(
  found: FoundCollection,
  at: Timestamp,
  {
    client,
    signal,
    isByIndex,
  }: { readonly client: MongoClient; readonly signal: AbortSignal; readonly isByIndex: boolean },
) {
  const command = {
    aggregate: storedName(found),
    pipeline: [{ $match: found.filter ?? {} }, { $count: 'documents' }],
    hint: isByIndex ? { _id: 1 } : { $natural: 1 },
    cursor: {},
    readConcern: { level: 'snapshot', atClusterTime: at },
  };
  try {
    const { cursor } = await client.withSession({ causalConsistency: false }, (session) =>
      client.db(found.database).command(command, { session, signal }),
    );
    return Number(cursor.firstBatch[0]?.documents ?? 0);
  } catch {
    return null;
  }
}

function isWhole(found: FoundCollection, at: Timestamp, documents: number, { source, signal }: DumpUnderWay) {
  const ask = async (): Promise<boolean> =>
    (await hadDocuments(source.client(), found, at, documents, signal)) !== false;
  return repeatWhenBrokenOff(ask, source, signal);
}

/**
 * True if the collection had as many documents at that moment. The server counts with its own scan from end to end, independent of the
 * copy's ranges, cursors and hashes, so this shows what the copy missed. Only `find` can find a collection by its id, so the server is
 * asked what follows the last document but one. Null if nobody can tell any more.
 */
export async function hadDocuments(
  client: MongoClient,
  found: FoundCollection,
  at: Timestamp,
  documents: number,
  signal: AbortSignal,
): Promise<boolean | null> {
  const session = client.startSession({ causalConsistency: false });
  try {
    const { collection, orByName } = placeToRead(found, at);
    const command = {
      find: collection,
      ...(found.filter && { filter: found.filter }),
      projection: { _id: 1 },
      hint: { $natural: 1 },
      skip: Math.max(0, documents - 1),
      limit: 2,
      singleBatch: true,
      readConcern: { level: 'snapshot', atClusterTime: at },
    };
    const ask = (asked: Document) => client.db(found.database).command(asked, { session, signal }); // it may take hours
    const { cursor } = await orAsked(command, orByName, ask);
    return cursor.firstBatch.length === Math.min(documents, 1);
  } catch (error) {
    if (error instanceof MongoServerError && error.code === SNAPSHOT_TOO_OLD) return null;
    throw error;
  } finally {
    await session.endSession();
  }
}
