// A real server repeats keys when its table shrinks during a scan. Each must pass once.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testServers } from '../../../../test/fixtures/servers.ts';
import { waitFor } from '../../../../test/fixtures/wait-for.ts';
import { ScanDeduplicator } from './recent-keys.ts';

const servers = await testServers();

test('keys that SCAN repeats after a table has shrunk pass once', async () => {
  const client = (await servers.redisNode({ settings: { appendonly: 'no' } })).connect();
  servers.lifetime.add(() => client.disconnect());
  const names = Array.from({ length: 20_000 }, (_, index) => `key:${'x'.repeat(index % 50)}${index}`);
  await client.mset(names.flatMap((name) => [name, '1']));
  const [cursor, first] = await client.scanBuffer('0', 'COUNT', 500);
  const kept = first.slice(-3);
  await client.del(names.filter((name) => !kept.some((key) => key.toString() === name)));
  const nextPage = async () => (await client.scanBuffer(cursor.toString(), 'COUNT', 500))[1];
  await waitFor(async () => (await nextPage()).length === kept.length);
  const recent = new ScanDeduplicator();
  const passed = [...first, ...(await nextPage())].filter((key) => recent.add(key));
  assert.deepEqual(passed, first);
});

test('a database that was nearly emptied is no longer covered once names were forgotten', () => {
  const recent = new ScanDeduplicator();
  assert.ok(recent.covers(200_000) && recent.covers(3));
  for (let index = 0; index < 100_000; index += 1) recent.add(Buffer.from(String(index)));
  assert.ok(recent.covers(100_000));
  assert.ok(!recent.covers(3));
});

test('the latest 50,000 names are remembered through many windows, and no new name is taken for one of them', () => {
  const recent = new ScanDeduplicator();
  const nameOf = (index: number) => Buffer.from(index === 0 ? '' : `${'k'.repeat(index % 40)}${index}`);
  for (let index = 0; index < 260_000; index += 1) {
    assert.ok(recent.add(nameOf(index)));
    if (index % 97 === 0) for (const back of [0, 49_999]) assert.ok(!recent.add(nameOf(Math.max(0, index - back))));
  }
});
