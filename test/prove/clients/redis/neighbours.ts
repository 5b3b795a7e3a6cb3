// Noisy but innocent users of the same Redis. Nothing that they do may be held against a run, or raise an alarm on the board.

import { Cluster, Redis } from 'ioredis';
import { setup, type Draw, type Line } from '../case.ts';
import { keepRepeating } from '../keep-writing.ts';
import { KEEPER, NEIGHBOUR } from './application.ts';
import { HOST, MASTER_NAME, Router, type Entry } from './router.ts';
import type { RedisSite, Shape } from './site.ts';

const POOL_SIZE = 12;
const JOB_KEYS = 1000;
const TIMEOUT_MS = 3000;

/** ioredis as applications set it up. It sends CLIENT SETINFO on each connection, and ignores the refusal. */
function libraryClient({ via, ports }: Entry): Redis | Cluster {
  const options = { ...NEIGHBOUR, enableReadyCheck: false, commandTimeout: TIMEOUT_MS };
  const servers = ports.map((port) => ({ host: HOST, port }));
  const client =
    via === 'cluster'
      ? new Cluster(servers, { enableReadyCheck: false, redisOptions: options })
      : new Redis({ ...options, ...(via === 'sentinel' ? { sentinels: servers, name: MASTER_NAME } : servers[0]) });
  return client.on('error', () => undefined); // it reconnects by itself
}

function reconnectingPool(everyMs: number): Line<RedisSite> {
  return setup(
    `a neighbour's pool of ioredis clients, which may not send CLIENT, reconnects every ${everyMs} ms`,
    async (site) => {
      let pool: (Redis | Cluster)[] = [];
      const close = (): void => pool.forEach((client) => client.disconnect());
      site.lifetime.add(close);
      keepRepeating(site.lifetime, everyMs, async () => {
        close();
        pool = Array.from({ length: POOL_SIZE }, () => libraryClient(site.entry));
        // A command that waits in the library's queue must not hold up the end of the case.
        for (const client of pool) client.get('page').catch(() => undefined);
      });
    },
  );
}

/** In a cluster its keys lie in many slots, so it has to remove them one by one. */
function batchJob({ topology, database }: Shape, draw: Draw): Line<RedisSite> {
  const way = topology === 'cluster' ? 'DEL' : draw.of(['DEL', 'UNLINK', 'FLUSHDB']);
  const own = way === 'FLUSHDB' ? (database % 15) + 1 : database;
  const everyMs = draw.of([1500, 4000]);
  const keys = Array.from({ length: JOB_KEYS }, (_, n) => `job:${n}`);
  return setup(
    `a job writes ${JOB_KEYS} keys to database ${own}, and removes them by ${way} after ${everyMs} ms`,
    async (site) => {
      site.hasBatchJob = true;
      const router = new Router(() => site.entry, KEEPER, own, TIMEOUT_MS);
      site.lifetime.add(() => router.close());
      const fill = () => Promise.allSettled(keys.map((key) => router.send('SET', key, 1)));
      const empty = {
        DEL: () => Promise.allSettled(keys.map((key) => router.send('DEL', key))),
        UNLINK: () => router.send('UNLINK', keys[0]!, ...keys.slice(1)),
        FLUSHDB: () => router.send('FLUSHDB', 'ASYNC'),
      }[way];
      await fill();
      keepRepeating(site.lifetime, everyMs, (round) => [fill, empty][round % 2]!());
    },
  );
}

export function drawNeighbours(draw: Draw, shape: Shape): Line<RedisSite>[] {
  return [
    ...(draw.chance(0.5) ? [reconnectingPool(draw.of([1000, 3000]))] : []),
    ...(draw.chance(0.5) ? [batchJob(shape, draw)] : []),
  ];
}
