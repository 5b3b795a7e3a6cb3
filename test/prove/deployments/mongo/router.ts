// Makes a replica set the shard of a cluster: a config server, and a mongos before both.

import { dirname, join } from 'node:path';
import { MongoClient, type Document } from 'mongodb';
import { freePorts } from '../../../../main/lab/servers/free-ports.ts';
import type { MongoSetHandle } from '../../../../main/lab/servers/mongo-set.ts';
import type { MongodHandle } from '../../../../main/lab/servers/mongod.ts';
import { startServerProcess } from '../../../../main/lab/servers/server-process.ts';
import type { TestServers } from '../../../fixtures/servers.ts';

const addressOf = ({ name, seeds }: MongoSetHandle): string => `${name}/${seeds.join(',')}`;

/** `program`: the mongod beside which the mongos lies. */
export async function startRouter(servers: TestServers, shard: MongoSetHandle, program: string): Promise<MongodHandle> {
  const config = await servers.mongoSet({ name: 'config-rs', members: [{}], program, args: ['--configsvr'] });
  const port = (await freePorts(1))[0]!;
  const options = { directConnection: true, serverSelectionTimeoutMS: 3000 };
  const connect = (): Promise<MongoClient> => new MongoClient(`mongodb://127.0.0.1:${port}/`, options).connect();
  const ask = async (command: Document): Promise<Document> => {
    const client = await connect();
    return client
      .db('admin')
      .command(command)
      .finally(() => client.close());
  };
  const router = await startServerProcess({
    kind: 'mongod',
    name: `mongos-${port}`,
    program: join(dirname(program), 'mongos'),
    args: ['--configdb', addressOf(config), '--port', String(port), '--bind_ip', '127.0.0.1', '--nounixsocket'],
    folder: await servers.newFolder('mongos'),
    port,
    answers: async (pid) => Number((await ask({ serverStatus: 1 }))['pid']) === pid,
  });
  servers.lifetime.add(() => router.stop());
  await ask({ addShard: addressOf(shard) });
  return Object.assign(router, { options, connect });
}
