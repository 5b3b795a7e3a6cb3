import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readBackupsInUse } from './backups-in-use.ts';

test('a backup is in use if its note is recent or cannot be read', async () => {
  const nowMs = 86_400_000;
  const notes = { 'recent.a': String(nowMs), 'lapsed.b': '1', 'gone.c': null, 'unread.d': new Error('EIO') };
  const objects = {
    folder: () => ({ sizes: async () => new Map(Object.keys(notes).map((name) => [name, 1])) }),
    async get(path) {
      const note = notes[path.split('/')[1]];
      if (note instanceof Error) throw note;
      return note && Buffer.from(note);
    },
  };
  assert.deepEqual(await readBackupsInUse(objects, nowMs), ['recent', 'unread']);
});
