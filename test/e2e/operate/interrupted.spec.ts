// A console that is killed in the middle of a run, and what the next one offers.

import { expect, test, type Demo } from '../demo.ts';
import { withOwnConsole, type OwnConsole } from '../own-console.ts';
import { expectDone, startPlan } from '../runbook-page.ts';

const RUNBOOK = `runbook: story.interrupted
title: One step by hand
summary: Waits for a hand.
area: operations
steps:
  - { id: look, title: How it is, look: [redis.state] }
  - { id: hand, title: Something by hand, manual: true }
`;

function withConsole(demo: Demo, work: (own: OwnConsole) => Promise<void>): Promise<void> {
  return withOwnConsole(demo, { settings: { 'runbooks/story.interrupted.yaml': RUNBOOK } }, work);
}

test('a run that waited when the console was killed is resumed, and waits again', async ({ demo }) => {
  await withConsole(demo, async ({ page, open, killAndStart }) => {
    await open('#/runbooks/story.interrupted');
    await startPlan(page);
    await expect(page.getByRole('region', { name: 'Your answer' })).toBeVisible();
    await killAndStart();

    await open('#/fleet');
    await page.getByRole('status').getByRole('link', { name: 'Recover' }).click();
    const resume = page.getByRole('region', { name: 'Resume' });
    await expect(resume).toContainText('will run');
    await resume.getByRole('button', { name: 'Resume the run' }).click();
    await page.getByRole('region', { name: 'Your answer' }).getByRole('button', { name: 'Done' }).click();
    await expectDone(page);
  });
});

test('a backup that was cut short is undone: nothing of it is left', async ({ demo }) => {
  await withConsole(demo, async ({ page, open, killAndStart }) => {
    await open('#/runbooks/backup.take?rate=0.1'); // slow enough to be cut short
    await startPlan(page);
    await expect(page.locator('[aria-current="step"]').first()).toContainText(/ of |\d/); // checks run side by side
    await expect(page.getByRole('progressbar', { name: /^Copy / }).first()).toBeVisible();
    await killAndStart();

    await expect(page.getByText('Marsad stopped during this run')).toBeVisible();
    const undo = page.getByRole('region', { name: 'Undo' });
    await page.getByLabel('Reason').last().fill('cut short on purpose');
    await undo.getByRole('button', { name: 'Undo and end the run' }).click();
    await expect(page.getByText('Marsad stopped during this run')).toBeHidden();
    await open('#/backups');
    await expect(page.getByRole('heading', { name: 'Stores' })).toBeVisible();
    await expect(page.getByText(/unfinished backup/)).toHaveCount(0);
  });
});

test('an interrupted run can be left as it is', async ({ demo }) => {
  await withConsole(demo, async ({ page, open, killAndStart }) => {
    await open('#/runbooks/story.interrupted');
    await startPlan(page);
    await expect(page.getByRole('region', { name: 'Your answer' })).toBeVisible();
    await killAndStart();
    const stop = page.getByRole('region', { name: 'Stop', exact: true });
    await stop.getByRole('button', { name: 'Leave it and end the run' }).click();
    await expect(page.getByText('Stopped after it was interrupted')).toBeVisible();
  });
});
