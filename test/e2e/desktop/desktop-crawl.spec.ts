import { crawl } from '../crawl.ts';
import { crawlPlans } from '../crawl-plans.ts';
import { expect } from '../demo.ts';
import { test } from '../desktop.ts';

test('every screen and dialog opens in the desktop’s window', async ({ open }) => {
  expect((await crawl(await open('#/fleet'))).screens).toBeGreaterThan(30);
});

test('every plan opens in the desktop’s window', async ({ demo, open }) => {
  test.setTimeout(900_000);
  expect(await crawlPlans(demo, await open('#/runbooks'), 'en')).toEqual([]);
});
