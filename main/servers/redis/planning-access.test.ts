import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planningRedisAccess } from './planning-access.ts';
import { readRedisWithRetry } from './reading/read-with-retry.ts';

/** Its readings are numbered, and show the node with these presences in turn. */
function planOver(...presences) {
  let number = 0;
  const session = { read: async () => ({ nodes: { a: { presence: presences[number] ?? 'live' } }, number: ++number }) };
  return planningRedisAccess(session, session, () => undefined);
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
