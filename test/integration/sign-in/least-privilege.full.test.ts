// Every command and call that reads the servers, for a user who may only read, with a wrong password, and through a proxy.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { Command } from 'commander';
import { CLI_COMMAND_LOADERS } from '../../../main/cli/command-list.ts';
import { contract } from '../../../shared/contract/index.ts';
import errors from '../../../shared/errors/en.json' with { type: 'json' };
import type { Profile } from '../../../shared/model/profile.ts';
import { startConsole } from '../../fixtures/console.ts';
import { testKeyFile } from '../../fixtures/faults.ts';
import { startTwemproxy } from '../../fixtures/network/twemproxy.ts';
import { environmentOf, storeProfiles } from '../../fixtures/processes/command-line.ts';
import { commandRunner } from '../../fixtures/processes/command-runner.ts';
import { STEADY_CLUSTER, testServers } from '../../fixtures/servers.ts';

const PASSWORD = 'of-the-test';
const REDIS_USERS = { reader: '~* +@read', client: '~* +@read +@connection +cluster|slots' };
const MONGO_USERS = { reader: 'read', editor: 'readWrite' };

const servers = await testServers();
const password = PASSWORD;
const [standalone, follower, cluster, sentinel, set, ...proxied] = await Promise.all([
  servers.redisNode({ password }),
  servers.redisNode({ password, settings: { masterauth: password } }),
  servers.redisCluster({ password, replicas: [1, 0, 0], ...STEADY_CLUSTER }),
  servers.redisSentinel({ password, replicas: 1, sentinels: 1, downAfterMs: 60_000 }),
  servers.mongoSet({
    members: [{}],
    keyFile: await testKeyFile(await servers.newFolder('key')),
    admin: { username: 'root', password },
  }),
  servers.redisNode({ password }),
  servers.redisNode({ password }),
]);
const proxy = await startTwemproxy(servers, proxied, password);

for (const node of [standalone, follower, ...cluster.nodes, ...sentinel.nodes, ...proxied]) {
  const client = node.connect();
  for (const [user, rules] of Object.entries(REDIS_USERS))
    await client.call('ACL', 'SETUSER', user, 'on', `>${password}`, ...rules.split(' '));
  // Replicas refuse these, and so do the nodes of the cluster that lack the slot.
  await Promise.allSettled([client.set('user:1', 'first'), client.xgroup('CREATE', 'jobs', 'mail', '$', 'MKSTREAM')]);
  if (node === follower) await client.replicaof('127.0.0.1', standalone.port);
  client.disconnect();
}
const root = await set.connect();
after(() => root.close());
const orders = root.db('shop').collection<{ _id: number; total: number }>('orders');
await orders.insertOne({ _id: 1, total: 5 });
for (const [user, role] of Object.entries(MONGO_USERS))
  await root.db('admin').command({ createUser: user, pwd: password, roles: [{ role, db: 'shop' }] });

const redisAt = (port: number, username: string) => ({ redis: { seeds: [`127.0.0.1:${port}`], username } });
const mongoAs = (username: string) => ({ mongo: { seeds: [...set.seeds], replicaSet: set.name, username } });
const CONNECTIONS = {
  standalone: redisAt(standalone.port, 'reader'),
  replica: redisAt(follower.port, 'reader'),
  cluster: redisAt(cluster.nodes[0]!.port, 'reader'),
  'cluster-client': redisAt(cluster.nodes[0]!.port, 'client'),
  sentinel: { redis: { seeds: [...sentinel.seeds], sentinel: { master: sentinel.name }, username: 'reader' } },
  proxy: { redis: { seeds: [proxy], asksPassword: true } },
  'wrong-redis': redisAt(standalone.port, 'reader'),
  set: mongoAs('reader'),
  editor: mongoAs('editor'),
  'wrong-mongo': mongoAs('reader'),
} satisfies Record<string, Partial<Profile>>;
type Connection = keyof typeof CONNECTIONS;

const folder = await servers.newFolder('console');
await storeProfiles(
  folder,
  Object.entries(CONNECTIONS).map(([id, each]) => ({
    id,
    name: id,
    environment: 'staging',
    colour: '#5aa9e6',
    stores: [],
    ...each,
  })),
);
const env = {
  ...environmentOf(folder, join(folder, 'lab')),
  MARSAD_REDIS_PASSWORD: password,
  MARSAD_MONGO_PASSWORD: password,
  MARSAD_REDIS_PASSWORD_WRONG_REDIS: 'wrong',
  MARSAD_MONGO_PASSWORD_WRONG_MONGO: 'wrong',
};
const run = commandRunner(env, after);

async function marsad(connection: Connection, ...words: string[]) {
  const { code, stdout, stderr } = await run([...words, '--profile', connection]);
  return { code, stdout, said: stdout + stderr };
}

/** By the name of the argument. A new command with another argument fails here until it has one. */
const ARGUMENTS = {
  Redis: { name: 'user:1', stream: 'jobs', command: 'MGET user:1', channel: 'news', index: 'products' },
  Mongo: { collection: 'shop.orders', query: '{ total: 5 }', command: '{ ping: 1 }' },
};
const OPTIONS = { 'redis-monitor': ['--seconds', '1'], 'redis-subscribe': ['--seconds', '1'], aggregate: ['[]'] };
const OF_BOTH = ['fleet', 'lag', 'applications', 'logs', 'security', 'scorecard'];
/** These send nothing to a server of these connections. `sentinels` has a test of its own. */
const OFFLINE = ['pool-settings', 'saved-queries', 'import-diagnostics', 'sentinels'];
const OFFLINE_CALLS = ['mongo.savedQueries', 'redis.stopKeyScan', 'redis.sentinels', 'redis.valueFormat'];

async function readingCommands(group: keyof typeof ARGUMENTS): Promise<string[][]> {
  const program = new Command();
  for (const loader of CLI_COMMAND_LOADERS) if (loader.group === group) (await loader.load())(program);
  const own = program.commands
    .filter((command) => !OFFLINE.includes(command.name()))
    .map((command) => [
      command.name(),
      ...command.registeredArguments
        .filter(({ required }) => required)
        .map((argument) => ARGUMENTS[group][argument.name()] ?? assert.fail(`no value for ${argument.name()}`)),
      ...(OPTIONS[command.name()] ?? []),
    ]);
  return [...OF_BOTH.map((name) => [name]), ...own];
}

/** The fixed words of a text of the catalogue. */
const wordsOf = (key: keyof typeof errors): string =>
  errors[key]
    .split(/\{.*?\}/)
    .toSorted((a, b) => b.length - a.length)[0]!
    .trim();

/** `isRight` judges each command. The result names those that it rejects. */
async function wrongCommands(
  connection: Connection,
  isRight: (result: Awaited<ReturnType<typeof marsad>>, name: string) => boolean,
): Promise<string[]> {
  const wrong: string[] = [];
  for (const words of await readingCommands('redis' in CONNECTIONS[connection] ? 'Redis' : 'Mongo')) {
    const result = await marsad(connection, ...words);
    if (!isRight(result, words[0]!)) wrong.push(`${words.join(' ')} ended with ${result.code}: ${result.said}`);
  }
  return wrong;
}

/** What these commands show to a user who may read the data. */
const DATA = {
  ...{ key: 'first', value: 'first', 'redis-command': 'first', scan: 'user:1', keys: 'user:', consumers: 'mail' },
  ...{ collections: 'shop.orders', fields: 'total', documents: 'total: 5', aggregate: 'total: 5', indexes: '_id' },
};
/** Exit codes of a report with findings, or with points that are not known. */
const REPORTS = [0, 7, 8];

for (const connection of ['wrong-redis', 'wrong-mongo'] as const)
  test(`every reading command names a wrong password: ${connection}`, async () => {
    assert.deepEqual(await wrongCommands(connection, ({ said }) => said.includes(wordsOf('redis.wrongPassword'))), []);
  });

test('every call of a screen that reads the servers names a wrong password', async () => {
  const { app, profileId } = await startConsole({
    lifetime: servers.lifetime,
    folder: await servers.newFolder('screens'),
    profile: { ...CONNECTIONS['wrong-redis'], ...CONNECTIONS['wrong-mongo'] },
    secrets: { redisPassword: 'wrong', mongoPassword: 'wrong' },
  });
  const fields = [
    {},
    { key: btoa('user:1') },
    { namespace: 'shop.orders' },
    { database: 'shop', collection: 'orders' },
  ];
  const results = Object.entries(contract).map(async ([name, definition]) => {
    if (!/^(?:redis|mongo)\./.test(name) || definition.type !== 'call' || definition.effect !== 'read') return [];
    const input = fields.map((own) => ({ profileId, ...own })).find((each) => definition.input.safeParse(each).success);
    if (input === undefined || OFFLINE_CALLS.includes(name)) return [];
    const said = await app.call(name as never, input as never).then(JSON.stringify, ({ message }) => message);
    return said?.includes(wordsOf('redis.wrongPassword')) ? [] : [`${name}: ${said}`];
  });
  assert.deepEqual((await Promise.all(results)).flat(), []);
});

for (const connection of ['standalone', 'cluster-client', 'sentinel', 'set'] as const)
  test(`every reading command shows the data or names the missing privilege: ${connection}`, async () => {
    const isRight = ({ code, said }, name: string): boolean =>
      name in DATA
        ? code === 0 && said.includes(DATA[name])
        : REPORTS.includes(code) ||
          said.includes(wordsOf('redis.mayNot')) ||
          said.includes(wordsOf('redis.no-search-module'));
    assert.deepEqual(await wrongCommands(connection, isRight), []);
  });

test('every reading command works through a proxy, or names the proxy', async () => {
  const isRight = ({ code, said }, name: string): boolean =>
    ['key', 'value', 'redis-command'].includes(name)
      ? code === 0 && said.includes('first')
      : !said.includes(wordsOf('connect.closed')) &&
        (REPORTS.includes(code) || said.includes(wordsOf('redis.proxy-withholds.hint')));
  assert.deepEqual(await wrongCommands('proxy', isRight), []);
});

async function boardOf(connection: Connection) {
  const { problems } = JSON.parse((await marsad(connection, 'fleet', '--json')).stdout);
  return problems.filter(({ area }) => area !== 'backup');
}

test('the board reports no fault where the user or the proxy only hides the servers', async () => {
  for (const connection of ['standalone', 'replica', 'cluster', 'cluster-client', 'sentinel', 'set'] as const)
    assert.deepEqual(
      (await boardOf(connection)).filter(({ health }) => health !== 'unknown'),
      [],
      connection,
    );
  assert.deepEqual(
    (await boardOf('proxy')).map(({ id }) => id.split('/')[0]),
    ['redis.behind-proxy'],
  );
});

test('a user without any CLUSTER command gets the slot map from redirections', async () => {
  const ownersOf = async (connection: Connection) =>
    JSON.parse((await marsad(connection, 'slots', '--json')).stdout).shards.map(({ primary, ranges }) => [
      primary.port,
      ranges,
    ]);
  assert.equal((await ownersOf('cluster')).length, 3);
  assert.deepEqual(await ownersOf('cluster'), await ownersOf('cluster-client'));
  assert.match((await marsad('cluster', 'redis-command', 'GET user:1')).said, /first/);
});

test('a replica shows its keys to a user who may not read who its primary is', async () => {
  assert.match((await marsad('replica', 'value', 'user:1')).stdout, /first/);
});

test('a key is edited through a proxy', async () => {
  const edit = ['run', 'redis.edit-key', 'key=user:1', 'value=second', '--yes'];
  assert.equal((await marsad('proxy', ...edit)).code, 3, 'no undo works through a proxy');
  const { code, said } = await marsad('proxy', ...edit, 'losingCopy=discard-without-backup');
  assert.equal(code, 0, said);
  assert.match((await marsad('proxy', 'value', 'user:1')).stdout, /second/);
});

test('readWrite on one database is enough for an edit, and a plan names any other missing grant', async () => {
  const edit = ['mongo.edit-document', 'namespace=shop.orders', 'id=1', 'set={ total: 6 }'];
  const blocked = [
    ['set', edit, '{ role: "readWrite", db: "shop" }'],
    [
      'editor',
      ['mongo.set-validator', 'namespace=shop.orders', 'validator={ total: 5 }'],
      '{ role: "dbAdmin", db: "shop" }',
    ],
    ['editor', ['mongo.compact', 'collections=shop.orders'], '{ role: "readWrite", db: "marsad" }'],
  ] as const;
  for (const [connection, words, grant] of blocked) {
    const { code, said } = await marsad(connection, 'plan', ...words);
    assert.ok(code === 3 && said.includes(grant), said);
  }
  const { code, said } = await marsad('editor', 'run', ...edit, '--yes');
  assert.equal(code, 0, said);
  assert.deepEqual(await orders.findOne(), { _id: 1, total: 6 });
});
