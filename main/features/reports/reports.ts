// Makes a report of any time, and sends one of each week or month that is over.

import { mkdir, rm, stat, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { formatAddress } from '../../../shared/address.ts';
import type { ReportRequest } from '../../../shared/contract/recorder.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import type { FleetState } from '../../../shared/model/fleet.ts';
import type { ExportedDocument } from '../../../shared/model/run.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import { say, type Language, inBothLanguages } from '../../../shared/text.ts';
import type { EmailAttachment } from '../../fleet/notifications/email.ts';
import { readSlowQueries } from '../mongo-insight/slow-queries.ts';
import { openHistoryFile } from '../recorder/history-file.ts';
import { noEvictionMemoryLimit } from '../recorder/outlook-of.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };
import { readChangingRuns } from './changing-runs.ts';
import { gatherReport, type ReportData } from './gather.ts';
import { renderReportMarkdown, reportTitle } from './write-report.ts';
import type { Services } from '../feature.ts';
import { backupsOfDeployment } from '../../../shared/backups/stores/own-sets.ts';

export type ReportsServices = Services<
  'host' | 'clock' | 'lifetime' | 'report' | 'language' | 'fleet' | 'notifier' | 'audit' | 'library' | 'team'
>;

const ANSWER_MS = 15_000;
const ABANDONED_MS = 3_600_000;
const CONNECTED_MS = 60_000;
const LOOK_EVERY_MS = 10 * 60_000;
const DAY_MS = 86_400_000;

export async function makeReport(
  engine: ReportsServices,
  { profileId, fromMs, toMs, format, language }: ReportRequest,
): Promise<ExportedDocument> {
  const data = await dataOf(engine, engine.fleet.profile(profileId), fromMs, toMs);
  const markdown = renderReportMarkdown(data, language);
  const name = `report-${profileId}-${new Date(fromMs).toISOString().slice(0, 10)}`;
  if (format === 'markdown')
    return { fileName: `${name}.md`, mediaType: 'text/markdown', encoding: 'utf8', content: markdown };
  const pdf = await reportPdf(markdown, data, language);
  return { fileName: `${name}.pdf`, mediaType: 'application/pdf', encoding: 'base64', content: pdf.toString('base64') };
}

async function dataOf(engine: ReportsServices, profile: Profile, fromMs: number, toMs: number): Promise<ReportData> {
  const { fleet, clock, host } = engine;
  const session = fleet.sessionOf(profile.id);
  const signal = AbortSignal.timeout(ANSWER_MS);
  const slowQueries =
    session === undefined || session.mongo === null
      ? null
      : await readSlowQueries(session, clock.now(), signal).then(
          ({ rows }) => rows,
          discardAs('unknown', null), // the report is of the past: it does not need the servers
        );
  const stores = profile.stores.length === 0 ? null : await fleet.storesOf(profile.id);
  const sets = stores === null ? null : backupsOfDeployment(await stores.backups.read());
  const runs = await readChangingRuns(engine, profile.id, fromMs, toMs);
  const file = openHistoryFile(join(host.paths.data, 'history', 'history.db'));
  try {
    const areas = (['redis', 'mongo'] as const).filter((area) => profile[area] !== undefined);
    const about = {
      file,
      profileId: profile.id,
      connection: profile.name,
      areas,
      slowQueries,
      sets,
      runs,
      nowMs: clock.now(),
      memoryLimits: memoryLimitsOf(session?.fleet.get().state),
    };
    return gatherReport(about, fromMs, toMs);
  } finally {
    file.close();
  }
}

function memoryLimitsOf(state: FleetState | undefined): ReadonlyMap<string, number> {
  return new Map(
    Object.values(state?.redisNodes ?? {}).flatMap((node) => {
      const limit = noEvictionMemoryLimit(state!, node.id);
      return limit === null ? [] : [[formatAddress(node), limit] as const];
    }),
  );
}

/** The last whole week, from Monday, or the last whole month, in UTC. */
export function lastReportPeriod(
  every: 'week' | 'month',
  nowMs: number,
): { readonly fromMs: number; readonly toMs: number } {
  const now = new Date(nowMs);
  if (every === 'month') {
    const [year, month] = [now.getUTCFullYear(), now.getUTCMonth()];
    return { fromMs: Date.UTC(year, month - 1, 1), toMs: Date.UTC(year, month, 1) };
  }
  const todayMs = Date.UTC(now.getUTCFullYear(), now.getUTCMonth(), now.getUTCDate());
  const toMs = todayMs - ((now.getUTCDay() + 6) % 7) * DAY_MS;
  return { fromMs: toMs - 7 * DAY_MS, toMs };
}

/** A console that died while it wrote leaves an empty file. */
async function removeAbandoned(path: string, nowMs: number): Promise<void> {
  const { size, mtimeMs } = await stat(path);
  if (size === 0 && nowMs - mtimeMs > ABANDONED_MS) await rm(path, { force: true });
}

/** Of several consoles the one that makes the file sends it, so everybody gets it once. */
export async function sendReports(engine: ReportsServices): Promise<void> {
  const { notifier, fleet, clock, lifetime, host, language, report } = engine;
  const folder = join(host.paths.data, 'reports');
  const over = new AbortController();
  lifetime.add(() => over.abort());
  // Connections are opened meanwhile: what their servers say now belongs into a report, and it is made once.
  await clock.sleep(CONNECTED_MS, over.signal).catch(discardAs('wait-ended'));
  while (!over.signal.aborted) {
    const { reports, reportsIn: chosen } = notifier.state.get().state.settings;
    if (reports !== 'never') {
      const period = lastReportPeriod(reports, clock.now());
      const languages: readonly Language[] =
        chosen === 'both' ? ['en', 'ar'] : [chosen === 'own' ? language() : chosen];
      for (const { profile } of Object.values(fleet.profiles.get().state.profiles))
        await sendOne(engine, profile, period, folder, languages).catch(report);
    }
    await clock.sleep(LOOK_EVERY_MS, over.signal).catch(discardAs('wait-ended'));
  }
}

async function sendOne(
  engine: ReportsServices,
  profile: Profile,
  { fromMs, toMs }: ReturnType<typeof lastReportPeriod>,
  folder: string,
  languages: readonly Language[],
): Promise<void> {
  const [from, to] = [fromMs, toMs].map((ms) => new Date(ms).toISOString().slice(0, 10));
  const path = join(folder, `${profile.id}-${from}-${to}.md`);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const isOurs = await writeFile(path, '', { flag: 'wx', mode: 0o600 }).then(
    () => true,
    discardAs('probe', false), // it is there: another console, or another day
  );
  if (!isOurs) return removeAbandoned(path, engine.clock.now());
  const made = await reportsIn(engine, { profile, fromMs, toMs, path }, languages).catch(async (error: unknown) => {
    await rm(path, { force: true }); // the next look tries again
    throw error;
  });
  const { data, markdown, attachments } = made;
  await writeFile(path, markdown, { mode: 0o600 });
  if (data.watchedShare === 0) return; // nobody watched it then
  for (const { fileName, content } of attachments) await writeFile(join(folder, fileName), content, { mode: 0o600 });
  const title = inBothLanguages((language) => reportTitle(data, language));
  const kept = { key: 'kept', values: { file: path } };
  engine.notifier.alert(
    {
      id: path,
      atMs: engine.clock.now(),
      health: 'healthy',
      title,
      text: { en: say(en, kept), ar: say(ar, kept, 'ar') },
    },
    { event: 'report', text: title[languages[0]!], markdown, profile: { id: profile.id, name: profile.name } },
    'chosen',
    { body: markdown, attachments },
  );
}

interface Wanted {
  readonly profile: Profile;
  readonly fromMs: number;
  readonly toMs: number;
  readonly path: string;
}

/** One text of all languages, and a PDF of each. */
async function reportsIn(
  engine: ReportsServices,
  { profile, fromMs, toMs, path }: Wanted,
  languages: readonly Language[],
) {
  const data = await dataOf(engine, profile, fromMs, toMs);
  const texts = languages.map((language) => renderReportMarkdown(data, language));
  const attachments: EmailAttachment[] = [];
  for (const [place, language] of languages.entries()) {
    const ending = languages.length === 1 ? '.pdf' : `-${language}.pdf`;
    const content = await reportPdf(texts[place]!, data, language);
    attachments.push({ fileName: basename(path).replace(/\.md$/, ending), mediaType: 'application/pdf', content });
  }
  return { data, markdown: texts.join('\n\n'), attachments };
}

/** Every open console loads this file, and needs the typesetter once a week at most. */
async function reportPdf(markdown: string, data: ReportData, language: Language): Promise<Buffer> {
  const { pdfOfMarkdown } = await import('../../kit/documents/pdf-of-markdown.ts');
  return pdfOfMarkdown(markdown, { title: reportTitle(data, language), language });
}
