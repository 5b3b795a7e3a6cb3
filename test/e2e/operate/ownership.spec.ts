import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { asEarlierRelease } from '../../fixtures/backup/machines.ts';
import { expect } from '../demo.ts';
import { test } from '../desktop.ts';
import { labProfile, withOwnConsole } from '../own-console.ts';
import { startAndFinish } from '../runbook-page.ts';

test('the Backups screen asks once whose another machine’s older backups are, and retention waits for the answer', async ({
  demo,
}) => {
  const store = await mkdtemp(join(tmpdir(), 'marsad-e2e-store-'));
  const stores = [{ kind: 'local' as const, id: 'shared', folder: store, keep: { count: 1 } }];
  const options = {
    settings: { 'profiles.json': await labProfile(demo, { id: 'shop', name: 'Shop', stores }) },
    seesLab: false,
  };
  const backups = async () => (await readdir(store)).filter((name) => /^\d{4}-/.test(name)).length;
  await withOwnConsole(demo, options, async ({ marsad }) => {
    for (const _night of [1, 2])
      expect((await marsad('run', 'backup.take', 'what=redis', 'redisBy=scan')).code).toBe(0);
  });
  // Without their replication ids, as in a backup by SCAN, the servers cannot vouch for them.
  asEarlierRelease(store);
  await withOwnConsole(demo, options, async ({ page, open, marsad }) => {
    expect([(await marsad('run', 'backup.retain', '--yes')).code, await backups()]).toEqual([7, 2]);
    await open('#/backups');
    const question = page.getByText('Are these backups this deployment’s?');
    await expect(question).toBeVisible();
    await page.getByRole('link', { name: 'This deployment’s' }).click();
    await expect(page.getByText('may then delete 1 backup.')).toBeVisible();
    await startAndFinish(page);
    await open('#/backups');
    await expect(page.getByRole('table', { name: 'Backups' })).toBeVisible();
    await expect(question).toBeHidden();
    expect([(await marsad('run', 'backup.retain', '--yes')).code, await backups()]).toEqual([0, 1]);
  });
  await rm(store, { recursive: true });
});
