// The clients of a move, in a thread of their own. They write at a fixed rate without waiting for answers, and look for the open side when a fence
// refuses them. The message `look` is answered with what they have seen since the last one, and `stop` likewise once every write is answered.

import { setTimeout as sleep } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import { Redis } from 'ioredis';
import { MongoClient } from 'mongodb';
import type { MovedSystem } from '../../../shared/model/move.ts';

export interface ApplicationTask {
  readonly redisPorts: readonly number[];
  readonly mongoUris: readonly string[];
  readonly perSecond: Readonly<Record<MovedSystem, number>>;
  readonly counters: number;
  readonly documents: number;
  readonly elements: number;
}

export interface Seen {
  readonly perSecond: number;
  /** The longest time in which no write succeeded. */
  readonly silenceMs: number;
  /** The longest time from the moment when a write was due to its success. */
  readonly waitMs: number;
  /** From the last success on one side to the first on the other. */
  readonly changeoverMs: number | null;
  /** All increments that have succeeded, and those whose connection was closed before the answer. */
  readonly increments: { readonly done: number; readonly unknown: number };
}

const RETRY_MS = 10;
/** A machine that cannot keep the rate gets no ever longer queue. */
const MOST_QUEUED_SECONDS = 5;
/** The writes of this time may be unanswered. More would queue in the driver, for a side that may be fenced by then. */
const SECONDS_IN_FLIGHT = 0.1;
const FENCED = /NOPERM|User writes blocked/;

const task = workerData as ApplicationTask;

function startClient(
  perSecond: number,
  write: (side: number, turn: number) => Promise<unknown>,
  isIncrement: (turn: number) => boolean,
) {
  const [startMs, increments, pending] = [performance.now(), { done: 0, unknown: 0 }, new Set<Promise<void>>()];
  const fresh = () => ({
    sinceMs: performance.now(),
    writes: 0,
    silenceMs: 0,
    waitMs: 0,
    changeoverMs: null as number | null,
  });
  let [seen, last, active, turns] = [fresh(), { side: 0, atMs: startMs }, 0, 0];
  let searching: Promise<unknown> | null = null;

  /** False if a fence has refused it. */
  async function attempt(side: number, turn: number, dueMs: number): Promise<boolean> {
    try {
      await write(side, turn);
    } catch (error) {
      if (FENCED.test((error as Error).message)) return false;
      if ((error as Error).name !== 'MaxRetriesPerRequestError') throw error;
      if (isIncrement(turn)) increments.unknown += 1;
      return true;
    }
    const atMs = performance.now();
    if (isIncrement(turn)) increments.done += 1;
    if (side !== last.side) seen.changeoverMs ??= atMs - last.atMs;
    seen.writes += 1;
    seen.silenceMs = Math.max(seen.silenceMs, atMs - last.atMs);
    seen.waitMs = Math.max(seen.waitMs, atMs - dueMs);
    last = { side, atMs };
    return true;
  }

  /** One refused write tries both sides in turn, and the others wait for it. */
  async function send(turn: number, dueMs: number): Promise<void> {
    const search = async (): Promise<void> => {
      while (!(await attempt((active = 1 - active), turn, dueMs))) await sleep(RETRY_MS / 2);
      searching = null;
    };
    await searching;
    const side = active;
    if (await attempt(side, turn, dueMs)) return;
    await (searching || side !== active ? send(turn, dueMs) : (searching = search()));
  }

  const [dueMsOf, mostQueued] = [
    (turn: number) => startMs + (1000 * turn) / perSecond,
    MOST_QUEUED_SECONDS * perSecond,
  ];
  const timer = setInterval(() => {
    const due = Math.floor(((performance.now() - startMs) / 1000) * perSecond);
    turns = Math.max(turns, due - mostQueued);
    for (; turns < due && pending.size < perSecond * SECONDS_IN_FLIGHT; turns += 1) {
      const sending: Promise<void> = send(turns, dueMsOf(turns)).then(() => void pending.delete(sending));
      pending.add(sending);
    }
  }, 2);

  return async (stops: boolean): Promise<Seen> => {
    if (stops) await (clearInterval(timer), Promise.all(pending));
    const [{ sinceMs, writes, silenceMs, ...rest }, nowMs] = [seen, performance.now()];
    seen = fresh();
    return {
      ...rest,
      perSecond: writes / ((nowMs - sinceMs) / 1000),
      silenceMs: Math.max(silenceMs, nowMs - last.atMs),
      increments,
    };
  };
}

const redis = task.redisPorts.map((port) =>
  // A command whose connection closes fails, and is not sent again.
  new Redis({ host: '127.0.0.1', port, maxRetriesPerRequest: 0, retryStrategy: () => RETRY_MS }).on(
    'error',
    () => undefined,
  ),
);
const mongo = await Promise.all(task.mongoUris.map((uri) => new MongoClient(uri, { minPoolSize: 10 }).connect()));
const orders = mongo.map((client) => client.db('bench').collection<{ _id: number }>('orders_0'));
const any = (below: number): number => Math.floor(Math.random() * below);

/** A tenth of the commands goes to the list, and a tenth to the sorted set. */
function commandOn(client: Redis, turn: number): Promise<unknown> {
  if (turn % 10 === 0) return turn % 20 === 0 ? client.rpush('jobs', `job-of-turn-${turn}`) : client.lpop('jobs');
  if (turn % 10 === 1) return client.zincrby('ranks', 1, `player-${any(task.elements)}`);
  return client.incr(`count:${any(task.counters)}`);
}

const clients = {
  redis: startClient(
    task.perSecond.redis,
    (side, turn) => commandOn(redis[side]!, turn),
    (turn) => turn % 10 > 1,
  ),
  mongo: startClient(
    task.perSecond.mongo,
    (side) => orders[side]!.updateOne({ _id: any(task.documents) }, { $inc: { visits: 1 } }),
    () => true,
  ),
};
parentPort!.on('message', async (word: 'look' | 'stop') => {
  const [ofRedis, ofMongo] = await Promise.all([clients.redis(word === 'stop'), clients.mongo(word === 'stop')]);
  parentPort!.postMessage({ redis: ofRedis, mongo: ofMongo });
});
