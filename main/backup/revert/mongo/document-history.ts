// The changes of the document that one `_id` finds under one name. The name may pass from one collection to another, as with `$out`, so the
// document is followed in each of them, and a rename shows the difference between the two.

import { compareClusterTimes, type ClusterTime } from '../../../../shared/backups/moment.ts';
import { appError } from '../../../kit/app-error.ts';
import type { RawBsonField } from '../../../servers/mongo/raw/bson.ts';
import { compareDocumentIds } from '../../../servers/mongo/raw/id-order.ts';
import { unknownOperationError } from '../../../servers/mongo/oplog/decode.ts';
import type { ChangeToRevert } from '../merge.ts';
import { RevertWriteIndex, type IndexedWrite } from '../write-index.ts';
import { CollectionTracker, collectionDefinitionAt, type TrackedCollection } from './collection-tracker.ts';
import { whyNotMergeable } from './definitions.ts';
import { documentMergeStrategy, packDocumentId } from './document-model.ts';
import { idOfWrite, indexedWrite, readBackupWrites, type MongoRevertSource } from './indexed-writes.ts';
import { OplogReader } from './oplog-reader.ts';
import { replayDocuments, type TemporaryMongo } from './replay-documents.ts';

export interface DocumentHistoryRequest {
  readonly namespace: string;
  readonly id: RawBsonField;
  readonly after: ClusterTime;
  readonly upTo: ClusterTime;
  readonly limit: number;
}

export interface HistoricChange extends ChangeToRevert<Buffer> {
  /** Its operation is `rename` where the name passed to another collection. */
  readonly write: IndexedWrite;
  readonly isRevertible: boolean;
}

export interface DocumentHistory {
  /** False if no collection had that name. */
  readonly isKnown: boolean;
  /** The newest ones, oldest first. */
  readonly changes: readonly HistoricChange[];
  /** How many came before them. */
  readonly more: number;
}

/** The collections that had the name just before and just after a write. */
interface Step {
  readonly write: IndexedWrite;
  readonly from: TrackedCollection | undefined;
  readonly to: TrackedCollection | undefined;
}

/** Throws `unsupported` where the oplog cannot tell what became of the document. */
export async function readDocumentHistory(
  source: MongoRevertSource,
  { namespace, id, after, upTo, limit }: DocumentHistoryRequest,
  server: TemporaryMongo,
): Promise<DocumentHistory> {
  using index = new RevertWriteIndex();
  const tracker = new CollectionTracker(source.set.manifest.mongo!.collections);
  const add = ({ number }: TrackedCollection, other: RawBsonField | undefined, write: () => IndexedWrite): void => {
    if (other && compareDocumentIds(other, id) === 0) index.addWrite(index.add(number, packDocumentId(id)), write());
  };
  const isListed = (name: string, at: ClusterTime): boolean => name === namespace && compareClusterTimes(at, after) > 0;
  await new OplogReader(source, source.after).read((operation) => {
    const collection = tracker.follow(operation);
    if (collection && operation.kind === 'write')
      add(collection, idOfWrite(operation), () => indexedWrite(operation, isListed(operation.namespace, operation.at)));
  }, upTo);

  const bearers = tracker.all.filter((each) => [each, ...each.changes].some((named) => named.namespace === namespace));
  // Its documents would read as if they had not existed.
  const { id: set, mongo } = source.set.manifest;
  const names = [namespace, ...bearers.flatMap(({ changes }) => changes.map((change) => change.namespace))];
  const excluded = names.find((name) => mongo!.excluded?.namespaces.includes(name));
  if (excluded) throw appError('unsupported', 'revert.not-in-backup', { namespace: excluded, set });
  const [steps, replays, revertible] = [
    [] as Step[],
    new Map<TrackedCollection, Replay>(),
    new Set<TrackedCollection>(),
  ];
  const renames = new Map<number, Step>();
  for (const collection of bearers) {
    const unknown = tracker.unknownOperationOn(collection);
    if (unknown) throw unknownOperationError(unknown);
    const definition = await collectionDefinitionAt(source.set, collection, Infinity);
    if (definition && definition.type !== 'collection' && !collection.replacedBy && collection.namespace === namespace)
      throw appError('unsupported', 'revert.no-history', { namespace });
    if (definition && !collection.replacedBy && !whyNotMergeable(definition)) revertible.add(collection);
    await readBackupWrites(source, collection, (other, write) => add(collection, other, write));
    for (const drop of collection.drops)
      add(collection, id, () => indexedWrite(drop, isListed(drop.namespace, drop.at)));
    const subject = index.find(collection.number, packDocumentId(id));
    const writes = subject === undefined ? [] : index.batchAfter(subject - 1, 1)[0]!.writes;
    replays.set(collection, { document: null, writes, done: 0 });
    for (const write of writes) if (write.isSelected) steps.push({ write, from: collection, to: collection });
    for (const change of [...collection.changes, ...(collection.replacedBy ? [collection.replacedBy] : [])]) {
      if (change.kind !== 'rename' || ![change.namespace, change.to].some((name) => isListed(name, change.at)))
        continue;
      const step = renames.get(change.position) ?? {
        write: indexedWrite(change, true),
        from: undefined,
        to: undefined,
      };
      renames.set(change.position, { ...step, [change.namespace === namespace ? 'from' : 'to']: collection });
    }
  }

  const inOrder = (all: readonly Step[]): readonly Step[] =>
    all.toSorted((a, b) => a.write.position - b.write.position);
  const [newest, changes] = [inOrder(steps).slice(-limit), [] as HistoricChange[]];
  const valueAt = async (collection: TrackedCollection | undefined, position: number): Promise<Buffer | null> =>
    collection ? replayUpTo(server, namespace, replays.get(collection)!, position) : null;
  for (const { write, from, to } of inOrder([...newest, ...renames.values()])) {
    source.signal.throwIfAborted();
    const { position } = write;
    const [before, now] = [await valueAt(from, position - 1), await valueAt(to, position)];
    if (from === to ? (before ?? now) === null : documentMergeStrategy.isSame(before, now)) continue;
    changes.push({ before, after: now, position, write, isRevertible: from === to && revertible.has(from!) });
  }
  const more = steps.length - newest.length + Math.max(0, changes.length - limit);
  return { isKnown: bearers.length > 0, changes: changes.slice(-limit), more };
}

/** The document in one collection, after the first `done` of its writes. */
interface Replay {
  document: Buffer | null;
  readonly writes: readonly IndexedWrite[];
  done: number;
}

async function replayUpTo(
  server: TemporaryMongo,
  ns: string,
  replay: Replay,
  position: number,
): Promise<Buffer | null> {
  const from = replay.done;
  while ((replay.writes[replay.done]?.position ?? Infinity) <= position) replay.done += 1;
  const [document] = await replayDocuments(server, [
    { document: replay.document, writes: replay.writes.slice(from, replay.done) },
  ]);
  if (document === undefined) throw appError('damaged', 'backup.lacks-document-changed', { ns });
  return (replay.document = document);
}
