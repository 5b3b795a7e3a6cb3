// What a console sends to MongoDB is not in the figures that it shows, and is no work to judge the server by.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mongoFigure } from '../../../shared/model/mongo.ts';
import type { MongoFigure } from '../../../shared/readings/mongo.ts';
import { runRunbook, startConsole } from '../../fixtures/console.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const DOCUMENTS = 20_000;

const servers = await testServers();
const server = await servers.mongod();
const client = await server.connect();
servers.lifetime.add(() => client.close());
const orders = client.db('shop').collection('orders');
await orders.insertMany(Array.from({ length: DOCUMENTS }, (_, number) => ({ number })));
const on = await startConsole({
  lifetime: servers.lifetime,
  folder: await servers.newFolder('console'),
  mongo: { seeds: [`127.0.0.1:${server.port}`] },
});
const { app, profileId } = on;
const inserted = async (): Promise<number> =>
  Number((await client.db('admin').command({ serverStatus: 1 }))['opcounters'].insert);

test('a backup and its restore are no operations of the server, and those of an application are', async () => {
  const rows: Parameters<typeof mongoFigure>[0][] = [];
  const stop = app.watch(
    'fleet.watch',
    { profileId },
    { onState: (fleet) => rows.push(...Object.values(fleet.mongoFigures)) },
  );
  const highest = (figure: MongoFigure): number => Math.max(0, ...rows.map((row) => mongoFigure(row, figure) ?? 0));
  await waitFor(() => mongoFigure(rows.at(-1), 'insertsPerSecond') === 0);
  const before = await inserted();
  await runRunbook(on, 'backup.take');
  await runRunbook(on, 'backup.restore', { set: 'newest', what: 'mongo' });
  assert.ok((await inserted()) >= before + DOCUMENTS, 'the server counted the restore');
  // Once this shows, all before it was read.
  await waitFor(async () => (await orders.deleteOne({ number: -1 })) && highest('deletesPerSecond') > 0);
  assert.deepEqual([highest('insertsPerSecond'), highest('queriesPerSecond')], [0, 0]);
  await waitFor(async () => (await orders.insertOne({})) && highest('insertsPerSecond') > 0);
  stop();
});

test('reads of a lease are too little work to judge by, whichever console sent them', async () => {
  const leases = client.db('marsad').collection('leases');
  await leases.insertOne({});
  await Promise.all(Array.from({ length: 1200 }, () => leases.findOne()));
  const [point] = await app.call('scorecard.judge', { profileId, points: ['performance.mongo-latency'] });
  assert.equal(point!.state, 'unknown');
});
