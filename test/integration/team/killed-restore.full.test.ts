// Three machines on the command line share a bucket, and one is killed during a restore.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MongoClient } from 'mongodb';
import { azurite } from '../../fixtures/backup/azurite.ts';
import { newMachine } from '../../fixtures/backup/machines.ts';
import { s3Server } from '../../fixtures/backup/s3-server.ts';
import { httpGateway } from '../../fixtures/network/http-gateway.ts';
import { runMarsad } from '../../fixtures/processes/command-runner.ts';
import { testServers } from '../../fixtures/servers.ts';
import { startTeam } from '../../fixtures/team.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const DIE = new URL('../../fixtures/processes/die-after-journal-line.cjs', import.meta.url).pathname;
const servers = await testServers();
const [set, s3] = await Promise.all([servers.sharedSet(1), s3Server(servers, { program: 'minio' })]);
const skip = 'unavailable' in s3 && s3.unavailable;
const client = new MongoClient(`mongodb://${set.seeds.join()}/?replicaSet=${set.name}`);
servers.lifetime.add(() => client.close());
const mongo = { seeds: set.seeds, replicaSet: set.name };

async function machine(id: string, target = s3.target) {
  const stores = [{ ...target, credentials: 'environment' }];
  const made = await newMachine(servers, { id, name: id, mongo, stores });
  Object.assign(made.env, { AWS_ACCESS_KEY_ID: s3.keys.accessKeyId, AWS_SECRET_ACCESS_KEY: s3.keys.secretAccessKey });
  return { ...made, json: async (...words) => JSON.parse(await made.marsad(...words, '--json')) };
}

test(
  'another machine finishes the restore of one that was killed, and all three have one history',
  { skip },
  async () => {
    const orders = client.db('shop').collection('orders');
    await orders.insertMany(Array.from({ length: 2000 }, (_, _id) => ({ _id })));
    const [first, second, third] = await Promise.all(['shop', 'shop', 'orders'].map((id) => machine(id)));
    const backup = await second.take();
    await orders.deleteMany({ _id: { $lt: 500 } });
    const restore = ['run', 'backup.restore', `set=${backup}`, 'mode=in-place', 'applications=stopped', '--yes'];
    const dying = { NODE_OPTIONS: `--require ${DIE}`, DIE_AFTER_JOURNAL_LINE: '"type":"act","step":"[^"]*mongo' };
    const killed = await runMarsad(restore, { env: { ...first.env, ...dying } });
    assert.equal(killed.code, null, killed.stderr);

    const { runId, console: gone } = await waitFor(async () =>
      (await third.json('runs', 'list')).find(({ status }) => status === 'interrupted'),
    );
    assert.equal((await third.attempt('runs', 'resume', runId, '--yes')).code, 3, 'its console is not trusted');
    await third.marsad('team', 'trust', gone.id);
    assert.equal((await third.attempt('runs', 'resume', runId)).code, 2, 'the plan has to be confirmed');
    await third.marsad('runs', 'resume', runId, '--yes');
    assert.equal(await orders.countDocuments(), 2000);

    for (const each of [first, second, third]) {
      const runs = await each.json('runs', 'list');
      assert.deepEqual(
        runs.map(({ runbookId, status }) => [runbookId, status]),
        [
          ['backup.restore', 'done'],
          ['backup.take', 'done'],
        ],
      );
      await each.marsad('audit', 'verify');
    }
  },
);

test('a bucket that hangs holds up neither a run nor its process, and gets the run later', { skip }, async () => {
  const gateway = await httpGateway(servers.lifetime, s3.port);
  const target = await s3.newBucket();
  const [first, second] = [await machine('shop', { ...target, endpoint: gateway.url }), await machine('shop', target)];
  gateway.rule = ({ url }) => url.includes('history');
  const { code, stderr } = await first.run('mongo.create-collection', 'namespace=shop.later');
  assert.equal(code, 0, stderr);
  assert.deepEqual(await second.json('runs'), []);
  gateway.rule = () => false;
  await first.marsad('team');
  assert.equal((await second.json('runs'))[0].status, 'done');
});

test('an Azure container carries the history too', async () => {
  const azure = await azurite(servers);
  const secrets = { stores: { offsite: { azureSecret: azure.connectionString() } } };
  const profile = { stores: [await azure.newContainer()] };
  const team = await startTeam(servers, { mongo: { seeds: set.seeds, name: set.name }, secrets, profile });
  const [day, night] = [await team.add('day'), await team.add('night')];
  const runId = await day.start('mongo.create-collection', { namespace: 'shop.blue' });
  await day.engine.runbooks.settled(runId);
  await day.sync();
  await night.sync();
  assert.equal(night.run(runId).status, 'done');
  assert.deepEqual(
    (await night.engine.team.verify()).chains.map(({ faults }) => faults),
    [[], []],
  );
});
