// Installs the applications' libraries beside the cached server programs, so that the repository depends on none of them.

import { execFile } from 'node:child_process';
import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { programsFolder } from '../../../main/lab/programs/programs.ts';
import { Unavailable } from '../../runner/unavailable.ts';

const FROM_NPM = [
  '@socket.io/mongo-adapter@0.3.2',
  '@socket.io/redis-adapter@8.3.0',
  'agenda@5.0.0',
  'bullmq@5.81.6',
  'connect-mongo@5.1.0',
  'connect-redis@8.1.0',
  'express@5.3.0',
  'express-session@1.19.0',
  'ioredis@5.11.1',
  'mongodb@6.20.0',
  'mongoose@8.24.15',
  'redlock@4.2.0',
  'socket.io@4.8.4',
  'socket.io-client@4.8.4',
];
const FROM_PYPI = ['celery==5.7.0', 'kombu==5.7.0', 'redis==8.2.1'];

const run = (program: string, args: readonly string[]) => promisify(execFile)(program, args, { timeout: 240_000 });

export const installNodeLibraries = (): Promise<string> =>
  install('npm’s registry does not have the libraries', FROM_NPM, (folder) =>
    run('npm', ['install', '--prefix', folder, '--ignore-scripts', '--no-audit', '--no-fund', ...FROM_NPM]),
  );

export const installCelery = (): Promise<string> =>
  install('Celery takes Python 3 with pip, and PyPI', FROM_PYPI, (folder) =>
    run('python3', ['-m', 'pip', 'install', '--only-binary', ':all:', '--target', folder, ...FROM_PYPI]),
  );

/** The folder gets its name last, so an interrupted install is never taken for a whole one. */
async function install(
  reason: string,
  packages: readonly string[],
  fill: (folder: string) => Promise<unknown>,
): Promise<string> {
  const folder = join(programsFolder(), `libraries-${hash('sha256', packages.join()).slice(0, 12)}`);
  if (existsSync(folder)) return folder;
  await mkdir(programsFolder(), { recursive: true });
  const unfinished = await mkdtemp(`${folder}-`);
  try {
    await fill(unfinished);
    await rename(unfinished, folder);
  } catch (cause) {
    await rm(unfinished, { recursive: true, force: true });
    if (!existsSync(folder)) throw new Unavailable(reason, { cause });
  }
  return folder;
}
