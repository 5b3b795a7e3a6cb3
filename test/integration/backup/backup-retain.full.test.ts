// Old sets go from a real folder and a real bucket, as the plan said and no others; where a store fails in the middle no set is
// there by half, and the rest goes the next time.

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdir, readdir, rm, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { Redis } from 'ioredis';
import { createS3Store } from '../../../main/backup/stores/bucket/s3-store.ts';
import { writeBackupVerification } from '../../../main/backup/stores/joined/verification-files.ts';
import { systemClock } from '../../../main/kit/system-clock.ts';
import { say } from '../../../shared/text.ts';
import { backupRetentionRunbook } from '../../../main/runbooks/backup/retain/retain.ts';
import type { Plan } from '../../../shared/model/run.ts';
import { claimEmptySets, DAY_MS, emptySetId, makeEmptySet } from '../../fixtures/backup/empty-set.ts';
import { s3Server } from '../../fixtures/backup/s3-server.ts';
import { httpGateway, refuseAsS3 } from '../../fixtures/network/http-gateway.ts';
import { testServers } from '../../fixtures/servers.ts';
import { type Bench, assertDone, startBench, inStore } from '../../fixtures/bench/start-bench.ts';
import { backupFilesInFolder } from '../../../main/backup/set/set-files.ts';
import { beginUndoLog } from '../../../main/backup/revert/undo/revert-logs.ts';
import { sentence } from '../../fixtures/sentence.ts';

const PROVEN = { atMs: 1, by: 'tester', tookMs: 1 };

const servers = await testServers();

const makeSet = (storeFolder: string, daysAgo: number): Promise<string> => makeEmptySet(storeFolder, daysAgo, 'bench');

async function startOwner(options: Parameters<typeof startBench>[0]): Promise<Bench> {
  const bench = await startBench(options);
  await claimEmptySets(bench.catalogue);
  return bench;
}

const listed = async ({ catalogue }: Bench): Promise<string[]> => (await catalogue.list()).map(({ id }) => id);

/** Everything the plan says, in English. */
function sentences({ title, changes, warnings }: Plan): string {
  const of = [title, ...changes.flatMap(({ now, after }) => [now, after]), ...warnings];
  return of.map((each) => say(backupRetentionRunbook.texts.en, each)).join('\n');
}

test('retention removes expired and unfinished backups, and keeps the last proven one and any in progress', async () => {
  const dataFolder = await servers.newFolder('data');
  const bench = await startOwner({ dataFolder, lifetime: servers.lifetime, keep: { days: 7 } });
  const ids = new Map<number, string>();
  for (const daysAgo of [0, 5, 8, 20, 30]) ids.set(daysAgo, await makeSet(bench.storeFolder, daysAgo));
  await writeBackupVerification(join(bench.storeFolder, ids.get(20)!), { proven: PROVEN });
  const unfinished = async (daysAgo: number): Promise<string> => {
    const name = `${emptySetId(daysAgo)}.partial`;
    await mkdir(join(bench.storeFolder, name));
    await writeFile(join(bench.storeFolder, name, 'piece'), 'x');
    const at = new Date(Date.now() - daysAgo * DAY_MS);
    await utimes(join(bench.storeFolder, name, 'piece'), at, at);
    return name;
  };
  const old = await unfinished(9);
  const recent = await unfinished(2);

  const plan = await bench.engine.plan('bench', 'backup.retain', {});
  assert.equal(plan.effect, 'destroy');
  assert.deepEqual(
    plan.changes.map(({ where }) => where),
    [ids.get(30), ids.get(8), old].map((name) => `${bench.storeFolder}/${name}`),
  );
  assert.match(sentences(plan), sentence('retain:plan.both', { sets: 2, unfinished: 1 }));
  assert.match(sentences(plan), sentence('now.last'));
  assert.match(sentences(plan), /older than 7 days/);
  assert.match(sentences(plan), sentence('warning.points', { lost: 2 }));
  assert.match(sentences(plan), new RegExp(`${ids.get(20)} has expired but stays in here: .* tested`));

  assertDone(await bench.run('backup.retain'));
  const left = [ids.get(0), ids.get(5), ids.get(20)];
  assert.deepEqual(await listed(bench), left);
  assert.deepEqual(await inStore(bench), [...left, recent].sort());
  const again = await bench.engine.plan('bench', 'backup.retain', {});
  assert.equal(say(backupRetentionRunbook.texts.en, again.title), 'Nothing to delete: no backup has expired');
  assertDone(await bench.run('backup.retain'));
});

test('a store without a retention policy is reported and left unchanged', async () => {
  const dataFolder = await servers.newFolder('data');
  const bench = await startOwner({ dataFolder, lifetime: servers.lifetime });
  await makeSet(bench.storeFolder, 900);
  for (const parameters of [{}, { store: 'here' }, { store: 'all' }])
    await assert.rejects(bench.engine.plan('bench', 'backup.retain', parameters), {
      code: 'bad_request',
      message: sentence('backup.everything-no-rule-how-long'),
    });
});

test('retention does not start if the backups have changed since the plan', async () => {
  const dataFolder = await servers.newFolder('data');
  const bench = await startOwner({ dataFolder, lifetime: servers.lifetime, keep: { count: 1 } });
  const [newest, older, oldest] = await Promise.all([1, 2, 3].map((daysAgo) => makeSet(bench.storeFolder, daysAgo)));
  const plan = await bench.engine.plan('bench', 'backup.retain', {});
  assert.equal(plan.changes.length, 2);
  await rm(join(bench.storeFolder, newest!), { recursive: true });
  const request = { profileId: 'bench', runbookId: 'backup.retain', parameters: {}, planHash: plan.hash };
  const start = bench.engine.start({ ...request, confirmation: '', reason: 'a test', production: false });
  await assert.rejects(start, { code: 'conflict' });
  assertDone(await bench.run('backup.retain'));
  assert.deepEqual(await listed(bench), [older]);
  assert.ok(!existsSync(join(bench.storeFolder, oldest!)));
});

test('retention processes only the stores that have a policy', async () => {
  const dataFolder = await servers.newFolder('data');
  const archive = { kind: 'local' as const, id: 'archive', folder: join(dataFolder, 'archive') };
  const bench = await startOwner({ dataFolder, lifetime: servers.lifetime, keep: { days: 7 }, stores: [archive] });
  for (const daysAgo of [0, 30]) await makeSet(bench.storeFolder, daysAgo);
  await makeSet(archive.folder, 900);
  for (const store of ['all', 'here,archive']) {
    const { changes } = await bench.engine.plan('bench', 'backup.retain', { store });
    assert.deepEqual(
      changes.map(({ where }) => where.startsWith(`${bench.storeFolder}/`)),
      [true],
    );
  }
  await assert.rejects(bench.engine.plan('bench', 'backup.retain', { store: 'archive' }), {
    message: /“archive” keeps everything/,
  });
});

test('each store follows its own retention policy, and a permission revoked midway leaves no partial backup', async (context) => {
  const server = await s3Server(servers, { program: 'minio' });
  if ('unavailable' in server) return context.skip(server.unavailable);
  const gateway = await httpGateway(servers.lifetime, server.port);
  const target = { ...server.target, endpoint: gateway.url, keep: { days: 30 } };
  const bucket = join(server.folder, 'buckets', 'backups', target.prefix);
  const dataFolder = await servers.newFolder('data');
  const made = await servers.newFolder('made');
  const ids = new Map<number, string>();
  const days = [0, 3, 10, 40, 50, 60];
  for (const daysAgo of days) ids.set(daysAgo, await makeSet(made, daysAgo));
  const [today, recent, here, , , first] = days.map((daysAgo) => ids.get(daysAgo)!);
  const manifestOf = (id: string): string => join(bucket, id, 'manifest.json');
  const { keys } = server;
  let isRevoked = false;
  // The key is rotated away as soon as the first set has lost its manifest.
  gateway.rule = (_request, response) =>
    isRevoked && !existsSync(manifestOf(first!)) && refuseAsS3(response, 403, 'SignatureDoesNotMatch', 'rotated');
  const seed = createS3Store({ target, keys, clock: systemClock, madeFolder: made, fetchedFolder: made });
  servers.lifetime.add(seed.close);
  const signal = new AbortController().signal;
  for (const id of ids.values()) await seed.put(id, backupFilesInFolder(join(made, id)), { signal }, null);

  const bench = await startOwner({
    dataFolder,
    lifetime: servers.lifetime,
    keep: { days: 7 },
    stores: [target],
    storeKeys: { offsite: keys },
  });
  for (const daysAgo of [0, 3, 10]) await makeSet(bench.storeFolder, daysAgo);
  const plan = await bench.engine.plan('bench', 'backup.retain', {});
  assert.deepEqual(
    plan.changes.map(({ where }) => where),
    [
      `${bench.storeFolder}/${here}`,
      ...[60, 50, 40].map((daysAgo) => `s3://backups/${target.prefix}/${ids.get(daysAgo)}`),
    ],
  );
  assert.match(sentences(plan), /stays in offsite/);
  assert.match(sentences(plan), sentence('warning.points', { lost: 3 }));

  isRevoked = true;
  const failed = await bench.run('backup.retain');
  assert.equal(failed.run.status, 'failed');
  assert.equal(failed.run.error?.code, 'denied');
  assert.match(failed.run.error?.message ?? '', sentence('s3.credentials'));
  isRevoked = false;
  bench.catalogue.expire();
  assert.deepEqual(await listed(bench), [today, recent, here, ids.get(40), ids.get(50)]);

  assertDone(await bench.run('backup.retain', { unfinishedDays: '1' }));
  assert.deepEqual(await listed(bench), [today, recent, here]);
  assert.deepEqual(await inStore(bench), [recent, today].sort());
});

test('a backup under Object Lock is reported with its end date, and an unlocked one is removed with all versions', async (context) => {
  const server = await s3Server(servers, { program: 'minio', withObjectLock: true });
  if ('unavailable' in server) return context.skip(server.unavailable);
  const target = { ...server.target, keep: { count: 1 }, objectLock: { mode: 'governance' as const, days: 1 } };
  const made = await servers.newFolder('made');
  const bench = await startOwner({
    dataFolder: await servers.newFolder('data'),
    lifetime: servers.lifetime,
    withoutLocal: true,
    stores: [target],
    storeKeys: { offsite: server.keys },
  });
  const signal = new AbortController().signal;
  const put = async (daysAgo: number, isLocked: boolean): Promise<string> => {
    const { objectLock: _lock, ...unlocked } = target;
    const folders = { madeFolder: made, fetchedFolder: made };
    const store = createS3Store({
      target: isLocked ? target : unlocked,
      keys: server.keys,
      clock: systemClock,
      ...folders,
    });
    servers.lifetime.add(store.close);
    const id = await makeSet(made, daysAgo);
    await store.put(id, backupFilesInFolder(join(made, id)), { signal }, null);
    return id;
  };
  const newest = await put(1, true);
  const locked = await put(2, true);
  const free = await put(3, false);
  const plan = await bench.engine.plan('bench', 'backup.retain', {});
  assert.deepEqual(
    plan.changes.map(({ where }) => where.split('/').at(-1)),
    [free],
  );
  assert.match(sentences(plan), new RegExp(`${locked} stays in offsite until .* Object Lock`));
  assertDone(await bench.run('backup.retain'));
  assert.deepEqual(await listed(bench), [newest, locked]);
  assert.equal(await server.versionsOf(`${target.prefix}/${free}/`), 0);
});

test('oplog slices are removed when no retained restore point needs them, except the last one', async () => {
  const dataFolder = await servers.newFolder('data');
  const bench = await startOwner({ dataFolder, lifetime: servers.lifetime, keep: { days: 7 } });
  await makeSet(bench.storeFolder, 0);
  const oplog = join(bench.storeFolder, 'oplog');
  const momentOf = (daysAgo: number): string => `${Math.floor((Date.now() - daysAgo * DAY_MS) / 1000)}.1`;
  const slice = (daysAgo: number): Promise<string> => {
    const figures = { term: 1, entries: 1, sizeBytes: 1, contentHash: 'x', previous: null, gap: null };
    const from = { version: '8', replicaSet: 'rs', readFrom: 'a:1', file: 'oplog/1.bson' };
    const range = { after: momentOf(daysAgo + 1), upTo: momentOf(daysAgo) };
    return makeEmptySet(oplog, daysAgo, 'bench', { oplog: { ...figures, ...from, ...range } });
  };
  const [, , recent, last] = await Promise.all([20, 10, 6, 1].map(slice));
  const plan = await bench.engine.plan('bench', 'backup.retain', {});
  assert.match(sentences(plan), /^Delete slices: 2/);
  assertDone(await bench.run('backup.retain'));
  bench.catalogue.oplog.expire();
  assert.deepEqual(
    (await bench.catalogue.oplog.list()).map(({ id }) => id),
    [last, recent],
  );
});

test('an emptied server holds retention until its set is accepted; a machine without the key sees both', async () => {
  const { port } = await servers.redisNode({ settings: { 'repl-diskless-sync-delay': '0' } });
  const redis = new Redis({ host: '127.0.0.1', port });
  servers.lifetime.add(() => redis.disconnect());
  const storeFolder = await servers.newFolder('store');
  const place = { lifetime: servers.lifetime, storeFolder, keep: { count: 1 }, redisSeeds: [`127.0.0.1:${port}`] };
  const elsewhere = async () => startBench({ ...place, dataFolder: await servers.newFolder('data') });
  const bench = await startBench({
    ...place,
    dataFolder: await servers.newFolder('data'),
    passphrase: 'several words',
  });
  await redis.eval("for i = 1, 500 do redis.call('set', i, i) end", 0);
  const full = await bench.take();
  await assert.rejects(bench.engine.plan('bench', 'backup.accept-size', { set: full.id }), { code: 'bad_request' });
  await redis.flushall();
  assert.match(JSON.stringify((await bench.run('backup.take')).steps), /size\.shrunk/);
  const last = await bench.take();

  const other = await elsewhere();
  assertDone(await other.run('backup.retain'));
  assert.equal((await listed(other)).length, 3);
  assertDone(await other.run('backup.accept-size', { set: 'newest' }));
  const third = await elsewhere();
  assertDone(await third.run('backup.retain'));
  assert.deepEqual(await listed(third), [last.id]);
  assert.equal((await bench.take()).shrinks, undefined);
});

test('an undo log is removed when it is older than the retention period and every retained backup', async () => {
  const bench = await startOwner({
    dataFolder: await servers.newFolder('data'),
    lifetime: servers.lifetime,
    keep: { days: 7 },
  });
  await writeBackupVerification(join(bench.storeFolder, await makeSet(bench.storeFolder, 20)), { proven: PROVEN });
  await makeSet(bench.storeFolder, 0);
  const logs = Object.entries({ [emptySetId(40)]: 'another', [emptySetId(30)]: 'bench', [emptySetId(10)]: 'bench' });
  for (const [runId, profileId] of logs)
    for (const database of ['mongo', 'redis'] as const)
      await (await beginUndoLog(bench.catalogue, { profileId, runId, database })).saveConflicts(1, []);
  assertDone(await bench.run('backup.retain'));
  assert.deepEqual((await readdir(join(bench.storeFolder, 'reverts'))).sort(), [logs[0]![0], logs[2]![0]]);
});
