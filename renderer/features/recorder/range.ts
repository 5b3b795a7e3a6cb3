// Which time the recorder shows. It stands in the address: a link leads to a minute, and the way back leads out of it.

import { href } from '../../route.ts';

/** The newest time of that length, which moves on; or one that stands still. */
export type RecorderTimeRange = { readonly lastMs: number } | AbsoluteTimeRange;

export interface AbsoluteTimeRange {
  readonly fromMs: number;
  readonly toMs: number;
}

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;

const SHORTEST_MS = MINUTE_MS;
const LONGEST_MS = 730 * DAY_MS;
/** How often the newest time moves on, as a part of it: a chart that moves all the time cannot be read. */
const STEPS = 720;
const SHORTEST_STEP_MS = 10_000;

/** An address without a time shows the last hour, or `recordedMs` where the recording is shorter. */
export function parseTimeRangeParams(
  { last, from, to }: Readonly<Record<string, string>>,
  recordedMs = HOUR_MS,
): RecorderTimeRange {
  const [lastMs, fromMs, toMs] = [last, from, to].map(Number);
  if (toMs! - fromMs! >= SHORTEST_MS && toMs! - fromMs! <= LONGEST_MS) return { fromMs: fromMs!, toMs: toMs! };
  return { lastMs: lastMs! >= SHORTEST_MS && lastMs! <= LONGEST_MS ? lastMs! : Math.min(recordedMs, HOUR_MS) };
}

export function timeRangeToParams(range: RecorderTimeRange): Readonly<Record<string, string>> {
  if ('lastMs' in range) return { last: String(range.lastMs) };
  return { from: String(Math.round(range.fromMs)), to: String(Math.round(range.toMs)) };
}

/** The address of the recorder at that time. */
export function recorderHref(range: RecorderTimeRange): string {
  return href('recorder', undefined, timeRangeToParams(range));
}

export function resolveTimeRange(range: RecorderTimeRange, nowMs: number): AbsoluteTimeRange {
  if (!('lastMs' in range)) return range;
  const toMs = nextStep(range.lastMs, nowMs);
  return { fromMs: toMs - range.lastMs, toMs };
}

/** Changes whenever there is more to read of a span: one that reaches into the future fills as time goes by. */
export function timeRangeRefreshKey({ fromMs, toMs }: AbsoluteTimeRange, nowMs: number): string {
  return `${fromMs}-${toMs} ${nowMs > toMs ? 'whole' : nextStep(toMs - fromMs, nowMs)}`;
}

function nextStep(lengthMs: number, nowMs: number): number {
  const stepMs = Math.max(SHORTEST_STEP_MS, lengthMs / STEPS);
  return Math.ceil(nowMs / stepMs) * stepMs;
}

/** Half a length earlier or later. What would reach past now is the newest time again. */
export function panTimeRange({ fromMs, toMs }: AbsoluteTimeRange, direction: -1 | 1, nowMs: number): RecorderTimeRange {
  const byMs = ((toMs - fromMs) / 2) * direction;
  return toMs + byMs >= nowMs ? { lastMs: toMs - fromMs } : { fromMs: fromMs + byMs, toMs: toMs + byMs };
}

/** About its middle. */
export function zoomTimeRange({ fromMs, toMs }: AbsoluteTimeRange, factor: number, nowMs: number): RecorderTimeRange {
  const lengthMs = Math.min(LONGEST_MS, Math.max(SHORTEST_MS, (toMs - fromMs) * factor));
  const startMs = (fromMs + toMs - lengthMs) / 2;
  return startMs + lengthMs >= nowMs ? { lastMs: lengthMs } : { fromMs: startMs, toMs: startMs + lengthMs };
}

/** The time around a moment: what led to it, and what came of it. */
export function timeRangeAround(atMs: number): AbsoluteTimeRange {
  return { fromMs: atMs - 10 * MINUTE_MS, toMs: atMs + 5 * MINUTE_MS };
}
