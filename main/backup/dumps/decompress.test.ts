import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { seededRandom } from '../../../test/prove/proof.ts';
import { readDecompressed } from './decompress.ts';

const SKIPPABLE = Buffer.from('502a4d180400000001020304', 'hex');

test('a file of many frames or members is read whole, and one that is cut or goes on is damaged', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'marsad-frames-'));
  t.after(() => rm(folder, { recursive: true }));
  const read = (...parts) =>
    writeFile(join(folder, 'a'), parts).then(() => buffer(readDecompressed(join(folder, 'a'))));
  const random = seededRandom(1);
  const noise = Buffer.alloc(1_500_000).map(() => random() * 256);
  for (const compress of [
    (part) => gzipSync(part, { level: 1 }),
    zstdCompressSync,
    (part) => Buffer.concat([SKIPPABLE, zstdCompressSync(part)]),
  ])
    for (let frames = 1; frames <= 6; frames += 1) {
      const parts = Array.from({ length: frames }, () =>
        random() < 0.3 ? Buffer.alloc(2 ** 20) : noise.subarray(0, random() ** 3 * noise.length),
      );
      const file = Buffer.concat(parts.map((part) => compress(part)));
      assert.ok((await read(file)).equals(Buffer.concat(parts)));
      await assert.rejects(read(file.subarray(0, -2)), { code: 'damaged' });
      await assert.rejects(read(file, 'something'.slice(0, frames)), { code: 'damaged' });
    }
});
