// The replay of saved oplog (slices verified, read twice, applied) beside a secondary that catches up on the same writes, and beside
// `mongorestore --oplogReplay`. None of them maintains a secondary index. It runs the lab's MongoDB, or that of `MARSAD_MONGOD`.

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Collection, MongoClient, Timestamp } from 'mongodb';
import { mapConcurrently } from '../../../main/kit/at-once.ts';
import { Lifetime } from '../../../shared/lifetime.ts';
import { serversIn, type TestServers } from '../../fixtures/servers.ts';
import { median, timed, type BenchRow, scaled, turns } from '../bench.ts';
import { memoryRow, openEngine, runTool, type Measured } from '../measured.ts';
import { insertOrders, orderOf, toolPath } from './mongo-backup.ts';

const RUNS = turns(3);
const BAR = 0.7;
const DOCUMENTS = scaled(16_000);
/** mongorestore sends a command for each write, so it gets only the first ones. */
const TOOL_WRITES = 600;

interface Workload {
  readonly writes: number;
  /** Makes the writes with the numbers from `from` up to `to`. */
  write(client: MongoClient, from: number, to: number): Promise<unknown>;
}

const ordersOf = (client: MongoClient): Collection<{ _id: number }> => client.db('bench').collection('orders');
const numbers = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, index) => from + index);
const updateOf = (number: number) => ({
  updateOne: {
    filter: { _id: (number * 7919) % DOCUMENTS },
    update: { $set: { status: `s${number}` }, $inc: { total: 1 } },
  },
});

const WORKLOADS: Readonly<Record<string, Workload>> = {
  inserts: {
    writes: 80_000,
    write: (client, from, to) => insertOrders(ordersOf(client), DOCUMENTS + from, DOCUMENTS + to),
  },
  updates: { writes: 16_000, write: (client, from, to) => ordersOf(client).bulkWrite(numbers(from, to).map(updateOf)) },
  'transactions of an insert and three updates': {
    writes: 12_000,
    write: (client, from, to) =>
      mapConcurrently(numbers(from / 4, to / 4), 8, (number) => {
        const insert = { insertOne: { document: orderOf(DOCUMENTS + number) } };
        const writes = [insert, ...numbers(3 * number, 3 * number + 3).map(updateOf)];
        return client.withSession((session) =>
          session.withTransaction(() => ordersOf(client).bulkWrite(writes, { session }), { writeConcern: { w: 1 } }),
        );
      }),
  },
};

export async function* bench(): AsyncGenerator<BenchRow> {
  const restores: Measured[] = [];
  for (const [kind, workload] of Object.entries(WORKLOADS)) {
    const lifetime = new Lifetime('oplog-replay');
    const measured = await measure(await serversIn(lifetime), workload).finally(() => lifetime.dispose());
    const { ours, secondary, tool, version } = measured;
    const row = { name: `replay of the oplog, ${kind}`, ours, unit: 'writes/ms' };
    restores.push(...measured.restores);
    yield* [
      {
        ...row,
        peer: { name: 'a secondary', value: secondary },
        bar: `≥ ${BAR}×`,
        holds: ours / secondary >= BAR,
        note: `${workload.writes} writes, MongoDB ${version}; ${RUNS} replays, one catch-up`,
      },
      {
        ...row,
        peer: tool === null ? null : { name: 'mongorestore --oplogReplay', value: tool },
        bar: '≥ 1×',
        holds: tool === null ? null : ours >= tool,
        note:
          tool === null ? 'mongorestore is not on this machine' : `the peer replays the first ${TOOL_WRITES} writes`,
      },
    ];
  }
  yield memoryRow('replay of the oplog, most memory', restores);
}

async function measure(servers: TestServers, { writes, write }: Workload) {
  const set = await servers.mongoSet({ members: [{}, { priority: 0, votes: 0 }] });
  const [client, behind] = [await set.connect(), await set.members[1]!.connect()];
  servers.lifetime.add(() => client.close());
  const now = async (): Promise<Timestamp> => (await client.db('admin').command({ ping: 1 }))['operationTime'];
  const caughtUp = () =>
    client
      .db('marks')
      .collection('marks')
      .insertOne({}, { writeConcern: { w: 2 } });
  const hashOf = async (database: string) => (await client.db(database).command({ dbHash: 1 }))['collections'];
  await insertOrders(ordersOf(client), 0, DOCUMENTS);
  const mongo = { seeds: set.seeds, name: set.name };
  const engine = await openEngine(servers.lifetime, { folder: await servers.newFolder(), mongo });
  const base = (await engine.run('backup.take', { what: 'mongo' })).outputs['set']!;
  await caughtUp();

  await behind.db('admin').command({ fsync: 1, lock: true });
  const start = await now();
  await write(client, 0, TOOL_WRITES);
  const ofTool = await dumpOplog(servers, client, start);
  await write(client, TOOL_WRITES, writes);
  const end = await now();
  const secondaryMs = await timed(() => behind.db('admin').command({ fsyncUnlock: 1 }).then(caughtUp));
  await engine.run('backup.oplog-slice');
  await behind.close();
  await set.members[1]!.stop(); // it would apply the replay too, on the same cores

  const restores = [];
  for (let run = 0; run < RUNS; run += 1) {
    const restore = await engine.run('backup.restore', { set: base, databases: 'bench', until: `${end.t}.${end.i}` });
    const side = `bench__restore_${restore.outputs['restored']}`;
    assert.deepEqual(await hashOf(side), await hashOf('bench'));
    await client.db(side).dropDatabase();
    restores.push(restore);
  }

  await ordersOf(client).drop();
  await insertOrders(ordersOf(client), 0, DOCUMENTS);
  const mongorestore = await toolPath('mongorestore');
  const tool = mongorestore && (await runTool(mongorestore, ['--host', set.seeds[0]!, '--oplogReplay', ofTool]));
  return {
    ours: writes / median(restores.map(({ stepMs }) => stepMs['verify-oplog']! + stepMs['mongo-replay']!)),
    secondary: writes / secondaryMs,
    tool: tool ? TOOL_WRITES / tool.ms : null,
    version: String((await client.db().admin().buildInfo())['version']),
    restores,
  };
}

/** Resolves with a folder for mongorestore. */
async function dumpOplog(servers: TestServers, client: MongoClient, after: Timestamp): Promise<string> {
  const folder = await servers.newFolder('dump');
  const entries = client
    .db('local')
    .collection('oplog.rs')
    .find<Buffer>({ ts: { $gt: after } }, { raw: true });
  await writeFile(join(folder, 'oplog.bson'), await entries.toArray());
  return folder;
}
