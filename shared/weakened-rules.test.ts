import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Profile } from './model/profile.ts';
import { findLoosenedProfileRules, weakenedSafetyRules } from './weakened-rules.ts';

const someone = { name: 'Second', publicKey: 'a' };
const other = { name: 'Second too', publicKey: 'b' };
const strict: Pick<Profile, 'environment' | 'approval' | 'localCommands'> = {
  environment: 'production',
  approval: { asks: 'changes', approvers: [someone] },
};

const two = { ...strict, approval: { asks: 'changes' as const, approvers: [someone, other] } };

test('each way to loosen a rule is seen, and what keeps or tightens one is not', () => {
  assert.deepEqual(weakenedSafetyRules(strict, null), ['removal']);
  assert.deepEqual(weakenedSafetyRules(strict, { ...strict, environment: 'staging' }), ['environment']);
  assert.deepEqual(weakenedSafetyRules(strict, { environment: 'production' }), ['approval', 'approvers']);
  assert.deepEqual(weakenedSafetyRules(strict, { ...strict, approval: { asks: 'destroy', approvers: [someone] } }), [
    'approval',
  ]);
  assert.deepEqual(weakenedSafetyRules(strict, { ...strict, approval: { asks: 'changes', approvers: [other] } }), [
    'approvers',
  ]);
  for (const approvers of [[], [{ ...someone, name: 'Second, called otherwise' }]])
    assert.deepEqual(weakenedSafetyRules(strict, { ...strict, approval: { asks: 'changes', approvers } }), [
      'approvers',
    ]);
  assert.deepEqual(weakenedSafetyRules(strict, { ...strict, localCommands: true }), ['commands']);
  assert.deepEqual(weakenedSafetyRules(strict, strict), []);
  assert.deepEqual(weakenedSafetyRules(two, strict), [], 'one approver less');
  assert.deepEqual(weakenedSafetyRules({ environment: 'production' }, strict), [], 'the first approvers make the rule');
  assert.deepEqual(weakenedSafetyRules({ environment: 'staging' }, null), [], 'nothing asks for anything there');
});

const shop: Profile = {
  id: 'shop',
  name: 'Shop',
  colour: '#aa3344',
  stores: [],
  environment: 'production',
  redis: { seeds: ['redis-1:7000', 'redis-2:7000'] },
};
const guarded: Profile = { ...shop, id: 'guarded', name: 'Guarded', approval: strict.approval! };
const second: Profile = { ...shop, id: 'second', name: 'Second', environment: 'staging' };

test('no second way leads past the rules of a connection', () => {
  const loosened = (before: Profile | null, after: Profile | null, ...stored: Profile[]) => {
    const found = findLoosenedProfileRules({ before, after }, stored);
    return found && [found.of.id, ...found.rules];
  };
  const REDIS_2 = { seeds: ['REDIS-2:7000'] };
  const elsewhere = { seeds: ['redis-9:7000'] };
  assert.deepEqual(loosened(null, { ...second, redis: REDIS_2 }, shop), ['shop', 'environment']);
  assert.deepEqual(loosened(null, { ...second, redis: elsewhere }, shop), null);
  assert.deepEqual(loosened(second, { ...second, name: 'Renamed' }, shop, second), null, 'it is there already');
  assert.deepEqual(
    loosened(null, second, shop, guarded)?.[0],
    'guarded',
    'whoever wants a second person is asked before others',
  );
  assert.deepEqual(loosened(shop, { ...shop, redis: elsewhere }, shop), ['shop', 'removal'], 'led away first');
  assert.deepEqual(loosened(shop, { ...shop, redis: { seeds: ['redis-1:7000'] } }, shop), ['shop', 'removal']);
  const inside = { redis: { seeds: ['127.0.0.1:6379'] } };
  const [one, two] = ['a.example', 'b.example'].map((host) => ({ ssh: { host, username: 'me' } }));
  assert.deepEqual(loosened(null, { ...second, ...inside, ...two }, { ...shop, ...inside, ...one }), null);
});

test('another command for nginx loosens as much as allowing commands does', () => {
  const withNginx = (program: string) => ({
    ...strict,
    localCommands: true,
    apps: { instances: [], nginx: { upstreamFile: '/etc/nginx/shop.conf', command: [program] } },
  });
  assert.deepEqual(weakenedSafetyRules(withNginx('nginx'), withNginx('nginx')), []);
  assert.deepEqual(weakenedSafetyRules(withNginx('nginx'), withNginx('rm')), ['commands']);
});

test('no second connection leads past the rules to the same nginx, load balancer or deployment', () => {
  const instance = { name: 'web-1', health: 'http://web-1/health' };
  for (const part of [
    { nginx: { upstreamFile: '/etc/nginx/shop.conf', command: ['nginx'] } },
    { balancer: 'https://shop.example/' },
    { instances: [{ ...instance, deploy: 'https://ci.example/shop' }] },
  ]) {
    const apps = { instances: [instance], ...part };
    const after = { ...second, redis: { seeds: ['redis-9:7000'] }, apps };
    assert.deepEqual(findLoosenedProfileRules({ before: null, after }, [{ ...shop, apps }])?.rules, ['environment']);
  }
});
