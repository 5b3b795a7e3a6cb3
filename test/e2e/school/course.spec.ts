// A trainee reads a session in Arabic and solves an exercise. It is one that needs no servers: the proof `school` solves the first one
// of the course, which builds the whole platform.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { withFileLock } from '../../../main/kit/files/file-lock.ts';
import type { ExerciseFile } from '../../../main/school/exercises/format.ts';
import { readLesson } from '../../../main/school/course/sessions.ts';
import { expect, test } from '../demo.ts';
import { withOwnConsole } from '../own-console.ts';

const { solutions } = parse(
  readFileSync(new URL('../../../assets/school/exercises/code.memory-cache.yaml', import.meta.url), 'utf8'),
) as ExerciseFile;

function codeOf(solution: string): string {
  return (solutions.find(({ name }) => name === solution)!.do[0] as { readonly with: string }).with;
}

test('a trainee reads a session in Arabic, is told of a known mistake, and passes the exercise', async ({ demo }) => {
  const { title, sections, servers } = (await readLesson(3)).session;
  await withOwnConsole(demo, {}, async ({ page, dataFolder }) => {
    const follow = (name: string | RegExp) => page.getByRole('link', { name }).first().click();
    const press = (name: string | RegExp) => page.getByRole('button', { name }).click();
    await follow('School');
    await press('العربية');
    await follow(title.ar);

    await page.getByRole('radiogroup').locator('label').first().click();
    await page.getByRole('button', { name: 'فحص الجواب' }).first().click();
    await expect(page.getByText('الصحيح', { exact: true })).toHaveCount(1);
    await press(/التالي: .?الدرس/);
    // The page knows its place while the engine still waits to save it.
    await withFileLock(
      join(dataFolder, 'school', 'course.json'),
      { staleMs: 10_000, waitMs: 60_000, lookEveryMs: 50 },
      async () => {
        await follow(/^التالي$/);
        await expect(page.getByRole('heading', { name: sections[1]!.title.ar })).toBeVisible();
        await expect(page.getByRole('region', { name: 'رسم للمختبر' }).locator('[data-server]')).toHaveCount(
          servers.length,
        );

        await follow(/^الدورة$/);
        await follow('المتابعة من حيث توقفت');
      },
    );
    await expect(page.getByRole('heading', { name: sections[1]!.title.ar })).toBeVisible();

    // The lesson is read when its last page was reached. Without a lab, an example offers to start one.
    const lesson = page.getByRole('link', { name: /^الدرس/ });
    await expect(lesson).toHaveAccessibleName('الدرس');
    const withButton = sections.find(({ parts }) => parts.some((part) => 'example' in part && part.example.hasButton))!;
    await follow(withButton.title.ar);
    await page.getByRole('button', { name: 'تشغيل', exact: true }).first().click();
    await expect(page.getByRole('group', { name: /^المثال/ }).getByRole('button', { name: /مختبر/ })).toBeVisible();
    await follow(sections.at(-1)!.title.ar);
    await expect(lesson).toHaveAccessibleName(/^الدرس ./);

    await follow('تمرين موجَّه');
    await follow(/^فتح .*في الذاكرة/);
    await press('بدء التمرين');
    await page.getByRole('textbox').fill(codeOf('zero-is-a-miss'));
    await press('تشغيل الاختبارات');
    await expect(page.getByText('الصفر المخزّن')).toBeVisible();
    await press(/عرض التلميح .*يكلّف/);
    await expect(page.getByText('this.entries.keys().next().value', { exact: true })).toBeVisible();

    // What was typed and not sent outlives a look at another screen.
    await page.getByRole('textbox').fill(codeOf('map-order'));
    await follow('عن مرصد');
    await follow('العودة إلى التمرين');
    await press('تشغيل الاختبارات');
    await expect(page.getByRole('alert').filter({ hasText: 'نجحت' })).toContainText('95');
  });
});
