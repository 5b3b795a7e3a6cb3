// Figures: one a decision hangs on, names and values in two columns, and what a figure did lately.

import { Fragment, useMemo, type ReactNode } from 'react';
import type { ValueAndUnit } from '../words/format.ts';
import { useWords } from '../words/words.ts';
import { COLOUR_TONE_CLASSES, type ColourTone } from './Health.tsx';
import commonEn from '../words/en.json';

const SPARK_WIDTH = 300;
const SPARK_HEIGHT = 40;
const SPARK_PADDING = 3;

export interface MetricTileProps {
  readonly parts: ValueAndUnit | null;
  readonly label: ReactNode;
  /** Why there is no figure, where `parts` is null. */
  readonly reason?: string;
  readonly tone?: ColourTone;
}

/** A number a decision hangs on: large, with its unit and what it is. `null` is a dash with the reason, never 0. */
export function MetricTile({ parts, label, reason, tone = 'plain' }: MetricTileProps) {
  const t = useWords(commonEn);
  return (
    <div className="min-w-0">
      <div
        className={`text-figure font-title tracking-[-0.02em] leading-[1.15] whitespace-nowrap ${tone === 'plain' ? '' : COLOUR_TONE_CLASSES[tone]}`}
        title={parts ? undefined : reason}
      >
        <span dir="ltr">
          {parts?.value ?? (
            <>
              <span aria-hidden>–</span>
              <span className="sr-only">{reason ?? t('noFigure')}</span>
            </>
          )}
          {parts && parts.unit !== '' && (
            <span className="ms-3 text-muted text-[14px] font-medium tracking-[0]">{parts.unit}</span>
          )}
        </span>
      </div>
      <div className="small">{label}</div>
    </div>
  );
}

export interface NameValueListProps {
  readonly title?: string;
  readonly facts: readonly (readonly [name: string, value: ReactNode])[];
  /** Said where there is no fact. */
  readonly none?: string;
}

/** Names and values in two columns, as in the cards of the fleet. */
export function NameValueList({ title, facts, none }: NameValueListProps) {
  return (
    <section>
      {title !== undefined && <h3 className="mb-4 text-body font-semibold">{title}</h3>}
      {facts.length === 0 && none !== undefined && <p className="text-muted">{none}</p>}
      {facts.length > 0 && (
        <dl className="grid grid-cols-[auto_minmax(0,1fr)] gap-x-16 gap-y-5 [&_dt]:text-muted [&_dd]:text-end [&_dd]:wrap-anywhere">
          {facts.map(([name, value]) => (
            <Fragment key={name}>
              <dt>{name}</dt>
              <dd>
                {/* Figures with their unit keep their order in right-to-left text. */}
                <bdi>{value}</bdi>
              </dd>
            </Fragment>
          ))}
        </dl>
      )}
    </section>
  );
}

export interface SparklineProps {
  /** Oldest first; null where there was no figure: the line breaks there. */
  readonly values: readonly (number | null)[];
  /** What it shows, for screen readers. */
  readonly label: string;
  readonly colour: string;
  /** It runs from zero to at least this, so that noise does not look like an event. */
  readonly scale: number;
}

/** A small line of what a figure did lately. It fills the nearest positioned element. */
export function Sparkline({ values, label, colour, scale }: SparklineProps) {
  const { line, area } = useMemo(() => pathsOf(values, scale), [values, scale]);
  return (
    <svg
      className="absolute inset-0 size-full overflow-visible"
      role="img"
      aria-label={label}
      viewBox={`0 0 ${SPARK_WIDTH} ${SPARK_HEIGHT}`}
      preserveAspectRatio="none"
      style={{ color: colour }}
    >
      <line
        className="stroke-line-strong [stroke-dasharray:2_4]"
        x1={0}
        y1={SPARK_HEIGHT}
        x2={SPARK_WIDTH}
        y2={SPARK_HEIGHT}
        vectorEffect="non-scaling-stroke"
      />
      <path className="fill-current opacity-14" d={area} />
      <path
        className="fill-none stroke-current stroke-[1.5] [stroke-linejoin:round]"
        d={line}
        vectorEffect="non-scaling-stroke"
      />
    </svg>
  );
}

function pathsOf(values: readonly (number | null)[], scale: number): { line: string; area: string } {
  const figures = values.filter((value) => value !== null);
  if (figures.length < 2) return { line: '', area: '' };
  const highest = Math.max(scale, ...figures);
  const x = (index: number): number => (index / (values.length - 1)) * SPARK_WIDTH;
  const y = (value: number): number => SPARK_HEIGHT - (value / highest) * (SPARK_HEIGHT - SPARK_PADDING);
  let line = '';
  let area = '';
  let start: number | undefined;
  const finish = (end: number): void => {
    if (start !== undefined) area += `L${x(end).toFixed(1)} ${SPARK_HEIGHT}L${x(start).toFixed(1)} ${SPARK_HEIGHT}Z`;
    start = undefined;
  };
  values.forEach((value, index) => {
    if (value === null) return finish(index - 1);
    const point = `${x(index).toFixed(1)} ${y(value).toFixed(1)}`;
    line += `${start === undefined ? 'M' : 'L'}${point}`;
    area += `${start === undefined ? 'M' : 'L'}${point}`;
    start ??= index;
  });
  finish(values.length - 1);
  return { line, area };
}
