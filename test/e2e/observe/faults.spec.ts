import { expect, test } from '../demo.ts';
import { withOwnConsole } from '../own-console.ts';
import { violations } from '../page-checks.ts';

/** Screens that need no server, and their titles. */
const SERVERLESS = [
  ['backups', 'Backups'],
  ['runbooks', 'Runbooks'],
  ['runs', 'Runs'],
  ['schedules', 'Schedules'],
  ['incidents', 'Incidents'],
  ['audit', 'Audit log'],
  ['editor', 'Your own runbooks'],
] as const;

test('a primary killed with -9 is told first, its replica takes over, and it comes back as a replica', async ({
  demo,
  open,
}) => {
  const servers = (await demo.servers()).filter(({ kind }) => kind === 'redis');
  const view = String(await demo.redis(servers[0]!.port, 'CLUSTER', 'NODES'));
  const primary =
    view.split('\n').find((line) => line.includes('master') && line.includes('connected 0-')) ??
    view.split('\n').find((line) => / 0-\d+/.test(line))!;
  const port = Number(/:(\d+)@/.exec(primary)![1]);
  const page = await open('#/fleet');
  await expect(page.getByText('16,384 / 16,384')).toBeVisible();
  process.kill(servers.find((server) => server.port === port)!.pid, 'SIGKILL');
  try {
    const problems = page.getByRole('region', { name: 'What needs attention' });
    await expect(problems).toContainText(String(port));
    await expect(page.getByRole('region', { name: 'What happened' })).toContainText(/Shard \d failed over/);
    await page.goto(page.url().replace(/#.*/, '#/topology'));
    await expect(page.getByRole('link', { name: new RegExp(`:${port}\\b`) })).toContainText(/not responding/);
  } finally {
    expect((await demo.marsad('lab', 'restart', String(port))).code).toBe(0);
  }
  await expect(page.getByRole('link', { name: new RegExp(`:${port}\\b`) })).toContainText(/in sync/);
});

test('all servers silent: the board says why, every other screen works, and all is live again by itself', async ({
  demo,
  open,
}) => {
  const page = await open('#/fleet');
  const slots = page.getByText('16,384 / 16,384');
  await expect(slots).toBeVisible();
  const servers = await demo.servers();
  for (const { pid } of servers) process.kill(pid, 'SIGSTOP');
  try {
    const problems = page.getByRole('region', { name: 'What needs attention' });
    await expect(problems).toContainText('Redis cannot be read');
    await expect(problems).toContainText('MongoDB cannot be read');
    for (const [screen, title] of SERVERLESS) {
      await page.goto(page.url().replace(/#.*/, `#/${screen}`));
      await expect(page.getByRole('heading', { name: title, exact: true, level: 1 })).toBeVisible();
    }
    await page.goto(page.url().replace(/#.*/, '#/fleet'));
    await page.reload(); // somebody opens the console in the middle of it
    await expect(problems).toContainText('MongoDB cannot be read');
  } finally {
    for (const { pid } of servers) process.kill(pid, 'SIGCONT');
  }
  await expect(slots).toBeVisible();
  await expect(page.getByText(/cannot be read$/)).toHaveCount(0);
});

test('a page that loses its engine says so, keeps its figures, and finds it again', async ({ open }) => {
  const page = await open('#/fleet');
  let isCut = false;
  let cut: (() => Promise<void>) | undefined;
  await page.routeWebSocket(/\/socket$/, (wire) => {
    if (isCut) return void wire.close();
    wire.connectToServer();
    cut = () => wire.close();
  });
  await page.reload();
  const figure = page.getByText('16,384 / 16,384');
  await expect(figure).toBeVisible();
  const banner = page.getByText('The connection to the engine was lost.');
  isCut = true;
  await cut!();
  await expect(banner).toBeVisible();
  await expect(figure).toBeVisible();
  expect(await violations(page, 'contrast'), 'the last figures stay readable').toEqual([]);
  isCut = false;
  await expect(banner).toBeHidden();
  await expect(figure).toBeVisible();
});

for (const isRefusedOnce of [false, true])
  test(`a page that is drawn before its connection is ${isRefusedOnce ? 'tried again' : 'open'} gets its answers and shows no error`, async ({
    open,
  }) => {
    const page = await open('#/about');
    let openings = 0;
    await page.routeWebSocket(/\/socket$/, async (wire) => {
      await page.getByRole('heading', { name: 'About Marsad', level: 1 }).waitFor();
      if (isRefusedOnce && ++openings === 1) await wire.close();
      else wire.connectToServer();
    });
    await page.reload();
    await expect(page.locator('#screen')).toContainText(process.platform);
    await expect(page.locator('output').last()).toBeEmpty();
  });

test('a page whose first connection takes longer than its calls wait gets its answers too', async ({ open }) => {
  const page = await open('#/about');
  let isRefused = true;
  await page.routeWebSocket(/\/socket$/, (wire) => void (isRefused ? wire.close() : wire.connectToServer()));
  await page.clock.install();
  await page.reload();
  await expect(page.getByText('The connection to the engine was lost.')).toBeVisible();
  await page.clock.fastForward('01:00');
  isRefused = false;
  await expect(page.locator('#screen')).toContainText(process.platform);
  await expect(page.locator('output').last()).toBeEmpty();
});

test('a dialog whose code is loaded on demand opens on a page that is redrawn without a pause', async ({ open }) => {
  const page = await open('#/backups');
  // On a slow machine, the page's clock ticks again before a large component is drawn.
  await page.addInitScript(() => {
    const { setInterval: real } = window;
    Object.assign(window, { setInterval: (tick, ms) => real(tick, ms === 1000 ? 1 : ms) });
  });
  await page.reload();
  await page.getByRole('button', { name: /^Connection:/ }).click();
  const session = await page.context().newCDPSession(page);
  await session.send('Emulation.setCPUThrottlingRate', { rate: 4 });
  await page.getByRole('menuitem', { name: 'New connection…' }).click();
  await expect(page.getByRole('dialog').getByLabel('Address', { exact: true })).toBeVisible();
});

test('a tab whose code cannot be loaded offers a reload, and the other tabs of its screen open', ({ demo }) =>
  withOwnConsole(demo, {}, async ({ page, open }) => {
    await page.route(/\/assets\/(?:ExamTab|SecurityTab|DataTab|KeyBrowser)-/, (route) => route.abort());
    const reload = page.getByRole('button', { name: 'Reload the window' });
    for (const [screen, broken, other] of [
      ['school', 'exam', 'course'],
      ['readiness', 'security', 'roadmap'],
      ['mongo', 'data', 'users'],
      ['redis', 'keys', 'settings'],
    ]) {
      await open(`#/${screen}?tab=${broken}`);
      await expect(reload, broken).toBeVisible();
      await open(`#/${screen}?tab=${other}`);
      await expect(reload, other).toBeHidden();
    }
  }));
