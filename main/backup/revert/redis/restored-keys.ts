// The flushed keys that a revert has restored, until their RESTORE comes by in the stream. Decoding and noting that command would cost as
// much as sending it. A set of their names would take 50 MB, so this table holds a hash of 52 bits for each.

import { limits } from '../../../../shared/limits.ts';

/** A key lies in one of so many places. If all are taken, it is not held, and its RESTORE is noted like any other. */
const PLACES = 4;

export class RestoredKeys {
  /** Half of a hash chooses the places, and the other half stands there. 0 is a free place. */
  #table = new Int32Array();
  #first = 0;

  add(database: number, key: Buffer): void {
    if (this.#table.length === 0) this.#table = new Int32Array(limits.revertRestoredKeys + PLACES);
    const mark = this.#hash(database, key, 0, key.length);
    this.#replace(0, mark);
  }

  /** Returns true once for each key that is held. The key is `bytes[from, to)`. */
  take(database: number, bytes: Buffer, from: number, to: number): boolean {
    return this.#table.length > 0 && this.#replace(this.#hash(database, bytes, from, to), 0);
  }

  #replace(old: number, mark: number): boolean {
    for (let place = this.#first; place < this.#first + PLACES; place += 1) {
      if (this.#table[place] !== old) continue;
      this.#table[place] = mark;
      return true;
    }
    return false;
  }

  /** Chooses the key's places, and returns its mark. */
  #hash(database: number, bytes: Buffer, from: number, to: number): number {
    let one = 0x811c9dc5 ^ Math.imul(database, 0x27d4eb2f);
    let other = 0x165667b1 + Math.imul(database, 0x9e3779b1);
    for (let at = from; at < to; at += 1) {
      one = Math.imul(one ^ bytes[at]!, 0x85ebca6b);
      one ^= one >>> 15;
      other = Math.imul(other ^ bytes[at]!, 0xc2b2ae35);
      other ^= other >>> 13;
    }
    this.#first = (one >>> 0) % (this.#table.length - PLACES);
    return other || 1;
  }
}
