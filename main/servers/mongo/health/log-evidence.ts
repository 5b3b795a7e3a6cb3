// What the recent lines of a member's log say about an outage. Pure.

import type { Document } from 'mongodb';
import { SYSTEM_DATABASES } from '../mongo-access.ts';
import { parseLogEntry } from '../reading/refusals.ts';
import { REPEATED_QUERY_MS, type LoggedQuery, type MongoLogEvidence } from './server-view.ts';
import { EXAMINED_PER_RESULT } from './hints.ts';
import { joinsIn } from '../queries/joins.ts';
import { queryShapeOf } from '../queries/query-shape.ts';
import { isRecurring } from '../../connect/traffic/recurrence.ts';

const RECENT_MS = 30_000;
/** No server knows whether somebody has dealt with a rollback, so it is reported for this long. */
const ROLLBACK_MS = 3_600_000;
const ROLLBACK_SUMMARY = 21_612;
const SLOW_QUERY = 51_803;
const COLLECTION_DROPPED = 20_318;
const MANY_EXAMINED = 10_000;
/** Concurrent clients finish their queries in bursts. */
const BURST_MS = 5000;
const MAX_LENGTH = 300;

/** `lines`: of `getLog: global`, the oldest first. `nowMs`: by the server's clock. */
export function parseLogEvidence(lines: readonly string[], nowMs: number): MongoLogEvidence {
  const entries = lines.flatMap((line) => parseLogEntry(line) ?? []);
  const within = (ms: number): Document[] => entries.filter((entry) => nowMs - timeOf(entry) < ms);
  // No client waits for a mirrored read.
  const recent = within(RECENT_MS).filter(({ attr }) => !(attr?.command ?? attr?.cmd)?.mirrored);
  const slow = recent.filter(
    ({ id, attr }) => id === SLOW_QUERY && attr?.ns && attr.appName !== 'marsad' && isOfUser(attr.ns),
  );
  const [slowest] = slow.toSorted((a, b) => b['attr'].durationMillis - a['attr'].durationMillis);
  const drops = entries
    .filter(({ id }) => id === COLLECTION_DROPPED)
    .map((entry) => ({ namespace: String(entry['attr']?.namespace), ageMs: nowMs - timeOf(entry) }))
    .filter(({ namespace }) => isOfUser(namespace) && !/\.tmp\.|^[^.]*\.system\.profile$/.test(namespace));
  const error = recent.findLast(({ s }) => s === 'E' || s === 'F');
  const declined = recent.findLast(({ c, msg }) => c === 'ELECTION' && /^Not starting an election/.test(msg));
  const rollback = within(ROLLBACK_MS).findLast(({ id }) => id === ROLLBACK_SUMMARY)?.['attr'];
  const namespaces = [rollback?.affectedNamespaces ?? []].flat().map(String).filter(isOfUser);
  const folder = String(rollback?.rollbackDataFileDirectory);
  return {
    ...(error && { error: String(error['msg']).slice(0, MAX_LENGTH) }),
    ...(declined && { notElectable: String(declined['attr']?.reason).slice(0, MAX_LENGTH) }),
    ...(namespaces.length > 0 && folder.includes('rollback') && { rollback: { folder, namespaces } }),
    ...(slowest && { slowest: queryIn(slowest) }),
    ...repeatedIn(slow, nowMs),
    ...(drops.length > 0 && { drops }),
    ...(entries[0] && { reachMs: nowMs - timeOf(entries[0]) }),
    ...failuresIn(recent),
    scans: recent.flatMap(({ id, attr }) => (id === SLOW_QUERY ? scanIn(attr ?? {}) : [])),
  };
}

const timeOf = ({ t }: Document): number => Date.parse(t?.$date);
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

function repeatedIn(slow: readonly Document[], nowMs: number): Pick<MongoLogEvidence, 'repeated'> {
  // The batches of one export are one query, and those of an import may take their time.
  const queries = [...new Map(slow.map((entry) => [entry['attr'].cursorid ?? entry, entry])).values()]
    .filter(({ attr }) => !(attr.ninserted > 1) && !attr.command?.createIndexes)
    .map((entry) => ({ ...queryIn(entry), atMs: timeOf(entry), client: clientIn(entry['attr']) }))
    .filter(({ tookMs, examined }) => tookMs >= REPEATED_QUERY_MS.each || examined >= MANY_EXAMINED);
  const totalMs = (alike: readonly LoggedQuery[]): number => alike.reduce((sum, { tookMs }) => sum + tookMs, 0);
  // Operations that end within one second have met one stall.
  const secondsOf = (alike: typeof queries): number[] =>
    [...new Set(alike.map(({ atMs }) => atMs - (atMs % 1000)))].toSorted((a, b) => a - b);
  const [worst = []] = [
    ...Map.groupBy(queries, ({ namespace, query }) => `${namespace} ${query.replace(/skip \d+/, '')}`).values(),
  ]
    .filter((alike) => isRecurring(secondsOf(alike), nowMs, RECENT_MS, BURST_MS))
    .toSorted((a, b) => totalMs(b) - totalMs(a));
  if (totalMs(worst) < REPEATED_QUERY_MS.together) return {};
  const { atMs: _atMs, ...last } = worst.at(-1)!;
  return { repeated: { ...last, times: worst.length } };
}

const clientIn = ({ remote = '?', appName }: Document): string =>
  String(remote).replace(/:\d+$/, '') + (appName ? ` (${appName})` : '');

function queryIn({ attr }: Document): LoggedQuery {
  const {
    ns,
    command = {},
    originatingCommand = command,
    planSummary,
    errName,
    durationMillis,
    docsExamined = 0,
    keysExamined = 0,
  } = attr;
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
    namespace: String(ns),
    query,
    tookMs: Number(durationMillis),
    examined: Math.max(docsExamined, keysExamined),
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
