// Controls that Playwright cannot wait for by itself.

import { expect, type Locator, type Page } from 'playwright/test';

/** Clicks its label, which lies over it. A forced click on the radio itself misses when the page shifts. */
export async function pickRadio(radio: Locator): Promise<void> {
  await radio.locator('xpath=ancestor::label[1]').click();
  await expect(radio).toBeChecked();
}

/** Keys that are pressed before its field has the focus are lost. */
export async function searchPalette(page: Page, words: string): Promise<void> {
  await page.keyboard.press('Control+k');
  await expect(page.getByRole('dialog').locator('input')).toBeFocused();
  await page.keyboard.type(words);
}

/** Takes the best match by keyboard. */
export async function chooseInPalette(page: Page, words: string): Promise<void> {
  const palette = page.getByRole('dialog');
  await searchPalette(page, words);
  await expect(palette.getByRole('option').first()).toContainText(words, { ignoreCase: true });
  await page.keyboard.press('Enter');
  await expect(palette).toBeHidden();
}

/** The letter must follow `g` within a moment, so it does not wait until a busy page has handled the first key. */
export async function goByLetter(page: Page, letter: string): Promise<void> {
  await Promise.all([page.keyboard.press('g'), page.keyboard.press(letter)]);
}

/** Opens a folded part by its title. */
export async function unfold(within: Page | Locator, title: string): Promise<void> {
  await within.locator('summary', { hasText: title }).first().click();
}
