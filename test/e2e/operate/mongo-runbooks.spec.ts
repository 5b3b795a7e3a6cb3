import { MongoClient } from 'mongodb';
import { expect, test } from '../demo.ts';
import { startAndFinish } from '../runbook-page.ts';

test('the primary of the set steps down for a chosen member', async ({ demo, open }) => {
  const { hosts, primary } = (await demo.mongo.db('admin').command({ hello: 1 })) as unknown as {
    hosts: string[];
    primary: string;
  };
  const successor = hosts.find((host) => host !== primary)!;
  const page = await open('#/topology');
  await page.getByTitle(successor, { exact: true }).click();
  await page.getByRole('link', { name: 'Make this member primary…' }).click();
  await expect(page.getByRole('region', { name: 'Exact commands' })).toContainText('replSetStepDown');
  await startAndFinish(page);
  // The successor itself is asked: the driver may still take the former primary for the present one.
  await using member = new MongoClient(`mongodb://${successor}/?directConnection=true`);
  expect(await member.db('admin').command({ hello: 1 })).toMatchObject({ isWritablePrimary: true });
});

test('indexes are built again, and are the same afterwards', async ({ demo, open }) => {
  const orders = demo.mongo.db('almashooq').collection('orders');
  const before = await orders.indexes();
  const page = await open('#/runbooks/mongo.reindex?namespace=almashooq.orders');
  await startAndFinish(page);
  expect(sorted(await orders.indexes())).toEqual(sorted(before));
});

test('a slow query is seen, gets the index that is advised, and reads only what it wants', async ({ demo, open }) => {
  const site = demo.mongo.db('site');
  try {
    const visits = site.collection('visits');
    await visits.insertMany(Array.from({ length: 20_000 }, (_, index) => ({ visitor: index % 2_000 })));
    await site.command({ profile: 2 }); // a fast machine reads them all in less than the limit of the log
    for (let visitor = 0; visitor < 10; visitor += 1) await visits.find({ visitor }).toArray();
    const page = await open('#/mongo');
    await page.getByRole('link', { name: 'Queries' }).click();
    const row = page
      .getByRole('region', { name: 'Slow queries' })
      .getByRole('listitem')
      .filter({ hasText: '{visitor: ?}' });
    await expect(row).toContainText('COLLSCAN');
    const advice = page.getByRole('listitem').filter({ hasText: 'site.visits has no index' });
    await advice.getByRole('link', { name: 'Build it…' }).click();
    await startAndFinish(page);
    await page.goto(`${demo.origin}/#/mongo?tab=queries`);
    await row.getByRole('button', { name: 'Explain' }).click();
    await expect(page.getByRole('dialog')).toContainText(/IXSCAN \{ visitor: 1 \}.* and \D?10\D? documents/);
    await expect(page.getByText('site.visits has no index')).toHaveCount(0);
  } finally {
    await site.command({ profile: 0 });
    await site.dropDatabase();
  }
});

function sorted(indexes: readonly { readonly name?: string }[]): unknown[] {
  return [...indexes].sort((a, b) => String(a.name).localeCompare(String(b.name)));
}
