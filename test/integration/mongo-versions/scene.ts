// A replica set of one MongoDB version with logins, and Marsad's own readers on it.

import type { Document, MongoClient } from 'mongodb';
import type { MongodHandle } from '../../../main/lab/servers/mongod.ts';
import { toMemberName } from '../../../main/servers/mongo/member-name.ts';
import { mongoFiguresByName } from '../../../shared/model/mongo.ts';
import { startBench } from '../../fixtures/bench/start-bench.ts';
import { QUICK_ELECTION_MS, setElectionTimeout } from '../../fixtures/clocks/election-timeout.ts';
import { mongodWithSmallOplog, testKeyFile } from '../../fixtures/faults.ts';
import type { TestServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

export type Scene = Awaited<ReturnType<typeof openScene>>;

const ADMIN = { username: 'root', password: 'root' };

/** The first member is the primary. The third has priority 0, so that only a test moves the primary. */
export async function openScene(servers: TestServers, mongod: string) {
  const folder = await servers.newFolder('scene');
  const parameters = ['enableTestCommands=1', 'ttlMonitorSleepSecs=1', 'shutdownTimeoutMillisForSignaledShutdown=0'];
  const set = await servers.mongoSet({
    members: [{}, {}, { priority: 0 }],
    program: await mongodWithSmallOplog(folder, mongod),
    keyFile: await testKeyFile(folder),
    admin: ADMIN,
    settings: { electionTimeoutMillis: QUICK_ELECTION_MS, heartbeatIntervalMillis: 500 },
    args: parameters.flatMap((parameter) => ['--setParameter', parameter]),
  });
  await setElectionTimeout(set, 60_000);
  const { lifetime } = servers;
  const bench = await startBench({
    dataFolder: folder,
    lifetime,
    mongo: { seeds: set.seeds, replicaSet: set.name, ...ADMIN },
  });
  const mongo = bench.context.mongo!;
  const own = (client: MongoClient): MongoClient => (lifetime.add(() => client.close()), client);

  async function memberOf(handle: MongodHandle, index: number) {
    const [client, address, key] = [own(await handle.connect()), set.seeds[index]!, `${set.name}/${index}`];
    const ask = (command: Document): Promise<Document> => client.db('admin').command(command);
    return {
      ...{ handle, client, address, key, ask },
      shop: client.db('shop'),
      name: toMemberName((await mongo.read()).members[key]!),
      failPoint: (name: string, mode: 'alwaysOn' | 'off') => ask({ configureFailPoint: name, mode }),
      row: async () => (await mongo.read()).members[key]!,
      figures: async () => mongoFiguresByName((await mongo.read()).figures[key]),
      view: async () => (await mongo.serverViews([address]))[0]!,
      untilServing: () => waitFor(async () => /PRIMARY|SECONDARY/.test((await mongo.read()).members[key]!.state)),
    };
  }

  const [primary, secondary, passive] = await Promise.all(set.members.map(memberOf));
  await primary!.shop.collection('orders').insertOne({}, { writeConcern: { w: 3 } });
  return { servers, mongod, set, bench, mongo, own, primary: primary!, secondary: secondary!, passive: passive! };
}
