// A connection that names one server, and that server dead when a console starts: the others it once led to are found all the same.

import { test } from 'node:test';
import assert from 'node:assert/strict';
import { readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { FleetState } from '../../../shared/model/fleet.ts';
import type { KnownAddresses } from '../../../main/fleet/profiles/known-servers.ts';
import type { Session } from '../../../main/fleet/session.ts';
import { testFleet } from '../../fixtures/fleets.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const servers = await testServers();
const [cluster, set] = await Promise.all([servers.redisCluster({ replicasPerPrimary: 0 }), servers.mongoSet()]);
const folder = await servers.newFolder('console');
const file = join(folder, 'known-servers.json');

/** What a console that starts anew on the same folders makes of the stored profile. */
async function withNewConsole(look: (session: Session) => Promise<void>): Promise<void> {
  const made = await testFleet({ folder });
  try {
    await look(await made.fleet.connect('shop', {}));
  } finally {
    await made.dispose();
  }
  assert.deepEqual(made.reports, []);
}

/** Readings until it is so: a set elects a new primary, a late server answers. */
async function readUntil(session: Session, isSo: (state: FleetState) => boolean): Promise<void> {
  await waitFor(async () => {
    const state = await session.reading();
    assert.ok(isSo(state), JSON.stringify(state.trouble));
    return true;
  });
}

const liveIn = (rows: Readonly<Record<string, { readonly presence: string }>>): number =>
  Object.values(rows).filter(({ presence }) => presence === 'live').length;

test('a console that starts while the only seed is dead finds the rest', async () => {
  const made = await testFleet({ folder });
  await made.fleet.saveProfile(
    {
      id: 'shop',
      name: 'Shop',
      environment: 'lab',
      colour: '#336699',
      redis: { seeds: [cluster.seeds[0]!] },
      mongo: { seeds: [set.seeds[0]!], replicaSet: set.name },
      stores: [],
    },
    {},
    false,
  );
  const stored = await readFile(join(folder, 'profiles.json'), 'utf8');
  const first = await made.fleet.connect('shop', {});
  await readUntil(first, ({ redisNodes, mongoMembers }) => liveIn(redisNodes) === 3 && liveIn(mongoMembers) === 3);
  await made.dispose();
  assert.equal((await stat(file)).mode & 0o777, 0o600);

  const meanwhile = await testFleet({ folder });
  const open = await meanwhile.fleet.connect('shop', {});
  await readUntil(open, ({ mongoMembers }) => liveIn(mongoMembers) === 3);
  await Promise.all([cluster.nodes[0]!.kill(), set.members[0]!.kill()]);
  const run = open.mongo!.forRun({ lifetime: servers.lifetime, permit: () => undefined });
  assert.equal((await run.client().db('admin').command({ ping: 1 }))['ok'], 1, 'a run that starts now connects');
  await meanwhile.dispose();
  await withNewConsole(async (session) => {
    await readUntil(
      session,
      ({ redisNodes, mongoMembers, mongo }) =>
        liveIn(redisNodes) === 2 && liveIn(mongoMembers) === 2 && typeof mongo?.primary === 'string',
    );
    // Clients that follow the primary find it, too.
    assert.equal((await session.mongo!.client().db('admin').command({ ping: 1 }))['ok'], 1);
  });
  assert.equal(await readFile(join(folder, 'profiles.json'), 'utf8'), stored, 'the profile stays as it was written');
});

test('addresses that went to another cluster or set are not taken for the profile’s own', async () => {
  const { shop } = JSON.parse(await readFile(file, 'utf8')) as { readonly shop: KnownAddresses };
  const redis = Object.fromEntries(Object.values(shop.redis).map((address, index) => [`another-${index}`, address]));
  const mongo = { 'test-rs/0': '127.0.0.1:1', 'test-rs/1': '127.0.0.1:2', 'test-rs/2': set.seeds[2]! };
  await writeFile(file, JSON.stringify({ shop: { ...shop, redis, mongo } }));
  await withNewConsole(async (session) => {
    const { trouble, redisNodes, mongoMembers } = await session.reading();
    assert.deepEqual([redisNodes, mongoMembers], [{}, {}]);
    assert.deepEqual([trouble.redis?.code, trouble.mongo?.code], ['unreachable', 'unreachable']);
  });
});
