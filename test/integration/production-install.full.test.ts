// Marsad without its development packages, on the Node that calls it: first as a clone after `npm ci --omit=dev`, which runs its sources,
// then as npm's package and the container image have it. Its server shows a certificate whose authority only the system knows.

import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cp, mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { createInterface } from 'node:readline';
import { before, test } from 'node:test';
import { promisify } from 'node:util';
import { isUnused } from '../../main/cli/package/unused-files.mjs';
import { createPrinter } from '../../main/terminal/printer.ts';
import { ensureRendererBuilt, RENDERER_FOLDER, REPOSITORY_ROOT } from '../../main/cli/repository.ts';

import { makeCertificates } from '../../main/lab/servers/certificates.ts';
import { sendRaw } from '../fixtures/network/raw-request.ts';
import { testServers } from '../fixtures/servers.ts';
import { waitFor } from '../fixtures/wait-for.ts';

interface LockedPackage {
  readonly dev?: boolean;
}

const PASSWORD = 'of-the-timer';
const servers = await testServers();
const tls = await makeCertificates(await servers.newFolder('certificates'));
const redis = await servers.redisNode({ password: PASSWORD, tls });
/** Where `npm install --global` puts it, and where Node by itself runs no TypeScript. */
const installedRoot = join(await servers.newFolder('installed'), 'node_modules', 'marsad');
let root = await servers.newFolder('clone');
const own = await servers.newFolder('own');
const environment: NodeJS.ProcessEnv = {
  ...process.env,
  XDG_CONFIG_HOME: join(own, 'settings'),
  XDG_DATA_HOME: join(own, 'data'),
  XDG_CACHE_HOME: join(own, 'cache'),
  MARSAD_LAB_DIR: join(own, 'lab'),
  MARSAD_REDIS_PASSWORD: PASSWORD,
  SSL_CERT_FILE: tls.caFile,
};

function marsad(...words: readonly string[]) {
  const child = spawn(process.execPath, [join(root, 'main/cli/marsad.mjs'), ...words], { env: environment, cwd: own });
  servers.lifetime.add(() => void child.kill('SIGTERM'));
  let [stdout, stderr] = ['', ''];
  child.stdout.on('data', (part: Buffer) => (stdout += part.toString()));
  child.stderr.on('data', (part: Buffer) => (stderr += part.toString()));
  return { child, ended: once(child, 'close').then(([code]) => ({ code: code as number, stdout, stderr })) };
}

before(async () => {
  const packages = async (file: string): Promise<Record<string, LockedPackage>> =>
    JSON.parse(await readFile(join(REPOSITORY_ROOT, file), 'utf8')).packages;
  for (const part of ['main', 'shared', 'assets', 'package.json', 'package-lock.json'])
    await cp(join(REPOSITORY_ROOT, part), join(root, part), { recursive: true });
  const [locked, present] = [await packages('package-lock.json'), await packages('node_modules/.package-lock.json')];
  const installed = Object.entries(present).filter(([path]) => locked[path] !== undefined && !locked[path].dev);
  // A package brings those inside it.
  for (const [path] of installed.filter(([name]) => name.lastIndexOf('node_modules/') === 0)) {
    const from = join(REPOSITORY_ROOT, path);
    const filter = (file: string): boolean => !isUnused(path.replace('node_modules/', ''), relative(from, file));
    await cp(from, join(root, path), { recursive: true, filter });
  }
  await writeFile(
    join(root, 'node_modules/.package-lock.json'),
    JSON.stringify({ packages: Object.fromEntries(installed) }),
  );
  await mkdir(join(own, 'settings/marsad'), { recursive: true });
  const settings = (name: string, value: object): Promise<void> =>
    writeFile(join(own, 'settings/marsad', name), JSON.stringify({ version: 1, ...value }));
  const address = `rediss://default@127.0.0.1:${redis.port}`;
  const added = await marsad('connections', 'add', 'Shop', address, '--backups', join(own, 'sets')).ended;
  assert.equal(added.code, 0, added.stderr);
  await mkdir(dirname(installedRoot));
  await rename(root, installedRoot);
  root = installedRoot;
  await promisify(execFile)(process.execPath, [
    join(REPOSITORY_ROOT, 'main/cli/package/bundle.ts'),
    root,
    join(root, 'dist/engine'),
  ]);
  await rm(join(root, 'package-lock.json'));
  await settings('schedules.json', {
    schedules: [
      {
        id: 'nightly',
        name: 'Nightly',
        profileId: 'shop',
        runbookId: 'backup.take',
        parameters: { what: 'redis' },
        cron: '* * * * *',
        timeZone: 'UTC',
        enabled: true,
        missed: 'catch-up',
        confirmed: null,
        notify: { on: 'never', channels: [] },
        sinceMs: Date.now() - 120_000,
      },
    ],
  });
});

test('the timer takes the backup that is due, and the fleet and the set can be read', async () => {
  const client = redis.connect();
  await client.set('basket', 'full');
  client.disconnect();
  const due = await marsad('schedule', 'run', '--once', '--json').ended;
  assert.equal(due.code, 0, due.stderr);
  assert.deepEqual(
    JSON.parse(due.stdout).outcomes.map(({ result }: { result: string }) => result),
    ['done'],
  );
  assert.equal(due.stderr, '', 'nothing is installed, nothing is built');
  const backups = await marsad('backups', '--profile', 'shop', '--json').ended;
  assert.equal(JSON.parse(backups.stdout).sets.length, 1, backups.stderr);
});

test('screens that were not built are named; those that were are served', async () => {
  const without = await marsad('serve').ended;
  assert.equal(without.code, 4);
  assert.match(without.stderr, /screens are not built[^]*npm run build/);

  await ensureRendererBuilt(createPrinter({ isJson: false, stdout: process.stderr, stderr: process.stderr }));
  await cp(RENDERER_FOLDER, join(root, 'dist/renderer'), { recursive: true });
  const { child, ended } = marsad('serve');
  const printed = new URL((await firstLine(child.stdout)).replace('Open ', ''));
  const another = await marsad('serve', 'address', '--json').ended;
  const [asked] = JSON.parse(another.stdout).addresses.map((each: { address: string }) => new URL(each.address));
  assert.equal(asked.host, printed.host, another.stderr);
  const open = ({ port, host, pathname, search }: URL) =>
    sendRaw({ port: Number(port), host, path: pathname + search });
  assert.equal((await open(asked)).status, 200);
  assert.equal((await open(printed)).status, 401, 'once one is used the others are forgotten');
  await waitFor(
    async () => {
      const figure = await marsad('history', '--figure', 'redis.clients', '--json').ended;
      return JSON.parse(figure.stdout).servers.length === 1;
    },
    { what: 'the connection to be watched, with the password of the environment: nobody types one after a reboot' },
  );
  child.kill('SIGTERM');
  assert.equal((await ended).code, 0);
});

async function firstLine(stream: NodeJS.ReadableStream): Promise<string> {
  const [line] = (await once(createInterface(stream), 'line')) as [string];
  return line;
}
