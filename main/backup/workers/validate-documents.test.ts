import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import zlib from 'node:zlib';
import { BSON } from 'mongodb';
import { BsonFileWriter } from '../mongo/copy/write-documents.ts';
import { BACKUP_CHUNK_BYTES } from '../set/compression.ts';
import { newDataKey } from '../set/seal.ts';
import { backupFilesInFolder } from '../set/set-files.ts';
import { verifyBackupFile } from './check-file.ts';
import { WorkerPool } from './worker-pool.ts';

const [pool, folder] = [new WorkerPool(), await mkdtemp(join(tmpdir(), 'marsad-validate-'))];
const files = backupFilesInFolder(folder);
after(() => pool.close().then(() => rm(folder, { recursive: true })));

const [DOCUMENTS, DOCUMENT_BYTES, TYPE_AT] = [5000, 1000, 4];

async function write(
  name,
  { damaged = -1, documents = DOCUMENTS, filler = () => 'x'.repeat(DOCUMENT_BYTES - 27), ...format } = {},
) {
  const validatedFiles = new Set();
  const writer = await BsonFileWriter.create(
    { files, compression: 'zstd', pool, seal: null, validatedFiles, ...format },
    name,
  );
  for (let _id = 0; _id < documents; _id += 1) {
    const document = Buffer.from(BSON.serialize({ _id, filler: filler(_id) }));
    if (_id === damaged) document[TYPE_AT] = 0x63;
    await writer.writeEach(document, [0, document.length]);
  }
  const written = await writer.finish();
  return { ...written, isValidated: validatedFiles.has(written.file.sha256) };
}

const verify = (file, content, seal = null) =>
  verifyBackupFile(
    files,
    { file, foundBytes: file.sizeBytes, seal, content, hash: 'murmur3', isJustWritten: true },
    () => {},
    pool,
  );

test('a file counts as validated only if all its documents are sound, and a damaged one is saved and then named', async () => {
  const sound = await write('sound.bson');
  assert.ok(sound.isValidated);
  assert.equal((await verify(sound.file, 'bson')).bson.contentHash, sound.contentHash);
  const acrossChunks = Math.floor(BACKUP_CHUNK_BYTES / DOCUMENT_BYTES);
  for (const damaged of [0, acrossChunks, DOCUMENTS - 1]) {
    const { isValidated, file } = await write(`${damaged}.bson`, { damaged });
    assert.equal(isValidated, false);
    assert.match((await verify(file, 'bson')).fault.en.replaceAll(',', ''), new RegExp(`\\b${damaged + 1}\\b`));
  }
});

for (const [compression, pack] of [
  ['zstd', 'zstdCompressSync'],
  ['gzip', 'gzipSync'],
])
  test(`a file is not validated if ${compression} packs one of its chunks wrongly, and the verification names it`, async (t) => {
    const faults = {
      changed: (packed) => packed.fill(packed[packed.length >> 1] ^ 1, packed.length >> 1, (packed.length >> 1) + 1),
      cut: (packed) => packed.subarray(0, packed.length >> 1),
    };
    const packRightly = zlib[pack];
    t.after(() => (Object.assign(zlib, { [pack]: packRightly }), syncBuiltinESMExports()));
    // The second chunk of one large document holds no whole document.
    const large = { documents: 1, filler: () => randomBytes(BACKUP_CHUNK_BYTES).toString('hex') };
    const usual = { filler: () => randomBytes(DOCUMENT_BYTES / 2).toString('hex') };
    for (const [name, damage] of Object.entries(faults))
      for (const [shape, options] of Object.entries({ large, usual })) {
        let chunks = 0;
        zlib[pack] = (...words) => ((chunks += 1) === 2 ? damage(packRightly(...words)) : packRightly(...words));
        syncBuiltinESMExports();
        const inThisThread = { ...options, compression, pool: new WorkerPool('normal', 0) };
        const { isValidated, file } = await write(`${name}-${shape}.bson`, inThisThread);
        assert.equal(isValidated, false, `${name}, ${shape}`);
        assert.match((await verify(file, 'bson')).fault.en, /chunk 2 of/i);
      }
  });

test('a validated file fails if it was encrypted with another key, although its bytes match their hashes', async () => {
  const [seal, other] = [0, 1].map(() => ({ setId: 'set', dataKey: newDataKey() }));
  const { isValidated, file } = await write('mongo/sealed.bson', { seal });
  assert.ok(isValidated);
  assert.equal((await verify(file, 'validated', seal)).fault, null);
  assert.match((await verify(file, 'validated', other)).fault.en, /chunk 1 of/i);
});
