import assert from 'node:assert/strict';
import { test } from 'node:test';
import { scanPages } from './scan-pages.ts';

async function namesIn(replies: Readonly<Record<string, unknown>>): Promise<string[]> {
  const pages = await Array.fromAsync(scanPages(async ([, cursor]) => replies[String(cursor)], { count: 10 }));
  return pages.flatMap(({ names }) => names.borrowAll().map(String));
}

test('a scan passes empty pages, and ends only at cursor 0', async () => {
  const first = { 0: ['7', [Buffer.from('a')]], 7: ['3', []] };
  assert.deepEqual(await namesIn({ ...first, 3: ['0', [Buffer.from('b')]] }), ['a', 'b']);
  await assert.rejects(namesIn({ ...first, 3: new Error('NOPERM') }), /NOPERM/);
  await assert.rejects(namesIn({ ...first, 3: null }), { code: 'unsupported' });
});
