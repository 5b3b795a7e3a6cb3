// The writes that lead to a document's values, as the index of a revert keeps them: those of the backup, and those of the oplog.

import type { ClusterTime } from '../../../../shared/backups/moment.ts';
import { limits } from '../../../../shared/limits.ts';
import type { WriteKind } from '../../../../shared/model/revert.ts';
import type { RawBsonField } from '../../../servers/mongo/raw/bson.ts';
import { findDocumentId } from '../../../servers/mongo/raw/id-order.ts';
import { DocumentSplitter } from '../../../servers/mongo/raw/split-documents.ts';
import { collectionDataFiles } from '../../mongo/collections/data-files.ts';
import type { OplogWrite } from '../../../servers/mongo/oplog/decode.ts';
import { needsOplogReplay, readCapturedOplogWrites } from '../../mongo/oplog/saved-writes.ts';
import type { OpenedBackup } from '../../set/open-set.ts';
import { borrowBackupFile } from '../../set/read-file.ts';
import type { IndexedWrite } from '../write-index.ts';
import type { TrackedCollection } from './collection-tracker.ts';
import type { CommittedOperation, OplogSource } from './oplog-reader.ts';
import { isTurnOver, nextTurn } from '../../continuous/turns.ts';

export interface MongoRevertSource extends OplogSource {
  readonly set: OpenedBackup;
  /** The point in time of the backup. */
  readonly after: ClusterTime;
}

export const KIND_OF_WRITE = { i: 'insert', u: 'update', d: 'delete' } as const satisfies Record<string, WriteKind>;

export const idOfWrite = ({ o, o2 }: OplogWrite): RawBsonField | undefined => findDocumentId(o2 ?? o);

/** A drop is a write to every document. */
export function indexedWrite(operation: CommittedOperation, isSelected: boolean): IndexedWrite {
  const { position, atMs, at: moment, offset } = operation;
  const isWrite = operation.kind === 'write';
  const name = isWrite ? KIND_OF_WRITE[operation.op] : operation.kind === 'rename' ? 'rename' : 'drop';
  const body = isWrite && operation.op !== 'd' ? operation.o : null;
  return { position, atMs, moment, offset, operation: name, isSelected, body };
}

type OnBackupWrite = (id: RawBsonField | undefined, write: () => IndexedWrite) => void;

const ofBackup = (op: OplogWrite['op'], o: Buffer) => (): IndexedWrite => {
  const body = op === 'd' ? null : o;
  return { position: 0, atMs: 0, moment: '', offset: 0, operation: KIND_OF_WRITE[op], isSelected: false, body };
};

/** Calls back for every document of the backup, and then for the writes that its files lack. Most are not wanted, so a write is made on demand. */
export async function readBackupWrites(
  source: MongoRevertSource,
  collection: TrackedCollection,
  onWrite: OnBackupWrite,
): Promise<void> {
  const take = (document: Buffer): void => onWrite(findDocumentId(document), ofBackup('i', document));
  await pickBackupDocuments(source, collection, take).next(); // nothing is picked, so it reads to the end
  await readCapturedWrites(source, collection, onWrite);
}

/** The writes that the backup saved while it copied the collection. */
export async function readCapturedWrites(
  { set }: MongoRevertSource,
  { inBackup }: TrackedCollection,
  onWrite: OnBackupWrite,
): Promise<void> {
  const replayed = inBackup && needsOplogReplay(inBackup) ? [inBackup] : [];
  for await (const { id, op, o, isInFiles } of readCapturedOplogWrites(set, replayed))
    if (!isInFiles) onWrite(id, ofBackup(op, o));
}

/** Yields what `pick` returns for a few documents at a time. The bytes of a document last only while `pick` runs. */
export async function* pickBackupDocuments<Picked>(
  { set, signal }: MongoRevertSource,
  { inBackup }: TrackedCollection,
  pick: (document: Buffer) => Picked | void,
): AsyncGenerator<readonly Picked[]> {
  const splitter = new DocumentSplitter();
  for (const { file } of inBackup ? collectionDataFiles(inBackup) : [])
    for await (const chunk of borrowBackupFile(set, file)) {
      signal.throwIfAborted();
      for (let at = 0; at < chunk.length;) {
        if (isTurnOver()) await nextTurn();
        const all: Picked[] = [];
        splitter.push(chunk.subarray(at, (at += limits.revertSnapshotPieceBytes)), (bytes, from, to) => {
          const picked = pick(bytes.subarray(from, to));
          if (picked !== undefined) all.push(picked);
        });
        if (all.length > 0) yield all;
      }
    }
  splitter.end();
}
