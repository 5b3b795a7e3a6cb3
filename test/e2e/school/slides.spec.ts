// A trainer presents every session on a projector of 1366×768, in both languages. With MARSAD_SLIDE_PICTURES, each slide is saved in that
// folder.

import { join } from 'node:path';
import type { Page } from 'playwright/test';
import { readCourseSessions } from '../../../main/school/course/sessions.ts';
import { presentationOf } from '../../../shared/model/school/presentation.ts';
import { expect, test } from '../demo.ts';
import { withOwnConsole } from '../own-console.ts';

const WORDS = {
  en: { present: 'Present', run: 'Run' },
  ar: { present: 'عرض على الصف', run: 'تشغيل' },
};
const pictures = process.env['MARSAD_SLIDE_PICTURES'];

/** What scrolls on the slide, and what lies outside the window. `run` names the button of an example, which is longest with its answer. */
function faultsOfSlide(page: Page, run: string | undefined): Promise<string[]> {
  return page.evaluate(async (name) => {
    const dialog = document.querySelector('[role="dialog"]')!;
    if (name) [...dialog.querySelectorAll('button')].find(({ textContent }) => textContent === name)!.click();
    // A figure is fitted in the frame after it has changed.
    for (let frame = 0; frame < 3; frame += 1) await new Promise(requestAnimationFrame);
    const slide = dialog.querySelector('[data-slide]')!;
    const frames = [...slide.querySelectorAll('*')].filter((one) => getComputedStyle(one).overflowY === 'auto');
    const scrolling = [dialog, slide, ...frames].filter(
      (one) => one.scrollHeight > one.clientHeight + 1 || one.scrollWidth > one.clientWidth + 1,
    );
    const outside = [...dialog.querySelectorAll('button, a, h3, figure')].filter((one) => {
      const { left, top, right, bottom } = one.getBoundingClientRect();
      return left < 0 || top < 0 || right > innerWidth || bottom > innerHeight;
    });
    return [
      ...scrolling.map(
        (one) => `scrolls: ${one.scrollWidth}×${one.scrollHeight} in ${one.clientWidth}×${one.clientHeight}`,
      ),
      ...outside.map((one) => `outside the window: ${one.textContent}`),
    ];
  }, run);
}

test('every slide fits a projector without scrolling, in both languages', async ({ demo }) => {
  const sessions = await readCourseSessions();
  await withOwnConsole(demo, { seesLab: false }, async ({ page, open }) => {
    await page.setViewportSize({ width: 1366, height: 768 });
    const faults: string[] = [];
    for (const language of ['en', 'ar'] as const) {
      if (language === 'ar') await page.getByRole('button', { name: 'العربية' }).click();
      for (const session of sessions) {
        await open(`#/school?tab=course&session=${session.session}&stage=recall`);
        await page.getByRole('heading', { name: session.title[language], level: 1 }).waitFor();
        await page.getByRole('button', { name: WORDS[language].present, exact: true }).click();
        for (const [index, slide] of presentationOf(session).entries()) {
          const name = `${language}-${session.session}-${String(index + 1).padStart(2, '0')}`;
          const figure = slide.kind === 'idea' ? slide.figure : undefined;
          const hasLab = slide.kind === 'goal' || (figure && 'lab' in figure);
          await page.waitForSelector(`[data-slide="${index + 1}"] ${hasLab ? '[data-server]' : ''}`);
          const run = figure && 'example' in figure && figure.example.hasButton ? WORDS[language].run : undefined;
          faults.push(...(await faultsOfSlide(page, run)).map((fault) => `${name} ${fault}`));
          if (pictures) await page.screenshot({ path: join(pictures, `${name}.jpg`) });
          await page.keyboard.press('PageDown');
        }
        await page.keyboard.press('Escape');
      }
    }
    expect(faults).toEqual([]);
  });
});

test('a class watches an election on a slide', async ({ demo }) => {
  await withOwnConsole(demo, { seesLab: false }, async ({ page, open, marsad }) => {
    await page.setViewportSize({ width: 1366, height: 768 });
    try {
      expect((await marsad('class-lab', 'start', 'set')).code).toBe(0);
      await open('#/school?tab=course&session=4&stage=text&section=elections');
      await page.getByRole('button', { name: 'Present', exact: true }).click();
      const slide = page.getByRole('dialog');
      for (const _ of [1, 2]) await slide.getByRole('button', { name: 'Next' }).click();
      const primary = slide.locator('[data-presence="live"]').filter({ hasText: 'primary' });
      const [port = ''] = /:\d+/.exec(await primary.innerText()) ?? [];
      await slide.getByRole('button', { name: new RegExp(`^Kill .*${port}`) }).click();
      await expect(primary.filter({ hasNotText: port })).toBeVisible();
      await expect(slide.getByRole('button', { name: new RegExp(`^Start .*${port}`) })).toBeVisible();
      expect(await faultsOfSlide(page, undefined)).toEqual([]);
    } finally {
      await marsad('class-lab', 'stop');
    }
  });
});
