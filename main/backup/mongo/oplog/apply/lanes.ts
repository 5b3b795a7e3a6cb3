// Splits writes of the oplog into lanes that can be applied at the same time. During a replay a collection has no index but the one on _id,
// and validators are bypassed, so a write depends only on earlier writes to the same document. Those stay in one lane, in their order.

import { BSON } from 'mongodb';
import { limits } from '../../../../../shared/limits.ts';
import type { RawBsonField } from '../../../../servers/mongo/raw/bson.ts';
import { isIdFirstField, findDocumentId, hashDocumentId } from '../../../../servers/mongo/raw/id-order.ts';
import type { Namespace } from '../../../../servers/mongo/collections/names.ts';
import type { OplogWrite } from '../../../../servers/mongo/oplog/decode.ts';
import { isReplayIdempotent, type ReplayCollectionState } from '../replay-point.ts';

/** One object for each collection, for as long as writes to it are pending. */
export interface OplogWriteTarget {
  /** As the oplog calls it. */
  readonly collection: ReplayCollectionState;
  /** Where its documents are on the server. */
  readonly place: Namespace;
}

export interface BatchedOplogOperation extends Pick<OplogWrite, 'op' | 'o' | 'o2'> {
  readonly to: OplogWriteTarget;
}

/** Applied in this order. */
export interface OplogReplayPartition {
  /** Each is the first write to its document. */
  readonly inserts: BatchedOplogOperation[];
  readonly ordered: BatchedOplogOperation[];
  /** Each is the last write to its document. */
  readonly deletes: BatchedOplogOperation[];
}

/** The client has ten connections. */
const MAX_LANES = 4;

const { BSONType: TYPE } = BSON;
/** A query reads no operator into these. */
const LITERAL_TYPES: ReadonlySet<number> = new Set([TYPE.objectId, TYPE.string, TYPE.int, TYPE.long, TYPE.binData]);

export function partitionOplogOperations(
  operations: readonly BatchedOplogOperation[],
): readonly OplogReplayPartition[] {
  const length = Math.min(MAX_LANES, Math.ceil(operations.length / limits.replayLaneWrites));
  const lanes = Array.from({ length }, (): OplogReplayPartition => ({ inserts: [], ordered: [], deletes: [] }));
  let turn = 0;
  for (const [{ collection }, writes] of Map.groupBy(operations, ({ to }) => to)) {
    const ids = writes.map(({ op, o, o2 }) => findDocumentId(op === 'u' && o2 ? o2 : o));
    if (!hasIndependentDocuments(collection) || !ids.every((id) => id !== undefined)) {
      lanes[turn++ % length]!.ordered.push(...writes);
      continue;
    }
    const isCollated = collection.options['collation'] !== undefined;
    // Two documents with the same hash count as one, which only keeps more in order.
    const documents = Map.groupBy(writes, (_, index) => hashDocumentId(ids[index]!, isCollated));
    const share = Math.max(limits.replayLaneWrites, Math.ceil(writes.length / length));
    let taken = 0;
    for (const history of documents.values()) {
      addHistory(lanes[(turn + Math.floor(taken / share)) % length]!, history);
      taken += history.length;
    }
    turn += Math.ceil(taken / share);
  }
  return lanes;
}

/** Order is part of a capped collection. The server treats ordinary writes to buckets and stored functions in ways of their own. */
function hasIndependentDocuments(collection: ReplayCollectionState): boolean {
  return isReplayIdempotent(collection) && !collection.name.startsWith('system.');
}

function addHistory(
  { inserts, ordered, deletes }: OplogReplayPartition,
  history: readonly BatchedOplogOperation[],
): void {
  for (const write of history) {
    // An ordinary insert would move _id to the front.
    if (write.op === 'i' && write === history[0] && isIdFirstField(write.o)) inserts.push(write);
    else if (write.op === 'd' && write === history.at(-1) && isFoundByIndex(write.to, findDocumentId(write.o)!))
      deletes.push(write);
    else ordered.push(write);
  }
}

/** In a clustered collection, `$in` scans all that lies between its values. */
function isFoundByIndex({ collection }: OplogWriteTarget, id: RawBsonField): boolean {
  return LITERAL_TYPES.has(id.type) && collection.options['clusteredIndex'] === undefined;
}
