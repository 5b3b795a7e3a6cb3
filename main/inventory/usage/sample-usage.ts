// One round of a watch: MONITOR on each Redis primary, and then the profiler of each MongoDB member. It changes nothing.

import type { Inventory, InventorySystem, UsageWatch } from '../../../shared/model/apps/inventory.ts';
import { isDataBearingPrimary, type RedisNode } from '../../../shared/model/redis.ts';
import { queryEachServer } from '../../kit/few-at-a-time.ts';
import { systemClock } from '../../kit/system-clock.ts';
import { isRefused, withMongoErrors } from '../../servers/mongo/errors.ts';
import type { MemberName } from '../../servers/mongo/member-name.ts';
import type { MongoAccess } from '../../servers/mongo/mongo-access.ts';
import type { RedisAccess } from '../../servers/redis/redis-access.ts';
import type { ServerContext } from '../../steps/step.ts';
import { applicationId, joinApplications } from '../applications.ts';
import { readMemberClients } from '../mongo-clients.ts';
import { Gaps } from '../reading.ts';
import { readRedisConnections, redisGaps } from '../redis-clients.ts';
import { sampleTraffic } from '../redis-keys.ts';
import { habitsIn, useOfKey } from './key-traffic.ts';
import { readRecordedUses } from './mongo-records.ts';
import { distinctUses } from './observed.ts';

export type UsageSample = Omit<UsageWatch, 'atMs'> & Pick<Inventory, 'gaps' | 'unread'>;

export interface UsageRound {
  readonly systems: readonly InventorySystem[];
  readonly members: readonly MemberName[];
  readonly durationMs: number;
  /** The profiler's older entries are left out. */
  readonly sinceMs: number;
}

const SLOWEST_SERVER_MS = 15_000;

/** It takes `durationMs` also where MONITOR has reached its limit earlier, so a busy server is watched for a small part of the time. */
export async function sampleUsage({ redis, mongo, signal }: ServerContext, round: UsageRound): Promise<UsageSample[]> {
  const waiting = systemClock.sleep(round.durationMs, signal);
  const samples = await Promise.all([
    redis && round.systems.includes('redis') ? sampleRedis(redis, round, signal) : null,
    waiting.then(() => (mongo && round.members.length > 0 ? sampleMongo(mongo, round, signal) : null)),
  ]);
  return samples.filter((sample) => sample !== null);
}

async function sampleRedis(redis: RedisAccess, { durationMs }: UsageRound, signal: AbortSignal): Promise<UsageSample> {
  const gaps = redisGaps();
  const { nodes } = await redis.read({ signal, mayShare: true, allowsSplit: true });
  const primaries = Object.values(nodes).filter(isDataBearingPrimary);
  async function sampleNode(node: RedisNode): Promise<Omit<UsageWatch, 'atMs'>> {
    const { connections } = await readRedisConnections(redis, node, gaps, signal);
    const applications = new Map(joinApplications('redis', connections).map((each) => [each.id, each]));
    const sampling = { redis, node, clock: systemClock, signal, gaps, share: 1 / primaries.length };
    const accesses = await sampleTraffic(sampling, connections, durationMs);
    const uses = accesses.map((each) => useOfKey(applications.get(applicationId('redis', each.connection))!, each));
    return { uses: distinctUses(uses), habits: habitsIn(accesses) };
  }
  const timeoutMs = SLOWEST_SERVER_MS + durationMs;
  const read = gaps.answersOf(await queryEachServer(primaries, sampleNode, { signal, timeoutMs }));
  return { uses: read.flatMap(({ uses }) => uses), habits: read.flatMap(({ habits }) => habits), ...gaps.found };
}

async function sampleMongo(mongo: MongoAccess, round: UsageRound, signal: AbortSignal): Promise<UsageSample> {
  const gaps = new Gaps('mongo', isRefused);
  const { members: all } = await mongo.read({ allowsSplit: true });
  const members = round.members.flatMap(({ key }) => all[key] ?? []);
  const read = await queryEachServer(
    members,
    ({ key }) =>
      withMongoErrors(key, async () => {
        const { connections } = await readMemberClients(mongo.member(key), key, gaps);
        return readRecordedUses(mongo.member(key), joinApplications('mongo', connections), round.sinceMs, gaps);
      }),
    { signal, timeoutMs: SLOWEST_SERVER_MS },
  );
  return { uses: gaps.answersOf(read).flat(), habits: [], ...gaps.found };
}
