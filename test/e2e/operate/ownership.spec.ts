import { once } from 'node:events';
import { mkdir, mkdtemp, readdir, readFile, rename, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { asEarlierRelease } from '../../fixtures/backup/machines.ts';
import { expect } from '../demo.ts';
import { test } from '../desktop.ts';
import { labProfile, withOwnConsole } from '../own-console.ts';
import { startAndFinish } from '../runbook-page.ts';
import { sentence } from '../../fixtures/sentence.ts';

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
    await expect(page.getByRole('link', { name: sentence('features/backups:recover.restore') })).toBeVisible();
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

test('a backup says which collections it leaves out, and the last one is deleted with its id', async ({ demo }) => {
  const store = await mkdtemp(join(tmpdir(), 'marsad-e2e-store-'));
  const stores = [{ kind: 'local' as const, id: 'disk', folder: store }];
  const settings = { 'profiles.json': await labProfile(demo, { id: 'shop', name: 'Shop', stores }) };
  const backups = async () => (await readdir(store)).filter((name) => /^\d{4}-/.test(name));
  await withOwnConsole(demo, { settings, seesLab: false }, async ({ page, open }) => {
    await open('#/runbooks/backup.take?what=mongo');
    await page.getByLabel(sentence('backup/take:field.exclude')).fill('*.orders');
    await expect(page.getByText(sentence('backup/take:warning.exclude'))).toBeVisible();
    await startAndFinish(page);
    await open('#/backups');
    await expect(page.getByRole('table', { name: 'Backups' })).toContainText(/without \S+\.orders/);
    await page.getByRole('link', { name: sentence('features/backups:sets.delete') }).click();
    await expect(page.getByText(sentence('backup/delete:last.yes')).first()).toBeVisible();
    await page.getByLabel(sentence('backup/delete:field.confirmLast')).fill((await backups())[0]!);
    await expect(page.getByText(sentence('backup/delete:last.yes'))).toHaveCount(0);
    await startAndFinish(page);
    expect(await backups()).toEqual([]);
  });
  await rm(store, { recursive: true });
});

test('an Azure store is tested with a SAS address, and saved without it', async ({ demo }) => {
  const settings = { 'profiles.json': await labProfile(demo, { id: 'shop', name: 'Shop', stores: [] }) };
  const asked: string[] = [];
  const endpoint = createServer((request, response) => {
    asked.push(request.url!);
    response.writeHead(404, { 'x-ms-error-code': 'ContainerNotFound' }).end();
  });
  await once(endpoint.listen(0, '127.0.0.1'), 'listening');
  const { port } = endpoint.address() as AddressInfo;
  await withOwnConsole(demo, { settings, seesLab: false }, async ({ page, open, settingsFolder }) => {
    const press = (key: string) =>
      page
        .getByRole('dialog')
        .getByRole('button', { name: sentence(key) })
        .click();
    await open('#/backups');
    await page
      .getByRole('button', { name: sentence('store.edit') })
      .first()
      .click();
    await press('editor.azure.add');
    await page.getByLabel('Container', { exact: true }).fill('backups');
    await page.getByLabel(sentence('editor.azure.secret')).fill(`http://127.0.0.1:${port}/account/backups?sig=canary`);
    await press('editor.s3.test');
    await expect(page.getByText(sentence('s3.no-bucket'))).toBeVisible();
    expect(asked[0]).toMatch(/^\/account\/backups\?.*sig=canary/);
    await page.getByRole('dialog').getByRole('button', { name: /^Save/ }).click();
    const saved = () => readFile(join(settingsFolder, 'profiles.json'), 'utf8');
    await expect.poll(saved).toContain('"azure"');
    expect(await saved()).not.toContain('canary');
  }).finally(() => endpoint.close());
});

test('a policy’s recovery text opens its backups on a new machine without a keystore', async ({ demo }) => {
  const store = await mkdtemp(join(tmpdir(), 'marsad-e2e-store-'));
  const stores = [{ kind: 'local' as const, id: 'shared', folder: store }];
  const machine = async (id: string, environment: 'production' | 'staging') => ({
    settings: { 'profiles.json': await labProfile(demo, { id, name: 'Shop', environment, stores }) },
    seesLab: false,
  });
  let recoveryText = '';
  await withOwnConsole(demo, await machine('shop', 'production'), async ({ page, open, settingsFolder }) => {
    const press = (name: string) => page.getByRole('dialog').last().getByRole('button', { name }).click();
    await open('#/backups');
    await page.getByRole('button', { name: 'Back up every night…' }).click();
    await page.getByLabel(sentence('schedules:keep.days')).fill('7');
    await page.getByLabel(/^Type Shop/).fill('Shop');
    await press('Save schedule');
    await page
      .getByRole('dialog', { name: 'Allow changes on Shop' })
      .getByLabel(/^Type Shop/)
      .fill('Shop');
    await press('Allow changes');
    recoveryText = await page.getByText(/^MK1-/).innerText();
    await press('I have a copy');
    await page.getByRole('textbox', { name: 'Recovery text' }).fill(recoveryText);
    // The first attempt fails after the key was written down.
    const profiles = join(settingsFolder, 'profiles.json');
    await rename(profiles, `${profiles}.away`);
    await mkdir(profiles);
    await press('Encrypt and save');
    await expect(page.getByRole('dialog').getByRole('alert')).toBeInViewport();
    await rm(profiles, { recursive: true });
    await rename(`${profiles}.away`, profiles);
    await press('Save schedule');
    await expect(page.getByRole('dialog')).toBeHidden();
    await open('#/runbooks/backup.take?what=redis');
    await startAndFinish(page);
  });
  await withOwnConsole(demo, await machine('new', 'staging'), async ({ page, open }) => {
    // The backup is of the same servers, so it counts as this connection's own.
    await open('#/runbooks/backup.restore?set=newest&what=redis');
    await page.getByRole('alert').getByLabel('Recovery text').fill(recoveryText);
    await page.getByRole('button', { name: 'Use this key' }).click();
    await expect(page.getByText('keys to restore')).toBeVisible();
    await open('#/runbooks/backup.take?what=redis');
    await startAndFinish(page);
  });
  await rm(store, { recursive: true });
});
