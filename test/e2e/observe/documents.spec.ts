// Small changes of documents and settings happen on their screen, and larger runs lead back to it. The servers say what was written.

import { readFile } from 'node:fs/promises';
import type { Locator, Page } from 'playwright/test';
import { expect, test } from '../demo.ts';
import { expectDone, startPlan } from '../runbook-page.ts';

const button = (within: Page | Locator, name: string): Locator => within.getByRole('button', { name, exact: true });
const field = (within: Page | Locator, name: string): Locator => within.getByRole('textbox', { name, exact: true });

test.afterEach(({ demo }) => demo.mongo.db('story').dropDatabase());

test('a document is edited, deleted and brought back where it is shown @full', async ({ demo, open }) => {
  const orders = demo.mongo.db('story').collection<{ _id: number }>('orders');
  const all = [1, 2, 3].map((_id) => ({ _id, note: `note ${_id}`, total: 10 * _id, at: new Date() }));
  await orders.insertMany(all, { writeConcern: { w: 3 } });
  const page = await open('#/mongo?tab=data&collection=story.orders');
  const dialog = page.getByRole('dialog');
  const type = async (cell: string, text: string): Promise<void> => {
    await button(page, cell).click();
    await expect(dialog.getByRole('textbox').first()).toBeFocused();
    await page.keyboard.insertText(text);
    await page.keyboard.press('Enter');
    await expect(dialog).toBeHidden();
  };
  const note = String.raw`C:\new "O'Brien" \x41`;
  await type("'note 1'", note);
  await type('10', '11');
  await button(page, "'note 2'").click();
  await button(dialog, 'Remove the field').click();
  await expect(dialog).toBeHidden();
  expect(await orders.find({}, { projection: { at: 0 }, limit: 2 }).toArray()).toEqual([
    { _id: 1, note, total: 11 },
    { _id: 2, total: 20 },
  ]);

  await button(page, 'Delete 3').click();
  await expect(button(page, "'note 3'")).toBeHidden();
  await expect.poll(() => orders.countDocuments()).toBe(2);
  await expect(dialog).toBeHidden();
  await page.getByRole('button', { name: 'Undo' }).last().click();
  await expect.poll(() => orders.findOne({ _id: 3 })).toEqual(all[2]);
  await expect(button(page, "'note 3'")).toBeVisible();

  await field(page, 'Filter').fill('{_id: 2}');
  await button(page, 'Export').click();
  const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('menuitem').first().click()]);
  expect((await readFile(await download.path(), 'utf8')).trim().split('\n')).toHaveLength(1);

  await page.goto(new URL('#/mongo?tab=ask', page.url()).href);
  await field(page, 'Command').fill('use story\ndb.orders.deleteMany({at: {$gt: new Date(Date.now()-24*3600*1000)}})');
  await page.keyboard.press('Enter');
  await expect.poll(() => orders.countDocuments()).toBe(0);
  await page.locator('main').getByRole('button', { name: 'Undo' }).click();
  await expect.poll(() => orders.countDocuments()).toBe(3);
  await expect(dialog).toBeHidden();
});

test('a rebuild leads back to Indexes, and a user is created from lists @full', async ({ demo, open }) => {
  await demo.mongo.db('story').collection('orders').createIndex({ story: 1 });
  const page = await open('#/mongo?tab=indexes');
  await page
    .getByRole('row', { name: /story: 1|"story"/ })
    .getByRole('link', { name: 'Rebuild…' })
    .click();
  await startPlan(page);
  await expectDone(page);
  await page.getByRole('link', { name: 'Back to MongoDB' }).click();
  await expect(page).toHaveURL(/#\/mongo\?tab=indexes$/);

  // The list of databases is opened before it has arrived.
  const opened = Promise.withResolvers<void>();
  await page.routeWebSocket(/\/socket$/, (wire) => {
    const engine = wire.connectToServer();
    wire.onMessage(async (frame) => {
      if (frame.includes('"mongo.collections"')) await opened.promise;
      engine.send(frame);
    });
  });
  await page.goto(new URL('#/mongo?tab=users', page.url()).href);
  await page.reload();
  await button(page, 'Create a user…').click();
  await field(page, 'User name').fill('story_reader');
  await page.getByRole('dialog').getByRole('button', { name: 'Database' }).click();
  opened.resolve();
  await page.getByRole('option', { name: 'story' }).click();
  await button(page, 'Create').click();
  await expect(page.getByRole('row', { name: /story_reader/ })).toBeVisible();
  const { users } = await demo.mongo.db('admin').command({ usersInfo: 'story_reader' });
  await demo.mongo.db('admin').command({ dropUser: 'story_reader' });
  expect(users[0].roles).toEqual([{ role: 'read', db: 'story' }]);
});

test('a setting is changed and put back, and keys go through a file @full', async ({ demo, open }) => {
  const ports = (await demo.servers()).filter(({ kind }) => kind === 'redis').map(({ port }) => port);
  const values = async () => [
    ...new Set(
      await Promise.all(ports.map(async (port) => String(await demo.redis(port, 'CONFIG', 'GET', 'maxclients')))),
    ),
  ];
  const before = await values();
  const page = await open('#/redis?tab=settings');
  const dialog = page.getByRole('dialog');
  await page
    .getByRole('row', { name: /^maxclients/ })
    .getByRole('button')
    .click();
  await field(dialog, 'Value').fill('3001');
  await button(dialog, 'Save').click();
  await expect(dialog).toBeHidden();
  expect(await values()).toEqual(['maxclients,3001']);
  await page.getByRole('button', { name: 'Undo' }).click();
  await expect.poll(values).toEqual(before);
  await expect(dialog).toBeHidden();

  await page.goto(new URL('#/redis?tab=keys', page.url()).href);
  await button(page, 'Export or import').click();
  await page.getByRole('menuitem', { name: 'Import a file…' }).click();
  const buffer = Buffer.from('key,value\nstory-file:1,حلب\nstory-file:2,007\n');
  await dialog.locator('input[type=file]').setInputFiles({ name: 'keys.csv', mimeType: 'text/csv', buffer });
  await button(dialog, 'Import').click();
  await expect(dialog).toBeHidden();
  await page.locator('main form').getByRole('textbox').first().fill('story-file:*');
  await button(page, 'Export or import').click();
  const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('menuitem').first().click()]);
  const lines = (await readFile(await download.path(), 'utf8')).trim().split('\n').sort();
  expect(lines.map((line) => JSON.parse(line).value)).toEqual(['حلب', '007']);
  for (const key of ['story-file:1', 'story-file:2'])
    await Promise.any(ports.map((port) => demo.redis(port, 'DEL', key)));
});
