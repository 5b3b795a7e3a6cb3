// What is written comes back, whatever the packing, and every chunk is looked at before it is used.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdtemp, readFile as readBytes, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { gunzipSync, gzipSync, zstdDecompressSync } from 'node:zlib';
import { WorkerPool } from '../workers/worker-pool.ts';
import { BACKUP_CHUNK_BYTES, COMPRESSIONS } from './compression.ts';
import { BackupFileWriter, writeBackupTextFile } from './file-writer.ts';
import { CURRENT_MANIFEST_FORMAT, type ManifestFileEntry } from './manifest.ts';
import type { OpenedBackup } from './open-set.ts';
import { borrowBackupFile, readBackupFile, readBackupFileStart } from './read-file.ts';
import { backupFilesInFolder } from './set-files.ts';

const pool = new WorkerPool();
const folder = await mkdtemp(join(tmpdir(), 'marsad-format-'));
after(async () => {
  await pool.close();
  await rm(folder, { recursive: true });
});

/** Half of it packs well, half not at all. */
const CONTENT = Buffer.concat([
  Buffer.alloc(BACKUP_CHUNK_BYTES, 'orders '),
  randomBytes(BACKUP_CHUNK_BYTES),
  Buffer.from('the end'),
]);

function setOf(file: ManifestFileEntry): OpenedBackup {
  const about = {
    tool: { name: 'marsad', version: '0' },
    id: 'x',
    profileId: 'p',
    operator: 'o',
    parameters: {},
  } as const;
  const manifest = {
    ...CURRENT_MANIFEST_FORMAT,
    ...about,
    startedMs: 1,
    finishedMs: 2,
    mongo: null,
    redis: null,
    files: [file],
  };
  return { files: backupFilesInFolder(folder), manifest, seal: null };
}

async function read(file: ManifestFileEntry): Promise<Buffer> {
  const parts: Buffer[] = [];
  for await (const part of readBackupFile(setOf(file), file.path)) parts.push(part);
  return Buffer.concat(parts);
}

for (const compression of COMPRESSIONS) {
  test(`${compression}: portions of any size come back as they were, in chunks`, async () => {
    const writer = await BackupFileWriter.create(
      { files: backupFilesInFolder(folder), compression, pool, seal: null },
      'a.bson',
    );
    for (let from = 0; from < CONTENT.length; from += 1_000_003)
      await writer.write(CONTENT.subarray(from, from + 1_000_003));
    const file = await writer.finish();
    assert.equal(file.chunks?.stored.length, 3);
    assert.equal(file.chunks.plainBytes, CONTENT.length);
    assert.ok((await read(file)).equals(CONTENT));
    const stored = await readBytes(join(folder, file.path));
    const usual = { zstd: zstdDecompressSync, gzip: gunzipSync, none: (bytes: Buffer) => bytes }[compression];
    assert.ok(usual(stored).equals(CONTENT), 'the usual tools read it as one file');
  });

  test(`${compression}: the start of a file is its first chunk, which is unpacked in small portions`, async () => {
    const format = { files: backupFilesInFolder(folder), compression, pool, seal: null };
    const writer = await BackupFileWriter.create(format, 'start.bson');
    await writer.write(CONTENT);
    const file = await writer.finish();
    const portions = await Array.fromAsync(readBackupFileStart(setOf(file), file.path));
    assert.ok(Buffer.concat(portions).equals(CONTENT.subarray(0, BACKUP_CHUNK_BYTES)));
    assert.ok(compression === 'none' || portions[0].length < 100_000);
  });

  test(`${compression}: an empty file has one chunk`, async () => {
    const file = await (
      await BackupFileWriter.create({ files: backupFilesInFolder(folder), compression, pool, seal: null }, 'empty.bson')
    ).finish();
    assert.equal(file.chunks?.stored.length, 1);
    assert.equal((await read(file)).length, 0);
  });
}

test('a small file gives back the memory it was written in, and is read into little', async (t) => {
  const [take, give] = [t.mock.method(pool.slabs, 'take'), t.mock.method(pool.slabs, 'give')];
  const file = await writeBackupTextFile(
    { files: backupFilesInFolder(folder), compression: 'zstd', pool, seal: null },
    'small.json',
    '{}',
  );
  assert.deepEqual([take.mock.callCount(), give.mock.callCount()], [1, 1]);
  for await (const { buffer } of readBackupFile(setOf(file), file.path)) assert.ok(buffer.byteLength < 100_000);
});

async function borrow(file) {
  const [portions, copies] = [[], []];
  for await (const portion of borrowBackupFile(setOf(file), file.path)) {
    portions.push(portion);
    copies.push(Buffer.from(portion));
  }
  return { portions, bytes: Buffer.concat(copies) };
}

test('a borrowed chunk is freed when the next one is read', async () => {
  const format = { files: backupFilesInFolder(folder), compression: 'zstd', pool, seal: null };
  const writer = await BackupFileWriter.create(format, 'borrowed.bson');
  await writer.write(CONTENT);
  const { portions, bytes } = await borrow(await writer.finish());
  assert.ok(bytes.equals(CONTENT));
  assert.ok(portions[0].buffer.detached);
});

test('a file of format 1 can be borrowed, though its portions share their memory', async () => {
  const stored = gzipSync(CONTENT);
  await writeFile(join(folder, 'old.bson.gz'), stored);
  const { bytes } = await borrow({ path: 'old.bson.gz', sizeBytes: stored.length });
  assert.ok(bytes.equals(CONTENT));
});

test('a damaged chunk is named, and none of its bytes are handed out', async () => {
  const writer = await BackupFileWriter.create(
    { files: backupFilesInFolder(folder), compression: 'zstd', pool, seal: null },
    'b.bson',
  );
  await writer.write(CONTENT);
  const file = await writer.finish();
  const path = join(folder, file.path);
  const stored = await readBytes(path);
  const [first] = file.chunks!.stored;
  stored[first![0] + 5]! ^= 1;
  await writeFile(path, stored);
  let seen = 0;
  await assert.rejects(
    async () => {
      for await (const part of readBackupFile(setOf(file), file.path)) seen += part.length;
    },
    { code: 'damaged', message: /b\.bson\.zst, chunk 2 of 3 .* was changed/ },
  );
  assert.equal(seen, BACKUP_CHUNK_BYTES);
});

test('a chunk that unpacks to more than a chunk holds is refused', async () => {
  const writer = await BackupFileWriter.create(
    { files: backupFilesInFolder(folder), compression: 'none', pool, seal: null },
    'c.bson',
  );
  const { compressChunk } = await import('./compression.ts');
  await writer.write(Buffer.from(compressChunk(Buffer.alloc(64 * 1024 * 1024), 'zstd')));
  const plain = await writer.finish();
  const file = { ...plain, chunks: { ...plain.chunks!, compression: 'zstd' } } as const;
  await assert.rejects(read(file), { code: 'damaged', message: /cannot be decompressed/ });
});
