// The whole Redis as one cache: sums over the nodes that hold its data. A replica's memory and keys are copies and are not
// added. Every total tells of how many nodes it is: a sum without one of them is no smaller cluster, only a smaller reading.

import { presentIn } from '../model/health.ts';
import type { FleetState, LookupOwner } from '../model/fleet.ts';
import {
  redisFigureColumnIndex,
  isDataBearingPrimary,
  isNonClusterNodeId,
  type FiguresRow,
  type RedisNode,
} from '../model/redis.ts';
import { memoiseByObject } from '../once-per.ts';
import { rowsOfTable } from '../wire/table.ts';
import { ratioOrNull } from './reading.ts';
import type { RedisFigure } from './redis.ts';

type View = Pick<FleetState, 'redisNodes' | 'redisFigures' | 'lookupOwner'>;

export interface CacheTotals {
  /** Nodes that gave their figures, of all that hold data. */
  readonly read: number;
  readonly all: number;
  /** Hits ÷ lookups over the last minute, 0–1. Null while nobody looks anything up. */
  readonly hitRatio: number | null;
  /** False while there are too few lookups for the ratio to say anything. */
  readonly isHitRatioTelling: boolean;
  readonly lookupOwner: LookupOwner;
  /** So much of the last minute is not in the ratio, because Marsad itself looked up keys: the longest time of any server. */
  readonly leftOutMs: number;
  readonly opsPerSecond: number | null;
  readonly usedMemoryBytes: number | null;
  /** 0: at least one node has no maxmemory, so there is no limit to speak of. */
  readonly maxMemoryBytes: number | null;
  readonly keys: number | null;
  readonly keysWithTtl: number | null;
  readonly evictedPerSecond: number | null;
  readonly expiredPerSecond: number | null;
}

/** What is known, of the nodes that answered. */
export function cacheTotals(view: View): CacheTotals {
  const holders = rowsOfHolders(view);
  const sum = (figure: RedisFigure): number | null => totalOf(holders, figure).sum;
  const limits = totalOf(holders, 'maxMemoryBytes');
  return {
    read: totalOf(holders, 'usedMemoryBytes').known,
    all: holders.length,
    hitRatio: hitRatioOf(view),
    isHitRatioTelling: hasEnoughCacheLookups(view),
    lookupOwner: view.lookupOwner ?? 'cache',
    leftOutMs: lookupsIn(view.redisFigures).leftOutMs,
    opsPerSecond: sum('opsPerSecond'),
    usedMemoryBytes: sum('usedMemoryBytes'),
    maxMemoryBytes: limits.sum,
    keys: sum('keys'),
    keysWithTtl: sum('keysWithTtl'),
    evictedPerSecond: sum('evictedPerSecond'),
    expiredPerSecond: sum('expiredPerSecond'),
  };
}

/** For charts: null as soon as one node is missing, so that they show a gap and not a dip. */
export function clusterSumIfComplete(view: View, figure: RedisFigure): number | null {
  const holders = rowsOfHolders(view);
  const { sum, known } = totalOf(holders, figure);
  return known < holders.length ? null : sum;
}

/** As {@link clusterSumIfComplete}. */
export function clusterHitRatioIfComplete(view: View): number | null {
  return clusterSumIfComplete(view, 'usedMemoryBytes') === null ? null : hitRatioOf(view);
}

/** With less traffic than this in the whole cluster a hit ratio says nothing. */
const MIN_LOOKUPS_PER_SECOND = 5;

/** Lookups of every server count: replicas answer reads, too. */
export function hasEnoughCacheLookups({ redisFigures }: View): boolean {
  return lookupsIn(redisFigures).perSecond >= MIN_LOOKUPS_PER_SECOND;
}

function hitRatioOf({ redisFigures }: View): number | null {
  return lookupsIn(redisFigures).hitRatio;
}

/** Each server's ratio of the last minute is weighed by how much was asked of it. Where that is not known, all count alike. */
const lookupsIn = memoiseByObject((figures: View['redisFigures']) => {
  let [perSecond, weighed, weight, ratios, servers, leftOutMs] = [0, 0, 0, 0, 0, 0];
  const [ofLookups, ofLeftOut] = [redisFigureColumnIndex('lookupsPerSecond'), redisFigureColumnIndex('leftOutMs')];
  const [ofRatio, ofHits, ofMisses] = [
    redisFigureColumnIndex('hitRatio'),
    redisFigureColumnIndex('hitsPerSecond'),
    redisFigureColumnIndex('missesPerSecond'),
  ];
  for (const row of rowsOfTable(figures)) {
    const ratio = row[ofRatio] ?? null;
    const lookups = row[ofLookups] ?? (row[ofHits] ?? 0) + (row[ofMisses] ?? 0);
    leftOutMs = Math.max(leftOutMs, row[ofLeftOut] ?? 0);
    perSecond += lookups;
    if (ratio === null) continue;
    weighed += ratio * lookups;
    weight += lookups;
    ratios += ratio;
    servers += 1;
  }
  return { perSecond, leftOutMs, hitRatio: weight > 0 ? weighed / weight : ratioOrNull(ratios, servers) };
});

/** Outside a cluster a replica has all keys, too: it stands in for a primary that cannot be read. */
const holdersOf = memoiseByObject((redisNodes: View['redisNodes']): readonly RedisNode[] => {
  const nodes = presentIn(redisNodes);
  const holders = nodes.filter(isDataBearingPrimary);
  if (holders.some(({ presence }) => presence === 'live') || !Object.keys(redisNodes).some(isNonClusterNodeId))
    return holders;
  const standIn = nodes.find(({ presence }) => presence === 'live');
  return standIn === undefined ? holders : [standIn];
});

function rowsOfHolders({ redisNodes, redisFigures }: View): readonly (FiguresRow | undefined)[] {
  return holdersOf(redisNodes).map(({ id }) => redisFigures[id]);
}

/** Adds up those that are known, and counts them. Where one node has no limit of its memory, all together have none. */
function totalOf(rows: readonly (FiguresRow | undefined)[], figure: RedisFigure) {
  const column = redisFigureColumnIndex(figure);
  let [sum, known, hasZero] = [0, 0, false];
  for (const row of rows) {
    const value = row?.[column] ?? null;
    if (value === null) continue;
    sum += value;
    known += 1;
    hasZero ||= value === 0;
  }
  return { known, sum: known === 0 ? null : figure === 'maxMemoryBytes' && hasZero ? 0 : sum };
}

/** Of those that are known. Null where none is: that is not 0. */
export function sumIgnoringNulls(values: readonly (number | null)[]): number | null {
  const known = values.filter((value) => value !== null);
  return known.length === 0 ? null : known.reduce((sum, value) => sum + value, 0);
}
