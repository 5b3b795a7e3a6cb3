// Copies one collection from another deployment, with its options and indexes. After a break it goes on behind the last _id that a majority
// of the target has confirmed.

import type { Document, MongoClient } from 'mongodb';
import { discardAs } from '../../../shared/errors/discard.ts';
import { retry } from '../../../shared/errors/retry.ts';
import { journalKey } from '../../../shared/model/runs/journal-key.ts';
import { appError } from '../../kit/app-error.ts';
import { freeChunk, trackBufferBytesForGc } from '../../kit/garbage.ts';
import { readCollectionTotals } from '../../servers/mongo/collections/collection-totals.ts';
import { collectionExpiryOf, enableCollectionTtl } from '../../servers/mongo/collections/expiry.ts';
import { changeCollectionLimits, exceededCappedLimits } from '../../servers/mongo/collections/limits.ts';
import {
  listCollections,
  readCollectionsByName,
  type ListedCollection,
} from '../../servers/mongo/collections/list-collections.ts';
import { namespaceOf, type Namespace } from '../../servers/mongo/collections/names.ts';
import { readSearchIndexSpecs } from '../../servers/mongo/collections/search-indexes.ts';
import { insertRawDocuments } from '../../servers/mongo/raw/insert-raw.ts';
import { DUPLICATE_KEY, refusalName, sendWrites } from '../../servers/mongo/raw/write-commands.ts';
import { afterElection, afterTransientError } from '../../servers/mongo/transient-errors.ts';
import { buildIndexes, type IndexBuildFailures } from '../../servers/mongo/collections/build-indexes.ts';
import { createCollection, dropCollection } from '../../servers/mongo/collections/create-and-drop.ts';
import type { CollectionMasks, CopySource } from '../masks/masker.ts';
import { onMongoOf, type CopyContext } from '../side.ts';
import { idDocumentOf, readFound, readInIdOrder, type DocumentsBatch } from './read-documents.ts';

export interface CopyCollectionOptions {
  readonly context: CopyContext;
  readonly source: CopySource;
  readonly from: Namespace;
  /** Whatever has this name is the run's own, or may be dropped. */
  readonly to: Namespace;
  readonly filter: Document | undefined;
  readonly signal: AbortSignal;
  onDocuments(documents: number, bytes: number): void;
  /** The options of the collection that the target has refused. */
  onLeftOutOptions(options: readonly string[]): Promise<unknown>;
}

interface Tally {
  readonly documents: number;
  readonly refused: number;
  readonly reason: string;
}

export interface CopiedCollection extends Tally {
  readonly indexFaults: IndexBuildFailures;
  /** They are not copied, because a search service keeps them. */
  readonly searchIndexes: readonly string[];
}

interface Checkpoint extends Tally {
  /** Of the source and the copy. Another collection that has got one of the names is not continued. */
  readonly uuids: string;
  /** The document `{_id}` in base64. */
  readonly after: string;
}

const BATCHES_AT_ONCE = 3;
const CHECKPOINT_EVERY_MS = 1000;

export const copyPositionKey = (from: Namespace) => journalKey<Checkpoint | null>(`copying ${namespaceOf(from)}`);

export async function readSourceCollection(
  source: CopySource,
  at: Namespace,
  signal: AbortSignal,
): Promise<ListedCollection> {
  const list = () => listCollections(source.mongo!.client(), at.database, ({ name }) => name === at.name);
  const [found] = await onMongoOf(source, () => retry(list, afterTransientError(signal)));
  if (found) return source.masker?.definitionOf(found) ?? found;
  throw appError('conflict', 'between.source-collection-gone', { namespace: namespaceOf(at) });
}

export function copyCollectionFrom(options: CopyCollectionOptions): Promise<CopiedCollection> {
  return retry(() => copyOnce(options), afterElection(options.signal));
}

async function copyOnce(options: CopyCollectionOptions): Promise<CopiedCollection> {
  const { context, source, from, to, filter, signal } = options;
  const [client, origin] = [context.mongo!.client(), source.mongo!.client()];
  const found = await readSourceCollection(source, from, signal);
  const uuids = async (): Promise<string> =>
    `${found.storedUuid} ${(await readCollectionsByName(client, to.database, to.name)).get(to.name)?.uuid}`;
  const key = copyPositionKey(from);
  const saved = context.recorded(key);
  const checkpoint = saved && saved.uuids === (await uuids()) ? saved : undefined;
  if (!checkpoint) {
    await dropCollection(client, to);
    await options.onLeftOutOptions(await createCollection(client, to, found, { leavesOut: true }));
  }
  if (found.type === 'view')
    return { documents: 0, refused: 0, reason: '', indexFaults: { refused: [], different: [] }, searchIndexes: [] };
  // The order of a capped collection is part of it, and measurements have no unique _id. Both begin anew after a break.
  const isCapped = found.options['capped'] === true;
  const isById = !isCapped && found.type !== 'timeseries';
  const limits = isCapped ? exceededCappedLimits(found, await readCollectionTotals(origin, from)) : [];
  await changeCollectionLimits(client, to, limits, 'lift');
  const after = checkpoint && Buffer.from(checkpoint.after, 'base64');
  const read = isById
    ? readInIdOrder(origin, from, { filter, after }, signal)
    : readFound(origin, from, { filter: filter ?? {}, ...(isCapped && { hint: { $natural: 1 } }) }, signal);
  const masks = source.masker?.collection(found);
  const batches = masks ? masked(read, masks) : read;
  const own = await uuids();
  let savedMs = performance.now();
  // A checkpoint would put a personal _id into the journal, so such a collection begins anew too.
  const hasOwnIds = (): boolean => masks?.keepsIds() ?? true;
  const tally = await insertAll(options, { found, hasOwnIds }, batches, checkpoint, async (sofar, last) => {
    if (!isById || !hasOwnIds() || performance.now() - savedMs < CHECKPOINT_EVERY_MS) return;
    savedMs = performance.now();
    await context.record(key, { ...sofar, uuids: own, after: idDocumentOf(last).toString('base64') });
  });
  await changeCollectionLimits(client, to, limits, 'reinstate');
  // A cursor that is opened again would end early on a collection that was dropped meanwhile.
  if ((await readSourceCollection(source, from, signal)).storedUuid !== found.storedUuid)
    throw appError('conflict', 'between.source-collection-gone', { namespace: namespaceOf(from) });
  const indexFaults = await buildIndexes(client, to, { ...found, indexes: found.indexes.map(forAnyVersion) }, signal);
  const expiry = collectionExpiryOf(found);
  if (expiry) await enableCollectionTtl(client, to, { ...expiry, indexes: {} });
  const searchSpecs = found.type === 'collection' ? await readSearchIndexSpecs(origin, from) : [];
  return { ...tally, indexFaults, searchIndexes: searchSpecs.map(({ name }) => String(name)) };
}

async function* masked(
  batches: AsyncGenerator<DocumentsBatch>,
  masks: CollectionMasks,
): AsyncGenerator<DocumentsBatch> {
  for await (const { documents, free } of batches) {
    const own = documents.map((document) => masks.mask(document)).filter((each) => each !== null);
    // One buffer can be freed by hand, while thousands of small ones would wait for the garbage collector.
    const bytes = Buffer.concat(own);
    let at = 0;
    const views = own.map(({ length }) => bytes.subarray(at, (at += length)));
    own.length = 0;
    free();
    trackBufferBytesForGc(bytes.length);
    yield { documents: views, free: () => freeChunk(bytes) };
  }
}

/** MongoDB 8.3 builds 2dsphere indexes in a version that older servers refuse. Without a version, a server takes its own. */
export function forAnyVersion(spec: Document): Document {
  const { '2dsphereIndexVersion': version, ...rest } = spec;
  return Number(version) > 3 ? rest : spec;
}

/** `onConfirmed` is called in the order of the batches, each time with the last document that is safe. */
async function insertAll(
  { context, source, to, signal, onDocuments }: CopyCollectionOptions,
  { found, hasOwnIds }: { readonly found: ListedCollection; readonly hasOwnIds: () => boolean },
  batches: AsyncGenerator<DocumentsBatch>,
  { documents, refused, reason }: Tally = { documents: 0, refused: 0, reason: '' },
  onConfirmed: (sofar: Tally, last: Buffer) => Promise<void>,
): Promise<Tally> {
  const most = found.options['capped'] === true ? 1 : BATCHES_AT_ONCE;
  const sent: (readonly [DocumentsBatch, Promise<readonly { readonly code: number }[]>])[] = [];
  const confirmOldest = async (): Promise<void> => {
    const [batch, sending] = sent[0]!;
    // The copy has only the index on _id so far, so a duplicate is a document that an earlier try has sent.
    const errors = (await sending).filter(({ code }) => code !== DUPLICATE_KEY || !hasOwnIds());
    void sent.shift();
    documents += batch.documents.length - errors.length;
    refused += errors.length;
    if (errors[0]) reason = refusalName(errors[0].code);
    onDocuments(batch.documents.length, bytesOf(batch.documents));
    await onConfirmed({ documents, refused, reason }, batch.documents.at(-1)!);
    batch.free();
  };
  try {
    for (;;) {
      const { value: batch, done } = await onMongoOf(source, () => batches.next());
      if (done) break;
      if (batch.documents.length === 0) continue;
      await context.untilContinued();
      signal.throwIfAborted();
      while (sent.length >= most) await confirmOldest();
      const sending = insert(context.mongo!.client(), to, found, batch.documents);
      sending.catch(discardAs('reported')); // it is awaited in its turn
      sent.push([batch, sending]);
    }
    while (sent.length > 0) await confirmOldest();
  } finally {
    await Promise.allSettled([...sent.map(([, sending]) => sending), batches.return(undefined)]);
  }
  return { documents, refused, reason };
}

const bytesOf = (documents: readonly Buffer[]): number => documents.reduce((sum, { length }) => sum + length, 0);

async function insert(client: MongoClient, to: Namespace, found: ListedCollection, documents: readonly Buffer[]) {
  const at = { database: to.database, name: to.name };
  if (found.type === 'timeseries')
    return (await sendWrites(client, at, 'insert', documents, { validates: true })).refused;
  // To bypass a validator takes a privilege, so it is asked only where there is one.
  const validates = found.options['validator'] === undefined;
  const bytes = Buffer.concat(documents);
  const refused = await insertRawDocuments(client, at, [bytes], { validates });
  freeChunk(bytes);
  return refused;
}
