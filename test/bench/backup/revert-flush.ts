// The revert of a FLUSHALL beside a point-in-time restore of the same keys into the same emptied server.

import { Redis } from 'ioredis';
import { Lifetime } from '../../../shared/lifetime.ts';
import { serversIn } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import type { Bench } from '../bench.ts';
import { openEngine, type Measured } from '../measured.ts';
import { revertRows, RUNS, SCALE } from './revert.ts';

const KEYS = 300_000 * SCALE;
const AT_ONCE = 10_000;
/** Sessions that expire, carts and counters. */
export const FILL_KEYS = `for at = tonumber(ARGV[1]), tonumber(ARGV[2]) - 1 do
  if at % 3 == 0 then redis.call('SET', 'session:' .. at, string.rep(at .. ' ', 30), 'EX', 86400)
  elseif at % 3 == 1 then redis.call('HSET', 'cart:' .. at, 'user', at, 'sku', 'sku-' .. at % 9000, 'quantity', at % 5)
  else redis.call('SET', 'views:' .. at, at) end
end`;

export const bench: Bench = async () => {
  const lifetime = new Lifetime('revert-flush');
  try {
    const servers = await serversIn(lifetime);
    const { port } = await servers.redisNode({ settings: { 'enable-debug-command': 'local' } });
    const client = new Redis({ port });
    lifetime.add(() => client.disconnect());
    for (let from = 0; from < KEYS; from += AT_ONCE) await client.eval(FILL_KEYS, 0, from, from + AT_ONCE);
    const digest = await client.call('DEBUG', 'DIGEST');
    const folder = await servers.newFolder('console');
    const engine = await openEngine(lifetime, { folder, redisSeeds: [`127.0.0.1:${port}`] });
    const savedTime = async (): Promise<string> => {
      const atMs = Date.now() + 1;
      await waitFor(async () => Date.now() - ((await engine.saving()).rpoMs ?? Infinity) > atMs + 500, {
        what: 'the saved stream',
      });
      return new Date(atMs).toISOString();
    };
    const afterFlush = async (work: (from: string, to: string) => Promise<Measured>): Promise<Measured> => {
      await engine.run('backup.take', { verify: 'false' });
      const from = await savedTime();
      await client.flushall();
      await savedTime(); // the stream dates the flush when it arrives, which may be after its reply
      const measured = await work(from, await savedTime());
      if ((await client.call('DEBUG', 'DIGEST')) !== digest) throw new Error('The keys are not as they were');
      return measured;
    };
    await savedTime();
    const [reverts, restores]: [Measured[], Measured[]] = [[], []];
    for (let run = 0; run < RUNS; run += 1) {
      reverts.push(await afterFlush((from, to) => engine.run('backup.revert', { from, to })));
      restores.push(await afterFlush((until) => engine.run('backup.restore', { until })));
    }
    return revertRows(`revert of a flush of ${KEYS.toLocaleString('en')} keys`, 2, { reverts, restores });
  } finally {
    await lifetime.dispose();
  }
};
