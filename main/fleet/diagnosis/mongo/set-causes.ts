// Causes that show where the members of a replica set disagree with each other, or with their configuration.

import { formatAddress } from '../../../../shared/address.ts';
import { presentIn, type SplitSide } from '../../../../shared/model/health.ts';
import { isElectable } from '../../../../shared/model/mongo.ts';
import { joinWordings, someOf } from '../../../../shared/text.ts';
import { engineTextToWording } from '../../../../shared/texts/say-server.ts';
import type { MongoServerView } from '../../../servers/mongo/health/server-view.ts';
import { problemFinding } from '../../areas/finding.ts';
import { byHand, byRunbook, hostOf, otherwise, portOf, type FindCause } from '../evidence.ts';
import {
  answeringMembers,
  forceReconfigureStep,
  lostMembers,
  memberOfView,
  onEachMember,
  primaryMemberView,
  unblockStep,
} from './views.ts';

export const mongoSplit: FindCause = (evidence) => {
  const { split, name: set = '' } = evidence.state.mongo ?? {};
  if (split === undefined) return [];
  const viewAt = (address: string | null | undefined) =>
    answeringMembers(evidence).find((view) => view.address === address);
  const isEmpty = ({ servers }: SplitSide): number => Number(viewAt(servers[0])?.databases?.length === 0);
  const [kept, ...others] = split.toSorted((a, b) => isEmpty(a) - isEmpty(b));
  const cure = others
    .flatMap(({ servers }) => servers)
    .flatMap((server) => {
      const folder = viewAt(server)?.options?.dbPath.replace(/\/$/, '');
      const save = byHand('save-side', server, ['mongodump', '--host', server, '--out', `split-${portOf(server)}`], {
        kept: someOf(kept!.servers),
      });
      return [save, byHand('empty-member', server, folder ? ['mv', folder, `${folder}.split`] : [])];
    });
  const sides = split.map(({ primary, servers }) => {
    const databases = viewAt(primary ?? servers[0])?.databases;
    const key = databases === undefined ? 'side.unread' : databases.length === 0 ? 'side.empty' : 'side.holds';
    return engineTextToWording({ key, values: { servers: someOf(servers), databases: someOf(databases ?? [], 5) } });
  });
  return [problemFinding('critical', 'mongo.split', { values: { set, sides: joinWordings(sides) }, cure })];
};

/** Members that find none of their addresses in the configuration, while addresses in it are dead. One that was removed leaves no dead address. */
export const movedMembers: FindCause = (evidence) => {
  const views = answeringMembers(evidence);
  const moved = views.filter(({ isRemoved }) => isRemoved);
  const config = primaryMemberView(evidence)?.config ?? moved[0]?.config;
  const heard = views.flatMap(({ status }) => status?.members.filter(({ isUp }) => isUp).map(({ host }) => host) ?? []);
  const vacant = config?.members.map(({ host }) => host).filter((host) => !heard.includes(host)) ?? [];
  const pairs = pairAddresses(
    vacant,
    moved.map(({ address }) => address),
  );
  if (config === undefined || pairs.length === 0) return [];
  const values = {
    set: config.name,
    servers: someOf(pairs.map(([, now]) => now)),
    configured: someOf(pairs.map(([old]) => old)),
  };
  const cure = [forceReconfigureStep('force-hosts', config.name, { hosts: '' })];
  return [
    problemFinding(primaryMemberView(evidence) ? 'attention' : 'critical', 'mongo.members-moved', { values, cure }),
  ];
};

/** By the same port or host where there is one, and otherwise in order. */
function pairAddresses(
  vacant: readonly string[],
  moved: readonly string[],
): readonly (readonly [old: string, now: string])[] {
  const pairs = new Map<string, string>();
  for (const partOf of [portOf, hostOf, () => ''])
    for (const now of moved) {
      const old = vacant.find((each) => !pairs.has(each) && partOf(each) === partOf(now));
      if (old !== undefined && ![...pairs.values()].includes(now)) pairs.set(old, now);
    }
  return [...pairs].filter(([old, now]) => old !== now);
}

export const wrongSetName = onEachMember('mongo.wrong-replset', 'attention', (view, evidence) => {
  const set = evidence.state.mongo?.name ?? view.config?.name ?? '';
  const found =
    view.hello?.state === 'STANDALONE' ? null : (view.options?.replSet?.split('/')[0] ?? view.hello?.setName ?? set);
  if (set === '' || found === set || (evidence.state.mongo && !memberOfView(view, evidence))) return null;
  return {
    cause: found === null ? 'none' : 'other',
    values: { set, found: found ?? '' },
    cure: [byHand('set-name', view.address, [], { set })],
  };
});

/** It answers Marsad, and most others that answer get no heartbeat from it. Their last error tells why. */
export const isolatedMember = onEachMember('mongo.member-isolated', 'attention', (view, evidence) => {
  const name = view.hello?.me;
  const peers = answeringMembers(evidence).filter((peer) => peer !== view && peer.status);
  const seenBy = (peer: MongoServerView) => peer.status!.members.find(({ host }) => host === name);
  const deaf = peers.filter((peer) => seenBy(peer)?.isUp === false);
  if (!name || deaf.length * 2 <= peers.length || evidence.state.mongo?.split) return null;
  const seen = seenBy(deaf[0]!)!;
  const values = { said: seen.message ?? '–', peer: deaf[0]!.address };
  if (seen.isUnauthenticated || /auth/i.test(values.said))
    return {
      cause: 'keyfile',
      values,
      cure: [
        byHand('same-keyfile', view.address, view.options?.keyFile ? ['sha256sum', view.options.keyFile] : [], values),
      ],
    };
  const cure = [byHand('open-port', values.peer, ['nc', '-vz', hostOf(name), portOf(name)], { target: name })];
  return /SSL|TLS|certificate/.test(values.said)
    ? { cause: 'tls', values, cure: [byRunbook('renew', 'mongo.renew-certificates')] }
    : { cause: 'network', values, cure };
});

/** A majority is up, and nobody stands for election. */
export const noCandidate: FindCause = (evidence) => {
  const { name: set = '', primary, voters, votersUp } = evidence.state.mongo ?? {};
  if (
    primary !== null ||
    primaryMemberView(evidence) ||
    !voters ||
    (votersUp ?? 0) * 2 <= voters ||
    evidence.mongo.length === 0
  )
    return [];
  const up = presentIn(evidence.state.mongoMembers).filter(({ state }) => state !== 'DOWN');
  if (!up.some(isElectable)) {
    const cure = [
      forceReconfigureStep('force-priority', set),
      ...lostMembers(evidence)
        .filter(isElectable)
        .map((member) => otherwise(byHand('start', formatAddress(member)))),
    ];
    return [
      problemFinding('critical', 'mongo.no-candidate', {
        cause: 'priority',
        values: { set, servers: someOf(up.map(formatAddress)) },
        cure,
      }),
    ];
  }
  const frozen = answeringMembers(evidence).filter(({ log }) => /stepdown period/.test(log?.notElectable ?? ''));
  if (
    frozen.length === 0 ||
    frozen.length < up.filter((member) => isElectable(member) && member.state === 'SECONDARY').length
  )
    return [];
  const values = { set, servers: someOf(frozen.map(({ address }) => address)) };
  return [
    problemFinding('critical', 'mongo.no-candidate', {
      cause: 'frozen',
      values,
      cure: [unblockStep(frozen[0]!.address, 'freeze')],
    }),
  ];
};

export const staleMember = onEachMember('mongo.too-stale', 'attention', ({ isTooStale, address }) =>
  isTooStale ? { cure: [byRunbook('resync', 'mongo.resync-member', { member: address })] } : null,
);

/** A member that is too stale enters maintenance mode by itself. */
export const maintenanceMode = onEachMember(
  'mongo.maintenance',
  'attention',
  ({ isInMaintenance, isTooStale, address }) =>
    isInMaintenance && !isTooStale ? { cure: [unblockStep(address, 'maintenance')] } : null,
);

export const rolledBackWrites = onEachMember('mongo.rolled-back', 'attention', ({ log, address }) => {
  if (log?.rollback === undefined) return null;
  const folder = log.rollback.folder.replace(/(?<=[/\\]rollback)[/\\][^/\\]*$/, '');
  const command = ['find', folder, '-name', '*.bson', '-exec', 'bsondump', '{}', ';'];
  return {
    values: { folder, namespaces: someOf(log.rollback.namespaces, 5) },
    cure: [byHand('read-rollback', address, command)],
  };
});
