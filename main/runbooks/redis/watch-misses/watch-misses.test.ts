import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addKeyspaceEventFlags, KeyFamilyCounts } from './watch-misses.ts';

test('what was told before is told on', () => {
  assert.equal(addKeyspaceEventFlags(''), 'Emex');
  assert.equal(addKeyspaceEventFlags('AKE'), 'AKEm');
  assert.equal(addKeyspaceEventFlags('Kx'), 'KxEme');
  assert.equal(addKeyspaceEventFlags('Emex'), 'Emex');
});

test('families are named with their share, the largest first', () => {
  const counts = new KeyFamilyCounts();
  assert.equal(counts.largest(), '–');
  for (let index = 0; index < 199; index += 1) counts.add('session:*');
  counts.add('cart:*');
  assert.equal(counts.largest(), 'session:* 100 %, cart:* < 1 %');
  for (let index = 0; index < 20_000; index += 1) counts.add(`f${index}:*`);
  assert.equal(counts.total, 20_200);
  assert.match(counts.largest(), /…$/);
});
