// One Redis server, as redis_exporter would tell of it.

import { AppError } from '../../../shared/errors.ts';
import type { PrometheusScrapeResponse } from '../../../shared/contract/metrics.ts';
import type { RedisAccess } from '../../servers/redis/redis-access.ts';
import { attachedReplicas, parseInfo, type RedisInfo } from '../../servers/redis/reading/parse-info.ts';
import { createMetricsPageBuilder, type MetricsPageBuilder } from './page.ts';
import {
  REDIS_EXPORTER_METRICS,
  REPLICA_EXPORTER_METRICS,
  type ExporterMetricMapping,
} from '../../servers/redis/exporter/exporter-names.ts';
import { parseCommandStats } from '../../servers/redis/traffic/command-stats.ts';

const TIMEOUT_MS = 5000;

export async function redisMetricsPage(redis: RedisAccess, nodeId: string): Promise<PrometheusScrapeResponse> {
  const page = createMetricsPageBuilder();
  try {
    const info = parseInfo(String(await redis.command(nodeId, ['INFO', 'everything'], { timeoutMs: TIMEOUT_MS })));
    put(page, info, REDIS_EXPORTER_METRICS);
    putIdentity(page, info);
    putDatabases(page, info);
    putReplicas(page, info);
    putCommands(page, info);
    if (info.get('cluster_enabled') === '1')
      put(
        page,
        parseInfo(String(await redis.command(nodeId, ['CLUSTER', 'INFO'], { timeoutMs: TIMEOUT_MS }))),
        REDIS_EXPORTER_METRICS,
      );
    page.put('redis_up', 1);
  } catch (error) {
    page.put('redis_up', Number(error instanceof AppError && error.details?.['reply'] !== undefined)); // a refusal is an answer
  }
  return page.print();
}

function put(
  page: MetricsPageBuilder,
  info: RedisInfo,
  fields: Readonly<Record<string, ExporterMetricMapping>>,
  labels = {},
): void {
  for (const [field, { metric, of = Number }] of Object.entries(fields)) {
    const value = info.get(field);
    if (value !== undefined) page.put(metric, of(value), labels);
  }
}

function putIdentity(page: MetricsPageBuilder, info: RedisInfo): void {
  const names = [
    'role',
    'redis_mode',
    'redis_version',
    'run_id',
    'tcp_port',
    'maxmemory_policy',
    'os',
    'master_replid',
  ];
  page.put('redis_instance_info', 1, Object.fromEntries(names.map((name) => [name, info.get(name) ?? ''])));
  if (info.get('role') !== 'slave') return;
  const primary = { master_host: info.get('master_host') ?? '', master_port: info.get('master_port') ?? '' };
  put(page, info, REPLICA_EXPORTER_METRICS, primary);
  page.put('redis_slave_info', 1, { ...primary, read_only: info.get('slave_read_only') ?? '' });
}

/** `db0:keys=1,expires=0,avg_ttl=0` */
function putDatabases(page: MetricsPageBuilder, info: RedisInfo): void {
  for (const [db, value] of info) {
    if (!/^db\d+$/.test(db)) continue;
    page.put('redis_db_keys', partOf(value, 'keys'), { db });
    page.put('redis_db_keys_expiring', partOf(value, 'expires'), { db });
  }
}

function putReplicas(page: MetricsPageBuilder, info: RedisInfo): void {
  for (const { host, port, state, offset } of attachedReplicas(info)) {
    const replica = { slave_ip: host, slave_port: String(port), slave_state: state };
    page.put('redis_connected_slave_offset_bytes', offset, replica);
  }
}

function putCommands(page: MetricsPageBuilder, info: RedisInfo): void {
  for (const { name: cmd, calls, micros, failed, rejected } of parseCommandStats(info)) {
    page.put('redis_commands_total', calls, { cmd });
    page.put('redis_commands_duration_seconds_total', micros / 1e6, { cmd });
    page.put('redis_commands_failed_calls_total', failed, { cmd });
    page.put('redis_commands_rejected_calls_total', rejected, { cmd });
  }
}

function partOf(value: string, name: string): number | null {
  const found = new RegExp(`(?:^|,)${name}=(\\d+)`).exec(value)?.[1];
  return found === undefined ? null : Number(found);
}
