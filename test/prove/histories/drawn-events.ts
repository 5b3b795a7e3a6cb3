// A proof whose seeds each draw a few events, and then restore every time that was noted on the way.

import { runSliceHousekeeping } from '../../../main/backup/continuous/housekeeping.ts';
import type { BackupSliceAdapter } from '../../../main/backup/continuous/slice-kind.ts';
import { withWorkerPool } from '../../../main/backup/workers/worker-pool.ts';
import { createBackupTimelineReader } from '../../../main/features/timeline/read-timeline.ts';
import { Lifetime } from '../../../shared/lifetime.ts';
import { restoreParamsBeforeEvents } from '../../../shared/timeline/marks.ts';
import type { BackupBench, Parameters } from '../../integration/backup-bench.ts';
import { Unavailable } from '../../runner/unavailable.ts';
import { oneOf, seededRandom, verdictOf, type Prove } from '../proof.ts';

export interface Scene {
  readonly events: Readonly<Record<string, () => Promise<unknown>>>;
  /** Writes, saves, and records what the server says it holds. */
  note(): Promise<unknown>;
  /** Resolves with the number of restores. Throws at the first that differs from its record. */
  judge(): Promise<number>;
}

const EVENTS = 3;

/** `only`: a pattern of the events' names. */
export function proveDrawn(
  what: string,
  open: (lifetime: Lifetime, random: () => number, seed: number) => Promise<Scene>,
): Prove {
  return async (count, { seed: first = 0, only = '' } = {}) => {
    const rows = [['seed', 'events', 'wrong']];
    const notRun = new Set<string>();
    let [restores, holding] = [0, 0];
    for (let seed = first; seed < first + count; seed += 1) {
      const [lifetime, random] = [new Lifetime(`seed ${seed}`), seededRandom(seed)];
      const drawn: string[] = [];
      try {
        const { events, note, judge } = await open(lifetime, seededRandom(~seed), seed);
        const names = Object.keys(events).filter((name) => new RegExp(only).test(name));
        while (drawn.length < Math.min(EVENTS, names.length)) {
          drawn.push(oneOf(random, names));
          await events[drawn.at(-1)!]!();
          await note();
        }
        restores += await judge();
        holding += 1;
        console.error(`${seed} | ${drawn.join(', ')} | holds`);
      } catch (error) {
        const row = [String(seed), drawn.join(', '), String(error).replace(/\s+/g, ' ').slice(0, 500)];
        if (error instanceof Unavailable) notRun.add(`${what}: ${error.message}`);
        else rows.push(row);
        console.error(row.join(' | '));
      }
      await lifetime.dispose();
    }
    const closing = `${holding} of ${count} ${what} are restored as they were, in ${restores} restores.`;
    return { rows, closing, ...verdictOf(restores, rows.length - 1, [...notRun]) };
  };
}

/** Housekeeping as it is days later: it merges the slices, and then removes their parts. */
export async function tidy(
  { catalogue: backups, context }: BackupBench,
  side: 'mongo' | 'redis',
  kind: BackupSliceAdapter,
): Promise<void> {
  for (const days of [2, 3]) {
    const clock = { ...context.clock, now: () => Date.now() + days * 86_400_000 };
    const about = { profileId: 'bench', operator: 'tester', storeId: 'here', copyTo: [], signal: context.signal };
    await withWorkerPool((pool) =>
      runSliceHousekeeping({ ...about, side, pool, clock, backups, kind, mayRemove: () => true }),
    );
  }
}

/** What the timeline offers for its newest mark. */
export async function offeredRestore(
  { catalogue, context: { clock } }: BackupBench,
  lifetime: Lifetime,
): Promise<Parameters> {
  const asked = { profileId: 'bench', lengthMs: 3_600_000, patienceMs: 60_000 };
  const [mark] = (await createBackupTimelineReader({ clock, lifetime })(catalogue, asked)).marks;
  if (!mark?.isRestorable) throw new Error('the timeline offers no restore');
  return restoreParamsBeforeEvents([mark]);
}
