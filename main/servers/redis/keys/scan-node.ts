// Looks at all keys of one node: their names page by page, then type, expiry and size of a whole page at once. It steps back when the
// server answers slowly, and waits for no answer without end.

import type { Clock } from '../../../../shared/clock.ts';
import { discardAs } from '../../../../shared/errors/discard.ts';
import type { RedisNode } from '../../../../shared/model/redis.ts';
import type { SlotRange } from '../../../../shared/slots.ts';
import { withTimeout } from '../../../kit/within-time.ts';
import { appError } from '../../../kit/app-error.ts';
import { timeoutError } from '../errors.ts';
import type { KeyScanPipe, RedisAccess, RedisBufferReply, RedisCommand, RedisCommandOptions } from '../redis-access.ts';
import type { KeyPattern } from './key-pattern.ts';
import type { KeyUsageStats } from './top-keys.ts';
import { PackedKeyNames } from './key-names.ts';
import { keySampleStrata, type KeySampleGroup } from './key-pages.ts';
import { isNonClusterNodeId } from '../../../../shared/model/redis.ts';
import { isOlderVersion } from '../../../../shared/model/server-version.ts';

export interface NodeKeyScanOptions {
  readonly redis: RedisAccess;
  readonly clock: Clock;
  readonly nodeId: string;
  readonly role: RedisNode['role'];
  /** Slots to go through in random order; null: SCAN is a fair sample there. */
  readonly slots: readonly SlotRange[] | null;
  readonly signal: AbortSignal;
  /** Of very many keys, asks only some for their type and expiry: that is most of the work. */
  readonly isBrief?: true;
  /** For a server that withholds MEMORY USAGE. Every key then has the size 0. */
  readonly isUnsized?: boolean;
  /** The node that counts how often keys are used: a primary whose policy is LFU. */
  readonly countedBy?: string | null;
  /** The node that knows when keys were last used: a primary whose policy is not LFU. */
  readonly clockedBy?: string | null;
  /** Keys to look at; all of them without it. */
  readonly wanted?: KeyPattern;
  /** The scan ends with the group of keys that reaches this count. */
  readonly maxKeys?: number;
  /** How many keys there are, of each stratum. */
  onTotals(totals: readonly number[]): void;
  /** `every`: how many keys one stands for whose type and expiry were asked. */
  onGroup(stratum: number, group: KeySampleGroup, facts: readonly (KeyUsageStats | null)[], every: number): void;
  /** `ask` tells the type and expiry of keys that a brief scan has passed over. */
  afterPage?(ask: (names: readonly Buffer[]) => Promise<readonly (KeyUsageStats | null)[]>): Promise<void>;
  /** Is asked between two pages. False ends the scan. */
  goesOn(): boolean;
}

const ANSWER_TIMEOUT_MS = 10_000;
/** A page takes a few milliseconds. From here on the server has other work, or the way to it is long. */
const BUSY_MS = 150;
const LONGEST_REST_MS = 1000;
const PAGES_AT_ONCE = 2;
/** After so many keys of a node, only one of so many is asked for its type and expiry: figures of so many are sure enough. */
const BRIEFER = [
  { after: 20_000, every: 32 },
  { after: 5_000, every: 8 },
  { after: 0, every: 1 },
] as const;

/** True when all was seen; false where `goesOn` said no, or a slot was too large. Rejects with the AppError of the node. */
export async function scanNodeKeys(scan: NodeKeyScanOptions): Promise<boolean> {
  const { redis, clock, nodeId, slots, signal, maxKeys = Infinity } = scan;
  const endpoint = redis.endpoint(nodeId);
  const open = async (id: string, role: RedisNode['role']): Promise<KeyScanPipe> => {
    const opening = redis.openKeyPipe(id, role);
    const late = (): Error => timeoutError(endpoint, ANSWER_TIMEOUT_MS);
    return withTimeout(opening, { clock, signal, timeoutMs: ANSWER_TIMEOUT_MS, late }).catch((error: unknown) => {
      opening.then(({ close }) => close()).catch(discardAs('clean-up')); // it opened too late, or never
      throw error;
    });
  };
  const pipe = await open(nodeId, scan.role);
  // What nobody can tell is left out.
  const openBeside = async (beside: string | null | undefined): Promise<KeyScanPipe | null> =>
    beside ? open(beside, 'primary').catch(discardAs('tried-again', null)) : null;
  const counter = await openBeside(scan.countedBy);
  const clocked = await openBeside(scan.clockedBy);
  const factsOf = async (
    names: readonly PackedKeyNames[],
    every: number,
  ): Promise<readonly (KeyUsageStats | null)[]> => {
    const asking = scan.isUnsized ? pipe.unsizedFactsOf(names) : pipe.factsOf(names, every);
    if (counter === null && clocked === null) return asking;
    const [facts, frequencies, idleTimes] = await Promise.all([
      asking,
      counter?.frequenciesOf(names).catch(discardAs('unknown', null)),
      clocked?.idleTimesOf(names, every).catch(discardAs('unknown', null)),
    ]);
    return facts.map((each, index) => {
      const frequency = frequencies?.[index] ?? null;
      const idleMs = idleTimes?.[index] ?? null;
      // Of millions of keys most were not asked.
      return each === null || (frequency === null && idleMs === null) ? each : { ...each, frequency, idleMs };
    });
  };
  // Whoever waits for an answer is told at once.
  const closeAll = (): void => [pipe, counter, clocked].forEach((each) => each?.close());
  signal.addEventListener('abort', closeAll, { once: true });
  try {
    signal.throwIfAborted();
    const strata = (await keySampleStrata(pipe, slots)).map((stratum) => ({
      ...stratum,
      seen: 0,
      coming: stratum.pages.next(),
    }));
    for (const { coming } of strata) coming.catch(discardAs('reported')); // told when it is awaited
    scan.onTotals(strata.map(({ total }) => total));
    const left = new Set(strata.entries());
    const asked: AskedPage[] = [];
    let restMs = 0;
    let seen = 0;
    let isWhole = true;
    for (;;) {
      // The server works on one page while this process adds up the one before.
      while (asked.length < PAGES_AT_ONCE && left.size > 0 && seen < maxKeys && scan.goesOn()) {
        // The one of which least was seen: whenever somebody stops, all have given their share.
        const [entry] = [...left].toSorted(([, a], [, b]) => shareOf(a) - shareOf(b));
        const [index, stratum] = entry!;
        const page = await stratum.coming;
        if (page.done) {
          left.delete(entry!);
          continue;
        }
        stratum.coming = stratum.pages.next();
        stratum.coming.catch(discardAs('reported'));
        if (page.value.some(({ isCut }) => isCut)) isWhole = false;
        stratum.seen += page.value.reduce((sum, { names }) => sum + names.length, 0);
        if (restMs > 0) await clock.sleep(restMs, signal);
        const groups = firstGroups(page.value, maxKeys - seen).map((group) => only(group, scan.wanted));
        if (groups.length < page.value.length) isWhole = false;
        const every = scan.isBrief && !scan.isUnsized ? BRIEFER.find(({ after }) => seen >= after)!.every : 1;
        const names = groups.map((group) => group.names);
        seen += names.reduce((sum, { length }) => sum + length, 0);
        const facts = factsOf(names, every);
        facts.catch(discardAs('reported'));
        asked.push({ index, groups, facts, every, atMs: performance.now() });
      }
      const page = asked.shift();
      if (page === undefined) return isWhole && left.size === 0;
      const facts = await page.facts;
      const tookMs = (performance.now() - page.atMs) / PAGES_AT_ONCE;
      restMs = tookMs > BUSY_MS ? Math.min(tookMs, LONGEST_REST_MS) : 0; // half of its time stays for others
      let at = 0;
      for (const group of page.groups) {
        scan.onGroup(page.index, group, facts.slice(at, at + group.names.length), page.every);
        at += group.names.length;
      }
      await scan.afterPage?.((names) => pipe.unsizedFactsOf([PackedKeyNames.of(...names)]));
    }
  } catch (error) {
    if (signal.aborted) throw appError('cancelled', 'kit.call-cancelled');
    throw error;
  } finally {
    signal.removeEventListener('abort', closeAll);
    closeAll();
  }
}

interface AskedPage {
  readonly index: number;
  readonly groups: readonly KeySampleGroup[];
  readonly facts: Promise<readonly (KeyUsageStats | null)[]>;
  readonly every: number;
  readonly atMs: number;
}

function shareOf({ seen, total }: { readonly seen: number; readonly total: number }): number {
  return seen / Math.max(1, total);
}

function firstGroups(groups: readonly KeySampleGroup[], keys: number): readonly KeySampleGroup[] {
  let count = 0;
  const last = groups.findIndex(({ names }) => (count += names.length) >= keys);
  return last === -1 ? groups : groups.slice(0, last + 1);
}

function only(group: KeySampleGroup, wanted: KeyPattern | undefined): KeySampleGroup {
  if (wanted === undefined) return group;
  const names = group.names.filter(wanted);
  return { ...group, names, others: group.names.length - names.length };
}

/** Without READONLY, a replica of a cluster redirects to its primary. A server outside a cluster would count it as an error. */
export async function pipelineAllowingReplica(
  redis: RedisAccess,
  nodeId: string,
  commands: readonly RedisCommand[],
  options: RedisCommandOptions,
): ReturnType<RedisAccess['pipeline']> {
  const first = isNonClusterNodeId(nodeId) ? [] : [['READONLY']];
  return (await redis.pipeline(nodeId, [...first, ...commands], options)).slice(first.length);
}

/** Throws the first error among the replies. */
export async function sendReadonlyPipeline(
  redis: RedisAccess,
  nodeId: string,
  commands: readonly RedisCommand[],
  signal: AbortSignal,
): Promise<readonly RedisBufferReply[]> {
  const replies = await pipelineAllowingReplica(redis, nodeId, commands, {
    signal,
    timeoutMs: ANSWER_TIMEOUT_MS,
  });
  return replies.map((reply) => {
    if (reply instanceof Error) throw reply;
    return reply;
  });
}

/** Whether its keys lie in a table for each slot: since Redis 7.4 and Valkey 8, which calls itself 7.2.4 for old clients. */
export function hasPerSlotHashTables({ version }: Pick<RedisNode, 'version'>, isCluster: boolean): boolean {
  return isCluster && !isOlderVersion(version.replace(/^\D+/, ''), '7.4');
}
