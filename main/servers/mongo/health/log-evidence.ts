// What the recent lines of a member's log say about an outage. Pure.

import type { Document } from 'mongodb';
import { SYSTEM_DATABASES } from '../mongo-access.ts';
import { parseLogEntry } from '../reading/refusals.ts';
import type { MongoLogEvidence } from './server-view.ts';
import { EXAMINED_PER_RESULT } from './hints.ts';
import { joinsIn } from '../queries/joins.ts';
import { queryShapeOf } from '../queries/query-shape.ts';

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
    ...slowestIn(recent),
    ...failuresIn(recent),
    scans: recent.flatMap(({ id, attr }) => (id === SLOW_QUERY ? scanIn(attr ?? {}) : [])),
  };
}

const isOfUser = (namespace: string): boolean => !SYSTEM_DATABASES.has(namespace.split('.', 1)[0]!);

/** The server logs the error of a query's execution even where the query was fast. */
function failuresIn(entries: readonly Document[]): Pick<MongoLogEvidence, 'failures'> {
  const failures = entries.flatMap(({ attr }) => {
    const { errName, error, ns, cmd, appName } = attr ?? {};
    const name = errName ?? error?.codeName;
    const namespace = String(
      ns ?? [cmd?.$db, cmd?.find ?? cmd?.aggregate ?? cmd?.collection].filter(Boolean).join('.'),
    );
    return name && namespace && appName !== 'marsad' && isOfUser(namespace) ? `${name} (${namespace})` : [];
  });
  return failures.length > 0 ? { failures: [...new Set(failures.toReversed())] } : {};
}

function slowestIn(entries: readonly Document[]): Pick<MongoLogEvidence, 'slowest'> {
  const [worst] = entries
    .flatMap(({ id, attr }): Document[] =>
      id === SLOW_QUERY && attr?.ns && attr.appName !== 'marsad' && isOfUser(attr.ns) ? [attr] : [],
    )
    .toSorted((a, b) => b['durationMillis'] - a['durationMillis']);
  if (worst === undefined) return {};
  const {
    ns,
    command = {},
    originatingCommand = command,
    planSummary,
    errName,
    durationMillis,
    docsExamined = 0,
    keysExamined = 0,
  } = worst;
  const shape = queryShapeOf(originatingCommand);
  const words = [
    shape?.operation ?? Object.keys(command)[0],
    shape?.text,
    command.skip && `skip ${command.skip}`,
    planSummary,
    errName,
  ];
  const query = words.filter(Boolean).join(' ').slice(0, MAX_LENGTH);
  return {
    slowest: {
      namespace: String(ns),
      query,
      tookMs: Number(durationMillis),
      examined: Math.max(docsExamined, keysExamined),
    },
  };
}

function scanIn({
  planSummary,
  appName,
  ns,
  durationMillis,
  docsExamined,
  keysExamined,
  nreturned,
  nMatched,
  command,
}: Document): MongoLogEvidence['scans'] {
  if (appName === 'marsad' || !isOfUser(String(ns))) return [];
  // A plain index would serve neither a query with its own collation, nor one that asks for the scan.
  if (command?.collation || command?.hint || command?.sort?.$natural) return [];
  const cost = { tookMs: Number(durationMillis), examined: Number(docsExamined) };
  const joins = joinsIn(String(ns), command?.pipeline);
  if (joins.length > 0) {
    // A join with an index reads its keys. Of several joins, the log does not tell which one lacks it.
    const leastExamined = EXAMINED_PER_RESULT * Math.max(1, Number(keysExamined), Number(nreturned ?? 1));
    const isOnlySuspect = joins.length === 1 && (planSummary !== 'COLLSCAN' || Number(keysExamined) === 0);
    if (isOnlySuspect && Number(nreturned) > 0 && cost.examined > leastExamined) return [{ ...joins[0]!, ...cost }];
  }
  if (planSummary !== 'COLLSCAN') return [];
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
    ? [{ namespace: String(ns), ...cost, fields, ...(descending.length > 0 && { descending }) }]
    : [];
}
