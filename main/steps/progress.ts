// The progress of a running step. The engine measures rate and remaining time. A step that works on several collections or
// shards at once adds them up with `createMultiPartProgress`.

import type { Progress, ProgressPart } from '../../shared/model/runs/progress.ts';
import type { Text } from '../../shared/text.ts';

type ReportedPart = Omit<ProgressPart, 'perSecond' | 'remainingMs'>;

export type ReportedProgress = Pick<Progress, 'done' | 'total' | 'unit' | 'detail'> & {
  readonly parts?: readonly ReportedPart[];
};

/** The rate is measured over the last ten seconds, so it follows a change of speed. */
const WINDOW_MS = 10_000;
const MINIMUM_SPAN_MS = 400;

/** Adds rate and remaining time, for the whole and for each part. Every step needs its own meter. */
export function createProgressMeter(): (reported: ReportedProgress, nowMs: number) => Progress {
  const whole = createRate();
  let rates = new Map<string, Rate>();
  return ({ parts, ...reported }, nowMs) => {
    const measured = { ...reported, ...whole(reported, nowMs) };
    if (parts === undefined) return measured;
    rates = new Map(parts.map(({ name }) => [name, rates.get(name) ?? createRate()]));
    return { ...measured, parts: parts.map((part) => ({ ...part, ...rates.get(part.name)!(part, nowMs) })) };
  };
}

type Rate = (amount: Pick<Progress, 'done' | 'total'>, nowMs: number) => Pick<Progress, 'perSecond' | 'remainingMs'>;

function createRate(): Rate {
  let samples: { readonly atMs: number; readonly done: number }[] = [];
  return ({ done, total }, nowMs) => {
    const last = samples.at(-1);
    if (last && done < last.done) samples = []; // the step began again
    if (!last || nowMs - last.atMs >= 50 || samples.length < 2) samples.push({ atMs: nowMs, done });
    while (samples.length > 0 && nowMs - samples[0]!.atMs > WINDOW_MS) samples.shift();
    const first = samples[0];
    const spanMs = first ? nowMs - first.atMs : 0;
    const perSecond = first && spanMs >= MINIMUM_SPAN_MS ? ((done - first.done) * 1000) / spanMs : null;
    const left = total === null ? null : Math.max(0, total - done);
    const remainingMs =
      left === null || perSecond === null || perSecond <= 0 ? null : Math.round((left / perSecond) * 1000);
    return { perSecond, remainingMs };
  };
}

export interface MultiPartProgress {
  /** `total` is null if it is not known. A part that begins again counts from zero. */
  begin(name: string, total: number | null): void;
  add(name: string, amount: number, items?: number): void;
  end(name: string): void;
}

interface PartsProgressOptions {
  readonly report: (progress: ReportedProgress) => void;
  readonly unit: Progress['unit'];
  /** The total of all parts, as far as it is known at the beginning. */
  readonly total: number;
  /** What the parts hold, if the unit is bytes. */
  readonly items?: NonNullable<ProgressPart['items']>['unit'];
  /** Called with every report. Returns words to show beside the figures. */
  readonly detail?: () => Text | null;
}

interface Part {
  readonly total: number | null;
  readonly done: number;
  readonly items: number;
}

/** Only the first parts are shown one by one. All of them count. */
const MAX_SHOWN = 12;

export function createMultiPartProgress({
  report,
  unit,
  total,
  items,
  detail,
}: PartsProgressOptions): MultiPartProgress {
  const underWay = new Map<string, Part>();
  let ended = 0;
  const tell = (): void => {
    const parts = [...underWay].map(([name, part]) => ({
      name,
      done: part.done,
      total: part.total === null ? null : Math.max(part.total, part.done),
      items: items === undefined ? null : { done: part.items, unit: items },
    }));
    const done = parts.reduce((sum, part) => sum + part.done, ended);
    report({ done, total: Math.max(total, done), unit, detail: detail?.() ?? null, parts: parts.slice(0, MAX_SHOWN) });
  };
  return {
    begin(name, partTotal) {
      underWay.set(name, { total: partTotal, done: 0, items: 0 });
      tell();
    },
    add(name, amount, count = 0) {
      const part = underWay.get(name) ?? { total: null, done: 0, items: 0 };
      underWay.set(name, { ...part, done: part.done + amount, items: part.items + count });
      tell();
    },
    end(name) {
      ended += underWay.get(name)?.done ?? 0;
      underWay.delete(name);
      tell();
    },
  };
}
