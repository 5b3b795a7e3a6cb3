// Redis in the fleet.

import { clusterSumIfComplete } from '../../../../shared/readings/cache-totals.ts';
import { presentIn } from '../../../../shared/model/health.ts';
import type { FleetState } from '../../../../shared/model/fleet.ts';
import { isInClusterHandshake, redisFigure, type RedisNode } from '../../../../shared/model/redis.ts';
import { REDIS_READINGS } from '../../../../shared/readings/redis.ts';
import { REDIS_CLUSTER_READINGS } from '../../../../shared/readings/totals.ts';
import { chartedFiguresIn, type FleetArea, type ChartSample, type PollTick } from '../area.ts';
import { LATE_SERVER_PRESENCE, roundFigureRows, markServersUnresponsive, updateServerPresence } from '../rows.ts';
import { redisEvents } from './events.ts';
import { redisFigureProblems, redisNodeProblems, redisHostProblems } from './node-problems.ts';
import { redisSentinelProblems } from './sentinel-problems.ts';
import { redisReplicaProblems } from './replica-problems.ts';
import { redisServiceProblems } from './service-problems.ts';
import { withShardNumbers } from './shard-numbers.ts';
import { redisShardProblems } from './shard-problems.ts';
import { SLOT_COUNT } from '../../../../shared/slots.ts';
import { errorWording } from '../../../kit/app-error.ts';

/** Of a node that left its cluster: its slots are somebody else's now. */
const GONE = { ranges: [], open: [], flags: [], linkState: 'disconnected' } as const;

export const REDIS_FLEET_AREA: FleetArea = {
  name: 'redis',
  part: 'redis',
  join: joinRedis,
  problems: [
    redisShardProblems,
    redisNodeProblems,
    redisServiceProblems,
    redisReplicaProblems,
    redisSentinelProblems,
    redisFigureProblems,
    redisHostProblems,
  ],
  events: redisEvents,
  charts: {
    'redis-lag': plottedReplicas,
    'cache-cluster': (state) =>
      state.redis === null
        ? []
        : [
            ...chartedFiguresIn(REDIS_CLUSTER_READINGS, 'cache-cluster').map((figure): ChartSample => [
              'cluster',
              figure,
              REDIS_CLUSTER_READINGS[figure].of(state),
            ]),
            ...chartedFiguresIn(REDIS_READINGS, 'cache-cluster').map((figure): ChartSample => [
              'cluster',
              figure,
              clusterSumIfComplete(state, figure),
            ]),
          ],
  },
};

function joinRedis(
  { redis: summary, redisNodes, clock }: FleetState,
  { redis, shards, removed = [], endedMs }: PollTick,
): Partial<FleetState> {
  switch (redis.kind) {
    case 'read': {
      const { nodes, figures } = redis.reading;
      const { slotsAssigned } = redis.reading.summary;
      const slots = slotsAssigned === 0 ? 'none' : slotsAssigned < SLOT_COUNT ? 'some' : 'all';
      const times = { beforeMs: clock.atMs, nowMs: endedMs };
      // A node that is being met has a made-up id for a moment. Nobody has left when that goes.
      const isForgotten = (node: RedisNode): boolean => isInClusterHandshake(node) || removed.includes(node.id);
      const present = updateServerPresence(redisNodes, nodes, times, GONE, isForgotten);
      return {
        redis: redis.reading.summary,
        redisNodes: withShardNumbers(present, redisNodes, shards ?? {}, slots),
        redisFigures: roundFigureRows(figures, Object.values(REDIS_READINGS)),
      };
    }
    case 'failed': {
      // Nobody is left to say whether they are down: the console may have lost its network.
      const known = { trouble: errorWording(redis.error), troubleCode: redis.error.code };
      const unread = { presence: 'unread', ...known, peers: null, loadingMs: null } as const;
      return {
        redis: summary && { ...summary, health: 'unknown', state: 'unknown', agreeing: 0 },
        redisNodes: markServersUnresponsive(redisNodes, unread, clock.atMs),
        redisFigures: {},
      };
    }
    case 'late':
      return { redisNodes: markServersUnresponsive(redisNodes, LATE_SERVER_PRESENCE, clock.atMs), redisFigures: {} };
    case 'same':
      return {};
  }
}

function plottedReplicas(state: FleetState): ChartSample[] {
  const figures = chartedFiguresIn(REDIS_READINGS, 'redis-lag');
  const replicas = presentIn(state.redisNodes).filter(({ role }) => role === 'replica');
  const ids = replicas.map(({ id }) => id).sort();
  return ids.flatMap((id) => figures.map((name): ChartSample => [id, name, redisFigure(state.redisFigures[id], name)]));
}
