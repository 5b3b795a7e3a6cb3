// Makes one record of the journals that several consoles keep of an incident. It is pure, and every console that has the same lines
// gets the same timeline and state.

import type { IncidentTimelineEntry } from '../../../shared/model/alerting/incident.ts';
import type { IncidentEntry } from './incident-journal.ts';
import { applyIncidentEntry, initialIncidentRecord, rememberSubject, type IncidentRecord } from './incident-record.ts';
import { createRepeatFinder } from './repeats.ts';
import type { SharedJournal } from './shared-journals.ts';

export interface MergedIncident {
  /** Its state is that of all consoles. It remembers only what this console has observed, or two that see different things would keep correcting each other. */
  readonly record: IncidentRecord;
  /** A new line must not be ordered before this time, if it is to follow all that its writer has seen. */
  readonly nextOrderMs: number;
}

type Journal = Omit<SharedJournal, 'faults'>;
type Line = SharedJournal['lines'][number] & { readonly journal: Journal; readonly orderMs: number };

/** Null while no console's declaration is known. `machine` is this one's name. */
export function mergeIncidentJournals(
  entries: readonly IncidentEntry[],
  machine: string,
  shared: readonly SharedJournal[],
): MergedIncident | null {
  const lines = entries.map((entry) => ({ entry, text: shared.length > 0 ? JSON.stringify(entry) : '' }));
  const own = { profileId: entries[0]?.type === 'declared' ? entries[0].profileId : '', machine, lines };
  const all = inOrder([own, ...shared]);
  const declarations = all.filter(({ entry }) => entry.type === 'declared');
  const declaration = declarations.find(({ journal }) => journal === own) ?? declarations[0];
  if (declaration === undefined) return null;
  const { profileId } = declaration.journal;
  // The store of one connection has no say in the incidents of another.
  const rest = all.filter(
    (line) => line !== declaration && (line.journal === own || line.journal.profileId === profileId),
  );
  const isShared = [declaration, ...rest].some(({ journal }) => journal !== own);
  const placed = ({ entry, journal, orderMs }: Line): IncidentEntry => ({
    ...entry,
    ...(orderMs > entry.atMs && { orderMs }),
    ...(isShared && { machine: journal.machine }),
  });

  let record = initialIncidentRecord({ ...placed(declaration), profileId } as IncidentEntry);
  // An entry copies the tables that it is applied to, so these two are collected outside of the record.
  const timeline: Record<string, IncidentTimelineEntry> = { ...record.state.timeline };
  const seen = new Set<string>();
  const isRepeat = createRepeatFinder();
  const delayed: Line[] = [];
  for (const line of rest) {
    const { entry, journal } = line;
    const before: IncidentRecord = { ...record, seen: new Set(), state: { ...record.state, timeline: {} } };
    const isShown = entry.type !== 'saw' || !isShared || !isRepeat(entry, journal);
    const { state, count } = isShown ? applyIncidentEntry(before, afterDelayed(placed(line), delayed)) : before;
    if (line.orderMs > entry.atMs) delayed.push(line);
    record = {
      ...(entry.type === 'saw' && journal === own ? rememberSubject(before, entry.subject) : before),
      state,
      count,
    };
    Object.assign(timeline, state.timeline);
    for (const id of record.seen) seen.add(id);
  }
  const nextOrderMs = [declaration, ...rest].reduce(
    (latest, { journal, orderMs }) => Math.max(latest, journal === own ? orderMs : orderMs + 1),
    0,
  );
  return { record: { ...record, seen, state: { ...record.state, timeline } }, nextOrderMs };
}

/** An observation has the time at which it happened. It still follows the earlier lines of a slow clock, which were moved forward. */
function afterDelayed(saw: IncidentEntry, delayed: readonly Line[]): IncidentEntry {
  if (saw.type !== 'saw') return saw;
  const { atMs } = saw.entry;
  const orderMs = delayed.findLast(({ entry }) => entry.atMs <= atMs)?.orderMs ?? 0;
  return orderMs > atMs ? { ...saw, entry: { ...saw.entry, orderMs } } : saw;
}

/** By time, which never goes back within a journal. A line that an earlier journal has too is the same line under another key. */
function inOrder(journals: readonly Journal[]): Line[] {
  const taken = new Set<string>();
  const queues = journals.map((journal) => {
    const fresh = journal.lines.filter(({ text }) => !taken.has(text));
    for (const { text } of fresh) taken.add(text);
    let orderMs = 0;
    return fresh
      .map((line) => {
        orderMs = Math.max(orderMs, line.entry.orderMs ?? 0, line.entry.atMs);
        return { ...line, journal, orderMs };
      })
      .reverse();
  });
  const merged: Line[] = [];
  for (;;) {
    const [first] = queues.filter((queue) => queue.length > 0).sort((a, b) => compare(a.at(-1)!, b.at(-1)!));
    if (first === undefined) return merged;
    merged.push(first.pop()!);
  }
}

/** The text decides a tie, because it is the same on every console. */
function compare(a: Line, b: Line): number {
  return a.orderMs - b.orderMs || (a.text < b.text ? -1 : 1);
}
