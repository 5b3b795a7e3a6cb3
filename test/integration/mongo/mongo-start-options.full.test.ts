// What a plan says about a restart follows from the member's start command, which overrides its configuration file.

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { makeCertificates } from '../../../main/lab/servers/certificates.ts';
import { assertDone, startBench } from '../../fixtures/bench/start-bench.ts';
import { testKeyFile } from '../../fixtures/faults.ts';
import { askUnauthenticated } from '../../fixtures/mongo-machines.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const servers = await testServers();
const folder = await servers.newFolder('settings');
const [tls, file] = [await makeCertificates(folder), join(folder, 'mongod.conf')];
const admin = { username: 'root', password: 'root' };
const net = {
  tls: {
    mode: 'requireTLS',
    certificateKeyFile: tls.pemFile,
    CAFile: tls.caFile,
    allowConnectionsWithoutCertificates: true,
  },
};
await writeFile(file, JSON.stringify({ net, operationProfiling: { mode: 'off' } }));
const args = ['--config', file, '--tlsMode=preferTLS', '--profile', '1'];
const set = await servers.mongoSet({ members: [{}], args, keyFile: await testKeyFile(folder), admin });
const [member, address] = [set.members[0]!, set.seeds[0]!];
const client = await member.connect();
servers.lifetime.add(() => client.close());
await client.db('shop').collection('orders').insertOne({});
const bench = await startBench({
  dataFolder: await servers.newFolder('console'),
  lifetime: servers.lifetime,
  mongo: { seeds: set.seeds, replicaSet: set.name, ...admin, tls: { caFile: tls.caFile } },
});

test('a profiler that the start command turns on is said to return, although the file turns it off', async () => {
  const { warnings } = await bench.plan('mongo.profiler', { level: 'off' });
  assert.deepEqual(
    warnings.map(({ key, values }) => [key, values?.['mode']]),
    [['warning.restart.command', 'slowOp']],
  );
  assertDone(await bench.run('mongo.profiler', { level: 'off' }));
  await member.restart();
  assert.equal((await waitFor(() => client.db('shop').command({ profile: -1 })))['was'], 1);
  assert.deepEqual((await waitFor(() => bench.plan('mongo.profiler', { level: 'slow', for: '0 s' }))).warnings, []);
});

test('TLS that was required only by setParameter is still to be enforced, and the step names the option that overrides the file', async () => {
  await client.db('admin').command({ setParameter: 1, tlsMode: 'requireTLS' });
  await assert.rejects(askUnauthenticated(address, null, { hello: 1 }));
  const { changes, steps } = await bench.plan('mongo.require-login', { step: 'enforce', tls: 'yes' });
  assert.deepEqual(
    changes.map(({ now }) => now.key),
    ['tls.untilRestart'],
  );
  assert.match(JSON.stringify(steps.find(({ id }) => id === 'restart-1')!.guide), /start command has .*--tlsMode/);
  await member.restart();
  await waitFor(() => askUnauthenticated(address, null, { hello: 1 }));
});
