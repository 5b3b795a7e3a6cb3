// What the recent lines of a member's log say about an outage. Pure.

import type { Document } from 'mongodb';
import { SYSTEM_DATABASES } from '../mongo-access.ts';
import { parseLogEntry } from '../reading/refusals.ts';
import type { MongoLogEvidence } from './server-view.ts';
import { EXAMINED_PER_RESULT } from './signs.ts';

const RECENT_MS = 30_000;
/** No server knows whether somebody has dealt with a rollback, so it is reported for this long. */
const ROLLBACK_MS = 3_600_000;
const ROLLBACK_SUMMARY = 21_612;
const SLOW_QUERY = 51_803;
const MAX_LENGTH = 300;

/** `lines`: of `getLog: global`, the oldest first. `nowMs`: by the server's clock. */
export function parseLogEvidence(lines: readonly string[], nowMs: number): MongoLogEvidence {
  const entries = lines.flatMap((line) => parseLogEntry(line) ?? []);
  const within = (ms: number): Document[] => entries.filter(({ t }) => nowMs - Date.parse(t?.$date) < ms);
  const recent = within(RECENT_MS);
  const error = recent.findLast(({ s }) => s === 'E' || s === 'F');
  const declined = recent.findLast(({ c, msg }) => c === 'ELECTION' && /^Not starting an election/.test(msg));
  const rollback = within(ROLLBACK_MS).findLast(({ id }) => id === ROLLBACK_SUMMARY)?.['attr'];
  const namespaces = [rollback?.affectedNamespaces ?? []].flat().map(String).filter(isOfUser);
  const folder = String(rollback?.rollbackDataFileDirectory);
  return {
    ...(error && { error: String(error['msg']).slice(0, MAX_LENGTH) }),
    ...(declined && { notElectable: String(declined['attr']?.reason).slice(0, MAX_LENGTH) }),
    ...(namespaces.length > 0 && folder.includes('rollback') && { rollback: { folder, namespaces } }),
    scans: recent.flatMap(({ id, attr }) => (id === SLOW_QUERY ? scanIn(attr ?? {}) : [])),
  };
}

const isOfUser = (namespace: string): boolean => !SYSTEM_DATABASES.has(namespace.split('.', 1)[0]!);

function scanIn({
  planSummary,
  appName,
  ns,
  durationMillis,
  docsExamined,
  nreturned,
  nMatched,
  command,
}: Document): MongoLogEvidence['scans'] {
  if (planSummary !== 'COLLSCAN' || appName === 'marsad' || !isOfUser(String(ns))) return [];
  // A plain index would serve neither a query with its own collation, nor one that asks for the scan.
  if (command?.collation || command?.hint || command?.sort?.$natural) return [];
  const sort: Document = command?.sort ?? command?.pipeline?.[1]?.$sort ?? {};
  const sorted = Object.keys(sort).filter((name) => typeof sort[name] === 'number');
  const descending = sorted.filter((name) => sort[name] < 0);
  const filter: Document = command?.filter ?? command?.q ?? command?.query ?? command?.pipeline?.[0]?.$match ?? {};
  const names = Object.keys(filter).filter((name) => !name.startsWith('$'));
  const isRange = (name: string): boolean =>
    Object.keys(filter[name] ?? {}).some((key) => /^\$(?:[gl]te?|ne|nin|reg)/.test(key));
  // Equality, sort, range: the order in which an index serves them best.
  const fields = [...new Set([...names.filter((name) => !isRange(name)), ...sorted, ...names])];
  const isSelective = Number(docsExamined) > EXAMINED_PER_RESULT * Number(nreturned ?? nMatched ?? 1);
  return isSelective && fields.length > 0
    ? [
        {
          namespace: String(ns),
          tookMs: Number(durationMillis),
          examined: Number(docsExamined),
          fields,
          ...(descending.length > 0 && { descending }),
        },
      ]
    : [];
}
