// A cluster that is too large to be read line by line, as somebody with a keyboard finds their way in it.

import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { formatAddress } from '../../shared/address.ts';
import { Lifetime } from '../../shared/lifetime.ts';
import { loaded, overflows, violations } from '../e2e/page-checks.ts';
import { openConsolePage } from '../fixtures/page/console-page.ts';
import { startConsole } from '../fixtures/console.ts';
import { PATIENCE_MS } from '../fixtures/wait-for.ts';
import { accessTo, generateCluster } from '../fixtures/generated-cluster.ts';

const SHARDS = 150;

const lifetime = new Lifetime('large fleet');
after(() => lifetime.dispose());
const folder = await mkdtemp(join(tmpdir(), 'marsad-large-fleet-'));
lifetime.add(() => rm(folder, { recursive: true, force: true }));
const createRedisAccess = accessTo(generateCluster(SHARDS));
const console = await startConsole({ lifetime, folder, redisSeeds: ['127.0.0.1:1'], createRedisAccess });
const { page, open } = await openConsolePage(lifetime, console);
page.setDefaultTimeout(PATIENCE_MS);
const nodes = Object.values(generateCluster(SHARDS).read().nodes);

test('a node is found by its address, and looked at, with the keyboard alone', async () => {
  await open('topology');
  await page.getByText(`1–24 of ${SHARDS}`).first().waitFor();
  assert.equal(await page.locator('[data-card]').count(), 48);
  const address = formatAddress(nodes[SHARDS - 1]!);
  await page.getByRole('searchbox', { name: 'Find in this list' }).first().focus();
  await page.keyboard.type(address);
  const card = page.locator('[data-card]', { hasText: address });
  await card.waitFor();
  assert.ok((await page.locator('[data-card]').count()) <= 3, 'only its shard is left');
  await card.focus();
  await page.keyboard.press('Enter');
  await page.getByRole('region', { name: address }).waitFor();
});

test('a card that is out of view goes on telling its figures', async () => {
  await open('cache');
  await page.locator('[data-card]').first().waitFor({ state: 'detached' });
  await open('topology');
  const card = page.locator('li[data-unseen]').last().locator('[data-card]').first();
  for (let tick = 0; tick < 2; tick += 1) {
    const words = await card.textContent();
    await card.filter({ hasNotText: words! }).waitFor();
  }
});

test('the Overview draws only the worst shards, and counts the others', async () => {
  await open('fleet');
  const panel = page.getByRole('region', { name: 'Redis Cluster' });
  await panel.getByText(new RegExp(`Healthy shards: \\d+ of ${SHARDS}`)).waitFor();
  await panel.locator('[data-card][data-presence="down"]').first().waitFor();
  assert.ok((await panel.getByRole('heading', { name: /^Shard/ }).count()) <= 3);
});

test('the card of a node that is down hides the cards that it glides over', async () => {
  await open('fleet');
  const colour = await page.waitForFunction(() => {
    const card = document.querySelector('[data-card][data-presence="down"]');
    return card?.getAnimations().length === 0 && getComputedStyle(card).backgroundColor;
  });
  assert.doesNotMatch(String(await colour.jsonValue()), /rgba|\//, 'it has an alpha channel');
});

test('a link to a node opens the list where it stands', async () => {
  const last = nodes[SHARDS - 1]!;
  await open('fleet');
  await open(`topology?node=${last.id}`);
  await page.locator(`[data-card="${last.id}"][aria-current]`).waitFor();
});

test('the list turns with a key, and keeps the focus at its end', async () => {
  await open('slots');
  const next = page.getByRole('button', { name: 'Next page of the list' }).last();
  await next.focus();
  for (const part of ['25–48', '49–72', '73–96', '97–120', '121–144', '145–150', '1–24']) {
    await page.keyboard.press('Enter');
    await page.getByText(`${part} of ${SHARDS}`).last().waitFor();
    assert.ok(await next.evaluate((button) => button === document.activeElement));
  }
});

test('only what is not well is left on request', async () => {
  await open('lag');
  await page
    .getByText(/^Only unhealthy/)
    .first()
    .click();
  await page.locator('tbody').getByText('down').first().waitFor();
  assert.ok((await page.locator('tbody').first().locator('tr').count()) < 50);
});

test('every screen of nodes can be read by a machine, and fits a small window', async () => {
  for (const screen of ['fleet', 'topology', 'slots', 'lag', 'cache']) {
    await open(screen);
    await page.getByRole('heading', { level: 1 }).waitFor();
    await loaded(page);
    assert.deepEqual(await violations(page), [], screen);
    assert.deepEqual(await overflows(page, [1024, 1440]), [0, 0], screen);
  }
});
