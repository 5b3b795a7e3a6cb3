// Reads from INFO the counters that the traffic rules judge. Pure.

import { EVER_FAILED, REFUSALS, type Counters } from '../../connect/traffic/traffic-watch.ts';
import { isMonitoringCommand, parseErrorStats, refusalsAndEvictionsIn } from '../health/refusal-counter.ts';
import { closedConnectionsIn, numericInfoField, totalKeyspaceCounts, type RedisInfo } from '../reading/parse-info.ts';
import { OWN_TRAFFIC_MARKER_COMMAND } from '../wire/work-mark.ts';
import { classifyCommandSender } from './own-traffic.ts';
import { callsIn, parseCommandStats } from './command-stats.ts';

/** Each successful call of these counts as at least one change. */
export const CERTAIN_WRITES = [
  'setex',
  'psetex',
  'mset',
  'incr',
  'incrby',
  'decr',
  'hset',
  'hincrby',
  'lpush',
  'rpush',
  'xadd',
];

/** The commands that fill a queue, those with which workers wait for it, and the others that take from it. */
export const QUEUES = [
  {
    adds: ['lpush', 'rpush'],
    waits: ['blpop', 'brpop', 'blmove', 'blmpop', 'brpoplpush'],
    takes: ['lpop', 'rpop', 'lmove', 'lmpop', 'rpoplpush', 'ltrim', 'lrem'],
  },
  { adds: ['xadd'], waits: ['xreadgroup'], takes: ['xread', 'xack', 'xclaim', 'xautoclaim'] },
] as const;

function isOfApplications(command: string): boolean {
  return (
    !isMonitoringCommand(command) && (command.startsWith('cluster|') || classifyCommandSender(command) !== 'tools')
  );
}

export const flushesIn = (info: RedisInfo): number => callsIn(info, 'flushall') + callsIn(info, 'flushdb');

export const subscriptionsIn = (info: RedisInfo): number =>
  ['pubsub_channels', 'pubsub_patterns', 'pubsubshard_channels'].reduce(
    (sum, field) => sum + (numericInfoField(info, field) ?? 0),
    0,
  );

interface NodeContext {
  /** The INFO of its primary. */
  readonly source?: RedisInfo | undefined;
  readonly idleTimeoutSeconds?: number | undefined;
}

const plainWritesIn = (info: RedisInfo): number =>
  ['set', 'setnx', ...CERTAIN_WRITES].reduce((sum, name) => sum + callsIn(info, name), 0);

export function countersIn(info: RedisInfo, { source, idleTimeoutSeconds = 0 }: NodeContext = {}): Counters {
  const counters = new Map<string, number>();
  const add = (name: string, count: number): unknown => counters.set(name, (counters.get(name) ?? 0) + count);
  const figure = (field: string): number => numericInfoField(info, field) ?? 0;
  for (const { name: command, calls, micros, ...stat } of parseCommandStats(info)) {
    const [rejected, failed] = [stat.rejected ?? 0, stat.failed ?? 0];
    add('attributed', rejected + failed);
    if (command.toUpperCase() === OWN_TRAFFIC_MARKER_COMMAND) add('own', calls);
    if (!isOfApplications(command)) continue;
    add(EVER_FAILED, command.startsWith('cluster|') ? 0 : failed);
    add('calls', calls + rejected);
    add(`calls:${command}`, calls + rejected);
    add(`failures:${command}`, rejected + failed);
    add(`micros:${command}`, micros);
    add('micros', micros);
  }
  for (const [code, count] of parseErrorStats(info)) add(`code:${code}`, count);
  add(REFUSALS, refusalsAndEvictionsIn(info));
  if (info.get('role') === 'master') add('flushes', flushesIn(info));
  // Each probe closes one connection, and lists the clients once.
  add('closed', closedConnectionsIn(info) - callsIn(info, 'client|list') - callsIn(info, 'client'));
  add('kills', callsIn(info, 'client|kill'));
  add('idleTimeout', idleTimeoutSeconds);
  if (source && info.get('slave_read_only') === '0') {
    add('localWrites', plainWritesIn(info) - plainWritesIn(source));
    add('caughtUpBytes', figure('slave_repl_offset') - (numericInfoField(source, 'master_repl_offset') ?? 0));
    add('isWritableReplica', 1);
    add(EVER_FAILED, 1);
  }
  add('subscriptions', subscriptionsIn(info));
  add('unreadBytes', figure('client_recent_max_output_buffer'));
  add('forks', figure('total_forks'));
  add('forkMicros', figure('latest_fork_usec'));
  add('delayedFsyncs', figure('aof_delayed_fsync'));
  add('uptime', figure('uptime_in_seconds'));
  add('dataBytes', figure('used_memory_dataset'));
  if (figure('maxmemory') === 0 || !info.get('maxmemory_policy')?.startsWith('allkeys'))
    add('freeBytes', (figure('maxmemory') || figure('total_system_memory')) - figure('used_memory'));
  const { keys, keysWithTtl } = totalKeyspaceCounts(info);
  add('keys', keys ?? 0);
  add('keysWithTtl', keysWithTtl ?? 0);
  add('saves', numericInfoField(info, 'rdb_saves') ?? figure('rdb_last_save_time'));
  add('blocked', figure('blocked_clients'));
  add('savedAt', figure('rdb_last_save_time'));
  add('changes', figure('rdb_changes_since_last_save'));
  add('isPrimary', Number(info.get('role') === 'master'));
  // The totals of a server whose workers have just gone still look healthy.
  if (figure('blocked_clients') === 0)
    for (const name of QUEUES.flatMap(({ waits }) => waits)) add(EVER_FAILED, counters.get(`calls:${name}`) ?? 0);
  add(EVER_FAILED, counters.get('calls:watch') ?? 0);
  add('errors', figure('total_error_replies'));
  add('connections', figure('total_connections_received'));
  // Marsad names each of its own.
  add('unnamedConnections', figure('total_connections_received') - callsIn(info, 'client|setname'));
  add('hellos', callsIn(info, 'hello'));
  add('clients', figure('connected_clients'));
  add('dropped', figure('evicted_clients'));
  for (const buffer of ['output', 'query']) add('dropped', figure(`client_${buffer}_buffer_limit_disconnections`));
  add('countsDrops', Number(info.has('client_output_buffer_limit_disconnections')));
  add('outputDrops', figure('client_output_buffer_limit_disconnections'));
  add('inputBytes', figure('total_net_input_bytes'));
  add('peakAboveUse', figure('used_memory_peak') - figure('used_memory'));
  if (info.has('total_net_repl_output_bytes'))
    add('bytes', figure('total_net_output_bytes') - figure('total_net_repl_output_bytes'));
  return counters;
}
