// Proof: a trainer shows the demo in a real browser, in Arabic and in the narrowest window, by pressing only what the strip says. Every
// stop is given to axe. A reset returns to the first stop, and no attempt is kept.

import type { Page } from 'playwright';
import { Lifetime } from '../../../shared/lifetime.ts';
import { loaded, violations } from '../../e2e/page-checks.ts';
import { openPageAt, servePages } from '../../fixtures/page/console-page.ts';
import { schoolConsole } from '../../fixtures/robot-trainee.ts';
import type { Prove } from '../proof.ts';

export const prove: Prove = async () => {
  const lifetime = new Lifetime('demo');
  const rows: string[][] = [];
  try {
    const { app } = await schoolConsole(lifetime, 'cluster');
    await app.call('continuous.start', { onProfile: null }); // as the desktop app and `marsad serve` do
    const { page, open } = await openPageAt(lifetime, (await servePages(lifetime, app)).newAddress());
    page.setDefaultTimeout(120_000);
    await page.setViewportSize({ width: 1024, height: 768 });
    await page.emulateMedia({ reducedMotion: 'reduce' });
    await open('school');
    await page.getByRole('button', { name: 'العربية' }).click();
    await showDemo(page, async (stop) => {
      await loaded(page);
      rows.push([stop, (await violations(page)).join('; ').slice(0, 300)]);
    });
    const { attempts } = await app.call('school.check', {});
    rows.push(['attempts kept', attempts.map(({ exerciseId }) => exerciseId).join(', ')]);
  } finally {
    await lifetime.dispose();
  }
  const faults = rows.filter(([, found]) => found !== '').length;
  return {
    rows: [['stop of the demo', 'faults'], ...rows],
    closing: `The demo was shown to its end and reset, with ${faults} faults.`,
    holds: faults === 0,
  };
};

async function showDemo(page: Page, look: (stop: string) => Promise<void>): Promise<void> {
  const press = (name: string | RegExp) => page.getByRole('button', { name }).first().click();
  const follow = (name: string) => page.getByRole('link', { name }).first().click();
  const reach = async (number: number, stop: string): Promise<void> => {
    await page.getByText(new RegExp(`الخطوة \\D?${number}\\D? من`)).waitFor();
    await look(stop);
  };
  await follow('عرض للمدرّبين');
  await press('بدء العرض');
  await reach(1, 'topology');
  await press('التالي: failover');
  await reach(2, 'failover');
  await press(/^ترقية/);
  await reach(3, 'measured');
  await press('التالي: النسخ الاحتياطي');
  await reach(4, 'backup');
  await page.getByRole('checkbox', { name: 'النسخ المستمر' }).press('Space');
  await reach(5, 'covered');
  await press('إرسال FLUSHALL');
  await reach(6, 'loss');
  await press('التالي: الاستعادة');
  await reach(7, 'restore');
  await follow('استعادة إلى ما قبل ذلك…');
  await press(/^استعادة/);
  await reach(8, 'back');
  await press('إنهاء العرض');
  await page.getByText('انتهى العرض').waitFor();
  await press('إعادة بدء العرض');
  await reach(1, 'after the reset');
}
