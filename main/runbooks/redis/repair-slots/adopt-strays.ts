// Clients never see the keys of a slot on a node that does not own it, and those keys would reappear if the slot moved there. The owner gets those
// that it lacks. Where both have a key, the owner's value stays, and a differing copy is saved before it is deleted.

import { appError } from '../../../kit/app-error.ts';
import { isRedisError } from '../../../servers/redis/errors.ts';
import type { RedisAccess } from '../../../servers/redis/redis-access.ts';
import { migrateAuthArgs } from '../slots/migrate-keys.ts';
import { deleteStrayKeys } from '../slots/remove-copies.ts';
import type { RescueKeys } from '../slots/safety/rescue-keys.ts';
import { createMigrationMemoryGuard } from '../slots/safety/room-guard.ts';
import { memoryFootprintOfKeys } from '../slots/slot-keys.ts';

export async function moveStrayKeysToOwner(
  redis: RedisAccess,
  { slots, at, owner }: { readonly slots: readonly number[]; readonly at: string; readonly owner: string },
  {
    mayEvict,
    rescueKeys,
    signal,
  }: { readonly mayEvict: boolean; readonly rescueKeys: RescueKeys; readonly signal: AbortSignal },
): Promise<void> {
  const address = (await redis.viewOf(at)).find(({ id }) => id === owner);
  if (address === undefined) throw appError('conflict', 'redis.slots-changed-hands', { node: at });
  const login = migrateAuthArgs(redis, at);
  const room = await createMigrationMemoryGuard(redis, { from: at, to: owner, replicas: [], mayEvict });
  const strays = slots.map((slot) => ({ slot, owner }));
  await deleteStrayKeys(redis, at, strays, rescueKeys, async (database, key) => {
    signal.throwIfAborted();
    const access = redis.inDatabase(database);
    if (room.isTight) {
      const [, bytes] = await access.pipeline(at, [['ASKING'], ['MEMORY', 'USAGE', key, 'SAMPLES', '0']]);
      await room.require(memoryFootprintOfKeys([{ key, bytes: typeof bytes === 'number' ? bytes : 0 }]));
    }
    const place = [address.host, String(address.port), key, String(database), '30000'];
    const [reply] = await access.pipeline(at, [['MIGRATE', ...place, ...login]], { timeoutMs: 60_000 });
    if (reply instanceof Error && !isRedisError(reply, 'target-has-key')) throw reply;
    return !(reply instanceof Error);
  });
}
