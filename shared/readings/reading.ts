// What a reading is: one row that says all the house has to know of a figure of the servers. Its column, its charts, its rounding, the problem
// it can become and its name in runbook files are made from that row.

import type { Problem } from '../model/health.ts';
import type { DisplayFormat, TranslationKeyOf } from '../text.ts';
import type { ProblemKind } from '../texts/texts.ts';
import type words from '../views/en.json';

export const LIVE_CHART_IDS = ['redis-lag', 'mongo-lag', 'cache-cluster', 'cache-nodes', 'mongo-ops'] as const;
export type LiveChartId = (typeof LIVE_CHART_IDS)[number];

/** `Server`: whose figure it is, as far as its limit depends on that. `Figures`: what it is made of, where it is not read itself. */
export interface ServerMetricDefinition<Server = never, Figures = never> {
  /** How it is written. Says as well how precisely it is told to the page. */
  readonly as: Extract<DisplayFormat, 'ms' | 'bytes' | 'percent' | 'number' | 'rate' | 'ratio'>;
  /** The heading of its column, from `shared/views/en.json`. Absent: no table shows it. */
  readonly title?: TranslationKeyOf<typeof words>;
  /** Only changes of this size are told to the page. */
  readonly grain?: number;
  readonly charts?: readonly LiveChartId[];
  /** A share of other figures: it does not travel. */
  readonly of?: (figures: Figures) => number | null;
  readonly limit?: ReadingThreshold<Server>;
  readonly check?: ReadingRunbookCheck<Server>;
}

/** A figure past its limit is a problem. Its texts know {server}, {value}, {limit} and {goal}. */
export interface ReadingThreshold<Server> {
  readonly above?: number;
  readonly below?: number;
  /** Where it is well again; where not given, at the limit. Without it a figure near its limit would blink. */
  readonly goal?: number;
  readonly problem: ProblemKind;
  /** False where the figure says nothing: another role, too little traffic. */
  readonly counts?: (server: Server) => boolean;
  /** What this server is allowed beyond the limit. */
  readonly extra?: (server: Server) => number;
  /** A duration is told in such steps, so that the sentence does not change at every tick. */
  readonly step?: number;
  /** How bad it is; where not given, `attention`. */
  readonly health?: Problem['health'];
  /** Where one kind has several causes or is not always equally bad. */
  readonly judge?: (server: Server, value: number) => ThresholdVerdict;
}

export interface ThresholdVerdict {
  readonly cause?: string;
  readonly health?: Problem['health'];
  /** Past a second limit. */
  readonly grave?: boolean;
  /** In the place of those of the limit. */
  readonly problem?: ProblemKind;
  readonly step?: number;
}

/** What a runbook file can ask for: the highest figure of all servers, or that of one. */
export interface ReadingRunbookCheck<Server> {
  /** What it is called in words stands under this name in `main/runbooks/readings/en.json`. */
  readonly name: string;
  /** Those it is asked of; all of them where not given. Whoever of them does not tell may be the worst: then nothing is known. */
  readonly among?: (server: Server) => boolean;
}

/** How far a replica may be behind, in Redis and in MongoDB. */
export const LAG_ALERT_MS = 1000;
/** One that came so close has caught up. */
export const LAG_CAUGHT_UP_MS = 500;
/** A short peak is no reason to call anybody. From here on an archive waits, and a backup prefers another member. */
export const LAG_SEVERE_MS = 10_000;
/**
 * With more than this still to copy, a failover would hold the clients too long: a plain one of Redis gives up after 5 s.
 * A run that adds or restarts a member waits until it is this close, so that it could take over.
 */
export const MAX_FAILOVER_LAG_MS = 10_000;
export const MAX_FAILOVER_LAG_BYTES = 32_000_000;

/** How much longer than it may; a member can be configured to follow late. Null: no lag is known. */
export function lagBeyondDelayMs({ lagMs, delaySeconds = 0 }: Follower): number | null {
  return lagMs === null ? null : Math.max(0, lagMs - delaySeconds * 1000);
}

/** What is not known is not behind. */
export function isBehind(follower: Follower): boolean {
  return (lagBeyondDelayMs(follower) ?? 0) > LAG_ALERT_MS;
}

interface Follower {
  readonly lagMs: number | null;
  readonly delaySeconds?: number;
}

const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;
const DAY_MS = 86_400_000;

/** Time enough to order another one; in the last week, to put it in place. Of those that are renewed by themselves only the late ones have a figure. */
export function certificateExpiryThreshold<Kind extends ProblemKind>(problem: Kind, expired: ProblemKind) {
  const judge = (_: unknown, leftMs: number): ThresholdVerdict => {
    if (leftMs <= 0) return { health: 'critical', problem: expired };
    if (leftMs >= 7 * DAY_MS) return { health: 'attention' };
    return { health: 'critical', grave: true, step: [DAY_MS, HOUR_MS].find((step) => step <= leftMs) ?? MINUTE_MS };
  };
  return { below: 30 * DAY_MS, problem, step: DAY_MS, judge } as const;
}

export interface ResolvedThreshold {
  readonly limit: number;
  readonly goal: number;
}

export function thresholdForServer<Server>(
  { above, below, goal, extra }: ReadingThreshold<Server>,
  server: Server,
): ResolvedThreshold {
  const more = extra?.(server) ?? 0;
  const limit = (above ?? below ?? 0) + more;
  return { limit, goal: goal === undefined ? limit : goal + more };
}

/** `was`: it was a problem a moment ago. What is not known is past no limit. */
export function breachesThreshold<Server>(
  limit: ReadingThreshold<Server>,
  value: number | null,
  server: Server,
  was = false,
): boolean {
  if (value === null || limit.counts?.(server) === false) return false;
  const line = thresholdForServer(limit, server);
  const end = was ? line.goal : line.limit;
  return limit.below === undefined ? value > end : value < end;
}

/** Null where one of the two is not known, or the whole is nothing. */
export function ratioOrNull(part: number | null, whole: number | null): number | null {
  return part === null || whole === null || whole === 0 ? null : part / whole;
}

/** The one that has at least three times as much as any other, and `margin` more. */
export function farAboveOthers<Item>(
  items: readonly Item[],
  valueOf: (item: Item) => number,
  margin: number,
): { readonly top: Item; readonly value: number; readonly next: number } | null {
  const [first, second] = items.map((top) => ({ top, value: valueOf(top) })).sort((a, b) => b.value - a.value);
  return first && second && first.value >= Math.max(3 * second.value, second.value + margin)
    ? { ...first, next: second.value }
    : null;
}
