// The unused side of a move may come to hold the only copy of something. Nothing may then be deleted there until the operator says so.

import assert from 'node:assert/strict';
import { cp, rm } from 'node:fs/promises';
import { test } from 'node:test';
import { mongoOf, moveDesk, redisOf } from '../../fixtures/data/move.ts';
import { sentence } from '../../fixtures/sentence.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const servers = await testServers();

async function ask(node, ...words) {
  const client = node.connect();
  return client.call(...words).finally(() => client.disconnect());
}

const untilStopped = (desk) => desk.until(({ systems: [{ error }] }) => error?.code === 'conflict');

for (const [version, isSaved] of [
  ['redis-6.2', false],
  ['redis-8.8', true],
] as const)
  test(`${version} comes back ${isSaved ? 'from an older RDB, after the switch' : 'empty'}`, async () => {
    const settings = { appendonly: 'no', save: '""' };
    const nodes = await Promise.all([0, 1].map(() => servers.redisNode({ version, settings })));
    const desk = await moveDesk(servers, { old: { redis: redisOf([nodes[0]]) }, new: { redis: redisOf([nodes[1]]) } });
    await desk.move(0, 'start', 'from=old');
    if (isSaved) await desk.move(0, 'switch');
    const [[source, target], [active, unused]] = isSaved
      ? [nodes.toReversed(), ['new', 'old']]
      : [nodes, ['old', 'new']];
    desk.follow();
    if (isSaved) await ask(source, 'SAVE');
    await ask(source, 'MSET', 'order', 1, 'session', 1);
    await waitFor(async () => (await ask(target, 'GET', 'session')) === '1');
    await desk.untilReady();
    await source.kill();
    assert.equal((await desk.until(({ systems }) => systems[0].obstacles.length > 0)).isReady, false);
    await source.restart();
    await ask(source, 'SET', 'session', 2);

    await untilStopped(desk);
    assert.match(await desk.ending(8, ['move', 'status', '--profile', 'new']), /marsad run move\.resync --profile new/);
    await desk.move(3, isSaved ? 'back' : 'switch');
    assert.deepEqual(await ask(target, 'MGET', 'order', 'session'), ['1', '1']);
    await desk.run(0, active, 'redis.copy-from', `from=${unused}`, 'keys=order');
    await desk.move(0, 'resync');
    assert.deepEqual(await ask(target, 'MGET', 'order', 'session'), ['1', '2']);
    await desk.untilReady();
  });

test('MongoDB gets a write past its fence, and its source comes back from older files', async () => {
  const sets = await Promise.all(['old-rs', 'new-rs'].map((name) => servers.mongoSet({ name, members: [{}] })));
  const clients = await Promise.all(sets.map((set) => set.connect()));
  servers.lifetime.add(async () => void (await Promise.all(clients.map((client) => client.close()))));
  const [source, target] = clients.map((client) => client.db('shop').collection('orders'));
  const [member] = sets[0].members;
  await source.insertOne({ _id: 1 });
  await member.kill('SIGTERM');
  await cp(member.folder, `${member.folder}-older`, { recursive: true });
  await member.restart();
  await source.insertOne({ _id: 2 });
  const desk = await moveDesk(servers, { old: { mongo: mongoOf(sets[0]) }, new: { mongo: mongoOf(sets[1]) } });
  await desk.move(0, 'start', 'from=old');
  desk.follow();
  await desk.untilReady();

  // Without logins, this field stands in for the role root.
  await clients[1].withSession((session) => {
    session.startTransaction();
    const insert = { insert: 'orders', documents: [{ _id: 3 }], mayBypassWriteBlocking: true };
    return clients[1]
      .db('shop')
      .command(insert, { session })
      .then(() => session.commitTransaction());
  });
  assert.match((await untilStopped(desk)).systems[0].error.message, /shop\.orders/);
  assert.match(await desk.ending(0, ['plan', 'move.finish', '--profile', 'new']), sentence('move.foreign-write'));
  assert.deepEqual(await target.distinct('_id'), [1, 2, 3]);
  await desk.move(0, 'resync');
  assert.deepEqual(await target.distinct('_id'), [1, 2]);
  await desk.untilReady();

  await member.kill();
  assert.equal((await desk.until(({ systems }) => systems[0].obstacles.length > 0)).isReady, false);
  await rm(member.folder, { recursive: true });
  await cp(`${member.folder}-older`, member.folder, { recursive: true });
  await member.restart();
  await untilStopped(desk);
  assert.deepEqual(await target.distinct('_id'), [1, 2]);
  await desk.move(0, 'resync');
  assert.deepEqual(await target.distinct('_id'), [1]);
});
