// Redis at a point in time: a scratch server replays the stream. A key is read there as the key browser reads it, with the same limits.

import { clusterTimeToMs, parseClusterTime } from '../../../shared/backups/moment.ts';
import type { KeyDetails } from '../../../shared/contract/redis/insight.ts';
import type { PointInTimePreviewRequest } from '../../../shared/contract/timeline.ts';
import { parseDateTime } from '../../../shared/input/date-time.ts';
import { resolveRedisDatabase } from '../../../shared/model/profile.ts';
import type { PreviewedValue, PointInTimePreviewResult } from '../../../shared/model/timeline.ts';
import { SlotOwners } from '../../backup/redis/restore/slot-owners.ts';
import { appError } from '../../kit/app-error.ts';
import type { RunbookContext } from '../../runbook/runbook.ts';
import { keyChangesSinceTime, readKeyAtPointInTime } from '../../runbooks/backup/restore/redis-state.ts';
import { readKeyValuePage } from '../redis-insight/key-details.ts';
import type { PreviewProgressCallback } from './preview.ts';

export async function previewRedisAtTime(
  context: RunbookContext,
  asked: PointInTimePreviewRequest,
  report: PreviewProgressCallback,
): Promise<PointInTimePreviewResult> {
  const { redis, profile, signal } = context;
  if (redis === null) throw appError('not_found', 'readings.profile-no-redis', { name: profile.name });
  const { value: moment, fault } = parseClusterTime(asked.at);
  if (fault) throw appError('bad_request', 'backup.no-date-time', { until: asked.at, cause: fault.cause });
  const time = { atMs: parseDateTime(asked.at).value ?? clusterTimeToMs(moment) };
  report('replaying');
  if (asked.key === undefined) {
    // As in a restore, a pattern means the connection's own database.
    const database = asked.redisDatabase ?? (asked.keys === undefined ? undefined : profile.redis?.database);
    const { expired, ...changes } = await keyChangesSinceTime({ ...context, redis }, time, {
      keys: asked.keys,
      database,
    });
    return { changes, expired };
  }
  const [key, database] = [Buffer.from(asked.key), resolveRedisDatabase(profile, asked.redisDatabase)];
  const past = await readKeyAtPointInTime(context, time, { key, database }, (scratch, node) =>
    readKeyValuePage(scratch.inDatabase(database), node, { key, from: '' }, signal),
  );
  const owners = new SlotOwners(redis);
  await owners.refresh();
  const now = await readKeyValuePage(redis.inDatabase(database), owners.of(key), { key, from: '' }, signal);
  const hasExpired = time.atMs + (past?.ttlMs ?? Infinity) <= context.clock.now();
  return { value: { past: past && { ...previewed(past), hasExpired }, now: now && previewed(now) } };
}

function previewed({
  type,
  elements,
  next,
  hidden,
}: Pick<KeyDetails, 'type' | 'elements' | 'next' | 'hidden'>): PreviewedValue {
  const lines = elements.map(({ name, value }) => (name === null ? value : `${name}: ${value}`));
  // Two servers list the same hash or set in different orders.
  if (type === 'hash' || type === 'set') lines.sort();
  return {
    type,
    text: lines.join('\n'),
    isCut: next !== null || hidden !== null || elements.some(({ isCut }) => isCut),
  };
}
