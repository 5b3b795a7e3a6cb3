// A single Redis and a replica set move to a cluster and another set, and back, under clients that count, take once and transfer.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { unfencedAclList } from '../../../main/servers/redis/acl/fenced-users.ts';
import { mongoOf, moveDesk, redisOf, takesWrite } from '../../fixtures/data/move.ts';
import { keySpaceOf, readDatabase, readKeys } from '../../fixtures/data/two-sides.ts';
import { STEADY_CLUSTER, testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { startMongoWorkload } from '../../fixtures/workload/mongo.ts';
import { startRedisWorkload } from '../../fixtures/workload/redis.ts';

const servers = await testServers();
const [single, cluster, ...sets] = await Promise.all([
  servers.redisNode(),
  servers.redisCluster({ replicasPerPrimary: 0, ...STEADY_CLUSTER }),
  ...['old-rs', 'new-rs'].map((name) => servers.mongoSet({ name, members: [{}] })),
]);
/** A switch closes the connections to the side that it has fenced. */
const connect = () => Promise.all([keySpaceOf(servers, [single]), keySpaceOf(servers, cluster.nodes)]);
let keys = await connect();
const mongos = await Promise.all(sets.map((set) => set.connect()));
servers.lifetime.add(async () => void (await Promise.all(mongos.map((client) => client.close()))));
const desk = await moveDesk(servers, {
  old: { redis: redisOf([single]), mongo: mongoOf(sets[0]) },
  new: { redis: redisOf(cluster.nodes), mongo: mongoOf(sets[1]) },
});
const workloads = await Promise.all([
  startRedisWorkload({ ports: [single.port] }, servers.lifetime, {
    scattered: 3000,
    standby: { ports: cluster.nodes.map(({ port }) => port) },
  }),
  startMongoWorkload(sets[0], servers.lifetime, { standby: sets[1] }),
]);
const served = () => Promise.all(workloads.map((each) => each.served()));

/** Whether Redis and MongoDB of the old and then of the new side take a write. */
async function doors() {
  keys = await connect();
  return Promise.all(
    [0, 1].flatMap((side) => [
      takesWrite(keys[side].of('door').del('door')),
      takesWrite(
        mongos[side]
          .db('workload')
          .collection('items')
          .updateOne({ _id: 'door' }, { $inc: { knocks: 1 } }, { upsert: true }),
      ),
    ]),
  ).finally(() =>
    Promise.allSettled(mongos.map((client) => client.db('workload').collection('items').deleteOne({ _id: 'door' }))),
  );
}

async function assertNothingLost(): Promise<void> {
  await served();
  for (const workload of workloads) assert.deepEqual(await workload.newFaults(), []);
}

let follower;

test('the first copy is fenced, and is not ready until somebody follows', async () => {
  const users = await keys[1].clients[0].acl('LIST');
  await desk.move(0, 'start', 'from=old');
  // ACL SETUSER makes Redis 7.0 list a flag that is on by default.
  assert.deepEqual(
    unfencedAclList(await keys[1].clients[0].acl('LIST'))
      .join()
      .replace(' sanitize-payload', ''),
    users.join(),
  );
  assert.deepEqual(await doors(), [true, true, false, false]);
  assert.equal((await desk.status()).next, 'follow');
  await desk.ending(3, ['move', 'status', '--profile', 'new']);
  follower = desk.follow();
  assert.equal((await desk.untilReady()).next, 'switch');
  await desk.ending(0, ['move', 'status', '--profile', 'old']);
});

test('a follower that is killed goes on from its checkpoint, and neither copies nor compares everything again', async () => {
  const dumps = async () => Number(/cmdstat_dump:calls=(\d+)/.exec(await keys[0].clients[0].info('commandstats'))[1]);
  const before = await dumps();
  await follower.kill();
  await served();
  follower = desk.follow();
  await desk.untilReady();
  assert.ok((await dumps()) - before < 3000);
});

test('the block of a move cannot be lifted as a fault', async () => {
  await desk.run(3, 'new', 'mongo.unblock', `member=${sets[1].seeds[0]}`, 'block=write-block');
  assert.deepEqual(await doors(), [true, true, false, false]);
});

test('the switch loses no write, and names the new addresses', async () => {
  const said = await desk.move(0, 'switch');
  assert.ok(said.includes(cluster.seeds[0]) && said.includes(sets[1].seeds[0]));
  assert.deepEqual(await doors(), [false, false, true, true]);
  await assertNothingLost();
  assert.equal((await desk.untilReady()).next, 'finish');
  await desk.move(3, 'switch');
});

test('the way back has every write, also if nobody has followed', async () => {
  await follower.kill();
  await served();
  await desk.move(0, 'back');
  assert.deepEqual(await doors(), [true, true, false, false]);
  await assertNothingLost();
});

test('a finished move leaves the unused side equal and fenced, and the settings as they were', async () => {
  await desk.move(0, 'switch');
  keys = await connect();
  await assertNothingLost();
  follower = desk.follow();
  for (const workload of workloads) await workload.settle();
  await waitFor(async () => {
    assert.deepEqual(await readKeys(keys[0]), await readKeys(keys[1]));
    assert.deepEqual(await readDatabase(mongos[0], 'workload'), await readDatabase(mongos[1], 'workload'));
    return true;
  });
  await keys[0].clients[0].client('SETNAME', 'forgotten-job');
  assert.match(await desk.move(0, 'finish'), /forgotten-job/);
  assert.equal((await follower.ended).code, 0);
  assert.deepEqual(await doors(), [false, false, true, true]);
  for (const client of keys.flatMap(({ clients }) => clients))
    assert.equal((await client.config('GET', 'repl-backlog-ttl'))[1], '3600');
  assert.deepEqual(await keys[1].clients[0].acl('USERS'), ['default']);

  await desk.run(3, 'old', 'move.finish');
  await desk.run(0, 'old', 'move.finish', 'fence=lift');
  assert.deepEqual(await doors(), [true, true, true, true]);
  assert.deepEqual(await keys[0].clients[0].acl('LIST'), await keys[1].clients[0].acl('LIST'));
});
