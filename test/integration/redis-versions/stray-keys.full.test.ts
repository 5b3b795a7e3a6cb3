// A migration that is closed early strands keys on a node that does not own their slot. No run may delete them unseen, on any version.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { closeUnmigratedSlots } from '../../../main/runbooks/redis/slots/close-untouched.ts';
import type { RunState } from '../../../shared/model/run.ts';
import { followUpRunbooks } from '../../../shared/model/runs/shown-run.ts';
import { hasSlot, slotOfKey } from '../../../shared/slots.ts';
import { assertDone, clusterBench, type Bench, type BenchOptions } from '../../fixtures/bench/start-bench.ts';
import { STEADY_CLUSTER, testServers } from '../../fixtures/servers.ts';
import { SERVER_VERSIONS, type ServerVersion } from '../../fixtures/test-servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const servers = await testServers();

const KEYS = Array.from({ length: 20 }, (_, index) => `{shop}:order:${index}`);
const STRANDED = KEYS.slice(0, 10);
const SLOT = String(slotOfKey('{shop}'));

/** Half of the orders have migrated to `holder`, which has closed the slot since. */
async function strandedOrders(version: ServerVersion | undefined, more: Partial<BenchOptions> = {}) {
  const options = { ...STEADY_CLUSTER, replicasPerPrimary: 0, ...(version && { version }) };
  const { cluster, client, bench } = await clusterBench(servers, options, more);
  client.on('error', () => undefined);
  for (const key of KEYS) await client.set(key, 500);
  const redis = bench.context.redis!;
  const nodes = Object.values((await redis.read()).nodes);
  const owner = nodes.find(({ ranges }) => hasSlot(ranges, Number(SLOT)))!;
  const holder = nodes.findLast(({ id }) => id !== owner.id)!;
  const setSlot = (node: string, ...words: string[]) => redis.command(node, ['CLUSTER', 'SETSLOT', SLOT, ...words]);
  await setSlot(holder.id, 'IMPORTING', owner.id);
  await redis.command(owner.id, ['MIGRATE', holder.host, String(holder.port), '', '0', '5000', 'KEYS', ...STRANDED]);
  await setSlot(holder.id, 'STABLE');
  const values = () => Promise.all(KEYS.map((key) => waitFor(async () => [await client.get(key)]).then(([it]) => it)));
  const assertAllReadable = async () => assert.deepEqual(await values(), Array(KEYS.length).fill('500'));
  return { cluster, client, bench, redis, owner, holder, setSlot, values, assertAllReadable };
}

async function followOffer(bench: Bench, state: RunState): Promise<void> {
  const offers = followUpRunbooks(state);
  assert.equal(offers.length, 1, JSON.stringify({ error: state.run.error, missing: state.missing }));
  assertDone(await bench.run(offers[0]!.runbookId, offers[0]!.parameters));
}

for (const version of [undefined, ...SERVER_VERSIONS]) {
  const name = version ?? 'the server of the lab';

  test(`${name}: a move to the holder of stray keys is blocked, and its offer brings them back under load`, async () => {
    const { client, bench, holder, assertAllReadable } = await strandedOrders(version);
    let isOver = false;
    const load = (async () => {
      for (let turn = 0; !isOver; turn += 1)
        await Promise.allSettled([client.set(`job:${turn}`, 1), client.del(`job:${turn - 50}`)]);
    })();
    try {
      const move = { slots: SLOT, to: holder.id };
      const plan = await bench.plan('redis.move-slots', move);
      assert.ok(plan.blocked);
      const [offer] = plan.steps.flatMap(({ reading }) => reading?.offers ?? []);
      assertDone(await bench.run(offer!.runbookId, offer!.parameters));
      await assertAllReadable();
      assertDone(await bench.run('redis.move-slots', move));
      await assertAllReadable();
    } finally {
      isOver = true;
      await load;
    }
  });

  test(`${name}: a migration that only the receiver has closed is finished, with its keys`, async () => {
    const { bench, owner, holder, setSlot, redis, assertAllReadable } = await strandedOrders(version);
    await setSlot(owner.id, 'MIGRATING', holder.id);
    await closeUnmigratedSlots(redis, [Number(SLOT)]);
    assertDone(await bench.run('redis.repair-slots'));
    await assertAllReadable();
  });

  test(`${name}: a slot without an owner goes to the node that holds its keys`, async () => {
    const { bench, redis, owner, values } = await strandedOrders(version);
    await redis.command(owner.id, ['DEL', ...KEYS]);
    await redis.command(owner.id, ['CLUSTER', 'DELSLOTS', SLOT]);
    assertDone(await bench.run('redis.repair-slots'));
    assert.equal((await values()).filter((value) => value === '500').length, STRANDED.length);
  });

  test(`${name}: stray keys that differ from the owner's are saved before they are deleted`, async () => {
    const { bench, client, values, assertAllReadable } = await strandedOrders(version);
    for (const key of STRANDED.slice(0, 5)) await client.incrby(key, 5);
    const state = await bench.run('redis.repair-slots', { strays: 'adopt' });
    assert.equal(state.run.status, 'incomplete');
    assert.deepEqual(await values(), [...Array(5).fill('5'), ...Array(15).fill('500')]);
    await followOffer(bench, state);
    await assertAllReadable();
  });

  test(`${name}: a migration saves the receiver's differing keys before it overwrites them`, async () => {
    const { bench, client, owner, holder, setSlot, values, assertAllReadable } = await strandedOrders(version);
    for (const key of STRANDED.slice(0, 5)) await client.incrby(key, 5);
    await setSlot(holder.id, 'IMPORTING', owner.id);
    await setSlot(owner.id, 'MIGRATING', holder.id);
    const state = await bench.run('redis.repair-slots');
    assert.deepEqual(await values(), [...Array(5).fill('5'), ...Array(15).fill('500')]);
    await followOffer(bench, state);
    await assertAllReadable();
  });
}

test('without a store, differing keys stay until the operator declines their backup', async () => {
  const { bench, client, redis, owner, holder, setSlot } = await strandedOrders(undefined, { withoutLocal: true });
  for (const key of STRANDED.slice(0, 5)) await client.incrby(key, 5);
  assert.equal((await bench.run('redis.repair-slots', { strays: 'adopt' })).run.status, 'failed');
  assert.equal(await redis.command(holder.id, ['DBSIZE']), 5);
  await setSlot(holder.id, 'IMPORTING', owner.id);
  await setSlot(owner.id, 'MIGRATING', holder.id);
  assert.equal((await bench.run('redis.repair-slots')).run.status, 'failed');
  assert.equal(String((await redis.pipeline(holder.id, [['ASKING'], ['GET', STRANDED[0]!]]))[1]), '500');
  const state = await bench.run('redis.repair-slots', { losingCopy: 'discard-without-backup' });
  assert.equal(state.run.status, 'incomplete');
  assert.equal(await client.get(STRANDED[0]!), '5');
});
