import assert from 'node:assert/strict';
import { test } from 'node:test';
import { changesFor, linesFor, type Found, type Wish } from './change.ts';

const member = (found: Partial<Found> = {}): Found => ({
  ...{ host: 'db-1', door: 'closed', encryption: 'none', addresses: ['0.0.0.0'] },
  ...found,
});
const linesOf = (members: readonly Found[], wish: Partial<Wish>): readonly (string | null)[] =>
  changesFor(members, { step: 'prepare', tls: false, listensAtOwn: false, ...wish }).map(
    (change) => change && linesFor(change).replaceAll(/\s+/g, ' ').trim(),
  );

test('no member of a set with logins is told to take strangers, not even one that does not answer', () => {
  const members = [member(), member({ door: 'unknown', encryption: 'unknown', addresses: null })];
  for (const lines of linesOf(members, { tls: true })) assert.match(lines!, /^net: tls: mode: allowTLS certificate/);
  assert.deepEqual(linesOf(members, {}), [null, null]);
});

test('a member that has TLS keeps its files, and is never put back to allowTLS', () => {
  const members = [member({ encryption: 'both' }), member({ encryption: 'only' }), member({ encryption: 'unknown' })];
  assert.deepEqual(linesOf(members, { tls: true }), [null, null, null]);
  const only = 'net: tls: mode: requireTLS';
  assert.deepEqual(linesOf(members, { step: 'enforce', tls: true }), [only, null, only]);
});

test('TLS can be added between the two runs for logins', () => {
  const [both, open] = linesOf([member({ door: 'both' }), member({ door: 'open' })], { tls: true });
  assert.match(both!, /^net: tls: mode: allowTLS/);
  assert.match(open!, /transitionToAuth: true net: tls: mode: allowTLS/);
});

test('only a member that listens elsewhere, or does not tell, is restarted for its address', () => {
  const members = [member(), member({ addresses: ['127.0.0.1', 'db-1'] }), member({ addresses: null })];
  const own = 'net: bindIp: localhost,db-1';
  assert.deepEqual(linesOf(members, { listensAtOwn: true }), [own, null, own]);
});
