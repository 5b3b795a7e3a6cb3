// A server must not keep an endless reply for a console that has stopped reading.

import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { environmentOf } from '../../fixtures/processes/command-line.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const MARSAD = new URL('../../../main/cli/marsad.mjs', import.meta.url).pathname;
const servers = await testServers();
const node = await servers.redisNode();
const client = node.connect();
servers.lifetime.add(() => client.disconnect());
const folder = await servers.newFolder();
const env = environmentOf(folder, `${folder}/lab`);
await promisify(execFile)(process.execPath, [MARSAD, 'connections', 'add', 'one', `redis://127.0.0.1:${node.port}`], {
  env,
});
const watcher = async () =>
  String(await client.client('LIST'))
    .split('\n')
    .find((line) => /flags=\w*[OP]/.test(line));

for (const command of [['redis-monitor'], ['redis-subscribe', 'news']])
  test(`the server ends ${command[0]} by itself when the console is frozen`, async (t) => {
    if (process.platform === 'win32') return t.skip('Windows cannot suspend a process by a signal');
    await client.config('SET', 'client-output-buffer-limit', 'pubsub 0 0 0');
    const child = spawn(process.execPath, [MARSAD, ...command, '--seconds', '4', '--profile', 'one'], {
      env,
      stdio: 'ignore',
    });
    t.after(() => child.kill('SIGKILL'));
    await waitFor(watcher);
    child.kill('SIGSTOP');
    const flood = async (): Promise<number> => {
      for (let sent = 0; sent < 12; sent += 1) await client.publish('news', 'x'.repeat(1_000_000));
      return Number(/omem=(\d+)/.exec((await watcher()) ?? '')?.[1] ?? 0);
    };
    await flood();
    await waitFor(async () => !/flags=\w*b/.test((await watcher()) ?? ''));
    const kept = await flood();
    assert.ok((await flood()) <= kept);
    child.kill('SIGCONT');
    await once(child, 'exit');
    assert.equal(await watcher(), undefined);
  });
