// The picture: for each database its rate of writes above a bar of what can be restored. Time runs left to right in every language. A
// slider lies over it, so that pointer, keyboard and screen reader choose a time in the same way.

import type { CSSProperties } from 'react';
import type { TimelineLane, TimelineMark, TimePeriod, BackupTimeline } from '../../../../shared/model/timeline.ts';
import { dataLossEventId, isBulkWriteEvent, describeDataLossEvent } from '../../../../shared/timeline/marks.ts';
import {
  describeAbandonedBranch,
  describeCoverageGap,
  describeReplayProof,
} from '../../../../shared/timeline/parts.ts';
import { LegendSwatch } from '../../../components/Health.tsx';
import { href } from '../../../route.ts';
import { useViewWords } from '../../../views/view-words.ts';
import { formatDateTime, formatDay, formatExactTime, formatMinute, formatRate } from '../../../words/format.ts';
import { useWords } from '../../../words/words.ts';
import en from './en.json';
import styles from './BackupTimelineChart.module.css';

const DAY_MS = 86_400_000;
const MOST_TICKS = 7;
const SAVED = 'color-mix(in srgb, var(--healthy) 55%, var(--panel))';
const TICK_MINUTES = [1, 2, 5, 10, 30, 60, 120, 240, 1440];

interface TimelineChartProps {
  readonly timeline: BackupTimeline;
  /** It does not end now. */
  readonly isOfPast: boolean;
  readonly chosenMs: number | undefined;
  readonly onChoose: (atMs: number) => void;
}

export function BackupTimelineChart({ timeline, isOfPast, chosenMs, onChoose }: TimelineChartProps) {
  const t = useWords(en);
  const { fromMs, toMs } = timeline;
  const lengthMs = toMs - fromMs;
  const stepMs = Math.max(1, Math.round(lengthMs / 600_000)) * 1000;
  const ticks = ticksOf(timeline);
  const isInSight = chosenMs !== undefined && fromMs <= chosenMs && chosenMs <= toMs;
  return (
    <figure className="stack gap-6">
      <div className={styles.chart} dir="ltr">
        {timeline.lanes.map((lane) => (
          <LaneRow key={lane.database} lane={lane} timeline={timeline} />
        ))}
        {isInSight && <span className={styles.chosen} style={placeOf(chosenMs, timeline)} />}
        <input
          type="range"
          className={styles.slider}
          aria-label={t('slider')}
          aria-valuetext={formatExactTime(chosenMs ?? toMs)}
          min={Math.ceil(fromMs / stepMs) * stepMs}
          max={Math.floor(toMs / stepMs) * stepMs}
          step={stepMs}
          value={chosenMs ?? toMs}
          onChange={({ target }) => onChoose(target.valueAsNumber)}
        />
      </div>
      <div className={styles.axis} dir="ltr" aria-hidden>
        {ticks.map((atMs, index) => (
          <span key={atMs} className="small" style={placeOf(atMs, timeline)}>
            <bdi>{tickText(atMs, lengthMs, isOfPast && index === 0)}</bdi>
          </span>
        ))}
      </div>
      <figcaption className="row flex-wrap gap-x-12 gap-y-4 small">
        <LegendSwatch colour={SAVED}>{t('legend.covered')}</LegendSwatch>
        <LegendSwatch colour="var(--healthy)">{t('legend.proven')}</LegendSwatch>
        {timeline.lanes.some(({ proofs }) => proofs?.some(({ outcome }) => outcome === 'failed')) && (
          <span className={styles.key}>
            <span className={styles.failed} />
            {t('legend.failed')}
          </span>
        )}
        {timeline.lanes.some(({ abandoned }) => abandoned) && (
          <span className={styles.key}>
            <span className={styles.abandoned} />
            {t('legend.abandoned')}
          </span>
        )}
        {timeline.lanes.some(({ gaps }) => gaps.length > 0) && (
          <LegendSwatch colour="var(--attention)">{t('legend.gap')}</LegendSwatch>
        )}
        <span className={styles.key}>
          <span className={styles.backup} />
          {t('legend.backup')}
        </span>
        <LegendSwatch colour="var(--information)">{t('legend.writes')}</LegendSwatch>
        <LegendSwatch colour="var(--critical)">{t('legend.deletes')}</LegendSwatch>
        <span className={styles.key}>
          <span className={styles.unlisted} />
          {t('legend.mark')}
        </span>
        {timeline.marks.some(({ run, revertRun }) => run ?? revertRun) && (
          <span className={styles.key}>
            <span className={styles.unlisted} data-own />
            {t('legend.own')}
          </span>
        )}
      </figcaption>
    </figure>
  );
}

function LaneRow({ lane, timeline }: { readonly lane: TimelineLane; readonly timeline: BackupTimeline }) {
  const t = useWords(en);
  const say = useViewWords();
  const most = Math.max(...lane.writes);
  const isInSight = ({ fromMs, toMs }: TimePeriod): boolean => toMs >= timeline.fromMs && fromMs <= timeline.toMs;
  const stretch = ({ fromMs, toMs }: TimePeriod): CSSProperties => ({
    ...placeOf(fromMs, timeline),
    inlineSize: `${(shareOf(toMs, timeline) - shareOf(fromMs, timeline)) * 100}%`,
  });
  const marks = timeline.marks.filter(({ database }) => database === lane.database);
  return (
    <div className={styles.lane}>
      <p className={styles.name}>
        <span className="font-semibold">{say(`timeline.${lane.database}`)}</span>
        {most > 0 && <bdi className="small">{t('peak', { rate: formatRate(most) })}</bdi>}
      </p>
      <svg className={styles.rates} viewBox={`0 0 ${lane.writes.length} 1`} preserveAspectRatio="none" aria-hidden>
        <path className={styles.writes} d={areaOf(lane.writes, most)} />
        <path className={styles.deletes} d={areaOf(lane.deletes, most)} />
      </svg>
      <div className={styles.bar} aria-hidden>
        {lane.gaps.filter(isInSight).map((gap) => (
          <span key={gap.fromMs} className={styles.gap} style={stretch(gap)} title={say(describeCoverageGap(gap))} />
        ))}
        {lane.spans.filter(isInSight).map((span) => (
          <span key={`${span.branch} ${span.fromMs}`} className={styles.span} style={stretch(span)} />
        ))}
        {lane.proofs?.filter(isInSight).map((proof) => (
          <span
            key={proof.toMs}
            className={styles[proof.outcome]}
            style={stretch(proof)}
            title={say(describeReplayProof(proof))}
          />
        ))}
        {lane.abandoned?.filter(isInSight).map((lost) => (
          <span
            key={lost.toMs}
            className={styles.abandoned}
            style={stretch(lost)}
            title={say(describeAbandonedBranch(lost))}
          />
        ))}
        {lane.backups.map(({ id, atMs }) => (
          <span key={id} className={styles.backup} style={placeOf(atMs, timeline)} title={id} />
        ))}
      </div>
      {lane.marked.map((column) => (
        <span
          key={column}
          className={styles.unlisted}
          style={{ insetInlineStart: `${((column + 0.5) / lane.writes.length) * 100}%` }}
        />
      ))}
      {/* For the pointer. The list below has the same events, with buttons. */}
      {marks.map((mark) => {
        const link = linkOf(mark);
        return (
          <a
            key={dataLossEventId(mark)}
            data-own={(mark.run ?? mark.revertRun) !== undefined || undefined}
            className={styles.mark}
            data-burst={isBulkWriteEvent(mark) || undefined}
            style={placeOf(mark.atMs, timeline)}
            href={link.href}
            title={t(link.title, { what: say(describeDataLossEvent(mark)), at: formatExactTime(mark.atMs) })}
            tabIndex={-1}
            aria-hidden
          />
        );
      })}
    </div>
  );
}

/** A marker has no label, so that of a reverted event opens the revert's run, and does not plan its undo. */
function linkOf({ revertRun, revertedBy, restoredBy, undoneBy, revert, restore }: TimelineMark) {
  if (revertRun) return { href: href('runs', revertRun), title: 'mark.ownTitle' } as const;
  if (revertedBy) return { href: href('runs', revertedBy), title: 'mark.revertedTitle' } as const;
  if (restoredBy) return { href: href('runs', restoredBy), title: 'mark.restoredTitle' } as const;
  if (undoneBy)
    return { href: href('runbooks', 'backup.revert', { undo: undoneBy }), title: 'mark.repeatTitle' } as const;
  if (revert) return { href: href('runbooks', 'backup.revert', revert), title: 'mark.revertTitle' } as const;
  if (restore) return { href: href('runbooks', 'backup.restore', restore), title: 'mark.title' } as const;
  return { href: undefined, title: 'mark.lost' } as const;
}

/** At round times of this machine's clock, and not so near an end that the label would be cut. */
function ticksOf({ fromMs, toMs }: TimePeriod): readonly number[] {
  const lengthMs = toMs - fromMs;
  const stepMs = (TICK_MINUTES.find((minutes) => minutes * 60_000 * MOST_TICKS >= lengthMs) ?? 7200) * 60_000;
  const zoneMs = new Date(toMs).getTimezoneOffset() * 60_000;
  const firstMs = Math.ceil((fromMs - zoneMs) / stepMs) * stepMs + zoneMs;
  return Array.from({ length: MOST_TICKS + 1 }, (_, index) => firstMs + index * stepMs).filter(
    (atMs) => atMs > fromMs + lengthMs / 25 && atMs < toMs - lengthMs / 25,
  );
}

function tickText(atMs: number, lengthMs: number, withDate: boolean): string {
  // Half a day on, so that a change of daylight saving time cannot name the day before.
  if (lengthMs > DAY_MS) return formatDay(atMs + DAY_MS / 2);
  return withDate || lengthMs === DAY_MS ? formatDateTime(atMs) : formatMinute(atMs);
}

function shareOf(atMs: number, { fromMs, toMs }: TimePeriod): number {
  return Math.min(1, Math.max(0, (atMs - fromMs) / (toMs - fromMs)));
}

function placeOf(atMs: number, period: TimePeriod): CSSProperties {
  return { insetInlineStart: `${shareOf(atMs, period) * 100}%` };
}

function areaOf(rates: readonly number[], most: number): string {
  return `M0 1${rates.map((rate) => `V${(1 - rate / (most || 1)).toFixed(3)}h1`).join('')}V1Z`;
}
