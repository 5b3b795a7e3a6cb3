// A switch that breaks off, before and after its commit. The two sides must never both take writes, and no write may be lost.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mongoOf, moveDesk, redisOf, takesWrite } from '../../fixtures/data/move.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { startMongoWorkload } from '../../fixtures/workload/mongo.ts';
import { startRedisWorkload } from '../../fixtures/workload/redis.ts';

const servers = await testServers();
const args = ['--setParameter', 'enableTestCommands=1'];
const [nodes, sets] = await Promise.all([
  Promise.all([servers.redisNode(), servers.redisNode()]),
  Promise.all(['old-rs', 'new-rs'].map((name) => servers.mongoSet({ name, members: [{}], args }))),
]);
const mongos = await Promise.all(sets.map((set) => set.connect()));
servers.lifetime.add(async () => void (await Promise.all(mongos.map((client) => client.close()))));
const desk = await moveDesk(servers, {
  old: { redis: redisOf([nodes[0]]), mongo: mongoOf(sets[0]), environment: 'production' },
  new: { redis: redisOf([nodes[1]]), mongo: mongoOf(sets[1]) },
});
const workloads = await Promise.all([
  startRedisWorkload({ ports: [nodes[0].port] }, servers.lifetime, { standby: { ports: [nodes[1].port] } }),
  startMongoWorkload(sets[0], servers.lifetime, { standby: sets[1] }),
]);

async function onRedis(side, ...words) {
  const client = nodes[side].connect();
  return client.call(...words).finally(() => client.disconnect());
}
const redisDoor = (side) => takesWrite(onRedis(side, 'DEL', 'door'));
const mongoDoor = (side) =>
  takesWrite(
    mongos[side]
      .db('door')
      .collection('door')
      .updateOne({ _id: 1 }, { $inc: { knocks: 1 } }, { upsert: true }),
  );
const doors = () => Promise.all([0, 1].flatMap((side) => [redisDoor(side), mongoDoor(side)]));
const [OLD_OPEN, NEW_OPEN] = [
  [true, true, false, false],
  [false, false, true, true],
];

async function assertServed(expected): Promise<void> {
  assert.deepEqual(await doors(), expected);
  for (const workload of workloads) await workload.served();
  for (const workload of workloads) assert.deepEqual(await workload.newFaults(), []);
}

/** The write block waits for it, so a switch stays between the fence of Redis and its commit. */
async function openTransaction(side) {
  const session = mongos[side].startSession();
  session.startTransaction();
  await mongos[side].db('door').collection('door').insertOne({}, { session });
  return () => session.abortTransaction().finally(() => session.endSession());
}

const startRun = (name, ...words) => desk.start('run', name, ...words, '--confirm', 'new', '--reason', 'test');
const runsOf = async () => JSON.parse((await desk.marsad(['runs', '--profile', 'new', '--json'])).stdout);
const interruptedId = async () => {
  const listed = await runsOf();
  return (listed.runs ?? listed).find(({ status }) => status === 'interrupted').runId;
};
const recover = (code, way, runId) =>
  desk.ending(code, ['runs', way, runId, '--profile', 'new', '--confirm', 'new', '--reason', 'test']);

test('a move out of production is confirmed as a change of production', async () => {
  await mongoDoor(0);
  await desk.move(3, 'start', 'from=old');
  await desk.ending(2, ['run', 'move.start', 'from=old', 'unmasked=yes', '--profile', 'new']);
  await desk.move(0, 'start', 'from=old', 'unmasked=yes');
  await desk.ending(2, ['run', 'move.switch', '--profile', 'new', '--yes']);
  await assertServed(OLD_OPEN);
});

test('the deadline reopens the source', async () => {
  const end = await openTransaction(0);
  await desk.move(4, 'switch', 'within=2s');
  await end();
  await assertServed(OLD_OPEN);
});

test('the fence does not hold up the abort of a transaction that it waits for', async () => {
  const end = await openTransaction(0);
  const run = startRun('move.switch', 'within=30s');
  await waitFor(async () => !(await redisDoor(0)));
  await end();
  assert.equal((await run.ended).code, 0);
  await desk.move(0, 'back');
  await assertServed(OLD_OPEN);
});

test('Ctrl-C in the pause reopens the source', async () => {
  const end = await openTransaction(0);
  const run = startRun('move.switch', 'within=1m');
  await waitFor(async () => !(await redisDoor(0)));
  const ended = run.kill('SIGINT');
  await waitFor(() => redisDoor(0));
  await end();
  assert.equal((await ended).code, 5);
  await assertServed(OLD_OPEN);
});

test('a switch that is killed before its commit is undone by its run, or by a follower', async () => {
  for (const ending of ['undo', 'follower']) {
    const end = await openTransaction(0);
    const run = startRun('move.switch', 'within=1m');
    await waitFor(async () => !(await redisDoor(0)));
    await run.kill();
    await end();
    assert.deepEqual(
      [await redisDoor(1), await mongoDoor(1), (await desk.status()).phase],
      [false, false, 'switching'],
    );
    const follower = ending === 'follower' && desk.follow();
    if (follower) await desk.untilReady().then(() => follower.kill('SIGTERM'));
    else await recover(0, 'undo', await interruptedId());
    await assertServed(OLD_OPEN);
  }
  // The commit of a later switch is not that of this run.
  await desk.move(0, 'switch');
  await recover(0, 'undo', await interruptedId());
  await desk.move(0, 'back');
});

test('a target that crashes in the pause leaves the source open, and is compared again', async () => {
  const end = await openTransaction(0);
  const run = startRun('move.switch', 'within=3s');
  await waitFor(async () => !(await redisDoor(0)));
  await nodes[1].kill();
  await end();
  await waitFor(async () => (await redisDoor(0)) && (await mongoDoor(0)));
  await run.kill();
  await nodes[1].restart();
  await assertServed(OLD_OPEN);
  const left = await interruptedId().catch(() => null);
  if (left) await recover(0, 'stop', left);
});

test('a switch that is killed after its commit only goes forward', async () => {
  const fail = (mode) =>
    mongos[1].db('admin').command({
      configureFailPoint: 'failCommand',
      mode,
      data: { failCommands: ['setUserWriteBlockMode'], closeConnection: true },
    });
  await fail('alwaysOn');
  const run = startRun('move.switch');
  await waitFor(async () => (await desk.status()).active === 'new');
  await run.kill();
  await fail('off');
  assert.deepEqual([await redisDoor(0), await mongoDoor(0), await mongoDoor(1)], [false, false, false]);
  const runId = await interruptedId();
  await recover(3, 'undo', runId);
  await recover(0, 'resume', runId);
  await assertServed(NEW_OPEN);
});

test('the fence outlasts a restart of the old servers, and the way back repairs what they have lost', async () => {
  await Promise.all([nodes[0].restart(), sets[0].members[0].restart()]);
  await waitFor(() =>
    mongos[0]
      .db('admin')
      .command({ hello: 1 })
      .then(({ isWritablePrimary }) => isWritablePrimary),
  );
  await assertServed(NEW_OPEN);
  await desk.move(0, 'back');
  await assertServed(OLD_OPEN);
});

test('once somebody has lifted the fence of one database, nothing is overwritten there', async () => {
  for (const workload of workloads) await workload.settle();
  await onRedis(1, 'ACL', 'SETUSER', 'default', '+@all');
  await onRedis(1, 'SET', 'live', 'here');
  const follower = desk.follow();
  assert.equal((await desk.until(({ error }) => error !== null)).next, 'repair');
  await desk.move(3, 'switch');
  await follower.kill();
  assert.deepEqual([await onRedis(1, 'GET', 'live'), await doors()], ['here', [true, true, true, false]]);
  await desk.move(0, 'resync');
  assert.deepEqual([await onRedis(1, 'GET', 'live'), await doors()], [null, OLD_OPEN]);
});
