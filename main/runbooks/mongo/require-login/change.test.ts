import assert from 'node:assert/strict';
import { test } from 'node:test';
import { say } from '../../../../shared/text.ts';
import {
  planMemberSecurityChanges,
  mongodSecurityConfigLines,
  type MemberSecurityChange,
  type MemberSecurityState,
  type EnableAuthRequest,
} from './change.ts';
import { securityChangeInstructions, mongoRequireLoginRunbook } from './require-login.ts';

const member = (found: Partial<MemberSecurityState> = {}): MemberSecurityState => ({
  host: 'db-1',
  door: 'closed',
  encryption: 'none',
  addresses: ['0.0.0.0'],
  ...found,
});
const linesOf = (
  members: readonly MemberSecurityState[],
  wish: Partial<EnableAuthRequest>,
): readonly (string | null)[] =>
  planMemberSecurityChanges(members, { step: 'prepare', tls: false, listensAtOwn: false, ...wish }).map(
    (change) => change && mongodSecurityConfigLines(change).replaceAll(/\s+/g, ' ').trim(),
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

test('an open set with its own certificates is never told other files, nor another rule for clients', () => {
  const [first] = linesOf([member({ door: 'open', encryption: 'both' })], { tls: true });
  assert.equal(first, 'security: keyFile: /etc/mongodb.key transitionToAuth: true');
  const [second] = linesOf([member({ door: 'both', encryption: 'both' })], { step: 'enforce', tls: true });
  assert.equal(second, 'net: tls: mode: requireTLS');
});

test('a member without TLS among those that require it gets its files, and calls them with TLS', () => {
  const [late, ...others] = linesOf([member(), member({ encryption: 'only' }), member({ encryption: 'only' })], {
    tls: true,
  });
  assert.match(late!, /^net: tls: mode: preferTLS certificateKeyFile: \S+ CAFile: /);
  assert.deepEqual(others, [null, null]);
});

const guideOf = (change: Partial<MemberSecurityChange>, language: 'en' | 'ar' = 'en'): string =>
  say(
    mongoRequireLoginRunbook.texts[language]!,
    securityChangeInstructions({ step: 'enforce', login: true, tls: null, listen: null, ...change }, 'key'),
    language,
  );

test('the second run removes transitionToAuth, and leaves a member its key and all other lines', () => {
  assert.match(guideOf({}), /^Remove transitionToAuth from mongod.conf, keep all other lines/);
  assert.match(
    guideOf({ tls: 'requireTLS' }),
    /remove transitionToAuth, keep all others.*\s+net:\s+tls:\s+mode: requireTLS\s*$/,
  );
});

test('whoever binds a member to its name is told to look what its machine takes that name for', () => {
  for (const language of ['en', 'ar'] as const) {
    for (const change of [{ step: 'prepare' }, {}, { login: false }] as const) {
      assert.match(guideOf({ ...change, listen: 'db-1' }, language), /getent ahosts db-1/);
      assert.doesNotMatch(guideOf({ ...change, listen: '127.0.0.1' }, language), /getent|\{/);
    }
  }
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
