// Writes the post-mortem of an incident as Markdown, from its journal alone. Times are in UTC, so that they read the same everywhere.

import {
  INCIDENT_PHASES,
  incidentLineAuthor,
  sortedIncidentTimeline,
  type IncidentState,
  type PostMortem,
  type IncidentTimelineEntry,
} from '../../../shared/model/alerting/incident.ts';
import { formatDuration, type Language } from '../../../shared/text.ts';
import { translateEngineText } from '../../../shared/texts/say-server.ts';
import { type EngineTextKey, engineText } from '../../../shared/texts/texts.ts';
import { personAndMachine } from '../../../shared/model/audit.ts';
import * as md from '../../../shared/writers/markdown.ts';
import { sanitiseUserMarkdown } from '../../kit/documents/typed-markdown.ts';

export function postMortemTitle({ incident }: IncidentState, language: Language): string {
  return translateEngineText(engineText('incident.report.title', { title: incident.title }), language);
}

export function postMortemOf(state: IncidentState, language: Language): string {
  const { impact, postMortem } = state;
  const words = (key: EngineTextKey): string => translateEngineText(engineText(key), language);
  const nothing = md.paragraph(md.emphasis(words('incident.report.nothing')));
  const written = (key: EngineTextKey, text: string): md.Block[] => [
    md.heading(2, words(key)),
    ...(text.trim() === '' ? [nothing] : sanitiseUserMarkdown(text, 2)),
  ];
  return md.renderMarkdown([
    md.heading(1, postMortemTitle(state, language)),
    md.list(factLines(state, words, language)),
    ...written('incident.report.summary', postMortem.summary),
    ...written('incident.report.impact', impact),
    md.heading(2, words('incident.report.timeline')),
    md.paragraph(words('incident.report.timelineNote')),
    timelineTable(sortedIncidentTimeline(state.timeline), words, language),
    ...written('incident.report.wentWell', postMortem.wentWell),
    ...written('incident.report.wentBadly', postMortem.wentBadly),
    ...written('incident.report.rootCause', postMortem.rootCause),
    md.heading(2, words('incident.report.actions')),
    postMortem.actions.length === 0 ? nothing : actionsTable(postMortem.actions, words),
    md.heading(2, words('incident.report.checklist')),
    md.list(checklist(state, language)),
  ]);
}

type Words = (key: EngineTextKey) => string;

function factLines({ incident, people, measures }: IncidentState, words: Words, language: Language): md.Inline[] {
  const open = words('incident.report.open');
  const duration = (ms: number | null): string =>
    ms === null
      ? incident.closedMs === null
        ? open
        : words('incident.report.unrecorded')
      : formatDuration(ms, language);
  const facts: readonly (readonly [EngineTextKey, md.Inline])[] = [
    ['incident.report.profile', incident.profileName],
    [
      'incident.report.severity',
      [md.strong(incident.severity), ' – ', words(`incident.severity.${incident.severity}`)],
    ],
    ['incident.report.started', moment(incident.startedMs)],
    ['incident.report.declared', moment(incident.declaredMs)],
    ['incident.report.resolved', incident.resolvedMs === null ? open : moment(incident.resolvedMs)],
    ['incident.report.closed', incident.closedMs === null ? open : moment(incident.closedMs)],
    ['incident.report.detect', duration(measures.detectMs)],
    ['incident.report.respond', duration(measures.respondMs)],
    ['incident.report.resolve', duration(measures.resolveMs)],
    ['incident.report.declaredBy', personAndMachine(incident.declaredBy, incident.machine)],
    ...(people.length === 0
      ? []
      : [
          [
            'incident.report.people',
            people.map(({ role, name }) => (role === '' ? name : `${name} (${role})`)).join(', '),
          ] as const,
        ]),
  ];
  return facts.map(([key, value]) => [words(key), ': ', value]);
}

function timelineTable(entries: readonly IncidentTimelineEntry[], words: Words, language: Language): md.Block {
  return md.table(
    [words('incident.report.time'), words('incident.report.what'), words('incident.report.by')],
    entries.map((entry) => [moment(entry.atMs), sentence(entry, language), incidentLineAuthor(entry) ?? '']),
  );
}

/** Title and detail in one line; a note is its text alone. */
function sentence({ kind, title, detail, detailText, health }: IncidentTimelineEntry, language: Language): string {
  if (kind === 'note' && detail !== null) return detail;
  const isCause = kind === 'problem' && health !== 'healthy'; // what to do about it is in the console, not in the past
  const more = detail ?? (detailText === null || isCause ? null : translateEngineText(detailText, language));
  const said = translateEngineText(title, language);
  return more === null ? said : `${said} – ${more}`;
}

function actionsTable(actions: PostMortem['actions'], words: Words): md.Block {
  return md.table(
    [words('incident.report.action'), words('incident.report.owner'), words('incident.report.due')],
    actions.map(({ what, owner, due }) => [what, owner, due]),
  );
}

function checklist({ tasks }: IncidentState, language: Language): md.ListItem[] {
  return INCIDENT_PHASES.flatMap((phase) =>
    Object.values(tasks)
      .filter((task) => task.phase === phase)
      .map(({ id, done }) => {
        const what = translateEngineText({ key: `incident.task.${id}` }, language);
        return {
          text: done === null ? what : `${what} (${personAndMachine(done.by, done.machine)}, ${moment(done.atMs)})`,
          isChecked: done !== null,
        };
      }),
  );
}

/** `2026-11-20 02:14:07` */
function moment(ms: number): string {
  return new Date(ms).toISOString().slice(0, 19).replace('T', ' ');
}
