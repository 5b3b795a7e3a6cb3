// The store that a release's continuous backup left behind restores to a point in time, on servers that it has never seen.

import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { test } from 'node:test';
import { runRunbook, startConsole } from '../../fixtures/console.ts';
import { testServers } from '../../fixtures/servers.ts';
import { PROFILE_ID } from '../../interface/stored-answers.ts';

const servers = await testServers();
const { lifetime } = servers;
const RELEASES = join(import.meta.dirname, '../../fixtures/releases');
const withStore = globSync('*/store', { cwd: RELEASES }).map((store) => join(RELEASES, dirname(store)));
assert.ok(withStore.length > 0);

for (const release of withStore)
  test(`the backup and slices of ${basename(release)} give the counters of that second`, async () => {
    const [redis, mongo] = await Promise.all([servers.redisNode(), servers.sharedSet()]);
    const [keys, documents] = [redis.connect(), await mongo.connect()];
    lifetime.add(() => (keys.disconnect(), documents.close()));
    const folder = await servers.newFolder('console');
    await cp(join(release, 'store'), join(folder, 'store'), { recursive: true });
    const redisSeeds = [`${redis.host}:${redis.port}`];
    const marsad = await startConsole({ lifetime, folder, redisSeeds, mongo, profile: { id: PROFILE_ID } });
    const { until } = JSON.parse(readFileSync(join(release, 'answers.json'), 'utf8'));

    await runRunbook(marsad, 'backup.restore', { until, what: 'all', mode: 'in-place' });
    assert.equal(await keys.get('released:counter'), '2');
    assert.deepEqual(await documents.db('released').collection('counters').distinct('n'), [2]);

    // Redis has keys now, and they would stay in the present.
    await assert.rejects(runRunbook(marsad, 'backup.restore', { until, mode: 'in-place' }), /redisConflict/);
  });
