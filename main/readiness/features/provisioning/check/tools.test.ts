import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runConfigCheckTool } from './tools.ts';

test('only a program that has run can reject a file', async (t) => {
  const stateOf = async (...words) => (await runConfigCheckTool({ words, folder: '.' }, t.signal)).state;
  assert.equal(await stateOf(process.execPath, '-e', 'process.exit(1)'), 'refused');
  assert.equal(await stateOf(process.execPath, '-e', 'process.exit(127)'), 'unchecked');
  assert.equal(await stateOf(import.meta.filename), 'unchecked');
});
