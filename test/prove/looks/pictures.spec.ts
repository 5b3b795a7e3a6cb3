// Pictures of one built page, in both languages, themes and widths. The runner compares them with those of another.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { test as base, expect, type Browser, type Page } from 'playwright/test';
import { launchChromium } from '../../fixtures/page/chromium.ts';
import { PLACES } from './places.ts';
import { answerFrom, readRecording } from './recording.ts';

const test = base.extend<object, { readonly chromium: Browser }>({
  chromium: [
    // oxlint-disable-next-line no-empty-pattern
    async ({}, use) => {
      const browser = await launchChromium();
      await use(browser);
      await browser.close();
    },
    { scope: 'worker' },
  ],
});

const PAGE = process.env['LOOKS_PAGE']!;
const wanted = new Set(process.env['LOOKS_PLACES']?.split(','));
const ORIGIN = 'http://localhost';
const HEIGHT = 1500;
/** Charts measure themselves, and are drawn anew. */
const DRAWN_MS = 200;
/** The first two differ in everything. */
const LOOKS = [
  ['en', 'dark', 1440],
  ['ar', 'light', 1024],
  ['ar', 'dark', 1024],
  ['ar', 'dark', 1440],
  ['ar', 'light', 1440],
  ['en', 'light', 1440],
  ['en', 'light', 1024],
  ['en', 'dark', 1024],
] as const;

/** The first picture that equals the one before it. */
async function stillPicture(page: Page): Promise<Buffer> {
  let picture: Buffer = Buffer.alloc(0);
  const isStill = async (): Promise<boolean> => {
    const before = picture;
    await page.evaluate(() => document.fonts.ready.then(() => undefined));
    picture = await page.screenshot({ animations: 'disabled' });
    return picture.equals(before);
  };
  await expect.poll(isStill, { intervals: [DRAWN_MS] }).toBe(true);
  return picture;
}

for (const [name, { act }] of Object.entries(PLACES)) {
  if (!wanted.has(name)) continue;
  test(name, async ({ chromium }) => {
    const recording = readRecording(name);
    const context = await chromium.newContext({ viewport: { width: 1440, height: HEIGHT }, reducedMotion: 'reduce' });
    const page = await context.newPage();
    await page.clock.setFixedTime(recording.nowMs);
    await page.route(`${ORIGIN}/**`, (route) => {
      const path = join(PAGE, new URL(route.request().url()).pathname.replace(/\/$/, '/index.html'));
      return existsSync(path) ? route.fulfill({ path }) : route.fulfill({ status: 404 });
    });
    const { speak, unknown } = await answerFrom(recording, page);
    await page.goto(`${ORIGIN}/${recording.address}`);
    await expect(page.getByRole('heading', { level: 1 }).first()).toBeVisible();
    await act?.(page);
    await page.waitForLoadState('networkidle');
    for (const [language, colorScheme, width] of LOOKS.slice(0, Number(process.env['LOOKS_COUNT']))) {
      speak(language);
      await expect(page.locator('html')).toHaveAttribute('lang', language);
      await page.emulateMedia({ colorScheme });
      await page.setViewportSize({ width, height: HEIGHT });
      // On a busy machine the first picture would be of a page that still loads.
      await expect(page.locator('.animate-breathe')).toHaveCount(0);
      const picture = await stillPicture(page);
      expect.soft(picture).toMatchSnapshot([name, `${language}-${colorScheme}-${width}.png`]);
    }
    expect([...unknown], 'asked, but not recorded').toEqual([]);
    await context.close();
  });
}
