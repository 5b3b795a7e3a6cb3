// Writes the timelines of open incidents: events of the servers, runs, entries of the audit log. It watches a profile while one of its
// incidents is open, and only reads. On each machine one process writes; when it ends, another takes over.

import { mkdir } from 'node:fs/promises';
import type { Clock } from '../../../shared/clock.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import type { Lifetime } from '../../../shared/lifetime.ts';
import type { FleetState } from '../../../shared/model/fleet.ts';
import type { RunsState } from '../../../shared/model/run.ts';
import type { AuditEntry } from '../../kit/audit/audit-log.ts';
import type { Session } from '../../fleet/session.ts';
import { tryAcquireWriterLock } from '../../kit/files/file-lock.ts';
import type { Live } from '../../kit/live.ts';
import { incidentFolder, type ObservedIncidentEvent } from './incident-journal.ts';
import type { Incidents } from './incidents.ts';
import { unrecordedIncidentEvents, incidentWindowStartMs } from './news.ts';
import { engineText } from '../../../shared/texts/texts.ts';

export interface IncidentTimelineOptions {
  readonly incidents: Incidents;
  readonly dataFolder: string;
  readonly clock: Clock;
  readonly lifetime: Lifetime;
  /** Undefined while the profile is not connected. */
  sessionOf(profileId: string): Session | undefined;
  readonly runs: Live<RunsState>;
  changesServers(runbookId: string): boolean;
  /** Audit entries of a profile from that moment on. */
  auditSince(profileId: string, fromMs: number): Promise<readonly AuditEntry[]>;
  readonly report: (error: unknown) => void;
}

interface Recording {
  /** Gives the pen back. */
  release(): Promise<void>;
  session: Session | undefined;
  /** It has read the servers at least once, and compares from then on. */
  isWatching: boolean;
  unwatch(): void;
}

const LOOK_EVERY_MS = 1_000;

export function startIncidentTimelineWriter(options: IncidentTimelineOptions): void {
  const { incidents, clock, lifetime, report } = options;
  const recordings = new Map<string, Recording>();
  const over = new AbortController();
  let wake: () => void = () => {};

  async function begin(id: string): Promise<Recording | undefined> {
    const folder = incidentFolder(options.dataFolder, id);
    await mkdir(folder, { recursive: true, mode: 0o700 }); // another console may have declared it
    // Not a lock on the journal itself: everybody adds to that.
    const release = await tryAcquireWriterLock(folder, () => void recordings.delete(id));
    if (release === undefined) return undefined;
    const recording: Recording = { release, session: undefined, isWatching: false, unwatch: () => {} };
    recordings.set(id, recording);
    return recording;
  }

  async function end(id: string, recording: Recording): Promise<void> {
    recordings.delete(id);
    recording.unwatch();
    await recording.release();
  }

  async function record(id: string): Promise<void> {
    const { profileId } = incidents.record(id).state.incident;
    const session = options.sessionOf(profileId);
    const recording = recordings.get(id) ?? (await begin(id));
    if (recording === undefined) return;
    watch(recording, session);
    const nowMs = clock.now();
    const known = incidents.record(id);
    const fleet = readingOf(session);
    const begins = fleet !== null && !recording.isWatching;
    recording.isWatching = fleet !== null;
    const news = unrecordedIncidentEvents(known, {
      fleet,
      runs: Object.values(options.runs.get().state.runs),
      audit: await options.auditSince(profileId, incidentWindowStartMs(known)),
      nowMs,
      changesServers: options.changesServers,
    });
    const isOpen = incidents.record(id).state.incident.closedMs === null; // it may have been closed meanwhile
    if (isOpen && recordings.get(id) === recording)
      await incidents.saw(id, [...(begins ? [beganToWatch(nowMs)] : []), ...news]);
  }

  /** Watching is what makes the session poll. */
  function watch(recording: Recording, session: Session | undefined): void {
    if (recording.session === session) return;
    recording.unwatch();
    recording.session = session;
    recording.isWatching = false;
    recording.unwatch = session?.fleet.subscribe(() => wake()) ?? (() => {});
  }

  async function look(): Promise<void> {
    const { incidents: all } = incidents.all.get().state;
    for (const [id, recording] of recordings) if (all[id]?.closedMs !== null) await end(id, recording);
    for (const { id, closedMs } of Object.values(all)) if (closedMs === null) await record(id).catch(report);
  }

  async function loop(): Promise<void> {
    while (!over.signal.aborted) {
      const woken = new AbortController();
      wake = () => woken.abort();
      await look().catch(report);
      await clock.sleep(LOOK_EVERY_MS, AbortSignal.any([over.signal, woken.signal])).catch(discardAs('wait-ended'));
    }
  }

  lifetime.add(options.runs.subscribe(() => wake()));
  lifetime.add(incidents.all.subscribe(() => wake()));
  const looping = loop();
  lifetime.add(async () => {
    over.abort();
    await looping;
    for (const [id, recording] of recordings) await end(id, recording);
  });
}

/** Null while the profile is not connected, or was not read yet. */
function readingOf(session: Session | undefined): FleetState | null {
  const state = session?.fleet.get().state;
  return state !== undefined && state.clock.tick > 0 ? state : null;
}

function beganToWatch(atMs: number): ObservedIncidentEvent {
  return {
    type: 'saw',
    subject: { kind: 'watch', isFull: false },
    entry: {
      atMs,
      kind: 'incident',
      health: 'unknown',
      title: engineText('incident.watching'),
      detail: null,
      detailText: null,
      by: null,
      runId: null,
    },
  };
}
