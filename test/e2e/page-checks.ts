// What every screen must pass, whatever it shows: read at a moment when it has settled.

import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import type Axe from 'axe-core';
import type { Page } from 'playwright/test';

const axe = await readFile(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

/** The screen of the new address is drawn, and nothing is on its way any more. */
export async function loaded(page: Page): Promise<void> {
  await page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))));
  await page.waitForFunction(() => document.querySelector('.animate-breathe') === null);
}

/** It is loaded, and the servers were read once again since. */
export async function settled(page: Page): Promise<void> {
  await loaded(page);
  await page.waitForTimeout(1_200);
}

/** The board shows a reading. Before that, every problem is absent from it. */
export async function boardDrawn(page: Page): Promise<void> {
  await page.getByRole('heading', { name: 'Overview', level: 1 }).waitFor();
  await page
    .getByRole('region', { name: /Redis Cluster/ })
    .getByText(/of 3 shards/)
    .first()
    .waitFor();
}

/** How much is wider than its place, in CSS pixels, at each of these widths. The shell hides what is too wide, and the screen in it scrolls by itself. */
export async function overflows(page: Page, widths: readonly number[]): Promise<number[]> {
  const { height } = page.viewportSize()!;
  const found: number[] = [];
  for (const width of widths) {
    await page.setViewportSize({ width, height });
    found.push(
      await page.evaluate(async () => {
        const screen = document.querySelector('#screen')!;
        const boxes = [document.documentElement, screen.closest('.overflow-hidden')!, screen];
        const beyond = (): number =>
          Math.max(...boxes.map(({ scrollWidth, clientWidth }) => scrollWidth - clientWidth));
        // A chart learns its new width in one frame and takes it in the next.
        for (let frame = 0; frame < 3 && beyond() > 0; frame += 1) await new Promise(requestAnimationFrame);
        return beyond();
      }),
    );
  }
  return found;
}

/** All rules take seconds for a screen, and contrast is half of that. It is the only rule that depends on the theme. */
const RULES = {
  all: {},
  contrast: { runOnly: ['color-contrast'] },
  'all but contrast': { rules: { 'color-contrast': { enabled: false } } },
} satisfies Record<string, Axe.RunOptions>;

/**
 * Accessibility faults that a machine can find, one line each. Left out is what was just announced: it stays for seconds in
 * a place nobody sees, and names a button that may be gone by then.
 */
export async function violations(page: Page, rules: keyof typeof RULES = 'all'): Promise<string[]> {
  // Text that fades in, or a card that glides over another, has no contrast to measure.
  const hasMotion = await page.evaluate(() => !matchMedia('(prefers-reduced-motion: reduce)').matches);
  if (hasMotion) await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.evaluate(() => document.getAnimations().forEach((animation) => animation.finish()));
  const found = await runAxe(page, rules);
  if (hasMotion) await page.emulateMedia({ reducedMotion: null });
  return found;
}

async function runAxe(page: Page, rules: keyof typeof RULES): Promise<string[]> {
  if (!(await page.evaluate(() => 'axe' in globalThis))) await page.evaluate(axe);
  return page.evaluate(async (options: Axe.RunOptions) => {
    const { axe: checker } = globalThis as unknown as { readonly axe: typeof Axe };
    // To describe every element that passes takes longer than to check it.
    const check = async () =>
      (await checker.run({ exclude: ['[data-live-announcer]'] }, { ...options, resultTypes: ['violations'] }))
        .violations;
    let found = await check();
    // A region becomes focusable in the frame after it began to overflow, and the page goes on updating while it is checked.
    if (found.some(({ id }) => id === 'scrollable-region-focusable')) {
      await new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)));
      found = await check();
    }
    return found.flatMap(({ id, nodes }) =>
      nodes.map(({ target, failureSummary }) => `${id}: ${String(target)} ${failureSummary ?? ''}`),
    );
  }, RULES[rules]);
}
