// What the servers wrote down in the time that the charts show, as far as they still have it, newest first.

import { useState, type ReactNode } from 'react';
import type { ServerLogLine } from '../../../shared/contract/recorder.ts';
import { SearchBox, SegmentedControl } from '../../components/Field.tsx';
import { Panel } from '../../components/Screen.tsx';
import { EmptyState, ErrorState, Skeleton } from '../../components/States.tsx';
import { call } from '../../rpc/connection.ts';
import { useAnswer } from '../../rpc/use-answer.ts';
import { formatLocalisedDuration, formatTimeOrDateTime } from '../../words/format.ts';
import { useNow } from '../../stores/now-store.ts';
import { useUi } from '../../stores/ui-store.ts';
import { useWords } from '../../words/words.ts';
import en from './en.json';
import { debounceTyping, TimestampedRow } from './TimestampedRow.tsx';
import { timeRangeRefreshKey, type AbsoluteTimeRange } from './range.ts';

/** Reading a log costs the servers more than a figure: the newest time moves on in such steps here. */
const STEP_MS = 30_000;
const MAX_LINES = 300;

export interface ServerLogPanelProps {
  readonly profileId: string;
  readonly span: AbsoluteTimeRange;
  readonly onLook: (span: AbsoluteTimeRange) => void;
  /** It switches between this list and the other one. */
  readonly choice: ReactNode;
}

export function ServerLogPanel({ profileId, span: { fromMs, toMs }, onLook, choice }: ServerLogPanelProps) {
  const t = useWords(en);
  const language = useUi((ui) => ui.language);
  const [search, setSearch] = useState('');
  const [shown, setShown] = useState<'trouble' | 'all'>('trouble');
  const asked = { sinceMs: Math.floor(fromMs / STEP_MS) * STEP_MS, untilMs: Math.ceil(toMs / STEP_MS) * STEP_MS };
  const edition = useNow((ms) =>
    timeRangeRefreshKey({ fromMs: asked.sinceMs, toMs: asked.untilMs }, ms - (ms % STEP_MS)),
  );
  const { data, error, isAsking, ask } = useAnswer(
    profileId,
    async (signal) =>
      (await debounceTyping(signal))
        ? call(
            'logs.read',
            { profileId, ...asked, search, isTrouble: shown === 'trouble', most: MAX_LINES },
            { signal },
          )
        : undefined,
    `${edition} ${shown} ${search}`,
  );
  return (
    <Panel
      title={t('logs.title')}
      aside={
        <div className="row flex-wrap gap-8">
          {choice}
          <SegmentedControl
            label={t('logs.shown')}
            value={shown}
            onChange={setShown}
            choices={(['trouble', 'all'] as const).map((value) => ({ value, label: t(`logs.${value}`) }))}
          />
          <SearchBox small label={t('logs.search')} value={search} onChange={setSearch} />
        </div>
      }
    >
      {data === undefined && (error ? <ErrorState error={error} onRetry={ask} /> : <Skeleton lines={3} height={18} />)}
      {data?.unread.map(({ server, why }) => (
        <p key={server} className="small text-attention">
          {t('logs.unread', { server, why: why[language] })}
        </p>
      ))}
      {data?.heldSinceMs != null && (
        <p className="small">{t('logs.held', { when: formatTimeOrDateTime(data.heldSinceMs) })}</p>
      )}
      {data?.lines.length === 0 && isAsking && <Skeleton lines={3} height={18} />}
      {data?.lines.length === 0 && !isAsking && data.unread.length === 0 && (
        <EmptyState title={t('logs.none')} text={shown === 'trouble' && search === '' && t('logs.noneText')} />
      )}
      <ol>
        {[...(data?.lines ?? [])].reverse().map((line) => (
          <Line key={line.id} line={line} onLook={onLook} />
        ))}
      </ol>
      {data?.isCut && <p className="small mt-8">{t('logs.cut', { count: MAX_LINES })}</p>}
    </Panel>
  );
}

function Line({ line, onLook }: { readonly line: ServerLogLine; readonly onLook: (span: AbsoluteTimeRange) => void }) {
  const t = useWords(en);
  const { atMs, untilMs, health, server, text, count, tookMs } = line;
  return (
    <TimestampedRow atMs={atMs} health={health} onLook={onLook}>
      <bdi className="w-160 shrink-0 text-muted font-code text-[12px] wrap-anywhere">{server}</bdi>
      <span className="flex-1 min-w-0 wrap-anywhere text-start font-code text-[12px]" dir="ltr">
        {text}
      </span>
      {untilMs !== null && (
        <span className="small">{t('logs.times', { count, until: formatTimeOrDateTime(untilMs) })}</span>
      )}
      {tookMs !== null && <span className="small">{formatLocalisedDuration(tookMs)}</span>}
    </TimestampedRow>
  );
}
