// V8 clears away young objects when they fill its nursery, but the bytes of a buffer lie outside it and hardly count. A backup makes few objects
// and hundreds of megabytes of buffers, so 60 MB of them would lie dead at a time. Those of the MongoDB driver cannot be freed by hand: it keeps
// small views of them.

import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** To clear the nursery takes about a millisecond. */
const MOST_BYTES = 8 * 1024 * 1024;

let collect: ((options: { readonly type: 'minor' }) => void) | undefined;
let bytesSince = 0;

/** Tells that so many bytes went through buffers which nobody needs for long. Now and then it frees the dead ones. */
export function passedThrough(bytes: number): void {
  bytesSince += bytes;
  if (bytesSince < MOST_BYTES) return;
  bytesSince = 0;
  if (collect === undefined) {
    setFlagsFromString('--expose-gc');
    collect = runInNewContext('gc') as NonNullable<typeof collect>;
  }
  collect({ type: 'minor' });
}
