// Causes that show where the members of a replica set disagree with each other, or with their configuration.

import { formatAddress } from '../../../../shared/address.ts';
import { presentIn, type CureStep, type SplitSide } from '../../../../shared/model/health.ts';
import { acknowledgesWrites, isElectable, mongoFigure, syncSourcesOf } from '../../../../shared/model/mongo.ts';
import { joinWordings, someOf } from '../../../../shared/text.ts';
import { engineTextToWording } from '../../../../shared/texts/say-server.ts';
import { engineText } from '../../../../shared/texts/texts.ts';
import type { MongoServerView } from '../../../servers/mongo/health/server-view.ts';
import { slowLinkStep } from '../suspects.ts';
import { problemFinding } from '../../areas/finding.ts';
import {
  askIfStopped,
  onceStopped,
  byHand,
  byRunbook,
  hostOf,
  otherwise,
  portOf,
  type FindCause,
} from '../evidence.ts';
import {
  answeringMembers,
  currentSecondaries,
  forceReconfigureStep,
  lostMembers,
  memberOfView,
  onEachMember,
  primaryMemberView,
  unblockStep,
} from './views.ts';

const saveStep = (server: string): CureStep => byRunbook('save-side', 'backup.rescue', { what: 'mongo', server });

/** Only a side without data is known to be the one to give up. */
export const mongoSplit: FindCause = (evidence) => {
  const { split, name: set = '' } = evidence.state.mongo ?? {};
  if (split === undefined) return [];
  const viewAt = (address: string | null | undefined) =>
    answeringMembers(evidence).find((view) => view.address === address);
  const serverOf = ({ primary, servers }: SplitSide): string => primary ?? servers[0]!;
  const full = split.filter((side) => viewAt(serverOf(side))?.databases?.length !== 0);
  const emptyStep = (server: string): CureStep => {
    const folder = viewAt(server)?.options?.dbPath.replace(/\/$/, '');
    return byHand('empty-member', server, folder ? ['mv', folder, `${folder}.split`] : []);
  };
  const cure =
    full.length === 1
      ? split.flatMap((side) => (side === full[0] ? [] : side.servers.map(emptyStep)))
      : [...full.map(serverOf).map(saveStep), { text: engineText('cure.choose-side') }];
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
  const configured = config?.members.map(({ host }) => host) ?? [];
  const addresses = moved.map(({ address }) => address).filter((address) => !configured.includes(address));
  if (config === undefined || vacant.length === 0 || addresses.length === 0) return [];
  const values = { set: config.name, servers: someOf(addresses), configured: someOf(vacant) };
  const former = addresses.map((address) => formerAddressOf(address, addresses, configured));
  const isKnown =
    former.every((old) => old !== undefined && vacant.includes(old)) && new Set(former).size === former.length;
  const hosts = isKnown ? addresses.map((address, index) => `${former[index]}=${address}`).join(',') : '';
  const step = forceReconfigureStep('force-hosts', config.name, { hosts });
  const hasPrimary = primaryMemberView(evidence) !== undefined;
  const cure: CureStep[] = [
    ...(isKnown ? [] : [{ text: engineText('cure.identify-members', values), isQuestion: true as const }]),
    // They may be copies of members that still run.
    ...(hasPrimary ? [step] : [askIfStopped(vacant), onceStopped(step)]),
  ];
  return [problemFinding(hasPrimary ? 'attention' : 'critical', 'mongo.members-moved', { values, cure })];
};

/** A port or a host identifies a member only where no other member has it, before or after the move. */
function formerAddressOf(address: string, moved: readonly string[], configured: readonly string[]): string | undefined {
  const matches = new Set(
    [portOf, hostOf].flatMap((partOf) => {
      const sharing = (all: readonly string[]): readonly string[] =>
        all.filter((each) => partOf(each) === partOf(address));
      return sharing(moved).length === 1 && sharing(configured).length === 1 ? sharing(configured) : [];
    }),
  );
  return matches.size === 1 ? [...matches][0] : undefined;
}

export const wrongSetName = onEachMember('mongo.wrong-replset', 'attention', (view, evidence) => {
  const set = evidence.state.mongo?.name ?? view.config?.name ?? '';
  const found =
    view.hello?.state === 'STANDALONE' ? null : (view.options?.replSet?.split('/')[0] ?? view.hello?.setName ?? set);
  if (set === '' || found === set || (evidence.state.mongo && !memberOfView(view, evidence))) return null;
  const values = { set, found: found ?? '' };
  // A working member of another set has that set's data.
  if (found !== null)
    return { cause: 'other', values, cure: view.hello?.setName ? [] : [byHand('set-name', view.address, [], { set })] };
  // A standalone's writes are in no oplog, so with its old files it would differ from the others for ever.
  const rejoin = byHand('set-name.unchanged', view.address, [], { set });
  const cure = primaryMemberView(evidence)
    ? [byRunbook('resync-standalone', 'mongo.resync-member', { member: view.address }), otherwise(rejoin)]
    : [saveStep(view.address), rejoin];
  return { cause: 'none', values, cure };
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
    ? { cause: 'tls', values, cure: [byHand('renew', view.address)] }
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
      ...lostMembers(evidence)
        .filter(isElectable)
        .map((member) => byHand('start', formatAddress(member))),
      ...(currentSecondaries(evidence).length > 0 ? [otherwise(forceReconfigureStep('force-priority', set))] : []),
    ];
    return [
      problemFinding('critical', 'mongo.no-candidate', {
        cause: 'priority',
        values: { set, servers: someOf(up.map(formatAddress)) },
        cure,
      }),
    ];
  }
  const candidates = currentSecondaries(evidence).filter(isElectable);
  const appliedMs = ({ status, hello }: MongoServerView): number =>
    status?.members.find(({ host }) => host === hello?.me)?.appliedAtMs ?? 0;
  const frozen = answeringMembers(evidence)
    .filter(
      (view) =>
        /stepdown period/.test(view.log?.notElectable ?? '') && candidates.includes(memberOfView(view, evidence)!),
    )
    .toSorted((a, b) => appliedMs(b) - appliedMs(a));
  if (frozen.length === 0 || frozen.length < candidates.length) return [];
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

/** A secondary that is slow to apply has entries waiting. One that lags with none waiting does not receive them. */
export const slowOplogFetch = onEachMember('mongo.slow-fetch', 'attention', (view, evidence) => {
  const [member, members] = [memberOfView(view, evidence), view.status?.members ?? []];
  const own = members.find(({ memberId }) => memberId === member?.memberId);
  const source = members.find(({ host }) => host === own?.syncSourceHost);
  if (!view.hasAppliedAll || !member || member.delaySeconds > 0 || !source?.isUp) return null;
  if (acknowledgesWrites(member, mongoFigure(evidence.state.mongoFigures[member.key], 'lagMs'))) return null;
  // A locked member fetches nothing and passes nothing on, however fast the network is.
  if ([member, ...syncSourcesOf(evidence.state.mongoMembers, member.key)].some((each) => each.isFsyncLocked))
    return null;
  const target = source.host;
  return {
    values: { target, pingMs: source.pingMs ?? 0 },
    cure: [
      slowLinkStep(target),
      byHand('machine-load', target, ['vmstat', '1', '5']),
      { text: engineText('cure.write-less') },
    ].map(otherwise),
  };
});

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
