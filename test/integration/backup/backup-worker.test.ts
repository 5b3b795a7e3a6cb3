// Backups by a worker on a jump host: a real sshd, Redis and S3 server. `npm run prove -- workers` adds MongoDB, kills and approvals.

import assert from 'node:assert/strict';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { nearConsole, PASSPHRASE } from '../../fixtures/backup/near-console.ts';
import { s3Server } from '../../fixtures/backup/s3-server.ts';
import { startJumpHost } from '../../fixtures/network/jump-host.ts';
import { testServers } from '../../fixtures/servers.ts';
import { describeKeys, seedAllTypes } from '../backup-redis-data.ts';

const ON = ['--on', 'jump-host'];
const PASSWORD = 'a password of Redis';

const servers = await testServers();

test('a worker finishes a backup after its console has left, restores it, and keeps no secret', async (context) => {
  const bucket = await s3Server(servers);
  if ('unavailable' in bucket) return context.skip(bucket.unavailable);
  const [jump, redis] = await Promise.all([startJumpHost(servers.lifetime), servers.redisNode({ password: PASSWORD })]);
  const node = redis.connect();
  servers.lifetime.add(() => node.disconnect());
  await seedAllTypes(node);
  const expected = await describeKeys(node);
  const about = { redis: { seeds: [`127.0.0.1:${redis.port}`], asksPassword: true } };
  const { marsad, json, folder } = await nearConsole(servers, { jump, bucket }, about, { redisPassword: PASSWORD });

  const { runId } = await json<{ runId: string }>('run', 'backup.take', '--detach', ...ON);
  const taken = await json<{ status: string; result: { set: string } }>('runs', 'follow', runId, ...ON);
  assert.equal(taken.status, 'done');
  await node.flushall();
  await json('run', 'backup.restore', `set=${taken.result.set}`, 'redisConflict=fail', '--yes', ...ON);
  assert.deepEqual(await describeKeys(node), expected);

  const audit = await readFile(join(folder, 'data/marsad/audit/audit.jsonl'), 'utf8');
  assert.match(audit, /"worker\.start".*"backup\.restore"/);
  const entries = await readdir(jump.home, { recursive: true, withFileTypes: true });
  const kept = entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
  assert.ok(kept.some((path) => path.includes(runId)));
  for (const path of kept) {
    const text = await readFile(path, 'latin1').catch(() => ''); // a lock of the worker that is just ending
    for (const secret of [PASSWORD, PASSPHRASE, bucket.keys.secretAccessKey]) assert.ok(!text.includes(secret), path);
  }

  const older = await jump.script('older', `echo '{"marsadWorker":"0.0.1"}'; cat >/dev/null`);
  for (const [program, code, said] of [
    [older, 3, /is Marsad 0\.0\.1, and this console is/],
    ['/no/such/marsad', 4, /did not start a worker.*not found/],
  ] as const) {
    const refused = await marsad(['runs', 'list', ...ON, '--worker-program', program]);
    assert.match(refused.stdout + refused.stderr, said);
    assert.equal(refused.code, code);
  }
});
