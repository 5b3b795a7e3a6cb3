// Causes that show where a replica is compared with its primary.

import { formatAddress } from '../../../../shared/address.ts';
import type { CureStep } from '../../../../shared/model/health.ts';
import { roundedAge, someOf, text } from '../../../../shared/text.ts';
import { primaryViewOf, type RedisServerView } from '../../../servers/redis/health/server-view.ts';
import { wasEmptiedBy } from '../../../servers/redis/health/signs.ts';
import { primaryAddressFromInfo } from '../../../servers/redis/reading/parse-info.ts';
import { problemFinding } from '../../areas/finding.ts';
import { byHand, byRunbook, hostOf, otherwise, portOf, type Evidence, type FindCause } from '../evidence.ts';
import {
  answeringNodes,
  configureStep,
  loosenStep,
  infoFigure,
  infoOfView,
  keyCountOf,
  megabytesSetting,
  nodeViewAt,
  onEachNode,
  ownLineOf,
} from './views.ts';

/** The default hard limit of a replica's output buffer. */
const DEFAULT_BUFFER_BYTES = 256 * 2 ** 20;
/** More than a retry after a hiccup. */
const REPEATED_SYNCS = 3;

/** Undefined unless the link is down although the primary answers. */
function unlinkedPrimaryOf(view: RedisServerView, evidence: Evidence): RedisServerView | undefined {
  return view.info['master_link_status'] === 'down' ? primaryViewOf(view, answeringNodes(evidence)) : undefined;
}

/** Makes `primary` the primary of `servers`. */
export function setPrimaryStep(
  key: 'keep-primary' | 'promote' | 'repoint',
  primary: string,
  servers: readonly string[],
): CureStep {
  const replicas = servers.filter((address) => address !== primary).join(',');
  return byRunbook(key, 'redis.set-primary', { primary, ...(replicas !== '' && { replicas }) });
}

export const redisSplit: FindCause = (evidence) => {
  const { split, mode } = evidence.state.redis ?? {};
  if (split === undefined) return [];
  const keysAt = (address: string): number => keyCountOf(nodeViewAt(evidence, address));
  const primaries = split.map(({ primary }) => primary!).toSorted((a, b) => keysAt(b) - keysAt(a));
  const values = { primaries: someOf(primaries) };
  if (mode === 'cluster') return [problemFinding('critical', 'redis.split', { cause: 'clusters', values })];
  const live = primaries.filter((address) => nodeViewAt(evidence, address)?.info['role'] === 'master');
  const cure = live.map((primary, place) => {
    const step = setPrimaryStep('keep-primary', primary, live);
    return {
      ...(place === 0 ? step : otherwise(step)),
      text: text('cure.keep-primary', { primary, count: keysAt(primary) }),
    };
  });
  return [problemFinding('critical', 'redis.split', { values, cure })];
};

/** Outside a cluster: every server is a replica of another that answers. */
export const replicationCycle: FindCause = (evidence) => {
  const views = answeringNodes(evidence);
  if (views.length === 0 || !views.every((view) => !ownLineOf(view) && primaryViewOf(view, views))) return [];
  const servers = views
    .toSorted((a, b) => infoFigure(b, 'slave_repl_offset') - infoFigure(a, 'slave_repl_offset'))
    .map(({ address }) => address);
  return [
    problemFinding('critical', 'redis.only-replicas', {
      values: { servers: someOf(servers) },
      cure: [setPrimaryStep('promote', servers[0]!, servers)],
    }),
  ];
};

/** Outside a cluster: it dials an address where nothing answers, while another server is the primary. */
export const wrongPrimaryAddress = onEachNode('redis.wrong-primary', 'attention', (view, evidence) => {
  const [primary, rival] = answeringNodes(evidence).filter(({ info }) => info['role'] === 'master');
  if (ownLineOf(view) || !primary || rival || view.info['master_link_status'] !== 'down') return null;
  const dialled = formatAddress(primaryAddressFromInfo(infoOfView(view)));
  if (!evidence.redis.some(({ address, failure }) => address === dialled && failure)) return null;
  return {
    values: { dialled, primary: primary.address },
    cure: [setPrimaryStep('repoint', primary.address, [view.address])],
  };
});

export const replicationLogin = onEachNode('redis.replication-login', 'attention', (view, evidence) => {
  const primary = unlinkedPrimaryOf(view, evidence)?.address;
  if (primary === undefined || view.loginFault === undefined) return null;
  const { kind, user } = view.loginFault;
  const cures = {
    password: byRunbook('node-password', 'redis.node-password'),
    needless: byHand('clear-password', view.address, [
      'redis-cli',
      '-h',
      hostOf(view.address),
      '-p',
      portOf(view.address),
      'CONFIG',
      'SET',
      'masterauth',
      '',
    ]),
  };
  return { cause: kind, values: { primary, user }, cure: kind === 'rights' ? [] : [cures[kind]] };
});

const versionOf = ({ info }: RedisServerView): string => info['valkey_version'] ?? info['redis_version'] ?? '';

const repeatsSyncs = (primary: RedisServerView): boolean =>
  infoFigure(primary, 'sync_full') - infoFigure(primary, 'connected_slaves') >= REPEATED_SYNCS;

export const olderReplica = onEachNode('redis.replica-too-old', 'attention', (view, evidence) => {
  const primary = unlinkedPrimaryOf(view, evidence);
  if (primary === undefined || view.loginFault || !repeatsSyncs(primary)) return null;
  const [version, needed] = [versionOf(view), versionOf(primary)];
  const [own, theirs] = [version, needed].map((each) => each.split('.', 2).join('.'));
  if (own!.localeCompare(theirs!, 'en', { numeric: true }) >= 0) return null;
  return {
    values: { primary: primary.address, version, needed },
    cure: [byHand('upgrade', view.address, [], { needed })],
  };
});

/** Found on the primary: its replicas are cut off in turn, and one may be linked for a moment. */
export const smallReplicaBuffer = onEachNode('redis.sync-buffer', 'attention', (view, evidence) => {
  const limits =
    /(?:slave|replica) (\d+) (\d+)/.exec(view.settings['client-output-buffer-limit'] ?? '')?.slice(1) ?? [];
  const limitBytes = Math.min(...limits.map(Number).filter(Boolean));
  const isCutting =
    limitBytes < DEFAULT_BUFFER_BYTES / 4 ||
    infoFigure(view, 'client_output_buffer_limit_disconnections') >= REPEATED_SYNCS;
  const isWaiting = answeringNodes(evidence).some(
    (other) => unlinkedPrimaryOf(other, evidence) === view && !other.loginFault,
  );
  if (!isCutting || !isWaiting || !repeatsSyncs(view) || limitBytes === Infinity) return null;
  const hardBytes = Math.max(DEFAULT_BUFFER_BYTES, limitBytes * 8);
  // A limit of 0 is none, and stays so.
  const raised = [hardBytes, hardBytes / 4].map((bytes, index) =>
    limits[index] === '0' ? '0' : megabytesSetting(Math.max(bytes, Number(limits[index]))),
  );
  return {
    values: { limitBytes, syncs: infoFigure(view, 'sync_full') },
    cure: [loosenStep('raise', 'client-output-buffer-limit', `replica ${raised.join(' ')} 60`)],
  };
});

export const restartedEmpty = onEachNode('redis.restarted-empty', 'critical', (view, evidence) => {
  const views = answeringNodes(evidence);
  if (
    ownLineOf(view) ||
    !views.some((other) => primaryViewOf(other, views) === view && wasEmptiedBy(infoOfView(other), infoOfView(view)))
  )
    return null;
  const ageMs = infoFigure(view, 'uptime_in_seconds') * 1000;
  // A backup from after the restart is as empty as the servers.
  const backup = evidence.redisBackups.find(({ finishedMs }) => finishedMs < evidence.state.clock.atMs - ageMs);
  const restore = backup
    ? [byRunbook('restore', 'backup.restore', { set: backup.id, what: 'redis', mode: 'in-place' })]
    : [];
  return { values: { ageMs: roundedAge(ageMs) }, cure: [...restore, configureStep('persist', 'appendonly', 'yes')] };
});
