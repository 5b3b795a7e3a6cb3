import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { ENGINE_FLAGS } from '../../../main/kit/engine-memory.mjs';

/** Lets a large heap grow old and drops it, as a revert does. Returns the megabytes that the heap holds after the next look. */
function heapMbAfterWork(isBusy: boolean): number {
  const script = `
    import { mock } from 'node:test';
    import { collectGarbageWhileIdle } from '${import.meta.resolve('../../../main/kit/garbage.ts')}';
    mock.timers.enable({ apis: ['setInterval'] });
    collectGarbageWhileIdle(() => ${isBusy});
    (() => void (globalThis.work = Array.from({ length: 3e6 }, (_, id) => ({ id, parts: [id] }))))();
    gc();
    work = null;
    mock.timers.tick(2000);
    console.log(String(process.memoryUsage().heapTotal / 1e6));`;
  return Number(
    execFileSync(process.execPath, [...ENGINE_FLAGS, '--no-warnings', '--input-type=module', '-e', script]),
  );
}

test('an engine returns the memory of a large run once it is idle, and not before', () => {
  assert.ok(heapMbAfterWork(true) > 200);
  assert.ok(heapMbAfterWork(false) < 64);
});
