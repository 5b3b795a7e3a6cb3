// What all nodes spend their time on, command by command; with what went wrong: errors they answered, and moments they stood still.

import type {
  CommandStatsList,
  RedisCommandStats,
  RedisErrorOrLatencyStat,
} from '../../../shared/contract/redis/insight.ts';
import type { Session } from '../../fleet/session.ts';
import { marsadCausedErrorCount, classifyCommandSender } from '../../servers/redis/traffic/own-traffic.ts';
import { parseInfo } from '../../servers/redis/reading/parse-info.ts';
import { queryEachRedisNode, type NodeReplies, type NodeReply } from './each-node.ts';
import { buildRankedList } from '../server-lists.ts';
import { parseCommandStats } from '../../servers/redis/traffic/command-stats.ts';

const MAX_ROWS = 300;
const MAX_TROUBLES = 200;

export async function readCommandStats(session: Session, atMs: number, signal: AbortSignal): Promise<CommandStatsList> {
  const asked = await queryEachRedisNode(
    session,
    [
      ['INFO', 'commandstats'],
      ['INFO', 'latencystats'],
      ['INFO', 'errorstats'],
      ['LATENCY', 'LATEST'],
      ['CONFIG', 'GET', 'latency-monitor-threshold'],
    ],
    signal,
  );
  const uses = mergeCommandStats(
    asked.answered.map(({ replies: [stats, latency] }) => usesOnNode(textOf(stats), textOf(latency))),
  );
  const thresholds = asked.answered.flatMap(({ replies }) =>
    Array.isArray(replies[4]) ? [String(replies[4][1])] : [],
  );
  const troubles = joinTroubles(asked.answered.flatMap(troublesOf)).toSorted(byHurt).slice(0, MAX_TROUBLES);
  const isKnown = asked.answered.length > 0 && asked.answered.every(tellsTroubles);
  return {
    ...buildRankedList(asked, uses, ({ totalMs }) => totalMs, {
      atMs,
      most: MAX_ROWS,
      isOfTools: ({ sender }) => sender === 'tools',
    }),
    troubles: troubles.length === 0 && !isKnown ? null : troubles,
    unwatched: thresholds.length === 0 ? null : thresholds.filter((threshold) => threshold === '0').length,
  };
}

type NodeUse = Omit<RedisCommandStats, 'sender' | 'share' | 'meanMs'>;

/** `latencyStats`: `latency_percentiles_usec_get:p50=1,p99=2,p99.9=3` */
function usesOnNode(commandStats: string, latencyStats: string): readonly NodeUse[] {
  const latencies = parseInfo(latencyStats);
  return parseCommandStats(parseInfo(commandStats)).map(({ name, calls, micros, failed, rejected }) => {
    const p99 = pairsOf(latencies.get(`latency_percentiles_usec_${name}`) ?? '').get('p99');
    return {
      command: name.replace('|', ' ').toUpperCase(),
      calls,
      totalMs: micros / 1000,
      p99Ms: p99 === undefined ? null : p99 / 1000,
      failed: failed ?? 0,
      rejected: rejected ?? 0,
    };
  });
}

export function mergeCommandStats(nodes: readonly (readonly NodeUse[])[]): readonly RedisCommandStats[] {
  const byCommand = Map.groupBy(nodes.flat(), ({ command }) => command);
  const allMs = nodes.flat().reduce((sum, { totalMs }) => sum + totalMs, 0);
  return [...byCommand].map(([command, uses]): RedisCommandStats => {
    const sumOf = (figure: 'calls' | 'totalMs' | 'failed' | 'rejected'): number =>
      uses.reduce((sum, use) => sum + use[figure], 0);
    const [calls, totalMs] = [sumOf('calls'), sumOf('totalMs')];
    const p99s = uses.flatMap(({ p99Ms }) => p99Ms ?? []);
    return {
      command,
      sender: classifyCommandSender(command.toLowerCase().replace(' ', '|')),
      calls,
      totalMs,
      meanMs: calls === 0 ? 0 : totalMs / calls,
      p99Ms: p99s.length === 0 ? null : Math.max(...p99s),
      share: allMs === 0 ? 0 : totalMs / allMs,
      failed: sumOf('failed'),
      rejected: sumOf('rejected'),
    };
  });
}

function tellsTroubles({ replies: [, , errors, latest] }: NodeReplies): boolean {
  return !(errors instanceof Error) && !(latest instanceof Error);
}

function troublesOf({ server, replies }: NodeReplies): readonly RedisErrorOrLatencyStat[] {
  const [stats, , errors, latest] = replies;
  const errorRows = [...parseInfo(textOf(errors))].flatMap(([field, value]): readonly RedisErrorOrLatencyStat[] => {
    if (!field.startsWith('errorstat_')) return [];
    const name = field.slice('errorstat_'.length);
    const count =
      (pairsOf(value).get('count') ?? 0) - (name === 'ERR' ? marsadCausedErrorCount(parseInfo(textOf(stats))) : 0);
    if (count <= 0) return [];
    return [{ id: `error ${name}`, kind: 'error', name, server, nodes: 1, count, worstMs: null, lastMs: null }];
  });
  const latencyRows = (Array.isArray(latest) ? latest : []).flatMap((event): readonly RedisErrorOrLatencyStat[] => {
    if (!Array.isArray(event)) return [];
    const name = String(event[0]);
    const times = { worstMs: Number(event[3]), lastMs: Number(event[1]) * 1000 };
    return [{ id: `latency ${name}`, kind: 'latency', name, server, nodes: 1, count: null, ...times }];
  });
  return [...latencyRows, ...errorRows];
}

/** Makes one row of what several nodes tell, and names the node where it is worst. */
function joinTroubles(troubles: readonly RedisErrorOrLatencyStat[]): readonly RedisErrorOrLatencyStat[] {
  return [...Map.groupBy(troubles, ({ id }) => id).values()].map((same) => {
    const [worst] = same.toSorted(byHurt);
    const latest = same.flatMap(({ lastMs }) => lastMs ?? []);
    return {
      ...worst!,
      nodes: same.length,
      count: worst!.count === null ? null : same.reduce((sum, { count }) => sum + (count ?? 0), 0),
      lastMs: latest.length === 0 ? null : Math.max(...latest),
    };
  });
}

/** Moments of standing still first: every client felt them. */
function byHurt(a: RedisErrorOrLatencyStat, b: RedisErrorOrLatencyStat): number {
  return (b.worstMs ?? 0) - (a.worstMs ?? 0) || (b.count ?? 0) - (a.count ?? 0);
}

function pairsOf(value: string): ReadonlyMap<string, number> {
  return new Map(
    value.split(',').map((pair): [string, number] => {
      const at = pair.indexOf('=');
      return [pair.slice(0, at), Number(pair.slice(at + 1))];
    }),
  );
}

function textOf(reply: NodeReply | undefined): string {
  return Buffer.isBuffer(reply) ? reply.toString() : '';
}
