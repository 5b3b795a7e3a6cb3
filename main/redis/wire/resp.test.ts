import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeCommands } from './resp.ts';

test('a word is sent with its length in bytes, and every byte as it is', () => {
  const everyByte = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));
  assert.deepEqual(
    encodeCommands([['PING'], ['SET', 'é مرصد', everyByte, '']]),
    Buffer.concat([
      Buffer.from('*1\r\n$4\r\nPING\r\n*4\r\n$3\r\nSET\r\n$11\r\né مرصد\r\n$256\r\n'),
      everyByte,
      Buffer.from('\r\n$0\r\n\r\n'),
    ]),
  );
});
