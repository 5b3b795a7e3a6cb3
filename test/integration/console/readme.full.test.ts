// Runs the session of the README from its very text, on real servers. Only the addresses and the folder are replaced.
// test/e2e/operate/timeline.spec.ts plays its tour of the demo.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { runInNewContext } from 'node:vm';
import { REPOSITORY_ROOT } from '../../../main/cli/repository.ts';
import { environmentOf } from '../../fixtures/processes/command-line.ts';
import { commandRunner } from '../../fixtures/processes/command-runner.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { EVENT_MERGE_WINDOW_MS } from '../../../shared/timeline/activity.ts';

const PRODUCTS = 200;
const servers = await testServers();
const [cluster, set, folder] = await Promise.all([servers.sharedCluster(), servers.sharedSet(), servers.newFolder()]);
const mongo = await set.connect();
servers.lifetime.add(() => mongo.close());
const marsad = commandRunner(environmentOf(folder, join(folder, 'lab')), after);

test('the session of the README connects, backs up, reverts a mistake and restores', async () => {
  const products = mongo.db('shop').collection('products', { writeConcern: { w: 'majority' } });
  await products.insertMany(Array.from({ length: PRODUCTS }, () => ({ price: 5 })));
  const here = new Map([
    ['db-1/?replicaSet=rs0', `${set.seeds[0]}/?replicaSet=${set.name}`],
    ['redis-1:7000', cluster.seeds[0]!],
    ['/var/backups/shop', join(folder, 'backups')],
  ]);
  const [, session] = /```sh\s(.*?)```/s.exec(await readFile(join(REPOSITORY_ROOT, 'README.md'), 'utf8'))!;

  let printedBefore = '';
  for (const example of session!.trim().split('\n')) {
    const line = [...here].reduce((text, [from, to]) => text.replace(from, to), example);
    // The reader copies these values from the timeline.
    const command = line.replace(/(\w+)=…/, (_, name) => new RegExp(`${name}=\\S+`).exec(printedBefore)![0]);
    // The shell splits the words, and each program only prints those that it gets.
    const programs = ['marsad', 'mongosh'].map((name) => `${name}() { printf '%s\\0' ${name} "$@"; }`);
    const printed = execFileSync('sh', ['-c', [...programs, command].join('\n')], { cwd: folder, encoding: 'utf8' });
    const [program, ...words] = printed.split('\0').slice(0, -1);
    if (program === 'mongosh') {
      await runInNewContext(words.at(-1)!, { db: { products } });
      assert.equal(await products.countDocuments({ price: 0 }), PRODUCTS);
      // A client that first writes in the very seconds of the mistake could be a part of it.
      const laterMs = Date.now() + 2 * EVENT_MERGE_WINDOW_MS;
      await waitFor(() => Date.now() > laterMs);
      await products.insertOne({ price: 7 });
      continue;
    }
    const { code, stdout, stderr } = await marsad(words.includes('backup.revert') ? [...words, '--yes'] : words);
    assert.equal(code, 0, `${line}\n${stdout}\n${stderr}`);
    printedBefore += stdout;
  }

  assert.equal(await products.countDocuments({ price: 5 }), PRODUCTS);
  assert.equal(await products.countDocuments({ price: 7 }), 1, 'the later write stays');
  const { databases } = await mongo.db().admin().listDatabases();
  const restored = mongo.db(databases.find(({ name }) => name.startsWith('shop__restore_'))!.name);
  assert.deepEqual(await restored.collection('products').distinct('price'), [5]);
});

test('the fault of the README is diagnosed and cured in the lines that it shows', async () => {
  const own = await servers.mongoSet({ members: [{}] });
  const cli = commandRunner(environmentOf(await servers.newFolder(), join(folder, 'lab')), after);
  assert.equal((await cli(['connections', 'add', 'Locked', own.uri, '--environment', 'staging'])).code, 0);
  await using primary = await own.connect();
  await primary.db('admin').command({ fsync: 1, lock: true });
  const [, shown] = /```console\s(.*?)```/s.exec(await readFile(join(REPOSITORY_ROOT, 'README.md'), 'utf8'))!;

  const here = shown!.replaceAll('127.0.0.1:27017', own.seeds[0]!).replaceAll('almashooq-rs', own.name);
  for (const [command, ...lines] of here
    .split('$ marsad ')
    .slice(1)
    .map((part) => part.trimEnd().split('\n'))) {
    const { stdout, stderr } = await cli(command!.split(' '));
    for (const line of lines.map((each) => each.replace(/ {2}[\d.]+ s$/, '')).filter((each) => each.trim() !== '…'))
      assert.ok((stdout + stderr).includes(line), `${line}\n${stdout}${stderr}`);
  }
  assert.notEqual((await primary.db('admin').command({ currentOp: 1 }))['fsyncLock'], true);
});
