// The restore inside a drill: the steps of backup.restore itself, on the drill's servers. What the steps record stays in memory, because an
// interrupted drill begins again.

import { textsOf } from '../../../../shared/text.ts';
import type { AccountsOption } from '../../drill/compare-restored.ts';
import { type DrillServers, openDrillServers } from '../../drill/start-servers.ts';
import type { RestorePlanData } from '../../restore/plan/choice.ts';
import type { Manifest } from '../../set/manifest.ts';
import { accountCollections } from '../../../servers/mongo/collections/names.ts';
import type { JobContext } from '../../context.ts';
import type { Step, StepContext } from '../job.ts';
import { appError } from '../../../kit/app-error.ts';
import { inRestoreWords } from '../restore/report.ts';
import { journalInMemory } from '../../../../shared/model/runs/journal-key.ts';
import type { DrillWords } from '../word-keys.ts';
import { restoreJob } from '../restore/restore.ts';

const text = textsOf<DrillWords>();

/**
 * Left out: the drill compares everything itself, and names all that differs; a restore stops at the first. What was fetched from a
 * bucket is needed for that.
 */
const NOT_IN_A_DRILL: ReadonlySet<string> = new Set(['mongo-compare', 'redis-compare', 'prove', 'forget']);

const LEFT_TO_CALLER: ReadonlySet<string> = new Set(['redis-compare', 'redis-forget', 'prove']);

const IN_PART = 'in-part';

/** True if the scratch servers rejected part of the backup, which then cannot be compared. */
export function isPartialDrillRestore(inside: StepContext): boolean {
  return inside.recorded(IN_PART) === true;
}

const PARAMETERS = { what: 'all', mode: 'beside', redisConflict: 'replace' } as const;

interface DrilledCopy {
  readonly set: string;
  readonly store: string;
}

/** The context of a step in a drill, with the scratch servers in place of the profile's. */
export function scratchStepContext(context: StepContext, scratch: DrillServers, signal: AbortSignal): StepContext {
  const records = new Map<string, unknown>();
  return {
    ...context,
    signal,
    profile: scratch.profile,
    redis: scratch.redis,
    mongo: scratch.mongo,
    // An undo acts on the run's own servers, and would delete from them the keys that were restored here.
    undo: null,
    ...journalInMemory(records),
    output: () => Promise.resolve(),
    // What an inner restore counts is not about the tested backup: one to a point in time has both databases.
    measure: () => undefined,
    async missing(name, what) {
      records.set(IN_PART, true);
      await context.missing(name, what);
    },
  };
}

/** Resolves when everything is there to be compared. Throws what backup.restore throws. */
export async function restoreIntoDrillServers(
  context: StepContext,
  options: DrilledCopy & AccountsOption,
): Promise<void> {
  await performAll(context, await restoreSteps(context, options), NOT_IN_A_DRILL);
}

/** A restore that proves no set, and leaves all comparing of keys and the replayed set to its caller. */
export async function restoreWithoutComparison(
  inside: StepContext,
  asked: Readonly<Record<string, string | undefined>>,
): Promise<void> {
  const { data } = await restoreJob.plan(inside, restoreJob.parameters.parse(asked));
  await performAll(inside, restoreJob.steps(data), LEFT_TO_CALLER);
}

/** Reads the checks of the restore, so that a plan shows missing privileges or memory. Throws `blocked`. */
export async function requireRestorable(context: JobContext, { set, store }: DrilledCopy): Promise<void> {
  for (const step of await restoreSteps(context, { set, store, accounts: false })) {
    if (step.kind !== 'check') continue;
    const reading = await step.read(context);
    if (reading.ok) continue;
    const reason = inRestoreWords(context, reading.text);
    throw appError('blocked', 'drill.into-refuses', { name: context.profile.name, reason });
  }
}

async function restoreSteps(context: JobContext, { set, store, accounts }: DrilledCopy & AccountsOption) {
  const { data } = await restoreJob.plan(context, restoreJob.parameters.parse({ set, store, ...PARAMETERS }));
  if (!accounts) return restoreJob.steps(data);
  return restoreJob.steps(withAccounts(data, await context.backups.manifestOf(set, store)));
}

async function performAll(context: StepContext, steps: readonly Step[], leftOut: ReadonlySet<string>): Promise<void> {
  for (const step of steps) {
    if (leftOut.has(step.id) || (step.when && !(await step.when(context)))) continue;
    context.signal.throwIfAborted();
    context.note(step.title);
    await perform(context, step);
  }
}

async function perform(context: StepContext, step: Step): Promise<void> {
  if (step.kind === 'act') return void (await step.act(context));
  if (step.kind !== 'check') throw appError('internal', 'backup.drill-cannot-do-step', { id: step.id });
  const reading = await step.read(context);
  const reason = reading.text.values?.['reason'];
  if (reading.ok) return;
  throw reason === undefined
    ? appError('blocked', 'backup.step-does-not-hold', { step: step.id })
    : appError('blocked', 'runbook.way-not-possible', { reason });
}

/**
 * A side-by-side restore skips users and roles, which would replace the live ones. Scratch servers have none to lose.
 */
function withAccounts(data: RestorePlanData, { mongo }: Manifest): RestorePlanData {
  const { users, roles } = accountCollections(mongo?.collections ?? []);
  return data.mongo === null ? data : { ...data, mongo: { ...data.mongo, accounts: users !== null || roles !== null } };
}

export function startDrillServers(
  context: StepContext,
  kinds: Parameters<typeof openDrillServers>[1],
  stop: AbortController,
): ReturnType<typeof openDrillServers> {
  context.note(text('drill.starting'));
  return openDrillServers(context, kinds, stop, () => context.note(text('drill.waiting')));
}
