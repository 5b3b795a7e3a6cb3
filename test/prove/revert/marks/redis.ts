// Accidents of Redis as people make them, beside an application with sessions, counters, a cache and a queue.

import { setTimeout as delay } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { limits } from '../../../../shared/limits.ts';
import { oneOf } from '../../proof.ts';
import { sizeAround, type DrawScene } from './scene.ts';

export const drawRedisScene: DrawScene = ({ address }, random, lifetime) => {
  const connect = (url: string): Redis => {
    const client = new Redis(url);
    lifetime.add(() => client.disconnect());
    return client;
  };
  const [live, twin, script] = [connect(address.live), connect(address.spare), connect(address.live)];
  const both = (write: (client: Redis) => Promise<unknown>) => Promise.all([live, twin].map(write));
  const ids = (length: number): number[] => Array.from({ length }, (_, id) => id);
  const each = (length: number, write: (id: number) => Promise<unknown>) => Promise.all(ids(length).map(write));
  const tomorrowMs = Date.now() + 86_400_000;
  const deleteMatches = async (pattern: string, send: (keys: string[]) => Promise<unknown>): Promise<void> => {
    for await (const keys of script.scanStream({ match: pattern, count: oneOf(random, [10, 100, 1000]) }))
      if (keys.length > 0) await send(keys);
  };
  const reprice = (client: Redis, price: number) =>
    each(size, (id) => client.hset(`catalog:${id}`, 'price', price + id));

  const accidents: Record<
    string,
    readonly [isPlain: boolean, threshold: number, line: RegExp, () => Promise<unknown>]
  > = {
    FLUSHALL: [true, 0, /FLUSHALL/, () => script.flushall()],
    FLUSHDB: [true, 0, /FLUSHDB/, () => script.flushdb('ASYNC')],
    'one DEL of a pattern': [
      true,
      limits.burstDeletes,
      /deletes.*catalog/,
      async () => script.del(await script.keys('cat*')),
    ],
    'a pattern that matches more': [
      false,
      limits.burstDeletes,
      /deletes.*catalog/,
      () => deleteMatches('ca[tr]*', (keys) => script.unlink(keys)),
    ],
    'a loop of single deletes': [
      false,
      limits.burstDeletes,
      /deletes.*catalog/,
      () => deleteMatches('ca[tr]*', (keys) => Promise.all(keys.map((key) => script.del(key)))),
    ],
    'a script': [
      false,
      limits.burstDeletes,
      /deletes.*catalog/,
      () => script.eval("for _, key in ipairs(redis.call('keys', 'ca[tr]*')) do redis.call('del', key) end", 0),
    ],
    'a loop of HSET': [
      false,
      limits.bulkWrites,
      /write.*catalog/,
      () => each(size, (id) => script.hset(`catalog:${id}`, oneOfFields, 0)),
    ],
    'a loop of EXPIRE': [
      false,
      limits.bulkWrites,
      /write.*catalog/,
      () => each(size, (id) => script.pexpireat(`catalog:${id}`, tomorrowMs)),
    ],
    'a job that ran twice': [
      false,
      limits.bulkWrites,
      /write.*catalog/,
      async () => {
        await both((client) => reprice(client, 1000));
        await delay(oneOf(random, [0, 400, 1500, 3000]));
        await reprice(script, 2000);
      },
    ],
    'an import': [
      false,
      limits.bulkWrites,
      /write.*catalog/,
      async () => (
        await each(size + 20, (id) => script.hset(`catalog:${id}`, 'name', 'old')),
        each(5, (id) => script.hset(`cart:${id}`, 'name', 'old'))
      ),
    ],
  };
  const name = oneOf(random, [...Object.keys(accidents), 'FLUSHALL', 'FLUSHALL', 'FLUSHDB']);
  const [isOneCommand, threshold, line, accident] = accidents[name]!;
  const [size, oneOfFields] = [Math.max(50, sizeAround(threshold, random)), oneOf(random, ['price', 'stock'])];
  const isFlush = name.startsWith('FLUSH');

  const jobs: Record<string, () => Promise<unknown>> = {
    'a warming of the cache': () => both((client) => each(jobSize, (id) => client.set(`page:${id}`, 'warm'))),
    // After a flush it would delete nothing, so no log could show it.
    ...(!isFlush && {
      'a purge elsewhere': () => both((client) => client.del(ids(jobSize).map((id) => `token:${id}`))),
    }),
  };
  const [job, jobSize] = [random() < 0.35 ? oneOf(random, Object.keys(jobs)) : undefined, oneOf(random, [1, 30, 300])];

  let requests = 0;
  return {
    name: `${name} of ${size}${job ? `, beside ${job}` : ''}`,
    isPlain: isOneCommand && job === undefined,
    mustBeMarked: size >= 2 * threshold && isOneCommand,
    line,
    fill: async () =>
      void (await both(async (client) => {
        await each(size, (id) => client.hset(`catalog:${id}`, { name: `number ${id}`, price: id, stock: 5 }));
        await each(40, (id) => client.hset(`cart:${id}`, 'item', id));
        await each(300, (id) => client.set(`token:${id}`, id));
        await each(20, (id) => client.set(`views:${id}`, 1000));
        await client.rpush('queue', ...ids(20));
      })),
    request() {
      const [dice, id, request] = [random(), Math.floor(random() * 20), (requests += 1)];
      if (dice < 0.3) return both((client) => client.set(`session:${request}`, 'open', 'PXAT', tomorrowMs));
      if (dice < 0.55) return both((client) => client.incr(`views:${id}`));
      if (dice < 0.7) return both((client) => client.rpush('queue', `job ${request}`));
      if (dice < 0.8)
        return both((client) =>
          client.set(`lock:${request}`, 1).then(() => (isFlush ? null : client.del(`lock:${request}`))),
        );
      return both((client) => client.hset(`catalog:${id}`, 'stock', 100 + request));
    },
    accident,
    goodJob: job === undefined ? undefined : jobs[job],
    hasUnusualGoodWrites: job !== undefined || name === 'a job that ran twice',
    nameOf: (_, key) => JSON.parse(key).replace(/\d+/, '*'),
  };
};
