// Counts the commands and round trips of the main jobs at a proxy, and fails when they grow. Each job is planned and run by a new console,
// as on the command line. If a job needs more on purpose, raise its ceiling and say why in the commit.
//
// The counts must not depend on the machine's speed. So the console's clocks stand still, and nothing is read again for its age. What
// timers and wait loops send is left out: see TIMED and POLLS.

import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { systemClock } from '../../../main/kit/system-clock.ts';
import { followBench } from '../../fixtures/backup/follow-bench.ts';
import { assertDone, startBench, type Bench, type Parameters } from '../../fixtures/bench/start-bench.ts';
import { logCommands, type SentCommand } from '../../fixtures/network/command-log.ts';
import { STEADY_SET } from '../../fixtures/clocks/election-timeout.ts';
import { STEADY_CLUSTER, testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

/**
 * Commands on keys share the round trip of their pipeline. Any other command counts as a round trip of its own, because timing decides
 * which of them travel together. `npm run bench -- desk` measures how many a job waits for in turn.
 */
const CEILINGS = {
  'MongoDB backup': { commands: 63, roundTrips: 63 },
  'MongoDB restore': { commands: 70, roundTrips: 70 },
  'MongoDB revert': { commands: 66, roundTrips: 66 },
  'MongoDB reindex': { commands: 32, roundTrips: 32 },
  'MongoDB failover': { commands: 13, roundTrips: 13 },
  'Redis backup': { commands: 20, roundTrips: 20 },
  'Redis restore': { commands: 202, roundTrips: 54 },
  'Redis revert': { commands: 239, roundTrips: 41 },
  'Redis failover': { commands: 41, roundTrips: 41 },
};
type Job = keyof typeof CEILINGS;

/** Documents or keys. */
const ITEMS = 50;

/** Left out of every job. */
const TIMED: readonly RegExp[] = [
  // How many connections are opened depends on which commands meet.
  /^handshake|"endSessions"|^CLIENT (?:SETNAME|ID)\b/i,
  // The driver monitors each member with hello, and jobs poll it while they wait for a majority.
  /^admin \{"(?:hello|ismaster)"/,
  // The watch for outages repeats MongoDB's readings by a timer, and callers that meet share one.
  /"activeIndexBuilds"|^admin \{"(?:replSetGetStatus|getDiagnosticData|dbStats|currentOp|getLog)"/,
  // A lease has a heartbeat. That of Redis is CLIENT SETNAME.
  /^marsad \{"update":"leases".*"beat"/,
  // The harm check samples MongoDB by a timer, and nothing else has this time limit.
  /"maxTimeMS":2500|"write-probe"/,
  // A run repeats these markers, by which other consoles recognise its work.
  /^LOLWUT|^DBSIZE|^admin \{"features"/,
  // A backup of Redis acts as a replica, which acknowledges every second.
  /^REPLCONF ACK/,
];

/** What the wait loops of one job repeat. Both failovers also time a write probe, and wait for the clients to return. */
const POLLS: Partial<Record<Job, RegExp>> = {
  'MongoDB reindex': /"listIndexes"/,
  'MongoDB failover': /"probe_|"\$currentOp"|"replSetStepUp"/,
  'Redis failover': /marsad:probe:|^ping|^CLUSTER (?:SLOTS|NODES)|^ROLE|^CLIENT LIST/,
};

function withoutTimed(commands: readonly SentCommand[], polls?: RegExp): readonly SentCommand[] {
  // The readings of Redis have connections of their own.
  const reading = new Set(
    commands.filter(({ text }) => text.startsWith('INFO server clients ')).map((each) => each.connection),
  );
  // The harm check samples Redis with these two commands in one pipeline.
  const samples = [...Map.groupBy(commands, ({ batch }) => batch).values()].flatMap((own) =>
    own.flatMap((each, at) =>
      each.text === 'INFO' && own[at + 1]?.text === 'INFO commandstats' ? [each, own[at + 1]] : [],
    ),
  );
  return commands
    .filter((each) => !reading.has(each.connection) && !samples.includes(each))
    .filter(({ text }) => !TIMED.some((form) => form.test(text)) && !polls?.test(text));
}

function assertWithinCeiling(job: Job, sent: readonly SentCommand[]): void {
  const counted = withoutTimed(sent, POLLS[job]);
  const trips = new Set(counted.map((each) => (each.text.includes(' item:') ? each.batch : each)));
  const [found, ceiling] = [{ commands: counted.length, roundTrips: trips.size }, CEILINGS[job]];
  const forms = Map.groupBy(counted, ({ text }) => text.replace(/ item:[^]*/, ' item:*').slice(0, 100));
  const list = [...forms].map(([text, all]) => `${all.length} × ${text}`).join('\n');
  assert.ok(found.commands > 0, 'the job went past the proxy');
  assert.ok(
    found.commands <= ceiling.commands && found.roundTrips <= ceiling.roundTrips,
    `${job} took ${JSON.stringify(found)}, and may take ${JSON.stringify(ceiling)}:\n${list}`,
  );
}

const servers = await testServers();
const { lifetime } = servers;

async function deploymentOf(system: 'redis' | 'mongo', handles: readonly { port: number }[], replicaSet?: string) {
  const ports = handles.map(({ port }) => port);
  const { commands, ...proxied } = await logCommands(lifetime, system, ports);
  const dataFolder = await servers.newFolder();
  const open = (target: object, more = {}) =>
    startBench({
      dataFolder,
      lifetime,
      profile: { [system]: { ...target, ...(replicaSet && { replicaSet }) } },
      ...more,
    });
  return {
    /** Its commands are not counted. */
    direct: await open({ seeds: ports.map((port) => `127.0.0.1:${port}`) }),
    async count(t: TestContext, job: Job, runbookId: string, parameters: Parameters = {}) {
      const own = lifetime.child(job);
      const [nowMs, steadyMs] = [Date.now(), performance.now()];
      const steady = t.mock.method(performance, 'now', () => steadyMs);
      commands.length = 0;
      try {
        const bench = await open(proxied, { lifetime: own, clock: { now: () => nowMs, sleep: systemClock.sleep } });
        assertDone(await bench.run(runbookId, parameters));
      } finally {
        await own.dispose();
        steady.mock.restore();
      }
      assertWithinCeiling(job, commands);
    },
  };
}

async function mongoShop(members = [{}]) {
  const set = await servers.mongoSet({ ...STEADY_SET, members });
  const client = await set.connect();
  lifetime.add(() => client.close());
  const orders = client.db('shop').collection<{ _id: number; total: number }>('orders');
  await orders.createIndex({ total: 1 });
  await orders.insertMany(Array.from({ length: ITEMS }, (_, _id) => ({ _id, total: _id })));
  return { client, orders, ...(await deploymentOf('mongo', set.members, set.name)) };
}

async function redisShop() {
  const node = await servers.redisNode();
  const client = node.connect();
  lifetime.add(() => client.disconnect());
  const setAll = (value: string) => client.mset(Array.from({ length: ITEMS }, (_, n) => [`item:${n}`, value]).flat());
  await setAll('right');
  return { client, setAll, ...(await deploymentOf('redis', [node])) };
}

/** Waits until no check of the plan has to wait, which it would do for ever by clocks that stand still. */
const untilReady = (bench: Bench, runbookId: string, parameters: Parameters = {}) =>
  waitFor(async () =>
    (await bench.plan(runbookId, parameters)).steps.every(
      ({ reading }) => reading?.ok !== false && !reading?.passesWithinMs,
    ),
  );

test('a backup and a restore of Redis stay within their counts', async (t) => {
  const { client, count } = await redisShop();
  await count(t, 'Redis backup', 'backup.take');
  await client.flushall();
  await count(t, 'Redis restore', 'backup.restore', { set: 'newest' });
});

test('a backup and a restore in place of MongoDB stay within their counts', async (t) => {
  const { count } = await mongoShop();
  await count(t, 'MongoDB backup', 'backup.take');
  await count(t, 'MongoDB restore', 'backup.restore', { set: 'newest', mode: 'in-place' });
});

test('a revert of Redis stays within its counts @full', async (t) => {
  const { setAll, direct, count } = await redisShop();
  const followed = await followBench(direct, lifetime);
  const from = new Date(await followed.settledMs()).toISOString();
  await setAll('wrong');
  const to = new Date(await followed.settledMs()).toISOString();
  await count(t, 'Redis revert', 'backup.revert', { from, to });
  await followed.stop();
});

test('a revert and a reindex of MongoDB stay within their counts @full', async (t) => {
  const { client, orders, direct, count } = await mongoShop();
  const now = async (): Promise<string> => {
    const note = { appendOplogNote: 1, data: {}, writeConcern: { w: 'majority' } };
    const { operationTime } = await client.db('admin').command(note);
    return `${operationTime.t}.${operationTime.i}`;
  };
  await direct.take({ verify: 'false' });
  const from = await now();
  await orders.updateMany({}, { $set: { total: -1 } });
  const to = await now();
  assertDone(await direct.run('backup.oplog-slice'));
  await count(t, 'MongoDB revert', 'backup.revert', { from, to });
  await count(t, 'MongoDB reindex', 'mongo.reindex', { namespace: 'shop.orders', index: 'total_1' });
});

test('a failover of Redis stays within its counts @full', async (t) => {
  const { nodes } = await servers.redisCluster(STEADY_CLUSTER);
  const { direct, count } = await deploymentOf('redis', nodes);
  const replica = nodes[3]!.connect();
  lifetime.add(() => replica.disconnect());
  const parameters = { replica: String(await replica.call('CLUSTER', 'MYID')) };
  await untilReady(direct, 'redis.failover', parameters);
  await count(t, 'Redis failover', 'redis.failover', parameters);
});

test('a failover of MongoDB stays within its counts @full', async (t) => {
  const { direct, count } = await mongoShop([{}, {}, {}]);
  await untilReady(direct, 'mongo.failover');
  await count(t, 'MongoDB failover', 'mongo.failover');
});
