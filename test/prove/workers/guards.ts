// What protects a run in the console protects it on a worker, too.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Profile } from '../../../shared/model/profile.ts';
import { nearConsole } from '../../fixtures/backup/near-console.ts';
import type { S3Server } from '../../fixtures/backup/s3-server.ts';
import type { JumpHost } from '../../fixtures/network/jump-host.ts';
import { environmentOf, storeProfiles } from '../../fixtures/processes/command-line.ts';
import { runMarsad, type Result } from '../../fixtures/processes/command-runner.ts';
import type { TestServers } from '../../fixtures/servers.ts';

export const ON = ['--on', 'jump-host'];

export interface Run {
  readonly runId: string;
  readonly status: string;
  readonly result: { readonly set: string };
}

interface Place {
  readonly servers: TestServers;
  readonly jump: JumpHost;
  readonly bucket: S3Server;
}

/** A connection of its own, to a Redis with one key. */
async function connection(place: Place, about: Partial<Profile> & { readonly id: string }) {
  const { servers, bucket } = place;
  const redis = await servers.redisNode();
  const node = redis.connect();
  servers.lifetime.add(() => node.disconnect());
  await node.set('key', 'value');
  const own = { redis: { seeds: [`127.0.0.1:${redis.port}`] }, stores: [{ ...bucket.target, prefix: about.id }] };
  const near = await nearConsole(servers, place, { ...own, ...about });
  const take = async (): Promise<string> => `set=${(await near.json<Run>('run', 'backup.take', ...ON)).result.set}`;
  return { ...near, node, take };
}

export function assertRefused({ code, stderr }: Result, why: RegExp): void {
  assert.match(stderr, why);
  assert.ok(code === 2 || code === 3, `exit ${code}`);
}

export const GUARDS: Readonly<Record<string, (place: Place) => Promise<void>>> = {
  async 'production asks for its name, and both audit logs have the run'(place) {
    const { marsad, json, node, take } = await connection(place, { id: 'production', environment: 'production' });
    const restore = ['run', 'backup.restore', await take(), ...ON];
    await node.flushall();
    assertRefused(await marsad(restore), /--confirm 'Shop'/);
    assert.equal(await node.dbsize(), 0);
    await json(...restore, '--confirm', 'Shop', '--reason', 'a lost key');
    assert.equal(await node.get('key'), 'value');
    assert.match(JSON.stringify(await json('audit', '--action', 'run.start', ...ON)), /a lost key/);
    assert.match(JSON.stringify(await json('audit', '--action', 'worker.start')), /a lost key/);
    await json('audit', 'verify');
  },

  async 'a restore needs an approval, which its requester cannot sign'(place) {
    const { marsad, json, node, take, folder, profile } = await connection(place, { id: 'approved' });
    const set = await take();
    const [passphrase, request, approval] = ['passphrase', 'request.json', 'approval.json'].map((name) =>
      join(folder, name),
    ) as [string, string, string];
    await writeFile(passphrase, 'a long passphrase', { mode: 0o600 });
    const unlocked = ['--passphrase-file', passphrase];
    const { publicKey } = await json<{ publicKey: string }>('approval', 'create-key', ...unlocked);
    const approvers = [{ name: 'Second', publicKey }];
    await storeProfiles(folder, [{ ...profile, approval: { asks: 'changes', approvers } }]);
    await node.flushall();
    assertRefused(await marsad(['run', 'backup.restore', set, '--yes', ...ON]), /--approval/);
    await json('approval', 'request', 'backup.restore', set, '--out', request, '--reason', 'a lost key', ...ON);
    const sign = ['approval', 'sign', request, '--out', approval, '--reason', 'agreed', ...unlocked];
    assertRefused(await marsad(sign), /yourself/);
    assert.equal(await node.dbsize(), 0);
  },

  async 'a lease keeps the console out while the worker runs, and a later console cancels'(place) {
    const { marsad, json, node } = await connection(place, { id: 'leased' });
    await node.mset(Array.from({ length: 400 }, (_, key) => [`key:${key}`, randomBytes(10_000)]).flat());
    const { runId } = await json<Run>('run', 'backup.take', 'redisBy=scan', 'rate=0.01', '--detach', ...ON);
    try {
      assertRefused(await marsad(['run', 'backup.take']), new RegExp(runId));
    } finally {
      await json('runs', 'cancel', runId, ...ON);
    }
    assert.equal((await marsad(['runs', 'follow', runId, ...ON])).code, 5);
  },

  async 'a drill runs into another connection behind the jump host'(place) {
    const { json, take, folder, profile } = await connection(place, { id: 'drilled' });
    const empty = await place.servers.redisNode();
    const { backup: _backup, ...plain } = profile;
    const into = { ...plain, id: 'empty', name: 'Empty', stores: [], redis: { seeds: [`127.0.0.1:${empty.port}`] } };
    await storeProfiles(folder, [profile, into]);
    await json('run', 'backup.drill', await take(), 'into=empty', '--yes', ...ON);
  },

  async 'what a worker cannot do is refused in words'(place) {
    const { marsad, folder, profile } = await connection(place, { id: 'refused' });
    assertRefused(await marsad(['plan', 'redis.rebalance', ...ON]), /only the backup runbooks/);
    assertRefused(await marsad(['run', 'backup.take', '--detach']), /--on <place>/);
    await storeProfiles(folder, [{ ...profile, stores: [{ kind: 'local', id: 'here', folder }] }]);
    assertRefused(await marsad(['plan', 'backup.take', ...ON]), /has no bucket/);
    const { ssh: _ssh, ...direct } = profile;
    await storeProfiles(folder, [direct]);
    assertRefused(await marsad(['plan', 'backup.take', ...ON]), /has no jump host/);
    const env = environmentOf(folder, join(folder, 'lab'));
    assertRefused(await runMarsad(['worker'], { env }), /No console is connected/);
  },
};
