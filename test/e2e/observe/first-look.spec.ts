import { SCREENS } from '../../../renderer/route.ts';
import { expect, test } from '../demo.ts';
import { overflows, settled, violations } from '../page-checks.ts';

/** Of a cluster, `redis` shows the slot map once more. */
const PLACES = [
  ...SCREENS.filter((screen) => screen !== 'redis'),
  'runbooks/redis.failover',
  'runbooks/emergency.total-failure',
];

test('the fleet is on one board: Redis, MongoDB and backups, each with its health', async ({ demo, open }) => {
  const page = await open('');
  await expect(page.getByRole('heading', { name: 'Fleet', level: 1 })).toBeVisible();
  await expect(page.getByRole('region', { name: /Redis Cluster/ })).toBeVisible();
  await expect(page.getByRole('region', { name: /MongoDB almashooq-rs/ })).toBeVisible();
  await expect(page.getByRole('region', { name: /Backups/ }).first()).toBeVisible();
  await expect(page.getByText('16 384 / 16 384')).toBeVisible();
  await expect(page.getByText('3 of 3 shards')).toBeVisible();
  const primary = (await demo.mongo.db('admin').command({ hello: 1 }))['primary'] as string;
  await expect(page.getByRole('region', { name: /MongoDB almashooq-rs/ })).toContainText(primary.split(':')[1]!);
});

// The rules that do not depend on the theme are tried once, in arabic.spec.ts.
test('no screen lacks contrast in the light theme or is wider than the window @full', async ({ open }) => {
  const page = await open('', { theme: 'light' });
  for (const place of PLACES) {
    await page.goto(page.url().replace(/#.*|$/, `#/${place}`));
    await expect(page.getByRole('heading', { level: 1 }), place).toBeVisible();
    await settled(page);
    expect(await overflows(page, [1440, 1024]), place).toEqual([0, 0]);
    expect(await violations(page, 'contrast'), place).toEqual([]);
  }
  await page
    .locator('#screen > *')
    .first()
    .evaluate((body: HTMLElement) => void (body.style.minWidth = '1024px'));
  expect((await overflows(page, [1024]))[0], 'a screen that is too wide is noticed').toBeGreaterThan(0);
});

test('the palette finds a node, a screen and a runbook by keyboard alone', async ({ demo, open }) => {
  const page = await open('');
  await expect(page.getByRole('heading', { name: 'Fleet', level: 1 })).toBeVisible();
  await page.keyboard.press('Control+k');
  await page.keyboard.type('slot map');
  await page.keyboard.press('Enter');
  await expect(page.getByRole('heading', { name: 'Slot map', level: 1 })).toBeVisible();
  // A replica's port also finds the failover to it.
  const servers = (await demo.servers()).filter(({ kind }) => kind === 'redis');
  const roles = await Promise.all(servers.map(async ({ port }) => String(await demo.redis(port, 'ROLE'))));
  const node = servers[roles.findIndex((role) => role.startsWith('master'))]!;
  await page.keyboard.press('Control+k');
  await page.keyboard.type(String(node.port));
  await expect(page.getByRole('option', { name: new RegExp(String(node.port)) }).first()).toBeVisible();
  await page.keyboard.press('Enter');
  await expect(page.getByRole('heading', { name: 'Topology', level: 1 })).toBeVisible();
  await page.keyboard.press('Control+k');
  await page.keyboard.type('take a backup');
  await page.keyboard.press('Enter');
  await expect(page).toHaveURL(/runbooks\/backup\.take/);
});

test('g and a letter go to a screen', async ({ open }) => {
  const page = await open('#/cache');
  await expect(page.getByRole('heading', { name: 'Cache', level: 1 })).toBeVisible();
  await page.keyboard.press('g');
  await page.keyboard.press('t');
  await expect(page.getByRole('heading', { name: 'Topology', level: 1 })).toBeVisible();
});
