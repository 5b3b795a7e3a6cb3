// Looks single entries up in a member's oplog.

import { type Document, type MongoClient, MongoServerError, Timestamp } from 'mongodb';
import type { ClusterTime } from '../../../../shared/backups/moment.ts';
import { appError } from '../../../kit/app-error.ts';
import { isTransientMongoError } from '../transient-errors.ts';

export const OPLOG_NAMESPACE = { database: 'local', collection: 'oplog.rs' } as const;

/** An entry of the oplog: its time, and the term of the primary that wrote it. */
export interface OpTime {
  readonly at: ClusterTime;
  readonly term: number;
}

interface Entry {
  readonly ts: Timestamp;
  readonly t: unknown;
  readonly op?: string;
  readonly o?: Document;
  readonly prevOpTime?: { readonly ts: Timestamp };
}

export function toBsonTimestamp(moment: ClusterTime): Timestamp {
  const [seconds, increment] = moment.split('.').map(Number);
  return new Timestamp({ t: seconds!, i: increment! });
}

/** Null if the oplog does not have it. */
export async function findOplogEntry(client: MongoClient, at: ClusterTime): Promise<OpTime | null> {
  const entry = await find(client, { ts: toBsonTimestamp(at) });
  return entry && opTimeOf(entry);
}

/** The newest entry up to `at` that was written in `term` or before it. */
export async function lastOplogEntryUpTo(
  client: MongoClient,
  at: ClusterTime,
  term: number | undefined,
): Promise<OpTime | null> {
  const entry = await find(
    client,
    { ts: { $lte: toBsonTimestamp(at) }, ...(term !== undefined && { t: { $lte: term } }) },
    'newest',
  );
  return entry && opTimeOf(entry);
}

/** False if the user may not read it. Managed services refuse that with errors of their own. */
export function canReadOplog(client: MongoClient): Promise<boolean> {
  return find(client, {}).then(
    (entry) => entry !== null,
    (error: unknown) => {
      if (error instanceof MongoServerError && !isTransientMongoError(error)) return false;
      throw error;
    },
  );
}

export async function oldestOplogEntry(client: MongoClient): Promise<OpTime> {
  const entry = await find(client, {});
  if (entry) return opTimeOf(entry);
  throw appError('unsupported', 'backup.mongodb-no-oplog');
}

/**
 * The last entry up to `at` with no open transaction behind it. The entries of a large transaction follow one another, and a secondary may
 * have only the first of them. Null if the oplog does not reach back that far.
 */
export async function findTransactionBoundary(client: MongoClient, at: ClusterTime): Promise<OpTime | null> {
  let entry = await find(client, { ts: toBsonTimestamp(at) });
  while (entry?.op === 'c' && entry.o?.['partialTxn'] === true) {
    const before: Timestamp | undefined = entry.prevOpTime?.ts;
    const isFirst = before === undefined || before.isZero();
    entry = isFirst ? await find(client, { ts: { $lt: entry.ts } }, 'newest') : await find(client, { ts: before });
  }
  return entry && opTimeOf(entry);
}

async function find(client: MongoClient, filter: Document, end: 'oldest' | 'newest' = 'oldest'): Promise<Entry | null> {
  const { cursor } = await client.db(OPLOG_NAMESPACE.database).command({
    find: OPLOG_NAMESPACE.collection,
    filter,
    // What users wrote is not read: some of it a driver cannot decode.
    projection: { ts: 1, t: 1, op: 1, 'o.partialTxn': 1, 'prevOpTime.ts': 1 },
    sort: { $natural: end === 'oldest' ? 1 : -1 },
    limit: 1,
    singleBatch: true,
  });
  return (cursor.firstBatch as readonly Entry[])[0] ?? null;
}

function opTimeOf({ ts, t }: Entry): OpTime {
  return { at: formatClusterTime(ts), term: Number(t) };
}

/** `seconds.increment`, as manifests say it. */
export function formatClusterTime(time: Timestamp): string {
  return `${time.getHighBitsUnsigned()}.${time.getLowBitsUnsigned()}`;
}
