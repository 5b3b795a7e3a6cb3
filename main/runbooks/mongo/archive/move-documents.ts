// Takes documents out of a collection, after copying them into another where they are to be kept. A document goes only if it is still what
// was copied: whatever is cut in between, it is in one place or in both, and never in none. A copy never replaces a document: who runs this
// again, or the other way round, may find there what people have changed since.

import type { Document, MongoClient } from 'mongodb';
import { LAG_SEVERE_MS } from '../../../../shared/readings/reading.ts';
import { AppError } from '../../../../shared/errors.ts';
import { mongoFigure } from '../../../../shared/model/mongo.ts';
import { journalKey } from '../../../../shared/model/runs/journal-key.ts';
import { textsOf } from '../../../../shared/text.ts';
import { eachBsonDocument } from '../../../servers/mongo/raw/bson.ts';
import { readRawCursorDocuments, readRawBatches } from '../../../servers/mongo/raw/raw-batches.ts';
import { insertRawDocuments } from '../../../servers/mongo/raw/insert-raw.ts';
import { sendWrites } from '../../../servers/mongo/raw/write-commands.ts';
import { appError } from '../../../kit/app-error.ts';
import { withMongoErrors } from '../../../servers/mongo/errors.ts';
import {
  documentToBase64,
  toBsonElement,
  parseBsonElements,
  rawBsonDocument,
  rawBsonValue,
  type BsonElement,
  encodeDocument,
} from '../../../servers/mongo/values/documents.ts';
import { mongoOf } from '../../../steps/shared-reading.ts';
import type { StepContext } from '../../engine/runbook.ts';
import type { Namespace } from '../indexes.ts';
import { readArchiveDestination } from './destination.ts';
import type en from './en.json';

const text = textsOf<typeof en>();

export interface MoveDocumentsResult {
  readonly removed: number;
  /** They changed between the copy and the removal. */
  readonly changed: number;
  /** The target refuses them: a unique index, or a rule for its documents. */
  readonly refused: number;
  /** The target has other documents under their `_id`. */
  readonly taken: readonly unknown[];
}

export interface ArchiveCountComparison {
  /** So many of the moved documents were looked for in the archive at the end, by their `_id`. */
  readonly expected: number;
  readonly found: number;
}

export interface MoveDocumentsOptions {
  readonly from: Namespace;
  /** Null: they are deleted. */
  readonly into: Namespace | null;
  readonly filter: Document;
  readonly total: number;
}

const BATCH = 2000;
/** To plan a statement takes a server longer than to delete a document. But it compares each document with all of its statement. */
const IN_A_STATEMENT = 100;
/** A command takes 48 MB, and each document is in it once. */
const BATCH_BYTES = 8 * 1024 * 1024;
/** The `_id`s of about six million documents. Later ones are not counted again: the first are the ones that an archive would drop. */
const MAX_RECOUNTED_BYTES = 128 * 1024 * 1024;
const GIVE_UP_MS = 120_000;
/** The server forgets where a reader was who paused for ten minutes. */
const CURSOR_NOT_FOUND = 43;

/** What the tries so far have done. */
interface Tally extends Pick<MoveDocumentsResult, 'removed' | 'changed'> {
  /** The batch that got no reply, as `{ _id }` in base64. */
  readonly open: readonly string[];
  /** False while a try is under way, and for good if its process is killed. */
  readonly isWhole: boolean;
}

const TALLY = journalKey<Tally>('tally');

export const hasCountedEveryTry = ({ recorded }: Pick<StepContext, 'recorded'>): boolean =>
  recorded(TALLY)?.isWhole === true;

export async function moveDocuments(
  context: StepContext,
  options: MoveDocumentsOptions,
): Promise<MoveDocumentsResult & { readonly recount: ArchiveCountComparison | null }> {
  const { from, into, filter, total } = options;
  const client = mongoOf(context).client();
  const others = into === null ? false : await comparesByLanguage(client, into);
  const languages: Languages = { from: await comparesByLanguage(client, from), into: others };
  const othersKeepUp = pacer(context, into);
  const earlier = context.recorded(TALLY) ?? { removed: 0, changed: 0, open: [], isWhole: true };
  const unanswered = earlier.open.map((id) => Buffer.from(id, 'base64'));
  const stayed = unanswered.length === 0 ? new Set() : await idsIn(client, from, unanswered);
  const went = unanswered.filter((document) => !stayed.has(idText(document)));
  const movedIds: BsonElement[] = went.length === 0 ? [] : [toBsonElement(went.map(idOf))];
  let movedIdBytes = 0;
  let moved: MoveDocumentsResult = { ...NOTHING, removed: earlier.removed + went.length, changed: earlier.changed };
  const all = total + moved.removed;
  let lastGoodMs = context.clock.now();
  /** Sent, and not known to be over. */
  let open: readonly Buffer[] = [];
  /** Returns those that have changed since they were read. */
  const move = async (batch: readonly Buffer[], isAgain = false): Promise<readonly Buffer[]> => {
    open = batch;
    const where = `${from.database}.${from.collection}`;
    const { gone, living, ...counts } = await withMongoErrors(where, () =>
      moveBatch(client, options, languages, batch, isAgain),
    );
    moved = sumOf(moved, counts);
    if (into !== null && movedIdBytes < MAX_RECOUNTED_BYTES) {
      movedIds.push(toBsonElement(gone.map(idOf)));
      movedIdBytes += movedIds.at(-1)!.bytes.length;
    }
    open = [];
    lastGoodMs = context.clock.now();
    const done = moved.removed + moved.changed + moved.refused + moved.taken.length;
    context.progress({ done, total: Math.max(all, done), unit: 'documents', detail: null });
    return living;
  };
  const moveMatching = async (only: Document): Promise<void> => {
    const reading = { level: 'majority', filter: only, batchSize: BATCH, signal: context.signal } as const;
    for await (const { array } of readRawBatches({ client, ...from, ...reading })) {
      for (const batch of parcelsOf(array)) {
        await context.untilContinued();
        context.signal.throwIfAborted();
        await othersKeepUp();
        lastGoodMs = context.clock.now(); // a pause is no trouble
        if (only !== filter) moved = { ...moved, changed: moved.changed - batch.length };
        const living = await move(batch);
        // A changed document that still matches is read once more. One that changes again is in use, and stays.
        if (only === filter && living.length > 0)
          await moveMatching({ $and: [filter, { _id: { $in: living.map(idOf) } }] });
      }
    }
  };
  const saveTally = (isWhole: boolean): Promise<void> => {
    const ids = open.map((document) => documentToBase64({ _id: idOf(document) }));
    return context.record(TALLY, { removed: moved.removed, changed: moved.changed, open: ids, isWhole });
  };
  await saveTally(false);
  await using atEnd = new AsyncDisposableStack();
  atEnd.defer(() => saveTally(earlier.isWhole));
  for (;;) {
    try {
      // As it was read: whoever was changed since its copy is found out, and the copy taken back.
      if (open.length > 0) await move(open, true);
      moved = { ...moved, refused: 0, taken: [] }; // they are still there, and read again
      await moveMatching(filter);
      return { ...moved, recount: into && (await recount(client, into, movedIds)) };
    } catch (thrown) {
      // An election: the new primary goes on with what is left.
      const error = await withMongoErrors(from.database, () => Promise.reject(thrown)).catch((each: unknown) => each);
      const isPassing =
        error instanceof AppError && (error.retryable || error.details?.['serverCode'] === CURSOR_NOT_FOUND);
      if (!isPassing || context.signal.aborted || context.clock.now() - lastGoodMs > GIVE_UP_MS) throw error;
      context.note(text('move.waits', { reason: error.message }));
      await context.clock.sleep(1_000, context.signal);
    }
  }
}

/** Each of `idLists` is a BSON array. */
async function recount(
  client: MongoClient,
  into: Namespace,
  idLists: readonly BsonElement[],
): Promise<ArchiveCountComparison> {
  let [expected, found] = [0, 0];
  for (const ids of idLists) {
    const command = { count: into.collection, query: { _id: { $in: rawBsonValue(ids) } } };
    expected += parseBsonElements(ids.bytes).length;
    found += Number((await client.db(into.database).command(command))['n']);
  }
  return { expected, found };
}

const NOTHING: MoveDocumentsResult = { removed: 0, changed: 0, refused: 0, taken: [] };

function sumOf(one: MoveDocumentsResult, other: MoveDocumentsResult): MoveDocumentsResult {
  return {
    removed: one.removed + other.removed,
    changed: one.changed + other.changed,
    refused: one.refused + other.refused,
    taken: [...one.taken, ...other.taken],
  };
}

function parcelsOf(array: Buffer): readonly (readonly Buffer[])[] {
  const parcels: Buffer[][] = [[]];
  let bytes = 0;
  eachBsonDocument(array, (start, end) => {
    if (bytes > 0 && bytes + end - start > BATCH_BYTES) {
      parcels.push([]);
      bytes = 0;
    }
    bytes += end - start;
    parcels.at(-1)!.push(array.subarray(start, end));
  });
  return parcels.filter((parcel) => parcel.length > 0);
}

/** Which of the two compares texts by a language, to which `a` and `A` may be the same. */
type Languages = Readonly<Record<'from' | 'into', boolean>>;

async function moveBatch(
  client: MongoClient,
  { from, into }: MoveDocumentsOptions,
  languages: Languages,
  batch: readonly Buffer[],
  isAgain: boolean,
): Promise<MoveDocumentsResult & Record<'gone' | 'living', readonly Buffer[]>> {
  const { documents, refused, others } =
    into === null ? { documents: batch, refused: 0, others: [] } : await copy(client, into, batch);
  const deleted = await deleteUnchanged(client, from, documents, languages.from);
  const left = deleted === documents.length ? new Set() : await idsIn(client, from, documents);
  const living = left.size === 0 ? [] : documents.filter((document) => left.has(idText(document)));
  // More than there were: an application has used the `_id` of an archived document again, and that one's copy is all that is left of it.
  const isReused = !isAgain && deleted + living.length > documents.length;
  if (into !== null && !isReused) await deleteUnchanged(client, into, living, languages.into);
  // A new primary may show for a moment what is archived already.
  const stay = others.length === 0 ? new Set() : await idsIn(client, from, others);
  const taken = others.filter((document) => stay.has(idText(document))).map(idOf);
  const gone = left.size === 0 ? documents : documents.filter((document) => !left.has(idText(document)));
  return { removed: gone.length, changed: living.length, refused, taken, gone, living };
}

async function deleteUnchanged(
  client: MongoClient,
  from: Namespace,
  documents: readonly Buffer[],
  byLanguage: boolean,
): Promise<number> {
  const deletes: Document[] = [];
  for (let first = 0; first < documents.length; first += IN_A_STATEMENT) {
    const some = documents.slice(first, first + IN_A_STATEMENT);
    deletes.push({
      q: { _id: { $in: some.map(idOf) }, $expr: { $in: ['$$ROOT', { $literal: some.map(rawBsonDocument) }] } },
      limit: 0,
      ...(byLanguage && { collation: { locale: 'simple' } }),
    });
  }
  return (await sendWrites(client, storedAt(from), 'delete', deletes.map(encodeDocument))).count;
}

const storedAt = ({ database, collection: name }: Namespace) => ({ database, name });

interface Copied {
  /** They are in the target as they are here, by its own word and on a majority of its members. */
  readonly documents: readonly Buffer[];
  readonly refused: number;
  /** The target has another document under their `_id`. */
  readonly others: readonly Buffer[];
}

async function copy(client: MongoClient, into: Namespace, documents: readonly Buffer[]): Promise<Copied> {
  await insertRawDocuments(client, storedAt(into), documents, { validates: true });
  const there = await readRawCursorDocuments(client, into.database, {
    find: into.collection,
    filter: { _id: { $in: documents.map(idOf) } },
    readConcern: { level: 'majority' },
  });
  const found = new Set(there.map((bytes) => bytes.toString('base64')));
  const kept = documents.map((bytes) => found.has(bytes.toString('base64')));
  const isKept = (index: number): boolean => kept[index]!;
  const left = documents.filter((_, index) => !isKept(index));
  const ids = left.length === 0 ? new Set() : await idsIn(client, into, left);
  const others = left.filter((document) => ids.has(idText(document)));
  return { documents: documents.filter((_, index) => isKept(index)), refused: left.length - others.length, others };
}

async function idsIn(
  client: MongoClient,
  { database, collection }: Namespace,
  documents: readonly Buffer[],
): Promise<ReadonlySet<string>> {
  const filter = { _id: { $in: documents.map(idOf) } };
  const there = await readRawCursorDocuments(client, database, { find: collection, filter, projection: { _id: 1 } });
  return new Set(there.map(idText));
}

async function comparesByLanguage(client: MongoClient, { database, collection }: Namespace): Promise<boolean> {
  const [found] = await client.db(database).listCollections({ name: collection }).toArray();
  return (found as Document | undefined)?.['options']?.['collation'] !== undefined;
}

function idElement(document: Buffer): BsonElement {
  return parseBsonElements(document).find(([name]) => name === '_id')![1];
}

function idText(document: Buffer): string {
  const { type, bytes } = idElement(document);
  return `${type} ${bytes.toString('base64')}`;
}

function idOf(document: Buffer): unknown {
  const { type, bytes } = idElement(document);
  return rawBsonValue({ type, bytes: Buffer.from(bytes) }); // a copy, which does not keep the whole batch in memory
}

const LOOK_EVERY_MS = 2_000;

/**
 * What this returns is called before each batch, and asks the servers only now and then. It waits for secondaries that lag, and throws if
 * somebody has made the archive capped or given it a TTL since the plan.
 */
function pacer(context: StepContext, into: Namespace | null): () => Promise<void> {
  let lookedMs = 0;
  return async () => {
    if (context.clock.now() - lookedMs < LOOK_EVERY_MS) return;
    if (into !== null && (await readArchiveDestination(context, into)).danger !== null)
      throw appError('blocked', 'mongo.archive-loses', { into: `${into.database}.${into.collection}` });
    for (;;) {
      const reading = await mongoOf(context).read({ timeoutMs: 5_000 });
      lookedMs = context.clock.now();
      const lags = Object.values(reading.members)
        .filter(({ state, delaySeconds }) => state === 'SECONDARY' && delaySeconds === 0)
        .map(({ key }) => mongoFigure(reading.figures[key], 'lagMs') ?? 0);
      const lagMs = Math.max(0, ...lags);
      if (lagMs < LAG_SEVERE_MS) return;
      context.note(text('move.slower', { lagMs }));
      await context.clock.sleep(LOOK_EVERY_MS, context.signal);
    }
  };
}
