// This file makes the plan that an operator confirms: its steps, the current result of every check, and a hash over all of it. Planning changes
// nothing.

import { machineNowMs } from '../../../shared/clock.ts';
import { withoutPasswords } from '../../../shared/input/passwords.ts';
import type { Plan, PlannedStep } from '../../../shared/model/run.ts';
import { joinWordings, text, type Text } from '../../../shared/text.ts';
import { engineText } from '../../../shared/texts/texts.ts';
import { qualifiedRunbookId, runbookIdOfRun } from '../../../shared/runbook-id.ts';
import type { RunbookEngineOptions } from './engine-options.ts';
import { databaseOfPlan, directShardWriteCheck } from './harm/plan-scope.ts';
import { arrangeWarnings, tooManyWarningsCheck } from './plan/warnings.ts';
import type { RunList } from './records/run-list.ts';
import type { RunRecord } from './records/run-record.ts';
import type { CheckStep, Runbook, RunbookContext, Step, RunbookLibrary } from './runbook.ts';
import type { Reading } from '../../steps/step.ts';
import { engineParametersOf } from '../../../shared/views/cures.ts';
import { cureGoalSteps } from './goal/cure-goal.ts';
import { outcomeOfDraft } from './plan/plan-outcome.ts';
import { hashPlan } from './records/plan-hash.ts';
import { checkPlanCommands, requireRunbookAvailable } from './harm/service-limits.ts';
import { privilegeLimits } from './harm/privileges.ts';
import { withAllMissingPermissions } from './harm/redis-privileges.ts';
import { wordingOfRun, evaluateCheckStep } from './steps.ts';
import { needsOf } from '../../steps/needs.ts';
import { runbookTargetAreas } from './plan/target-areas.ts';
import { schemaIssueWording } from '../../kit/issue-wording.ts';
import { FILL_IN } from '../../../shared/writers/marsad-command.ts';
import { appError } from '../../kit/app-error.ts';
import { asAwaited, waitForChecksMs } from './plan/passing-checks.ts';
import { refuseIgnoredParameters } from '../../steps/ignored-parameters.ts';
import { liveWarning, generalWarning, lossWarning } from '../../steps/make-steps.ts';
import { requireTrusted } from './team/take-over.ts';
import { loadRun } from './records/load-run.ts';
import type { Profile } from '../../../shared/model/profile.ts';

interface PlannedRun {
  readonly plan: Plan;
  /** The steps are rebuilt from this data, here or in another process. */
  readonly data: unknown;
}

export interface PlanRequest {
  readonly parameters: Readonly<Record<string, string>>;
  /** The step to begin at, when a run is repeated from there. */
  readonly from: string | null;
}

export interface RunbookPlanner {
  plan(runbook: Runbook, context: RunbookContext, request: PlanRequest): Promise<PlannedRun>;
  /** Finds a recent plan by its hash, so that a refused start can report what has changed since. */
  remembered(hash: string): PlannedRun | undefined;
}

const REMEMBERED_PLANS = 50;

export function createRunbookPlanner(options: RunbookEngineOptions, list: RunList): RunbookPlanner {
  const newest = new Map<string, PlannedRun>();
  const load = (runId: string) => loadRun(options.dataFolder, runId, options.team);
  const journalsOf = (profileId: string): NonNullable<RunbookContext['journals']> => ({
    run(runId) {
      const record = load(runId);
      if (record) requireTrusted(record);
      return record?.state ?? null;
    },
    async since(runbookId, sinceMs) {
      const all = await list.history({ profileId, runbookIds: [runbookId], limit: Infinity });
      return all.flatMap(({ id, startedMs }) => (startedMs >= sinceMs && load(id)?.state) || []);
    },
  });
  return {
    async plan(runbook, context, request) {
      const servers = { redis: context.redis?.forPlanning() ?? null, mongo: context.mongo?.forPlanning() ?? null };
      const planned = await planRun(
        options,
        list,
        runbook,
        { ...context, ...servers, journals: journalsOf(context.profile.id) },
        request,
      );
      const { hash } = planned.plan;
      newest.delete(hash);
      newest.set(hash, planned);
      if (newest.size > REMEMBERED_PLANS) newest.delete(newest.keys().next().value!);
      return planned;
    },
    remembered: (hash) => newest.get(hash),
  };
}

function* earlierRuns({ runs, find }: RunList, runbook: Runbook, profileId: string) {
  for (const run of Object.values(runs.get().state.runs)) {
    const isOfIt = runbookIdOfRun(run) === qualifiedRunbookId(runbook) && run.profileId === profileId && !run.dryRun;
    const view = isOfIt && find(run.id);
    // The runs of other machines may be of another version, or forged.
    if (view && view.record().takenFrom.length === 0) yield view.record();
  }
}

async function planRun(
  options: RunbookEngineOptions,
  list: RunList,
  runbook: Runbook,
  context: RunbookContext,
  { parameters: typed, from }: PlanRequest,
): Promise<PlannedRun> {
  const parameters = withoutPasswords(runbook.fields, typed);
  const { profile, clock } = context;
  if (runbook.area !== 'redis') context.mongo?.connectAhead(runbook.effect !== 'read');
  await requireRunbookAvailable(context, runbook);
  const earlier = earlierRuns(list, runbook, profile.id);
  const parsed = parseRunbookParameters(runbook, typed);
  const draft = await runbook.plan(context, parsed, earlier).catch(async (error: unknown) => {
    throw await withAllMissingPermissions(error, runbook, context);
  });
  const { data } = draft;
  const own = [
    ...stepsFrom(runbook.steps(data), from).filter(({ isLeftOut }) => !isLeftOut),
    ...cureGoalSteps(runbook, parameters),
  ];
  if (new Set(own.map((step) => step.id)).size !== own.length) {
    throw appError('internal', 'runbook.two-steps-same-id', { id: runbook.id });
  }
  // A check with a condition is read when the run reaches it.
  const checks = own.filter((step): step is CheckStep => step.kind === 'check' && !step.when);
  const report = (error: unknown): void => options.report?.(error);
  const read = async (check: CheckStep) =>
    [
      check.id,
      withAmendedOffers(await evaluateCheckStep(runbook, check, context, report), runbook, parameters),
    ] as const;
  // All checks run concurrently, because each takes a round trip or more. They are awaited even if planning throws, so none outlives the call.
  const ofChecks = Promise.all(checks.map(read));
  const [limitations, ofShard, ofUser] = await Promise.all([
    checkPlanCommands(context, runbook, data),
    directShardWriteCheck(runbook, data, context),
    privilegeLimits(runbook, data, context),
  ]).finally(() => ofChecks);
  const refusals = [...ofShard, ...ofUser.checks];
  const steps = [...refusals, ...own];
  const found = [...(await Promise.all(refusals.map(read))), ...(await ofChecks)];
  const waitMs = waitForChecksMs(found.map(([, reading]) => reading));
  const readings = new Map(found.map(([id, reading]) => [id, waitMs > 0 ? asAwaited(reading) : reading]));
  const reasons = found.flatMap(([, reading]) => (reading.ok ? [] : wordingOfRun(runbook, reading.text)));
  const library = await options.library.load();
  const warnings = arrangeWarnings([
    ...interruptedRunWarnings(library, list, runbook, profile.id, data).map(lossWarning),
    ...draft.warnings,
    ...(waitMs > 0 ? [liveWarning(engineText('engine.waits', { waitMs, reason: joinWordings(reasons) }))] : []),
    ...limitations,
    ...ofUser.warnings,
    ...whileAwayWarnings(steps).map(generalWarning),
  ]);
  const isBlocked = [...readings.values()].some((reading) => !reading.ok);
  const ofWarnings = isBlocked ? [] : tooManyWarningsCheck(runbook, parameters, warnings);
  const asksApproval = (of: Profile): boolean => options.needsApproval?.(of, runbook) ?? runbook.asksApproval;
  const alsoChanges = draft.alsoChanges?.map((other) => ({
    profileId: other.id,
    isProduction: other.environment === 'production',
    asksApproval: asksApproval(other),
  }));
  const contents = {
    runbookId: runbook.id,
    profileId: profile.id,
    parameters,
    title: draft.title,
    outcome: outcomeOfDraft(runbook, draft, parsed),
    effect: draft.onlyAdds === true ? ('write' as const) : runbook.effect,
    ...(runbook.onlyWatches?.(data) && { onlyWatches: true as const }),
    ...(draft.writesElsewhere && { writesElsewhere: true as const }),
    ...(alsoChanges && { alsoChanges }),
    target: profile.name,
    ...databaseOfPlan(runbook, data, profile),
    changes: draft.changes,
    steps: [...ofWarnings, ...steps.map((step) => toPlannedStep(step, readings.get(step.id)))],
    ...warnings,
    wayBack: draft.wayBack,
    ...(draft.next !== undefined && draft.next.length > 0 && { next: draft.next }),
    needsApproval: [profile, ...(draft.alsoChanges ?? [])].some(asksApproval),
    from,
    blocked: isBlocked || ofWarnings.length > 0,
  };
  return { plan: { ...contents, createdMs: machineNowMs(clock), hash: hashPlan(contents) }, data };
}

/**
 * An offer that changes the plan's parameters gets the current ones merged in. It is dropped if it names another runbook, because a runbook
 * file does not have the parameters of a runbook that it calls.
 */
function withAmendedOffers(reading: Reading, { id }: Runbook, parameters: PlanRequest['parameters']): Reading {
  const offers = reading.offers?.flatMap((offer) => {
    if (!offer.amendsPlan) return offer;
    return offer.runbookId === id ? { ...offer, parameters: { ...parameters, ...offer.parameters } } : [];
  });
  return offers ? { ...reading, offers } : reading;
}

/** Forms send an empty string for a field without a value. It is treated as absent, unless the field may be empty. */
export function parseRunbookParameters(runbook: Runbook, parameters: Readonly<Record<string, string>>): unknown {
  const mayBeEmpty = (name: string): boolean => runbook.fields.some((field) => field.name === name && field.mayBeEmpty);
  const given = Object.fromEntries(
    Object.entries(parameters).filter(([name, value]) => value !== '' || mayBeEmpty(name)),
  );
  for (const name of engineParametersOf(runbook)) delete given[name];
  const known = new Set(runbook.fields.map((field) => field.name));
  const unknown = Object.keys(given).find((name) => !known.has(name));
  if (unknown !== undefined) {
    throw appError(
      'bad_request',
      'runbook.no-parameter-named',
      { id: runbook.id, unknown, known: [...known].join(', ') },
      { advice: known.size === 0 ? 'runbook.takes-none.hint' : 'runbook.takes.hint' },
    );
  }
  // A printed command contains the placeholder `FILL_IN` where a person must choose a value. A field that accepts any data may contain that
  // text on purpose.
  const blank = Object.keys(given).find((name) => given[name] === FILL_IN && !mayBeEmpty(name));
  if (blank !== undefined && runbook.origin === 'code')
    throw appError('bad_request', 'runbook.not-filled-in', { name: blank }, { details: { field: blank } });
  const parsed = runbook.parameters.safeParse(given, { reportInput: true });
  if (parsed.success) {
    refuseIgnoredParameters(runbook.fields, given);
    return parsed.data;
  }
  const issue = parsed.error.issues[0];
  const name = issue?.path.join('.') ?? '';
  const isMissing = name !== '' && !Object.hasOwn(given, name);
  throw appError(
    'bad_request',
    isMissing ? 'runbook.needs-value' : 'runbook.value-not-valid',
    { id: runbook.id, name: name || '…', message: issue && schemaIssueWording(issue) },
    known.has(name) ? { details: { field: name } } : {},
  );
}

function toPlannedStep(step: Step, reading: Reading | undefined): PlannedStep {
  return {
    id: step.id,
    kind: step.kind,
    title: step.title,
    ...(step.phase === undefined ? {} : { phase: step.phase }),
    ...(step.guide === undefined ? {} : { guide: step.guide }),
    commands: step.commands ?? [],
    ...(step.kind === 'manual' ? { answers: step.answers } : {}),
    ...(step.kind === 'manual' && step.offers !== undefined ? { offers: step.offers } : {}),
    ...(step.kind === 'manual' && step.restarts !== undefined && { restarts: step.restarts }),
    ...(step.limitMs === undefined ? {} : { limitMs: step.limitMs }),
    ...(step.kind === 'act' && step.retry !== undefined ? { tries: step.retry.tries } : {}),
    ...(reading === undefined ? {} : { reading: { verdict: 'met', ...reading } }),
    cancellable: step.kind === 'act' ? step.cancellable : true,
  };
}

/**
 * Returns the steps of a run that is repeated from the step `from`. Earlier acts and manual steps are left out. Checks stay because they protect
 * the servers, and verifications stay because they prove that the omitted acts have happened.
 */
function stepsFrom(steps: readonly Step[], from: string | null): readonly Step[] {
  if (from === null) return steps;
  const first = steps.findIndex(({ id }) => id === from);
  if (first < 0) {
    throw appError('bad_request', 'runbook.plan-no-step', { from, steps: steps.map(({ id }) => id).join(', ') });
  }
  return steps.filter(({ kind }, index) => index >= first || kind === 'check' || kind === 'verify');
}

/** Rebuilds the steps that a run's plan names. Throws `unsupported` if this version of the runbook has other steps. */
export function stepsOfRun(runbook: Runbook, record: RunRecord): readonly Step[] {
  requireTrusted(record);
  const { data, state } = record;
  const planned = new Set(state.plan.steps.map(({ id }) => id));
  const steps = [...runbook.steps(data), ...cureGoalSteps(runbook, state.plan.parameters)].filter(({ id }) =>
    planned.has(id),
  );
  if (steps.length === planned.size) return steps;
  throw appError('unsupported', 'runbook.other-steps-now-than-when', { id: runbook.id });
}

/** Returns a warning for each interrupted run on the same servers that nobody has resumed, undone or stopped yet. */
function interruptedRunWarnings(
  library: RunbookLibrary,
  { runs, view }: RunList,
  runbook: Runbook,
  profileId: string,
  data: unknown,
): readonly Text[] {
  if (runbook.effect === 'read') return [];
  const areas = [...runbookTargetAreas(runbook, data), ...(needsOf(runbook, data).noRestoreOn ?? [])];
  return Object.values(runs.get().state.runs)
    .filter((run) => run.status === 'interrupted' && run.profileId === profileId && !run.dryRun)
    .filter((run) => {
      const record = view(run.id).record();
      if (record.state.plan.effect === 'read') return false;
      const other = library.find(runbookIdOfRun(run));
      if (other === undefined || record.isOfOtherRelease || record.isOnlyShown) return true;
      return runbookTargetAreas(other, record.data).some((area) => areas.includes(area));
    })
    .sort((a, b) => a.startedMs - b.startedMs)
    .map(({ id: runId, runbookId: runbook }) => engineText('engine.interrupted', { runId, runbook }));
}

function whileAwayWarnings(steps: readonly Step[]): readonly Text[] {
  const states = steps.flatMap((step) => (step.kind === 'act' && step.temporaryState) || []);
  return [...new Set(states)].map((state) => text(`engine.away.${state}`));
}
