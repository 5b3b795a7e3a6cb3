// A large figure above what it did lately.

import { useMemo } from 'react';
import type { LiveChartId } from '../../../../shared/readings/reading.ts';
import type { LabelledValue } from '../../../../shared/views/view.ts';
import { Sparkline } from '../../../components/MetricTile.tsx';
import { href, type Screen } from '../../../route.ts';
import { useShownProfileId } from '../../../stores/profile-store.ts';
import { useStream } from '../../../stores/use-stream.ts';
import { useViewWords } from '../../../views/view-words.ts';
import { ViewMetricTile } from '../../../views/ViewTable.tsx';
import { useWords } from '../../../words/words.ts';
import { aggregateHistorySeries } from '../history-series.ts';
import en from '../en.json';

export const TREND_GRID_CLASSES =
  'grid flex-1 grid-flow-col auto-cols-fr gap-14 max-h-[clamp(112px,calc(30vh-130px),260px)] mt-auto pt-4 [--size-figure:24px]';

/** A lag below this is drawn as the little that it is. */
export const LAG_CHART_MIN_SCALE_MS = 200;

interface LineProps {
  readonly chart: LiveChartId;
  readonly figure: string;
  /** The scale runs from zero to at least this. */
  readonly scale?: number;
}

export interface MetricTrendProps {
  readonly fact: LabelledValue;
  /** It tells more. */
  readonly screen: Screen;
  readonly colour: string;
  /** Absent: no history is kept, or it is too much to read for one line. */
  readonly line?: LineProps | undefined;
}

export function MetricTrend({ fact, screen, colour, line }: MetricTrendProps) {
  const shown = fact.tone === 'attention' || fact.tone === 'critical' ? `var(--${fact.tone})` : colour;
  const share = fact.as === 'percent' && typeof fact.value === 'number' ? fact.value : null;
  return (
    <a className="stack gap-4 min-w-0 text-balance rounded-small hover:[&_.small]:text-text" href={href(screen)}>
      <ViewMetricTile fact={fact} />
      <div className="relative flex-1 min-h-26 [contain:size_layout]">
        {line && <Line {...line} fact={fact} colour={shown} />}
        {!line && share !== null && (
          <div className="absolute inset-x-0 top-4 h-6 overflow-hidden rounded-[3px] bg-line">
            <div className="h-full" style={{ inlineSize: `${share * 100}%`, background: shown }} />
          </div>
        )}
      </div>
    </a>
  );
}

function Line({ chart, figure, scale = 1, fact, colour }: LineProps & Pick<MetricTrendProps, 'fact' | 'colour'>) {
  const t = useWords(en);
  const say = useViewWords();
  const history = useStream(
    'history.watch',
    { profileId: useShownProfileId(), chart, window: '5m' },
    ({ data }) => data,
  );
  const values = useMemo(() => aggregateHistorySeries(history, figure), [history, figure]);
  return <Sparkline values={values} scale={scale} label={t('history', { figure: say(fact.title) })} colour={colour} />;
}
