// Marsad does not reconfigure applications, so the shop does what their operators would: when a move has fenced its servers, it takes the other addresses.

import { Redis } from 'ioredis';
import { MongoClient } from 'mongodb';
import { discard } from '../../../shared/errors/discard.ts';
import { FENCED_USER_PREFIX } from '../../../shared/model/move.ts';
import { parseUserWriteBlock } from '../../servers/mongo/reading/set-status.ts';
import type { LabMongo, LabRedis, LabServers } from '../lab-servers.ts';
import { QUIET_HANDSHAKE } from '../servers/quiet-handshake.ts';

const WAIT_MS = 2000;
const USER_WRITES_BLOCKED = 371;

export const isRefusedByFence = (error: unknown): boolean =>
  error instanceof Error &&
  (error.message.startsWith('NOPERM') || ('code' in error && error.code === USER_WRITES_BLOCKED));

/** For each database, the first side that answers and has no fence. It keeps the `present` one where there is none, as during the pause. */
export async function openSideOf(present: LabServers, sides: readonly LabServers[]): Promise<LabServers> {
  const [redis, mongo] = await Promise.all([
    firstOpen(
      [present, ...sides].flatMap((side) => side.redis ?? []),
      isRedisOpen,
    ),
    firstOpen(
      [present, ...sides].flatMap((side) => side.mongo ?? []),
      isMongoOpen,
    ),
  ]);
  return { redis: redis ?? present.redis, mongo: mongo ?? present.mongo };
}

async function firstOpen<Side>(
  sides: readonly Side[],
  isOpen: (side: Side) => Promise<boolean>,
): Promise<Side | undefined> {
  try {
    for (const side of new Set(sides)) if (await isOpen(side)) return side;
  } catch (error) {
    // Servers that are down are no reason to leave them.
    discard('tried-again', error);
  }
  return undefined;
}

function isRedisOpen({ seeds }: LabRedis): Promise<boolean> {
  const ask = async (seed: string): Promise<boolean> => {
    const options = { commandTimeout: WAIT_MS, retryStrategy: null, connectionName: 'marsad', ...QUIET_HANDSHAKE };
    const node = new Redis(seed, options).on('error', () => undefined); // the command fails, too
    const users = await node.acl('USERS').finally(() => node.disconnect());
    return users.every((name) => !name.startsWith(FENCED_USER_PREFIX));
  };
  return Promise.any(seeds.slice(0, 2).map(ask));
}

async function isMongoOpen({ uri }: LabMongo): Promise<boolean> {
  await using client = new MongoClient(uri, {
    serverSelectionTimeoutMS: WAIT_MS,
    socketTimeoutMS: WAIT_MS,
    appName: 'marsad',
  });
  return parseUserWriteBlock(await client.db('admin').command({ serverStatus: 1 })) === null;
}
