// What a profile means for its session: how it begins, and what a changed one may change while it is open.

import type { Profile } from '../../../shared/model/profile.ts';
import { isJsonEqual } from '../../../shared/wire/same.ts';
import { isCooldownOver, type AbortSignalLike, type Clock } from '../../../shared/clock.ts';
import { isRunActive, type RunSummary } from '../../../shared/model/run.ts';
import { appError } from '../../kit/app-error.ts';

/** A production profile is looked at until somebody says otherwise, in every session anew. */
export function startsReadOnly({ environment }: Profile): boolean {
  return environment === 'production';
}

/** The newest name and rules, with the servers and stores that a session was opened with. */
export function profileWithSessionServers({ redis, mongo, apps, stores, backup }: Profile, newest: Profile): Profile {
  const { redis: _redis, mongo: _mongo, apps: _apps, backup: _backup, ...rules } = newest;
  return {
    ...rules,
    stores,
    ...(redis && { redis }),
    ...(mongo && { mongo }),
    ...(apps && { apps }),
    ...(backup && { backup }),
  };
}

export function isSameServers(a: Profile, b: Profile): boolean {
  return (
    isJsonEqual(a.redis ?? null, b.redis ?? null) &&
    isJsonEqual(a.mongo ?? null, b.mongo ?? null) &&
    isJsonEqual(a.apps ?? null, b.apps ?? null) &&
    isJsonEqual(a.ssh ?? null, b.ssh ?? null) &&
    isJsonEqual(a.kubernetes ?? null, b.kubernetes ?? null) &&
    isJsonEqual(a.stores, b.stores) &&
    isJsonEqual(a.backup ?? null, b.backup ?? null)
  );
}

/** MinIO's client takes `https://KEY:SECRET@host`. That would be stored in the clear. */
export function rejectCredentialsInS3Urls({ stores }: Profile, before: Profile | null): void {
  const added = stores.filter((store) => !before?.stores.some((old) => isJsonEqual(old, store)));
  const found = added.find((store) => store.kind === 's3' && store.endpoint?.includes('@'));
  if (found) throw appError('bad_request', 'fleet.login-in-endpoint', { store: found.id });
}

/** Other credentials or stores lead to the same servers still. */
export function hasSameSeeds(a: Profile, b: Profile): boolean {
  return isJsonEqual(
    [a.redis?.seeds ?? null, a.mongo?.seeds ?? null],
    [b.redis?.seeds ?? null, b.mongo?.seeds ?? null],
  );
}

// A production connection that was opened for changes becomes read-only again when nobody has used that for a while: whoever opened it
// may have gone home. Never during a run.

/** How changes are made use of: by runs. */
export interface RunActivity {
  readonly isRunning: boolean;
  /** When the last run ended that somebody began; 0 where there was none. */
  readonly lastEndedMs: number;
}

export interface ConnectionIdleOptions {
  readonly clock: Clock;
  readonly afterMs: number;
  readonly use: () => RunActivity;
  /** Hears when it will be; null while a run goes on. */
  readonly tell: (atMs: number | null) => void;
}

/** A run begins and ends without telling this file. */
const LOOK_MS = 5_000;

/** Resolves when it is time. Rejects with the signal's reason. */
export async function untilConnectionIdle(
  { clock, afterMs, use, tell }: ConnectionIdleOptions,
  signal: AbortSignalLike,
): Promise<void> {
  const openedMs = clock.now();
  for (;;) {
    const { isRunning, lastEndedMs } = use();
    const atMs = Math.max(openedMs, lastEndedMs) + afterMs;
    if (!isRunning && isCooldownOver(atMs, afterMs, clock.now())) return;
    tell(isRunning ? null : atMs);
    await clock.sleep(isRunning ? LOOK_MS : Math.min(LOOK_MS, atMs - clock.now()), signal);
  }
}

/** A schedule does not count as somebody who is there, or one that runs every ten minutes would keep production open for ever. Nor does a colleague. */
export function runActivityOf(runs: readonly RunSummary[], profileId: string): RunActivity {
  const own = runs.filter((run) => run.profileId === profileId && !run.console);
  return {
    isRunning: own.some(({ status }) => isRunActive(status)),
    lastEndedMs: Math.max(0, ...own.map(({ endedMs, scheduleId }) => (scheduleId === null ? (endedMs ?? 0) : 0))),
  };
}

/** People choose and confirm a connection by its name. Two that an earlier release gave one name can still be edited. */
export function requireFreeName({ id, name }: Profile, before: Profile | null, all: readonly Profile[]): void {
  if (name === before?.name || !all.some((other) => other.id !== id && other.name === name)) return;
  throw appError('conflict', 'settings.name-taken', { name }, { retryable: false });
}
