// Says when the operations of an entry take effect, and who sent them. Pure.
//
// Most transactions are one entry, `{ applyOps: [...] }`. A large or prepared one is a chain of entries with the same `lsid` and `txnNumber`:
//
//     { applyOps: [...], partialTxn: true }              any number of these, and then either
//     { applyOps: [...], count: 8 }                      which commits all 8 operations, or
//     { applyOps: [...], prepare: true, count: 8 }       which waits for one of the last two
//     { commitTransaction: 1, commitTimestamp: ... }
//     { abortTransaction: 1 }
//
// Other entries may stand between them, but none changes the transaction's documents or the definitions of its collections.

import {
  clusterTimeParts,
  clusterTimeToMs,
  type ClusterTime,
  type ClusterTimeParts,
} from '../../../../shared/backups/moment.ts';
import { appError } from '../../../kit/app-error.ts';
import {
  BsonFieldCursor,
  bsonDocumentField,
  bsonNumberField,
  bsonTimestampField,
  eachBsonDocument,
  isBsonFieldTrue,
  parseBsonFields,
} from '../raw/bson.ts';
import { decodeOplogEntry, type OplogOperation } from './decode.ts';
import type { OplogEntry } from './oplog-entry.ts';

/** One entry of a transaction that has several. */
export interface TransactionPart {
  readonly id: string;
  readonly state: 'open' | 'committed' | 'aborted';
  /** The number of operations in this entry, and in the whole transaction if this entry tells. */
  readonly operations: number;
  readonly count: number | undefined;
  /** The entry before it in the chain. */
  readonly previous: ClusterTime | null;
  /** Snapshots show a committed transaction from this time on. For a prepared one it is earlier than the entry. */
  readonly visibleAt: ClusterTime;
}

/** Null for an entry that takes effect by itself. */
export function transactionPartOf(entry: OplogEntry): TransactionPart | null {
  const command = entry.op === 'c' ? new BsonFieldCursor(entry.o) : null;
  if (!command?.next()) return null;
  const { name, value } = command;
  if (name === 'applyOps' ? !command.next() : name !== 'commitTransaction' && name !== 'abortTransaction') return null;
  const [{ session, txnNumber }, own] = [originOf(entry), parseBsonFields(entry.o)];
  const isOpen = isBsonFieldTrue(own, 'partialTxn') || isBsonFieldTrue(own, 'prepare');
  if (session === null || txnNumber === null || (name === 'applyOps' && !isOpen && !own.has('count'))) return null;
  let operations = 0;
  if (name === 'applyOps') eachBsonDocument(value, () => (operations += 1));
  const link = bsonDocumentField(entry.fields, 'prevOpTime');
  const previous = (link && bsonTimestampField(parseBsonFields(link), 'ts')) ?? '0.0';
  return {
    id: `${session} ${txnNumber}`,
    state: isOpen ? 'open' : name === 'abortTransaction' ? 'aborted' : 'committed',
    operations,
    count: own.has('count') ? bsonNumberField(own, 'count') : undefined,
    previous: previous === '0.0' ? null : previous,
    visibleAt: bsonTimestampField(own, 'commitTimestamp') ?? entry.at,
  };
}

/** Holds the operations of open transactions until their end. `hold` decides what is kept of an entry, whose bytes are only lent. */
export class TransactionAssembler<Held> {
  readonly #after: ClusterTimeParts;
  readonly #hold: (entry: OplogEntry) => readonly Held[];
  readonly #open = new Map<string, { readonly held: (readonly Held[])[]; seen: number; count: number }>();

  /** What takes effect up to `after` is passed over. */
  constructor(after: ClusterTime, hold: (entry: OplogEntry) => readonly Held[]) {
    this.#after = clusterTimeParts(after);
    this.#hold = hold;
  }

  /** Returns the operations that take effect with this entry. Throws `unsupported` if the beginning of its transaction is missing. */
  take(entry: OplogEntry, part = transactionPartOf(entry)): readonly (Held | OplogOperation)[] {
    const isWanted = entry.isAfter(this.#after);
    if (part === null) return isWanted ? decodeOplogEntry(entry) : [];
    const transaction = this.#open.get(part.id) ?? { held: [], seen: 0, count: Infinity };
    transaction.seen += part.operations;
    // A prepared transaction of one entry has no count.
    transaction.count = part.count ?? (part.previous === null ? part.operations : transaction.count);
    if (part.state === 'open') {
      transaction.held.push(this.#hold(entry));
      this.#open.set(part.id, transaction);
      return [];
    }
    this.#open.delete(part.id);
    if (part.state === 'aborted' || !isWanted) return [];
    if (transaction.seen !== transaction.count)
      throw appError('unsupported', 'backup.transaction-committed-after-set-began');
    return [...transaction.held.flat(), ...decodeOplogEntry(entry)];
  }
}

/** Who wrote an entry, as far as the oplog knows. The `stmtId` of a write is in its `raw`. */
export interface OplogOrigin {
  /** `lsid` in hex. Only retryable writes and transactions have one: `updateMany`, `deleteMany` and the TTL monitor have none. */
  readonly session: string | null;
  readonly txnNumber: number | null;
  /** `batch`: the server has put writes of one command into one `applyOps`. */
  readonly grouping: 'single' | 'batch' | 'transaction';
  /** The primary's clock, or else the second of the cluster time. */
  readonly wallMs: number;
}

export function originOf({ bytes, at, op, namespace }: OplogEntry): OplogOrigin {
  let [session, txnNumber, wallMs]: [string | null, number | null, number | null] = [null, null, null];
  let isRetryableBatch = false;
  for (const field = new BsonFieldCursor(bytes); field.next();) {
    if (field.isNamed('wall')) wallMs = Number(field.value.readBigInt64LE(0));
    else if (field.isNamed('lsid')) session = field.value.toString('hex');
    else if (field.isNamed('txnNumber')) txnNumber = field.number;
    else if (field.isNamed('multiOpType')) isRetryableBatch = field.number !== 0;
  }
  const isGroup = op === 'c' && namespace === 'admin.$cmd';
  const grouping = !isGroup ? 'single' : txnNumber === null || isRetryableBatch ? 'batch' : 'transaction';
  return { session, txnNumber, grouping, wallMs: wallMs ?? clusterTimeToMs(at) };
}
