// A run and continuous backup note their findings in the same verification.json. Each console here is a catalogue of its own, and they
// share one cache folder, as the processes of one user do.

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { createBackupCatalogue } from '../../../../main/backup/catalogue.ts';
import { noteAwaitedCopies, noteDeliveredCopy } from '../../../../main/backup/stores/missed-copies.ts';
import { systemClock } from '../../../../main/kit/system-clock.ts';
import type { BackupStoreConfig } from '../../../../shared/model/profile.ts';
import { s3Server } from '../../../fixtures/backup/s3-server.ts';
import { folderStore, SET, writeSet } from '../../../fixtures/backup/store-sets.ts';
import { testServers } from '../../../fixtures/servers.ts';

const servers = await testServers();
const s3 = await s3Server(servers, { program: 'minio' });
const FILES = { 'mongo/shop/orders': Buffer.from('orders') };
const verified = (ok: boolean) => ({ atMs: 3, ok, by: 'tester', faults: [] });
const newFolderConfig = async () => ({ kind: 'local', id: 'first', folder: await servers.newFolder('store') }) as const;

async function openConsole(store: BackupStoreConfig, cacheFolder: string) {
  const catalogue = await createBackupCatalogue({
    profile: { id: 'bench', name: 'Bench', environment: 'lab', colour: '#336699', stores: [store] },
    dataFolder: await servers.newFolder('data'),
    cacheFolder,
    storeKeys: 'keys' in s3 ? { [store.id]: s3.keys } : {},
    passphrase: undefined,
    clock: systemClock,
    lifetime: servers.lifetime,
  });
  return catalogue.find(store.id);
}

for (const kind of ['folder', 'bucket'])
  test(`${kind}: consoles that note different things about a backup at once keep all of them`, async (t) => {
    if (kind === 'bucket' && 'unavailable' in s3) return t.skip(s3.unavailable);
    const config = kind === 'bucket' ? s3.target : await newFolderConfig();
    const cacheFolder = await servers.newFolder('cache');
    const [a, b, c, d] = await Promise.all([1, 2, 3, 4].map(() => openConsole(config, cacheFolder)));
    await writeSet(a, FILES);
    await a.recordVerification(SET, { verified: verified(true), awaitedBy: ['here'] });
    const delivered = await folderStore(servers);

    await Promise.all([
      a.recordVerification(SET, { verified: verified(false) }),
      noteAwaitedCopies(b, SET, ['second']),
      noteAwaitedCopies(c, SET, ['third']),
      noteDeliveredCopy(d, SET, delivered),
    ]);

    const stored = JSON.parse(String(await a.objects.get(`${SET}/verification.json`, 9999)));
    assert.deepEqual([stored.verified.ok, stored.awaitedBy.toSorted()], [false, ['second', 'third']]);
  });

test('damage is noted also where the cache folder cannot be made', async () => {
  const file = join(await servers.newFolder('home'), 'file');
  await writeFile(file, '');
  const store = await openConsole(await newFolderConfig(), join(file, 'cache'));
  await writeSet(store, FILES);
  await store.recordVerification(SET, { verified: verified(false) });
  assert.equal((await store.verification(SET)).verified.ok, false);
});

test('a delivered copy keeps the holes that its own store had noted', async () => {
  const [source, target] = await Promise.all([folderStore(servers), folderStore(servers)]);
  for (const [store, lost] of [
    [source, 'a'],
    [target, 'b'],
  ] as const) {
    await writeSet(store, FILES);
    await store.recordVerification(SET, { holes: [{ store: 'third', sets: [lost] }] });
  }
  await noteDeliveredCopy(source, SET, target);
  assert.deepEqual((await target.verification(SET)).holes, [{ store: 'third', sets: ['a', 'b'] }]);
});
