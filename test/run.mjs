// `npm test` from a bare clone: installs the packages, and starts test/runner/main.ts on the Node that they bring.
// Plain JavaScript, because it runs before anything is installed.

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ensureInstalled, requireNode } from '../main/cli/install.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));

ensureInstalled(root, { forDevelopment: true });
const { status } = spawnSync(await requireNode(root), [join('test', 'runner', 'main.ts'), ...process.argv.slice(2)], {
  cwd: root,
  stdio: 'inherit',
  env: { ...process.env, NODE_NO_WARNINGS: '1', MARSAD_TEST_BEGAN_MS: String(performance.timeOrigin) },
});
process.exitCode = status ?? 1;
