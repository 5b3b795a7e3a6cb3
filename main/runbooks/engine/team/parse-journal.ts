// Checks the journal of another console, which anybody who can write to the store may have made. The list of runs and the Overview read
// every run, so one malformed entry must not reach them.

import { z } from 'zod';
import { parsedOr } from '../../../../shared/errors/discard.ts';
import { SLOT_COUNT } from '../../../../shared/slots.ts';
import { hasNewerFormatVersion } from '../../../kit/files/stored-version.ts';
import type { SharedLog } from '../../../team/team-history.ts';
import { JOURNAL_VERSION, type JournalEntry, type WrittenJournal } from '../records/journal.ts';

const Words = z.string();
const Value = z.union([Words, z.number(), z.object({ en: Words, ar: Words })]);
const Text = z.object({ key: Words, values: z.record(Words, Value).optional() });
const Id = Words.nullable();
const Failure = z.object({ code: Words, message: Words, text: Text.optional(), hintText: Text.optional() }).nullable();
const Slot = z.int().min(0).lt(SLOT_COUNT);
const Ranges = z.array(z.object({ from: Slot, to: Slot }));
const Restored = z.object({ mongo: z.array(Words), redis: z.array(Words) }).optional();
const Person = { operator: Words, reason: Words };

const FIELDS: Readonly<Record<string, z.ZodType>> = {
  plan: z.object({
    ...Person,
    runId: Words,
    plan: z.object({
      runbookId: Words,
      title: Text,
      hash: Words,
      effect: z.enum(['read', 'write', 'destroy']),
      parameters: z.record(Words, Words),
      changes: z.array(
        z.object({
          where: Words,
          removes: Words.optional(),
          slots: z.object({ now: Ranges, after: Ranges }).optional(),
        }),
      ),
      steps: z.array(z.object({ id: Words, title: Text })),
    }),
    dryRun: z.boolean(),
    approvedBy: Id,
    parentRunId: Id,
    incidentId: Id,
    scheduleId: Id,
  }),
  resumed: z.object(Person),
  stopped: z.object({ by: Words, reason: Words }),
  handover: z.object({ to: Words, text: Words, by: Words }),
  note: z.object({ text: Words, by: Words }),
  left: z.object({ error: Failure.optional() }),
  end: z.object({
    status: z.enum(['done', 'incomplete', 'blocked', 'failed', 'cancelled', 'stopped']),
    error: Failure,
    conclusion: z.object({ restored: Restored, unrestored: Restored }).optional(),
  }),
};
const Entry = z.object({
  type: Words,
  atMs: z.number().min(0).max(8e15),
  position: z.tuple([z.int().min(0), z.int().min(0)]).optional(),
});

/** The entries up to the first that is missing or invalid. */
export function parseSharedJournal({ lines, gapAt }: SharedLog): WrittenJournal {
  const entries: JournalEntry[] = [];
  for (const line of lines.slice(0, gapAt ?? undefined)) {
    const json = parsedOr(null, (): unknown => JSON.parse(line));
    const { data } = Entry.safeParse(json);
    if (!data || hasNewerFormatVersion(JOURNAL_VERSION, json)) break;
    if (Object.hasOwn(FIELDS, data.type) && !FIELDS[data.type]!.safeParse(json).success) break;
    entries.push(json as JournalEntry);
  }
  return { entries, isDamaged: entries.length < lines.length || gapAt !== null };
}
