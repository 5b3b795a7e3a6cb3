// Takes the work of Marsad out of the counters of a Redis node. It goes by INFO commandstats alone, so the work of another Marsad process is
// taken out as well. Commands can be subtracted exactly. Hits cannot, because Redis does not say which command found its key: an interval in
// which Marsad looked up keys is left out of the hit rate.

import type { RedisCommandStats } from '../../../../shared/contract/redis/insight.ts';
import { RateMeter } from '../../connect/rate-meter.ts';
import {
  KEY_LENGTH_COMMANDS,
  SHARED_KEY_LOOKUP_COMMANDS,
  SHARED_NON_LOOKUP_COMMANDS,
  OWN_TRAFFIC_MARKER_COMMAND,
  VALUE_SAMPLE_COMMANDS,
} from '../wire/work-mark.ts';
import { numericInfoField, type RedisInfo } from '../reading/parse-info.ts';
import { DATA_CHANGE_MARKERS } from '../../connect/traffic/data-tally.ts';
import { parseCommandStats, callsIn } from './command-stats.ts';

/** Commands by what they tell of their sender. A subcommand belongs to its container unless it is named. */
const GROUPS = {
  /** Consoles, exporters and replicas send these all day. */
  monitoring: [
    ...[
      'info',
      'cluster',
      'client',
      'config',
      'slowlog',
      'latency',
      'acl',
      'command',
      'role',
      'replconf',
      'psync',
      'sync',
    ],
    ...['readonly', 'asking', 'monitor', 'pubsub', 'memory|stats', 'memory|doctor'],
    DATA_CHANGE_MARKERS.redis[0],
  ],
  mark: [OWN_TRAFFIC_MARKER_COMMAND],
  /** Only tools send these four groups. */
  size: ['memory'],
  inspection: ['object', 'dump'],
  restore: ['restore', 'restore-asking'],
  /** One call looks up many keys. */
  migrate: ['migrate'],
  sharedLookup: SHARED_KEY_LOOKUP_COMMANDS,
  sharedOther: SHARED_NON_LOOKUP_COMMANDS,
  /** The write probe of a failover sends SET with GET, which counts as a lookup, and one mark with each. */
  set: ['set'],
} as const;
type Group = keyof typeof GROUPS;
type Calls = Record<Group, number>;

const GROUP_NAMES = Object.keys(GROUPS) as Group[];
const GROUP_OF = new Map(
  GROUP_NAMES.flatMap((group) => GROUPS[group].map((name) => [name.toLowerCase(), group] as const)),
);
const callsBy = (count: (group: Group) => number): Calls =>
  Object.fromEntries(GROUP_NAMES.map((group) => [group, count(group)])) as Calls;
const NO_CALLS = callsBy(() => 0);

const groupOf = (name: string): Group | undefined => GROUP_OF.get(name) ?? GROUP_OF.get(name.split('|', 1)[0]!);

/** Who sends a command, by its name in commandstats, such as `client|list`. `both`: applications do, and Marsad does when it works on keys. */
export function classifyCommandSender(name: string): RedisCommandStats['sender'] {
  const group = groupOf(name);
  if (group === undefined || group === 'set') return 'applications';
  return group === 'sharedLookup' || group === 'sharedOther' ? 'both' : 'tools';
}

/** Up to this share of an interval's lookups, those of Marsad do not spoil it. */
const NEGLIGIBLE_SHARE = 0.01;
/** So many marks between two readings may be another monitor that asks for the number of keys. */
const STRAY_MARKS = 2;

interface Counters {
  readonly commands: number;
  readonly hits: number;
  readonly misses: number;
  /** Null without commandstats, as when the figures come from an exporter. */
  readonly calls: Calls | null;
}

/** Null where INFO does not tell them. */
function countersOf(info: RedisInfo): Counters | null {
  const commands = numericInfoField(info, 'total_commands_processed');
  const [hits, misses] = [numericInfoField(info, 'keyspace_hits'), numericInfoField(info, 'keyspace_misses')];
  if (commands === null || hits === null || misses === null) return null;
  let calls: Calls | null = null;
  for (const stat of parseCommandStats(info)) {
    const group = groupOf(stat.name);
    calls ??= { ...NO_CALLS };
    if (group !== undefined) calls[group] += stat.calls;
  }
  return { commands, hits, misses, calls };
}

interface Interval extends Counters {
  readonly calls: Calls;
}

/** Null where a counter went back: the server was restarted, or its statistics were reset. */
function intervalOf(from: Counters, to: Counters): Interval | null {
  const [before, after] = [from.calls, to.calls];
  const calls = before && after ? callsBy((group) => after[group] - before[group]) : NO_CALLS;
  const grown = { commands: to.commands - from.commands, hits: to.hits - from.hits, misses: to.misses - from.misses };
  return [...Object.values(grown), ...Object.values(calls)].some((count) => count < 0) ? null : { ...grown, calls };
}

const toolCalls = ({ mark, size, inspection, restore, migrate }: Calls): number =>
  mark + size + inspection + restore + migrate;
const probeWrites = ({ set, mark }: Calls): number => Math.min(set, Math.max(0, mark - STRAY_MARKS));

/** For an interval in which Marsad worked on keys. */
function isSpoilt({ hits, misses, calls }: Interval): boolean {
  const own = calls.inspection + calls.sharedLookup + probeWrites(calls);
  return calls.migrate > 0 || own > (hits + misses) * NEGLIGIBLE_SHARE;
}

export interface KeyspaceHitsAndMisses {
  readonly hits: number;
  readonly misses: number;
}

/** What applications looked up between two readings. Null where that is not known, because Marsad looked up keys meanwhile. */
export function hitsAndMissesBetween(before: RedisInfo, after: RedisInfo): KeyspaceHitsAndMisses | null {
  const [from, to] = [countersOf(before), countersOf(after)];
  const interval = from && to && intervalOf(from, to);
  if (interval === null || (toolCalls(interval.calls) > 0 && isSpoilt(interval))) return null;
  return { hits: interval.hits, misses: interval.misses };
}

/** Earlier releases and cluster clients send READONLY and CLUSTER to any server, and one outside a cluster answers with ERR. */
export function marsadCausedErrorCount(info: RedisInfo): number {
  const stats = ['readonly', 'cluster'].flatMap((name) => parseCommandStats(info, name));
  return stats.reduce((sum, { failed }) => sum + (failed ?? 0), 0);
}

/** Marsad asks for about so many keys with one SCAN or GETKEYSINSLOT, and moves at most so many with one MIGRATE. */
const KEYS_PER_CALL = 1000;
/** A restore asks whether a key exists in its plan, in its check and in its verification. */
const EXISTS_PER_RESTORE = 3;
const LENGTHS_PER_SCAN = 20;

/**
 * What applications looked up since the server started. Marsad asks about keys that it has just listed, so those lookups were hits.
 * `doubtful`: so many of the rest may be of a restore or a slot move, with an outcome that nobody counted.
 */
export function hitsAndMissesSinceStart(info: RedisInfo): KeyspaceHitsAndMisses & { readonly doubtful: number } {
  const { hits = 0, misses = 0, calls = null } = countersOf(info) ?? {};
  const { mark, size, inspection, restore, migrate } = calls ?? NO_CALLS;
  const callsOf = (name: string): number => callsIn(info, name);
  // Applications send TYPE and PTTL, too. Marsad sends no more of them than it has measured, listed, dumped or restored keys.
  const listed = size + (callsOf('scan') + callsOf('cluster|getkeysinslot')) * KEYS_PER_CALL;
  const types = Math.min(callsOf('type'), listed);
  const expiries = Math.min(callsOf('pttl') + callsOf('pexpiretime'), listed + restore + callsOf('dump'));
  const callsOfAll = (names: readonly string[]) => names.reduce((sum, name) => sum + callsOf(name.toLowerCase()), 0);
  const samples = Math.min(callsOfAll(VALUE_SAMPLE_COMMANDS), types);
  const lengths = Math.min(callsOfAll(KEY_LENGTH_COMMANDS), size, mark * LENGTHS_PER_SCAN);
  const left = Math.max(0, hits - inspection - types - expiries - lengths - samples);
  const doubtful = Math.min(callsOf('exists'), restore * EXISTS_PER_RESTORE) + Math.min(left, migrate * KEYS_PER_CALL);
  return { hits: left, misses, doubtful: Math.min(doubtful, left + misses) };
}

const WINDOW_MS = 60_000;
/** So many restored keys between two readings refill a cache, so its earlier misses no longer describe it. */
const REFILLING_KEYS = 500;

/** Remembers the last minute of one node. */
export class ApplicationTrafficMeter {
  #sums = { operations: 0, keyWork: 0, hits: 0, misses: 0, countedMs: 0, leftOutMs: 0 };
  #meter = new RateMeter<'operations' | 'hits' | 'misses' | 'countedMs' | 'leftOutMs'>(WINDOW_MS);
  #last: { readonly counters: Counters; readonly atMs: number; readonly life: string } | null = null;
  #hadToolCalls = false;
  #mayHaveWritten = false;
  #sinceRefill = new RateMeter<'hits' | 'misses' | 'countedMs'>(WINDOW_MS);
  #refilledMs = -Infinity;
  /** Calls a millisecond that applications made of the shared commands, when Marsad last did no work on keys. */
  #usualShared = 0;

  /** Commands on keys that Marsad sent since this meter began. */
  get keyWork(): number {
    return this.#sums.keyWork;
  }

  /** True if Marsad may have written keys between the last two readings. */
  get mayHaveWritten(): boolean {
    return this.#mayHaveWritten;
  }

  /** Takes a reading in, and returns the figures of the applications. `life` is another for each process of the server. */
  take(info: RedisInfo, atMs: number, life: string) {
    const [last, counters] = [this.#last, countersOf(info)];
    if (last?.life !== life || last.atMs !== atMs) {
      const interval = counters && last?.life === life && last.atMs < atMs ? intervalOf(last.counters, counters) : null;
      if (interval === null) this.#meter = new RateMeter(WINDOW_MS);
      else this.#add(interval, atMs - last!.atMs);
      this.#last = counters && { counters, atMs, life: last?.life === life ? last.life : life };
      this.#meter.take(atMs, '', this.#sums);
      if (interval !== null && interval.calls.restore >= REFILLING_KEYS) this.#refilledMs = atMs;
      this.#sinceRefill.take(atMs, String(this.#refilledMs), this.#sums);
    }
    const meter = this.#meter;
    const isCounted = meter.perSecond('leftOutMs') === 0;
    const isRefilled = atMs - this.#refilledMs < WINDOW_MS;
    const lookups = isRefilled ? this.#sinceRefill : meter;
    const [hits, misses] = [lookups.change('hits') ?? 0, lookups.change('misses') ?? 0];
    // The few lookups just after a refill must not pass for those of a whole minute.
    const countedMs = isRefilled ? WINDOW_MS : meter.change('countedMs');
    return {
      opsPerSecond: meter.perSecond('operations'),
      hitsPerSecond: isCounted ? meter.perSecond('hits') : null,
      missesPerSecond: isCounted ? meter.perSecond('misses') : null,
      hitRatio: hits + misses === 0 ? null : hits / (hits + misses),
      lookupsPerSecond: countedMs ? ((hits + misses) * 1000) / countedMs : null,
      leftOutMs: counters && meter.change('leftOutMs'),
    };
  }

  #add(interval: Interval, tookMs: number): void {
    const { calls } = interval;
    // The last commands of a batch may come after the reading that saw its mark.
    const isWorking = toolCalls(calls) > 0 || this.#hadToolCalls;
    this.#hadToolCalls = toolCalls(calls) > 0;
    const shared = calls.sharedLookup + calls.sharedOther;
    if (!isWorking) this.#usualShared = shared / tookMs;
    const ownShared = isWorking ? Math.max(0, Math.round(shared - this.#usualShared * tookMs)) : 0;
    const keyWork = toolCalls(calls) + probeWrites(calls) + ownShared;
    this.#mayHaveWritten = calls.restore + calls.migrate + Math.min(ownShared, calls.sharedOther) > 0;
    const isLeftOut = isWorking && isSpoilt(interval);
    const sums = this.#sums;
    this.#sums = {
      operations: sums.operations + Math.max(0, interval.commands - calls.monitoring - keyWork),
      keyWork: sums.keyWork + keyWork,
      hits: sums.hits + (isLeftOut ? 0 : interval.hits),
      misses: sums.misses + (isLeftOut ? 0 : interval.misses),
      countedMs: sums.countedMs + (isLeftOut ? 0 : tookMs),
      leftOutMs: sums.leftOutMs + (isLeftOut ? tookMs : 0),
    };
  }
}
