// How long commands take from the start of `marsad` to its end, each in turn with its peer.

import { execFile } from 'node:child_process';
import { cp, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Lifetime } from '../../../shared/lifetime.ts';
import { environmentOf } from '../../fixtures/processes/command-line.ts';
import { serversIn } from '../../fixtures/servers.ts';
import { median, timed, type BenchRow, turns } from '../bench.ts';
import { CLONE, type Scene } from './scene.ts';

const run = promisify(execFile);
const ROUNDS = turns(5);

interface Group {
  readonly peer: { readonly name: string; readonly args: readonly string[] };
  readonly maxRatio: number;
  /** Behind `marsad`. A Tab asks for the completions of the word before it. */
  readonly lines: readonly string[];
}

/** `root`: of the clone or the package. */
export async function commandRows({ environment, profile }: Scene, from: string, root: string): Promise<BenchRow[]> {
  const marsad = join(root, 'main', 'cli', 'marsad.mjs');
  const groups: readonly Group[] = [
    {
      peer: { name: 'bare script', args: [join(import.meta.dirname, 'bare-script.cjs'), profile.redis!.seeds[0]!] },
      maxRatio: 2.5,
      lines: ['fleet', 'slots', 'lag', 'backups'],
    },
    {
      peer: { name: '--version', args: [marsad, '--version'] },
      maxRatio: 2,
      lines: ['--help', 'run --help', 'fl<Tab>', 'run redis.<Tab>', 'fleet --profile <Tab>'],
    },
  ];
  return timeGroups(groups, from, marsad, environment);
}

/** One idle Redis, whose counters hold errors from before the first command. */
export async function singleRedisRows(lifetime: Lifetime): Promise<BenchRow[]> {
  const servers = await serversIn(lifetime);
  const [node, folder] = await Promise.all([servers.redisNode(), servers.newFolder()]);
  const [marsad, seed] = [join(CLONE, 'main', 'cli', 'marsad.mjs'), `127.0.0.1:${node.port}`];
  const environment = environmentOf(folder, join(folder, 'lab'));
  await run(process.execPath, [marsad, 'connections', 'add', 'single', `redis://${seed}`], { env: environment });
  const peer = { name: 'bare script', args: [join(import.meta.dirname, 'bare-script.cjs'), seed, 'INFO'] };
  const groups = [{ peer, maxRatio: 2.5, lines: ['fleet'] }];
  const idle = await timeGroups(groups, 'single Redis', marsad, environment);
  const client = node.connect();
  await Promise.allSettled([
    client.call('NO-SUCH-COMMAND'),
    client.auth('nobody', 'wrong'),
    client.evalsha('0'.repeat(40), 0),
  ]);
  client.disconnect();
  return [...idle, ...(await timeGroups(groups, 'single Redis with old errors', marsad, environment))];
}

async function timeGroups(groups: readonly Group[], from: string, marsad: string, environment: NodeJS.ProcessEnv) {
  const time = (args: readonly string[]): Promise<number> =>
    timed(() => run(process.execPath, args, { env: environment, timeout: 120_000 }));
  const rows: BenchRow[] = [];
  for (const { peer, maxRatio, lines } of groups) {
    const all = [peer.args, ...lines.map((line) => [marsad, ...wordsOf(line)])];
    const times = all.map((): number[] => []);
    for (const args of all) await time(args); // fills the caches, as any earlier use does
    for (let round = 0; round < ROUNDS; round += 1)
      for (const [index, args] of all.entries()) times[index]!.push(await time(args));
    const [peerMs = 0, ...oursMs] = times.map(median);
    rows.push(
      ...oursMs.map((ours, index) => ({
        name: `${from}: marsad ${lines[index]}`,
        ours,
        peer: { name: peer.name, value: peerMs },
        unit: 'ms',
        bar: `≤ ${maxRatio}×`,
      })),
    );
  }
  return rows;
}

function wordsOf(line: string): readonly string[] {
  return line.endsWith('<Tab>') ? ['complete', '--', ...line.replace('<Tab>', '').split(' ')] : line.split(' ');
}

/** The engine as `npm install --global` lays it out, with the clone's packages. Returns its root. */
export async function installPackage({ folder }: Scene): Promise<string> {
  const root = join(folder, 'node_modules', 'marsad');
  await run(process.execPath, [join(CLONE, 'main', 'cli', 'package', 'build.mjs'), 'engine']);
  for (const part of ['main', 'shared', 'assets', 'dist/engine', 'package.json'])
    await cp(join(CLONE, part), join(root, part), { recursive: true });
  await symlink(join(CLONE, 'node_modules'), join(root, 'node_modules'), 'junction');
  return root;
}
