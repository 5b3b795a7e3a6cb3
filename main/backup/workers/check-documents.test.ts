import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { BSON } from 'mongodb';
import { ContentHash } from '../mongo/bson/content-hash.ts';
import { BsonStreamVerifier } from './check-documents.ts';
import { WorkerPool } from './worker-pool.ts';

const pool = new WorkerPool();
after(() => pool.close());

const DOCUMENT_BYTES = 1000;
/** Large enough for a worker, and no multiple of a document. */
const PORTION_BYTES = 200_100;
const documents = Array.from({ length: 2000 }, (_, index) =>
  BSON.serialize({ _id: index, filler: 'x'.repeat(DOCUMENT_BYTES - 27) }),
);

async function check(file: Buffer, workers: WorkerPool | null) {
  const checking = new BsonStreamVerifier('murmur3', workers);
  for (let at = 0; at < file.length; at += PORTION_BYTES)
    await checking.push(Buffer.from(file.subarray(at, at + PORTION_BYTES)));
  return (await checking.end()).bson;
}

for (const [where, workers] of [
  ['in the workers', pool],
  ['in this thread', null],
] as const) {
  test(`${where}, every document counts once`, async () => {
    const expected = new ContentHash();
    for (const document of documents) expected.add(document);
    const found = await check(Buffer.concat(documents), workers);
    assert.deepEqual(found, { documents: 2000, bytes: 2000 * DOCUMENT_BYTES, contentHash: expected.toString() });
  });

  test(`${where}, the first damaged document is named`, async () => {
    const [length, type] = [3, 4];
    // Inside a portion, across two, and before a length that stops the reading of a later one.
    for (const damages of [
      [[700, type]],
      [[200, type]],
      [[700, length]],
      [
        [450, type],
        [610, length],
      ],
    ] as const) {
      const file = Buffer.concat(documents);
      for (const [index, place] of damages) file[index * DOCUMENT_BYTES + place] = 0x77;
      const [[first]] = damages;
      const message = new RegExp(`\\b${first + 1}\\b.*\\b${first},?000\\b`);
      await assert.rejects(check(file, workers), { code: 'damaged', message });
    }
  });

  test(`${where}, a file that ends inside a document is damaged`, async () => {
    await assert.rejects(check(Buffer.concat(documents).subarray(0, -1), workers), { code: 'damaged' });
  });
}

test('workers that were stopped say nothing of the file', async () => {
  const stopped = new WorkerPool();
  await stopped.close();
  await assert.rejects(check(Buffer.concat(documents), stopped), { code: 'cancelled' });
});
