// What is known of Redis settings before anything is sent. Tried with CONFIG SET on Redis 7.0 and 8.2 and on Valkey 9.1.

import { isSecretSetting } from '../../../servers/redis/typed/reply-text.ts';

/** Read once when the server starts. (`io-threads` is not here: Valkey 9 changes it while it runs.) */
const FIXED: ReadonlySet<string> = new Set([
  ...['always-show-logo', 'appenddirname', 'appendfilename', 'cluster-databases', 'cluster-enabled', 'daemonize'],
  ...['databases', 'disable-thp', 'enable-debug-command', 'enable-module-command', 'enable-protected-configs'],
  ...['hash-seed', 'io-threads-do-reads', 'mptcp', 'rdbchecksum', 'repl-mptcp', 'set-proc-title', 'socket-mark-id'],
  ...['supervised', 'syslog-enabled', 'syslog-facility', 'tcp-backlog', 'unixsocketgroup', 'unixsocketperm'],
]);

/** A node's own: one value for all would be wrong, or cut the nodes off. */
const OWN =
  /^(port|tls-port|bind|bind-source-addr|dir|dbfilename|logfile|pidfile|unixsocket|aclfile|syslog-ident|proc-title-template|replicaof|slaveof|(cluster|replica|slave)-announce-.*|cluster-(config-file|port)|(server|bio|aof[-_]rewrite|bgsave)[-_]cpulist|rdma-.*)$/;

/** Half of a sign-in: it changes together with a secret. */
const SIGN_IN = /^(master|primary)user$/;

export type RedisSettingKind = 'fixed' | 'own' | 'secret' | 'common';

export function classifyRedisSetting(setting: string): RedisSettingKind {
  // Secrets would stand in plans, journals and the audit log.
  if (isSecretSetting(setting) || SIGN_IN.test(setting)) return 'secret';
  if (OWN.test(setting)) return 'own';
  return FIXED.has(setting) ? 'fixed' : 'common';
}

const UNITS: Readonly<Record<string, number>> = {
  b: 1,
  k: 1000,
  kb: 1024,
  m: 1000 ** 2,
  mb: 1024 ** 2,
  g: 1000 ** 3,
  gb: 1024 ** 3,
};

/** `64mb`; undefined where it is no number. */
export function parseRedisConfigNumber(word: string): number | undefined {
  const [, digits, unit = ''] = /^(\d+)([kmg]?b?)$/i.exec(word) ?? [];
  return digits === undefined ? undefined : Number(digits) * (UNITS[unit.toLowerCase()] ?? 1);
}

const zeroIsUnlimited = (word = ''): number => parseRedisConfigNumber(word) || Infinity;

/** For each setting that is a limit, the figures of a value. A higher figure allows more. */
const ALLOWANCES: Readonly<Record<string, (value: string) => readonly number[]>> = {
  maxmemory: (value) => [zeroIsUnlimited(value)],
  maxclients: (value) => [Number(value)],
  'repl-backlog-size': (value) => [parseRedisConfigNumber(value) ?? Number.NaN],
  'min-replicas-to-write': (value) => [-Number(value)],
  'client-output-buffer-limit': (value) =>
    /(?:slave|replica) (\S+) (\S+)/i.exec(value)?.slice(1).map(zeroIsUnlimited) ?? [],
};

export const REDIS_LIMIT_SETTINGS = Object.keys(ALLOWANCES);

/** True if `value` allows more than `before`, and in no respect less. Of the output buffers, it compares those of replicas. */
export function loosensLimit(setting: string, before: string, value: string): boolean {
  const [now, after] = [ALLOWANCES[setting]!(before), ALLOWANCES[setting]!(value)];
  return after.every((figure, index) => figure >= now[index]!) && after.some((figure, index) => figure > now[index]!);
}

/** The settings in which these nodes differ, but for those that are each node's own. */
export function findConfigDrift(nodes: readonly ReadonlyMap<string, string>[]): readonly string[] {
  const names = new Set(nodes.flatMap((settings) => [...settings.keys()]));
  return [...names]
    .filter((name) => classifyRedisSetting(name) === 'common' || classifyRedisSetting(name) === 'fixed')
    .filter((name) => !/slave/.test(name)) // older names of the same settings
    .filter((name) => new Set(nodes.flatMap((settings) => settings.get(name) ?? [])).size > 1)
    .toSorted();
}

// When two settings are the same setting, and two values the same value: servers and files spell both in more than one way.

/** Older names, and those of Valkey, with the name that most servers have. */
const OTHER_NAMES: readonly (readonly [RegExp, string])[] = [
  [/slaves?/, 'replica'],
  [/ziplist/, 'listpack'],
  [/^primary(auth|user)$/, 'master$1'],
  [/_/g, '-'],
  [/^lua-time-limit$/, 'busy-reply-threshold'],
  [/^commandlog-execution-slower-than$/, 'slowlog-log-slower-than'],
  [/^commandlog-slow-execution-max-len$/, 'slowlog-max-len'],
  [/^min-replica-/, 'min-replicas-'],
];

export function canonicalSettingName(name: string): string {
  return OTHER_NAMES.reduce((known, [other, usual]) => known.replace(other, usual), name.toLowerCase());
}

/** `A` in `notify-keyspace-events` stands for all of these. */
const ALL_EVENTS = [...'g$lshzxetd'];

/** For comparing only. `name`: as {@link canonicalSettingName} gives it. */
export function normaliseSettingValue(name: string, value: string): string {
  if (name === 'notify-keyspace-events') {
    const isAll = value.includes('A') || ALL_EVENTS.every((event) => value.includes(event));
    const others = [...value].filter((event) => event !== 'A' && !(isAll && ALL_EVENTS.includes(event)));
    return [...(isAll ? ['A'] : []), ...others].toSorted().join('');
  }
  return value
    .split(/\s+/)
    .map((word) => String(parseRedisConfigNumber(word) ?? word.toLowerCase().replace('slave', 'replica')))
    .join(' ')
    .trim();
}
