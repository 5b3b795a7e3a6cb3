// Shares one reading of the servers between checks that run together.

import type { MongoAccess, MongoReading } from '../servers/mongo/mongo-access.ts';
import type { RedisAccess, RedisReading } from '../servers/redis/redis-access.ts';
import type { ServerContext } from './step.ts';
import { appError } from '../kit/app-error.ts';

/** Throws `bad_request` where the profile has no Redis. */
export function redisOf(context: ServerContext): RedisAccess {
  if (context.redis) return context.redis;
  throw appError('bad_request', 'readings.profile-no-redis', { name: context.profile.name });
}

/** Throws `bad_request` where the profile has no MongoDB. */
export function mongoOf(context: ServerContext): MongoAccess {
  if (context.mongo) return context.mongo;
  throw appError('bad_request', 'readings.profile-no-mongodb', { name: context.profile.name });
}

/** Longer than the refresh interval of the screen, so that a slow node does not count as down. */
const REDIS_TIMEOUT_MS = 2500;
const MONGO_TIMEOUT_MS = 5000;

const redisReadings = new WeakMap<ServerContext, Promise<RedisReading>>();
const mongoReadings = new WeakMap<ServerContext, Promise<MongoReading>>();

/** Reads once per context. The engine creates a new context whenever steps need a fresh reading. */
export function redisReading(context: ServerContext): Promise<RedisReading> {
  return readOnce(redisReadings, context, () => redisOf(context).read({ timeoutMs: REDIS_TIMEOUT_MS, isExact: true }));
}

export function mongoReading(context: ServerContext): Promise<MongoReading> {
  return readOnce(mongoReadings, context, () => mongoOf(context).read({ timeoutMs: MONGO_TIMEOUT_MS }));
}

export function readOnce<T>(
  readings: WeakMap<object, Promise<T>>,
  context: ServerContext,
  read: () => Promise<T>,
): Promise<T> {
  const known = readings.get(context);
  if (known) return known;
  const reading = read();
  readings.set(context, reading);
  return reading;
}
