import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Plan } from '../../../shared/model/run.ts';
import { planBootstrapRehearsal, canSubstituteLabServers } from './new-servers.ts';
import { builtInRunbooks } from '../../../test/fixtures/processes/built-in-runbooks.ts';

test('lab servers replace new servers in built-in runbooks, with five exceptions, but not in user runbooks', () => {
  assert.deepEqual(
    builtInRunbooks.filter((runbook) => !canSubstituteLabServers(runbook)).map(({ id }) => id),
    // The class lab is where outages and the road are practised.
    ['redis.set-primary', 'redis.announce', 'backup.rescue', 'road.grow-set', 'road.grow-cluster'],
  );
  const called = builtInRunbooks.find(({ id }) => id === 'mongo.add-member')!;
  assert.equal(canSubstituteLabServers({ ...called, id: 'own.grow' }), false);
});

test('too many servers are refused, or the lab takes fewer and keeps the last, which may be the arbiter', () => {
  const changes = [...'abcdefghi'].map((host) => ({ where: `${host}:1` }));
  const plan = { runbookId: 'mongo.initiate', changes } as unknown as Plan;
  assert.throws(() => planBootstrapRehearsal(plan, false), { code: 'limited' });
  assert.deepEqual(
    planBootstrapRehearsal(plan, true)?.servers,
    [...'abcdefi'].map((host) => `${host}:1`),
  );
});
