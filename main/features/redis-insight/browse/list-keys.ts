// One page of key names from all shards. The position travels with the caller, so a scan goes only as far as pages are asked for.

import { setTimeout as delay } from 'node:timers/promises';
import { formatAddress } from '../../../../shared/address.ts';
import type { KeyList, ListedKey } from '../../../../shared/contract/redis/insight.ts';
import { AppError } from '../../../../shared/errors.ts';
import type { RedisNode, Shard } from '../../../../shared/model/redis.ts';
import { slotOfKey } from '../../../../shared/slots.ts';
import { appError } from '../../../kit/app-error.ts';
import { keyName } from '../../../servers/redis/keys/key-name.ts';
import { compileKeyPattern, literalKeyOfPattern, keyPatternToBytes } from '../../../servers/redis/keys/key-pattern.ts';
import {
  firstResultFromNodes,
  nodesInReadOrder,
  readFromKeyOwner,
  shardOfSlot,
  type SendRedisCommands,
  type KeyBrowserContext,
} from './key-nodes.ts';
import { pipelineAllowingReplica } from '../../../servers/redis/keys/scan-node.ts';
import { scanPages } from '../../../servers/redis/keys/scan-pages.ts';

interface KeySearch {
  readonly pattern: string;
  /** Empty: any. */
  readonly type: string;
  readonly slot: number | null;
  readonly from: string;
  readonly count: number;
}

/** A SCAN cursor means something only on the node that gave it. */
interface Position {
  readonly shard: Shard;
  readonly nodeId?: string;
  readonly cursor: string;
}

/** A page ends after this time, however few keys it has. */
const PAGE_MS = 150;
/** Other clients wait while one SCAN runs, so a primary gets smaller ones. */
const SCAN_COUNT = { replica: 1000, primary: 200 } as const;
/** A node nearby gets small steps with pauses. A distant one gets larger steps, since the round trip is its pause. */
const KEYS_PER_MS = 100;
const MIN_PAUSE_MS = 2;
/** Shards begin one after the other, because several nodes often share the processors of one machine. */
const STAGGER = { ms: 4, shards: 8 } as const;
/** TYPE goes out in portions, so that neither the node nor this process holds a processor for long. */
const TYPES = { perPipeline: 25, everyMs: 6 } as const;
/** GETKEYSINSLOT has no cursor, so a larger slot is found by a scan of its shard. */
const MAX_SLOT_KEYS = 2000;

export async function listKeys(keyspace: KeyBrowserContext, search: KeySearch): Promise<KeyList> {
  const exact = search.slot === null ? literalKeyOfPattern(search.pattern) : null;
  if (exact !== null) {
    const found = await readFromKeyOwner(keyspace, exact, async (ask) => {
      const type = String((await ask([['TYPE', exact]]))[0]);
      return type === 'none' ? null : { key: keyName(exact), type };
    });
    return { keys: found && hasType(found, search) ? [found] : [], next: null, scanned: 1, unread: [] };
  }
  const positions = positionsOf(keyspace, search);
  const ofShard = { ...search, count: Math.ceil(search.count / positions.length) };
  const pages = await Promise.all(
    positions.map(async (position, index) => {
      await delay((index % STAGGER.shards) * STAGGER.ms);
      return scanShard(keyspace, position, ofShard);
    }),
  );
  return {
    keys: pages.flatMap(({ keys }) => keys),
    next: pages.flatMap(({ next }) => next ?? []).join(',') || null,
    scanned: pages.reduce((sum, { scanned }) => sum + scanned, 0),
    unread: pages.flatMap(({ unread }) => unread),
  };
}

const hasType = (key: ListedKey, { type }: KeySearch): boolean => type === '' || key.type === type;

function positionsOf(keyspace: KeyBrowserContext, { from, slot }: KeySearch): readonly Position[] {
  const shards = slot === null ? keyspace.shards : [shardOfSlot(keyspace, slot)];
  if (from === '') return shards.map((shard) => ({ shard, cursor: '0' }));
  return from.split(',').map((part) => {
    const [, cursor = '', nodeId = ''] = /^(\d+)@(.+)$/.exec(part) ?? [];
    const shard = shards.find(({ primary, replicas }) => [primary, ...replicas].some(({ id }) => id === nodeId));
    if (shard === undefined) throw appError('conflict', 'redis.scan-position');
    return { shard, nodeId, cursor };
  });
}

/** If the node of the last page is gone, another one starts over: keys come twice rather than not at all. */
async function scanShard(
  keyspace: KeyBrowserContext,
  { shard, nodeId, cursor }: Position,
  search: KeySearch,
): Promise<KeyList> {
  const nodes = nodesInReadOrder(shard, keyspace.readFrom).toSorted(
    (a, b) => Number(b.id === nodeId) - Number(a.id === nodeId),
  );
  try {
    return (await firstResultFromNodes(keyspace, nodes, async (ask, node) => {
      const ofSlot = keyspace.isCluster ? await smallSlot(ask, search) : null;
      const page = ofSlot ?? (await scanNames(ask, node, node.id === nodeId ? cursor : '0', search));
      const keys = (await withTypes(keyspace, node, page.names)).filter((key) => hasType(key, search));
      return {
        keys,
        next: page.cursor === '0' ? null : `${page.cursor}@${node.id}`,
        scanned: page.scanned,
        unread: [],
      };
    }))!;
  } catch (error) {
    if (!(error instanceof AppError) || keyspace.signal.aborted || keyspace.shards.length === 1) throw error;
    return {
      keys: [],
      next: null,
      scanned: 0,
      unread: [{ server: formatAddress(shard.primary), error: error.toData() }],
    };
  }
}

interface Names {
  readonly names: readonly Buffer[];
  readonly cursor: string;
  readonly scanned: number;
}

async function smallSlot(ask: SendRedisCommands, { slot, pattern }: KeySearch): Promise<Names | null> {
  if (slot === null) return null;
  const [names] = (await ask([['CLUSTER', 'GETKEYSINSLOT', String(slot), String(MAX_SLOT_KEYS + 1)]])) as [Buffer[]];
  if (names.length > MAX_SLOT_KEYS) return null;
  return { names: names.filter(compileKeyPattern(pattern)), cursor: '0', scanned: names.length };
}

async function scanNames(
  ask: SendRedisCommands,
  node: RedisNode,
  from: string,
  { pattern, type, slot, count }: KeySearch,
): Promise<Names> {
  const endMs = performance.now() + PAGE_MS;
  const names: Buffer[] = [];
  let [scanned, startMs] = [0, 0];
  let fastestMs: number | undefined;
  const nextCount = (): number => {
    const paced = Math.round(KEYS_PER_MS * Math.max(MIN_PAUSE_MS, 2 * (fastestMs ?? 0)));
    const step = Math.min(count + scanned, paced, SCAN_COUNT[node.role]);
    [scanned, startMs] = [scanned + step, performance.now()];
    return step;
  };
  const options = { from, count: nextCount, match: keyPatternToBytes(pattern), type };
  for await (const { cursor, names: found } of scanPages(async (scan) => (await ask([scan]))[0], options)) {
    names.push(...found.borrowAll().filter((name) => slot === null || slotOfKey(name) === slot));
    if (cursor === '0') break;
    if (names.length >= count / 2 || performance.now() > endMs) return { names, cursor, scanned };
    // The node is left alone for at least half of the time, and longer when it answers slowly.
    const tookMs = performance.now() - startMs;
    fastestMs = Math.min(fastestMs ?? tookMs, tookMs);
    await delay(Math.max(MIN_PAUSE_MS, tookMs));
  }
  return { names, cursor: '0', scanned };
}

/** A portion does not wait for the reply to the one before, so a distant node still costs one round trip. */
async function withTypes(
  keyspace: KeyBrowserContext,
  node: RedisNode,
  names: readonly Buffer[],
): Promise<readonly ListedKey[]> {
  const { perPipeline, everyMs } = TYPES;
  const portions = Array.from({ length: Math.ceil(names.length / perPipeline) }, async (_, index) => {
    await delay(index * everyMs);
    return readTypes(keyspace, node, names.slice(index * perPipeline, (index + 1) * perPipeline));
  });
  return (await Promise.all(portions)).flat();
}

/** SCAN also names keys that the user's ACL does not cover. Their type is unknown. */
async function readTypes(
  { redis, signal }: KeyBrowserContext,
  node: RedisNode,
  names: readonly Buffer[],
): Promise<readonly ListedKey[]> {
  const types = await pipelineAllowingReplica(
    redis,
    node.id,
    names.map((name) => ['TYPE', name]),
    {
      signal,
    },
  );
  const refusal = types.find((type) => type instanceof AppError && type.details?.['reply'] === 'MOVED');
  if (refusal && node.role === 'replica') throw refusal;
  return names
    .map((name, index) => ({ key: keyName(name), type: types[index] instanceof Error ? '?' : String(types[index]) }))
    .filter(({ type }) => type !== 'none');
}
