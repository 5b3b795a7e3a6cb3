// What people install, without its window: the archive for servers, unpacked on a system that has nothing but a C library and a shell. There a
// new user connects, takes a backup, verifies it, and finds in the morning what the night's timer did. Then the engine of the same folder is
// started as the desktop starts it.

import { test } from 'node:test';
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { cp, mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import packageInfo from '../../package.json' with { type: 'json' };
import { spawnEngineProcess } from '../../electron/engine.ts';
import { makeEngineFolder } from '../../electron/packaging/engine-folder.ts';
import { makeArchive } from '../../electron/packaging/linux.ts';
import { writeLicenceNotices } from '../../electron/packaging/notices.ts';
import { ensureRendererBuilt } from '../../main/cli/repository.ts';
import { createPrinter } from '../../main/terminal/printer.ts';
import { waitForStreamState } from '../../main/kit/within-time.ts';
import type { Profile } from '../../shared/model/profile.ts';
import type { Schedule, ScheduleOutcome } from '../../shared/model/schedule.ts';
import { createRpcClient, type RpcClient } from '../../shared/wire/rpc-client.ts';
import { runRunbook } from '../fixtures/console.ts';
import { testServers } from '../fixtures/servers.ts';

const run = promisify(execFile);
const HOUR_MS = 3_600_000;

const servers = await testServers();
const [mongo, redis] = await Promise.all([servers.sharedSet(), servers.redisNode()]);
const client = await mongo.connect();
await client
  .db('shop')
  .collection('orders')
  .insertMany(Array.from({ length: 500 }, (_, number) => ({ number, placed: new Date(1.7e12 + number) })));
await client.close();
const carts = redis.connect();
await carts.mset(Array.from({ length: 200 }, (_, index) => [`cart:${index}`, `${index} pears`]).flat());
carts.disconnect();

/** The clean system, and where Marsad lies in it. A space in its path has to survive a crontab. */
const system = await servers.newFolder('system');
const installed = join(system, 'opt', 'our tools', 'marsad-server');

test('the archive for servers holds the licences and contents of what is inside, and depends on neither age nor order', async () => {
  await ensureRendererBuilt(createPrinter({ isJson: true, stdout: process.stdout, stderr: process.stderr }));
  const made = await servers.newFolder('made');
  const engine = join(made, 'engine');
  await makeEngineFolder(engine);
  await writeLicenceNotices(join(engine, 'notices'), ['node']);
  const archive = await makeArchive(engine, join(made, 'marsad-server.tar.gz'), 1);
  await mkdir(dirname(installed), { recursive: true });
  await run('tar', ['xzf', archive, '-C', dirname(installed)]);
  for (const file of ['notices/third-party.txt', 'notices/NOTICE', 'share/man/man1/marsad.1'])
    assert.ok((await readFile(join(installed, file), 'utf8')).length > 100, file);
  assert.match(await readFile(join(installed, 'notices/third-party.txt'), 'utf8'), /libvips[^]*GNU LESSER GENERAL/);

  // What is loaded only on demand is there all the same, and what is never loaded is not.
  const onDemand = `await import('sharp'); await import('./main/web/runbooks/cdn/purge-cloudflare/send.ts');
    await (await import('./main/web/features/vitals/page-script.ts')).webVitalsObserverScript();`;
  await run(process.execPath, ['--input-type=module', '-e', onDemand], { cwd: installed });
  assert.ok(!existsSync(join(installed, 'node_modules/zod/index.d.ts')));

  const { components, dependencies } = JSON.parse(
    await readFile(join(installed, 'notices/sbom.cdx.json'), 'utf8'),
  ) as Contents;
  const named = new Set(dependencies.flatMap(({ ref, dependsOn }) => [ref, ...dependsOn]));
  assert.deepEqual(
    [...named].filter((ref) => !components.some((part) => part['bom-ref'] === ref)),
    [`marsad@${packageInfo.version}`],
  );

  // Of a part of it that is younger, and was written in another order.
  const [first, second] = await Promise.all(
    [
      ['shared', 'bin'],
      ['bin', 'shared'],
    ].map(async (parts) => {
      const folder = await servers.newFolder('part');
      for (const part of parts) await cp(join(engine, part), join(folder, 'in', part), { recursive: true });
      return sha256(await makeArchive(join(folder, 'in'), join(folder, 'part.tar.gz')));
    }),
  );
  assert.equal(first, second);
});

interface Contents {
  readonly components: readonly { readonly 'bom-ref': string }[];
  readonly dependencies: readonly { readonly ref: string; readonly dependsOn: readonly string[] }[];
}

test('on a clean system a new user connects, takes a backup, verifies it, and finds the night’s run in the morning', async () => {
  const used = ['/bin/sh', '/usr/bin/readlink', '/usr/bin/dirname'];
  const libraries = await Promise.all([...used, join(installed, 'node_modules/node/bin/node')].map(librariesOf));
  for (const file of new Set([...used, ...libraries.flat()])) await copyInto(system, file);
  for (const folder of ['usr/local/bin', 'var/backups']) await mkdir(join(system, folder), { recursive: true });
  await symlink('/opt/our tools/marsad-server/bin/marsad', join(system, 'usr/local/bin/marsad'));

  const [asRoot = 'chroot', ...before] = process.getuid?.() === 0 ? [] : ['unshare', '--map-root-user', 'chroot'];
  const env = { PATH: '/usr/local/bin:/usr/sbin:/usr/bin:/bin', HOME: '/root' };
  const inside = async (...command: readonly string[]): Promise<string> =>
    (await run(asRoot, [...before, system, ...command], { env })).stdout;
  const marsad = (...words: readonly string[]): Promise<string> => inside('marsad', ...words);

  assert.match(await marsad('--version'), new RegExp(`^${packageInfo.version}( \\([\\da-f]{8,}\\))?\n$`));
  const addresses = [`mongodb://${mongo.seeds.join(',')}/?replicaSet=${mongo.name}`, `redis://127.0.0.1:${redis.port}`];
  await marsad('connections', 'add', 'Shop', ...addresses, '--backups', '/var/backups/marsad');
  await marsad('run', 'backup.take', 'what=all', '--yes');
  await marsad('run', 'backup.verify', 'set=newest', '--yes');
  await marsad('schedule', 'add', 'backup.take', 'what=redis', '--cron', '0 2 * * *', '--notify', 'never');

  // The night comes: the schedule is a day old, and cron calls the line that Marsad wrote for it.
  const stored = join(system, 'root/.config/marsad/schedules.json');
  const { version, schedules } = JSON.parse(await readFile(stored, 'utf8')) as {
    version: number;
    schedules: Schedule[];
  };
  const yesterday = schedules.map((schedule) => ({ ...schedule, sinceMs: Date.now() - 25 * HOUR_MS }));
  await writeFile(stored, JSON.stringify({ version, schedules: yesterday }));
  const line = (await marsad('schedule', 'units', '--cron')).split('\n').find((each) => /^[^#]/.test(each))!;
  await inside('/bin/sh', '-c', line.split(' ').slice(5).join(' ').replaceAll('\\%', '%'));

  const { outcomes } = JSON.parse(await marsad('schedule', 'history', '--json')) as {
    outcomes: readonly ScheduleOutcome[];
  };
  assert.deepEqual(
    outcomes.map(({ result }) => result),
    ['done'],
  );
  // What is compiled goes to the user's cache: the package may be sealed by a signature, or belong to root.
  assert.ok(existsSync(join(system, 'root/.cache/marsad/compiled')));
  assert.ok(!existsSync(join(installed, 'node_modules/.cache')));
});

interface Desktop {
  readonly app: RpcClient;
  /** Settings, data and cache are below it. */
  readonly home: string;
  close(): Promise<void>;
}

/** The engine in a process of its own, spoken to as the shell and a page do. */
async function openDesktop(engineFolder: string): Promise<Desktop> {
  const home = await servers.newFolder('home');
  Object.assign(process.env, {
    XDG_CONFIG_HOME: join(home, 'config'),
    XDG_DATA_HOME: join(home, 'data'),
    XDG_CACHE_HOME: join(home, 'cache'),
    MARSAD_LAB_DIR: join(home, 'lab'),
  });
  const engine = spawnEngineProcess(engineFolder);
  const ended = new Promise<void>((resolve) => engine.onEnd(() => resolve()));
  servers.lifetime.add(() => engine.kill());
  // The shell is asked even without a keystore, because it may hold secrets from a time when there was one.
  engine.onMessage((message) => {
    if (message.kind === 'secret') engine.send({ kind: 'secret', id: message.id, value: null, failure: null });
  });
  const reason = 'locked';
  engine.send({ kind: 'start', secretStorage: { available: false, backend: 'none', reason } });
  engine.send({ kind: 'open', wire: 1 });
  const app = createRpcClient({
    send: (text) => engine.send({ kind: 'frame', wire: 1, text }),
    onFrame(listener) {
      engine.onMessage((message) => {
        if (message.kind !== 'frame') return;
        engine.send({ kind: 'taken', wire: 1, length: message.text.length });
        listener(message.text);
      });
      return () => undefined;
    },
    onClose(listener) {
      engine.onEnd(listener);
      return () => undefined;
    },
    close: () => engine.send({ kind: 'close', wire: 1 }),
    backlogBytes: 0,
  });
  return {
    app,
    home,
    close() {
      engine.stop();
      return ended;
    },
  };
}

test('the packaged engine runs a drill, a restore and a printable report for the desktop application', async () => {
  const { app, home, close } = await openDesktop(installed);
  const profileId = 'shop';
  const profile: Profile = {
    id: profileId,
    name: 'The shop',
    environment: 'staging',
    colour: '#336699',
    redis: { seeds: [`127.0.0.1:${redis.port}`] },
    mongo: { seeds: [...mongo.seeds], replicaSet: mongo.name },
    stores: [{ kind: 'local', id: 'local', folder: join(home, 'store') }],
  };
  await app.call('profiles.save', { profile, secrets: {}, keepSecrets: false });
  await app.call('profiles.connect', { profileId, secrets: {} });
  const console = { app, profileId };
  await runRunbook(console, 'backup.take');
  const drill = await runRunbook(console, 'backup.drill', { set: 'newest' });
  await runRunbook(console, 'backup.restore', { set: 'newest', what: 'mongo' });
  const report = await app.call('runs.report', { runId: drill.run.id, format: 'pdf' });
  assert.equal(Buffer.from(report.content, report.encoding).subarray(0, 5).toString(), '%PDF-');
  const { sets } = await waitForStreamState(
    app,
    'backups.watch',
    { profileId },
    {
      late: 'late.servers',
      timeoutMs: 60_000,
      signal: new AbortController().signal,
      holds: (state) => Object.values(state.sets).some(({ proven }) => proven !== null),
    },
  );
  const [set] = Object.values(sets);
  assert.deepEqual([set?.redis?.keys, set?.mongo?.documents], [200, 500]);
  assert.ok(set!.drill!.compared.documents >= 500);
  await close();
});

async function sha256(file: string): Promise<string> {
  return createHash('sha256')
    .update(await readFile(file))
    .digest('hex');
}

async function librariesOf(program: string): Promise<readonly string[]> {
  const { stdout } = await run('ldd', [program]);
  return [...stdout.matchAll(/(\/\S+) \(0x/g)].map(([, path]) => path!);
}

async function copyInto(root: string, path: string): Promise<void> {
  await mkdir(dirname(join(root, path)), { recursive: true });
  await cp(path, join(root, path), { dereference: true });
}
