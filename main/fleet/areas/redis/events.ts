// What happened to a Redis Cluster between two readings: failovers, nodes, slots, the cluster's state.

import { formatAddress } from '../../../../shared/address.ts';
import type { FleetState } from '../../../../shared/model/fleet.ts';
import { isPresent, presentIn, type FleetEvent } from '../../../../shared/model/health.ts';
import {
  holdsKeys,
  isBeingMet,
  serviceOf,
  shardsOf,
  type RedisNode,
  type RedisSummary,
} from '../../../../shared/model/redis.ts';
import { isSame } from '../../../../shared/wire/same.ts';
import { byId, renewedIn, rowsIn } from '../../../../shared/wire/table.ts';
import { countSlots, slotsIn } from '../../../../shared/slots.ts';
import { event, labelOf, presenceEvents } from '../event.ts';

type Nodes = FleetState['redisNodes'];

export function redisEvents(before: FleetState, after: FleetState): FleetEvent[] {
  const atMs = after.clock.atMs;
  const [was, is] = [before.redisNodes, after.redisNodes];
  const promoted = promotions(was, is);
  const known = presentIn(is).some(isBeingMet) ? byId(Object.values(is).filter((node) => !isBeingMet(node))) : is;
  return [
    ...(before.trouble.redis === null ? [] : [event(atMs, 'healthy', 'redis.reachable', 'all')]),
    ...presenceEvents(atMs, 'redis.node', was, known, ({ role }) => (role === 'primary' ? 'critical' : 'attention')),
    ...promoted.map((promotion) => failoverEvent(was, promotion, atMs)),
    ...lossEvents(was, is, atMs),
    ...slotEvents(was, is, promoted, atMs),
    ...stateEvents(before, after, atMs),
  ];
}

/** Of a thousand nodes few have anything new to say. */
function renewed(nodes: Nodes, others: Nodes): RedisNode[] {
  return renewedIn(nodes, others)
    .map((id) => nodes[id]!)
    .filter(isPresent);
}

interface Promotion {
  readonly node: RedisNode;
  /** The primary it replaced. */
  readonly from: string;
}

function promotions(before: Nodes, after: Nodes): Promotion[] {
  return renewed(after, before)
    .filter((node) => holdsKeys(node) && before[node.id]?.role === 'replica')
    .flatMap((node) => {
      const from = before[node.id]!.primary;
      return from === null ? [] : [{ node, from }];
    });
}

function failoverEvent(before: Nodes, { node, from }: Promotion, atMs: number): FleetEvent {
  const shard = shardsOf(before).find(({ primary }) => primary.id === from);
  return event(atMs, 'attention', 'redis.failover', node.id, {
    shard: (shard?.index ?? 0) + 1,
    from: labelOf(before, from),
    to: formatAddress(node),
    epoch: node.configEpoch,
  });
}

/** The loss may be read later than the failover: a primary that was cut off tells what it took when it answers again. */
function lossEvents(before: Nodes, after: Nodes, atMs: number): FleetEvent[] {
  return renewed(after, before).flatMap(({ id, lostBytes, ...node }) =>
    lostBytes === undefined || before[id]?.lostBytes !== undefined
      ? []
      : [event(atMs, 'critical', 'redis.writes-lost', id, { server: formatAddress(node), lostBytes })],
  );
}

/** Slots that went from one primary to another, without those that a failover took along. */
function slotEvents(before: Nodes, after: Nodes, promoted: readonly Promotion[], atMs: number): FleetEvent[] {
  return movedSlots(before, after)
    .filter(({ from, to }) => !promoted.some(({ node, from: replaced }) => node.id === to && replaced === from))
    .map(({ from, to, count }) => {
      const values = { count, from: labelOf(before, from), to: labelOf(after, to) };
      return event(atMs, 'healthy', 'redis.slots-moved', `${from}-${to}`, values);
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
  return renewed(nodes, others).filter(({ id, ranges }) => !isSame(ranges, others[id]?.ranges));
}

function ownersOf(nodes: readonly RedisNode[]): ReadonlyMap<number, string> {
  return new Map(nodes.flatMap(({ id, ranges }) => slotsIn(ranges).map((slot) => [slot, id] as const)));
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
  const toldMs = (kind: string): number =>
    rowsIn(events).reduce((last, { title, atMs: ms }) => (title.key === kind ? Math.max(last, ms) : last), 0);
  const isLost = toldMs('event.redis.slots-lost') > toldMs('event.redis.slots-back');
  if (isLost && redis.slotsCovered === redis.slotsAssigned)
    return [event(atMs, 'healthy', 'redis.slots-back', 'served')];
  const unserved = presentIn(redisNodes).filter((node) => node.role === 'primary' && serviceOf(node) === 'unserved');
  const count = unserved.reduce((sum, { ranges }) => sum + countSlots(ranges), 0);
  return isLost || count === 0 ? [] : [event(atMs, 'critical', 'redis.slots-lost', 'served', { count })];
}

function clusterEvents(
  was: RedisSummary['state'] | undefined,
  is: RedisSummary['state'] | undefined,
  atMs: number,
): FleetEvent[] {
  if (is === 'fail' && was !== 'fail') return [event(atMs, 'critical', 'redis.state-fail', 'state')];
  if (is === 'ok' && was === 'fail') return [event(atMs, 'healthy', 'redis.state-ok', 'state')];
  return [];
}
