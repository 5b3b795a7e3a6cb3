// The plan of every runbook, in both languages, in the smallest window.

import { crawlPlans } from '../crawl-plans.ts';
import { expect, test } from '../demo.ts';

for (const language of ['en', 'ar'])
  test(`every plan is drawn without an id, an error or a hidden control (${language})`, async ({ demo, open }) => {
    test.setTimeout(900_000);
    const page = await open('#/runbooks', { width: 1366, height: 768, theme: 'light' });
    expect(await crawlPlans(demo, page, language)).toEqual([]);
  });
