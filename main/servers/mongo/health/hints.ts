// Finds reasons for a probe in the serverStatus that every poll reads anyway. A hint is no problem by itself. Pure.

import type { Document } from 'mongodb';
import { bsonToNumber, parseHelloReply, subdocumentOf } from '../reading/set-status.ts';
import { hintsOf, type Hint } from '../../connect/traffic/traffic-watch.ts';

/** A member that examines this many documents for each one that it returns or changes lacks an index. */
export const EXAMINED_PER_RESULT = 100;
const MANY_DOCUMENTS = 1_000_000;
/** A write that waits for a transaction counts so many within seconds. */
const MANY_CONFLICTS = 100;

/** `isHeard`: the set gets its heartbeats. */
export function mongoHints(member: string, status: Document, isHeard: boolean): readonly Hint[] {
  const figure = statusFigures(status);
  const examined = figure('metrics', 'queryExecutor', 'scannedObjects');
  const results = figure('metrics', 'document', 'returned') + figure('metrics', 'document', 'updated');
  // The id rises when a rollback begins, and the log tells of it only at its end.
  const isServing = ['PRIMARY', 'SECONDARY'].includes(parseHelloReply(subdocumentOf(status, 'repl')).state);
  return [
    ...hintsOf(member, 'state', { unheard: !isHeard, waits: figure('globalLock', 'currentQueue', 'total') > 0 }),
    ...hintsOf(member, 'trace', { rollbacks: isServing && Math.max(0, figure('repl', 'rbid') - 1) }),
    ...hintsOf(member, 'load', {
      conflicts: Math.floor(figure('wiredTiger', 'transaction', 'update conflicts') / MANY_CONFLICTS),
      scans: examined > results * EXAMINED_PER_RESULT && Math.floor(examined / MANY_DOCUMENTS),
    }),
  ];
}

/** Reads a number by its path. What the server does not report is 0. */
export function statusFigures(status: Document): (...path: string[]) => number {
  return (...path) => bsonToNumber(path.slice(0, -1).reduce(subdocumentOf, status)[path.at(-1)!]) ?? 0;
}
