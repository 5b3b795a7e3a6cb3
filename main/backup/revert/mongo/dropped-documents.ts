// Parts the documents of dropped collections. Those that the oplog names up to the end of the mistake go through the index and the replay,
// like those of any mistake. All others come straight from the backup.

import type { ClusterTime } from '../../../../shared/backups/moment.ts';
import type { RawBsonField } from '../../../servers/mongo/raw/bson.ts';
import { findDocumentId } from '../../../servers/mongo/raw/id-order.ts';
import type { OplogWrite } from '../../../servers/mongo/oplog/decode.ts';
import { GoneSubjects, type GoneValue } from '../gone-subjects.ts';
import type { RevertWriteIndex } from '../write-index.ts';
import { CollectionTracker } from './collection-tracker.ts';
import { packDocumentId } from './document-model.ts';
import { idOfWrite, pickBackupDocuments, readCapturedWrites, type MongoRevertSource } from './indexed-writes.ts';
import { OplogReader } from './oplog-reader.ts';
import { isFileList } from '../../../inventory/collection-groups.ts';

interface SelectedDrop {
  /** The positions of the drop, and of the last selected write to its collection. */
  readonly drop: number;
  readonly last: number;
  /** No selected write comes later. */
  readonly end: ClusterTime;
}

/** A collection is named by its number. */
export class DroppedDocuments {
  readonly subjects = new GoneSubjects(
    () => this.#read(),
    (document) => document,
  );
  /** Set it once the revert may write. Nearly all inserts are its own from then on, and a client's makes its insert fail. */
  ignoresInserts = false;
  readonly #history: MongoRevertSource;
  readonly #index: RevertWriteIndex;
  readonly #drops = new Map<number, SelectedDrop & { documents: number }>();
  #collections: CollectionTracker | undefined;

  constructor(history: MongoRevertSource, index: RevertWriteIndex) {
    this.#history = history;
    this.#index = index;
  }

  add(collection: number, drop: SelectedDrop): void {
    this.#drops.set(collection, { ...drop, documents: 0 });
  }

  has(collection: number): boolean {
    return this.#drops.has(collection);
  }

  leaveOut(collection: number): void {
    this.subjects.size -= this.#drops.get(collection)?.documents ?? 0;
    this.#drops.delete(collection);
  }

  /** Call it after the last `add`. `collections` goes on to follow the oplog, and so knows the names that they have in the end. */
  async indexWrittenDocuments(collections: CollectionTracker): Promise<void> {
    this.#collections = collections;
    const [first] = this.#drops.values();
    if (first === undefined) return;
    const add = (collection: number, id: RawBsonField | undefined): void =>
      void (id && this.#index.add(collection, packDocumentId(id)));
    const tracker = new CollectionTracker(this.#history.set.manifest.mongo!.collections);
    await new OplogReader(this.#history, this.#history.after).read((operation) => {
      const number = tracker.follow(operation)?.number ?? -1;
      if (operation.kind === 'write' && operation.position <= (this.#drops.get(number)?.last ?? 0))
        add(number, idOfWrite(operation));
    }, first.end);
    for (const number of this.#drops.keys())
      await readCapturedWrites(this.#history, tracker.all[number]!, (id) => add(number, id));
  }

  /** For each document of the backup. Returns its number if the index has it. */
  countUnlessIndexed(collection: number, id: RawBsonField | undefined): number | undefined {
    const subject = id && this.#index.find(collection, packDocumentId(id));
    if (id === undefined || subject !== undefined) return subject;
    this.#drops.get(collection)!.documents += 1;
    this.subjects.size += 1;
    return undefined;
  }

  /** Returns the number under which a later write is noted. */
  follow(collection: number, op: OplogWrite['op'], id: RawBsonField | undefined): number | undefined {
    if (id === undefined || !this.has(collection) || (this.ignoresInserts && op === 'i')) return undefined;
    return this.#index.follow(collection, packDocumentId(id));
  }

  async *#read(): AsyncGenerator<readonly GoneValue[]> {
    const turnOf = (number: number): number => Number(isFileList(this.#collections!.all[number]!.namespace));
    for (const [number, { drop: position, documents }] of [...this.#drops].toSorted(
      ([a], [b]) => turnOf(a) - turnOf(b),
    )) {
      if (documents === 0) continue;
      const collection = this.#collections!.all[number]!;
      yield* pickBackupDocuments(this.#history, collection, (document): GoneValue | void => {
        const found = findDocumentId(document);
        const id = found && packDocumentId(found);
        if (id === undefined || (this.#index.find(number, id) ?? 0) > 0) return;
        return { container: collection.namespace, id, bytes: Buffer.from(document), expiresAtMs: null, position };
      });
    }
  }
}
