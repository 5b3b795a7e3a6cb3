// A restore or a revert that waits for the newest writes says so here. A follower in the same process then closes its slice early.

const awaitedMs = new Map<string, number>();

export function askToSaveWrites(profileId: string, upToMs: number): void {
  awaitedMs.set(profileId, upToMs);
}

/** The time up to which the writes were last asked for, or 0. */
export const awaitedWritesUpToMs = (profileId: string): number => awaitedMs.get(profileId) ?? 0;
