// A Redis is healthy only while it serves its clients, and Marsad can help one that does not. An application with a connection of its own
// is the judge: the board has to name the error that this application gets.

import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { fleetEventsBetween, initialFleetState, withFleetProblems } from '../../../main/fleet/state.ts';
import { startRedisNode, type RedisNodeHandle } from '../../../main/lab/servers/redis-node.ts';
import { formatAddress } from '../../../shared/address.ts';
import type { Problem } from '../../../shared/model/health.ts';
import { say } from '../../../shared/text.ts';
import { ENGLISH_ENGINE_TEXTS } from '../../../shared/texts/texts.ts';
import { backupsView, stateAfter, TEST_PROFILE } from '../../fixtures/fleet-rows.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { assertEveryStepDone, readingOf, startBench, type Bench } from '../../fixtures/bench/start-bench.ts';

const LAB = initialFleetState({ ...TEST_PROFILE, environment: 'lab' }, false, 1000);
const SHOP = { name: 'shop', password: 'of-the-shop', rules: '~* +@all' };
const servers = await testServers();

async function benchOn(...nodes: readonly RedisNodeHandle[]): Promise<Bench> {
  const dataFolder = await servers.newFolder('bench');
  return startBench({ dataFolder, lifetime: servers.lifetime, redisSeeds: nodes.map(formatAddress) });
}

async function problemsOn({ context }: Bench): Promise<readonly Problem[]> {
  const reading = await context.redis!.read();
  const { problems } = withFleetProblems(stateAfter({ redis: { kind: 'read', reading } }, LAB), backupsView());
  return Object.values(problems).filter(({ area }) => area === 'redis');
}

/** Each call reads the servers once, and returns all events so far. */
function eventsOn({ context }: Bench) {
  const events = [];
  let state = LAB;
  return async () => {
    const before = state;
    state = stateAfter({ redis: { kind: 'read', reading: await context.redis!.read() } }, before);
    events.push(...fleetEventsBetween(before, state).map(({ title }) => say(ENGLISH_ENGINE_TEXTS, title)));
    return events;
  };
}

/** Sends the commands on one connection. Returns the code of the first error, or null. */
async function errorOf(node: RedisNodeHandle, ...commands: readonly (string | readonly string[])[]) {
  const client = node.connect().on('error', () => undefined);
  try {
    for (const command of commands) {
      const [name, ...parameters] = typeof command === 'string' ? command.split(' ') : command;
      await client.call(name!, ...parameters);
    }
    return null;
  } catch (error) {
    return (error as Error).message.split(' ')[0]!;
  } finally {
    client.disconnect();
  }
}

const writeAsShop = (node: RedisNodeHandle) => errorOf(node, `AUTH shop ${SHOP.password}`, 'SET cart 1');

const FAULTS = [
  ['NOREPLICAS', 'CONFIG SET min-replicas-to-write 1', 'CONFIG SET min-replicas-to-write 0'],
  ['OOM', 'CONFIG SET maxmemory 1', 'CONFIG SET maxmemory 0'],
  ['WRONGPASS', 'ACL SETUSER shop off', 'ACL SETUSER shop on'],
  ['NOPERM', 'ACL SETUSER shop -set', 'ACL SETUSER shop +set'],
] as const;

describe('Redis and its clients', () => {
  for (const [code, fault, repair] of FAULTS)
    test(`the board names ${code} for as long as the application gets it`, async () => {
      const node = await servers.redisNode({ users: [SHOP] });
      const bench = await benchOn(node);
      const events = eventsOn(bench);
      await events();
      assert.equal(await errorOf(node, fault), null);
      await waitFor(async () => {
        assert.equal(await writeAsShop(node), code);
        const isNamed = (await problemsOn(bench)).some(
          ({ id, health }) => id.endsWith(`/${code}`) && health === 'critical',
        );
        return isNamed && (await events()).includes(`${formatAddress(node)} began to reject clients with ${code}`);
      });
      assert.equal(await errorOf(node, repair), null);
      await waitFor(async () => (await writeAsShop(node)) === null && (await problemsOn(bench)).length === 0);
      await waitFor(
        async () => (await events()).at(-1) === `${formatAddress(node)} no longer rejects clients with ${code}`,
      );
    });

  test('the offer for NOPERM adds the missing command, and no other permission', async () => {
    const node = await servers.redisNode({ users: [SHOP] });
    await errorOf(node, 'ACL SETUSER shop resetkeys ~cart* -@all +@read -strlen');
    const bench = await benchOn(node);
    let offer;
    await waitFor(async () => {
      assert.equal(await writeAsShop(node), 'NOPERM');
      offer = (await problemsOn(bench)).find(({ id }) => id.endsWith('/NOPERM'))?.runbook;
      return offer !== undefined;
    });
    assert.equal((await bench.run(offer.id, offer.parameters)).run.status, 'done');
    assert.equal(await writeAsShop(node), null);
    for (const command of ['DEL cart', 'STRLEN cart', 'GET other'])
      assert.equal(await errorOf(node, `AUTH shop ${SHOP.password}`, command), 'NOPERM', command);
  });

  test('a flush is an event, and the deletion of some keys is none', async () => {
    const node = await servers.redisNode();
    const each = (count: number, call: string) => ['EVAL', `for key = 1, ${count} do redis.call(${call}) end`, '0'];
    await errorOf(node, each(900, '"SET", key, 1'));
    const events = eventsOn(await benchOn(node));
    await events();
    await errorOf(node, each(300, '"DEL", key'));
    assert.deepEqual(await events(), []);
    await errorOf(node, 'FLUSHALL');
    assert.deepEqual(await events(), [`The number of keys on ${formatAddress(node)} fell from 600 to 0`]);
  });

  test('the link of a replica that is down is unknown', async () => {
    const primary = await servers.redisNode();
    const replica = await servers.redisNode({ settings: { replicaof: `${primary.host} ${primary.port}` } });
    const { context } = await benchOn(primary);
    const row = async () => (await context.redis!.read()).nodes[formatAddress(replica)];
    await waitFor(async () => (await row())?.replicationLink === 'up');
    await replica.kill();
    await waitFor(async () => (await row())?.presence === 'down');
    assert.equal((await row()).replicationLink, null);
  });

  test('the mistakes of an application are no refusal', async () => {
    const node = await servers.redisNode({ users: [SHOP] });
    const bench = await benchOn(node);
    const rateLimiter = ['EVAL', 'return redis.error_reply("LIMITED slow down")', '0'];
    assert.equal(await errorOf(node, 'AUTH shop mistyped'), 'WRONGPASS');
    // Twice the time after which a refusal is reported.
    for (const untilMs = performance.now() + 3000; performance.now() < untilMs;) {
      assert.equal(await writeAsShop(node), null);
      assert.equal(await errorOf(node, 'LPUSH cart 1'), 'WRONGTYPE');
      assert.equal(await errorOf(node, `EVALSHA ${'0'.repeat(40)} 0`), 'NOSCRIPT');
      assert.equal(await errorOf(node, 'SET cart'), 'ERR');
      assert.equal(await errorOf(node, rateLimiter), 'LIMITED');
      const refusals = (await problemsOn(bench)).filter(({ id }) => id.startsWith('redis.refuses-clients'));
      assert.deepEqual(refusals, []);
    }
  });

  test('a primary that turns Marsad away like everybody else is not taken for a lost one', async () => {
    const primary = await servers.redisNode({ settings: { 'busy-reply-threshold': '20' } });
    const replica = await servers.redisNode({ settings: { replicaof: `${primary.host} ${primary.port}` } });
    const bench = await benchOn(replica);
    const named = (kind: RegExp, on = bench) =>
      waitFor(async () => (await problemsOn(on)).some(({ id }) => kind.test(id)), { what: String(kind) });
    await waitFor(async () => (await bench.context.redis!.read()).summary.health === 'healthy');

    void errorOf(primary, ['EVAL', 'while true do end', '0']);
    await named(/^redis\.refuses-clients\/.*\/BUSY$/);
    assertEveryStepDone(await bench.run('redis.kill-script'));

    assert.equal(await errorOf(primary, 'CONFIG SET maxclients 1'), null);
    await named(/^redis\.rejected\//, await benchOn(replica));
  });

  test('a busy script or function is ended, unless it has written', async () => {
    const node = await servers.redisNode({ settings: { 'busy-reply-threshold': '20' } });
    const bench = await benchOn(node);
    const library = '#!lua name=shop\nredis.register_function("spin", function() while true do end end)';
    assert.equal(await errorOf(node, ['FUNCTION', 'LOAD', library]), null);
    const block = async (...command: readonly string[]): Promise<void> => {
      void errorOf(node, command);
      await waitFor(async () => (await errorOf(node, 'GET cart')) === 'BUSY');
    };

    await block('FCALL', 'spin', '0');
    assertEveryStepDone(await bench.run('redis.kill-script'));
    assert.equal(await errorOf(node, 'SET cart 1'), null);

    await block('EVAL', 'while true do end', '0');
    assertEveryStepDone(await bench.run('redis.command', { command: 'script kill' }));
    await waitFor(async () => (await errorOf(node, 'SET cart 1')) === null);

    await block('EVAL', 'redis.call("SET", "cart", 2) while true do end', '0');
    const { run } = await bench.run('redis.kill-script');
    await node.kill();
    assert.deepEqual([run.status, run.error?.text?.key], ['failed', 'redis.script-unkillable']);
  });

  test('a cluster whose nodes all came back at new addresses is reconnected, and no shard is given up', async () => {
    const cluster = await servers.redisCluster({ replicasPerPrimary: 0, nodeTimeoutMs: 1000 });
    await Promise.all(cluster.nodes.map((node) => errorOf(node, 'CLUSTER SAVECONFIG')));
    await Promise.all(cluster.nodes.map((node) => node.stop()));
    const moved = await Promise.all(
      cluster.nodes.map(({ folder }) => startRedisNode({ folder, cluster: { nodeTimeoutMs: 1000 } })),
    );
    for (const node of moved) servers.lifetime.add(() => node.stop());
    const bench = await benchOn(...moved);

    const problems = await waitFor(async () => {
      const found = await problemsOn(bench);
      return found.some(({ id }) => id === 'redis.cluster-fail') && found;
    });
    assert.deepEqual(
      problems.filter(({ id }) => /moved|down/.test(id)).map(({ id, runbook }) => [id, runbook?.id]),
      [['redis.nodes-moved', 'redis.meet-nodes']],
    );
    // Each reading takes the map of another node, which has the former address of the seed that answered first.
    const fresh = await benchOn(...moved);
    const addresses = async () =>
      Object.values((await fresh.context.redis!.read()).nodes)
        .map(formatAddress)
        .toSorted();
    const present = moved.map(formatAddress).toSorted();
    await waitFor(async () => String(await addresses()) === String(present));
    for (const _ of moved) assert.deepEqual(await addresses(), present);
    const address = formatAddress(moved[1]!);
    // A node is known by its new address once that seed has answered.
    const giveUp = await waitFor(() => bench.plan('redis.give-up-shard', { node: address, consent: address }));
    assert.deepEqual(readingOf(giveUp, 'check-lost'), { ok: false, key: 'lost.moved' });
    const outsider = await servers.redisNode({ cluster: {} });
    await assert.rejects(bench.plan('redis.meet-nodes', { servers: formatAddress(outsider) }), { code: 'bad_request' });

    // This console knows one node only, which is too few to keep a lease.
    const others = moved.slice(1).map(formatAddress).join(', ');
    assertEveryStepDone(await (await benchOn(moved[0]!)).run('redis.meet-nodes', { servers: others }));
    const replies = await Promise.all(moved.map((node) => errorOf(node, 'SET cart 1')));
    assert.deepEqual(replies.toSorted(), ['MOVED', 'MOVED', null]);
    await waitFor(async () => !(await problemsOn(bench)).some(({ health }) => health === 'critical'));
  });

  test('no shard is given up as lost before its peers have begun to suspect the node that moved', async () => {
    const nodeTimeoutMs = 600_000;
    const cluster = await servers.redisCluster({ replicasPerPrimary: 0, nodeTimeoutMs });
    await Promise.all(cluster.nodes.map((node) => errorOf(node, 'CLUSTER SAVECONFIG')));
    await Promise.all(cluster.nodes.map((node) => node.stop()));
    const moved = await Promise.all(
      cluster.nodes.map(({ folder }) => startRedisNode({ folder, cluster: { nodeTimeoutMs } })),
    );
    for (const node of moved) servers.lifetime.add(() => node.stop());
    const bench = await benchOn(...moved);
    // One of them is the seed that answered first, which the console has never missed.
    for (const id of cluster.byId.keys())
      await waitFor(async () => {
        const plan = await bench.plan('redis.give-up-shard', { node: id });
        return readingOf(plan, 'check-lost').key === 'lost.moved';
      });
  });

  test('a console that still reaches the nodes says that their peers dial other addresses', async () => {
    const { nodes } = await servers.redisCluster({ replicasPerPrimary: 0, nodeTimeoutMs: 1000 });
    const bench = await benchOn(...nodes);
    const saysMoved = async () => (await problemsOn(bench)).some(({ id }) => id === 'redis.nodes-moved');
    assert.equal(await saysMoved(), false);
    await Promise.all(nodes.map((node) => errorOf(node, 'CLUSTER SAVECONFIG')));
    await Promise.all(nodes.map((node) => node.kill()));
    for (const node of nodes) {
      const file = join(node.folder, 'nodes.conf');
      await writeFile(file, (await readFile(file, 'utf8')).replaceAll(' 127.0.0.1:', ' 127.0.9.1:'));
      await node.restart();
    }
    await waitFor(saysMoved, { what: 'the board names the cause' });
    assertEveryStepDone(await bench.run('redis.meet-nodes'));
    const replies = await Promise.all(nodes.map((node) => errorOf(node, 'SET cart 1')));
    assert.deepEqual(replies.toSorted(), ['MOVED', 'MOVED', null]);
    await waitFor(async () => !(await saysMoved()));
  });
});
