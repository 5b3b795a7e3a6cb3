import { crawl } from '../crawl.ts';
import { expect } from '../demo.ts';
import { test } from '../desktop.ts';

test('every screen and dialog opens in the desktop’s window', async ({ open }) => {
  expect((await crawl(await open('#/fleet'))).screens).toBeGreaterThan(30);
});
