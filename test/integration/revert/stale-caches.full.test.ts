// A restore in place names the key families that may hold the replaced data, and only the chosen ones expire.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Redis } from 'ioredis';
import { invalidationOffers, isLikelyStale } from '../../../shared/views/redis/stale-caches.ts';
import { runRunbook, startConsole } from '../../fixtures/console.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const servers = await testServers();

test('caches are found by name and by id, are remembered, and expire without the families that their pattern also matches', async (t) => {
  const [node, set] = await Promise.all([servers.redisNode(), servers.sharedSet()]);
  await using mongo = await set.connect();
  const redis = new Redis({ host: '127.0.0.1', port: node.port, db: 2 });
  t.after(() => redis.disconnect());
  const { insertedId } = await mongo.db('shop').collection('categories').insertOne({ name: 'books' });
  // Session 1 has nothing to do with category 1.
  await mongo.db('shop').collection<{ _id: number }>('categories').insertOne({ _id: 1 });
  for (const key of ['category:7', `page,en:${insertedId}`, 'session:1']) await redis.set(key, 'old', 'EX', 3600);
  await redis.mset('category:7:visits', 3, 'counter:2', 1);
  const marsad = await startConsole({
    lifetime: servers.lifetime,
    folder: await servers.newFolder('console'),
    redisSeeds: [`127.0.0.1:${node.port}`],
    mongo: set,
  });
  const { app, profileId } = marsad;
  await runRunbook(marsad, 'backup.take', { what: 'mongo' });
  const { conclusion, run } = await runRunbook(marsad, 'backup.restore', {
    set: 'newest',
    what: 'mongo',
    mode: 'in-place',
  });
  const { collections, sinceMs } = conclusion!.replaced!;
  const find = async () =>
    (
      await app.call('redis.cacheCandidates', {
        profileId,
        collections: [...collections],
        sinceMs,
        untilMs: run.endedMs!,
      })
    ).families;

  assert.deepEqual(
    (await find())
      .map((each) => [each.pattern, isLikelyStale(each), each.keysWithTtl, each.writes, each.isCache])
      .sort(),
    [
      ['category:*', true, 1, null, false],
      ['category:*:visits', true, 0, null, false],
      ['page,en:*', true, 1, null, false],
      ['session:*', false, 1, null, false],
    ],
  );
  for (const pattern of ['category:*', 'page,en:*'])
    await app.call('redis.markCache', { onProfile: profileId, family: { database: 2, pattern }, isCache: true });
  for (const { runbookId, parameters } of invalidationOffers((await find()).filter(({ isCache }) => isCache)))
    await runRunbook(marsad, runbookId, { ...parameters, within: '1s' });
  await waitFor(async () => (await redis.exists('category:7', `page,en:${insertedId}`)) === 0);
  assert.equal(await redis.ttl('category:7:visits'), -1);
  assert.ok((await redis.ttl('session:1')) > 3000);

  await redis.eval("for i = 1, 100000 do redis.call('SET', 'category:' .. i, i) end", 0);
  await redis.config('RESETSTAT');
  const { keys, keysWithTtl } = (await find()).find(({ pattern }) => pattern === 'category:*')!;
  assert.deepEqual([keys, keysWithTtl], [100_000, 0]);
  const asked = Number(/cmdstat_pttl:calls=(\d+)/.exec(await redis.info('commandstats'))![1]);
  assert.ok(asked < 5000, 'only some keys of a large family are asked for their TTL');
});
