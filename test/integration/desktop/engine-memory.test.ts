import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { ENGINE_FLAGS } from '../../../main/kit/engine-memory.mjs';

/** Holds `liveMb`, then lets `deadMb` grow old and drops them. It returns how many of those are still there after the next look. */
function leftMb(liveMb: number, deadMb: number, between = ''): number {
  const script = `
    import { setTimeout as delay } from 'node:timers/promises';
    import { collectGarbageOverBudget } from '${import.meta.resolve('../../../main/kit/garbage.ts')}';
    process.memoryUsage.rss = () => 280e6;
    globalThis.live = new ArrayBuffer(${liveMb}e6);
    const budget = collectGarbageOverBudget();
    await delay(100);
    ${between}
    globalThis.dead = [];
    (() => void dead.push(new ArrayBuffer(${deadMb}e6)))();
    gc(), gc();
    const before = process.memoryUsage().arrayBuffers;
    dead = null;
    await delay(100);
    console.log(String(${deadMb} - Math.round((before - process.memoryUsage().arrayBuffers) / 1e6)));`;
  return Number(execFileSync(process.execPath, [...ENGINE_FLAGS, '--input-type=module', '-e', script]));
}

test('dead buffers are freed once they pass the budget, and only until it is disposed of', () => {
  assert.equal(leftMb(20, 50), 50);
  assert.equal(leftMb(100, 50), 0);
  assert.equal(leftMb(100, 50, 'budget[Symbol.dispose]();'), 50);
});

test('a small process keeps its garbage', () => {
  assert.equal(leftMb(100, 50, 'process.memoryUsage.rss = () => 200e6;'), 50);
});

test('an engine whose live data is over the budget is not collected for a little garbage', () => {
  assert.equal(leftMb(200, 10), 10);
  assert.equal(leftMb(200, 50), 0);
});
