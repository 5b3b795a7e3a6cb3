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
import { StallWatch, type TimedInfo } from './stall-watch.ts';

/** In a larger fleet, parsing the statistics of every command would delay each poll. */
const MAX_NODES = 200;
const COSTLY_MICROS = 1000;
const LARGE_REPLIES = { eachBytes: 256 * 1024, bytesPerSecond: 4 * 2 ** 20 } as const;
const HOT_CALLS_PER_SECOND = 500;
/** Libraries send CLIENT SETINFO twice when they connect, which older servers do not know. */
const HANDSHAKE_ERRORS = 2;

/** The commands that fill a queue, those with which workers wait for it, and the others that take from it. */
const QUEUES = [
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

/** An EXEC that WATCH aborts counts as a success. But it changes nothing, so the changes are an upper bound of the commits. */
const abortedTransactions: TrafficRule = ({ of, total, seconds }) => {
  // A snapshot resets the count of changes, and some providers withhold both.
  if (of('savedAt') > 0 || total('savedAt') === 0 || !total('isPrimary')) return null;
  const watched = Math.min(of('calls:watch') - of('calls:unwatch'), of('calls:exec'));
  const fruitless = watched - of('changes');
  return fruitless > Math.max(seconds, watched / 2)
    ? { kind: 'redis.aborted-transactions', perSecond: fruitless / seconds }
    : null;
};

const unreadQueue: TrafficRule = ({ of, total, seconds }) => {
  if (total('blocked') > 0 || !total('isPrimary') || of('own') > 0) return null;
  const calls = (names: readonly string[], count = of): number =>
    names.reduce((sum, name) => sum + count(`calls:${name}`), 0);
  const queue = QUEUES.find(({ adds, waits, takes }) => {
    const hadWorkers = calls(waits, total) * 10 >= calls(adds, total);
    return hadWorkers && calls(adds) > seconds && calls([...waits, ...takes]) === 0;
  });
  if (queue === undefined) return null;
  const commands = queue.waits.filter((name) => total(`calls:${name}`) > 0).map(spelled);
  return { kind: 'redis.unread-queue', perSecond: calls(queue.adds) / seconds, commands };
};

const droppedClients = growsFasterThan('redis.dropped-clients', 'dropped', 0);
const churn = growsFasterThan('redis.connection-churn', 'connections', 50);

const NODE_RULES: readonly TrafficRule[] = [
  clientErrors,
  redirects,
  costlyCommands,
  largeReplies,
  (growth) => (growth.of('connections') * 10 > growth.of('calls') ? churn(growth) : null),
  growsFasterThan('redis.connection-leak', 'clients', 4),
  droppedClients,
  abortedTransactions,
  unreadQueue,
  growsFasterThan('redis.repeated-flushes', 'flushes', 0),
];

/** Its counters are the calls of each primary. */
const hotShard: TrafficRule = ({ names, of, seconds }) => {
  const found = farAboveOthers(names, (server) => of(server) / seconds, HOT_CALLS_PER_SECOND);
  return found && { kind: 'redis.hot-shard', server: found.top, perSecond: found.value, amount: found.next };
};

type AnswerOf = (id: string) => TimedInfo | null | undefined;

export class RedisTraffic {
  #nodes = new Map<string, { readonly counters: TrafficWatch; readonly stalls: StallWatch }>();
  readonly #shards = new TrafficWatch([hotShard]);

  read(nodes: readonly RedisNode[], answerOf: AnswerOf): TrafficReport {
    if (nodes.length >= MAX_NODES) return {};
    const polls = nodes.flatMap((node) => {
      const answer = node.presence === 'live' || node.presence === 'late' ? answerOf(node.id) : null;
      if (!answer) return [];
      const { info, atMs } = answer;
      const life = `${info.get('run_id')} ${node.role}`;
      return { node, answer, server: formatAddress(node), atMs, life, counters: () => countersIn(info) };
    });
    this.#nodes = new Map(
      polls.map(({ server }) => [
        server,
        this.#nodes.get(server) ?? { counters: new TrafficWatch(NODE_RULES, droppedClients), stalls: new StallWatch() },
      ]),
    );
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
    const ofNodes = polls.flatMap((poll) => {
      const { counters, stalls } = this.#nodes.get(poll.server)!;
      return [counters.take(poll), stalls.take(poll.server, poll.answer)];
    });
    return joinTrafficReports([...ofNodes, ...ofShards]);
  }
}
