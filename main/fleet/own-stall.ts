// A console that was asleep or starved finds its questions timed out, through no fault of the servers. What it reads right afterwards
// counts as late, not as bad news, and it says that it stood still.

import type { Clock } from '../../shared/clock.ts';
import type { FleetState } from '../../shared/model/fleet.ts';
import type { FleetEvent } from '../../shared/model/health.ts';
import { rowsOfTable } from '../../shared/wire/table.ts';
import { SERVER_DOWN_AFTER_MS } from '../servers/connect/server-watch.ts';
import type { PollTick } from './areas/area.ts';
import { eventOfKind } from '../../shared/texts/texts.ts';

type Readings = Pick<PollTick, 'redis' | 'mongo'>;

/** On a machine that stalls all the time, a real outage must still be told. */
const MAX_DOUBTED_TICKS = 5;
/** A stall this long is a hole in the history, and is told even if nothing was misread. */
const LONG_STALL_MS = 30_000;
const LATE = { kind: 'late' } as const;

/** Returns what is called with the readings of each tick. */
export function createProcessStallFilter(clock: Clock, tell: (event: Omit<FleetEvent, 'id' | 'atMs'>) => void) {
  let doubted = 0;
  let isReported = false;
  return (before: FleetState, startedMs: number, { redis, mongo }: Readings): Readings => {
    const stalledMs = clock.stalledMs?.(clock.now() - startedMs + SERVER_DOWN_AFTER_MS) ?? 0;
    if (stalledMs === 0 || before.clock.tick === 0) {
      [doubted, isReported] = [0, false];
      return { redis, mongo };
    }
    const isRedisWorse =
      redis.kind === 'read'
        ? hasFallenSilent(before.redisNodes, redis.reading.nodes)
        : redis.kind === 'failed' && !before.trouble.redis;
    const isMongoWorse =
      mongo.kind === 'read'
        ? hasFallenSilent(before.mongoMembers, mongo.reading.members)
        : mongo.kind === 'failed' && !before.trouble.mongo;
    const isWorse = isRedisWorse || isMongoWorse;
    if (!isReported && (isWorse || stalledMs >= LONG_STALL_MS)) {
      isReported = true;
      tell({ area: 'operations', health: 'unknown', ...eventOfKind('console.stalled', { stalledMs }) });
    }
    doubted = isWorse ? doubted + 1 : 0;
    if (doubted > MAX_DOUBTED_TICKS) return { redis, mongo };
    return { redis: isRedisWorse ? LATE : redis, mongo: isMongoWorse ? LATE : mongo };
  };
}

type Servers = Readonly<Record<string, { readonly presence: string }>>;

function hasFallenSilent(before: Servers, now: Servers): boolean {
  const isSilent = ({ presence }: Servers[string]): boolean => presence === 'down' || presence === 'unread';
  return rowsOfTable(now).filter(isSilent).length > rowsOfTable(before).filter(isSilent).length;
}
