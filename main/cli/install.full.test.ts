// With the real npm, on a project whose only package lies beside it, so no network is needed.

import assert from 'node:assert/strict';
import { execFile, spawnSync } from 'node:child_process';
import { cp, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { promisify } from 'node:util';
import packageInfo from '../../package.json' with { type: 'json' };

const run = promisify(execFile);
let root: string;

before(async () => {
  root = await mkdtemp(join(tmpdir(), 'marsad-install-'));
  await mkdir(join(root, 'node', 'bin'), { recursive: true });
  await writeFile(join(root, 'node', 'bin', 'node'), '');
  await writeFile(join(root, 'node', 'package.json'), JSON.stringify({ name: 'node', version: '1.0.0' }));
  await run('npm', ['pack', './node'], { cwd: root });
  await writeFile(
    join(root, 'package.json'),
    JSON.stringify({
      name: 'project',
      version: '1.0.0',
      dependencies: { node: 'file:node-1.0.0.tgz' },
      scripts: { postinstall: 'echo installed >> installs.txt' },
    }),
  );
  await run('npm', ['install', '--package-lock-only', '--offline', '--ignore-scripts'], { cwd: root });
  for (const file of ['install.mjs', 'package/npm.mjs', 'package/owners.mjs'])
    await cp(new URL(file, import.meta.url), join(root, file));
});

after(() => rm(root, { recursive: true, force: true }));

const command = () =>
  run(process.execPath, ['-e', "import('./install.mjs').then((it) => it.ensureInstalled(process.cwd()))"], {
    cwd: root,
    timeout: 120_000,
  });
const installs = async (): Promise<number> =>
  (await readFile(join(root, 'installs.txt'), 'utf8')).trim().split('\n').length;
const locks = async (): Promise<string[]> => (await readdir(root)).filter((name) => name.startsWith('.marsad-install'));

test('of commands that start at once one installs, and the others wait for it', async () => {
  const said = await Promise.all([command(), command(), command(), command()]);
  assert.equal(await installs(), 1);
  assert.equal(said.filter(({ stderr }) => stderr.includes('npm ci')).length, 1);
  assert.deepEqual(await locks(), []);
});

test('the lock of a process that was killed is taken over, by one only', async () => {
  const { pid } = spawnSync(process.execPath, ['-e', '']);
  await rm(join(root, 'node_modules'), { recursive: true });
  await mkdir(join(root, '.marsad-install'));
  await writeFile(join(root, '.marsad-install', `${pid}@${hostname()}`), '');
  await Promise.all([command(), command(), command()]);
  assert.equal(await installs(), 2);
  assert.deepEqual(await locks(), []);
});

test('the package bundles every dependency but the one with binaries', () => {
  const { dependencies, bundleDependencies } = packageInfo;
  assert.deepEqual([...bundleDependencies, 'sharp'].sort(), Object.keys(dependencies).sort());
});
