// Finds reasons for a probe in what every poll reads anyway. A hint is no problem: it only says that asking more is worth its cost. Pure.

import { formatSlotRanges } from '../../../../shared/slots.ts';
import type { ObservedNode } from '../reading/compose-reading.ts';
import { numericInfoField, type RedisInfo } from '../reading/parse-info.ts';
import type { ClusterMap, ClusterMaps } from '../reading/peer-views.ts';
import { classifyCommandSender } from '../traffic/own-traffic.ts';
import { clocksOffIn } from '../../connect/server-clock.ts';
import { formatAddress } from '../../../../shared/address.ts';
import { hintsOf, MAPS_DIFFER, type Hint } from '../../connect/traffic/traffic-watch.ts';
import { isFragmented, isLargeBuffer, wasEmptiedBy } from './info-states.ts';
import { callsIn, parseCommandStats } from '../traffic/command-stats.ts';

/** In a larger cluster only problems lead to a probe, because comparing all nodes would delay every tick. */
const MAX_NODES = 44;
/** The default of `slowlog-log-slower-than`. */
const SLOW_MICROS = 10_000;

export function redisHints(nodes: readonly ObservedNode[], maps: ClusterMaps): readonly Hint[] {
  if (nodes.length > MAX_NODES) return [];
  const infoOf = (id: string | null) =>
    nodes.find(({ line, presence }) => line.id === id && presence === 'live')?.answer?.info;
  const ofNodes = nodes.flatMap(({ line: { id, primary, role } }) => {
    const [info, source] = [infoOf(id), infoOf(primary)];
    if (info === undefined) return [];
    return [
      ...hintsOf(id, 'state', { buffers: isLargeBuffer(numericInfoField(info, 'mem_clients_normal') ?? 0, info) }),
      ...hintsOf(id, 'load', { slow: slowSeconds(info) }),
      ...hintsOf(id, 'trace', {
        imports: role === 'primary' && slotChanges(info),
        monitors: callsIn(info, 'monitor'),
        fragmented: isFragmented(info),
        emptied: source !== undefined && maps.size === 0 && wasEmptiedBy(info, source),
      }),
    ];
  });
  return new Set([...maps.values()].map(ownersIn)).size > 1 ? [MAPS_DIFFER, ...ofNodes] : ofNodes;
}

function ownersIn(map: ClusterMap): string {
  return [...map.values()]
    .map(({ id, ranges }) => id + formatSlotRanges(ranges))
    .toSorted()
    .join();
}

/** How often it was sent CLUSTER SETSLOT, if it has ever taken in a key of a slot that it did not own. */
export function slotChanges(info: RedisInfo): number {
  if (!info.has('cmdstat_restore-asking') && !info.has('cmdstat_asking')) return 0;
  return info.has('cmdstat_cluster|setslot') ? callsIn(info, 'cluster|setslot') : 1;
}

/** The time spent in commands of applications that are slow on average. */
function slowSeconds(info: RedisInfo): number {
  const micros = parseCommandStats(info)
    .filter(
      (stat) =>
        stat.calls > 0 && stat.micros >= SLOW_MICROS * stat.calls && classifyCommandSender(stat.name) !== 'tools',
    )
    .reduce((sum, stat) => sum + stat.micros, 0);
  return Math.floor(micros / 1e6);
}

export function redisClocksOff(nodes: readonly ObservedNode[]): ReturnType<typeof clocksOffIn> {
  return clocksOffIn(
    nodes,
    ({ presence, answer }) => (presence === 'down' ? 0 : answer?.clockAheadMs),
    ({ endpoint, line }) => (endpoint ? formatAddress(endpoint) : line.id),
  );
}
