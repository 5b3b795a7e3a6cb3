// The memory of the inventory on a large Redis, beside that of the list of clients and the key scan, each in an engine of its own.

import { once } from 'node:events';
import { connect } from 'node:net';
import { Redis } from 'ioredis';
import { Lifetime } from '../../shared/lifetime.ts';
import { serversIn } from '../fixtures/servers.ts';
import { scaled, type BenchRow } from './bench.ts';
import { openEngine } from './measured.ts';

const KEYS = scaled(5_000_000);
const CONNECTIONS = scaled(10_000);
const PAGE = 100_000;
const FILL =
  "for n = ARGV[1] + 0, ARGV[2] - 1 do redis.call('SET', 'family' .. string.char(97 + n % 20) .. ':' .. n, 'x') end";

export async function bench(): Promise<readonly BenchRow[]> {
  const lifetime = new Lifetime('applications');
  try {
    const servers = await serversIn(lifetime);
    const { port } = await servers.redisNode();
    const redis = new Redis({ host: '127.0.0.1', port });
    lifetime.add(() => redis.disconnect());
    await redis.config('SET', 'maxclients', CONNECTIONS + 100, 'maxmemory', 0);
    for (let from = 0; from < KEYS; from += PAGE) await redis.eval(FILL, 0, from, Math.min(KEYS, from + PAGE));
    for (let index = 0; index < CONNECTIONS; index += 1) {
      const socket = connect(port, '127.0.0.1');
      lifetime.add(() => void socket.destroy());
      socket.write(`CLIENT SETNAME web-${index}\r\n`);
      await once(socket, 'data');
    }
    const engineIn = async (name) =>
      openEngine(lifetime, { folder: await servers.newFolder(name), redisSeeds: [`127.0.0.1:${port}`] });

    const lists = await engineIn('lists');
    const theirs = await lists.ask('redis.clients', 'redis.cacheReport');
    const inventory = await engineIn('inventory');
    const ours = await inventory.ask('applications.read');
    const [{ applications, groups }] = ours.answers;
    const web = applications.find(({ name }) => name === 'web-*');
    return [
      {
        name: 'Memory while the applications are read',
        ours: ours.peakBytes / 2 ** 20,
        peer: { name: 'the list of clients and the cache advice', value: theirs.peakBytes / 2 ** 20 },
        unit: 'MB',
        bar: '≤ 1.1×',
        holds: web?.connections === CONNECTIONS && groups.length === 20,
        note: `${CONNECTIONS} connections and ${KEYS} keys, read in ${(ours.ms / 1000).toFixed(1)} s`,
      },
    ];
  } finally {
    await lifetime.dispose();
  }
}
