// The finder on imitated systems, with a local server for the downloads. The programs only print their versions;
// test/integration/lab/first-start.full.test.ts starts real ones.

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { Lifetime } from '../../../shared/lifetime.ts';
import { archiveOf, startDownloadServer } from '../../../test/fixtures/systems/download-server.ts';
import type { FoundServers } from '../../../test/fixtures/systems/find-servers.ts';
import { newcomerOn, OS_RELEASES, type NewcomerSystem } from '../../../test/fixtures/systems/newcomer.ts';
import { parseOsRelease } from '../../kit/platform/host-system.ts';
import { installCommand } from './install-command.ts';
import { mongodbBuildFor, valkeyBuildFor } from './makers-builds.ts';

const script = (body: string): string => `#!/bin/sh\n${body}\n`;
const MONGODB = await archiveOf({
  'mongodb/README': 'text',
  'mongodb/bin/mongod': script('echo "db version v8.0.23"'),
  '../../outside': 'text',
});
const VALKEY = await archiveOf({ 'valkey/bin/valkey-server': script('echo "Valkey server v=8.1.10 sha=0"') });
const VALKEY_URL = 'download.valkey.io/releases/valkey-8.1.10-jammy-x86_64.tar.gz';
const mongodbUrl = (target: string): string => `fastdl.mongodb.org/linux/mongodb-linux-x86_64-${target}-8.0.23.tgz`;

async function arrive(t: TestContext, system: NewcomerSystem, arch = 'x64') {
  const lifetime = new Lifetime(system);
  t.after(() => lifetime.dispose());
  const server = await startDownloadServer(lifetime);
  const user = await newcomerOn(system, { lifetime, mirror: server.url, arch });
  async function find(env?: NodeJS.ProcessEnv): Promise<FoundServers> {
    const { stdout, stderr } = await user.node(['test/fixtures/systems/find-servers.ts'], env);
    assert.equal(stderr, '');
    return JSON.parse(stdout) as FoundServers;
  }
  const install = (name: string, body: string) => writeFile(join(user.bin, name), script(body), { mode: 0o755 });
  return { server, user, find, install };
}

for (const [system, target] of [
  ['Fedora 43', 'rhel93'],
  ['Arch', 'ubuntu2204'],
  ['RHEL 9', 'rhel93'],
] as const)
  test(`${system} gets both servers from their makers, with nothing but Node`, async (t) => {
    const { server, find } = await arrive(t, system);
    server.publish(VALKEY_URL, VALKEY);
    server.publish(mongodbUrl(target), MONGODB);
    const { redis, mongod, progress } = await find();
    assert.deepEqual([redis.version, redis.isValkey, mongod.version], ['8.1.10', true, '8.0.23']);
    assert.match(progress.join('\n'), /mongod: downloading mongodb-linux.*\n.*\d+ B of \d+ B\n.*checksum matches/);
  });

test('Ubuntu 22.04 passes over its own Redis and that of apt, and downloads each server once', async (t) => {
  const { server, user, find, install } = await arrive(t, 'Ubuntu 22.04');
  await install('redis-server', 'echo "Redis server v=6.0.16 sha=0"');
  await install('apt-cache', 'echo "Version: 5:6.0.16-1ubuntu1"');
  await install('apt-get', ': > "$HOME/downloaded"');
  server.publish(VALKEY_URL, VALKEY);
  server.publish(mongodbUrl('ubuntu2204'), MONGODB);
  const first = await find();
  assert.deepEqual([first.redis.version, first.mongod.version], ['8.1.10', '8.0.23']);
  assert.match(first.progress.join('\n'), /from apt \(its version is 6\.0\.16/);
  assert.deepEqual((await readdir(user.home)).toSorted(), ['bin', 'programs'], 'apt downloaded nothing');
  assert.deepEqual(await readdir(join(first.mongod.path!, '..')), ['mongod']);
  const second = await find();
  assert.deepEqual([second.redis.source, second.mongod.source, server.asked.length], ['cache', 'cache', 4]);
});

test('macOS gets MongoDB after a redirect, and the command of Homebrew for Redis', async (t) => {
  const { server, find } = await arrive(t, 'macOS', 'arm64');
  const address = 'fastdl.mongodb.org/osx/mongodb-macos-arm64-8.0.23.tgz';
  server.publish(address, MONGODB);
  server.publish('elsewhere', MONGODB);
  server.routes.set(address, (response) => response.writeHead(302, { location: '/elsewhere' }).end());
  const { redis, mongod } = await find();
  assert.equal(mongod.version, '8.0.23');
  assert.match(redis.hint!, /micromamba.*: brew install redis$/);
});

test('a download that is damaged, cut off or without a checksum is not kept, and the next start tries again', async (t) => {
  const { server, user, find } = await arrive(t, 'Fedora 43');
  const address = mongodbUrl('rhel93');
  server.publish(VALKEY_URL, VALKEY);
  server.routes.set(`${VALKEY_URL}.sha256`, (response) => response.end('<html>Sign in to the network</html>'));
  server.publish(address, MONGODB);
  server.routes.set(address, (response) => response.end(VALKEY));
  const damaged = await find();
  assert.match(damaged.redis.message!, /download\.valkey\.io: .*holds no SHA-256 checksum/);
  assert.match(damaged.redis.hint!, /: sudo dnf install valkey$/);
  assert.match(damaged.mongod.message!, /does not match its SHA-256 checksum/);

  server.routes.delete(`${VALKEY_URL}.sha256`);
  server.routes.set(address, (response) => {
    response
      .writeHead(200, { 'content-length': MONGODB.length })
      .write(MONGODB.subarray(0, 50), () => response.destroy());
  });
  const cut = await find();
  assert.match(cut.redis.message!, /HTTP 404/);
  assert.match(cut.mongod.message!, /could not be fetched: fastdl\.mongodb\.org: \w/);
  assert.ok(!existsSync(join(user.programsFolder, 'builds')) && !existsSync(join(user.programsFolder, 'fetching')));

  server.publish(VALKEY_URL, await archiveOf({ 'v/bin/valkey-server': script('echo "no libssl.so.3" >&2; exit 127') }));
  server.publish(address, MONGODB);
  const last = await find();
  assert.match(last.redis.message!, /valkey-server does not run here: no libssl\.so\.3/);
  assert.equal(last.mongod.version, '8.0.23');
});

test('each system is given builds that it can run, and the command of its own package manager', () => {
  const expected: Record<Exclude<NewcomerSystem, 'macOS'>, readonly [string | null, boolean, RegExp, RegExp]> = {
    'Fedora 43': ['rhel93', true, /^sudo dnf install valkey$/, /^sudo dnf install https:\S+el9\.aarch64\.rpm$/],
    Arch: ['ubuntu2204', true, /^sudo pacman -S valkey$/, /makepkg -si$/],
    'RHEL 9': ['rhel93', true, /^sudo dnf module install redis:7$/, /redhat\/9\//],
    'Rocky 8': ['rhel8', false, /epel-release.* && sudo dnf install valkey$/, /el8\.aarch64\.rpm$/],
    'Ubuntu 22.04': ['ubuntu2204', true, /packages\.redis\.io\/deb jammy main/, /jammy.*install \.\/\S+arm64\.deb$/],
    'Mint 22': ['ubuntu2404', true, /^sudo apt-get install redis-server$/, /noble/],
    Alpine: [null, false, /^sudo apk add redis$/, /mongodb\.com\/docs/],
  };
  for (const [name, [target, hasValkey, redis, mongod]] of Object.entries(expected)) {
    const system = { ...parseOsRelease(OS_RELEASES[name as NewcomerSystem]), arch: 'arm64' };
    assert.equal(/aarch64-(\w+)-/.exec(mongodbBuildFor(system)?.url ?? '')?.[1] ?? null, target, name);
    assert.equal(valkeyBuildFor(system)?.url.endsWith('-arm64.tar.gz') ?? false, hasValkey, name);
    const [forRedis, forMongod] = [installCommand('redis-server', system), installCommand('mongod', system)];
    assert.match(typeof forRedis === 'string' ? forRedis : forRedis.en, redis);
    assert.match(typeof forMongod === 'string' ? forMongod : forMongod.en, mongod);
  }
});
