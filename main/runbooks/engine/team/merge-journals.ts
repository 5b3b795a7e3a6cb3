// Joins what several consoles have written about one run into one journal. Each console that takes the run begins a new turn, and turns are
// numbered, so every console gets the same order without comparing clocks. Pure.

import type { TeamConsole } from '../../../../shared/model/team.ts';
import { WITHHELD, type SharedLog } from '../../../team/team-history.ts';
import type { JournalEntry, JournalPosition, WrittenJournal } from '../records/journal.ts';
import { parseSharedJournal } from './parse-journal.ts';

export interface MergedJournal extends WrittenJournal {
  /** The console of the last turn. Undefined if that is this one. */
  readonly holder: TeamConsole | undefined;
  /** The other consoles that had a turn. */
  readonly takenFrom: readonly TeamConsole[];
  /** The log that has the plan, if the run began elsewhere. */
  readonly origin: SharedLog | undefined;
  readonly lacksHashes: boolean;
}

/** What one console wrote in a row. */
interface Stretch {
  readonly position: JournalPosition;
  readonly log: SharedLog | undefined;
  readonly entries: JournalEntry[];
  isCut: boolean;
}

const isRemark = ({ position }: Stretch): boolean => position[1] > 0;

/** Null while no console's plan for the run is known. */
export function mergeJournals(own: WrittenJournal, logs: readonly SharedLog[]): MergedJournal | null {
  // A console with a new key sends its journals again, so the same stretch may come twice.
  const all = [...stretchesOf(own, undefined), ...logs.flatMap((log) => stretchesOf(parseSharedJournal(log), log))];
  const doubt = ({ log }: Stretch): number => Number(log?.console.isTrusted === false);
  const keyOf = ({ position, entries }: Stretch): string => `${position} ${entries[0]!.type} ${entries[0]!.atMs}`;
  const stretches = [...Map.groupBy(all, keyOf).values()]
    .map((same) => same.toSorted((a, b) => doubt(a) - doubt(b) || b.entries.length - a.entries.length)[0]!)
    .sort((a, b) => a.position[0] - b.position[0] || a.position[1] - b.position[1] || (keyOf(a) < keyOf(b) ? -1 : 1));
  const isStart = ({ entries }: Stretch): boolean => entries[0]!.type === 'plan';
  const [start] = stretches.filter(isStart).sort((a, b) => doubt(a) - doubt(b));
  if (start === undefined) return null;
  const used = withCompletionLast([
    start,
    ...stretches.filter((each) => !isStart(each) && each.position.some(Boolean)),
  ]);
  const turns = used.filter((each) => !isRemark(each));
  const others = new Map(turns.flatMap(({ log }) => (log ? [[log.console.id, log.console]] : [])));
  return {
    // A console that does not have the run can only remark on it.
    entries: used.flatMap((each) =>
      each.log && isRemark(each)
        ? each.entries.filter(({ type }) => type === 'note' || type === 'handover')
        : each.entries,
    ),
    isDamaged: turns.some(({ isCut }) => isCut),
    holder: turns.at(-1)!.log?.console,
    takenFrom: [...others.values()],
    origin: start.log,
    lacksHashes: turns.some(({ log }) => log?.lines.some((line) => line.includes(WITHHELD))),
  };
}

/** A console that could not read the history may have undone or stopped a run that another had completed. Its result stands. */
function withCompletionLast(stretches: readonly Stretch[]): readonly Stretch[] {
  const turns = stretches.filter((each) => !isRemark(each));
  const completed = turns.findLast(({ entries }) => entries.some(isCompletion));
  if (completed === undefined || completed === turns.at(-1)) return stretches;
  if (completed === turns[0]) return [...stretches, { ...completed, entries: completed.entries.filter(isCompletion) }];
  return [...stretches.filter((each) => each !== completed), completed];
}

const isCompletion = (entry: JournalEntry): boolean =>
  entry.type === 'end' && (entry.status === 'done' || entry.status === 'incomplete');

function stretchesOf({ entries, isDamaged }: WrittenJournal, log: SharedLog | undefined): readonly Stretch[] {
  const stretches: Stretch[] = [];
  for (const entry of entries) {
    if (entry.position || stretches.length === 0)
      stretches.push({ position: entry.position ?? [0, 0], log, entries: [], isCut: false });
    stretches.at(-1)!.entries.push(entry);
  }
  if (isDamaged && stretches.length > 0) stretches.at(-1)!.isCut = true;
  return stretches;
}
