// Clicks every entry of the navigation, every tab and every button that opens a dialog. It knows no screen and no language.

import { expect, type Locator, type Page } from 'playwright/test';

const SCREEN = '#screen';
const DIALOG = '[role=dialog], [role=alertdialog]';

/** Fails on an error in the page, a part that could not be drawn, an empty screen, or a wait without end. Returns what it has opened. */
export async function crawl(page: Page): Promise<{ readonly screens: number; readonly dialogs: number }> {
  const errors: string[] = [];
  page.on('pageerror', ({ message }) => errors.push(message));
  // React reports here what an error boundary has caught.
  page.on('console', (message) => message.type() === 'error' && errors.push(message.text()));
  const [screens, dialogs] = [new Set<string>(), new Set<string>()];

  async function expectDrawn(selector: string, what: string): Promise<void> {
    const isDrawn = (part: string): boolean => {
      const root = document.querySelector(part);
      const hasContent = [...(root?.children ?? [])].some(
        (child) => !child.matches('header, :has(> nav:only-child)') && child.textContent !== '',
      );
      return hasContent && root!.querySelector('.animate-breathe') === null;
    };
    const isInTime = await page.waitForFunction(isDrawn, selector, { timeout: 60_000 }).then(
      () => true,
      () => false,
    );
    expect(errors, what).toEqual([]);
    expect(isInTime, `${what} is empty, or still loading`).toBe(true);
  }

  async function openDialog(opener: Locator, name: string): Promise<void> {
    dialogs.add(name);
    await opener.click();
    await expectDrawn(DIALOG, name);
    await page.keyboard.press('Escape');
    await expect(page.locator(DIALOG), name).toHaveCount(0);
  }

  async function follow(links: Locator): Promise<void> {
    const addresses = await links.evaluateAll((all) => all.map((link) => link.getAttribute('href')!));
    // Tabs of this level are claimed first, so that a deeper level follows only its own.
    const fresh = [...new Set(addresses)].filter((address) => !screens.has(address));
    for (const address of fresh) screens.add(address);
    for (const address of fresh) {
      const link = links.and(page.locator(`[href="${address}"]`)).first();
      await link.click();
      await link.and(page.locator('[aria-current]')).waitFor();
      await expectDrawn(SCREEN, address);
      const openers = page.locator(`${SCREEN} button[aria-haspopup=dialog]:enabled:visible`);
      for (const name of await openers.allTextContents())
        if (!dialogs.has(name)) await openDialog(openers.filter({ hasText: name }).first(), name);
      await follow(page.locator(`${SCREEN} nav a`));
    }
  }

  await expectDrawn(SCREEN, 'the first screen');
  await follow(page.locator(`nav:has(+ ${SCREEN}) a`));
  await openDialog(page.locator('header button:has(kbd)'), 'the palette');
  return { screens: screens.size, dialogs: dialogs.size };
}
