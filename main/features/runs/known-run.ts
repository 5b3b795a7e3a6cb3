// Finds the runbooks and runs that are named on the command line.

import { isError } from '../../../shared/errors/kinds.ts';
import { isRunActive, type RunbookInfo, type RunState, type RunSummary } from '../../../shared/model/run.ts';
import type { TeamConsole } from '../../../shared/model/team.ts';
import { missingRunbookError } from '../../runbooks/engine/runbook.ts';
import { awaitStreamState, type AppSession } from '../../terminal/session.ts';
import { withEngineRunTexts } from '../../../shared/texts/say-server.ts';
import { textsOfRun } from '../../../shared/texts/texts.ts';
import { findShadowedRunbook, findRunbook, runbookIdOfRun, shippedRunbookId } from '../../../shared/runbook-id.ts';
import { appError } from '../../kit/app-error.ts';
import type { ExitCode } from '../../terminal/exit-codes.ts';
import { catchUpWithTeam } from '../../terminal/team.ts';
import { runLocallyOrOnWorker, type WorkerLocationOptions } from '../workers/where.ts';
import { terminalWords } from '../../terminal/words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

/** Throws `not_found`, or `bad_request` where the user's file of it has a fault. */
export async function requireRunbookById(session: AppSession, id: string): Promise<RunbookInfo> {
  const runbooks = await session.app.call('runbooks.list', {}, { signal: session.signal });
  const found = findRunbook(runbooks, id);
  // A command that the board or the manual suggests means the shipped runbook.
  if (found?.id === id && findShadowedRunbook(runbooks, found))
    session.printer.note(t('ownRunbook', { id, shipped: shippedRunbookId(id) }));
  if (found) return found;
  throw missingRunbookError(
    id,
    runbooks,
    Object.values((await awaitStreamState(session, 'runbookFiles.watch', {})).files),
  );
}

/** Runs a command about one run, or about all. A run that goes on on this machine is reached at once, whatever the stores do. */
export function withTeamRuns(
  options: WorkerLocationOptions,
  runId: string | null,
  command: (session: AppSession) => Promise<ExitCode | void>,
): Promise<void> {
  return runLocallyOrOnWorker(options, async (session) => {
    if (options.on !== undefined) return command(session);
    const run = runId === null ? undefined : (await awaitStreamState(session, 'runs.watch', {})).runs[runId];
    if (!run || run.console || !isRunActive(run.status)) await catchUpWithTeam(session);
    return command(session);
  });
}

/** A person, with the machine unless it is this one. */
export const personOn = (operator: string, console: TeamConsole | undefined): string =>
  console ? t('operatorOn', { operator, machine: console.machine }) : operator;

export function operatorOfRun({ operator, console, handedOverBy }: RunSummary): string {
  return console && handedOverBy
    ? t('operatorFrom', { operator, from: personOn(handedOverBy, console) })
    : personOn(operator, console);
}

/** Throws `not_found`. */
export async function requireRunSummary(session: AppSession, runId: string): Promise<RunSummary> {
  const run = (await awaitStreamState(session, 'runs.watch', {})).runs[runId];
  if (run) return run;
  const older = await runStateOf(session, runId).catch((error: unknown) => {
    throw isError(error, 'runbook.no-run') ? appError('not_found', 'runs.no-run', { runId }) : error;
  });
  return older.run;
}

export function runStateOf(session: AppSession, runId: string): Promise<RunState> {
  return awaitStreamState(session, 'run.watch', { runId });
}

/** Undefined where its runbook is not here any more. */
export async function findRunbookOfRun(session: AppSession, runId: string): Promise<RunbookInfo | undefined> {
  const runbookId = runbookIdOfRun(await requireRunSummary(session, runId));
  return findRunbook(await session.app.call('runbooks.list', {}, { signal: session.signal }), runbookId);
}

/** The words of a run, also of one whose runbook is not here any more. */
export async function runbookTextsOfRun(session: AppSession, runId: string): Promise<RunbookInfo['texts']> {
  const runbookId = runbookIdOfRun(await requireRunSummary(session, runId));
  return withEngineRunTexts(
    textsOfRun(runbookId, await session.app.call('runbooks.list', {}, { signal: session.signal })),
  );
}
