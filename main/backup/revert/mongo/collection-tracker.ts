// Follows collections through the oplog, on the model of the catalogue. A collection stays the same one when it is renamed, and also when it is
// dropped and created again: that is how old documents find their way into the new collection.

import { namespaceOf, parseNamespace } from '../../../servers/mongo/collections/names.ts';
import {
  applyCatalogueEdits,
  catalogueEdits,
  redefine,
  type CollectionDefinition,
} from '../../mongo/oplog/model/catalogue.ts';
import type { CatalogueChange, UnknownOperation } from '../../../servers/mongo/oplog/decode.ts';
import { readCollectionMetadata } from '../../mongo/restore/load-collection.ts';
import type { CollectionManifest } from '../../set/manifest.ts';
import type { OpenedBackup } from '../../set/open-set.ts';
import { withOwnBytes, type Committed, type CommittedOperation } from './oplog-reader.ts';

/** Its namespace is the one that the collection had then. */
export type CommittedChange = Committed<CatalogueChange>;

export interface TrackedCollection {
  /** The same in every reading of one oplog. */
  readonly number: number;
  readonly inBackup: CollectionManifest | undefined;
  /** Its last name. */
  namespace: string;
  /** The changes that defined or renamed it. `made` is the definition that a change gave it from nothing. */
  readonly changes: (CommittedChange & { readonly made?: CollectionDefinition })[];
  readonly drops: CommittedChange[];
  /** Another collection was renamed over it. The oplog has no writes for the documents that came that way. */
  replacedBy?: CommittedChange;
}

export class CollectionTracker {
  readonly all: TrackedCollection[] = [];
  /** The first operation of each namespace that the decoder does not know. */
  readonly unknown = new Map<string, Committed<UnknownOperation>>();
  readonly #byName = new Map<string, TrackedCollection>();
  /** Without the options and indexes of the backup, which are read only for the collections that need them. */
  readonly #catalogue = new Map<string, CollectionDefinition>();

  constructor(inBackup: readonly CollectionManifest[]) {
    for (const each of inBackup) {
      const { database, name, type } = each;
      this.#named(namespaceOf(each), each);
      this.#catalogue.set(namespaceOf(each), { database, name, type, options: {}, indexes: [] });
    }
  }

  /** Returns the collection of a write to a document, and null for any other operation. */
  follow(operation: CommittedOperation): TrackedCollection | null {
    if (operation.kind === 'write') return this.#named(operation.namespace);
    if (operation.kind !== 'unknown') this.#change(withOwnBytes(operation));
    else if (!this.unknown.has(operation.namespace)) this.unknown.set(operation.namespace, withOwnBytes(operation));
    return null;
  }

  /** True if a collection of the backup or the oplog had such a name at any time. */
  knows(isName: (namespace: string) => boolean): boolean {
    return this.all.some((each) => [each, ...each.changes].some(({ namespace }) => isName(namespace)));
  }

  /** An unknown operation that names this collection, or names none of its database. */
  unknownOperationOn(collection: TrackedCollection): Committed<UnknownOperation> | undefined {
    const names = [collection, ...collection.changes].map(({ namespace }) => namespace);
    const databases = names.map((each) => parseNamespace(each).database);
    return [...this.unknown.values()].find(({ namespace }) =>
      this.#byName.has(namespace) ? names.includes(namespace) : databases.includes(parseNamespace(namespace).database),
    );
  }

  #change(change: CommittedChange): void {
    const edits = catalogueEdits(this.#catalogue, change);
    applyCatalogueEdits(this.#catalogue, edits);
    if (change.kind === 'rename') return this.#rename(change);
    // The backup may lack a collection that is dropped.
    if (change.kind === 'drop') return void this.#named(change.namespace).drops.push(change);
    for (const { before, after } of edits) {
      const namespace = namespaceOf((before ?? after)!);
      const isNew = change.kind === 'create' || change.kind === 'defineView';
      if (after) this.#named(namespace).changes.push({ ...change, ...(isNew && { made: after }) });
      else this.#named(namespace).drops.push({ ...change, namespace });
    }
  }

  #rename(change: CommittedChange & { kind: 'rename' }): void {
    const [moved, replaced] = [this.#named(change.namespace), this.#byName.get(change.to)];
    moved.changes.push(change);
    if (replaced) replaced.replacedBy = { ...change, namespace: change.to };
    this.#byName.delete(change.namespace);
    this.#byName.set((moved.namespace = change.to), moved);
  }

  #named(namespace: string, inBackup?: CollectionManifest): TrackedCollection {
    if (!this.#byName.has(namespace)) {
      this.all.push({ number: this.all.length, inBackup, namespace, changes: [], drops: [] });
      this.#byName.set(namespace, this.all.at(-1)!);
    }
    return this.#byName.get(namespace)!;
  }
}

/** Its options and indexes just before that position, under its last name. Null if neither the backup nor the oplog defines it. */
export async function collectionDefinitionAt(
  set: OpenedBackup,
  { inBackup, changes, namespace }: TrackedCollection,
  position: number,
): Promise<CollectionDefinition | null> {
  let known = inBackup && { type: inBackup.type, ...(await readCollectionMetadata(set, inBackup)) };
  for (const change of changes.filter((each) => each.position < position))
    known = change.made ?? (known && { ...known, ...redefine(known, change) });
  return known ? { ...known, ...parseNamespace(namespace) } : null;
}
