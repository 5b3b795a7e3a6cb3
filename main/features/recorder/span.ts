// Figures over a span of time, in equal steps: the one shape in which history is collected, kept on disk and drawn. Folding a span into one
// with longer steps keeps the lowest and the highest beside the mean: a stall of two seconds must not vanish in the mean of a minute.

import { zstdCompressSync, zstdDecompressSync } from 'node:zlib';

/** One value per step; NaN where there is none. */
export interface RecordedSeriesValues {
  readonly mean: Float32Array;
  readonly low: Float32Array;
  readonly high: Float32Array;
}

export interface RecordedSpan {
  /** A multiple of `stepMs`. */
  readonly fromMs: number;
  readonly stepMs: number;
  readonly steps: number;
  /** By the id of the server. */
  readonly lines: Map<string, RecordedSeriesValues>;
  /** A step holds one reading: then lowest, highest and mean are the same array. */
  readonly isExact: boolean;
}

export type HistorySpanRange = Omit<RecordedSpan, 'lines'>;

export function emptyHistorySpan(frame: HistorySpanRange): RecordedSpan {
  return { ...frame, lines: new Map() };
}

/** The line of a server; an empty one is made where there is none. */
export function getOrCreateSpanSeries({ lines, steps, isExact }: RecordedSpan, subject: string): RecordedSeriesValues {
  const known = lines.get(subject);
  if (known !== undefined) return known;
  const empty = (): Float32Array => new Float32Array(steps).fill(Number.NaN);
  const mean = empty();
  const line = isExact ? { mean, low: mean, high: mean } : { mean, low: empty(), high: empty() };
  lines.set(subject, line);
  return line;
}

/** Puts a part with the same steps into its place. */
export function copyIntoHistorySpan(span: RecordedSpan, part: RecordedSpan): void {
  const offset = (part.fromMs - span.fromMs) / span.stepMs;
  const [from, to] = [Math.max(0, -offset), Math.min(part.steps, span.steps - offset)];
  if (from >= to) return;
  for (const [subject, line] of part.lines) {
    const whole = getOrCreateSpanSeries(span, subject);
    for (const name of span.isExact ? (['mean'] as const) : (['mean', 'low', 'high'] as const))
      whole[name].set(line[name].subarray(from, to), from + offset);
  }
}

/** Writes what `finer` knows over the steps of `span`. A step of which it knows nothing stays as it is. */
export function downsampleIntoSpan(span: RecordedSpan, finer: RecordedSpan): void {
  const ratio = span.stepMs / finer.stepMs;
  const offset = (span.fromMs - finer.fromMs) / finer.stepMs;
  const first = Math.max(0, Math.floor(-offset / ratio));
  const end = Math.min(span.steps, Math.ceil((finer.steps - offset) / ratio));
  for (const [subject, { mean, low, high }] of finer.lines) {
    let line: RecordedSeriesValues | undefined;
    for (let step = first; step < end; step += 1) {
      const from = Math.max(0, offset + step * ratio);
      const to = Math.min(finer.steps, offset + (step + 1) * ratio);
      let count = 0;
      let sum = 0;
      let lowest = Number.POSITIVE_INFINITY;
      let highest = Number.NEGATIVE_INFINITY;
      for (let at = from; at < to; at += 1) {
        const value = mean[at]!;
        if (Number.isNaN(value)) continue;
        count += 1;
        sum += value;
        if (low[at]! < lowest) lowest = low[at]!;
        if (high[at]! > highest) highest = high[at]!;
      }
      if (count === 0) continue;
      line ??= getOrCreateSpanSeries(span, subject);
      line.low[step] = lowest;
      line.high[step] = highest;
      line.mean[step] = sum / count;
    }
  }
}

/** After the last step of which anything is known; `fromMs` where that is none. */
export function recordedUntilMs({ fromMs, stepMs, steps, lines }: RecordedSpan): number {
  let last = -1;
  for (const { mean } of lines.values())
    for (let step = steps - 1; step > last; step -= 1) if (!Number.isNaN(mean[step]!)) last = step;
  return fromMs + (last + 1) * stepMs;
}

/** The lines as bytes, in the order of `subjects`. */
export function encodeHistorySpan({ lines, isExact }: RecordedSpan, subjects: readonly string[]): Uint8Array {
  const arrays = subjects.flatMap((subject) => {
    const { mean, low, high } = lines.get(subject)!;
    return isExact ? [mean] : [mean, low, high];
  });
  const count = arrays.reduce((sum, { length }) => sum + length, 0);
  // All first bytes, then all second ones: figures that are near each other differ in the last bytes only, and pack better so.
  const bytes = new Uint8Array(count * BYTES);
  let at = 0;
  for (const array of arrays) {
    const own = new Uint8Array(array.buffer, array.byteOffset, array.byteLength);
    for (let index = 0; index < array.length; index += 1, at += 1)
      for (let byte = 0; byte < BYTES; byte += 1) bytes[byte * count + at] = own[index * BYTES + byte]!;
  }
  return zstdCompressSync(bytes);
}

/** Throws where the bytes are not those of such a span. */
export function decodeHistorySpan(
  frame: HistorySpanRange,
  subjects: readonly string[],
  packed: Uint8Array,
): RecordedSpan {
  const { steps, isExact } = frame;
  const count = subjects.length * steps * (isExact ? 1 : 3);
  const bytes = zstdDecompressSync(packed, { maxOutputLength: count * BYTES });
  if (bytes.length !== count * BYTES) throw new RangeError(`${bytes.length} bytes for ${count} figures`);
  const all = new Float32Array(count);
  const own = new DataView(all.buffer);
  for (let at = 0; at < count; at += 1) {
    const bits =
      bytes[at]! | (bytes[count + at]! << 8) | (bytes[2 * count + at]! << 16) | (bytes[3 * count + at]! << 24);
    own.setInt32(at * BYTES, bits, true);
  }
  let place = 0;
  const next = (): Float32Array => all.subarray(place, (place += steps));
  const lines = subjects.map((subject): [string, RecordedSeriesValues] => {
    const mean = next();
    return [subject, isExact ? { mean, low: mean, high: mean } : { mean, low: next(), high: next() }];
  });
  return { ...frame, lines: new Map(lines) };
}

const BYTES = Float32Array.BYTES_PER_ELEMENT;
