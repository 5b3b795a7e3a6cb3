// Builds parts of dist/: `node build.mjs screens shop`. In a clone without the development packages, it installs those that it needs into
// a temporary folder, builds there, and leaves the clone's node_modules as it is.

import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ensureInstalled, isNewEnough, nodeOf } from '../install.mjs';
import { runNpm } from './npm.mjs';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const VITE = join('node_modules', 'vite', 'bin', 'vite.js');
const vite = (config) => [VITE, 'build', '--config', config, '--logLevel', 'warn'];

/** Each part's folder in dist/, and the arguments of the Node that builds it. The engine is built in place, wherever the tools are. */
const PARTS = {
  screens: { folder: 'renderer', args: vite('renderer/vite.config.ts') },
  shop: { folder: 'shop', args: vite('main/school/shop/vite.config.mjs') },
  engine: { args: ['main/cli/package/bundle.ts', root, join(root, 'dist', 'engine')] },
};
export const PARTS_OF_PACKAGE = Object.keys(PARTS);

const SOURCES = [
  'main',
  'shared',
  'renderer',
  'assets',
  'docs',
  'CHANGELOG.md',
  'tsconfig.json',
  'package-lock.json',
  '.npmrc',
];
/** Large development packages that no build needs. */
const NOT_FOR_BUILDS = /^(?:electron.*|workerd|typescript|oxlint|oxfmt|playwright|pdfjs-dist|@types\/.*)$/;

/**
 * Throws if a build fails.
 * @param {readonly string[]} parts
 */
export function build(parts) {
  if (existsSync(join(root, VITE))) return buildIn(root, parts);
  const copy = mkdtempSync(join(tmpdir(), 'marsad-build-'));
  try {
    installBuildTools(copy);
    buildIn(copy, parts);
    for (const folder of parts.flatMap((part) => PARTS[part].folder ?? [])) {
      rmSync(join(root, 'dist', folder), { recursive: true, force: true });
      cpSync(join(copy, 'dist', folder), join(root, 'dist', folder), { recursive: true });
    }
  } finally {
    rmSync(copy, { recursive: true, force: true, maxRetries: 5 });
  }
}

function installBuildTools(copy) {
  console.error('Installing the build tools into a temporary folder …');
  for (const source of SOURCES.filter((each) => existsSync(join(root, each))))
    cpSync(join(root, source), join(copy, source), { recursive: true });
  const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const needed = Object.entries(manifest.devDependencies).filter(([name]) => !NOT_FOR_BUILDS.test(name));
  writeFileSync(
    join(copy, 'package.json'),
    JSON.stringify({ ...manifest, scripts: {}, devDependencies: Object.fromEntries(needed) }),
  );
  // Of the install scripts, a build needs at most the one that fetches Node. The others compile the optional addons of ssh2.
  const scripts = isNewEnough() ? ['--ignore-scripts'] : [];
  if (runNpm(copy, ['ci', '--include=dev', ...scripts]).status !== 0)
    throw new Error('npm could not install the build tools.');
}

function buildIn(folder, parts) {
  for (const part of parts) {
    const { status } = spawnSync(nodeOf(folder) ?? process.execPath, PARTS[part].args, {
      cwd: folder,
      stdio: ['ignore', 2, 2],
    });
    if (status !== 0) throw new Error(`Building the ${part} failed.`);
  }
}

if (process.argv[1] && realpathSync(process.argv[1]) === fileURLToPath(import.meta.url)) {
  try {
    ensureInstalled(root);
    build(process.argv.length > 2 ? process.argv.slice(2) : PARTS_OF_PACKAGE);
  } catch (error) {
    console.error(error.message);
    process.exitCode = 4;
  }
}
