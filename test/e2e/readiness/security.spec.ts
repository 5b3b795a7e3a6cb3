import { createHash } from 'node:crypto';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { once } from 'node:events';
import { expect, test } from '../demo.ts';
import { labProfile, withOwnConsole } from '../own-console.ts';
import { overflows, violations } from '../page-checks.ts';

test('the security probes run when asked, show their evidence, lead to a runbook, and give an exit code', async ({
  demo,
}) => {
  let requests = 0;
  const site = createServer((_, answer) =>
    answer.writeHead(200, { 'content-type': 'text/html' }).end(String((requests += 1))),
  );
  await once(site.listen(0, '127.0.0.1'), 'listening');
  const addresses = [`http://127.0.0.1:${(site.address() as AddressInfo).port}/`];
  const settings = { 'profiles.json': await labProfile(demo, { id: 'shop', name: 'Shop', site: { addresses } }) };
  await withOwnConsole(demo, { settings, seesLab: false }, async ({ page, open, marsad }) => {
    await open('#/readiness?tab=security');
    await expect(page.getByText('There is no security report yet')).toBeVisible();
    expect(requests).toBe(0);

    await page.getByRole('button', { name: 'Site options…' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByText('Try the rate limit this time').click();
    await dialog.getByLabel('Path for the burst').fill('//example.org');
    await dialog.getByRole('button', { name: 'Run the probes' }).click();
    await expect(dialog).toContainText('begins with one slash');
    await dialog.getByLabel('Path for the burst').fill('/login');
    await dialog.getByRole('button', { name: 'Run the probes' }).click();

    const login = page.getByRole('listitem').filter({ hasText: 'Redis: Login without a password' });
    await login.locator('summary').press('Enter');
    await expect(login.getByText('+PONG').first()).toBeVisible();
    await expect(page.getByText('Site: Rate limit')).toBeVisible();
    expect(await violations(page)).toEqual([]);
    expect(await overflows(page, [1024])).toEqual([0]);

    await page.getByRole('button', { name: 'Export' }).click();
    const download = page.waitForEvent('download');
    await page.getByRole('menuitem', { name: 'As Markdown' }).click();
    expect((await download).suggestedFilename()).toMatch(/^security-shop-.*\.md$/);

    const { code, output } = await marsad('security', '--last', '--json');
    const [worst] = (JSON.parse(output) as { findings: unknown[] }).findings;
    expect([code, worst]).toMatchObject([8, { probe: 'login', state: 'failed', severity: 'critical' }]);

    await login.getByRole('link', { name: 'Open the runbook' }).click();
    await expect(page).toHaveURL(/#\/runbooks\/redis\.acl-user/);
    // Only the hash of a typed password may reach the address and the plan.
    const password = 'typed-by-a-person-and-long';
    await page.getByLabel('New password').fill(password);
    await expect(page).toHaveURL(new RegExp(`password=${createHash('sha256').update(password).digest('hex')}`));
  }).finally(() => site.close());
});
