// Chooses the lab that stands for a fleet: as many shards, replicas and members as the machine can carry.

import { isStillInTopology, presentIn } from '../../../shared/model/health.ts';
import { formatAddress } from '../../../shared/address.ts';
import type { FleetState } from '../../../shared/model/fleet.ts';
import { isElectable, type MongoMember } from '../../../shared/model/mongo.ts';
import { shardsOf } from '../../../shared/model/redis.ts';
import type { RunbookArea } from '../../../shared/model/run.ts';
import type { Text } from '../../../shared/text.ts';
import {
  memberCount,
  redisNodeCount,
  type LabTopology,
  type LabMemberConfig,
  type LabRedisTopology,
} from '../../lab/lab-shape.ts';
import { formatCountWithNoun } from '../../../shared/text.ts';
import { engineText } from '../../../shared/texts/texts.ts';
import { appError } from '../../kit/app-error.ts';

export const MAX_REHEARSAL_REDIS_NODES = 12;
export const MAX_REHEARSAL_MONGO_MEMBERS = 7;
const MAX_REPLICAS = 3;

/** What runbooks of an area need: those about backups and the whole fleet need both kinds. */
export function labShapeForFleet(fleet: FleetState, area: RunbookArea): LabTopology {
  return {
    redis: area === 'mongo' || fleet.redis === null ? null : redisShape(fleet),
    mongo: area === 'redis' || fleet.mongo === null ? null : mongoShape(fleet),
  };
}

/** Members in the order the lab starts them: the primary first, for the lab's first member is elected first. */
export function membersPrimaryFirst({ mongo, mongoMembers }: FleetState): MongoMember[] {
  const rank = (member: MongoMember): number => (member.key === mongo?.primary ? 0 : isElectable(member) ? 1 : 2);
  return presentIn(mongoMembers).toSorted((a, b) => rank(a) - rank(b) || a.memberId - b.memberId);
}

function redisShape(fleet: FleetState): LabRedisTopology {
  const sentinel = fleet.redis?.sentinel;
  const replicas = presentIn(fleet.redisNodes).length - 1;
  if (sentinel !== undefined && replicas > 0)
    return { mode: 'sentinel', name: sentinel.master, replicas, sentinels: sentinel.sentinels.length };
  if (fleet.redis?.mode === 'standalone') return { mode: 'standalone' };
  const shards = shardsOf(fleet.redisNodes).filter(({ primary }) => primary.ranges.length > 0);
  if (shards.length === 0) throw appError('unreachable', 'rehearsals.shape-redis-cluster-cannot-read');
  return { mode: 'cluster', replicas: shards.map(({ replicas }) => replicas.filter(isStillInTopology).length) };
}

function mongoShape(fleet: FleetState): LabTopology['mongo'] {
  if (fleet.mongo?.mode === 'standalone') return { mode: 'standalone' };
  const members = membersPrimaryFirst(fleet);
  if (members.length === 0) throw appError('unreachable', 'rehearsals.shape-replica-set-cannot-read');
  return { mode: 'set', name: fleet.mongo?.name ?? 'rs', members: members.map(memberShape) };
}

function memberShape({ priority, votes, hidden, arbiter }: MongoMember): LabMemberConfig {
  if (arbiter) return { arbiterOnly: true, ...(votes === 0 && { votes: 0 }) };
  return { priority: priority ?? 1, ...(hidden === true && { hidden }), ...(votes === 0 && { votes: 0 }) };
}

/** The shape itself where it fits; with `mayShrink` the largest that does. Throws `limited` with that one in words. */
export function fitLabShapeToLimits(shape: LabTopology, mayShrink: boolean): LabTopology {
  const largest = largestOf(shape);
  if (mayShrink || serverCount(largest) === serverCount(shape)) return largest;
  const words = describe(largest);
  throw appError(
    'limited',
    'rehearsals.target-too-large-lab-at',
    { mostRedisNodes: MAX_REHEARSAL_REDIS_NODES, mostMembers: MAX_REHEARSAL_MONGO_MEMBERS, words },
    { details: { largest: words } },
  );
}

function largestOf({ redis, mongo }: LabTopology): LabTopology {
  return {
    redis:
      redis?.mode === 'cluster'
        ? { ...redis, replicas: largestReplicas(redis.replicas) }
        : redis?.mode === 'sentinel'
          ? { ...redis, replicas: Math.min(redis.replicas, MAX_REPLICAS), sentinels: Math.min(redis.sentinels, 3) }
          : redis,
    mongo: mongo?.mode === 'set' ? { ...mongo, members: mongo.members.slice(0, MAX_REHEARSAL_MONGO_MEMBERS) } : mongo,
  };
}

/** First replicas go, beyond one per shard; then shards. */
function largestReplicas(replicas: readonly number[]): number[] {
  const nodes = (counts: readonly number[]): number => counts.reduce((sum, count) => sum + 1 + count, 0);
  for (let most = Math.max(...replicas); most >= 1; most -= 1) {
    const capped = replicas.map((count) => Math.min(count, most));
    if (nodes(capped) <= MAX_REHEARSAL_REDIS_NODES) return capped;
  }
  const one = replicas.map((count) => Math.min(count, 1));
  while (nodes(one) > MAX_REHEARSAL_REDIS_NODES) one.pop();
  return one;
}

function serverCount({ redis, mongo }: LabTopology): number {
  return (redis === null ? 0 : redisNodeCount(redis)) + (mongo === null ? 0 : memberCount(mongo));
}

function describe({ redis, mongo }: LabTopology): string {
  return [
    ...(redis === null
      ? []
      : [
          `${formatCountWithNoun(redis.mode === 'cluster' ? redis.replicas.length : 1, 'shards')} on ${redisNodeCount(redis)} Redis nodes`,
        ]),
    ...(mongo === null ? [] : [`${memberCount(mongo)} MongoDB members`]),
  ].join(' and ');
}

/** The shape in words, and what it leaves out of the target. */
export function describeLabShape(lab: LabTopology, whole: LabTopology, fleet: FleetState): Text[] {
  const { redis, mongo } = lab;
  return [
    ...(redis === null ? [] : [redisNote(redis)]),
    ...(mongo === null ? [] : [mongoNote(mongo)]),
    ...(serverCount(lab) < serverCount(whole)
      ? [engineText('rehearsal.smaller', { lab: serverCount(lab), target: serverCount(whole) })]
      : []),
    ...(redis === null ? [] : Object.values(fleet.redisNodes).filter(isDown).map(downNote)),
    ...(mongo === null ? [] : Object.values(fleet.mongoMembers).filter(isDown).map(downNote)),
    ...(mongo === null
      ? []
      : Object.values(fleet.mongoMembers)
          .filter(({ delaySeconds }) => delaySeconds > 0)
          .map(({ host, port }) => engineText('rehearsal.delayed', { server: formatAddress({ host, port }) }))),
  ];
}

function redisNote(shape: LabRedisTopology): Text {
  if (shape.mode === 'standalone') return engineText('rehearsal.redis.standalone');
  if (shape.mode === 'sentinel')
    return engineText('rehearsal.redis.sentinel', { nodes: redisNodeCount(shape), sentinels: shape.sentinels });
  return engineText('rehearsal.redis.cluster', { shards: shape.replicas.length, nodes: redisNodeCount(shape) });
}

function mongoNote(shape: NonNullable<LabTopology['mongo']>): Text {
  if (shape.mode === 'standalone') return engineText('rehearsal.mongo.standalone');
  const arbiters = shape.members.filter(({ arbiterOnly }) => arbiterOnly === true).length;
  const members = shape.members.length;
  if (arbiters === 0) return engineText('rehearsal.mongo.plainSet', { members });
  return engineText('rehearsal.mongo.set', { members, arbiters });
}

function isDown({ presence }: { readonly presence: string }): boolean {
  return presence === 'down';
}

function downNote({ host, port }: { readonly host: string; readonly port: number }): Text {
  return engineText('rehearsal.down', { server: formatAddress({ host, port }) });
}
