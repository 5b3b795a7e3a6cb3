// Replays Redis up to a point in time on a scratch server, and compares the result with the live data.

import type { KeyDetails } from '../../../shared/contract/redis/insight.ts';
import type { PointInTimePreviewRequest } from '../../../shared/contract/timeline.ts';
import { askForKeyName } from '../../../shared/input/key-name.ts';
import { resolveRedisDatabase } from '../../../shared/model/profile.ts';
import type { PreviewedValue, PointInTimePreviewResult } from '../../../shared/model/timeline.ts';
import type { PreviewProgressCallback, ReplayContext } from '../context.ts';
import { RestoreParameters } from './plan/parameters.ts';
import { readRestoreRequest } from './plan/read-request.ts';
import { SlotOwners } from '../../servers/redis/keys/slot-owners.ts';
import { appError } from '../../kit/app-error.ts';
import type { RedisAccess } from '../../servers/redis/redis-access.ts';
import { keyChangesSinceTime, readKeyAtPointInTime } from '../scratch/replay-redis.ts';

type KeyPage = Pick<KeyDetails, 'type' | 'elements' | 'next' | 'hidden'>;
type KeyPageReader = (
  redis: RedisAccess,
  node: string,
  asked: { key: Buffer; from: string },
  signal: AbortSignal,
) => Promise<KeyPage | null>;

/** With a `key` it reads that key on both sides, through `readKeyValuePage`. Without, it counts the keys that have changed since. */
export async function compareReplayedWithLive(
  context: ReplayContext,
  asked: PointInTimePreviewRequest,
  report: PreviewProgressCallback,
  readKeyValuePage: KeyPageReader,
): Promise<PointInTimePreviewResult> {
  const { redis, profile, signal } = context;
  if (redis === null) throw appError('not_found', 'readings.profile-no-redis', { name: profile.name });
  const { at: until, branch, keys: redisKeys, redisDatabase } = asked;
  const typed = { what: 'redis', until, branch, redisStop: asked.isMark ? 'mark' : 'time', redisKeys, redisDatabase };
  const { when, options } = (await readRestoreRequest(context, RestoreParameters.parse(typed))).redis!;
  const { time } = when as Extract<typeof when, { kind: 'time' }>;
  report('replaying');
  if (asked.key === undefined) {
    const { expired, ...changes } = await keyChangesSinceTime({ ...context, redis }, time, options);
    return { changes, expired };
  }
  const database = resolveRedisDatabase(profile, asked.redisDatabase);
  const owners = await SlotOwners.read(redis);
  const read = async (name: Uint8Array) => {
    const key = Buffer.from(name);
    const pageOf = (access: RedisAccess, node: string) =>
      readKeyValuePage(access.inDatabase(database), node, { key, from: '' }, signal);
    const past = await readKeyAtPointInTime(context, time, { key, database }, pageOf);
    const now = await pageOf(redis, owners.of(key));
    return {
      past: past?.page ? { ...previewed(past.page), hasExpired: past.hasExpired } : null,
      now: now && previewed(now),
    };
  };
  return { value: await askForKeyName(asked.key, read, ({ past, now }) => (past ?? now) !== null) };
}

function previewed({ type, elements, next, hidden }: KeyPage): PreviewedValue {
  const lines = elements.map(({ name, value }) => (name === null ? value : `${name}: ${value}`));
  // Two servers list the same hash or set in different orders.
  if (type === 'hash' || type === 'set') lines.sort();
  return {
    type,
    text: lines.join('\n'),
    isCut: next !== null || hidden !== null || elements.some(({ isCut }) => isCut),
  };
}
