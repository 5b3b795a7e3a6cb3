// Saving Redis' replication stream from real servers: nothing is lost, doubled or kept after a rollback, and the servers are not harmed.
// `MARSAD_REDIS_SERVER` runs it on another version.

import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { Redis } from 'ioredis';
import type { BackupCatalogue } from '../../../main/backup/catalogue.ts';
import { readRedisSlices, readShardStream } from '../../../main/backup/redis/stream/read-stream.ts';
import type { RedisProcess } from '../../../main/lab/servers/redis-process.ts';
import { findRedisRestorePoint } from '../../../shared/backups/redis-coverage.ts';
import type { AppError } from '../../../shared/errors.ts';
import { Lifetime } from '../../../shared/lifetime.ts';
import { commandCalls } from '../../fixtures/network/command-calls.ts';
import { promoteReplica } from '../../fixtures/faults.ts';
import { redisFollowing, type RedisFollowing } from '../../fixtures/backup/redis-following.ts';
import { serversIn, type TestServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

async function serversOf(t: TestContext): Promise<TestServers> {
  const lifetime = new Lifetime(t.name);
  t.after(() => lifetime.dispose());
  return serversIn(lifetime);
}

function clientOf({ lifetime }: TestServers, server: RedisProcess): Redis {
  // A Sentinel disconnects the clients of a server that it promotes.
  const client = new Redis(server.options).on('error', () => undefined);
  lifetime.add(() => client.disconnect());
  return client;
}

async function follow(servers: TestServers, redisSeeds: readonly string[], more = {}): Promise<RedisFollowing> {
  return redisFollowing({ dataFolder: await servers.newFolder(), lifetime: servers.lifetime, redisSeeds, ...more });
}

const seedOf = ({ port }: RedisProcess): string[] => [`127.0.0.1:${port}`];
const field = async (client: Redis, name: string): Promise<string | undefined> =>
  new RegExp(`^${name}:(.*)$`, 'm').exec(await client.info())?.[1];
const isFollowed = async (client: Redis): Promise<boolean> => (await client.info()).includes('port=-1,state=online');

/** The values `<word>` that a restore to that time would replay. */
async function wordsAt(following: RedisFollowing, atMs: number): Promise<string[]> {
  const answer = findRedisRestorePoint(await following.coverage(), atMs);
  assert.ok(answer.possible, 'the time can be restored');
  let text = '';
  for (const shard of answer.point.shards)
    for await (const arrival of readShardStream(following.backups.stream, shard))
      if (arrival.atMs <= atMs) text += arrival.bytes.toString('latin1');
  return [...text.matchAll(/<(\w+)>/g)].map(([, word]) => word!);
}

describe('the replication stream of Redis', () => {
  it('is saved from a single server, resumed after a pause, and begun anew after an overrun', async (t) => {
    const servers = await serversOf(t);
    const server = await servers.redisNode({ password: 'secret', settings: { 'repl-backlog-size': '16384' } });
    const client = clientOf(servers, server);
    const following = await follow(servers, seedOf(server), { redisPassword: 'secret', passphrase: 'a long phrase' });
    void following.start();
    await following.saved();
    await client.set('a', '<one>');
    assert.equal(await client.wait(1, 600), 0, 'it does not count for WAIT');
    await following.saved();
    await client.flushall();
    await following.saved();
    const slices = await readRedisSlices(following.backups.stream, 'bench');
    const flush = slices.flatMap(({ activity }) => activity.marks).find(({ kind }) => kind === 'flushall');
    assert.deepEqual(await wordsAt(following, flush!.atMs - 1), ['one']);

    await following.stop();
    await client.set('a', '<two>');
    const fullSyncs = await field(client, 'sync_full');
    void following.start();
    await following.saved();
    await client.set('large', `${'x'.repeat(70e6)}<three>`); // more than it keeps in memory
    const beforeMs = await following.saved();
    assert.deepEqual(await wordsAt(following, beforeMs), ['one', 'two', 'three']);
    assert.equal(await field(client, 'sync_full'), fullSyncs);

    await following.stop();
    await client.del('large');
    for (let count = 0; count < 20; count += 1) await client.set('a', 'x'.repeat(20_000));
    const lostMs = Date.now();
    void following.start();
    await following.saved();
    const coverage = await following.coverage();
    assert.equal(coverage.gaps.at(-1)?.reason, 'outrun');
    assert.equal(findRedisRestorePoint(coverage, lostMs).possible, false);
    assert.equal(Number(await field(client, 'sync_full')), Number(fullSyncs) + 1, 'only the new full backup');
  });

  it('drops saved writes that a failover rolled back, and leaves no entry at a Sentinel', async (t) => {
    const servers = await serversOf(t);
    const setup = await servers.redisSentinel({ replicas: 1, sentinels: 1, downAfterMs: 60_000 });
    const [primary, replica, sentinel] = [...setup.nodes, ...setup.sentinels].map((each) => clientOf(servers, each));
    const following = await follow(servers, setup.seeds, { sentinel: { master: setup.name } });
    void following.start();
    await following.saved();
    await waitFor(() => isFollowed(replica!));
    await primary!.set('a', '<kept>');
    await following.saved();

    // The replica loses its link. The follower turns to the primary, and saves what the replica never gets.
    await replica!.config('SET', 'masterauth', 'wrong');
    await replica!.config('SET', 'masteruser', 'nobody');
    await replica!.call('CLIENT', 'KILL', 'TYPE', 'master');
    await primary!.set('a', '<lost>');
    const lostMs = await following.saved();
    assert.deepEqual(await wordsAt(following, lostMs), ['kept', 'lost']);

    await waitFor(() => sentinel!.call('SENTINEL', 'FAILOVER', setup.name));
    await waitFor(() => field(replica!, 'role').then((role) => role === 'master' && isFollowed(replica!)));
    await replica!.set('a', '<after>');
    assert.deepEqual(await wordsAt(following, await following.saved()), ['kept', 'after']);
    assert.equal(following.bases(), 1);
    assert.equal(((await sentinel!.call('SENTINEL', 'REPLICAS', setup.name)) as unknown[]).length, 1);
  });

  it('goes on at the promoted replica although the old primary is back before the Sentinel names the new one', async (t) => {
    const servers = await serversOf(t);
    const setup = await servers.redisSentinel({ replicas: 1, sentinels: 1, downAfterMs: 60_000 });
    const [primary, replica, sentinel] = [...setup.nodes, ...setup.sentinels].map((each) => clientOf(servers, each));
    const following = await follow(servers, setup.seeds, { sentinel: { master: setup.name } });
    void following.start();
    await following.saved();
    await primary!.set('a', '<before>');
    await primary!.wait(1, 0);
    await setup.nodes[0]!.kill();
    await replica!.replicaof('NO', 'ONE');
    await setup.nodes[0]!.restart();
    // Reading the counter is one more INFO, so only the others' calls count.
    let own = 0;
    await waitFor(async () => (await commandCalls(primary!, 'info')) - (own += 1) > 20);
    await sentinel!.call('SENTINEL', 'REMOVE', setup.name);
    await sentinel!.call('SENTINEL', 'MONITOR', setup.name, '127.0.0.1', setup.nodes[1]!.port, 1);
    await replica!.set('a', '<after>');
    await waitFor(() => isFollowed(replica!));
    assert.deepEqual(await wordsAt(following, await following.saved()), ['before', 'after']);
    assert.equal(following.bases(), 1);
  });

  it('never counts for min-replicas-to-write, and outlasts repl-timeout', async (t) => {
    const servers = await serversOf(t);
    const settings = { 'repl-timeout': '2', 'repl-ping-replica-period': '1' };
    const server = await servers.redisNode({ settings });
    const client = clientOf(servers, server);
    const following = await follow(servers, seedOf(server));
    void following.start();
    await following.saved();
    await waitFor(async () => / age=([4-9]|\d\d)/.test(String(await client.call('CLIENT', 'LIST', 'TYPE', 'replica'))));
    await client.config('SET', 'min-replicas-to-write', '1');
    await waitFor(async () => !(await isFollowed(client)));
    await following.saved();
    await assert.rejects(client.set('a', 'b'), /NOREPLICAS/);
  });

  it('takes over from a console whose clock is ahead', async (t) => {
    const servers = await serversOf(t);
    const server = await servers.redisNode();
    const client = clientOf(servers, server);
    const following = await follow(servers, seedOf(server));
    void following.start(following.backups, 3_600_000);
    await following.saved();
    await following.stop();
    const resumes = await field(client, 'sync_partial_ok');
    void following.start();
    await waitFor(async () => (await field(client, 'sync_partial_ok')) !== resumes);
  });

  it('refuses a primary that would count it', async (t) => {
    const servers = await serversOf(t);
    const server = await servers.redisNode({ settings: { 'min-replicas-to-write': '1' } });
    const following = await follow(servers, seedOf(server));
    assert.equal(((await following.start()) as AppError).code, 'blocked');
    assert.equal(await field(clientOf(servers, server), 'sync_partial_ok'), '0');
  });

  it('says that a server without PSYNC cannot be followed', async (t) => {
    const servers = await serversOf(t);
    const following = await follow(
      servers,
      seedOf(await servers.redisNode({ settings: { 'rename-command': 'PSYNC ""' } })),
    );
    assert.equal(((await following.start()) as AppError).text?.key, 'backup.stream-withheld');
  });

  it('stays attached while the store fails, and lets go of the server when its memory is full', async (t) => {
    const servers = await serversOf(t);
    const server = await servers.redisNode();
    const client = clientOf(servers, server);
    const following = await follow(servers, seedOf(server));
    const { backups } = following;
    let fault = (): Promise<unknown> => Promise.resolve();
    const find: BackupCatalogue['find'] = (id) => fault().then(() => backups.stream.find(id));
    const ended = following.start({ ...backups, stream: { ...backups.stream, find } });
    await following.saved();
    let failures = 0;
    fault = () => ((failures += 1) <= 6 ? Promise.reject(new Error('The disk is full.')) : Promise.resolve());
    await client.set('a', '<meanwhile>');
    const beforeMs = await following.saved();
    assert.deepEqual(await wordsAt(following, beforeMs), ['meanwhile']);

    const hanging = Promise.withResolvers<void>();
    fault = () => hanging.promise;
    const value = 'x'.repeat(2e6);
    await waitFor(async () => (await client.set('a', value)) && !(await isFollowed(client)), { intervalMs: 10 });
    hanging.resolve();
    assert.equal(((await ended) as AppError).code, 'limited');
    assert.ok(findRedisRestorePoint(await following.coverage(), beforeMs).possible);
  });

  it('follows a cluster through a failover and into a new shard without another full backup', async (t) => {
    const servers = await serversOf(t);
    const cluster = await servers.redisCluster({ replicas: [0, 0, 1], nodeTimeoutMs: 15_000 });
    const added = await servers.redisNode({ cluster: {} });
    const [first, , third, replica, newcomer] = [...cluster.nodes, added].map((each) => clientOf(servers, each));
    const following = await follow(servers, cluster.seeds);
    void following.start();
    await following.saved();
    await third!.set('a', '<before>'); // slot 15495
    await promoteReplica((...words) => replica!.call(...words));
    await waitFor(() => replica!.set('a', '<promoted>'));

    const { port, busPort } = cluster.nodes[0]!;
    await newcomer!.call('CLUSTER', 'MEET', '127.0.0.1', port, busPort!);
    await waitFor(() => isFollowed(newcomer!));
    const [from, to] = await Promise.all(
      [first!, newcomer!].map((each) => each.call('CLUSTER', 'MYID') as Promise<string>),
    );
    await waitFor(async () => ((await newcomer!.call('CLUSTER', 'INFO')) as string).includes('cluster_state:ok'));
    await waitFor(() => newcomer!.call('CLUSTER', 'SETSLOT', 3300, 'IMPORTING', from!));
    await waitFor(() => first!.call('CLUSTER', 'SETSLOT', 3300, 'MIGRATING', to!));
    for (const each of [newcomer!, first!]) await each.call('CLUSTER', 'SETSLOT', 3300, 'NODE', to!);
    await newcomer!.set('b', '<moved>');
    await waitFor(async () => {
      const atMs = await following.saved();
      const answer = findRedisRestorePoint(await following.coverage(), atMs);
      return answer.possible && answer.point.shards.at(-1)?.ranges[0]?.from === 3300;
    });
    assert.deepEqual(await wordsAt(following, await following.saved()), ['before', 'promoted', 'moved']);
    assert.equal(following.bases(), 1);
  });
});
