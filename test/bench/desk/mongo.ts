// Backups and restores of MongoDB from the desk.

import { join } from 'node:path';
import { mapConcurrently } from '../../../main/kit/at-once.ts';
import { findProgram } from '../../../main/lab/programs/programs.ts';
import type { TestServers } from '../../fixtures/servers.ts';
import { fillOrders, insertOrders } from '../backup/mongo-backup.ts';
import { scaled, type BenchRow } from '../bench.ts';
import { race, type Desk } from './desk.ts';

async function replicaSetFar(servers: TestServers, desk: Desk) {
  const set = await servers.mongoSet({ members: [{}] });
  const client = await set.connect();
  servers.lifetime.add(() => client.close());
  const far = await desk.reach(set.members);
  await desk.connect({ mongo: { ...far, replicaSet: set.name } });
  /** With its defaults, and with its best options for this link. */
  async function peers(tool: 'mongodump' | 'mongorestore', ...words: string[]) {
    const [{ path }, uri] = [await findProgram(tool), `mongodb://${far.seeds[0]}/?directConnection=true`];
    return {
      [tool]: () => desk.run(path, '--uri', uri, ...words),
      [`${tool} -j32 with zstd`]: () => desk.run(path, '--uri', uri, '--compressors=zstd', '-j32', ...words),
    };
  }
  return { client, peers, dump: join(desk.folder, 'dump'), take: () => desk.marsad('run', 'backup.take') };
}

export async function* largeCollection(servers: TestServers, desk: Desk): AsyncGenerator<BenchRow> {
  const { client, peers, dump, take } = await replicaSetFar(servers, desk);
  await fillOrders(client, 1, scaled(400_000));
  yield* race({
    ours: { 'verified backup, one large collection': take },
    peers: await peers('mongodump', '--out', dump),
    goals: [[2, 1]],
  });
}

export async function* smallCollections(servers: TestServers, desk: Desk): AsyncGenerator<BenchRow> {
  const { client, peers, dump, take } = await replicaSetFar(servers, desk);
  const shop = client.db('shop');
  const names = Array.from({ length: scaled(200) }, (_, number) => `orders_${number}`);
  await mapConcurrently(names, 8, async (name) => {
    await shop.collection(name).createIndexes([{ key: { at: 1 }, unique: true }, { key: { total: 1 } }]);
    await insertOrders(shop.collection(name), 0, 20);
  });
  const what = `${names.length} small collections`;
  yield* race({
    ours: { [`verified backup, ${what}`]: take },
    peers: await peers('mongodump', '--db=shop', '--out', dump),
    goals: [[2]],
  });

  const restore = (...words: string[]) => desk.marsad('run', 'backup.restore', 'set=newest', '--yes', ...words);
  const ours = { [`restore, ${what}`]: restore, [`restore in place, ${what}`]: () => restore('mode=in-place') };
  async function afterEach() {
    for (const { name } of (await shop.admin().listDatabases()).databases)
      if (name.startsWith('shop_')) await client.db(name).dropDatabase();
    await Promise.all(
      (await shop.listCollections({ name: /^__before/ }).toArray()).map(({ name }) => shop.dropCollection(name)),
    );
  }
  const mongorestore = await peers('mongorestore', '--nsFrom=shop.*', '--nsTo=shop_copy.*', dump);
  yield* race({ ours, peers: mongorestore, goals: [[1.5], [1.2]], afterEach });

  for (const [name, command] of Object.entries(ours)) {
    // The lease and the restore's own record do not count.
    yield await desk.startOf(`a ${name}`, /create[^]{5}(?:__restore|orders)_/, command);
    await afterEach();
  }
}
