// The journal of one run: a file with one JSON line per event. A line is on disk before the run goes on, and is never changed,
// because a later process knows a run from its journal alone. A torn last line (power cut) is dropped.

import { existsSync, statSync } from 'node:fs';
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { ErrorData } from '../../../../shared/errors.ts';
import { discard, discardAs } from '../../../../shared/errors/discard.ts';
import type { AuditEvent, AuditChainHead, AuditSide } from '../../../../shared/model/audit.ts';
import type {
  RunMeasure,
  RunOutage,
  Plan,
  PlannedChange,
  WriteProbeSample,
  RunbookInfo,
  RunStatus,
  RunSummary,
  RunConclusion,
} from '../../../../shared/model/run.ts';
import type { FailedRunAftermath } from '../../../../shared/model/runs/aftermath.ts';
import type { Text, Wording } from '../../../../shared/text.ts';
import type { AuditLog } from '../../../kit/audit/audit-log.ts';
import { openJsonLinesFile, readJsonLinesSync } from '../../../kit/files/line-file.ts';
import { ifMissing } from '../../../kit/files/missing.ts';
import type { ProcessIdentity } from '../../../kit/process/process-identity.ts';
import type { SharedRuns } from '../../../team/team-history.ts';
import type { LeaseView } from '../../lease/lease.ts';
import { errorPart } from '../../../kit/app-error.ts';
import { fsyncFolder } from '../../../kit/platform/files.ts';
import { hasNewerFormatVersion, newerVersionError } from '../../../kit/files/stored-version.ts';
import type { StepFacts, StepVerdict } from '../../../../shared/model/run.ts';
import type { UndoPart } from '../../../../shared/model/runs/undo.ts';

/** What the servers say of an act: did it happen? */
export type StepCompletionVerdict = 'done' | 'not-done' | 'unknown';

export type JournalEvent =
  | {
      readonly type: 'plan';
      /** Of the whole journal. */
      readonly version?: number;
      /** The version of Marsad that began the run. Releases up to 0.5.0 did not write it. */
      readonly release?: string;
      readonly runId: string;
      readonly plan: Plan;
      /** Of the runbook. Absent in journals of the first two releases. */
      readonly origin?: RunbookInfo['origin'];
      readonly data: unknown;
      readonly operator: string;
      readonly reason: string;
      /** What the operator typed to confirm the start. Empty if nothing was asked. */
      readonly confirmation: string;
      readonly process: ProcessIdentity;
      readonly dryRun: boolean;
      readonly approvedBy: string | null;
      /** The signed approval, which a console that takes the run over checks by its own rules. */
      readonly approval?: string;
      readonly parentRunId: string | null;
      readonly incidentId: string | null;
      readonly scheduleId: string | null;
      /** The newest line of the audit log at that moment. So journals can prove that the log was not cut. */
      readonly auditHead: AuditChainHead | null;
    }
  /** Another process goes on with the run. With `undo` it only cleans up. */
  | {
      readonly type: 'resumed';
      readonly operator: string;
      readonly reason: string;
      readonly process: ProcessIdentity;
      readonly undo: boolean;
    }
  /** The leases that the run holds from here on. */
  | {
      readonly type: 'leases';
      readonly leases: readonly Pick<LeaseView, 'area' | 'scope' | 'fence'>[];
      /** What an operator should know about how the leases were taken. Older journals say it in English only. */
      readonly remarks: readonly (string | Wording)[];
      /** The reason why the lease of a silent owner was taken. */
      readonly takeOver: string | null;
    }
  | { readonly type: 'begin'; readonly step: string }
  /** Written before the second try of an act, and before every later one. */
  | { readonly type: 'attempt'; readonly step: string; readonly attempt: number }
  /** Written before an act. From here on the act may have happened. */
  | { readonly type: 'intent'; readonly step: string }
  /** The act has returned. */
  | { readonly type: 'act'; readonly step: string }
  | { readonly type: 'observed'; readonly step: string; readonly verdict: StepCompletionVerdict }
  | {
      readonly type: 'result';
      readonly step: string;
      readonly status: 'done' | 'failed' | 'skipped' | 'not-done' | 'unknown';
      readonly reading: Text | null;
      /** Of a step that is done. Releases up to 0.3.0 wrote neither. */
      readonly verdict?: StepVerdict;
      readonly facts?: StepFacts;
      /** Only in a dry run. */
      readonly foreseen?: readonly PlannedChange[];
    }
  /** A manual step has begun. The run goes on when somebody answers it. */
  | { readonly type: 'waiting'; readonly step: string }
  | {
      readonly type: 'answer';
      readonly step: string;
      readonly value: string;
      readonly note: string;
      readonly by: string;
    }
  | { readonly type: 'paused'; readonly by: string }
  | { readonly type: 'continued'; readonly by: string }
  | { readonly type: 'note'; readonly step: string | null; readonly text: string; readonly by: string }
  /** `to` is the operator from here on. */
  | { readonly type: 'handover'; readonly to: string; readonly text: string; readonly by: string }
  /** The console was closed while the run waited for people, or it lost the lease or the servers (`error`). */
  | { readonly type: 'left'; readonly error?: ErrorData | null }
  /** An operator leaves an interrupted run as it is. `stays` names the acts that happened or may have happened. */
  | { readonly type: 'stopped'; readonly by: string; readonly reason: string; readonly stays: readonly string[] }
  /** The clean-up begins. From here on the run cannot be resumed. */
  | { readonly type: 'cleaning' }
  | { readonly type: 'cleaned'; readonly step: string; readonly error: ErrorData | null }
  | { readonly type: 'record'; readonly name: string; readonly data: unknown }
  /** An undo log is named before its first page is written, and an inverse run after its act. */
  | { readonly type: 'undo'; readonly part: UndoPart }
  /** The outage that the run waits out. Null once it is over. */
  | { readonly type: 'outage'; readonly outage: RunOutage | null }
  | { readonly type: 'output'; readonly name: string; readonly value: string }
  | { readonly type: 'missing'; readonly name: string; readonly what: Text }
  | {
      readonly type: 'evidence';
      readonly measures: Readonly<Record<string, RunMeasure>>;
      readonly probe: Readonly<Record<string, WriteProbeSample>>;
    }
  | {
      readonly type: 'end';
      readonly status: RunStatus;
      readonly error: ErrorData | null;
      readonly aftermath?: FailedRunAftermath;
      readonly conclusion?: RunConclusion;
      readonly auditHead: AuditChainHead | null;
    };

/**
 * Where an entry, and those after it, belong among the entries of other consoles: the number of the turn, and 0 for the entry that begins it,
 * or else the number of a remark on a run that this console is not executing.
 */
export type JournalPosition = readonly [turn: number, remark: number];

export type JournalEntry = JournalEvent & { readonly atMs: number; readonly position?: JournalPosition };

export interface WrittenJournal {
  readonly entries: readonly JournalEntry[];
  readonly isDamaged: boolean;
}

/** Adds an event to the journal of a running run, and shows it. Resolves when it is on disk. */
export type WriteJournal = (event: JournalEvent) => Promise<void>;

export interface Journal {
  /** Resolves when the line is on disk. Lines keep the order of the calls. */
  append(entry: JournalEntry): Promise<void>;
  close(): Promise<void>;
}

type OnJournal = (entry: JournalEntry, phase: 'before' | 'after') => void | Promise<void>;

export const JOURNAL_VERSION = 1;

const FILE = 'journal.jsonl';
/**
 * An empty file beside the journal, which a full disk still takes. It stands for a `cleaning` entry that could not be written. Without it the
 * next console would go on behind acts that are undone.
 */
const CLEANING_MARK = 'cleaning';
/** An empty file beside a journal that cannot be read: an operator has seen it. */
const DISMISSED_MARK = 'dismissed';

export function runsFolder(dataFolder: string): string {
  return join(dataFolder, 'runs');
}

export function journalFile(dataFolder: string, runId: string): string {
  return join(runsFolder(dataFolder), runId, FILE);
}

/** Changes whenever the file or folder does. 0 if it cannot be seen. */
export function changeStampOf(path: string): number {
  try {
    const found = statSync(path, { throwIfNoEntry: false });
    return found ? found.size + found.nlink + Math.floor(found.ctimeMs) : 0;
  } catch (error) {
    discard('unknown', error);
    return 0;
  }
}

/** Creates the journal, or opens it to go on. Cuts off a torn last line. Calls `onJournal` around every entry, one by one. */
export async function openJournal(dataFolder: string, runId: string, onJournal?: OnJournal): Promise<Journal> {
  const path = journalFile(dataFolder, runId);
  const file = await openJsonLinesFile(path, errorPart('thing.run-journal'));
  const journal: Journal = onJournal ? watched(file, onJournal) : file;
  return {
    close: () => journal.close(),
    append: (entry) =>
      journal.append(entry).catch(async (error: unknown) => {
        if (entry.type === 'cleaning') await writeFile(join(dirname(path), CLEANING_MARK), '', { mode: 0o600 });
        throw error;
      }),
  };
}

function watched(file: Journal, onJournal: OnJournal): Journal {
  let last = Promise.resolve();
  return {
    ...file,
    append(entry) {
      const written = last.then(async () => {
        await onJournal(entry, 'before');
        await file.append(entry);
        await onJournal(entry, 'after');
      });
      last = written.catch(discardAs('reported'));
      return written;
    },
  };
}

/** Adds entries to the journal of a run that no console is running. */
export async function addToJournal(
  {
    dataFolder,
    onJournal,
    team,
  }: { readonly dataFolder: string; readonly onJournal?: OnJournal; readonly team?: SharedRuns },
  { id: runId, profileId }: RunSummary,
  entries: readonly JournalEntry[],
): Promise<void> {
  const journal = await openJournal(dataFolder, runId, onJournal);
  try {
    for (const entry of entries) await journal.append(entry);
  } finally {
    await journal.close();
  }
  team?.noteGrowth(profileId, runId);
}

/** Reads the entries up to the first damaged line. A torn last line is no damage, because the run did not go on after it. */
export function readJournal(dataFolder: string, runId: string): WrittenJournal {
  const path = journalFile(dataFolder, runId);
  const { lines, isDamaged } = readJsonLinesSync(path);
  if (hasNewerFormatVersion(JOURNAL_VERSION, lines[0])) throw newerVersionError(path);
  const end = lines.findIndex((line) => typeof (line as Partial<JournalEntry> | null)?.type !== 'string');
  const entries = (end < 0 ? lines : lines.slice(0, end)) as JournalEntry[];
  const last = entries.at(-1);
  if (last !== undefined && last.type !== 'end' && existsSync(join(dirname(path), CLEANING_MARK)))
    entries.push({ type: 'cleaning', atMs: last.atMs });
  return { entries, isDamaged: isDamaged || end >= 0 };
}

/** Takes a run whose journal cannot be read off the list. The journal itself is not touched. */
export async function dismissJournal(dataFolder: string, runId: string): Promise<void> {
  const folder = dirname(journalFile(dataFolder, runId));
  await mkdir(folder, { recursive: true, mode: 0o700 }); // the run may be another console's
  await writeFile(join(folder, DISMISSED_MARK), '', { mode: 0o600 });
  await fsyncFolder(folder);
}

export function isJournalDismissed(dataFolder: string, runId: string): boolean {
  return existsSync(join(dirname(journalFile(dataFolder, runId)), DISMISSED_MARK));
}

/** The ids of all runs on disk and of `others`, newest first. An id begins with the time of the start. */
export async function listRunIds(dataFolder: string, others: Iterable<string> = []): Promise<string[]> {
  const names = await readdir(runsFolder(dataFolder)).catch(ifMissing([]));
  return [...new Set([...names, ...others])].sort().reverse();
}

export type AuditDetails = Partial<Pick<AuditEvent, 'who' | 'why' | 'approvedBy' | 'about' | AuditSide | 'ar'>>;

/** Writes what happens to a run to the audit log of the console as well. Resolves with the log's newest line. */
export function auditRun(
  { audit }: { readonly audit: AuditLog },
  run: RunSummary,
  action: string,
  result: string,
  { who = run.operator, why = run.reason, ...more }: AuditDetails = {},
): Promise<AuditChainHead> {
  const { profileId: target, runbookId: subject, id: runId, planHash } = run;
  return audit.append({ who, action, target, subject, why, runId, planHash, result, ...more });
}
