// Scans the keys of one database, all shards at once and replicas first, and keeps what the newest scan found. One scan goes on at a time,
// whoever asked for it.

import { formatAddress } from '../../../shared/address.ts';
import type { Clock } from '../../../shared/clock.ts';
import {
  KEY_SCAN_TABLES,
  type RedisDatabaseScope,
  type KeyScan,
  type KeyScanState,
  type ScannedShard,
} from '../../../shared/contract/redis/insight.ts';
import type { AppError } from '../../../shared/errors.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import type { RedisNode, Shard } from '../../../shared/model/redis.ts';
import { readableShards } from './browse/key-nodes.ts';
import { requireRedisWithState, type Session } from '../../fleet/session.ts';
import { appError, errorWording } from '../../kit/app-error.ts';
import { createLiveState, type Live } from '../../kit/live.ts';
import { KeyTally } from '../../servers/redis/keys/key-tally.ts';
import { hasPerSlotHashTables, scanNodeKeys, type NodeKeyScanOptions } from '../../servers/redis/keys/scan-node.ts';
import { SlotSizes } from '../../servers/redis/keys/slot-sizes.ts';
import { estimateFromKeySamples, largestKeyFamilies } from '../../servers/redis/keys/summarise.ts';
import type { RedisAccess } from '../../servers/redis/redis-access.ts';
import { nodesInReadOrder } from './browse/key-nodes.ts';
import { readDatabaseKeyCounts } from './databases.ts';
import {
  refreshKeyDetails,
  hottestKeys,
  largestKeys,
  type RefreshedKeyDetails,
  type ScannedKeyOnNode,
} from './largest-keys.ts';
import { cacheScannedSlots } from '../../fleet/scanned-slots.ts';

export interface KeyScanner {
  readonly live: Live<KeyScanState>;
  /** Resolves when the scan has begun. */
  start(share: number): Promise<void>;
  /** Resolves when it has ended. */
  stop(): Promise<void>;
}

const LISTED_FAMILIES = 200;
const LISTED_KEYS = 50;
const TELL_MS = 250;
/** Asking about the largest keys takes at most so long after a scan, and less where somebody stopped it. */
const ASK_AGAIN_MS = 15_000;
const ASK_STOPPED_MS = 2_000;

const NO_SCAN: Omit<KeyScan, keyof RedisDatabaseScope> = {
  status: 'none',
  startedMs: null,
  endedMs: null,
  seen: 0,
  total: null,
  share: null,
  bytes: null,
  withoutExpiry: null,
  perSecond: null,
  use: 'dated',
  moreFamilies: 0,
  error: null,
};

/** One shard under way: it begins anew on another node when the one it asks fails. */
interface ShardScan {
  readonly shard: Shard;
  node: RedisNode;
  /** Each part of the node that is sampled by itself has its own. */
  tallies: readonly KeyTally[];
  status: ScannedShard['status'];
  error: AppError | null;
}

/** `mapError`: of whatever was thrown, for those who watch. */
export function createKeyScanner(
  session: Session,
  database: number,
  clock: Clock,
  mapError: (thrown: unknown) => AppError,
): KeyScanner {
  const state = createLiveState<KeyScanState>(
    { scan: { ...NO_SCAN, database, databases: [] }, families: {}, largest: {}, hottest: {}, shards: {} },
    KEY_SCAN_TABLES,
  );
  let running: { readonly stop: AbortController; readonly ended: Promise<void> } | undefined;

  async function start(share: number): Promise<void> {
    if (running !== undefined) return;
    const stop = new AbortController();
    const ended = Promise.withResolvers<void>();
    running = { stop, ended: ended.promise };
    const startedMs = clock.now();
    state.update(() => ({
      scan: { ...NO_SCAN, database, databases: [], status: 'running', startedMs },
      families: {},
      largest: {},
      hottest: {},
      shards: {},
    }));
    const fail = (error: unknown): void =>
      state.update((now) => ({
        ...now,
        scan: { ...now.scan, status: 'failed', endedMs: clock.now(), error: mapError(error).toData() },
      }));
    const finish = (): void => {
      running = undefined;
      ended.resolve();
    };
    try {
      const { redis, shards, isCluster } = await shardsToScan(session);
      const signal = AbortSignal.any([stop.signal, session.ended]);
      const isUnsized = (await redis.withheld(['MEMORY USAGE'])).length > 0;
      const sizes = isCluster && !isUnsized ? new SlotSizes() : null;
      const work = { redis: redis.inDatabase(database), clock, mapError, shards, isCluster, share, startedMs };
      // Not awaited before the scan: a node that is down must not hold up the others.
      const databases = readDatabaseKeyCounts(session, session.ended).then((found) =>
        state.update((now) => ({ ...now, scan: { ...now.scan, databases: found } })),
      );
      void scanShards({ ...work, signal, state, isUnsized, sizes, databases: databases.catch(discardAs('optional')) })
        .then(() => {
          const { scan } = state.get().state;
          if (sizes !== null && scan.endedMs !== null && scan.status !== 'failed')
            cacheScannedSlots(session, scan, { sizes, endedMs: scan.endedMs, share: scan.share });
        })
        .catch(fail)
        .finally(finish);
    } catch (error) {
      fail(error);
      finish();
      throw error;
    }
  }

  return {
    live: state,
    start,
    async stop() {
      running?.stop.abort();
      await running?.ended;
    },
  };
}

async function shardsToScan(session: Session) {
  const { redis, fleet } = await requireRedisWithState(session);
  if (fleet.redis === null) throw appError('unreachable', 'redis.no-redis-node-profile-could');
  return { redis, shards: readableShards(fleet), isCluster: fleet.redis.mode === 'cluster' };
}

interface Work {
  readonly redis: RedisAccess;
  readonly clock: Clock;
  readonly mapError: (thrown: unknown) => AppError;
  readonly shards: readonly Shard[];
  readonly isCluster: boolean;
  readonly share: number;
  readonly startedMs: number;
  readonly signal: AbortSignal;
  readonly state: Live<KeyScanState>;
  /** The servers withhold MEMORY USAGE. */
  readonly isUnsized: boolean;
  /** Null outside a cluster, and without the sizes of keys. */
  readonly sizes: SlotSizes | null;
  /** Resolves once the state lists the databases that hold keys. */
  readonly databases: Promise<void>;
}

async function scanShards(work: Work): Promise<void> {
  const { redis, signal, state } = work;
  const scans = work.shards.map((shard): ShardScan => {
    const [node = shard.primary] = nodesInReadOrder(shard);
    return { shard, node, tallies: [], status: 'scanning', error: null };
  });
  const tell = (status: KeyScan['status']): void => state.update(() => stateOf(scans, work, status));
  let toldMs = performance.now();
  const tellSometimes = (): void => {
    if (performance.now() - toldMs < TELL_MS) return;
    tell('running');
    toldMs = performance.now();
  };
  tell('running');
  await Promise.all([work.databases, ...scans.map((scan) => scanShard(scan, work, tellSometimes))]);
  const end = signal.aborted ? 'stopped' : scans.every(({ status }) => status === 'failed') ? 'failed' : 'done';
  if (end === 'failed') return tell(end);
  tell('running');
  const limit = AbortSignal.timeout(end === 'done' ? ASK_AGAIN_MS : ASK_STOPPED_MS);
  const [hottest, largest] = await Promise.all([
    refreshKeyDetails(foundKeys(scans, USED[useKnown(work.shards)]), redis, { signal: limit, sizes: false }),
    refreshKeyDetails(foundKeys(scans, 'largest'), redis, { signal: limit, sizes: end === 'done' }),
  ]);
  state.update(() => stateOf(scans, work, end, new Map([...hottest, ...largest])));
}

/** One policy is enough for all: two ways to tell what is used cannot stand in one list. */
function useKnown(shards: readonly Shard[]): KeyScan['use'] {
  return shards.some(({ primary }) => primary.maxMemoryPolicy.includes('lfu')) ? 'counted' : 'dated';
}

/** Reads do not reach a replica, so only a primary can tell which keys are used. */
function tellsUse({ primary }: Shard, shards: readonly Shard[]): Pick<NodeKeyScanOptions, 'countedBy' | 'clockedBy'> {
  if (primary.presence !== 'live') return {};
  if (useKnown(shards) === 'dated') return { clockedBy: primary.id };
  return primary.maxMemoryPolicy.includes('lfu') ? { countedBy: primary.id } : {};
}

async function scanShard(scan: ShardScan, work: Work, onPage: () => void): Promise<void> {
  const { redis, clock, isCluster, share, signal, sizes } = work;
  for (const node of nodesInReadOrder(scan.shard)) {
    scan.node = node;
    scan.tallies = [];
    const { ranges } = scan.shard.primary;
    sizes?.forget(ranges);
    try {
      const isWhole = await scanNodeKeys({
        redis,
        clock,
        signal,
        nodeId: node.id,
        role: node.role,
        isBrief: true,
        isUnsized: work.isUnsized,
        ...tellsUse(scan.shard, work.shards),
        slots: hasPerSlotHashTables(node, isCluster) ? ranges : null,
        onTotals: (totals) => (scan.tallies = totals.map((total) => new KeyTally(total))),
        onGroup(stratum, { names, isOpen }, facts, every) {
          const tally = scan.tallies[stratum]!;
          for (const [index, each] of facts.entries()) {
            if (each === null) continue;
            tally.add(names, index, each, every);
            sizes?.add(names, index, each.bytes);
          }
          if (!isOpen) tally.endGroup();
        },
        async afterPage(ask) {
          for (const tally of scan.tallies) await tally.askPassedOver(ask);
        },
        goesOn() {
          onPage();
          return share >= 1 || seenOf(scan.tallies) < share * totalOf(scan.tallies);
        },
      });
      if (isWhole) for (const tally of scan.tallies) tally.complete();
      scan.status = 'done';
      scan.error = null;
      return;
    } catch (error) {
      if (signal.aborted) {
        scan.status = 'stopped';
        return;
      }
      scan.error = work.mapError(error);
    }
  }
  scan.status = 'failed';
}

function seenOf(tallies: readonly KeyTally[]): number {
  return tallies.reduce((sum, { groups }) => sum + groups.seen, 0);
}

function totalOf(tallies: readonly KeyTally[]): number {
  return tallies.reduce((sum, { total, groups }) => sum + Math.max(total, groups.seen), 0);
}

function stateOf(
  scans: readonly ShardScan[],
  work: Work,
  status: KeyScan['status'],
  asked?: RefreshedKeyDetails,
): KeyScanState {
  const readable = scans.filter((scan) => scan.status !== 'failed');
  const tallies = readable.flatMap((scan) => scan.tallies);
  const seen = seenOf(tallies);
  const total = readable.every((scan) => scan.tallies.length > 0) ? totalOf(tallies) : null;
  const { families, more } = largestKeyFamilies(tallies, LISTED_FAMILIES, work.isUnsized ? 'keys' : 'bytes');
  const unknownSize = work.isUnsized && { bytes: null };
  const nowMs = work.clock.now();
  const tookMs = nowMs - work.startedMs;
  const isWhole = readable.length === scans.length;
  const use = useKnown(work.shards);
  const { database, databases } = work.state.get().state.scan;
  return {
    scan: {
      database,
      databases,
      status,
      startedMs: work.startedMs,
      endedMs: status === 'running' ? null : nowMs,
      seen,
      total,
      share: total === null || !isWhole ? null : total === 0 ? 1 : seen / total,
      bytes: work.isUnsized ? null : estimateFromKeySamples(tallies, ({ all }) => all, 'bytes'),
      withoutExpiry: estimateFromKeySamples(tallies, ({ all }) => all, 'withoutExpiry'),
      perSecond: tookMs > 0 ? (seen / tookMs) * 1000 : null,
      use,
      moreFamilies: more,
      error: status === 'failed' ? (scans.find(({ error }) => error !== null)?.error?.toData() ?? null) : null,
    },
    families: Object.fromEntries(families.map((family) => [family.pattern, { ...family, ...unknownSize }])),
    largest: inOrder(largestKeys(foundKeys(scans, 'largest'), asked)),
    hottest: inOrder(hottestKeys(foundKeys(scans, USED[use]), asked).map((key) => ({ ...key, ...unknownSize }))),
    shards: Object.fromEntries(
      scans.map(({ shard, node, tallies: own, status: ofShard, error }) => [
        shard.primary.id,
        {
          server: formatAddress(node),
          role: node.role,
          status: ofShard,
          seen: seenOf(own),
          total: own.length === 0 ? null : totalOf(own),
          error: error && error.toData(),
          why: error && errorWording(error),
        },
      ]),
    ),
  };
}

function inOrder<Row>(rows: readonly Row[]): Readonly<Record<string, Row>> {
  return Object.fromEntries(rows.map((row, index) => [String(index), row]));
}

const USED = { counted: 'hottest', dated: 'latest' } as const;

/** The first of all shards together. */
function foundKeys(scans: readonly ShardScan[], which: 'largest' | 'hottest' | 'latest'): readonly ScannedKeyOnNode[] {
  const figures = {
    largest: ({ bytes }: ScannedKeyOnNode) => bytes,
    hottest: ({ frequency }: ScannedKeyOnNode) => frequency ?? 0,
    latest: ({ idleMs }: ScannedKeyOnNode) => -(idleMs ?? Infinity),
  };
  const figure = figures[which];
  return scans
    .filter((scan) => scan.status !== 'failed')
    .flatMap(({ node, tallies }) =>
      tallies
        .flatMap((tally) => tally[which])
        .map((found) => ({ ...found, nodeId: node.id, server: formatAddress(node) })),
    )
    .toSorted((a, b) => figure(b) - figure(a))
    .slice(0, LISTED_KEYS);
}
