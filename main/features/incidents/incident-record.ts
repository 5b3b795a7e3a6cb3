// Turns the entries of an incident's journal into its state. Nothing is shown that is not in the journal.

import type { Health } from '../../../shared/model/health.ts';
import {
  INCIDENT_PHASES,
  INCIDENT_TASKS,
  incidentResponseTimes,
  type IncidentPhase,
  type IncidentState,
  type IncidentSummary,
  type IncidentTask,
  type IncidentSeverity,
  type IncidentTimelineEntry,
} from '../../../shared/model/alerting/incident.ts';
import type { RunStatus } from '../../../shared/model/run.ts';
import type { Text } from '../../../shared/text.ts';
import type { IncidentEdits, IncidentEntry, IncidentSubject } from './incident-journal.ts';
import { engineText } from '../../../shared/texts/texts.ts';
import { appError } from '../../kit/app-error.ts';

type OpenProblem = NonNullable<Extract<IncidentSubject, { readonly kind: 'problem' }>['open']>;

export interface IncidentRecord {
  readonly state: IncidentState;
  /** Events and audit entries that are in the timeline. */
  readonly seen: ReadonlySet<string>;
  readonly openProblems: ReadonlyMap<string, OpenProblem>;
  readonly runs: ReadonlyMap<string, RunStatus>;
  readonly isFull: boolean;
  /** Entries read so far: the next one's id. */
  readonly count: number;
}

const SEVERITY_HEALTH: Readonly<Record<IncidentSeverity, Health>> = {
  SEV1: 'critical',
  SEV2: 'critical',
  SEV3: 'attention',
  SEV4: 'unknown',
};

/** Throws `damaged` where the journal does not begin with the declaration. */
export function initialIncidentRecord(entry: IncidentEntry | undefined): IncidentRecord {
  if (entry?.type !== 'declared') throw appError('damaged', 'incidents.journal-incident-does-not-begin');
  const { incidentId, profileId, profileName, title, severity, impact, people, startedMs, by, atMs } = entry;
  const incident: IncidentSummary = {
    id: incidentId,
    title,
    profileId,
    profileName,
    severity,
    phase: 'detect',
    startedMs,
    declaredMs: atMs,
    respondedMs: null,
    resolvedMs: null,
    closedMs: null,
    declaredBy: by,
    ...machineOf(entry),
  };
  const state: IncidentState = {
    incident,
    impact,
    people,
    contacts: entry.contacts ?? [],
    postMortem: { summary: '', wentWell: '', wentBadly: '', rootCause: '', actions: [] },
    measures: incidentResponseTimes(incident),
    tasks: Object.fromEntries(allTasks().map((task) => [task.id, task])),
    timeline: {},
  };
  const begun: IncidentRecord = {
    state,
    seen: new Set(),
    openProblems: new Map(),
    runs: new Map(),
    isFull: false,
    count: 0,
  };
  const declared = line(entry, 'incident', engineText('incident.declared', { title }), by, {
    health: SEVERITY_HEALTH[severity],
  });
  return counted(withLines(begun, [declared]));
}

export function applyIncidentEntry(record: IncidentRecord, entry: IncidentEntry): IncidentRecord {
  return counted(apply(record, entry));
}

function apply(record: IncidentRecord, entry: IncidentEntry): IncidentRecord {
  const { state } = record;
  const { incident } = state;
  switch (entry.type) {
    case 'declared':
      return record;
    case 'changed':
      return applyChanges(record, entry.changes, entry);
    case 'phase':
      return withLines(withIncident(record, phaseChange(incident, entry.to, entry.atMs)), [
        phaseLine(entry, incident.phase),
      ]);
    case 'task': {
      const task = Object.hasOwn(state.tasks, entry.task) ? state.tasks[entry.task] : undefined;
      if (!task) return record; // of another version
      const done = entry.done ? { atMs: entry.atMs, by: entry.by, ...machineOf(entry) } : null;
      const key = entry.done ? 'incident.taskDone' : 'incident.taskUndone';
      const reported = line(entry, 'task', engineText(key, { task: `incident.task.${task.id}` }), entry.by);
      const tasks = { ...state.tasks, [task.id]: { ...task, done } };
      return withLines({ ...record, state: { ...state, tasks } }, [reported]);
    }
    case 'note':
      return withLines(record, [line(entry, 'note', engineText('incident.note'), entry.by, { detail: entry.text })]);
    case 'saw':
      return withLines(rememberSubject(record, entry.subject), [observedLine(entry)]);
    case 'closed':
      return withLines(withIncident(record, { closedMs: entry.atMs, resolvedMs: incident.resolvedMs ?? entry.atMs }), [
        line(entry, 'incident', engineText('incident.closed'), entry.by, { health: 'healthy' }),
      ]);
    case 'reopened': {
      const reported = line(entry, 'incident', engineText('incident.reopened'), entry.by, {
        health: SEVERITY_HEALTH[incident.severity],
        detail: entry.reason,
      });
      const stillResolved = incident.phase === 'post-mortem' ? incident.resolvedMs : null;
      return withLines(withIncident(record, { closedMs: null, resolvedMs: stillResolved }), [reported]);
    }
  }
}

/** Responding begins once; it is resolved when `resolve` is left for the post-mortem, and not any more when it is gone back to. */
function phaseChange(
  { respondedMs, resolvedMs }: IncidentSummary,
  to: IncidentPhase,
  atMs: number,
): Partial<IncidentSummary> {
  const position = INCIDENT_PHASES.indexOf(to);
  const hasResponded = position >= INCIDENT_PHASES.indexOf('respond');
  return {
    phase: to,
    respondedMs: respondedMs ?? (hasResponded ? atMs : null),
    resolvedMs: to === 'post-mortem' ? (resolvedMs ?? atMs) : null,
  };
}

function applyChanges(
  record: IncidentRecord,
  changes: IncidentEdits,
  entry: IncidentEntry & { by: string },
): IncidentRecord {
  const { state } = record;
  const { title, severity, startedMs, impact, people, postMortem } = changes;
  const changed: IncidentRecord = {
    ...record,
    state: {
      ...state,
      impact: impact ?? state.impact,
      people: people ?? state.people,
      postMortem: { ...state.postMortem, ...postMortem },
    },
  };
  const summary = {
    ...(title !== undefined && { title }),
    ...(severity !== undefined && { severity }),
    ...(startedMs !== undefined && { startedMs }),
  };
  return withLines(withIncident(changed, summary), changeLines(state, changes, entry));
}

/** One line per thing that is really another now; the post-mortem's texts are no events of the incident. */
function changeLines(
  { incident, impact, people }: IncidentState,
  changes: IncidentEdits,
  entry: IncidentEntry & { by: string },
): Line[] {
  const tell = (title: Text, more?: Partial<Line>): Line => line(entry, 'incident', title, entry.by, more);
  const lines: Line[] = [];
  if (changes.title !== undefined && changes.title !== incident.title)
    lines.push(tell(engineText('incident.titleChanged', { title: changes.title })));
  if (changes.severity !== undefined && changes.severity !== incident.severity) {
    const values = { from: incident.severity, to: changes.severity };
    lines.push(
      tell(engineText('incident.severityChanged', values), {
        kind: 'severity',
        health: SEVERITY_HEALTH[changes.severity],
      }),
    );
  }
  if (changes.impact !== undefined && changes.impact !== impact)
    lines.push(tell(engineText('incident.impactChanged'), { detail: changes.impact }));
  if (changes.people !== undefined && JSON.stringify(changes.people) !== JSON.stringify(people)) {
    const named = changes.people.map(({ role, name }) => (role === '' ? name : `${role}: ${name}`)).join(', ');
    lines.push(tell(engineText('incident.peopleChanged', { people: named === '' ? '–' : named })));
  }
  if (changes.startedMs !== undefined && changes.startedMs !== incident.startedMs)
    lines.push(tell(engineText('incident.startChanged', { time: changes.startedMs })));
  return lines;
}

function phaseLine(entry: Extract<IncidentEntry, { type: 'phase' }>, from: IncidentPhase): Line {
  const isBack = INCIDENT_PHASES.indexOf(entry.to) < INCIDENT_PHASES.indexOf(from);
  const values = { from: `incident.phase.${from}`, to: `incident.phase.${entry.to}` };
  return line(entry, 'phase', engineText(isBack ? 'incident.phaseBack' : 'incident.phaseChanged', values), entry.by, {
    phase: entry.to,
  });
}

/** The console that recorded it is named only for its own people, and for its own beginning to watch. */
function observedLine(saw: Extract<IncidentEntry, { type: 'saw' }>): Line {
  const { entry, subject } = saw;
  if (subject.kind === 'watch') return { ...entry, ...placeOf(saw) };
  return entry.by === null ? entry : { ...machineOf(saw), ...entry };
}

const machineOf = ({ machine }: IncidentEntry): Pick<Line, 'machine'> => (machine === undefined ? {} : { machine });

const placeOf = (entry: IncidentEntry): Pick<Line, 'machine' | 'orderMs'> => ({
  ...machineOf(entry),
  ...(entry.orderMs !== undefined && { orderMs: entry.orderMs }),
});

export function rememberSubject(record: IncidentRecord, subject: IncidentSubject): IncidentRecord {
  switch (subject.kind) {
    case 'event':
    case 'audit':
      return { ...record, seen: new Set(record.seen).add(`${subject.kind}:${subject.id}`) };
    case 'problem': {
      const openProblems = new Map(record.openProblems);
      if (subject.open) openProblems.set(subject.id, subject.open);
      else openProblems.delete(subject.id);
      return { ...record, openProblems };
    }
    case 'run':
      return { ...record, runs: new Map(record.runs).set(subject.id, subject.status) };
    case 'watch':
      return subject.isFull ? { ...record, isFull: true } : record;
  }
}

type Line = Omit<IncidentTimelineEntry, 'id'>;

function line(
  entry: IncidentEntry,
  kind: IncidentTimelineEntry['kind'],
  title: Text,
  by: string,
  more: Partial<Line> = {},
): Line {
  const { atMs } = entry;
  return {
    atMs,
    kind,
    health: 'unknown',
    title,
    detail: null,
    detailText: null,
    by,
    runId: null,
    ...placeOf(entry),
    ...more,
  };
}

function withIncident(record: IncidentRecord, change: Partial<IncidentSummary>): IncidentRecord {
  const incident = { ...record.state.incident, ...change };
  return { ...record, state: { ...record.state, incident, measures: incidentResponseTimes(incident) } };
}

/** An entry may give several lines: `7`, `7.01`, `7.02`. */
function withLines(record: IncidentRecord, lines: readonly Line[]): IncidentRecord {
  const added = lines.map((one, index) => {
    const id = index === 0 ? String(record.count) : `${record.count}.${String(index).padStart(2, '0')}`;
    return [id, { ...one, id }] as const;
  });
  return {
    ...record,
    state: { ...record.state, timeline: { ...record.state.timeline, ...Object.fromEntries(added) } },
  };
}

function counted(record: IncidentRecord): IncidentRecord {
  return { ...record, count: record.count + 1 };
}

function allTasks(): IncidentTask[] {
  return INCIDENT_PHASES.flatMap((phase) => INCIDENT_TASKS[phase].map((id) => ({ id, phase, done: null })));
}
