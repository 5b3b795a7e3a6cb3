// Starts the engine's process and carries messages: the sources on the Node that comes with them, from a clone and in a package
// alike. When it ends unasked, the shell is told.

import { spawn } from 'node:child_process';
import { join } from 'node:path';
import envPaths from 'env-paths';
import { ENGINE_FLAGS, ENGINE_MEMORY } from '../main/kit/engine-memory.mjs';
import type { FromEngine, ToEngine } from '../main/process/engine-messages.ts';

export interface Engine {
  send(message: ToEngine): void;
  onMessage(listener: (message: FromEngine) => void): void;
  /** Called once, when the process has ended. */
  onEnd(listener: (code: number | null) => void): void;
  /** Asks it to finish safely; `onEnd` tells when it has. */
  stop(): void;
  /** Ends it at once, as a crash would. */
  kill(): void;
}

/** `folder`: of the engine, which has its sources, its packages and its Node; the clone itself, or the one in a package. */
export function startEngine(folder: string): Engine {
  const node = join(folder, 'node_modules', 'node', 'bin', process.platform === 'win32' ? 'node.exe' : 'node');
  const script = join(folder, 'main', 'process', 'engine-process.ts');
  // Electron refuses `fork` while the `runAsNode` fuse is off, whatever program it would start.
  const child = spawn(node, ['--no-warnings', ...ENGINE_FLAGS, script], {
    env: {
      ...ENGINE_MEMORY,
      NODE_COMPILE_CACHE: join(envPaths('marsad', { suffix: '' }).cache, 'compiled'),
      ...process.env,
    },
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    // What is sent to the terminal's whole group is for the shell, which lets the engine end its runs first.
    detached: process.platform !== 'win32',
    windowsHide: true,
  });
  let ended = false;
  const endings: ((code: number | null) => void)[] = [];
  const end = (code: number | null): void => {
    if (ended) return;
    ended = true;
    for (const listener of endings) listener(code);
  };
  child.once('exit', end);
  // Without a pid it never started; else it was a message to one that has just ended, and `exit` tells.
  child.on('error', () => child.pid === undefined && end(null));
  const send = (message: ToEngine): void => void (child.connected && child.send(message));
  return {
    send,
    onMessage: (listener) => void child.on('message', (message) => listener(message as FromEngine)),
    onEnd: (listener) => void endings.push(listener),
    stop: () => send({ kind: 'stop' }),
    kill: () => void child.kill('SIGKILL'),
  };
}
