// A replica set with some products and a backup, for the tests of the revert and the history.

import { type Document } from 'mongodb';
import { readRevertConflicts } from '../../../main/backup/revert/undo/undo-summary.ts';
import type { RunState } from '../../../shared/model/run.ts';
import { testServers } from '../../fixtures/servers.ts';
import { assertDone, startBench } from '../../fixtures/bench/start-bench.ts';

/** Each test file opens its own, because several files run in one process. */
export async function openShop() {
  const servers = await testServers();
  const { lifetime } = servers;
  const set = await servers.sharedSet(1);
  const client = await set.connect();
  lifetime.add(() => client.close());
  const dataFolder = await servers.newFolder('data');
  const bench = await startBench({
    dataFolder,
    lifetime,
    passphrase: 'a long passphrase',
    mongo: { seeds: set.seeds, replicaSet: set.name },
  });
  const named = (name: string, database = 'shop') => client.db(database).collection<Document & { _id: number }>(name);
  const all = (name: string, database?: string) => named(name, database).find().sort('_id').toArray();
  const quiet = (): void => undefined;
  const conflictsOf = ({ run }: RunState) =>
    readRevertConflicts(bench.catalogue, { profileId: 'bench', runId: run.id, page: 1 });

  async function now(): Promise<string> {
    const { operationTime } = await client
      .db('admin')
      .command({ appendOplogNote: 1, data: {}, writeConcern: { w: 'majority' } });
    return `${operationTime.t}.${operationTime.i}`;
  }

  async function windowOf(mistake: () => Promise<unknown>): Promise<{ from: string; to: string }> {
    const from = await now();
    await mistake();
    const to = await now();
    assertDone(await bench.run('backup.oplog-slice'));
    return { from, to };
  }

  await named('products').insertMany(
    Array.from({ length: 600 }, (_, _id) => ({ _id, price: `secret-${_id}`, stock: 10 })),
  );
  await bench.take({ verify: 'false' });
  return { lifetime, client, dataFolder, bench, named, all, quiet, conflictsOf, now, windowOf };
}
