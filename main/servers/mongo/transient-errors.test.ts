import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isTransientMongoError } from './transient-errors.ts';

const failedWrite = (code) => Object.assign(new Error(`write ${code}`), { code, syscall: 'write' });

test('a socket that breaks under a command is waited out, and a full disk is not', () => {
  assert.deepEqual(['ECONNRESET', 'EPIPE', 'ENOSPC'].map(failedWrite).map(isTransientMongoError), [true, true, false]);
});
