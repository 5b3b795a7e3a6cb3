// The log on its way out: JSON for machines, CSV for spreadsheets, PDF for a change ticket. Each tells what the check of the log
// said and its head, so that a copy elsewhere is one more anchor.

import {
  formatAuditDetail,
  personAndMachine,
  type AuditChainStatus,
  type AuditCursor,
  type AuditEntry,
  type AuditFilter,
  type AuditVerdict,
} from '../../../shared/model/audit.ts';
import type { ExportedDocument, RunbookInfo } from '../../../shared/model/run.ts';
import { say, type Language, type Text } from '../../../shared/text.ts';
import { pdfOfMarkdown } from '../documents/pdf-of-markdown.ts';
import ar from './ar.json' with { type: 'json' };
import type { AuditLog } from './audit-log.ts';
import en from './en.json' with { type: 'json' };
import { engineTextToWording } from '../../../shared/texts/say-server.ts';
import { csvFile } from '../../../shared/writers/csv.ts';
import * as md from '../../../shared/writers/markdown.ts';
import { actionsOf, statesOfAction } from '../../../shared/views/audit/actions.ts';
import { auditWordsIn } from './row-words.ts';
import type { AuditPageRequest } from './search.ts';
import { chainRows } from '../../../shared/views/audit/chains.ts';
import { localiseError } from '../app-error.ts';
import {
  auditChoices,
  auditResult,
  auditSentence,
  auditDetailText,
  joinAuditChoices,
} from '../../../shared/views/audit/sentences.ts';

/** What fits into one message of a wire. Older entries are left out, and the document says so. */
const MAX_CHARACTERS = 2_000_000;
/** A PDF that is still read. */
const MAX_IN_PDF = 2_000;
const PAGE = 500;

export type AuditExportFormat = 'json' | 'csv' | 'pdf';

export interface AuditExportOptions {
  readonly format: AuditExportFormat;
  readonly language: Language;
  readonly filter: Partial<AuditFilter>;
  readonly verdict: AuditVerdict;
  readonly nowMs: number;
  /** The PDF names them by their titles. */
  readonly runbooks?: readonly RunbookInfo[];
}

interface Search extends Pick<AuditPageRequest, 'shown' | 'team'> {
  readonly signal: AbortSignal;
}

/** The newest entries that match, as many as one message holds. */
export async function exportAuditLog(log: AuditLog, options: AuditExportOptions & Search): Promise<ExportedDocument> {
  return renderAuditExport(await collect(log, options), options);
}

export async function renderAuditExport(
  found: MatchingAuditEntries,
  options: AuditExportOptions,
): Promise<ExportedDocument> {
  const { format, nowMs, language } = options;
  const fileName = `marsad-audit-${new Date(nowMs).toISOString().slice(0, 19).replaceAll(':', '-')}.${format}`;
  switch (format) {
    case 'json':
      return { fileName, mediaType: 'application/json', encoding: 'utf8', content: jsonOf(found, options) };
    case 'csv':
      return {
        fileName,
        mediaType: 'text/csv',
        encoding: 'utf8',
        content: formatAuditCsv(found.entries, options.verdict),
      };
    case 'pdf': {
      const title = tell(language, 'title');
      const bytes = await pdfOfMarkdown(markdownOf(found, options), { title, language, createdMs: nowMs });
      return { fileName, mediaType: 'application/pdf', encoding: 'base64', content: bytes.toString('base64') };
    }
  }
}

export interface MatchingAuditEntries {
  readonly entries: readonly AuditEntry[];
  readonly leftOut: boolean;
}

async function collect(
  log: AuditLog,
  { format, filter, signal, shown, team }: AuditExportOptions & Search,
): Promise<MatchingAuditEntries> {
  const entries: AuditEntry[] = [];
  let characters = 0;
  for (let cursor: AuditCursor | null = null; ;) {
    const page = await log.search(filter, { limit: PAGE, cursor, withEnds: format === 'pdf', shown, team }, signal);
    for (const entry of page.entries) {
      characters += JSON.stringify(entry).length;
      if (characters > MAX_CHARACTERS || (format === 'pdf' && entries.length >= MAX_IN_PDF))
        return { entries, leftOut: true };
      entries.push(entry);
    }
    if (page.cursor === null) return { entries, leftOut: false };
    cursor = page.cursor;
  }
}

/** An export is read on other machines, so it names this one too. */
function machineOf({ console }: AuditEntry, verdict: AuditVerdict): string {
  return console?.machine ?? verdict.machine;
}

function chainStatusOf({ console, target }: AuditEntry, { ok, team }: AuditVerdict): AuditChainStatus {
  if (console === undefined) return ok ? 'intact' : 'broken';
  return (
    team?.chains.find((chain) => chain.console.id === console.id && chain.profileId === target)?.status ?? 'unread'
  );
}

function jsonOf({ entries, leftOut }: MatchingAuditEntries, { verdict, filter, nowMs }: AuditExportOptions): string {
  const about = { format: 'marsad-audit/1', exportedAt: new Date(nowMs).toISOString(), filter, verdict, leftOut };
  return `${JSON.stringify({ ...about, entries: entries.map((entry) => ({ ...entry, machine: machineOf(entry, verdict) })) }, null, 1)}\n`;
}

const CSV_FIELDS = [
  'number',
  'at',
  'who',
  'action',
  'target',
  'subject',
  'why',
  'approvedBy',
  'about',
  'runId',
  'planHash',
  'before',
  'after',
  'result',
  'prevHash',
  'hash',
  'planned',
] as const satisfies readonly (keyof AuditEntry)[];

/** RFC 4180, with a byte order mark so that spreadsheets read Arabic. */
export function formatAuditCsv(entries: readonly AuditEntry[], verdict: AuditVerdict): string {
  const rows = entries.map((entry) => [
    ...CSV_FIELDS.map((field) => valueOf(entry, field)),
    machineOf(entry, verdict),
    entry.console?.id,
    chainStatusOf(entry, verdict),
  ]);
  return csvFile([[...CSV_FIELDS, 'machine', 'console', 'chain'], ...rows]);
}

function valueOf(entry: AuditEntry, field: (typeof CSV_FIELDS)[number]): string {
  if (field === 'before' || field === 'after' || field === 'about' || field === 'planned')
    return formatAuditDetail(entry[field] ?? null);
  return String(entry[field] ?? '');
}

const WORDS = { en, ar } as const;
const COLUMNS = ['number', 'at', 'action', 'why', 'change', 'result'] as const;

function tell(language: Language, key: keyof typeof en, values: Text['values'] = {}): string {
  return say(WORDS[language], { key, values }, language);
}

function markdownOf(
  { entries, leftOut }: MatchingAuditEntries,
  { verdict, language, nowMs, runbooks = [] }: AuditExportOptions,
): string {
  const words = (key: keyof typeof en, values: Text['values'] = {}): string => tell(language, key, values);
  const { fault, head, team } = verdict;
  const { say: sayView } = auditWordsIn(language, [], '');
  const chains = (team ? chainRows(team) : []).map(({ status, sentences, errors }) => {
    const said = [
      ...sentences.map((each) => sayView(each)),
      ...errors.map((error) => localiseError(error, language).message),
    ].join(' ');
    return status === 'intact' ? said : md.strong(said);
  });
  const rows = actionsOf(entries).map(({ entry, last, result, numbers }) => {
    const ofEntry = auditWordsIn(language, runbooks, entry.subject);
    const person = personAndMachine(entry.who, team || entry.console ? machineOf(entry, verdict) : undefined);
    const who = entry.approvedBy ? words('approvedBy', { who: person, approver: entry.approvedBy }) : person;
    const about = ofEntry.runbook
      ? joinAuditChoices(auditChoices(entry, ofEntry))
      : auditDetailText(entry.about ?? null);
    const { before, after } = statesOfAction({ entry, last }, language);
    const change = [auditDetailText(before), auditDetailText(after)];
    return [
      numbers.join(', '),
      entry.at.slice(0, 19).replace('T', ' '),
      [auditSentence(entry, entry.target, ofEntry, who), about.slice(0, 300)].filter(Boolean).join('. '),
      entry.why,
      change.every((part) => part === '')
        ? ''
        : change.map((part) => part.slice(0, 300)).join(language === 'ar' ? ' ← ' : ' → '),
      auditResult(result, ofEntry.say),
    ];
  });
  const shared = entries.filter(({ console }) => console).length;
  return md.renderMarkdown([
    md.heading(1, words('title')),
    md.list([
      fault === null
        ? words('whole')
        : md.strong(words('damaged', { number: fault.number, reason: engineTextToWording(fault.text) })),
      ...chains,
      `${words('machine')}: ${verdict.machine}`,
      `${words('exported')}: ${new Date(nowMs).toISOString()}`,
      `${words('entries')}: ${entries.length - shared} / ${verdict.entries}`,
      ...(shared > 0 ? [`${words('sharedEntries')}: ${shared}`] : []),
      ...(head === null ? [] : [[`${words('head')}: ${head.number}, `, md.code(head.hash)]]),
      ...(leftOut ? [words('leftOut')] : []),
    ]),
    md.table(
      COLUMNS.map((column) => words(`column.${column}`)),
      rows,
      [0],
    ),
  ]);
}
