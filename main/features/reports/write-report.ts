// A report in words, as Markdown.

import { formatDuration, say, type Language, type Text } from '../../../shared/text.ts';
import { translateEngineText } from '../../../shared/texts/say-server.ts';
import * as md from '../../../shared/writers/markdown.ts';
import { auditChoices, auditResult, joinAuditChoices } from '../../../shared/views/audit/sentences.ts';
import { auditWordsIn } from '../../kit/audit/row-words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };
import type { ReportData, ReportedRun } from './gather.ts';
import { personAndMachine } from '../../../shared/model/audit.ts';

const WORDS = { en, ar };

export function reportTitle({ connection, fromMs, toMs }: ReportData, language: Language): string {
  return say(WORDS[language], { key: 'title', values: { connection, from: day(fromMs), to: day(toMs - 1) } }, language);
}

export function renderReportMarkdown(data: ReportData, language: Language): string {
  const t = (key: keyof typeof en, values: Text['values'] = {}): string =>
    say(WORDS[language], { key, values }, language);
  const rows = (
    heads: readonly (keyof typeof en)[],
    body: readonly (readonly string[])[],
    none: keyof typeof en,
  ): md.Block =>
    body.length === 0
      ? md.paragraph(md.emphasis(t(none)))
      : md.table(
          heads.map((head) => t(head)),
          body,
        );
  const { availability, backups, slowQueries } = data;
  // Where nobody watched, nothing was seen, which is not the same as none.
  const isWatched = data.watchedShare > 0;
  const seenOr = (none: keyof typeof en): keyof typeof en => (isWatched ? none : 'unwatched');
  const outages = availability.flatMap((each) => each.outages);
  return md.renderMarkdown([
    md.heading(1, reportTitle(data, language)),
    md.paragraph(
      t('watched', { share: data.watchedShare, watchedMs: Math.round(data.watchedShare * (data.toMs - data.fromMs)) }),
    ),
    md.heading(2, t('availability')),
    ...(isWatched
      ? [
          md.list([
            ...availability.map(({ area, share }) => [t(`area.${area}`), ': ', md.strong(percents(share))]),
            t('changes', { changes: data.changes }),
          ]),
        ]
      : []),
    rows(
      ['from', 'lasted', 'what'],
      outages.map(({ fromMs, toMs, what }) => [
        moment(fromMs),
        formatDuration(toMs - fromMs, language),
        what[language],
      ]),
      seenOr('outages.none'),
    ),
    md.heading(2, t('runs')),
    rows(
      ['at', 'who', 'what', 'why', 'result'],
      data.runs.map((run) => runCells(run, language)),
      'runs.none',
    ),
    md.heading(2, t('slow')),
    rows(
      ['from', 'lasted', 'what'],
      data.slowCommands.map(({ atMs, tookMs, what }) => [
        moment(atMs),
        formatDuration(tookMs, language),
        what[language],
      ]),
      seenOr('slow.none'),
    ),
    ...(slowQueries === null
      ? []
      : [
          rows(
            ['query', 'count', 'mean', 'worst'],
            slowQueries.map(({ namespace, operation, shape, count, meanMs, worstMs }) => [
              `${operation} ${namespace} ${shape}`,
              String(count),
              ...[meanMs, worstMs].map((ms) => formatDuration(ms, language)),
            ]),
            'slow.noQuery',
          ),
        ]),
    md.heading(2, t('growth')),
    rows(
      ['collection', 'before', 'after'],
      data.growth.map(({ name, before, after }) => [name, t('size', { size: before }), t('size', { size: after })]),
      seenOr('growth.none'),
    ),
    ...(isWatched
      ? [
          rows(
            ['resource', 'server', 'fullIn'],
            data.full.map(({ name, figure, inMs }) => [
              translateEngineText({ key: `figure.${figure}` }, language),
              name,
              formatDuration(inMs, language),
            ]),
            'full.none',
          ),
        ]
      : []),
    md.heading(2, t('backups')),
    backups === null
      ? md.paragraph(t('backups.noStore'))
      : md.list([
          t('backups.taken', { taken: backups.taken }),
          backups.newest === null ? t('backups.none') : t('backups.newest', { at: moment(backups.newest.finishedMs) }),
          backups.proven?.proven
            ? t('backups.proven', { at: moment(backups.proven.finishedMs), tookMs: backups.proven.proven.tookMs })
            : t('backups.unproven'),
          ...(backups.presumed > 0 ? [t('backups.presumed', { presumed: backups.presumed })] : []),
        ]),
  ]);
}

function runCells({ entry, result, runbook }: ReportedRun, language: Language): readonly string[] {
  const words = { ...auditWordsIn(language, [], ''), runbook };
  const title = runbook ? words.say({ key: 'title' }, runbook) : entry.subject;
  const what = [title, joinAuditChoices(auditChoices(entry, words)).slice(0, 300)];
  return [
    moment(Date.parse(entry.at)),
    personAndMachine(entry.who, entry.console?.machine),
    what.filter(Boolean).join('. '),
    entry.why,
    auditResult(result, words.say),
  ];
}

/** Never rounded up: one outage is not 100 %. */
function percents(share: number): string {
  return `${Math.floor(share * 10_000 + 1e-6) / 100} %`;
}

/** In UTC, so that it reads the same everywhere. */
function moment(ms: number): string {
  return new Date(ms).toISOString().slice(0, 16).replace('T', ' ');
}

function day(ms: number): string {
  return new Date(ms).toISOString().slice(0, 10);
}
