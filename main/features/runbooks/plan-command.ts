// `marsad plan <runbook> k=v…`: reads the servers, changes nothing, and shows exactly what a run would do. `run` and `approval request`
// plan in the same way.

import type { Command } from 'commander';
import type { ProfileRow } from '../../../shared/contract/fleet.ts';
import type { Plan, RunbookInfo } from '../../../shared/model/run.ts';
import {
  connectProfilesOfRun,
  connectProfile,
  findProfile,
  type ChosenProfile,
} from '../../terminal/choose-profile.ts';
import { requireNoMissingArguments } from '../../terminal/confirm-target.ts';
import { EXIT } from '../../terminal/exit-codes.ts';
import { missingParameters, parseKeyValueArguments } from '../../terminal/parameters.ts';
import type { AppSession, CommonCliOptions } from '../../terminal/session.ts';
import { requireRunbookById } from '../runs/known-run.ts';
import { planJsonHelp, formatPlanLines, planView, type PlanView } from './plan-view.ts';
import { catchUpBriefly } from '../../terminal/team.ts';
import { terminalWords } from '../../terminal/words.ts';
import { addWorkerLocationOptions, runLocallyOrOnWorker } from '../workers/where.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };
import type { RevertLedger, RevertPreview } from '../../../shared/model/revert.ts';

const t = terminalWords(en, ar);

export function registerPlan(program: Command): void {
  addWorkerLocationOptions(program.command('plan <runbook> [parameters...]'))
    .description(t('help.plan'))
    .option('--from <step>', t('help.plan.from'))
    .addHelpText('after', `\n${t('help.plan.more')}\n\nJSON (--json):${planJsonHelp()}`)
    .action((runbook: string, parameters: readonly string[], options: CommonCliOptions & { readonly from?: string }) =>
      runLocallyOrOnWorker(options, async (session) => {
        const {
          view,
          plan,
          runbook: info,
        } = await planRunbookFromArgs(session, runbook, parameters, { from: options.from ?? null });
        const { lines, ...values } = await revertPreviewOf(session, { plan, runbook: info });
        session.printer.result({ ...view, ...values }, () => [...formatPlanLines(view), ...lines, t('nothingChanged')]);
        return view.blocked ? EXIT.blocked : EXIT.done;
      }),
    );
}

export interface CliPlanResult {
  /** As they were typed. The plan has them without passwords. */
  readonly parameters: Readonly<Record<string, string>>;
  readonly plan: Plan;
  readonly view: PlanView;
  readonly runbook: RunbookInfo;
  readonly chosen: ChosenProfile;
}

/** The ledgers, the counts and the sample of a revert. They hold values, so they are no part of its plan. */
export async function revertPreviewOf(
  session: AppSession,
  { plan, runbook }: Pick<CliPlanResult, 'plan' | 'runbook'>,
): Promise<{
  readonly ledgers?: readonly RevertLedger[];
  readonly preview?: readonly RevertPreview[];
  readonly lines: readonly string[];
}> {
  if (runbook.id !== 'backup.revert' || runbook.origin !== 'code' || plan.blocked) return { lines: [] };
  const commands = await import('../backups/revert-commands.ts');
  const ledgers = await commands.readRevertLedgers(session, plan);
  const preview = await commands.previewRevertPlan(session, plan);
  return {
    ledgers,
    preview,
    lines: [...commands.formatRevertLedgers(ledgers, plan), ...commands.formatRevertPreviews(preview)],
  };
}

export interface CliPlanOptions {
  readonly from?: string | null;
  /** What else must be given, as it is written. */
  readonly alsoMissing?: (row: ProfileRow, runbook: RunbookInfo) => readonly string[];
}

/** Everything that can be wrong with the words is found before a server is asked. */
export async function planRunbookFromArgs(
  session: AppSession,
  runbookId: string,
  words: readonly string[],
  { from = null, alsoMissing = () => [] }: CliPlanOptions = {},
): Promise<CliPlanResult> {
  const { app, signal } = session;
  const runbook = await requireRunbookById(session, runbookId);
  const parameters = parseKeyValueArguments(words, runbook);
  const missing = [...missingParameters(parameters, runbook), ...alsoMissing(await findProfile(session), runbook)];
  requireNoMissingArguments(runbookId, missing);
  const chosen = await connectProfile(session);
  await connectProfilesOfRun(session, parameters, runbook);
  await catchUpBriefly(session, chosen.profile.id);
  const plan = await app.call(
    'runbooks.plan',
    { profileId: chosen.profile.id, runbookId, parameters, from },
    { signal },
  );
  return { plan, view: planView(plan, runbook), runbook, chosen, parameters };
}
