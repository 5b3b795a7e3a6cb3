// Where a node's limits, modules and settings would make it treat clients differently from the node that serves them now. Pure.

import { someOf } from '../../../../shared/text.ts';
import { isReplicationLoginValid, toReplicationLogin } from '../../../servers/redis/acl/node-logins.ts';
import { attachedReplicas, numericInfoField } from '../../../servers/redis/reading/parse-info.ts';
import { runbookOffer } from '../../../steps/make-steps.ts';
import { normaliseSettingValue, classifyRedisSetting } from '../configure/settings.ts';
import { isOlderRedisVersion } from '../nodes/outsider.ts';
import { harmfulFinding, warningFinding, type ClientImpactFinding, unreadFinding } from './findings.ts';
import { canEvict, isEvictingCache, isNearMaxmemory, parseNodeMemoryUsage } from './memory.ts';
import { numericSetting, minReplicasToWrite, type NodeConfigSnapshot } from './node-traits.ts';

/**
 * What the node is about to become. A `successor` replaces the serving primary now, a `replica` copies it and may replace it at any time,
 * a `receiver` gets some of its slots, and a `peer` is a primary that gets no data yet.
 */
export type PlannedNodeRole = 'successor' | 'replica' | 'receiver' | 'peer';

/** Settings that change what clients see, or whether their writes survive a restart. */
export const CLIENT_AFFECTING_SETTINGS = [
  'appendfsync',
  'appendonly',
  'busy-reply-threshold',
  'client-output-buffer-limit',
  'client-query-buffer-limit',
  'cluster-allow-reads-when-down',
  'cluster-databases',
  'cluster-require-full-coverage',
  'databases',
  'maxclients',
  'maxmemory',
  'maxmemory-clients',
  'maxmemory-policy',
  'min-replicas-max-lag',
  'min-replicas-to-write',
  'notify-keyspace-events',
  'protected-mode',
  'proto-max-bulk-len',
  'timeout',
  'tls-auth-clients',
] as const;

/** Servers list these as modules, but they are part of the server. */
const BUILT_IN_MODULES = ['lua', 'vectorset'];

type Comparison = (
  serving: NodeConfigSnapshot,
  node: NodeConfigSnapshot,
  role: PlannedNodeRole,
) => readonly ClientImpactFinding[];

export const configMismatchFindings: Comparison = (...pair) =>
  [memory, capacity, writes, extensions, replication, otherSettings].flatMap((compare) => compare(...pair));

const namesOf = (serving: NodeConfigSnapshot, node: NodeConfigSnapshot) => ({
  serving: serving.label,
  node: node.label,
});
const takesShard = (role: PlannedNodeRole): boolean => role === 'successor' || role === 'replica';

function setLike({ settings }: NodeConfigSnapshot, node: NodeConfigSnapshot, setting: string) {
  const value = settings?.get(setting);
  if (value === undefined || classifyRedisSetting(setting) !== 'common') return undefined;
  return runbookOffer('configure', 'redis.configure', {
    setting,
    value: value === '' ? '""' : value,
    nodes: node.label,
  });
}

/** A replica ignores its maxmemory until it is promoted, and then evicts or refuses at once. Slot moves size their own keys. */
const memory: Comparison = (serving, node, role) => {
  const [now, next] = [parseNodeMemoryUsage(serving.info), parseNodeMemoryUsage(node.info)];
  if (!takesShard(role) || next.limit === 0) return [];
  const values = { ...namesOf(serving, node), limit: next.limit, policy: next.policy };
  const isSmaller = now.limit === 0 || next.limit < now.limit;
  if (isSmaller && Math.max(now.used, role === 'successor' ? next.used : 0) > next.limit)
    return [harmfulFinding('tooSmall', values, setLike(serving, node, 'maxmemory'))];
  const after = { ...now, limit: next.limit, policy: next.policy };
  if (isEvictingCache(now) && isNearMaxmemory(after) && !canEvict(after))
    return [harmfulFinding('cannotEvict', values, setLike(serving, node, 'maxmemory-policy'))];
  return [];
};

const capacity: Comparison = (serving, node, role) => {
  const names = namesOf(serving, node);
  const maxClients = numericSetting(node, 'maxclients') ?? Infinity;
  const isCrowded = role !== 'peer' && (numericInfoField(serving.info, 'connected_clients') ?? 0) > maxClients;
  const isCluster = node.info.get('cluster_enabled') === '1';
  const databases = numericSetting(node, isCluster ? 'cluster-databases' : 'databases') ?? 1;
  const highest = Math.max(0, ...serving.usedDatabases);
  return [
    ...(isCrowded
      ? [harmfulFinding('maxclients', { ...names, maxClients }, setLike(serving, node, 'maxclients'))]
      : []),
    ...(node.settings !== null && highest >= databases
      ? [harmfulFinding('databases', { ...names, database: highest })]
      : []),
  ];
};

/** Why the node would answer writes with NOREPLICAS or MISCONF. */
const writes: Comparison = (serving, node, role) => {
  if (role === 'peer') return [];
  const needed = minReplicasToWrite(node);
  const replicas = attachedReplicas((takesShard(role) ? serving : node).info).length + (role === 'replica' ? 1 : 0);
  // If the serving node has the same rule and the same replicas, the change makes nothing worse.
  const lacksReplicas = needed > replicas && !(takesShard(role) && needed <= minReplicasToWrite(serving));
  const stopsWrites = node.settings?.get('stop-writes-on-bgsave-error') === 'yes' && node.settings.get('save') !== '';
  const cannotSave =
    (stopsWrites && node.info.get('rdb_last_bgsave_status') === 'err') ||
    (node.info.get('aof_enabled') === '1' && node.info.get('aof_last_write_status') === 'err');
  const repair = minReplicasToWrite(serving) < needed ? setLike(serving, node, 'min-replicas-to-write') : undefined;
  return [
    ...(lacksReplicas ? [harmfulFinding('minReplicas', { node: node.label, needed, replicas }, repair)] : []),
    ...(cannotSave ? [harmfulFinding('cannotSave', { node: node.label })] : []),
  ];
};

/** Replicas get functions by replication, and a new primary gets them when it joins. No slot brings them along. */
const extensions: Comparison = (serving, node, role) => {
  const names = namesOf(serving, node);
  const modules = modulesOf(serving).filter((name) => ![...BUILT_IN_MODULES, ...modulesOf(node)].includes(name));
  const functionsOf = ({ info }: NodeConfigSnapshot): number => numericInfoField(info, 'number_of_functions') ?? 0;
  const versionOf = ({ info }: NodeConfigSnapshot): string =>
    info.get('valkey_version') ?? info.get('redis_version') ?? '';
  const isReceiver = role === 'receiver';
  return [
    ...(modules.length > 0 ? [harmfulFinding('modules', { ...names, modules: someOf(modules.toSorted()) })] : []),
    ...(isReceiver && functionsOf(node) < functionsOf(serving) ? [harmfulFinding('functions', names)] : []),
    ...(isReceiver && isOlderRedisVersion(versionOf(node), versionOf(serving))
      ? [warningFinding('older', { ...names, version: versionOf(node) })]
      : []),
  ];
};

function modulesOf({ info }: NodeConfigSnapshot): readonly string[] {
  return [...info].flatMap(([field, value]) => (field === 'module' ? (/^name=([^,]+)/.exec(value)?.[1] ?? []) : []));
}

/** After a failover the old primary signs in at the new one, which it may never have had to do. */
const replication: Comparison = (serving, node, role) => {
  if (role !== 'successor' || serving.settings === null || node.users === null) return [];
  const login = toReplicationLogin(serving.settings.get('masteruser') ?? '', serving.settings.get('masterauth') ?? '');
  if (isReplicationLoginValid(login, node.users)) return [];
  return [(minReplicasToWrite(node) > 0 ? harmfulFinding : warningFinding)('cannotFollow', namesOf(serving, node))];
};

const otherSettings: Comparison = (serving, node) => {
  if (serving.settings === null || node.settings === null) return [unreadFinding('settingsUnread', {})];
  const settings = changedSettings(serving.settings, node.settings);
  return settings.length === 0
    ? []
    : [warningFinding('settings', { ...namesOf(serving, node), settings: someOf(settings) })];
};

/** As `maxmemory 0 → 1048576`. Settings that only one side has are left out. */
export function changedSettings(
  before: ReadonlyMap<string, string>,
  after: ReadonlyMap<string, string>,
): readonly string[] {
  return CLIENT_AFFECTING_SETTINGS.flatMap((name) => {
    const [old, now] = [before.get(name), after.get(name)];
    if (old === undefined || now === undefined || normaliseSettingValue(name, old) === normaliseSettingValue(name, now))
      return [];
    return [`${name} ${old || '""'} → ${now || '""'}`];
  });
}
