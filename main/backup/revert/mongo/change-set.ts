// Finds the documents that the selected writes changed. The oplog is read twice: once for their `_id`s, and once for all other writes to
// them. Of the backup only those documents are kept, so the cost follows the size of the mistake and not that of the collection.

import type { Document } from 'mongodb';
import { compareClusterTimes, maxClusterTime } from '../../../../shared/backups/moment.ts';
import { discardAs } from '../../../../shared/errors/discard.ts';
import {
  type WriteShape,
  WRITE_KINDS,
  type UnrevertedSchemaChange,
  type WriteKind,
} from '../../../../shared/model/revert.ts';
import { matchesWildcard } from '../../../../shared/name-patterns.ts';
import { appError } from '../../../kit/app-error.ts';
import { isUserNamespace } from '../../activity/mongo-activity.ts';
import { updatedFieldPaths } from '../../activity/write-shapes.ts';
import type { RawBsonField } from '../../../servers/mongo/raw/bson.ts';
import { compareDocumentIds } from '../../../servers/mongo/raw/id-order.ts';
import type { CollectionDefinition } from '../../mongo/oplog/model/catalogue.ts';
import { unknownOperationError } from '../../../servers/mongo/oplog/decode.ts';
import type { LazyList } from '../lazy-list.ts';
import { NO_LATER_WRITES, type RevertSubject, type LaterWritesByField, type RevertChangeSet } from '../merge.ts';
import { ROOT_FIELD_PATH, pathsOverlap, type FieldPath } from '../paths.ts';
import { matchesRevertRule, type MongoRevertRule, type MongoRevertSelection } from '../selection.ts';
import { RevertWriteIndex, type IndexedRevertSubject } from '../write-index.ts';
import {
  CollectionTracker,
  collectionDefinitionAt,
  type CommittedChange,
  type TrackedCollection,
} from './collection-tracker.ts';
import { whyNotMergeable } from './definitions.ts';
import { replayChanges, type DocumentChange } from './document-changes.ts';
import { packDocumentId } from './document-model.ts';
import { definitionToRecreate } from './dropped-definition.ts';
import { DroppedDocuments } from './dropped-documents.ts';
import { DeletesOfEqualIds } from './equal-ids.ts';
import { idOfWrite, indexedWrite, KIND_OF_WRITE, readBackupWrites, type MongoRevertSource } from './indexed-writes.ts';
import { hasKeptReplays } from './kept-replays.ts';
import { OplogReader, writtenFieldPaths, type CommittedOperation } from './oplog-reader.ts';
import { matchingDocuments, type TemporaryMongo } from './replay-documents.ts';
import { shapeOfOperation } from '../ledger/mongo-writes.ts';
import type { AppError } from '../../../../shared/errors.ts';
import { isFileList } from '../../../inventory/collection-groups.ts';

/** The commands that a revert names, because they may have removed something. */
const NOT_REVERTED: Readonly<Record<string, string>> = {
  dropIndexes: 'dropIndexes',
  collMod: 'collMod',
  rename: 'renameCollection',
};

export class MongoRevertChangeSet implements RevertChangeSet<Buffer>, AsyncDisposable {
  readonly readsAhead = (): boolean => true;
  laterWrites = 0;
  selectedWrites = 0;
  /** Dropped collections and views, as they were defined then. */
  readonly dropped: CollectionDefinition[] = [];
  /** What the revert leaves as it is. The list grows while batches are read. */
  readonly skipped: UnrevertedSchemaChange[] = [];
  readonly #history: MongoRevertSource;
  readonly #selection: MongoRevertSelection;
  readonly #index: RevertWriteIndex;
  readonly #server: TemporaryMongo;
  readonly #reader: OplogReader;
  readonly #collections: CollectionTracker;
  /** By the number of a collection: the positions of its first and last selected write, and of its last selected drop. */
  readonly #affected = new Map<number, { first: number; last: number; drop: number; options: Document }>();
  /** The collections that cannot be merged, each with the error that refuses a revert of it alone. */
  readonly #leftOut = new Map<number, AppError>();
  readonly #numbers = new Map<string, number>();
  /** By the number of a collection. */
  readonly #deletes = new Map<number, DeletesOfEqualIds>();
  /** It has 1 for the number of each indexed document whose later writes no longer matter. */
  #written: Uint8Array | undefined;
  #loadedUpTo = 0;
  readonly #gone: DroppedDocuments;

  constructor(
    history: MongoRevertSource,
    selection: MongoRevertSelection,
    index: RevertWriteIndex,
    server: TemporaryMongo,
  ) {
    this.#history = history;
    this.#selection = selection;
    this.#index = index;
    this.#server = server;
    this.#reader = new OplogReader(history, history.after);
    this.#collections = new CollectionTracker(history.set.manifest.mongo!.collections);
    this.#gone = new DroppedDocuments(history, index);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#gone.subjects[Symbol.asyncDispose]();
  }

  get size(): number {
    return this.#index.size + this.#gone.subjects.size;
  }

  get fields(): readonly FieldPath[] | undefined {
    return this.#selection.fields;
  }

  get isStreamComplete(): boolean {
    return this.#history.client !== null;
  }

  /** Call it once, before anything else. Throws `unsupported` if no selected collection can be merged. */
  async load({ oldWins }: { readonly oldWins: boolean }): Promise<void> {
    await this.#findSelected();
    await this.#gone.indexWrittenDocuments(this.#collections);
    this.#index.addDeferred();
    for (const number of this.#affected.keys()) await this.#loadBackup(this.#collections.all[number]);
    await this.#reader.read((operation) => this.#take(operation));
    for (const number of this.#affected.keys()) this.#numbers.set(this.#collections.all[number]!.namespace, number);
    for (const [number, { drop }] of this.#affected) {
      const collection = this.#collections.all[number]!;
      const lost = this.#whyNotInPlace(collection);
      if (lost) this.#leaveOutCollection(collection, lost);
      // What somebody dropped again after the mistake stays dropped, unless the old value wins.
      if (lost || drop === 0 || (!oldWins && collection.drops.at(-1)!.position > drop)) continue;
      const [first, ...others] = collection.drops.filter((each) => this.#isSelected(each, 'drop')) as [CommittedChange];
      const kept = others.filter((each) => !this.#isSelected(each, 'insert'));
      const { definition, lacking } = await definitionToRecreate(this.#history.set, collection, {
        first,
        kept,
        lastDrop: drop,
        oldWins,
      });
      this.dropped.push(definition);
      for (const name of lacking) this.#skipOnce(collection, name, 'later');
      // The log does not say whether the rename was meant for the old documents too, or was to move the newer ones aside.
      if (first.namespace !== collection.namespace)
        this.skipped.push({ namespace: first.namespace, name: collection.namespace, reason: 'renamed' });
    }
    // Where the old value wins, only the oplog tells a client's insert during the revert from an earlier one.
    this.#gone.ignoresInserts = !oldWins;
    this.#loadedUpTo = this.#reader.position;
    const [refusal] = this.#leftOut.values();
    if (refusal && this.#affected.size === 0) throw refusal;
  }

  /** True if a collection of the backup or the oplog had such a name at any time. */
  knows(pattern: string): boolean {
    const isName = (namespace: string): boolean => matchesWildcard(pattern, namespace);
    return this.#collections.knows(isName) || !!this.#history.set.manifest.mongo!.excluded?.namespaces.some(isName);
  }

  async catchUp(): Promise<number> {
    await this.#reader.read((operation) => this.#take(operation));
    for (const number of this.#affected.keys()) {
      const collection = this.#collections.all[number]!;
      const lost = this.#whyNotInPlace(collection);
      if (lost) throw lost;
      if ((collection.drops.at(-1)?.position ?? 0) > this.#loadedUpTo) this.#skipOnce(collection, 'drop', 'removed');
    }
    return this.#reader.position;
  }

  forget({ number, container, isGone }: RevertSubject<Buffer>): void {
    if (!isGone) (this.#written ??= new Uint8Array(this.#index.size + 1))[number] = 1;
    // The indexed documents have had their turn by now, so the inserts into this collection need not even be decoded.
    else if (this.#gone.ignoresInserts) this.#reader.skipsInsertsInto = container;
  }

  touchesOf({ number, container, id, isGone }: RevertSubject<Buffer>): LaterWritesByField {
    const collection = this.#collections.all[this.#numbers.get(container)!]!;
    const own = isGone ? this.#index.find(collection.number, id) : number;
    const touches = own === undefined ? NO_LATER_WRITES : this.#index.touchesOf(own);
    // The first drop of one that is gone is the mistake.
    const drop = collection.drops.findLast((each, nth) => !(isGone && nth === 0) && !this.#isSelected(each, 'drop'));
    const deletedAt = Math.max(drop?.position ?? 0, this.#deletes.get(collection.number)?.lastOf(id) ?? 0);
    return deletedAt > (touches.get(ROOT_FIELD_PATH) ?? 0) ? new Map(touches).set(ROOT_FIELD_PATH, deletedAt) : touches;
  }

  async batchAfter(after: number, most: number): Promise<LazyList<RevertSubject<Buffer>>> {
    // They come last, so that the unique values which the mistake has taken are free again.
    if (after >= this.#index.size) return this.#gone.subjects.batchAfter(after, most, this.#index.size);
    return this.changesAfter(after, most);
  }

  /** The next documents of the index, with the writes that made their changes. With a filter, it has those of a drop too. */
  async changesAfter(
    after: number,
    most: number,
  ): Promise<readonly (Omit<RevertSubject<Buffer>, 'changes'> & { readonly changes: readonly DocumentChange[] })[]> {
    const { filter } = this.#selection;
    const batch = this.#index
      .batchAfter(after, most)
      .map((subject) => (this.#leftOut.has(subject.container) ? { ...subject, writes: [] } : this.#withDrops(subject)));
    const changes = await replayChanges(batch, {
      server: this.#server,
      signal: this.#history.signal,
      joins: filter === undefined,
      onUnreplayed: ({ container }) => this.#skipOnce(this.#collections.all[container]!, 'documents', 'unreplayed'),
    });
    if (filter) await this.#keepMatching(changes, filter);
    return [...changes].map(([{ number, container, id }, own]) => ({
      number,
      container: this.#collections.all[container]!.namespace,
      id,
      changes: own,
    }));
  }

  #isSelected(operation: CommittedOperation, kind: WriteKind, namespace = operation.namespace): boolean {
    const { rules, fields, hasCollection } = this.#selection;
    const { at, atMs, offset, origin } = operation;
    let shape: WriteShape | null | undefined;
    const write = { atMs, offset, kind, session: origin.session, shape: () => (shape ??= shapeOfOperation(operation)) };
    const meets = (rule: MongoRevertRule): boolean =>
      compareClusterTimes(at, rule.upTo) <= 0 &&
      compareClusterTimes(at, rule.after) > 0 &&
      matchesRevertRule(rule, write);
    if (!hasCollection(namespace) || !rules.some(meets)) return false;
    return (
      fields === undefined ||
      (operation.kind === 'write' &&
        kind === 'update' &&
        writtenFieldPaths(operation).some((path) => fields.some((field) => pathsOverlap(field, path))))
    );
  }

  #isWanted(id: RawBsonField | undefined): id is RawBsonField {
    return id !== undefined && (this.#selection.ids?.some((each) => compareDocumentIds(id, each) === 0) ?? true);
  }

  async #findSelected(): Promise<void> {
    const { set, after } = this.#history;
    const collections = new CollectionTracker(set.manifest.mongo!.collections);
    let needsServer = false;
    const affect = ({ number }: TrackedCollection, position: number, drop = 0): void => {
      const { first = position, last = position } = this.#affected.get(number) ?? {};
      this.#affected.set(number, {
        first: Math.min(first, position),
        last: Math.max(last, position),
        drop,
        options: {},
      });
    };
    const onOperation = (operation: CommittedOperation): void => {
      const collection = collections.follow(operation);
      if (!collection || operation.kind !== 'write' || !this.#isSelected(operation, KIND_OF_WRITE[operation.op]))
        return;
      const id = idOfWrite(operation);
      if (!this.#isWanted(id)) return;
      this.selectedWrites += 1;
      if (isFileList(collection.namespace)) this.#index.defer(collection.number, packDocumentId(id));
      else this.#index.add(collection.number, packDocumentId(id));
      affect(collection, operation.position);
      if (needsServer || operation.op !== 'u') return;
      needsServer = true;
      // It starts while the oplog and the backup are read. Whoever uses it hears of a failure.
      if (!hasKeptReplays()) this.#server(() => Promise.resolve()).catch(discardAs('optional'));
    };
    const end = this.#selection.rules.map(({ upTo }) => upTo).reduce(maxClusterTime);
    await new OplogReader(this.#history, after).read(onOperation, end);

    const unknown = [...collections.unknown.values()].find((each) =>
      WRITE_KINDS.some((kind) => this.#isSelected(each, kind)),
    );
    if (unknown) throw unknownOperationError(unknown);
    for (const collection of collections.all) {
      const { number, namespace, drops, changes, replacedBy } = collection;
      if (replacedBy && this.#isSelected(replacedBy, 'drop')) {
        this.#leaveOutCollection(collection, appError('unsupported', 'revert.replaced', { namespace }));
        continue;
      }
      for (const drop of drops) if (this.#isSelected(drop, 'drop')) affect(collection, drop.position, drop.position);
      for (const each of changes) {
        const [name, names] = [NOT_REVERTED[each.kind], [each.namespace, ...(each.kind === 'rename' ? [each.to] : [])]];
        const selected = name && names.find((one) => this.#isSelected(each, 'drop', one));
        if (selected) this.skipped.push({ namespace: selected, name, reason: 'command' });
      }
      const affected = this.#affected.get(number);
      if (affected === undefined) continue;
      const definition = await collectionDefinitionAt(set, collection, affected.first);
      const kind = definition && whyNotMergeable(definition);
      if (definition === null)
        this.#leaveOutCollection(
          collection,
          appError('unsupported', 'revert.not-in-backup', { namespace, set: set.manifest.id }),
        );
      else if (kind)
        this.#leaveOutCollection(collection, appError('unsupported', 'revert.not-mergeable', { namespace, kind }));
      else affected.options = definition.options;
      this.#deletes.set(number, new DeletesOfEqualIds(this.#index, number, affected.options['collation']));
      const isWhole = this.#selection.ids === undefined && this.#selection.filter === undefined;
      if (isWhole && this.#affected.has(number) && drops[0] && this.#isSelected(drops[0], 'drop'))
        this.#gone.add(number, { drop: drops[0].position, last: affected.last, end });
    }
  }

  #whyNotInPlace(collection: TrackedCollection): AppError | null {
    const [{ number, namespace, replacedBy }, unknown] = [collection, this.#collections.unknownOperationOn(collection)];
    if (unknown) return unknownOperationError(unknown);
    const isLost = replacedBy || !isUserNamespace(namespace) || this.#numbers.get(namespace) !== number;
    return isLost ? appError('unsupported', 'revert.replaced', { namespace }) : null;
  }

  /** One collection never stops the others. */
  #leaveOutCollection({ number, namespace, changes }: TrackedCollection, refusal: AppError): void {
    this.#affected.delete(number);
    this.#gone.leaveOut(number);
    this.#leftOut.set(number, refusal);
    // A cut-over has given it a name of Marsad's own.
    const named = isUserNamespace(namespace)
      ? namespace
      : (changes.findLast(({ kind }) => kind === 'rename')?.namespace ?? namespace);
    this.skipped.push({ namespace: named, name: 'collection', reason: 'unmerged' });
  }

  /** Before a selected drop every document is one. */
  #subjectOf(collection: number, id: RawBsonField | undefined, position: number): number | undefined {
    if (!this.#isWanted(id)) return undefined;
    return position < this.#affected.get(collection)!.drop
      ? this.#index.add(collection, packDocumentId(id))
      : this.#index.find(collection, packDocumentId(id));
  }

  async #loadBackup(collection: TrackedCollection | undefined): Promise<void> {
    if (collection === undefined) return;
    await readBackupWrites(this.#history, collection, (id, write) => {
      const subject = this.#gone.has(collection.number)
        ? this.#gone.countUnlessIndexed(collection.number, id)
        : this.#subjectOf(collection.number, id, 0);
      if (subject !== undefined) this.#index.addWrite(subject, write());
    });
  }

  #take(operation: CommittedOperation): void {
    const collection = this.#collections.follow(operation);
    const affected = collection && this.#affected.get(collection.number);
    if (!collection || !affected || operation.kind !== 'write') return;
    const { op, position } = operation;
    const id = idOfWrite(operation);
    const subject = this.#subjectOf(collection.number, id, position) ?? this.#gone.follow(collection.number, op, id);
    const isReplayed = subject !== undefined && position <= affected.last;
    const isSelected = isReplayed && this.#isSelected(operation, KIND_OF_WRITE[op]);
    if (isReplayed) this.#index.addWrite(subject, indexedWrite(operation, isSelected));
    if (isSelected || position < affected.first) return;
    this.laterWrites += 1;
    if (subject !== undefined && !this.#written?.[subject])
      this.#index.touch(subject, writtenFieldPaths(operation), position);
    if (op === 'd' && id && (subject ?? 0) <= 0) this.#deletes.get(collection.number)!.note(id, position);
  }

  #withDrops(subject: IndexedRevertSubject): IndexedRevertSubject {
    const { drops } = this.#collections.all[subject.container]!;
    if (drops.length === 0) return subject;
    const writes = [...subject.writes, ...drops.map((drop) => indexedWrite(drop, this.#isSelected(drop, 'drop')))];
    return { ...subject, writes: writes.sort((a, b) => a.position - b.position) };
  }

  #skipOnce({ namespace }: TrackedCollection, name: string, reason: UnrevertedSchemaChange['reason']): void {
    if (!this.skipped.some((each) => each.reason === reason && each.namespace === namespace && each.name === name))
      this.skipped.push({ namespace, name, reason });
  }

  /** A write that the filter leaves out is one of the good ones, and protects what it touched. */
  async #keepMatching(changes: Map<IndexedRevertSubject, DocumentChange[]>, filter: Document): Promise<void> {
    const versions = ({ before, after }: DocumentChange): Buffer[] => [before, after].filter((each) => each !== null);
    for (const [container, group] of Map.groupBy(changes, ([subject]) => subject.container)) {
      const documents = group.flatMap(([, own]) => own.flatMap(versions));
      if (documents.length === 0) continue;
      const matching = await matchingDocuments(this.#server, documents, filter, this.#affected.get(container)!.options);
      const isMatch = (change: DocumentChange): boolean => versions(change).some((document) => matching.has(document));
      for (const [subject, own] of group) {
        changes.set(subject, own.filter(isMatch));
        for (const { write } of own.filter((change) => !isMatch(change)))
          this.#index.touch(
            subject.number,
            write.operation === 'update' ? updatedFieldPaths(write.body!) : [ROOT_FIELD_PATH],
            write.position,
          );
      }
    }
  }
}
