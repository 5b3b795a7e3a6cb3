// A form shows the field that its link promises, and plans no more than was chosen.

import { expect, test } from '../demo.ts';
import { choose } from '../runbook-page.ts';

test('Change… beside a Redis parameter shows the field for its value', async ({ open }) => {
  const page = await open('#/redis?tab=settings');
  await page.getByRole('link', { name: 'Change…' }).first().click();
  await expect(page.getByRole('button', { name: 'Options' })).toHaveAttribute('aria-expanded', 'true');
});

test('a restore of one collection includes Redis only if both databases are chosen', async ({ demo, open }) => {
  expect((await demo.marsad('run', 'backup.take')).code).toBe(0);
  const page = await open('#/runbooks/backup.restore?mode=in-place');
  const outcome = page.getByRole('region', { name: 'Outcome' });
  await expect(outcome).toContainText('keys to restore');
  await page.getByText('users', { exact: true }).click();
  await expect(outcome).not.toContainText('keys to restore');
  await choose(page, 'MongoDB only', 'MongoDB and Redis');
  await expect(outcome).toContainText('keys to restore');
});
