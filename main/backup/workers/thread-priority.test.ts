import assert from 'node:assert/strict';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { test } from 'node:test';
import { lowerThreadPriority } from './thread-priority.ts';

test('a sandbox that refuses setpriority does not stop a backup', (t) => {
  const { mock } = t.mock.method(os, 'setPriority', () => {
    throw new Error('EPERM');
  });
  syncBuiltinESMExports();
  t.after(() => {
    mock.restore();
    syncBuiltinESMExports();
  });
  assert.doesNotThrow(() => lowerThreadPriority('below-normal'));
  assert.equal(mock.callCount(), process.platform === 'linux' ? 1 : 0);
});
