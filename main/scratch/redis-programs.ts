// Chooses among the Redis and Valkey servers of this machine the one that replays a replication stream. It downloads nothing.

import { execFile } from 'node:child_process';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { isOlder } from '../backup/mongo/collections/needed-version.ts';
import { appError } from '../kit/app-error.ts';
import { onPath } from '../lab/programs/on-path.ts';
import { programsFolder, settingOf } from '../lab/programs/programs.ts';

export interface RedisRelease {
  readonly server: 'Redis' | 'Valkey';
  readonly version: string;
}

export interface RedisProgram extends RedisRelease {
  readonly path: string;
  /** The user has named it, so it may be a script that loads modules. */
  readonly isNamed: boolean;
}

const NAMES = ['redis-server', 'valkey-server'];
/** The first release that only one of the two can follow. */
const PARTED_AT = '7.3';

/** The named program if it fits, else the nearest release that is not older, of the same server if there is one. Throws `not_found`. */
export async function programFor(wanted: RedisRelease): Promise<RedisProgram> {
  const setting = settingOf('redis-server');
  const named = process.env[setting];
  const paths = [...(named ? [named] : []), ...(await onPath(NAMES)), ...(await cachedPaths())];
  const found = (await Promise.all(paths.map((path) => describe(path, path === named)))).flat();
  const series = wanted.version.split('.', 2).join('.');
  const [best] = found
    .filter(
      ({ server, version }) => !isOlder(version, series) && (server === wanted.server || isOlder(series, PARTED_AT)),
    )
    .toSorted(
      (a, b) =>
        Number(b.isNamed) - Number(a.isNamed) ||
        Number(b.server === wanted.server) - Number(a.server === wanted.server) ||
        a.version.localeCompare(b.version, 'en', { numeric: true }),
    );
  if (best) return best;
  const here = [...new Set(found.map(({ server, version }) => `${server} ${version}`))].join(', ') || '–';
  throw appError('not_found', 'backup.replay-needs-server', { wanted: `${wanted.server} ${series}`, here, setting });
}

async function cachedPaths(): Promise<readonly string[]> {
  const conda = join(programsFolder(), 'conda-forge');
  const packages = await readdir(conda).catch(() => []);
  return [
    join(programsFolder(), 'bin', NAMES[0]!),
    ...NAMES.flatMap((name) =>
      packages.filter((each) => each.startsWith(`${name}-`)).map((each) => join(conda, each, 'bin', name)),
    ),
  ];
}

/** Empty if it does not run. */
async function describe(path: string, isNamed: boolean): Promise<readonly RedisProgram[]> {
  const { stdout } = await promisify(execFile)(path, ['--version'], { timeout: 20_000 }).catch(() => ({ stdout: '' }));
  const version = /\bv=(\d[\d.]*)/.exec(stdout)?.[1];
  if (version === undefined) return [];
  return [{ path, isNamed, version, server: stdout.startsWith('Redis') ? 'Redis' : 'Valkey' }];
}
