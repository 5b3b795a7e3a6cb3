// The incidents of this machine and of its team. People declare, lead and close them on any console, which adds only to its own journal.
// Nothing is shown before it is on disk.

import type { Clock } from '../../../shared/clock.ts';
import { AppError } from '../../../shared/errors.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import type { Lifetime } from '../../../shared/lifetime.ts';
import {
  INCIDENT_TABLES,
  INCIDENTS_TABLES,
  type IncidentPerson,
  type IncidentPhase,
  type IncidentsState,
  type IncidentState,
  type IncidentSeverity,
} from '../../../shared/model/alerting/incident.ts';
import { createLiveState, type Live } from '../../kit/live.ts';
import { newTimestampedId } from '../../kit/writers/timed-id.ts';
import {
  appendIncidentEntries,
  listIncidents,
  readIncidentEntries,
  type IncidentEdits,
  type IncidentEntry,
  type IncidentEvent,
  type ObservedIncidentEvent,
} from './incident-journal.ts';
import type { IncidentRecord } from './incident-record.ts';
import { mergeIncidentJournals, type MergedIncident } from './merge-journals.ts';
import { parseSharedJournal, type SharedJournal } from './shared-journals.ts';
import type { SharedLogs } from '../../team/team-history.ts';
import { appError } from '../../kit/app-error.ts';

export interface IncidentDeclaration {
  readonly profileId: string;
  readonly title: string;
  readonly severity: IncidentSeverity;
  readonly impact: string;
  readonly people: readonly IncidentPerson[];
  /** Null: what the console knows. */
  readonly startedMs: number | null;
}

export interface Incidents {
  readonly all: Live<IncidentsState>;
  /** Throws `not_found`. */
  incident(id: string): Live<IncidentState>;
  record(id: string): IncidentRecord;
  /** Resolves with its id when it is on the disk. */
  open(declaration: IncidentDeclaration): Promise<string>;
  /** Also after it was closed: post-mortems take their time. Nothing is written where nothing changes. */
  update(id: string, changes: IncidentEdits): Promise<void>;
  advance(id: string, to: IncidentPhase): Promise<void>;
  tick(id: string, task: string, done: boolean): Promise<void>;
  note(id: string, text: string): Promise<void>;
  close(id: string): Promise<void>;
  reopen(id: string, reason: string): Promise<void>;
  /** What the console saw and did. */
  saw(id: string, events: readonly ObservedIncidentEvent[]): Promise<void>;
}

export interface IncidentsOptions {
  readonly dataFolder: string;
  readonly clock: Clock;
  readonly lifetime: Lifetime;
  readonly team: SharedLogs;
  readonly machine: string;
  operator(): string;
  contacts(): readonly string[];
  /** Throws `not_found`. */
  profileName(profileId: string): string;
  /** Undefined for a connection that was removed. */
  findProfileName(profileId: string): string | undefined;
  /** Since when the servers have been in critical trouble; null where nobody knows. */
  troubleSince(profileId: string): number | null;
  /** Told of what must be in the audit log; its failure must not stop an incident. */
  audit(action: string, profileId: string, subject: string, why: string): Promise<void>;
  readonly report: (error: unknown) => void;
  /** For ids; 0 ≤ n < 1. */
  random?(): number;
}

interface Known extends MergedIncident {
  readonly live: Live<IncidentState>;
}

const LOOK_EVERY_MS = 1_000;

/** Reads what is on the disk before it resolves. */
export async function createIncidents(options: IncidentsOptions): Promise<Incidents> {
  const { dataFolder, clock, lifetime, operator, report, team, random = Math.random } = options;
  const known = new Map<string, Known>();
  /** This machine's journals, each with the byte up to which it was read. */
  const own = new Map<string, { readonly entries: readonly IncidentEntry[]; readonly end: number }>();
  const shared = new Map<string, readonly SharedJournal[]>();
  const damaged = new Map<string, number>();
  /** Journals with a damaged line. Nobody would ever read what was added behind it. */
  const unreadable = new Map<string, Error>();
  const all = createLiveState<IncidentsState>({ incidents: {}, skipped: [] }, INCIDENTS_TABLES);
  let reading: Promise<void> = Promise.resolve();

  /** What was added since it was last read, by whomever. One after the other: every line is taken once. */
  function catchUp(id: string): Promise<void> {
    const next = reading.then(async () => {
      const before = own.get(id);
      const { entries, end, damage } = await readIncidentEntries(dataFolder, id, before?.end ?? 0);
      if (damage !== null) unreadable.set(id, damage);
      if (entries.length === 0 && damage !== null) throw damage;
      if (damage !== null) report(damage);
      if (entries.length === 0) return;
      own.set(id, { entries: [...(before?.entries ?? []), ...entries], end });
      show(id);
    });
    reading = next.catch(discardAs('reported'));
    return next;
  }

  function readShared(ids: readonly string[]): void {
    for (const id of ids) {
      shared.set(
        id,
        team.logs('incident', id).map((log) => parseSharedJournal(log, options.findProfileName(log.profileId))),
      );
      show(id);
    }
    const skipped = [...shared].flatMap(([incidentId, journals]) =>
      journals.flatMap(({ faults }) => faults.map((error) => ({ incidentId, error }))),
    );
    all.update((before) => ({ ...before, skipped }));
  }

  /** An incident that another console declared stays hidden until that line is here. */
  function show(id: string): void {
    const merged = mergeIncidentJournals(own.get(id)?.entries ?? [], options.machine, shared.get(id) ?? []);
    if (merged === null) return;
    const { state } = merged.record;
    const live = known.get(id)?.live ?? createLiveState<IncidentState>(state, INCIDENT_TABLES);
    known.set(id, { ...merged, live });
    live.update(() => state);
    all.update((before) => ({ ...before, incidents: { ...before.incidents, [id]: state.incident } }));
  }

  async function look(): Promise<void> {
    for (const { id, bytes } of await listIncidents(dataFolder)) {
      if (own.get(id)?.end === bytes || damaged.get(id) === bytes) continue;
      await catchUp(id).catch((error: unknown) => {
        damaged.set(id, bytes); // left as it is, and said once
        report(error);
      });
    }
  }

  function find(id: string): Known {
    const found = known.get(id);
    if (found) return found;
    throw appError('not_found', 'incidents.no-incident', { id });
  }

  async function write(id: string, events: readonly IncidentEvent[], atMs = clock.now()): Promise<void> {
    if (events.length === 0) return;
    if (unreadable.has(id)) throw unreadable.get(id)!;
    const orderMs = known.get(id)?.nextOrderMs ?? 0;
    const entries = events.map((event) => ({ ...event, atMs, ...(orderMs > atMs && { orderMs }) }));
    await appendIncidentEntries(dataFolder, id, entries, !own.has(id));
    await catchUp(id);
  }

  /** The newest that is on the disk: another console may have been quicker. */
  async function fresh(id: string): Promise<IncidentState> {
    find(id);
    await catchUp(id);
    return find(id).record.state;
  }

  async function freshOpen(id: string): Promise<IncidentState> {
    const state = await fresh(id);
    if (state.incident.closedMs === null) return state;
    throw appError('conflict', 'incidents.incident-closed', { title: state.incident.title }, { retryable: false });
  }

  function auditIt(action: string, { incident }: IncidentState, why = ''): Promise<void> {
    return options
      .audit(action, incident.profileId, `${incident.id} ${incident.severity} ${incident.title}`, why)
      .catch(report);
  }

  lifetime.add(team.onChange((kind, ids) => kind === 'incident' && readShared(ids)));
  readShared([...team.names('incident').keys()]);
  await look();
  const over = new AbortController();
  const looking = followJournals(clock, over.signal, () => look().catch(report));
  lifetime.add(async () => {
    over.abort();
    await looking;
  });

  return {
    all,
    incident: (id) => find(id).live,
    record: (id) => find(id).record,
    async open({ profileId, startedMs, ...declared }) {
      const nowMs = clock.now();
      const incidentId = newTimestampedId(nowMs, random);
      const begun = startedMs ?? options.troubleSince(profileId) ?? nowMs;
      if (begun > nowMs) throw beginsLater();
      const profileName = options.profileName(profileId);
      const ids = { incidentId, profileId, profileName, startedMs: begun, by: operator() };
      await write(incidentId, [{ type: 'declared', ...declared, ...ids, contacts: options.contacts() }], nowMs);
      await auditIt('incident.open', find(incidentId).record.state);
      return incidentId;
    },
    async update(id, changes) {
      const state = await fresh(id);
      if (changes.startedMs !== undefined && changes.startedMs > clock.now()) throw beginsLater();
      const endedMs = state.incident.resolvedMs ?? state.incident.closedMs;
      if (changes.startedMs !== undefined && endedMs !== null && changes.startedMs > endedMs)
        throw appError('bad_request', 'incidents.begins-after-end', {}, { details: { field: 'startedMs' } });
      if (isSame(state, changes)) return;
      await write(id, [{ type: 'changed', changes, by: operator() }]);
    },
    async advance(id, to) {
      const { incident } = await freshOpen(id);
      if (incident.phase !== to) await write(id, [{ type: 'phase', to, by: operator() }]);
    },
    async tick(id, task, done) {
      const { tasks } = await fresh(id);
      const found = tasks[task];
      if (!found) throw appError('not_found', 'incidents.nothing-named-checklist', { task });
      if ((found.done !== null) !== done) await write(id, [{ type: 'task', task, done, by: operator() }]);
    },
    async note(id, text) {
      await fresh(id);
      await write(id, [{ type: 'note', text, by: operator() }]);
    },
    async close(id) {
      const state = await freshOpen(id);
      await write(id, [{ type: 'closed', by: operator() }]);
      await auditIt('incident.close', state);
    },
    async reopen(id, reason) {
      const state = await fresh(id);
      if (state.incident.closedMs === null)
        throw appError('conflict', 'incidents.incident-open-already', {}, { retryable: false });
      await write(id, [{ type: 'reopened', reason, by: operator() }]);
      await auditIt('incident.reopen', state, reason);
    },
    saw: (id, events) => write(id, events),
  };
}

async function followJournals(clock: Clock, over: AbortSignal, look: () => Promise<void>): Promise<void> {
  while (!over.aborted) {
    await clock.sleep(LOOK_EVERY_MS, over).catch(discardAs('wait-ended')); // only the end rejects it
    if (!over.aborted) await look();
  }
}

function isSame({ incident, impact, people, postMortem }: IncidentState, changes: IncidentEdits): boolean {
  const now = { title: incident.title, severity: incident.severity, startedMs: incident.startedMs, impact, people };
  const { postMortem: written, ...rest } = changes;
  const same = <T extends object>(before: T, after: Partial<T>): boolean =>
    Object.entries(after).every(
      ([name, value]) => value === undefined || JSON.stringify(before[name as keyof T]) === JSON.stringify(value),
    );
  return same(now, rest) && same(postMortem, written ?? {});
}

function beginsLater(): AppError {
  return appError('bad_request', 'incidents.trouble-cannot-begin-future', {}, { details: { field: 'startedMs' } });
}
