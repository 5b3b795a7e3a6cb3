// The kit beside what is running, server by server and line by line. It only reads, and runs no command on this machine.

import { advise } from '../../../../../shared/advice/advice.ts';
import { parseAddress } from '../../../../../shared/address.ts';
import type { AppServersConfig } from '../../../../../shared/model/apps/app-tier.ts';
import type {
  ComparedConfigSetting,
  ServerConfigComparison,
  ProvisioningComparison,
} from '../../../../../shared/model/readiness/provisioning.ts';
import type { Wording } from '../../../../../shared/text.ts';
import { readNginxUpstreamFile } from '../../../../fleet/areas/apps/upstream-file.ts';
import type { RunbookContext } from '../../../../runbooks/engine/runbook.ts';
import type { ProvisioningAnswers } from '../answers.ts';
import {
  buildDeploymentLayouts,
  serverResourceLimits,
  provisionedServersOfKind,
  type DeploymentLayout,
} from '../files/layout.ts';
import { NGINX_UPSTREAM_PATH, nginxUpstreamDirectives } from '../files/nginx-conf.ts';
import { provisioningWording } from '../words.ts';
import {
  manualRemedy,
  isUnavailableReason,
  layoutOfRunningServers,
  compareConfigSetting,
  remedyByRunbook,
  unknownSettingComparison,
  toUnavailableReason,
} from './lines.ts';
import { compareMongoConfig } from './mongo.ts';
import { compareRedisConfig } from './redis.ts';

export async function compareProvisionedConfig(
  context: RunbookContext,
  answers: ProvisioningAnswers,
): Promise<ProvisioningComparison> {
  const layouts = buildDeploymentLayouts(answers);
  const parts = await Promise.all([
    answers.redis === 'none' ? [] : compareRedisConfig(context, layouts),
    answers.mongo === 'none' ? [] : compareMongoConfig(context, layouts),
    answers.nginx ? compareNginx(context.profile.apps, layouts) : [],
  ]);
  return { atMs: context.clock.now(), servers: [...parts.flat(), unseenLimits(layouts[0])] };
}

async function compareNginx(
  apps: AppServersConfig | undefined,
  layouts: readonly [DeploymentLayout, ...DeploymentLayout[]],
): Promise<readonly ServerConfigComparison[]> {
  const file = apps?.nginx?.upstreamFile;
  const content =
    file === undefined
      ? provisioningWording('unknown.nginx')
      : await readNginxUpstreamFile(file).catch(toUnavailableReason);
  const places = (apps?.instances ?? []).flatMap(({ upstream }) => (upstream ? [parseAddress(upstream)] : []));
  const layout = layoutOfRunningServers(layouts, 'app', places);
  const rest = unknownSettingComparison('nginx.conf', 'expires, add_header', provisioningWording('unknown.headers'));
  const lines = [...compareNginxUpstreams(layout, content, apps?.instances ?? []), rest];
  return [{ kind: 'nginx', server: '', file: `${layout.platform}/${NGINX_UPSTREAM_PATH}`, lines }];
}

/** Pure. `content`: of the connection's file. Of several blocks, the one counts that names most of the kit's servers. */
export function compareNginxUpstreams(
  layout: DeploymentLayout,
  content: string | Wording,
  instances: AppServersConfig['instances'],
): readonly ComparedConfigSetting[] {
  const keyOf = ([name, address = '']: readonly string[]): string =>
    name === 'server' ? `server ${/:\d+$/.test(address) ? address : `${address}:80`}` : name!;
  const valueOf = (words: readonly string[]): string =>
    // The name of a zone is nobody's concern.
    words.slice(words[0] === 'server' || words[0] === 'zone' ? 2 : 1).join(' ') || 'on';
  const wanted = new Map(nginxUpstreamDirectives(layout).map((words) => [keyOf(words), valueOf(words)]));
  if (isUnavailableReason(content))
    return [...wanted].map(([key, value]) => unknownSettingComparison(key, value, content));
  const blocks = [...content.replaceAll(/#.*/g, '').matchAll(/\bupstream\s+[^\s{]+\s*\{([^{}]*)\}/g)].map(
    ([, block]) => {
      const statements = block!.split(';').map((statement) => statement.trim().split(/\s+/));
      return new Map(statements.map((words) => [keyOf(words), valueOf(words)]));
    },
  );
  const shared = (block: ReadonlyMap<string, string>): number =>
    [...block.keys()].filter((key) => key.startsWith('server ') && wanted.has(key)).length;
  const [running] = blocks.toSorted((a, b) => shared(b) - shared(a));
  if (running === undefined)
    return [...wanted].map(([key, value]) =>
      unknownSettingComparison(key, value, provisioningWording('unknown.block')),
    );
  const others = [...running.keys()].filter((key) => key.startsWith('server ') && !wanted.has(key));
  return [...wanted, ...others.map((key) => [key, ''] as const)].map(([key, value]) => {
    const found = running.get(key) ?? '';
    const instance = instances.find(({ upstream }) => `server ${upstream}` === key)?.name;
    const isDrained = instance !== undefined && value !== '' && found.split(' ').includes('down');
    return compareConfigSetting(key, value, found, {
      isSame: () => plainWords(found) === plainWords(value),
      remedy: isDrained
        ? remedyByRunbook(advise('kit.undrain', { instance }))
        : manualRemedy(provisioningWording('hand.nginx')),
    });
  });
}

/** In any order, and times in seconds. */
function plainWords(words: string): string {
  return words
    .replaceAll(
      /(?<=fail_timeout=)(\d+)(m|s|)(?!\S)/g,
      (_, count: string, unit) => `${Number(count) * (unit === 'm' ? 60 : 1)}`,
    )
    .split(' ')
    .toSorted()
    .join(' ');
}

/** A console has no hands on the machines: it says so, where silence would read as "the same". */
function unseenLimits(layout: DeploymentLayout): ServerConfigComparison {
  const { logMb, logFiles } = layout.answers;
  const why = provisioningWording('unknown.machine');
  const limits = (['redis', 'mongod', 'app'] as const).flatMap((kind) =>
    provisionedServersOfKind(layout, kind)
      .slice(0, 1)
      .map((server) => serverResourceLimits(layout, server))
      .map(({ cpus, memoryMb }) => unknownSettingComparison(kind, `${cpus} CPU, ${memoryMb} MB`, why)),
  );
  const file = layout.platform === 'compose' ? 'compose/compose.yaml' : 'machines/systemd';
  return {
    kind: 'limits',
    server: '',
    file,
    lines: [...limits, unknownSettingComparison('logs', `${logMb} MB × ${logFiles}`, why)],
  };
}
