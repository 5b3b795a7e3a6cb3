import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cacheEvidence } from './stale-caches.ts';

test('keys without a TTL are called a possible only copy unless they are a known cache', () => {
  const family = { keys: 9, keysWithTtl: 0, namedAfter: [], idsOf: [], numbersOf: [], writes: null, purpose: 'cache' };
  const warns = (standing: string): boolean =>
    cacheEvidence({ ...family, isCache: false, standing }).some(({ key }) => key.endsWith('stale.noTtl'));
  assert.deepEqual(['cache', 'cache-family', 'unknown'].map(warns), [false, false, true]);
});
