import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RedisValue } from './redis-value.ts';

test('a Valkey type that Marsad does not know stays whole, although Redis uses its number for a hash with TTLs', () => {
  const value = RedisValue.encoded({ type: 23, value: Buffer.from('opaque'), rdbVersion: 81 });
  assert.equal(value.at(0, 1000), value);
});

test('suggestions are equal in any order, and with any byte behind a payload', () => {
  // From RediSearch 2.10, after FT.SUGADD foo 1 and FT.SUGADD bar 2 PAYLOAD p.
  const foo = '0504666f6f0004000000000000f03f050100';
  const bar = (payload: string): string => `0504626172000400000000000000400502${payload}`;
  const trie = (items: string): RedisValue =>
    RedisValue.encoded({ type: 7, value: Buffer.from(`81b6b89eb72a5ed0010202${items}00`, 'hex'), rdbVersion: 14 });
  assert.ok(trie(bar('707f') + foo).equals(trie(foo + bar('7000'))));
  assert.ok(!trie(bar('707f') + foo).equals(trie(bar('717f') + foo)));
});
