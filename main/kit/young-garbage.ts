// V8 clears away young objects when they fill its nursery, but the bytes of a buffer lie outside it and hardly count. A backup makes few objects
// and hundreds of megabytes of buffers, so 60 MB of them would lie dead at a time. Those that come out of a socket cannot be freed by hand: the driver
// never shows them.

/** To clear the nursery takes about a millisecond. */
const MOST_BYTES = 8 * 1024 * 1024;

let bytesSince = 0;

/** Tells that so many bytes went through buffers which nobody needs for long. Now and then it frees the dead ones. */
export function passedThrough(bytes: number): void {
  bytesSince += bytes;
  if (bytesSince < MOST_BYTES) return;
  bytesSince = 0;
  globalThis.gc?.({ type: 'minor' }); // it is there where the engine was started with ENGINE_FLAGS
}
