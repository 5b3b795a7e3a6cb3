// The one loop over a server's oplog.

import { type MongoClient, MongoServerError } from 'mongodb';
import { compareClusterTimes, type ClusterTime } from '../../../../shared/backups/moment.ts';
import { limits } from '../../../../shared/limits.ts';
import type { OplogGapReason } from '../../../../shared/model/coverage.ts';
import { bsonNumberField, eachBsonDocument } from '../raw/bson.ts';
import { readRawBatches } from '../raw/raw-batches.ts';
import { OPLOG_NAMESPACE, toBsonTimestamp, type OpTime } from './find-entry.ts';
import { OplogEntry } from './oplog-entry.ts';

/** The oplog does not have the entry at which a reading must begin. */
export class OplogGap extends Error {
  readonly reason: OplogGapReason;

  constructor(reason: OplogGapReason) {
    super(`the oplog does not go on where the last reading ended: ${reason}`);
    this.reason = reason;
  }
}

export interface OplogRange {
  readonly client: MongoClient;
  /** An entry must be the first one that is read, which proves that none is missing. A bare time need not be that of an entry. */
  readonly from: { readonly at: ClusterTime; readonly term?: number } | ClusterTime;
  /** Without it, the reading ends at the newest entry. */
  readonly upTo?: ClusterTime | undefined;
  readonly level: 'majority' | 'local';
  readonly batchSize?: number;
  readonly signal: AbortSignal;
}

/** Its bytes last only until the next batch is asked for. */
export interface OplogBatch {
  /** A BSON array of the entries. */
  readonly array: Buffer;
  readonly entries: Iterable<OplogEntry>;
}

const CAPPED_POSITION_LOST = 136;

export const opTimeOfEntry = ({ at, fields }: OplogEntry): OpTime => ({ at, term: bsonNumberField(fields, 't') });

/** Both ends are included. Throws `OplogGap`. */
export async function* readOplog({ from, upTo, ...options }: OplogRange): AsyncGenerator<OplogBatch> {
  let first = typeof from === 'string' ? null : from;
  const start = toBsonTimestamp(typeof from === 'string' ? from : from.at);
  const filter = { ts: { $gte: start, ...(upTo !== undefined && { $lte: toBsonTimestamp(upTo) }) } };
  const batches = readRawBatches({ batchSize: limits.oplogBatchEntries, ...options, ...OPLOG_NAMESPACE, filter });
  try {
    for await (const { array, free } of batches) {
      const [entry] = first ? entriesOf(array) : [];
      if (first && entry) {
        const { at, term } = opTimeOfEntry(entry);
        if (at !== first.at || term !== (first.term ?? term))
          throw new OplogGap(compareClusterTimes(at, first.at) > 0 ? 'outrun' : 'rollback');
        first = null;
      }
      yield { array, entries: entriesOf(array) };
      free();
    }
  } catch (error) {
    throw error instanceof MongoServerError && error.code === CAPPED_POSITION_LOST ? new OplogGap('outrun') : error;
  }
}

/** The parsed entries of a whole batch would take many times its size. */
function* entriesOf(array: Buffer): Generator<OplogEntry> {
  const bounds: number[] = [];
  eachBsonDocument(array, (from, to) => bounds.push(from, to));
  for (let at = 0; at < bounds.length; at += 2) yield new OplogEntry(array.subarray(bounds[at], bounds[at + 1]));
}
