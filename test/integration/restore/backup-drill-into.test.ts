// A drill on servers that the user names: which servers it refuses, and that it removes its own data and no other, however it ends.

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test, after, mock } from 'node:test';
import { Redis } from 'ioredis';
import { serialiseManifest, readManifestJson } from '../../../main/backup/set/manifest-text.ts';
import { readBackupVerification } from '../../../main/backup/stores/joined/verification-files.ts';
import { createRunbookLibrary, type StepContext } from '../../../main/runbooks/engine/runbook.ts';
import { backupDrillRunbook } from '../../../main/runbooks/backup/drill/drill.ts';
import { backupRestoreRunbook } from '../../../main/runbooks/backup/restore/restore.ts';
import { takeBackupRunbook } from '../../../main/runbooks/backup/take/take.ts';
import { journalledAct } from '../../../main/steps/make-steps.ts';
import { waitForStreamState } from '../../../main/kit/within-time.ts';
import { errorPart } from '../../../main/kit/app-error.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import type { RunState } from '../../../shared/model/run.ts';
import { text } from '../../../shared/text.ts';
import { runRunbook, startConsole } from '../../fixtures/console.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { restoreJob } from '../../../main/backup/jobs/restore/restore.ts';

const servers = await testServers();
const [sourceSet, sourceNode, spareMongod, spareNode] = await Promise.all([
  servers.sharedSet(),
  servers.redisNode(),
  servers.mongod(),
  servers.redisNode(),
]);
const [sourceMongo, mongo] = await Promise.all([sourceSet.connect(), spareMongod.connect()]);
const sourceRedis = new Redis(sourceNode.port, '127.0.0.1');
const redis = new Redis(spareNode.port, '127.0.0.1');
servers.lifetime.add(async () => {
  for (const client of [sourceRedis, redis]) client.disconnect();
  await Promise.all([sourceMongo.close(), mongo.close()]);
});
await sourceMongo
  .db('shop')
  .collection('orders')
  .insertMany([{ total: 1 }, { total: 2 }]);
await sourceMongo.db('shop').command({ createUser: 'clerk', pwd: 'of-the-clerk', roles: ['read'] });
await sourceRedis.pipeline().set('cart:1', 'a').hset('cart:2', 'b', 'c').select(3).set('other:1', 'd').exec();
await sourceRedis.function('LOAD', "#!lua name=shop\nredis.register_function('one', function() return 1 end)");

/** Called when all data is on the named servers, before it is compared. */
let whenRestored: (context: StepContext) => Promise<unknown> = async () => undefined;
const hook = journalledAct('hook', {
  id: 'hook',
  title: text('title'),
  cancellable: true,
  act: (context) => whenRestored(context).then(() => undefined),
});
const { steps } = restoreJob;
const hooked = mock.method(restoreJob, 'steps', (data) => [...steps(data), hook]);
after(() => hooked.mock.restore());
const source = await startConsole({
  lifetime: servers.lifetime,
  folder: await servers.newFolder('console'),
  redisSeeds: [`127.0.0.1:${sourceNode.port}`],
  mongo: sourceSet,
  library: createRunbookLibrary(() => [takeBackupRunbook, backupDrillRunbook, backupRestoreRunbook]),
});
const { app, profileId } = source;
const set = (await runRunbook(source, 'backup.take', { mongoAccounts: 'databases' })).outputs['set']!;

const SPARE: Profile = {
  id: 'spare',
  name: 'Spare',
  environment: 'staging',
  colour: '#336699',
  stores: [{ kind: 'local', id: 'local', folder: source.store }],
  redis: { seeds: [`127.0.0.1:${spareNode.port}`] },
  mongo: { seeds: [`127.0.0.1:${spareMongod.port}`] },
};
const save = (profile: Profile) => app.call('profiles.save', { profile, secrets: {}, keepSecrets: false });
const setReadOnly = (readOnly: boolean) =>
  app.call('profiles.setReadOnly', { profileId: 'spare', readOnly, confirmation: SPARE.name });
await save(SPARE);

const waiting = { late: 'late.servers', timeoutMs: 120_000, signal: new AbortController().signal } as const;
const request = (into: string) => ({ profileId, runbookId: 'backup.drill', parameters: { set: 'newest', into } });
const until = (runId: string, holds: (state: RunState) => boolean) =>
  waitForStreamState(app, 'run.watch', { runId }, { ...waiting, holds });

async function drill(meanwhile: typeof whenRestored): Promise<RunState['run']> {
  whenRestored = meanwhile;
  const { hash: planHash } = await app.call('runbooks.plan', request('spare'));
  const { runId } = await app.call('runbooks.start', { ...request('spare'), planHash, confirmation: '', reason: '' });
  const { run, undo } = await until(runId, (state) => state.run.endedMs !== null);
  assert.equal(undo, undefined, 'an undo of the drill would delete the restored keys from the source');
  return run;
}

async function assertRefused(into: string, ...why: Parameters<typeof errorPart>): Promise<void> {
  const { blocked, steps } = await app.call('runbooks.plan', request(into));
  const reading = JSON.stringify(steps.find(({ id }) => id === 'check-into')?.reading);
  assert.ok(blocked && reading.includes(errorPart(...why).en.slice(0, -1)), reading);
}

async function onSpare() {
  const { databases } = await mongo.db().admin().listDatabases();
  return {
    databases: databases.map(({ name }) => name).filter((name) => !/^(admin|config|local|marsad)$/.test(name)),
    keyspace: (await redis.info('keyspace')).match(/db\d+:keys=\d+/g) ?? [],
    libraries: await redis.function('LIST'),
    users: await mongo.db('admin').collection('system.users').countDocuments(),
  };
}

const EMPTY = { databases: [], keyspace: [], libraries: [], users: 0 };

const verdict = async () => (await readBackupVerification(join(source.store, set))).drill;

test('servers that are the source, are not empty, or are protected are refused in the plan', async () => {
  await save({ ...SPARE, id: 'alias', name: 'Alias', redis: { seeds: [`localhost:${sourceNode.port}`] } });
  await assertRefused('alias', 'drill.into-source', { name: 'Alias' });
  await save({
    ...SPARE,
    id: 'alias',
    name: 'Alias',
    mongo: { seeds: [sourceSet.seeds[0]!.replace('127.0.0.1', 'localhost')] },
  });
  await assertRefused('alias', 'drill.into-source', { name: 'Alias' });

  const elsewhere = { id: 'guarded', name: 'Guarded', colour: '#336699', stores: [] };
  const ownServers = { redis: { seeds: [`localhost:${spareNode.port}`] } };
  await save({ ...elsewhere, ...ownServers, environment: 'staging' });
  await assertRefused('guarded', 'drill.into-lacks-servers', { name: 'Guarded', kind: 'MongoDB' });
  await save({ ...elsewhere, ...ownServers, environment: 'staging', approval: { asks: 'destroy', approvers: [] } });
  await assertRefused('guarded', 'drill.into-needs-approval', { name: 'Guarded' });
  await save({ ...elsewhere, ...ownServers, environment: 'production', approval: { asks: 'destroy', approvers: [] } });
  await assertRefused('guarded', 'drill.into-production', { name: 'Guarded' });

  await redis.pipeline().select(5).set('theirs', 1).select(0).exec();
  await assertRefused('spare', 'drill.into-has-keys', { name: 'Spare', keys: 1 });
  await redis.flushall();
  await mongo.db('theirs').createCollection('things');
  await assertRefused('spare', 'drill.into-has-databases', { name: 'Spare', names: 'theirs' });
  await mongo.db('theirs').dropDatabase();
  await setReadOnly(true);
  await assertRefused('spare', 'drill.into-read-only', { name: 'Spare' });
  await setReadOnly(false);
});

test('a drill that is cancelled, or whose servers fail or lose data, gives no verdict and is cleaned up', async () => {
  const flushed = await drill(() => redis.flushall().then(() => redis.function('FLUSH')));
  assert.equal(flushed.error?.text?.key, 'drill.into-inconclusive');
  assert.deepEqual(await onSpare(), EMPTY);

  const cancelled = await drill(({ runId }) => app.call('runs.cancel', { runId }));
  assert.equal(cancelled.status, 'cancelled');
  assert.deepEqual(await onSpare(), EMPTY);

  // What could not be removed is found again through the journal, as after a crash.
  const { id: runId, status } = await drill(() => setReadOnly(true).then(() => Promise.reject(new Error('broken'))));
  assert.equal(status, 'failed');
  assert.notDeepEqual(await onSpare(), EMPTY);
  await setReadOnly(false);
  const { hash } = (await app.call('runs.ways', { runId })).ways.find(({ way }) => way === 'undo')!;
  await app.call('runs.undo', { profileId, runId, hash, reason: '' });
  await until(runId, ({ run }) => run.status === 'cancelled');
  assert.deepEqual(await onSpare(), EMPTY);

  assert.equal(await verdict(), null);
  const { incidents } = await waitForStreamState(app, 'incidents.watch', {}, { ...waiting, holds: () => true });
  assert.deepEqual(incidents, {});
});

test('a drill holds the leases of the target servers, proves the backup, and keeps the writes of other clients', async () => {
  const run = await drill(async () => {
    const { databases, keyspace, libraries, users } = await onSpare();
    assert.deepEqual([databases.length, keyspace, libraries.length, users], [1, ['db0:keys=3', 'db3:keys=1'], 1, 0]);
    for (const what of ['mongo', 'redis']) {
      const rival = runRunbook({ app, profileId: 'spare' }, 'backup.restore', { set, what });
      await assert.rejects(rival, { code: 'conflict' });
    }
    await redis.set('cart:theirs', 1);
    await mongo.db('theirs__restore_00000000').createCollection('things');
  });
  assert.equal(run.status, 'done', run.error?.message);
  assert.deepEqual(await onSpare(), { ...EMPTY, databases: ['theirs__restore_00000000'], keyspace: ['db0:keys=1'] });
  const { ok, into, compared } = (await verdict())!;
  assert.deepEqual([ok, into, compared.documents, compared.keys, compared.accounts], [true, 'Spare', 2, 3, 0]);
});

test('a drill detects a backup that does not match its manifest', async () => {
  await Promise.all([redis.flushall(), mongo.db('theirs__restore_00000000').dropDatabase()]);
  const folder = join(source.store, set);
  const manifest = (await readManifestJson(folder)) as {
    mongo: { collections: { name: string; contentHash: string }[] };
  };
  manifest.mongo.collections.find(({ name }) => name === 'orders')!.contentHash = '0'.repeat(64);
  await writeFile(join(folder, 'manifest.json'), serialiseManifest(manifest));
  assert.equal((await drill(async () => undefined)).error?.code, 'damaged');
  assert.equal((await verdict())?.ok, false);
  assert.deepEqual(await onSpare(), EMPTY);
  const holds = ({ incidents }: { readonly incidents: object }): boolean => Object.keys(incidents).length === 1;
  await waitForStreamState(app, 'incidents.watch', {}, { ...waiting, holds });
});

test('a drill restores into a cluster, and leaves it empty @full', async () => {
  const cluster = await servers.sharedCluster();
  await save({ ...SPARE, redis: { seeds: [...cluster.seeds] } });
  await sourceRedis.pipeline().del('other:1').select(0).mset('a', 1, 'b', 2, 'c', 3).exec();
  await runRunbook(source, 'backup.take', { what: 'redis' });
  const clients = cluster.nodes.map((node) => node.connect());
  servers.lifetime.add(() => clients.forEach((client) => client.disconnect()));
  const run = await drill(async () => undefined);
  assert.equal(run.status, 'done', run.error?.message);
  for (const client of clients)
    await waitFor(async () => (await client.dbsize()) + (await client.function('LIST')).length === 0);
});
