// Collects garbage where V8 would choose a bad moment. `gc` is there where the engine was started with ENGINE_FLAGS.
//
// V8 clears away young objects when they fill its nursery, but the bytes of a buffer lie outside it and hardly count. A backup makes few objects
// and hundreds of megabytes of buffers, so V8 would go through the whole heap again and again, for a quarter more processor time. Those that come
// out of a socket cannot be freed by hand: the driver never shows them.

import { getHeapSpaceStatistics, getHeapStatistics } from 'node:v8';
import { HEAP_GROWTH } from './engine-memory.mjs';

/** To clear the nursery takes about a millisecond. */
const MAX_BYTES = 8 * 1024 * 1024;

let bytesSince = 0;

/** Tells that so many bytes went through buffers which nobody needs for long. Now and then it frees the dead ones. */
export function trackBufferBytesForGc(bytes: number): void {
  bytesSince += bytes;
  if (bytesSince < MAX_BYTES) return;
  bytesSince = 0;
  globalThis.gc?.({ type: 'minor' });
}

/** One round may leave more than the last. */
const CAUTION = 1.6;
/** V8 begins before the heap has grown as much as it may. */
const EARLY = 0.8;

const heap = { collected: 0, last: 0 };

/**
 * Call it between two rounds of work that somebody waits for. It goes through the whole heap now if V8 would do that in
 * the middle of the next one.
 */
export function collectGarbageIfDue(): void {
  const used = (): number => getHeapStatistics().used_heap_size;
  const now = used();
  const isDue = now < heap.last || now + CAUTION * (now - heap.last) > heap.collected * (1 + EARLY * HEAP_GROWTH);
  if (isDue) globalThis.gc?.();
  heap.last = used();
  if (isDue) heap.collected = heap.last;
}

const IDLE_LOOK_EVERY_MS = 2000;
const MAX_IDLE_GARBAGE_BYTES = 3_000_000;
/** A larger heap takes too long to go through, and belongs to a fleet that fills it with every round. */
const MAX_IDLE_HEAP_BYTES = 64_000_000;

/**
 * Keeps a console that only watches small, until the returned function is called. V8 would let the heap grow by `HEAP_GROWTH` first, and
 * keep those pages. Nothing is collected while `isBusy`, because the pause would delay a run.
 */
export function collectGarbageWhileIdle(isBusy: () => boolean): () => void {
  const oldBytes = (): number =>
    getHeapSpaceStatistics().reduce(
      (sum, space) => sum + (space.space_name.startsWith('new_') ? 0 : space.space_used_size),
      0,
    );
  const heldBytes = (): number => {
    const { total_heap_size, external_memory } = getHeapStatistics();
    return total_heap_size + external_memory;
  };
  let [leastBytes, leastHeldBytes] = [0, MAX_IDLE_HEAP_BYTES];
  const timer = setInterval(() => {
    const bytes = oldBytes();
    leastBytes = Math.min(leastBytes, bytes);
    leastHeldBytes = Math.max(MAX_IDLE_HEAP_BYTES, Math.min(leastHeldBytes, heldBytes()));
    // That is more than `HEAP_GROWTH` allows a fleet, so a run or a preview has left it. An ordinary collection would keep the emptied pages.
    const isBloated = heldBytes() > 2 * leastHeldBytes;
    const hasGarbage = bytes - leastBytes >= MAX_IDLE_GARBAGE_BYTES && bytes <= MAX_IDLE_HEAP_BYTES;
    if (!(isBloated || hasGarbage) || isBusy()) return;
    if (isBloated) globalThis.gc?.({ type: 'major', flavor: 'last-resort' });
    else globalThis.gc?.();
    [leastBytes, leastHeldBytes] = [oldBytes(), heldBytes()];
  }, IDLE_LOOK_EVERY_MS).unref();
  return () => clearInterval(timer);
}

/** Smaller buffers share their memory with others. */
const LARGE_BYTES = 128 * 1024;

/** True if the memory of this chunk may be freed, or sent to another thread. */
export function isChunkTransferable({ buffer }: Uint8Array): boolean {
  return buffer.byteLength >= LARGE_BYTES;
}

/**
 * Gives back the memory of a chunk that nobody reads any more. Left to the garbage collector, each thread would hold 64 MB of them, and go
 * through all of its memory after every few.
 */
export function freeChunk(chunk: Uint8Array): void {
  if (isChunkTransferable(chunk)) (chunk.buffer as ArrayBuffer).transfer(0);
}
