// Compares the documents of one collection on two deployments. Two cursors go side by side, and whatever they disagree on is looked up on
// both. So the result is right even where a collation orders the _ids in a way that only the server knows.

import { hash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import type { Document } from 'mongodb';
import { retry } from '../../../shared/errors/retry.ts';
import { limits } from '../../../shared/limits.ts';
import { expiresAtMs, ttlRulesOf } from '../../servers/mongo/collections/expiry.ts';
import type { ListedCollection } from '../../servers/mongo/collections/list-collections.ts';
import { buildBsonDocument, eachBsonField, parseBsonFields, type RawBsonField } from '../../servers/mongo/raw/bson.ts';
import { afterTransientError } from '../../servers/mongo/transient-errors.ts';
import { documentEntries, rawBsonDocument, rawBsonValue } from '../../servers/mongo/values/documents.ts';
import { formatMongosh, formatMongoshIndented } from '../../servers/mongo/values/print.ts';
import { compareDocumentIds, requireDocumentId } from '../../servers/mongo/raw/id-order.ts';
import { differenceKindOf, type CompareOptions, type Part } from '../findings.ts';
import { onMongoOf, type Side } from '../side.ts';
import type { Repairs, Reread, Suspects } from '../suspects.ts';
import { type DocumentsBatch, readFound, readInIdOrder } from './read-documents.ts';
import { canonicalDocument, differentFields } from './same-document.ts';

export interface CollectionOnSide {
  readonly side: Side;
  readonly collection: ListedCollection;
}

export interface ComparedCollection extends CompareOptions {
  readonly pair: readonly [here: CollectionOnSide, other: CollectionOnSide];
  readonly filter: Document | undefined;
  readonly part: Part;
  readonly suspects: Suspects;
}

/** Steps through batches of documents, and waits only between two batches. */
class Cursor {
  readonly #side: Side;
  readonly #batches: AsyncGenerator<DocumentsBatch>;
  #batch: DocumentsBatch | undefined;
  #at = 0;
  isOver = false;

  constructor(side: Side, batches: AsyncGenerator<DocumentsBatch>) {
    this.#side = side;
    this.#batches = batches;
  }

  /** Undefined at the end of a batch. It is valid until `fill`. */
  get document(): Buffer | undefined {
    return this.#batch?.documents[this.#at];
  }

  get needsBatch(): boolean {
    return !this.isOver && this.document === undefined;
  }

  next(): void {
    this.#at += 1;
  }

  /** Returns how many documents it has read. */
  async fill(): Promise<number> {
    if (!this.needsBatch) return 0;
    this.#batch?.free();
    const { value, done } = await onMongoOf(this.#side, () => this.#batches.next());
    [this.#batch, this.#at, this.isOver] = [value, 0, done === true];
    return this.#batch?.documents.length ?? 0;
  }

  async close(): Promise<void> {
    await this.#batches.return(undefined);
  }
}

/**
 * Calls `step` until both are read, and returns how many documents both had. `step` gets each side's document, or undefined after the last,
 * and returns which of them it has used.
 */
async function walkSideBySide(
  [here, other]: readonly Cursor[],
  step: (here: Buffer | undefined, other: Buffer | undefined) => 'here' | 'other' | 'both',
  onBatch?: (documents: number) => Promise<void>,
): Promise<number> {
  let read = 0;
  try {
    while (!here!.isOver || !other!.isOver) {
      const [documents, others] = await Promise.all([here!.fill(), other!.fill()]);
      read += documents + others;
      while (!here!.needsBatch && !other!.needsBatch && !(here!.isOver && other!.isOver)) {
        const used = step(here!.document, other!.document);
        if (used !== 'other') here!.next();
        if (used !== 'here') other!.next();
      }
      await onBatch?.(documents);
    }
    return read;
  } finally {
    await Promise.allSettled([here!.close(), other!.close()]);
  }
}

function countAndMakeRoom({ part, findings, suspects }: ComparedCollection) {
  return async (documents: number): Promise<void> => {
    part.compared += documents;
    findings.progress(documents);
    await suspects.makeRoom();
  };
}

const fingerprintOf = (document: Buffer | null | undefined): number => (document ? crc32(document) : -1);
const ownCopyOf = ({ type, bytes }: RawBsonField): RawBsonField => ({ type, bytes: Buffer.from(bytes) });
const narrowed = (filter: Document | undefined, only: Document): Document => (filter ? { $and: [filter, only] } : only);

/** Each field begins a line, so that the screen can mark those that differ. */
function textOf(document: Buffer | null): string | null {
  const whole = document && formatMongoshIndented(rawBsonDocument(document));
  if (whole === null || whole.includes('\n')) return whole;
  const fields = Array.from(eachBsonField(document!), (field) =>
    formatMongosh(rawBsonDocument(buildBsonDocument([field]))),
  );
  return `{\n${fields.map((field) => `  ${field.slice(2, -2)}`).join(',\n')}\n}`;
}

/** Each server deletes expired documents in its own time, so one that only the slower server still has is no difference. */
function hasExpired({ collection }: CollectionOnSide, document: Buffer): boolean {
  return ttlRulesOf(collection).some(
    (rule) => documentEntries(rule.only).length === 0 && expiresAtMs(document, rule) < Date.now(),
  );
}

interface SuspectDocument {
  readonly id: RawBsonField;
  readonly bytes: number;
  /** Only the other side's cursor had it. If this side has it too, its own cursor has made it a suspect. */
  readonly isOfOther: boolean;
}

export async function compareDocuments(options: ComparedCollection): Promise<number> {
  const { pair, filter, suspects, signal } = options;
  const reread = rereadDocuments(options);
  const suspect = (here: Buffer | undefined, other: Buffer | undefined): void => {
    const id = ownCopyOf(requireDocumentId((here ?? other)!));
    const subject = { id, bytes: Math.max(here?.length ?? 0, other?.length ?? 0), isOfOther: !here };
    suspects.add(reread, subject, id.bytes.length, [fingerprintOf(here), fingerprintOf(other)]);
  };
  const onDifferent: OnDifferent = (here, other) => {
    if (!here || !other || !isSameContent(options, here, other)) suspect(here, other);
  };
  return walkById({ pair, filter, signal }, onDifferent, countAndMakeRoom(options));
}

/** Hands the _id of each document whose bytes differ to `repairs` at once. The _id is only lent. */
export async function findDifferentDocuments(
  pair: ComparedCollection['pair'],
  repairs: Repairs<RawBsonField>,
  signal: AbortSignal,
): Promise<void> {
  let compared = 0;
  const onDifferent: OnDifferent = (...both) => {
    for (const document of both) if (document) repairs.add(requireDocumentId(document));
  };
  await walkById({ pair, filter: undefined, signal }, onDifferent, (documents) => {
    repairs.onCompared((compared += documents));
    return repairs.makeRoom();
  });
}

/** A side that lacks the _id has no document. */
type OnDifferent = (here: Buffer | undefined, other: Buffer | undefined) => void;

function walkById(
  { pair, filter, signal }: Pick<ComparedCollection, 'pair' | 'filter' | 'signal'>,
  onDifferent: OnDifferent,
  onBatch: (documents: number) => Promise<void>,
): Promise<number> {
  const step = (here: Buffer | undefined, other: Buffer | undefined) => {
    if (here && other && here.equals(other)) return 'both';
    const order = here && other ? compareDocumentIds(requireDocumentId(here), requireDocumentId(other)) : here ? -1 : 1;
    onDifferent(order <= 0 ? here : undefined, order >= 0 ? other : undefined);
    return order < 0 ? 'here' : order > 0 ? 'other' : 'both';
  };
  const cursors = pair.map(
    ({ side, collection }) => new Cursor(side, readInIdOrder(side.mongo!.client(), collection, { filter }, signal)),
  );
  return walkSideBySide(cursors, step, onBatch);
}

function isSameContent({ fieldOrder, findings }: CompareOptions, here: Buffer, other: Buffer): boolean {
  if (here.equals(other) || canonicalDocument(here, true).equals(canonicalDocument(other, true))) return true;
  const isReordered = !fieldOrder && canonicalDocument(here).equals(canonicalDocument(other));
  if (isReordered) findings.reordered += 1;
  return isReordered;
}

function rereadDocuments(options: ComparedCollection): Reread<SuspectDocument> {
  const { pair, filter, part, findings, signal } = options;
  const lookUp = async ({ side, collection }: CollectionOnSide, ids: readonly RawBsonField[]) => {
    const asked = { filter: narrowed(filter, { _id: { $in: ids.map(rawBsonValue) } }) };
    const read = async (): Promise<readonly Buffer[]> => {
      const all: Buffer[] = [];
      for await (const { documents } of readFound(side.mongo!.client(), collection, asked, signal))
        all.push(...documents);
      return all;
    };
    const documents = await onMongoOf(side, () => retry(read, afterTransientError(signal)));
    const found = documents.map((each) => [requireDocumentId(each), each] as const);
    found.sort(([a], [b]) => compareDocumentIds(a, b));
    // A collation also finds "A" for "a", which is another document here.
    let at = 0;
    return ids.map((id) => {
      while (at < found.length && compareDocumentIds(found[at]![0], id) < 0) at += 1;
      return at < found.length && compareDocumentIds(found[at]![0], id) === 0 ? found[at]![1] : null;
    });
  };
  return async (subjects, onDifferent) => {
    const sorted = subjects.toSorted((a, b) => compareDocumentIds(a.id, b.id));
    for (const batch of inBatches(sorted, ({ bytes }) => bytes)) {
      const ids = batch.map(({ id }) => id);
      const [own, others] = await Promise.all(pair.map((each) => lookUp(each, ids)));
      for (const [index, subject] of batch.entries()) {
        const [here, other] = [own![index] ?? null, others![index] ?? null];
        if (subject.isOfOther && here) continue;
        if (here && other ? isSameContent(options, here, other) : !here && !other) continue;
        if (!(here && other) && hasExpired(pair[here ? 0 : 1], (here ?? other)!)) continue;
        onDifferent(subject, {
          fingerprints: [fingerprintOf(here), fingerprintOf(other)],
          report: (isChanging) =>
            findings.add(part, isChanging ? 'changing' : differenceKindOf(here, other), () => ({
              what: 'document',
              name: formatMongosh(rawBsonValue(subject.id)),
              fields: here && other ? differentFields(here, other) : [],
              here: textOf(here),
              other: textOf(other),
            })),
        });
      }
    }
  };
}

function* inBatches<Item>(items: readonly Item[], bytesOf: (item: Item) => number): Generator<readonly Item[]> {
  for (let from = 0, to = 0; from < items.length; from = to) {
    for (let bytes = 0; to < items.length && to - from < limits.compareBatchKeys && bytes < limits.compareBatchBytes;)
      bytes += bytesOf(items[to++]!);
    yield items.slice(from, to);
  }
}

/** What one side has more often than the other, at one time. A positive count is this side's. */
type Surplus = Map<string, { count: number; readonly document: Buffer }>;

/**
 * Measurements have no unique _id, and servers put them into different buckets. So those of each point in time are compared as a whole,
 * and one that was changed is missing here and extra there.
 */
export async function compareMeasurements(options: ComparedCollection): Promise<number> {
  const { pair, filter, part, findings, suspects, signal } = options;
  const timeFields = pair.map(({ collection }) => String(collection.options['timeseries'].timeField));
  const walk = async (
    times: readonly RawBsonField[] | null,
    onSurplus: (time: RawBsonField, surplus: Surplus) => void,
  ): Promise<number> => {
    const cursors = pair.map(({ side, collection }, index) => {
      const field = timeFields[index]!;
      const only = times ? narrowed(filter, { [field]: { $in: times.map(rawBsonValue) } }) : (filter ?? {});
      const asked = { filter: only, sort: { [field]: 1 }, allowDiskUse: true };
      return new Cursor(side, readFound(side.mongo!.client(), collection, asked, signal));
    });
    let [time, surplus]: [RawBsonField | undefined, Surplus] = [undefined, new Map()];
    const endTime = (): void => {
      if (surplus.size === 0) return;
      onSurplus(time!, surplus);
      surplus = new Map();
    };
    const step = (here: Buffer | undefined, other: Buffer | undefined) => {
      if (here && other && here.equals(other)) return 'both';
      const [own, others] = [here, other].map((each, side) => each && parseBsonFields(each).get(timeFields[side]!));
      const isHere = !others || (own !== undefined && compareDocumentIds(own, others) <= 0);
      const [document, itsTime, sign] = isHere ? [here!, own!, 1] : [other!, others, -1];
      if (!time?.bytes.equals(itsTime.bytes)) {
        endTime();
        time = ownCopyOf(itsTime);
      }
      const canonical = canonicalDocument(document);
      const digest = hash('sha1', canonical, 'base64');
      const known = surplus.get(digest) ?? { count: 0, document: canonical };
      known.count += sign;
      if (known.count === 0) surplus.delete(digest);
      else surplus.set(digest, known);
      return isHere ? 'here' : 'other';
    };
    const read = await walkSideBySide(cursors, step, times ? undefined : countAndMakeRoom(options));
    endTime();
    return read;
  };
  const fingerprintsOf = (surplus: Surplus): [number, number] => {
    const sums: [number, number] = [0, 0];
    for (const { count, document } of surplus.values()) sums[count > 0 ? 0 : 1] += count * crc32(document);
    return sums;
  };
  const reread: Reread<RawBsonField> = async (subjects, onDifferent) => {
    for (const times of inBatches(subjects, () => 0))
      await walk(times, (time, surplus) => {
        const report = (isChanging: boolean): void => {
          for (const { count, document } of surplus.values()) {
            const [here, other] = count > 0 ? [document, null] : [null, document];
            if (hasExpired(pair[here ? 0 : 1], document)) continue;
            for (let left = Math.abs(count); left > 0; left -= 1)
              findings.add(part, isChanging ? 'changing' : differenceKindOf(here, other), () => ({
                what: 'measurement',
                name: formatMongosh(rawBsonValue(time)),
                here: textOf(here),
                other: textOf(other),
              }));
          }
        };
        const subject = times.find(({ bytes }) => bytes.equals(time.bytes))!;
        onDifferent(subject, { fingerprints: fingerprintsOf(surplus), report });
      });
  };
  return walk(null, (time, surplus) => suspects.add(reread, time, 0, fingerprintsOf(surplus)));
}
