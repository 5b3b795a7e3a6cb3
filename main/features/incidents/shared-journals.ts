// What other consoles have added to an incident. Anybody who can write to a store can make such a line, so each is parsed, and one
// that does not pass is named and skipped.

import { z } from 'zod';
import type { ErrorData } from '../../../shared/errors.ts';
import { parsedOr } from '../../../shared/errors/discard.ts';
import {
  INCIDENT_PHASES,
  INCIDENT_SEVERITIES,
  INCIDENT_TIMELINE_KINDS,
} from '../../../shared/model/alerting/incident.ts';
import { someOf } from '../../../shared/text.ts';
import { personAndMachine } from '../../../shared/model/audit.ts';
import { appError } from '../../kit/app-error.ts';
import { textHasNewerFormatVersion } from '../../kit/files/stored-version.ts';
import type { SharedLog } from '../../team/team-history.ts';
import { INCIDENT_JOURNAL_VERSION, type IncidentEntry } from './incident-journal.ts';

export interface SharedJournal {
  /** This console's id for the connection. */
  readonly profileId: string;
  readonly machine: string;
  readonly lines: readonly { readonly text: string; readonly entry: IncidentEntry }[];
  readonly faults: readonly ErrorData[];
}

/** The id becomes the name of a folder as soon as this console adds a line. */
const INCIDENT_ID = /^\d{4}-\d\d-\d\dT\d\d-\d\d-\d\dZ-[a-z0-9]{4}$/;

/** Any later time has no four-digit year, and cannot be shown. */
const LATEST_MS = Date.UTC(9999, 0);
const Moment = z.number().min(0).max(LATEST_MS);
const Words = z.string().max(20_000);
const Figure = z.number().min(-8.64e15).max(8.64e15);
const Text = z.object({
  key: Words,
  values: z.record(z.string(), z.union([Words, Figure, z.object({ en: Words, ar: Words })])).optional(),
});
const Severity = z.enum(INCIDENT_SEVERITIES);
const People = z.array(z.object({ role: Words, name: Words })).max(50);
const Actions = z.array(z.object({ what: Words, owner: Words, due: Words })).max(200);
const Facts = z.object({ title: Words, severity: Severity, impact: Words, people: People, startedMs: Moment });
const PostMortem = z.object({ summary: Words, wentWell: Words, wentBadly: Words, rootCause: Words, actions: Actions });

const Subject = z.discriminatedUnion('kind', [
  z.object({ kind: z.enum(['event', 'audit']), id: Words }),
  z.object({ kind: z.literal('run'), id: Words, status: Words }),
  z.object({ kind: z.literal('problem'), id: Words, open: z.object({}).nullable() }),
  z.object({ kind: z.literal('watch'), isFull: z.boolean() }),
]);

const Seen = z.object({
  atMs: Moment,
  kind: z.enum(INCIDENT_TIMELINE_KINDS),
  health: z.enum(['healthy', 'attention', 'critical', 'unknown']),
  title: Text,
  detail: Words.nullable(),
  detailText: Text.nullable(),
  by: Words.nullable(),
  machine: Words.optional(),
  runId: Words.nullable(),
});

const Written = z.object({
  atMs: Moment,
  orderMs: z
    .number()
    .min(0)
    .max(2 * LATEST_MS)
    .optional(),
});
const ByPerson = Written.extend({ by: Words });

const Entry = z.discriminatedUnion('type', [
  ByPerson.extend({
    type: z.literal('declared'),
    ...Facts.shape,
    incidentId: Words,
    profileId: Words,
    profileName: Words,
    contacts: z.array(Words).max(200).optional(),
  }),
  ByPerson.extend({
    type: z.literal('changed'),
    changes: Facts.extend({ postMortem: PostMortem.partial() }).partial(),
  }),
  ByPerson.extend({ type: z.literal('phase'), to: z.enum(INCIDENT_PHASES) }),
  ByPerson.extend({ type: z.literal('task'), task: Words, done: z.boolean() }),
  ByPerson.extend({ type: z.literal('note'), text: Words }),
  ByPerson.extend({ type: z.literal('closed') }),
  ByPerson.extend({ type: z.literal('reopened'), reason: Words }),
  Written.extend({ type: z.literal('saw'), subject: Subject, entry: Seen }),
]);

/** `profileName` is this console's name for the connection, and replaces the other's. */
export function parseSharedJournal(
  { name: id, profileId, console, lines, gapAt }: SharedLog,
  profileName?: string,
): SharedJournal {
  const about = { id: id.slice(0, 100), who: personAndMachine(console.operator, console.machine) };
  const journal = { profileId, machine: console.machine };
  if (textHasNewerFormatVersion(INCIDENT_JOURNAL_VERSION, lines[0] ?? ''))
    return { ...journal, lines: [], faults: [appError('damaged', 'incidents.shared-newer', about).toData()] };
  const entries = lines.map((line) => (INCIDENT_ID.test(id) ? parseLine(line, id, profileName) : null));
  const bad = entries.flatMap((entry, index) => (entry === null ? [index + 1] : []));
  return {
    ...journal,
    lines: entries.flatMap((entry, index) => (entry === null ? [] : [{ text: lines[index]!, entry }])),
    faults: [
      ...(bad.length > 0 ? [appError('damaged', 'incidents.shared-lines', { ...about, lines: someOf(bad, 5) })] : []),
      ...(gapAt === null ? [] : [appError('damaged', 'incidents.shared-gap', about)]),
    ].map((error) => error.toData()),
  };
}

/** A subject keeps only what tells it from others, because a console remembers only its own observations. */
function parseLine(line: string, incidentId: string, profileName: string | undefined): IncidentEntry | null {
  const entry = parsedOr(undefined, () => Entry.safeParse(JSON.parse(line)).data);
  if (entry === undefined || (entry.type === 'declared' && entry.incidentId !== incidentId)) return null;
  return (entry.type === 'declared' && profileName ? { ...entry, profileName } : entry) as IncidentEntry;
}
