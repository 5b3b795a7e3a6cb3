// The RPO of continuous backup: how long ago the newest write that can be restored was made. Pure.

import type { ContinuousBackupDatabase } from '../model/continuous.ts';
import type { Profile } from '../model/profile.ts';

/** Three times what is promised: an election or a takeover is no reason to warn. */
export const RPO_WARNING_MS = 30_000;
export const RPO_CRITICAL_MS = 5 * 60_000;

export function profileDatabaseKinds(
  profile: Pick<Profile, ContinuousBackupDatabase>,
): readonly ContinuousBackupDatabase[] {
  return (['mongo', 'redis'] as const).filter((database) => profile[database] !== undefined);
}

export function databaseKindLabel(database: ContinuousBackupDatabase): string {
  return database === 'mongo' ? 'MongoDB' : 'Redis';
}

export function rpoOf(savedUpToMs: number | null, nowMs: number): number | null {
  return savedUpToMs === null ? null : Math.max(0, nowMs - savedUpToMs);
}

export function isRpoLate(rpoMs: number): boolean {
  return rpoMs > RPO_WARNING_MS;
}
