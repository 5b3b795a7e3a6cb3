// The kit's Redis and Sentinel files beside what the servers say: CONFIG GET, ACL LIST and SENTINEL MASTER.

import { formatAddress } from '../../../../shared/address.ts';
import { presentIn } from '../../../../shared/model/health.ts';
import type { ComparedLine, ComparedServer, GapRemedy } from '../../../../shared/model/ready/provisioning.ts';
import { isInTouch, type RedisNode } from '../../../../shared/model/redis.ts';
import { membersOf, SENTINEL_OPTIONS, type SentinelSetting } from '../../../../shared/sentinel.ts';
import type { Wording } from '../../../../shared/text.ts';
import { redisOf, redisReading } from '../../../readings/shared-reading.ts';
import type { RedisReading } from '../../../redis/redis-access.ts';
import type { RunbookContext } from '../../../runbook/runbook.ts';
import { comparable, kindOf } from '../../../runbooks/redis/configure/settings.ts';
import { serversOf, type DeploymentLayout, type ServerSetting } from '../files/layout.ts';
import { redisSettings, sentinelOptions } from '../files/redis-conf.ts';
import { MEGABYTE, announcedAddressOf } from '../prefill.ts';
import { kitWords } from '../words.ts';
import {
  byHand,
  hasSameWords,
  isReason,
  layoutFor,
  lineOf,
  matchOf,
  missingOf,
  runbook,
  unknownLine,
  whyNot,
  type Read,
} from './lines.ts';

export async function compareRedis(
  context: RunbookContext,
  layouts: readonly [DeploymentLayout, ...DeploymentLayout[]],
): Promise<readonly ComparedServer[]> {
  const reading = context.redis === null ? kitWords('unknown.absent') : await redisReading(context).catch(whyNot);
  if (isReason(reading)) {
    const { file, server, holds } = matchOf(layouts[0], 'redis', null);
    const lines = redisSettings(layouts[0], server).filter(holds);
    return [
      { kind: 'redis', server: '', file, lines: lines.map(({ name, value }) => unknownLine(name, value, reading)) },
    ];
  }
  const nodes = presentIn(reading.nodes).toSorted((a, b) => formatAddress(a).localeCompare(formatAddress(b)));
  const layout = layoutFor(layouts, 'redis', nodes.map(announcedAddressOf));
  return [
    { kind: 'redis', server: '', file: 'answers.yaml', lines: shapeLines(layout, reading, nodes) },
    ...(await Promise.all(nodes.map((node) => compareNode(context, layout, node, nodes)))),
    ...compareSentinels(layout, reading),
  ];
}

function shapeLines(
  layout: DeploymentLayout,
  { summary }: RedisReading,
  nodes: readonly RedisNode[],
): readonly ComparedLine[] {
  const { redis, redisServers, sentinels } = layout.answers;
  const running = summary.mode === 'cluster' ? 'cluster' : summary.sentinel ? 'sentinel' : 'standalone';
  const [next] = missingOf(layout, 'redis', nodes.map(announcedAddressOf));
  const grows = next !== undefined && redisServers.length > nodes.length && redis === 'cluster' && running === redis;
  const road = kitWords('hand.shape');
  const reshaped =
    redis === 'cluster' && running === 'standalone' ? runbook('road.cluster-mode', {}, road) : byHand(road);
  const counted = byHand(kitWords('hand.count'));
  const added = (server: string) => runbook('redis.add-node', { server }, kitWords('hand.startFirst', { server }));
  return [
    lineOf('redis', redis, running, { remedy: reshaped }),
    lineOf('redisServers', String(redisServers.length), String(nodes.length), {
      remedy: grows ? added(formatAddress(next)) : counted,
    }),
    ...(redis === 'sentinel' && summary.sentinel
      ? [lineOf('sentinels', String(sentinels.length), String(membersOf(summary.sentinel).length), { remedy: counted })]
      : []),
  ];
}

export function pairsOf(reply: unknown): ReadonlyMap<string, string> {
  const words = Array.isArray(reply) ? reply.map(String) : [];
  return new Map(words.flatMap((name, index) => (index % 2 === 0 ? [[name, words[index + 1] ?? ''] as const] : [])));
}

/** `remedy`: for where it differs. */
export function redisLine(
  { name, value }: ServerSetting,
  settings: ReadonlyMap<string, string> | Wording,
  remedy: GapRemedy,
): ComparedLine {
  const said = isReason(settings) ? settings : (settings.get(name) ?? kitWords('unknown.setting'));
  const isWhole =
    typeof said === 'string' && /^\d+mb$/.test(value) && Number(said) > 0 && Number(said) % MEGABYTE === 0;
  return lineOf(name, value, isWhole ? `${Number(said) / MEGABYTE}mb` : said, {
    isSame: name === 'bind' ? hasSameWords(value) : (running) => comparable(name, running) === comparable(name, value),
    remedy,
  });
}

async function compareNode(
  context: RunbookContext,
  layout: DeploymentLayout,
  node: RedisNode,
  nodes: readonly RedisNode[],
): Promise<ComparedServer> {
  const { server, file, holds } = matchOf(layout, 'redis', announcedAddressOf(node));
  const ask = (...command: string[]) => redisOf(context).command(node.id, command, { signal: context.signal });
  const [settings, users] = await Promise.all([
    ask('CONFIG', 'GET', '*').then(pairsOf, whyNot),
    ask('ACL', 'LIST').then(defaultUserIn, whyNot),
  ]);
  const isCluster = !isReason(settings) && settings.get('cluster-enabled') === 'yes';
  const remedyOf = ({ name, value, own }: ServerSetting): GapRemedy => {
    if (name.startsWith('cluster-') && !isCluster) return byHand(kitWords('hand.shape'));
    // One of these alone would cut clients or replicas off.
    if (name === 'port' || name.startsWith('tls-')) return byHand(kitWords('hand.tls'));
    if (own !== undefined || kindOf(name) !== 'common') return byHand(kitWords('hand.file'));
    if (name === 'min-replicas-to-write' && nodes.filter(isInTouch).length < 2)
      return byHand(kitWords('hand.replicas'));
    const warning = name === 'protected-mode' && users === 'nopass' ? kitWords('hand.passwordFirst') : null;
    return runbook('redis.configure', { setting: name, value }, warning);
  };
  const lines = redisSettings(layout, server)
    .filter(holds)
    .map((setting) => redisLine(setting, settings, remedyOf(setting)));
  const login = lineOf('user default', 'password', users, {
    isSame: (running) => running !== 'nopass',
    remedy: runbook('redis.acl-user', { user: 'default', change: 'set' }, kitWords('hand.password')),
  });
  return { kind: 'redis', server: formatAddress(node), file, lines: [...lines, login] };
}

/** Never the hash of its password. */
function defaultUserIn(list: unknown): Read {
  const words = (Array.isArray(list) ? list : [])
    .map((line) => String(line).split(' '))
    .find(([, name]) => name === 'default');
  if (words === undefined) return kitWords('unknown.setting');
  return words.includes('off') ? 'off' : words.includes('nopass') ? 'nopass' : 'password';
}

function compareSentinels(
  layout: DeploymentLayout,
  { summary: { sentinel } }: RedisReading,
): readonly ComparedServer[] {
  if (sentinel === undefined || serversOf(layout, 'sentinel').length === 0) return [];
  const fields = Object.keys(SENTINEL_OPTIONS) as SentinelSetting[];
  const all = membersOf(sentinel);
  return all.map(({ host, port, opinion, presence, trouble }) => {
    const lines = sentinelOptions(layout).map(({ name, value }) => {
      const field = fields.find((each) => SENTINEL_OPTIONS[each] === name)!;
      const running =
        opinion !== null && presence === 'live' ? String(opinion[field]) : (trouble ?? kitWords('unknown.silent'));
      // The quorum of more Sentinels than there are would never be reached.
      const isTooEarly = name === 'quorum' && all.length !== layout.answers.sentinels.length;
      const remedy = isTooEarly
        ? byHand(kitWords('hand.count'))
        : runbook('redis.sentinel-set', { option: name, value });
      return lineOf(name, value, running, { remedy });
    });
    const { file } = matchOf(layout, 'sentinel', { host, port });
    return { kind: 'sentinel', server: formatAddress({ host, port }), file, lines };
  });
}
