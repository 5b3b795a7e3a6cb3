// A form shows the field that its link promises, and plans no more than was chosen.

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '../demo.ts';
import { choose, expectBriefPlan, startAndFinish, startButton } from '../runbook-page.ts';
import { labProfile, withOwnConsole } from '../own-console.ts';

test('a restore of one collection includes Redis only if both databases are chosen', async ({ demo, open }) => {
  expect((await demo.marsad('run', 'backup.take')).code).toBe(0);
  const page = await open('#/runbooks/backup.restore?mode=in-place');
  const outcome = page.getByRole('region', { name: 'Outcome' });
  await expect(outcome).toContainText('keys to restore');
  await page.getByText('users', { exact: true }).click();
  await expect(outcome).not.toContainText('keys to restore');
  await choose(page, 'Automatic', 'MongoDB and Redis');
  await expect(outcome).toContainText('keys to restore');
});

test('a bare number is a TTL in seconds, and its toast lies below the screen', async ({ demo, open }) => {
  const nodes = (await demo.servers()).filter(({ kind }) => kind === 'redis');
  const redis = (...command: [string, ...string[]]) =>
    Promise.any(nodes.map(({ port }) => demo.redis(port, ...command)));
  await redis('SET', 'coupon', 'ten');
  const page = await open(`#/redis?tab=keys&key=${btoa('coupon')}`, { width: 1366, height: 768 });
  await page.getByRole('button', { name: 'Set TTL…' }).click();
  await page.getByRole('dialog').getByLabel('Expires in').fill('600');
  await page.getByRole('dialog').getByRole('button', { name: 'Save' }).click();
  const toast = await page.locator('output').getByRole('button', { name: 'Dismiss' }).last().boundingBox();
  const screen = await page.locator('main').boundingBox();
  expect(toast!.y).toBeGreaterThanOrEqual(screen!.y + screen!.height);
  await expect.poll(() => redis('TTL', 'coupon')).toBeGreaterThan(400);
});

test('the plans of a restore and a reindex fit a small window', async ({ demo, open }) => {
  expect((await demo.marsad('run', 'backup.take')).code).toBe(0);
  await expectBriefPlan(await open('#/runbooks/backup.restore'));
  await expectBriefPlan(await open('#/runbooks/mongo.reindex?namespace=almashooq.products&skipUnguarded=true'));
});

test('a search for keys offers to delete its matches, unless a filter hides some of them', async ({ demo, open }) => {
  const nodes = (await demo.servers()).filter(({ kind }) => kind === 'redis');
  const redis = (...command: [string, ...string[]]) =>
    Promise.any(nodes.map(({ port }) => demo.redis(port, ...command)));
  await redis('MSET', '{a}tmp:1', 'x', '{a}tmp:2', 'x', '{a}kept', 'x');
  const page = await open('#/redis?tab=keys&pattern=*tmp:*&type=string');
  const offer = page.getByRole('link', { name: /^Delete (?:all matches|.+ keys?)…$/ });
  await expect(page.getByRole('treegrid', { name: 'Keys' })).toBeVisible();
  await expect(offer).toHaveCount(0);
  await choose(page, 'Type', 'All types');
  await offer.click();
  await startAndFinish(page);
  expect(await redis('MGET', '{a}tmp:1', '{a}tmp:2', '{a}kept')).toEqual([null, null, 'x']);
});

test('a check that can be accepted has the button for it', async ({ demo, open }) => {
  const users = demo.mongo.db('almashooq').collection('users');
  await users.createIndex({ slip: 1 }, { hidden: true });
  const page = await open('#/runbooks/mongo.drop-index?namespace=almashooq.users&index=slip_1&action=drop');
  await page.getByRole('button', { name: 'Drop it without watching for a day' }).click();
  await startAndFinish(page);
  expect(await users.indexExists('slip_1')).toBe(false);
});

test('a wrong address is corrected from its problem, and a change on production says what it lacks', async ({
  demo,
}) => {
  const { port } = (await demo.servers()).find(({ kind }) => kind === 'redis')!;
  const mongod = (await demo.servers()).find(({ kind }) => kind === 'mongod')!;
  const profile = await labProfile(demo, {
    id: 'shop',
    name: 'shop',
    environment: 'production',
    redis: { seeds: [`127.0.0.1:${mongod.port}`] },
  });
  await withOwnConsole(demo, { seesLab: false, settings: { 'profiles.json': profile } }, async ({ page, open }) => {
    await open('#/fleet');
    await page
      .getByRole('region', { name: 'What needs attention' })
      .getByRole('button', { name: 'Edit the connection' })
      .click();
    const dialog = page.getByRole('dialog').last();
    await dialog.getByRole('textbox', { name: 'Seeds' }).fill(`127.0.0.1:${port}`);
    await dialog.getByRole('button', { name: 'Save' }).click();
    await expect(dialog).toBeHidden();
    await Promise.any(
      (await demo.servers())
        .filter(({ kind }) => kind === 'redis')
        .map((node) => demo.redis(node.port, 'SET', 'voucher', 'x')),
    );
    await open(`#/redis?tab=keys&key=${btoa('voucher')}`);
    await page.getByRole('button', { name: 'Set TTL…' }).click();
    await dialog.getByLabel('Expires in').fill('600');
    await dialog.getByRole('button', { name: 'Allow changes…' }).click();
    await dialog.getByLabel('to confirm').fill('shop');
    await dialog.getByRole('button', { name: 'Allow changes' }).click();
    await expect(dialog.getByText('Enter a reason.')).toBeVisible();
    await dialog.getByRole('button', { name: 'Cancel' }).click();
    await open('#/redis?tab=ask');
    await page.getByRole('textbox', { name: 'Command' }).fill('DEL voucher');
    await page.keyboard.press('Enter');
    await page.getByRole('button', { name: 'Plan the change…' }).click();
    await expect(dialog.getByLabel('to confirm')).toBeVisible();
  });
});

test('a nightly backup brings retention and a drill, and no removal leaves them behind unasked', async ({
  demo,
}, info) => {
  const stores = ['near', 'far'].map((id) => ({ kind: 'local' as const, id, folder: info.outputPath(id) }));
  const settings = { 'profiles.json': await labProfile(demo, { id: 'shop', name: 'shop', stores }) };
  await withOwnConsole(demo, { seesLab: false, settings }, async ({ page, open, settingsFolder }) => {
    const stored = async (name: string) =>
      JSON.parse(await readFile(join(settingsFolder, `${name}.json`), 'utf8'))[name];
    const scheduled = async (): Promise<readonly string[]> =>
      (await stored('schedules')).map(({ runbookId }: { runbookId: string }) => runbookId).sort();
    await page.setViewportSize({ width: 1366, height: 768 });
    await open('#/backups');
    await page.getByRole('button', { name: 'Back up every night…' }).click();
    await page.getByLabel(/Days to keep backups in \W?near/).fill('7');
    await page.getByLabel(/Days to keep backups in \W?far/).fill('30');
    await expect(page.getByText('A heartbeat lets another service notice')).toBeInViewport({ ratio: 1 });
    await expect(page.getByText('Nobody will hear of a failure')).toBeVisible();
    await page.getByText('Include MongoDB users').click();
    await expect(page.getByText('leave out all MongoDB users and roles')).toBeVisible();
    await page.getByText('Include MongoDB users').click();

    const key = page.getByRole('dialog', { name: 'Recovery text of the backup key' });
    await page.getByRole('button', { name: 'Save schedule' }).click();
    await key.getByRole('button', { name: 'Cancel' }).click();
    await page.getByRole('button', { name: 'Save schedule' }).click();
    const recoveryText = await key.getByText(/^MK1/).innerText();
    await key.getByRole('button', { name: 'I have a copy' }).click();
    await key.getByRole('textbox').fill(recoveryText.slice(0, -1));
    await key.getByRole('button', { name: 'Encrypt and save' }).click();
    await expect(key.getByRole('alert')).toBeVisible();
    expect((await stored('profiles'))[0].backup).toBeUndefined();
    await key.getByRole('textbox').fill(recoveryText);
    await key.getByRole('button', { name: 'Encrypt and save' }).click();
    await expect(page.getByRole('dialog')).toHaveCount(0);
    expect(await scheduled()).toEqual(['backup.drill', 'backup.retain', 'backup.take']);
    expect((await stored('profiles'))[0].backup.encryption).toBe('key');
    expect((await stored('schedules')).at(-1).parameters.mongoAccounts).toBe('auto');
    expect(await readFile(join(settingsFolder, 'schedule.env'), 'utf8')).toContain(recoveryText);
    expect((await stored('profiles'))[0].stores).toMatchObject([{ keep: { days: 7 } }, { keep: { days: 30 } }]);

    const question = page.getByRole('alertdialog');
    await page.getByRole('button', { name: 'Remove', exact: true }).click();
    await question.getByText('Weekly restore test').click();
    await question.getByRole('button', { name: 'Remove it' }).click();
    await expect.poll(scheduled).toEqual(['backup.drill']);

    await page.getByRole('button', { name: 'Stores and retention…' }).click();
    await page.getByRole('button', { name: 'Remove…' }).click();
    await expect(question.getByRole('checkbox', { name: 'Weekly restore test' })).toBeChecked();
    await question.getByRole('button', { name: 'Remove' }).click();
    await expect.poll(scheduled).toEqual([]);
  });
});

test('a rejected password and an idle plan start nothing, and a second password leads to the removal of the first', async ({
  demo,
  open,
}) => {
  const nodes = (await demo.servers()).filter(({ kind }) => kind === 'redis');
  for (const { port } of nodes) await demo.redis(port, 'ACL', 'SETUSER', 'shopapp', 'on', '>old', '~*', '&*', '+@all');
  const page = await open('#/runbooks/redis.acl-user?user=shopapp&rules=~* %26* %2B@all&form.open=true', {
    width: 1366,
    height: 768,
  });
  const outcome = page.getByRole('region', { name: 'Outcome' });
  await expect(outcome).toContainText('There is nothing to change');
  await expect(startButton(page)).toBeDisabled();

  await page.getByRole('textbox', { name: 'Rules' }).fill('~* &* +@all -keys');
  await expect(startButton(page)).toBeEnabled();
  await page.getByLabel('New password').fill('sixteen-letters!');
  await expect(startButton(page)).toBeDisabled();

  await page.getByRole('textbox', { name: 'Rules' }).fill('');
  await page.getByLabel('New password').fill('more-than-twenty-letters');
  await expect(outcome).toContainText('shopapp gets a second password');
  await startAndFinish(page);
  await page.getByRole('link', { name: 'Remove the old one' }).click();
  await expect(outcome).toContainText('shopapp keeps its newest password');
  for (const { port } of nodes) await demo.redis(port, 'ACL', 'DELUSER', 'shopapp');
});

test('an invalid field disables the button of a dialog, until it is corrected', async ({ open }) => {
  const page = await open('#/schedules');
  await page.getByRole('button', { name: 'Notifications', exact: true }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByText('Alerts: channels, quiet hours and contacts', { exact: true }).click();
  const [minutes, save] = [
    dialog.getByLabel('Escalate to every channel if unacknowledged after (minutes)'),
    dialog.getByRole('button', { name: 'Save' }),
  ];
  await minutes.fill('soon');
  await expect(save).toBeDisabled();
  await minutes.fill('5');
  await expect(save).toBeEnabled();
});
