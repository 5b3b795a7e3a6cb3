// These hold on every system. test/integration/systems.full.test.ts also runs them under the rules of Windows and macOS.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, open, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, test } from 'node:test';
import fc from 'fast-check';
import { isRefusedByWindows } from '../../../test/fixtures/systems/file-rules.ts';
import { waitFor } from '../../../test/fixtures/wait-for.ts';
import { createPasswordFiles } from '../files/password-files.ts';
import { isProcessAlive, mayProcessBeAlive, type ProcessIdentity } from '../process/process-identity.ts';
import { escapeFileName } from './file-names.ts';
import { removePath, renamePath, fsyncFolder, writeAtomically } from './files.ts';
import { localSocketPath } from './local-socket.ts';
import { bootId, processCommandLine } from './process-table.ts';
import { signalProcessTree, spawnProcessTree } from './process-tree.ts';
import { currentOs } from './system.ts';

const root = await mkdtemp(join(tmpdir(), 'marsad-platform-'));
after(() => rm(root, { recursive: true }));
const newFolder = (): Promise<string> => mkdtemp(join(root, 'مجلد '));

test('a file that a reader has open is replaced once it is closed, by the last of several writes', async () => {
  const file = join(await newFolder(), 'settings.json');
  await writeFile(file, 'old');
  const reader = await open(file);
  const written = Promise.all(['first', 'second', 'last'].map((text) => writeAtomically(file, text)));
  written.catch(() => undefined); // awaited below
  if (!currentOs.isPosix) {
    await writeFile(`${file}.probe`, '');
    for (let tries = 0; tries < 20; tries += 1) await assert.rejects(rename(`${file}.probe`, file), { code: 'EPERM' });
  }
  assert.equal(await reader.readFile('utf8'), 'old');
  await reader.close();
  await written;
  assert.equal(await readFile(file, 'utf8'), 'last');
});

test('a folder with an open file in it is renamed, and removed, once that is closed', async () => {
  const parent = await newFolder();
  const whileOpen = async (name: string, act: () => Promise<void>): Promise<void> => {
    const file = await open(join(parent, name, 'data'), 'w');
    await Promise.all([act(), file.sync().finally(() => file.close())]);
  };
  await mkdir(join(parent, 'set.partial'));
  await whileOpen('set.partial', () => renamePath(join(parent, 'set.partial'), join(parent, 'set')));
  await fsyncFolder(parent);
  assert.deepEqual(await readdir(parent), ['set']);
  await whileOpen('set', () => removePath(join(parent, 'set')));
  assert.deepEqual(await readdir(parent), []);
});

test('an escaped name is allowed on Windows, and decodes to the name; others stay as they are', () => {
  const part = fc.constantFrom(...'<>:"\\|?*. \u0001aأ', 'con', 'NUL', 'Aux', 'com1', 'LPT²', 'com10', '.bson');
  const names = fc.array(part, { minLength: 1, maxLength: 3 }).map((parts) => parts.join(''));
  for (const name of fc.sample(names, { seed: 1, numRuns: 2_000 })) {
    const escaped = escapeFileName(name);
    assert.equal(decodeURIComponent(escaped), name);
    if (currentOs.isPosix || !isRefusedByWindows(name)) assert.equal(escaped, name);
    else assert.ok(!isRefusedByWindows(escaped), name);
  }
});

test('users whose names differ only in case, or are no file names, each keep their own password', async () => {
  const passwords = createPasswordFiles(await newFolder());
  const made = new Map<string, string>();
  for (const name of ['shop.App', 'shop.app', 'shop.APP', 'aux.reader', 'shop.*'])
    made.set(name, await passwords.make(name));
  for (const [name, password] of made) assert.equal(await passwords.read(name), password, name);
  assert.equal(await passwords.read('shop.aPP'), null);
});

test('a process of another locale and time zone is alive until it is killed, whoever has its pid afterwards', async () => {
  const script = `const { ownProcessIdentity } = await import(${JSON.stringify(import.meta.resolve('../process/process-identity.ts'))});
    console.log(JSON.stringify(ownProcessIdentity())); process.stdin.resume();`;
  const env = { ...process.env, LC_ALL: 'ar_SA.UTF-8', TZ: 'Pacific/Chatham' };
  const child = spawn(process.execPath, ['--input-type=module', '-e', script, 'مرصد'], { env });
  const ended = once(child, 'exit');
  let identity: ProcessIdentity;
  try {
    identity = JSON.parse(String((await once(child.stdout, 'data'))[0]));
    assert.ok(isProcessAlive(identity) && mayProcessBeAlive(identity));
    if (currentOs.isPosix) assert.match(processCommandLine(identity.pid), / مرصد$/);
    // Earlier versions stored the text of `ps` as it came.
    if (currentOs.name === 'darwin') assert.ok(mayProcessBeAlive({ ...identity, started: 'Sun 27 Dec 11:06:45 2026' }));
  } finally {
    child.kill('SIGKILL');
    await ended;
  }
  assert.ok(!isProcessAlive(identity) && !mayProcessBeAlive(identity));
  const reused = { pid: 1, started: identity.started.replace(`-${identity.pid}-`, '-1-') };
  assert.equal(mayProcessBeAlive(reused), false);
  assert.equal(bootId() !== null, currentOs.isPosix);
});

test('a program is ended together with the program that it started', async () => {
  const sockets: Socket[] = [];
  const server = createServer((socket) => sockets.push(socket.on('error', () => undefined).resume()));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  // Each lives until it is ended, or until this test closes its connection.
  const connect = `require('node:net').connect(${(server.address() as AddressInfo).port}, '127.0.0.1').resume();`;
  const start = `require('node:child_process').spawn(process.execPath, ['-e', ${JSON.stringify(connect)}]);`;
  const child = spawnProcessTree(process.execPath, ['-e', connect + start], tmpdir());
  try {
    await waitFor(() => sockets.length === 2);
    signalProcessTree(child, 'SIGTERM');
    await waitFor(() => sockets.every(({ closed }) => closed), { what: 'the end of both programs' });
  } finally {
    for (const socket of sockets) socket.destroy();
    server.close();
  }
});

test('a socket can be opened however long the folder is', { skip: !currentOs.isPosix }, async () => {
  const folder = join(await newFolder(), 'ط'.repeat(60));
  await mkdir(folder);
  const path = await localSocketPath(folder, 'keeper.sock', 'marsad-socket-');
  const server = createServer();
  await once(server.listen(path), 'listening');
  assert.deepEqual(await readdir(dirname(path)), ['keeper.sock']);
  await once(server.close(), 'close');
  await rm(dirname(path), { recursive: true });
});
