// A replay gives what the primary held: for every write command that the server lists, after TTLs have passed, and whatever its replicas
// hold. The judge is the server's own reading of its keys.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Redis } from 'ioredis';
import { confirmedWarnings } from '../../../shared/plan-differences.ts';
import { createBackupTimelineReader } from '../../../main/backup/timeline/read-timeline.ts';
import { followBench } from '../../fixtures/backup/follow-bench.ts';
import { redisFollowing } from '../../fixtures/backup/redis-following.ts';
import { testServers } from '../../fixtures/servers.ts';
import { lacksTestServer } from '../../fixtures/test-servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { vocabularyOf } from '../../prove/any-second/vocabulary.ts';
import { oneOf, seededRandom } from '../../prove/proof.ts';
import { assertDone, startBench } from '../../fixtures/bench/start-bench.ts';

const servers = await testServers();
const { lifetime } = servers;
const iso = (atMs: number): string => new Date(atMs).toISOString();

async function site(options: Parameters<typeof servers.redisNode>[0] = {}) {
  const { port } = await servers.redisNode({
    ...options,
    settings: { 'enable-debug-command': 'local', ...options.settings },
  });
  const client = new Redis({ port });
  lifetime.add(() => client.disconnect());
  const given = { dataFolder: await servers.newFolder('data'), lifetime, redisSeeds: [`127.0.0.1:${port}`] };
  return { port, client, given, bench: await startBench(given) };
}

const skip = await lacksTestServer('redis-8.8');

test('every write command is replayed, and the next full backup proves it @full', { skip }, async () => {
  const { client, bench } = await site({ version: 'redis-8.8' });
  const random = seededRandom(1);
  const { names, send } = await vocabularyOf(client, random);
  const { settledMs, stop } = await followBench(bench, lifetime);
  const accepted = new Set<string>();
  for (let count = 0; count < 60 * names.length; count += 1) {
    const name = oneOf(random, names);
    if (await send(name)) accepted.add(name);
  }
  const refused = names.filter((name) => !accepted.has(name));
  assert.ok(refused.length < names.length / 8, `never accepted: ${refused.join(' ')}`);
  const [then, until] = [await client.call('DEBUG', 'DIGEST'), iso(await settledMs())];
  const { id } = await bench.take({ verify: 'false' });
  await client.flushall();
  await settledMs();
  assertDone(await bench.run('backup.restore', { until }));
  assert.equal(await client.call('DEBUG', 'DIGEST'), then);
  assertDone(await bench.run('backup.prove-replay', { set: id }));
  assert.equal((await bench.catalogue.verificationOf(id)).replayed?.redis?.outcome, 'proven');

  // DEBUG POPULATE is not replicated.
  await client.call('DEBUG', 'POPULATE', 1, 'unseen');
  const next = await bench.take({ verify: 'false' });
  await settledMs().then(stop);
  const { run } = await bench.run('backup.prove-replay', { set: next.id });
  assert.match(run.error?.message ?? '', /: "unseen:0" \(db0\)$/);
  const plan = await bench.engine.plan('bench', 'backup.restore', { until: iso(next.startedMs) });
  assert.match(confirmedWarnings(plan)[0]!.key, /proofFailed/);
});

test('fields whose first TTL has passed by the time of the replay are as they were @full', { skip }, async () => {
  const { client, bench } = await site({ version: 'redis-8.8' });
  const random = seededRandom(2);
  const TTL_MS = 3000;
  const { names, send } = await vocabularyOf(client, random, () => TTL_MS);
  const ofHashes = names.filter((name) => name.startsWith('h'));
  const { settledMs, stop } = await followBench(bench, lifetime);
  const kept: string[] = [];
  const round = async (middle?: () => Promise<unknown>): Promise<void> => {
    for (let count = 0; count < 60; count += 1) await send(oneOf(random, ofHashes));
    await middle?.();
    for (const key of await client.keys('hash:*')) {
      const fields = await client.hkeys(key);
      const [command, ...time] = oneOf(random, [['HPERSIST'], ['HEXPIRE', '86400']]);
      if (fields.length === 0) continue;
      await client.call(command!, key, ...time, 'FIELDS', fields.length, ...fields);
      kept.push(`kept:${kept.length}`);
      await client.rename(key, kept.at(-1)!).catch(() => undefined); // on a slow machine it may have expired
    }
  };
  await round(() => bench.take({ verify: 'false' }));
  for (let count = 0; count < 40; count += 1) await round();
  const contents = () => Promise.all(kept.map((key) => client.hgetall(key)));
  const [then, untilMs] = [await contents(), await settledMs()];
  await client.flushall();
  await waitFor(() => Date.now() > untilMs + TTL_MS + 1000).then(stop);
  assertDone(await bench.run('backup.restore', { until: iso(untilMs) }));
  assert.deepEqual(await contents(), then);
});

test('the offer for a renamed FLUSHDB restores its database alone, and a renewed key is not a newer one', async () => {
  const alias = 'f'.repeat(70);
  const { client, bench } = await site({ settings: { 'rename-command': `FLUSHDB ${alias}` } });
  const { settledMs, stop } = await followBench(bench, lifetime);
  await client.multi().rpush('jobs', 'one').select(1).set('page', 'cached').select(0).exec();
  await client.multi().select(1).call(alias).select(0).lpop('jobs').exec();
  const expiresMs = Date.now() + 4000;
  await client.set('session', 'old', 'PXAT', expiresMs);
  const until = iso(await settledMs());
  const existed = Date.now() < expiresMs;
  await client.multi().set('session', 'renewed').set('newer', 'x').exec();
  await settledMs().then(stop);

  const asked = { profileId: 'bench', lengthMs: 3_600_000 };
  const { marks } = await createBackupTimelineReader({ clock: bench.context.clock, lifetime })(bench.catalogue, asked);
  assertDone(await bench.run('backup.restore', marks[0]!.restore!));
  const page = await client.multi().select(1).get('page').select(0).exec();
  assert.deepEqual([page![1]![1], await client.exists('jobs')], ['cached', 0]);

  await waitFor(() => Date.now() > expiresMs);
  assertDone(await bench.run('backup.restore', { until, redisDatabase: '0', redisNewer: 'remove' }));
  assert.equal(await client.exists('newer'), 0);
  if (existed) assert.equal(await client.get('session'), 'renewed');
});

test('a replica that differs is not copied, and one that is promoted long after it left is a break', async () => {
  const [primary, replica] = await Promise.all([site(), site()]);
  const isLinked = async () => (await replica.client.info('replication')).includes('master_link_status:up');
  await primary.client.config('SET', 'repl-diskless-sync-delay', '0');
  await primary.client.call('DEBUG', 'POPULATE', 1000);
  await replica.client.replicaof('127.0.0.1', primary.port);
  await waitFor(isLinked);
  await replica.client.config('SET', 'replica-read-only', 'no');
  await replica.client.flushall();
  await replica.client.config('SET', 'replica-read-only', 'yes');
  await waitFor(async () => Object.keys((await primary.bench.context.redis!.read()).nodes).length === 2);

  assert.equal((await primary.bench.take({ verify: 'false' })).redis?.keys, 1000);

  const first = await redisFollowing(primary.given);
  void first.start();
  await first.saved();
  await replica.client.replicaof('NO', 'ONE');
  await primary.client.set('lost', 1);
  await first.saved();
  const untilMs = await first.saved();
  await first.stop();
  const LATER_MS = 120_000;
  void first.start(first.backups, LATER_MS);
  await waitFor(async () => (await first.coverage()).spans.at(-1)!.toMs > untilMs + LATER_MS).then(first.stop);

  const second = await redisFollowing({ ...primary.given, redisSeeds: replica.given.redisSeeds });
  void second.start(second.backups, LATER_MS);
  const hasFollowed = async () =>
    (await second.backups.stream.list()).some(({ stream }) =>
      stream!.pieces.some(({ gap, fork }) => gap === 'restarted' || fork),
    );
  await waitFor(hasFollowed).then(second.stop);
  await primary.client.flushall();
  // It is refused until the follower's new full backup has ended.
  assertDone(await waitFor(() => primary.bench.run('backup.restore', { until: iso(untilMs) })));
  assert.equal(await primary.client.get('lost'), '1');
});
