// Databases of every kind are restored as they were, compared by code that shares nothing with the backup.

import { proveMongo } from './databases/mongo.ts';
import { proveRedis } from './databases/redis.ts';
import { joined, unlessUnavailable, type Prove } from './proof.ts';

export const prove: Prove = async (count) =>
  joined([await proveMongo(count), await unlessUnavailable('Redis', () => proveRedis(count))]);
