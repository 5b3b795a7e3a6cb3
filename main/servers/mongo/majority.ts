// Waits until a majority of a replica set has a member's last write.

import type { Document, MongoClient, Timestamp } from 'mongodb';
import { memberWait } from './transient-errors.ts';
import { appError } from '../../kit/app-error.ts';
import { waitUntil } from '../../../shared/errors/retry.ts';

const MAJORITY_WAIT_MS = 10_000;

const SHORT_WAIT_MS = 3000;

/** True if a majority acknowledges writes now. A server without a replica set needs none, nor does a service that does not replicate by an oplog. */
export async function hasMajority(client: MongoClient, signal: AbortSignal): Promise<boolean> {
  const hello = await readHello(client);
  if (hello['lastWrite']?.opTime === undefined) return true;
  return (await awaitMajorityCommitTime({ client, signal, hello }, SHORT_WAIT_MS)) !== null;
}

const readHello = (client: MongoClient): Promise<Document> =>
  client.db('admin').command({ hello: 1 }, { promoteLongs: false });

interface MajorityWait {
  readonly client: MongoClient;
  readonly signal: AbortSignal;
  /** A reply that the member has just given. */
  readonly hello?: Document | undefined;
}

/**
 * Returns the member's last write once a majority has it, or null if that does not happen in time. A primary that is alone, or has only an
 * arbiter, accepts writes that nobody confirms.
 */
export async function awaitMajorityCommitTime(
  { client, signal, hello }: MajorityWait,
  waitMs = MAJORITY_WAIT_MS,
): Promise<Timestamp | null> {
  let wanted: Timestamp | undefined;
  const look = async (tries: number) => {
    signal.throwIfAborted();
    const lastWrite = requireLastWrite((tries === 1 && hello) || (await readHello(client)));
    wanted ??= lastWrite['opTime'].ts as Timestamp;
    return (lastWrite['majorityOpTime']?.ts as Timestamp | undefined)?.greaterThanOrEqual(wanted) && wanted;
  };
  return (await waitUntil(look, memberWait(signal, waitMs))) ?? null;
}

/** The field `lastWrite` of a reply to `hello`. DocumentDB calls itself a replica set, and has no oplog. */
export function requireLastWrite({ lastWrite }: Document): Document {
  if (lastWrite?.opTime === undefined) throw appError('unsupported', 'backup.mongodb-no-oplog');
  return lastWrite;
}

/** What is renamed or dropped stays so through an election. */
export const MAJORITY_WRITE_CONCERN = { writeConcern: { w: 'majority' } } as const;
