import { expect, test } from '../demo.ts';
import { boardDrawn } from '../page-checks.ts';

test('a rule of one’s own is tried on the past, added, edited, seen on the board, and removed', async ({ open }) => {
  const page = await open('#/fleet');
  const show = (screen: string): Promise<void> => page.evaluate((name) => void (location.hash = name), `#/${screen}`);
  await boardDrawn(page); // the past is asked for once, and must have a reading by then
  await show('alerts');
  const problem = page
    .getByRole('region', { name: 'What needs attention' })
    .getByText(/^Redis: keys: .* on 127\.0\.0\.1/);
  const rules = page.getByRole('region', { name: 'Your own rules' });
  await rules.getByRole('button', { name: /Metric/ }).click();
  await page.getByRole('option', { name: 'Redis: keys', exact: true }).click();
  await rules.getByLabel('Threshold').fill('much');
  await expect(rules.getByText('Enter a number as the threshold')).toBeVisible();
  await rules.getByLabel('Threshold').fill('1');
  await rules.getByLabel('For minutes').fill('0');
  await expect(rules.getByText(/Redis: keys above 1: it would have fired/)).toBeVisible();
  await rules.getByRole('button', { name: 'Add the rule' }).click();
  await rules.getByRole('button', { name: 'Edit' }).click();
  await page.getByRole('dialog').getByLabel('Threshold').fill('2');
  await page.getByRole('button', { name: 'Save the rule' }).click();
  const remove = rules.getByRole('button', { name: 'Remove the rule: Redis: keys above 2' });
  await expect(remove).toBeVisible();

  await show('fleet');
  await expect(problem).toBeVisible();
  await show('alerts');
  await remove.click();
  await expect(remove).toBeHidden();
  await show('fleet');
  await boardDrawn(page);
  await expect(problem).toBeHidden();
});
