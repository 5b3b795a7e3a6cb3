// Finds in INFO that clients fail, or cause far more work than results, whatever the cause may be. It asks the servers nothing.

import { formatAddress } from '../../../../shared/address.ts';
import type { TrafficReport } from '../../../../shared/model/health.ts';
import type { RedisNode } from '../../../../shared/model/redis.ts';
import { farAboveOthers } from '../../../../shared/readings/reading.ts';
import {
  BUSY_SHARE,
  growsFasterThan,
  isFailing,
  joinTrafficReports,
  TrafficWatch,
  type Counters,
  type Growth,
  type TrafficRule,
  EVER_FAILED,
} from '../../connect/traffic/traffic-watch.ts';
import { isMonitoringCommand, isRequestError, parseErrorStats } from '../health/refusal-counter.ts';
import { infoFieldsWithPrefix, numericInfoField, type RedisInfo } from '../reading/parse-info.ts';
import { OWN_TRAFFIC_MARKER_COMMAND } from '../wire/work-mark.ts';
import { classifyCommandSender } from './own-traffic.ts';

/** In a larger fleet, parsing the statistics of every command would delay each poll. */
const MAX_NODES = 200;
const COSTLY_MICROS = 1000;
const LARGE_REPLIES = { eachBytes: 256 * 1024, bytesPerSecond: 4 * 2 ** 20 } as const;
const HOT_CALLS_PER_SECOND = 500;
/** Libraries send CLIENT SETINFO twice when they connect, which older servers do not know. */
const HANDSHAKE_ERRORS = 2;

function isOfApplications(command: string): boolean {
  return (
    !isMonitoringCommand(command) && (command.startsWith('cluster|') || classifyCommandSender(command) !== 'tools')
  );
}

function countersIn(info: RedisInfo): Counters {
  const counters = new Map<string, number>();
  const add = (name: string, count: number): unknown => counters.set(name, (counters.get(name) ?? 0) + count);
  const figure = (field: string): number => numericInfoField(info, field) ?? 0;
  for (const [field, stat] of infoFieldsWithPrefix(info, 'cmdstat_')) {
    const command = field.slice('cmdstat_'.length);
    const [calls = 0, micros = 0, , rejected = 0, failed = 0] = stat
      .split(',')
      .map((pair) => Number(pair.split('=')[1]));
    add('attributed', rejected + failed);
    if (command.toUpperCase() === OWN_TRAFFIC_MARKER_COMMAND) add('own', calls);
    if (!isOfApplications(command)) continue;
    add(EVER_FAILED, command.startsWith('cluster|') ? 0 : failed);
    add('calls', calls + rejected);
    add(`calls:${command}`, calls + rejected);
    add(`failures:${command}`, rejected + failed);
    add(`micros:${command}`, micros);
    if (command.startsWith('flush') && info.get('role') === 'master') add('flushes', calls);
  }
  for (const [code, count] of parseErrorStats(info)) add(`code:${code}`, count);
  add('errors', figure('total_error_replies'));
  add('connections', figure('total_connections_received'));
  add('clients', figure('connected_clients'));
  add('dropped', figure('evicted_clients'));
  for (const buffer of ['output', 'query']) add('dropped', figure(`client_${buffer}_buffer_limit_disconnections`));
  if (info.has('total_net_repl_output_bytes'))
    add('bytes', figure('total_net_output_bytes') - figure('total_net_repl_output_bytes'));
  return counters;
}

/** The commands or codes whose counter grew, the fastest first. */
function grown({ names, of }: Growth, prefix: string): string[] {
  return names
    .filter((name) => name.startsWith(prefix) && of(name) > 0)
    .toSorted((a, b) => of(b) - of(a))
    .map((name) => name.slice(prefix.length));
}

const spelled = (command: string): string => command.replace('|', ' ').toUpperCase();

const clientErrors: TrafficRule = (growth) => {
  const { of, seconds } = growth;
  const codes = grown(growth, 'code:').filter(isRequestError);
  const errors = codes.reduce((sum, code) => sum + of(`code:${code}`), 0);
  const commands = grown(growth, 'failures:').filter((name) =>
    isFailing(Math.min(errors, of(`failures:${name}`)), of(`calls:${name}`)),
  );
  // A command that the server does not know has no statistics.
  const unknown = of('errors') - of('attributed') - HANDSHAKE_ERRORS * Math.min(of('connections'), of('calls'));
  if (commands.length === 0 && !isFailing(Math.min(errors, unknown), of('calls'))) return null;
  return { kind: 'redis.client-errors', perSecond: errors / seconds, commands: commands.map(spelled), codes };
};

const redirects: TrafficRule = ({ of, seconds }) =>
  isFailing(of('code:MOVED'), of('calls')) ? { kind: 'redis.redirects', perSecond: of('code:MOVED') / seconds } : null;

const costlyCommands: TrafficRule = (growth) => {
  const { of, seconds } = growth;
  const name = grown(growth, 'micros:').find(
    (each) =>
      (of('own') === 0 || classifyCommandSender(each) === 'applications') &&
      of(`micros:${each}`) >= Math.max(of(`calls:${each}`) * COSTLY_MICROS, seconds * 1e6 * BUSY_SHARE),
  );
  if (name === undefined) return null;
  const calls = Math.max(1, of(`calls:${name}`));
  return {
    kind: 'redis.costly-commands',
    perSecond: calls / seconds,
    amount: of(`micros:${name}`) / calls / 1000,
    commands: [spelled(name)],
  };
};

const largeReplies: TrafficRule = (growth) => {
  const { of, seconds } = growth;
  const leastBytes = Math.max(of('calls') * LARGE_REPLIES.eachBytes, seconds * LARGE_REPLIES.bytesPerSecond);
  if (of('own') > 0 || of('calls') === 0 || of('bytes') < leastBytes) return null;
  const commands = grown(growth, 'micros:').slice(0, 1).map(spelled);
  return { kind: 'redis.large-replies', perSecond: of('calls') / seconds, amount: of('bytes') / of('calls'), commands };
};

const churn = growsFasterThan('redis.connection-churn', 'connections', 50);

const NODE_RULES: readonly TrafficRule[] = [
  clientErrors,
  redirects,
  costlyCommands,
  largeReplies,
  (growth) => (growth.of('connections') * 10 > growth.of('calls') ? churn(growth) : null),
  growsFasterThan('redis.connection-leak', 'clients', 4),
  growsFasterThan('redis.dropped-clients', 'dropped', 0),
  growsFasterThan('redis.repeated-flushes', 'flushes', 0),
];

/** Its counters are the calls of each primary. */
const hotShard: TrafficRule = ({ names, of, seconds }) => {
  const found = farAboveOthers(names, (server) => of(server) / seconds, HOT_CALLS_PER_SECOND);
  return found && { kind: 'redis.hot-shard', server: found.top, perSecond: found.value, amount: found.next };
};

type AnswerOf = (id: string) => { readonly info: RedisInfo; readonly atMs: number } | null | undefined;

export class RedisTraffic {
  #nodes = new Map<string, TrafficWatch>();
  readonly #shards = new TrafficWatch([hotShard]);

  read(nodes: readonly RedisNode[], answerOf: AnswerOf): TrafficReport {
    if (nodes.length >= MAX_NODES) return {};
    const polls = nodes.flatMap((node) => {
      const answer = node.presence === 'live' || node.presence === 'late' ? answerOf(node.id) : null;
      if (!answer) return [];
      const { info, atMs } = answer;
      const life = `${info.get('run_id')} ${node.role}`;
      return { node, server: formatAddress(node), atMs, life, counters: () => countersIn(info) };
    });
    this.#nodes = new Map(polls.map(({ server }) => [server, this.#nodes.get(server) ?? new TrafficWatch(NODE_RULES)]));
    const owners = polls.filter(({ node }) => node.ranges.length > 0 && node.presence === 'live');
    const ofShards = owners.slice(0, 1).map((first) =>
      this.#shards.take({
        ...first,
        life: owners
          .map(({ life }) => life)
          .toSorted()
          .join(),
        counters: () => new Map(owners.map(({ server, counters }) => [server, counters().get('calls') ?? 0])),
      }),
    );
    return joinTrafficReports([...polls.map((poll) => this.#nodes.get(poll.server)!.take(poll)), ...ofShards]);
  }
}
