import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ByteBudget } from './byte-budget.ts';

const { signal } = new AbortController();

async function mostAtOnce(sizeBytes: number | undefined): Promise<number> {
  const budget = new ByteBudget();
  let [running, most] = [0, 0];
  const work = async () => {
    most = Math.max(most, (running += 1));
    await nextTurn();
    running -= 1;
  };
  await Promise.all(Array.from({ length: 30 }, () => budget.during(sizeBytes, signal, work)));
  return most;
}

test('small collections run together, and large ones or those of unknown size two at a time', async () => {
  assert.deepEqual(await Promise.all([1000, 2 ** 20, 2 ** 40, undefined].map(mostAtOnce)), [30, 8, 2, 2]);
});

test('work that fails or is cancelled returns its share of the budget', async () => {
  const budget = new ByteBudget();
  const ends = await Promise.allSettled([
    ...[1, 2].map(() => budget.during(undefined, signal, () => Promise.reject(new Error('refused')))),
    ...[1, 2].map(() => budget.during(undefined, AbortSignal.abort(), async () => 'began')),
    budget.during(undefined, signal, async () => 'done'),
  ]);
  assert.deepEqual(
    ends.flatMap((end) => (end.status === 'fulfilled' ? end.value : [])),
    ['done'],
  );
});
