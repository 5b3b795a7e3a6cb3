// A guard holds on every supported version of MongoDB.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startMongod } from '../../../main/lab/servers/mongod.ts';
import { Lifetime } from '../../../shared/lifetime.ts';
import { opensMongoFiles } from '../../../shared/model/server-version.ts';
import { serversIn, testServers } from '../../fixtures/servers.ts';
import { findTestServer } from '../../fixtures/test-servers.ts';
import { BEHAVIOURS } from './behaviours.ts';
import { openScene } from './scene.ts';

const VERSIONS = ['6.0', '7.0', '8.3'] as const;
const servers = await testServers();

for (const version of VERSIONS)
  test(`MongoDB ${version}`, async (t) => {
    const lifetime = new Lifetime(version);
    t.after(() => lifetime.dispose());
    const scene = await openScene(await serversIn(lifetime), (await findTestServer(`mongo-${version}`)).path);
    for (const { behaviour, reliedOnBy, holds } of BEHAVIOURS)
      await t.test(`${behaviour} (for ${reliedOnBy})`, async () => void (await holds(scene)));
  });

test('each mongod opens the files that the check of an upgrade and the lab expect it to, and no others', async () => {
  const all = await Promise.all((['6.0', '7.0', '8.0', '8.3'] as const).map((each) => findTestServer(`mongo-${each}`)));
  for (const [index, writer] of all.entries())
    for (const reader of all.slice(index + 1, index + 3)) {
      const folder = await servers.newFolder('files');
      await (await startMongod({ program: writer.path, folder })).kill('SIGTERM');
      const opens = await startMongod({ program: reader.path, folder }).then(
        (server) => server.stop().then(() => true),
        () => false,
      );
      assert.equal(opensMongoFiles(reader.version, writer.version), opens, `${reader.version} on ${writer.version}`);
    }
});
