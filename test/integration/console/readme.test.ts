// Runs the session of the README from its very text, on real servers. Only addresses, the folder and the times are replaced.
// test/e2e/operate/timeline.spec.ts plays its tour of the demo.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { runInNewContext } from 'node:vm';
import { REPOSITORY_ROOT } from '../../../main/cli/repository.ts';
import { environmentOf } from '../../fixtures/processes/command-line.ts';
import { commandRunner } from '../../fixtures/processes/command-runner.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const PRODUCTS = 10;
const servers = await testServers();
const [cluster, set, folder] = await Promise.all([servers.sharedCluster(), servers.sharedSet(), servers.newFolder()]);
const mongo = await set.connect();
servers.lifetime.add(() => mongo.close());
const marsad = commandRunner(environmentOf(folder, join(folder, 'lab')), after);

/** Waits for the next whole second, and gives it. */
async function nextSecond(): Promise<string> {
  const atMs = (Math.floor(Date.now() / 1000) + 1) * 1000;
  await waitFor(() => Date.now() > atMs + 50, { what: 'the next second' });
  return new Date(atMs).toISOString();
}

test('the session of the README connects, backs up, reverts a mistake and restores', async () => {
  const products = mongo.db('shop').collection('products', { writeConcern: { w: 'majority' } });
  await products.insertMany(Array.from({ length: PRODUCTS }, () => ({ price: 5 })));
  const here = new Map([
    ['db-1/?replicaSet=rs0', `${set.seeds[0]}/?replicaSet=${set.name}`],
    ['redis-1:7000', cluster.seeds[0]!],
    ['/var/backups/shop', join(folder, 'backups')],
  ]);
  const [, session] = /```sh\s(.*?)```/s.exec(await readFile(join(REPOSITORY_ROOT, 'README.md'), 'utf8'))!;

  for (const line of session!.trim().split('\n')) {
    const [program, ...words] = [...line.replace(/ #.*/, '').matchAll(/(?:'[^']*'|\S)+/g)].map(([word]) =>
      [...here].reduce((text, [example, real]) => text.replace(example, real), word.replaceAll("'", '')),
    );
    if (program === 'mongosh') {
      here.set('2026-11-20 11:02:15', await nextSecond());
      await runInNewContext(words.at(-1)!, { db: { products } });
      assert.equal(await products.countDocuments({ price: 0 }), PRODUCTS);
      here.set('2026-11-20 11:02:20', await nextSecond());
      await products.insertOne({ price: 7 });
    } else {
      assert.equal(program, 'marsad');
      const { code, stdout, stderr } = await marsad(words);
      assert.equal(code, 0, `${line}\n${stdout}\n${stderr}`);
    }
  }

  assert.equal(await products.countDocuments({ price: 5 }), PRODUCTS);
  assert.equal(await products.countDocuments({ price: 7 }), 1, 'the later write stays');
  const { databases } = await mongo.db().admin().listDatabases();
  const restored = mongo.db(databases.find(({ name }) => name.startsWith('shop__restore_'))!.name);
  assert.deepEqual(await restored.collection('products').distinct('price'), [5]);
});
