// What of a connection will be full soon, as the last hours tell.

import type { FleetState } from '../../../shared/model/fleet.ts';
import type { CapacityForecast } from '../../../shared/model/alerting/alert.ts';
import { redisFigure } from '../../../shared/model/redis.ts';
import type { RecordedFigure } from '../../../shared/readings/recorded.ts';
import type { HistoryFile } from './history-file.ts';
import { toTrendPoints, predictLimitReachedMs } from './outlook.ts';
import { readHistorySeries } from './read-history.ts';

const HOUR_MS = 3_600_000;
const LOOKED_MS = 6 * HOUR_MS;
const POINTS = 72;

export function forecastCapacity(
  file: HistoryFile,
  profileId: string,
  state: FleetState,
  nowMs: number,
): readonly CapacityForecast[] {
  const soon = (
    kind: CapacityForecast['kind'],
    figure: RecordedFigure,
    endOf: (subject: string) => number | null,
  ): CapacityForecast[] => {
    const asked = { profileId, figure, fromMs: nowMs - LOOKED_MS, toMs: nowMs, points: POINTS, most: 1000 };
    const reported = readHistorySeries(file, asked);
    return reported.lines.flatMap((line) => {
      const end = endOf(line.subject);
      const fullAtMs = end === null ? null : predictLimitReachedMs(toTrendPoints(line, reported), end);
      return fullAtMs === null ? [] : [{ kind, subject: line.subject, fullAtMs }];
    });
  };
  return [
    ...soon('disk', 'mongo.diskFreeBytes', () => 0),
    ...soon('memory', 'redis.usedMemoryBytes', (id) => noEvictionMemoryLimit(state, id)),
  ];
}

/** Where a server refuses writes. One that evicts is meant to be full, and a replica takes what its primary sends: null. */
export function noEvictionMemoryLimit({ redisNodes, redisFigures }: FleetState, id: string): number | null {
  const node = redisNodes[id];
  if (node?.maxMemoryPolicy !== 'noeviction' || node.role !== 'primary') return null;
  return redisFigure(redisFigures[id], 'maxMemoryBytes') || null;
}
