// Follows collections through the oplog. A collection stays the same one when it is renamed, and also when it is dropped and created
// again: that is how old documents find their way into the new collection.

import type { Document } from 'mongodb';
import { decodeDocument } from '../../../mongo/values/documents.ts';
import { parseBsonFields, bsonStringField } from '../../mongo/bson/bson.ts';
import { parseUserNamespace, namespaceOf, parseNamespace, timeSeriesName } from '../../mongo/collections/names.ts';
import {
  collectionFromCreateOp,
  withIndexSpec,
  collectionWithoutIndex,
  type ReplayCollectionState,
} from '../../mongo/oplog/catalogue-model.ts';
import { oplogCommandName } from '../../mongo/oplog/entries.ts';
import { readCollectionMetadata } from '../../mongo/restore/load-collection.ts';
import { CollectionManifest } from '../../set/manifest.ts';
import type { OpenedBackup } from '../../set/open-set.ts';
import type { CommittedOperation } from './oplog-reader.ts';

export interface TrackedCollection {
  /** The same in every reading of one oplog. */
  readonly number: number;
  readonly inBackup: CollectionManifest | undefined;
  /** Its last name. */
  namespace: string;
  /** The commands that defined or dropped it, and for a view the writes to `system.views`. */
  readonly definitions: CommittedOperation[];
  readonly drops: CommittedOperation[];
  /** Another collection was renamed over it. The oplog has no writes for the documents that came that way. */
  replacedBy?: CommittedOperation;
}

const VIEWS = 'system.views';
const DEFINING = new Set([
  'create',
  'createIndexes',
  'commitIndexBuild',
  'dropIndexes',
  'collMod',
  'drop',
  'renameCollection',
]);

export class CollectionTracker {
  readonly all: TrackedCollection[] = [];
  readonly #byName = new Map<string, TrackedCollection>();
  readonly #views = new Set<TrackedCollection>();

  constructor(inBackup: readonly CollectionManifest[]) {
    for (const each of inBackup) {
      const collection = this.#named(namespaceOf(each), each);
      if (each.type === 'view') this.#views.add(collection);
    }
  }

  /** Returns the collection of a write to a document, and null for any other operation. */
  follow(operation: CommittedOperation): TrackedCollection | null {
    const { op, namespace, o, o2 } = operation;
    if (op === 'c') this.#command(operation);
    else if (!namespace.endsWith(`.${VIEWS}`)) return this.#named(namespace);
    else {
      const view = this.#named(bsonStringField(parseBsonFields(o2 ?? o), '_id'));
      if (op === 'd') this.#drop(view, operation);
      else {
        this.#views.add(view);
        view.definitions.push(kept(operation, view));
      }
    }
    return null;
  }

  #command(operation: CommittedOperation): void {
    const command = oplogCommandName(operation);
    if (!DEFINING.has(command)) return;
    const fields = parseBsonFields(operation.o);
    const [prefix, name] = [`${parseNamespace(operation.namespace).database}.`, bsonStringField(fields, command)];
    if (name === VIEWS) {
      for (const view of this.#views)
        if (command === 'drop' && view.namespace.startsWith(prefix)) this.#drop(view, operation);
      return;
    }
    const collection = this.#named(command === 'renameCollection' ? name : prefix + name);
    if (command === 'drop') return this.#drop(collection, operation);
    collection.definitions.push(kept(operation, collection));
    if (command !== 'renameCollection') return;
    this.#byName.delete(collection.namespace);
    collection.namespace = namespaceOf(parseUserNamespace(bsonStringField(fields, 'to')));
    const replaced = this.#byName.get(collection.namespace);
    if (replaced) replaced.replacedBy = kept(operation, replaced);
    this.#byName.set(collection.namespace, collection);
  }

  #drop(collection: TrackedCollection, operation: CommittedOperation): void {
    this.#views.delete(collection);
    collection.drops.push(kept(operation, collection));
  }

  #named(stored: string, inBackup?: CollectionManifest): TrackedCollection {
    const namespace = this.#byName.has(stored) ? stored : namespaceOf(parseUserNamespace(stored));
    if (!this.#byName.has(namespace)) {
      this.all.push({ number: this.all.length, inBackup, namespace, definitions: [], drops: [] });
      this.#byName.set(namespace, this.all.at(-1)!);
    }
    return this.#byName.get(namespace)!;
  }
}

/** With the name that the collection had then, and with bytes of its own, or a whole chunk of the slice would stay in memory. */
function kept(operation: CommittedOperation, { namespace }: TrackedCollection): CommittedOperation {
  return { ...operation, namespace, o: Buffer.from(operation.o), o2: undefined };
}

/** Its options and indexes just before that position. Null if neither the backup nor the oplog defines it. */
export async function collectionDefinitionAt(
  set: OpenedBackup,
  collection: TrackedCollection,
  position: number,
): Promise<ReplayCollectionState | null> {
  const { inBackup, definitions, namespace } = collection;
  const place = parseNamespace(namespace);
  let known: ReplayCollectionState | null = inBackup
    ? { ...place, type: inBackup.type, ...(await readCollectionMetadata(set, inBackup)) }
    : null;
  for (const operation of definitions.filter((each) => each.position < position)) {
    const [command, o] = [oplogCommandName(operation), decodeDocument(operation.o)];
    const { [command]: _name, ...rest } = o;
    if (operation.op !== 'c')
      known =
        timeSeriesName(String(o['viewOn'])) === null ? { ...place, type: 'view', options: rest, indexes: [] } : known;
    else if (command === 'create') known = { ...collectionFromCreateOp(place.database, o), ...place };
    else if (known) known = redefined(known, command, rest);
  }
  return known;
}

function redefined(known: ReplayCollectionState, command: string, o: Document): ReplayCollectionState {
  if (command === 'createIndexes') return withIndexSpec(known, o);
  if (command === 'commitIndexBuild')
    return (o['indexes'] as Document[]).reduce<ReplayCollectionState>(withIndexSpec, known);
  if (command === 'dropIndexes') return collectionWithoutIndex(known, String(o['index']));
  if (command !== 'collMod') return known;
  const { index, ...changed } = o;
  const options = { ...known.options, ...changed };
  if (options['expireAfterSeconds'] === 'off') delete options['expireAfterSeconds'];
  return {
    ...known,
    options,
    indexes: known.indexes.map((spec) => (spec['name'] === index?.name ? { ...spec, ...index } : spec)),
  };
}
