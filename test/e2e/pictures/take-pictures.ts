// Takes the pictures of the READMEs and docs from the demo, and writes them to assets/.

import { join } from 'node:path';
import type { Page } from 'playwright/test';
import sharp from 'sharp';
import { REPOSITORY_ROOT } from '../../../main/cli/repository.ts';
import { expect, test } from '../demo.ts';
import { settled } from '../page-checks.ts';
import { startAndFinish } from '../runbook-page.ts';

/** The shortest timeline spans five minutes. */
const FILL_CHARTS_MS = 180_000;

async function save(name: string, picture: Buffer): Promise<void> {
  await sharp(picture)
    .png({ palette: true, dither: 0 })
    .toFile(join(REPOSITORY_ROOT, 'assets', `${name}.png`));
}

async function saveOverview(page: Page, name: string): Promise<void> {
  await settled(page);
  await expect(page.locator('[data-all-well]')).toBeVisible();
  await page.mouse.move(0, 0);
  await save(name, await page.screenshot());
}

test('the Overview in both languages, and the timeline after an accident', async ({ demo, open }) => {
  test.slow();
  const marsad = async (...words: string[]) => expect(await demo.marsad(...words)).toMatchObject({ code: 0 });
  const page = await open('#/fleet');
  await marsad('backups', 'continuous', 'on');
  const filledMs = Date.now() + FILL_CHARTS_MS;
  await expect.poll(async () => (await demo.marsad('backups', 'continuous', 'status')).code).toBe(0);
  await marsad('run', 'backup.take');
  await marsad('run', 'backup.drill', 'set=newest');
  await page.getByRole('button', { name: 'Fail over…' }).click();
  await page.getByRole('menuitem', { name: /Redis shard \W?2/ }).click();
  await startAndFinish(page);
  await page.goto(`${demo.origin}/#/fleet`);
  await page.waitForTimeout(Math.max(0, filledMs - Date.now()));
  await saveOverview(page, 'screenshot');
  await page.getByRole('button', { name: 'العربية' }).click();
  await expect(page.locator('html')).toHaveAttribute('lang', 'ar');
  await saveOverview(page, 'screenshot-ar');
  await page.getByRole('button', { name: 'English' }).click();

  await marsad('lab', 'accident');
  await page.goto(`${demo.origin}/#/backups`);
  const timeline = page.getByRole('region', { name: 'Timeline' });
  for (const mark of [/Bulk update/, /Collection dropped/, /FLUSHALL/])
    await expect(timeline.getByRole('listitem').filter({ hasText: mark }).first()).toBeVisible();
  await save('screenshot-timeline', await timeline.screenshot());
});
