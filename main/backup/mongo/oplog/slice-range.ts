// Decides where the next slice of the oplog begins: at the end of the last one, or at a set if there is none or the oplog no longer reaches
// back to it. A chain that began anywhere else could restore nothing.

import { type Document, type MongoClient, MongoServerError, Timestamp } from 'mongodb';
import { AppError } from '../../../../shared/errors.ts';
import type { BaseSet, GapReason, Slice } from '../../../../shared/model/coverage.ts';
import { compareMoments, type Moment } from '../../../../shared/backups/moment.ts';
import { confirmedTime, timeText } from '../copy/moment.ts';
import { isBrokenOff } from '../server-errors.ts';
import { appError } from '../../../kit/app-error.ts';

export interface SliceRange {
  readonly from: OpTime;
  readonly upTo: OpTime;
  readonly previous: Slice | null;
  /** The set that the chain begins at; null if the chain continues. */
  readonly set: BaseSet | null;
  /** Why the chain before it ended. */
  readonly gap: GapReason | null;
}

export interface Saved {
  readonly sets: readonly BaseSet[];
  readonly slices: readonly Slice[];
}

/** Throws `blocked` if there is no set to begin at, or if this member does not have all that was saved. */
export async function findRange(
  client: MongoClient,
  { sets, slices }: Saved,
  signal: AbortSignal,
): Promise<SliceRange> {
  const tail = slices.toSorted((a, b) => compareMoments(a.upTo, b.upTo)).at(-1);
  const oldest = await oldestEntry(client);
  const upTo = await boundaryAt(client, timeText(await confirmedTime({ client, signal })));
  if (upTo === null) throw behind('backup.oplog-too-fast');
  if (tail && compareMoments(upTo.at, tail.upTo) < 0) throw behind('backup.member-behind-slices');
  if (tail && (await findEntry(client, tail.upTo))?.term === tail.term)
    return { from: { at: tail.upTo, term: tail.term }, upTo, previous: tail, set: null, gap: null };
  const gap = tail ? (compareMoments(oldest.at, tail.upTo) > 0 ? 'outrun' : 'rollback') : null;
  for (const set of candidates(sets, tail)) {
    const from = await boundaryAt(client, set.moment);
    if (from && compareMoments(from.at, upTo.at) <= 0) return { from, upTo, previous: null, set, gap };
  }
  throw nothingToBeginAt(gap);
}

/** Sets that are not covered yet, the oldest first. Then the others, the newest first, in case the end of what was saved was taken back. */
function candidates(sets: readonly BaseSet[], tail: Slice | undefined): readonly BaseSet[] {
  const inOrder = sets.toSorted((a, b) => compareMoments(a.moment, b.moment));
  const isNew = ({ moment }: BaseSet): boolean => !tail || compareMoments(moment, tail.upTo) > 0;
  return [...inOrder.filter(isNew), ...inOrder.filter((set) => !isNew(set)).toReversed()];
}

function behind(key: 'backup.oplog-too-fast' | 'backup.member-behind-slices'): AppError {
  return appError('blocked', key, {}, { retryable: true });
}

function nothingToBeginAt(gap: GapReason | null): AppError {
  const key = {
    outrun: 'backup.oplog-outrun',
    rollback: 'backup.oplog-rolled-back',
    none: 'backup.no-slice-yet',
  } as const;
  return appError('blocked', key[gap ?? 'none']);
}

export const OPLOG = { database: 'local', collection: 'oplog.rs' } as const;

/** An entry of the oplog: its time, and the term of the primary that wrote it. */
export interface OpTime {
  readonly at: Moment;
  readonly term: number;
}

interface Entry {
  readonly ts: Timestamp;
  readonly t: unknown;
  readonly op?: string;
  readonly o?: Document;
  readonly prevOpTime?: { readonly ts: Timestamp };
}

export function timestampOf(moment: Moment): Timestamp {
  const [seconds, increment] = moment.split('.').map(Number);
  return new Timestamp({ t: seconds!, i: increment! });
}

/** Null if the oplog does not have it. */
export async function findEntry(client: MongoClient, at: Moment): Promise<OpTime | null> {
  const entry = await find(client, { ts: timestampOf(at) });
  return entry && opTimeOf(entry);
}

/** False if the user may not read it. Managed services refuse that with errors of their own. */
export function canReadOplog(client: MongoClient): Promise<boolean> {
  return find(client, {}).then(
    (entry) => entry !== null,
    (error: unknown) => {
      if (error instanceof MongoServerError && !isBrokenOff(error)) return false;
      throw error;
    },
  );
}

export async function oldestEntry(client: MongoClient): Promise<OpTime> {
  const entry = await find(client, {});
  if (entry) return opTimeOf(entry);
  throw appError('unsupported', 'backup.mongodb-no-oplog');
}

/**
 * The last entry up to `at` with no open transaction behind it. The entries of a large transaction follow one another, and a secondary may
 * have only the first of them. Null if the oplog does not reach back that far.
 */
async function boundaryAt(client: MongoClient, at: Moment): Promise<OpTime | null> {
  let entry = await find(client, { ts: timestampOf(at) });
  while (entry?.op === 'c' && entry.o?.['partialTxn'] === true) {
    const before: Timestamp | undefined = entry.prevOpTime?.ts;
    const isFirst = before === undefined || before.isZero();
    entry = isFirst ? await find(client, { ts: { $lt: entry.ts } }, 'newest') : await find(client, { ts: before });
  }
  return entry && opTimeOf(entry);
}

async function find(client: MongoClient, filter: Document, end: 'oldest' | 'newest' = 'oldest'): Promise<Entry | null> {
  const { cursor } = await client.db(OPLOG.database).command({
    find: OPLOG.collection,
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
  return { at: timeText(ts), term: Number(t) };
}
