// Finds the events that a mark stands for. A mark has only a kind and two times, and it may join several events to save room. An event has
// only the writes that the log ties together: one burst, with what the same commands or transactions wrote. Pure.

import { limits } from '../../../../shared/limits.ts';
import type { TimePeriod } from '../../../../shared/model/redis-coverage.ts';
import type { WriteShape } from '../../../../shared/model/revert.ts';
import { EVENT_MERGE_WINDOW_MS } from '../../../../shared/timeline/activity.ts';
import { DROP_DATABASE_MS, SAME_FLUSH_MS, type DataLossEventKey } from '../../../../shared/timeline/marks.ts';
import { isWithin, OTHER_WRITES, type Cell, type Series } from './tally.ts';
import {
  burstOf,
  burstsOf,
  cellsIn,
  countOf,
  hullOf,
  PAUSE_MS,
  revisitsOf,
  STALL_MS,
  widened,
  type Burst,
} from './traffic.ts';

/** The counted log around some marks. */
export interface CountedLog {
  readonly series: readonly Series[];
  readonly sessions: ReadonlyMap<string, readonly number[]> | null;
  /** The periods that were read. */
  readonly covered: readonly TimePeriod[];
  /** The period that was to be read. The log may begin or end within it. */
  readonly wanted: TimePeriod;
  /** When collections were created. */
  readonly createdMs?: ReadonlyMap<string, number>;
  /** The values that the body of an update writes, by field. */
  valuesOf?(body: Buffer): ReadonlyMap<string, string>;
  /** Whether writes of this shape can make a mark of the kind `updates`. */
  overwrites(shape: WriteShape): boolean;
  subjectText(subject: Buffer): string;
  /** Redis: sets `expired` in the cells. */
  countExpiries?(signal: AbortSignal): Promise<void>;
}

export interface LoggedEvent extends TimePeriod {
  /** The first is the one that the event is named after. */
  readonly bursts: readonly Burst[];
}

export type Mark = DataLossEventKey & { readonly shards?: number | undefined };

const OPERATIONS_OF_MARK: Readonly<Record<string, readonly string[]>> = {
  flushall: ['FLUSHALL'],
  flushdb: ['FLUSHDB'],
  rename: ['replace'],
  drop: ['drop', 'dropDatabase'],
  'drop-database': ['drop', 'dropDatabase'],
};

const eventOf = (bursts: readonly Burst[]): LoggedEvent => ({ ...hullOf(bursts), bursts });
const sizeOf = ({ bursts }: LoggedEvent): number => bursts.reduce((sum, { count }) => sum + count, 0);

/** The largest comes first. It is empty if the log has nothing of that kind at that time. */
export function eventsOfMark(log: CountedLog, mark: Mark): readonly LoggedEvent[] {
  const period = { fromMs: mark.atMs, toMs: mark.toMs };
  const series = log.series.filter(({ isAsked, shape }) => isAsked && shape !== OTHER_WRITES);
  const operations = OPERATIONS_OF_MARK[mark.kind];
  const events = operations
    ? commandEvents(
        log,
        series
          .filter(({ shape }) => shape.kind === 'drop' && operations.includes(shape.operation))
          .flatMap((each) => cellsIn(each, period)),
        mark,
      )
    : bulkEvents({ ...log, series }, mark, period);
  return events.toSorted((a, b) => sizeOf(b) - sizeOf(a));
}

const databaseOf = ({ series }: Cell): string => series.shape.container.split('.')[0]!;

/** Drops, renames and flushes that follow each other closely are one event, and its line names them all. */
function commandEvents(
  { createdMs }: CountedLog,
  all: readonly Cell[],
  { kind, shards = 1 }: Mark,
): readonly LoggedEvent[] {
  const ends = all.filter(({ series }) => series.shape.operation === 'dropDatabase');
  const endOf = (cell: Cell): Cell | undefined =>
    ends.find(
      (end) =>
        databaseOf(end) === databaseOf(cell) && end.toMs >= cell.toMs && end.toMs - cell.toMs <= DROP_DATABASE_MS,
    );
  const isOfMark = (cell: Cell): boolean => (endOf(cell) !== undefined) === (kind === 'drop-database');
  const chains: Cell[][] = [];
  for (const cell of all.filter(isOfMark).sort((a, b) => a.fromMs - b.fromMs)) {
    const chain = chains.at(-1) ?? [];
    const pauseMs = cell.fromMs - (chain.at(-1)?.toMs ?? -Infinity);
    const isUnfinished = kind.startsWith('flush')
      ? countOf(chain) < shards && pauseMs <= SAME_FLUSH_MS
      : chain.some((each) => endOf(each) !== undefined && endOf(each) === endOf(cell));
    if (pauseMs <= EVENT_MERGE_WINDOW_MS || isUnfinished) chain.push(cell);
    else chains.push([cell]);
  }
  // A job drops its own temporary collection, which may happen in the same second as a mistake.
  const isTemporary = ({ series, fromMs }: Cell): boolean =>
    kind === 'drop' && (createdMs?.get(series.shape.container) ?? Infinity) <= fromMs;
  return chains
    .flatMap((chain) => [...Map.groupBy(chain, isTemporary).values()])
    .map((chain) => eventOf([...Map.groupBy(chain, ({ series }) => series).values()].map(burstOf)));
}

/** The smallest burst of this shape that the timeline marks. */
export function leastOf({ kind, origin }: WriteShape): number {
  if (kind === 'delete') return limits.burstDeletes;
  return origin === 'session' ? limits.bulkSingleWrites : limits.bulkWrites;
}

function bulkEvents(log: CountedLog, mark: Mark, period: TimePeriod): readonly LoggedEvent[] {
  const isOfMark = ({ shape, id }: Series): boolean =>
    (mark.group ?? id) === id &&
    (mark.kind === 'deletes' ? shape.kind === 'delete' && shape.origin !== 'expiry' : log.overwrites(shape));
  const inMark = log.series.filter((each) => isOfMark(each) && cellsIn(each, period).length > 0);
  const found = inMark.flatMap((each) => burstsOf(each, log.covered, period)).filter((each) => isWithin(each, period));
  // Traffic that has just begun makes a mark too, and is no burst in hindsight.
  const bursts = found.length > 0 ? found : inMark.map((each) => burstOf(cellsIn(each, period)));
  const events: LoggedEvent[] = [];
  for (const burst of bursts.toSorted((a, b) => b.count - a.count)) {
    const near = events.filter((event) => isWithin(burst, widened(event, EVENT_MERGE_WINDOW_MS)));
    const isTaken = near.some(({ bursts: own }) =>
      own.some((each) => each.series === burst.series && isWithin(burst, each)),
    );
    // A mark of deletes counts all collections together, so its largest burst may be small.
    const least = events.length === 0 ? 0 : leastOf(burst.series.shape) / (near.length > 0 ? 1 : 10);
    if (isTaken || burst.count < least) continue;
    const whole = overStalls(log, burst, period);
    events.push(eventOf([whole, ...companionsOf(log, whole)]));
  }
  return events;
}

/** Tells the writes that set the same values as this `updateMany`. */
export function hasValuesOf(log: CountedLog, { series: { shape }, cells }: Burst): (cell: Cell) => boolean {
  const constants = shape.origin === 'command' && shape.operation === '' ? [...constantsOf(log, cells)] : [];
  return (cell) =>
    constants.length > 0 && constants.every(([field, value]) => constantsOf(log, [cell]).get(field) === value);
}

/** A slow `updateMany` stalls, but for less time than it has run. Two quick ones with a pause between them stay two events. */
function overStalls(log: CountedLog, burst: Burst, mark: TimePeriod): Burst {
  const alike = cellsIn(burst.series, { fromMs: mark.fromMs - STALL_MS, toMs: Infinity }).filter(
    hasValuesOf(log, burst),
  );
  // The application may set these values all the time.
  if (!alike[0] || alike[0].toMs < Math.min(mark.fromMs, burst.fromMs) - EVENT_MERGE_WINDOW_MS) return burst;
  let whole: TimePeriod = burst;
  for (const cell of [...alike, ...alike.toReversed()])
    if (isWithin(cell, widened(whole, Math.max(EVENT_MERGE_WINDOW_MS, whole.toMs - whole.fromMs))))
      whole = hullOf([whole, cell]);
  return burstOf(cellsIn(burst.series, whole));
}

/** The other writes of the commands and transactions that made this burst. */
function companionsOf(log: CountedLog, burst: Burst): readonly Burst[] {
  const others = log.series.flatMap((series) => {
    const cells = series === burst.series ? [] : cellsIn(series, widened(burst, PAUSE_MS));
    return cells.length > 0 ? [burstOf(cells)] : [];
  });
  const ofUnits = others.flatMap(({ series }) => {
    const cells = cellsIn(series, burst);
    const together = cells.reduce((sum, { detail }) => sum + (detail.together?.get(burst.series) ?? 0), 0);
    return together > 0 && together === countOf(cells) ? [burstOf(cells)] : [];
  });
  // The server deletes the keys that a wrong EXPIRE reached when their time is up.
  const { ttlMs } = burst.cells[0]!.detail;
  const expired = log.series.flatMap((series) => {
    const { origin, container } = series.shape;
    if (ttlMs === undefined || origin !== 'expiry' || container !== burst.series.shape.container) return [];
    const cells = cellsIn(series, { fromMs: burst.fromMs + ttlMs, toMs: burst.toMs + ttlMs + EVENT_MERGE_WINDOW_MS });
    return cells.length > 0 ? [burstOf(cells)] : [];
  });
  return [
    ...new Map([...ofUnits, ...expired, ...variantsOf(log, burst, others)].map((each) => [each.series, each])).values(),
  ];
}

/** The values of some of the writes, by field. A command of Redis has one value without a name. */
function samplesOf({ valuesOf }: CountedLog, cells: readonly Cell[]): readonly ReadonlyMap<string, string>[] {
  return cells.flatMap(({ detail }) => [
    ...detail.bodies.map(valuesOf ?? (() => new Map())),
    ...[...(detail.values?.keys() ?? [])].map((value) => new Map([['', String(value)]])),
  ]);
}

/** The fields that have one value in all sampled writes. */
function constantsOf(log: CountedLog, cells: readonly Cell[]): ReadonlyMap<string, string> {
  const [first, ...rest] = samplesOf(log, cells);
  return new Map([...(first ?? [])].filter(([field, value]) => rest.every((each) => each.get(field) === value)));
}

/** If most of these writes set one value, this counts the writes of the cells that lack it. */
export function strangersOf(log: CountedLog, cells: readonly Cell[]): number {
  const counts = new Map<string, number>();
  for (const cell of cells)
    for (const pair of constantsOf(log, [cell])) counts.set(`${pair}`, (counts.get(`${pair}`) ?? 0) + cell.count);
  const [common, count = 0] = [...counts].sort(([, a], [, b]) => b - a)[0] ?? [];
  const lacksIt = (cell: Cell): boolean => {
    const pairs = samplesOf(log, [cell]).flatMap((sample) => [...sample].map(String));
    return pairs.length > 0 && !pairs.includes(common!);
  };
  return 2 * count >= countOf(cells) ? countOf(cells.filter(lacksIt)) : 0;
}

const isBelow = (field: string, parent: string): boolean => field === parent || field.startsWith(`${parent}.`);

/** A shape without fields has replaced whole documents. */
const covers = ({ fields: outer }: WriteShape, { fields: inner }: WriteShape): boolean =>
  outer.length === 0 || (inner.length > 0 && inner.every((field) => outer.some((each) => isBelow(field, each))));

/**
 * The oplog has only the fields that changed, so one `updateMany` logs other fields for a document that had some of its values already. A
 * shared field proves nothing. The writes must also have come while the command ran, reach other documents, and agree in their values.
 */
function variantsOf(log: CountedLog, burst: Burst, others: readonly Burst[]): readonly Burst[] {
  const { container, kind, origin } = burst.series.shape;
  if (log.valuesOf === undefined || kind !== 'update' || origin !== 'command') return [];
  const isApart = (a: Burst, b: Burst): boolean =>
    revisitsOf(a.cells, b.series, b.fromMs) + revisitsOf(b.cells, a.series, a.fromMs) === 0;
  const family = [burst];
  const belongs = (other: Burst): boolean => {
    const { shape } = other.series;
    const values = other.cells.flatMap(({ detail }) => detail.bodies).flatMap((body) => [...log.valuesOf!(body)]);
    // The values of a few writes are equal by chance, too.
    const constants = family.flatMap((each) =>
      each.cells.length > 1 || each === burst ? [...constantsOf(log, each.cells)] : [],
    );
    const shared = values.flatMap(([field, value]) =>
      constants.flatMap(([name, constant]) => (name === field ? [value === constant] : [])),
    );
    // Without a value in common, only writes in the midst of the command can be its own. A replacement does not say which fields it changed.
    const isPart = family.some(
      ({ series: { shape: whole } }) =>
        covers(whole, shape) && (shared.length > 0 || (whole.fields.length > 0 && isWithin(other, burst))),
    );
    const isWhole = shared.length > 0 && covers(shape, burst.series.shape);
    return (isPart || isWhole) && !shared.includes(false) && family.every((each) => isApart(each, other));
  };
  const candidates = others.filter(
    ({ series: { shape } }) => shape.container === container && shape.kind === kind && shape.origin === origin,
  );
  // The variant with the most fields shows what the command sets, so it is judged first.
  for (const other of candidates.sort((a, b) => b.series.shape.fields.length - a.series.shape.fields.length)) {
    // A command may begin or end with a long stretch of one variant.
    const whole = burstsOf(other.series, log.covered, burst).filter((each) => isWithin(each, other));
    const own = burstOf([...new Set([...other.cells, ...whole.flatMap(({ cells }) => cells)])]);
    if (belongs(own)) family.push(own);
  }
  return family.slice(1);
}
