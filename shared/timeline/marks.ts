// From the marks of slices to the events that an operator sees. The engine adds what undoes each (main/backup/recovery/offers).

import { limits } from '../limits.ts';
import type { Health } from '../model/health.ts';
import type { TimelineMark, DataLossEvent, EventOffers, WriteOutcome } from '../model/timeline.ts';
import { formatExactUtcTime } from '../backups/moment.ts';
import { someOf, type Text } from '../text.ts';
import { viewText } from '../views/view.ts';
import { joinMarks, mergeDestructiveWriteMarks, EVENT_MERGE_WINDOW_MS, type DestructiveWriteMark } from './activity.ts';
import { DATABASE_KIND_LABELS } from '../backups/annotations.ts';
import { DESTRUCTIVE_WRITE_KINDS } from './activity.ts';

/** Long enough to type FLUSHALL at one shard after the other. */
export const SAME_FLUSH_MS = 60_000;
/** `dropDatabase` drops each collection, waits for a majority, and only then writes its own entry. */
export const DROP_DATABASE_MS = 10_000;
const MOST_NAMES = 5;

/** A mark of a slice, with the number of shards that Redis had then. */
export type SliceDestructiveWrite = DestructiveWriteMark & Pick<DataLossEvent, 'shards' | 'branch'>;

/** Of all slices of one database, oldest first. */
export function toDataLossEvents(
  marks: readonly SliceDestructiveWrite[],
  database: DataLossEvent['database'],
): readonly DataLossEvent[] {
  const ofKind = (wanted: DestructiveWriteMark['kind']): SliceDestructiveWrite[] =>
    mergeDestructiveWriteMarks(
      marks.filter(({ kind }) => kind === wanted),
      EVENT_MERGE_WINDOW_MS,
    );
  const moves = ofKind('slot-move');
  const isMove = ({ atMs, toMs }: DestructiveWriteMark): boolean =>
    moves.some((move) => atMs >= move.atMs - EVENT_MERGE_WINDOW_MS && toMs <= move.toMs + EVENT_MERGE_WINDOW_MS);
  const drops = new Set(ofKind('drop'));
  const databases = ofKind('drop-database').map((mark) => {
    const near = [...drops].filter(({ atMs, toMs }) => atMs <= mark.toMs && mark.atMs - toMs <= DROP_DATABASE_MS);
    // Its collections go in one row. An earlier drop is another event: a restore to before that would lose the writes in between.
    const earlier = near.filter(({ atMs }) => atMs <= mark.atMs).slice(0, -1);
    const own = near.slice(earlier.length);
    for (const drop of own) drops.delete(drop);
    return own[0] && own[0].atMs <= mark.atMs ? { ...mark, atMs: own[0].atMs, before: own[0].before } : mark;
  });
  return [
    ...joinFlushes(ofKind('flushall')),
    ...joinFlushes(ofKind('flushdb')),
    ...ofKind('deletes').filter((mark) => !isMove(mark)),
    ...ofKind('updates'),
    ...ofKind('rename'),
    ...drops,
    ...databases,
  ]
    .map((mark) => ({ ...mark, kind: mark.kind as DataLossEvent['kind'], database }))
    .sort((a, b) => a.atMs - b.atMs);
}

/** A flush is over once it was sent as often as there are shards. Those of several databases are one event if they begin together. */
function joinFlushes(flushes: readonly SliceDestructiveWrite[]): readonly SliceDestructiveWrite[] {
  const joined: SliceDestructiveWrite[] = [];
  for (const flush of flushes) {
    const last = joined.at(-1);
    const goesOn = last && last.count < (last.shards ?? 1) && flush.atMs - last.toMs <= SAME_FLUSH_MS;
    if (last && (goesOn || flush.atMs - last.atMs <= EVENT_MERGE_WINDOW_MS))
      joined[joined.length - 1] = joinMarks(last, flush);
    else joined.push(flush);
  }
  return joined;
}

/** Of a flush. In a cluster, it empties only the shard that it is sent to. */
function isPartial(flush: SliceDestructiveWrite): boolean {
  return flushedShards(flush) < (flush.shards ?? 1);
}

function flushedShards({ count, slots }: SliceDestructiveWrite): number {
  return Math.min(count, slots?.length ?? count);
}

/** Bursts of deletes or updates may be routine, and there may be thousands of them. */
export function isBulkWriteEvent({ kind }: Pick<DataLossEvent, 'kind'>): boolean {
  return kind === 'deletes' || kind === 'updates';
}

/** False for what a run of Marsad has written, or has taken back. */
export function isByClients({ run, revertRun, revertedBy }: DataLossEvent): boolean {
  return !run && !revertRun && !revertedBy;
}

type JudgedEvent = DataLossEvent & Pick<EventOffers, 'hasTtlIndex'>;

/** The oplog does not tell a client's deletes from those of a TTL index. */
const mayBeTtlIndex = ({ database, kind, hasTtlIndex = true }: JudgedEvent): boolean =>
  database === 'mongo' && kind === 'deletes' && hasTtlIndex;

/** A flush, a drop and MongoDB's writes show by themselves that data is gone. A burst in Redis needs its sample. */
export function lossVerdictOf(event: JudgedEvent): 'loss' | 'no-loss' | 'unknown' {
  if (!isBulkWriteEvent(event)) return 'loss';
  if (mayBeTtlIndex(event)) return 'unknown';
  const size = sizeOfSample(event);
  if (size === 0) return event.database === 'mongo' ? 'loss' : 'unknown';
  const { found, scale, usualCount } = event.sample!;
  // The applications' usual writes replace values too. What is lost beyond those has to be a bulk change by itself, or most of this one.
  const isBulk = (sampled: number): boolean =>
    sampled * scale - 2 * usualCount >= limits.bulkWrites || 2 * sampled > size;
  return isBulk(found.lost) ? 'loss' : isBulk(found.lost + found.unclear) ? 'unknown' : 'no-loss';
}

const sizeOfSample = ({ sample }: DataLossEvent): number =>
  Object.values(sample?.found ?? {}).reduce((sum, count) => sum + count, 0);

export function healthOfEvent(event: JudgedEvent): Health {
  const verdict = isByClients(event) ? lossVerdictOf(event) : 'no-loss';
  return verdict === 'loss' ? 'critical' : verdict === 'unknown' ? 'unknown' : 'healthy';
}

/** The newest `most` of marks that are in order, newest first. Bursts get only the places that the others leave, but at least a fifth. */
export function topDataLossEvents<Mark extends DataLossEvent>(marks: readonly Mark[], most: number): readonly Mark[] {
  const [bursts, others] = [marks.filter(isBulkWriteEvent), marks.filter((mark) => !isBulkWriteEvent(mark))];
  const kept = others.slice(0, most - Math.min(bursts.length, Math.ceil(most / 5)));
  return [...kept, ...bursts.slice(0, most - kept.length)].sort((a, b) => b.atMs - a.atMs);
}

/** The last point in time that has nothing of the event, as a restore takes it. */
export function restoreTimeBeforeEvent({ before, atMs }: DataLossEvent): string {
  return before ?? new Date(atMs).toISOString();
}

/** What an id says of its mark. It needs no look-up, so it stays valid while slices are merged. */
export type DataLossEventKey = Pick<DataLossEvent, 'database' | 'kind' | 'atMs' | 'toMs' | 'before' | 'group'>;

export function dataLossEventId({ kind, atMs, toMs, before, group }: DataLossEventKey): string {
  return [kind, atMs, toMs - atMs, before ?? 'redis', ...(group ? [group] : [])].join('_');
}

export function parseDataLossEventId(id: string): DataLossEventKey | null {
  const [, name, at, length, before, group] =
    /^([a-z-]+)_(\d{1,13})_(\d{1,10})_(?:redis|(\d{1,10}\.\d{1,10}))(?:_([0-9a-f]{8}))?$/.exec(id) ?? [];
  const kind = DESTRUCTIVE_WRITE_KINDS.find((each) => each === name);
  if (kind === undefined || kind === 'slot-move') return null;
  return {
    database: before ? 'mongo' : 'redis',
    kind,
    atMs: Number(at),
    toMs: Number(at) + Number(length),
    before,
    ...(group && { group }),
  };
}

/** A cluster has one database, so FLUSHDB empties it too. */
export function emptiesRedis(mark: DataLossEvent): boolean {
  return !isPartial(mark) && (mark.kind === 'flushall' || (mark.kind === 'flushdb' && (mark.shards ?? 1) > 1));
}

export function describeDataLossEvent(mark: DataLossEvent): Text {
  const { database, kind, count, collections, families, shards = 1, revertRun } = mark;
  if ((kind === 'flushall' || kind === 'flushdb') && isPartial(mark))
    return viewText('timeline.mark.partial', { command: kind.toUpperCase(), flushed: flushedShards(mark), shards });
  const names = someOf(collections ?? families ?? [DATABASE_KIND_LABELS[database]], MOST_NAMES);
  if (revertRun) return viewText(`timeline.mark.own.${database}`, { run: revertRun, written: count, names });
  if (kind === 'updates') {
    const fields = mark.fields?.length ? ` (${someOf(mark.fields, MOST_NAMES)})` : '';
    return viewText(`timeline.mark.updates.${database}`, { updated: count, names: names + fields });
  }
  const key = kind === 'deletes' ? (`timeline.mark.deletes.${database}` as const) : (`timeline.mark.${kind}` as const);
  return viewText(key, { deleted: count, names });
}

/** The description of a revert's writes already names its run. */
export function describeEventRun({ run, revertRun }: DataLossEvent): readonly Text[] {
  return run && !revertRun ? [viewText('timeline.mark.run', { runbook: run.runbookId, operator: run.operator })] : [];
}

/** Names the outcome that decides the verdict. */
function describeSample(event: JudgedEvent): readonly Text[] {
  if (!isBulkWriteEvent(event) || !isByClients(event)) return [];
  if (event.hasTtlIndex && mayBeTtlIndex(event)) return [viewText('timeline.sample.ttl')];
  if (event.database === 'mongo')
    return event.sample ? [viewText('timeline.sample.inserted', { found: event.sample.found.created })] : [];
  const size = sizeOfSample(event);
  if (size === 0) return [viewText(event.isBeingRead ? 'timeline.sample.reading' : 'timeline.sample.none')];
  const [{ found }, verdict] = [event.sample!, lossVerdictOf(event)];
  const harmless: readonly WriteOutcome[] = ['created', 'unchanged', 'refreshed', 'job'];
  const commonest = harmless.reduce((a, b) => (found[b] > found[a] ? b : a));
  const outcome = verdict === 'loss' ? 'lost' : verdict === 'unknown' ? 'unclear' : commonest;
  const named = [...new Set([outcome, 'lost'] as const)].filter((each) => found[each] > 0);
  return named.map((each) => viewText(`timeline.sample.${each}`, { found: found[each], size }));
}

/** What to know before the event is reverted or restored. */
export function describeEventNotes(
  event: JudgedEvent & Pick<TimelineMark, 'restoredBy' | 'otherConsoles'>,
): readonly Text[] {
  const { unsure, earlierMs, mayGoOn, revertedBy, undoneBy, restoredBy, otherConsoles = [] } = event;
  const elsewhere = otherConsoles.map(({ runId: run, operator, machine }) =>
    viewText(run === restoredBy ? 'timeline.mark.restored' : 'timeline.mark.elsewhere', { run, operator, machine }),
  );
  if (revertedBy) return [viewText('timeline.mark.reverted', { run: revertedBy }), ...elsewhere];
  if (restoredBy) return [...describeEventRun(event), ...elsewhere];
  return [
    ...describeEventRun(event),
    ...describeSample(event),
    ...(mayGoOn ? [viewText('ledger.mayGoOn')] : []),
    ...(unsure ? [viewText('timeline.mark.unsure', { groups: unsure })] : []),
    ...(earlierMs ? [viewText('timeline.mark.earlier', { at: formatExactUtcTime(earlierMs) })] : []),
    ...(undoneBy ? [viewText('timeline.mark.undone', { run: undoneBy })] : []),
    ...elsewhere,
  ];
}

/** A flush or a drop takes everything at once. A bulk change is often meant. */
export function healthOfDataLoss(events: readonly DataLossEvent[]): 'critical' | 'attention' {
  return events.every((event) => isBulkWriteEvent(event)) ? 'attention' : 'critical';
}
