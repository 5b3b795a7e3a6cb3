// The engine of a package: the bundle that the tests run, the sources with the texts beside them, the packages they use and a Node of its
// own. It needs nothing outside of it.

import { execFile } from 'node:child_process';
import { chmod, cp, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { existsSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { manPage } from '../../main/cli/man-page.ts';
import { isUnused } from '../../main/cli/package/unused-files.mjs';
import { createProgram } from '../../main/cli/program.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const NODE = join('node_modules', 'node', 'bin', process.platform === 'win32' ? 'node.exe' : 'node');
const SOURCES = ['main', 'shared', 'assets', 'LICENSE'];
const MAN = join('share', 'man', 'man1');
/** sharp has a binary for each system. A package is made on the system it is for, and its Node needs glibc. */
const SHARP_BINARY = /^node_modules\/@img\/sharp-(?:libvips-)?(.+)$/;
const SYSTEM = `${process.platform}-${process.arch}`;

interface Locked {
  readonly version?: string;
  readonly license?: string;
  readonly dev?: boolean;
}

/** Makes `folder` anew. dist/renderer must be built. */
export async function makeEngineFolder(folder: string): Promise<void> {
  const packages = await productionPackages();
  if (!packages.includes(`node_modules/@img/sharp-${SYSTEM}`))
    throw new Error(`sharp has no binary for ${SYSTEM} here. Run npm ci on this system, with optional packages.`);
  await promisify(execFile)(process.execPath, [join(root, 'main/cli/package/build.mjs'), 'shop']);
  await rm(folder, { recursive: true, force: true });
  await promisify(execFile)(process.execPath, [
    join(root, 'main/cli/package/bundle.ts'),
    root,
    join(folder, 'dist', 'engine'),
  ]);
  for (const source of [...SOURCES, join('dist', 'renderer'), join('dist', 'shop'), NODE])
    await copy(source, folder, (path) => /\.test\.ts$|^screenshot/.test(path));
  for (const path of packages) {
    const name = path.split('node_modules/').at(-1)!;
    // Packages inside of others have lines of their own in the lock file.
    await copy(path, folder, (inside) => inside === 'node_modules' || isUnused(name, inside));
  }
  await writeFile(join(folder, 'package.json'), JSON.stringify(await manifest(), null, 2));
  await mkdir(join(folder, 'bin'));
  for (const name of ['marsad', 'marsad.cmd']) {
    await cp(new URL(name, import.meta.url), join(folder, 'bin', name));
    await chmod(join(folder, 'bin', name), 0o755);
  }
  await mkdir(join(folder, MAN), { recursive: true }); // `man` looks there by itself when bin/ is in the PATH
  await writeFile(join(folder, MAN, 'marsad.1'), manPage(await createProgram()));
}

async function copy(path: string, folder: string, isLeftOut: (inside: string) => boolean): Promise<void> {
  const from = join(root, path);
  const filter = (file: string): boolean => !isLeftOut(relative(from, file).replaceAll(sep, '/'));
  await cp(from, join(folder, path), { recursive: true, filter });
}

/** Their folders, as the lock file has them. The package `node` only fetches a program, which is copied by itself. */
export async function productionPackages(): Promise<readonly string[]> {
  const { packages } = JSON.parse(await readFile(join(root, 'package-lock.json'), 'utf8')) as {
    readonly packages: Readonly<Record<string, Locked>>;
  };
  return Object.entries(packages)
    .filter(([path, { dev }]) => path !== '' && !dev && !/^node_modules\/node(?:-bin-setup)?$/.test(path))
    .map(([path]) => path)
    .filter((path) => (SHARP_BINARY.exec(path)?.[1] ?? SYSTEM) === SYSTEM)
    .filter((path) => existsSync(join(root, path)));
}

async function manifest(): Promise<object> {
  const own = JSON.parse(await readFile(join(root, 'package.json'), 'utf8')) as Readonly<Record<string, unknown>>;
  return Object.fromEntries(['name', 'version', 'license', 'type'].map((key) => [key, own[key]]));
}
