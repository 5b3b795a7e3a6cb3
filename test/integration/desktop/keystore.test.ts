// The desktop's keystore under the rules of the Electron that is shipped. What is on disk is judged as a thief would: with Chromium's public key.

import { after, test } from 'node:test';
import assert from 'node:assert/strict';
import { createDecipheriv } from 'node:crypto';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createProfileSecrets } from '../../../main/fleet/profiles/profile-secrets.ts';
import { createBackupKeyRing, backupKeystoreEntryName } from '../../../main/backup/keys/key-ring.ts';
import { computeBackupKeyId, formatKeyRecoveryText } from '../../../main/backup/keys/recovery-text.ts';
import type { SecretStore } from '../../../main/kit/host.ts';
import { createNodeHost } from '../../../main/kit/node-host.ts';
import { systemClock } from '../../../main/kit/system-clock.ts';
import { boot, importShell, type System } from './electron-stand-in.ts';

const { openKeystore, KEYRING_UNLOCK_TIMEOUT_MS } = await importShell(() => import('../../../electron/keystore.ts'));
const base = await mkdtemp(join(tmpdir(), 'marsad-keystore-'));
after(() => rm(base, { recursive: true }));
const newFolder = (): Promise<string> => mkdtemp(join(base, 'secrets-'));

function open(folder: string, system: Partial<System>) {
  boot(system);
  return openKeystore(folder, { platform: system.platform ?? 'linux' });
}

/** kV10Key of Chromium's posix_key_provider.cc. */
const PUBLIC_KEY = Buffer.from('fd621fe5a2b402539dfa147ca9272778', 'hex');

async function stolenFrom(folder: string): Promise<string[]> {
  const files = await Promise.all((await readdir(folder)).map((name) => readFile(join(folder, name))));
  return files
    .filter((sealed) => sealed.toString('latin1', 0, 3) === 'v10')
    .map((sealed) => {
      const cipher = createDecipheriv('aes-128-cbc', PUBLIC_KEY, Buffer.alloc(16, ' '));
      return Buffer.concat([cipher.update(sealed.subarray(3)), cipher.final()]).toString();
    });
}

/** As an earlier Marsad left it on a desktop whose keyring did not answer: with the tag v10 and Chromium's own password. */
async function exposedFolder(secrets: Record<string, string>): Promise<string> {
  const folder = await newFolder();
  const earlier = await open(folder, { platform: 'darwin', keyring: 'peanuts' });
  for (const [name, value] of Object.entries(secrets)) await earlier.set(name, value);
  assert.deepEqual((await stolenFrom(folder)).sort(), Object.values(secrets).sort());
  return folder;
}

test('secrets are stored exactly where the system gives a key of its own', async () => {
  const cases: [Partial<System>, reason: string | null][] = [
    [{ backend: 'gnome_libsecret' }, null],
    [{ backend: 'basic_text' }, null], // sway or i3 with a Secret Service
    [{ backend: 'gnome_libsecret', keyring: null }, 'locked'],
    [{ backend: 'kwallet6', keyring: null }, 'locked'],
    [{ backend: 'basic_text', keyring: null }, 'no-keyring'],
    [{ platform: 'darwin' }, null],
    [{ platform: 'win32' }, null],
    [{ platform: 'darwin', keyring: null }, 'locked'],
  ];
  for (const [system, reason] of cases) {
    const folder = await newFolder();
    const keystore = await open(folder, system);
    const isStored = await keystore.set('shop/redisPassword', 'كلمة سر').then(
      () => true,
      () => false,
    );
    const later = await (await open(folder, system)).get('shop/redisPassword');
    assert.deepEqual(
      [system, keystore.reason, keystore.available, isStored, later, (await readdir(folder)).length],
      [system, reason, reason === null, reason === null, reason === null ? 'كلمة سر' : null, reason === null ? 1 : 0],
    );
  }
});

test('secrets under the public key are encrypted again once a keyring answers, and none is lost on the way', async () => {
  const folder = await exposedFolder({ first: 'one', second: 'two' });
  const blocked = join(folder, `${(await readdir(folder))[0]}.new`);
  await mkdir(blocked); // so that one of them cannot be written
  assert.deepEqual((await open(folder, {})).publicKey, { repaired: 1, left: 1 });
  await rm(blocked, { recursive: true });
  const keystore = await open(folder, {});
  assert.deepEqual(keystore.publicKey, { repaired: 1, left: 0 });
  assert.deepEqual([await keystore.get('first'), await keystore.get('second')], ['one', 'two']);
  assert.deepEqual(await stolenFrom(folder), []);
});

test('without a keyring they can still be used, exported and removed', async () => {
  const key = Buffer.alloc(32, 7);
  const folder = await exposedFolder({
    'shop/redisPassword': 'hush',
    [backupKeystoreEntryName(computeBackupKeyId(key))]: formatKeyRecoveryText(key),
  });
  const keystore = await open(folder, { keyring: null });
  assert.deepEqual([keystore.available, keystore.publicKey], [false, { repaired: 0, left: 2 }]);
  const secrets: SecretStore = { ...keystore, get: async (name) => (await keystore.get(name)) ?? undefined };
  const profiles = createProfileSecrets({ ...createNodeHost('desktop'), secrets });
  const ring = createBackupKeyRing({ settingsFolder: base, secrets, clock: systemClock, report: assert.ifError });
  assert.deepEqual(await profiles.of({ id: 'shop', stores: [] }), { redisPassword: 'hush' });
  assert.equal(await ring.export(computeBackupKeyId(key)), formatKeyRecoveryText(key));
  await profiles.remove('shop');
  await ring.remove(computeBackupKeyId(key));
  assert.deepEqual(await readdir(folder), []);
});

test('a secret that the key does not open is asked for again, and its file is kept', async () => {
  const folder = await newFolder();
  await (await open(folder, { keyring: 'old' })).set('name', 'first');
  const [name] = await readdir(folder);
  const before = await readFile(join(folder, name!));
  const keystore = await open(folder, { keyring: 'reset' });
  assert.equal(await keystore.get('name'), null);
  await keystore.set('name', 'second');
  assert.equal(await keystore.get('name'), 'second');
  const kept = (await readdir(folder)).find((other) => other !== name);
  assert.deepEqual(await readFile(join(folder, kept!)), before);
  await writeFile(join(folder, name!), ''); // what a crash could leave of a write in place
  assert.equal(await keystore.get('name'), null);
});

test('a prompt that nobody answers counts as a locked keyring', async (context) => {
  const folder = await exposedFolder({ name: 'value' });
  context.mock.timers.enable({ apis: ['setTimeout'] });
  const opening = open(folder, { keyring: 'asking' });
  context.mock.timers.tick(KEYRING_UNLOCK_TIMEOUT_MS);
  const keystore = await opening;
  assert.deepEqual([keystore.reason, await keystore.get('name')], ['locked', null]);
});
