// Certificates and rotating credentials against real servers, which say themselves who is connected.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { promisify } from 'node:util';
import { Redis } from 'ioredis';
import { MongoClient } from 'mongodb';
import { withReplicationStream } from '../../../main/servers/redis/replication/replication-stream.ts';
import {
  createRenewingCredentials,
  type CredentialsProvider,
} from '../../../main/servers/connect/sign-in/credentials.ts';
import { parseConnectionString } from '../../../main/fleet/profiles/address/read-address.ts';
import { confirmSignIn } from '../../../main/fleet/profiles/sign-ins.ts';
import { appError } from '../../../main/kit/app-error.ts';
import { systemClock as clock } from '../../../main/kit/system-clock.ts';
import { makeCertificates } from '../../../main/lab/servers/certificates.ts';
import { createMongoAccess } from '../../../main/servers/mongo/create-mongo-access.ts';
import { createRedisAccess } from '../../../main/servers/redis/create-redis-access.ts';
import { encodeRespCommand } from '../../../main/servers/redis/wire/resp.ts';
import type { FleetState } from '../../../shared/model/fleet.ts';
import type { Problem } from '../../../shared/model/health.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import { runRunbook, startConsole } from '../../fixtures/console.ts';
import { manualClock } from '../../fixtures/manual-clock.ts';
import { environmentOf } from '../../fixtures/processes/command-line.ts';
import { commandRunner } from '../../fixtures/processes/command-runner.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { writingRedis } from '../../fixtures/writing-access.ts';
import { onServer } from '../../fixtures/test-servers.ts';
import { sentence } from '../../fixtures/sentence.ts';

const servers = await testServers();
const { lifetime } = servers;
const HOUR_MS = 3_600_000;

const certificates = join(servers.folder, 'certificates');
const tls = await makeCertificates(certificates);
for (const line of [
  'req -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout client.key -out client.csr -subj /O=Shop/CN=marsad',
  'x509 -req -in client.csr -CA ca.crt -CAkey ca.key -out client.crt',
])
  await promisify(execFile)('openssl', line.split(' '), { cwd: certificates });
const pem = join(certificates, 'client.pem');
await writeFile(pem, await Promise.all(['client.crt', 'client.key'].map((name) => readFile(join(certificates, name)))));

const mongod = await servers.mongod({ tls, args: ['--auth'] });
const first = await mongod.connect();
await first.db('admin').command({ createUser: 'admin', pwd: 'admin', roles: ['root'] });
await first.close();
const seeds = [`localhost:${mongod.port}`];
const onTls = { seeds, tls: { caFile: tls.caFile } };
const admin = new MongoClient(`mongodb://admin:admin@${seeds[0]}`, mongod.options);
lifetime.add(() => admin.close());
await admin
  .db('shop')
  .collection('orders')
  .insertMany([{ n: 1 }, { n: 2 }, { n: 3 }]);

/** As Vault does it: each fetch creates the next user, `v1`, `v2`, …, for an hour. */
function issuer(create: (username: string, password: string) => Promise<unknown>) {
  const time = manualClock();
  let issued = 0;
  const credentials: CredentialsProvider = createRenewingCredentials(
    async () => {
      const username = `v${(issued += 1)}`;
      await create(username, `secret of ${username}`);
      return { username, password: `secret of ${username}`, expiresAtMs: time.now() + HOUR_MS };
    },
    time,
    lifetime,
  );
  const rotate = async (): Promise<void> => {
    const next = `v${issued + 1}`;
    await time.advance(HOUR_MS / 2);
    await waitFor(() => credentials.newest()?.username === next, 'the next login');
  };
  return { credentials, rotate, time };
}

test('MongoDB by X.509 from a pasted address: the subject is the user, and a backup works', async () => {
  await admin.db('$external').command({ createUser: 'CN=marsad,O=Shop', roles: [{ role: 'root', db: 'admin' }] });
  const files = `tlsCAFile=${tls.caFile}&tlsCertificateKeyFile=${pem}`;
  const address = `mongodb://${seeds[0]}/?authMechanism=MONGODB-X509&authSource=%24external&${files}`;
  const { mongo, unused } = await parseConnectionString(address);
  assert.deepEqual(unused, []);
  const desk = await startConsole({ lifetime, folder: await servers.newFolder(), profile: { mongo } });
  await runRunbook(desk, 'backup.take');
  await assert.rejects(parseConnectionString(address.replace('//', '//u:p@')), { code: 'bad_request' });
});

test('Redis by certificate: the common name is the user, and `default` is never taken in its place', async () => {
  const settings = { 'tls-auth-clients': 'optional', 'tls-auth-clients-user': 'CN' };
  const node = await servers.redisNode({ version: 'redis-8.8', tls, settings });
  const target = {
    seeds: [`localhost:${node.port}`],
    tls: { caFile: tls.caFile, certFile: pem, keyFile: pem },
    signIn: { method: 'certificate' as const },
  };
  await assert.rejects(createRedisAccess({ target, lifetime, clock }).read(), sentence('sign-in.certificate-no-user'));
  const owner = new Redis({ host: 'localhost', port: node.port, tls: { ca: await readFile(tls.caFile) } });
  await owner.call('ACL', 'SETUSER', 'marsad', 'on', '~*', '&*', '+@all');
  await owner.call('ACL', 'SETUSER', 'default', 'off');
  owner.disconnect();
  const desk = await startConsole({ lifetime, folder: await servers.newFolder(), profile: { redis: target } });
  await runRunbook(desk, 'backup.take');
});

for (const version of [undefined, 'redis-8.8'] as const)
  test(`every kind of socket, a running copy too, outlives the user that opened it, ${onServer(version)}`, async () => {
    const node = await servers.redisNode({ password: 'owner', ...(version && { version }) });
    const owner = new Redis({ port: node.port, password: 'owner' });
    lifetime.add(() => owner.disconnect());
    await owner.set('key', 'value');
    // The copy would take minutes.
    await owner.call('CONFIG', 'SET', 'rdb-key-save-delay', '200000000');
    const { credentials, rotate } = issuer((name, secret) =>
      owner.call('ACL', 'SETUSER', name, 'on', `>${secret}`, '~*', '&*', '+@all'),
    );
    const access = createRedisAccess({ target: { seeds: [`127.0.0.1:${node.port}`] }, credentials, lifetime, clock });
    const id = Object.keys((await access.read()).nodes)[0]!;
    const run = writingRedis(access, lifetime);
    await run.command(id, ['PING']);
    const pipe = await run.openPipe(id, { silenceMs: 60_000 });
    const lease = await access.leases.open(id, { timeoutMs: 60_000, onClosed: () => undefined });
    lifetime.add(() => lease.close());
    const stop = new AbortController();
    const copy = withReplicationStream(run.socketOptions(id), stop.signal, async ({ chunks }) => {
      for await (const _ of chunks());
    });
    copy.catch(() => undefined);
    const socketsOf = async (user: string): Promise<string[]> =>
      [...String(await owner.call('CLIENT', 'LIST')).matchAll(new RegExp(`^id=(\\d+) .* user=${user}\\b`, 'gm'))]
        .map(([, each]) => each!)
        .toSorted();
    await waitFor(async () => /rdb_bgsave_in_progress:1/.test(await owner.info()), 'the copy');
    const before = await socketsOf('v1');
    assert.ok(before.length >= 5, 'poller, run, pipe, lease and copy');

    async function* valueAroundRotation(): AsyncGenerator<Buffer> {
      yield Buffer.from('*3\r\n$3\r\nSET\r\n$3\r\nkey\r\n$4\r\nab');
      await rotate();
      yield Buffer.from('cd\r\n');
    }
    await pipe.exchangeParts(valueAroundRotation());
    assert.equal(await owner.get('key'), 'abcd');
    await waitFor(async () => (await socketsOf('v1')).length === 0, 'all sockets to change their user');
    await owner.call('ACL', 'DELUSER', 'v1');
    assert.deepEqual(await socketsOf('v2'), before);
    assert.equal(String((await pipe.exchange(encodeRespCommand(['ACL', 'WHOAMI']), 1))[0]), 'v2');
    stop.abort();
    await owner.flushall(); // ends the child process that writes the copy
    await assert.rejects(copy, { code: 'cancelled' });
  });

test('MongoDB: one client follows the rotation, a cursor keeps its user, and a revoked login is replaced', async () => {
  const users = admin.db('admin');
  const { credentials, rotate, time } = issuer((createUser, pwd) =>
    users.command({ createUser, pwd, roles: ['root'] }),
  );
  const access = createMongoAccess({ target: onTls, credentials, lifetime, clock });
  await access.read();
  const client = access.client();
  const who = async (): Promise<string> =>
    (await client.db('admin').command({ connectionStatus: 1 }))['authInfo'].authenticatedUsers[0]?.user;
  const orders = client.db('shop').collection('orders');
  const cursor = orders.find({}, { batchSize: 1 });
  await cursor.next();
  await rotate();
  assert.equal(await who(), 'v2');
  assert.equal((await cursor.toArray()).length, 2);
  await users.command({ dropUser: 'v1' });
  assert.deepEqual(await Promise.all([1, 2, 3].map(() => orders.estimatedDocumentCount())), [3, 3, 3]);

  await users.command({ dropUser: 'v2' });
  await assert.rejects(orders.findOne());
  await time.advance(5000);
  await orders.findOne();
  assert.equal(await who(), 'v3');
});

test('a command runs only once it is trusted for these servers, and its output is written nowhere', async () => {
  const SECRET = 'canary-7f3a9';
  await admin.db('admin').command({ createUser: 'printed', pwd: SECRET, roles: ['root'] });
  const folder = await servers.newFolder();
  const run = commandRunner(environmentOf(folder, join(folder, 'lab')), after);
  const marsad = (...words: string[]) => run(words);
  const place = await servers.newFolder();
  const [script, mark] = [join(place, 'print.mjs'), join(place, 'ran')];
  const printed = JSON.stringify({ lease_duration: 3600, data: { username: 'printed', password: SECRET } });
  await writeFile(script, `(await import('node:fs')).writeFileSync(process.argv[2], ''); console.log('${printed}')`);
  const command = `"${process.execPath}" "${script}" "${mark}"`;
  const address = `mongodb://${seeds[0]}/?tlsCAFile=${tls.caFile}`;
  const added = await marsad('connections', 'add', 'Shop', address, '--mongo-credentials', command);
  assert.equal(added.code, 0, added.stderr);

  const files = async (): Promise<string[]> =>
    (await readdir(folder, { recursive: true, withFileTypes: true }))
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name));
  const stored = (await files()).find((file) => file.endsWith('profiles.json'))!;
  await writeFile(stored, (await readFile(stored, 'utf8')).replace('ran"', 'ran-edited"'));
  const refused = await marsad('fleet', '--profile', 'shop');
  assert.match(refused.stderr, /connections trust --profile shop/);
  assert.equal(existsSync(`${mark}-edited`), false);
  const trusted = await marsad('connections', 'trust', '--profile', 'shop', '--yes');
  assert.match(trusted.stderr, /ran-edited/);
  const shown = await marsad('fleet', '--profile', 'shop');
  assert.equal(existsSync(`${mark}-edited`), true, shown.stderr);

  const written = await Promise.all((await files()).map((file) => readFile(file, 'latin1')));
  assert.ok(!JSON.stringify([written, added, refused, trusted, shown]).includes(SECRET));

  // What a page can call neither runs a command nor confirms it.
  const signIn = { method: 'command' as const, argv: [process.execPath, script, `${mark}-page`] };
  const profile = { mongo: { ...onTls, signIn } };
  await assert.rejects(startConsole({ lifetime, folder: await servers.newFolder(), profile }), /not confirmed/);
  assert.equal(existsSync(`${mark}-page`), false);
});

test('the board blames a failing command, and offers no recovery of servers', async () => {
  const folder = await servers.newFolder();
  const signIn = { method: 'command' as const, argv: [process.execPath, '-e', 'process.exit(2)'] };
  const profile = { mongo: { ...onTls, signIn } };
  await confirmSignIn(join(folder, 'data'), profile as Profile, 'mongo');
  const { app, profileId } = await startConsole({ lifetime, folder, profile });
  let problem: Problem | undefined;
  const onState = ({ problems }: FleetState): void => void (problem = problems['mongo.unreachable']);
  lifetime.add(app.watch('fleet.watch', { profileId }, { onState, onEnd: () => undefined }));
  const { title, cause, runbook } = await waitFor(() => problem, { what: 'the problem' });
  assert.deepEqual([title.key, runbook], ['problem.mongo.unreachable.title.sign-in', undefined]);
  assert.match(JSON.stringify(cause), /credential command .* failed \(2\)/);
});

test('where a revoked login cannot be replaced, a reading blames the command and not the password', async () => {
  const node = await servers.redisNode({ password: 'owner' });
  const owner = new Redis({ port: node.port, password: 'owner' });
  lifetime.add(() => owner.disconnect());
  const users = admin.db('admin');
  const { credentials, time } = issuer(async (name, pwd) => {
    if (name !== 'v1') throw appError('denied', 'sign-in.failed', { program: 'vault', code: '2' });
    await owner.call('ACL', 'SETUSER', name, 'on', `>${pwd}`, '~*', '+@all');
    await users.command({ createUser: name, pwd, roles: ['root'] });
  });
  const accesses = [
    createRedisAccess({ target: { seeds: [`127.0.0.1:${node.port}`] }, credentials, lifetime, clock }),
    createMongoAccess({ target: onTls, credentials, lifetime, clock }),
  ];
  for (const access of accesses) await access.read();
  await owner.call('ACL', 'DELUSER', 'v1');
  await users.command({ dropUser: 'v1' });
  await time.advance(5000);
  for (const access of accesses) await waitFor(() => assert.rejects(access.read(), /vault failed/).then(() => true));
});

test('runbooks that need a command which the servers lack are named before any plan', async () => {
  const node = await servers.redisNode({ settings: { 'rename-command': 'CONFIG ""' } });
  const { app, profileId } = await startConsole({
    lifetime,
    folder: await servers.newFolder(),
    redisSeeds: [`127.0.0.1:${node.port}`],
  });
  assert.deepEqual(Object.keys(await app.call('runbooks.unavailable', { profileId })).toSorted(), [
    'redis.announce',
    'redis.configure',
    'redis.node-password',
    'redis.replica-login',
  ]);
  await assert.rejects(
    app.call('runbooks.plan', { profileId, runbookId: 'redis.configure', parameters: {} }),
    /needs CONFIG/,
  );
});

test('in a cluster, leases, MIGRATE and a restore all use the login that a command printed', async () => {
  const cluster = await servers.redisCluster({ nodeTimeoutMs: 15_000 });
  const owners = cluster.nodes.map(({ port }) => new Redis({ port }));
  lifetime.add(() => owners.forEach((owner) => owner.disconnect()));
  for (const owner of owners) {
    await owner.call('ACL', 'SETUSER', 'printed', 'on', '>secret', '~*', '&*', '+@all');
    await owner.call('CONFIG', 'SET', 'masteruser', 'printed', 'masterauth', 'secret');
    await owner.call('ACL', 'SETUSER', 'default', 'off');
  }
  const ids = await Promise.all(owners.map(async (owner) => String(await owner.call('CLUSTER', 'MYID'))));
  await owners[0]!.set('b', 'in slot 3300');
  const folder = await servers.newFolder();
  const argv = [process.execPath, '-p', 'JSON.stringify({ username: "printed", password: "secret" })'];
  const profile = { redis: { seeds: [...cluster.seeds], signIn: { method: 'command' as const, argv } } };
  await confirmSignIn(join(folder, 'data'), profile as Profile, 'redis');
  const desk = await startConsole({ lifetime, folder, profile });
  await runRunbook(desk, 'redis.move-slots', { slots: '3300', to: ids[1]! });
  assert.equal(await owners[1]!.get('b'), 'in slot 3300');
  await runRunbook(desk, 'backup.take');
  await owners[1]!.del('b');
  await runRunbook(desk, 'backup.restore', { set: 'newest', mode: 'in-place' });
  assert.equal(await owners[1]!.get('b'), 'in slot 3300');
});
