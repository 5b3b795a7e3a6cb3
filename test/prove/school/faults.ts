// Proof: every fault has its effect on real servers, and its undo ends it, also after a trainee's repair. Every variant of every scenario
// stays hidden, is told afterwards, and leaves a lab in which every server has a role again.

import assert from 'node:assert/strict';
import { FAULT_SCENARIOS } from '../../../main/school/class-lab/faults/scenarios.ts';
import { Lifetime } from '../../../shared/lifetime.ts';
import type { LabTopologyName } from '../../../shared/model/school/class-lab.ts';
import { LAB_FAULT_NAMES, FAULT_SCENARIO_IDS, type FaultScenarioId } from '../../../shared/model/school/faults.ts';
import { isLabOutage } from '../../../shared/model/school/outages.ts';
import { TINY_SAMPLE } from '../../fixtures/class-lab.ts';
import { faultBench, TRIALS, tryFault, type Bench } from '../../fixtures/fault-trials.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import type { Prove } from '../proof.ts';

interface Try {
  readonly name: string;
  readonly shape: LabTopologyName;
  readonly run: (bench: Bench) => Promise<string>;
}

const SCENARIO_SHAPES: Readonly<Record<FaultScenarioId, LabTopologyName>> = {
  'slow-answers': 'minimal',
  'redis-primary-down': 'cluster',
  'system-down': 'platform',
  'no-writes': 'cluster',
  'mongo-election': 'arbiter',
  'locked-out': 'secure',
  outage: 'cluster',
};

const TRIES: readonly Try[] = [
  ...TRIALS.map((trial): Try => ({
    name: `${trial.fault} ${trial.on ?? ''}`.trim(),
    shape: trial.shape,
    async run(bench) {
      await trial.prepare?.(bench);
      const repairs = (['partial', 'whole'] as const).filter((repair) => trial.repairs?.[repair]);
      for (const repair of [undefined, ...repairs]) await tryFault(bench, trial, repair);
      return `seen and undone${repairs.length > 0 ? `, also after a repair (${repairs.join(', ')})` : ''}`;
    },
  })),
  ...FAULT_SCENARIO_IDS.flatMap((id) =>
    FAULT_SCENARIOS[id].variants.slice(0, id === 'outage' ? 1 : undefined).map((_, seed): Try => ({
      name: `scenario ${id} ${seed}`,
      shape: SCENARIO_SHAPES[id],
      run: (bench) => tryScenario(bench, id, seed),
    })),
  ),
];

export const prove: Prove = async (_, { only = '' } = {}) => {
  const chosen = TRIES.filter(({ name, shape }) => new RegExp(only).test(`${shape} ${name}`));
  // The outages have a proof of their own.
  const untried = LAB_FAULT_NAMES.filter(
    (fault) => !isLabOutage(fault) && !TRIALS.some((trial) => trial.fault === fault),
  );
  const rows = untried.map((fault) => [fault, '', 'FAILED: it has no trial']);
  const lifetime = new Lifetime('faults');
  try {
    const bench = await faultBench(lifetime, null, TINY_SAMPLE);
    for (const [shape, tries] of Map.groupBy(chosen, (each) => each.shape)) {
      let isFresh = false;
      for (const { name, run } of tries) {
        if (!isFresh) await bench.lab.build(shape);
        const told = await run(bench).catch((error: Error) => `FAILED: ${error.message}`);
        isFresh = !told.startsWith('FAILED');
        rows.push([name, shape, told]);
      }
    }
  } finally {
    await lifetime.dispose();
  }
  const failed = rows.filter(([, , told]) => told!.startsWith('FAILED')).length;
  return {
    rows: [['fault or scenario', 'shape', 'result'], ...rows],
    closing: `${rows.length - failed} of ${rows.length} faults and scenarios were made and undone.`,
    holds: failed === 0 && rows.length > 0,
  };
};

async function tryScenario({ lab, app }: Bench, id: FaultScenarioId, seed: number): Promise<string> {
  const { steps } = FAULT_SCENARIOS[id].variants[seed]!;
  const roles = ['redis-primary', 'redis-replica', 'mongo-primary', 'mongo-secondary'] as const;
  const counts = async () =>
    (await Promise.all(roles.map(async (role) => (await lab.call('servers', 'withRole', role)).length))).join();
  const before = await counts();
  await app.call('classLab.scenario', { id, seed });
  await waitFor(async () => (await lab.call('faults', 'all')).length === steps.length, { what: 'every step' });
  assert.deepEqual((await lab.look()).faults, []);
  if (id === 'system-down') {
    assert.deepEqual(await lab.call('servers', 'withRole', 'mongo-primary'), []);
    // No replica is left to take the place of the dead primary.
    const [replicas, primaries] = [
      await lab.call('servers', 'withRole', 'redis-replica'),
      await lab.call('servers', 'withRole', 'redis-primary'),
    ];
    assert.deepEqual([replicas.length, primaries.length], [2, 2]);
  }
  const { scenario, faults, missed } = await app.call('classLab.reveal', {});
  assert.deepEqual(
    [scenario?.seed, faults.map(({ fault }) => fault), missed],
    [seed, steps.map(({ fault }) => fault), []],
  );
  assert.deepEqual(await app.call('classLab.undo', {}), { undone: steps.length });
  await waitFor(async () => (await counts()) === before, { what: 'every server has a role again', intervalMs: 300 });
  return `hidden, told and undone: ${faults.map((made) => made.id).join(', ')}`;
}
