// The runbook engine, and the door to this folder. It runs every runbook in the same way and knows none of them by name.
//
// The life of a run
//
//   plan     planning.ts asks the runbook for its steps and reads all checks. An operator confirms the plan by its hash.
//   start    start-run.ts locks the servers (target-locks.ts) and plans again. The run begins only if the hash is the same.
//   run      runner.ts keeps the run going in the background. execute.ts takes the steps in order, steps.ts runs one step.
//            Each change goes like this: check the lease, write the intent, act, ask the servers, write the result.
//   people   operator-commands.ts pauses, answers, notes and cancels, also from another console on this machine.
//   end      After a failure or a cancel, execute.ts cleans up. runner.ts writes the end to the journal and the audit log.
//
// If the console dies in between, the next one finds the journal and lists the run as interrupted (records/run-list.ts).
// recovery.ts asks the servers what has happened, and offers to resume, to undo or to stop.
//
// What these files share
//
//   runbook.ts         what a runbook is: a plan, its steps, and what they may reach
//   run-actions.ts     joins the files above; they are loaded when the first run is planned or handled
//   engine-options.ts  what the engine is made with
//   step-context.ts    what a running step may reach, and how long it may take
//   progress.ts        progress of a step, with rate and remaining time
//   records/           what is known of a run: journal.ts, its file, with one line per event, on disk before the run goes on;
//                      run-record.ts, the state that these lines tell; report.ts, a run as Markdown or PDF

import { discardAs } from '../../../shared/errors/discard.ts';
import type {
  ExportedDocument,
  Plan,
  RunbookInfo,
  RunsState,
  RunState,
  RunSummary,
} from '../../../shared/model/run.ts';
import type { RunFilter } from '../../../shared/model/runs/history.ts';
import type { RunRecoveryOptions } from '../../../shared/model/runs/recovery.ts';
import type { Language } from '../../../shared/text.ts';
import { withEngineRunTexts } from '../../../shared/texts/say-server.ts';
import { runbookIdOfRun } from '../../../shared/runbook-id.ts';
import { callCancelledError } from '../../../shared/wire/wire.ts';
import type { Live } from '../../kit/live.ts';
import type { LeaseName } from '../lease/lease.ts';
import type { RunbookEngineOptions, StartRunRequest } from './engine-options.ts';
import type { RunControlCommand } from './operator-commands.ts';
import type { RunRecoveryRequest } from './recovery.ts';
import { newestRunFirst } from './records/run-index.ts';
import { createRunList } from './records/run-list.ts';
import type { RunActions } from './run-actions.ts';
import { runbookTargetAreas } from './plan/target-areas.ts';
import { createRunWatcher } from './team/watch-runs.ts';
import { isRunHalfDone } from './records/run-record.ts';

export interface RunbookEngine {
  list(): readonly RunbookInfo[];
  /** Throws when there is no such runbook, or its file has a fault. */
  info(runbookId: string): RunbookInfo;
  plan(
    profileId: string,
    runbookId: string,
    parameters: Readonly<Record<string, string>>,
    from?: string | null,
  ): Promise<Plan>;
  /** Resolves with the run's id once the run has begun. `runs` and `run` tell the rest. */
  start(request: StartRunRequest): Promise<string>;
  /** The unfinished runs, the recent ones, and the last of each runbook and result. */
  readonly runs: Live<RunsState>;
  /** Of any run, however old. */
  summaryOf(runId: string): RunSummary | undefined;
  /** Searches all runs. Newest first. */
  history(filter: RunFilter): Promise<readonly RunSummary[]>;
  /** Throws `not_found`. For an interrupted run it also asks the servers what has happened. */
  run(runId: string): Live<RunState>;
  /** Stops a running run where that is safe. */
  cancel(runId: string): Promise<void>;
  /** Pauses the run after the step that is running now. */
  pause(runId: string): Promise<void>;
  continue(runId: string): Promise<void>;
  /** Answers the manual step at which the run waits. The answer is on disk before the run goes on. */
  answer(
    runId: string,
    answer: { readonly stepId: string; readonly value: string; readonly note: string },
  ): Promise<void>;
  note(runId: string, note: { readonly stepId: string | null; readonly text: string }): Promise<void>;
  /** Makes `to` the run's operator. */
  handOver(runId: string, change: { readonly to: string; readonly note: string }): Promise<void>;
  /** The ways out of an interrupted run, or of one that left something behind. Reads the servers and changes nothing. */
  ways(runId: string): Promise<RunRecoveryOptions>;
  /** Goes on from the first act that is not done. Like undo and stop, throws `conflict` if the hash of the way has changed. */
  resume(runId: string, choice: RunRecoveryRequest): Promise<void>;
  /** Cleans up what the run's acts left. */
  undo(runId: string, choice: RunRecoveryRequest): Promise<void>;
  /** Ends the run and leaves everything as it is. Touches no server. */
  stop(runId: string, choice: RunRecoveryRequest): Promise<void>;
  report(runId: string, format: 'markdown' | 'pdf', language?: Language): Promise<ExportedDocument>;
  /** The kinds of servers that it holds. */
  areas(runId: string): readonly LeaseName['area'][];
  /** The runs that have begun to change the servers, and wait for somebody to resume, undo or stop them. */
  halfDone(profileId: string): readonly RunSummary[];
  /** True while this process runs it. False if another console does. */
  isOwn(runId: string): boolean;
  /** Resolves when this process no longer runs it. */
  settled(runId: string): Promise<RunState>;
}

/** Resolves once the journals of earlier runs are read. */
export async function createRunbookEngine(options: RunbookEngineOptions): Promise<RunbookEngine> {
  const { library, lifetime } = options;
  let loaded: RunActions | undefined;
  const isOwn = (runId: string): boolean => loaded?.runner.active(runId) !== undefined;
  const list = await createRunList(options, isOwn);
  options.team?.watchRuns(createRunWatcher(options, options.team, list, isOwn));
  lifetime.add(() => loaded?.runner.close());

  async function actions(): Promise<RunActions> {
    if (loaded !== undefined) return loaded;
    const { createRunActions } = await import('./run-actions.ts');
    if (lifetime.ended) throw callCancelledError('runs');
    return (loaded ??= createRunActions(options, list));
  }
  const send = async (runId: string, command: RunControlCommand): Promise<void> =>
    (await actions()).send(runId, command);
  const ways = async (runId: string): Promise<RunRecoveryOptions> => (await actions()).ways(runId);

  return {
    list: () => library.infos().map(withEngineTexts),
    info: (runbookId) => withEngineTexts(library.info(runbookId)),
    plan: async (...asked) => (await actions()).plan(...asked),
    start: async (request) => (await actions()).start(request),
    runs: list.runs,
    summaryOf: (runId) => list.find(runId)?.record().state.run,
    history: list.history,
    run(runId) {
      const view = list.view(runId);
      if (view.record().state.run.status === 'interrupted') {
        void ways(runId).catch(discardAs('optional')); // shows what the servers say, or else what the journal says
      }
      return view.live;
    },
    cancel: (runId) => send(runId, { kind: 'cancel' }),
    pause: (runId) => send(runId, { kind: 'pause' }),
    continue: (runId) => send(runId, { kind: 'continue' }),
    answer: (runId, answer) => send(runId, { kind: 'answer', ...answer }),
    note: (runId, note) => send(runId, { kind: 'note', ...note }),
    handOver: (runId, change) => send(runId, { kind: 'handOver', ...change }),
    ways,
    resume: async (runId, choice) => (await actions()).resume(runId, choice),
    undo: async (runId, choice) => (await actions()).undo(runId, choice),
    stop: async (runId, choice) => (await actions()).stop(runId, choice),
    report: async (...asked) => (await actions()).report(...asked),
    areas(runId) {
      const { state, data, isOnlyShown, isOfOtherRelease } = list.view(runId).record();
      if (isOnlyShown || (isOfOtherRelease && state.run.console)) return ['redis', 'mongo'];
      const runbook = library.loaded()?.find(runbookIdOfRun(state.run));
      if (runbook !== undefined) return runbookTargetAreas(runbook, data);
      // It is the run of another console: its code is not loaded here yet, or it is a file that only that console has.
      library.load().catch((error: unknown) => options.report?.(error));
      return ['redis', 'mongo'];
    },
    halfDone: (profileId) =>
      list
        .open()
        .filter(isRunHalfDone)
        .map(({ state }) => state.run)
        .filter((run) => run.profileId === profileId)
        .sort(newestRunFirst),
    isOwn,
    async settled(runId) {
      const view = list.view(runId);
      await loaded?.runner.active(runId)?.ended;
      return view.live.get().state;
    },
  };
}

/** Screens find the engine's own words among the texts of a runbook. */
function withEngineTexts(info: RunbookInfo): RunbookInfo {
  return { ...info, texts: withEngineRunTexts(info.texts) };
}
