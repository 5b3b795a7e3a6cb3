// Works out from the journal and the servers whether an interrupted run can be resumed, undone or stopped, and what each would do. It changes nothing.

import { createHash } from 'node:crypto';
import { AppError } from '../../../../shared/errors.ts';
import { discard, discardAs } from '../../../../shared/errors/discard.ts';
import type { RunRecoveryOption, RunRecoveryOptions } from '../../../../shared/model/runs/recovery.ts';
import { runbookIdOfRun } from '../../../../shared/runbook-id.ts';
import { joinWordings, text, type Text, type Wording } from '../../../../shared/text.ts';
import { appError, errorPart, errorWording } from '../../../kit/app-error.ts';
import { toMongoError } from '../../../servers/mongo/errors.ts';
import { stepsOfRun } from '../planning.ts';
import type { JournalEntry, StepCompletionVerdict } from '../records/journal.ts';
import { loadRun } from '../records/load-run.ts';
import { canonicalJson } from '../records/plan-hash.ts';
import { createRunView, type RunList, type RunView } from '../records/run-list.ts';
import {
  applyJournalEntry,
  runNeedsRecovery,
  untrustedConsoleOf,
  withStepVerdicts,
  type RunRecord,
} from '../records/run-record.ts';
import type { ActStep, RunbookContext, RunbookLibrary, Step } from '../runbook.ts';
import { findChangesSince, type InterruptedRun } from './changes-since.ts';
import { claimOf } from './claim.ts';
import type { RunbookEngineParts } from '../start-run.ts';
import { createStepContext, journalOfRun, NEVER_ABORTED_SIGNAL, rejectJournalWrite } from '../step-context.ts';
import { completionOfBegunAct, hasRunCommitted, pollStepCompletion } from '../steps.ts';
import { actsBeyondJournal, requireNotRunningElsewhere, takeOverObstacle } from '../team/take-over.ts';
import { runbookTargetAreas } from '../plan/target-areas.ts';

export function requireRecoverable(record: RunRecord): void {
  if (runNeedsRecovery(record)) return;
  requireNotRunningElsewhere(record.state.run);
  const { id, status } = record.state.run;
  throw appError('conflict', 'runbook.run-not-interrupted', { id, status }, { retryable: false });
}

export interface FoundWays extends RunRecoveryOptions {
  /** Of the acts that another console may have begun without getting that into the history. */
  readonly intents: readonly JournalEntry[];
}

/** What the journal and the servers tell about the run. */
interface Findings {
  readonly record: RunRecord;
  /** Why neither a resume nor an undo is allowed, although the run's steps are known. */
  readonly refusal: Text | null;
  /** Null if this version cannot make the run's steps: another version began it, or the runbook is gone or has other steps now. */
  readonly steps: readonly Step[] | null;
  /** What the servers say of the acts that began. */
  readonly verdicts: ReadonlyMap<string, StepCompletionVerdict>;
  /** What others have done to the run's target since. */
  readonly changes: readonly Wording[];
  readonly hasCommitted: boolean;
  /** Why the servers could not be read, or null. */
  readonly unread: Wording | null;
}

/** `context` is an error if there is none. The journal is read again, because what the servers said before does not count. */
export async function findWays(
  parts: RunbookEngineParts,
  view: RunView,
  context: RunbookContext | AppError,
): Promise<FoundWays> {
  const { options, list } = parts;
  const { dataFolder, clock, team } = options;
  const library = await options.library.load();
  const runId = view.record().state.run.id;
  let record = loadRun(dataFolder, runId, team) ?? view.record();
  requireRecoverable(record);
  const runbook = library.find(runbookIdOfRun(record.state.run));
  const known = knownSteps(library, record);
  const isReadable = runbook && known && !(context instanceof AppError);
  const refusal = isReadable ? await takeOverObstacle(parts, record, { runbook, steps: known }, context.profile) : null;
  const steps = refusal ? null : known;
  const intents: JournalEntry[] = [];
  const verdicts = new Map<string, StepCompletionVerdict>();
  let trouble =
    context instanceof AppError
      ? context
      : await readServers(context, runbook && steps ? runbookTargetAreas(runbook, record.data) : []);
  let changes: readonly Wording[] = [];
  if (runbook && steps && !(context instanceof AppError)) {
    const seen = await observeActs(steps, record, context);
    for (const step of actsBeyondJournal(record, steps)) {
      if ([...seen.values()].some((verdict) => verdict !== 'done')) break;
      intents.push({ type: 'intent', step: step.id, atMs: clock.now() });
      record = applyJournalEntry(record, intents.at(-1)!);
      seen.set(step, (await observeActs([step], record, context)).get(step)!);
    }
    for (const [step, verdict] of seen) verdicts.set(step.id, completionOfBegunAct(record, step, verdict));
    const effective = [...seen].flatMap(([{ id }, verdict]) => (verdict === 'done' ? id : []));
    const journal = journalOfRun({ view: createRunView(record), write: rejectJournalWrite });
    const laterRuns = await laterRunsOf(record, list, library);
    try {
      if (trouble === null)
        changes = await findChangesSince({ runbook, record, steps, journal, effective, laterRuns }, context);
    } catch (error) {
      trouble = error instanceof AppError ? error : toMongoError(error, errorPart('server.primary'));
    }
  }
  if (view.record().state.run.status === 'interrupted') view.change(() => withStepVerdicts(record, verdicts));
  // The change may be the work of this very run, which a colleague has finished.
  const mayBeFinished = changes.length > 0 && team?.mayLackNews(record.state.run.profileId) === true;
  const findings = {
    record,
    refusal: mayBeFinished ? text('engine.way.behind') : refusal,
    steps,
    verdicts,
    changes,
    hasCommitted: !(context instanceof AppError) && (await hasRunCommitted(steps ?? [], record, context)),
    unread: trouble && errorWording(trouble),
  };
  const { run, plan } = record.state;
  const newPlan = {
    runbookId: run.ownRunbook ? runbookIdOfRun(run) : run.runbookId,
    parameters: plan.parameters,
    label: text('engine.way.new-plan'),
  };
  const ways = [resumeWay(findings), undoWay(findings), stopWay(findings)];
  return {
    intents,
    runId,
    readAtMs: clock.now(),
    serversRead: trouble === null,
    ...(record.isDamaged && { isDamaged: true }),
    ...(record.takenFrom.length > 0 && { takenFrom: record.takenFrom }),
    ...((changes.length > 0 || refusal) && !mayBeFinished && run.status === 'interrupted' && { newPlan }),
    ways: ways.map((way) => ({ ...way, hash: hashOf(record, way) })),
  };
}

async function laterRunsOf(
  { state: { run } }: RunRecord,
  list: RunList,
  library: RunbookLibrary,
): Promise<InterruptedRun['laterRuns']> {
  const later = (await list.history({ profileId: run.profileId })).filter(({ startedMs }) => startedMs > run.startedMs);
  return later.flatMap((other) => {
    const runbook = library.find(runbookIdOfRun(other));
    const record = runbook && runbook.effect !== 'read' ? list.find(other.id)?.record() : undefined;
    const steps = record && knownSteps(library, record);
    const claim = runbook && steps && claimOf(runbook, record, steps);
    return claim ? [{ claim, hasActed: record.begun.length > 0 }] : [];
  });
}

function knownSteps(library: RunbookLibrary, record: RunRecord): readonly Step[] | null {
  const runbook = library.find(runbookIdOfRun(record.state.run));
  try {
    return runbook === undefined || record.isDamaged || record.isOfOtherRelease || record.isOnlyShown
      ? null
      : stepsOfRun(runbook, record);
  } catch (error) {
    discard('unknown', error);
    return null; // a runbook that the run calls has changed or is gone
  }
}

/**
 * Reads all servers once, because a console that has just started knows no node by its id before. Returns the error of the
 * servers that the run is about. The others may be down.
 */
async function readServers(
  { redis, mongo }: RunbookContext,
  areas: ReturnType<typeof runbookTargetAreas>,
): Promise<AppError | null> {
  const [ofRedis, ofMongo] = await Promise.allSettled([redis?.read(), mongo?.read()]);
  const readings = { redis: ofRedis, mongo: ofMongo };
  const failures = areas.flatMap((area) => {
    const reading = readings[area];
    return reading.status === 'rejected' && reading.reason instanceof AppError ? [reading.reason] : [];
  });
  return failures[0] ?? null;
}

const OBSERVE_TRIES = 10;

/** Asks the servers about every act that began and is not known to be done. */
async function observeActs(
  steps: readonly Step[],
  record: RunRecord,
  context: RunbookContext,
): Promise<Map<ActStep, StepCompletionVerdict>> {
  const view = createRunView(record); // nobody watches it: what the steps show while they look is dropped
  const looking = { opened: { context }, view, write: rejectJournalWrite, untilContinued: async () => {} };
  const verdicts = new Map<ActStep, StepCompletionVerdict>();
  for (const step of steps) {
    if (step.kind !== 'act' || !isUndecided(record, step.id)) continue;
    const stepContext = () => createStepContext(looking, step, NEVER_ABORTED_SIGNAL);
    const verdict = pollStepCompletion(step, stepContext, context.clock, OBSERVE_TRIES);
    verdicts.set(step, await verdict.catch(discardAs('unknown', () => 'unknown' as const)));
  }
  return verdicts;
}

/** True if the act began, and the journal does not tell whether it was done. */
function isUndecided({ begun, state }: RunRecord, stepId: string): boolean {
  return begun.includes(stepId) && state.steps[stepId]?.status !== 'done';
}

type UnhashedOption = Omit<RunRecoveryOption, 'hash'>;
type WayStep = RunRecoveryOption['steps'][number];

function resumeWay(findings: Findings): UnhashedOption {
  const steps = findings.record.state.plan.steps.map(({ id, title }): WayStep => {
    const state = stateOf(findings, id);
    const does = state === 'open' || state === 'not-done' ? 'run' : state === 'unknown' ? 'unknown' : 'is-done';
    return { stepId: id, title, does, detail: null };
  });
  const obstacle = resumeObstacle(findings, steps);
  // A run that has ended marks the steps that it never reached as skipped. Listed here, they would read as done.
  const listed = findings.record.state.run.status === 'interrupted' ? steps : [];
  return { way: 'resume', possible: obstacle === null, reason: obstacle ?? text('engine.way.resume'), steps: listed };
}

function resumeObstacle(findings: Findings, steps: readonly WayStep[]): Text | null {
  const { record, unread } = findings;
  const { status, dryRun } = record.state.run;
  if (status !== 'interrupted') return text('engine.way.not-interrupted');
  if (dryRun) return text('engine.way.dry');
  if (record.isCleaning) return text('engine.way.cleaning');
  const unknownSteps = unknownStepsObstacle(findings);
  if (unknownSteps !== null) return unknownSteps;
  if (unread !== null) return text('engine.way.unread', { message: unread });
  if (findings.changes.length > 0) return text('engine.way.stale', { changes: joinWordings(findings.changes) });
  return steps.some(({ does }) => does === 'unknown') ? text('engine.way.unknown') : null;
}

function undoWay(findings: Findings): UnhashedOption {
  const steps = begunSteps(findings).map((row): WayStep => {
    const step = findings.steps?.find(({ id }) => id === row.stepId);
    if (step?.kind !== 'act' || !step.cleanUp || findings.hasCommitted) return row;
    if (step.cleanUpReverts && findings.changes.length > 0)
      return { ...row, does: 'stays', detail: text('engine.way.kept') };
    return { ...row, does: 'clean', detail: step.cleanUpTitle ?? text('engine.way.clean') };
  });
  const obstacle = unknownStepsObstacle(findings) ?? (findings.hasCommitted ? text('engine.way.committed') : null);
  const hasWork = steps.some(({ does }) => does === 'clean');
  const reason = text(hasWork ? 'engine.way.undo' : 'engine.way.undo.nothing');
  return { way: 'undo', possible: obstacle === null, reason: obstacle ?? reason, steps: steps.reverse() };
}

function stopWay(findings: Findings): UnhashedOption {
  // Stopping is also the only way to dismiss the leftovers of a run that this version cannot clean up.
  const possible = findings.record.state.run.status === 'interrupted' || findings.record.isOfOtherRelease;
  const reason = text(possible ? 'engine.way.stop' : 'engine.way.over');
  return { way: 'stop', possible, reason, steps: begunSteps(findings) };
}

/** The acts that happened or may have happened, and what people did by hand. */
function begunSteps(findings: Findings): WayStep[] {
  const { record } = findings;
  return record.state.plan.steps.flatMap(({ id, title, kind }): WayStep[] => {
    const isDoneByHand = kind === 'manual' && record.state.steps[id]?.status === 'done';
    if (!record.begun.includes(id) && !isDoneByHand) return [];
    const does = stateOf(findings, id) === 'unknown' ? 'unknown' : 'stays';
    return [{ stepId: id, title, does, detail: null }];
  });
}

function stateOf({ record, verdicts }: Findings, stepId: string): StepCompletionVerdict | 'open' {
  if (isUndecided(record, stepId)) return verdicts.get(stepId) ?? 'unknown';
  const status = record.state.steps[stepId]?.status;
  return status === 'done' || status === 'skipped' ? 'done' : 'open';
}

function unknownStepsObstacle({ record, steps, refusal }: Findings): Text | null {
  return refusal ?? (steps === null ? whyStepsAreUnknown(record) : null);
}

export function whyStepsAreUnknown(record: RunRecord): Text {
  const { isDamaged, isOfOtherRelease, isOnlyShown, state } = record;
  const stranger = untrustedConsoleOf(record);
  if (isDamaged) return text('engine.way.damaged');
  if (stranger && !isOfOtherRelease)
    return text('engine.way.untrusted', {
      consoleId: stranger.id,
      operator: stranger.operator,
      machine: stranger.machine,
    });
  if (isOnlyShown && !isOfOtherRelease) return text('engine.way.withheld', { runbook: state.run.runbookId });
  return text(isOfOtherRelease ? 'engine.way.other-release' : 'engine.way.no-runbook', {
    runbook: state.run.runbookId,
  });
}

/** The hash of what was shown and confirmed. It leaves out the wording of a server that cannot be read. */
function hashOf({ state, begun }: RunRecord, { way, possible, steps }: UnhashedOption): string {
  const { id, status } = state.run;
  const rows = steps.map(({ stepId, does }) => [stepId, does]);
  const shown = { runId: id, status, begun, way, possible, steps: rows };
  return createHash('sha256').update(canonicalJson(shown)).digest('hex');
}
