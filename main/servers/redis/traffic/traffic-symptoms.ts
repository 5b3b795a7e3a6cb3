// Finds in INFO that clients fail, or cause far more work than results, whatever the cause may be. It asks the servers nothing.

import { farAboveOthers } from '../../../../shared/readings/reading.ts';
import {
  BUSY_SHARE,
  growsFasterThan,
  isFailing,
  isCommandFailing,
  ERRORS_RECUR_MS,
  type TrafficRules,
  type Growth,
  type TrafficRule,
} from '../../connect/traffic/traffic-watch.ts';
import { isCustomError, isRequestError } from '../health/refusal-counter.ts';
import { secondsBetweenDrops, standingSubscriptions } from './dropped-subscribers.ts';
import { CERTAIN_WRITES, QUEUES } from './traffic-counters.ts';
import { classifyCommandSender } from './own-traffic.ts';
import { LONG_QUEUE, REPEATED_SLOW_MS } from '../health/server-view.ts';

const COSTLY_MICROS = 1000;
const LARGE_REPLIES = { eachBytes: 256 * 1024, bytesPerSecond: 4 * 2 ** 20 } as const;
const HOT_CALLS_PER_SECOND = 500;
/** Redis buffers a client's replies only once the socket's own buffers are full. */
const UNREAD_BYTES = 128 * 1024;
/** Sentinels publish less often, and a healthy application finds a lock taken less often. */
const FREQUENT_PER_SECOND = 5;
const LONG_FORK_MICROS = 100_000;
/** Redis counts a delayed fsync after this time. */
const FSYNC_DELAY_MS = 2000;
/** Pools keep an idle connection for at least this long. */
const SHORT_TIMEOUT_SECONDS = 60;
const SHORTEST_WRITE_BYTES = 20;
const FAST_GROWTH = { bytesPerSecond: 100_000, fullWithinSeconds: 900 } as const;
/** Libraries send CLIENT SETINFO twice when they connect, which older servers do not know. */
const HANDSHAKE_ERRORS = 2;

/** The commands or codes whose counter grew, the fastest first. */
function grown({ names, of }: Growth, prefix: string): string[] {
  return names
    .filter((name) => name.startsWith(prefix) && of(name) > 0)
    .toSorted((a, b) => of(b) - of(a))
    .map((name) => name.slice(prefix.length));
}

const callsOf = (count: Growth['of'], commands: readonly string[]): number =>
  commands.reduce((sum, name) => sum + count(`calls:${name}`) - count(`failures:${name}`), 0);

const spelled = (command: string): string => command.replace('|', ' ').toUpperCase();

const clientErrors: TrafficRule = (growth) => {
  const { of, seconds } = growth;
  const codes = grown(growth, 'code:').filter(isRequestError);
  const errors = codes.reduce((sum, code) => sum + of(`code:${code}`), 0);
  // A client that connects tries CLUSTER once, to find out what the server is.
  const commands = grown(growth, 'failures:')
    .filter((name) => !(growth.isOnePoll && name.startsWith('cluster|')))
    .filter((name) => isCommandFailing(Math.min(errors, of(`failures:${name}`)), of(`calls:${name}`), growth));
  if (commands.length > 0) {
    const failures = Math.min(
      errors,
      commands.reduce((sum, name) => sum + of(`failures:${name}`), 0),
    );
    // Handshakes get ERR too, so it is named only where the other codes leave failures unexplained.
    const named = codes.filter((code) => code !== 'ERR' || errors - of('code:ERR') < failures);
    return {
      kind: 'redis.client-errors',
      perSecond: failures / seconds,
      commands: commands.map(spelled),
      codes: named,
    };
  }
  // A command that the server does not know has no statistics.
  const unattributed = of('errors') - of('attributed');
  // After HELLO, libraries may also send CLIENT MAINT_NOTIFICATIONS, which only Redis Enterprise knows.
  const hellos = of('hellos');
  // A health check or a script connects, and sends nothing that counts as a call.
  const beyondSetinfo = unattributed - HANDSHAKE_ERRORS * of('unnamedConnections');
  if (beyondSetinfo >= 0 && beyondSetinfo <= hellos) return null;
  const unknown = unattributed - hellos - HANDSHAKE_ERRORS * Math.min(of('connections'), of('calls'));
  const isBeyondHandshakes = isCommandFailing(
    Math.min(errors, unknown) - HANDSHAKE_ERRORS * of('connections'),
    of('calls'),
    growth,
  );
  return !growth.isOnePoll && (isBeyondHandshakes || isFailing(Math.min(errors, unknown), of('calls')))
    ? { kind: 'redis.client-errors', perSecond: errors / seconds, codes }
    : null;
};

/** Only the application knows whether it expects these, as it does from a rate limiter. */
const scriptErrors: TrafficRule = (growth) => {
  const { of, seconds } = growth;
  const codes = grown(growth, 'code:').filter(isCustomError);
  const errors = codes.reduce((sum, code) => sum + of(`code:${code}`), 0);
  const commands = grown(growth, 'failures:').filter(
    (name) => /^(?:eval|fcall)/.test(name) && isFailing(Math.min(errors, of(`failures:${name}`)), of(`calls:${name}`)),
  );
  return commands.length > 0
    ? { kind: 'redis.script-errors', perSecond: errors / seconds, commands: commands.map(spelled), codes }
    : null;
};

const killedClients: TrafficRule = ({ of, seconds }) =>
  of('kills') > 0 && of('closed') > 0
    ? { kind: 'redis.killed-clients', perSecond: of('kills') / seconds, commands: ['CLIENT KILL'] }
    : null;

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
  const queue = QUEUES.find(({ adds, waits, takes }) => {
    const hadWorkers = callsOf(total, waits) * 10 >= callsOf(total, adds);
    return hadWorkers && callsOf(of, adds) > seconds && [...waits, ...takes].every((name) => of(`calls:${name}`) === 0);
  });
  if (queue === undefined) return null;
  const commands = queue.waits.filter((name) => total(`calls:${name}`) > 0).map(spelled);
  return { kind: 'redis.unread-queue', perSecond: callsOf(of, queue.adds) / seconds, commands };
};

/** SET with NX or XX succeeds as a command even where it sets nothing, as it does for a lock that is never released. */
const fruitlessSets: TrafficRule = ({ of, total, seconds }) => {
  const wasReset = of('saves') > 0 || of('flushes') > 0 || (of('savedAt') > 0 && of('savedAt') < total('savedAt'));
  if (wasReset || total('savedAt') === 0 || !total('isPrimary') || of('own') > 0) return null;
  const sets = callsOf(of, ['set', 'setnx']);
  const fruitless = Math.min(sets, sets + callsOf(of, CERTAIN_WRITES) - of('changes'));
  return fruitless > Math.max(FREQUENT_PER_SECOND * seconds, sets / 10)
    ? { kind: 'redis.fruitless-sets', perSecond: fruitless / seconds }
    : null;
};

/** Pub/Sub keeps no message. */
const lostMessages: TrafficRule = ({ of, total, seconds }) => {
  const perSecond = callsOf(of, ['publish', 'spublish']) / seconds;
  if (perSecond < FREQUENT_PER_SECOND || standingSubscriptions(total) <= 0) return null;
  if (total('unreadBytes') >= UNREAD_BYTES && of('own') === 0)
    return {
      kind: 'redis.slow-subscribers',
      perSecond,
      amount: total('unreadBytes'),
      commands: ['SUBSCRIBE', 'PSUBSCRIBE', 'SSUBSCRIBE'],
    };
  return total('subscriptions') === 0
    ? { kind: 'redis.no-subscribers', perSecond, commands: ['PUBLISH', 'SPUBLISH'] }
    : null;
};

const persistencePauses: TrafficRule = ({ of, total, seconds }) => {
  const pauses = of('delayedFsyncs') || (total('forkMicros') >= LONG_FORK_MICROS ? of('forks') : 0);
  const [field, amount] =
    of('delayedFsyncs') > 0 ? ['aof_delayed_fsync', FSYNC_DELAY_MS] : ['latest_fork_usec', total('forkMicros') / 1000];
  return pauses > 0 ? { kind: 'redis.persistence-pauses', perSecond: pauses / seconds, amount, codes: [field] } : null;
};

/** The forecast of the recorder needs hours. A cache that warms up stops growing when its keys expire. */
const fastGrowth: TrafficRule = ({ of, total, seconds }) => {
  if (of('own') > 0 || of('calls') === 0 || !total('isPrimary') || of('keysWithTtl') * 2 > of('keys')) return null;
  const perSecond = of('dataBytes') / Math.max(1, seconds, of('uptime') - 1);
  const leftSeconds = total('freeBytes') / perSecond;
  return perSecond >= FAST_GROWTH.bytesPerSecond && leftSeconds > 0 && leftSeconds < FAST_GROWTH.fullWithinSeconds
    ? { kind: 'redis.fast-growth', perSecond, amount: leftSeconds * 1000 }
    : null;
};

/** Redis does not count the connections that it closes for being idle. */
const idleTimeouts: TrafficRule = ({ of, total, seconds }) =>
  of('closed') > 0 && total('idleTimeout') > 0 && total('idleTimeout') < SHORT_TIMEOUT_SECONDS
    ? { kind: 'redis.idle-timeouts', perSecond: of('closed') / seconds, amount: total('idleTimeout') * 1000 }
    : null;

/** A replica that catches up also runs more writes than its primary. */
const writesToReplica: TrafficRule = ({ of, total, seconds }) => {
  const perSecond = (of('localWrites') - of('caughtUpBytes') / SHORTEST_WRITE_BYTES) / seconds;
  return total('isWritableReplica') && perSecond >= 1 ? { kind: 'redis.writes-to-replica', perSecond } : null;
};

function mayHaveBacklog({ of, total, seconds }: Growth): boolean {
  const [lists, streams] = QUEUES;
  // A queue fluctuates, so the surplus must be a large share of the additions, or large in itself.
  const leastSurplus = (added: number): number =>
    Math.max(seconds, Math.min(added / 3, FREQUENT_PER_SECOND * Math.max(seconds, of('uptime'))));
  const outruns = (adds: readonly string[], takes: readonly string[]): boolean =>
    callsOf(total, adds) >= LONG_QUEUE && callsOf(of, adds) - callsOf(of, takes) > leastSurplus(callsOf(of, adds));
  const hasListWorkers = callsOf(total, [...lists.waits, 'lpop', 'rpop', 'lmove', 'rpoplpush']) > 0;
  // Workers that keep up with a stream wait for it, however many entries they acknowledge at once.
  const hasBusyGroup =
    callsOf(total, streams.waits) > 0 && (total('blocked') === 0 || of('calls:xack') < of('calls:xreadgroup') * 0.9);
  return (
    (hasListWorkers && outruns(lists.adds, [...lists.waits, ...lists.takes])) ||
    (hasBusyGroup && outruns(streams.adds, ['xack']))
  );
}

/** The slow log tells whether a few of the calls took all that time. */
function mayHaveSlowCalls(growth: Growth): boolean {
  const { of } = growth;
  return grown(growth, 'micros:').some(
    (name) =>
      (of('own') === 0 || classifyCommandSender(name) === 'applications') &&
      of(`micros:${name}`) >= Math.max(REPEATED_SLOW_MS.together * 1000, of(`calls:${name}`) * COSTLY_MICROS),
  );
}

const churn = growsFasterThan('redis.connection-churn', 'connections', 50);

export const NODE_RULES: TrafficRules = {
  symptoms: [
    clientErrors,
    scriptErrors,
    killedClients,
    redirects,
    costlyCommands,
    largeReplies,
    (growth) => (growth.of('connections') * 10 > growth.of('calls') ? churn(growth) : null),
    growsFasterThan('redis.connection-leak', 'clients', 4),
    growsFasterThan('redis.dropped-clients', 'dropped', 0),
    growsFasterThan('redis.repeated-flushes', 'flushes', 0),
    abortedTransactions,
    fruitlessSets,
    unreadQueue,
    lostMessages,
    persistencePauses,
    fastGrowth,
    idleTimeouts,
    writesToReplica,
  ],
  intermittentMs: {
    'redis.client-errors': ERRORS_RECUR_MS,
    'redis.dropped-clients': 300_000,
    'redis.persistence-pauses': 60_000,
    'redis.killed-clients': 60_000,
    'redis.idle-timeouts': 60_000,
  },
  suspicions: (growth) => ({
    backlog: growth.total('isPrimary') > 0 && mayHaveBacklog(growth),
    slow: mayHaveSlowCalls(growth),
    // The probe knows the real limit, and the subscribers.
    drops: secondsBetweenDrops(growth.total, growth.total('subscriptions'), UNREAD_BYTES) !== null,
  }),
};

/** Its counters are the calls of each primary. */
export const hotShard: TrafficRule = ({ names, of, seconds }) => {
  const found = farAboveOthers(names, (server) => of(server) / seconds, HOT_CALLS_PER_SECOND);
  return found && { kind: 'redis.hot-shard', server: found.top, perSecond: found.value, amount: found.next };
};
