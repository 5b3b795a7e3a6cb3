// A sample of the keys of one Redis node, and of the commands that applications send to it. It keeps names, and never a value.

import type { Clock } from '../../shared/clock.ts';
import { discardAs } from '../../shared/errors/discard.ts';
import type { Hold, KeyHabit } from '../../shared/model/apps/inventory.ts';
import type { RedisNode } from '../../shared/model/redis.ts';
import { keyFamilyPattern } from '../servers/redis/keys/key-family.ts';
import { hasPerSlotHashTables, scanNodeKeys } from '../servers/redis/keys/scan-node.ts';
import type { RedisAccess } from '../servers/redis/redis-access.ts';
import type { SampledKey } from './key-groups.ts';
import { hasDigit } from './key-sampler.ts';
import { readValue, type ValueReading } from './key-purposes.ts';
import type { Gaps, InventoryRequest } from './reading.ts';
import type { RedisConnection } from './redis-clients.ts';
import { keysOfCommand, type KeyCommand } from './usage/key-traffic.ts';

export interface NodeSampling extends Pick<InventoryRequest, 'isChosen' | 'isRelated'> {
  readonly redis: RedisAccess;
  readonly node: RedisNode;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly gaps: Gaps;
  /** The part of the limits that this node may use. */
  readonly share: number;
}

const MAX_KEYS = 30_000;
const OF_FAMILY = { first: 3, thenEvery: 32 } as const;
const LONGEST_SCAN_MS = 3000;
const MAX_STREAMS = 200;
const VALUES = { ofFamily: 3, inAll: 300, bytes: 2048, fields: 40 } as const;
const MAX_TRAFFIC_BYTES = 4 * 2 ** 20;

export interface KeySample {
  readonly database: number;
  readonly keys: readonly SampledKey[];
  readonly holds: readonly Hold[];
  readonly isWhole: boolean;
}

interface FamilyCount {
  named: number;
  found: number;
  isAskedAll: boolean;
}

/** A page of names is one command, but type and expiry are two for each key. So where not all keys are seen anyway, it asks only some of each family. */
export async function sampleKeys(
  sampling: NodeSampling,
  database: number,
  isCluster: boolean,
  habits: readonly KeyHabit[],
): Promise<KeySample> {
  const { node, clock, signal, gaps, share, isChosen, isRelated } = sampling;
  const isQuick = isRelated !== undefined;
  const redis = sampling.redis.inDatabase(database);
  const endMs = performance.now() + LONGEST_SCAN_MS;
  const found: Omit<SampledKey, 'weight'>[] = [];
  const maxKeys = Math.ceil(MAX_KEYS * share);
  const [families, familyOfKey] = [new Map<string, FamilyCount>(), new Map<(typeof found)[number], FamilyCount>()];
  let [total, named] = [0, 0];
  function familyOf(key: Buffer): FamilyCount {
    // One list without an id among a million strings may be a queue.
    const isAskedAll = !isQuick && (total <= maxKeys || !hasDigit(key));
    const id = isAskedAll ? '' : `${isChosen?.(key, database)} ${keyFamilyPattern(key)}`;
    return families.get(id) ?? families.set(id, { named: 0, found: 0, isAskedAll }).get(id)!;
  }
  const scanning = scanNodeKeys({
    redis,
    clock,
    signal,
    nodeId: node.id,
    role: node.role,
    slots: hasPerSlotHashTables(node, isCluster) ? node.ranges : null,
    isUnsized: true,
    maxKeys,
    wanted(key) {
      named += 1;
      if (isQuick && !isRelated(key)) return false;
      const family = familyOf(key);
      family.named += 1;
      if (family.isAskedAll || family.named <= OF_FAMILY.first) return true;
      return !isQuick && family.named % OF_FAMILY.thenEvery === 0;
    },
    goesOn: () => performance.now() < endMs && named < maxKeys,
    onTotals: (totals) => (total = totals.reduce((sum, count) => sum + count, 0)),
    onGroup(_stratum, { names }, facts) {
      for (const [index, each] of facts.entries()) {
        if (!each?.type) continue;
        const key = { name: names.at(index), type: each.type, hasTtl: each.ttlMs !== null };
        const family = familyOf(key.name);
        family.found += 1;
        // Any one of many streams may have a consumer group.
        // A family may count as a cache if all its keys expire, so one without a TTL must not be passed over.
        family.isAskedAll ||= !isQuick && (key.type === 'stream' || key.hasTtl);
        found.push(key);
        familyOfKey.set(key, family);
      }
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
  if (failure)
    await gaps.unlessRefused('XINFO GROUPS', 'holds', Promise.reject(failure)).catch(discardAs('optional', null));
  const groupCounts = new Map(streams.map((key, at) => [key, Array.isArray(replies[at]) ? replies[at].length : 0]));
  const refilled = habits.filter((each) => each.database === database && each.habit === 'refilled');
  const values = await readValues({ ...sampling, redis }, found, new Set(refilled.map(({ pattern }) => pattern)));
  const ofSample = isWhole ? 1 : Math.max(1, total / named);
  const inFamily = (family: FamilyCount): number => (family.isAskedAll && isWhole ? 1 : family.named / family.found);
  return {
    database,
    isWhole,
    keys: found.map((key) => ({
      ...key,
      weight: ofSample * inFamily(familyOfKey.get(key)!),
      value: values.get(key),
      consumedBy: groupCounts.get(key) ? 'consumer-group' : undefined,
    })),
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

/**
 * A read counts as a use of the key, which would hide that nobody uses it. So it reads only keys that expire anyway, or that applications
 * were seen to refill. A value that is refused or gone is no evidence.
 */
async function readValues<Key extends Omit<SampledKey, 'weight'>>(
  { redis, node, signal }: NodeSampling,
  keys: readonly Key[],
  refilled: ReadonlySet<string>,
): Promise<ReadonlyMap<Key, ValueReading>> {
  const values = keys.filter(
    ({ type, hasTtl }) => (type === 'string' || type === 'hash') && (hasTtl || refilled.size > 0),
  );
  const chosen = [...Map.groupBy(values, ({ name }) => keyFamilyPattern(name))]
    .toSorted(([, a], [, b]) => b.length - a.length)
    .flatMap(([pattern, own]) => own.filter(({ hasTtl }) => hasTtl || refilled.has(pattern)).slice(0, VALUES.ofFamily))
    .slice(0, VALUES.inAll);
  const commands = chosen.map(({ name, type }) =>
    type === 'hash' ? ['HRANDFIELD', name, String(VALUES.fields)] : ['GETRANGE', name, '0', String(VALUES.bytes - 1)],
  );
  const replies = await redis.pipeline(node.id, commands, { signal });
  return new Map(
    chosen.flatMap((key, index): [Key, ValueReading][] => {
      const reply = replies[index];
      const value = Array.isArray(reply) ? reply.map(String) : reply instanceof Error ? '' : String(reply ?? '');
      return value.length === 0 ? [] : [[key, readValue(value)]];
    }),
  );
}

export interface KeyAccess extends KeyCommand {
  readonly connection: RedisConnection;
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
      if (connection?.role !== 'application') return;
      for (const key of keysOfCommand(name, args)) accesses.push({ connection, database, command: name, key });
    },
  });
  await gaps.unlessRefused('MONITOR', 'usage', watching);
  return accesses;
}
