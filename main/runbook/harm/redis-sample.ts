// Reads the counters of every Redis node for the harm check. It only sends INFO.

import { formatAddress } from '../../../shared/address.ts';
import type { RedisNode } from '../../../shared/model/redis.ts';
import { fieldsBeginning, InfoText, numberOf, type Info } from '../../redis/reading/parse-info.ts';
import { errorCountsIn, isRefusalCode } from '../../redis/health/refusal-counter.ts';
import type { RedisAccess } from '../../redis/redis-access.ts';
import type { RunbookContext } from '../runbook.ts';
import { boardOf, outcomeOf, SAMPLE_TIMEOUT_MS, unlessUnread, type Sample, type ServerSample } from './sample.ts';

/** Commands that can remove a key, also by taking its last element. FLUSHALL and FLUSHDB are never routine. */
const REMOVING = /^cmdstat_[^|]*(del|unlink|pop|rem|trim|expire|move|rename|store$|getex)[^|]*$/i;
const FULL_SHARE = 0.9;

export async function sampleRedis(context: RunbookContext, redis: RedisAccess): Promise<Sample> {
  const outcome = await outcomeOf(redis.read({ isExact: true }));
  const nodes = outcome.kind === 'read' ? Object.values(outcome.reading.nodes) : [];
  const samples = await Promise.all(nodes.map((node) => sampleNode(redis, node).catch(unlessUnread)));
  const servers = samples.filter((sample) => sample !== null);
  const primaries = servers.filter(({ isPrimary }) => isPrimary);
  const isCounted =
    primaries.length > 0 &&
    nodes.every(({ role, ranges }, at) => role !== 'primary' || ranges.length === 0 || samples[at]);
  return {
    area: 'redis',
    atMs: context.clock.now(),
    board: boardOf(context, { redis: outcome }),
    servers,
    stored: isCounted ? primaries.reduce((sum, { stored }) => sum + stored, 0) : null,
  };
}

async function sampleNode(redis: RedisAccess, node: RedisNode): Promise<ServerSample | null> {
  if (node.presence !== 'live') return null;
  const replies = await redis.pipeline(node.id, [['INFO'], ['INFO', 'commandstats']], { timeoutMs: SAMPLE_TIMEOUT_MS });
  const info = new InfoText(replies.filter((reply) => !(reply instanceof Error)).join(''));
  if (info.get('loading') !== '0') return null;
  const figure = (field: string): number => numberOf(info, field) ?? 0;
  return {
    id: info.get('run_id') ?? node.id,
    name: formatAddress(node),
    uptimeMs: (figure('uptime_in_seconds') + 1) * 1000,
    isPrimary: info.get('role') === 'master',
    isFull: figure('maxmemory') > 0 && figure('used_memory') >= figure('maxmemory') * FULL_SHARE,
    stored: sumOf(info, 'db', /^db\d+$/, 'keys'),
    // Keys that expire while a server restarts are dropped as it loads, and no counter has them.
    uncertain: sumOf(info, 'db', /^db\d+$/, 'expires'),
    counters: {
      evicted: figure('evicted_keys'),
      expired: figure('expired_keys') + figure('expired_subkeys') + figure('expired_fields'),
      deleted: sumOf(info, 'cmdstat_', REMOVING, 'calls'),
      ...Object.fromEntries([...errorCountsIn(info)].filter(([code]) => isRefusalCode(code))),
    },
  };
}

/** Adds up one part of lines such as `db0:keys=3,expires=1`. */
function sumOf(info: Info, prefix: string, fields: RegExp, part: string): number {
  const pattern = new RegExp(`(?:^|,)${part}=(\\d+)`);
  return [...fieldsBeginning(info, prefix)]
    .filter(([field]) => fields.test(field))
    .reduce((sum, [, value]) => sum + Number(pattern.exec(value)?.[1] ?? 0), 0);
}
