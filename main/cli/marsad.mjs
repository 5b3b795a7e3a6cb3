#!/usr/bin/env node
// The way in: makes a clone runnable, then hands over to main.ts on Node 24 with the same arguments, streams, signals and
// exit code. Plain JavaScript for Node 20; it must not know any command.

import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { constants } from 'node:os';
import { join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ENGINE_FLAGS, ENGINE_MEMORY } from '../kit/engine-memory.mjs';
import { ensureInstalled, requireNode } from './install.mjs';

const root = fileURLToPath(new URL('../..', import.meta.url));
ensureInstalled(root);

const main = join(root, 'main', 'cli', 'main.ts');
/** What was compiled once is not compiled again, in this process or in the workers of a backup. */
const NODE_COMPILE_CACHE = process.env.NODE_COMPILE_CACHE ?? (await compileCache(root));
const NODE_OPTIONS = [process.env.NODE_OPTIONS, ...hooksFor(root)].filter(Boolean).join(' ');
const child = spawn(await requireNode(root), [...ENGINE_FLAGS, main, ...process.argv.slice(2)], {
  stdio: 'inherit',
  env: {
    ...ENGINE_MEMORY,
    ...process.env,
    NODE_COMPILE_CACHE,
    ...(NODE_OPTIONS && { NODE_OPTIONS }),
    LAUNCHER_OF_MARSAD: String(process.pid),
  },
});

/** A package is not written to: it may belong to root, and on macOS its signature seals it. */
async function compileCache(folder) {
  if (existsSync(join(folder, 'package-lock.json'))) return join(folder, 'node_modules', '.cache', 'marsad');
  const { default: envPaths } = await import('env-paths');
  return join(envPaths('marsad', { suffix: '' }).cache, 'compiled');
}

/** Also for what the engine starts, so they are no arguments. */
function hooksFor(folder) {
  if (!folder.split(sep).includes('node_modules')) return [];
  return [`--disable-warning=ExperimentalWarning --import=${new URL('package/strip-types.mjs', import.meta.url)}`];
}

// A terminal sends Ctrl-C to both of us; what is sent to this process alone is passed on.
const hasTerminal = process.stdin.isTTY || process.stdout.isTTY || process.stderr.isTTY;
// On Windows the console always tells both of us, and a signal would end the child before it can stop its run.
const passOn = (signal) => process.platform === 'win32' || child.kill(signal);
process.on('SIGINT', () => hasTerminal || passOn('SIGINT'));
process.on('SIGTERM', () => passOn('SIGTERM'));
process.on('SIGHUP', () => passOn('SIGHUP'));
child.on('error', (error) => {
  console.error(`Marsad could not be started: ${error.message}`);
  process.exitCode = 4;
});
child.on('exit', (code, signal) => {
  process.exitCode = code ?? 128 + (constants.signals[signal] ?? 0);
});
