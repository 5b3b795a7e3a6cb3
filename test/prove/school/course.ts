// Proof: the whole course in Arabic, in a real browser, in the narrowest window. Every page is searched for words that are cut off,
// that overlap or that are English, and is given to axe. `--only course/lab` walks one of the three ways.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright';
import { shippedExercises } from '../../../main/school/exercises/library.ts';
import { Lifetime } from '../../../shared/lifetime.ts';
import { loaded, overflows, violations } from '../../e2e/page-checks.ts';
import { startConsole } from '../../fixtures/console.ts';
import { openConsolePage } from '../../fixtures/page/console-page.ts';
import type { Prove } from '../proof.ts';
import { pageFaults } from './page-faults.ts';
import type { App } from '../../../main/terminal/app.ts';

const NARROWEST = { width: 1024, height: 768 };
const TABS = ['course', 'lab', 'shop', 'exam', 'class'];

interface Walk {
  readonly app: App;
  readonly page: Page;
  open(parameters: string): Promise<void>;
  press(name: string | RegExp): Promise<void>;
  /** Examines the page as it is now. */
  look(name: string): Promise<void>;
}

const WAYS: Readonly<Record<string, (walk: Walk) => Promise<void>>> = {
  sessions: throughSessions,
  exercises: pastExercises,
  lab: onTheLab,
};

export const prove: Prove = async (_, { only = '' } = {}) => {
  const lifetime = new Lifetime('course');
  const faults: string[][] = [];
  const rows: string[][] = [];
  let pages = 0;
  try {
    const folder = await mkdtemp(join(tmpdir(), 'marsad-course-'));
    lifetime.add(() => rm(folder, { recursive: true, force: true, maxRetries: 5 }));
    const console = await startConsole({ lifetime, folder, redisSeeds: ['127.0.0.1:1'] });
    lifetime.add(async () => void (await console.app.call('classLab.stop', {})));
    const { page, open } = await openConsolePage(lifetime, console);
    page.setDefaultTimeout(90_000);
    page.on('pageerror', (error) => faults.push([page.url(), 'error', error.message]));
    await page.setViewportSize(NARROWEST);
    await page.emulateMedia({ reducedMotion: 'reduce' });
    const walk: Walk = {
      app: console.app,
      page,
      open: (parameters) => open(`school?${parameters}`),
      press: (name) => page.getByRole('button', { name }).first().click(),
      async look(name) {
        await loaded(page);
        const [beyond] = await overflows(page, [NARROWEST.width]);
        const found = {
          ...(await pageFaults(page)),
          wide: beyond ? [`${beyond} px`] : [],
          axe: await violations(page),
        };
        for (const [kind, all] of Object.entries(found))
          faults.push(...all.map((fault) => [name, kind, fault.replaceAll(/\s+/g, ' ').slice(0, 240)]));
        pages += 1;
      },
    };
    await walk.open('tab=course');
    await walk.press('العربية');
    await page.getByRole('heading', { name: 'الدورة', level: 1 }).waitFor();
    await plantFaults(page);
    for (const [name, way] of Object.entries(WAYS).filter(([each]) => new RegExp(only).test(each))) {
      const before = { pages, faults: faults.length };
      await way(walk).catch((error: unknown) => faults.push([name, 'stopped', String(error).slice(0, 400)]));
      rows.push([name, String(pages - before.pages), String(faults.length - before.faults)]);
    }
  } finally {
    await lifetime.dispose();
  }
  return {
    rows: [
      ['way', 'pages', 'faults'],
      ...rows,
      ...(faults.length > 0 ? [[], ['page', 'kind', 'what'], ...faults] : []),
    ],
    closing: `${pages} pages of the school in Arabic have ${faults.length} faults.`,
    holds: pages > 0 && faults.length === 0,
  };
};

/** A search that finds nothing proves nothing, unless it finds what was put there. */
async function plantFaults(page: Page): Promise<void> {
  await page.evaluate(() => {
    const planted = Object.assign(document.createElement('div'), { id: 'planted' });
    const add = (words: string, style: Partial<CSSStyleDeclaration>): void =>
      void Object.assign(
        planted.appendChild(Object.assign(document.createElement('p'), { textContent: words })).style,
        style,
      );
    add('This was left in English', {});
    add('كلمات فوق غيرها', { marginTop: '-19px' });
    add('كلمات لا يتسع لها مكانها', { width: '30px', overflow: 'hidden', whiteSpace: 'nowrap' });
    document.querySelector('#screen')!.prepend(planted);
  });
  const missed = Object.entries(await pageFaults(page)).filter(([, found]) => (found as string[]).length === 0);
  await page.evaluate(() => document.querySelector('#planted')!.remove());
  if (missed.length > 0) throw new Error(`planted and not found: ${missed.map(([kind]) => kind).join(', ')}`);
}

/** By the buttons that a trainee presses, from the first page to the last. */
async function throughSessions({ app, page, open, press, look }: Walk): Promise<void> {
  const answerAll = async (): Promise<void> => {
    await loaded(page);
    for (const group of await page.getByRole('radiogroup').all()) {
      await group.locator('label').first().click();
      await press('فحص الجواب');
      await group.getByText('الصحيح', { exact: true }).waitFor();
    }
  };
  await look('a new course');
  await page.getByRole('link', { name: 'بدء الجلسة 1' }).click();
  for (const { session, title, sections, study } of await app.call('course.sessions', {})) {
    await page.getByRole('heading', { name: title.ar, level: 1 }).waitFor();
    await answerAll();
    await look(`${session} warm-up`);
    await press(/التالي: .?الدرس/);
    for (const [index, section] of [...sections, ...study].entries()) {
      const name = index === sections.length ? 'المذاكرة للامتحان' : 'التالي';
      if (index > 0) await page.getByRole('link', { name, exact: true }).click();
      await page.getByRole('heading', { name: section.title.ar, level: 2 }).waitFor();
      await look(`${session} section ${index + 1}`);
    }
    await press('عرض على الصف');
    await page.keyboard.press('KeyN');
    await page.getByRole('region', { name: 'ملاحظات المدرّب' }).waitFor();
    await look(`${session} presented`);
    for (const _ of sections.at(-1)!.slides) await page.keyboard.press('ArrowLeft');
    await page.getByRole('dialog').getByRole('heading', { name: 'المراجعة' }).waitFor();
    await page.keyboard.press('Escape');
    await press(/التالي: .?تمرين موجَّه/);
    await press(/التالي: .?بمفردك/);
    await look(`${session} exercises`);
    await press(/التالي: .?المراجعة/);
    await page.getByText('عرض الجواب').first().click();
    await answerAll();
    await look(`${session} review`);
    await press('إنهاء الجلسة');
  }
  await open('tab=course');
  await look('the course, gone through');
  const saved = page.waitForEvent('download');
  await press('حفظ الأسئلة');
  await (await saved).path();
}

async function pastExercises({ app, page, open, press, look }: Walk): Promise<void> {
  for (const { id, title, shape } of (await app.call('school.exercises', {})).exercises) {
    await open(`tab=course&exercise=${id}&level=guided`);
    await page.getByRole('heading', { name: title.ar, level: 1 }).waitFor();
    await look(id);
    if (shape !== null) continue;
    await press('بدء التمرين');
    await press('تشغيل الاختبارات');
    await page.getByRole('list', { name: 'ما يراه مرصد' }).waitFor();
    await look(`${id} tried`);
    await app.call('school.freeze', { frozen: true });
    await page.getByText('أوقف المدرّب الوقت').waitFor();
    await look(`${id} frozen`);
    await app.call('school.freeze', { frozen: false });
    await press('مغادرة…');
    await press('مغادرة التمرين');
    await page.getByRole('button', { name: 'بدء التمرين' }).waitFor();
  }
  for (const tab of TABS) {
    await open(`tab=${tab}`);
    await look(`tab ${tab}`);
  }
}

/** The first exercise as a trainee solves it, on the whole platform; then every tab with that lab, and a failover in the diagram. */
async function onTheLab({ app, page, open, press, look }: Walk): Promise<void> {
  const first = (await shippedExercises()).find(({ file }) => file?.session === 1)!.file!;
  const arabic = (words: string | { readonly ar?: string | undefined }): string => (words as { ar: string }).ar;
  const [placing, ordering] = first.steps;
  await open(`tab=course&exercise=${first.exercise}&level=guided`);
  await press('بدء التمرين');
  await page.getByRole('progressbar', { name: 'يجهّز مرصد التمرين' }).waitFor({ state: 'attached' });
  await look('building');

  for (const { server, label } of placing!.place!) {
    await press(new RegExp(`${server} ·`));
    await page.getByRole('option', { name: arabic(label) }).click();
  }
  // What was placed is still there after a look at the topology.
  await press('فتح «');
  await page.getByRole('link', { name: 'العودة إلى التمرين' }).click();
  await page.getByRole('button', { name: 'فحص الجواب' }).waitFor();
  await look('placing');
  await press('فحص الجواب');
  // By keyboard: each part in turn, from the last, is moved to the top.
  for (const { label } of ordering!.order!.toReversed()) {
    const up = page.getByRole('button', { name: new RegExp(`الأعلى.*${arabic(label)}`) });
    await up.focus();
    for (const _ of ordering!.order!) await page.keyboard.press('Enter');
  }
  await look('ordering');
  await press('فحص الجواب');
  await page.getByRole('button', { name: 'فتح المتجر' }).waitFor();
  await look('a step on the servers');
  await press('فتح المتجر');
  await page.getByRole('checkbox', { name: 'استخدام الـ cache', exact: true }).press('Space');
  await page.getByText('نجحت').waitFor();
  await page.getByRole('link', { name: 'العودة إلى التمرين' }).click();
  await look('passed');

  for (const tab of TABS) {
    await open(`tab=${tab}`);
    await look(`tab ${tab}, with a lab`);
  }
  // The button of an example, on the page and before a class.
  const { sections } = (await app.call('course.sessions', {}))[1]!;
  const withButton = sections.find(({ parts }) => parts.some((part) => 'example' in part && part.example.hasButton))!;
  await open(`tab=course&session=2&stage=text&section=${withButton.id}`);
  await press(/^تشغيل$/);
  await page.getByText('هذا رد مختبرك').waitFor();
  await look('an example, run');
  await press('عرض على الصف');
  await page
    .getByRole('dialog')
    .getByRole('button', { name: /^تشغيل$/ })
    .first()
    .click();
  await page.getByRole('dialog').getByText('هذا رد مختبرك').waitFor();
  await look('an example, run before a class');
  await page.keyboard.press('Escape');

  await open('tab=course&session=8&stage=text');
  await page.locator('[data-server="redis-4"]').getByText('replica').waitFor();
  await app.call('classLab.inject', { fault: 'kill', on: 'redis-1' });
  await page.locator('[data-server="redis-1"]').getByText('متوقف').waitFor();
  await page.locator('[data-server="redis-4"]').getByText('primary').waitFor();
  await look('a failover in the diagram');
}
