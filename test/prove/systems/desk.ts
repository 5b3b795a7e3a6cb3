// A machine on which a user works with Marsad's command line: Windows' Node under Wine, or this Node under the rules of another system.

import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Lifetime } from '../../../shared/lifetime.ts';
import { REPOSITORY, underRules, type Imitated } from '../../fixtures/systems/under-rules.ts';

/** The sources, because the rules are imposed on one of their modules, of which the bundle has its own copy. */
const MAIN = join(REPOSITORY, 'main/cli/main.ts');
/** The user's folder. Its first letter is one that macOS decomposes. */
export const HOME_NAME = 'أمينة قواعد البيانات';
const COMMAND_TIMEOUT_MS = 600_000;

export interface Desk {
  readonly system: Imitated;
  /** The user's folder, as this process reaches it. */
  readonly home: string;
  /** Node, as a runbook of the desk names it. */
  readonly node: string;
  /** A path below `home` as the desk spells it, and back. */
  toDesk(path: string): string;
  fromDesk(path: string): string;
  marsad(args: readonly string[]): Started;
}

export interface Started {
  /** What it has written so far. */
  stdout(): string;
  stderr(): string;
  /** The exit code, or null after a signal. */
  readonly ended: Promise<number | null>;
  pressCtrlC(): void;
  /** Ends the started process alone, as Task Manager or `kill -9` would. */
  kill(): void;
}

/** Output goes to files, because Windows' Node cannot write to a pipe of Linux. The process and its group end with `lifetime`. */
export function start(
  lifetime: Lifetime,
  [program, ...args]: readonly string[],
  { cwd, env, outputFolder }: { readonly cwd: string; readonly env: NodeJS.ProcessEnv; readonly outputFolder: string },
): Started {
  const files = ['out', 'err'].map((ending) => join(outputFolder, `${randomUUID()}.${ending}`));
  const streams = files.map((file) => openSync(file, 'w'));
  const options = { cwd, env, detached: true, timeout: COMMAND_TIMEOUT_MS, killSignal: 'SIGKILL' } as const;
  const child = spawn(program!, args, { ...options, stdio: ['ignore', ...streams] });
  for (const stream of streams) closeSync(stream);
  const ended = once(child, 'exit').then(([code]) => code as number | null);
  const signalGroup = (signal: NodeJS.Signals): void => {
    if (child.pid !== undefined && child.exitCode === null && child.signalCode === null)
      process.kill(-child.pid, signal);
  };
  lifetime.add(async () => {
    signalGroup('SIGKILL');
    await ended.catch(() => undefined); // whoever started it has heard why it could not start
  });
  return {
    stdout: () => readFileSync(files[0]!, 'utf8'),
    stderr: () => readFileSync(files[1]!, 'utf8'),
    ended,
    pressCtrlC: () => signalGroup('SIGINT'),
    kill: () => void child.kill('SIGKILL'),
  };
}

export async function scratchFolder(lifetime: Lifetime): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'marsad-desk-'));
  lifetime.add(() => rm(folder, { recursive: true, force: true, maxRetries: 5 }));
  return folder;
}

/** Every command gets another locale and time zone, as programs do that Finder, launchd and a terminal start. */
export async function deskUnderRules(lifetime: Lifetime, system: Imitated): Promise<Desk> {
  const root = await scratchFolder(lifetime);
  const home = join(root, HOME_NAME);
  await mkdir(home);
  const places = [
    { LC_ALL: 'en_GB.UTF-8', TZ: 'Europe/London' },
    { LC_ALL: 'C', TZ: 'UTC' },
    { LC_ALL: 'ar_SA.UTF-8', TZ: 'Asia/Riyadh' },
  ];
  const env = {
    ...underRules(system, root),
    XDG_CONFIG_HOME: join(home, 'config'),
    XDG_DATA_HOME: join(home, 'data'),
    XDG_CACHE_HOME: join(home, 'cache'),
    MARSAD_LAB_DIR: join(home, 'lab'),
  };
  let started = 0;
  return {
    system,
    home,
    node: process.execPath,
    toDesk: (path) => path,
    fromDesk: (path) => path,
    marsad: (args) =>
      start(lifetime, [process.execPath, MAIN, ...args], {
        cwd: home,
        env: { ...env, ...places[started++ % places.length] },
        outputFolder: root,
      }),
  };
}
