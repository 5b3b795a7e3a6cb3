import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hashDocuments } from '../mongo/bson/content-hash.ts';
import { WorkerPool } from './worker-pool.ts';

const nothing = hashDocuments(Buffer.alloc(0), 0, 0);

async function digestNothing(pool: WorkerPool): Promise<void> {
  const { lanes } = await pool.run({ kind: 'digest', slab: pool.slabs.take(), bytes: 0, hash: 'murmur3' });
  assert.deepEqual(lanes, nothing);
}

test('threads serve one pool after the other, and those that were cut off are not among them', async () => {
  const first = new WorkerPool();
  await digestNothing(first);
  await first.close();

  const second = new WorkerPool();
  await digestNothing(second);
  const slab = second.slabs.take();
  const cutOff = second.run({ kind: 'pack', slab, bytes: slab.length, documents: null, ...PACKED_SLOWLY });
  const refused = assert.rejects(cutOff, { code: 'cancelled' });
  await second.close();
  await refused;

  const third = new WorkerPool();
  await Promise.all([digestNothing(third), digestNothing(third), digestNothing(third)]);
  await third.close();
});

const PACKED_SLOWLY = { compression: 'gzip', place: { index: 0, isLast: true }, seal: null } as const;
