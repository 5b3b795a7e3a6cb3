// The number of each shard, by which people and colours tell it. It stays while slots move, and goes to the replica that takes over: with
// numbers in the order of slots, half a map would change its colour with the first slot that moves.

import { shardsOf, type RedisNode } from '../../../../shared/model/redis.ts';
import { isStillInTopology, presentIn } from '../../../../shared/model/health.ts';
import { mapTableRows, putRow, changedRowIds, type RowsById } from '../../../../shared/wire/table.ts';

/** Node id of a primary → the number of its shard, from 0. */
export type ShardNumbers = Readonly<Record<string, number>>;

export function shardNumbers(nodes: RowsById<RedisNode>): ShardNumbers {
  const numbers: Record<string, number> = {};
  for (const { id, shardNumber } of presentIn(nodes)) if (shardNumber !== undefined) putRow(numbers, id, shardNumber);
  return numbers;
}

/**
 * `known`: from an earlier session, until this one has its own. Numbers are first given when every slot has an owner: while a cluster is
 * being made, the order of its nodes says nothing yet.
 */
export function withShardNumbers(
  nodes: RowsById<RedisNode>,
  before: RowsById<RedisNode>,
  known: ShardNumbers,
  slots: 'none' | 'some' | 'all',
): RowsById<RedisNode> {
  if (slots !== 'none' && presentIn(nodes).every(isNumberedRightly)) return nodes;
  const own = Object.entries(shardNumbers(before));
  const had = new Map((own.length > 0 ? own : Object.entries(known)).filter(([id]) => Object.hasOwn(nodes, id)));
  if (slots === 'none' || (slots === 'some' && had.size === 0)) return withNumbers(nodes, () => undefined);

  const shards = shardsOf(nodes);
  const numbers = new Map<string, number>();
  const taken = new Set<number>();
  const give = (id: string, number: number | undefined): void => {
    if (number === undefined || numbers.has(id) || taken.has(number)) return;
    numbers.set(id, number);
    taken.add(number);
  };
  // In the middle of a failover the former primary may still be told as one, without slots. A session that begins now knows nobody's past.
  const former = own.length > 0 ? [] : [...had.keys()].filter((id) => nodes[id]?.role === 'primary');
  for (const { primary, replicas } of shards) {
    if (primary.ranges.length === 0 || had.has(primary.id)) continue;
    for (const id of [before[primary.id]?.primary, ...replicas.map((replica) => replica.id), ...former])
      if (id && nodes[id]?.ranges.length === 0) give(primary.id, had.get(id));
  }
  for (const { primary } of shards) give(primary.id, had.get(primary.id));
  let free = 0;
  for (const { primary } of shards) {
    while (taken.has(free)) free += 1;
    give(primary.id, free);
  }
  return withNumbers(nodes, (id) => numbers.get(id));
}

/** Primaries keep their numbers, so this holds in nearly every tick. */
function isNumberedRightly({ role, shardNumber }: RedisNode): boolean {
  return (role === 'primary') === (shardNumber !== undefined);
}

/** A row that has its number already stays the very same. One that left keeps the number it had. */
function withNumbers(nodes: RowsById<RedisNode>, numberOf: (id: string) => number | undefined): RowsById<RedisNode> {
  const numbered = mapTableRows(nodes, (node, id) => {
    const number = numberOf(id);
    if (number === node.shardNumber || !isStillInTopology(node)) return node;
    const { shardNumber: _former, ...unnumbered } = node;
    return number === undefined ? unnumbered : { ...unnumbered, shardNumber: number };
  });
  return changedRowIds(numbered, nodes).length === 0 ? nodes : numbered;
}
