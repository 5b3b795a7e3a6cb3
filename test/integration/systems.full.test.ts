// The quickest tests of files and processes, under the rules of Windows and macOS. `npm run prove -- windows` and `macos` run the others.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testUnderRules } from '../fixtures/systems/under-rules.ts';

const FILES = [
  'main/kit/platform/platform.test.ts',
  'main/kit/files/line-file.test.ts',
  'main/kit/log.test.ts',
  'main/backup/set/set-folder.test.ts',
];

for (const system of ['win32', 'darwin'] as const) {
  test(`files and processes work under the rules of ${system}`, { skip: process.platform !== 'linux' }, async () => {
    const { holds, output } = await testUnderRules(system, FILES);
    assert.ok(holds, output);
  });
}
