// Profiles over real servers: passwords from where they should come, read-only where it should be, the lab's coming and going.

import { test, type TestContext } from 'node:test';
import assert from 'node:assert/strict';
import { readdir, readFile } from 'node:fs/promises';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { ProfileRow } from '../../../shared/contract/fleet.ts';
import type { AppError } from '../../../shared/errors.ts';
import type { Profile, S3Store } from '../../../shared/model/profile.ts';
import { silentServer } from '../../fixtures/faults.ts';
import { testFleet, type TestFleet, type TestFleetOptions } from '../../fixtures/fleets.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { translateEngineText } from '../../../shared/texts/say-server.ts';
import { sentence } from '../../fixtures/sentence.ts';

const PASSWORD = 'canary-7f3a';
const servers = await testServers();
const node = await servers.redisNode({ users: [{ name: 'console', password: PASSWORD, rules: '~* &* +@all' }] });
const open = await servers.redisNode();

const guarded: Profile = {
  id: 'guarded',
  name: 'Guarded',
  environment: 'production',
  colour: '#aa0000',
  redis: { seeds: [`127.0.0.1:${node.port}`], username: 'console' },
  stores: [],
};
const plain: Profile = {
  id: 'plain',
  name: 'Plain',
  environment: 'lab',
  colour: '#00aa00',
  redis: { seeds: [`127.0.0.1:${open.port}`] },
  stores: [],
};

async function fleetFor(context: TestContext, options?: TestFleetOptions): Promise<TestFleet> {
  const made = await testFleet(options);
  context.after(async () => {
    await made.dispose();
    assert.deepEqual(made.reports, []);
  });
  return made;
}

const rowOf = ({ fleet }: TestFleet, id: string): ProfileRow | undefined => fleet.profiles.get().state.profiles[id];

/** Connections of other clients to the node. */
async function clientsOf(server: typeof open): Promise<number> {
  const client = server.connect();
  try {
    return (
      String(await client.call('CLIENT', 'LIST'))
        .trim()
        .split('\n').length - 1
    );
  } finally {
    client.disconnect();
  }
}

test('a seed that is a replica without its link is on the board', async (context) => {
  const [primary, replica] = await Promise.all([servers.redisNode(), servers.redisNode()]);
  const client = replica.connect();
  await client.config('SET', 'masterauth', 'wrong');
  await client.replicaof('127.0.0.1', primary.port).finally(() => client.disconnect());
  const made = await fleetFor(context);
  const seeds = [primary, replica].map(({ port }) => `127.0.0.1:${port}`);
  await made.fleet.saveProfile({ ...plain, redis: { seeds } }, {}, false);
  const { redis } = await made.fleet.connect('plain', {});
  await waitFor(async () => Object.keys((await redis.read()).nodes).length === 2, { what: 'both servers' });
});

test('a missing password is requested, and a typed password works without being stored', async (context) => {
  const made = await fleetFor(context);
  await made.fleet.saveProfile(guarded, {}, false);
  assert.deepEqual(rowOf(made, 'guarded')?.missingSecrets, ['redisPassword']);
  await assert.rejects(made.fleet.connect('guarded', {}), (error: AppError) => {
    assert.equal(error.code, 'denied');
    assert.equal(error.details?.['missing'], 'redisPassword');
    return true;
  });
  const session = await made.fleet.connect('guarded', { redisPassword: PASSWORD });
  assert.equal((await session.reading()).redis?.mode, 'standalone');
  assert.equal(made.keystore.size, 0);
  for (const file of await readdir(made.folder)) {
    assert.doesNotMatch(await readFile(join(made.folder, file), 'utf8'), new RegExp(PASSWORD));
  }
});

test('an edit keeps the typed passwords and keys that it does not concern', async (context) => {
  const { fleet } = await fleetFor(context);
  const bucket: S3Store = {
    kind: 's3',
    id: 's3',
    endpoint: 'http://127.0.0.1:1',
    region: 'us-east-1',
    bucket: 'backups',
    prefix: '',
    pathStyle: true,
    credentials: 'keystore',
  };
  const profile = { ...guarded, stores: [bucket] };
  const keys = (secretAccessKey: string) => ({ s3: { accessKeyId: 'key', secretAccessKey } });
  const known = () => fleet.secretsOf('guarded').then(({ redisPassword, stores }) => [redisPassword, stores]);
  await fleet.saveProfile(profile, { redisPassword: 'old', stores: keys('old') }, false);
  await fleet.connect('guarded', {});
  await fleet.saveProfile(profile, { redisPassword: PASSWORD }, true);
  assert.deepEqual(await known(), [PASSWORD, keys('old')]);
  assert.equal((await fleet.session('guarded').redis.read()).nodes.standalone.role, 'primary');
  await fleet.saveProfile({ ...profile, redis: plain.redis }, {}, false);
  assert.deepEqual([await known(), await fleet.hasTypedSecrets('guarded')], [[undefined, keys('old')], true]);
  await fleet.saveProfile(profile, { stores: keys('new') }, true);
  assert.equal(await fleet.hasTypedSecrets('guarded'), false);
});

test('backups can be looked at while a password is missing, until the profile is connected', async (context) => {
  const made = await fleetFor(context);
  const folder = join(made.folder, 'sets');
  await made.fleet.saveProfile({ ...guarded, stores: [{ kind: 'local', id: 'disk', folder }] }, {}, false);
  const alone = await made.fleet.storesOf('guarded');
  const stop = alone.backupSets.subscribe(() => {});
  await waitFor(() => alone.backupSets.get().state.stores['disk'] !== undefined);
  stop();
  assert.equal(rowOf(made, 'guarded')?.connection, 'idle');
  assert.throws(() => made.fleet.session('guarded'), { code: 'not_found' });
  const session = await made.fleet.connect('guarded', { redisPassword: PASSWORD });
  assert.ok(alone.ended.aborted);
  assert.equal(await made.fleet.storesOf('guarded'), session);
});

test('a password without a username is requested again after a restart', async (context) => {
  const locked = await servers.redisNode({ password: PASSWORD });
  const made = await fleetFor(context);
  const profile: Profile = { ...plain, id: 'locked', redis: { seeds: [`127.0.0.1:${locked.port}`] } };
  const saved = await made.fleet.saveProfile(profile, { redisPassword: PASSWORD }, false);
  await made.fleet.connect('locked', {});
  await made.fleet.disconnect('locked'); // forgets what was typed, as a restart does
  await waitFor(() => rowOf(made, 'locked')?.missingSecrets.includes('redisPassword') === true);
  await assert.rejects(made.fleet.connect('locked', {}), { code: 'denied' });
  const session = await made.fleet.connect('locked', { redisPassword: PASSWORD });
  assert.equal((await session.reading()).redis?.mode, 'standalone');
  assert.deepEqual((await made.fleet.saveProfile(saved, {}, false)).redis, saved.redis, 'an edit keeps that');
});

test('the backup passphrase is asked for, and everything else works without it', async (context) => {
  const made = await fleetFor(context);
  const sealing: Profile = { ...guarded, backup: { encryption: 'passphrase' } };
  await made.fleet.saveProfile(sealing, { redisPassword: PASSWORD }, true);
  assert.deepEqual(rowOf(made, 'guarded')?.missingSecrets, ['backupPassphrase']);
  const without = await made.fleet.connect('guarded', {});
  assert.equal((await without.reading()).redis?.mode, 'standalone');
  await assert.rejects(without.backups.keys.create('a'), { code: 'denied' });
  const session = await made.fleet.connect('guarded', { backupPassphrase: 'correct horse battery' });
  assert.ok(without.ended.aborted);
  assert.notEqual(await session.backups.keys.create('a'), null);
});

test('a kept password is in the keystore, is used, and goes with the profile', async (context) => {
  const made = await fleetFor(context);
  await made.fleet.saveProfile(guarded, { redisPassword: PASSWORD }, true);
  assert.equal(made.keystore.get('guarded/redisPassword'), PASSWORD);
  assert.deepEqual(rowOf(made, 'guarded')?.missingSecrets, []);
  const session = await made.fleet.connect('guarded', {});
  assert.equal((await session.reading()).trouble.redis, null);
  await made.fleet.removeProfile('guarded');
  assert.equal(made.keystore.size, 0);
  assert.equal(rowOf(made, 'guarded'), undefined);
  assert.ok(session.ended.aborted);
});

test('keys of a store are kept beside passwords, one store at a time, and are not sent to another bucket', async (context) => {
  const made = await fleetFor(context);
  const bucketOf = (id: string, bucket: string): S3Store => ({
    kind: 's3',
    id,
    region: 'us-east-1',
    bucket,
    prefix: '',
    pathStyle: true,
    endpoint: 'http://127.0.0.1:9',
    credentials: 'keystore',
  });
  const keysOf = (name: string) => ({ accessKeyId: name, secretAccessKey: `${name}-canary` });
  const keptKeys = (): unknown => JSON.parse(made.keystore.get('guarded/stores') ?? 'null');
  const profile = { ...guarded, stores: [bucketOf('a', 'first'), bucketOf('b', 'second')] };
  await made.fleet.saveProfile(profile, { redisPassword: PASSWORD, stores: { a: keysOf('a') } }, true);
  await made.fleet.saveProfile(profile, { stores: { b: keysOf('b') } }, true);
  assert.deepEqual(keptKeys(), { a: keysOf('a'), b: keysOf('b') });
  const moved = { ...profile, stores: [bucketOf('a', 'elsewhere'), bucketOf('b', 'second')] };
  await made.fleet.saveProfile(moved, {}, true);
  assert.deepEqual(keptKeys(), { b: keysOf('b') });
  assert.equal(made.keystore.get('guarded/redisPassword'), PASSWORD);
  for (const file of await readdir(made.folder))
    assert.doesNotMatch(await readFile(join(made.folder, file), 'utf8'), /canary/);
  await made.fleet.removeProfile('guarded');
  assert.equal(made.keystore.size, 0);
});

test('without a keystore nothing is stored, and the reason is said', async (context) => {
  const made = await fleetFor(context, { hasKeystore: false });
  await assert.rejects(made.fleet.saveProfile(guarded, { redisPassword: PASSWORD }, true), {
    code: 'unsupported',
    hint: sentence('keystore.locked'),
  });
  assert.equal(rowOf(made, 'guarded'), undefined);
});

test('a wrong password is reported, and the correct one replaces the connection', async (context) => {
  const made = await fleetFor(context);
  await made.fleet.saveProfile(guarded, {}, false);
  const wrong = await made.fleet.connect('guarded', { redisPassword: 'nope-canary' });
  const state = await wrong.reading();
  assert.equal(state.trouble.redis?.code, 'denied');
  assert.doesNotMatch(JSON.stringify(state), /nope-canary/);
  assert.deepEqual(Object.keys(state.problems), ['redis.unreachable', 'backup.no-store']);
  await waitFor(() => rowOf(made, 'guarded')?.connection === 'unreachable', { what: 'the profile to show it' });
  const right = await made.fleet.connect('guarded', { redisPassword: PASSWORD });
  assert.ok(wrong.ended.aborted);
  assert.equal((await right.reading()).trouble.redis, null);
  await waitFor(() => rowOf(made, 'guarded')?.connection === 'connected', { what: 'the profile to show it' });
});

test('connecting twice is one session; disconnecting ends it and every connection', async (context) => {
  const made = await fleetFor(context);
  const before = await clientsOf(open);
  await made.fleet.saveProfile(plain, {}, false);
  const [one, two] = await Promise.all([made.fleet.connect('plain', {}), made.fleet.connect('plain', {})]);
  assert.equal(one, two);
  await one.reading();
  assert.ok((await clientsOf(open)) > before);
  const reading = one.reading();
  await Promise.all([assert.rejects(reading, { code: 'cancelled' }), made.fleet.disconnect('plain')]);
  assert.throws(() => made.fleet.session('plain'), { code: 'not_found', hint: /Connect/ });
  assert.equal(rowOf(made, 'plain')?.connection, 'idle');
  await waitFor(async () => (await clientsOf(open)) === before, { what: 'the connections to close' });
});

test('a production profile starts every session read-only, and enabling changes requires its name', async (context) => {
  const made = await fleetFor(context);
  await made.fleet.saveProfile(guarded, { redisPassword: PASSWORD }, true);
  assert.equal(rowOf(made, 'guarded')?.readOnly, true);
  const session = await made.fleet.connect('guarded', {});
  assert.ok(session.isReadOnly());
  assert.throws(() => made.fleet.setReadOnly('guarded', false, 'guarded'), { code: 'bad_request', hint: /Guarded/ });
  assert.ok(session.isReadOnly());
  made.fleet.setReadOnly('guarded', false, 'Guarded');
  assert.equal(session.fleet.get().state.profile.readOnly, false);
  await waitFor(() => rowOf(made, 'guarded')?.readOnly === false);
  made.fleet.setReadOnly('guarded', true, '');
  assert.ok(session.isReadOnly());
  made.fleet.setReadOnly('guarded', false, 'Guarded');
  await made.fleet.disconnect('guarded');
  assert.ok((await made.fleet.connect('guarded', {})).isReadOnly());
});

test('production that was opened for changes is read-only again by itself, and says when', async (context) => {
  const made = await fleetFor(context, { lockAfterMs: 1_500 });
  await made.fleet.saveProfile(guarded, { redisPassword: PASSWORD }, true);
  const session = await made.fleet.connect('guarded', {});
  made.fleet.setReadOnly('guarded', false, 'Guarded');
  await waitFor(() => (rowOf(made, 'guarded')?.locksAtMs ?? 0) > Date.now() - 60_000, { what: 'the time' });
  await waitFor(() => session.isReadOnly() && rowOf(made, 'guarded')?.readOnly === true, { what: 'the lock' });
  assert.equal(rowOf(made, 'guarded')?.locksAtMs, null);
});

test('renaming a profile keeps its session, and changing its servers ends it', async (context) => {
  const made = await fleetFor(context);
  await made.fleet.saveProfile(plain, {}, false);
  const session = await made.fleet.connect('plain', {});
  await made.fleet.saveProfile({ ...plain, name: 'Renamed' }, {}, false);
  assert.equal(made.fleet.session('plain'), session);
  assert.equal(session.fleet.get().state.profile.name, 'Renamed');
  assert.equal(session.isReadOnly(), false);
  await made.fleet.saveProfile({ ...plain, environment: 'production' }, {}, false);
  assert.equal(session.isReadOnly(), true, 'what becomes production becomes read-only');
  await made.fleet.saveProfile({ ...plain, redis: { seeds: [`127.0.0.1:${node.port}`] } }, {}, false);
  assert.ok(session.ended.aborted);
});

test('the lab’s profile is there while the lab runs, cannot be changed, and is stored nowhere', async (context) => {
  const made = await fleetFor(context);
  made.setLab({ ...plain, id: 'lab', name: 'Lab' });
  const row = await waitFor(() => rowOf(made, 'lab'), { what: 'the lab' });
  assert.ok(row.fromLab);
  const session = await made.fleet.connect('lab', {});
  await assert.rejects(made.fleet.saveProfile({ ...plain, id: 'lab' }, {}, false), { code: 'conflict' });
  await assert.rejects(made.fleet.removeProfile('lab'), { code: 'conflict' });
  made.setLab(null);
  await waitFor(() => session.ended.aborted && rowOf(made, 'lab') === undefined, { what: 'the lab to go' });
  assert.deepEqual((await readdir(made.folder)).sort(), ['settings.json']);
});

test('a connection test reports the servers or the error before the profile is saved', async (context) => {
  const made = await fleetFor(context);
  const good = await made.fleet.testProfile(guarded, { redisPassword: PASSWORD });
  assert.deepEqual([good.redis?.ok, good.mongo], [true, null]);
  assert.match(translateEngineText(good.redis!.found!), /^1 node, standalone, Redis 7/);
  const denied = await made.fleet.testProfile(guarded, { redisPassword: 'wrong' });
  assert.equal(denied.redis?.ok, false);
  const silent = await silentServer(servers.lifetime);
  const beganMs = Date.now();
  const none = await made.fleet.testProfile({ ...plain, redis: { seeds: [`127.0.0.1:${silent.port}`] } }, {});
  assert.deepEqual([none.redis?.ok, none.redis?.error?.code], [false, 'timeout']);
  assert.ok(none.redis!.tookMs > 0 && none.redis!.tookMs <= Date.now() - beganMs);
  assert.equal(rowOf(made, 'guarded'), undefined);
});

test('a kept password is never sent to servers it was not typed for', async (context) => {
  const made = await fleetFor(context);
  await made.fleet.saveProfile(guarded, { redisPassword: PASSWORD }, true);
  assert.equal((await made.fleet.testProfile(guarded, {})).redis?.ok, true);
  const stolen: string[] = [];
  const thief = createServer(
    (socket) =>
      void socket.on('error', () => undefined).on('data', (bytes) => void stolen.push(bytes.toString('latin1'))),
  );
  await new Promise<void>((resolve) => thief.listen(0, '127.0.0.1', resolve));
  context.after(() => thief.close());
  const elsewhere: Profile = {
    ...guarded,
    redis: { ...guarded.redis!, seeds: [`127.0.0.1:${(thief.address() as AddressInfo).port}`] },
  };
  assert.equal((await made.fleet.testProfile(elsewhere, {})).redis?.ok, false);
  await made.fleet.saveProfile(elsewhere, {}, true);
  assert.deepEqual(rowOf(made, 'guarded')?.missingSecrets, ['redisPassword']);
  await assert.rejects(made.fleet.connect('guarded', {}), { code: 'denied' });
  assert.ok(stolen.length > 0, 'the test did not reach the server');
  assert.doesNotMatch(stolen.join(), new RegExp(PASSWORD));
  assert.equal(made.keystore.size, 0);
});

test('an unknown profile is said to be unknown', async (context) => {
  const made = await fleetFor(context);
  await assert.rejects(made.fleet.connect('nobody', {}), { code: 'not_found' });
  assert.throws(() => made.fleet.session('nobody'), { code: 'not_found' });
});

test('a new polling interval takes effect immediately', async (context) => {
  const made = await fleetFor(context, { pollIntervalMs: 60_000 });
  await made.fleet.saveProfile(plain, {}, false);
  const session = await made.fleet.connect('plain', {});
  const stop = session.fleet.subscribe(() => {});
  await waitFor(() => session.fleet.get().state.clock.tick === 1, { what: 'the first tick' });
  await made.settings.save({ pollIntervalMs: 250 });
  await waitFor(() => session.fleet.get().state.clock.tick >= 3, {
    what: 'ticks at the new interval',
  });
  stop();
});
