// Every job that reads or writes data in bulk meets every hazard that applies to it. Dumps of the servers decide.

import { hash } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Lifetime } from '../../../shared/lifetime.ts';
import { MAIN } from '../../fixtures/processes/engine-file.ts';
import { serversIn } from '../../fixtures/servers.ts';
import { Unavailable } from '../../runner/unavailable.ts';
import { seededRandom, verdictOf, type Prove } from '../proof.ts';
import { playCell, type Outcome, type Side, type Site } from './cell.ts';
import { openMarsad } from './marsad.ts';
import { CELLS } from './table.ts';

/** Each has its own servers. */
const LANES = 2;

type Cell = (typeof CELLS)[number];

/** `count`: rounds, each with the next seed. `only`: a pattern of `job/hazard`. `command`: another Marsad, such as an earlier release. */
export const prove: Prove = async (count, { seed = 1, only = '', command = [] } = {}) => {
  const program = command.length > 0 ? command : [process.execPath, MAIN];
  const folder = await mkdtemp(join(tmpdir(), 'hazards-'));
  const chosen = CELLS.filter(({ name }) => new RegExp(only).test(name));
  const waiting = chosen.flatMap((cell) => Array.from({ length: count }, (_, round) => ({ cell, seed: seed + round })));
  const played: (Outcome & Cell)[] = [];
  const notRun = new Set<string>();

  async function runLane(): Promise<void> {
    let lane = new Lifetime('lane');
    const sites = new Map<string, Site>();
    async function siteOf({ table, job, hazard }: Cell, side: Side): Promise<Site> {
      const asked = side === hazard.side ? hazard.topology : undefined;
      const topology = asked ?? (side === 'target' ? job.topology : undefined) ?? 'single';
      // Only one side of a cell has more than a single server, so both sides can share those.
      const key = `${table.name} ${topology === 'single' ? side : topology}`;
      if (!sites.has(key)) sites.set(key, await table.open(await serversIn(lane), topology));
      return sites.get(key)!;
    }
    async function startAfresh(): Promise<void> {
      await lane.dispose();
      sites.clear();
      lane = new Lifetime('lane');
    }

    for (let next = waiting.shift(); next; next = waiting.shift()) {
      const { cell } = next;
      const [lifetime, beganMs] = [new Lifetime(cell.name), Date.now()];
      const home = await mkdtemp(join(folder, `${cell.row}-${cell.column}-`));
      const marsad = openMarsad(program, home, join(folder, 'cache'), lifetime);
      let outcome: Outcome;
      try {
        if (![...sites.keys()].every((key) => key.startsWith(cell.table.name))) await startAfresh();
        const random = seededRandom(hash('md5', `${next.seed} ${cell.name}`, 'buffer').readUInt32BE());
        const [source, target] = [await siteOf(cell, 'source'), await siteOf(cell, 'target')];
        outcome = await playCell(cell.job, cell.hazard, { source, target, marsad, lifetime, random });
      } catch (error) {
        await startAfresh();
        if (error instanceof Unavailable) {
          notRun.add(`${cell.name}: ${error.message}`);
          continue;
        }
        outcome = { state: 'NOT PLAYED', detail: String((error as Error).stack) };
      } finally {
        await lifetime.dispose();
      }
      played.push({ ...cell, ...outcome });
      const seconds = Math.round((Date.now() - beganMs) / 1000);
      console.error(`${outcome.state} ${cell.name}, seed ${next.seed}, ${seconds} s: ${outcome.detail}`);
      if (outcome.state === 'right') await rm(home, { recursive: true, force: true });
      else {
        await writeFile(join(home, 'transcript'), marsad.transcript);
        console.error(`    ${join(home, 'transcript')}`);
      }
    }
    await lane.dispose();
  }
  await Promise.all(Array.from({ length: LANES }, runLane));

  const rows = [...Map.groupBy(played, ({ row }) => row)].map(([row, cells]) => {
    const those = (state: Outcome['state']) => cells.filter((cell) => cell.state === state).map(({ column }) => column);
    return [row, `${those('right').length}/${cells.length}`, those('NOT PLAYED').join(' '), those('WRONG').join(' ')];
  });
  const right = played.filter(({ state }) => state === 'right').length;
  return {
    rows: [['job', 'right', 'not played', 'wrong'], ...rows],
    closing: `${right} of ${played.length} cells are right.`,
    ...verdictOf(played.length, played.length - right, [...notRun]),
  };
};
