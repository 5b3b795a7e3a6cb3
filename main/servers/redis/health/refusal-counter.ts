// Tells from a server's own counters whether it keeps refusing its clients, and with which error. Pure.
// Every error code counts unless it is known to be part of normal operation, so a code that a later version introduces is noticed too.

import type { RedisClientRejection } from '../../../../shared/model/redis.ts';
import { infoFieldsWithPrefix, numericInfoField, type RedisInfo } from '../reading/parse-info.ts';
import { parseCommandStats } from '../traffic/command-stats.ts';

/** Redirections. The server counts them as rejected calls, and clients follow them. */
const REDIRECTIONS = ['MOVED', 'ASK', 'REDIRECT', 'TRYAGAIN', 'CROSSSLOT'];
/** Answers to one mistaken request. LOADING and NOMASTERLINK are reported from the state of the server, which is exact. */
const ORDINARY: ReadonlySet<string> = new Set([
  ...REDIRECTIONS,
  ...['ERR', 'WRONGTYPE', 'NOSCRIPT', 'EXECABORT', 'BUSYKEY', 'BUSYGROUP', 'NOGROUP', 'NOPROTO', 'UNBLOCKED'],
  ...['INVALIDOBJ', 'IOERR', 'NOTBUSY', 'UNKILLABLE', 'LOADING', 'NOMASTERLINK', 'ERRORSTATS_DISABLED'],
]);
const ACCESS_DENIED = ['WRONGPASS', 'NOAUTH', 'NOPERM'];
/** These are refusals wherever they occur, also inside a script. */
const KNOWN: ReadonlySet<string> = new Set([
  ...ACCESS_DENIED,
  ...['NOREPLICAS', 'OOM', 'MISCONF', 'READONLY', 'CLUSTERDOWN', 'MASTERDOWN', 'BUSY', 'maxclients'],
]);
/** Only writes get these, so no rejected call of monitoring can be one of them. */
const OF_WRITES = ['NOREPLICAS', 'OOM', 'READONLY'];
/**
 * What Marsad, exporters and health checks poll, and what libraries send on connecting and can do without. Cluster clients cannot work without
 * the slot map, so that is not among them.
 */
const MONITORING =
  /^(?!cluster\|(slots|shards)$)(acl|client|cluster|command|config|dbsize|hello|info|latency|memory|module|ping|readonly|readwrite|role|slowlog|time)(\||$)/;

/** A refusal is reported once it was seen in this many readings, over this time. A failover or a mistyped password is shorter. */
const MIN_READINGS = 3;
const MIN_DURATION_MS = 1500;
/** A person may mistype a password a few times in a row. */
const MIN_ACCESS_DENIALS = 5;
/** It ends after three of its usual pauses without another refusal, within these limits. */
const QUIET_MS = { min: 2500, max: 30_000 } as const;
/** Counters that were not read for longer say nothing about the present. */
const MAX_READING_GAP_MS = 120_000;
const MAX_NAMED_COMMANDS = 5;

type Counts = ReadonlyMap<string, number>;

export interface ErrorCounterSample {
  /** `INFO errorstats` by code. `maxclients` stands for `rejected_connections`. */
  readonly errors: Counts;
  /** `rejected_calls` of `INFO commandstats` by command. */
  readonly rejected: Counts;
}

export function parseErrorStats(info: RedisInfo): Map<string, number> {
  const counts = countsIn(info, 'errorstat_', /^count=(\d+)/);
  const turnedAway = numericInfoField(info, 'rejected_connections') ?? 0;
  return turnedAway > 0 ? counts.set('maxclients', turnedAway) : counts;
}

export function parseRejectedCalls(commandStats: RedisInfo): Counts {
  return new Map(parseCommandStats(commandStats).flatMap(({ name, rejected }) => (rejected ? [[name, rejected]] : [])));
}

/** True for the codes that are certainly refusals, as `parseErrorStats` names them. */
export function isRefusalCode(code: string): boolean {
  return KNOWN.has(code);
}

/** How often the server has evicted a key, or answered with an error that may be a refusal. */
export function refusalsAndEvictionsIn(info: RedisInfo): number {
  const refusals = [...parseErrorStats(info)].filter(([code]) => !ORDINARY.has(code));
  return sum(refusals) + (numericInfoField(info, 'evicted_keys') ?? 0);
}

/** Clients follow or expect these, or another problem reports them. */
const HANDLED = ['MOVED', 'ASK', 'REDIRECT', 'BUSYGROUP', 'NOPROTO', 'LOADING', 'NOMASTERLINK'];

/** True for an error that fails one request on a server that works. */
export function isRequestError(code: string): boolean {
  return ORDINARY.has(code) && !HANDLED.includes(code);
}

/** True for a code that Redis itself is not known to use. */
export function isCustomError(code: string): boolean {
  return !ORDINARY.has(code) && !KNOWN.has(code);
}

export function isMonitoringCommand(name: string): boolean {
  return MONITORING.test(name);
}

/** Refusals with one code that follow each other closely. */
interface Episode {
  /** The latest readings in which the count had grown. */
  readonly seenMs: readonly number[];
  readonly startMs: number;
  readonly count: number;
  readonly refusal: RedisClientRejection;
}

export class ClientRefusalCounter {
  #sample: ErrorCounterSample | null = null;
  #readMs = -Infinity;
  readonly #episodes = new Map<string, Episode>();
  #deniedWork: number | null = null;

  /** How often clients got NOPERM for their own work, and not for a handshake or monitoring. It only grows. Null before the first sample. */
  get deniedWork(): number | null {
    return this.#deniedWork;
  }

  /** True if a count that matters has changed, so that `take` needs a new sample. A healthy server is never asked for one. */
  needsSample(errors: Counts): boolean {
    const before = this.#sample?.errors;
    const codes = [...errors.keys(), ...(before?.keys() ?? [])];
    return codes.some((code) => !ORDINARY.has(code) && errors.get(code) !== before?.get(code));
  }

  /** Takes one reading. `sample` is null where nothing has changed. `hasWritten`: the server took a write since the last reading. */
  take(atMs: number, sample: ErrorCounterSample | null, hasWritten: boolean): void {
    const isContinued = atMs >= this.#readMs && atMs - this.#readMs <= MAX_READING_GAP_MS;
    this.#readMs = atMs;
    if (!isContinued) this.#episodes.clear();
    if (sample !== null) {
      const found = refusalsBetween(this.#sample, sample, hasWritten);
      this.#deniedWork = (this.#deniedWork ?? 0) + (found.find(([{ code }]) => code === 'NOPERM')?.[1] ?? 0);
      if (isContinued) for (const [refusal, count] of found) this.#add(refusal, count, atMs);
    }
    this.#sample = sample ?? this.#sample;
    for (const [code, episode] of this.#episodes) {
      // Otherwise the few readings that happen to fall between two writes would add up to a refusal.
      const isDisproved = hasWritten && episode.refusal.evidence === 'script';
      if (isDisproved || atMs - episode.seenMs.at(-1)! > quietAfterMs(episode)) this.#episodes.delete(code);
    }
  }

  refusals(): RedisClientRejection[] {
    return [...this.#episodes.values()].filter(isSustained).map(({ refusal }) => refusal);
  }

  /** True if the last reading found refusals that may or may not go on. */
  get isUndecided(): boolean {
    return [...this.#episodes.values()].some((one) => !isSustained(one) && one.seenMs.at(-1) === this.#readMs);
  }

  #add(refusal: RedisClientRejection, count: number, atMs: number): void {
    const before = this.#episodes.get(refusal.code);
    const commands = [...new Set([...(before?.refusal.commands ?? []), ...(refusal.commands ?? [])])];
    this.#episodes.set(refusal.code, {
      seenMs: [...(before?.seenMs.slice(-MIN_READINGS) ?? []), atMs],
      startMs: before?.startMs ?? atMs,
      count: (before?.count ?? 0) + count,
      refusal: { ...refusal, commands: commands.slice(0, MAX_NAMED_COMMANDS) },
    });
  }
}

function isSustained({ seenMs, startMs, count, refusal }: Episode): boolean {
  if (ACCESS_DENIED.includes(refusal.code) && count < MIN_ACCESS_DENIALS) return false;
  return seenMs.length >= MIN_READINGS && seenMs.at(-1)! - startMs >= MIN_DURATION_MS;
}

function quietAfterMs(episode: Episode): number {
  if (!isSustained(episode)) return QUIET_MS.max;
  const { seenMs } = episode;
  const usualPauseMs = (seenMs.at(-1)! - seenMs[0]!) / (seenMs.length - 1);
  return Math.min(QUIET_MS.max, Math.max(QUIET_MS.min, 3 * usualPauseMs));
}

/** The certain refusals of clients' own work between two samples, by code. The harm check counts by the same rule as the board. */
export function clientRefusalsBetween(
  before: ErrorCounterSample,
  after: ErrorCounterSample,
): [code: string, count: number][] {
  return refusalsBetween(before, after, true).flatMap(([{ code }, count]) => (KNOWN.has(code) ? [[code, count]] : []));
}

function refusalsBetween(
  before: ErrorCounterSample | null,
  after: ErrorCounterSample,
  hasWritten: boolean,
): [RedisClientRejection, number][] {
  const errors = growth(before?.errors, after.errors);
  const rejected = growth(before?.rejected, after.rejected);
  const ofMonitoring = sum(rejected.filter(([name]) => isMonitoringCommand(name)));
  const ofClients = rejected.filter(([name]) => !isMonitoringCommand(name));
  const commands = ofClients.map(([name]) => name.replace('|', ' ').toUpperCase());
  // A wrong number of arguments is a rejected call too, and answers ERR.
  const explained = sum(errors.filter(([code]) => code === 'ERR' || REDIRECTIONS.includes(code) || KNOWN.has(code)));
  return errors.flatMap(([code, count]): [RedisClientRejection, number][] => {
    // A refused login or connection is no rejected call.
    if (code === 'WRONGPASS' || code === 'maxclients') return [[{ code, evidence: 'counters' }, count]];
    const ofWork = OF_WRITES.includes(code) ? count : count - ofMonitoring;
    if (ORDINARY.has(code) || ofWork <= 0) return [];
    if (KNOWN.has(code) || sum(rejected) > explained + ofMonitoring)
      return [[{ code, evidence: 'counters', commands }, ofWork]];
    // Scripts and modules answer with codes of their own, such as a rate limiter's. That is harmless while writes succeed.
    return hasWritten ? [] : [[{ code, evidence: 'script' }, count]];
  });
}

/** A count that fell was reset, by a restart or by CONFIG RESETSTAT, and has grown from zero since. */
function growth(before: Counts | undefined, after: Counts): [name: string, count: number][] {
  return [...after].flatMap(([name, count]): [string, number][] => {
    const earlier = before?.get(name) ?? 0;
    return count === earlier ? [] : [[name, count > earlier ? count - earlier : count]];
  });
}

function sum(counts: readonly (readonly [string, number])[]): number {
  return counts.reduce((total, [, count]) => total + count, 0);
}

function countsIn(info: RedisInfo, prefix: string, pattern: RegExp): Map<string, number> {
  const counts = new Map<string, number>();
  for (const [field, value] of infoFieldsWithPrefix(info, prefix)) {
    const count = Number(pattern.exec(value)?.[1] ?? 0);
    if (count > 0) counts.set(field.slice(prefix.length), count);
  }
  return counts;
}
