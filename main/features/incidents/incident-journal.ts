// The journal of one incident: JSON lines that are only ever added. Every console of this machine may add to it, so nothing counts that was
// not read back from the file.

import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type {
  IncidentPerson,
  IncidentPhase,
  PostMortem,
  IncidentSeverity,
  IncidentTimelineEntry,
} from '../../../shared/model/alerting/incident.ts';
import type { Problem } from '../../../shared/model/health.ts';
import type { RunStatus } from '../../../shared/model/run.ts';
import type { Text } from '../../../shared/text.ts';
import { appendJsonLinesUnderLock, readJsonLines } from '../../kit/files/line-file.ts';
import { appError, errorPart } from '../../kit/app-error.ts';
import { ifMissing } from '../../kit/files/missing.ts';
import { hasNewerFormatVersion, newerVersionError } from '../../kit/files/stored-version.ts';
import type { AppError } from '../../../shared/errors.ts';
import { parseFailure } from '../../../shared/input/fault.ts';
import { damagedFileError } from '../../kit/settings/stored-file.ts';

/** What of an incident people may correct. */
export interface IncidentEdits {
  readonly title?: string;
  readonly severity?: IncidentSeverity;
  readonly impact?: string;
  readonly people?: readonly IncidentPerson[];
  readonly startedMs?: number;
  readonly postMortem?: Partial<PostMortem>;
}

/** What a line of the timeline is about: by it, nothing is written down twice. */
export type IncidentSubject =
  | { readonly kind: 'event'; readonly id: string }
  | {
      readonly kind: 'problem';
      readonly id: string;
      /** Null: it cleared. */
      readonly open: {
        readonly area: Problem['area'];
        readonly title: Text;
        readonly sinceMs: Problem['sinceMs'];
      } | null;
    }
  | { readonly kind: 'run'; readonly id: string; readonly status: RunStatus }
  | { readonly kind: 'audit'; readonly id: string }
  /** The console began to watch, or stopped writing down because there is too much. */
  | { readonly kind: 'watch'; readonly isFull: boolean };

export type IncidentEvent =
  | {
      readonly type: 'declared';
      readonly incidentId: string;
      readonly profileId: string;
      readonly profileName: string;
      readonly title: string;
      readonly severity: IncidentSeverity;
      readonly impact: string;
      readonly people: readonly IncidentPerson[];
      /** Absent in the journals of earlier releases. */
      readonly contacts?: readonly string[];
      readonly startedMs: number;
      readonly by: string;
    }
  | { readonly type: 'changed'; readonly changes: IncidentEdits; readonly by: string }
  | { readonly type: 'phase'; readonly to: IncidentPhase; readonly by: string }
  | { readonly type: 'task'; readonly task: string; readonly done: boolean; readonly by: string }
  | { readonly type: 'note'; readonly text: string; readonly by: string }
  | { readonly type: 'saw'; readonly subject: IncidentSubject; readonly entry: Omit<IncidentTimelineEntry, 'id'> }
  | { readonly type: 'closed'; readonly by: string }
  | { readonly type: 'reopened'; readonly reason: string; readonly by: string };

export type ObservedIncidentEvent = Extract<IncidentEvent, { readonly type: 'saw' }>;
export type IncidentEntry = IncidentEvent & {
  readonly atMs: number;
  /** Set where a line that its writer had seen has a later time. Journals are merged by it. */
  readonly orderMs?: number;
  /** Of the console whose journal has it. The merge adds it. */
  readonly machine?: string;
};

export interface IncidentJournalChunk {
  readonly entries: readonly IncidentEntry[];
  /** Where they end, in bytes: the next `from`. */
  readonly end: number;
  /** Set where a line cannot be read. `entries` are those before it. */
  readonly damage: AppError | null;
}

/** It stands in the first line. */
export const INCIDENT_JOURNAL_VERSION = 1;

const FILE = 'journal.jsonl';

export function incidentFolder(dataFolder: string, incidentId: string): string {
  return join(dataFolder, 'incidents', incidentId);
}

export function incidentJournalPath(dataFolder: string, incidentId: string): string {
  return join(incidentFolder(dataFolder, incidentId), FILE);
}

/** Resolves when they are on the disk. The journal of an incident that another console declared begins with any entry. */
export function appendIncidentEntries(
  dataFolder: string,
  incidentId: string,
  entries: readonly IncidentEntry[],
  isFirst: boolean,
): Promise<void> {
  const lines = entries.map((entry, index) =>
    isFirst && index === 0 ? { version: INCIDENT_JOURNAL_VERSION, ...entry } : entry,
  );
  return appendJsonLinesUnderLock(
    incidentJournalPath(dataFolder, incidentId),
    errorPart('thing.incident-journal'),
    lines,
  );
}

/** Throws `damaged` for the journal of a newer version. Such an incident is never listed, so nothing is added to it. */
export async function readIncidentEntries(
  dataFolder: string,
  incidentId: string,
  from: number,
): Promise<IncidentJournalChunk> {
  const path = incidentJournalPath(dataFolder, incidentId);
  const { lines, end, isDamaged } = await readJsonLines(path, from).catch(
    ifMissing({ lines: [], end: from, isDamaged: false }),
  );
  if (hasNewerFormatVersion(INCIDENT_JOURNAL_VERSION, lines[0])) throw newerVersionError(path);
  const first = from === 0 ? (lines[0] as Partial<IncidentEntry> | null | undefined) : undefined;
  if (first !== undefined && first?.type !== 'declared' && !Object.hasOwn(Object(first) as object, 'version'))
    throw appError('damaged', 'incidents.journal-incident-does-not-begin');
  return {
    entries: lines as IncidentEntry[],
    end,
    damage: isDamaged ? damagedFileError(path, parseFailure('damaged-line').fault) : null,
  };
}

/** Ids on disk with the length of their journals, newest first: ids begin with their time. */
export async function listIncidents(
  dataFolder: string,
): Promise<readonly { readonly id: string; readonly bytes: number }[]> {
  const ids = await readdir(join(dataFolder, 'incidents')).catch(ifMissing([]));
  const found = await Promise.all(
    ids.map(async (id) => ({
      id,
      bytes: await stat(incidentJournalPath(dataFolder, id)).then(({ size }) => size, ifMissing(0)),
    })),
  );
  return found.filter(({ bytes }) => bytes > 0).sort((a, b) => (a.id < b.id ? 1 : -1));
}
