// High availability: whether the service goes on when one server, or one machine, is lost.

import type { RedisNode } from '../../../../../shared/model/redis.ts';
import { advise } from '../../../../../shared/advice/advice.ts';
import { formatAddress } from '../../../../../shared/address.ts';
import type { FleetState } from '../../../../../shared/model/fleet.ts';
import { presentIn } from '../../../../../shared/model/health.ts';
import type { MongoMember } from '../../../../../shared/model/mongo.ts';
import type { ScorecardRemedy, ScorecardVerdict } from '../../../../../shared/model/readiness/scorecard.ts';
import {
  machineHostOfNode,
  shardsInUse,
  replicaFailoverReadiness,
  bestFailoverReplica,
  type Shard,
} from '../../../../../shared/model/redis.ts';
import { sentinelMasterReports, type SentinelGroup } from '../../../../../shared/sentinel.ts';
import { wordingsOf } from '../../../../../shared/text.ts';
import { shippedRunbookIdOfRun } from '../../../../../shared/runbook-id.ts';
import { toMongoError } from '../../../../servers/mongo/errors.ts';
import { MONGO_INSPECT_READ_OPTIONS } from '../../../../features/ask-members.ts';
import {
  combineVerdicts,
  DAY_MS,
  pointEarned,
  SCORECARD_DATABASE_KINDS,
  pointMissing,
  pointUnknown,
  type ScorecardPoint,
  type ScorecardContext,
} from '../point.ts';
import ar from './availability.ar.json' with { type: 'json' };
import en from './availability.en.json' with { type: 'json' };

const w = wordingsOf(en, ar);

/** So many must vote for two of them to be a majority. */
const VOTERS = 3;
const ADD_MEMBER: ScorecardRemedy = advise('mongo.add-member');
/** From one server it takes several runbooks, and their order matters. */
const TO_SET: ScorecardRemedy = { place: '#/readiness?tab=road', says: w('to-set') };
const TO_CLUSTER: ScorecardRemedy = { place: '#/readiness?tab=road', says: w('to-cluster') };

const mongoAlone = (): ScorecardVerdict => ({ ...pointMissing(w('mongo.alone')), remedy: TO_SET, effort: 'day' });
const repair = (): Pick<ScorecardVerdict, 'remedy' | 'effort'> => ({
  remedy: { place: '#/fleet', says: w('repair') },
  effort: 'hour',
});

function shardsIn({ redis, redisNodes }: FleetState): readonly Shard[] {
  return shardsInUse({ summary: redis!, nodes: redisNodes });
}

/** Outside a cluster only INFO tells of replicas, and without it a primary has no replication id. */
function hidesReplicas(fleet: FleetState): boolean {
  return fleet.redis!.mode !== 'cluster' && shardsIn(fleet).some(({ primary }) => primary.replicationId === '');
}

/** Null where the user may not read who votes. */
function votersIn({ mongoMembers }: FleetState): readonly MongoMember[] | null {
  const members = presentIn(mongoMembers);
  return members.some(({ votes }) => votes === null) ? null : members.filter(({ votes }) => votes !== 0);
}

function mongoCopiesOf(fleet: FleetState): ScorecardVerdict {
  if (fleet.mongo!.mode === 'standalone') return mongoAlone();
  const voters = votersIn(fleet);
  if (voters === null) return pointUnknown(w('mongo.votes-unread'));
  // An arbiter votes and holds nothing, and a delayed member holds the past.
  const holders = voters.filter(({ arbiter, delaySeconds }) => !arbiter && delaySeconds === 0);
  const counted = w('mongo-copies.count', { holders: holders.length, voters: voters.length });
  if (holders.length < VOTERS) return pointMissing(counted);
  const away = holders.filter(({ state }) => state !== 'PRIMARY' && state !== 'SECONDARY');
  if (holders.length - away.length >= VOTERS) return pointEarned(counted);
  const lines = away.map((member) => w('mongo-copies.away', { server: formatAddress(member), state: member.state }));
  const isUnheard = away.every(({ presence, cutOffHere }) => presence !== 'live' && cutOffHere === null);
  return isUnheard ? pointUnknown(...lines) : { ...pointMissing(...lines), ...repair() };
}

function redisCopiesOf(fleet: FleetState): ScorecardVerdict {
  const { mode, sentinel, voters } = fleet.redis!;
  const shards = shardsIn(fleet);
  if (shards.length === 0) return pointUnknown(w('redis.no-primary'));
  const isCluster = mode === 'cluster';
  if (hidesReplicas(fleet))
    return pointUnknown(w('redis-copies.unread', { server: formatAddress(shards[0]!.primary) }));
  const copies = shards.map(({ primary, replicas }): ScorecardVerdict => {
    const server = formatAddress(primary);
    const standbys = replicas.map(replicaFailoverReadiness);
    if (standbys.includes('ready')) return pointEarned();
    if (standbys.includes('unknown')) return pointUnknown(w('redis-copies.unread', { server }));
    if (replicas.length > 0) return { ...pointMissing(w('redis-copies.unready', { server })), ...repair() };
    const add = advise('redis.add-node', { role: 'replica', primary: server });
    return { ...pointMissing(w('redis-copies.none', { server })), remedy: isCluster ? add : TO_CLUSTER };
  });
  return combineVerdicts([...copies, isCluster ? electors(voters, shards.length) : sentinels(sentinel)]);
}

function electors(voters: number, shards: number): ScorecardVerdict {
  if (voters >= VOTERS) return pointEarned(w('redis-copies.cluster', { shards }));
  const remedy = advise('redis.add-node', { role: 'primary' });
  return { ...pointMissing(w('redis-copies.few-primaries', { voters })), remedy };
}

function sentinels(group: SentinelGroup | undefined): ScorecardVerdict {
  if (group === undefined) return { ...pointMissing(w('redis-copies.nobody')), remedy: TO_CLUSTER };
  const opinions = sentinelMasterReports(group);
  const counted = w('redis-copies.sentinels', { sentinels: opinions.length });
  if (opinions.length < VOTERS)
    return { ...pointMissing(counted), remedy: { place: '#/redis?tab=sentinel', says: w('more-sentinels') } };
  if (opinions.every(({ hasQuorum }) => hasQuorum !== false))
    return opinions.some(({ hasQuorum }) => hasQuorum)
      ? pointEarned(counted)
      : pointUnknown(counted, w('redis-copies.quorum-unread'));
  return { ...pointMissing(w('redis-copies.no-quorum')), ...repair() };
}

const mongoCopies: ScorecardPoint = {
  id: 'availability.mongo-copies',
  worth: 3,
  title: w('mongo-copies'),
  risk: w('mongo-copies.risk'),
  effort: 'day',
  remedy: ADD_MEMBER,
  freshMs: DAY_MS,
  needs: 'mongo',
  read: ({ fleet }) => mongoCopiesOf(fleet),
};

const redisCopies: ScorecardPoint = {
  id: 'availability.redis-copies',
  worth: 2,
  title: w('redis-copies'),
  risk: w('redis-copies.risk'),
  effort: 'day',
  remedy: advise('redis.add-node'),
  freshMs: DAY_MS,
  needs: 'redis',
  read: ({ fleet }) => redisCopiesOf(fleet),
};

/** Every loopback address is the same machine. */
const hostOf = (host: string): string =>
  /^(?:localhost|::1|127(?:\.\d+){3})$/i.test(host) ? '127.0.0.1' : host.toLowerCase();

function mongoHosts(fleet: FleetState): ScorecardVerdict {
  if (fleet.mongo!.mode === 'standalone') return mongoAlone();
  const voters = votersIn(fleet);
  if (voters === null) return pointUnknown(w('mongo.votes-unread'));
  const hosts = Map.groupBy(voters, ({ host }) => hostOf(host));
  const holders = voters.filter(({ arbiter }) => !arbiter);
  for (const [host, { length: there }] of hosts) {
    if (there * 2 >= voters.length)
      return { ...pointMissing(w('hosts.majority', { host, there, voters: voters.length })), remedy: ADD_MEMBER };
    if (holders.every((member) => hostOf(member.host) === host))
      return { ...pointMissing(w('hosts.mongo-together', { host })), remedy: ADD_MEMBER };
  }
  return pointEarned(w('hosts.mongo', { hosts: [...hosts.keys()].join(', ') }));
}

function redisHosts(fleet: FleetState): ScorecardVerdict {
  const shards = shardsIn(fleet);
  const isCluster = fleet.redis!.mode === 'cluster';
  if (shards.length === 0) return pointUnknown(w('redis.no-primary'));
  if (hidesReplicas(fleet))
    return pointUnknown(w('redis-copies.unread', { server: formatAddress(shards[0]!.primary) }));
  const remedy = isCluster ? advise('redis.add-node', { role: 'replica' }) : TO_CLUSTER;
  const together = shards.flatMap(({ primary, replicas }) => {
    const host = hostOf(machineHostOfNode(primary));
    const isApart = replicas.some((replica) => hostOf(machineHostOfNode(replica)) !== host);
    return isApart ? [] : [w('hosts.together', { server: formatAddress(primary), host })];
  });
  if (together.length > 0) return { ...pointMissing(...together), remedy };
  // Only primaries elect: with half of them gone, no replica takes over.
  const byHost = Map.groupBy(isCluster ? shards : [], ({ primary }) => hostOf(machineHostOfNode(primary)));
  const crowded = [...byHost].find(([, there]) => there.length * 2 >= shards.length);
  if (crowded === undefined) return pointEarned(w('hosts.redis'));
  const [host, own] = crowded;
  // The replica must lie where its promotion does not crowd another machine.
  const isRoomy = (node: RedisNode): boolean =>
    ((byHost.get(hostOf(machineHostOfNode(node)))?.length ?? 0) + 1) * 2 < shards.length;
  const replica = bestFailoverReplica(own.flatMap(({ replicas }) => replicas).filter(isRoomy), fleet.redisFigures);
  return {
    ...pointMissing(w('hosts.primaries', { host, there: own.length, shards: shards.length })),
    remedy: replica ? advise('redis.failover', { replica: replica.id }) : remedy,
  };
}

const separateHosts: ScorecardPoint = {
  id: 'availability.separate-hosts',
  worth: 2,
  title: w('hosts'),
  risk: w('hosts.risk'),
  effort: 'day',
  remedy: ADD_MEMBER,
  freshMs: DAY_MS,
  needs: 'servers',
  read: ({ fleet }) =>
    combineVerdicts([...(fleet.mongo ? [mongoHosts(fleet)] : []), ...(fleet.redis ? [redisHosts(fleet)] : [])]),
};

/** Redis is not asked for `min-replicas-to-write`: with one replica a shard, it would refuse all writes after a failover. */
const safeWrites: ScorecardPoint = {
  id: 'availability.safe-writes',
  worth: 1,
  title: w('safe-writes'),
  risk: w('safe-writes.risk'),
  effort: 'hour',
  remedy: { place: '#/mongo', says: w('safe-writes.set') },
  freshMs: DAY_MS,
  needs: 'mongo',
  async read({ fleet, session }) {
    if (fleet.mongo!.mode === 'standalone') return mongoAlone();
    const voters = votersIn(fleet);
    if (voters === null) return pointUnknown(w('mongo.votes-unread'));
    const more = { remedy: ADD_MEMBER, effort: 'day' } as const;
    if (voters.filter(({ arbiter }) => !arbiter).length < 2) return { ...pointMissing(w('safe-writes.one')), ...more };
    const asked = session.mongo!.client().db('admin').command({ getDefaultRWConcern: 1 }, MONGO_INSPECT_READ_OPTIONS);
    const reply = await asked.catch((error: unknown) => {
      throw toMongoError(error, fleet.mongo!.name);
    });
    const concern: unknown = reply['defaultWriteConcern']?.['w'] ?? 1;
    const said = w('safe-writes.read', { concern: String(concern) });
    if (concern === 'majority' || (typeof concern === 'number' && concern * 2 > voters.length))
      return pointEarned(said);
    // The name of a rule by tags says nothing of how many members it takes.
    if (typeof concern !== 'number') return pointUnknown(said);
    // Beside an arbiter, `majority` would stop all writes while one member is down.
    return { ...pointMissing(said), ...(voters.some(({ arbiter }) => arbiter) && more) };
  },
};

const FAILOVERS = { redis: ['redis.failover', 'redis.sentinel-failover'], mongo: ['mongo.failover'] };

/** Where nobody could take over, that comes first. */
function wayToFailOver(kind: 'redis' | 'mongo', fleet: FleetState): Pick<ScorecardVerdict, 'remedy' | 'effort'> {
  const copies = kind === 'mongo' ? mongoCopiesOf(fleet) : redisCopiesOf(fleet);
  if (copies.state === 'missing') return { remedy: copies.remedy ?? ADD_MEMBER, effort: 'day' };
  if (kind === 'mongo') return { remedy: advise('mongo.failover') };
  if (fleet.redis!.sentinel !== undefined) return { remedy: advise('redis.sentinel-failover') };
  const replica = bestFailoverReplica(shardsIn(fleet)[0]?.replicas ?? [], fleet.redisFigures);
  return replica ? { remedy: advise('redis.failover', { replica: replica.id }) } : repair();
}

async function readFailovers({ state, profileId, fleet }: ScorecardContext): Promise<ScorecardVerdict> {
  const done = Object.values((await state('runs.watch', {})).runs)
    .filter((run) => run.profileId === profileId && run.status === 'done' && !run.dryRun)
    .toSorted((a, b) => b.startedMs - a.startedMs);
  return combineVerdicts(
    SCORECARD_DATABASE_KINDS.filter(({ id }) => fleet[id] !== null).map(({ id, name: kind }) => {
      const run = done.find((each) => FAILOVERS[id].includes(shippedRunbookIdOfRun(each)));
      const way = wayToFailOver(id, fleet);
      if (run === undefined) return { ...pointMissing(w('drill.never', { kind })), ...way };
      const atMs = run.endedMs ?? run.startedMs;
      const said = w('drill.done', { kind, atMs, tookMs: atMs - run.startedMs, run: run.id });
      return { ...pointEarned(said), happenedAtMs: atMs, ...way };
    }),
  );
}

const failoverDrill: ScorecardPoint = {
  id: 'availability.failover-drill',
  worth: 2,
  title: w('drill'),
  risk: w('drill.risk'),
  effort: 'hour',
  remedy: advise('mongo.failover'),
  freshMs: DAY_MS,
  holdsMs: 90 * DAY_MS,
  needs: 'servers',
  read: readFailovers,
};

export const availabilityScorecardPoints: readonly ScorecardPoint[] = [
  mongoCopies,
  redisCopies,
  separateHosts,
  safeWrites,
  failoverDrill,
];
