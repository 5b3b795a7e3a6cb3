// The behaviours of MongoDB that a safety check or a verdict relies on. Each is brought about on real servers, and read as Marsad reads it.
// The rows share one replica set and run in this order, so each undoes what it did, and those that end servers come last.
// The formats of the oplog have their own recordings of each version, in test/fixtures/oplog.

import assert from 'node:assert/strict';
import { MongoClient, type Document } from 'mongodb';
import { startMongod } from '../../../main/lab/servers/mongod.ts';
import { readMongoHarmSample } from '../../../main/runbooks/engine/harm/mongo-sample.ts';
import { indexHiddenSinceMs } from '../../../main/runbooks/mongo/drop-index/watched.ts';
import { hasCommitInCurrentTerm } from '../../../main/runbooks/mongo/members/configuration.ts';
import { inspectJoiningMember } from '../../../main/runbooks/mongo/members/newcomer.ts';
import { readMemberStartOptions } from '../../../main/runbooks/mongo/members/start-options.ts';
import { nextUnblockCommand, type MemberBlock } from '../../../main/runbooks/mongo/unblock/blocks.ts';
import { readCompatibilityVersion } from '../../../main/servers/mongo/collections/needed-version.ts';
import { hasMajority } from '../../../main/servers/mongo/majority.ts';
import { parseLoginHistory, readClientLogins } from '../../../main/servers/mongo/reading/sign-ins.ts';
import { runningOperations } from '../../../main/steps/mongo-operations.ts';
import {
  findMissingPrivileges,
  memberWithLeastFreeDisk,
  privilegesForOplogReplay,
} from '../../../main/steps/mongo-primary.ts';
import { seriesOf } from '../../../shared/model/server-version.ts';
import { blockingChecks } from '../../../shared/model/runs/verdict.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { overrunOplog } from '../../prove/outages/twins/mongo-site.ts';
import type { Scene } from './scene.ts';

interface Behaviour {
  readonly behaviour: string;
  readonly reliedOnBy: string;
  holds(scene: Scene): Promise<unknown>;
}

type Member = Scene['primary'];

const ignore = (): null => null;
const ALL = { writeConcern: { w: 3 } };

/** Lifts the block by the command that `mongo.unblock` would send, and sees it gone. */
async function lift({ ask, client }: Member, block: MemberBlock, target = ''): Promise<void> {
  const next = await nextUnblockCommand(block, ask, target);
  assert.ok(next, `${block} is found`);
  await client.db(next.database ?? 'admin').command(next.command);
  await waitFor(async () => (await nextUnblockCommand(block, ask, target)) === null);
}

const clientAt = ({ own }: Scene, { address }: Member, login: string, more = ''): MongoClient =>
  own(new MongoClient(`mongodb://${login}${address}/?directConnection=true&retryWrites=false${more}`));

/** Repeats the request until the member is seen to refuse it. */
const untilRefused = (member: Member, kind: string, request: () => Promise<unknown>) =>
  waitFor(async () => {
    await request().catch(ignore);
    return (await member.row()).refusals?.find((each) => each.kind === kind);
  });

export const BEHAVIOURS: readonly Behaviour[] = [
  {
    behaviour:
      'replSetGetStatus and serverStatus tell votes, write majority, default write concern, lag and sync source',
    reliedOnBy: 'every check that keeps a majority, and the choice of a successor',
    async holds({ mongo, primary, secondary }) {
      const { voters, votersUp, writeMajority, defaultW, missing } = (await mongo.read()).summary;
      assert.deepEqual(
        [voters, votersUp, writeMajority, defaultW, missing],
        [3, 3, { up: 3, needed: 2 }, 'majority', []],
      );
      assert.ok((await primary.row()).electionId);
      await waitFor(async () => (await secondary.row()).syncSource !== null && (await secondary.figures()).lagMs === 0);
    },
  },
  {
    behaviour: 'serverStatus has the figures of connections, cache, queue and flow control',
    reliedOnBy: 'the limits of the board, and the checks that wait for a calm member',
    async holds({ primary }) {
      const figures: Document = await primary.figures();
      const names = ['connectionsAvailable', 'cacheMaxBytes', 'cacheDirtyBytes', 'queuedOperations', 'slowsWriters'];
      assert.deepEqual(
        names.filter((name) => figures[name] === null),
        [],
      );
    },
  },
  {
    behaviour: 'dbStats tells the free disk space, and getParameter the featureCompatibilityVersion',
    reliedOnBy: 'the checks of space, of an upgrade, and of what a restore can create',
    async holds({ bench, primary, secondary }) {
      assert.ok((await memberWithLeastFreeDisk(bench.context, [secondary.name]))!.freeBytes > 0);
      assert.equal(await readCompatibilityVersion(secondary.client), seriesOf((await primary.row()).version));
    },
  },
  {
    behaviour:
      'replSetGetConfig and replSetGetStatus tell whether a majority has the configuration, and a write of this term',
    reliedOnBy: 'every change of members',
    async holds({ primary }) {
      assert.equal((await primary.ask({ replSetGetConfig: 1, commitmentStatus: true }))['commitmentStatus'], true);
      const status = await primary.ask({ replSetGetStatus: 1 });
      assert.deepEqual([status, { ...status, term: status['term'] + 1 }].map(hasCommitInCurrentTerm), [true, false]);
    },
  },
  {
    behaviour: 'connectionStatus lists the privileges of the user',
    reliedOnBy: 'the check of privileges before a restore',
    async holds(scene) {
      const { primary } = scene;
      await primary.ask({ createUser: 'reader', pwd: 'reader', roles: ['readAnyDatabase'], ...ALL });
      const needs = privilegesForOplogReplay(['shop'], true);
      assert.deepEqual(await findMissingPrivileges(primary.client, needs), []);
      assert.ok((await findMissingPrivileges(clientAt(scene, primary, 'reader:reader@'), needs))!.length > 0);
    },
  },
  {
    behaviour: '$currentOp and the log tell who is connected with a login and without one, or that they cannot',
    reliedOnBy: 'requiring authentication, and retiring a user or a password',
    async holds(scene) {
      const { primary } = scene;
      const reports = clientAt(scene, primary, 'reader:reader@', '&appName=reports');
      await reports.db('shop').collection('orders').findOne();
      const stranger = clientAt(scene, primary, '', '&appName=stranger&minPoolSize=3');
      await stranger.db().command({ ping: 1 });
      assert.ok(parseLoginHistory((await primary.ask({ getLog: 'global' }))['log']).lastMs.has('admin.reader'));
      // A driver begins to wait for news with its second heartbeat. Until then, its monitor looks like a client without a login.
      await waitFor(
        async () => (await readClientLogins(primary.client)).unauthenticated.join() === 'stranger (127.0.0.1)',
      );
      assert.ok((await readClientLogins(primary.client)).byUser.get('admin.reader')?.applications.includes('reports'));

      // The drop of a user whose application has been idle for longer than the log reaches is still blocked.
      await stranger.close();
      await primary.ask({ clearLog: 'global' });
      const drop = { user: 'reader', change: 'drop' };
      const [blocked] = await waitFor(async () => {
        const checks = blockingChecks(await scene.bench.plan('mongo.change-user', drop));
        return checks.length > 0 && checks;
      });
      assert.match(String(blocked!.reason.values?.['applications']), /reports/);
      const isUnknown = blocked!.reason.key === 'unidentified.stop';
      assert.equal(
        (await scene.bench.plan('mongo.change-user', { ...drop, unidentified: 'go-on' })).blocked,
        !isUnknown,
      );
    },
  },
  {
    behaviour: 'failed logins, unauthorized writes and wtimeouts raise a counter, and the log has their reasons',
    reliedOnBy: 'the problems about refused clients, and the harm check',
    async holds(scene) {
      const { primary, passive } = scene;
      const signIn = () => clientAt(scene, primary, 'reader:wrong@').connect();
      assert.match((await untilRefused(primary, 'logins', signIn)).reason!, /reader@admin/);
      const orders = clientAt(scene, primary, 'reader:reader@').db('shop').collection('orders');
      assert.match(
        (await untilRefused(primary, 'writes', () => orders.insertOne({}))).reason!,
        /not authorized on shop/,
      );
      await passive.ask({ fsync: 1, lock: true });
      const impatient = { writeConcern: { w: 3, wtimeoutMS: 50 } };
      await untilRefused(primary, 'wtimeouts', () => primary.shop.collection('orders').insertOne({}, impatient));
      await passive.ask({ fsyncUnlock: 1 });
    },
  },
  {
    behaviour: 'serverStatus counts deleted, expired and rejected documents',
    reliedOnBy: 'the harm check, which tells a loss from deletions by clients',
    async holds({ bench, mongo, primary }) {
      const counters = async () =>
        (await readMongoHarmSample(bench.context, mongo, true, [])).servers.find(({ isPrimary }) => isPrimary)!
          .counters;
      const carts = await primary.shop.createCollection('carts', { validator: { at: { $type: 'date' } } });
      await carts.insertMany(Array.from({ length: 300 }, (_, n) => ({ n, at: new Date(0) })));
      const before = await counters();
      await carts.deleteMany({ n: { $lt: 200 } });
      await carts
        .insertMany(
          Array.from({ length: 20 }, () => ({})),
          { ordered: false },
        )
        .catch(ignore);
      await carts.createIndex({ at: 1 }, { expireAfterSeconds: 1 });
      await waitFor(async () => (await carts.countDocuments()) === 0);
      await waitFor(async () => {
        const after = await counters();
        const grown = (name: string): number => (after as Document)[name] - (before as Document)[name];
        assert.deepEqual([grown('deleted'), grown('expired'), grown('rejectedInserts')], [200, 100, 20]);
        return true;
      });
    },
  },
  {
    behaviour: 'hello tells whether a majority has the last write, and currentOp shows an fsync lock',
    reliedOnBy: 'the majority check of every run, a consistent backup, and mongo.unblock',
    async holds({ primary, secondary, passive }) {
      const { signal } = new AbortController();
      for (const { ask } of [secondary, passive]) await ask({ fsync: 1, lock: true });
      await primary.shop.collection('orders').insertOne({}, { writeConcern: { w: 1 } });
      assert.equal(await hasMajority(primary.client, signal), false);
      await waitFor(async () => (await secondary.row()).isFsyncLocked);
      for (const member of [secondary, passive]) await lift(member, 'fsync-lock');
      await waitFor(() => hasMajority(primary.client, signal));
    },
  },
  {
    behaviour: 'a write block and maintenance mode show, and can be lifted',
    reliedOnBy: 'the board, and mongo.unblock',
    async holds({ primary, passive }) {
      await primary.ask({ setUserWriteBlockMode: 1, global: true });
      await waitFor(async () => (await primary.row()).writeBlock);
      await lift(primary, 'write-block');
      await passive.ask({ replSetMaintenance: true });
      const { isInMaintenance, isTooStale } = await passive.view();
      assert.deepEqual([isInMaintenance, isTooStale], [true, false]);
      await lift(passive, 'maintenance');
    },
  },
  {
    behaviour: 'lockInfo tells which idle transaction a writer waits for',
    reliedOnBy: 'the cure that aborts a transaction, which must spare any other',
    async holds({ primary }) {
      const hold = async (name: string) => {
        await primary.shop.collection(name).insertOne({});
        const session = primary.client.startSession();
        session.startTransaction();
        await primary.shop.collection(name).updateOne({}, { $set: { held: true } }, { session });
        return session;
      };
      const [innocent, blocker] = [await hold('invoices'), await hold('stock')];
      const write = primary.shop.collection('stock').updateOne({}, { $set: { sold: true } });
      await waitFor(async () => {
        const waiter = (await primary.view()).operations?.find(({ kind }) => kind === 'waits');
        assert.deepEqual(waiter?.blockers, [String(blocker.id!.id.toUUID())]);
        return true;
      });
      await lift(primary, 'transaction', String(blocker.id!.id.toUUID()));
      await Promise.all([write, innocent.commitTransaction()]);
    },
  },
  {
    behaviour: '$currentOp shows a long operation, and killOp ends it',
    reliedOnBy: 'mongo.kill-operation, and the suspects of a slow member',
    async holds(scene) {
      const { primary, bench } = scene;
      const orders = clientAt(scene, primary, 'reader:reader@').db('shop').collection('orders');
      const report = orders.findOne({ $where: 'sleep(600000)' }).catch(({ code }) => code);
      const { id, namespace } = await waitFor(async () => (await primary.view()).longestWork);
      assert.deepEqual(
        (await runningOperations(bench.context, 1000)).map(({ opid }) => opid),
        [id],
      );
      await primary.ask({ killOp: 1, op: Number(id) });
      assert.deepEqual([namespace, await report], ['shop.orders', 11_601]);
    },
  },
  {
    behaviour: '$currentOp shows an index build that waits for its commit quorum',
    reliedOnBy: 'the cure that lowers the quorum, and every index build',
    async holds({ primary, passive }) {
      await passive.failPoint('stopReplProducer', 'alwaysOn');
      await passive.ask({ replSetMaintenance: true });
      const build = primary.shop.collection('orders').createIndex({ total: 1 });
      const waiting = await waitFor(async () =>
        (await primary.view()).operations?.find(({ kind }) => kind === 'awaits-quorum'),
      );
      await lift(primary, 'index-build', waiting.namespace);
      await build;
      await passive.failPoint('stopReplProducer', 'off');
      await passive.ask({ replSetMaintenance: false });
    },
  },
  {
    behaviour: 'hiding an index starts its $indexStats anew',
    reliedOnBy: 'the time for which an index must be hidden before it is dropped',
    async holds({ bench, primary }) {
      await primary.shop.collection('orders').insertOne({}, ALL);
      const beforeMs = Date.now();
      await primary.shop.command({ collMod: 'orders', index: { name: 'total_1', hidden: true }, ...ALL });
      const sinceMs = await indexHiddenSinceMs(bench.context, { database: 'shop', collection: 'orders' }, 'total_1');
      assert.ok(sinceMs! >= beforeMs, `${sinceMs} is before ${beforeMs}`);
    },
  },
  {
    behaviour: 'the log names a collection scan and a dropped collection',
    reliedOnBy: 'the cure that creates an index, and the problem about lost data',
    async holds({ primary }) {
      const visits = primary.shop.collection('visits');
      await visits.insertMany(Array.from({ length: 1000 }, (_, user) => ({ user })));
      await primary.shop.command({ profile: 0, filter: { planSummary: 'COLLSCAN' } });
      await visits.find({ user: 7 }).toArray();
      await visits.drop();
      const { scans, drops } = (await primary.view()).log!;
      assert.deepEqual(scans.find(({ namespace }) => namespace === 'shop.visits')?.fields, ['user']);
      assert.ok(drops?.some(({ namespace }) => namespace === 'shop.visits'));
    },
  },
  {
    behaviour: 'serverStatus shows oplog entries that a secondary has received and not applied',
    reliedOnBy: 'the verdict that the network, and not the secondary, causes its lag',
    async holds({ primary, passive }) {
      await waitFor(async () => (await passive.view()).hasAppliedAll);
      await passive.failPoint('rsSyncApplyStop', 'alwaysOn');
      await waitFor(async () => {
        await primary.shop.collection('orders').insertOne({});
        return (await passive.view()).hasAppliedAll === false;
      });
      await passive.failPoint('rsSyncApplyStop', 'off');
    },
  },
  {
    behaviour: 'a server without a configuration counts its collections',
    reliedOnBy: 'mongo.add-member, whose initial sync would drop them',
    async holds({ servers, mongod, bench }) {
      const server = await startMongod({ program: mongod, folder: await servers.newFolder('newcomer') });
      servers.lifetime.add(() => server.stop());
      const client = await server.connect();
      await client.db('notes').collection('notes').insertOne({});
      await client.close();
      await server.kill('SIGTERM');
      await server.restart({ args: ['--replSet', 'other'] });
      const { isMember, ownCollections } = await inspectJoiningMember(bench.context, `127.0.0.1:${server.port}`);
      assert.deepEqual([isMember, ownCollections], [true, 1]);
      await server.stop();
    },
  },
  {
    behaviour: 'a member that has fallen off the oplog says so, and collStats tells that an oplog is full',
    reliedOnBy: 'the cures that resync a member and enlarge the oplog',
    async holds({ mongo, primary, secondary, passive }) {
      await passive.handle.kill();
      await overrunOplog(primary);
      await overrunOplog({ ...primary, ask: secondary.ask });
      await passive.handle.restart();
      await waitFor(async () => (await passive.view()).isTooStale);
      await waitFor(async () => (await mongo.read()).summary.shortestOplog?.sizeBytes === 8 * 2 ** 20);
    },
  },
  {
    behaviour: 'a resized oplog survives a restart, the profiler does not, and getCmdLineOpts tells the start command',
    reliedOnBy: 'what plans say about a restart',
    async holds({ bench, secondary }) {
      await secondary.ask({ replSetResizeOplog: 1, size: 1000.5 });
      await secondary.shop.command({ profile: 2 });
      await secondary.handle.kill('SIGTERM');
      await secondary.handle.restart({ args: ['--slowms=40'] });
      await secondary.untilServing();
      const { maxSize } = await waitFor(() => secondary.client.db('local').command({ collStats: 'oplog.rs' }));
      const { was, slowms } = await secondary.shop.command({ profile: -1 });
      assert.deepEqual([Math.floor(maxSize / 2 ** 20), was, slowms], [1000, 0, 40]);
      const { parsed, file, flagsAmong } = await readMemberStartOptions(bench.context, secondary.name);
      assert.deepEqual(
        [parsed['operationProfiling'].slowOpThresholdMs, parsed['replication'].oplogSizeMB, file],
        [40, 8, null],
      );
      assert.deepEqual(flagsAmong(['profile', 'slowms', 'oplogSize']), ['--slowms', '--oplogSize']);
    },
  },
  {
    behaviour: 'the log of a member that has rolled back names the collections and the folder',
    reliedOnBy: 'the problem about writes that a rollback took away',
    async holds({ primary, secondary }) {
      await primary.shop.collection('orders').insertOne({});
      await secondary.handle.kill('SIGTERM');
      await primary.shop.collection('orders').insertOne({}, { writeConcern: { w: 1, journal: true } });
      await primary.handle.kill();
      await secondary.handle.restart();
      await waitFor(() => secondary.ask({ replSetStepUp: 1 }), { intervalMs: 500 });
      await primary.handle.restart();
      const rollback = await waitFor(async () => (await primary.view()).log?.rollback);
      assert.deepEqual(rollback.namespaces, ['shop.orders']);
    },
  },
];
