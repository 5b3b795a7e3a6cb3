// The probes of MongoDB, on servers that are open and on servers that are closed.

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { MongoClient } from 'mongodb';
import { makeCertificates } from '../../../../main/lab/servers/certificates.ts';
import type { MongodHandle } from '../../../../main/lab/servers/mongod.ts';
import type { Trial, TrialBench } from '../../../fixtures/point-trials.ts';
import { defaultMongod, findTestServer } from '../../../fixtures/test-servers.ts';
import { authorities } from '../../deployments/servers-of-site.ts';
import { clockOfList, finds, SECRET } from './bench.ts';

const POINTS = ['login', 'tls', 'certificates', 'default-users', 'dangerous-commands'].map(
  (name) => `security.${name}`,
);

async function createAdmin(mongod: MongodHandle): Promise<void> {
  const client = await mongod.connect();
  await client
    .db('admin')
    .command({ createUser: 'boss', pwd: SECRET, roles: ['root'] })
    .finally(() => client.close());
}

function signedIn({ console }: TrialBench, { port }: MongodHandle, caFile: string) {
  const mongo = { seeds: [`localhost:${port}`], username: 'boss', tls: { caFile } };
  return console({ profile: { mongo }, secrets: { mongoPassword: SECRET } });
}

export const trials: readonly Trial[] = [
  {
    name: 'security of one MongoDB',
    points: POINTS,
    inTests: true,
    async run(bench) {
      const { servers, console, expect } = bench;
      const tls = await makeCertificates(await servers.newFolder('tls'));
      const [plain, closed] = await Promise.all([
        servers.mongod(),
        servers.mongod({ tls, args: ['--auth', '--noscripting', '--networkMessageCompressors', 'snappy'] }),
      ]);
      const open = await console({ mongo: { seeds: [`127.0.0.1:${plain.port}`] } });
      await finds(open, {
        login: ['failed', /"ok":1/],
        encryption: 'failed',
        'default-users': 'failed',
        'dangerous-commands': 'failed',
        'server-scripts': 'failed',
      });
      for (const id of POINTS) await expect(open, id, 'missing');

      await createAdmin(closed);
      const on = await signedIn(bench, closed, tls.caFile);
      await finds(on, {
        login: ['passed', /Unauthorized/],
        encryption: 'passed',
        certificate: 'passed',
        bind: 'passed',
        'old-protocols': 'passed',
        'weak-ciphers': 'passed',
        'server-scripts': 'passed',
        'default-users': 'passed',
        'dangerous-commands': 'passed',
      } as const);
      for (const id of POINTS) await expect(on, id, 'earned');

      const auth = { username: 'boss', password: SECRET };
      const shop = new MongoClient(`mongodb://localhost:${closed.port}/`, { ...closed.options, auth, appName: 'shop' });
      servers.lifetime.add(() => shop.close());
      await shop.db('shop').collection('orders').findOne();
      await finds(on, { 'dangerous-commands': ['failed', /admin\.boss.*shop/] });
    },
  },
  {
    name: 'security: a MongoDB with old TLS on every network, before and after its first user',
    points: [],
    async run(bench) {
      const { servers, console } = bench;
      const { own: tls } = await authorities(await servers.newFolder('tls'), 6);
      // The lab binds its servers to this machine, and asks for TLS alone.
      const program = join(servers.folder, 'open-mongod');
      const changed = `for word; do shift; case $word in 127.0.0.1) word=0.0.0.0;; requireTLS) word=preferTLS;; esac; set -- "$@" "$word"; done`;
      await writeFile(program, `#!/bin/sh\n${changed}\nexec "${await defaultMongod()}" "$@"\n`, {
        mode: 0o755,
      });
      const args = [
        '--auth',
        '--tlsDisabledProtocols',
        'none',
        '--setParameter',
        'opensslCipherConfig=ALL:eNULL:@SECLEVEL=0',
      ];
      const mongod = await servers.mongod({ tls, program, args });
      const stranger = await console({
        profile: { mongo: { seeds: [`localhost:${mongod.port}`], tls: { caFile: tls.caFile } } },
      });
      await finds(stranger, { login: ['failed', /no user yet/] });
      await createAdmin(mongod);
      await finds(await signedIn(bench, mongod, tls.caFile), {
        login: 'passed',
        bind: 'failed',
        encryption: 'failed',
        certificate: 'failed',
        'old-protocols': 'failed',
        'weak-ciphers': 'failed',
        holes: ['failed', /CVE-2025-14847.*It applies/],
        support: 'failed',
      } as const);
    },
  },
  {
    name: 'security: an arbiter with logins refuses a stranger, though it has no users',
    points: [],
    async run({ servers, console }) {
      const keyFile = join(servers.folder, 'key');
      await writeFile(keyFile, 'c2VjcmV0a2V5', { mode: 0o600 });
      const admin = { username: 'boss', password: SECRET };
      const set = await servers.mongoSet({ members: [{}, { arbiterOnly: true }], keyFile, admin });
      const mongo = { seeds: [set.seeds[0]!], replicaSet: set.name, username: 'boss' };
      const on = await console({ profile: { mongo }, secrets: { mongoPassword: SECRET } });
      const { findings } = await finds(on, { login: 'passed', encryption: 'failed', 'default-users': 'passed' });
      assert.equal(findings.filter(({ probe }) => probe === 'login').length, 2);
    },
  },
  {
    name: 'security: a new MongoDB',
    points: [],
    async run({ servers, console }) {
      const mongod = await servers.mongod({ program: (await findTestServer('mongo-8.3')).path });
      const on = await console({ mongo: { seeds: [`127.0.0.1:${mongod.port}`] }, clock: clockOfList() });
      await finds(on, { login: 'failed', holes: ['failed', /CVE-2026-89099/], support: 'passed' });
    },
  },
];
