// What stands still behind the lines of a live chart: axes, grid, marks, and the time nobody watched. Drawn by recharts, and drawn
// again only when one of these changes: laying all of this out costs more than everything else on a screen together.

import { memo } from 'react';
import { CartesianGrid, LineChart, ReferenceArea, ReferenceLine, ResponsiveContainer, XAxis, YAxis } from 'recharts';
import { isJsonEqual } from '../../shared/wire/same.ts';
import { formatTime } from '../words/format.ts';
import { useWords } from '../words/words.ts';
import commonEn from '../words/en.json';

export interface ChartReferenceLine {
  readonly value: number;
  readonly label: string;
  readonly colour: string;
}

export interface ChartFrameProps {
  readonly startMs: number;
  readonly endMs: number;
  /** Before this moment nothing was read; null where that is too short to be said. */
  readonly unseenToMs: number | null;
  /** Of the value axis, from 0 up, and what is written beside them. */
  readonly levels: readonly number[];
  readonly labels: readonly string[];
  readonly mark: ChartReferenceLine | null;
  /** How times are written below; a function that stays the same. */
  readonly formatAt?: (ms: number) => string;
}

/** Pixels around the lines; LiveChart.module.css lays them over exactly this. */
const MARGIN = { top: 14, right: 14, bottom: 0, left: 0 } as const;
const LEVELS_WIDTH = 68;
const TIMES_HEIGHT = 30;
const TIMES = 5;
const SMALL = { fill: 'var(--muted)', fontSize: 11 } as const;

export const ChartFrame = memo(function ChartFrame({
  startMs,
  endMs,
  unseenToMs,
  levels,
  labels,
  mark,
  formatAt = formatTime,
}: ChartFrameProps) {
  const t = useWords(commonEn);
  const times = Array.from({ length: TIMES }, (_, index) => startMs + ((endMs - startMs) * index) / (TIMES - 1));
  return (
    <ResponsiveContainer width="100%" height="100%">
      <LineChart data={[{ atMs: startMs }, { atMs: endMs }]} margin={MARGIN} accessibilityLayer={false}>
        <CartesianGrid stroke="var(--line)" vertical={false} />
        {unseenToMs !== null && (
          <ReferenceArea
            x1={startMs}
            x2={unseenToMs}
            fill="var(--raised)"
            fillOpacity={0.55}
            label={{
              value: unseenToMs - startMs > (endMs - startMs) / 2 ? t('notWatchedYet') : '',
              position: 'center',
              ...SMALL,
            }}
          />
        )}
        <XAxis
          dataKey="atMs"
          type="number"
          domain={[startMs, endMs]}
          ticks={times}
          tickFormatter={formatAt}
          height={TIMES_HEIGHT}
          stroke="var(--line-strong)"
          tick={SMALL}
          tickLine={false}
          allowDataOverflow
        />
        <YAxis
          width={LEVELS_WIDTH}
          domain={[0, levels.at(-1) ?? 1]}
          ticks={[...levels]}
          interval={0}
          tickFormatter={(value: number) => labels[levels.indexOf(value)] ?? ''}
          stroke="var(--line-strong)"
          tick={SMALL}
          tickLine={false}
          axisLine={false}
          allowDataOverflow
        />
        {mark && (
          <ReferenceLine
            y={mark.value}
            stroke={mark.colour}
            strokeDasharray="4 4"
            label={{ value: mark.label, position: 'insideTopRight', fill: mark.colour, fontSize: 11 }}
          />
        )}
      </LineChart>
    </ResponsiveContainer>
  );
}, isJsonEqual);
