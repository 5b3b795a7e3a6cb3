// A move where Marsad is not at home: on a worker, and from a service that allows neither its log nor a fence.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { moveDesk, redisOf, takesWrite } from '../../fixtures/data/move.ts';
import { startJumpHost } from '../../fixtures/network/jump-host.ts';
import { sentence } from '../../fixtures/sentence.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const servers = await testServers();

async function ask(node, ...words) {
  const client = node.connect();
  return client.call(...words).finally(() => client.disconnect());
}

test('a worker keeps a move, and follows without its console', async () => {
  const [{ ssh, program }, old, latest] = await Promise.all([
    startJumpHost(servers.lifetime),
    servers.redisNode(),
    servers.redisNode(),
  ]);
  const connections = { old: { redis: redisOf([old]), ssh }, new: { redis: redisOf([latest]), ssh } };
  const desk = await moveDesk(servers, connections, { MARSAD_WORKER_PROGRAM: program });
  const on = ['--on', 'jump-host'];
  await ask(old, 'SET', 'orders', 1);
  await desk.move(0, 'start', 'from=old', ...on);
  assert.match(await desk.move(2, 'switch'), sentence('move.none'));

  const follower = desk.start('move', 'follow', ...on);
  await waitFor(() => follower.said().includes('move.switch --profile new --on jump-host'));
  await follower.kill();
  await ask(old, 'INCR', 'orders');
  await waitFor(async () => (await ask(latest, 'GET', 'orders')) === '2');
  await desk.ending(0, ['move', 'status', '--profile', 'new', ...on]);

  await desk.move(0, 'switch', ...on);
  await ask(latest, 'INCR', 'orders');
  await waitFor(async () => (await ask(old, 'GET', 'orders')) === '3');
  await desk.move(0, 'finish', ...on);
  assert.equal(await takesWrite(ask(old, 'DEL', 'door')), false);
});

test('a source without a log and a fence is switched only while its applications are stopped, and is compared then', async () => {
  const [old, latest] = await Promise.all([servers.redisNode(), servers.redisNode()]);
  await ask(old, 'MSET', 'kept', 1, 'changed', 1, 'deleted', 1);
  await ask(old, 'ACL', 'SETUSER', 'default', '-psync', '-sync', '-replconf', '-config', '-acl|setuser', '-acl|list');
  const desk = await moveDesk(servers, { old: { redis: redisOf([old]) }, new: { redis: redisOf([latest]) } });
  await desk.move(0, 'start', 'from=old');
  const application = old.connect();
  servers.lifetime.add(() => application.disconnect());
  await application.multi().incr('changed').del('deleted').set('added', 1).exec();
  await desk.move(3, 'switch', 'applications=stopped');
  await application.quit();
  await desk.move(3, 'switch');
  await desk.move(0, 'switch', 'applications=stopped');
  assert.deepEqual(await ask(latest, 'MGET', 'kept', 'changed', 'deleted', 'added'), ['1', '2', null, '1']);
  await ask(latest, 'INCR', 'changed');
  await desk.move(0, 'back');
  assert.equal(await ask(old, 'GET', 'changed'), '3');
});
