// SCAN returns a key twice when its hash table shrinks between two calls, and a server refuses an RDB with a duplicate. The repeated keys
// are those of one bucket of the smaller table, which were returned just before. So it is enough to remember the latest names.

import { hash } from 'node:crypto';

/** At least so many names are remembered, and at most twice as many. */
const WINDOW_KEYS = 50_000;
/** A longer name is remembered by its hash, which has this length. */
const HASH_BYTES = 32;
/** While a database keeps this share of its keys, one bucket spans far fewer names than the window holds. */
const MIN_SURVIVING_SHARE = 1 / 500;

export class ScanDeduplicator {
  #current = new Set<string>();
  #previous = new Set<string>();
  #hasForgotten = false;
  #peakKeys = 0;

  /** True if the name is new. */
  add(key: Buffer): boolean {
    const name = (key.length < HASH_BYTES ? key : hash('sha256', key, 'buffer')).toString('latin1');
    if (this.#current.has(name) || this.#previous.has(name)) return false;
    if (this.#current.add(name).size < WINDOW_KEYS) return true;
    this.#hasForgotten ||= this.#previous.size > 0;
    [this.#previous, this.#current] = [this.#current, new Set()];
    return true;
  }

  /** `keys`: the size of the database now. False if it has shrunk so far that a duplicate could go unnoticed. */
  covers(keys: number): boolean {
    this.#peakKeys = Math.max(this.#peakKeys, keys);
    return !this.#hasForgotten || keys >= this.#peakKeys * MIN_SURVIVING_SHARE;
  }
}
