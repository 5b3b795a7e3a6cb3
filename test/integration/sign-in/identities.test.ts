// Marsad signs in as who was named, stores no password from an address, and asks servers what a pod does not say.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { createS3Client } from '../../../main/backup/stores/bucket/s3-client.ts';
import { awsCredentialsProvider } from '../../../main/servers/connect/sign-in/aws.ts';
import { resolveAmbiguousUrlLogin } from '../../../main/features/fleet/connections/bare-login.ts';
import { followSignInPrompts, signInPrompts } from '../../../main/kit/process/sign-in-prompts.ts';
import { systemClock } from '../../../main/kit/system-clock.ts';
import { probePodServer } from '../../../main/servers/kubernetes/ask-servers.ts';
import { runKubeCredentialPlugin } from '../../../main/servers/kubernetes/credential-plugin.ts';
import { describeKubeServers } from '../../../main/servers/kubernetes/find-servers.ts';
import { testFleet } from '../../fixtures/fleets.ts';
import { testServers } from '../../fixtures/servers.ts';

const servers = await testServers();
const node = await servers.redisNode({
  password: 'hunter',
  users: [{ name: 'Open7', password: 'x', rules: 'nopass ~* +@all' }],
});

test("a mistyped AWS profile does not sign in with the container's role", async (t) => {
  const keys = { AccessKeyId: 'role', SecretAccessKey: 's', Token: 't', Expiration: '2100-01-01T00:00:00Z' };
  const role = createServer((_request, response) =>
    response.setHeader('connection', 'close').end(JSON.stringify(keys)),
  );
  await once(role.listen(0, '127.0.0.1'), 'listening');
  t.after(() => role.close());
  const file = join(await servers.newFolder('aws'), 'credentials');
  await writeFile(file, '[shop]\naws_access_key_id=shop\naws_secret_access_key=s');
  for (const name of Object.keys(process.env)) if (name.startsWith('AWS_')) delete process.env[name];
  Object.assign(process.env, {
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_CONFIG_FILE: file,
    AWS_SHARED_CREDENTIALS_FILE: file,
    AWS_CONTAINER_CREDENTIALS_FULL_URI: `http://127.0.0.1:${role.address().port}/`,
  });
  const keyOf = async (profile) => (await awsCredentialsProvider(profile, systemClock)()).accessKeyId;
  assert.deepEqual([await keyOf('shop'), await keyOf(undefined)], ['shop', 'role']);
  await assert.rejects(keyOf('shpo'), { hint: /profile shpo/ });
  process.env['AWS_PROFILE'] = 'shpo';
  await assert.rejects(keyOf(undefined), { hint: /profile shpo/ });
  const target = {
    credentials: 'environment',
    region: 'us-east-1',
    bucket: 'sets',
    endpoint: 'http://127.0.0.1:9',
    pathStyle: true,
  };
  const ofBucket = await createS3Client({ target, place: 'sets', silenceMs: 1000 });
  await assert.rejects(ofBucket.config.credentials(), /shpo/);
});

test("a plugin's device code is shown while it waits for it", async (t) => {
  const entered = join(await servers.newFolder('plugin'), 'entered');
  t.after(followSignInPrompts((text) => text.includes('ABC-123') && writeFile(entered, '')));
  const script = `echo 'Enter the code ABC-123' >&2; until [ -e "$0" ]; do sleep 0.05; done; echo '{"status":{"token":"t"}}'`;
  assert.deepEqual(await runKubeCredentialPlugin({ command: 'sh', args: ['-c', script, entered], env: [] }, {}), {
    token: 't',
  });
  assert.deepEqual(signInPrompts.get().state.prompts, {});
});

test('the server says whether the word before the @ is a user or a password', async (t) => {
  const { fleet, dispose } = await testFleet();
  t.after(dispose);
  const app = { call: (_name, { profile, secrets }) => fleet.testProfile(profile, secrets) };
  const storedUser = (username, from, secrets = {}) => {
    const profile = {
      id: 'a',
      name: 'a',
      stores: [],
      redis: { seeds: [`127.0.0.1:${node.port}`], username, asksPassword: false },
    };
    return resolveAmbiguousUrlLogin({ app }, { profile, secrets }, from).then(
      (settled) => settled.profile.redis.username,
      ({ text }) => text.key,
    );
  };
  assert.equal(await storedUser('hunter', 'hidden'), undefined);
  assert.equal(await storedUser('hunter', 'hidden', { redisPassword: 'hunter' }), undefined);
  assert.equal(await storedUser('hunter', 'argument'), 'fleet.password-in-argument');
  assert.equal(await storedUser('huntre', 'hidden'), 'fleet.address-login');
  assert.equal(await storedUser('9f86d081', 'argument'), 'fleet.address-login');
  assert.equal(await storedUser('Open7', 'hidden'), 'Open7');
  assert.equal(await storedUser('hunter', 'hidden', { redisPassword: 'other' }), undefined);
  assert.equal(await storedUser('App7', 'argument', { redisPassword: 'other' }), 'App7');
  assert.equal(await storedUser('open-sesame', 'argument'), 'fleet.address-login');
});

test('pods that say little are found by what their servers answer @full', async () => {
  const [group, set] = await Promise.all([
    servers.redisSentinel({ replicas: 1, name: 'sessions', password: 'a', sentinelPassword: 'b' }),
    servers.sharedSet(),
  ]);
  const ports = { redis: node.port, sentinel: group.sentinels[0].port, mongo: set.members[0].port };
  // As OpsTree's operator makes them of a RedisReplication and a RedisSentinel: no ports, no command, and names that have nothing in common.
  const podOf = (name, image, podIP) => ({
    metadata: { name: `${name}-0`, namespace: 'n', ownerReferences: [{ name }] },
    spec: {
      containers: [{ name, image, env: [{ name: 'REDIS_PASSWORD', valueFrom: { secretKeyRef: { name, key: 'k' } } }] }],
    },
    status: { podIP },
  });
  const pods = [
    podOf('cache', 'opstree/redis', '127.0.0.1'),
    podOf('db', 'mongo'),
    podOf('watch-sentinel', 'opstree/redis-sentinel'),
  ];
  const ask = (server) =>
    probePodServer(
      { ...server, hasTls: server.kind === 'mongo' },
      async () => connect(ports[server.kind], '127.0.0.1'),
      'b',
    );
  const [cache, db, ...others] = await describeKubeServers(pods, [], async () => undefined, ask);
  assert.deepEqual([cache.name, cache.aliases, others], ['redis/cache', ['redis/watch'], []]);
  assert.deepEqual(cache.redis, {
    seeds: ['watch-sentinel-0:26379'],
    sentinel: { master: 'sessions', asksPassword: true },
    asksPassword: true,
  });
  assert.deepEqual(
    Object.values(cache.passwords).map(({ secret }) => secret),
    ['cache', 'watch-sentinel'],
  );
  assert.deepEqual(db.mongo, { seeds: ['db-0:27017'], replicaSet: set.name });
});
