// Chooses the recent events that the notice names and offers to revert together.

import type { DataLossEvent } from '../model/timeline.ts';
import { isBulkWriteEvent } from './marks.ts';

const TOGETHER_MS = 60_000;

/** The last flush or drop and the last bulk change of each database. `recent` and the result are newest first. */
export function eventsOfLastAccident<Event extends DataLossEvent>(recent: readonly Event[]): readonly Event[] {
  const latest = recent.filter(
    (mark) =>
      mark ===
      recent.find((each) => each.database === mark.database && isBulkWriteEvent(each) === isBulkWriteEvent(mark)),
  );
  const loss = latest.find((mark) => !isBulkWriteEvent(mark)) ?? latest[0];
  const chosen = latest.filter(
    (mark) => !isBulkWriteEvent(mark) || Math.max(loss!.atMs - mark.toMs, mark.atMs - loss!.atMs) <= TOGETHER_MS,
  );
  // A statement that stalls on a busy server leaves several marks. Reverting only the last would leave some of its writes.
  for (const mark of recent)
    if (!chosen.includes(mark) && chosen.some((later) => isEarlierPart(mark, later))) chosen.push(mark);
  return recent.filter((mark) => chosen.includes(mark));
}

function isEarlierPart(mark: DataLossEvent, later: DataLossEvent): boolean {
  const isSameWrite = mark.group !== undefined && mark.group === later.group && mark.database === later.database;
  return isSameWrite && later.atMs - mark.toMs <= TOGETHER_MS;
}

/** This covers the pause between two statements of a script, and the board's next reading of the store. */
const QUIET_MS = 8000;

/**
 * The events of one accident reach the store in different slices, so an early offer would cover only some. This is true once every
 * database is saved well past the newest event. A backup that has stalled holds the offer back for a minute at most.
 */
export function isAccidentSaved(ageMs: number, rposMs: readonly (number | null)[]): boolean {
  return Math.abs(ageMs) >= Math.min(TOGETHER_MS, QUIET_MS + Math.max(0, ...rposMs.map((rpoMs) => rpoMs ?? 0)));
}
