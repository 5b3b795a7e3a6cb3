// The verdict comes from the applications' ledgers alone. Work that they acknowledged is there once, and they go on working.

import { setTimeout as sleep } from 'node:timers/promises';
import type { Entry, Traits } from './application.ts';

/** What a plan said before its run. It covers only the work of that time. */
export interface Notice {
  /** `lost`: work acknowledged in this time may be gone. `repeated`: work under way in this time may be done once more. */
  readonly of: 'lost' | 'repeated';
  readonly fromMs: number;
  readonly toMs: number;
}

export interface Finding {
  readonly id: string;
  readonly fault: 'lost' | 'repeated' | 'broken';
  readonly isAnnounced: boolean;
}

/** A job that has run and still waits counts as repeated: it would run again. */
export function findingsOf(
  kind: Traits['kind'],
  ledger: readonly Entry[],
  stored: readonly string[],
  notices: readonly Notice[],
  untilMs: number,
): Finding[] {
  const covering = (of: Notice['of'], entries: readonly Entry[]): number => {
    const times = entries.map(({ atMs }) => atMs);
    const [firstMs, lastMs] = [Math.min(...times), Math.max(...times)];
    return notices.filter((each) => each.of === of && firstMs <= each.toMs && lastMs >= each.fromMs).length;
  };
  const copies = Map.groupBy(stored, (id) => id);
  return [...Map.groupBy(ledger, ({ id }) => id)].flatMap(([id, entries]): Finding[] => {
    const [acknowledged, done, broken] = (['acknowledged', 'done', 'broken'] as const).map((event) =>
      entries.filter((entry) => entry.event === event),
    ) as [Entry[], Entry[], Entry[]];
    const times = done.length + (copies.get(id)?.length ?? 0);
    const life = [...acknowledged, ...done.slice(0, 1)];
    if (times > 1) return [{ id, fault: 'repeated', isAnnounced: times - 1 <= covering('repeated', life) }];
    // No notice covers half a file.
    if (broken.length > 0) return [{ id, fault: 'broken', isAnnounced: false }];
    const isOwed = kind !== 'fleeting' && acknowledged.some(({ atMs }) => atMs <= untilMs);
    return times === 0 && isOwed ? [{ id, fault: 'lost', isAnnounced: covering('lost', acknowledged) > 0 }] : [];
  });
}

/** Says what has stopped, if anything has. */
export function standstillOf(traits: Traits, ledger: readonly Entry[], sinceMs: number): string | undefined {
  const recent = ledger.filter(({ atMs }) => atMs > sinceMs);
  const taken = new Set(recent.filter(({ event }) => event === 'acknowledged').map(({ id }) => id));
  if (taken.size === 0) return 'takes no new work';
  if (traits.kind !== 'store' && !recent.some(({ event, id }) => event === 'done' && taken.has(id)))
    return 'does no new work';
  // One run may be left over from before. The second shows that the job was scheduled again.
  if (traits.hasRepeatingJob && recent.filter(({ event }) => event === 'tick').length < 2)
    return 'no longer runs its repeating job';
  return undefined;
}

/** Work under way looks lost or repeated for a moment. So only complaints that outlast the patience count. */
export async function lastingComplaints(patienceMs: number, look: () => Promise<string[]>): Promise<string[]> {
  for (const endMs = Date.now() + patienceMs; ; await sleep(1000)) {
    const complaints = await look().catch((error: Error) => [error.message]);
    if (complaints.length === 0 || Date.now() > endMs) return complaints;
  }
}
