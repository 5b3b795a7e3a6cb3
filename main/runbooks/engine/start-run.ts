// Starts a run of a confirmed plan. The servers are locked first and then read once more: only if the plan is still the same
// does the run begin. A run that is refused leaves no journal.

import packageInfo from '../../../package.json' with { type: 'json' };
import type { Plan } from '../../../shared/model/run.ts';
import { PLAN_DIFF_DETAIL_KEYS, describePlanDifference, planDifferences } from '../../../shared/plan-differences.ts';
import { type Language, say, type Text, type Wording } from '../../../shared/text.ts';
import { ownProcessIdentity } from '../../kit/process/process-identity.ts';
import { newTimestampedId } from '../../kit/writers/timed-id.ts';
import type { Approval, RunbookEngineOptions, StartRunRequest } from './engine-options.ts';
import { executeDryRun, runSteps } from './execute.ts';
import { auditRun, JOURNAL_VERSION, type JournalEntry } from './records/journal.ts';
import type { RunbookPlanner } from './planning.ts';
import type { RunList } from './records/run-list.ts';
import { initialRunRecord, replayJournal } from './records/run-record.ts';
import type { Runbook, RunbookContext } from './runbook.ts';
import type { RunbookRunner } from './runner.ts';
import { NEVER_ABORTED_SIGNAL } from './step-context.ts';
import type { TargetLocks } from './target-locks.ts';
import { appError, errorPart } from '../../kit/app-error.ts';
import { translateEngineText } from '../../../shared/texts/say-server.ts';
import { parametersForAudit, statesOfPlan } from './audit/rows.ts';
import { engineText } from '../../../shared/texts/texts.ts';
import { changesOtherProduction } from '../../../shared/model/runs/connections.ts';

/** The parts of the engine that work together when a run starts, ends or resumes. */
export interface RunbookEngineParts {
  readonly options: RunbookEngineOptions;
  readonly list: RunList;
  readonly planner: RunbookPlanner;
  readonly runner: RunbookRunner;
  readonly locks: TargetLocks;
}

/** Resolves with the run's id once the run has begun. */
export async function startRun(parts: RunbookEngineParts, request: StartRunRequest): Promise<string> {
  const { options, list, planner, runner } = parts;
  const { profileId, parameters, from = null, dryRun = false, takeOver = null, isRoutine = false, signal } = request;
  const runbook = (await options.library.load()).get(request.runbookId);
  const context = await options.contextOf(profileId, NEVER_ABORTED_SIGNAL);
  const { profile } = context;
  if (!dryRun) {
    const isProduction = request.production || profile.environment === 'production';
    if (isProduction && runbook.effect !== 'read') requireTypedName(request.confirmation, profile.name, runbook.id);
    requireAuditReason(request.reason, runbook.effect, isProduction);
  }
  // The ids of backups have no prefix. Those of earlier releases' runs have none either, and sort before these.
  const runId = `run-${newTimestampedId(options.clock.now(), options.random ?? Math.random)}`;
  const operator = options.operator();
  const known = planner.remembered(request.planHash);
  // The plan may come from another console, so this one may not remember it. A new plan then supplies the data that says which servers to
  // lock.
  const { data } =
    known?.plan.runbookId === runbook.id ? known : await planner.plan(runbook, context, { parameters, from });
  await runner.begin({
    target: { runId, runbook, profileId, data, operator, dryRun, takeOver, isKnownRun: false, isRoutine, signal },
    prepare: async (opened) => [await confirmPlan(parts, request, runbook, opened.context, runId)],
    show: (entries) => list.add(replayJournal(entries)),
    work: dryRun ? executeDryRun : runSteps,
  });
  return runId;
}

/** Plans again while the servers are locked. The new plan becomes the journal's first entry if it equals the confirmed and approved plan. */
async function confirmPlan(
  { options, planner }: RunbookEngineParts,
  request: StartRunRequest,
  runbook: Runbook,
  context: RunbookContext,
  runId: string,
): Promise<JournalEntry> {
  const { parameters, from = null, dryRun = false, takeOver = null } = request;
  const before = planner.remembered(request.planHash)?.plan;
  const { plan, data } = await planner.plan(runbook, { ...context, isConfirmed: true }, { parameters, from });
  requireSamePlan(request.planHash, plan, before, runbook);
  if (!dryRun && changesOtherProduction(plan)) {
    requireTypedName(request.confirmation, context.profile.name, runbook.id);
    requireAuditReason(request.reason, runbook.effect, true);
  }
  const approval = plan.needsApproval && !dryRun ? await approvalOf(options, plan, request) : null;
  const approvedBy = approval?.approvedBy ?? null;
  const entry = {
    type: 'plan',
    version: JOURNAL_VERSION,
    release: packageInfo.version,
    runId,
    plan: withoutValues(withFiguresSeen(plan, before)),
    origin: runbook.origin,
    data,
    operator: options.operator(),
    reason: request.reason,
    confirmation: request.confirmation,
    process: ownProcessIdentity(),
    dryRun,
    approvedBy,
    ...(approval && { approval: request.approval! }),
    parentRunId: request.parentRunId ?? null,
    incidentId: request.incidentId ?? null,
    scheduleId: request.scheduleId ?? null,
    auditHead: null,
    atMs: options.clock.now(),
  } as const;
  const { run } = initialRunRecord(entry).state;
  if (takeOver) await auditRun(options, run, 'run.takeOver', 'started', { why: takeOver.reason });
  const auditHead = await auditRun(options, run, dryRun ? 'run.dry' : 'run.start', 'started', {
    ...statesOfPlan(withoutValues(plan), runbook),
    approvedBy,
    about: { ...(await parametersForAudit(plan, runbook, context)), ...runbook.about?.(data) },
  });
  try {
    await approval?.use();
  } catch (error) {
    await auditRun(options, run, 'run.end', 'blocked: its approval was used for another run');
    throw error;
  }
  return { ...entry, auditHead };
}

/**
 * The plan that is made again at the start may omit figures that only inform. The run keeps the figures and live warnings that the operator
 * saw.
 */
function withFiguresSeen(plan: Plan, before: Plan | undefined): Plan {
  const changes = plan.changes.map((change, index) => ({ ...before?.changes[index], ...change }));
  if (!before?.liveWarnings) return { ...plan, changes };
  const { warnings, liveWarnings, generalWarnings = [] } = before;
  return { ...plan, changes, warnings, liveWarnings, generalWarnings };
}

/** What a run deletes is in its undo log, which expires and can be declined. */
function withoutValues(plan: Plan): Plan {
  const changes = plan.changes.map((change) => {
    if (change.value !== 'unrecorded') return change;
    const { seen: _seen, ...rest } = change;
    return { ...rest, now: engineText('engine.unrecorded') };
  });
  return { ...plan, changes };
}

async function approvalOf({ approve }: RunbookEngineOptions, plan: Plan, request: StartRunRequest): Promise<Approval> {
  if (!request.approval) {
    throw appError('denied', 'runbook.second-person-must-approve-plan', {}, { details: { needsApproval: true } });
  }
  if (!approve) throw appError('unsupported', 'runbook.console-cannot-check-approvals');
  return approve(plan, request.approval, request);
}

function requireTypedName(typed: string, profileName: string, runbookId: string): void {
  if (typed === profileName) return;
  throw appError('bad_request', 'runbook.production-profile-type-name-start', { profileName, runbookId });
}

/** A change to production needs a reason, because the audit log keeps it. */
export function requireAuditReason(reason: string, effect: Runbook['effect'], isProduction: boolean): void {
  if (effect === 'read' || !isProduction || reason.trim() !== '') return;
  throw appError('bad_request', 'runbook.change-production-needs-reason');
}

/**
 * Throws `blocked` if a check fails, and `conflict` if the plan differs from the confirmed one. `before` is the confirmed plan, if it is still
 * known. `details.differences` then lists the changed lines.
 */
function requireSamePlan(confirmedHash: string, plan: Plan, before: Plan | undefined, { texts }: Runbook): void {
  if (plan.hash === confirmedHash && !plan.blocked) return;
  const differences = before === undefined ? [] : planDifferences(before, plan);
  const wordsIn = (language: Language) => (said: Text) => say(texts[language] ?? texts.en, said, language);
  const linesIn = (language: Language): string =>
    differences
      .map((each) => describePlanDifference(each, wordsIn(language), (said) => translateEngineText(said, language)))
      .join('\n');
  const details =
    differences.length === 0
      ? {}
      : { [PLAN_DIFF_DETAIL_KEYS.en]: linesIn('en'), [PLAN_DIFF_DETAIL_KEYS.ar]: linesIn('ar') };
  if (!plan.blocked) {
    throw appError('conflict', 'runbook.servers-no-longer-they-were', {}, { details });
  }
  const step = plan.steps.find(({ reading }) => reading?.ok === false);
  const inBoth = (said: Text): Wording => ({ en: wordsIn('en')(said), ar: wordsIn('ar')(said) });
  throw appError(
    'blocked',
    'runbook.cannot-start',
    { say: inBoth(plan.title), reason: step?.reading ? inBoth(step.reading.text) : errorPart('runbook.not-ready') },
    { details: { ...details, ...(step && { step: step.id }) } },
  );
}
