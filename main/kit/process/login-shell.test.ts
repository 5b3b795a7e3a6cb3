import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { loginShellVariables } from './login-shell.ts';

test(
  "a desktop gets the PATH and the kubeconfig of the user's shell, and none of its secrets",
  { skip: process.platform === 'win32' },
  async (t) => {
    const home = await mkdtemp(join(tmpdir(), 'marsad-home-'));
    t.after(() => rm(home, { recursive: true, maxRetries: 5 }));
    const env = { HOME: home, SHELL: '/bin/bash', PATH: '/usr/bin:/bin' };
    await writeFile(
      join(home, '.bash_profile'),
      'echo PATH=greeting; export PATH="/opt/my tools:/bin" KUBECONFIG=/k AWS_SECRET_ACCESS_KEY=x',
    );
    const { PATH, KUBECONFIG, AWS_SECRET_ACCESS_KEY } = await loginShellVariables(env, 60_000);
    assert.deepEqual([PATH, KUBECONFIG, AWS_SECRET_ACCESS_KEY], ['/opt/my tools:/bin:/usr/bin', '/k', undefined]);
    assert.deepEqual(await loginShellVariables({ ...env, TERM: 'xterm' }), {});
    await writeFile(join(home, '.bash_profile'), 'exec sleep 600');
    assert.deepEqual(await loginShellVariables(env, 200), {});
  },
);
