import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RedisNode } from '../../../../shared/model/redis.ts';
import { judgeMemory } from './checks.ts';

type Row = readonly [needBytes: number | null, freeBytes: number | null];

const judged = (...rows: readonly Row[]): string => {
  const memory = rows.map(([needBytes, freeBytes], port) => ({
    node: { host: 'h', port } as RedisNode,
    needBytes,
    freeBytes,
  }));
  const { ok, verdict = 'met' } = judgeMemory(memory);
  return ok ? verdict : 'blocked';
};

test('the memory check judges each node by itself, and proves nothing without its figures', () => {
  assert.equal(judged([900, Infinity]), 'met');
  assert.equal(judged([null, Infinity]), 'met');
  assert.equal(judged([100, 100], [0, 0]), 'met');
  assert.equal(judged([10, Infinity], [10, Infinity], [101, 100], [0, 1000]), 'blocked');
  assert.equal(judged([101, 100], [10, null]), 'blocked');
  assert.equal(judged([10, 100], [10, null]), 'unproven');
  assert.equal(judged([null, 100]), 'unproven');
});
