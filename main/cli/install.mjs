// Makes a bare clone runnable: the packages of package-lock.json, and the Node the engine runs on. An installation that was made
// without development packages stays one.
// Plain JavaScript for Node 20, because it runs before anything is installed. It must never change the lock file.

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runNpm } from './package/npm.mjs';
import { releaseLock, tryLock } from './package/owners.mjs';

/** Beside node_modules, which npm empties. */
const LOCK = '.marsad-install';
/** In a node_modules from which postinstall.mjs has removed the types. */
export const PRUNED_MARK = '.marsad-pruned';
const LONGEST_WAIT_MS = 15 * 60_000;
const LOOK_EVERY_MS = 250;
/** The oldest Node that runs TypeScript and takes the system's certificate authorities. */
const OLDEST_NODE = [24, 5];

/**
 * Installs what package-lock.json names where that is not what is there. Says so on standard error. Commands that are started at the
 * same time wait for the one that installs.
 * Exits the process with 4 when npm fails: nothing can run without them.
 * @param {string} root the folder of package.json
 * @param {{ forDevelopment?: boolean, forProduction?: boolean }} options the development packages are needed, or not, whatever is there
 */
export function ensureInstalled(root, { forDevelopment = false, forProduction = false } = {}) {
  const look = () => ({
    ...whatIsThere(root),
    ...((forDevelopment || forProduction) && { isWithoutTools: forProduction }),
  });
  const isPackage = !existsSync(join(root, 'package-lock.json')); // which has all it needs, and no npm to ask
  if (!isPackage && !isComplete(look())) {
    const lock = join(root, LOCK);
    takeLock(lock);
    const found = look();
    const status = isComplete(found) ? 0 : install(root, found.isWithoutTools ? ['--omit=dev'] : []);
    releaseLock(lock);
    if (status !== 0) process.exit(status);
  }
}

/** Returns the exit code of this process: 0 when all is there. */
function install(root, choice) {
  console.error(`Installing the packages Marsad is built from (${['npm ci', ...choice].join(' ')}) …`);
  const result = runNpm(root, ['ci', ...choice]);
  if (result.status === 0) return 0;
  if (result.signal === 'SIGINT') return 5;
  if (result.error?.code === 'ENOENT')
    console.error('npm is not on PATH. Install Node.js 20 or newer with npm, then try again.');
  else
    console.error(
      'The packages could not be installed. Is there a network? Run `npm ci` in this folder to see why, then try again.',
    );
  return 4;
}

function takeLock(lock) {
  const untilMs = Date.now() + LONGEST_WAIT_MS;
  for (let hasSaidSo = false; !tryInstallLock(lock); hasSaidSo = true) {
    if (!hasSaidSo) console.error('Another command is installing the packages. Waiting for it …');
    if (Date.now() > untilMs) {
      console.error(
        `Another command is still installing the packages. If there is none, delete ${lock}, then try again.`,
      );
      process.exit(4);
    }
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, LOOK_EVERY_MS);
  }
}

function tryInstallLock(lock) {
  try {
    return tryLock(lock);
  } catch (error) {
    console.error(`The packages could not be installed: ${error.message}`);
    process.exit(4);
  }
}

/** By what is named and what is there, not by dates: a clone whose files were only touched needs no network. */
function whatIsThere(root) {
  try {
    const present = packagesIn(join(root, 'node_modules', '.package-lock.json'));
    // Packages of other platforms are optional and left out.
    const wanted = Object.entries(packagesIn(join(root, 'package-lock.json'))).filter(
      ([path, { optional }]) => path !== '' && !optional,
    );
    const isMissing = ([path, { version }]) => present[path]?.version !== version;
    const tools = wanted.filter(([, { dev }]) => dev);
    return {
      isWithoutTools: tools.length > 0 && tools.every(([path]) => present[path] === undefined),
      hasTools: !tools.some(isMissing) && !existsSync(join(root, 'node_modules', PRUNED_MARK)),
      hasRest: !wanted.some((it) => !it[1].dev && isMissing(it)),
    };
  } catch {
    return { isWithoutTools: false, hasTools: false, hasRest: false }; // never installed, or interrupted
  }
}

function isComplete({ isWithoutTools, hasTools, hasRest }) {
  return hasRest && (hasTools || isWithoutTools);
}

function packagesIn(lock) {
  return JSON.parse(readFileSync(lock, 'utf8')).packages;
}

/**
 * The Node of the package `node`, which the tests run on, else this one where it is new enough; null where neither is there.
 * @param {string} root
 */
export function nodeOf(root) {
  const packaged = join(root, 'node_modules', 'node', 'bin', process.platform === 'win32' ? 'node.exe' : 'node');
  if (existsSync(packaged)) return packaged;
  return isNewEnough() ? process.execPath : null;
}

/** Whether the running Node can run the engine. */
export function isNewEnough() {
  const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
  const [oldestMajor, oldestMinor] = OLDEST_NODE;
  return major > oldestMajor || (major === oldestMajor && minor >= oldestMinor);
}

/**
 * The Node for the engine, fetched if there is none. Exits the process with 4 where that fails.
 * @param {string} root
 */
export async function requireNode(root) {
  try {
    return nodeOf(root) ?? (await import('./package/private-node.mjs')).privateNode(root);
  } catch (error) {
    console.error(
      `Marsad needs Node ${OLDEST_NODE.join('.')} or newer, and could not fetch it: ${error.message}. Try again with a network, or install it from https://nodejs.org.`,
    );
    process.exit(4);
  }
}
