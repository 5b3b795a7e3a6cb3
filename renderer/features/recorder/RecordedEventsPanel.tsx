// What happened in the time that the charts show, newest first, with the times in which nobody watched.

import { useState, type ReactNode } from 'react';
import type { RecordedEvents } from '../../../shared/contract/recorder.ts';
import type { Health } from '../../../shared/model/health.ts';
import type { Text } from '../../../shared/text.ts';
import { recordingGapTitle } from '../../../shared/views/history.ts';
import { SearchBox } from '../../components/Field.tsx';
import { Panel } from '../../components/Screen.tsx';
import { EmptyState, ErrorState, Skeleton } from '../../components/States.tsx';
import { href } from '../../route.ts';
import { call } from '../../rpc/connection.ts';
import { useAnswer, type Answer } from '../../rpc/use-answer.ts';
import { useTextWithRunbookTitle } from '../../stores/runbooks-store.ts';
import { sayText, useWords } from '../../words/words.ts';
import { useNow } from '../../stores/now-store.ts';
import en from './en.json';
import { EventCauseLink, debounceTyping, TimestampedRow } from './TimestampedRow.tsx';
import { timeRangeRefreshKey, type AbsoluteTimeRange } from './range.ts';

interface Row {
  readonly id: string;
  readonly atMs: number;
  readonly health: Health;
  readonly kind?: string;
  readonly title: Text;
  readonly runId?: string;
}

export interface RecordedEventsPanelProps {
  readonly profileId: string;
  readonly span: AbsoluteTimeRange;
  readonly told: Answer<RecordedEvents>;
  readonly onLook: (span: AbsoluteTimeRange) => void;
  /** It switches between this list and the other one. */
  readonly choice: ReactNode;
}

export function RecordedEventsPanel({
  profileId,
  span,
  told: { data, error, ask },
  onLook,
  choice,
}: RecordedEventsPanelProps) {
  const t = useWords(en);
  const [searched, setSearched] = useState('');
  const gaps = (data?.gaps ?? []).map((gap): Row => ({
    id: `gap-${gap.fromMs}`,
    atMs: gap.fromMs,
    health: 'unknown',
    title: recordingGapTitle(gap),
  }));
  // What is not here was left out for its number: then the engine goes through all of them.
  const isDeep = data?.isCut === true && searched.trim() !== '';
  const deep = useAnswer(
    `${profileId} ${isDeep}`,
    async (signal) =>
      isDeep && (await debounceTyping(signal))
        ? call('recorder.events', { profileId, ...span, search: searched }, { signal })
        : undefined,
    `${useNow((ms) => timeRangeRefreshKey(span, ms))} ${searched}`,
  );
  const found = [...(data?.events ?? []), ...((isDeep && deep.data?.events) || [])];
  const rows = [...new Map(found.map((event) => [event.id, event])).values(), ...gaps]
    .filter(({ title }) => sayText(title).toLowerCase().includes(searched.trim().toLowerCase()))
    .sort((a, b) => b.atMs - a.atMs);
  return (
    <Panel
      title={t('events.title')}
      aside={
        <div className="row flex-wrap gap-8">
          {choice}
          <SearchBox small label={t('events.search')} value={searched} onChange={setSearched} />
        </div>
      }
    >
      {data === undefined && (error ? <ErrorState error={error} onRetry={ask} /> : <Skeleton lines={3} height={18} />)}
      {isDeep && deep.error && <ErrorState error={deep.error} onRetry={deep.ask} />}
      {isDeep && deep.isAsking && rows.length === 0 && <Skeleton lines={3} height={18} />}
      {data !== undefined && rows.length === 0 && !(isDeep && (deep.isAsking || deep.error)) && (
        <EmptyState title={t('events.none')} text={searched === '' && t('events.noneText')} />
      )}
      <ol>
        {rows.map((row) => (
          <Line key={row.id} row={row} onLook={onLook} />
        ))}
      </ol>
      {data?.isCut && <p className="small mt-8">{t('events.cut', { count: data.events.length })}</p>}
    </Panel>
  );
}

function Line({ row, onLook }: { readonly row: Row; readonly onLook: (span: AbsoluteTimeRange) => void }) {
  const t = useWords(en);
  const title = useTextWithRunbookTitle(row.title);
  return (
    <TimestampedRow atMs={row.atMs} health={row.health} onLook={onLook}>
      <span className="flex-1 min-w-0 wrap-anywhere">{sayText(title)}</span>
      <EventCauseLink kind={row.kind} />
      {row.runId !== undefined && (
        <a className="text-information font-medium hover:underline" href={href('runs', row.runId)}>
          {t('events.run')}
        </a>
      )}
    </TimestampedRow>
  );
}
