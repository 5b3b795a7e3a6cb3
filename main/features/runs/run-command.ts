// `marsad run <runbook> k=v…`: plans, asks for what must be confirmed, runs, and ends with the run's own status.

import { Option, type Command } from 'commander';
import {
  promptChangeConfirmation,
  missingConfirmationFlags,
  requireNoMissingArguments,
  willAskForConfirmation,
} from '../../terminal/confirm-target.ts';
import { exitCodeOfRun, type ExitCode } from '../../terminal/exit-codes.ts';
import {
  addJsonLinesOption,
  printRunResult,
  printRun,
  withImpliedJsonFlag,
  type JsonLinesOption,
} from './print-run.ts';
import { planRunbookFromArgs, revertPreviewOf, type CliPlanResult } from '../runbooks/plan-command.ts';
import { formatBriefPlan, formatPlanLines } from '../runbooks/plan-view.ts';
import { runJsonHelp } from './run-view.ts';
import type { AppSession } from '../../terminal/session.ts';
import { canPromptUser } from '../../terminal/terminal.ts';
import { appError } from '../../kit/app-error.ts';
import { terminalWords } from '../../terminal/words.ts';
import { readArgumentText } from '../../kit/files/user-file.ts';
import { addWorkerLocationOptions, runLocallyOrOnWorker, type WorkerLocationOptions } from '../workers/where.ts';
import { marsadCommand } from '../../../shared/writers/marsad-command.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };
import { changesOtherProduction } from '../../../shared/model/runs/connections.ts';

const t = terminalWords(en, ar);

const loadWaiting = () => import('../approvals/wait-for-approval.ts');

const resultJson = (): string => `
JSON lines (--json-lines): ${t('json.lines')}
JSON (--json):${runJsonHelp()}`;

interface RunOptions extends JsonLinesOption, LeaseTakeOverOption, WorkerLocationOptions {
  readonly confirm?: string;
  readonly reason: string;
  readonly planHash?: string;
  readonly yes?: boolean;
  readonly dryRun?: boolean;
  readonly approval?: string;
  readonly waitForApproval?: string;
  readonly from?: string;
  readonly detach?: boolean;
}

export function registerRun(program: Command): void {
  const run = addWorkerLocationOptions(program.command('run <runbook> [parameters...]'));
  addApprovalOptions(addJsonLinesOption(addLeaseTakeOverOption(run)))
    .description(t('help.run'))
    .option('--confirm <target>', t('help.run.confirm'))
    .option('--reason <text>', t('help.run.reason'), '')
    .option('--plan-hash <hash>', t('help.run.plan-hash'))
    .option('--yes', t('help.run.yes'))
    .option('--dry-run', t('help.run.dry-run'))
    .option('--from <step>', t('help.run.from'))
    .option('--detach', t('help.run.detach'))
    .addHelpText('after', `\n${t('help.run.more')}\n${resultJson()}`)
    .action((runbookId: string, parameters: readonly string[], options: RunOptions) =>
      runLocallyOrOnWorker(withImpliedJsonFlag(options), (session) =>
        planAndRun(session, runbookId, parameters, options),
      ),
    );
}

export function addApprovalOptions(command: Command): Command {
  return command
    .option('--approval <file>', t('help.run.approval'))
    .addOption(new Option('--wait-for-approval <duration>', t('help.run.wait-for-approval')).conflicts('approval'));
}

export async function planAndRun(
  session: AppSession,
  runbookId: string,
  parameters: readonly string[],
  options: RunOptions,
): Promise<ExitCode | void> {
  if (options.detach && options.on === undefined) requireNoMissingArguments('--detach', ['--on <place>']);
  const wait = options.waitForApproval;
  const waitMs = wait === undefined ? null : (await loadWaiting()).parseApprovalWait(wait);
  const made = await planRunbookFromArgs(session, runbookId, parameters, {
    from: options.from ?? null,
    alsoMissing: (row, runbook) =>
      missingConfirmationFlags(row, runbook, waitMs === null ? options : { ...options, approval: '' }),
  });
  const isAsked = !made.view.blocked && willAskForConfirmation(made.chosen, made.plan.effect, options);
  if (!session.printer.isJson || made.view.blocked || canPromptUser())
    for (const line of options.dryRun ? formatPlanLines(made.view) : formatBriefPlan(made.view, isAsked))
      session.printer.note(line);
  refuseWhatCannotRun(made, options, session.printer.isJson);
  // Only for somebody who reads it: the output of a script often ends in a log.
  if (canPromptUser()) for (const line of (await revertPreviewOf(session, made)).lines) session.printer.note(line);
  const runId = await start(session, made, options, waitMs);
  const command = marsadCommand('runs follow', [runId], { on: options.on, profile: made.chosen.profile.id });
  if (options.detach) return printRunResult(session, options, { runId }, () => [t('detached', { command })]);
  return exitCodeOfRun((await printRun(session, runId, made.runbook, options)).status);
}

function refuseWhatCannotRun({ view }: CliPlanResult, { planHash }: RunOptions, isJson: boolean): void {
  const failing = view.steps.filter(({ reading }) => reading?.ok === false);
  if (view.blocked) {
    // People have just read what each check found.
    const reasons = failing.map(({ title, reading }) => (isJson ? `${title}: ${reading?.text}` : title));
    throw appError('blocked', 'runbook.blocked', { reasons: reasons.join('; ') || t('blocked') });
  }
  if (planHash !== undefined && planHash !== view.planHash) {
    throw appError('conflict', 'runs.plan-no-longer-one-named', { planHash: view.planHash });
  }
}

async function start(
  session: AppSession,
  { plan, chosen, parameters }: CliPlanResult,
  options: RunOptions,
  waitMs: number | null,
): Promise<string> {
  const { app, signal } = session;
  const dryRun = options.dryRun ?? false;
  let approval = options.approval === undefined ? null : await readApproval(options.approval);
  const environment = changesOtherProduction(plan) ? 'production' : chosen.profile.environment;
  const strictest = { ...chosen, profile: { ...chosen.profile, environment } };
  const confirmed = await promptChangeConfirmation(session, strictest, dryRun ? 'read' : plan.effect, options);
  if (waitMs !== null && plan.needsApproval && !dryRun) {
    approval = await (await loadWaiting()).waitForApproval(session, plan, confirmed.reason, waitMs);
    // The connection may have become read-only again meanwhile.
    if (plan.effect !== 'read' && chosen.readOnly)
      await app.call('profiles.setReadOnly', { profileId: plan.profileId, readOnly: false, ...confirmed }, { signal });
  }
  const { runId } = await app.call(
    'runbooks.start',
    {
      profileId: chosen.profile.id,
      runbookId: plan.runbookId,
      parameters: { ...parameters },
      from: plan.from,
      planHash: plan.hash,
      ...confirmed,
      approval,
      dryRun,
      takeOver: parseLeaseTakeOver(options),
    },
    { signal },
  );
  return runId;
}

function readApproval(file: string): Promise<string> {
  return readArgumentText(file, 'approval', () => appError('bad_request', 'runs.approval-file-cannot-read', { file }));
}

/** `--take-over <reason>`: for commands that may find the target held by a console that is dead or cut off. */
export interface LeaseTakeOverOption {
  readonly takeOver?: string;
}

export function addLeaseTakeOverOption(command: Command): Command {
  return command.option('--take-over <reason>', t('help.run.take-over'));
}

export function parseLeaseTakeOver({ takeOver }: LeaseTakeOverOption): { readonly reason: string } | null {
  return takeOver === undefined ? null : { reason: takeOver };
}
