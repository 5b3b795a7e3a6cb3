// The accident of the README's tour, for people who have neither redis-cli nor mongosh. It takes no connection and no address: it reaches
// only the running processes of the lab itself.

import { Redis } from 'ioredis';
import { MongoClient } from 'mongodb';
import { parseAddress } from '../../shared/address.ts';
import { appError } from '../kit/app-error.ts';
import type { HostPaths } from '../kit/host.ts';
import { toMongoError } from '../servers/mongo/errors.ts';
import { toRedisError } from '../servers/redis/errors.ts';
import { labProfilesOf, labStatus } from './lab.ts';
import { SAMPLE_DATABASE } from './sample/sample-shape.ts';
import { QUIET_HANDSHAKE } from './servers/quiet-handshake.ts';

const TIMEOUT_MS = 120_000;
/** On a saturated machine, the lab's mongod may update only ten documents a second. It would go on after a timeout, and no drop would follow. */
const UPDATE_TIMEOUT_MS = 30 * 60_000;

/** A lab may run with only one of its databases. The collections are null without MongoDB. */
export interface LabDataLoss {
  readonly flushed: boolean;
  readonly dropped: string | null;
  readonly updated: string | null;
}

/** Sends FLUSHALL to every Redis primary, sets every price to 0, and drops one collection. Throws `not_found` when no lab runs. */
export async function causeLabDataLoss(paths: Pick<HostPaths, 'cache'>): Promise<LabDataLoss> {
  const [[profile], { servers }] = await Promise.all([labProfilesOf(paths), labStatus(paths)]);
  if (profile === undefined) throw appError('not_found', 'lab.no-lab-running');
  const running = servers.filter((server) => server.running).map(({ port }) => `127.0.0.1:${port}`);
  const [nodes, members] = [profile.redis, profile.mongo].map((side) =>
    running.filter((address) => side?.seeds.includes(address)),
  );
  if (nodes!.length + members!.length === 0) throw appError('not_found', 'lab.no-lab-running');
  await Promise.all(nodes!.map(flushIfPrimary));
  const flushed = nodes!.length > 0;
  if (members!.length === 0) return { flushed, dropped: null, updated: null };
  await using client = new MongoClient(`mongodb://${members!.join(',')}/`, { socketTimeoutMS: UPDATE_TIMEOUT_MS });
  const shop = client.db(SAMPLE_DATABASE);
  try {
    await shop.collection('products').updateMany({}, { $set: { price: 0 } });
    await shop.dropCollection('orders');
  } catch (error) {
    throw toMongoError(error, members!.join(', '));
  }
  return { flushed, dropped: `${SAMPLE_DATABASE}.orders`, updated: `${SAMPLE_DATABASE}.products` };
}

async function flushIfPrimary(address: string): Promise<void> {
  const client = new Redis(`redis://${address}`, {
    retryStrategy: null,
    commandTimeout: TIMEOUT_MS,
    ...QUIET_HANDSHAKE,
  });
  client.on('error', () => undefined); // the command rejects with it
  try {
    if ((await client.role())[0] === 'master') await client.flushall();
  } catch (error) {
    throw toRedisError(error, parseAddress(address));
  } finally {
    client.disconnect();
  }
}
