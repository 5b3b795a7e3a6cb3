import assert from 'node:assert/strict';
import { chmod, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, test } from 'node:test';
import type { AppError } from '../../../shared/errors.ts';
import { findLabMongod, findMongodForData } from './lab-mongod.ts';
import { currentOs } from '../../kit/platform/system.ts';
import { findProgram } from './programs.ts';

const before = { ...process.env };
let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'marsad-programs-'));
  process.env['PATH'] = join(folder, 'path');
  delete process.env['MARSAD_REDIS_SERVER'];
  delete process.env['MARSAD_MONGOD'];
});

afterEach(async () => {
  process.env = { ...before };
  await rm(folder, { recursive: true });
});

/** A program that only knows `--version`. */
async function place(path: string, version: string): Promise<string> {
  const file = join(folder, path);
  await mkdir(join(file, '..'), { recursive: true });
  await writeFile(file, `#!/bin/sh\necho "Redis server v=${version} sha=0"\n`);
  await chmod(file, 0o755);
  return file;
}

const find = () => findProgram('redis-server', { cacheFolder: join(folder, 'cache'), mayFetch: false });

test('an explicit setting goes before PATH, PATH before the cache', async () => {
  const cached = await place('cache/bin/redis-server', '7.0.1');
  assert.deepEqual(await find(), { name: 'redis-server', path: cached, source: 'cache', version: '7.0.1' });
  const onPath = await place('path/redis-server', '7.2.4');
  assert.deepEqual(await find(), { name: 'redis-server', path: onPath, source: 'path', version: '7.2.4' });
  const set = await place('elsewhere/my-redis', '8.0.0');
  process.env['MARSAD_REDIS_SERVER'] = set;
  assert.deepEqual(await find(), { name: 'redis-server', path: set, source: 'setting', version: '8.0.0' });
});

test('a program that is too old is passed over', async () => {
  await place('path/redis-server', '6.2.1');
  const cached = await place('cache/bin/redis-server', '7.0.1');
  assert.equal((await find()).path, cached);
});

test('a setting that does not run is an error, not passed over', async () => {
  await place('path/redis-server', '7.2.4');
  process.env['MARSAD_REDIS_SERVER'] = join(folder, 'nothing');
  await assert.rejects(find(), { code: 'bad_request' });
});

/** A client of conda-forge that notes its arguments, and then runs `script`; the fifth argument is the environment. */
async function placeClient(script: string): Promise<void> {
  await writeFile(await place('path/mamba', ''), `#!/bin/sh\necho "$@" >> "${folder}/asked"\n${script}\n`);
}

test('mongod comes from conda-forge alone where there is a client, once, and also after an interrupted try', async () => {
  await place('package/bin/mongod', '8.0.23');
  await place('cache/conda-forge/mongodb-8.0.23/bin/mongod', '0.0.1');
  await placeClient(`/bin/cp -R "${folder}/package" "$5"`);
  for (const expected of ['fetched', 'cache']) {
    const { source, version } = await findProgram('mongod', { cacheFolder: join(folder, 'cache') });
    assert.deepEqual([source, version], [expected, '8.0.23']);
  }
  assert.match(
    await readFile(join(folder, 'asked'), 'utf8'),
    /^create .* --override-channels --channel conda-forge mongodb==8\.0\.23\n$/,
  );
});

test('a cache with MongoDB 6.0 gains 8.0 for a new lab, and keeps 6.0 for the data that it wrote', async () => {
  const options = { cacheFolder: join(folder, 'cache') };
  const older = await place('cache/bin/mongod', '6.0.5');
  assert.equal((await findLabMongod(options)).path, older, 'without a client');
  await placeClient('exit 1');
  assert.equal((await findLabMongod(options)).path, older, 'without a network');
  await place('package/bin/mongod', '8.0.23');
  await placeClient(`/bin/cp -R "${folder}/package" "$5"`);
  assert.equal((await findLabMongod(options)).version, '8.0.23');
  process.env['MARSAD_MONGOD'] = await place('elsewhere/mongod', '8.0.4');
  assert.equal((await findMongodForData('6.0.16', options)).path, older);
  assert.equal((await findMongodForData('7.0.2', options)).version, '8.0.4', 'the next major release opens it');
  await assert.rejects(findMongodForData('5.0.9', options), { code: 'not_found' });
});

test('a client that fails is told of, and the next source is asked', async () => {
  await placeClient('echo "no way out" >&2; exit 1');
  const told: string[] = [];
  await assert.rejects(
    findProgram('mongod', { cacheFolder: join(folder, 'cache'), onProgress: ({ en }) => told.push(en) }),
    { code: 'not_found', message: /python3|Linux only|no packaged/ },
  );
  assert.match(told.join('\n'), /from conda-forge \(no way out\)/);
});

test('what cannot be had says how to install it', async () => {
  await assert.rejects(find(), (error: AppError) => {
    assert.equal(error.code, 'not_found');
    assert.match(error.hint ?? '', /apt-get install redis-server.*MARSAD_REDIS_SERVER/);
    return true;
  });
  const { name } = currentOs;
  try {
    for (const [other, command] of [
      ['darwin', /brew install redis/],
      ['win32', /wsl --install/],
    ] as const) {
      Object.assign(currentOs, { name: other });
      await assert.rejects(
        find(),
        (error: AppError) => command.test(error.hint ?? '') && !/apt/.test(error.hint ?? ''),
      );
    }
  } finally {
    Object.assign(currentOs, { name });
  }
});
