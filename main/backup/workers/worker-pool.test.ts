import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { getPriority } from 'node:os';
import { test } from 'node:test';
import { BSON } from 'mongodb';
import { waitFor } from '../../../test/fixtures/wait-for.ts';
import { hashDocuments } from '../mongo/bson/content-hash.ts';
import { WorkerPool } from './worker-pool.ts';

const document = BSON.serialize({ text: 'x'.repeat(100_000) });
const expected = hashDocuments(Buffer.from(document), 0, document.length);

async function inspectOne(pool: WorkerPool): Promise<void> {
  const slab = pool.slabs.take();
  slab.set(document);
  const { lanes } = await pool.run({ kind: 'inspect', slab, from: 0, to: document.length, hash: 'murmur3' });
  assert.deepEqual(lanes, expected);
}

test('threads serve one pool after the other, and those that were cut off are not among them', async () => {
  const first = new WorkerPool();
  await inspectOne(first);
  await first.close();

  const second = new WorkerPool();
  await inspectOne(second);
  const slab = second.slabs.take();
  const cutOff = second.run({ kind: 'pack', slab, bytes: slab.length, documents: null, ...PACKED_SLOWLY });
  const refused = assert.rejects(cutOff, { code: 'cancelled' });
  await second.close();
  await refused;

  const third = new WorkerPool();
  await Promise.all([inspectOne(third), inspectOne(third), inspectOne(third)]);
  await third.close();
});

test('a restore does not inherit the lowered threads of a backup', { skip: process.platform !== 'linux' }, async () => {
  const own = getPriority();
  const highest = () => Math.max(...readdirSync('/proc/self/task').map((id) => getPriority(Number(id))));
  for (const [priority, nice] of [
    ['below-normal', Math.min(own + 5, 19)],
    ['low', 19],
    ['normal', own],
  ]) {
    const pool = new WorkerPool(priority);
    await inspectOne(pool);
    await waitFor(() => highest() === nice).finally(() => pool.close());
  }
});

const PACKED_SLOWLY = { compression: 'gzip', place: { index: 0, isLast: true }, seal: null } as const;
