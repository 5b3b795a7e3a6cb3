// The lab's shop is moved to new servers and back, from the screen. It has a demo of its own, because it fences the lab.

import { Redis } from 'ioredis';
import { test, type Page } from 'playwright/test';
import { expect, STILL, withDemo } from '../demo.ts';
import { withOwnConsole } from '../own-console.ts';
import { violations } from '../page-checks.ts';
import { startAndFinish } from '../runbook-page.ts';

const FENCED = 'A move has fenced Redis and MongoDB here';

async function run(page: Page, button: string): Promise<void> {
  await page.getByRole('button', { name: button }).click();
  // A busy machine needs more than the usual five seconds.
  if (/^(?:Switch|Go back)/.test(button)) await page.getByRole('textbox', { name: 'Longest pause' }).fill('90s');
  await startAndFinish(page);
  await page.getByRole('link', { name: 'Back to Move to new servers' }).click();
}

async function expectShopAt(page: Page, name: string): Promise<void> {
  await expect(page.getByRole('region', { name: `Connected to ${name}`, exact: true })).toContainText('checkout');
  await expect(page.getByRole('region', { name: 'Still connected' })).not.toContainText('checkout');
}

test('the shop is moved to new servers and back, and a fence is no problem on any machine', () =>
  withDemo(['--small', '--no-continuous'], async (demo) => {
    const page = await (await demo.browser.newContext({ storageState: demo.door, ...STILL })).newPage();
    const oldPort = (await demo.servers()).find(({ kind }) => kind === 'redis')!.port;
    await page.goto(`${demo.origin}/#/move`);
    await page.getByRole('button', { name: 'Start empty servers in the lab' }).click();
    await run(page, 'Plan the move…');
    await expect(page.getByText('New lab is ready to take over.')).toBeVisible();
    await run(page, 'Switch to the new servers…');
    await expectShopAt(page, 'New lab');
    // The driver of this test has stayed behind.
    await expect(page.getByRole('region', { name: 'Still connected' })).toContainText('nodejs');
    await expect(page.getByRole('region', { name: 'Point the applications' })).toContainText('almashooq-new');
    await expect(page.getByRole('button', { name: 'Finish the move…' })).toBeVisible();
    expect(await violations(page)).toEqual([]);

    // This console has no record of the move, and one application has been forgotten.
    await withOwnConsole(demo, {}, async ({ page: other, open, marsad }) => {
      const forgotten = new Redis(oldPort);
      const knocking = setInterval(() => void forgotten.set('forgotten', 1).catch(String), 50);
      try {
        await open('#/fleet');
        await expect(other.getByText(FENCED)).toBeVisible();
        const { problems, redis, mongo } = JSON.parse((await marsad('fleet', '--profile', 'lab', '--json')).output);
        expect(JSON.stringify(problems)).not.toMatch(/writes-blocked|refuses-clients|mongo\.unblock|redis\.acl-user/);
        expect([redis.health, mongo.health]).not.toContain('critical');
      } finally {
        clearInterval(knocking);
        forgotten.disconnect();
      }
    });

    await run(page, 'Go back to the old servers…');
    await expectShopAt(page, 'Lab');
    await page.goto(`${demo.origin}/#/fleet`);
    await expect(page.getByText(FENCED)).toBeVisible();
    await page.getByRole('link', { name: 'See the move' }).click();
    await run(page, 'Give up the move…');
    await expect(page.getByRole('link', { name: 'Lift the fence…' })).toBeVisible();
  }));
