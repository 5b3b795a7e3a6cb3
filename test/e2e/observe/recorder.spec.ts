import { promoteReplica } from '../../fixtures/faults.ts';
import { pickRadio } from '../controls.ts';
import { expect, test } from '../demo.ts';
import { boardDrawn } from '../page-checks.ts';

test('from a failover on the board to the figures of that minute, and closer', async ({ demo, open }) => {
  const page = await open('');
  await boardDrawn(page); // a failover is an event only after a reading of the roles before it
  const servers = (await demo.servers()).filter(({ kind }) => kind === 'redis');
  const roles = await Promise.all(servers.map(async ({ port }) => String(await demo.redis(port, 'ROLE'))));
  const replica = servers[roles.findIndex((role) => role.startsWith('slave'))]!;
  await promoteReplica((...words) => demo.redis(replica.port, ...words));
  const event = page.getByRole('listitem').filter({ hasText: `→ 127.0.0.1:${replica.port}` });
  await event.getByRole('link').first().click();

  await expect(page.getByRole('heading', { name: 'Recorder', level: 1 })).toBeVisible();
  const line = event.first(); // an earlier story may have promoted the same node
  await expect(line).toBeVisible();
  const chart = page.getByRole('img', { name: 'Redis: commands per second, over time' });
  await expect(chart.locator('path[stroke^="var(--shard"]').first()).toBeAttached();

  const before = page.url();
  await chart.scrollIntoViewIfNeeded();
  const { x, y, width, height } = (await chart.boundingBox())!;
  await page.mouse.move(x + width * 0.6, y + height / 2);
  await page.mouse.down();
  await page.mouse.move(x + width * 0.8, y + height / 2);
  await page.mouse.up();
  await expect(page).not.toHaveURL(before);
  await page.getByRole('button', { name: 'Zoom out' }).click();
  await pickRadio(page.getByRole('radio', { name: '2 h', exact: true }));
  await expect(page).toHaveURL(/last=7200000/);
  await expect(line).toBeVisible();

  await page.getByText('Server logs', { exact: true }).click();
  await expect(page.getByRole('radio', { name: 'Server logs' })).toBeChecked();
  expect(
    await page.evaluate(() => document.documentElement.scrollHeight - innerHeight),
    'only the screen scrolls',
  ).toBe(0);
});

test('a dashboard of your own keeps its charts in their order', async ({ open }) => {
  const page = await open('#/recorder');
  const press = (name: string) => page.getByRole('button', { name }).click();
  const titles = page.getByRole('heading', { name: /^(?:Redis|MongoDB): / });
  const [clients, connections, keys] = ['Redis: clients', 'MongoDB: connections', 'Redis: keys'];
  await page.getByText('my dashboard', { exact: true }).click();
  await expect(page.getByText('Your dashboard has no chart yet')).toBeVisible();
  for (const name of [clients, connections, keys]) {
    await press('Add a chart');
    await page.getByRole('option', { name, exact: true }).click();
    await expect(titles.last()).toHaveText(name);
  }
  await press(`Move toward the start: ${keys}`);
  await expect(titles).toHaveText([clients, keys, connections]);
  await press(`Remove from the dashboard: ${clients}`);
  await expect(titles).toHaveText([keys, connections]);

  await press('Zoom out');
  await page.reload();
  await expect(titles).toHaveText([keys, connections]);
  await expect(page.getByRole('img', { name: `${keys}, over time` })).toBeVisible();
});
