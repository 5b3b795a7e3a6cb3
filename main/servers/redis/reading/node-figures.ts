// One node's figures row out of its INFO.

import { redisFigureColumnIndex, REDIS_FIGURES, type FiguresRow } from '../../../../shared/model/redis.ts';
import type { RedisFigure, RedisFigures } from '../../../../shared/readings/redis.ts';
import { RateMeter, CounterIncreaseWindow, type CounterValues } from '../../connect/rate-meter.ts';
import { marsadCausedErrorCount, ApplicationTrafficMeter } from '../traffic/own-traffic.ts';
import { totalKeyspaceCounts, numericInfoField, internString, type RedisInfo } from './parse-info.ts';
import { UNKNOWN_LAG, type ReplicationLag } from './replication-lag.ts';

const WINDOW_MS = 60_000;
/** Counters of which a single busy tick says little. */
const SLOW_COUNTERS = {
  rejectedPerSecond: (info: RedisInfo) => numericInfoField(info, 'rejected_connections'),
  refusedPerSecond: refusalsIn,
} as const satisfies Partial<Record<RedisFigure, (info: RedisInfo) => number | null>>;
type SlowRate = keyof typeof SLOW_COUNTERS;
const SLOW_RATES = Object.keys(SLOW_COUNTERS) as SlowRate[];

/** Over one tick, a single key would be past the limit whenever that tick was a little short. */
const EVICTIONS_WINDOW_MS = 10_000;
const COPIES_WINDOW_MS = 600_000;
/** Errors that a user without the rights gets, as INFO counts them. */
const REFUSALS = ['NOAUTH', 'NOPERM', 'WRONGPASS'];

const AT = Object.fromEntries(REDIS_FIGURES.map((name) => [name, redisFigureColumnIndex(name)])) as Record<
  RedisFigure,
  number
>;

/** The console finds this out by asking a node; its INFO does not tell it. */
export interface ProbeFigures extends Pick<RedisFigures, 'certificateMs' | 'answerMs'> {
  /** The server refuses Marsad something, and counts that among its errors. */
  readonly isRefused: boolean;
}

/** Remembers the last minute of one node's counters. */
export class NodeFiguresMeter {
  readonly #traffic = new ApplicationTrafficMeter();
  readonly #expiries = new RateMeter<'keys'>();
  readonly #stream = new RateMeter<'written' | 'ms'>();
  /** The same, without the intervals in which Marsad wrote. */
  readonly #usualStream = new RateMeter<'written' | 'ms'>(WINDOW_MS);
  #usual = { written: 0, ms: 0 };
  readonly #evictions = new RateMeter<'keys'>(EVICTIONS_WINDOW_MS);
  readonly #slow = new RateMeter<SlowRate>(WINDOW_MS);
  readonly #errors = new RateMeter<'errors' | 'commands'>(WINDOW_MS);
  readonly #copies = new CounterIncreaseWindow(COPIES_WINDOW_MS);
  readonly #newcomers = new CounterIncreaseWindow(COPIES_WINDOW_MS);
  /** The addresses of all replicas that it was seen to have. */
  readonly #replicas = new Set<string>();
  #keys: number | null = null;
  #replicaSeenMs = -Infinity;
  /** The value of `sync_full` when it last had no true replica. */
  #backups = 0;
  #taken: { readonly info: RedisInfo; readonly atMs: number; readonly row: FiguresRow } | undefined;

  /** As the node last told it. */
  get keys(): number | null {
    return this.#keys;
  }

  /** Takes a reading in, and returns the node's row. */
  row(info: RedisInfo, atMs: number, lag: ReplicationLag, asked?: ProbeFigures): FiguresRow {
    const row = this.#take(info, atMs).slice();
    row[AT.lagBytes] = lag.lagBytes;
    row[AT.lagMs] = lag.lagMs;
    row[AT.leastLagMs] = lag.leastLagMs;
    row[AT.certificateMs] = asked?.certificateMs ?? null;
    row[AT.answerMs] = asked?.answerMs ?? null;
    if (asked?.isRefused) row[AT.errorShare] = null;
    return row;
  }

  /** Takes a reading in, once, and returns what it tells. */
  #take(info: RedisInfo, atMs: number): FiguresRow {
    if (this.#taken?.info !== info || this.#taken.atMs !== atMs)
      this.#taken = { info, atMs, row: this.#measure(info, atMs) };
    return this.#taken.row;
  }

  #measure(info: RedisInfo, atMs: number): FiguresRow {
    const life = info.get('run_id') ?? '';
    const traffic = this.#traffic.take(info, atMs, life);
    this.#expiries.take(atMs, life, { keys: numericInfoField(info, 'expired_keys') });
    const slow = SLOW_RATES.map((rate) => [rate, SLOW_COUNTERS[rate](info)] as const);
    this.#slow.take(atMs, life, Object.fromEntries(slow) as CounterValues<SlowRate>);
    this.#evictions.take(atMs, life, { keys: numericInfoField(info, 'evicted_keys') });
    const { keys, keysWithTtl } = totalKeyspaceCounts(info);
    this.#keys = keys ?? this.#keys;
    const figures: Readonly<Record<RedisFigure, number | null>> = {
      ...traffic,
      expiredPerSecond: this.#expiries.perSecond('keys'),
      evictedPerSecond: this.#evictions.average('keys') ?? this.#evictions.perSecond('keys'),
      usedMemoryBytes: numericInfoField(info, 'used_memory'),
      maxMemoryBytes: numericInfoField(info, 'maxmemory'),
      keys,
      keysWithTtl,
      fragmentationRatio: numericInfoField(info, 'mem_fragmentation_ratio'),
      clients: numericInfoField(info, 'connected_clients'),
      backlogMs: this.#backlogMs(info, atMs),
      maxClients: numericInfoField(info, 'maxclients'),
      rejectedPerSecond: this.#slow.average('rejectedPerSecond'),
      refusedPerSecond: this.#slow.average('refusedPerSecond'),
      answerMs: null,
      errorShare: this.#errorShare(info, atMs, life),
      fullCopies: this.#fullCopies(info, atMs),
      failedSaves: failedSavesIn(info),
      certificateMs: null,
      ...UNKNOWN_LAG,
    };
    return REDIS_FIGURES.map((figure) => figures[figure]);
  }

  /**
   * A new replica needs its first copy, so that does not count. The server counts every backup as a copy, too, and lists it as a replica without
   * a port. Where no true one was seen, all were backups.
   */
  #fullCopies(info: RedisInfo, atMs: number): number | null {
    for (let index = 0; index < (numericInfoField(info, 'connected_slaves') ?? 0); index += 1) {
      const [, host, port = '0'] = /^ip=([^,]*),port=(\d+)/.exec(info.get(`slave${index}`) ?? '') ?? [];
      if (port === '0') continue;
      this.#replicaSeenMs = atMs;
      const address = `${host} ${port}`;
      if (!this.#replicas.has(address)) this.#replicas.add(internString(address));
    }
    const first = this.#newcomers.grown(atMs, this.#replicas.size) ?? 0;
    const [syncs, hasReplica] = [numericInfoField(info, 'sync_full'), atMs - this.#replicaSeenMs <= COPIES_WINDOW_MS];
    // A promoted replica has served backups before it had a replica of its own.
    if (syncs !== null && (!hasReplica || syncs < this.#backups)) this.#backups = syncs;
    const copies = this.#copies.grown(atMs, syncs === null ? null : syncs - this.#backups);
    return copies === null ? null : Math.max(0, copies - first);
  }

  /** Null before Redis 6.2, and while nobody asks anything. */
  #errorShare(info: RedisInfo, atMs: number, life: string): number | null {
    const [reported, done] = [
      numericInfoField(info, 'total_error_replies'),
      numericInfoField(info, 'total_commands_processed'),
    ];
    this.#errors.take(atMs, life, {
      errors: reported === null ? null : reported - marsadCausedErrorCount(info),
      commands: done === null ? null : done - this.#traffic.keyWork,
    });
    const [errors, commands] = [this.#errors.change('errors'), this.#errors.change('commands')];
    return errors === null || !commands ? null : Math.min(1, errors / commands);
  }

  /** Null without replicas, and while nothing is written: then any absence is short enough. A restore or a revert is no reason for a larger backlog. */
  #backlogMs(info: RedisInfo, atMs: number): number | null {
    const history = info.get('master_replid') ?? '';
    this.#stream.take(atMs, history, { written: numericInfoField(info, 'master_repl_offset'), ms: atMs });
    const [written, ms] = [this.#stream.lastChange('written'), this.#stream.lastChange('ms')];
    if (written !== null && ms !== null && !this.#traffic.mayHaveWritten)
      this.#usual = { written: this.#usual.written + written, ms: this.#usual.ms + ms };
    this.#usualStream.take(atMs, history, this.#usual);
    const bytesPerSecond = ((this.#usualStream.change('written') ?? 0) * 1000) / (this.#usualStream.change('ms') ?? 0);
    const backlogBytes = info.get('role') === 'master' ? numericInfoField(info, 'repl_backlog_size') : null;
    if (backlogBytes === null || !bytesPerSecond || !numericInfoField(info, 'connected_slaves')) return null;
    return (backlogBytes * 1000) / bytesPerSecond;
  }
}

/** The row of a node that did not answer: nothing is known but, perhaps, what its primary says about its lag. */
export function unreachableNodeFigures(lag: ReplicationLag): FiguresRow {
  return REDIS_FIGURES.map((figure) => (figure in lag ? lag[figure as keyof ReplicationLag] : null));
}

/** Null before Redis 6.2, and where INFO may not be read. A server that has refused nobody has no such lines. */
function refusalsIn(info: RedisInfo): number | null {
  if (!info.has('total_error_replies')) return null;
  return REFUSALS.reduce(
    (sum, error) => sum + Number(/^count=(\d+)/.exec(info.get(`errorstat_${error}`) ?? '')?.[1] ?? 0),
    0,
  );
}

function failedSavesIn(info: RedisInfo): number | null {
  const saves = ['rdb_last_bgsave_status', 'aof_last_write_status'].flatMap((field) => info.get(field) ?? []);
  return saves.length === 0 ? null : saves.filter((status) => status !== 'ok').length;
}
