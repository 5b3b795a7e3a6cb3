// `marsad runs`: the runs there were and are, their reports, and what operators do to one that goes on.

import { type Command } from 'commander';
import { RECENT_RUNS } from '../../../shared/model/runs/history.ts';
import { say } from '../../../shared/text.ts';
import { continueRunHints } from './ask-step.ts';
import { formatCliDateTime } from '../../terminal/figures.ts';
import {
  operatorOfRun,
  personOn,
  requireRunbookById,
  runStateOf,
  requireRunSummary,
  runbookTextsOfRun,
  withTeamRuns,
} from './known-run.ts';
import { parseIntegerOption } from '../../terminal/parameters.ts';
import { escapeForTerminal } from '../../terminal/printable.ts';
import { writeExportedDocument } from '../../terminal/printer.ts';
import { runJsonHelp, runView, formatRunDetails } from './run-view.ts';
import { awaitStreamState, type AppSession, type CommonCliOptions } from '../../terminal/session.ts';
import { formatSection, formatTable } from '../../terminal/table.ts';
import { registerRecovery } from './recovery-commands.ts';
import { ENGINE_TEXT_CATALOGUES } from '../../../shared/texts/say-server.ts';
import { appError } from '../../kit/app-error.ts';
import { spokenLanguage, terminalWords } from '../../terminal/words.ts';
import { addWorkerLocationOptions } from '../workers/where.ts';
import { runbookIdOfRun } from '../../../shared/runbook-id.ts';
import { unlessAborted } from '../../kit/within-time.ts';
import { exitCodeOfRun, type ExitCode } from '../../terminal/exit-codes.ts';
import { addJsonLinesOption, printRun, withImpliedJsonFlag, type JsonLinesOption } from './print-run.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };
import { readCacheAdvice } from './stale-caches.ts';
import { holderOfRun, shownRunStatus } from '../../../shared/model/runs/shown-run.ts';
import { catchUpWithTeam } from '../../terminal/team.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import type { RunSummary } from '../../../shared/model/run.ts';
import { connectProfile, findProfile } from '../../terminal/choose-profile.ts';

const t = terminalWords(en, ar);

const runsJson = (): string => `
JSON (--json):
  list, ${t('json.list')}: [].runId, runbookId, profileId, title, status, startedMs, endedMs, operator, dryRun,
                 reason, scheduleId (or null), console: null or {id, operator, machine, isTrusted}
  show, follow, answer, resume, undo, stop:${runJsonHelp()}
  ways: runId, readAtMs, serversRead, ways[]: way ("resume" | "undo" | "stop"), possible, reason, hash,
        steps[]: stepId, title, does ("run" | "is-done" | "clean" | "stays" | "unknown"), detail (or null)`;

export function registerRuns(program: Command): void {
  const runs = program.command('runs').description(t('help.runs')).addHelpText('after', runsJson());
  addWorkerLocationOptions(runs.command('list', { isDefault: true }))
    .description(t('help.runs.list'))
    .option('--count <n>', t('help.runs.list.count'), '20')
    .action((options: CommonCliOptions & { readonly count: string }) =>
      withTeamRuns(options, null, (session) =>
        listRuns(session, parseIntegerOption('--count', options.count, [1, 10_000])),
      ),
    );
  addWorkerLocationOptions(runs.command('show <run>'))
    .description(t('help.runs.show'))
    .action((runId: string, options: CommonCliOptions) =>
      withTeamRuns(options, runId, (session) => showRun(session, runId)),
    );
  addJsonLinesOption(addWorkerLocationOptions(runs.command('follow <run>')))
    .description(t('help.runs.follow'))
    .action((runId: string, options: JsonLinesOption) =>
      withTeamRuns(withImpliedJsonFlag(options), runId, (session) => follow(session, runId, options)),
    );
  addWorkerLocationOptions(runs.command('report <run>'))
    .description(t('help.runs.report'))
    .option('--format <format>', t('help.runs.report.format'), 'markdown')
    .option('--out <file>', t('help.runs.report.out'))
    .action((runId: string, options: CommonCliOptions & ReportOptions) =>
      withTeamRuns(options, runId, (session) => report(session, runId, options)),
    );
  registerOperatorCommands(runs);
  registerRecovery(runs);
}

/** A run is reached wherever on this machine it goes on: in the desktop, another terminal, a schedule. */
function registerOperatorCommands(runs: Command): void {
  const simple = (name: 'cancel' | 'pause', done: 'stopping' | 'pausing'): void => {
    addWorkerLocationOptions(runs.command(`${name} <run>`))
      .description(t(`help.runs.${name}`))
      .action((runId: string, options: CommonCliOptions) =>
        withTeamRuns(options, runId, async ({ app, printer, signal }) => {
          await app.call(`runs.${name}`, { runId }, { signal });
          printer.result({ runId }, () => [t(done)]);
        }),
      );
  };
  simple('cancel', 'stopping');
  simple('pause', 'pausing');
  addWorkerLocationOptions(runs.command('continue <run>'))
    .description(t('help.runs.continue'))
    .action((runId: string, options: CommonCliOptions) =>
      withTeamRuns(options, runId, async (session) => {
        const { profileId } = await requireRunSummary(session, runId);
        await session.app.call('runs.continue', { profileId, runId }, { signal: session.signal });
        session.printer.result({ runId }, () => [t('continued')]);
      }),
    );
  addWorkerLocationOptions(runs.command('note <run> <text>'))
    .description(t('help.runs.note'))
    .option('--step <step>', t('help.runs.note.step'))
    .action((runId: string, text: string, options: CommonCliOptions & { readonly step?: string }) =>
      withTeamRuns(options, runId, async ({ app, printer, signal }) => {
        await app.call('runs.note', { runId, stepId: options.step ?? null, text }, { signal });
        printer.result({ runId }, () => [t('noted')]);
      }),
    );
  addWorkerLocationOptions(runs.command('hand-over <run> <operator>'))
    .description(t('help.runs.hand-over'))
    .option('--note <text>', t('help.runs.hand-over.note'), '')
    .action((runId: string, to: string, options: CommonCliOptions & { readonly note: string }) =>
      withTeamRuns(options, runId, (session) => handOver(session, runId, to, options.note)),
    );
}

/** Says where the colleague can go on with the run. */
async function handOver(session: AppSession, runId: string, to: string, note: string): Promise<void> {
  await session.app.call('runs.handOver', { runId, to, note }, { signal: session.signal });
  const { profileId } = await requireRunSummary(session, runId);
  const [history] = await catchUpWithTeam(
    { ...session, options: { ...session.options, profile: profileId } },
    { isPatient: true },
  );
  const isShared = history !== undefined && history.behind.length === 0;
  const known = [...new Set(history?.consoles.map(({ operator }) => operator))];
  if (known.length > 0 && !known.some((name) => name.includes(to)))
    session.printer.note(t('unknownOperator', { operator: to, known: known.join(', ') }));
  session.printer.result({ runId, isShared }, () => [t(isShared ? 'handedOver' : 'handedOverHere', { operator: to })]);
}

async function listRuns(session: AppSession, most: number): Promise<void> {
  const texts = await allTexts(session);
  const { runs: recent } = await awaitStreamState(session, 'runs.watch', {});
  const only = session.options.profile === undefined ? undefined : (await findProfile(session)).profile.id;
  const older =
    most > RECENT_RUNS ? await session.app.call('runs.list', { limit: most }, { signal: session.signal }) : [];
  const runs = { ...Object.fromEntries(older.map((run) => [run.id, run])), ...recent };
  const newest = Object.values(runs)
    .filter(({ profileId }) => profileId === (only ?? profileId))
    .sort((a, b) => b.startedMs - a.startedMs)
    .slice(0, most)
    .map(({ id, runbookId, profileId, title, status, startedMs, endedMs, operator, dryRun, reason, scheduleId }) => ({
      runId: id,
      runbookId,
      profileId,
      title: say(texts.get(runbookId) ?? ENGINE_TEXT_CATALOGUES[spokenLanguage()], title, spokenLanguage()),
      status,
      changedNothing: runs[id]!.changedNothing === true,
      startedMs,
      endedMs,
      operator,
      dryRun,
      reason,
      scheduleId,
      console: runs[id]!.console ?? null,
    }));
  const open = Object.values(runs).filter(
    ({ status, console }) => status === 'interrupted' || (!console && (status === 'waiting' || status === 'paused')),
  );
  const states = session.printer.isJson ? [] : await Promise.all(open.map(({ id }) => runStateOf(session, id)));
  session.printer.result(newest, () =>
    newest.length === 0
      ? [t('none')]
      : [
          ...formatTable(
            (['run', 'status', 'began', 'operator', 'what', 'reason'] as const).map((name) => ({
              title: t(`column.${name}`).toUpperCase(),
            })),
            newest.map(({ runId, status, dryRun, startedMs, runbookId, profileId, reason }) => [
              runId,
              dryRun ? t('dry', { status: t(`status.${status}`) }) : t(`status.${shownRunStatus(runs[runId]!)}`),
              formatCliDateTime(startedMs),
              escapeForTerminal(operatorOfRun(runs[runId]!)),
              t('runOn', { runbook: runbookId, profile: profileId }),
              escapeForTerminal(reason),
            ]),
          ),
          ...formatSection(t('toBeSettled'), states.flatMap(continueRunHints)),
        ],
  );
}

async function showRun(session: AppSession, runId: string): Promise<void> {
  const state = await runStateOf(session, runId);
  const { run, conclusion } = state;
  // The advice on caches reads Redis, and says so itself if it cannot.
  const own = { ...session, options: { ...session.options, profile: run.profileId } };
  if (conclusion?.replaced) await connectProfile(own, { mayPrompt: false }).catch(discardAs('reported'));
  const view = runView(state, await runbookTextsOfRun(session, runId), null, await readCacheAdvice(session, state));
  session.printer.result(view, () => [...peopleOfRun(run), ...formatRunDetails(view), ...continueRunHints(state)]);
}

/** Empty for a run that only this console has worked on. */
function peopleOfRun(run: RunSummary): readonly string[] {
  const { startedBy = run.operator, startedOn, console } = run;
  const starter = startedOn || console ? [t('startedBy', { who: personOn(startedBy, startedOn) })] : [];
  const taker = startedOn?.id === console?.id ? [] : [t('takenOverBy', { who: personOn(holderOfRun(run), console) })];
  return [...starter, ...taker].map(escapeForTerminal);
}

/** Whoever only looks on does not cancel the run by leaving. */
async function follow(session: AppSession, runId: string, options: JsonLinesOption): Promise<ExitCode> {
  const runbook = await requireRunbookById(session, runbookIdOfRun(await requireRunSummary(session, runId)));
  const onlooker = { ...session, signal: new AbortController().signal };
  return exitCodeOfRun((await unlessAborted(session.signal, printRun(onlooker, runId, runbook, options))).status);
}

interface ReportOptions {
  readonly format: string;
  readonly out?: string;
}

async function report(
  { app, printer, signal }: AppSession,
  runId: string,
  { format, out }: ReportOptions,
): Promise<void> {
  if (format !== 'markdown' && format !== 'pdf') {
    throw appError('bad_request', 'runs.not-format', { format });
  }
  const document = await app.call('runs.report', { runId, format, language: spokenLanguage() }, { signal });
  const { content, encoding, fileName, mediaType } = document;
  if (out === undefined) {
    if (encoding === 'base64') throw appError('bad_request', 'incidents.pdf-written-file', { fileName });
    return printer.result({ markdown: content }, () => content.trimEnd().split('\n'));
  }
  await writeExportedDocument(out, document);
  printer.result({ file: out, mediaType }, () => [t('written', { file: out })]);
}

async function allTexts({ app, signal }: AppSession) {
  const runbooks = await app.call('runbooks.list', {}, { signal });
  return new Map(runbooks.map(({ id, texts }) => [id, texts[spokenLanguage()] ?? texts.en]));
}
