// What becomes of keys if they are given an expiry: which memory is free after a while, and how many keys go that are in use. Keys are counted
// in cells by when they were last used and when they expire, so that every span below can be asked for without looking at them again.

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;

/** The spans that can be asked for, shortest first, as people write them. */
export const TTL_BUCKETS_MS = {
  '1 min': MINUTE_MS,
  '5 min': 5 * MINUTE_MS,
  '15 min': 15 * MINUTE_MS,
  '30 min': 30 * MINUTE_MS,
  '1 h': HOUR_MS,
  '3 h': 3 * HOUR_MS,
  '6 h': 6 * HOUR_MS,
  '12 h': 12 * HOUR_MS,
  '1 d': DAY_MS,
  '3 d': 3 * DAY_MS,
  '7 d': 7 * DAY_MS,
  '30 d': 30 * DAY_MS,
} as const;
export type TtlBucketName = keyof typeof TTL_BUCKETS_MS;
export const TTL_BUCKET_NAMES = Object.keys(TTL_BUCKETS_MS) as readonly TtlBucketName[];

const SPANS_MS: readonly number[] = Object.values(TTL_BUCKETS_MS);

/** Where a time lies among the spans: the first one that is longer. */
export function ttlBucketIndex(ms: number): number {
  const index = SPANS_MS.findIndex((span) => ms < span);
  return index < 0 ? SPANS_MS.length : index;
}

/** The shortest span within which this share of them expires; Infinity where it is longer than all. `counts`: by span. Null: there are none. */
export function ttlQuantileMs(counts: readonly number[], share: number): number | null {
  const all = counts.reduce((sum, count) => sum + count, 0);
  if (all === 0) return null;
  let passed = 0;
  const span = counts.findIndex((count) => (passed += count) >= share * all);
  return SPANS_MS[span] ?? Infinity;
}

/** Keys that were last used, and that expire, within the same spans. */
export interface IdleTtlHistogramCell {
  /** Null: not known. */
  readonly idle: number | null;
  /** Null: they never expire. */
  readonly expiry: number | null;
  readonly keys: number;
  readonly bytes: number;
}

export interface TtlForecast {
  readonly bytesNow: number;
  /** After that time, if nothing is changed. */
  readonly bytesAsIs: number;
  /** After that time, if keys without an expiry are given one. */
  readonly bytesThen: number;
  /** Keys that would go, and stay otherwise. */
  readonly keysGone: number;
  /** Those of them that were used within a span as long as the new expiry. Null where nobody knows when keys were used. */
  readonly keysInUse: number | null;
}

export interface TtlForecastInput {
  /** What keys without an expiry are given. */
  readonly expiryMs: number;
  readonly afterMs: number;
}

/** Both times must be among the spans. Nothing is written meanwhile: what applications write anew, or refresh, stays. */
export function forecastTtlEffect(
  cells: readonly IdleTtlHistogramCell[],
  { expiryMs, afterMs }: TtlForecastInput,
): TtlForecast {
  const [given, then] = [spanIndex(expiryMs), spanIndex(afterMs)];
  const sum = (of: readonly IdleTtlHistogramCell[], figure: 'keys' | 'bytes'): number =>
    of.reduce((total, cell) => total + cell[figure], 0);
  const left = cells.filter(({ expiry }) => expiry === null || expiry > then);
  const going = then >= given ? left.filter(({ expiry }) => expiry === null) : [];
  const bytesAsIs = sum(left, 'bytes');
  return {
    bytesNow: sum(cells, 'bytes'),
    bytesAsIs,
    bytesThen: bytesAsIs - sum(going, 'bytes'),
    keysGone: sum(going, 'keys'),
    keysInUse: going.some(({ idle }) => idle === null)
      ? null
      : sum(
          going.filter(({ idle }) => idle !== null && idle <= given),
          'keys',
        ),
  };
}

/** Bytes of keys that nobody has used for that long. Null where nobody knows. */
export function idleKeyBytes(cells: readonly IdleTtlHistogramCell[], forMs: number): number | null {
  const span = spanIndex(forMs);
  if (cells.some(({ idle }) => idle === null)) return null;
  return cells.reduce((sum, { idle, bytes }) => sum + (idle! > span ? bytes : 0), 0);
}

/**
 * How far a share of a family may be from the truth, in keys, where `seen` keys of it were looked at. Twice the standard error, with two
 * more keys on either side: none among ten is not none among a million.
 */
export function samplingMarginOfError(part: number, whole: number, seen: number): number {
  if (whole <= seen || whole === 0) return 0;
  const share = ((part / whole) * seen + 2) / (seen + 4);
  return Math.ceil(2 * Math.sqrt((share * (1 - share)) / (seen + 4)) * whole);
}

function spanIndex(ms: number): number {
  const index = SPANS_MS.indexOf(ms);
  if (index < 0) throw new RangeError(`${ms} ms is none of the spans`);
  return index;
}
