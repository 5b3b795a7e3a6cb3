// Thirty days of a large cluster on disk: does the file stay below its cap, and is any chart there at once? The rows are written as the recorder
// writes them, but without waiting thirty days.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openHistoryFile, historyRowRangeAt, HISTORY_RESOLUTIONS } from '../../main/features/recorder/history-file.ts';
import { readHistorySeries } from '../../main/features/recorder/read-history.ts';
import {
  emptyHistorySpan,
  getOrCreateSpanSeries,
  type RecordedSpan,
  type HistorySpanRange,
} from '../../main/features/recorder/span.ts';
import { REDIS_FIGURES } from '../../shared/model/redis.ts';
import type { RecordedFigure } from '../../shared/readings/recorded.ts';
import { seededRandom } from '../prove/proof.ts';
import { median, timed, type BenchRow } from './bench.ts';

const NODES = 200;
const DAY_MS = 86_400_000;
const DAYS = 30;
const START_MS = Date.UTC(2026, 0, 5);
const MAX_BYTES = 1024 ** 3;
/** So many different rows; more would only cost time. */
const KINDS = 16;

export async function bench(): Promise<readonly BenchRow[]> {
  const folder = mkdtempSync(join(tmpdir(), 'marsad-bench-month-'));
  const file = openHistoryFile(join(folder, 'history.db'));
  try {
    const figures = REDIS_FIGURES.map((name) => `redis.${name}` as RecordedFigure);
    const shapes = HISTORY_RESOLUTIONS.map((_, scale) =>
      Array.from({ length: KINDS }, (_each, kind) => wandering(historyRowRangeAt(scale, 0), kind)),
    );
    const endMs = START_MS + DAYS * DAY_MS;
    let mostBytes = 0;
    /** Memory at the end of each day. */
    const held: number[] = [];
    for (let dayMs = START_MS; dayMs < endMs; dayMs += DAY_MS) {
      for (const [scale, { stepMs, steps, keptMs }] of HISTORY_RESOLUTIONS.entries()) {
        if (dayMs < endMs - keptMs) continue; // it would be gone by now
        for (let atMs = dayMs; atMs < dayMs + DAY_MS; atMs += stepMs * steps) {
          file.write(
            figures.map((figure, place) => {
              const { lines } = shapes[scale]![(place + atMs / stepMs / steps) % KINDS]!;
              return { profileId: 'bench', figure, scale, span: { ...historyRowRangeAt(scale, atMs), lines } };
            }),
          );
        }
        file.forget(dayMs + DAY_MS, MAX_BYTES);
        mostBytes = Math.max(mostBytes, file.bytes());
      }
      held.push(process.memoryUsage().rss / 1e6);
    }
    const heapBefore = process.memoryUsage().rss;
    const charts: { readonly days: number; readonly ms: number }[] = [];
    for (const lastMs of [3_600_000, DAY_MS, 7 * DAY_MS, DAYS * DAY_MS]) {
      const asked = {
        profileId: 'bench',
        figure: figures[0]!,
        fromMs: endMs - lastMs,
        toMs: endMs,
        points: 320,
        most: 8,
      };
      const times: number[] = [];
      for (let time = 0; time < 5; time += 1) times.push(await timed(async () => void readHistorySeries(file, asked)));
      charts.push({ days: lastMs / DAY_MS, ms: median(times) });
    }
    const grown = (process.memoryUsage().rss - heapBefore) / 1e6;
    const [early, late] = [Math.max(...held.slice(0, 10)), Math.max(...held.slice(-10))];
    return [
      {
        name: `${DAYS} days of ${NODES} Redis nodes on disk, at most`,
        ours: mostBytes / 1e6,
        peer: null,
        unit: 'MB',
        bar: `≤ ${(MAX_BYTES / 1e6).toFixed(1)} MB`,
        note: `${grown.toFixed(0)} MB of memory more after twenty charts`,
      },
      {
        name: 'Memory while they are written, at most in the last ten days',
        ours: late,
        peer: { name: 'the first ten', value: early },
        unit: 'MB',
        bar: '≤ 1.2×',
      },
      ...charts.map(({ days, ms }) => ({
        name: `A chart of ${days < 1 ? 'the last hour' : `${days} days`} of it`,
        ours: ms,
        peer: null,
        unit: 'ms' as const,
        bar: '≤ 100 ms',
      })),
    ];
  } finally {
    file.close();
    rmSync(folder, { recursive: true });
  }
}

function wandering(frame: HistorySpanRange, kind: number): RecordedSpan {
  const random = seededRandom(kind + 1);
  const span = emptyHistorySpan(frame);
  for (let node = 0; node < NODES; node += 1) {
    const { mean, low, high } = getOrCreateSpanSeries(span, node.toString(16).padStart(40, '0'));
    let value = Math.round(1000 * random());
    for (let step = 0; step < frame.steps; step += 1) {
      value += Math.round(20 * (random() - 0.5));
      mean[step] = value;
      if (frame.isExact) continue;
      low[step] = value - 5;
      high[step] = value + 5;
    }
  }
  return span;
}
