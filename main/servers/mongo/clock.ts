// The time by MongoDB's clock, which decides what has expired and what is old.

import type { MongoClient } from 'mongodb';
import { machineNowMs, type Clock } from '../../../shared/clock.ts';
import { measureClockAheadMs, shiftedClock } from '../connect/server-clock.ts';

function mongoAheadMs(client: MongoClient): Promise<number> {
  const hello = () => client.db('admin').command({ hello: 1 }, { readPreference: 'primaryPreferred' });
  return measureClockAheadMs(async () => Number((await hello())['localTime']));
}

export async function mongoClock(client: MongoClient, clock: Clock): Promise<Clock> {
  const aheadMs = await mongoAheadMs(client);
  return shiftedClock(clock, () => aheadMs);
}

export async function mongoTimeMs(client: MongoClient, clock: Pick<Clock, 'now'>): Promise<number> {
  return (await mongoAheadMs(client)) + machineNowMs(clock);
}
