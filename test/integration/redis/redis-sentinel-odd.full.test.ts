// Redis under Sentinel when something is odd: names beside addresses, addresses with new owners, a second primary, a console that was paused.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chooseShardBackupSources } from '../../../main/backup/redis/copy/shard-sources.ts';
import { restoreKeys } from '../../../main/backup/redis/restore/restore-keys.ts';
import { SlotOwners } from '../../../main/servers/redis/keys/slot-owners.ts';
import { systemClock } from '../../../main/kit/system-clock.ts';
import { createRedisAccess } from '../../../main/servers/redis/create-redis-access.ts';
import { sendSentinelMonitor } from '../../../main/runbooks/redis/sentinel-monitor/watched.ts';
import { countKnownSentinels, sentinelMasterReports } from '../../../shared/sentinel.ts';
import { lossOf, namesOf, open, refusal, twoConsoles } from '../../fixtures/processes/lease-consoles.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { writingRedis } from '../../fixtures/writing-access.ts';
import { readingOf, startBench } from '../../fixtures/bench/start-bench.ts';

const servers = await testServers();
const setup = await servers.redisSentinel();
const sentinel = { master: setup.name };
const { lifetime } = servers;
const accessTo = (seeds: readonly string[], more: Partial<Parameters<typeof createRedisAccess>[0]> = {}) =>
  createRedisAccess({ target: { seeds: [...seeds], sentinel }, lifetime, clock: systemClock, ...more });
const redis = accessTo(setup.seeds);

test('whoever asks while another one asks is answered, too', async () => {
  await redis.read();
  const groups = await Promise.all([redis.sentinels(), redis.read(), redis.sentinels(), redis.sentinels()]);
  for (const each of groups) {
    const group = 'summary' in each ? each.summary.sentinel! : each;
    assert.equal(sentinelMasterReports(group).length, 3);
  }
});

test('a paused console loses its lease to another one, which the Sentinels keep for it', async () => {
  const [ada, grace] = await twoConsoles(servers, { redisSeeds: setup.seeds, sentinel });
  await open(ada, namesOf('redis'));
  assert.equal((await ada.ask({ do: 'write', area: 'redis', value: 'ada' })).error, null);
  ada.child.kill('SIGSTOP');
  refusal(await grace.ask({ do: 'open', names: namesOf('redis') }));
  const takeOver = 'her laptop is closed';
  await waitFor(async () => (await grace.ask({ do: 'open', names: namesOf('redis'), takeOver })).error === null, {
    intervalMs: 1000,
    what: 'the paused holder counts as silent',
  });
  ada.child.kill('SIGCONT');
  assert.match(await lossOf(ada), /was lost/);
  assert.equal((await grace.ask({ do: 'write', area: 'redis', value: 'grace' })).error, null);
  await grace.ask({ do: 'close' });
});

test('only the primary that the Sentinels lead to is copied, and written to', async () => {
  const { nodes, summary } = await redis.read();
  const stray = Object.keys(nodes).find((id) => id !== summary.askedNode)!;
  await writingRedis(redis, lifetime).command(stray, ['REPLICAOF', 'NO', 'ONE']);
  const reading = await redis.read();
  assert.equal(reading.nodes[stray]!.role, 'primary');
  const copied = chooseShardBackupSources(reading, 'primary').map(({ node }) => node.id);
  assert.deepEqual(copied, [summary.askedNode]);
  const owners = await SlotOwners.read(redis);
  assert.equal(owners.find(Buffer.from('a')), summary.askedNode);
  await waitFor(async () => (await redis.read()).nodes[stray]!.replicationLink === 'up');
});

test('a primary that only this console does not reach is not taken for lost', async () => {
  const primary = setup.nodes[0]!.port;
  const bench = await startBench({
    dataFolder: await servers.newFolder('data'),
    lifetime,
    redisSeeds: setup.seeds,
    sentinel,
    addressMap: { [`127.0.0.1:${primary}`]: '127.0.0.1:1' },
  });
  for (const mode of ['force', 'plain']) {
    const plan = await bench.plan('redis.sentinel-failover', { mode });
    assert.deepEqual(readingOf(plan, 'primary'), { ok: false, key: 'primary.unread' });
  }
});

test('a password that a Sentinel could not read again is not given to it', async () => {
  const dataFolder = await servers.newFolder('data');
  const bench = await startBench({ dataFolder, lifetime, redisSeeds: setup.seeds, sentinel });
  const context = { ...bench.context, redis: writingRedis(accessTo(setup.seeds, { password: 'two words' }), lifetime) };
  const [asked] = (await redis.sentinels()).sentinels;
  const wanted = { master: 'other', address: '127.0.0.1:1', quorum: 1, options: {} };
  await assert.rejects(sendSentinelMonitor(context, { id: asked!.id, label: '' }, wanted), { code: 'bad_request' });
  await assert.rejects(bench.context.redis!.command(asked!.id, ['SENTINEL', 'MASTER', 'other']));
});

test('a restore whose primary dies goes on at the next one, with all keys', async () => {
  const keys = 8000;
  const client = setup.nodes[0]!.connect();
  await client.flushall();
  await client.mset(Array.from({ length: keys }, (_, number) => [`key:${number}`, 'x'.repeat(200)]).flat());
  const dataFolder = await servers.newFolder('data');
  const bench = await startBench({ dataFolder, lifetime, redisSeeds: setup.seeds, sentinel });
  const set = await bench.catalogue.open((await bench.take()).id);
  // The replica that is read has just been synchronised anew, and gets the newest writes only a moment later.
  assert.deepEqual(
    set.manifest.redis!.shards.map((shard) => shard.keys),
    [keys],
  );
  await client.flushall();
  client.disconnect();
  let killing: Promise<void> | undefined;
  let read = 0;
  // While most keys are still to be sent. Later, the primary might have answered for all of them.
  const filter = (): boolean => {
    read += 1;
    if (read === keys / 2) killing = setup.nodes[0]!.kill();
    return true;
  };
  await restoreKeys({
    redis: writingRedis(redis, lifetime),
    set,
    inSet: set.manifest.redis!,
    clock: systemClock,
    filter,
    database: null,
    shiftsToMs: null,
    signal: new AbortController().signal,
    conflict: 'replace',
    onKeys: () => undefined,
    onAgain: () => undefined,
  });
  await killing;
  const { summary, nodes } = await redis.read();
  assert.notEqual(nodes[summary.askedNode]!.port, setup.nodes[0]!.port);
  assert.equal(await redis.command(summary.askedNode, ['DBSIZE']), keys);
  await setup.nodes[0]!.restart();
});

test('a dead Sentinel that has a name and an address counts once', async () => {
  await setup.sentinels[2]!.kill();
  const named = accessTo(setup.seeds.map((seed) => seed.replace('127.0.0.1', 'localhost')));
  const { summary } = await named.read();
  assert.equal(countKnownSentinels(summary.sentinel!), 3);
  assert.equal((await named.leases.voterIds()).length, 3);
  await setup.sentinels[2]!.restart();
});

test('where the profile’s own Sentinel is silent, only those count that were there before', async () => {
  const [first] = (await redis.sentinels()).sentinels;
  const address = `127.0.0.1:${first!.port}`;
  const leadThere = accessTo(['127.0.0.1:1'], { known: { [first!.runId]: address } });
  assert.equal((await leadThere.read()).summary.state, 'ok');
  const leadAstray = accessTo(['127.0.0.1:1'], { known: { ['0'.repeat(40)]: address } });
  await assert.rejects(leadAstray.read());
});

test('the dead primary stays in the reading while a Sentinel still turns the replicas to the next one', async () => {
  const password = 'of-the-servers';
  const theirs = await servers.redisSentinel({ sentinels: 1, password });
  const [dead, ...replicas] = theirs.nodes;
  const access = accessTo(theirs.seeds, { password });
  const before = (await access.read()).summary.askedNode;
  // The one that is not chosen cannot log in to the other, so the failover lasts until its timeout.
  for (const replica of replicas) {
    const client = replica.connect();
    await client.config('SET', 'masterauth', 'an old password').finally(() => client.disconnect());
  }
  const [watcher] = (await access.sentinels()).sentinels;
  const longer = ['SENTINEL', 'SET', theirs.name, 'failover-timeout', '30000'] as const;
  await writingRedis(access, lifetime).command(watcher!.id, longer);
  await dead!.kill();
  const { nodes, summary } = await waitFor(async () => {
    const reading = await access.read();
    const { askedNode } = reading.summary;
    const isTurned = Object.values(reading.nodes).some(({ id, primary }) => id !== before && primary === askedNode);
    const isUnderWay = sentinelMasterReports(reading.summary.sentinel!)[0]?.failoverState === 'reconf_slaves';
    return askedNode !== before && isTurned && isUnderWay && reading;
  });
  assert.deepEqual([nodes[before]?.presence, nodes[before]?.primary], ['down', summary.askedNode]);
  await theirs.stop();
});
