import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compileKeyRenameRule } from './new-names.ts';

function renamed(from: string, to: string, ...keys: readonly string[]): readonly (string | null | undefined)[] {
  const names = compileKeyRenameRule(from, to)!;
  return keys.map((key) => {
    const bytes = Buffer.from(key);
    return names.isOld(bytes) ? (names.nameFor(bytes)?.toString() ?? null) : undefined;
  });
}

test('the part under the star stays', () => {
  assert.deepEqual(renamed('cart:*', 'basket:*', 'cart:1', 'cart:', 'cart', 'carts:1'), [
    'basket:1',
    'basket:',
    undefined,
    undefined,
  ]);
  assert.deepEqual(renamed('user:*:cart', 'user:*:basket', 'user:7:cart', 'user:cart'), ['user:7:basket', undefined]);
  assert.deepEqual(renamed('a\\*b', 'c', 'a*b', 'axb'), ['c', undefined]);
  assert.deepEqual(renamed('*:سلة', 'سلة:*', '7:سلة'), ['سلة:7']);
});

test('no key is renamed twice', () => {
  assert.deepEqual(renamed('cart:*', 'cart:v2:*', 'cart:1', 'cart:v2:1'), ['cart:v2:1', undefined]);
  assert.deepEqual(renamed('cart:v2:*', 'cart:*', 'cart:v2:1', 'cart:v2:v2:1'), ['cart:1', null]);
  assert.deepEqual(renamed('a*', '*a', 'ab', 'aab'), ['ba', null]);
});

test('what says no new name for each key is refused', () => {
  for (const [from, to] of [
    ['cart:*', 'basket'],
    ['cart', 'basket:*'],
    ['cart:*', 'cart:*'],
    ['cart', 'cart'],
    ['*:*', 'a:*:*'],
    ['cart:?', 'basket:?'],
    ['cart:[ab]*', 'basket:*'],
  ] as const)
    assert.equal(compileKeyRenameRule(from, to), null, `${from} → ${to}`);
});
