// A migration that is closed early strands keys on a node that does not own their slot. No run may delete them unseen, on any version.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { closeUnmigratedSlots } from '../../../main/runbooks/redis/slots/close-untouched.ts';
import { hasSlot, slotOfKey } from '../../../shared/slots.ts';
import { assertDone, clusterBench } from '../../fixtures/bench/start-bench.ts';
import { STEADY_CLUSTER, testServers } from '../../fixtures/servers.ts';
import { SERVER_VERSIONS, type ServerVersion } from '../../fixtures/test-servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const servers = await testServers();

const KEYS = Array.from({ length: 20 }, (_, index) => `{shop}:order:${index}`);
const STRANDED = KEYS.slice(0, 10);
const SLOT = String(slotOfKey('{shop}'));

/** Half of the orders have migrated to `holder`, which has closed the slot since. */
async function strandedOrders(version: ServerVersion | undefined) {
  const options = { ...STEADY_CLUSTER, replicasPerPrimary: 0, ...(version && { version }) };
  const { cluster, client, bench } = await clusterBench(servers, options);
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
}
