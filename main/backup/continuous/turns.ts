// A slice needs a turn of the event loop for each of its many file operations, and any long loop of this thread stretches every one of them.
// So such loops keep their turns short, and pause while a slice is late.

import { setImmediate, setTimeout as delay } from 'node:timers/promises';

const TURN_MS = 20;
const LATE_MS = 500;
const LONGEST_PAUSE_MS = 3000;

const slices = new Set<{ readonly lateAtMs: number }>();
let [turnEndMs, nextPauseMs] = [0, 0];
let pause: Promise<void> | undefined;

/** Dispose of the result when the slice is written. */
export function prioritiseSlice(): Disposable {
  const slice = { lateAtMs: performance.now() + LATE_MS };
  slices.add(slice);
  return { [Symbol.dispose]: () => void slices.delete(slice) };
}

const isSliceLate = (): boolean => [...slices].some(({ lateAtMs }) => lateAtMs < performance.now());

export const isTurnOver = (): boolean => performance.now() > turnEndMs;

export async function nextTurn(): Promise<void> {
  if (isSliceLate() && performance.now() > nextPauseMs) pause ??= pauseForSlices().finally(() => (pause = undefined));
  await (pause ?? setImmediate());
  turnEndMs = performance.now() + TURN_MS;
}

/** The store may be what is slow, so the loops keep at least half of the time. */
async function pauseForSlices(): Promise<void> {
  const fromMs = performance.now();
  while (isSliceLate() && performance.now() < fromMs + LONGEST_PAUSE_MS) await delay(TURN_MS);
  nextPauseMs = 2 * performance.now() - fromMs;
}
