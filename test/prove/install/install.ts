// Proof: each way of installing gives a new user a working `marsad` of at most 100 MB. It installs the last commit, not the working tree,
// with the real npm and its registry. `--only` takes a pattern of the rows' names.

import { execFile } from 'node:child_process';
import { rm, writeFile } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { REPOSITORY_ROOT } from '../../../main/cli/repository.ts';
import { findProgramsOnPath } from '../../../main/lab/programs/on-path.ts';
import { programsFolder } from '../../../main/lab/programs/programs.ts';
import { Lifetime } from '../../../shared/lifetime.ts';
import { serversIn, type TestServers } from '../../fixtures/servers.ts';
import { needGit, needRegistry } from '../../fixtures/systems/needs.ts';
import { firstDay, startScene, type Installation } from './first-day.ts';
import type { Prove } from '../proof.ts';

const run = promisify(execFile);
const MAX_MB = 100;
const INSTALL_TIMEOUT_MS = 30 * 60_000;

type Environment = NodeJS.ProcessEnv;
type Install = (folder: string, env: Environment) => Promise<Installation & { readonly measured: string }>;

export const prove: Prove = async (_count, { only = '' } = {}) => {
  await needGit();
  await needRegistry();
  const lifetime = new Lifetime('install proof');
  const rows = [['installation', 'seconds', 'MB of files', 'MB on disk', '']];
  const faults: string[] = [];
  try {
    const servers = await serversIn(lifetime);
    const scene = await startScene(servers);
    let old: Promise<string> | undefined;
    const nodes = { 'Node 20': () => (old ??= node20(servers)), 'Node 24': async () => process.execPath };
    for (const [way, install] of Object.entries(waysToInstall(servers)))
      for (const [nodeName, findNode] of Object.entries(nodes)) {
        const name = `${way}, ${nodeName}`;
        if (!new RegExp(only).test(name)) continue;
        const node = await findNode();
        const folder = await servers.newFolder('new user');
        const row = [name, '', '', '', 'WRONG'];
        rows.push(row);
        try {
          const beganMs = performance.now();
          const installed = await install(folder, environmentOf(folder, node));
          row[1] = ((performance.now() - beganMs) / 1000).toFixed(0);
          const sizes = await megabytesOf(installed.measured);
          row.splice(2, 2, ...sizes.map((size) => size.toFixed(0)));
          if (Math.max(...sizes) > MAX_MB) throw new Error(`it takes more than ${MAX_MB} MB`);
          await firstDay(installed, scene);
          row[4] = 'works';
        } catch (error) {
          faults.push(`${name}: ${error instanceof Error ? error.message : String(error)}`);
        }
        console.error(row.join('  '));
        await rm(folder, { recursive: true, force: true });
      }
  } finally {
    await lifetime.dispose();
  }
  const tried = rows.length - 1;
  return {
    rows: [...rows, [], ...faults.map((fault) => [fault])],
    closing: `${tried - faults.length} of ${tried} installations work and take at most ${MAX_MB} MB.`,
    holds: tried > 0 && faults.length === 0,
  };
};

function waysToInstall(servers: TestServers): Readonly<Record<string, Install>> {
  let tarball: Promise<string> | undefined;
  return {
    tarball: async (folder, env) => installGlobally(await (tarball ??= packBareClone(servers, env)), folder, env),
    'git URL': (folder, env) => installGlobally(`git+${pathToFileURL(REPOSITORY_ROOT).href}`, folder, env),
    async 'clone with --omit=dev'(folder, env) {
      const root = await cloneInto(folder);
      await npm(['ci', '--omit=dev'], root, env);
      return { root, command: join(root, 'main/cli/marsad.mjs'), measured: join(root, 'node_modules'), folder, env };
    },
  };
}

async function installGlobally(source: string, folder: string, env: Environment): ReturnType<Install> {
  const prefix = join(folder, 'prefix');
  await npm(['install', '--global', '--prefix', prefix, source], folder, env);
  const root = join(prefix, 'lib/node_modules/marsad');
  return { root, command: join(prefix, 'bin/marsad'), measured: prefix, folder, env };
}

/** The clone is gone before anything is installed, so nothing can depend on it. */
async function packBareClone(servers: TestServers, env: Environment): Promise<string> {
  const folder = await servers.newFolder('packed');
  const clone = await cloneInto(folder);
  const { stdout } = await npm(['pack', '--silent', '--pack-destination', folder], clone, env);
  await rm(clone, { recursive: true });
  return join(folder, stdout.trim());
}

async function cloneInto(folder: string): Promise<string> {
  await run('git', ['clone', '--quiet', REPOSITORY_ROOT, join(folder, 'clone')]);
  return join(folder, 'clone');
}

function npm(args: readonly string[], cwd: string, env: Environment): Promise<{ readonly stdout: string }> {
  return run('npm', args, { cwd, env, timeout: INSTALL_TIMEOUT_MS, maxBuffer: 1 << 26 });
}

/** The settings of npm stay. Nothing of this clone, its Node or the `npm run` around the proof does. */
function environmentOf(folder: string, node: string): Environment {
  const isOfThisRun = /^(?:NODE_(?!EXTRA_CA)|MARSAD_|npm_(?!config_(?:registry|cache)$))/;
  const path = (process.env['PATH'] ?? '').split(delimiter).filter((each) => !each.includes('node_modules'));
  return {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !isOfThisRun.test(name))),
    PATH: [dirname(node), ...path].join(delimiter),
    XDG_CONFIG_HOME: join(folder, 'config'),
    XDG_DATA_HOME: join(folder, 'data'),
    XDG_STATE_HOME: join(folder, 'state'),
    XDG_CACHE_HOME: join(folder, 'cache'),
    MARSAD_PROGRAMS_DIR: programsFolder(),
    AWS_EC2_METADATA_DISABLED: 'true',
  };
}

/** That of the machine, else one from npm. */
async function node20(servers: TestServers): Promise<string> {
  for (const node of await findProgramsOnPath(['node']))
    if ((await run(node, ['--version'])).stdout.startsWith('v20.')) return node;
  const folder = await servers.newFolder('node');
  await writeFile(join(folder, 'package.json'), JSON.stringify({ allowScripts: { node: true } }));
  await npm(['install', 'node@20'], folder, environmentOf(folder, process.execPath));
  return join(folder, 'node_modules/node/bin/node');
}

/** The apparent size and the disk usage, by `du`, in millions of bytes. */
function megabytesOf(folder: string): Promise<readonly number[]> {
  const du = async (...flags: readonly string[]): Promise<number> =>
    (Number.parseInt((await run('du', ['-sk', ...flags, folder])).stdout, 10) * 1024) / 1e6;
  return Promise.all([du(process.platform === 'darwin' ? '-A' : '--apparent-size'), du()]);
}
