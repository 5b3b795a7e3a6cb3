// Every screen in Arabic: mirrored, without an English word of the catalogue, no wider than the window, and free of the
// accessibility faults that a machine can find.

import { globSync, readFileSync } from 'node:fs';
import type { Page } from 'playwright/test';
import { SCREENS } from '../../../renderer/route.ts';
import { chooseInPalette, pickRadio } from '../controls.ts';
import { expect, test } from '../demo.ts';
import { loaded, overflows, settled, violations } from '../page-checks.ts';

/** All words of the screens in that language. */
function wordsOf(language: 'en' | 'ar'): string[] {
  const root = new URL('../../../', import.meta.url);
  return globSync(`renderer/**/${language}.json`, { cwd: root }).flatMap((path) =>
    Object.values(JSON.parse(readFileSync(new URL(path, root), 'utf8')) as Record<string, string>),
  );
}

const spoken = new Set(wordsOf('ar'));
/** Words of the English catalogue that Arabic does not share: where one of them is a whole line, it was not translated. */
const ENGLISH_ONLY = wordsOf('en')
  .filter((words) => !/^\d+ min$/.test(words)) // a figure keeps its Latin unit in Arabic, too
  .filter((words) => words.length > 3 && /[a-z]{3}/.test(words) && !words.includes('{') && !spoken.has(words));

/** Of a cluster, `redis` shows the slot map once more. */
const PLACES = [
  ...SCREENS.filter((screen) => screen !== 'redis'),
  'runbooks/redis.failover',
  'runbooks/health.daily',
  'runbooks/emergency.total-failure',
];

/** Every tab has a word. Left out are those that their screen opens with, and Sentinel, which the lab does not have. */
const TABS = ['redis', 'mongo', 'cache'].flatMap((screen) =>
  Object.keys(
    JSON.parse(
      readFileSync(new URL(`../../../renderer/features/${screen}/en.json`, import.meta.url), 'utf8'),
    ) as object,
  )
    .flatMap((key) => /^tab\.(\w+)$/.exec(key)?.[1] ?? [])
    .filter((tab) => !['slots', 'cache', 'members', 'figures', 'sentinel'].includes(tab))
    .map((tab) => `${screen}?tab=${tab}`),
);

// A new page is English until the settings and the Arabic words have arrived, so only the file tells what the next story would get.
test.afterEach(async ({ demo, open }) => {
  if ((await demo.settings()).language !== 'ar') return;
  const page = await open('#/fleet');
  await expect(page.locator('html')).toHaveAttribute('lang', 'ar');
  await page.getByRole('button', { name: /English/ }).click();
  await expect.poll(demo.settings).toMatchObject({ language: 'en' });
});

test('every screen speaks Arabic from right to left @full', async ({ open }) => {
  const page = await open('', { theme: 'dark' });
  await expect(page.getByRole('heading', { name: 'Overview', level: 1 })).toBeVisible();
  await page.getByRole('button', { name: 'العربية' }).click();
  await expect(page.getByRole('heading', { name: 'نظرة عامة', level: 1 })).toBeVisible();
  for (const place of [...PLACES, ...TABS]) {
    const isTab = TABS.includes(place);
    await page.goto(page.url().replace(/#.*|$/, `#/${place}`));
    await expect(page.getByRole('heading', { level: 1 })).toHaveText(/[\u0600-\u06FF]/);
    await (isTab ? loaded(page) : settled(page)); // a tab shows one answer, not a reading of every tick
    await expect(page.locator('html'), place).toHaveAttribute('dir', 'rtl');
    const lines = await shownLines(page);
    expect(
      ENGLISH_ONLY.filter((words) => lines.has(words)),
      `English on ${place}`,
    ).toEqual([]);
    expect(await overflows(page, [1024, 1440]), place).toEqual([0, 0]);
    expect(await violations(page, isTab ? 'all but contrast' : 'all'), place).toEqual([]);
  }
});

test('the choice of language is remembered, and figures and addresses keep their direction', async ({ open, demo }) => {
  const page = await open('');
  await expect(page.getByRole('heading', { name: 'Overview', level: 1 })).toBeVisible();
  await page.getByRole('button', { name: 'العربية' }).click();
  await expect(page.getByRole('heading', { name: 'نظرة عامة', level: 1 })).toBeVisible();
  await expect.poll(demo.settings).toMatchObject({ language: 'ar' });
  await page.reload();
  await expect(page.getByRole('heading', { name: 'نظرة عامة', level: 1 })).toBeVisible();
  await page.goto(page.url().replace(/#.*|$/, '#/lag'));
  const member = (await demo.servers()).find(({ kind }) => kind === 'mongod')!;
  const address = page.getByText(`127.0.0.1:${member.port}`, { exact: true }).first();
  await expect(address).toBeVisible();
  expect(await address.evaluate((element) => getComputedStyle(element).direction)).toBe('ltr');
  await chooseInPalette(page, 'English');
  await expect(page.getByRole('heading', { name: 'Replication lag', level: 1 })).toBeVisible();
  await expect(page.locator('html')).toHaveAttribute('dir', 'ltr');
  await expect.poll(demo.settings).toMatchObject({ language: 'en' });
});

/** What stands on the page and what it is called for a screen reader, line by line, without isolates. */
async function shownLines(page: Page): Promise<ReadonlySet<string>> {
  const lines = await page.evaluate(() => {
    const labels = [...document.querySelectorAll('[aria-label], [title], [placeholder]')].flatMap((element) =>
      ['aria-label', 'title', 'placeholder'].map((name) => element.getAttribute(name) ?? ''),
    );
    return [...document.body.innerText.split('\n'), ...labels];
  });
  return new Set(lines.map((line) => line.replace(/[\u2066-\u2069]/g, '').trim()));
}

test('a plan keeps what was typed when the language changes, and a link starts it anew @full', async ({
  open,
  demo,
}) => {
  const page = await open('#/runbooks/redis.failover');
  const replica = page.getByRole('radio').first();
  await pickRadio(replica);
  await expect(page).toHaveURL(/replica=/);
  await page.getByLabel('Reason').fill('ticket 4711');
  await page.getByRole('button', { name: 'العربية' }).click();
  await expect.poll(demo.settings).toMatchObject({ language: 'ar' });
  expect(await page.getByLabel('السبب').inputValue()).toBe('ticket 4711');

  await page.goto(page.url().replace(/\?.*/, ''));
  await expect(replica).not.toBeChecked();
});
