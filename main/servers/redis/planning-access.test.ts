import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planningRedisAccess } from './planning-access.ts';
import { readRedisWithRetry } from './reading/read-with-retry.ts';

/** Its readings are numbered, and show the node with these presences in turn. */
function planOver(...presences) {
  let number = 0;
  const session = { read: async () => ({ nodes: { a: { presence: presences[number] ?? 'live' } }, number: ++number }) };
  return planningRedisAccess({ own: session, session, onNode: () => undefined, pipelines: new Map() });
}

test('the checks of a plan share a reading for a second, and one that compares readings gets a new one', async (t) => {
  const now = t.mock.method(performance, 'now', () => 0);
  const plan = planOver();
  assert.equal((await readRedisWithRetry(plan)).number, 1);
  assert.equal((await readRedisWithRetry(plan)).number, 1);
  assert.equal((await plan.read()).number, 2);
  now.mock.mockImplementation(() => 1000);
  assert.equal((await readRedisWithRetry(plan)).number, 3);
});

test('a reading in which a node was late is not shared', async () => {
  const plan = planOver('late');
  await plan.read({ mayShare: true });
  assert.equal((await plan.read({ mayShare: true })).nodes.a.presence, 'live');
});

/** Each reply is the number of its pipeline, or that error once. */
function plansOver(error?: Error) {
  let number = 0;
  const pipeline = async () => (++number === 1 && error ? Promise.reject(error) : [number]);
  const session = { pipeline };
  const plan = (pipelines = new Map()) => planningRedisAccess({ own: session, session, onNode() {}, pipelines });
  return { plan, sent: () => number };
}

const SHARED = { mayShare: true };

test('callers that may share a reply get one for a second, by node and command', async (t) => {
  const now = t.mock.method(performance, 'now', () => 0);
  const plan = plansOver().plan();
  assert.deepEqual(await Promise.all([1, 2].map(() => plan.command('a', ['INFO'], SHARED))), [1, 1]);
  assert.equal(await plan.command('b', ['INFO'], SHARED), 2);
  assert.equal(await plan.command('a', ['INFO', 'server'], SHARED), 3);
  assert.equal(await plan.command('a', ['INFO']), 4);
  now.mock.mockImplementation(() => 1000);
  assert.equal(await plan.command('a', ['INFO'], SHARED), 5);
});

test('a command that got no reply is sent again for the next caller', async () => {
  const plan = plansOver(new Error('no reply')).plan();
  await assert.rejects(plan.command('a', ['INFO'], SHARED));
  assert.equal(await plan.command('a', ['INFO'], SHARED), 2);
});

test('a plan that is made again sends the shared commands at its start, and uses no reply of the plan before', async () => {
  const [{ plan, sent }, pipelines] = [plansOver(), new Map()];
  const first = plan(pipelines);
  await first.command('a', ['INFO'], SHARED);
  await first.command('a', ['DBSIZE']);
  const again = plan(pipelines);
  assert.equal(sent(), 3);
  assert.equal(await again.command('a', ['INFO'], SHARED), 3);
});
