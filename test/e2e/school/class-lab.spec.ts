// A trainer builds the class lab, breaks it, undoes that, and lets a scenario run.

import { expect, test } from '../demo.ts';
import { overflows, violations } from '../page-checks.ts';

test('a trainer builds the lab, kills a server, reveals a scenario, and sees an outage on the board', async ({
  open,
  demo,
}) => {
  const page = await open('#/school?tab=lab');
  const press = (name: string) => page.getByRole('button', { name, exact: true }).first().click();
  try {
    await press('Build: Sentinel');
    const row = page.getByRole('row', { name: /^sentinel-3/ });
    await press('Kill sentinel-3');
    await expect(row).toContainText('down');
    await expect(page.getByRole('region', { name: 'Injected faults' })).toContainText('Marsad killed sentinel-3.');
    await press('Undo: Crash');
    await expect(row).toContainText('running');

    await page.getByRole('textbox', { name: 'Seed' }).fill('1');
    await press('Start the scenario');
    await expect(page.getByText('Its faults are hidden.')).toBeVisible();
    await expect(page.getByText('No fault is shown.')).toBeVisible();
    expect(await overflows(page, [1024])).toEqual([0]);
    expect(await violations(page, 'all but contrast')).toEqual([]);
    await press('Reveal the cause');
    await expect(page.getByRole('dialog')).toContainText('The machine of a Redis primary hung.');
    await page.keyboard.press('Escape');
    await press('Undo all');
    await expect(page.getByText('Its faults are hidden.')).toBeHidden();

    await press('Break: Three primaries');
    await expect(page.getByRole('region', { name: 'Injected faults' })).toContainText('Each Sentinel monitors');
    await page.goto(`${demo.origin}/#/connections`);
    await page.getByRole('link', { name: 'Class lab' }).click();
    await expect(page.getByRole('region', { name: 'What needs attention' })).toContainText('Split brain');
    await expect(page.getByRole('heading', { name: 'Side 3' })).toBeVisible();
    await expect(page.getByText('Its plan passes all checks now.').first()).toBeVisible();
  } finally {
    await demo.marsad('class-lab', 'stop');
  }
});
