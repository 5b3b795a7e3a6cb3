import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import {
  copyFiles,
  listLabSnapshots,
  namedSnapshotFolder,
  requireLabSnapshot,
  writeLabSnapshot,
} from './snapshot-store.ts';

const folder = await mkdtemp(join(tmpdir(), 'marsad-snapshots-'));
after(() => rm(folder, { recursive: true, force: true }));

test('a name that could be a path is refused, and Arabic is taken', () => {
  const hostile = [
    '',
    '.',
    '..',
    '../x',
    'a/b',
    'a\\b',
    '/etc',
    'a\0',
    'a\n',
    ' a',
    '-rf',
    'c:',
    'a\u202eb',
    'x'.repeat(41),
  ];
  for (const name of hostile) assert.throws(() => namedSnapshotFolder(folder, name), { code: 'bad_request' }, name);
  assert.equal(namedSnapshotFolder(folder, 'اليوم 2'), join(folder, 'snapshots', 'named-اليوم 2'));
  assert.equal(namedSnapshotFolder(folder, 'Day-1'), namedSnapshotFolder(folder, 'day-1'));
});

test('a full disk leaves no half snapshot, and the older one whole', { skip: !existsSync('/dev/full') }, async () => {
  const source = join(folder, 'source');
  await mkdir(source);
  const note = { name: 'a', shape: 'set', takenMs: 1, ports: {}, standing: {}, madeWith: '' } as const;
  const save = (fill: (target: string) => Promise<number>) =>
    writeLabSnapshot(namedSnapshotFolder(folder, 'a'), { ...note, size: { documents: 1, keys: 1 } }, fill);
  await writeFile(join(source, 'data'), 'old');
  await writeFile(join(source, 'server.log'), 'left out');
  await save((target) => copyFiles(source, target));
  await writeFile(join(source, 'data'), 'newer');
  const untilFull = async (target: string): Promise<number> => {
    const bytes = await copyFiles(source, target);
    await writeFile('/dev/full', 'x');
    return bytes;
  };
  await assert.rejects(save(untilFull), { code: 'limited' });
  assert.deepEqual(await readdir(join(folder, 'snapshots')), ['named-a']);
  assert.deepEqual(await listLabSnapshots(folder), [{ name: 'a', shape: 'set', takenMs: 1, sizeBytes: 3 }]);
  assert.equal(await readFile(join((await requireLabSnapshot(folder, 'a')).folder, 'data'), 'utf8'), 'old');
});
