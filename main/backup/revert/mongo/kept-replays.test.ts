import assert from 'node:assert/strict';
import { test } from 'node:test';
import { replayOnce } from './kept-replays.ts';

test('a run gets the result of its preview once, and only for the same inputs', async () => {
  const replay = async (update: string, isPreview: boolean, result: string) =>
    String(
      await replayOnce([Buffer.from('document'), Buffer.from(update)], isPreview, async () => [Buffer.from(result)]),
    );
  await replay('a', true, 'previewed');
  assert.equal(await replay('b', false, 'fresh'), 'fresh');
  assert.equal(await replay('a', false, 'fresh'), 'previewed');
  assert.equal(await replay('a', false, 'fresh'), 'fresh');
  await replay('a', true, 'x'.repeat(17 * 1024 * 1024));
  assert.equal((await replay('a', false, 'fresh')).length, 5, 'a result beyond the budget is not kept');
});
