// What the cluster as a cache did lately: four charts over one window.

import { memo } from 'react';
import type { MetricHistoryState, HistoryWindow } from '../../../shared/model/fleet.ts';
import type { RedisFigure } from '../../../shared/readings/redis.ts';
import { HIT_RATIO_GOAL } from '../../../shared/readings/totals.ts';
import { type ChartSeries, latestSeriesValue } from '../../charts/chart-series.ts';
import { LiveChart, type LiveChartProps } from '../../charts/LiveChart.tsx';
import { Panel } from '../../components/Screen.tsx';
import { Skeleton, StreamLoader } from '../../components/States.tsx';
import { LegendSwatch } from '../../components/Health.tsx';
import { formatPercent, formatRate, formatSize } from '../../words/format.ts';
import { useWords } from '../../words/words.ts';
import { useShownProfileId } from '../../stores/profile-store.ts';
import type { StreamState } from '../../stores/stream-store.ts';
import { useStream } from '../../stores/use-stream.ts';
import en from './en.json';
import styles from './CacheScreen.module.css';

/** Two rows of charts share the height there is. */
const CHART_HEIGHT = 'clamp(190px, 21vh, 340px)';

/** They follow their own stream, so a new reading of the fleet does not draw them a second time. */
export const CacheCharts = memo(function CacheCharts({ window }: { readonly window: HistoryWindow }) {
  const t = useWords(en);
  const stream = useStream('history.watch', { profileId: useShownProfileId(), chart: 'cache-cluster', window });
  const goal = t('goal', { goal: formatPercent(HIT_RATIO_GOAL) });
  const maxBytes = latestSeriesValue(stream.data, { subject: 'cluster', figure: 'maxMemoryBytes' }) ?? 0;
  const limit = { value: maxBytes, label: formatSize(maxBytes), colour: 'var(--attention)' };
  const chart = (title: string, props: Omit<LiveChartProps, 'history' | 'window' | 'height'>) => (
    <ChartPanel title={title} stream={stream} window={window} {...props} />
  );
  return (
    <div className={styles.charts}>
      {chart(t('chartHitRate'), {
        label: t('chartHitRateLabel'),
        series: [line('hitRatio', t('chartHitRate'), 'var(--healthy)')],
        format: (value) => formatPercent(value, 0),
        mark: { value: HIT_RATIO_GOAL, label: goal, colour: 'var(--attention)' },
        highest: 1,
      })}
      {chart(t('chartOps'), {
        label: t('chartOpsLabel'),
        series: [
          line('opsPerSecond', t('all'), 'var(--shard-1)'),
          line('hitsPerSecond', t('hits'), 'var(--healthy)'),
          { ...line('missesPerSecond', t('misses'), 'var(--attention)'), dashed: true },
        ],
        format: formatRate,
        atLeast: 10,
      })}
      {chart(t('chartMemory'), {
        label: t('chartMemoryLabel'),
        series: [line('usedMemoryBytes', t('used'), 'var(--shard-1)')],
        format: formatSize,
        ...(maxBytes > 0 ? { mark: limit, atLeast: maxBytes * 1.1 } : {}),
      })}
      {chart(t('chartLoss'), {
        label: t('chartLossLabel'),
        series: [
          line('evictedPerSecond', t('evictedSeries'), 'var(--critical)'),
          { ...line('expiredPerSecond', t('expiredSeries'), 'var(--shard-2)'), dashed: true },
        ],
        format: formatRate,
        atLeast: 5,
      })}
    </div>
  );
});

interface ChartPanelProps extends Omit<LiveChartProps, 'history' | 'height'> {
  readonly title: string;
  readonly stream: StreamState<MetricHistoryState>;
}

function ChartPanel({ title, stream, ...chart }: ChartPanelProps) {
  return (
    <Panel title={title} aside={chart.series.length > 1 && <Legend series={chart.series} />}>
      <StreamLoader stream={stream} waiting={<Skeleton lines={1} height={CHART_HEIGHT} />}>
        {(history) => <LiveChart {...chart} history={history} height={CHART_HEIGHT} />}
      </StreamLoader>
    </Panel>
  );
}

function Legend({ series }: { readonly series: readonly ChartSeries[] }) {
  return (
    <span style={{ display: 'inline-flex', gap: 14 }}>
      {series.map(({ figure, label, colour }) => (
        <LegendSwatch key={figure} colour={colour}>
          {label}
        </LegendSwatch>
      ))}
    </span>
  );
}

function line(figure: RedisFigure, label: string, colour: string): ChartSeries {
  return { subject: 'cluster', figure, label, colour };
}
