// The users that docs/connecting.md tells people to make, made from its very text on real servers: what they are for works, and those for
// reading can change nothing.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { before, test } from 'node:test';
import { runInNewContext } from 'node:vm';
import { Marked } from 'marked';
import { MongoClient } from 'mongodb';
import { REPOSITORY_ROOT } from '../../../main/cli/repository.ts';
import type { FleetState } from '../../../shared/model/fleet.ts';
import { startConsole, type TestConsole } from '../../fixtures/console.ts';
import { testKeyFile } from '../../fixtures/faults.ts';
import { testServers } from '../../fixtures/servers.ts';
import { SERVER_VERSIONS } from '../../fixtures/test-servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { run } from '../../prove/deployments/marsad.ts';
import type { MongoAccess } from '../../../main/servers/mongo/mongo-access.ts';
import { requireRestorable } from '../../../main/features/continuous/restorable.ts';

const ADMIN = { username: 'root', password: 'of-the-admin' };
const PASSWORD = 'CHANGE-ME';
const servers = await testServers();
const [cluster, set] = await Promise.all([
  servers.redisCluster({ password: ADMIN.password, nodeTimeoutMs: 15_000 }),
  servers.mongoSet({ keyFile: await testKeyFile(await servers.newFolder('key')), admin: ADMIN }),
]);
const nodes = cluster.nodes.map((node) => node.connect());
const admin = await set.connect();
servers.lifetime.add(async () => {
  for (const node of nodes) node.disconnect();
  await admin.close();
});
let redisUsers: readonly string[][];

before(async () => {
  // The short timeout was for the first election. From here on, a stall must not cause one.
  const { config } = await admin.db('admin').command({ replSetGetConfig: 1 });
  const settings = { ...config.settings, electionTimeoutMillis: 20_000 };
  await admin.db('admin').command({ replSetReconfig: { ...config, version: config.version + 1, settings } });

  const page = await readFile(join(REPOSITORY_ROOT, 'docs/connecting.md'), 'utf8');
  const blocks = new Marked().lexer(page).flatMap((token) => (token.type === 'code' ? [String(token['text'])] : []));
  redisUsers = blocks.filter((code) => code.startsWith('ACL SETUSER')).map((line) => line.split(' ').slice(1));
  const users: { readonly user: string }[] = [];
  const db = { getSiblingDB: () => ({ createUser: (user: { readonly user: string }) => users.push(user) }) };
  for (const code of blocks.filter((text) => text.includes('createUser'))) runInNewContext(code, { db });
  assert.deepEqual([redisUsers.map(([, name]) => name), users.map(({ user }) => user)], [NAMES, NAMES]);

  for (const node of nodes) for (const words of redisUsers) await node.call('ACL', ...words);
  for (const { user, ...rest } of users)
    await admin.db('admin').command({ createUser: user, ...rest, writeConcern: { w: set.members.length } });
  const orders = admin.db('shop').collection('orders');
  await orders.insertMany(Array.from({ length: 50 }, (_, n) => ({ n })));
  await orders.createIndex({ n: 1 });
});

/** What changes a server without being a write to its keys. */
const DANGEROUS = new Set(
  'config|set config|rewrite cluster|failover cluster|forget replicaof shutdown debug acl|setuser client|kill eval fcall function|load script|flush publish failover'.split(
    ' ',
  ),
);
const NAMES = ['marsad-reader', 'marsad'];

async function consoleOf(username: string): Promise<TestConsole> {
  return startConsole({
    lifetime: servers.lifetime,
    folder: await servers.newFolder(username),
    profile: {
      redis: { seeds: [...cluster.seeds], username },
      mongo: { seeds: [...set.seeds], replicaSet: set.name, username },
      stores: [{ kind: 'local', id: 'here', folder: join(servers.folder, 'sets') }],
    },
    secrets: { redisPassword: PASSWORD, mongoPassword: PASSWORD },
  });
}

test('those for reading see everything, and take a backup of everything', async () => {
  const { app, profileId } = await consoleOf('marsad-reader');
  let latest: FleetState | undefined;
  const stop = app.watch(
    'fleet.watch',
    { profileId },
    { onState: (state) => (latest = state), onEnd: () => undefined },
  );
  // A problem that a busy machine causes goes away. One that a missing privilege causes stays.
  await waitFor(() => {
    const state = latest;
    if (state === undefined || state.clock.tick < 3) return false;
    assert.deepEqual(state.mongo?.missing, []);
    assert.deepEqual(
      Object.values(state.problems).filter(({ id }) => id !== 'backup.none' && !id.startsWith('redis.no-max-memory')),
      [],
    );
    return true;
  }).finally(stop);
  const { unread, servers: read } = await app.call('redis.cacheReport', { profileId });
  assert.deepEqual([unread, read.length], [[], nodes.length]);
  const taken = await run(app, profileId, 'backup.take', { what: 'all' });
  assert.equal(taken.ended, 'done', taken.reason);
  assert.deepEqual(await nodes[0]!.call('ACL', 'LOG'), [], 'Redis refused nothing that was asked');
});

test('those for reading can change nothing', async () => {
  type Command = [name: string, arity: number, flags: string[], ...rest: unknown[]];
  const commands = (await nodes[0]!.call('COMMAND')) as Command[];
  const all = commands.flatMap((command) => [command, ...((command[9] ?? []) as Command[])]);
  const changes = all.filter(([name, , flags]) => flags.includes('write') || DANGEROUS.has(name));
  assert.ok(changes.length > 100 + DANGEROUS.size);
  for (const [name, arity] of changes) {
    const words = name.split('|');
    while (words.length < Math.abs(arity)) words.push('1');
    const answer = await nodes[0]!.call('ACL', 'DRYRUN', 'marsad-reader', ...words).catch(String);
    assert.match(String(answer), /no permissions to run/, name);
  }

  const reader = new MongoClient(set.uri, { auth: { username: 'marsad-reader', password: PASSWORD } });
  servers.lifetime.add(() => reader.close());
  const { authInfo } = await reader.db('admin').command({ connectionStatus: 1, showPrivileges: true });
  const actions = (authInfo.authenticatedUserPrivileges as { readonly actions: string[] }[]).flatMap(
    (it) => it.actions,
  );
  assert.ok(actions.length > 20);
  const changing =
    /^(any|insert|update|remove|create|drop|rename|convert|coll(Mod)|compact|enable|disable|set|kill(?!Cursors)|repl(?!SetGet)|shutdown|grant|revoke|change(?!Stream)|apply|flush|fsync|move|split|add)/;
  assert.deepEqual(
    actions.filter((action) => changing.test(action)),
    [],
  );
  await assert.rejects(reader.db('shop').collection('orders').insertOne({}), { code: 13 });
});

test('those for runbooks back up, restore, fail over and rebuild an index', async () => {
  const { app, profileId } = await consoleOf('marsad');
  const replica = `127.0.0.1:${cluster.nodes[3]!.port}`;
  for (const [runbook, parameters] of [
    ['backup.take', { what: 'all' }],
    ['backup.restore', { set: 'newest', mode: 'in-place' }],
    ['redis.failover', { replica }],
    ['mongo.failover', {}],
    ['mongo.reindex', { namespace: 'shop.orders', index: 'n_1' }],
    ['mongo.profiler', { level: 'slow', database: 'shop', for: '1 s' }],
  ] as const) {
    // A run lets go of its targets a moment after it has said that it ended, and a set rests between two elections.
    const { ended, words } = await waitFor(async () => {
      const ran = await run(app, profileId, runbook, parameters);
      return !/is at work on|wait until/.test(`${ran.reason} ${ran.ended === 'blocked' ? ran.words : ''}`) && ran;
    });
    assert.equal(ended, 'done', `${runbook}: ${words}`);
  }
});

test('the daily check names the roles of a replay, and they are enough for one', async () => {
  const { app, profileId } = await consoleOf('marsad');
  await run(app, profileId, 'backup.take', { what: 'mongo' });
  const { operationTime } = await admin.db('shop').command({ insert: 'orders', documents: [{}] });
  await run(app, profileId, 'backup.oplog-slice', {});
  const context = await app.contextOf(profileId, new AbortController().signal);
  const checkAs = async (username: string): Promise<void> => {
    await using client = new MongoClient(set.uri, { auth: { username, password: PASSWORD } });
    const mongo = { client: () => client } as MongoAccess;
    await requireRestorable({ ...context, mongo }, 'mongo', true);
  };
  await assert.rejects(checkAs('marsad-reader'), /role readWriteAnyDatabase.*applyOps.*role restore/);
  await checkAs('marsad');
  const { ended, words } = await run(app, profileId, 'backup.restore', {
    until: `${operationTime.t}.${operationTime.i}`,
  });
  assert.equal(ended, 'done', words);
});

test('every supported Redis and Valkey takes these users', async () => {
  for (const version of SERVER_VERSIONS) {
    const client = (await servers.redisNode({ version })).connect();
    for (const words of redisUsers) assert.equal(await client.call('ACL', ...words), 'OK', version);
    client.disconnect();
  }
});
