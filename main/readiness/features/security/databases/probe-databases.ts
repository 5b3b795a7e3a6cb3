// Probes every database server of a profile, a few at a time. A server that cannot be read is named, and holds up nobody.

import { formatAddress } from '../../../../../shared/address.ts';
import { fleetReadErrorToAppError, type FleetState } from '../../../../../shared/model/fleet.ts';
import { presentIn } from '../../../../../shared/model/health.ts';
import type { SecurityFinding, SecurityProbeId } from '../../../../../shared/model/readiness/security.ts';
import { distinctSentinels } from '../../../../../shared/sentinel.ts';
import type { Wording } from '../../../../../shared/text.ts';
import type { Session } from '../../../../fleet/session.ts';
import { errorWordingWithHint } from '../../../../kit/app-error.ts';
import { mapConcurrently } from '../../../../kit/at-once.ts';
import { runSecurityProbes, probeInconclusive, type SecurityProbes, type ProbeContext } from '../finding.ts';
import { databaseProbeWording } from './doors.ts';
import { mongoMemberSecurityProbes, mongoUserSecurityProbes } from './mongo-probes.ts';
import { redisSecurityProbes } from './redis-probes.ts';

const AT_ONCE = 8;

const OF_SENTINELS: readonly SecurityProbeId[] = ['login', 'encryption', 'holes', 'support'];
const OF_MEMBERS: readonly SecurityProbeId[] = [...OF_SENTINELS, 'bind'];
const OF_NODES: readonly SecurityProbeId[] = [...OF_MEMBERS, 'default-users', 'dangerous-commands'];
const OF_TLS: readonly SecurityProbeId[] = ['certificate', 'old-protocols', 'weak-ciphers'];

interface Job extends Pick<SecurityFinding, 'kind' | 'target'> {
  readonly probes: SecurityProbes;
}

export async function probeDatabases(
  session: Session,
  fleet: FleetState,
  probing: ProbeContext,
): Promise<readonly SecurityFinding[]> {
  const jobs = [...redisJobs(session, fleet, probing), ...mongoJobs(session, fleet, probing)];
  const run = ({ probes, ...about }: Job) => runSecurityProbes(about, probes, probing);
  return (await mapConcurrently(jobs, AT_ONCE, run, probing.signal)).flat();
}

/** Asking a server that is known to be silent would cost each probe its whole patience. */
function unreadable(ids: readonly SecurityProbeId[], hasTls: boolean, why: Wording | null): SecurityProbes {
  return Object.fromEntries(
    [...ids, ...(hasTls ? OF_TLS : [])].map((id) => [
      id,
      () => probeInconclusive(why ?? databaseProbeWording('silent')),
    ]),
  );
}

function whyNot({ trouble }: FleetState, kind: 'redis' | 'mongo'): Wording | null {
  const found = trouble[kind];
  return found ? errorWordingWithHint(fleetReadErrorToAppError(found)) : null;
}

function redisJobs({ redis, profile }: Session, fleet: FleetState, probing: ProbeContext): readonly Job[] {
  if (redis === null || profile.redis === undefined) return [];
  const [kind, hasTls, why] = ['redis', profile.redis.tls !== undefined, whyNot(fleet, 'redis')] as const;
  if (fleet.redis === null || why !== null)
    return [{ kind, target: profile.redis.seeds.join(', '), probes: unreadable(OF_NODES, hasTls, why) }];
  const { mode, sentinel } = fleet.redis;
  const canRoll = mode === 'cluster' || sentinel !== undefined;
  const servers = [
    ...presentIn(fleet.redisNodes).map((node) => ({ ...node, ids: OF_NODES })),
    ...(sentinel ? distinctSentinels(sentinel) : []).map((each) => ({ ...each, ids: OF_SENTINELS })),
  ];
  return servers.map(({ id, ids, presence, trouble, troubleCode, host, port }) => {
    // One that refuses Marsad's login may well let a stranger in.
    const answers = presence === 'live' || presence === 'late' || troubleCode === 'denied';
    const probes = answers ? redisSecurityProbes(redis, id, canRoll, probing) : unreadable(ids, hasTls, trouble);
    return { kind, target: formatAddress({ host, port }), probes };
  });
}

function mongoJobs(session: Session, fleet: FleetState, probing: ProbeContext): readonly Job[] {
  const { mongo, profile } = session;
  if (mongo === null || profile.mongo === undefined) return [];
  const [kind, hasTls, why] = ['mongo', profile.mongo.tls !== undefined, whyNot(fleet, 'mongo')] as const;
  if (fleet.mongo === null || why !== null)
    return [{ kind, target: profile.mongo.seeds.join(', '), probes: unreadable(OF_NODES, hasTls, why) }];
  const isInSet = fleet.mongo.mode === 'replica-set';
  const voters = presentIn(fleet.mongoMembers).filter(({ votes }) => votes !== 0).length;
  const members = presentIn(fleet.mongoMembers).map((member) => ({
    kind,
    target: formatAddress(member),
    probes:
      member.presence === 'down'
        ? unreadable(OF_MEMBERS, hasTls, member.trouble)
        : mongoMemberSecurityProbes(mongo, member, { isInSet, voters }, probing),
  }));
  const target = fleet.mongo.name || (members[0]?.target ?? '');
  return [...members, { kind, target, probes: mongoUserSecurityProbes(session, probing) }];
}
