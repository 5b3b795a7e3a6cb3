// Finds whom a waiting operation waits for, from the reply to `lockInfo`. Pure.

import type { Document } from 'mongodb';

/** A transaction keeps its locks between its operations, and is then known only by its session. */
const sessionOf = ({ debugInfo }: Document): string | undefined =>
  /^lsid: \D*?([\da-f]{8}-[\da-f-]{27})/.exec(debugInfo ?? '')?.[1];
const opidOf = (request: Document): string => String((request['clientInfo'] ?? request).opid);

/**
 * The opids and session ids that may block `waiter`, an entry of `$currentOp`. The server does not say who has written a document, so after a
 * write conflict these are all transactions in that collection.
 */
export function possibleBlockersOf(
  { opid, ns, waitingForLock }: Document,
  locks: readonly Document[],
): readonly string[] {
  const holders = locks.flatMap(({ resourceId, granted = [], pending = [] }) => {
    if (waitingForLock !== true)
      return String(resourceId).endsWith(`, ${ns}}`)
        ? (granted as Document[]).flatMap((each) => sessionOf(each) ?? [])
        : [];
    const isAwaited = (pending as Document[]).some((each) => opidOf(each) === String(opid));
    return isAwaited ? (granted as Document[]).map((each) => sessionOf(each) ?? opidOf(each)) : [];
  });
  return [...new Set(holders)];
}
