#!/usr/bin/env node
// The way in: makes a clone runnable, then hands over to the engine on Node 24 with the same arguments, streams, signals and
// exit code. Plain JavaScript for Node 20.

import { spawn } from 'node:child_process';
import { accessSync, constants as access } from 'node:fs';
import nodeModule from 'node:module';
import { constants } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { ENGINE_FLAGS, ENGINE_MEMORY, isBrief } from '../kit/engine-memory.mjs';
import { ensureInstalled, isNewEnough, requireNode } from './install.mjs';
import { findEngine } from './package/find-engine.mjs';

const root = fileURLToPath(new URL('../..', import.meta.url));
ensureInstalled(root);

const node = await requireNode(root);
const { file, compileCache } = findEngine(root, 'command', node);
const args = [...ENGINE_FLAGS, file, ...process.argv.slice(2)];
/** What was compiled once is not compiled again, in this process or in the workers of a backup. */
const NODE_COMPILE_CACHE = process.env.NODE_COMPILE_CACHE ?? compileCache ?? (await userCache());
const env = { ...ENGINE_MEMORY, ...process.env, NODE_COMPILE_CACHE };

if (isNewEnough() && isBrief(process.argv.slice(2))) await loadEngine();
else if (process.execve && process.platform !== 'win32') becomeEngine();
else startEngine();

async function userCache() {
  const { default: envPaths } = await import('env-paths');
  return join(envPaths('marsad', { suffix: '' }).cache, 'compiled');
}

async function loadEngine() {
  process.env.NODE_COMPILE_CACHE = NODE_COMPILE_CACHE;
  if (NODE_COMPILE_CACHE) nodeModule.enableCompileCache(NODE_COMPILE_CACHE);
  await import(pathToFileURL(file).href);
}

/** V8 and glibc read their settings only when a program starts, so this process starts anew. */
function becomeEngine() {
  try {
    accessSync(node, access.X_OK); // a failed execve aborts the process
    process.execve(node, [node, ...args], env);
  } catch (error) {
    fail(error);
  }
}

/** Node 20 and Windows cannot replace a process. */
function startEngine() {
  const child = spawn(node, args, { stdio: 'inherit', env: { ...env, LAUNCHER_OF_MARSAD: String(process.pid) } });
  // A terminal sends Ctrl-C to both of us; what is sent to this process alone is passed on.
  const hasTerminal = process.stdin.isTTY || process.stdout.isTTY || process.stderr.isTTY;
  // On Windows the console always tells both of us, and a signal would end the child before it can stop its run.
  const passOn = (signal) => process.platform === 'win32' || child.kill(signal);
  process.on('SIGINT', () => hasTerminal || passOn('SIGINT'));
  process.on('SIGTERM', () => passOn('SIGTERM'));
  process.on('SIGHUP', () => passOn('SIGHUP'));
  child.on('error', fail);
  child.on('exit', (code, signal) => {
    process.exitCode = code ?? 128 + (constants.signals[signal] ?? 0);
  });
}

function fail(error) {
  console.error(`Marsad could not be started: ${error.message}`);
  process.exitCode = 4;
}
