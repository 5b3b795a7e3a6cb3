// A production connection that was opened for changes becomes read-only again when nobody has used it for a while.

import type { FleetOptions } from '../fleet-options.ts';
import type { Session } from '../session.ts';
import type { ProfileRows } from './profile-rows.ts';
import { startsReadOnly, untilConnectionIdle } from './profile-rules.ts';

export interface IdleReadOnlyLock {
  /** Null while the connection is read-only, or in use. */
  locksAtMs(profileId: string): number | null;
  /** Call it whenever a session's read-only switch was set. */
  restart(session: Session): void;
}

export function createIdleReadOnlyLock(
  { clock, lockAfterMs, useOf, onLockedAgain, report }: FleetOptions,
  rows: ProfileRows,
): IdleReadOnlyLock {
  const timers = new Map<string, { readonly stop: AbortController; atMs: number | null }>();

  async function lockWhenUnused(session: Session): Promise<void> {
    const { id } = session.profile;
    const timer = { stop: new AbortController(), atMs: null as number | null };
    timers.set(id, timer);
    const signal = AbortSignal.any([timer.stop.signal, session.ended]);
    const tell = (atMs: number | null): void => {
      if (atMs === timer.atMs) return;
      timer.atMs = atMs;
      rows.refreshSoon();
    };
    try {
      await untilConnectionIdle({ clock, afterMs: lockAfterMs, use: () => useOf(id), tell }, signal);
    } catch (error) {
      if (!signal.aborted) throw error;
    }
    if (timers.get(id) === timer) timers.delete(id);
    if (signal.aborted || !startsReadOnly(session.profile)) return;
    session.setReadOnly(true);
    onLockedAgain(id);
    await rows.refresh();
  }

  return {
    locksAtMs: (profileId) => timers.get(profileId)?.atMs ?? null,
    restart(session) {
      timers.get(session.profile.id)?.stop.abort();
      timers.delete(session.profile.id);
      if (!session.isReadOnly() && startsReadOnly(session.profile)) void lockWhenUnused(session).catch(report);
    },
  };
}
