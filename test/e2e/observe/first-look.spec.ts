import { SCREENS } from '../../../renderer/route.ts';
import { chooseInPalette, goByLetter } from '../controls.ts';
import { expect, test } from '../demo.ts';
import { boardDrawn, overflows, settled, violations } from '../page-checks.ts';
import { startButton } from '../runbook-page.ts';
import { withOwnConsole } from '../own-console.ts';
import { crawl } from '../crawl.ts';

/** Of a cluster, `redis` shows the slot map once more. */
const PLACES = [
  ...SCREENS.filter((screen) => screen !== 'redis'),
  'runbooks/redis.failover',
  'runbooks/emergency.total-failure',
];

test('the fleet is on one board: Redis, MongoDB and backups, each with its health', async ({ demo, open }) => {
  const page = await open('');
  await expect(page.getByRole('heading', { name: 'Overview', level: 1 })).toBeVisible();
  await expect(page.getByRole('region', { name: /Redis Cluster/ })).toBeVisible();
  await expect(page.getByRole('region', { name: /MongoDB almashooq-rs/ })).toBeVisible();
  await expect(page.getByRole('region', { name: /Backups/ }).first()).toBeVisible();
  await expect(page.getByText('16,384 / 16,384')).toBeVisible();
  await expect(page.getByText('3 of 3 shards')).toBeVisible();
  const primary = (await demo.mongo.db('admin').command({ hello: 1 }))['primary'] as string;
  await expect(page.getByRole('region', { name: /MongoDB almashooq-rs/ })).toContainText(primary.split(':')[1]!);
});

test('the Overview has every server without scrolling, and opens one in place', async ({ demo, open }) => {
  const page = await open('');
  const servers = await demo.servers();
  for (const { port } of servers)
    await expect(page.locator(`[data-card][title$=":${port}"]`)).toBeInViewport({ ratio: 1 });
  for (const name of ['Backups', 'What happened']) await expect(page.getByRole('heading', { name })).toBeInViewport();
  const { port } = servers.find(({ kind }) => kind === 'redis')!;
  await page.locator(`[data-card][title$=":${port}"]`).click();
  await expect(
    page.getByRole('region', { name: `127.0.0.1:${port}` }).getByRole('link', { name: /^Fail over/ }),
  ).toHaveAttribute('href', /replica=\w{40}/);
  await expect(page).toHaveURL(/#\/fleet\?node=/);
});

test('each of the four operations is ready to start after two clicks at most', async ({ demo, open }) => {
  expect((await demo.marsad('run', 'backup.take')).code).toBe(0);
  const page = await open('', { width: 1366, height: 768 });
  const operations = page.getByRole('group', { name: 'Operations' });
  for (const [name, runbook, choice] of [
    ['Fail over…', 'redis.failover', /^Redis shard 1/],
    ['Fail over…', 'mongo.failover', /^MongoDB/],
    ['Back up…', 'backup.take', null],
    ['Restore…', 'backup.restore', /^MongoDB/],
    ['Restore…', 'backup.restore', /^Redis/],
    ['Reindex…', 'mongo.reindex', /^almashooq\.products/],
  ] as const) {
    await operations.getByRole(choice ? 'button' : 'link', { name }).click();
    if (choice) await page.getByRole('menuitem', { name: choice }).click();
    await expect(page).toHaveURL(new RegExp(`#/runbooks/${runbook}`));
    await expect(page.getByRole('region', { name: 'Outcome' })).toBeInViewport();
    await expect(startButton(page), runbook).toBeEnabled();
    await expect(startButton(page)).toBeInViewport();
    const overflow = () => page.locator('#screen').evaluate((screen) => screen.scrollHeight - screen.clientHeight);
    await expect.poll(overflow, `${runbook} fits the window`).toBe(0);
    await page.goBack();
  }
});

test('all connections have a row, which leads to their Overview', async ({ open }) => {
  const page = await open('#/connections');
  const row = page.getByRole('row').filter({ has: page.getByRole('link', { name: 'Lab', exact: true }) });
  await expect(row).toContainText(/(healthy|attention).*\d m?s/);
  await row.getByRole('link').click();
  await expect(page.getByRole('heading', { name: 'Overview', level: 1 })).toBeVisible();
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
  await boardDrawn(page);
  await chooseInPalette(page, 'slot map');
  await expect(page.getByRole('heading', { name: 'Slot map', level: 1 })).toBeVisible();
  // A replica's port also finds the failover to it.
  const servers = (await demo.servers()).filter(({ kind }) => kind === 'redis');
  const roles = await Promise.all(servers.map(async ({ port }) => String(await demo.redis(port, 'ROLE'))));
  const node = servers[roles.findIndex((role) => role.startsWith('master'))]!;
  await chooseInPalette(page, String(node.port));
  await expect(page.getByRole('heading', { name: 'Topology', level: 1 })).toBeVisible();
  await chooseInPalette(page, 'take a backup');
  await expect(page).toHaveURL(/runbooks\/backup\.take/);
});

test('g and a letter go to a screen', async ({ open }) => {
  const page = await open('#/cache');
  await expect(page.getByRole('heading', { name: 'Cache', level: 1 })).toBeVisible();
  await goByLetter(page, 't');
  await expect(page.getByRole('heading', { name: 'Topology', level: 1 })).toBeVisible();
});

test('every screen and dialog opens without a connection, and a screen that fails leaves the window usable', async ({
  demo,
}) => {
  await withOwnConsole(demo, { seesLab: false }, async ({ page }) => {
    const go = (name: string) => page.getByRole('navigation', { name: 'Screens' }).getByRole('link', { name }).click();
    await page.route('**/SchoolScreen*', (route) => route.abort());
    await go('School');
    await expect(page.getByRole('alert')).toContainText('This could not be shown');
    await page.unrouteAll();
    await page.getByRole('button', { name: 'Reload the window' }).click();
    expect((await crawl(page)).screens).toBeGreaterThan(15);
  });
});
