// What a pattern matches, before anything is done to it: counted where that takes seconds, else reckoned from a fair sample.

import { formatAddress } from '../../../../shared/address.ts';
import type { SampledEstimate } from '../../../../shared/contract/redis/insight.ts';
import type { RedisNode } from '../../../../shared/model/redis.ts';
import { textsOf, type Text } from '../../../../shared/text.ts';
import { primariesWithKeys } from '../../../servers/redis/bulk/key-walk.ts';
import { clusterReading } from '../../readings/cluster-reading.ts';
import { redisOf } from '../../../steps/shared-reading.ts';
import { keyName } from '../../../servers/redis/keys/key-name.ts';
import { compileKeyPattern, literalKeyOfPattern, type KeyPattern } from '../../../servers/redis/keys/key-pattern.ts';
import { KeyTally } from '../../../servers/redis/keys/key-tally.ts';
import { hasPerSlotHashTables, scanNodeKeys } from '../../../servers/redis/keys/scan-node.ts';
import { estimateFromKeySamples, largestKeyFamilies } from '../../../servers/redis/keys/summarise.ts';
import type { RedisAccess } from '../../../servers/redis/redis-access.ts';
import type { RunbookContext } from '../../engine/runbook.ts';
import { createKeyCommandSender, isRetryableClusterError, nodesOfKey } from './where-keys-are.ts';
import { PackedKeyNames } from '../../../servers/redis/keys/key-names.ts';
import type en from './en.json';
import type { PlanOutcome } from '../../../../shared/model/run.ts';

const text = textsOf<typeof en>();

/** The keys that a runbook is about. */
export interface KeySelection {
  readonly database: number;
  readonly pattern: string;
}

export interface MatchingKeysPreview {
  readonly keys: SampledEstimate;
  readonly bytes: SampledEstimate;
  readonly withoutExpiry: SampledEstimate;
  /** The largest ones. */
  readonly examples: readonly string[];
  readonly largest: { readonly key: string; readonly bytes: number } | null;
  /** How many there are in all, where that is known. */
  readonly families: readonly string[];
  readonly shards: readonly ShardKeysPreview[];
  /** All keys were seen, so no match means that there is none. */
  readonly isWhole: boolean;
}

export interface ShardKeysPreview {
  readonly label: string;
  readonly keys: SampledEstimate;
  readonly withoutExpiry: SampledEstimate;
  readonly isWhole: boolean;
}

/** A plan is waited for. */
const LONGEST_MS = 6_000;
const EXAMPLES = 5;
const FAMILIES = 8;

const previews = new WeakMap<RunbookContext, Map<string, Promise<MatchingKeysPreview>>>();

/** Read once per context: the plan and its check tell of the same moment. `wanted`: only these of the keys that match. */
export function previewMatchingKeys(
  context: RunbookContext,
  selection: KeySelection,
  wanted: KeyPattern = compileKeyPattern(selection.pattern),
): Promise<MatchingKeysPreview> {
  const known = previews.get(context) ?? new Map<string, Promise<MatchingKeysPreview>>();
  previews.set(context, known);
  const name = `${selection.database} ${selection.pattern}`;
  const preview = known.get(name) ?? readPreview(context, selection, wanted);
  known.set(name, preview);
  return preview;
}

/** The nodes that own keys. Throws where one of them cannot be asked: its keys would be left out without a word. */
export async function keyOwningPrimaries(context: RunbookContext): Promise<readonly RedisNode[]> {
  return primariesWithKeys(await clusterReading(context));
}

async function readPreview(
  context: RunbookContext,
  { database, pattern }: KeySelection,
  wanted: KeyPattern,
): Promise<MatchingKeysPreview> {
  const owners = await keyOwningPrimaries(context);
  const key = literalKeyOfPattern(pattern);
  const redis = redisOf(context).inDatabase(database);
  const shards = await (key === null ? scanned(context, redis, owners, wanted) : lookedUp(context, redis, owners, key));
  const all = shards.flatMap(({ tallies }) => tallies);
  const figure = (tallies: readonly KeyTally[], name: 'keys' | 'bytes' | 'withoutExpiry'): SampledEstimate =>
    estimateFromKeySamples(tallies, (tally) => tally.all, name);
  const largest = all
    .flatMap((tally) => tally.largest)
    .toSorted((a, b) => b.bytes - a.bytes)
    .slice(0, EXAMPLES)
    .map((each) => ({ key: keyName(each.key).text, bytes: each.bytes }));
  return {
    keys: figure(all, 'keys'),
    bytes: figure(all, 'bytes'),
    withoutExpiry: figure(all, 'withoutExpiry'),
    examples: largest.map((each) => each.key),
    largest: largest[0] ?? null,
    families: largestKeyFamilies(all, FAMILIES).families.map((family) => family.pattern),
    isWhole: shards.every(({ isWhole }) => isWhole),
    shards: shards.map(({ label, isWhole, tallies }) => ({
      label,
      isWhole,
      keys: figure(tallies, 'keys'),
      withoutExpiry: figure(tallies, 'withoutExpiry'),
    })),
  };
}

interface SeenShard {
  readonly label: string;
  readonly tallies: readonly KeyTally[];
  readonly isWhole: boolean;
}

async function scanned(
  context: RunbookContext,
  redis: RedisAccess,
  owners: readonly RedisNode[],
  wanted: KeyPattern,
): Promise<readonly SeenShard[]> {
  const { clock, signal } = context;
  const isCluster = (await clusterReading(context)).summary.mode === 'cluster';
  const endsMs = performance.now() + LONGEST_MS;
  return Promise.all(
    owners.map(async (node) => {
      let tallies: readonly KeyTally[] = [];
      const isWhole = await scanNodeKeys({
        redis,
        clock,
        signal,
        wanted,
        nodeId: node.id,
        role: node.role,
        slots: hasPerSlotHashTables(node, isCluster) ? node.ranges : null,
        onTotals: (totals) => (tallies = totals.map((total) => new KeyTally(total))),
        onGroup(stratum, { names, others = 0, isOpen }, facts) {
          const tally = tallies[stratum]!;
          for (const [index, each] of facts.entries()) if (each !== null) tally.add(names, index, each);
          tally.addOthers(others);
          if (!isOpen) tally.endGroup();
        },
        goesOn: () => performance.now() < endsMs,
      });
      if (isWhole) for (const tally of tallies) tally.complete();
      // Keys of a slot on its way may be on neither node while it is looked at.
      return { label: formatAddress(node), tallies, isWhole: isWhole && node.open.length === 0 };
    }),
  );
}

/** One key among millions is found by its name, not by looking at all of them. */
async function lookedUp(
  context: RunbookContext,
  redis: RedisAccess,
  owners: readonly RedisNode[],
  key: Buffer,
): Promise<readonly SeenShard[]> {
  return Promise.all(
    nodesOfKey(owners, key).map(async (node) => {
      const ask = createKeyCommandSender(redis, node, { signal: context.signal });
      const replies = await ask([
        ['TYPE', key],
        ['PTTL', key],
        ['MEMORY', 'USAGE', key],
      ]);
      const tally = new KeyTally(0);
      const errors = replies.filter((reply) => reply instanceof Error);
      for (const error of errors) if (!isRetryableClusterError(error)) throw error;
      const [type, ttl, bytes] = replies;
      if (errors.length === 0 && typeof bytes === 'number') {
        const ttlMs = typeof ttl === 'number' && ttl >= 0 ? ttl : null;
        tally.add(PackedKeyNames.of(key), 0, { type: String(type), ttlMs, bytes });
      }
      tally.endGroup();
      tally.complete();
      // ASK: it is not here, and the node that takes the slot is asked, too.
      const isWhole = errors.every((error) => isRetryableClusterError(error, ['ASK']));
      return { label: formatAddress(node), tallies: [tally], isWhole };
    }),
  );
}

/** Puts “about” before a figure that is an estimate. */
export function describeMatchingKeys(preview: MatchingKeysPreview, count: SampledEstimate): Text {
  const values = {
    count: count.value,
    bytes: preview.bytes.value,
    families: preview.families.join(', '),
    examples: preview.examples.join(', '),
  };
  if (preview.isWhole) return text('match.counted', values);
  return count.value === 0
    ? text('match.unseen')
    : text('match.about', { ...values, margin: count.margin ?? count.value });
}

export function describeShardKeyCount({ value }: SampledEstimate, isWhole: boolean): Text {
  if (isWhole) return text('seen.counted', { count: value });
  return value === 0 ? text('seen.unseen') : text('seen.about', { count: value });
}

export function matchingKeysOutcome(
  sentence: Text,
  { value }: SampledEstimate,
  { isWhole, families }: Pick<MatchingKeysPreview, 'isWhole' | 'families'>,
): PlanOutcome {
  const reach = isWhole && families.length < FAMILIES ? 'reach.all' : 'reach.some';
  return {
    sentence,
    ...(families.length > 0 && { reach: text(reach, { families: families.join(', ') }) }),
    figures: [{ label: text(isWhole ? 'figure.counted' : 'figure.about'), value: Math.round(value), unit: 'count' }],
  };
}
