import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findConfigDrift, classifyRedisSetting } from './settings.ts';

test('what may be set everywhere, and what may not', () => {
  assert.equal(classifyRedisSetting('maxmemory'), 'common');
  assert.equal(classifyRedisSetting('cluster-enabled'), 'fixed');
  assert.equal(classifyRedisSetting('cluster-announce-ip'), 'own');
  for (const secret of ['masterauth', 'primaryauth', 'primaryuser', 'tls-key-file-pass'])
    assert.equal(classifyRedisSetting(secret), 'secret', secret);
  assert.equal(classifyRedisSetting('tls-auth-clients'), 'common');
});

test('drift leaves out what is each node’s own, secrets, and what only some versions have', () => {
  const node = (settings: Record<string, string>) => new Map(Object.entries(settings));
  assert.deepEqual(
    findConfigDrift([
      node({ port: '7000', maxmemory: '1', timeout: '0', requirepass: 'a', newer: '1' }),
      node({ port: '7001', maxmemory: '2', timeout: '0', requirepass: 'b' }),
    ]),
    ['maxmemory'],
  );
});
