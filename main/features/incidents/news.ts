// Compares an incident's timeline with what the console sees now, and returns what the timeline lacks. It is pure, so any console can ask
// at any time, also after a crash, and nothing is told twice.

import { holderOfRun, isAwaitingColleague } from '../../../shared/model/runs/shown-run.ts';
import type { TeamConsole } from '../../../shared/model/team.ts';
import { z } from 'zod';
import { auditEntryKey, type AuditEntry } from '../../../shared/model/audit.ts';
import type { FleetState } from '../../../shared/model/fleet.ts';
import type { Health } from '../../../shared/model/health.ts';
import { INCIDENT_LOOKBACK_MS, type IncidentTimelineEntry } from '../../../shared/model/alerting/incident.ts';
import type { RunStatus, RunSummary } from '../../../shared/model/run.ts';
import { HEALTH_BY_RUN_STATUS } from '../../../shared/model/runs/run-health.ts';
import { wordingToText } from '../../../shared/text.ts';
import { errorWording } from '../../kit/app-error.ts';
import type { ObservedIncidentEvent, IncidentSubject } from './incident-journal.ts';
import type { IncidentRecord } from './incident-record.ts';
import { engineText } from '../../../shared/texts/texts.ts';

export interface IncidentObservation {
  /** Null while the profile is not connected or was not read yet. */
  readonly fleet: FleetState | null;
  readonly runs: readonly RunSummary[];
  readonly audit: readonly AuditEntry[];
  readonly nowMs: number;
  /** Of a runbook: scheduled runs that changed nothing before it was declared are left out. */
  changesServers(runbookId: string): boolean;
}

/** After so many lines only what people write is added: servers that flap all night must not fill the disk. */
export const MAX_INCIDENT_TIMELINE_LINES = 5_000;

/** Oldest first. */
export function unrecordedIncidentEvents(record: IncidentRecord, seen: IncidentObservation): ObservedIncidentEvent[] {
  if (record.isFull) return [];
  const news = [
    ...(seen.fleet === null ? [] : [...eventNews(record, seen.fleet), ...problemNews(record, seen.fleet, seen.nowMs)]),
    ...seen.runs.flatMap((run) => runNews(record, run, seen)),
    ...auditNews(record, seen.audit),
  ].sort((a, b) => a.entry.atMs - b.entry.atMs);
  const room = MAX_INCIDENT_TIMELINE_LINES - record.count;
  if (news.length <= room) return news;
  const full = saw({ kind: 'watch', isFull: true }, 'incident', seen.nowMs, 'attention', {
    title: engineText('incident.full'),
  });
  return [...news.slice(0, Math.max(0, room)), full];
}

/** From this moment on things belong to the incident. */
export function incidentWindowStartMs({ state }: IncidentRecord): number {
  const { startedMs, declaredMs } = state.incident;
  return Math.min(declaredMs - INCIDENT_LOOKBACK_MS, Math.max(startedMs, declaredMs - 24 * 3_600_000));
}

/** Runs' own events are told from the runs themselves. */
function eventNews(record: IncidentRecord, { events }: FleetState): ObservedIncidentEvent[] {
  const fromMs = incidentWindowStartMs(record);
  return Object.values(events)
    .filter(({ id, atMs, runId }) => runId === undefined && atMs >= fromMs && !record.seen.has(`event:${id}`))
    .map(({ id, atMs, health, title }) => saw({ kind: 'event', id }, 'event', atMs, health, { title }));
}

/** A problem of an area that cannot be read now has not cleared: nobody can tell. */
function problemNews(record: IncidentRecord, fleet: FleetState, nowMs: number): ObservedIncidentEvent[] {
  const appeared = Object.values(fleet.problems)
    .filter(({ id }) => !record.openProblems.has(id))
    .map(({ id, area, health, title, cause, sinceMs }) =>
      saw(
        { kind: 'problem', id, open: { area, title, sinceMs } },
        'problem',
        Math.max(sinceMs, incidentWindowStartMs(record)),
        health,
        {
          title,
          detailText: cause,
        },
      ),
    );
  const cleared = [...record.openProblems]
    .filter(
      ([id, { area }]) =>
        !Object.hasOwn(fleet.problems, id) &&
        (area === 'operations' || area === 'apps' || fleet.trouble[area] === null),
    )
    .map(([id, { title, sinceMs }]) =>
      saw({ kind: 'problem', id, open: null }, 'problem', nowMs, 'healthy', {
        title,
        detailText: engineText('incident.problemCleared', { afterMs: Math.max(0, nowMs - sinceMs) }),
      }),
    );
  return [...appeared, ...cleared];
}

function runNews(record: IncidentRecord, run: RunSummary, seen: IncidentObservation): ObservedIncidentEvent[] {
  const { incident } = record.state;
  if (
    run.incidentId !== incident.id &&
    (run.profileId !== incident.profileId || run.startedMs < incidentWindowStartMs(record))
  )
    return [];
  const known = record.runs.get(run.id);
  const now = isAwaitingColleague(run) ? 'waiting' : run.status;
  if (known === now) return [];
  const isDoneBefore = run.status === 'done' && run.endedMs !== null && run.endedMs < incident.declaredMs;
  if (known === undefined && isDoneBefore && run.scheduleId !== null && !seen.changesServers(run.runbookId)) return [];
  const tell = (status: RunStatus, key: RunStatus | 'started', atMs: number): ObservedIncidentEvent =>
    saw({ kind: 'run', id: run.id, status }, 'run', atMs, HEALTH_BY_RUN_STATUS[status], {
      title: engineText(`incident.run.${key}`, { runbook: run.runbookId }),
      ...(key === 'started'
        ? { detail: run.reason || null }
        : { detailText: run.error && wordingToText(errorWording(run.error)) }),
      ...(key === 'started'
        ? actor(run.startedBy ?? run.operator, run.startedOn)
        : actor(holderOfRun(run), run.console)),
      runId: run.id,
    });
  const began = known === undefined ? [tell('running', 'started', run.startedMs)] : [];
  const isAsBegun = known === undefined && run.status === 'running';
  return isAsBegun ? began : [...began, tell(now, now, run.endedMs ?? seen.nowMs)];
}

const actor = (by: string, console: TeamConsole | undefined) => ({ by, ...(console && { machine: console.machine }) });

/** What the audit log says of a run that was handed over. */
const Hands = z.looseObject({ operator: z.string(), note: z.string() });

/** Runs and the incident itself stand in the timeline already; whose hands a run is in now does not. */
function auditNews(record: IncidentRecord, entries: readonly AuditEntry[]): ObservedIncidentEvent[] {
  const { profileId } = record.state.incident;
  return entries.flatMap((entry) => {
    const { at, action, target, result, console } = entry;
    const id = auditEntryKey(entry);
    const atMs = Date.parse(at);
    const hands = action === 'run.handOver' ? Hands.safeParse(entry.after).data : undefined;
    const isReported = hands === undefined && /^(run|incident|team)\./.test(action);
    const isOther = target !== profileId || isReported || result === 'started';
    // What was refused before changed nothing, and says nothing of the trouble.
    const isNoise = result !== 'done' && atMs < record.state.incident.declaredMs;
    if (isOther || isNoise || atMs < incidentWindowStartMs(record) || record.seen.has(`audit:${id}`)) return [];
    const subject = { kind: 'audit', id } as const;
    const where = console && { machine: console.machine };
    return [
      hands === undefined
        ? saw(subject, 'audit', atMs, 'unknown', { ...audited(entry), ...where })
        : saw(subject, 'run', atMs, 'unknown', { ...handedOver(entry, hands), ...where }),
    ];
  });
}

function audited({ who, action, subject, why, result }: AuditEntry): Said {
  return { title: engineText('incident.audit', { action, subject, result }), by: who, detail: why || null };
}

function handedOver({ who, subject: runbook, runId }: AuditEntry, { operator, note }: z.infer<typeof Hands>): Said {
  return {
    title: engineText('incident.run.handedOver', { runbook, operator }),
    by: who,
    detail: note || null,
    runId,
  };
}

type Said = Pick<IncidentTimelineEntry, 'title'> & Partial<IncidentTimelineEntry>;

function saw(
  subject: IncidentSubject,
  kind: IncidentTimelineEntry['kind'],
  atMs: number,
  health: Health,
  more: Said,
): ObservedIncidentEvent {
  return {
    type: 'saw',
    subject,
    entry: { atMs, kind, health, detail: null, detailText: null, by: null, runId: null, ...more },
  };
}
