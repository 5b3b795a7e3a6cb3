// The nodes of Redis as rows: everything that is known of one, under the names that `--json` gives it.

import { formatAddress } from '../../address.ts';
import type { FleetState } from '../../model/fleet.ts';
import {
  redisFigure,
  redisFiguresByName,
  nodesInShardOrder,
  type FiguresRow,
  type RedisNode,
} from '../../model/redis.ts';
import { memoiseByObject } from '../../once-per.ts';
import { isBehind } from '../../readings/reading.ts';
import { REDIS_READINGS, REDIS_RATIO_READINGS } from '../../readings/redis.ts';
import { countSlots } from '../../slots.ts';
import {
  SERVER_HEALTH_COLUMN,
  REPLICATION_LAG_COLUMN,
  msSinceLastSeen,
  type LagUnavailableReason,
} from '../servers.ts';
import { columnsFromReadings, viewText, type ViewColumnsByField, type CellDisplayValue } from '../view.ts';

type View = Pick<FleetState, 'redisNodes' | 'redisFigures' | 'clock'>;
export type RedisNodeRow = ReturnType<typeof rowOf>;
export type RedisLagRow = ReturnType<typeof lagRowOf>;

export const redisNodeRows = memoiseByObject((fleet: View): readonly RedisNodeRow[] =>
  nodesInShardOrder(fleet.redisNodes).map(({ node, shard }) => rowOf(fleet, node, shard)),
);

/** The same with no more than the lag needs, for a screen that makes a thousand of them every second. */
export function redisLagRows(fleet: View): readonly RedisLagRow[] {
  return nodesInShardOrder(fleet.redisNodes).map(({ node, shard }) => lagRowOf(fleet, node, shard));
}

function rowOf(fleet: View, node: RedisNode, shard: number | null) {
  const figures = redisFiguresByName(fleet.redisFigures[node.id]);
  return {
    ...node,
    ...figures,
    ...lagRowOf(fleet, node, shard),
    figures,
    nodeId: node.id,
    primaryId: node.primary,
    slots: countSlots(node.ranges),
  };
}

function lagRowOf({ redisNodes, redisFigures, clock }: View, node: RedisNode, shard: number | null) {
  const primary = node.primary === null ? undefined : redisNodes[node.primary];
  const figures = redisFigures[node.id];
  const { lagMs, leastLagMs } = redisReplicaLag(node, figures);
  return {
    id: node.id,
    role: node.role,
    health: node.health,
    presence: node.presence,
    server: formatAddress(node),
    standing: node.presence,
    shard,
    primary: primary ? formatAddress(primary) : null,
    lagBytes: redisFigure(figures, 'lagBytes'),
    lagMs,
    leastLagMs,
    noFigure: lagMs === null ? whyNoLag(node) : null,
    silentMs: msSinceLastSeen(node, clock),
  };
}

/** Both are null for a primary, and where they are not known. A least lag below the alert tells nothing. */
export function redisReplicaLag({ role, presence }: RedisNode, figures: FiguresRow | undefined) {
  const row = role === 'replica' && presence !== 'down' ? figures : undefined;
  const leastMs = redisFigure(row, 'leastLagMs');
  return { lagMs: redisFigure(row, 'lagMs'), leastLagMs: isBehind({ lagMs: leastMs }) ? leastMs : null };
}

function whyNoLag({ presence, role, loadingMs, replicationLink }: RedisNode): LagUnavailableReason {
  if (presence === 'down' || presence === 'unread') return presence;
  if (role === 'primary') return 'primary';
  if (presence !== 'live') return presence;
  if (loadingMs !== null) return 'loading';
  if (replicationLink === 'syncing') return 'syncing';
  return replicationLink === 'down' ? 'link-down' : 'unknown';
}

type Memory = Pick<RedisNodeRow, 'usedMemoryBytes' | 'maxMemoryBytes'>;

/** 0 as its limit stands for none. */
export function memoryUsageCellValue({ usedMemoryBytes: used, maxMemoryBytes: limit }: Memory): CellDisplayValue {
  if (used === null || limit === null) return used;
  return limit === 0 ? viewText('memory.noLimit', { used }) : viewText('memory.of', { used, limit });
}

export const LAG_ROW_COLUMNS: ViewColumnsByField<RedisLagRow> = {
  server: { title: 'server' },
  role: { title: 'role', as: 'tag' },
  primary: { title: 'follows' },
  lagBytes: { title: REDIS_READINGS.lagBytes.title, as: REDIS_READINGS.lagBytes.as },
  lagMs: REPLICATION_LAG_COLUMN,
};

export const REDIS_COLUMNS: ViewColumnsByField<RedisNodeRow> = {
  ...columnsFromReadings<RedisNodeRow>(REDIS_READINGS),
  ...LAG_ROW_COLUMNS,
  health: SERVER_HEALTH_COLUMN,
  slots: { title: 'slots', as: 'number', value: ({ role, slots }) => (role === 'primary' ? slots : null) },
  usedMemoryBytes: { title: 'memory', as: 'bytes', value: memoryUsageCellValue },
  keysWithTtl: { ...REDIS_RATIO_READINGS.keysWithTtl, value: REDIS_RATIO_READINGS.keysWithTtl.of },
  maxMemoryPolicy: { title: 'policy' },
};
