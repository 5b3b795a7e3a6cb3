// Finds runs among years of journals without reading them all. A run is closed once it has ended and left nothing to clean up, and its
// summary never changes after that. Only closed runs are cached: every other one is read from its journal.

import { setImmediate as nextTurn } from 'node:timers/promises';
import { isRunFinished, type RunSummary } from '../../../../shared/model/run.ts';
import { RECENT_RUNS } from '../../../../shared/model/runs/history.ts';
import { runbookIdOfRun } from '../../../../shared/runbook-id.ts';
import { openCacheFile } from '../../../kit/files/code-cache.ts';
import type { SharedRuns } from '../../../team/team-history.ts';
import { changeStampOf, journalFile, listRunIds } from './journal.ts';
import { loadRun } from './load-run.ts';
import { runNeedsRecovery, type RunRecord } from './run-record.ts';

export interface RunIndex {
  /** `checksAll` also notices a change to the journal of an old closed run, which Marsad itself never makes. */
  scan(checksAll: boolean): Promise<RunScan>;
  /** Every run. Nothing of them stays in memory. */
  all(): Promise<readonly RunSummary[]>;
}

interface RunScan {
  /** The closed runs that a console lists. */
  readonly listed: readonly RunSummary[];
  /** Also folders in which no run has begun yet. */
  readonly openIds: readonly string[];
}

interface ClosedRuns {
  readonly ids: string[];
  /** Of their journals, in the same order. */
  readonly stamps: number[];
  /** Of some or all of them. */
  readonly summaries: RunSummary[];
}

const JOURNALS_PER_TURN = 100;

export const isRunClosed = (record: RunRecord): boolean =>
  isRunFinished(record.state.run.status) && !runNeedsRecovery(record);

export const newestRunFirst = (a: RunSummary, b: RunSummary): number =>
  b.startedMs - a.startedMs || (a.id < b.id ? 1 : -1);

/** Those that ended last, and the last of each runbook and result on each connection, so that frequent runs do not hide rare ones. */
export function closedRunsToList(runs: readonly RunSummary[]): RunSummary[] {
  const kinds = new Set<string>();
  return runs
    .toSorted((a, b) => b.endedMs! - a.endedMs! || newestRunFirst(a, b))
    .filter((run, index) => {
      const kind = `${run.profileId} ${runbookIdOfRun(run)} ${run.status} ${run.dryRun}`;
      const isListed = index < RECENT_RUNS || !kinds.has(kind);
      kinds.add(kind);
      return isListed;
    });
}

export function createRunIndex(dataFolder: string, cacheFolder: string | undefined, team?: SharedRuns): RunIndex {
  // Every command reads the first, which is a tenth of the size of the second.
  const listCache = openCacheFile<ClosedRuns>(cacheFolder, 'run-list', dataFolder);
  const historyCache = openCacheFile<ClosedRuns>(cacheFolder, 'run-history', dataFolder);
  let unwritten: ClosedRuns | null = null;

  async function refresh(known: ClosedRuns | null, checksAll: boolean) {
    const stamps = new Map(known?.ids.map((id, index) => [id, known.stamps[index]!]));
    const summaries = new Map(known?.summaries.map((run) => [run.id, run]));
    const closed: ClosedRuns = { ids: [], stamps: [], summaries: [] };
    const open = new Map<string, RunSummary | undefined>();
    let [checked, hasNews] = [0, false];
    const shared = team?.names('run');
    for (const id of await listRunIds(dataFolder, shared?.keys())) {
      let [stamp, run] = [stamps.get(id), summaries.get(id)];
      if (stamp === undefined || run !== undefined || checksAll) {
        if ((checked += 1) % JOURNALS_PER_TURN === 0) await nextTurn();
        stamp = changeStampOf(journalFile(dataFolder, id)) + (shared?.get(id) ?? 0);
      }
      if (stamp !== stamps.get(id)) {
        const record = loadRun(dataFolder, id, team);
        run = record?.state.run;
        if (record === null || !isRunClosed(record)) {
          open.set(id, run);
          continue;
        }
        hasNews = true;
      }
      summaries.delete(id);
      closed.ids.push(id);
      closed.stamps.push(stamp);
      if (run) closed.summaries.push(run);
    }
    return {
      closed,
      open,
      isChanged: hasNews || closed.ids.length !== stamps.size,
      hasLostSummary: summaries.size > 0,
    };
  }

  return {
    async scan(checksAll) {
      const cached = await refresh(unwritten ?? listCache.read(), checksAll);
      // An older run takes the place of a listed one whose journal has gone.
      const { closed, open } = cached.hasLostSummary ? await refresh(null, true) : cached;
      const index = { ...closed, summaries: closedRunsToList(closed.summaries) };
      if (cached.isChanged)
        unwritten = closed.ids.length > RECENT_RUNS && (await listCache.write(index)) ? null : index;
      return { listed: index.summaries, openIds: [...open.keys()] };
    },
    async all() {
      const { closed, open, isChanged } = await refresh(historyCache.read(), true);
      if (isChanged && closed.ids.length > RECENT_RUNS) await historyCache.write(closed);
      return [...closed.summaries, ...open.values()].filter((run) => run !== undefined);
    },
  };
}
