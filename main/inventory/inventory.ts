// Reads who uses the servers of a connection, and for what. It changes nothing. Plans, advice and the screen all ask here.

import type { Inventory, InventorySystem } from '../../shared/model/apps/inventory.ts';
import { systemClock } from '../kit/system-clock.ts';
import type { ServerContext } from '../steps/step.ts';
import type { InventoryRequest } from './reading.ts';

export interface InventoryOptions extends Partial<Omit<InventoryRequest, 'declarations' | 'watch' | 'signal'>> {
  /** Absent: all that the connection has. */
  readonly systems?: readonly InventorySystem[];
}

/** Most workers that poll do so at least once a second. */
const WATCH_MS = 1500;

/** The one database that is looked at, if any. Addresses end in `/0` by habit, and a worker in another database must not go unseen. */
export const inventoryDatabaseOf = ({ redis }: ServerContext['profile']): number | undefined =>
  redis?.database || undefined;

/** A server that does not answer, and a command that is refused, are named in the result. Rejects if no server of a system answers. */
export async function readInventory(
  { profile, redis, mongo, clock, signal, readDeclarations, lastWatch }: ServerContext,
  { depth = 'usage', watchMs = WATCH_MS, systems = ['redis', 'mongo'], ...more }: InventoryOptions = {},
): Promise<Inventory> {
  const [declarations = [], watch = null] = await Promise.all([
    readDeclarations?.(),
    depth === 'applications' ? null : lastWatch?.(),
  ]);
  const request = { ...more, depth, watchMs, signal, declarations, watch };
  const read = await Promise.all([
    redis &&
      systems.includes('redis') &&
      import('./redis.ts').then((own) =>
        own.readRedisInventory(redis, systemClock, inventoryDatabaseOf(profile), request),
      ),
    mongo && systems.includes('mongo') && import('./mongo.ts').then((own) => own.readMongoInventory(mongo, request)),
  ]);
  const parts = read.filter((part) => part !== null && part !== false);
  return {
    atMs: clock.now(),
    ...(more.withRecords && watch && { watchedMs: watch.atMs }),
    applications: parts.flatMap(({ applications }) => applications),
    holds: parts.flatMap(({ holds }) => holds),
    groups: parts.flatMap(({ groups }) => groups),
    isWhole: parts.every(({ isWhole }) => isWhole),
    gaps: parts.flatMap(({ gaps }) => gaps),
    unread: parts.flatMap(({ unread }) => unread),
  };
}
