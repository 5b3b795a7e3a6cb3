// Finds reasons for a second look in the serverStatus that every poll reads anyway. A sign is no problem by itself. Pure.

import type { Document } from 'mongodb';
import { bsonToNumber, parseHelloReply, subdocumentOf } from '../reading/set-status.ts';

/** A member that examines this many documents for each one that it returns or changes lacks an index. */
export const EXAMINED_PER_RESULT = 100;
const MANY_DOCUMENTS = 1_000_000;
/** A write that waits for a transaction counts so many within seconds. */
const MANY_CONFLICTS = 100;

/** `isHeard`: the set gets its heartbeats. */
export function mongoSigns(status: Document, isHeard: boolean): readonly string[] {
  const figure = (...path: string[]): number =>
    bsonToNumber(path.slice(0, -1).reduce(subdocumentOf, status)[path.at(-1)!]) ?? 0;
  const examined = figure('metrics', 'queryExecutor', 'scannedObjects');
  const results = figure('metrics', 'document', 'returned') + figure('metrics', 'document', 'updated');
  // The id rises when a rollback begins, and the log tells of it only at its end.
  const isServing = ['PRIMARY', 'SECONDARY'].includes(parseHelloReply(subdocumentOf(status, 'repl')).state);
  const signs = {
    unheard: !isHeard,
    rollbacks: isServing && Math.max(0, figure('repl', 'rbid') - 1),
    waits: figure('globalLock', 'currentQueue', 'total') > 0,
    conflicts: Math.floor(figure('wiredTiger', 'transaction', 'update conflicts') / MANY_CONFLICTS),
    scans: examined > results * EXAMINED_PER_RESULT && Math.floor(examined / MANY_DOCUMENTS),
  };
  return Object.entries(signs).flatMap(([name, value]) => (value ? [`${name} ${value}`] : []));
}
