// `npm run bench -- desk`. `MARSAD_BENCH_ONLY=small` runs one of its parts.

import { join } from 'node:path';
import { Redis } from 'ioredis';
import { findProgram } from '../../../main/lab/programs/programs.ts';
import { Lifetime } from '../../../shared/lifetime.ts';
import { serversIn, type TestServers } from '../../fixtures/servers.ts';
import { writeCommandFile, type ValueKind } from '../backup/redis-restore.ts';
import { median, type BenchRow } from '../bench.ts';
import { costOf, openDesk, race, type Desk } from './desk.ts';
import { largeCollection, smallCollections } from './mongo.ts';

const PARTS = {
  fleet,
  start: redisStart,
  large: largeCollection,
  small: smallCollections,
  redis: (servers: TestServers, desk: Desk) => redisRestore(servers, desk, 'repetitive'),
  random: (servers: TestServers, desk: Desk) => redisRestore(servers, desk, 'random'),
};

export async function* bench(): AsyncGenerator<BenchRow> {
  for (const [name, part] of Object.entries(PARTS)) {
    if (!name.match(process.env['MARSAD_BENCH_ONLY'] ?? '')) continue;
    const lifetime = new Lifetime(name);
    try {
      const servers = await serversIn(lifetime);
      yield* part(servers, await openDesk(servers));
    } finally {
      await lifetime.dispose();
    }
  }
}

async function* fleet(servers: TestServers, desk: Desk): AsyncGenerator<BenchRow> {
  const [cluster, set] = await Promise.all([servers.redisCluster(), servers.mongoSet()]);
  await desk.connect({
    redis: await desk.reach(cluster.nodes),
    mongo: { ...(await desk.reach(set.members)), replicaSet: set.name },
  });
  const runs = [await desk.marsad('fleet'), await desk.marsad('fleet'), await desk.marsad('fleet')];
  const ours = median(runs.map(({ roundTrips }) => roundTrips));
  yield { name: 'marsad fleet, nine servers', ours, peer: null, unit: 'trips', bar: '≤ 15 trips', note: costOf(runs) };
}

async function* redisStart(servers: TestServers, desk: Desk): AsyncGenerator<BenchRow> {
  const node = await servers.redisNode();
  const client = new Redis(node.port, '127.0.0.1');
  servers.lifetime.add(() => client.disconnect());
  await client.rpush('cart', 'book');
  await desk.connect({ redis: await desk.reach([node]) });
  await desk.marsad('run', 'backup.take');
  await client.flushall();
  yield await desk.startOf('a Redis restore', /\nRESTORE\r\n\$4\r\ncart/, () =>
    desk.marsad('run', 'backup.restore', 'set=newest', '--yes'),
  );
}

/** Redis compresses repetitive values in a dump, so a restore sends far fewer bytes than their commands have. */
async function* redisRestore(servers: TestServers, desk: Desk, values: ValueKind): AsyncGenerator<BenchRow> {
  const node = await servers.redisNode();
  const { port } = node;
  const client = new Redis(port, '127.0.0.1');
  servers.lifetime.add(() => client.disconnect());
  const [far, { path }, file] = [await desk.reach([node]), await findProgram('redis-cli'), join(desk.folder, 'keys')];
  const pipe = (address: string) =>
    desk.run('sh', '-c', 'exec "$0" -u "redis://$1" --pipe < "$2"', path, address, file);
  await writeCommandFile(file, values);
  await pipe(`127.0.0.1:${port}`);
  await desk.connect({ redis: far });
  await desk.marsad('run', 'backup.take');
  await client.flushall();
  yield* race({
    ours: {
      [`Redis restore with its checks, ${values} values`]: () =>
        desk.marsad('run', 'backup.restore', 'set=newest', '--yes'),
    },
    peers: { 'redis-cli --pipe': () => pipe(far.seeds[0]!) },
    goals: [[1]],
    afterEach: () => client.flushall(),
  });
}
