// The kit's Redis and Sentinel files beside what the servers say: CONFIG GET, ACL LIST and SENTINEL MASTER.

import { advise } from '../../../../../shared/advice/advice.ts';
import { evictsOnlyCaches, isEvicting } from '../../../../../shared/advice/key-uses.ts';
import { readKeyUses } from '../../../../inventory/key-uses.ts';
import { formatAddress } from '../../../../../shared/address.ts';
import { presentIn } from '../../../../../shared/model/health.ts';
import type {
  ComparedConfigSetting,
  ServerConfigComparison,
  ConfigDriftRemedy,
} from '../../../../../shared/model/readiness/provisioning.ts';
import { isReplicaLinkUp, type RedisNode } from '../../../../../shared/model/redis.ts';
import { distinctSentinels, SENTINEL_OPTIONS, type SentinelSetting } from '../../../../../shared/sentinel.ts';
import type { Wording } from '../../../../../shared/text.ts';
import { redisOf, redisReading } from '../../../../steps/shared-reading.ts';
import type { RedisReading } from '../../../../servers/redis/redis-access.ts';
import type { RunbookContext } from '../../../../runbooks/engine/runbook.ts';
import { normaliseSettingValue, classifyRedisSetting } from '../../../../runbooks/redis/configure/settings.ts';
import { provisionedServersOfKind, type DeploymentLayout, type ServerSetting } from '../files/layout.ts';
import { redisSettings, sentinelOptions } from '../files/redis-conf.ts';
import { MEGABYTE, announcedAddressOf } from '../prefill.ts';
import { provisioningWording } from '../words.ts';
import {
  manualRemedy,
  unorderedListMatcher,
  isUnavailableReason,
  layoutOfRunningServers,
  compareConfigSetting,
  matchServerToConfig,
  missingProvisionedServers,
  remedyByRunbook,
  unknownSettingComparison,
  toUnavailableReason,
  type SettingValueOrReason,
} from './lines.ts';

export async function compareRedisConfig(
  context: RunbookContext,
  layouts: readonly [DeploymentLayout, ...DeploymentLayout[]],
): Promise<readonly ServerConfigComparison[]> {
  const reading =
    context.redis === null
      ? provisioningWording('unknown.absent')
      : await redisReading(context).catch(toUnavailableReason);
  if (isUnavailableReason(reading)) {
    const { file, server, holds } = matchServerToConfig(layouts[0], 'redis', null);
    const lines = redisSettings(layouts[0], server).filter(holds);
    return [
      {
        kind: 'redis',
        server: '',
        file,
        lines: lines.map(({ name, value }) => unknownSettingComparison(name, value, reading)),
      },
    ];
  }
  const nodes = presentIn(reading.nodes).toSorted((a, b) => formatAddress(a).localeCompare(formatAddress(b)));
  const layout = layoutOfRunningServers(layouts, 'redis', nodes.map(announcedAddressOf));
  const { eviction } = layout.answers;
  const startsEvicting = isEvicting(eviction) && nodes.some(({ maxMemoryPolicy }) => maxMemoryPolicy !== eviction);
  const mayEvict = !startsEvicting || evictsOnlyCaches(await readKeyUses(context), eviction);
  return [
    { kind: 'redis', server: '', file: 'answers.yaml', lines: shapeLines(layout, reading, nodes) },
    ...(await Promise.all(nodes.map((node) => compareNode(context, layout, node, nodes, mayEvict)))),
    ...compareSentinels(layout, reading),
  ];
}

function shapeLines(
  layout: DeploymentLayout,
  { summary }: RedisReading,
  nodes: readonly RedisNode[],
): readonly ComparedConfigSetting[] {
  const { redis, redisServers, sentinels } = layout.answers;
  const running = summary.mode === 'cluster' ? 'cluster' : summary.sentinel ? 'sentinel' : 'standalone';
  const [next] = missingProvisionedServers(layout, 'redis', nodes.map(announcedAddressOf));
  const grows = next !== undefined && redisServers.length > nodes.length && redis === 'cluster' && running === redis;
  const road = provisioningWording('hand.shape');
  const reshaped =
    redis === 'cluster' && running === 'standalone'
      ? remedyByRunbook(advise('road.cluster-mode'), road)
      : manualRemedy(road);
  const counted = manualRemedy(provisioningWording('hand.count'));
  const added = (server: string) =>
    remedyByRunbook(advise('redis.add-node', { server }), provisioningWording('hand.startFirst', { server }));
  return [
    compareConfigSetting('redis', redis, running, { remedy: reshaped }),
    compareConfigSetting('redisServers', String(redisServers.length), String(nodes.length), {
      remedy: grows ? added(formatAddress(next)) : counted,
    }),
    ...(redis === 'sentinel' && summary.sentinel
      ? [
          compareConfigSetting(
            'sentinels',
            String(sentinels.length),
            String(distinctSentinels(summary.sentinel).length),
            { remedy: counted },
          ),
        ]
      : []),
  ];
}

export function replyPairsToMap(reply: unknown): ReadonlyMap<string, string> {
  const words = Array.isArray(reply) ? reply.map(String) : [];
  return new Map(words.flatMap((name, index) => (index % 2 === 0 ? [[name, words[index + 1] ?? ''] as const] : [])));
}

/** `remedy`: for where it differs. */
export function compareRedisSetting(
  { name, value }: ServerSetting,
  settings: ReadonlyMap<string, string> | Wording,
  remedy: ConfigDriftRemedy,
): ComparedConfigSetting {
  const said = isUnavailableReason(settings)
    ? settings
    : (settings.get(name) ?? provisioningWording('unknown.setting'));
  const isWhole =
    typeof said === 'string' && /^\d+mb$/.test(value) && Number(said) > 0 && Number(said) % MEGABYTE === 0;
  return compareConfigSetting(name, value, isWhole ? `${Number(said) / MEGABYTE}mb` : said, {
    isSame:
      name === 'bind'
        ? unorderedListMatcher(value)
        : (running) => normaliseSettingValue(name, running) === normaliseSettingValue(name, value),
    remedy,
  });
}

async function compareNode(
  context: RunbookContext,
  layout: DeploymentLayout,
  node: RedisNode,
  nodes: readonly RedisNode[],
  mayEvict: boolean,
): Promise<ServerConfigComparison> {
  const { server, file, holds } = matchServerToConfig(layout, 'redis', announcedAddressOf(node));
  const ask = (...command: string[]) => redisOf(context).command(node.id, command, { signal: context.signal });
  const [settings, users] = await Promise.all([
    ask('CONFIG', 'GET', '*').then(replyPairsToMap, toUnavailableReason),
    ask('ACL', 'LIST').then(defaultUserIn, toUnavailableReason),
  ]);
  const isCluster = !isUnavailableReason(settings) && settings.get('cluster-enabled') === 'yes';
  const remedyOf = ({ name, value, own }: ServerSetting): ConfigDriftRemedy => {
    if (name.startsWith('cluster-') && !isCluster) return manualRemedy(provisioningWording('hand.shape'));
    // One of these alone would cut clients or replicas off.
    if (name === 'port' || name.startsWith('tls-')) return manualRemedy(provisioningWording('hand.tls'));
    if (own !== undefined || classifyRedisSetting(name) !== 'common')
      return manualRemedy(provisioningWording('hand.file'));
    if (name === 'min-replicas-to-write' && nodes.filter(isReplicaLinkUp).length < 2)
      return manualRemedy(provisioningWording('hand.replicas'));
    if (name === 'maxmemory-policy' && !mayEvict) return manualRemedy(provisioningWording('hand.eviction'));
    const warning = name === 'protected-mode' && users === 'nopass' ? provisioningWording('hand.passwordFirst') : null;
    return remedyByRunbook(advise('kit.redis-setting', { setting: name, value: value || '""' }), warning);
  };
  const lines = redisSettings(layout, server)
    .filter(holds)
    .map((setting) => compareRedisSetting(setting, settings, remedyOf(setting)));
  const login = compareConfigSetting('user default', 'password', users, {
    isSame: (running) => running !== 'nopass',
    remedy: remedyByRunbook(advise('redis.password', { user: 'default' }), provisioningWording('hand.password')),
  });
  return { kind: 'redis', server: formatAddress(node), file, lines: [...lines, login] };
}

/** Never the hash of its password. */
function defaultUserIn(list: unknown): SettingValueOrReason {
  const words = (Array.isArray(list) ? list : [])
    .map((line) => String(line).split(' '))
    .find(([, name]) => name === 'default');
  if (words === undefined) return provisioningWording('unknown.setting');
  return words.includes('off') ? 'off' : words.includes('nopass') ? 'nopass' : 'password';
}

function compareSentinels(
  layout: DeploymentLayout,
  { summary: { sentinel } }: RedisReading,
): readonly ServerConfigComparison[] {
  if (sentinel === undefined || provisionedServersOfKind(layout, 'sentinel').length === 0) return [];
  const fields = Object.keys(SENTINEL_OPTIONS) as SentinelSetting[];
  const all = distinctSentinels(sentinel);
  return all.map(({ host, port, opinion, presence, trouble }) => {
    const lines = sentinelOptions(layout).map(({ name, value }) => {
      const field = fields.find((each) => SENTINEL_OPTIONS[each] === name)!;
      const running =
        opinion !== null && presence === 'live'
          ? String(opinion[field])
          : (trouble ?? provisioningWording('unknown.silent'));
      // The quorum of more Sentinels than there are would never be reached.
      const isTooEarly = name === 'quorum' && all.length !== layout.answers.sentinels.length;
      const remedy = isTooEarly
        ? manualRemedy(provisioningWording('hand.count'))
        : remedyByRunbook(advise('kit.sentinel-option', { option: name, value }));
      return compareConfigSetting(name, value, running, { remedy });
    });
    const { file } = matchServerToConfig(layout, 'sentinel', { host, port });
    return { kind: 'sentinel', server: formatAddress({ host, port }), file, lines };
  });
}
