// "Something was slow last night": what cost most in the time shown, with its cause. It stands above the charts, where nobody has to look for it.

import { Panel } from '../../components/Screen.tsx';
import { call } from '../../rpc/connection.ts';
import { useAnswer } from '../../rpc/use-answer.ts';
import { formatTimeOrDateTime } from '../../words/format.ts';
import { sayText, useWords } from '../../words/words.ts';
import { useNow } from '../../stores/now-store.ts';
import en from './en.json';
import { EventCauseLink, TimestampedRow } from './TimestampedRow.tsx';
import { timeRangeRefreshKey, type AbsoluteTimeRange } from './range.ts';

export interface SlowOperationsPanelProps {
  readonly profileId: string;
  readonly span: AbsoluteTimeRange;
  readonly onLook: (span: AbsoluteTimeRange) => void;
}

export function SlowOperationsPanel({ profileId, span, onLook }: SlowOperationsPanelProps) {
  const t = useWords(en);
  // Where the history cannot be read, every chart says so.
  const { data } = useAnswer(
    profileId,
    (signal) => call('recorder.slow', { profileId, ...span }, { signal }),
    useNow((ms) => timeRangeRefreshKey(span, ms)),
  );
  if (data === undefined || data.kinds.length === 0) return null;
  return (
    <Panel
      title={t('slow.title')}
      aside={data.sinceMs === null ? t('slow.order') : t('slow.since', { when: formatTimeOrDateTime(data.sinceMs) })}
    >
      <ol>
        {data.kinds.map(({ worst, why, count, totalMs }) => (
          <TimestampedRow key={`${worst.id} ${worst.atMs}`} atMs={worst.atMs} health={worst.health} onLook={onLook}>
            <div className="flex-1 min-w-0 wrap-anywhere">
              <p>{sayText(worst.title)}</p>
              <p className="small">
                {why.map((reason) => sayText(reason)).join(' ')}{' '}
                {count > 1 && t('slow.times', { times: count, totalMs })}
              </p>
            </div>
            <EventCauseLink kind={worst.kind} />
          </TimestampedRow>
        ))}
      </ol>
    </Panel>
  );
}
