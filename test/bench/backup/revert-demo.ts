// The README's accident in the demo, with the page open: its revert beside its restore, each from the click on the Overview to the outcome.

import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import type { Page } from 'playwright';
import { STILL, withDemo, type Demo } from '../../e2e/demo.ts';
import { startButton } from '../../e2e/runbook-page.ts';
import { timed, type Bench } from '../bench.ts';
import { beginMeasuring, memoryRow } from '../measured.ts';

const PATIENCE_MS = 600_000;
const EVENTS = [/Bulk update of \W?almashooq.products/, /Collection dropped/, /FLUSHALL on Redis/];
const ENDS = ['done', 'incomplete', 'failed', 'blocked'].map((status) => `[data-run-status=${status}]`).join();

export const bench: Bench = () =>
  withDemo([], async (demo) => {
    const page = await demo.browser.newPage({ storageState: demo.door, ...STILL });
    page.setDefaultTimeout(PATIENCE_MS);
    await page.goto(`${demo.origin}/#/backups`);
    for (const database of ['Redis', 'MongoDB']) await page.getByText(`${database}: RPO`).waitFor();
    const before = await readShop(demo);
    await seconds('accident', async () => assert.equal((await demo.marsad('lab', 'accident')).code, 0));
    const placedSince = await demo.mongo.db('almashooq').collection('orders').insertOne({});
    await page.goto(`${demo.origin}/#/fleet`);
    for (const event of EVENTS) await page.getByText(event).first().waitFor();
    await page.goto(`${demo.origin}/#/backups`);
    const restoreLink = await page.getByRole('link', { name: 'Restore both databases…' }).getAttribute('href');
    await page.goto(`${demo.origin}/#/fleet`);

    using rpo = await watchRpo(demo);
    const measureRevert = await beginMeasuring(demo.pid);
    const preview = await seconds('preview', async () => {
      await page.getByRole('link', { name: 'Revert all…' }).click();
      await page.getByRole('region', { name: 'What will change in MongoDB' }).waitFor();
    });
    const run = await seconds('run', () => runPlan(page));
    const ofRevert = await measureRevert();
    const worstRpo = rpo.worstMs / 1000;
    before.orders.add(String(placedSince.insertedId));
    assertShopIsBack(before, await readShop(demo));

    const measureRestore = await beginMeasuring(demo.pid);
    const restore = await seconds('restore', () =>
      page.goto(`${demo.origin}/${restoreLink}`).then(() => runPlan(page)),
    );
    const ofRestore = await measureRestore();
    return [
      {
        name: "revert of the README's accident",
        ours: preview + run,
        peer: { name: 'backup.restore', value: restore },
        unit: 's',
        bar: '≤ 2×',
        note: `once; preview ${preview.toFixed(1)} s, run ${run.toFixed(1)} s; the engine's processor time ${ofRevert.cpuSeconds?.toFixed(1)} s against ${ofRestore.cpuSeconds?.toFixed(1)} s; load average ${loadavg()[1]!.toFixed(1)}`,
      },
      memoryRow('memory of that revert', [ofRevert]),
      { name: 'worst RPO during that revert', ours: worstRpo, peer: null, unit: 's', bar: '≤ 10 s' },
    ];
  });

async function seconds(stage: string, work: () => Promise<unknown>): Promise<number> {
  const took = (await timed(work)) / 1000;
  console.error(`  ${stage}: ${took.toFixed(1)} s`);
  return took;
}

async function runPlan(page: Page): Promise<void> {
  await startButton(page).click();
  const status = await page.locator(ENDS).getAttribute('data-run-status');
  assert.match(status!, /done|incomplete/, await page.locator('main').innerText());
}

type Shop = Awaited<ReturnType<typeof readShop>>;

export function assertShopIsBack(before: Shop, after: Shop): void {
  assert.deepEqual(after.prices, before.prices);
  assert.deepEqual([...before.orders.difference(after.orders), ...before.keys.difference(after.keys)], []);
}

/** What the lab's clients neither change nor remove. */
export async function readShop(demo: Demo) {
  const shop = demo.mongo.db('almashooq');
  const lasting =
    "local all = {} for _, key in ipairs(redis.call('keys', '*')) do if redis.call('ttl', key) == -1 then all[#all + 1] = key end end return all";
  const keys: string[] = [];
  for (const { kind, port } of await demo.servers())
    if (kind === 'redis' && String(await demo.redis(port, 'ROLE')).startsWith('master'))
      keys.push(...((await demo.redis(port, 'EVAL', lasting, '0')) as string[]));
  return {
    prices: await shop.collection('products').find().project({ price: 1 }).sort('_id').toArray(),
    orders: new Set((await shop.collection('orders').distinct('_id')).map(String)),
    keys: new Set(keys),
  };
}

/** Reads the store's status file, from which other consoles show the RPO. */
async function watchRpo(demo: Demo) {
  const { stores } = JSON.parse((await demo.marsad('backups', '--json')).output);
  const [file] = globSync(`${stores[0].place}/**/continuous-*.json`);
  const watch = { worstMs: 0, [Symbol.dispose]: () => clearInterval(timer) };
  const timer = setInterval(() => {
    const { mongo, redis } = JSON.parse(readFileSync(file!, 'utf8')).sides;
    watch.worstMs = Math.max(watch.worstMs, Date.now() - Math.min(mongo.savedUpToMs, redis.savedUpToMs));
  }, 250);
  return watch;
}
