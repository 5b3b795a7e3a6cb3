// Reads the committed operations after a backup, first from the saved slices and then from the server's own oplog.

import type { MongoClient } from 'mongodb';
import {
  compareClusterTimes,
  maxClusterTime,
  minClusterTime,
  type ClusterTime,
} from '../../../../shared/backups/moment.ts';
import { appError } from '../../../kit/app-error.ts';
import { updatedFieldPaths } from '../../activity/write-shapes.ts';
import { readOplogEntries } from '../../mongo/oplog/entries.ts';
import { oldestOplogEntry } from '../../../servers/mongo/oplog/find-entry.ts';
import {
  decodeOplogEntry,
  holdsOnlyInserts,
  type OplogOperation,
  type OplogWrite,
} from '../../../servers/mongo/oplog/decode.ts';
import { OplogEntry } from '../../../servers/mongo/oplog/oplog-entry.ts';
import { originOf, TransactionAssembler, type OplogOrigin } from '../../../servers/mongo/oplog/transactions.ts';
import type { OpenOplogSlice } from '../../mongo/oplog/open-slice.ts';
import { afterTransientError } from '../../../servers/mongo/transient-errors.ts';
import { ROOT_FIELD_PATH, type FieldPath } from '../paths.ts';
import { isTurnOver, nextTurn } from '../../continuous/turns.ts';
import { retry } from '../../../../shared/errors/retry.ts';
import { OplogGap, readOplog } from '../../../servers/mongo/oplog/read-oplog.ts';

export type Committed<Operation extends OplogOperation> = Operation & {
  /** Counts the operations since the reader began. */
  readonly position: number;
  /** Of its commit. */
  readonly at: ClusterTime;
  /** Counts the operations of its commit, from 0. */
  readonly offset: number;
  readonly atMs: number;
  /** Of its commit. The `stmtId` of a write is in its `raw`. */
  readonly origin: OplogOrigin;
};

export type CommittedOperation = Committed<OplogOperation>;

export interface OplogSource {
  readonly slices: readonly OpenOplogSlice[];
  /** Null if the server's oplog cannot be read, or does not continue the slices. */
  readonly client: MongoClient | null;
  readonly signal: AbortSignal;
}

export const END_OF_OPLOG: ClusterTime = '4294967295.0';

export class OplogReader {
  position = 0;
  /** The entries that only insert into this namespace are passed over. */
  skipsInsertsInto: string | undefined;
  readonly #source: OplogSource;
  readonly #after: ClusterTime;
  #last: ClusterTime = '0.0';
  #hasReadSlices = false;
  readonly #transactions: TransactionAssembler<OplogOperation>;

  constructor(source: OplogSource, after: ClusterTime) {
    this.#source = source;
    this.#after = after;
    this.#transactions = new TransactionAssembler(after, (entry) => decodeOplogEntry(copyOf(entry)));
  }

  /** Without `upTo` it can be called again, for what has come since. The bytes of an operation last only while `onOperation` runs. */
  async read(onOperation: (operation: CommittedOperation) => void, upTo = END_OF_OPLOG): Promise<void> {
    const { slices, client, signal } = this.#source;
    for await (const entry of this.#hasReadSlices ? [] : readOplogEntries(slices, upTo)) {
      this.#take(entry, onOperation);
      if (isTurnOver()) await nextTurn();
    }
    this.#hasReadSlices = true;
    const end = slices.at(-1)?.manifest.oplog?.upTo ?? this.#after;
    const saved = minClusterTime(end, slices.at(-1)?.sharedUpTo ?? end);
    if (client === null || compareClusterTimes(upTo, saved) <= 0) return;
    const readLive = async (): Promise<void> => {
      const from = maxClusterTime(this.#last, this.#after);
      for await (const { entries } of readOplog({ client, from, upTo, level: 'local', signal })) {
        for (const entry of entries) if (entry.at !== from) this.#take(entry, onOperation);
        if (isTurnOver()) await nextTurn();
      }
      if (compareClusterTimes((await oldestOplogEntry(client)).at, from) > 0)
        throw appError('conflict', 'revert.oplog-outrun');
    };
    await retry(readLive, afterTransientError(signal)).catch((error: unknown) => {
      throw error instanceof OplogGap ? appError('conflict', 'revert.oplog-outrun') : error;
    });
  }

  #take(entry: OplogEntry, onOperation: (operation: CommittedOperation) => void): void {
    this.#source.signal.throwIfAborted();
    const { at } = entry;
    this.#last = at;
    if (this.skipsInsertsInto !== undefined && holdsOnlyInserts(entry, this.skipsInsertsInto)) return;
    const operations = this.#transactions.take(entry);
    if (operations.length === 0) return;
    const origin = originOf(entry);
    for (const [offset, operation] of operations.entries())
      onOperation(
        Object.assign(operation, { position: (this.position += 1), at, offset, atMs: origin.wallMs, origin }),
      );
  }
}

const copyOf = ({ bytes }: OplogEntry): OplogEntry => new OplogEntry(Buffer.from(bytes));

/** For an operation that is kept, or else a whole chunk of the slice would stay in memory. */
export function withOwnBytes<Operation extends Exclude<OplogOperation, OplogWrite>>(operation: Operation): Operation {
  return { ...operation, raw: copyOf(operation.raw) };
}

export function writtenFieldPaths({ op, o }: Pick<OplogWrite, 'op' | 'o'>): readonly FieldPath[] {
  return op === 'u' ? updatedFieldPaths(o) : [ROOT_FIELD_PATH];
}
