// Joins what several consoles have written about one run into one journal. Each console that takes the run begins a new turn, and turns are
// numbered, so every console gets the same order without comparing clocks. Pure.

import { z } from 'zod';
import { parsedOr } from '../../../../shared/errors/discard.ts';
import type { TeamConsole } from '../../../../shared/model/team.ts';
import { hasNewerFormatVersion } from '../../../kit/files/stored-version.ts';
import { WITHHELD, type SharedLog } from '../../../team/team-history.ts';
import { JOURNAL_VERSION, type JournalEntry, type JournalPosition, type WrittenJournal } from '../records/journal.ts';

export interface MergedJournal extends WrittenJournal {
  /** The console of the last turn. Undefined if that is this one. */
  readonly holder: TeamConsole | undefined;
  /** The other consoles that had a turn. */
  readonly takenFrom: readonly TeamConsole[];
  /** This console's id for the connection, if the run began elsewhere. */
  readonly profileId: string | undefined;
  readonly lacksHashes: boolean;
}

/** What one console wrote in a row. */
interface Stretch {
  readonly position: JournalPosition;
  readonly log: SharedLog | undefined;
  readonly entries: JournalEntry[];
  isCut: boolean;
}

const Text = z.looseObject({ key: z.string() });
const Id = z.string().nullable();
const Failure = z.looseObject({ code: z.string(), message: z.string() }).nullable();
const Person = { operator: z.string(), reason: z.string() };
/** The fields that reach the list of runs, where one bad entry would hide all the others. */
const FIELDS: Readonly<Record<string, z.ZodType>> = {
  plan: z.object({
    ...Person,
    plan: z.object({
      runbookId: z.string(),
      title: Text,
      hash: z.string(),
      parameters: z.record(z.string(), z.string()),
      changes: z.array(z.object({ where: z.string() })),
      steps: z.array(z.object({ id: z.string(), title: Text })),
    }),
    dryRun: z.boolean(),
    approvedBy: Id,
    parentRunId: Id,
    incidentId: Id,
    scheduleId: Id,
  }),
  resumed: z.object(Person),
  handover: z.object({ to: z.string(), text: z.string(), by: z.string() }),
  note: z.object({ text: z.string(), by: z.string() }),
  left: z.object({ error: Failure.optional() }),
  end: z.object({
    status: z.enum(['done', 'incomplete', 'blocked', 'failed', 'cancelled', 'stopped']),
    error: Failure,
  }),
};
const Entry = z.object({
  type: z.string(),
  atMs: z.number().min(0).max(8e15),
  position: z.tuple([z.int().min(0), z.int().min(0)]).optional(),
});

const isRemark = ({ position }: Stretch): boolean => position[1] > 0;

/** Null while no console's plan for the run is known. */
export function mergeJournals(own: WrittenJournal, logs: readonly SharedLog[]): MergedJournal | null {
  // A console with a new key sends its journals again, so the same stretch may come twice.
  const all = [...stretchesOf(own, undefined), ...logs.flatMap((log) => stretchesOf(parseLog(log), log))];
  const doubt = ({ log }: Stretch): number => Number(log?.console.isTrusted === false);
  const keyOf = ({ position, entries }: Stretch): string => `${position} ${entries[0]!.type} ${entries[0]!.atMs}`;
  const stretches = [...Map.groupBy(all, keyOf).values()]
    .map((same) => same.toSorted((a, b) => doubt(a) - doubt(b) || b.entries.length - a.entries.length)[0]!)
    .sort((a, b) => a.position[0] - b.position[0] || a.position[1] - b.position[1] || (keyOf(a) < keyOf(b) ? -1 : 1));
  const isStart = ({ entries }: Stretch): boolean => entries[0]!.type === 'plan';
  const [start] = stretches.filter(isStart).sort((a, b) => doubt(a) - doubt(b));
  if (start === undefined) return null;
  const used = [start, ...stretches.filter((each) => !isStart(each) && each.position.some(Boolean))];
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
    profileId: start.log?.profileId,
    lacksHashes: turns.some(({ log }) => log?.lines.some((line) => line.includes(WITHHELD))),
  };
}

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

/** The entries up to the first that is missing or invalid. */
function parseLog({ lines, gapAt }: SharedLog): WrittenJournal {
  const entries: JournalEntry[] = [];
  for (const line of lines.slice(0, gapAt ?? undefined)) {
    const json = parsedOr(null, (): unknown => JSON.parse(line));
    const { data } = Entry.safeParse(json);
    if (!data || hasNewerFormatVersion(JOURNAL_VERSION, json)) break;
    if (Object.hasOwn(FIELDS, data.type) && !FIELDS[data.type]!.safeParse(json).success) break;
    entries.push(json as JournalEntry);
  }
  return { entries, isDamaged: entries.length < lines.length };
}
