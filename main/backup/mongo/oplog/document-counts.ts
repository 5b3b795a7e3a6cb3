// Works out from the oplog alone how many documents each collection must have after a replay, and asks the server. It checks the replay, so
// it shares nothing with it but the decoder: it follows drops and renames by itself.

import type { MongoClient } from 'mongodb';
import { compareClusterTimes } from '../../../../shared/backups/moment.ts';
import { mapConcurrently } from '../../../kit/at-once.ts';
import { appError } from '../../../kit/app-error.ts';
import type { CollectionManifest, Manifest } from '../../set/manifest.ts';
import { findStorageNamespace } from '../../../servers/mongo/collections/list-collections.ts';
import { namespaceOf, parseNamespace, type Namespace } from '../../../servers/mongo/collections/names.ts';
import { countStoredDocuments } from '../restore/load-collection.ts';
import type { CollectionDefinition } from './model/catalogue.ts';
import type { OplogOperation, OplogWrite } from '../../../servers/mongo/oplog/decode.ts';
import type { CapturedOplogWrite, ReplayedCollection } from './saved-writes.ts';

/** A write without its bytes is enough. */
export type CountedOperation = Exclude<OplogOperation, OplogWrite> | Omit<OplogWrite, 'o' | 'o2' | 'raw'>;

/** By namespace. Null where the number cannot be known. */
export type DocumentCounts = ReadonlyMap<string, number | null>;

const COLLECTIONS_AT_ONCE = 4;

/**
 * The numbers that a replay begins with. `afterOwnOplog` has those of the collections that the set's own oplog changes. A collection in
 * `apart` is not of the set's point in time, so the oplog does not continue its number.
 */
export function countsAtBackup(
  { mongo }: Manifest,
  loaded: readonly CollectionManifest[],
  afterOwnOplog: DocumentCounts,
  apart: ReadonlySet<string>,
): DocumentCounts {
  const counts = new Map<string, number | null>();
  for (const each of mongo?.collections ?? []) if (each.type !== 'view') counts.set(namespaceOf(each), null);
  for (const { type, documents, replay, ...place } of loaded) {
    const namespace = namespaceOf(place);
    if (type !== 'view') counts.set(namespace, replay ? (afterOwnOplog.get(namespace) ?? null) : documents);
  }
  for (const namespace of apart) counts.set(namespace, null);
  return counts;
}

export class DocumentTally {
  readonly counts: Map<string, number | null>;

  /** `start` has all collections that the replay begins with, and no views. */
  constructor(start: DocumentCounts) {
    this.counts = new Map(start);
  }

  /** `mayBeInBackup`: nobody can tell whether the backup holds this operation already. */
  take(operation: CountedOperation, mayBeInBackup = false): void {
    const { counts } = this;
    const { kind, namespace } = operation;
    const count = counts.get(namespace);
    if (kind === 'write') {
      const change = Number(operation.op === 'i') - Number(operation.op === 'd');
      if (operation.isAsSent || mayBeInBackup) counts.set(namespace, null);
      else if (change !== 0) counts.set(namespace, count === undefined || count === null ? null : count + change);
    } else if (kind === 'create' && count === undefined) counts.set(namespace, 0);
    else if (kind === 'drop') counts.delete(namespace);
    else if (kind === 'rename') {
      counts.delete(namespace);
      counts.set(operation.to, count ?? null);
    } else if (kind === 'dropDatabase') {
      const prefix = `${parseNamespace(namespace).database}.`;
      for (const name of counts.keys()) if (name.startsWith(prefix)) counts.delete(name);
    }
  }
}

/** The number of documents after the writes that a set saved during its copy. Null for one that was read without a snapshot and not counted. */
export class OwnOplogTally {
  readonly counts = new Map<string, number | null>();

  constructor(collections: readonly ReplayedCollection[]) {
    for (const { replay, documents, ...place } of collections)
      this.counts.set(namespaceOf(place), replay.counted?.documents ?? (replay.isExact ? documents : null));
  }

  /** A write counts if it came after the source counted the collection, or else after its document was read. */
  take({ collection, op, at, isInFiles }: CapturedOplogWrite): void {
    const { counted } = collection.replay;
    if (op === 'u' || (counted ? compareClusterTimes(at, counted.clusterTime) <= 0 : isInFiles)) return;
    const namespace = namespaceOf(collection);
    const count = this.counts.get(namespace) ?? null;
    this.counts.set(namespace, count === null ? null : count + (op === 'i' ? 1 : -1));
  }
}

export interface CountedCollection extends Namespace {
  readonly type: CollectionDefinition['type'];
  /** Where it is on the server. */
  readonly at: Namespace;
}

/**
 * Returns the namespaces whose number is not known. Throws `damaged` if the server has another number, or if `restored` and `expected` do
 * not have the same collections.
 */
export async function requireDocumentCounts(
  client: MongoClient,
  restored: readonly CountedCollection[],
  expected: DocumentCounts,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const byName = new Map(restored.map((each) => [namespaceOf(each), each]));
  const names = [...new Set([...expected.keys(), ...byName.keys()])];
  const check = async (where: string): Promise<void> => {
    const [collection, documents] = [byName.get(where), expected.get(where)];
    if (documents === null) return;
    if (collection === undefined || documents === undefined)
      throw appError('damaged', 'backup.replay-other-collections', { where }, { retryable: false });
    const stored = await findStorageNamespace(client, collection.at, collection.type);
    const found = await countStoredDocuments(client, stored, documents, signal);
    if (found !== documents)
      throw appError('damaged', 'backup.replay-other-count', { where, found, documents }, { retryable: false });
  };
  await mapConcurrently(names, COLLECTIONS_AT_ONCE, check, signal);
  return [...byName.keys()].filter((name) => expected.get(name) === null);
}
