// What the servers of a cache say of themselves, and a sample of their keys with size, expiry and last use. Only primaries are asked about
// keys: nobody else knows of reads.

import { lowHitRateOf } from '../../../shared/views/redis/cache-advice.ts';
import { readKeyUses, useOfKeyFamily } from '../../inventory/key-uses.ts';
import { readLookupOwner } from '../../inventory/lookups.ts';
import type { ServerContext } from '../../steps/step.ts';
import type { Clock } from '../../../shared/clock.ts';
import type { CacheReport, CacheServerStats, KeyFamilyUsage } from '../../../shared/contract/redis/cache-advice.ts';
import { ttlBucketIndex, type IdleTtlHistogramCell } from '../../../shared/readings/expiry-outlook.ts';
import { resolveRedisDatabase } from '../../../shared/model/profile.ts';
import { isDataBearingPrimary, type RedisNode } from '../../../shared/model/redis.ts';
import { requireRedisWithState, type Session } from '../../fleet/session.ts';
import { appError } from '../../kit/app-error.ts';
import { unreadServer } from '../../kit/evidence.ts';
import { topLevelKeyFamily, keyFamilyPattern } from '../../servers/redis/keys/key-family.ts';
import { KeyTally } from '../../servers/redis/keys/key-tally.ts';
import { hasPerSlotHashTables, scanNodeKeys } from '../../servers/redis/keys/scan-node.ts';
import { largestKeyFamilies } from '../../servers/redis/keys/summarise.ts';
import type { KeyUsageStats } from '../../servers/redis/keys/top-keys.ts';
import type { RedisAccess } from '../../servers/redis/redis-access.ts';
import { hitsAndMissesSinceStart } from '../../servers/redis/traffic/own-traffic.ts';
import {
  totalKeyspaceCounts,
  numericInfoField,
  parseInfo,
  type RedisInfo,
} from '../../servers/redis/reading/parse-info.ts';
import { formatAddress } from '../../../shared/address.ts';
import { AppError } from '../../../shared/errors.ts';
import type { UnreadServer } from '../../../shared/errors/evidence.ts';
import { databaseKeyCountsOfNodes } from '../redis-insight/databases.ts';
import { queryEachRedisNode, type NodeReply } from '../redis-insight/each-node.ts';
import { parseClientList } from '../../servers/redis/traffic/client-list.ts';
import { countsFor } from '../../../shared/backups/stores/own-sets.ts';

/** An operator waits for the answer, so it takes no longer than this. */
const LONGEST_MS = 4_000;
const MAX_KEYS = 100_000;
const MAX_OF_NODE = 7_000;
/** A brief sample is taken unasked, when a screen opens. */
const BRIEF_KEYS = 2_000;
const MIN_OF_NODE = 100;
const LISTED_FAMILIES = 100;
/** Where more lookups than this may be of a restore or a slot move, the counters say nothing of the application. */
const MAX_DOUBTFUL_SHARE = 0.05;

export async function readCacheReport(
  session: Session,
  context: ServerContext,
  { database: wanted, isBrief }: { readonly database?: number | undefined; readonly isBrief: boolean },
): Promise<CacheReport> {
  const { clock, signal } = context;
  const asked = await queryEachRedisNode(
    session,
    [
      ['INFO', 'all'],
      ['CLIENT', 'LIST', 'TYPE', 'REPLICA'],
    ],
    signal,
  );
  const reporting = asked.answered.filter(({ replies: [info] }) => parseInfo(String(info)).has('used_memory'));
  const silent = asked.answered
    .filter((each) => !reporting.includes(each))
    .map(({ server }) => unreadServer(server, appError('unsupported', 'redis.no-memory-figures', { server })));
  const infos = reporting.map(({ node, server, replies: [info] }) => serverOf(node, server, String(info)));
  const { redis, fleet } = await requireRedisWithState(session);
  const primaries = reporting.map(({ node }) => node).filter(isDataBearingPrimary);
  const endsMs = performance.now() + LONGEST_MS;
  const share = Math.ceil((isBrief ? BRIEF_KEYS : MAX_KEYS) / Math.max(1, primaries.length));
  const most = Math.min(MAX_OF_NODE, Math.max(MIN_OF_NODE, share));
  const isCluster = fleet.redis?.mode === 'cluster';
  const database = resolveRedisDatabase(session.profile, wanted);
  const samples = await Promise.all(
    primaries.map((node) =>
      sampleNode({ redis: redis.inDatabase(database), clock, signal, node, isCluster, most, endsMs }),
    ),
  );
  const parts = samples.flatMap((sample) => ('parts' in sample ? sample.parts : []));
  const unread = samples.flatMap((sample) => ('unread' in sample ? [sample.unread] : []));
  const tallies = parts.map(({ tally }) => tally);
  const { families, more } = largestKeyFamilies(tallies, LISTED_FAMILIES);
  const [largest] = tallies.flatMap((tally) => tally.largest).toSorted((a, b) => b.bytes - a.bytes);
  const cells = cellsOf(parts);
  const isCounting = primaries.some(({ maxMemoryPolicy }) => maxMemoryPolicy.includes('lfu'));
  const watchedMs = reporting
    .filter(({ node }) => node.role === 'primary')
    .map(({ replies: [info, replicas] }) => usesSeenMs(parseInfo(String(info)), replicas));
  const isMissing = lowHitRateOf(infos) !== null;
  const uses = await readKeyUses(context);
  return {
    atMs: clock.now(),
    database,
    databases: await databaseKeyCountsOfNodes(session, asked, signal),
    servers: infos,
    unread: [...asked.unread, ...silent, ...unread],
    seen: tallies.reduce((sum, { groups }) => sum + groups.seen, 0),
    total: tallies.reduce((sum, { total, groups }) => sum + Math.max(total, groups.seen), 0),
    families: families.map((family): KeyFamilyUsage => ({
      ...family,
      ...useOfKeyFamily(uses, database, family.pattern),
      cells: cells.get(family.pattern) ?? [],
    })),
    moreFamilies: more,
    uses,
    lookupOwner: isMissing ? await readLookupOwner(context, uses) : 'unknown',
    newestBackup: isMissing ? await newestRedisBackup(session) : null,
    largestKey: largest === undefined ? null : { pattern: keyFamilyPattern(largest.key), bytes: largest.bytes },
    idleKnownMs: isCounting || watchedMs.length === 0 ? null : Math.min(...watchedMs),
  };
}

async function newestRedisBackup({ backups, profile }: Session): Promise<string | null> {
  if (profile.stores.length === 0) return null;
  const own = Object.values((await backups.read()).sets).filter(
    (set) => set.redis !== null && countsFor(set, profile.id),
  );
  return own.toSorted((a, b) => b.finishedMs - a.finishedMs)[0]?.id ?? null;
}

function serverOf({ role }: RedisNode, server: string, reply: string): CacheServerStats {
  const info = parseInfo(reply);
  const figure = (name: string): number => numericInfoField(info, name) ?? 0;
  const { keys, keysWithTtl } = totalKeyspaceCounts(info);
  const counted = hitsAndMissesSinceStart(info);
  const isMixed = counted.doubtful > (counted.hits + counted.misses) * MAX_DOUBTFUL_SHARE;
  const { hits, misses } = isMixed ? { hits: 0, misses: 0 } : counted;
  return {
    server,
    role,
    upMs: figure('uptime_in_seconds') * 1000,
    policy: info.get('maxmemory_policy') ?? '',
    maxMemoryBytes: figure('maxmemory'),
    usedBytes: Math.max(0, figure('used_memory') - figure('mem_not_counted_for_evict')),
    machineBytes: figure('total_system_memory'),
    keys,
    keysWithExpiry: keysWithTtl,
    hits,
    misses,
    hitRatio: hits + misses === 0 ? null : hits / (hits + misses),
    evicted: figure('evicted_keys'),
    expired: figure('expired_keys'),
  };
}

/**
 * For how long a primary has seen every use of its keys. While it was a replica it saw no reads. It does not say when it took over, but
 * its own replicas can only have come since.
 */
function usesSeenMs(info: RedisInfo, replicas: NodeReply | undefined): number {
  const hasBeenReplica =
    (numericInfoField(info, 'total_net_repl_input_bytes') ?? Number(/[^0]/.test(info.get('master_replid2') ?? ''))) > 0;
  if (!hasBeenReplica) return (numericInfoField(info, 'uptime_in_seconds') ?? 0) * 1000;
  return Math.max(0, ...parseClientList(replicas).map(({ ageMs }) => ageMs));
}

interface SampleWork {
  readonly redis: RedisAccess;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly node: RedisNode;
  readonly isCluster: boolean;
  readonly most: number;
  readonly endsMs: number;
}

interface SeenUse extends Pick<KeyUsageStats, 'bytes' | 'ttlMs'> {
  readonly family: string;
  readonly idleMs: number | null;
}

/** This part of a node is a sample of its own. */
interface SampledPart {
  readonly tally: KeyTally;
  readonly keys: SeenUse[];
}

async function sampleNode({
  node,
  isCluster,
  most,
  endsMs,
  ...access
}: SampleWork): Promise<{ readonly parts: readonly SampledPart[] } | { readonly unread: UnreadServer }> {
  let parts: readonly SampledPart[] = [];
  try {
    const isWhole = await scanNodeKeys({
      ...access,
      nodeId: node.id,
      role: node.role,
      clockedBy: node.maxMemoryPolicy.includes('lfu') ? null : node.id,
      slots: hasPerSlotHashTables(node, isCluster) ? node.ranges : null,
      onTotals: (totals) => (parts = totals.map((total) => ({ tally: new KeyTally(total), keys: [] }))),
      onGroup(stratum, { names, isOpen }, facts) {
        const part = parts[stratum]!;
        for (const [index, each] of facts.entries()) {
          if (each === null) continue;
          part.tally.add(names, index, each);
          part.keys.push({
            family: keyFamilyPattern(names.at(index)),
            bytes: each.bytes,
            ttlMs: each.ttlMs,
            idleMs: each.idleMs ?? null,
          });
        }
        if (!isOpen) part.tally.endGroup();
      },
      maxKeys: most,
      goesOn: () => performance.now() < endsMs,
    });
    if (isWhole) for (const { tally } of parts) tally.complete();
    return { parts };
  } catch (error) {
    if (!(error instanceof AppError) || access.signal.aborted) throw error;
    return { unread: unreadServer(formatAddress(node), error) };
  }
}

/** Adds up each family. A key counts as often as it stands for others that were not looked at. */
function cellsOf(parts: readonly SampledPart[]): ReadonlyMap<string, readonly IdleTtlHistogramCell[]> {
  const families = new Map<string, Map<string, IdleTtlHistogramCell>>();
  for (const { tally, keys } of parts) {
    const weight = Math.max(1, tally.total / Math.max(1, tally.groups.seen));
    for (const { family, bytes, ttlMs, idleMs } of keys) {
      const name = [family, topLevelKeyFamily(family)].find((each) => tally.families.has(each)) ?? '*';
      const cells = families.get(name) ?? new Map<string, IdleTtlHistogramCell>();
      families.set(name, cells);
      const idle = idleMs === null ? null : ttlBucketIndex(idleMs);
      const expiry = ttlMs === null ? null : ttlBucketIndex(ttlMs);
      const place = `${idle} ${expiry}`;
      const before = cells.get(place) ?? { idle, expiry, keys: 0, bytes: 0 };
      cells.set(place, { ...before, keys: before.keys + weight, bytes: before.bytes + bytes * weight });
    }
  }
  return new Map([...families].map(([name, cells]) => [name, [...cells.values()]]));
}
