// What comes when, as a picture: one strip per schedule, from now on. A circle reads only, a diamond changes servers.

import { useState } from 'react';
import type { ScheduleRow } from '../../../shared/model/schedule.ts';
import { Code } from '../../components/Code.tsx';
import { Panel } from '../../components/Screen.tsx';
import { SegmentedControl } from '../../components/Field.tsx';
import { StepStatusIcon } from '../../components/RunbookStepRow.tsx';
import { useWords } from '../../words/words.ts';
import { useRunbooks } from '../../stores/runbooks-store.ts';
import { useNow } from '../../stores/now-store.ts';
import { formatDueTime, formatScheduleAxisTick } from './format-due.ts';
import {
  scheduleAxisTicks,
  scheduleTimelineTracks,
  type ScheduleTimelineSpan,
  type ScheduleTimelineTrack,
} from './timeline.ts';
import { localTimeZone } from '../../../shared/input/time-zone.ts';
import en from './en.json';

const MINUTE_MS = 60_000;

export interface ScheduleTimelineProps {
  readonly rows: readonly ScheduleRow[];
  readonly selectedId: string | undefined;
  readonly onSelect: (id: string) => void;
}

const ROW = 'grid grid-cols-[minmax(120px,200px)_minmax(0,1fr)] items-center gap-14 ps-8 pe-14 rounded-small';

export function ScheduleTimeline({ rows, selectedId, onSelect }: ScheduleTimelineProps) {
  const t = useWords(en);
  const [span, setSpan] = useState<ScheduleTimelineSpan>('day');
  const { runbooks } = useRunbooks();
  const fromMs = Math.floor(useNow() / MINUTE_MS) * MINUTE_MS;
  const tracks = scheduleTimelineTracks(rows, fromMs, span);
  const isReading = ({ row }: ScheduleTimelineTrack): boolean =>
    runbooks.find(({ id }) => id === row.runbookId)?.effect === 'read';
  return (
    <Panel
      title={t(`timeline.${span}`)}
      aside={
        <SegmentedControl
          label={t('timeline.window')}
          value={span}
          onChange={setSpan}
          choices={[
            { value: 'day', label: t('timeline.day') },
            { value: 'week', label: t('timeline.week') },
          ]}
        />
      }
    >
      {tracks.length === 0 ? (
        <p className="text-muted">{t('timeline.none')}</p>
      ) : (
        <div className="stack gap-4 min-w-0">
          <Axis fromMs={fromMs} span={span} />
          <ul className="stack">
            {tracks.map((track) => (
              <li
                key={track.row.id}
                className={`${ROW} group data-selected:bg-selection`}
                data-selected={track.row.id === selectedId || undefined}
              >
                <button
                  type="button"
                  className="truncate min-w-0 px-0 py-7 border-0 bg-transparent text-start cursor-pointer hover:underline"
                  onClick={() => onSelect(track.row.id)}
                >
                  {track.row.schedule.name}
                </button>
                <Strip track={track} fromMs={fromMs} span={span} isReading={isReading(track)} />
              </li>
            ))}
          </ul>
          <p className="small flex flex-wrap gap-x-18 gap-y-4 ps-8 pt-6">
            <span className="inline-flex items-center gap-8">
              <Mark isReading />
              {t('timeline.reads')}
            </span>
            <span className="inline-flex items-center gap-8">
              <Mark />
              {t('timeline.changes')}
            </span>
            <span className="ms-auto">{t('timeline.zone', { zone: localTimeZone() })}</span>
          </p>
        </div>
      )}
    </Panel>
  );
}

/** A time it will run at: round where it only reads. */
function Mark({ isReading = false, isNext = false }: { readonly isReading?: boolean; readonly isNext?: boolean }) {
  return (
    <span
      className={`block size-9 border-2 border-information ${isNext ? 'bg-information' : 'bg-panel'} ${isReading ? 'rounded-full' : 'rotate-45'}`}
      aria-hidden
    />
  );
}

function Axis({ fromMs, span }: { readonly fromMs: number; readonly span: ScheduleTimelineSpan }) {
  const t = useWords(en);
  return (
    <div className={ROW} aria-hidden>
      <span />
      <div className="relative h-18" dir="ltr">
        <span className="small absolute left-0 whitespace-nowrap">{t('timeline.now')}</span>
        {scheduleAxisTicks(fromMs, span)
          .filter(({ share }) => share > 0.08 && share < 0.97)
          .map(({ atMs, share }) => (
            <span
              key={atMs}
              className="small absolute whitespace-nowrap -translate-x-1/2"
              style={{ left: `${share * 100}%` }}
            >
              {formatScheduleAxisTick(atMs, span)}
            </span>
          ))}
      </div>
    </div>
  );
}

interface StripProps {
  readonly track: ScheduleTimelineTrack;
  readonly fromMs: number;
  readonly span: ScheduleTimelineSpan;
  readonly isReading: boolean;
}

/** Time goes from left to right in every language. */
function Strip({ track: { row, marks, band, nextMs, count }, fromMs, span, isReading }: StripProps) {
  const t = useWords(en);
  const name = row.schedule.name;
  const when = nextMs === null ? '' : formatDueTime(nextMs);
  const summary = count === 0 ? t('timeline.summaryNone', { name }) : t('timeline.summary', { name, count, when });
  return (
    <div className="relative h-30 border-l-2 border-line-strong" dir="ltr" role="img" aria-label={summary}>
      <span className="absolute inset-x-0 top-1/2 border-t border-line" />
      {scheduleAxisTicks(fromMs, span).map(({ atMs, share }) => (
        <span key={atMs} className="absolute inset-y-0 border-l border-line" style={{ left: `${share * 100}%` }} />
      ))}
      {row.current !== null && (
        <span className="absolute top-[calc(50%-9px)] -left-10 z-1 size-18 rounded-full bg-panel">
          <StepStatusIcon sign="running" />
        </span>
      )}
      {band !== null && (
        <span
          className="absolute top-[calc(50%-4px)] h-8 rounded-[4px] bg-[repeating-linear-gradient(90deg,_var(--information)_0_2px,_transparent_2px_5px)]"
          title={row.inWords.en}
          style={{ left: `${band[0] * 100}%`, width: `${(band[1] - band[0]) * 100}%` }}
        />
      )}
      {marks.map((share, index) => (
        <span
          key={row.nextMs[index]}
          className="absolute top-1/2 -translate-1/2"
          title={formatDueTime(row.nextMs[index] ?? 0)}
          style={{ left: `${share * 100}%` }}
        >
          <Mark isReading={isReading} isNext={index === 0} />
        </span>
      ))}
      {count === 0 && nextMs !== null && (
        <span className="small absolute top-1/2 right-0 -translate-y-1/2 ps-8 bg-panel group-data-selected:bg-selection">
          <Code>{t('timeline.later', { when })}</Code>
        </span>
      )}
    </div>
  );
}
