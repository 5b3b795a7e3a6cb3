// A sample of the keys of one Redis node, and of the commands that applications send to it. It keeps names, and never a value.

import { exists as isKnownCommand, getKeyIndexes } from '@ioredis/commands';
import type { Clock } from '../../shared/clock.ts';
import type { Hold } from '../../shared/model/apps/inventory.ts';
import type { RedisNode } from '../../shared/model/redis.ts';
import { hasPerSlotHashTables, scanNodeKeys } from '../servers/redis/keys/scan-node.ts';
import type { RedisAccess } from '../servers/redis/redis-access.ts';
import type { SampledKey } from './key-groups.ts';
import type { Gaps } from './reading.ts';
import type { RedisConnection } from './redis-clients.ts';

export interface NodeSampling {
  readonly redis: RedisAccess;
  readonly node: RedisNode;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly gaps: Gaps;
  /** The part of the limits that this node may use. */
  readonly share: number;
}

const MAX_KEYS = 30_000;
const LONGEST_SCAN_MS = 3000;
const MAX_STREAMS = 200;
const MAX_TRAFFIC_BYTES = 4 * 2 ** 20;

export interface KeySample {
  readonly database: number;
  readonly keys: readonly SampledKey[];
  readonly holds: readonly Hold[];
  readonly isWhole: boolean;
}

export async function sampleKeys(sampling: NodeSampling, database: number, isCluster: boolean): Promise<KeySample> {
  const { node, clock, signal, gaps, share } = sampling;
  const redis = sampling.redis.inDatabase(database);
  const endMs = performance.now() + LONGEST_SCAN_MS;
  const found: Omit<SampledKey, 'weight'>[] = [];
  let total = 0;
  const scanning = scanNodeKeys({
    redis,
    clock,
    signal,
    nodeId: node.id,
    role: node.role,
    slots: hasPerSlotHashTables(node, isCluster) ? node.ranges : null,
    isUnsized: true,
    maxKeys: Math.ceil(MAX_KEYS * share),
    goesOn: () => performance.now() < endMs,
    onTotals: (totals) => (total = totals.reduce((sum, count) => sum + count, 0)),
    onGroup(_stratum, { names }, facts) {
      for (const [index, each] of facts.entries())
        if (each?.type)
          found.push({ name: Buffer.from(names.at(index)), type: each.type, hasTtl: each.ttlMs !== null });
    },
  });
  const isWhole = (await gaps.unlessRefused('SCAN', 'data', scanning)) ?? false;

  const streams = found.filter(({ type }) => type === 'stream').slice(0, MAX_STREAMS);
  const replies = await redis.pipeline(
    node.id,
    streams.map(({ name }) => ['XINFO', 'GROUPS', name]),
    { signal },
  );
  const failure = replies.find((reply) => reply instanceof Error);
  // Any other error is that of a stream that was deleted or moved after the scan.
  if (failure) await gaps.unlessRefused('XINFO GROUPS', 'holds', Promise.reject(failure)).catch(() => null);
  const groupCounts = new Map(streams.map((key, at) => [key, Array.isArray(replies[at]) ? replies[at].length : 0]));
  const weight = isWhole ? 1 : Math.max(1, total / found.length);
  return {
    database,
    isWhole,
    keys: found.map((key) => ({ ...key, weight, consumedBy: groupCounts.get(key) ? 'consumer-group' : undefined })),
    holds: [...groupCounts]
      .filter(([, count]) => count > 0)
      .map(([{ name }, count]) => ({
        system: 'redis',
        kind: 'consumer-group',
        application: null,
        on: String(name),
        count,
      })),
  };
}

export interface KeyAccess {
  readonly connection: RedisConnection;
  readonly database: number;
  readonly command: string;
  readonly key: Buffer;
}

/** Redis does not tell which key a blocked client waits for, nor who uses which key. MONITOR is the only way to see it. */
export async function sampleTraffic(
  { redis, node, signal, gaps, share }: NodeSampling,
  connections: readonly RedisConnection[],
  durationMs: number,
): Promise<readonly KeyAccess[]> {
  const byAddress = new Map(connections.map((connection) => [connection.address, connection]));
  const accesses: KeyAccess[] = [];
  const watching = redis.monitor(node.id, {
    durationMs,
    signal,
    maxBytes: MAX_TRAFFIC_BYTES * share,
    onCommand({ client, database, name, args }) {
      const connection = byAddress.get(client);
      if (connection?.role !== 'application' || !isKnownCommand(name)) return;
      for (const index of getKeyIndexes(name, args.map(String)))
        if (args[index]) accesses.push({ connection, database, command: name, key: args[index] });
    },
  });
  await gaps.unlessRefused('MONITOR', 'usage', watching);
  return accesses;
}
