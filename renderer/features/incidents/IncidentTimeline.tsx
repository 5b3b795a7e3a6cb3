// The main picture of an incident: everything that happened, oldest first, with a place to write at its end. It follows the newest
// line as long as that is in sight.

import { type KeyboardEvent, type RefObject, useEffect, useRef, useState } from 'react';
import {
  Activity,
  Flag,
  Gauge,
  ListChecks,
  type LucideIcon,
  MessageSquareText,
  Play,
  ScrollText,
  Siren,
  TriangleAlert,
} from 'lucide-react';
import {
  incidentLineAuthor,
  type IncidentState,
  sortedIncidentTimeline,
  type IncidentTimelineEntry,
  type IncidentTimelineKind,
} from '../../../shared/model/alerting/incident.ts';
import { COLOUR_TONE_CLASSES } from '../../components/Health.tsx';
import { Panel, Scrollable } from '../../components/Screen.tsx';
import { SegmentedControl } from '../../components/Field.tsx';
import { formatTimeOrDateTime } from '../../words/format.ts';
import { sayText, useWords } from '../../words/words.ts';
import { href } from '../../route.ts';
import { useRunbooks } from '../../stores/runbooks-store.ts';
import { Button } from '../../components/Button.tsx';
import { call } from '../../rpc/connection.ts';
import en from './en.json';
import type { RunbookInfo } from '../../../shared/model/run.ts';
import type { Text } from '../../../shared/text.ts';
import { withTranslatedValues } from '../../../shared/texts/texts.ts';
import { usePendingWork } from '../../components/form/gestures.ts';
import { useDraft } from '../../components/form/use-draft.ts';

const ICONS: Readonly<Record<IncidentTimelineKind, LucideIcon>> = {
  event: Activity,
  problem: TriangleAlert,
  run: Play,
  audit: ScrollText,
  note: MessageSquareText,
  phase: Flag,
  severity: Gauge,
  task: ListChecks,
  incident: Siren,
};

const FILTERS = {
  all: null,
  servers: ['event', 'problem'],
  runs: ['run', 'audit'],
  people: ['note', 'phase', 'severity', 'task', 'incident'],
} as const satisfies Record<string, readonly IncidentTimelineKind[] | null>;
type Filter = keyof typeof FILTERS;

export function IncidentTimeline({ state }: { readonly state: IncidentState }) {
  const t = useWords(en);
  const [filter, setFilter] = useState<Filter>('all');
  const kinds: readonly IncidentTimelineKind[] | null = FILTERS[filter];
  const shown = sortedIncidentTimeline(state.timeline).filter(({ kind }) => kinds === null || kinds.includes(kind));
  const list = useNewestInSight(shown.at(-1)?.id);
  const { declaredMs, id } = state.incident;
  return (
    <Panel
      title={t('timeline.title')}
      className="flex-1 min-h-380"
      aside={
        <SegmentedControl
          label={t('timeline.filter')}
          value={filter}
          onChange={setFilter}
          choices={(Object.keys(FILTERS) as Filter[]).map((value) => ({ value, label: t(`timeline.${value}`) }))}
        />
      }
    >
      <Scrollable
        label={t('timeline.title')}
        role="log"
        frame={list}
        className="flex-1 min-h-160 -mx-8 px-8 overflow-auto"
      >
        {shown.length === 0 && <p className="p-24 text-muted text-center">{t('timeline.empty')}</p>}
        <ol>
          {shown.map((entry) => (
            <Line key={entry.id} entry={entry} isBefore={(entry.orderMs ?? entry.atMs) < declaredMs} />
          ))}
        </ol>
      </Scrollable>
      <NoteBox incidentId={id} />
    </Panel>
  );
}

const MILESTONES: ReadonlySet<IncidentTimelineEntry['kind']> = new Set(['phase', 'incident', 'severity']);

function Line({ entry, isBefore }: { readonly entry: IncidentTimelineEntry; readonly isBefore: boolean }) {
  const t = useWords(en);
  const { runbooks } = useRunbooks();
  const { atMs, kind, health, detail, detailText, runId } = entry;
  const by = incidentLineAuthor(entry);
  const Icon = ICONS[kind];
  const isNote = kind === 'note' && detail !== null;
  const more = isNote ? null : (detail ?? (detailText === null ? null : sayIncident(detailText)));
  return (
    <li
      className={`grid grid-cols-[104px_22px_minmax(0,1fr)_auto] gap-10 py-8 border-b border-line last:border-b-0 ${isBefore ? 'text-muted' : ''}`}
    >
      <time
        className="text-muted font-code text-[12px] leading-[20px]"
        dir="ltr"
        dateTime={new Date(atMs).toISOString()}
      >
        {formatTimeOrDateTime(atMs)}
      </time>
      <span
        className={`inline-flex items-center h-20 ${COLOUR_TONE_CLASSES[health]}`}
        title={t(`timeline.kind.${kind}`)}
      >
        <Icon size={14} aria-hidden />
        <span className="sr-only">{t(`timeline.kind.${kind}`)}</span>
      </span>
      <div className="min-w-0">
        <p
          className={`wrap-anywhere ${isNote ? 'px-10 py-6 rounded-small bg-raised whitespace-pre-wrap' : MILESTONES.has(kind) ? 'font-semibold' : ''}`}
        >
          {isNote ? detail : sayEntry(entry, runbooks)}
        </p>
        {more !== null && <p className="text-muted text-[12px] whitespace-pre-wrap wrap-anywhere">{more}</p>}
      </div>
      <span className="small flex gap-10 leading-[20px] whitespace-nowrap">
        {by !== null && <bdi>{by}</bdi>}
        {runId !== null && (
          <a className="text-information font-medium hover:underline" href={href('runs', runId)}>
            {t('timeline.run')}
          </a>
        )}
      </span>
    </li>
  );
}

const NEAR_PIXELS = 60;

/** Scrolls to the newest line when it comes, unless the reader has scrolled away. */
function useNewestInSight(newestId: string | undefined): RefObject<HTMLDivElement | null> {
  const list = useRef<HTMLDivElement>(null);
  const isFollowing = useRef(true);
  useEffect(() => {
    const element = list.current;
    if (element === null) return undefined;
    const onScroll = (): void => {
      isFollowing.current = element.scrollHeight - element.scrollTop - element.clientHeight < NEAR_PIXELS;
    };
    element.addEventListener('scroll', onScroll, { passive: true });
    return () => element.removeEventListener('scroll', onScroll);
  }, []);
  useEffect(() => {
    if (newestId !== undefined && isFollowing.current) list.current?.scrollTo({ top: list.current.scrollHeight });
  }, [newestId]);
  return list;
}

/** Where notes are written: Enter adds, Shift-Enter begins a new line. What could not be kept stays in the field. */
function NoteBox({ incidentId }: { readonly incidentId: string }) {
  const t = useWords(en);
  const [text = '', setText] = useDraft<string>(`incident ${incidentId} note`);
  const [isBusy, begin] = usePendingWork();
  const add = (): void => {
    if (text.trim() !== '') begin(() => call('incidents.note', { incidentId, text }).then(() => setText(undefined)));
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    // While a word is being composed (Arabic, Chinese), Enter belongs to the input method.
    if (event.key !== 'Enter' || event.shiftKey || event.nativeEvent.isComposing) return;
    event.preventDefault();
    add();
  };
  return (
    <div className="flex gap-10 items-end mt-12 pt-12 border-t border-line">
      <textarea
        className="flex-1 min-h-34 max-h-160 px-10 py-6 border border-line-strong rounded-small bg-background leading-[1.45] resize-none field-sizing-content"
        rows={1}
        dir="auto"
        aria-label={t('note.label')}
        placeholder={t('note.placeholder')}
        value={text}
        maxLength={10_000}
        onChange={(event) => setText(event.target.value)}
        onKeyDown={onKeyDown}
      />
      <Button isPending={isBusy} isDisabled={text.trim() === ''} onPress={add}>
        {t('note.add')}
      </Button>
    </div>
  );
}

function sayIncident(text: Text): string {
  return sayText(withTranslatedValues(text, (key) => sayText({ key })));
}

function sayEntry({ title }: IncidentTimelineEntry, runbooks: readonly RunbookInfo[]): string {
  const texts = runbooks.find(({ id }) => id === title.values?.['runbook'])?.texts;
  if (texts === undefined) return sayIncident(title);
  return sayIncident({ key: title.key, values: { ...title.values, runbook: sayText({ key: 'title' }, texts) } });
}
