// Reads the server logs of all open connections, each as often as its reader asks for.

import { isCooldownOver } from '../../../../shared/clock.ts';
import type { FleetEvent } from '../../../../shared/model/health.ts';
import type { AllProfilesMonitor } from '../watch-all.ts';
import { createServerLogEventReader } from './log-events.ts';

interface Cursor {
  readonly read: ReturnType<typeof createServerLogEventReader>;
  readonly atMs: number;
  readonly restMs: number;
}

/** `onEvents` returns false if it cannot record them now. The logs are then read from their beginning again. */
export function createServerLogCollector(
  signal: AbortSignal,
  onEvents: (profileId: string, events: readonly FleetEvent[]) => boolean,
): (sessions: ReturnType<AllProfilesMonitor['sessions']>, nowMs: number) => Promise<void> {
  const cursors = new Map<string, Cursor>();
  return async (sessions, nowMs) => {
    const due = sessions.filter(([profileId]) => {
      const { atMs, restMs } = cursors.get(profileId) ?? { atMs: 0, restMs: 0 };
      return isCooldownOver(atMs + restMs, restMs, nowMs);
    });
    await Promise.all(
      due.map(async ([profileId, session]) => {
        const read = cursors.get(profileId)?.read ?? createServerLogEventReader();
        const { events, restMs } = await read(session, nowMs, AbortSignal.any([signal, session.ended]));
        cursors.set(profileId, { read, atMs: nowMs, restMs });
        if (events.length > 0 && !onEvents(profileId, events)) cursors.delete(profileId);
      }),
    );
  };
}
