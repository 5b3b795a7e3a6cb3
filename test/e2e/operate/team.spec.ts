// Two consoles with one store: a plan is approved on the second, runs on the first, and is handed over to the second.

import { spawnSync } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Profile } from '../../../shared/model/profile.ts';
import { expect, test, type Demo } from '../demo.ts';
import { labProfile, withOwnConsole, type OwnConsole } from '../own-console.ts';
import { violations } from '../page-checks.ts';
import { expectDone } from '../runbook-page.ts';

const PASSPHRASE = 'a passphrase of this story';
const ANOTHER_USER = 1;
const RUNBOOK = `runbook: own.evening
title: { en: Evening checks, ar: فحوص المساء }
summary: Waits for a person.
area: operations
approval: true
steps:
  - { id: look, title: { en: Look at the queue, ar: انظر إلى الطابور }, manual: true }
`;

test('a run is approved through the store, followed, and handed over @full', async ({ demo }) => {
  const canBeAnother = spawnSync('unshare', ['--user', `--map-user=${ANOTHER_USER}`, 'true']).status === 0;
  test.skip(!canBeAnother, 'this machine lets nobody run a program as another user');
  const folder = await mkdtemp(join(tmpdir(), 'marsad-e2e-team-'));
  try {
    const stores: Profile['stores'] = [{ kind: 'local', id: 'shared', folder: join(folder, 'store') }];
    await withOwnConsole(
      demo,
      { userId: ANOTHER_USER, settings: await settingsOf(demo, { stores }) },
      async (second) => {
        await writeFile(join(folder, 'passphrase'), PASSPHRASE, { mode: 0o600 });
        const made = await second.marsad(
          'approval',
          'create-key',
          '--json',
          '--passphrase-file',
          join(folder, 'passphrase'),
        );
        const { publicKey } = JSON.parse(made.output) as { readonly publicKey: string };
        const approval: Profile['approval'] = { asks: 'changes', approvers: [{ name: 'Second', publicKey }] };
        const settings = await settingsOf(demo, { stores, approval });
        await writeFile(join(second.settingsFolder, 'profiles.json'), settings['profiles.json']!);
        await second.killAndStart();
        await withOwnConsole(demo, { settings }, async (first) => {
          await approve(first, second);
          await handOver(first, second);
        });
      },
    );
  } finally {
    await rm(folder, { recursive: true, force: true, maxRetries: 5 });
  }
});

async function settingsOf(demo: Demo, profile: Partial<Profile>): Promise<Record<string, string>> {
  return {
    'settings.json': JSON.stringify({ lastProfile: 'shop' }),
    'profiles.json': await labProfile(demo, { id: 'shop', name: 'Shop', ...profile }),
    'runbooks/own.evening.yaml': RUNBOOK,
  };
}

async function approve(first: OwnConsole, { page, open }: OwnConsole): Promise<void> {
  await open('#/fleet');
  await first.open('#/runbooks/own.evening');
  await first.page.getByLabel('Reason').fill('the evening shift');
  await first.page.getByRole('button', { name: 'Request approval' }).click();
  await page.getByRole('link', { name: 'Review the plan' }).click();
  await expect(page.getByRole('main')).toContainText('Look at the queue');
  await page.getByLabel('What you reviewed').fill('looked at it');
  await page.getByLabel('Passphrase').fill(PASSPHRASE);
  await page.getByRole('button', { name: 'Approve', exact: true }).click();
  await expect(first.page.locator('[data-run-status=waiting]')).toBeVisible();
}

async function handOver(first: OwnConsole, { page, open }: OwnConsole): Promise<void> {
  await open('#/fleet');
  await page.getByRole('link', { name: 'Follow the run' }).click();
  await expect(page.locator('[data-run-status=waiting]')).toBeVisible();
  await expect(page.locator('[data-answer-bar]')).toHaveCount(0);
  await open('#/runs');

  await first.page.getByRole('button', { name: 'Hand over…' }).click();
  const dialog = first.page.getByRole('dialog');
  await dialog.getByRole('group', { name: 'Colleagues' }).getByRole('button').first().click();
  await dialog.getByRole('button', { name: 'Hand over' }).click();

  await page.getByRole('status').getByRole('link', { name: 'Answer' }).click();
  await expect(page.getByRole('region', { name: 'Exact plan' })).toBeVisible();
  await page.getByRole('button', { name: 'Trust this console' }).click();
  await expect(page.getByRole('button', { name: 'Take over and answer' })).toBeEnabled();
  expect(await violations(page)).toEqual([]);
  await page.getByRole('button', { name: 'Take over and answer' }).click();
  await page.locator('[data-answer-bar]').getByRole('button').first().click();
  await expectDone(page);
  await expectDone(first.page);
}
