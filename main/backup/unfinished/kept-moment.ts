// The moment of an unfinished dump, and whether the servers can still read the data as of then. They keep history for minutes only
// (`minSnapshotHistoryWindowInSeconds`), and the finished part is useless without the rest of the same moment.

import { BSON, MongoServerError, type Document } from 'mongodb';
import type { DumpedCollection, FoundMoment, KeptDump } from '../mongo/copy/dump-collection.ts';
import { fromBase64 } from '../../mongo/values/documents.ts';
import type { FoundCollection } from '../mongo/collections/list-collections.ts';
import { repeatWhenBrokenOff } from '../mongo/server-errors.ts';
import { timeText } from '../mongo/copy/moment.ts';
import { timestampOf } from '../mongo/oplog/slice-range.ts';
import { readRawBatches } from '../mongo/bson/raw-batches.ts';
import { type DumpSource, placeToRead } from '../mongo/copy/read-collection.ts';
import type { Contents } from './journal.ts';
import { namespaceOf } from '../mongo/collections/names.ts';

/** SnapshotTooOld and SnapshotUnavailable; NamespaceNotFound: it was dropped since. */
const NOT_SERVED_CODES: ReadonlySet<unknown> = new Set([239, 246, 26]);

export function momentContent(found: KeptDump['found']): Contents['moment'] {
  const { clusterTime, asOf, databases, collections, accounts, unsettled } = found;
  return {
    clusterTime: timeText(clusterTime),
    asOf: asOf && { fromMs: asOf.fromMs, toMs: asOf.toMs },
    databases: [...databases],
    found: collections.map(toBytes),
    accounts: accounts && accounts.map(toBytes),
    unsettled: [...unsettled],
  };
}

export function keptDump(moment: Contents['moment'], done: readonly Contents['collection'][]): KeptDump {
  const { clusterTime, asOf, databases, found, accounts, unsettled } = moment;
  return {
    found: {
      clusterTime: timestampOf(clusterTime),
      asOf,
      databases,
      collections: found.map(fromBytes),
      accounts: accounts && accounts.map(fromBytes),
      unsettled: new Set(unsettled),
    },
    done: new Map(
      done.map(({ namespace, written, apart }): [string, DumpedCollection] => [
        namespace,
        { ...(written && { written }), ...(apart && { apart }) },
      ]),
    ),
  };
}

/** True if the missing collections can still be read as of the moment. */
export async function isServed({ found, done }: KeptDump, source: DumpSource, signal: AbortSignal): Promise<boolean> {
  const missing = [...(found.accounts ?? []), ...found.collections].filter((each) => !done.has(namespaceOf(each)));
  const [first] = missing.filter((each) => isOfMoment(each, found));
  if (first === undefined) return true;
  const read = async (): Promise<void> => {
    const batches = readRawBatches({
      client: source.client(),
      ...placeToRead(first, found.clusterTime),
      level: 'snapshot',
      at: found.clusterTime,
      batchSize: 1,
      signal,
    });
    await batches.next();
    await batches.return(undefined);
  };
  try {
    await repeatWhenBrokenOff(read, source, signal);
    return true;
  } catch (error) {
    if (error instanceof MongoServerError && NOT_SERVED_CODES.has(error.code)) return false;
    throw error;
  }
}

/** The others are read at a time of their own anyway. */
function isOfMoment(each: FoundCollection, { unsettled }: FoundMoment): boolean {
  return each.type !== 'view' && each.options['capped'] === undefined && !unsettled.has(namespaceOf(each));
}

function toBytes(found: FoundCollection): string {
  return Buffer.from(BSON.serialize(found as unknown as Document, { ignoreUndefined: true })).toString('base64');
}

function fromBytes(bytes: string): FoundCollection {
  return fromBase64(bytes) as unknown as FoundCollection;
}
