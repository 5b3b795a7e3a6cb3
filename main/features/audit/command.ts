// `marsad audit`: shows, exports and checks the audit log, and sets a damaged one aside.

import { extname } from 'node:path';
import { Option, type Command } from 'commander';
import {
  type AuditCursor,
  type AuditEntry,
  type AuditFilter,
  type AuditPage,
  type AuditVerdict,
  type AuditVerificationResult,
} from '../../../shared/model/audit.ts';
import type { AuditExportFormat } from '../../kit/audit/export-log.ts';
import { findProfile } from '../../terminal/choose-profile.ts';
import { EXIT } from '../../terminal/exit-codes.ts';
import { formatCliDateTime } from '../../terminal/figures.ts';
import { parseIntegerOption } from '../../terminal/parameters.ts';
import { escapeForTerminal, escapeMessageForTerminal } from '../../terminal/printable.ts';
import { styleTerminalText, writeExportedDocument } from '../../terminal/printer.ts';
import { awaitStreamState, type AppSession, type CommonCliOptions } from '../../terminal/session.ts';
import { formatTable } from '../../terminal/table.ts';
import { catchUpWithTeam } from '../../terminal/team.ts';
import { chainRows } from '../../../shared/views/audit/chains.ts';
import { appError, localiseError } from '../../kit/app-error.ts';
import { spokenLanguage, terminalWords } from '../../terminal/words.ts';
import { addWorkerLocationOptions, runLocallyOrOnWorker } from '../workers/where.ts';
import type { RunbookInfo } from '../../../shared/model/run.ts';
import { statesOfAction } from '../../../shared/views/audit/actions.ts';
import { auditDetailText, auditResult, auditSentence } from '../../../shared/views/audit/sentences.ts';
import { auditWordsIn } from '../../kit/audit/row-words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };
import { engineTextToWording } from '../../../shared/texts/say-server.ts';
import { parseDateTime, type DateWithoutTimePolicy } from '../../../shared/input/date-time.ts';

const t = terminalWords(en, ar);

interface AuditOptions extends CommonCliOptions {
  readonly search?: string;
  readonly who?: string;
  readonly action?: string;
  readonly since?: string;
  readonly until?: string;
  readonly limit: string;
  readonly export?: string;
  readonly format?: AuditExportFormat;
}

const auditJson = (): string => `
JSON (--json):
  entries[]: number, at, who, action, target, subject, why, runId, planHash, before, planned, after, result, prevHash, hash,
    console: {id, operator, machine, isTrusted} (${t('json.console')})
  more: ${t('json.more')}
verify: ok, entries, fault: null or {kind, number, reason}, head: null or {chain, number, hash}, anchoredMs,
  sealedNumber (${t('json.sealed')}), checkedMs, tookMs, machine. ${t('json.own')}
  team: null or {status: intact|broken|unread, chains[]: {profileId, console, isOwn, isSilent, lastWrittenMs, status, faults[]}, faults[]}
  ${t('json.exit')}`;

export function registerAudit(program: Command): void {
  const audit = addWorkerLocationOptions(program.command('audit'))
    .description(t('help.audit'))
    .option('--search <words>', t('help.audit.search'))
    .option('--who <name>', t('help.audit.who'))
    .option('--action <name>', t('help.audit.action'))
    .option('--since <time>', t('help.audit.since'))
    .option('--until <time>', t('help.audit.until'))
    .option('--limit <n>', t('help.audit.limit'), '50')
    .option('--export <file>', t('help.audit.export'))
    .addOption(new Option('--format <format>', t('help.audit.format')).choices(['json', 'csv', 'pdf']))
    .addHelpText('after', `\n${t('help.audit.more')}\n${auditJson()}`)
    .action((options: AuditOptions) => runLocallyOrOnWorker(options, (session) => showOrExport(session, options)));
  addWorkerLocationOptions(audit.command('verify'))
    .description(t('help.audit.verify'))
    .action((_options: CommonCliOptions, command: Command) =>
      runLocallyOrOnWorker(command.optsWithGlobals<CommonCliOptions>(), async (session) => {
        if (session.options.profile !== undefined) await findProfile(session); // a mistyped name must not pass for an intact team
        const verdict = await verify(session, await catchUp(session));
        session.printer.result(verdict, () => allVerdictLines(verdict));
        if (!verdict.ok || verdict.team?.status === 'broken') return EXIT.failed;
        return verdict.team?.status === 'unread' ? EXIT.incomplete : EXIT.done;
      }),
    );
  addWorkerLocationOptions(audit.command('accept'))
    .description(t('help.audit.accept'))
    .requiredOption('--reason <text>', t('help.audit.accept.reason'))
    .action((_options: CommonCliOptions, command: Command) =>
      runLocallyOrOnWorker(command.optsWithGlobals<CommonCliOptions>(), async ({ app, printer, signal }) => {
        const { reason } = command.optsWithGlobals<{ readonly reason: string }>();
        const verdict = await app.call('audit.accept', { reason }, { signal });
        printer.result(verdict, () => [t('setAside'), ...verdictLines(verdict)]);
      }),
    );
}

/** Resolves with the connections that the command is about. The log also has entries of connections that were removed. */
async function catchUp(session: AppSession): Promise<string[]> {
  const { profiles } = await awaitStreamState(session, 'profiles.watch', {});
  const wanted = session.options.profile;
  const ids = Object.values(profiles).flatMap(({ profile: { id, name } }) =>
    wanted === undefined || wanted === id || wanted === name ? [id] : [],
  );
  if (ids.length > 0) await catchUpWithTeam(session);
  return ids;
}

function verify({ app, signal }: AppSession, profileIds: string[]): Promise<AuditVerdict> {
  return app.call('audit.verify', { profileIds }, { signal });
}

async function showOrExport(session: AppSession, options: AuditOptions): Promise<void> {
  const { app, printer, signal } = session;
  const filter = filterOf(options);
  if (options.export !== undefined) return exportTo(options.export, session, options, filter);
  const limit = parseIntegerOption('--limit', options.limit, [1, 500]);
  await catchUp(session);
  const { entries, cursor } = await app.call('audit.search', { ...filter, limit }, { signal });
  const runbooks = options.json ? [] : await app.call('runbooks.list', {}, { signal });
  printer.result({ entries, more: cursor !== null }, () => entryLines(entries, runbooks, cursor !== null));
}

async function exportTo(out: string, session: AppSession, options: AuditOptions, filter: AuditFilter): Promise<void> {
  const { app, printer, signal } = session;
  const format = options.format ?? formatOf(out);
  const verdict = await verify(session, await catchUp(session));
  const entries: AuditEntry[] = [];
  for (let cursor: AuditCursor | null = null; ;) {
    const page: AuditPage = await app.call('audit.search', { ...filter, limit: 500, cursor }, { signal });
    entries.push(...page.entries);
    if (page.cursor === null) break;
    cursor = page.cursor;
  }
  const { renderAuditExport } = await import('../../kit/audit/export-log.ts'); // it draws PDF: too much to load for help
  const runbooks = format === 'pdf' ? await app.call('runbooks.list', {}, { signal }) : [];
  const about = { format, language: spokenLanguage(), filter, verdict, runbooks, nowMs: Date.now() } as const;
  const path = await writeExportedDocument(out, await renderAuditExport({ entries, leftOut: false }, about));
  printer.result({ file: path, entries: entries.length, verdict }, () => [
    t('written', { entries: entries.length, file: path }),
    ...allVerdictLines(verdict),
  ]);
}

function formatOf(path: string): AuditExportFormat {
  const ending = extname(path).slice(1);
  if (ending === 'json' || ending === 'csv' || ending === 'pdf') return ending;
  throw appError('bad_request', 'audit.format-export-not-clear-from');
}

function filterOf({ search = '', who = '', action = '', profile = '', since, until }: AuditOptions): AuditFilter {
  return {
    text: search,
    who,
    action,
    profileId: profile,
    fromMs: momentOf(since, 'start'),
    toMs: momentOf(until, 'end'),
  };
}

function momentOf(text: string | undefined, bareDate: DateWithoutTimePolicy): number | null {
  if (text === undefined) return null;
  const { value, fault } = parseDateTime(text, bareDate);
  if (fault === undefined) return value;
  throw appError('bad_request', 'audit.no-time', { text, cause: fault.cause });
}

function verdictLines({ ok, entries, fault, head, sealedNumber, tookMs }: AuditVerificationResult): string[] {
  if (!ok && fault !== null) {
    return [
      styleTerminalText('red', t('damaged', { number: fault.number, reason: engineTextToWording(fault.text) })),
      t('certain', { entries }),
      t('whatToDo'),
    ];
  }
  return [
    `${styleTerminalText('green', t('whole'))}  ${t('checked', { entries, time: tookMs })}`,
    ...(head === null ? [] : [styleTerminalText('dim', `head ${head.number}  ${head.hash}`)]),
    sealedNumber === null
      ? styleTerminalText('dim', t('noKeystore'))
      : styleTerminalText('dim', t('sealed', { number: sealedNumber })),
  ];
}

function allVerdictLines({ team, ...own }: AuditVerdict): string[] {
  if (team === null) return verdictLines(own);
  const language = spokenLanguage();
  const { say } = auditWordsIn(language, [], '');
  const lines = chainRows(team).flatMap(({ status, isSilent, sentences, errors }) => [
    styleTerminalText(
      status === 'broken' ? 'red' : status === 'unread' || isSilent ? 'yellow' : 'green',
      escapeMessageForTerminal(sentences.map((sentence) => say(sentence)).join(' ')),
    ),
    ...errors.map((error) => {
      const { message, hint = '' } = localiseError(error, language);
      return `  ${escapeMessageForTerminal(`${message} ${hint}`.trim())}`;
    }),
  ]);
  return [t('ownLog'), ...verdictLines(own), '', t('chains'), ...lines];
}

function entryLines(entries: readonly AuditEntry[], runbooks: readonly RunbookInfo[], more: boolean): string[] {
  if (entries.length === 0) return [t('none')];
  const wordsOf = ({ subject }: AuditEntry) => auditWordsIn(spokenLanguage(), runbooks, subject);
  const rows = entries.map((entry) => [
    String(entry.number),
    formatCliDateTime(Date.parse(entry.at)),
    escapeMessageForTerminal(auditSentence(entry, entry.target, wordsOf(entry))),
    escapeForTerminal(auditResult(entry.result, wordsOf(entry).say)),
    escapeForTerminal(shortened([entry.why, changeWords(entry)].filter((part) => part !== '').join('; '))),
  ]);
  const columns = (['number', 'when', 'what', 'result', 'why'] as const).map((name) => ({
    title: t(`column.${name}`).toUpperCase(),
    ...(name === 'number' && { align: 'right' as const }),
  }));
  return [...formatTable(columns, rows), ...(more ? ['', styleTerminalText('dim', t('more'))] : [])];
}

function changeWords(entry: AuditEntry): string {
  const { before, after } = statesOfAction({ entry, last: entry }, spokenLanguage());
  const [was, is] = [auditDetailText(before), auditDetailText(after)];
  return is === '' ? was : `${was} → ${is}`.trim();
}

function shortened(words: string): string {
  return words.length > 90 ? `${words.slice(0, 89)}…` : words;
}
