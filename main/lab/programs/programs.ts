// Finds the programs the lab runs: an explicit setting, then PATH, then the lab's own cache, then the sources.
// It never installs a service, and never replaces anything the machine already has.

import type { Wording } from '../../../shared/text.ts';
import { labWords } from '../lab-words.ts';
import { execFile } from 'node:child_process';
import { mkdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import envPaths from 'env-paths';
import { AppError } from '../../../shared/errors.ts';
import { withFileLock } from '../../kit/files/file-lock.ts';
import { cachedCondaPackage } from './conda-forge.ts';
import { findProgramsOnPath } from './on-path.ts';
import {
  condaPackagesOf,
  fetchProgram,
  isInReleaseSeries,
  lastErrorLine,
  type LabProgramName,
} from './program-sources.ts';
import { errorPart, appError } from '../../kit/app-error.ts';
import { currentOs, type OperatingSystemName } from '../../kit/platform/system.ts';

const run = promisify(execFile);

export interface InstalledProgram {
  readonly name: LabProgramName;
  readonly path: string;
  readonly source: 'setting' | 'path' | 'cache' | 'fetched';
  /** `7.0.15` */
  readonly version: string;
}

interface ProgramFacts {
  /** Other names it goes by on PATH. */
  readonly aliases?: readonly string[];
  readonly minimumMajor: number;
  /** What to type where nothing else works, on each system. */
  readonly install: Readonly<Record<OperatingSystemName, string | Wording>>;
}

/** The lab's servers are not made for Windows; in its Linux all of it works. */
const WSL = errorPart('lab.install.wsl', { command: 'wsl --install' });
const REDIS = { darwin: 'brew install redis', win32: WSL };
const REDIS_TOOL = { minimumMajor: 7, install: { linux: 'apt-get install redis-tools', ...REDIS } };
const MONGO_TOOL = {
  minimumMajor: 0,
  install: {
    linux: errorPart('lab.install.page-or-go', { page: 'https://www.mongodb.com/docs/database-tools/installation/' }),
    darwin: 'brew tap mongodb/brew && brew trust mongodb/brew && brew install mongodb-database-tools',
    win32: 'winget install MongoDB.DatabaseTools',
  },
};

const PROGRAMS: Readonly<Record<LabProgramName, ProgramFacts>> = {
  'redis-server': { minimumMajor: 7, install: { linux: 'apt-get install redis-server', ...REDIS } },
  'redis-cli': REDIS_TOOL,
  'redis-check-rdb': REDIS_TOOL,
  mongod: {
    minimumMajor: 6,
    install: {
      linux: errorPart('lab.install.package', {
        name: 'mongodb-org-server',
        page: 'https://www.mongodb.com/docs/manual/installation/',
      }),
      darwin: 'brew tap mongodb/brew && brew trust mongodb/brew && brew install mongodb-community',
      win32: WSL,
    },
  },
  mongodump: MONGO_TOOL,
  mongorestore: MONGO_TOOL,
  versitygw: {
    minimumMajor: 1,
    install: {
      linux: errorPart('lab.install.page-or-go', { page: 'https://github.com/versity/versitygw/releases' }),
      darwin: errorPart('lab.install.from-source', { command: 'brew install go' }),
      win32: WSL,
    },
  },
  nginx: {
    minimumMajor: 1,
    install: { linux: 'apt-get install nginx-light', darwin: 'brew install nginx', win32: WSL },
  },
  chromium: {
    aliases: ['chromium-browser', 'google-chrome', 'google-chrome-stable'],
    minimumMajor: 100,
    install: {
      linux: 'apt-get install chromium',
      darwin: errorPart('lab.install.then-name', { command: 'brew install --cask google-chrome' }),
      win32: errorPart('lab.install.then-name', { command: 'winget install Google.Chrome' }),
    },
  },
};

/** The variable that names a program: `MARSAD_REDIS_SERVER`. */
export function programEnvVariable(name: LabProgramName): string {
  return `MARSAD_${name.toUpperCase().replaceAll('-', '_')}`;
}

export interface FindProgramOptions {
  /** Default: the system's cache folder, `marsad/programs`. */
  readonly cacheFolder?: string;
  /** One line of text per thing worth telling. */
  readonly onProgress?: (line: Wording) => void;
  /** False: use what is here, download nothing. Default true. */
  readonly mayFetch?: boolean;
  /** Only this release series, such as `6.0`, for data that no other opens. A setting that names another one is passed over. */
  readonly series?: string | undefined;
  /** Takes the place of the setting. */
  readonly path?: string | undefined;
}

/** Where fetched programs are kept: `MARSAD_PROGRAMS_DIR`, or the system's cache folder. */
export function programsFolder(): string {
  return process.env['MARSAD_PROGRAMS_DIR'] ?? join(envPaths('marsad', { suffix: '' }).cache, 'programs');
}

/**
 * Throws `bad_request` when the explicit setting names something that does not run, and `not_found`, with the command
 * that would install it, when the program cannot be had.
 */
export async function findProgram(name: LabProgramName, options: FindProgramOptions = {}): Promise<InstalledProgram> {
  const { cacheFolder = programsFolder(), onProgress = () => undefined, mayFetch = true, series } = options;
  const facts = PROGRAMS[name];
  const setting = options.path ?? process.env[programEnvVariable(name)];
  if (setting) {
    const version = await versionOf(name, setting);
    if (version === undefined) {
      throw appError('bad_request', 'lab.names-which-does-not-run', {
        settingOf: programEnvVariable(name),
        setting,
        name,
      });
    }
    if (isInReleaseSeries(version, series)) return { name, path: setting, source: 'setting', version };
  }
  for (const path of await findProgramsOnPath([name, ...(facts.aliases ?? [])])) {
    const version = await versionOf(name, path);
    if (version !== undefined && !isInReleaseSeries(version, series)) continue;
    if (version !== undefined && parseMajorVersion(version) >= facts.minimumMajor)
      return { name, path, source: 'path', version };
    onProgress(
      labWords('otherVersion', {
        path,
        name,
        least: facts.minimumMajor,
        version: version ?? labWords('notRunnable'),
      }),
    );
  }
  const cached = await inCache(name, cacheFolder, series);
  if (cached) return { ...cached, source: 'cache' };
  return fetchOnce(name, facts, { cacheFolder, onProgress, mayFetch, series });
}

async function fetchOnce(
  name: LabProgramName,
  facts: ProgramFacts,
  options: Required<Omit<FindProgramOptions, 'path'>>,
): Promise<InstalledProgram> {
  const { cacheFolder, onProgress, mayFetch, series } = options;
  const advice = { installOn: facts.install[currentOs.name], settingOf: programEnvVariable(name) };
  const missing = (reason: string | Wording): AppError =>
    appError('not_found', 'lab.not-machine-could-not-fetched', { name, reason, ...advice });
  if (!mayFetch) throw appError('not_found', 'lab.not-on-machine', { name, ...advice });
  await mkdir(cacheFolder, { recursive: true });
  return withFileLock(cacheFolder, { staleMs: 30_000, waitMs: 600_000, lookEveryMs: 1_000 }, async () => {
    const meanwhile = await inCache(name, cacheFolder, series);
    if (meanwhile) return { ...meanwhile, source: 'cache' };
    onProgress(labWords('fetching', { name }));
    try {
      await fetchProgram(name, cacheFolder, onProgress, series);
    } catch (error) {
      throw missing(lastErrorLine(error));
    }
    const fetched = await inCache(name, cacheFolder, series);
    const [installed] = fetched ? [] : await findProgramsOnPath([name, ...(facts.aliases ?? [])]);
    const version = installed === undefined ? undefined : await versionOf(name, installed);
    if (installed !== undefined && version !== undefined && isInReleaseSeries(version, series))
      return { name, path: installed, source: 'fetched', version };
    if (!fetched) throw missing(errorPart('lab.fetched-does-not-run'));
    return { ...fetched, source: 'fetched' };
  });
}

async function inCache(
  name: LabProgramName,
  cacheFolder: string,
  series: string | undefined,
): Promise<Omit<InstalledProgram, 'source'> | undefined> {
  const environments = condaPackagesOf(name, series).flatMap((wanted) => cachedCondaPackage(wanted, cacheFolder) ?? []);
  for (const folder of [...environments, join(cacheFolder, 'bin')]) {
    const path = resolve(folder, name);
    const version = await versionOf(name, path);
    if (version !== undefined && isInReleaseSeries(version, series)) return { name, path, version };
  }
  return undefined;
}

/** What `--version` says, or undefined when the file does not run. */
async function versionOf(name: LabProgramName, path: string): Promise<string | undefined> {
  try {
    // nginx knows only the short option, and answers it on stderr.
    const { stdout, stderr } = await run(path, [name === 'nginx' ? '-v' : '--version'], { timeout: 20_000 });
    return /\d+\.\d+(\.\d+)*(-[\w.]+)?/.exec(name === 'nginx' ? stderr : stdout)?.[0] ?? 'unknown';
  } catch {
    return undefined; // "does not run" is the answer that was asked for
  }
}

export function parseMajorVersion(version: string): number {
  return Number.parseInt(version, 10) || 0;
}
