// Stories about what Redis is filled and busy with: a scan that is watched, one key, and a family that goes.

import { expect, test } from '../demo.ts';
import { settled, violations } from '../page-checks.ts';

test('families of keys with their memory, and one key with its value', async ({ demo, open }) => {
  // Every node but the owner refuses it.
  const nodes = (await demo.servers()).filter(({ kind }) => kind === 'redis');
  const writes = nodes.map(({ port }) => demo.redis(port, 'RPUSH', 'story:17', 'first', 'second'));
  const owner = nodes[(await Promise.allSettled(writes)).findIndex(({ status }) => status === 'fulfilled')]!;
  const page = await open('#/redis?tab=keys');
  await page.getByRole('button', { name: 'Scan all keys' }).click();
  await expect(page.getByText(/All keys were seen/)).toBeVisible();
  await expect(page.getByRole('rowheader', { name: 'story:*' })).toBeVisible();
  await page.getByLabel('Name, part of a name, or pattern').fill('story:17');
  await page.getByRole('button', { name: 'Search', exact: true }).click();
  const panel = page.getByRole('region', { name: 'story:17' });
  await expect(panel.getByRole('cell', { name: 'second' })).toBeVisible();
  expect(await violations(page)).toEqual([]);
  await panel.getByRole('button', { name: 'Close the key' }).click();

  await page
    .getByRole('row', { name: /story:\*/ })
    .getByRole('link', { name: 'Delete…' })
    .click();
  await expect(page.getByText('Every key that matches story:* is deleted.')).toBeVisible();
  await page.getByText('Checks', { exact: true }).click();
  await expect(page.getByText(/1 key, .* Families: story:\*/)).toBeVisible();
  await demo.redis(owner.port, 'DEL', 'story:17');
});

test('the pages of a value are gone through with the keyboard alone', async ({ demo, open }) => {
  const nodes = (await demo.servers()).filter(({ kind }) => kind === 'redis');
  const elements = Array.from({ length: 250 }, (_, index) => `element-${index}`);
  const writes = nodes.map(({ port }) => demo.redis(port, 'RPUSH', 'story:pages', ...elements));
  const owner = nodes[(await Promise.allSettled(writes)).findIndex(({ status }) => status === 'fulfilled')]!;
  const page = await open('#/redis?tab=keys');
  await page.getByLabel('Name, part of a name, or pattern').fill('story:pages');
  await page.getByRole('button', { name: 'Search', exact: true }).click();
  const panel = page.getByRole('region', { name: 'story:pages' });
  await panel.getByRole('button', { name: 'Next page', exact: true }).focus();
  for (const first of ['element-100', 'element-200', 'element-0']) {
    await page.keyboard.press('Enter');
    await expect(panel.getByRole('cell', { name: first, exact: true })).toBeVisible();
    await expect(panel.getByRole('button', { name: /page$/ })).toBeFocused();
  }
  await demo.redis(owner.port, 'DEL', 'story:pages');
});

test('slow log and commands of all nodes', async ({ open }) => {
  const page = await open('#/redis?tab=keys');
  for (const [tab, title] of [
    ['Slow log', 'Slow log'],
    ['Commands', 'Commands'],
  ] as const) {
    await page.getByRole('link', { name: tab, exact: true }).click();
    await expect(page.getByRole('region', { name: title, exact: true })).toBeVisible();
    await settled(page);
    expect(await violations(page)).toEqual([]);
  }
  // The applications' commands come before Marsad's own.
  await expect(page.getByRole('rowheader', { name: 'HSET', exact: true })).toBeVisible();
});

test('a user that only one node has goes to all of them', async ({ demo, open }) => {
  const { port } = (await demo.servers()).find(({ kind }) => kind === 'redis')!;
  await demo.redis(port, 'ACL', 'SETUSER', 'story', 'on', 'nopass', '~story:*', '+get');
  const page = await open('#/redis?tab=settings');
  const users = page.getByRole('region', { name: 'ACL users', exact: true });
  await expect(users.getByText('One user is not the same on all nodes.')).toBeVisible();
  await settled(page);
  expect(await violations(page)).toEqual([]);
  await users.getByRole('link', { name: 'Apply to all nodes…' }).click();
  await expect(page.getByRole('heading', { name: 'Copy the user story to all nodes' })).toBeVisible();
  await demo.redis(port, 'ACL', 'DELUSER', 'story');
});

test('a typed command finds its node, and what would change something becomes a runbook', async ({ open }) => {
  const page = await open('#/redis?tab=ask');
  const line = page.getByRole('textbox', { name: 'Command' });
  await line.fill('TTL product:product-00001');
  await expect(page.getByText('TTL key', { exact: true })).toBeVisible(); // the server's own help
  await line.press('Enter');
  await expect(page.getByText(/^\(integer\) -?\d+$/)).toBeVisible();

  await line.fill('SET typed "good morning"');
  await line.press('Enter');
  await expect(page.getByText('SET was not sent: only read commands are allowed here.')).toBeVisible();
  await line.press('ArrowUp');
  await expect(line).toHaveValue('SET typed "good morning"');
  await page.getByRole('link', { name: 'Send it as a runbook…' }).click();
  await page.getByRole('button', { name: 'Options' }).click();
  await expect(page.getByRole('textbox', { name: 'Command' })).toHaveValue('SET typed "good morning"');
});
