// A run as its journal tells it. `applyJournalEntry` turns entries into this record, both while a run goes on and when an old journal
// is read. So screens never show what the journal does not hold. Pure.

import { isDeepStrictEqual } from 'node:util';
import packageInfo from '../../../../package.json' with { type: 'json' };
import type { AuditChainHead } from '../../../../shared/model/audit.ts';
import {
  isRunActive,
  isRunFinished,
  type Plan,
  type RunNote,
  type RunState,
  type RunStatus,
  type RunStep,
  type RunSummary,
} from '../../../../shared/model/run.ts';
import type { TeamConsole } from '../../../../shared/model/team.ts';
import { text, type Text, type Wording } from '../../../../shared/text.ts';
import { wasLegacyUserRunbook, withVerdicts } from './earlier-releases.ts';
import type { LeaseView } from '../../lease/lease.ts';
import type { ProcessIdentity } from '../../../kit/process/process-identity.ts';
import type { JournalEntry, JournalPosition, StepCompletionVerdict } from './journal.ts';
import { appError } from '../../../kit/app-error.ts';
import { shownRunStatus } from '../../../../shared/model/runs/shown-run.ts';

export interface RunRecord {
  /** What screens show. The rest is for the engine. */
  readonly state: RunState;
  /** The data that the plan's steps are rebuilt from. */
  readonly data: unknown;
  /** True if another version of Marsad began the run. Its data may have another shape, so no steps are built from it. */
  readonly isOfOtherRelease: boolean;
  /** What the steps recorded, by name. */
  readonly records: Readonly<Record<string, unknown>>;
  /** The acts whose intent is written, in that order. They may have happened, in whole or in part. */
  readonly begun: readonly string[];
  /** The acts whose last try has not returned. */
  readonly unreturned: readonly string[];
  /** The acts whose clean-up failed. What they left is still there, and can be cleaned up later. */
  readonly leftovers: readonly string[];
  /** The process that runs it, or ran it last. */
  readonly owner: ProcessIdentity;
  /** True while the run is only being cleaned up. That cannot be cancelled. */
  readonly isUndoing: boolean;
  /** True once a clean-up has begun. The run can never be resumed then, because the work of its done steps may be gone. */
  readonly isCleaning: boolean;
  /** True if part of the journal cannot be read. More may have happened than is shown. */
  readonly isDamaged: boolean;
  readonly decisions: readonly OperatorDecision[];
  /** The newest line of the audit log that this run knows of. */
  readonly auditHead: AuditChainHead | null;
  readonly leases: readonly Pick<LeaseView, 'area' | 'scope' | 'fence'>[];
  /** What an operator should know about how the leases were taken. */
  readonly remarks: readonly (string | Wording)[];
  /** See `JournalPosition`. */
  readonly turn: number;
  readonly approval: string | undefined;
  /** The other consoles that have worked on the run. */
  readonly takenFrom: readonly TeamConsole[];
  /** The plan as the other console made it, which names the connection by that console's id. */
  readonly startedElsewhere?: Plan;
  /** True if no steps may be built from the run: a console is not trusted, or the history lacks part of its data. */
  readonly isOnlyShown?: true;
  /** True if its console has gone without a last entry. More may have happened than the history has. */
  readonly mayLackEntries?: true;
}

/** Who decided what, for the report. */
export interface OperatorDecision {
  readonly atMs: number;
  readonly by: string;
  readonly what:
    | 'started'
    | 'approved'
    | 'took over'
    | 'answered'
    | 'paused'
    | 'continued'
    | 'noted'
    | 'handed over'
    | 'resumed'
    | 'undone'
    | 'stopped';
  readonly stepId: string | null;
  /** What somebody wrote, or a text of en.json. */
  readonly words: string | Text;
}

/** The record after all entries. Throws `damaged` when the journal does not begin with a plan. */
export function replayJournal(entries: readonly JournalEntry[]): RunRecord {
  const [first, ...rest] = entries.map(withVerdicts);
  if (first?.type !== 'plan') throw appError('damaged', 'runbook.journal-run-does-not-begin');
  return rest.reduce(applyJournalEntry, initialRunRecord(first));
}

function isOfOwnRunbook({ origin, plan, data, atMs }: Extract<JournalEntry, { readonly type: 'plan' }>): boolean {
  if (origin !== undefined) return origin === 'own';
  if (typeof data !== 'object' || data === null || !('fileHash' in data)) return false;
  return wasLegacyUserRunbook(plan.runbookId, atMs);
}

export function initialRunRecord(entry: Extract<JournalEntry, { readonly type: 'plan' }>): RunRecord {
  const { plan, operator, reason, approvedBy, confirmation, atMs } = entry;
  const { namespace } = plan.parameters;
  const steps = plan.steps.map(({ id }, index): RunStep => {
    const notBegun = { status: 'pending', startedMs: null, endedMs: null, reading: null, progress: null } as const;
    return { id, index, ...notBegun, attempt: 1, answer: null };
  });
  const record: RunRecord = {
    state: {
      run: {
        id: entry.runId,
        runbookId: plan.runbookId,
        ...(isOfOwnRunbook(entry) && { ownRunbook: true }),
        ...(plan.onlyWatches && { onlyWatches: true }),
        profileId: plan.profileId,
        title: plan.title,
        subjects: namespace ? [namespace] : plan.changes.slice(0, 2).map(({ where }) => where),
        status: 'running',
        startedMs: atMs,
        endedMs: null,
        operator,
        startedBy: operator,
        reason,
        planHash: plan.hash,
        error: null,
        dryRun: entry.dryRun,
        approvedBy,
        parentRunId: entry.parentRunId,
        incidentId: entry.incidentId,
        scheduleId: entry.scheduleId,
      },
      plan,
      steps: Object.fromEntries(steps.map((step) => [step.id, step])),
      measures: {},
      probe: {},
      notes: {},
      outputs: {},
      missing: {},
      waitingFor: null,
      canPause: true,
      canCancel: true,
      canResume: false,
    },
    data: entry.data,
    isOfOtherRelease: entry.release !== packageInfo.version,
    records: {},
    begun: [],
    unreturned: [],
    leftovers: [],
    owner: entry.process,
    isUndoing: false,
    isCleaning: false,
    isDamaged: false,
    decisions: [],
    auditHead: entry.auditHead,
    leases: [],
    remarks: [],
    turn: 0,
    approval: entry.approval,
    takenFrom: [],
  };
  const approved =
    approvedBy === null
      ? record
      : withDecision(record, entry, {
          by: approvedBy,
          what: 'approved',
          words: text('approvedPlan', { hash: plan.hash }),
        });
  const confirmed = text(reason === '' ? 'confirmedOnly' : 'confirmed', { reason, confirmation });
  const words = confirmation === '' ? reason : confirmed;
  return withDecision(approved, entry, { by: operator, what: 'started', words });
}

export const nextTurn = ({ turn }: RunRecord): JournalPosition => [turn + 1, 0];
export const nextRemark = ({ turn, state }: RunRecord): JournalPosition => [turn, Object.keys(state.notes).length + 1];

export const untrustedConsoleOf = ({ takenFrom }: RunRecord): TeamConsole | undefined =>
  takenFrom.find(({ isTrusted }) => !isTrusted);

/** Whoever writes the first entry of a turn has the run. */
function inTurn({ mayLackEntries: _lacks, ...record }: RunRecord, turn: number): RunRecord {
  const { console: _console, handedOverBy: _by, ...run } = record.state.run;
  return { ...record, turn, state: { ...record.state, run } };
}

export function applyJournalEntry(before: RunRecord, entry: JournalEntry): RunRecord {
  const record = entry.position?.[1] === 0 ? inTurn(before, entry.position[0]) : before;
  const { state } = record;
  const { atMs } = entry;
  const nowRunning = { status: 'running', startedMs: atMs, endedMs: null } as const;
  switch (entry.type) {
    case 'plan':
    case 'observed':
      return record;
    case 'act':
      return { ...record, unreturned: record.unreturned.filter((step) => step !== entry.step) };
    case 'leases': {
      const { leases, remarks, takeOver } = entry;
      const held = { ...record, leases, remarks: [...record.remarks, ...remarks] };
      if (takeOver === null) return held;
      return withDecision(held, entry, { by: state.run.operator, what: 'took over', words: takeOver });
    }
    case 'resumed': {
      const { operator, undo, reason } = entry;
      const ours = {
        ...record,
        state: { ...state, ...(state.outage && { outage: null }) },
        owner: entry.process,
        isUndoing: undo,
      };
      const running = withStatus(ours, 'running', { endedMs: null, error: null, operator });
      return withDecision(running, entry, { by: operator, what: undo ? 'undone' : 'resumed', words: reason });
    }
    case 'begin':
      return withUpdatedStep(record, entry.step, nowRunning);
    case 'intent': {
      const begun = [...record.begun.filter((step) => step !== entry.step), entry.step];
      return {
        ...withUpdatedStep(record, entry.step, nowRunning),
        begun,
        unreturned: [...record.unreturned, entry.step],
      };
    }
    case 'attempt':
      return withUpdatedStep(record, entry.step, { attempt: entry.attempt });
    case 'result': {
      const { step, status, reading, verdict, facts, foreseen } = entry;
      // What a step said while it waited is no longer true once it is done.
      const reported = {
        ...((reading !== null || status === 'done') && { reading }),
        ...(foreseen !== undefined && { foreseen }),
      };
      return withUpdatedStep(record, step, { status, endedMs: atMs, ...reported, ...(facts && { verdict, facts }) });
    }
    case 'waiting': {
      const begun = withUpdatedStep(record, entry.step, nowRunning);
      return withStatus({ ...begun, state: { ...begun.state, waitingFor: entry.step } }, 'waiting');
    }
    case 'answer': {
      const { value, note, by, step } = entry;
      const answered = withStatus(withUpdatedStep(record, step, { answer: { value, note, by } }), 'running');
      const words = note === '' ? value : `${value}: ${note}`;
      return withDecision(answered, entry, { by, what: 'answered', stepId: step, words });
    }
    case 'paused':
      return withDecision(withStatus(record, 'paused'), entry, { by: entry.by, what: 'paused', words: '' });
    case 'continued':
      return withDecision(withStatus(record, 'running'), entry, { by: entry.by, what: 'continued', words: '' });
    case 'note': {
      const { by, text, step: stepId } = entry;
      const noted = withNote(record, { atMs, by, stepId, kind: 'note', text });
      return withDecision(noted, entry, { by, what: 'noted', stepId, words: text });
    }
    case 'handover': {
      const { by, to } = entry;
      const words = entry.text === '' ? `to ${to}` : `to ${to}: ${entry.text}`;
      const handed = {
        ...record,
        state: {
          ...state,
          run: { ...state.run, operator: to, handedOverBy: state.run.handedOverBy ?? state.run.operator },
        },
      };
      const noted = withNote(handed, {
        atMs,
        by,
        stepId: state.waitingFor,
        kind: 'handover',
        text: words,
        handedOver: { to, words: entry.text },
      });
      const handedTo = text(entry.text === '' ? 'handedTo' : 'handedToWith', { to, words: entry.text });
      return withDecision(noted, entry, { by, what: 'handed over', words: handedTo });
    }
    case 'left':
      return markRunInterrupted(record, entry.error ?? null);
    case 'stopped':
      return withDecision(withStatus(record, state.run.status, { operator: entry.by }), entry, {
        by: entry.by,
        what: 'stopped',
        words: entry.reason,
      });
    case 'cleaning':
      return { ...record, isCleaning: true };
    case 'cleaned': {
      const others = record.leftovers.filter((step) => step !== entry.step);
      return { ...record, leftovers: entry.error === null ? others : [...others, entry.step] };
    }
    case 'outage':
      return { ...record, state: { ...state, outage: entry.outage } };
    case 'record':
      return { ...record, records: { ...record.records, [entry.name]: entry.data } };
    case 'undo': {
      // A resumed act names its parts again.
      const others = (state.undo ?? []).filter((part) => !isDeepStrictEqual(part, entry.part));
      return { ...record, state: { ...state, undo: [...others, entry.part] } };
    }
    case 'output':
      return { ...record, state: { ...state, outputs: { ...state.outputs, [entry.name]: entry.value } } };
    case 'missing':
      return { ...record, state: { ...state, missing: { ...state.missing, [entry.name]: entry.what } } };
    case 'evidence': {
      const measures = { ...state.measures, ...entry.measures };
      return { ...record, state: { ...state, measures, probe: { ...state.probe, ...entry.probe } } };
    }
    case 'end': {
      const ended = withSteps(record, (step) => (step.status === 'pending' ? { ...step, status: 'skipped' } : step));
      const auditHead = entry.auditHead ?? record.auditHead;
      const { aftermath, conclusion } = entry;
      const reported = { ...ended.state, ...(aftermath && { aftermath }), ...(conclusion && { conclusion }) };
      const end = {
        endedMs: atMs,
        error: entry.error,
        ...(conclusion?.changedNothing && { changedNothing: true as const }),
        ...(conclusion?.restored && { restored: conclusion.restored }),
        ...(conclusion?.unrestored && { unrestored: conclusion.unrestored }),
      };
      return withStatus({ ...ended, state: reported, auditHead }, entry.status, end);
    }
    default:
      throw appError('damaged', 'runbook.journal-run-entry-version-does');
  }
}

/** The run when its console has ended. Until the servers are asked, nobody knows whether a begun act happened. */
export function markRunInterrupted(record: RunRecord, error = record.state.run.error): RunRecord {
  const known = withSteps(record, (step) =>
    step.status === 'running' ? { ...step, status: record.begun.includes(step.id) ? 'unknown' : 'not-done' } : step,
  );
  const awaitsAnswer = shownRunStatus(record.state.run) === 'waiting' && error === null;
  return withStatus({ ...known, isUndoing: false }, 'interrupted', { error, awaitsAnswer });
}

/** Adds what the servers said about the acts of an interrupted run. */
export function withStepVerdicts(record: RunRecord, verdicts: ReadonlyMap<string, StepCompletionVerdict>): RunRecord {
  return withSteps(record, (step) => ({ ...step, status: verdicts.get(step.id) ?? step.status }));
}

/** True if an operator has to decide about the run: it was interrupted, or it ended and left something behind. */
export function runNeedsRecovery({ state, leftovers }: RunRecord): boolean {
  const { status } = state.run;
  return status === 'interrupted' || (isRunFinished(status) && status !== 'stopped' && leftovers.length > 0);
}

export function isRunHalfDone(record: RunRecord): boolean {
  return runNeedsRecovery(record) && record.state.plan.effect !== 'read' && record.begun.length > 0;
}

/** Changes the status and what follows from it: what an operator may do now. */
function withStatus(
  record: RunRecord,
  status: RunStatus,
  change: Partial<
    Pick<RunSummary, 'endedMs' | 'error' | 'operator' | 'awaitsAnswer' | 'changedNothing' | 'restored'>
  > = {},
): RunRecord {
  const { isUndoing, isCleaning, isDamaged, isOfOtherRelease } = record;
  const state = { ...record.state, run: { ...record.state.run, status, ...change } };
  return {
    ...record,
    state: {
      ...state,
      ...(state.outage && !isRunActive(status) && { outage: null }),
      waitingFor: status === 'waiting' ? state.waitingFor : null,
      canPause: (status === 'running' || status === 'waiting') && !isUndoing,
      canCancel: isRunActive(status) ? !isUndoing : runNeedsRecovery({ ...record, state }),
      canResume: status === 'interrupted' && !isDamaged && !isOfOtherRelease && !isCleaning && !state.run.dryRun,
    },
  };
}

export function withUpdatedStep(record: RunRecord, id: string, change: Partial<RunStep>): RunRecord {
  const step = record.state.steps[id];
  if (!step) return record;
  return { ...record, state: { ...record.state, steps: { ...record.state.steps, [id]: { ...step, ...change } } } };
}

function withSteps(record: RunRecord, change: (step: RunStep) => RunStep): RunRecord {
  const steps = Object.fromEntries(Object.entries(record.state.steps).map(([id, step]) => [id, change(step)]));
  return { ...record, state: { ...record.state, steps } };
}

function withDecision(
  record: RunRecord,
  { atMs }: JournalEntry,
  decision: Pick<OperatorDecision, 'by' | 'what' | 'words'> & { readonly stepId?: string | null },
): RunRecord {
  return { ...record, decisions: [...record.decisions, { stepId: null, ...decision, atMs }] };
}

function withNote(record: RunRecord, note: Omit<RunNote, 'id'>): RunRecord {
  const { notes } = record.state;
  const id = String(Object.keys(notes).length + 1).padStart(4, '0');
  return { ...record, state: { ...record.state, notes: { ...notes, [id]: { ...note, id } } } };
}
