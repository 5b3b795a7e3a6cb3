// The README's accident, reverted from the command line beside the running demo. The peer is mongorestore, which loads the two collections
// into the same lab. The revert also has the keys to bring back, so it may take three times as long.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { REPOSITORY_ROOT } from '../../../main/cli/repository.ts';
import { findProgram } from '../../../main/lab/programs/programs.ts';
import { withDemo, type Demo } from '../../e2e/demo.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { median, showProgress, turns, type Bench } from '../bench.ts';
import { memoryRow, runTool, type Measured } from '../measured.ts';
import { assertShopIsBack, readShop } from './revert-demo.ts';

const SLOWLY = { intervalMs: 3000 };

export const bench: Bench = async () => {
  const runs: Awaited<ReturnType<typeof measure>>[] = [];
  // An accident after a revert would find the revert's writes in its log, so each turn has a new lab.
  for (let turn = 0; turn < turns(3); turn += 1) runs.push(await withDemo([], measure));
  const [reverts, peers] = [runs.map(({ revert }) => revert), runs.map(({ peer }) => peer)];
  const secondsOf = (all: readonly Measured[]): number => median(all.map(({ ms }) => ms)) / 1000;
  return [
    {
      name: "revert of the README's accident, from the command line",
      ours: secondsOf(reverts),
      peer: { name: 'mongorestore', value: secondsOf(peers) },
      unit: 's',
      bar: '≤ 3×',
      note: `${runs.length} runs each; processor time ${median(reverts.map(({ cpuSeconds }) => cpuSeconds!)).toFixed(1)} s`,
    },
    memoryRow('memory of that revert', reverts),
  ];
};

async function measure(demo: Demo): Promise<Record<'revert' | 'peer', Measured>> {
  const json = async (...words: string[]) => JSON.parse((await demo.marsad(...words, '--json')).output);
  const isSaving = async () => /Redis: the RPO is/.test((await demo.marsad('backups', 'continuous', 'status')).output);
  await waitFor(isSaving, SLOWLY);
  const { primary, setName } = await demo.mongo.db('admin').command({ hello: 1 });
  const tool = async (name: 'mongodump' | 'mongorestore', ...words: string[]): Promise<Measured> =>
    runTool((await findProgram(name)).path, [
      ...['--quiet', '--uri', `mongodb://${primary}/?replicaSet=${setName}`],
      ...[`--archive=${join(demo.environment['XDG_STATE_HOME']!, '..', 'dump')}`, ...words],
    ]);
  await tool('mongodump', '-d', 'almashooq');
  const before = await readShop(demo);
  assert.equal((await demo.marsad('lab', 'accident')).code, 0);
  await delay(15_000);
  const marks = await waitFor(async () => {
    const found = (await json('backups', 'timeline')).marks.filter(({ revert }) => revert);
    return found.length >= 3 && found;
  }, SLOWLY);

  const command = ['run', 'backup.revert', `mark=${marks.map(({ revert }) => revert.mark).join()}`, '--yes'];
  const launcher = join(REPOSITORY_ROOT, 'main/cli/marsad.mjs');
  const revert = await runTool(process.execPath, [launcher, ...command], demo.environment);
  const peer = await tool(
    'mongorestore',
    ...['--nsInclude', 'almashooq.orders', '--nsInclude', 'almashooq.products'],
    ...['--nsFrom', 'almashooq.*', '--nsTo', 'peer.*'],
  );
  assertShopIsBack(before, await readShop(demo));
  showProgress(`revert ${(revert.ms / 1000).toFixed(1)} s, mongorestore ${(peer.ms / 1000).toFixed(1)} s`);
  return { revert, peer };
}
