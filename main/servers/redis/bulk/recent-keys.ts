// SCAN returns a key twice when its hash table shrinks between two calls, and a server refuses an RDB with a duplicate. The repeated keys
// are those of one bucket of the smaller table, which were returned just before. So it is enough to remember the latest names.

import { hash, randomInt } from 'node:crypto';

/** At least so many names are remembered, and at most twice as many. */
const WINDOW_KEYS = 50_000;
/** A longer name is remembered by its hash, which has this length. */
const HASH_BYTES = 32;
/** While a database keeps this share of its keys, one bucket spans far fewer names than the window holds. */
const MIN_SURVIVING_SHARE = 1 / 500;
/** A power of two, and more than twice the names. */
const TABLE_SLOTS = 2 ** 17;
/** Differs in each process, so that no choice of names makes the tables slow. */
const SEED = randomInt(2 ** 31);

/** A hash table of names in two arrays. A `Set` needs a string for each name, and those took a fifth of a comparison's processor time. */
class NameSet {
  size = 0;
  /** For each slot, the hash of its name and the position of that name in `#names`. A free slot has position 0. */
  readonly #slots = new Int32Array(2 * TABLE_SLOTS);
  /** Each name follows its length. */
  readonly #names = new Uint8Array(1 + WINDOW_KEYS * (1 + HASH_BYTES));
  #end = 1;

  has(name: Buffer, code: number): boolean {
    return this.size > 0 && this.#slots[this.#slotOf(name, code) + 1] !== 0;
  }

  /** True if the name is new. */
  add(name: Buffer, code: number): boolean {
    const slot = this.#slotOf(name, code);
    if (this.#slots[slot + 1] !== 0) return false;
    this.#slots[slot] = code;
    this.#slots[slot + 1] = this.#end;
    this.#names[this.#end] = name.length;
    this.#names.set(name, this.#end + 1);
    this.#end += 1 + name.length;
    this.size += 1;
    return true;
  }

  clear(): void {
    this.#slots.fill(0);
    [this.size, this.#end] = [0, 1];
  }

  /** The slot that has the name, or else the free one that would take it. */
  #slotOf(name: Buffer, code: number): number {
    for (let probe = code; ; probe += 1) {
      const slot = 2 * (probe & (TABLE_SLOTS - 1));
      const at = this.#slots[slot + 1]!;
      if (at === 0) return slot;
      if (this.#slots[slot] === code && name.equals(this.#names.subarray(at + 1, at + 1 + this.#names[at]!)))
        return slot;
    }
  }
}

/** FNV-1a, with the high bits folded into the low ones that choose the slot. */
function hashCodeOf(name: Buffer): number {
  let code = SEED;
  for (let at = 0; at < name.length; at += 1) code = Math.imul(code ^ name[at]!, 0x01_00_01_93);
  return code ^ (code >>> 15);
}

export class ScanDeduplicator {
  #current = new NameSet();
  #previous: NameSet | undefined;
  #hasForgotten = false;
  #peakKeys = 0;

  /** True if the name is new. */
  add(key: Buffer): boolean {
    const name = key.length < HASH_BYTES ? key : hash('sha256', key, 'buffer');
    const code = hashCodeOf(name);
    if (this.#previous?.has(name, code) || !this.#current.add(name, code)) return false;
    if (this.#current.size < WINDOW_KEYS) return true;
    this.#hasForgotten ||= this.#previous !== undefined;
    this.#previous?.clear();
    [this.#previous, this.#current] = [this.#current, this.#previous ?? new NameSet()];
    return true;
  }

  /** `keys`: the size of the database now. False if it has shrunk so far that a duplicate could go unnoticed. */
  covers(keys: number): boolean {
    this.#peakKeys = Math.max(this.#peakKeys, keys);
    return !this.#hasForgotten || keys >= this.#peakKeys * MIN_SURVIVING_SHARE;
  }
}
