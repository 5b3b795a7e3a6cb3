// A console runs for months. Each run uses the settings files as they are when it begins.

import assert from 'node:assert/strict';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { readSchedulePasswords } from '../../../main/features/schedules/timer/timer-passwords.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import { claimEmptySets, makeEmptySet } from '../../fixtures/backup/empty-set.ts';
import { runRunbook, startConsole, type TestConsole } from '../../fixtures/console.ts';
import { testServers } from '../../fixtures/servers.ts';

const servers = await testServers();
const { lifetime } = servers;
const { seeds } = await servers.sharedCluster();

async function editFile({ host }: TestConsole, change: Partial<Profile>): Promise<void> {
  const file = join(host.paths.settings, 'profiles.json');
  const [stored] = JSON.parse(await readFile(file, 'utf8')).profiles;
  await writeFile(file, JSON.stringify({ version: 1, profiles: [{ ...stored, ...change }] }));
}

test('retention follows an edit of profiles.json, also while another run keeps the old connections', async () => {
  const [folder, store] = [await servers.newFolder('console'), await servers.newFolder('store')];
  const keeping = (days: number): Partial<Profile> => ({
    stores: [{ kind: 'local', id: 'local', folder: store, keep: { days } }],
  });
  const marsad = await startConsole({ lifetime, folder, redisSeeds: seeds, profile: keeping(7) });
  const ids = await Promise.all([0, 10, 20].map((daysAgo) => makeEmptySet(store, daysAgo, marsad.profileId)));
  const left = async (): Promise<number> => (await readdir(store)).filter((name) => ids.includes(name)).length;
  const old = marsad.engine.fleet.session(marsad.profileId);
  await claimEmptySets(old.backups);
  const endOtherRun = marsad.engine.fleet.renewals.keep(marsad.profileId);

  await editFile(marsad, keeping(90));
  await runRunbook(marsad, 'backup.retain');
  assert.equal(await left(), 3);
  assert.equal(old.ended.aborted, false);
  await endOtherRun();

  await editFile(marsad, keeping(15));
  await runRunbook(marsad, 'backup.retain');
  assert.equal(await left(), 2);
  assert.equal(old.ended.aborted, true);
});

test('a corrected schedule.env and edited servers reach an open connection', async () => {
  const folder = await servers.newFolder('console');
  const file = join(folder, 'schedule.env');
  const marsad = await startConsole({ lifetime, folder, redisSeeds: seeds, passphrase: 'the mistyped one' });
  const { fleet } = marsad.engine;
  await writeFile(file, "MARSAD_BACKUP_PASSPHRASE='the mistyped one'\nHOOK_TOKEN=old\n");
  marsad.app.followPasswordFile(() => readSchedulePasswords(file));
  const first = await fleet.connect(marsad.profileId, {});
  assert.equal(await fleet.connect(marsad.profileId, {}), first);

  await writeFile(file, "MARSAD_BACKUP_PASSPHRASE='the corrected one'\nHOOK_TOKEN=new\n");
  assert.notEqual(await fleet.connect(marsad.profileId, {}), first);
  assert.equal((await fleet.secretsOf(marsad.profileId)).backupPassphrase, 'the corrected one');
  assert.equal(process.env['HOOK_TOKEN'], 'new');

  await editFile(marsad, { redis: { seeds: seeds.slice(0, 1) } });
  const { profile } = await marsad.app.contextOf(marsad.profileId, new AbortController().signal);
  assert.deepEqual(profile.redis?.seeds, seeds.slice(0, 1));
});

test('a webhook that was written by hand needs only its address', async () => {
  const folder = await servers.newFolder('console');
  const webhook = { url: 'http://127.0.0.1:23999/hook' };
  await writeFile(
    join(folder, 'notifications.json'),
    JSON.stringify({ version: 1, settings: { desktop: false, email: null, webhook } }),
  );
  const { engine } = await startConsole({ lifetime, folder, paths: { settings: folder } });
  assert.equal(engine.notifier.state.get().state.settings.webhook?.url, webhook.url);
});
