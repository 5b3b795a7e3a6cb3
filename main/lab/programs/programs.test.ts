import assert from 'node:assert/strict';
import { chmod, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, test } from 'node:test';
import type { Wording } from '../../../shared/text.ts';
import { findLabMongod, findMongodForData, findNewerMongod } from './lab-mongod.ts';
import { currentOs, operatingSystemOf } from '../../kit/platform/system.ts';
import { findProgram } from './programs.ts';

const before = { ...process.env };
let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'marsad-programs-'));
  process.env['PATH'] = join(folder, 'path');
  process.env['MARSAD_DOWNLOAD_MIRROR'] = 'off';
  delete process.env['MARSAD_REDIS_SERVER'];
  delete process.env['MARSAD_MONGOD'];
});

afterEach(async () => {
  process.env = { ...before };
  await rm(folder, { recursive: true });
});

/** A program that only knows `--version`. */
async function place(path: string, version: string, server = 'Redis server'): Promise<string> {
  const file = join(folder, path);
  await mkdir(join(file, '..'), { recursive: true });
  await writeFile(file, `#!/bin/sh\necho "${server} v=${version} sha=0"\n`);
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

test('a cache with MongoDB 6.0 gains 7.0 for a new lab, and keeps 6.0 for the data that it wrote', async () => {
  const options = { cacheFolder: join(folder, 'cache') };
  const older = await place('cache/bin/mongod', '6.0.5');
  assert.equal((await findLabMongod(options)).path, older, 'without a client');
  await placeClient('exit 1');
  assert.equal((await findLabMongod(options)).path, older, 'without a network');
  await place('package/bin/mongod', '7.0.34');
  await placeClient(`/bin/cp -R "${folder}/package" "$5"`);
  assert.equal((await findLabMongod(options)).version, '7.0.34');
  process.env['MARSAD_MONGOD'] = await place('elsewhere/mongod', '8.0.4');
  assert.equal((await findMongodForData('6.0.16', options)).path, older);
  await assert.rejects(findMongodForData('5.0.9', options), { code: 'not_found' });
  await placeClient('exit 1');
  const empty = { cacheFolder: join(folder, 'empty') };
  assert.equal((await findMongodForData('7.0.2', empty)).version, '8.0.4', 'the next major release opens it');
  process.env['MARSAD_MONGOD'] = await place('newest/mongod', '9.0.1');
  assert.equal((await findMongodForData('8.3.7', empty)).version, '9.0.1');
  await assert.rejects(findMongodForData('8.2.1', empty), { code: 'not_found' });
});

test('the debug build of 8.0 is fetched for a backup that needs it, and a new lab still gets 7.0', async () => {
  const options = { cacheFolder: join(folder, 'cache') };
  await placeClient(`/bin/cp -R "${folder}/package" "$5"`);
  await place('package/bin/mongod', '7.0.34');
  await findLabMongod(options);
  for (const version of ['7.0.40', '8.3.7', 'unknown']) assert.equal(await findNewerMongod(version, options), null);
  await place('package/bin/mongod', '8.0.23');
  await (await findNewerMongod('8.0.30', options)).fetch();
  const found = [
    await findProgram('mongod', options),
    await findMongodForData('8.0.23', options),
    await findLabMongod(options),
  ];
  assert.deepEqual(
    found.map(({ version }) => version),
    ['8.0.23', '8.0.23', '7.0.34'],
  );
});

test('Valkey serves where there is no Redis, and Redis goes first wherever it is on PATH', async () => {
  process.env['PATH'] += `:${join(folder, 'later')}`;
  const valkey = await place('path/valkey-server', '7.2.5', 'Server');
  assert.deepEqual(await find(), {
    name: 'redis-server',
    path: valkey,
    source: 'path',
    version: '7.2.5',
    isValkey: true,
  });
  const redis = await place('later/redis-server', '7.0.1');
  assert.equal((await find()).path, redis);
});

test('a Redis in the cache that is too old is passed over, and conda-forge gives another', async () => {
  await place('cache/bin/redis-server', '6.0.16');
  await assert.rejects(find(), { code: 'not_found' });
  await place('package/bin/redis-server', '8.8.0');
  await placeClient(`/bin/cp -R "${folder}/package" "$5"`);
  assert.equal((await findProgram('redis-server', { cacheFolder: join(folder, 'cache') })).version, '8.8.0');
});

test('a client that fails is told of, and the next source is asked', async () => {
  await place('package/bin/mongod', '6.0.16');
  await placeClient(`case "$*" in *8.0.23) echo "no way out" >&2; exit 1;; esac; /bin/cp -R "${folder}/package" "$5"`);
  const told: string[] = [];
  const onProgress = ({ en }: Wording) => told.push(en);
  assert.equal((await findProgram('mongod', { cacheFolder: join(folder, 'cache'), onProgress })).version, '6.0.16');
  assert.match(told.join('\n'), /from conda-forge \(no way out\)/);
});

test('a cache folder that cannot be made is a reason in the one message', async () => {
  await placeClient('exit 0');
  const cacheFolder = join(await place('file', ''), 'cache');
  await assert.rejects(findProgram('mongod', { cacheFolder }), { code: 'not_found', message: /fetched: ENOTDIR/ });
});

test('Windows is sent to WSL', async () => {
  const real = { ...currentOs };
  Object.assign(currentOs, operatingSystemOf('win32'));
  try {
    await assert.rejects(find(), { code: 'not_found', hint: /MARSAD_REDIS_SERVER.*wsl --install/ });
  } finally {
    Object.assign(currentOs, real);
    Reflect.deleteProperty(currentOs, 'sshAgent');
  }
});
