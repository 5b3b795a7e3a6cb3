import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect } from '../demo.ts';
import { test } from '../desktop.ts';
import { violations } from '../page-checks.ts';
import { unfold } from '../controls.ts';
import { choose } from '../runbook-page.ts';

test('a preset becomes a schedule: said in words, run now, its result told and kept', async ({ open }) => {
  const posts: { result: string; runId: string }[] = [];
  let status = 200;
  const hook = createServer((request, response) => {
    let body = '';
    request.on('data', (chunk: Buffer) => (body += chunk.toString()));
    request.on('end', () => {
      const post = JSON.parse(body) as (typeof posts)[number];
      // An earlier story may have left an alert open on the lab.
      if (post.result !== undefined) posts.push(post);
      response.writeHead(status).end();
    });
  });
  await new Promise<void>((resolve) => void hook.listen(0, '127.0.0.1', resolve));
  try {
    const page = await open('#/schedules');
    await expect(page.getByRole('heading', { name: 'Schedules', level: 1 })).toBeVisible();
    expect(await violations(page)).toEqual([]);

    await page.getByRole('button', { name: 'Notifications', exact: true }).click();
    const channels = page.getByRole('dialog', { name: 'Notifications' });

    await channels
      .getByRole('region', { name: 'Webhook' })
      .getByRole('textbox', { name: 'Address' })
      .fill(`http://127.0.0.1:${(hook.address() as AddressInfo).port}/marsad`);
    await channels
      .getByRole('region', { name: 'Webhook' })
      .getByRole('button', { name: 'Save and send a test' })
      .click();
    await expect(channels.getByText(/last sent/)).toBeVisible();
    expect(posts.map(({ result }) => result)).toEqual(['done']);
    expect(await violations(page)).toEqual([]);
    await page.keyboard.press('Escape');
    await expect(channels).toBeHidden();

    await page.getByRole('button', { name: 'Daily health check' }).click();
    const editor = page.getByRole('dialog', { name: 'New schedule' });
    await expect(editor.getByText('Every day at 08:00')).toBeVisible();
    await choose(page, 'Repeat', 'Custom (cron)');
    const cron = editor.getByRole('textbox', { name: 'Cron expression' });
    await cron.fill('0 25 * * *');
    await expect(editor.getByText(/25 is not a valid hour/).first()).toBeVisible();
    await expect(editor.getByRole('button', { name: 'Save schedule' })).toBeDisabled();
    await cron.fill('30 7 * * 1-5');
    await expect(editor.getByText('At 07:30, Monday through Friday')).toBeVisible();
    await expect(editor.getByRole('listitem')).toHaveCount(5);
    await unfold(editor, 'What');
    await unfold(editor, 'Notify');
    await editor.getByRole('textbox', { name: 'Name' }).fill('Morning');
    await editor.getByText('webhook', { exact: true }).click();
    await editor.getByRole('button', { name: /when it fails/ }).click();
    await page.getByRole('option', { name: 'always' }).click();
    expect(await violations(page)).toEqual([]);
    await editor.getByRole('button', { name: 'Save schedule' }).click();

    const row = page.getByRole('row', { name: /Morning/ });
    await expect(row).toContainText('At 07:30, Monday through Friday');
    await page.getByRole('button', { name: 'Run now' }).click();
    const history = page.getByRole('region', { name: 'Morning' });
    await expect(history.getByText('manual')).toBeVisible();
    await expect(row.getByText(/done|failed/)).toBeVisible();
    await expect.poll(() => posts.length).toBe(2);
    await expect(history.getByRole('link', { name: 'Open the run' })).toHaveAttribute(
      'href',
      `#/runs/${posts[1]!.runId}`,
    );

    await row.getByRole('switch').focus();
    await page.keyboard.press('Space');
    await expect(row).toContainText('off');

    // A typed name stays with another runbook. A stored name that is only the runbook's title follows it.
    const edited = page.getByRole('dialog', { name: /^Edit / });
    const name = edited.getByRole('textbox', { name: 'Name' });
    const editTo = async (runbook: string): Promise<void> => {
      await page.getByRole('button', { name: 'Edit', exact: true }).click();
      await unfold(edited, 'What');
      await edited.getByRole('button', { name: /Runbook/ }).click();
      await page.getByRole('option', { name: runbook }).click();
      await expect(edited.getByRole('button', { name: /Runbook/ })).toContainText(runbook);
    };
    await editTo('Take a backup');
    await expect(name).toHaveValue('Morning');
    await name.fill('Take a backup');
    await edited.getByRole('button', { name: 'Save schedule' }).click();
    await expect(page.getByRole('row', { name: /Morning/ })).toBeHidden();
    await editTo('Save the oplog');
    await expect(name).toHaveValue('Save the oplog');
    await edited.getByRole('button', { name: 'Save schedule' }).click();

    await page.getByRole('region', { name: 'Save the oplog' }).getByRole('button', { name: 'Remove' }).click();
    await page.getByRole('alertdialog').getByRole('button', { name: 'Remove it' }).click();
    await expect(page.getByText('Nothing is scheduled yet').first()).toBeVisible();

    await page.evaluate(() => void (location.hash = '#/alerts'));
    const failing = page.getByRole('region', { name: 'Notifications do not reach the webhook' });
    for (status of [500, 200]) {
      await page.getByRole('button', { name: 'Set up notifications…' }).click();
      await channels
        .getByRole('region', { name: 'Webhook' })
        .getByRole('button', { name: 'Save and send a test' })
        .click();
      await expect(channels.getByText(status === 500 ? /returned 500/ : /last sent/).first()).toBeVisible();
      await page.keyboard.press('Escape');
      await expect(channels).toBeHidden();
      await expect(failing).toHaveCount(status === 500 ? 1 : 0);
    }
  } finally {
    hook.close();
  }
});
