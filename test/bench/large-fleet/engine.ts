// The engine on a generated cluster, in a process of its own, as a face starts it: with the recorder. It tells its parent when each tick
// was read.

import { fork } from 'node:child_process';
import { subscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { createRedisAccess } from '../../../main/redis/create-redis-access.ts';
import { Lifetime } from '../../../shared/lifetime.ts';
import type { RedisTarget } from '../../../shared/model/profile.ts';
import { servePages } from '../../fixtures/page/console-page.ts';
import { startConsole } from '../../fixtures/console.ts';
import { generateCluster } from '../../fixtures/generated-cluster.ts';

export interface EngineTask {
  readonly folder: string;
  readonly shards: number;
}

/** In ms since 1970. */
export interface TickTimes {
  readonly tick: number;
  /** The last bytes of a server came out of its socket. */
  readonly repliedMs: number;
  /** All replies were put together. */
  readonly readMs: number;
}

export type EngineWord = { readonly address: string } | TickTimes;

/** The parent is not to wake up while the page draws. */
const TOLD_AFTER_MS = 200;

const [task] = (await once(process, 'message')) as [EngineTask];
const lifetime = new Lifetime('engine of a large fleet');
const tell = (word: EngineWord): void => void (process.connected && process.send!(word));
const nowMs = (): number => performance.timeOrigin + performance.now();
const cluster = generateCluster(task.shards);
cluster.read(); // as the servers have done
const servers = fork(new URL('generated-servers.ts', import.meta.url), [String(task.shards)], {
  execArgv: ['--no-warnings'],
});
const [target] = (await once(servers, 'message')) as [RedisTarget];
let repliedMs = 0;
subscribe('net.client.socket', (message) => {
  const { socket } = message as { readonly socket: Socket };
  socket.prependListener('data', () => (repliedMs = nowMs()));
});

const { app } = await startConsole({
  lifetime,
  folder: task.folder,
  face: 'browser',
  redisSeeds: target.seeds,
  createRedisAccess(options) {
    const access = createRedisAccess({ ...options, target });
    return {
      ...access,
      // The servers are really read. What goes on is the truth itself: rates that were measured could not tell the tick.
      async read() {
        servers.send('move on');
        const truth = cluster.read();
        await once(servers, 'message');
        const { summary } = await access.read();
        if (summary.known !== truth.summary.known) throw new Error('the generated servers were not all found');
        const times = { tick: cluster.tick, repliedMs, readMs: nowMs() };
        setTimeout(tell, TOLD_AFTER_MS, times);
        return truth;
      },
    };
  },
});
process.once('disconnect', () => void lifetime.dispose().finally(() => process.exit()));
const server = await servePages(lifetime, app);
// Opening one address makes all others invalid, so the next is made only when the parent asks.
const tellAddress = (): void => tell({ address: server.newAddress() });
process.on('message', tellAddress);
tellAddress();
