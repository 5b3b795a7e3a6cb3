// Reads one run from its journal, whatever state that is in, with what other consoles have added. It never writes.

import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { AppError } from '../../../../shared/errors.ts';
import { discard } from '../../../../shared/errors/discard.ts';
import { isRunFinished } from '../../../../shared/model/run.ts';
import { text } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import { mayProcessBeAlive } from '../../../kit/process/process-identity.ts';
import type { SharedRuns } from '../../../team/team-history.ts';
import { mergeJournals } from '../team/merge-journals.ts';
import { asLastHeard, replaySharedJournal } from '../team/shared-record.ts';
import { isJournalDismissed, journalFile, readJournal, type WrittenJournal } from './journal.ts';
import { initialRunRecord, markRunInterrupted, replayJournal, type RunRecord } from './run-record.ts';

/** Errors of a journal of another user (`sudo marsad`) or on a bad disk. They must not hide the other runs. */
const UNREADABLE: ReadonlySet<string | undefined> = new Set(['EACCES', 'EPERM', 'EIO', 'damaged']);

/**
 * Reads a run from its journal and changes nothing. Null if the journal is missing or empty: then the run never began. A run of
 * another console that still lives is returned as it is now.
 */
export function loadRun(dataFolder: string, runId: string, team?: SharedRuns): RunRecord | null {
  if (!/^[\w-]{1,100}$/.test(runId)) return null; // it comes from a user or a server, and becomes a path
  const record = readRun(dataFolder, runId, team);
  if (record?.state.run.id !== runId) return null; // a copy of a run's folder is not another run
  return record.isDamaged && isJournalDismissed(dataFolder, runId) ? null : record;
}

function readRun(dataFolder: string, runId: string, team: SharedRuns | undefined): RunRecord | null {
  let written: WrittenJournal = { entries: [], isDamaged: false };
  try {
    if (existsSync(dirname(journalFile(dataFolder, runId)))) written = readJournal(dataFolder, runId);
  } catch (thrown) {
    const error = thrown as NodeJS.ErrnoException;
    if (UNREADABLE.has(error.code)) return damagedRun(recordOfId(runId), unreadable(error));
    if (error.code !== 'ENOENT' && error.code !== 'ENOTDIR') throw error;
  }
  const logs = team?.logs('run', runId) ?? [];
  const merged = logs.length > 0 ? mergeJournals(written, logs) : null;
  const { entries, isDamaged } = merged ?? written;
  if (entries.length === 0 && !isDamaged) return null;
  let record: RunRecord;
  try {
    record = merged ? replaySharedJournal(merged) : replayJournal(entries);
  } catch (error) {
    discard('unknown', error);
    return damagedRun(recordOfId(runId)); // written by a later version, or changed by hand
  }
  const { status, console } = record.state.run;
  if (isRunFinished(status)) return record;
  if (isDamaged) return damagedRun(record, written.isDamaged ? DAMAGED : appError('damaged', 'team.run-unread'));
  if (status === 'interrupted') return record;
  if (console) return asLastHeard(record, team!.signOfLife(console.id, runId));
  return mayProcessBeAlive(record.owner) ? record : markRunInterrupted(record);
}

const DAMAGED = appError('damaged', 'runbook.journal-run-damaged-nobody-can', {}, { retryable: false });

function unreadable(error: Error): AppError {
  if (error instanceof AppError && error.details?.['cause'] === 'newer-version') return error;
  return appError('damaged', 'runbook.journal-run-cannot-read', { message: error.message }, { retryable: false });
}

/** Shows a run with a damaged journal as interrupted. It can only be stopped. */
function damagedRun(record: RunRecord, error = DAMAGED): RunRecord {
  return markRunInterrupted({ ...record, isDamaged: true }, error.toData());
}

/** All that is known of a run when not even its plan can be read: its id, which begins with the time of the start. */
function recordOfId(runId: string): RunRecord {
  const [, day, hours, minutes, seconds] = /(\d{4}-\d\d-\d\d)T(\d\d)-(\d\d)-(\d\d)Z/.exec(runId) ?? [];
  const startedMs = Date.parse(`${day}T${hours}:${minutes}:${seconds}Z`) || 0;
  return initialRunRecord({
    type: 'plan',
    runId,
    plan: {
      runbookId: '',
      profileId: '',
      parameters: {},
      title: text('engine.damaged'),
      effect: 'destroy',
      target: '',
      changes: [],
      steps: [],
      warnings: [],
      wayBack: null,
      needsApproval: false,
      from: null,
      blocked: false,
      createdMs: startedMs,
      hash: '',
    },
    data: null,
    operator: '',
    reason: '',
    confirmation: '',
    process: { pid: 1, started: '' },
    dryRun: false,
    approvedBy: null,
    parentRunId: null,
    incidentId: null,
    scheduleId: null,
    auditHead: null,
    atMs: startedMs,
  });
}
