// Brings a real console into the states that are pictured, and writes down what it answers the page there.

import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Page } from 'playwright/test';
import type { Profile } from '../../../shared/model/profile.ts';
import { expect, test, type Demo, type OpenPage } from '../../e2e/demo.ts';
import { labProfile, withOwnConsole } from '../../e2e/own-console.ts';
import { settled } from '../../e2e/page-checks.ts';
import { startAndFinish, startButton, startPlan } from '../../e2e/runbook-page.ts';
import { PLACES } from './places.ts';
import { fileOf, listenTo } from './recording.ts';

const GUIDED = `runbook: looks.guided
title: { en: 'Follow me', ar: 'اتبعني' }
summary: Two steps by hand, and a look at the servers before and after.
area: operations
parameters:
  - { name: server, label: Server, kind: text, initial: web-1 }
steps:
  - phase: Before
    steps:
      - { id: look, title: How it is, look: [redis.state] }
      - id: restart
        title: 'Restart {server}'
        why: It was *told* to.
        how: Log in to \`{server}\`, and do it.
        worked: It answers.
        otherwise: Call for help.
        commands: [{ where: '{server}', command: sudo systemctl restart web }]
        manual:
          answers: [done, { value: leave, label: Leave it, then: skip }, stop]
          offers: [{ runbook: performance.hourly }]
  - phase: After
    steps:
      - { id: end, title: Redis still answers, verify: { reading: redis.state, is: ok, within: 20 s } }
`;
const FAILING = `runbook: looks.failing
title: It cannot work
summary: It waits for what never comes.
area: operations
steps:
  - { id: end, title: Redis has failed, verify: { reading: redis.state, is: fail, within: 1 s } }
`;
const WRONG = GUIDED.replace('looks.guided', 'looks.wrong')
  .replace('summary:', 'sumary:')
  .replace('is: ok', 'is: okay');

/** Those that looks.ts has no recording of. */
const WANTED = process.env['LOOKS_PLACES']!.split(',');
const needsOwnConsole = (name: string): boolean => name.startsWith('shop') || name === 'run-interrupted';
const showsHistory = (name: string): boolean => name !== 'slots';

/** Makes runs, an incident and a schedule. Returns the ids that the addresses of places name. */
async function makeHistory(demo: Demo, open: OpenPage): Promise<Record<string, string>> {
  const folder = join(demo.environment['XDG_CONFIG_HOME']!, 'marsad', 'runbooks');
  await mkdir(folder, { recursive: true });
  for (const [name, source] of Object.entries({ guided: GUIDED, failing: FAILING, wrong: WRONG }))
    await writeFile(join(folder, `looks.${name}.yaml`), source);

  const replica = await someReplica(demo);
  const page = await open('#/runbooks');
  const go = (hash: string) => page.goto(page.url().replace(/#.*/, hash));
  const runOf = async (address: string, work: (page: Page) => Promise<void>): Promise<string> => {
    await go(address);
    await work(page);
    return page.url().replace(/^.*\//, '');
  };
  const known: Record<string, string> = {
    backup: await runOf('#/runbooks/backup.take', startAndFinish),
    failover: await runOf(`#/runbooks/redis.failover?replica=${replica}`, startAndFinish),
    failed: await runOf('#/runbooks/looks.failing', async () => {
      await startPlan(page);
      await expect(page.getByRole('link', { name: 'Plan it again' })).toBeVisible();
    }),
    guided: await runOf('#/runbooks/looks.guided', async () => {
      await startPlan(page);
      await page.getByLabel('Note', { exact: true }).fill('web-1 took its time');
      await page.getByRole('button', { name: 'Save the note only' }).click();
    }),
    incident: await runOf('#/incidents', declare),
    replica: await someReplica(demo),
  };
  await go('#/schedules');
  await page.getByRole('button', { name: 'Daily health check' }).click();
  await page.getByRole('dialog').getByRole('textbox', { name: 'Name' }).fill('Morning');
  await page.getByRole('dialog').getByRole('button', { name: 'Save schedule' }).click();
  await expect(page.getByRole('row', { name: /Morning/ })).toBeVisible();
  return known;
}

test('every screen, as a real console shows it', async ({ demo, open }) => {
  const known = WANTED.some(showsHistory) ? await makeHistory(demo, open) : {};
  const failures: string[] = [];
  for (const name of WANTED.filter((each) => !needsOwnConsole(each)))
    await record(name, known, () => open('')).catch((error: unknown) => failures.push(`${name}: ${String(error)}`));
  expect(failures).toEqual([]);
});

(WANTED.some(needsOwnConsole) ? test : test.skip)(
  'a production connection that asks for a second person, and a run that lost its console',
  async ({ demo }) => {
    const approval: Profile['approval'] = {
      asks: 'changes',
      approvers: [{ name: 'Second', publicKey: 'MCowBQYDK2VwAyEAGb9ECWmEzf6FQbrBZ9w7lshQhqowtrbLDFw4rXAxZuE=' }],
    };
    const settings = {
      'settings.json': JSON.stringify({ lastProfile: 'shop' }),
      'profiles.json': await labProfile(demo, { id: 'shop', name: 'Shop', environment: 'production', approval }),
    };
    await withOwnConsole(demo, { settings }, async ({ page }) => {
      const another = async (): Promise<Page> => {
        const { origin } = new URL(page.url());
        const next = await page.context().newPage();
        await next.goto(origin);
        return next;
      };
      for (const name of Object.keys(PLACES).filter((each) => each.startsWith('shop'))) await record(name, {}, another);
    });
    await withOwnConsole(demo, {}, async ({ page, open, settingsFolder, killAndStart }) => {
      await mkdir(join(settingsFolder, 'runbooks'), { recursive: true });
      await writeFile(join(settingsFolder, 'runbooks', 'looks.guided.yaml'), GUIDED);
      await open('#/runbooks/looks.guided');
      await expect(async () => {
        await page.reload(); // the file was just written
        await expect(startButton(page)).toBeEnabled({ timeout: 5_000 });
      }).toPass();
      await startPlan(page);
      await expect(page.getByLabel('Note', { exact: true })).toBeVisible();
      const interrupted = page.url().replace(/^.*\//, '');
      await killAndStart();
      await record('run-interrupted', { interrupted }, async () => {
        const next = await page.context().newPage();
        await next.goto(new URL(page.url()).origin);
        return next;
      });
    });
  },
);

async function record(name: string, known: Readonly<Record<string, string>>, open: () => Promise<Page>): Promise<void> {
  const { address, act } = PLACES[name]!;
  if (existsSync(fileOf(name))) return; // one by one: delete what is to be asked anew
  const page = await open();
  await page.goto('about:blank'); // heard from its start
  const write = listenTo(page);
  await page.goBack();
  await page.goto(
    page.url().replace(
      /#.*|$/,
      address.replace(/\{(\w+)\}/g, (_, key: string) => known[key] ?? ''),
    ),
  );
  await expect(page.getByRole('heading', { level: 1 }).first(), name).toBeVisible();
  await act?.(page);
  await settled(page);
  write(name);
  await page.close();
}

async function declare(page: Page): Promise<void> {
  await page.getByRole('button', { name: 'Declare an incident' }).click();
  await page.getByRole('dialog').getByLabel('What is wrong').fill('A replica is gone');
  await page.getByRole('dialog').getByLabel('Impact').fill('nobody notices yet');
  await page.getByRole('dialog').getByRole('button', { name: 'Declare', exact: true }).click();
  await expect(page.getByRole('heading', { level: 1, name: 'A replica is gone' })).toBeVisible();
  await page.getByLabel('Write a note').fill('looking at the machine');
  await page.keyboard.press('Enter');
  await page.getByRole('checkbox').first().focus();
  await page.keyboard.press('Space');
}

async function someReplica(demo: Demo): Promise<string> {
  const { port } = (await demo.servers()).find(({ kind }) => kind === 'redis')!;
  const view = String(await demo.redis(port, 'CLUSTER', 'NODES'));
  return view
    .split('\n')
    .find((line) => line.includes('slave'))!
    .split(' ')[0]!;
}
