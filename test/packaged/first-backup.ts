// `node test/packaged/first-backup.ts <program> [--keystore]`: starts a packaged desktop as it is shipped, and takes a backup in its window. The
// workflow Packages runs it on every system. It needs `mongod` in the PATH or in MARSAD_MONGOD, and leaves a picture and the logs in test-results.
//
// `--keystore` demands that a password is kept over a restart. On macOS it then uses the account's own Keychain and folders: it is for build machines.

import assert from 'node:assert/strict';
import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { BSON, MongoClient } from 'mongodb';
import { freePorts } from '../../main/lab/servers/free-ports.ts';
import type { AppInfo } from '../../shared/contract/app.ts';
import type { LocalBackupKeys } from '../../shared/contract/backup-keys.ts';
import { Lifetime } from '../../shared/lifetime.ts';
import { isRunActive, type RunSummary } from '../../shared/model/run.ts';
import { callInPage } from '../fixtures/page/call-in-page.ts';
import { connectToPage } from '../fixtures/page/devtools.ts';
import { waitFor } from '../fixtures/wait-for.ts';

const { values: flags, positionals } = parseArgs({
  options: { keystore: { type: 'boolean', default: false } },
  allowPositionals: true,
});
const program = resolve(positionals[0] ?? '');
assert.ok(positionals.length === 1 && existsSync(program), `Name the packaged program; there is none at ${program}.`);

const [isMac, isWindows] = [process.platform === 'darwin', process.platform === 'win32'];
const results = resolve('test-results', 'packaged');
const ORDERS = Array.from({ length: 5000 }, (_, index) => ({ _id: index, item: `صنف ${index}` }));
const folder = await mkdtemp(join(tmpdir(), 'marsad-'));
const home = join(folder, 'مرصد home');
const env = {
  ...process.env,
  ...(isMac && flags.keystore ? {} : { HOME: home }),
  APPDATA: join(home, 'Roaming'),
  LOCALAPPDATA: join(home, 'Local'),
  XDG_CONFIG_HOME: join(home, 'config'),
  XDG_DATA_HOME: join(home, 'data'),
  XDG_CACHE_HOME: join(home, 'cache'),
  MARSAD_LAB_DIR: join(home, 'lab'),
};
const lifetime = new Lifetime('packaged');
lifetime.add(() => rm(folder, { recursive: true, force: true, maxRetries: 20 }));

async function start(file: string, words: readonly string[]): Promise<ChildProcess> {
  const child = spawn(file, words, { env, stdio: ['ignore', 'inherit', 'inherit'] });
  await once(child, 'spawn');
  const ended = once(child, 'exit');
  lifetime.add(async () => void (child.kill('SIGKILL') && (await ended)));
  return child;
}

/** The package's own command line, by the script that users call. */
async function marsad<Output>(...words: readonly string[]): Promise<Output> {
  const script = join(dirname(program), isMac ? '../Resources' : 'resources', 'engine', 'bin', 'marsad');
  const all = [...words, '--json'];
  const run = promisify(execFile);
  const { stdout } = isWindows
    ? await run([`${script}.cmd`, ...all].map((word) => `"${word}"`).join(' '), { env, shell: true })
    : await run(script, all, { env });
  return JSON.parse(stdout) as Output;
}

async function startReplicaSet(): Promise<string> {
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  const data = join(folder, 'mongo');
  await mkdir(data);
  const place = ['--port', address.split(':')[1]!, '--dbpath', data, '--logpath', join(results, 'mongod.log')];
  await start(process.env['MARSAD_MONGOD'] ?? 'mongod', ['--replSet', 'shop', '--bind_ip', '127.0.0.1', ...place]);
  const client = new MongoClient(`mongodb://${address}/?directConnection=true`);
  try {
    await waitFor(() => client.connect(), { what: 'mongod' });
    const admin = client.db('admin');
    await admin.command({ replSetInitiate: { _id: 'shop', members: [{ _id: 0, host: address }] } });
    await waitFor(async () => (await admin.command({ hello: 1 }))['isWritablePrimary'] === true, { what: 'a primary' });
    await client.db('shop').collection<(typeof ORDERS)[number]>('orders').insertMany(ORDERS);
  } finally {
    await client.close();
  }
  return address;
}

async function openDesktop() {
  const [port] = await freePorts(1);
  const desktop = await start(program, [
    `--remote-debugging-port=${port}`,
    ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
    ...(flags.keystore ? [] : ['--use-mock-keychain', '--password-store=basic']),
  ]);
  const page = await waitFor(() => connectToPage(`127.0.0.1:${port}`), { what: 'the window' });
  lifetime.add(page.close);
  await waitFor(() => page.evaluate<boolean>(`document.querySelector('h1') !== null`), { what: 'the first screen' });
  return {
    page,
    call: <Output>(name: string, input: object = {}) =>
      page.evaluate<Output>(`(${callInPage})(${JSON.stringify([name, input])})`),
    async quit() {
      page.send('Browser.close').catch(() => undefined); // it ends without an answer
      await waitFor(() => desktop.exitCode !== null || desktop.signalCode !== null, { what: 'the end of the desktop' });
      assert.equal(desktop.exitCode, 0);
    },
  };
}

const passed = (what: string): void => console.log(`✔ ${what}`);

async function tryPackage(): Promise<void> {
  const address = await startReplicaSet();
  const { folders } = await marsad<{ folders: AppInfo['paths'] }>('about');
  // Also after a failure, which the log explains.
  lifetime.add(() => cp(join(folders.data, 'logs'), results, { recursive: true }).catch(() => undefined));
  await marsad('connections', 'add', 'Shop', `mongodb://${address}/?replicaSet=shop`, '--backups', join(home, 'sets'));
  passed('the command line saves a connection');

  const { page, call, quit } = await openDesktop();
  const { face, secretStorage } = await call<AppInfo>('app.info');
  assert.equal(face, 'desktop');
  assert.equal(await page.evaluate('document.visibilityState'), 'visible');
  passed(`the window shows; its keystore: ${JSON.stringify(secretStorage)}`);

  await call('profiles.connect', { profileId: 'shop', secrets: {} });
  const backup = { profileId: 'shop', runbookId: 'backup.take', parameters: { what: 'mongo' } };
  const start = async () => {
    const { hash } = await call<{ hash: string }>('runbooks.plan', backup);
    return call<{ runId: string }>('runbooks.start', { ...backup, planHash: hash, confirmation: '', reason: '' });
  };
  const { runId } = await waitFor(start, { what: 'a plan that may start', intervalMs: 1000 });
  await page.evaluate(`location.hash = '#/runs/${runId}'`);
  // Asked of another process, which must not take the running one for dead.
  const status = await waitFor(async () => {
    const runs = await marsad<readonly RunSummary[]>('runs', 'list', '--profile', 'shop');
    return runs.map((run) => run.status).find((each) => !isRunActive(each));
  });
  const { data } = await page.send<{ data: string }>('Page.captureScreenshot');
  await writeFile(join(results, 'window.png'), data, 'base64');
  assert.equal(status, 'done');
  passed('the window takes a backup');

  await page.send('Emulation.setFocusEmulationEnabled', { enabled: true });
  await page.evaluate(`navigator.clipboard.writeText('Marsad')`);
  passed('the page may copy');
  if (flags.keystore) await call('backupKeys.create', { name: 'packaged' });
  await quit();
  passed('it quits');

  const plain = join(home, 'plain');
  await marsad('run', 'backup.unpack', 'set=newest', `folder=${plain}`, '--profile', 'shop', '--yes');
  const saved: BSON.Document[] = [];
  BSON.deserializeStream(await readFile(join(plain, 'mongo', 'shop', 'orders.bson')), 0, ORDERS.length, saved, 0, {});
  assert.deepEqual(saved, ORDERS);
  passed('the backup holds every document');

  if (!flags.keystore) return;
  const second = await openDesktop();
  const { keys } = await second.call<LocalBackupKeys>('backupKeys.list');
  assert.ok(keys.find(({ name }) => name === 'packaged')?.isHere, 'the keystore kept nothing');
  await second.quit();
  passed('the keystore keeps a backup key over a restart');
}

await Promise.all([home, results].map((each) => mkdir(each, { recursive: true })));
try {
  await tryPackage();
} finally {
  await lifetime.dispose();
}
