// A primary that restarts comes back with what its files held, so it may have lost batches that a revert counts as done.

import { journalKey } from '../../../../shared/model/runs/journal-key.ts';
import { parseInfo } from '../../../servers/redis/reading/parse-info.ts';
import { WHILE_LATE } from '../../../servers/redis/reading/read-with-retry.ts';
import type { RedisAccess } from '../../../servers/redis/redis-access.ts';
import type { RunContext } from '../../context.ts';
import { retry } from '../../../../shared/errors/retry.ts';

const RUN_IDS = journalKey<Readonly<Record<string, string>>>('redis-run-ids');

/** The result tells whether a primary may have restarted since the run's first try. One that is replaced or silent may have. */
export async function watchRedisRestarts(context: RunContext): Promise<() => Promise<boolean>> {
  const before = context.recorded(RUN_IDS) ?? (await readRunIds(context.redis!));
  await context.record(RUN_IDS, before);
  return async () => {
    const now = await readRunIds(context.redis!);
    return Object.entries(before).some(([node, runId]) => now[node] !== runId);
  };
}

async function readRunIds(redis: RedisAccess): Promise<Readonly<Record<string, string>>> {
  const { nodes } = await retry(() => redis.read({ maxAgeMs: 2000 }), WHILE_LATE);
  const primaries = Object.values(nodes).filter(({ role }) => role === 'primary');
  const asking = primaries.map(async ({ id }) => {
    // A primary that has failed keeps its role in the map.
    const runId = parseInfo(String(await redis.command(id, ['INFO', 'server']).catch(() => ''))).get('run_id');
    return runId === undefined ? [] : [[id, runId] as const];
  });
  return Object.fromEntries((await Promise.all(asking)).flat());
}
