// A connection is edited behind the keystore's back, one setting at a time.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryKeystore } from '../../settings/secret-scopes.ts';
import { createProfileSecrets } from './profile-secrets.ts';

const shop = {
  id: 'shop',
  name: 'Shop',
  redis: { seeds: ['a:1', 'b:1'], username: 'u', sentinel: { master: 'm', username: 'u' }, tls: { caFile: 'ca' } },
  mongo: { seeds: ['c:1'], username: 'u', tls: {} },
  ssh: { host: 'jump', username: 'u', hostKey: 'one' },
  stores: [{ kind: 's3', id: 's', bucket: 'b', prefix: '' }],
};
const passwords = {
  redisPassword: '1',
  sentinelPassword: '2',
  mongoPassword: '3',
  sshPassword: '4',
  backupPassphrase: '5',
};
const all = { ...passwords, stores: { s: { accessKeyId: '6', secretAccessKey: '7' } } };

function edited(path, value) {
  const [copy, steps] = [structuredClone(shop), path.split('.')];
  steps.slice(0, -1).reduce((part, step) => part[step], copy)[steps.at(-1)] = value;
  return copy;
}

const EDITS = [
  ['name', 'Other', ''],
  ['redis.database', 3, ''],
  ['redis.seeds', ['b:1'], ''],
  ['mongo.indexes', 'x', ''],
  ['stores.0.prefix', 'x', ''],
  ['redis.seeds.1', 'b:2', 'redis sentinel'],
  ['redis.tls', undefined, 'redis sentinel'],
  ['redis.tls.caFile', 'x', 'redis sentinel'],
  ['redis.addressMap', { 'a:1': 'x:1' }, 'redis sentinel'],
  ['redis.username', 'x', 'redis'],
  ['redis.sentinel.master', 'x', 'redis'],
  ['redis.sentinel.username', 'x', 'sentinel'],
  ['mongo.seeds.1', 'x:1', 'mongo'],
  ['mongo.tls', undefined, 'mongo'],
  ['mongo.authSource', 'x', 'mongo'],
  ['ssh.host', 'x', 'redis sentinel mongo ssh'],
  ['ssh.hostKey', 'x', 'redis sentinel mongo ssh'],
  ['ssh', undefined, 'redis sentinel mongo ssh'],
  ['stores.0.endpoint', 'https://x', 'stores'],
];

const WAYS = {
  kept: (secrets) => secrets.keep(shop, all),
  typed: (secrets) => secrets.hold(shop, all),
  async 'kept by an earlier release'(secrets, keystore) {
    for (const [name, value] of Object.entries({ ...passwords, stores: JSON.stringify(all.stores) }))
      await keystore.set(`shop/${name}`, value);
    await secrets.missing(shop);
  },
};

for (const [way, give] of Object.entries(WAYS))
  test(`a secret that was ${way} goes only where it was given for, and to announced members`, async () => {
    const host = { secrets: memoryKeystore() };
    const first = createProfileSecrets(host);
    await give(first, host.secrets);
    const secrets = way === 'typed' ? first : createProfileSecrets(host);
    for (const [path, value, expected] of EDITS) {
      const known = await secrets.of(edited(path, value));
      const withheld = Object.keys(all).filter((name) => !(name in known));
      assert.equal(withheld.join(' ').replaceAll('Password', ''), expected, path);
    }
    await secrets.extend(shop, shop, { redis: [], sentinel: [], mongo: ['d:1'] });
    assert.deepEqual(await secrets.of(edited('mongo.seeds', ['d:1'])), all);
    const elsewhere = edited('mongo.seeds', ['x:1']);
    await secrets.extend(elsewhere, elsewhere);
    await secrets.keep(elsewhere, { redisPassword: 'new' });
    assert.equal((await secrets.of(elsewhere)).mongoPassword, undefined);
  });
