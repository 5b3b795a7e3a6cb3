// The map of a cluster for a user who may not run CLUSTER NODES. It comes from CLUSTER SLOTS, or else from the redirections that every client
// gets. Neither says whether a node has failed, so such a map never counts as a node's view of its peers.

import { formatAddress } from '../../../../shared/address.ts';
import { AppError } from '../../../../shared/errors.ts';
import type { RedisSummary } from '../../../../shared/model/redis.ts';
import { hasSlot, SLOT_COUNT, slotOfKey, slotsInRanges, toSlotRanges } from '../../../../shared/slots.ts';
import { isRedisError, toRedisError } from '../errors.ts';
import type { RedisBufferReply, RedisEndpoint } from '../redis-access.ts';
import type { NodeConnection } from '../wire/node-connection.ts';
import type { ClusterNodeLine } from '../reading/parse-cluster-nodes.ts';
import { seedNodePlaceholder } from '../reading/replication-group.ts';

export interface SlotMap {
  readonly source: NonNullable<RedisSummary['mapSource']>;
  readonly lines: readonly ClusterNodeLine[];
}

interface SlotOwner extends RedisEndpoint {
  readonly id: string;
}

/** A reply to CLUSTER SLOTS. It has no primaries without slots, and no replicas that have failed. */
export function parseClusterSlots(reply: readonly RedisBufferReply[], asked: RedisEndpoint): ClusterNodeLine[] {
  const lines = new Map<string, ClusterNodeLine>();
  for (const range of reply.filter((each) => Array.isArray(each))) {
    const [from, to, ...nodes] = range;
    const [primary, ...replicas] = nodes.filter((each) => Array.isArray(each)).map((node) => ownerOf(node, asked));
    if (primary === undefined) continue;
    const before = lines.get(primary.id)?.ranges ?? [];
    const slots = slotsInRanges([...before, { from: Number(from), to: Number(to) }]);
    lines.set(primary.id, { ...lineOf(primary, asked), ranges: toSlotRanges(slots) });
    for (const replica of replicas)
      lines.set(replica.id, { ...lineOf(replica, asked), role: 'replica', primary: primary.id });
  }
  return [...lines.values()];
}

function ownerOf([host, port, id]: readonly RedisBufferReply[], asked: RedisEndpoint): SlotOwner {
  const endpoint = endpointOf(String(host ?? ''), Number(port), asked);
  return { ...endpoint, id: id ? String(id) : idOf(endpoint) };
}

/** A node without an address of its own is on the host that the client has connected to. */
function endpointOf(host: string, port: number, asked: RedisEndpoint): RedisEndpoint {
  return { host: host === '' || host === '?' ? asked.host : host, port };
}

/** Stands in for an id that the user may not read. An id with a colon would stand for a server outside a cluster. */
function idOf(endpoint: RedisEndpoint): string {
  return formatAddress(endpoint).replaceAll(':', '_');
}

function lineOf(owner: SlotOwner, asked: RedisEndpoint): ClusterNodeLine {
  return { ...seedNodePlaceholder(owner, owner.id), isMyself: formatAddress(owner) === formatAddress(asked) };
}

let keyOfEachSlot: readonly string[] | undefined;

function findKeyOfEachSlot(): readonly string[] {
  const keys = Array.from<string>({ length: SLOT_COUNT });
  for (let number = 0, left = SLOT_COUNT; left > 0; number += 1) {
    const key = `marsad:${number}`;
    const slot = slotOfKey(key);
    if (keys[slot] === undefined) left -= 1;
    keys[slot] ??= key;
  }
  return keys;
}

/** Few enough that other clients of the node hardly wait. */
const SLOTS_AT_ONCE = 1024;

/** Null if the user may read neither. `known`: the last map, which is kept while the ends of its ranges have the same owners. */
export async function readSlotMap(
  connection: NodeConnection,
  timeoutMs: number,
  known?: SlotMap,
): Promise<SlotMap | null> {
  if (known?.source !== 'redirections') {
    const [slots] = await connection.send([['CLUSTER', 'SLOTS']], { timeoutMs });
    if (Array.isArray(slots)) return { source: 'slots', lines: parseClusterSlots(slots, connection.endpoint) };
  } else {
    const ends = known.lines.flatMap(({ ranges }) => ranges.flatMap(({ from, to }) => [from, to]));
    const isKnown = ({ id, ranges }: ClusterNodeLine): boolean =>
      slotsInRanges(ranges).every((slot) => known.lines.some((line) => line.id === id && hasSlot(line.ranges, slot)));
    if ((await readOwners(connection, ends, timeoutMs))?.every(isKnown)) return known;
  }
  const lines = await readOwners(connection, slotsInRanges([{ from: 0, to: SLOT_COUNT - 1 }]), timeoutMs);
  return lines && { source: 'redirections', lines };
}

/**
 * Sends MEMORY USAGE for one key of each slot, because that counts as no cache miss. The node either replies, or names the owner. Null if it
 * refuses any of the keys: a part of the map would show slots without an owner.
 */
async function readOwners(
  connection: NodeConnection,
  slots: readonly number[],
  timeoutMs: number,
): Promise<ClusterNodeLine[] | null> {
  const asked = connection.endpoint;
  const keys = (keyOfEachSlot ??= findKeyOfEachSlot());
  /** The node's own slots are under the empty address. */
  const slotsByAddress = new Map<string, number[]>();
  // An error for each of 11,000 redirections would take longer than all the rest, so those to one node share one.
  const errors = new Map<string, AppError>();
  function toError(reply: Error): AppError {
    const kind = reply.message.replace(/^MOVED \d+/, '');
    return errors.get(kind) ?? errors.set(kind, toRedisError(reply, asked)).get(kind)!;
  }
  // The first batch has one key, so that a user who may not read it causes only one refusal.
  for (let from = 0, to = 1; from < slots.length; from = to, to += SLOTS_AT_ONCE) {
    const batch = slots.slice(from, to);
    const commands = batch.map((slot) => ['MEMORY', 'USAGE', keys[slot]!]);
    for (const [index, reply] of (await connection.send(commands, { timeoutMs, toError })).entries()) {
      const address = !(reply instanceof AppError) || isRedisError(reply, 'ASK') ? '' : reply.details?.['movedTo'];
      if (typeof address !== 'string') return null;
      if (!slotsByAddress.has(address)) slotsByAddress.set(address, []);
      slotsByAddress.get(address)!.push(batch[index]!);
    }
  }
  return [...slotsByAddress].map(([address, own]) => {
    const colon = address.lastIndexOf(':'); // Redis writes an IPv6 address without brackets
    const endpoint =
      address === '' ? asked : endpointOf(address.slice(0, colon), Number(address.slice(colon + 1)), asked);
    return { ...lineOf({ ...endpoint, id: idOf(endpoint) }, asked), ranges: toSlotRanges(own) };
  });
}
