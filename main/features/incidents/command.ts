// `marsad incident …`: declare, follow and close incidents, and get their post-mortem, from a terminal.

import { Option, type Command } from 'commander';
import {
  INCIDENT_PHASES,
  incidentLineAuthor,
  sortedIncidentTimeline,
  INCIDENT_SEVERITIES,
  type IncidentPhase,
  type IncidentState,
  type IncidentSummary,
  type IncidentSeverity,
} from '../../../shared/model/alerting/incident.ts';
import { personAndMachine } from '../../../shared/model/audit.ts';
import { catchUpBriefly, catchUpWithTeam } from '../../terminal/team.ts';
import { AppError } from '../../../shared/errors.ts';
import { formatCliDuration } from '../../terminal/figures.ts';
import { chooseProfile } from '../../terminal/choose-profile.ts';
import { escapeForTerminal, escapeMessageForTerminal } from '../../terminal/printable.ts';
import { styleTerminalText, writeExportedDocument } from '../../terminal/printer.ts';
import {
  addCommonCliOptions,
  runWithApp,
  awaitStreamState,
  type AppSession,
  type CommonCliOptions,
} from '../../terminal/session.ts';
import { formatSection, formatTable } from '../../terminal/table.ts';
import { translateEngineText } from '../../../shared/texts/say-server.ts';
import { appError, localiseError } from '../../kit/app-error.ts';
import { spokenLanguage, terminalWords } from '../../terminal/words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

const incidentsJson = (): string => `
JSON (--json):
  open:   {incidentId}
  list:   incidents[]: id, title, profileId, severity, phase, startedMs, declaredMs, respondedMs, resolvedMs, closedMs, declaredBy, machine
  show:   ${t('json.one')} impact, people[], contacts[], measures {detectMs, respondMs, resolveMs}, tasks[]: id, phase, done,
          timeline[]: atMs, kind, health, title, detail, by, machine, runId
  machine: ${t('json.machine')}
  ${t('json.others')}: {incidentId}`;

interface OpenOptions extends CommonCliOptions {
  readonly severity: IncidentSeverity;
  readonly impact: string;
  readonly people: readonly string[];
}

interface ReportOptions extends CommonCliOptions {
  readonly format: 'markdown' | 'pdf';
  readonly out?: string;
}

export function registerIncident(program: Command): void {
  const incident = program
    .command('incident')
    .description(t('help.incident'))
    .addHelpText('after', `\n${t('help.incident.more')}\n${incidentsJson()}`);
  const command = (usage: string, description: string): Command =>
    addCommonCliOptions(incident.command(usage)).description(description);

  command('open <title>', t('help.incident.open'))
    .addOption(new Option('--severity <severity>', severityHelp()).choices(INCIDENT_SEVERITIES).default('SEV2'))
    .option('--impact <text>', t('help.incident.open.impact'), '')
    .option('--person <role:name>', t('help.incident.open.person'), (word, all: string[]) => [...all, word], [])
    .action((title: string, options: OpenOptions & { readonly person: readonly string[] }) =>
      runWithApp(options, (session) => open(session, title, { ...options, people: options.person })),
    );
  command('list', t('help.incident.list')).action((options: CommonCliOptions) =>
    runWithApp(options, async (session) => {
      const incidents = await known(session);
      session.printer.result({ incidents }, () => listLines(incidents));
    }),
  );
  command('show <incident>', t('help.incident.show')).action((word: string, options: CommonCliOptions) =>
    onIncident(options, word, async (session, { id }) => {
      const state = await awaitStreamState(session, 'incident.watch', { incidentId: id });
      session.printer.result(viewOf(state), () => showLines(state));
    }),
  );
  command('note <incident> <text...>', t('help.incident.note')).action(
    (word: string, text: readonly string[], options: CommonCliOptions) =>
      onIncident(options, word, async ({ app, printer, signal }, { id }) => {
        await app.call('incidents.note', { incidentId: id, text: text.join(' ') }, { signal });
        printer.result({ incidentId: id }, () => [t('written')]);
      }),
  );
  command('advance <incident> [phase]', t('help.incident.advance', { phases: INCIDENT_PHASES.join(', ') })).action(
    (word: string, phase: string | undefined, options: CommonCliOptions) =>
      onIncident(options, word, async ({ app, printer, signal }, found) => {
        const to = phaseOf(phase, found);
        await app.call('incidents.advance', { incidentId: found.id, to }, { signal });
        printer.result({ incidentId: found.id }, () => [t('phase', { phase: phaseWord(to) })]);
      }),
  );
  command('close <incident>', t('help.incident.close')).action((word: string, options: CommonCliOptions) =>
    onIncident(options, word, async ({ app, printer, signal }, { id }) => {
      await app.call('incidents.close', { incidentId: id }, { signal });
      printer.result({ incidentId: id }, () => [t('closed')]);
    }),
  );
  command('reopen <incident>', t('help.incident.reopen'))
    .requiredOption('--reason <text>', t('help.incident.reopen.reason'))
    .action((word: string, options: CommonCliOptions & { readonly reason: string }) =>
      onIncident(options, word, async ({ app, printer, signal }, { id }) => {
        await app.call('incidents.reopen', { incidentId: id, reason: options.reason }, { signal });
        printer.result({ incidentId: id }, () => [t('reopened')]);
      }),
    );
  command('report <incident>', t('help.incident.report'))
    .addOption(
      new Option('--format <format>', t('help.incident.report.format'))
        .choices(['markdown', 'pdf'])
        .default('markdown'),
    )
    .addOption(
      new Option('--language <language>', t('help.incident.report.language')).choices(['en', 'ar']).default('en'),
    )
    .option('--out <file>', t('help.incident.report.out'))
    .action((word: string, options: ReportOptions) =>
      onIncident(options, word, (session, { id }) => report(session, id, options)),
    );
}

function severityHelp(): string {
  return INCIDENT_SEVERITIES.map(
    (severity) => `${severity}: ${translateEngineText({ key: `incident.severity.${severity}` }, spokenLanguage())}`,
  ).join('; ');
}

async function open(session: AppSession, title: string, options: OpenOptions): Promise<void> {
  const { app, printer, signal } = session;
  const { profiles } = await awaitStreamState(session, 'profiles.watch', {});
  const { profile } = chooseProfile(Object.values(profiles), options.profile);
  await catchUpBriefly(session, profile.id);
  const { severity, impact } = options;
  const people = options.people.map(personOf);
  const order = { profileId: profile.id, title, severity, impact, people };
  const { incidentId } = await app.call('incidents.open', order, { signal });
  printer.result({ incidentId }, () => [`${t('declared', { title })}  ${styleTerminalText('dim', incidentId)}`]);
}

function personOf(word: string): { readonly role: string; readonly name: string } {
  const at = word.indexOf(':');
  return { role: word.slice(0, Math.max(0, at)).trim(), name: word.slice(at + 1).trim() };
}

/** Newest first; of one profile where one is named. */
async function known(session: AppSession): Promise<IncidentSummary[]> {
  await catchUpWithTeam(session).catch((error: unknown) => {
    // The incidents of a connection that was removed are still here.
    if (!(error instanceof AppError) || error.code !== 'not_found') throw error;
  });
  const { incidents, skipped } = await awaitStreamState(session, 'incidents.watch', {});
  for (const { error } of skipped)
    session.printer.note(escapeMessageForTerminal(localiseError(error, spokenLanguage()).message));
  const wanted = session.options.profile;
  return Object.values(incidents)
    .filter(({ profileId, profileName }) => wanted === undefined || profileId === wanted || profileName === wanted)
    .sort((a, b) => b.declaredMs - a.declaredMs);
}

function onIncident(
  options: CommonCliOptions,
  word: string,
  work: (session: AppSession, incident: IncidentSummary) => Promise<void>,
): Promise<void> {
  return runWithApp(options, async (session) => {
    const all = await known(session);
    const found =
      word === 'last'
        ? [all.find(({ closedMs }) => closedMs === null) ?? all[0]]
        : all.filter(({ id }) => id.startsWith(word));
    const [incident, ...others] = found;
    if (incident !== undefined && others.length === 0) return work(session, incident);
    if (all.length === 0) throw appError('not_found', 'incidents.none-yet', { word });
    const ids = all.slice(0, 5).map(({ id }) => id);
    const key = others.length > 0 ? 'incidents.several-begin-so' : 'incidents.none-named-so';
    throw appError('not_found', key, { word, ids: ids.join(', ') });
  });
}

function phaseOf(word: string | undefined, { phase }: IncidentSummary): IncidentPhase {
  const next = INCIDENT_PHASES[INCIDENT_PHASES.indexOf(phase) + 1] ?? phase;
  if (word === undefined) return next;
  const found = INCIDENT_PHASES.find((one) => one === word);
  if (found) return found;
  throw appError('bad_request', 'incidents.no-phase', { word, incidentPhases: INCIDENT_PHASES.join(', ') });
}

async function report({ app, printer, signal }: AppSession, incidentId: string, options: ReportOptions): Promise<void> {
  const { format, out } = options;
  const language = spokenLanguage();
  const document = await app.call('incidents.report', { incidentId, format, language }, { signal });
  const { content, encoding, fileName } = document;
  if (out === undefined && encoding === 'base64')
    throw appError('bad_request', 'incidents.pdf-written-file', { fileName });
  if (out !== undefined) await writeExportedDocument(out, document);
  printer.result(out === undefined ? { incidentId, content } : { incidentId, file: out }, () =>
    out === undefined ? content.split('\n') : [t('inFile', { file: out })],
  );
}

function phaseWord(phase: IncidentPhase): string {
  return translateEngineText({ key: `incident.phase.${phase}` }, spokenLanguage());
}

function listLines(incidents: readonly IncidentSummary[]): string[] {
  if (incidents.length === 0) return [t('none')];
  return formatTable(
    (['id', 'severity', 'phase', 'open', 'by', 'title'] as const).map((name) => ({
      title: t(`column.${name}`),
      ...(name === 'open' && { align: 'right' as const }),
    })),
    incidents.map(({ id, severity, phase, closedMs, declaredMs, declaredBy, machine, title }) => [
      id,
      severity,
      closedMs === null ? phaseWord(phase) : t('isClosed'),
      formatCliDuration(Math.max(0, (closedMs ?? Date.now()) - declaredMs)),
      escapeForTerminal(personAndMachine(declaredBy, machine)),
      escapeForTerminal(title),
    ]),
  );
}

function viewOf({ incident, impact, people, contacts, measures, tasks, timeline }: IncidentState) {
  return {
    ...incident,
    impact,
    people,
    contacts,
    measures,
    tasks: Object.values(tasks),
    timeline: sortedIncidentTimeline(timeline).map(
      ({ atMs, kind, health, title, detail, detailText, by, machine, runId }) => ({
        atMs,
        kind,
        health,
        title: translateEngineText(title, spokenLanguage()),
        detail: detail ?? (detailText === null ? null : translateEngineText(detailText, spokenLanguage())),
        by,
        ...(machine !== undefined && { machine }),
        runId,
      }),
    ),
  };
}

function showLines(state: IncidentState): string[] {
  const { incident, measures } = state;
  const view = viewOf(state);
  const measured = (name: 'detected' | 'responded' | 'resolved', ms: number | null): string =>
    ms === null ? t(`${name}.not`) : t(name, { time: ms });
  return [
    `${styleTerminalText('bold', escapeForTerminal(incident.title))}  ${incident.severity}  ${incident.closedMs === null ? phaseWord(incident.phase) : t('isClosed')}  ${styleTerminalText('dim', incident.id)}`,
    [
      measured('detected', measures.detectMs),
      measured('responded', measures.respondMs),
      measured('resolved', measures.resolveMs),
    ].join(' · '),
    ...(state.impact === '' ? [] : [escapeForTerminal(state.impact)]),
    ...state.contacts.map((contact) => t('call', { contact: escapeForTerminal(contact) })),
    '',
    ...formatSection(
      t('timeline'),
      view.timeline.map(({ atMs, kind, health, title, detail, ...line }) => {
        const by = incidentLineAuthor(line);
        const isCause = kind === 'problem' && health !== 'healthy'; // what to do about it is in the console, not in the past
        const more = detail === null || isCause ? '' : `: ${escapeMessageForTerminal(detail)}`;
        const who = by === null ? '' : styleTerminalText('dim', `  ${escapeForTerminal(by)}`);
        return `${styleTerminalText('dim', new Date(atMs).toISOString().slice(0, 19))}  ${kind.padEnd(8)}  ${escapeMessageForTerminal(title)}${more}${who}`;
      }),
    ),
  ];
}
