// From Redis 8.4, a node hides its keys of slots that it neither owns nor imports from COUNTKEYSINSLOT, GETKEYSINSLOT, SCAN and KEYS. DBSIZE
// still counts them, so the difference says how many there are. It does not say in which slots they lie.

import { slotsInRanges, SLOT_COUNT } from '../../../../shared/slots.ts';
import { parseClusterNodes } from '../reading/parse-cluster-nodes.ts';
import { numericInfoField, parseInfo, replyFields } from '../reading/parse-info.ts';
import type { RedisBufferReply, RedisCommand } from '../redis-access.ts';

/** Sends the commands to one node in one write. A refusal is an error in its place, or is left out. */
type Pipeline = (commands: readonly RedisCommand[]) => Promise<readonly (RedisBufferReply | Error)[]>;

const MAX_ATTEMPTS = 6;

/**
 * Returns 0 for a server that hides nothing. Returns null where the number is unknown: an atomic slot migration hides keys for a while, or clients
 * changed the keys during every attempt.
 */
export async function countHiddenKeys(send: Pipeline): Promise<number | null> {
  let previous: number | null = null;
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
    const [state] = await send([['CLUSTER', 'INFO']]);
    if (state === undefined || state instanceof Error) return null;
    const info = parseInfo(String(state));
    // Hiding came with atomic slot migration, and so did this field.
    const tasks = numericInfoField(info, 'cluster_slot_migration_active_tasks');
    if (tasks === null) return 0;
    if (tasks > 0 || info.get('cluster_slot_migration_active_trim_running') !== '0') return null;
    const hidden = await countOnce(send);
    // Writes and migrations can falsify one count, but hardly two by the same amount.
    if (hidden !== null && hidden === previous) return hidden;
    previous = hidden;
  }
  return null;
}

async function countOnce(send: Pipeline): Promise<number | null> {
  const [nodes = ''] = await send([['CLUSTER', 'NODES']]);
  const self = parseClusterNodes(String(nodes)).find(({ isMyself }) => isMyself);
  if (self?.role !== 'primary') return null;
  const owned = slotsInRanges(self.ranges);
  const imported = self.open.filter(({ slot }) => !owned.includes(slot)).map(({ slot }) => slot);
  const countIn = (slot: number): RedisCommand => ['CLUSTER', 'COUNTKEYSINSLOT', String(slot)];
  // The server executes the few commands of the first form without a write between them. The second is for users who may not send SLOT-STATS.
  for (const ofOwned of [[['CLUSTER', 'SLOT-STATS', 'SLOTSRANGE', '0', String(SLOT_COUNT - 1)]], owned.map(countIn)]) {
    const commands = [['DBSIZE'], ...ofOwned, ...imported.map(countIn), ['DBSIZE']];
    const replies = await send(commands);
    if (replies.length < commands.length || replies.some((reply) => reply instanceof Error)) continue;
    const hidden = replies.slice(1, -1).reduce<number>((left, reply) => left - keysIn(reply), Number(replies[0]));
    return replies[0] === replies.at(-1) && hidden >= 0 ? hidden : null;
  }
  return null;
}

/** SLOT-STATS answers `[[slot, ['key-count', 3, …]], …]`. */
function keysIn(reply: RedisBufferReply | Error): number {
  if (!Array.isArray(reply)) return Number(reply);
  return reply.reduce<number>(
    (sum, entry) => sum + Number(replyFields(Array.isArray(entry) ? entry[1] : []).get('key-count')),
    0,
  );
}
