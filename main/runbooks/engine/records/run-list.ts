// All runs this console knows: its own, those of earlier processes, and those of other consoles. It reads their
// journals and never writes to them. Only open and recent runs stay in memory. A `RunView` is what screens watch of one run.

import { discardAs } from '../../../../shared/errors/discard.ts';
import {
  isRunActive,
  isRunFinished,
  RUN_TABLES,
  RUNS_TABLES,
  type RunMeasure,
  type WriteProbeSample,
  type RunsState,
  type RunState,
  type RunSummary,
} from '../../../../shared/model/run.ts';
import { type Progress } from '../../../../shared/model/runs/progress.ts';
import type { RunFilter } from '../../../../shared/model/runs/history.ts';
import type { Text } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import { activateWhileSubscribed, createLiveState, type Live } from '../../../kit/live.ts';
import { mayProcessBeAlive } from '../../../kit/process/process-identity.ts';
import type { RunbookEngineOptions } from '../engine-options.ts';
import { changeStampOf, isJournalDismissed, journalFile, runsFolder, type JournalEntry } from './journal.ts';
import { loadRun } from './load-run.ts';
import { closedRunsToList, createRunIndex, isRunClosed, newestRunFirst } from './run-index.ts';
import { applyJournalEntry, withUpdatedStep, type RunRecord } from './run-record.ts';

export interface RunList {
  /** Every open run, however old, and the closed ones that `closedRunsToList` selects. */
  readonly runs: Live<RunsState>;
  /** Of any run that has a journal. */
  find(runId: string): RunView | undefined;
  /** The same. Throws `not_found`. */
  view(runId: string): RunView;
  /** The runs that go on, were interrupted, or left something to clean up. */
  open(): readonly RunRecord[];
  /** Searches all runs. Newest first. */
  history(filter: RunFilter): Promise<readonly RunSummary[]>;
  /** Adds a run that has just begun. */
  add(record: RunRecord): RunView;
  /** Removes a run whose journal was dismissed. */
  remove(runId: string): void;
  /** Reads now what the team's history has brought. */
  refresh(): Promise<void>;
}

const FOLLOW_EVERY_MS = 1500;
const CHECK_ALL_EVERY_MS = 10 * 60_000;
/** Beside the recent runs, so many of those that were used last stay in memory. */
const KEPT_CLOSED_VIEWS = 50;

/** Resolves once the runs are listed. `isOwn`: true while this process runs it, so that its journal tells nothing new. */
export async function createRunList(
  { dataFolder, cacheFolder, clock, lifetime, onRunEvent, isWatchedFromAfar, team }: RunbookEngineOptions,
  isOwn: (runId: string) => boolean,
): Promise<RunList> {
  const index = createRunIndex(dataFolder, cacheFolder, team);
  /** The one that was used last comes last. */
  const views = new Map<string, RunView>();
  const watched = new Set<string>();
  const runs = createLiveState<RunsState>({ runs: {} }, RUNS_TABLES);
  /** The stamps of the open runs' journals when they were last read. */
  let followed = new Map<string, number | undefined>();
  let recentIds: ReadonlySet<string> = new Set();
  let scannedStamp = 0;
  /** The runs to which other machines have added since they were read. */
  const arrived = new Set<string>();
  let hasArrivals = false;
  /** The scorecard and the roadmap ask many times at once. */
  let searching: Promise<readonly RunSummary[]> | undefined;

  const open = (): RunRecord[] =>
    [...views.values()].map((view) => view.record()).filter((record) => !isRunClosed(record));

  function markUsed(runId: string, view: RunView): RunView {
    views.delete(runId);
    views.set(runId, view);
    return view;
  }

  function show(run: RunSummary, isNews: boolean): void {
    runs.update((state) => tableOf(Object.values({ ...state.runs, [run.id]: run })));
    if (isNews) onRunEvent?.(run);
  }

  function keep(record: RunRecord): RunView {
    const { id } = record.state.run;
    const { live, ...rest } = createRunView(record, isWatchedFromAfar);
    const whileWatched = (): (() => void) => {
      watched.add(id);
      return () => void watched.delete(id);
    };
    const view = { ...rest, live: activateWhileSubscribed(live, whileWatched) };
    live.subscribe((_rev, patch) => {
      if (patch.set?.['run'] === undefined) return;
      markUsed(id, view);
      show(live.get().state.run, true);
    });
    const spare = [...views].filter(
      ([other, each]) => isRunClosed(each.record()) && !recentIds.has(other) && !watched.has(other) && !isOwn(other),
    );
    for (const [other] of spare.slice(0, -KEPT_CLOSED_VIEWS)) views.delete(other);
    return markUsed(id, view);
  }

  function add(record: RunRecord, isNews = true): RunView {
    const view = keep(record);
    show(record.state.run, isNews);
    return view;
  }

  function find(runId: string): RunView | undefined {
    const view = views.get(runId);
    if (view) return markUsed(runId, view);
    const record = loadRun(dataFolder, runId, team);
    if (record === null) return undefined;
    return isRunClosed(record) ? keep(record) : add(record);
  }

  function remove(runId: string): void {
    views.delete(runId);
    runs.update((state) => tableOf(Object.values(state.runs).filter(({ id }) => id !== runId)));
  }

  /** Reads the journals of other consoles that may tell something new. */
  function readOpenRuns(isStart: boolean): void {
    for (const runId of new Set([...followed.keys(), ...open().map(({ state }) => state.run.id), ...arrived])) {
      const view = views.get(runId);
      const before = view?.record();
      if (isOwn(runId)) continue;
      const hasArrived = arrived.delete(runId);
      if (before ? isRunClosed(before) && !hasArrived : !followed.has(runId)) continue;
      const stamp = changeStampOf(journalFile(dataFolder, runId));
      // The journal tells neither of a process that has died, nor of another machine's progress.
      const mayHaveChanged =
        before &&
        isRunActive(before.state.run.status) &&
        (before.state.run.console || !mayProcessBeAlive(before.owner));
      const mayBeBack =
        before?.mayLackEntries && team!.signOfLife(before.state.run.console!.id, runId)?.isGone === false;
      if (before?.isDamaged && isJournalDismissed(dataFolder, runId)) remove(runId);
      if (followed.get(runId) === stamp && !mayHaveChanged && !mayBeBack && !hasArrived) continue;
      const record = loadRun(dataFolder, runId, team);
      followed.set(runId, stamp);
      if (record === null) continue;
      const { status } = record.state.run;
      // This process may know of an end that a full disk kept from the journal.
      const isBehind =
        before &&
        isRunFinished(before.state.run.status) &&
        isRunActive(status) &&
        record.owner.pid === process.pid &&
        !record.state.run.console;
      if (!view) add(record, !isStart || status === 'interrupted');
      else if (!isBehind) view.change(() => record);
    }
  }

  async function scan(checksAll: boolean): Promise<void> {
    const stamp = changeStampOf(runsFolder(dataFolder));
    const { listed, openIds } = await index.scan(checksAll);
    scannedStamp = stamp;
    followed = new Map(openIds.map((id) => [id, followed.get(id)]));
    runs.update((state) => {
      const shown = Object.values(state.runs).filter(({ id }) => views.has(id));
      const all = Object.values({
        ...state.runs,
        ...Object.fromEntries([...listed, ...shown].map((run) => [run.id, run])),
      });
      recentIds = new Set(closedRunsToList(all.filter(({ status }) => isRunFinished(status))).map(({ id }) => id));
      return tableOf(all.filter(({ id }) => recentIds.has(id) || views.has(id)));
    });
  }

  let refreshed = Promise.resolve();
  function refresh(): Promise<void> {
    const read = async (): Promise<void> => {
      const isNews = hasArrivals;
      hasArrivals = false;
      if (isNews) await scan(false);
      readOpenRuns(false);
    };
    return (refreshed = refreshed.then(read, read));
  }

  async function follow(until: AbortSignal): Promise<void> {
    let [checkedMs, wasChanged] = [clock.now(), false];
    const poll = async (): Promise<void> => {
      const isChanged = changeStampOf(runsFolder(dataFolder)) !== scannedStamp;
      const checksAll = Math.abs(clock.now() - checkedMs) > CHECK_ALL_EVERY_MS;
      if (checksAll) checkedMs = clock.now();
      // A second change within one tick of the disk's clock may leave the same stamp.
      if (checksAll || isChanged || wasChanged) await scan(checksAll);
      wasChanged = isChanged;
      await refresh();
    };
    for (;;) {
      await clock.sleep(FOLLOW_EVERY_MS, until).catch(discardAs('wait-ended')); // the console closes
      if (until.aborted) return;
      await poll().catch(discardAs('tried-again')); // the next poll tries again
    }
  }

  const stopListening = team?.onChange((kind, runIds) => {
    if (kind !== 'run') return;
    for (const runId of runIds) arrived.add(runId);
    hasArrivals = true;
  });
  await scan(false);
  readOpenRuns(true);
  const closing = new AbortController();
  const following = follow(closing.signal);
  lifetime.add(async () => {
    stopListening?.();
    closing.abort();
    await following;
  });

  return {
    runs,
    find,
    view(runId) {
      const view = find(runId);
      if (!view) throw appError('not_found', 'runbook.no-run', { runId });
      return view;
    },
    open,
    history: async ({ profileId, runbookIds, limit }) =>
      (await (searching ??= index.all().finally(() => (searching = undefined))))
        .map((run) => views.get(run.id)?.record().state.run ?? run)
        .filter(
          (run) => (profileId ?? run.profileId) === run.profileId && (runbookIds?.includes(run.runbookId) ?? true),
        )
        .sort(newestRunFirst)
        .slice(0, limit),
    add,
    remove,
    refresh,
  };
}

function tableOf(runs: readonly RunSummary[]): RunsState {
  return { runs: Object.fromEntries(runs.toSorted((a, b) => (a.id < b.id ? 1 : -1)).map((run) => [run.id, run])) };
}

/** What watchers see of one run. */
export interface RunView {
  readonly live: Live<RunState>;
  record(): RunRecord;
  apply(entry: JournalEntry): void;
  /** Shows a change that the journal does not hold, for example what the servers said of an interrupted run. */
  change(change: (record: RunRecord) => RunRecord): void;
  note(stepId: string, reading: Text): void;
  progress(stepId: string, progress: Progress): void;
  measure(name: string, measure: RunMeasure): void;
  probe(point: WriteProbeSample): void;
}

const SHOW_EVERY_MS = 60;
const PROBE_BUCKET_MS = 20;

/** The longer a run takes, the less often its progress crosses a slow link: from twice a second to every ten seconds. */
const farPauseMs = ({ state }: RunRecord): number =>
  Math.min(10_000, Math.max(500, (Date.now() - state.run.startedMs) / 30));

/** Shows journal entries at once. Gathers progress and probe points, which may come a thousand times a second. */
export function createRunView(initial: RunRecord, isWatchedFromAfar = false): RunView {
  let record = initial;
  let timer: NodeJS.Timeout | undefined;
  const shown = createLiveState<RunState>(initial.state, RUN_TABLES);

  function show(): void {
    clearTimeout(timer);
    timer = undefined;
    shown.update(() => record.state);
  }

  function change(next: (record: RunRecord) => RunRecord): void {
    record = next(record);
    show();
  }

  function gather(next: (record: RunRecord) => RunRecord): void {
    record = next(record);
    timer ??= setTimeout(show, isWatchedFromAfar ? farPauseMs(record) : SHOW_EVERY_MS);
  }

  function gatherState(next: (state: RunState) => Partial<RunState>): void {
    gather((before) => ({ ...before, state: { ...before.state, ...next(before.state) } }));
  }

  return {
    live: shown,
    record: () => record,
    change,
    apply: (entry) => change((before) => applyJournalEntry(before, entry)),
    note: (stepId, reading) => gather((before) => withUpdatedStep(before, stepId, { reading })),
    progress: (stepId, progress) => gather((before) => withUpdatedStep(before, stepId, { progress })),
    measure: (name, measure) => gatherState(({ measures }) => ({ measures: { ...measures, [name]: measure } })),
    probe: (point) => gatherState(({ probe }) => ({ probe: withProbePoint(probe, point) })),
  };
}

/** Keeps the worst point of every 20 ms. A failed write is worse than any latency. */
function withProbePoint(probe: RunState['probe'], point: WriteProbeSample): RunState['probe'] {
  const bucket = String(Math.floor(point[0] / PROBE_BUCKET_MS));
  const before = probe[bucket];
  const isWorse = !before || (before[1] !== null && (point[1] === null || point[1] > before[1]));
  return isWorse ? { ...probe, [bucket]: point } : probe;
}
