// The figures of a run, large, and the write probe of a failover drawn over time.

import { isRunFinished, type RunMeasure, type RunbookInfo, type RunState } from '../../../shared/model/run.ts';
import { NameValueList, MetricTile } from '../../components/MetricTile.tsx';
import { Panel, Disclosure } from '../../components/Screen.tsx';
import {
  durationValueAndUnit,
  type ValueAndUnit,
  formatLocalisedDuration,
  formatNumber,
  sizeValueAndUnit,
} from '../../words/format.ts';
import { sayText, useWords } from '../../words/words.ts';
import {
  failoverStartOffsetMs,
  latencyBarHeight,
  sortedProbePoints,
  type WriteProbeBar,
  buildWriteProbeChart,
  type WriteProbeChart,
  layOutRunMeasures,
} from './probe-chart.ts';
import en from './en.json';

export interface RunMetricsPanelProps {
  readonly state: RunState;
  readonly nowMs: number;
  readonly texts: RunbookInfo['texts'] | undefined;
}

export function RunMetricsPanel({ state, nowMs, texts }: RunMetricsPanelProps) {
  const t = useWords(en);
  const { run } = state;
  const isFailover = run.runbookId.endsWith('.failover') && !run.dryRun;
  const elapsedMs = Math.max(0, (run.endedMs ?? nowMs) - run.startedMs);
  const { large, rows } = layOutRunMeasures(state.measures, isFailover);
  const chart = buildWriteProbeChart(sortedProbePoints(state.probe), failoverStartOffsetMs(state));
  const labelOf = (name: string, measure: RunMeasure | null): string => {
    if (measure !== null) return sayText(measure.label, texts);
    return texts?.en[`measure.${name}`] === undefined ? '' : sayText({ key: `measure.${name}` }, texts);
  };
  const facts = (
    <NameValueList facts={rows.map(({ name, measure }) => [labelOf(name, measure), inWords(partsOf(measure))])} />
  );
  if (run.status === 'interrupted' && chart === null && Object.keys(state.measures).length === 0) return null;
  return (
    <Panel title={t('stopwatch.title')}>
      <div className="grid grid-cols-[repeat(auto-fit,minmax(90px,1fr))] gap-x-20 gap-y-12 min-h-54">
        {run.status !== 'interrupted' && (
          <MetricTile
            parts={durationValueAndUnit(elapsedMs)}
            label={t(run.endedMs === null ? 'stopwatch.elapsed' : 'stopwatch.took')}
          />
        )}
        {large.map(({ name, measure }) => (
          <MetricTile
            key={name}
            parts={measure === null ? null : partsOf(measure)}
            label={labelOf(name, measure)}
            reason={t('stopwatch.notYet')}
          />
        ))}
      </div>
      {(chart !== null || isFailover) && <ProbeChartView chart={chart} isOver={isRunFinished(run.status)} />}
      {(rows.length > 0 || (isFailover && !isRunFinished(run.status))) && (
        <div className={isRunFinished(run.status) ? 'mt-14' : 'min-h-140 mt-14'}>
          {state.conclusion ? <Disclosure summary={t('stopwatch.more')}>{facts}</Disclosure> : facts}
        </div>
      )}
    </Panel>
  );
}

function partsOf({ value, unit }: RunMeasure): ValueAndUnit {
  if (unit === 'ms') return durationValueAndUnit(value);
  if (unit === 'bytes') return sizeValueAndUnit(value);
  return { value: formatNumber(value, 0), unit: '' };
}

function inWords({ value, unit }: ValueAndUnit): string {
  return unit === '' ? value : `${value} ${unit}`;
}

const HEIGHT = 96;
const FAILED_HEIGHT = 14;

export interface ProbeChartViewProps {
  readonly chart: WriteProbeChart | null;
  /** No probe will come any more. */
  readonly isOver: boolean;
}

/**
 * The write probe as bars: height is latency on a logarithmic scale, failed writes stand in the critical colour with a shape of
 * their own. Time runs left to right in every language.
 */
function ProbeChartView({ chart, isOver }: ProbeChartViewProps) {
  const t = useWords(en);
  const summarise = useSummary();
  if (chart === null)
    return (
      <p className="row min-h-166 mt-14 justify-center text-muted border border-dashed border-line rounded-small text-center">
        {t(isOver ? 'stopwatch.probeNone' : 'stopwatch.probeToCome')}
      </p>
    );
  const summary = summarise(chart);
  return (
    <figure className="min-h-166 mt-14">
      <div className="relative h-96 mt-20 me-44 border-b border-line-strong" dir="ltr">
        {chart.scale.linesMs.map((lineMs) => (
          <div
            key={lineMs}
            className="absolute inset-x-0 border-t border-dotted border-t-line"
            style={{ insetBlockEnd: latencyBarHeight(lineMs, chart.scale) * HEIGHT }}
          >
            <span className="absolute start-full -bottom-6 ps-4 whitespace-nowrap text-[10px] leading-[12px] text-muted">
              {formatLocalisedDuration(lineMs)}
            </span>
          </div>
        ))}
        <svg
          className="absolute inset-0 w-full h-full"
          viewBox={`0 0 ${chart.barCount} ${HEIGHT}`}
          preserveAspectRatio="none"
          role="img"
          aria-label={summary}
        >
          {chart.bars.map((bar) => (
            <Bar key={bar.index} bar={bar} chart={chart} />
          ))}
        </svg>
        {chart.handOverShare !== null && (
          <div
            className="absolute -top-6 bottom-0 border-s border-dashed border-s-text"
            style={{ insetInlineStart: `${chart.handOverShare * 100}%` }}
          >
            {/* Shifted by the same share of its own width, the label stays inside the chart at either end. */}
            <span
              className="absolute bottom-full start-0 text-[10px] leading-[14px] whitespace-nowrap"
              style={{ transform: `translateX(${-chart.handOverShare * 100}%)` }}
            >
              {t('stopwatch.handOver')}
            </span>
          </div>
        )}
      </div>
      <div className="flex justify-between mt-3 me-44 text-muted text-[10px]" dir="ltr">
        <span>{timeLabel(chart.fromMs, chart.handOverShare !== null)}</span>
        <span>{timeLabel(chart.toMs, chart.handOverShare !== null)}</span>
      </div>
      <figcaption className="small flex flex-wrap gap-x-14 gap-y-2 mt-6">
        <span>
          <i className="inline-block w-4 h-9 me-5 bg-healthy" />
          {t('stopwatch.written')}
        </span>
        <span>
          <i className="inline-block w-8 h-5 me-5 bg-critical" />
          {t('stopwatch.failed')}
        </span>
        <span>{summary}</span>
      </figcaption>
    </figure>
  );
}

function Bar({ bar, chart }: { readonly bar: WriteProbeBar; readonly chart: WriteProbeChart }) {
  const answered = bar.latencyMs === null ? 0 : Math.max(3, latencyBarHeight(bar.latencyMs, chart.scale) * HEIGHT);
  return (
    <>
      {bar.latencyMs !== null && (
        <rect
          className="fill-healthy opacity-85"
          x={bar.index + 0.15}
          width={0.7}
          y={HEIGHT - answered}
          height={answered}
        />
      )}
      {bar.failed > 0 && (
        <rect className="fill-critical" x={bar.index} width={1} y={HEIGHT - FAILED_HEIGHT} height={FAILED_HEIGHT} />
      )}
    </>
  );
}

function useSummary(): (chart: WriteProbeChart) => string {
  const t = useWords(en);
  return ({ readings, failed, slowestMs }) =>
    slowestMs === null
      ? t('stopwatch.summaryNoAnswer', { readings })
      : t('stopwatch.summary', { readings, failed, slowest: formatLocalisedDuration(slowestMs) });
}

/** `−1 s`, `+120 ms` around the hand-over; the time of the run before there was one. */
function timeLabel(ms: number, isRelative: boolean): string {
  const sign = !isRelative || ms === 0 ? '' : ms < 0 ? '\u2212' : '+';
  return `${sign}${formatLocalisedDuration(Math.abs(ms))}`;
}
