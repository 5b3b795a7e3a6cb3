// What every screen must pass, whatever it shows: read at a moment when it has settled.

import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import type Axe from 'axe-core';
import type { Page } from 'playwright/test';

const axe = await readFile(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

/** Nothing is on its way any more, and the servers were read once again since. */
export async function settled(page: Page): Promise<void> {
  await page.waitForFunction(() => document.querySelector('.animate-breathe') === null);
  await page.waitForTimeout(1_200);
}

/** How much wider the page is than its window, in CSS pixels, at each of these widths. */
export async function overflows(page: Page, widths: readonly number[]): Promise<number[]> {
  const { height } = page.viewportSize()!;
  const found: number[] = [];
  for (const width of widths) {
    await page.setViewportSize({ width, height });
    found.push(Math.max(0, (await page.evaluate(() => document.documentElement.scrollWidth)) - width));
  }
  return found;
}

/**
 * Accessibility faults that a machine can find, one line each. Left out is what was just announced: it stays for seconds in
 * a place nobody sees, and names a button that may be gone by then.
 */
export async function violations(page: Page): Promise<string[]> {
  if (!(await page.evaluate(() => 'axe' in globalThis))) await page.evaluate(axe);
  return page.evaluate(async () => {
    const { axe: checker } = globalThis as unknown as { readonly axe: typeof Axe };
    // To describe every element that passes takes longer than to check it.
    const { violations: found } = await checker.run(
      { exclude: ['[data-live-announcer]'] },
      { resultTypes: ['violations'] },
    );
    return found.flatMap(({ id, nodes }) =>
      nodes.map(({ target, failureSummary }) => `${id}: ${String(target)} ${failureSummary ?? ''}`),
    );
  });
}
