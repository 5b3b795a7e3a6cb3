// Runs the commands of the guide on a lab, and compares their output with the guide's. Only the ports and the home folder are replaced.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { Cluster } from 'ioredis';
import { MongoClient } from 'mongodb';
import { startLab } from '../../../main/lab/lab.ts';
import { freePorts } from '../../../main/lab/servers/free-ports.ts';
import { environmentOf } from '../../fixtures/processes/command-line.ts';
import { commandRunner, shellWords } from '../../fixtures/processes/command-runner.ts';
import { testServers } from '../../fixtures/servers.ts';
import { setNodeTimeout } from '../../prove/crash/node-timeout.ts';

const { folder, lifetime } = await testServers();

const sessionOf = (page: string): string =>
  [...readFileSync(new URL(`../../../docs/${page}`, import.meta.url), 'utf8').matchAll(/```console\n(.*?)```/gs)]
    .map(([, block]) => block)
    .join('');

/** Ids, times and sizes differ in every run. */
const shapeOf = (line: string): string =>
  line
    .replaceAll(/(?<=Z-|restore_|restored: |clients\/)\w+/g, '')
    .replaceAll(/(?<!value=|lost: )(?:\d[\d,.]*(?:\s(?:ms|s|min|[kM]?B)\b)?\s*)+/g, '#')
    .replaceAll(/\s/g, '');

test('the Arabic guide shows the same commands and output', () => {
  assert.equal(sessionOf('first-hour.ar.md'), sessionOf('first-hour.md'));
});

test('each command of the guide succeeds, and prints what the guide shows', async () => {
  const ports = await freePorts(9);
  const lab = await startLab({
    paths: { cache: join(folder, 'cache') },
    folder: join(folder, 'lab'),
    redisPorts: ports.slice(0, 6),
    mongoPorts: ports.slice(6),
    size: { documents: 3000, keys: 2000 },
    load: 'off',
  });
  lifetime.add(() => lab.stop());
  await setNodeTimeout(lab.profile.redis!.seeds);
  const env = environmentOf(folder, join(folder, 'lab'));
  let marsad = commandRunner(env, after);

  for (const example of sessionOf('first-hour.md').split(/^\$ /m).slice(1)) {
    const [typed, ...shown] = example.trim().split('\n');
    const line = typed!
      .replaceAll(/:700(\d)/g, (_, node) => `:${ports[node]}`)
      .replace(':27017', `:${ports[6]}`)
      .replace('~', folder);
    const [program, ...words] = shellWords(line);
    if (program === 'export') {
      marsad = commandRunner({ ...env, ...Object.fromEntries([words[0]!.split('=')]) }, after);
      continue;
    }
    const { code, stdout, stderr } = await marsad(words);
    const output = `${line}\n${stdout}\n${stderr}`;
    assert.equal(code, example.includes('critical') ? 8 : 0, output);
    const printed = new Set(output.split('\n').map(shapeOf));
    for (const each of shown)
      assert.ok(each === '…' || printed.has(shapeOf(each)), `${each}\nis missing from\n${output}`);
  }

  await using mongo = new MongoClient(`mongodb://${lab.profile.mongo!.seeds.join()}`);
  const copy = (await mongo.db().admin().listDatabases()).databases.find(({ name }) => name.includes('__restore_'))!;
  const productsIn = (database: string) => mongo.db(database).collection('products').find().sort('_id').toArray();
  assert.deepEqual(await productsIn(copy.name), await productsIn('almashooq'));
  const redis = new Cluster([ports[0]!]);
  lifetime.add(() => redis.disconnect());
  assert.equal(await redis.set('cured', 'yes'), 'OK');
});
