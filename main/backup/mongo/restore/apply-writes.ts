// Brings collections that were loaded from a set to the set's point in time, by the writes that it saved during its copy. Every write must
// have its effect, and the server must count as many documents in the end as the source had.

import type { MongoClient } from 'mongodb';
import { compareMoments } from '../../../../shared/backups/moment.ts';
import { atOnce } from '../../../kit/at-once.ts';
import type { OpenSet } from '../../set/open-set.ts';
import { changeLimits, exceededCaps, type CollectionLimit } from '../collections/limits.ts';
import { findStored } from '../collections/list-collections.ts';
import type { CollectionMetadata } from '../collections/metadata.ts';
import type { Namespace } from '../collections/names.ts';
import { isOlder } from '../collections/needed-version.ts';
import { type ReplayedCollection, type SavedWrite, savedWrites } from '../oplog/saved-writes.ts';
import { countStored, readMetadata } from './load-collection.ts';
import { PendingWrites } from './pending-writes.ts';

export interface WritesTarget {
  readonly collection: ReplayedCollection;
  readonly at: Namespace;
  /** The writes up to this number were applied by an interrupted attempt, and perhaps later ones. Null if it is as it was loaded. */
  readonly appliedUpTo: number | null;
}

export interface ApplyWritesOptions {
  readonly client: MongoClient;
  readonly set: OpenSet;
  readonly targets: readonly WritesTarget[];
  readonly signal: AbortSignal;
  /** A majority has all writes up to this number. */
  readonly onApplied: (number: number) => Promise<void>;
  /** The collection is not as the source had it. */
  readonly onFault: (collection: ReplayedCollection) => Promise<void>;
}

const MAX_PENDING_WRITES = 20_000;
const MAX_PENDING_BYTES = 8 * 1024 * 1024;
const COLLECTIONS_AT_ONCE = 4;
const MAX_CAPPED_DOCUMENTS = 2 ** 31 - 1;

/** The oplog has the deletes of a capped collection, so the target must not make its own. Caps can be changed from MongoDB 6.0. */
export function capsDuringReplay(
  set: OpenSet,
  collection: ReplayedCollection,
  metadata: CollectionMetadata,
): readonly CollectionLimit[] {
  const { version, oplog } = set.manifest.mongo!;
  if (metadata.options['capped'] === undefined || isOlder(version, '6.0')) return [];
  const atMost = (figure: 'documents' | 'sizeBytes'): number =>
    (oplog?.parts ?? []).reduce((sum, part) => sum + part[figure], collection[figure]);
  const documents = Math.min(atMost('documents'), MAX_CAPPED_DOCUMENTS);
  return exceededCaps(metadata, { documents, sizeBytes: atMost('sizeBytes') });
}

/** Returns how many writes the files lacked. */
export async function applyWrites(options: ApplyWritesOptions): Promise<number> {
  const { client, set, targets, signal, onApplied, onFault } = options;
  const prepare = async (target: WritesTarget) => {
    const { collection, at } = target;
    const caps = capsDuringReplay(set, collection, await readMetadata(set, collection));
    await changeLimits(client, at, caps, 'lift');
    const { counted, isExact } = collection.replay;
    const stored = await findStored(client, at, collection.type);
    const expected = counted?.documents ?? (isExact ? collection.documents : null);
    return { ...target, caps, stored, expected, faults: 0 };
  };
  const states = await atOnce(targets, COLLECTIONS_AT_ONCE, prepare, signal);
  const byCollection = new Map(states.map((state) => [state.collection, state]));
  const pending = new Map<(typeof states)[number], PendingWrites>();
  let [writes, pendingWrites, pendingBytes] = [0, 0, 0];
  const flush = async (): Promise<void> => {
    await atOnce([...pending], COLLECTIONS_AT_ONCE, async ([state, batch]) => {
      state.faults += await batch.send(client, state.stored);
    });
    for (const { faults, collection } of pending.keys()) if (faults > 0) await onFault(collection);
    pending.clear();
    [pendingWrites, pendingBytes] = [0, 0];
  };
  for await (const write of savedWrites(set, [...byCollection.keys()])) {
    signal.throwIfAborted();
    const state = byCollection.get(write.collection)!;
    if (state.expected !== null) state.expected += changeOfCount(write);
    if (write.isInFiles) continue;
    writes += 1;
    if (write.number <= (state.appliedUpTo ?? 0)) continue;
    if (!pending.has(state))
      pending.set(state, new PendingWrites(write.collection.replay.isExact && state.appliedUpTo === null));
    pending.get(state)!.add(write);
    [pendingWrites, pendingBytes] = [pendingWrites + 1, pendingBytes + write.o.length];
    if (pendingWrites < MAX_PENDING_WRITES && pendingBytes < MAX_PENDING_BYTES) continue;
    await flush();
    await onApplied(write.number);
  }
  await flush();
  await atOnce(states, COLLECTIONS_AT_ONCE, async ({ collection, at, stored, caps, expected }) => {
    await changeLimits(client, at, caps, 'reinstate');
    if (expected !== null && (await countStored(client, stored, expected, signal)) !== expected)
      await onFault(collection);
  });
  return writes;
}

/** Since the source counted the collection, or else since the document was read. */
function changeOfCount({ collection: { replay }, op, at, isInFiles }: SavedWrite): number {
  const isCounted = replay.counted ? compareMoments(at, replay.counted.clusterTime) <= 0 : isInFiles;
  return isCounted ? 0 : Number(op === 'i') - Number(op === 'd');
}
