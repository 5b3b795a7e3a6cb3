// What happened to a Redis Cluster between two readings: failovers, nodes, slots, refusals, lost keys, the cluster's state.

import { formatAddress } from '../../../../shared/address.ts';
import type { FleetState } from '../../../../shared/model/fleet.ts';
import { isStillInTopology, presentIn, type FleetEvent, type Health } from '../../../../shared/model/health.ts';
import {
  isDataBearingPrimary,
  isInClusterHandshake,
  redisFigure,
  slotServingStatus,
  shardsOf,
  type RedisNode,
  type RedisSummary,
} from '../../../../shared/model/redis.ts';
import { isJsonEqual } from '../../../../shared/wire/same.ts';
import { indexById, changedRowIds, rowsOfTable } from '../../../../shared/wire/table.ts';
import { countSlots, slotsInRanges } from '../../../../shared/slots.ts';
import { createFleetEvent, serverLabelById, serverPresenceEvents } from '../event.ts';
import type { FleetEventKind } from '../../../../shared/texts/texts.ts';

type Nodes = FleetState['redisNodes'];

export function redisEvents(before: FleetState, after: FleetState, agreed = before): FleetEvent[] {
  const atMs = after.clock.atMs;
  const [was, is] = [before.redisNodes, after.redisNodes];
  const promoted = promotions(was, is);
  const known = presentIn(is).some(isInClusterHandshake)
    ? indexById(Object.values(is).filter((node) => !isInClusterHandshake(node)))
    : is;
  return [
    ...(before.trouble.redis === null ? [] : [createFleetEvent(atMs, 'healthy', 'redis.reachable', 'all')]),
    ...serverPresenceEvents(
      atMs,
      'redis.node',
      was,
      known,
      ({ role }) => (role === 'primary' ? 'critical' : 'attention'),
      downKind,
    ),
    ...promoted.map((promotion) => failoverEvent(was, promotion, atMs)),
    ...lossEvents(was, is, atMs),
    ...refusalEvents(was, is, atMs),
    ...keyEvents(before, after, atMs),
    ...slotEvents(
      agreed.redisNodes,
      is,
      agreed.redisNodes === was ? promoted : promotions(agreed.redisNodes, is),
      atMs,
    ),
    ...stateEvents(before, after, atMs),
  ];
}

function downKind({ flags, troubleCode }: RedisNode): 'redis.node-failed' | 'redis.node-down' {
  return flags.includes('fail') && troubleCode === null ? 'redis.node-failed' : 'redis.node-down';
}

/** Of a thousand nodes few have anything new to say. */
function renewed(nodes: Nodes, others: Nodes): RedisNode[] {
  return changedRowIds(nodes, others)
    .map((id) => nodes[id]!)
    .filter(isStillInTopology);
}

interface Promotion {
  readonly node: RedisNode;
  /** The primary it replaced. */
  readonly from: string;
}

function promotions(before: Nodes, after: Nodes): Promotion[] {
  return renewed(after, before)
    .filter((node) => isDataBearingPrimary(node) && before[node.id]?.role === 'replica')
    .flatMap((node) => {
      const from = before[node.id]!.primary;
      return from === null ? [] : [{ node, from }];
    });
}

function failoverEvent(before: Nodes, { node, from }: Promotion, atMs: number): FleetEvent {
  const shard = shardsOf(before).find(({ primary }) => primary.id === from);
  return createFleetEvent(atMs, 'attention', 'redis.failover', node.id, {
    shard: (shard?.index ?? 0) + 1,
    from: serverLabelById(before, from),
    to: formatAddress(node),
    epoch: node.configEpoch,
  });
}

/** The loss may be read later than the failover: a primary that was cut off tells what it took when it answers again. */
function lossEvents(before: Nodes, after: Nodes, atMs: number): FleetEvent[] {
  return renewed(after, before).flatMap(({ id, lostBytes, ...node }) =>
    lostBytes === undefined || before[id]?.lostBytes !== undefined
      ? []
      : [createFleetEvent(atMs, 'critical', 'redis.writes-lost', id, { server: formatAddress(node), lostBytes })],
  );
}

/** CLUSTERDOWN is told once for the whole cluster. A node that cannot be read has not stopped refusing. */
function refusalEvents(before: Nodes, after: Nodes, atMs: number): FleetEvent[] {
  const codesOf = (node: RedisNode | undefined): string[] =>
    node?.refusals?.flatMap(({ code, evidence }) => (code === 'CLUSTERDOWN' || evidence === 'script' ? [] : code)) ??
    [];
  return renewed(after, before).flatMap((node) => {
    const [was, is] = [codesOf(before[node.id]), codesOf(node)];
    const reported = (health: Health, kind: 'redis.refuses' | 'redis.accepts') => (code: string) =>
      createFleetEvent(atMs, health, kind, `${node.id}-${code}`, { server: formatAddress(node), code });
    return [
      ...is.filter((code) => !was.includes(code)).map(reported('critical', 'redis.refuses')),
      ...was.filter((code) => node.presence === 'live' && !is.includes(code)).map(reported('healthy', 'redis.accepts')),
    ];
  });
}

/** A nearly empty node halves its keys in ordinary use. */
const FEWEST_KEYS_LOST = 100;

/** A primary lost most of its keys between two consecutive readings, and not by a migration: a flush or a mass expiry. */
function keyEvents(before: FleetState, after: FleetState, atMs: number): FleetEvent[] {
  return presentIn(after.redisNodes)
    .filter(isDataBearingPrimary)
    .flatMap((node) => {
      const was = before.redisNodes[node.id];
      const from = redisFigure(before.redisFigures[node.id], 'keys');
      const to = redisFigure(after.redisFigures[node.id], 'keys');
      if (was === undefined || from === null || to === null || from - to < Math.max(FEWEST_KEYS_LOST, from / 2))
        return [];
      const isMigrating = was.open.length + node.open.length > 0 || !isJsonEqual(was.ranges, node.ranges);
      if (isMigrating || node.loadingMs !== null) return [];
      return [
        createFleetEvent(atMs, 'attention', 'redis.keys-fell', node.id, { server: formatAddress(node), from, to }),
      ];
    });
}

/** Slots that went from one primary to another, without those that a failover took along. */
function slotEvents(before: Nodes, after: Nodes, promoted: readonly Promotion[], atMs: number): FleetEvent[] {
  return movedSlots(before, after)
    .filter(({ from, to }) => !promoted.some(({ node, from: replaced }) => node.id === to && replaced === from))
    .map(({ from, to, count }) => {
      const values = { count, from: serverLabelById(before, from), to: serverLabelById(after, to) };
      return createFleetEvent(atMs, 'healthy', 'redis.slots-moved', `${from}-${to}`, values);
    });
}

interface Move {
  readonly from: string;
  readonly to: string;
  readonly count: number;
}

/** From owner to owner; slots that nobody owned on either side are no move. */
function movedSlots(before: Nodes, after: Nodes): Move[] {
  const [losers, gainers] = [withOtherSlots(before, after), withOtherSlots(after, before)];
  if (losers.length === 0 || gainers.length === 0) return [];
  const [owners, now] = [ownersOf(losers), ownersOf(gainers)];
  const moves = new Map<string, Move>();
  for (const [slot, from] of owners) {
    const to = now.get(slot);
    if (to === undefined || from === to) continue;
    const pair = `${from} ${to}`;
    moves.set(pair, { from, to, count: (moves.get(pair)?.count ?? 0) + 1 });
  }
  return [...moves.values()];
}

/** Those of `nodes` that have other slots in `others`. */
function withOtherSlots(nodes: Nodes, others: Nodes): RedisNode[] {
  return renewed(nodes, others).filter(({ id, ranges }) => !isJsonEqual(ranges, others[id]?.ranges));
}

function ownersOf(nodes: readonly RedisNode[]): ReadonlyMap<number, string> {
  return new Map(nodes.flatMap(({ id, ranges }) => slotsInRanges(ranges).map((slot) => [slot, id] as const)));
}

function stateEvents(before: FleetState, after: FleetState, atMs: number): FleetEvent[] {
  const [was, is] = [before.redis?.state, after.redis?.state];
  return [...serviceEvents(before, after, atMs), ...clusterEvents(was, is, atMs)];
}

/**
 * Until a replica takes over, nobody serves the slots of a primary that died; the cluster says so only later.
 * A primary that is merely late may serve: it neither begins nor ends anything.
 */
function serviceEvents({ events }: FleetState, { redis, redisNodes }: FleetState, atMs: number): FleetEvent[] {
  if (redis?.mode !== 'cluster') return [];
  const lastMs = (kind: FleetEventKind): number =>
    rowsOfTable(events).reduce((last, event) => (event.kind === kind ? Math.max(last, event.atMs) : last), 0);
  const isLost = lastMs('redis.slots-lost') > lastMs('redis.slots-back');
  if (isLost && redis.slotsCovered === redis.slotsAssigned)
    return [createFleetEvent(atMs, 'healthy', 'redis.slots-back', 'served')];
  const unserved = presentIn(redisNodes).filter(
    (node) => node.role === 'primary' && slotServingStatus(node) === 'unserved',
  );
  const count = unserved.reduce((sum, { ranges }) => sum + countSlots(ranges), 0);
  return isLost || count === 0 ? [] : [createFleetEvent(atMs, 'critical', 'redis.slots-lost', 'served', { count })];
}

function clusterEvents(
  was: RedisSummary['state'] | undefined,
  is: RedisSummary['state'] | undefined,
  atMs: number,
): FleetEvent[] {
  if (is === 'fail' && was !== 'fail') return [createFleetEvent(atMs, 'critical', 'redis.state-fail', 'state')];
  if (is === 'ok' && was === 'fail') return [createFleetEvent(atMs, 'healthy', 'redis.state-ok', 'state')];
  return [];
}
