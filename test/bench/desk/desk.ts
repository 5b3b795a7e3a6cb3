// A desk that is 60 ms and 50 Mbit/s away from the servers. Marsad's whole commands and their peers use the same link, in turn.

import { join } from 'node:path';
import { REPOSITORY_ROOT } from '../../../main/cli/repository.ts';
import { programsFolder } from '../../../main/lab/programs/programs.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import { slowLink } from '../../fixtures/network/slow-link.ts';
import { environmentOf, storeProfiles } from '../../fixtures/processes/command-line.ts';
import type { TestServers } from '../../fixtures/servers.ts';
import { median, showProgress, turns, type BenchRow } from '../bench.ts';
import { look, runTool, type Measured } from '../measured.ts';

export type Crossing = Measured & Record<'bytes' | 'roundTrips' | 'serverSeconds', number>;
export type Desk = Awaited<ReturnType<typeof openDesk>>;
type Command = () => Promise<Crossing>;

export async function openDesk(servers: TestServers) {
  const folder = await servers.newFolder();
  const link = slowLink(servers.lifetime, { roundTripMs: 60, bytesPerSecond: 50e6 / 8 });
  const env = { ...environmentOf(folder, join(folder, 'lab')), MARSAD_PROGRAMS_DIR: programsFolder() };
  const serverPids: number[] = [];
  const serverSeconds = async () =>
    (await Promise.all(serverPids.map(look))).reduce((sum, used) => sum + (used?.cpuSeconds ?? Number.NaN), 0);
  async function run(program: string, ...words: string[]): Promise<Crossing> {
    const [before, serverBefore] = [link.used(), await serverSeconds()];
    const measured = await runTool(program, words, env);
    const { bytes, roundTrips } = link.used();
    return {
      ...measured,
      bytes: bytes - before.bytes,
      roundTrips: roundTrips - before.roundTrips,
      serverSeconds: (await serverSeconds()) - serverBefore,
    };
  }
  const marsad = (...words: string[]) => run(process.execPath, join(REPOSITORY_ROOT, 'main/cli/marsad.mjs'), ...words);
  return {
    folder,
    run,
    marsad,
    /** The round trips from the start of the command until it sends `write`. */
    async startOf(name: string, write: RegExp, command: Command): Promise<BenchRow> {
      const ours = await link.roundTripsBefore(write, command);
      return { name: `before the first write of ${name}`, ours, peer: null, unit: 'trips', bar: '≤ 20 trips' };
    },
    /** The seeds and the address map by which the desk reaches these servers. */
    async reach(handles: readonly { readonly port: number; readonly pid: number }[]) {
      const addressMap: Record<string, string> = {};
      for (const { port, pid } of handles) {
        addressMap[`127.0.0.1:${port}`] = `127.0.0.1:${await link.to(port)}`;
        serverPids.push(pid);
      }
      return { seeds: Object.values(addressMap), addressMap };
    },
    async connect(targets: Pick<Profile, 'redis' | 'mongo'>): Promise<void> {
      const stores = [{ kind: 'local', id: 'local', folder: join(folder, 'store') } as const];
      await storeProfiles(folder, [
        { id: 'desk', name: 'Desk', environment: 'staging', colour: '#336699', stores, ...targets },
      ]);
      // The first command builds the bundle and fills the compile cache.
      await marsad('plan', 'backup.take');
    },
  };
}

export interface Race {
  /** By the name of their rows. */
  readonly ours: Readonly<Record<string, Command>>;
  /** The first has the peer's defaults. */
  readonly peers: Readonly<Record<string, Command>>;
  /** So many times as fast: for each of `ours`, against each of `peers`. */
  readonly goals: readonly (readonly number[])[];
  readonly afterEach?: () => Promise<unknown>;
}

export async function* race({ ours, peers, goals, afterEach }: Race): AsyncGenerator<BenchRow> {
  const runs: Record<string, Crossing[]> = {};
  for (let turn = 1; turn <= turns(3); turn += 1)
    for (const [name, command] of Object.entries({ ...ours, ...peers })) {
      const crossing = await command();
      (runs[name] ??= []).push(crossing);
      showProgress(`${name}: ${costOf([crossing])}`);
      await afterEach?.();
    }
  const speedOf = (name: string): number => 60_000 / median(runs[name]!.map(({ ms }) => ms));
  for (const [row, name] of Object.keys(ours).entries())
    for (const [place, peer] of Object.keys(peers).entries())
      yield {
        name,
        ours: speedOf(name),
        peer: { name: peer, value: speedOf(peer) },
        unit: 'runs/min',
        bar: goals[row]?.[place] ? `≥ ${goals[row][place]}×` : null,
        note: `${costOf(runs[name]!)}; against ${costOf(runs[peer]!)}`,
      };
}

export function costOf(runs: readonly Crossing[]): string {
  const of = (figure: keyof Crossing, unit = 1): number => median(runs.map((run) => run[figure] ?? Number.NaN)) / unit;
  return `${of('ms', 1000).toFixed(1)} s, ${of('roundTrips')} round trips, ${of('bytes', 1e6).toFixed(1)} MB sent, ${of('peakBytes', 1e6).toFixed(0)} MB of memory, ${of('serverSeconds').toFixed(1)} s of the servers' processors`;
}
