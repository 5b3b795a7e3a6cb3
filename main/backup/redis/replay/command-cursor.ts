// Walks over the commands of a replication stream. It runs for every command of a replay, so it allocates only for a name that is new.

import { damaged } from '../../set/errors.ts';

const [STAR, DOLLAR, RETURN, ZERO] = Buffer.from('*$\r0');
const NOTHING = Buffer.alloc(0);
/** `$0`, and two line ends. */
const LEAST_WORD_BYTES = 6;
const MAX_NAME_BYTES = 64;
/** More than any server has. */
const MAX_NAMES = 2000;

export class CommandCursor {
  /** Of the current command, in upper case. */
  name = '';
  from = 0;
  to = 0;
  #bytes: Buffer = NOTHING;
  #unfinished: Buffer[] = [];
  /** At least so many bytes of the unfinished command are still to come. */
  #missing = 0;
  #isLengthCut = false;
  #count = 0;
  readonly #names = new Map<number, { readonly bytes: Buffer; readonly name: string }>();

  /** Returns the bytes that `from` and `to` refer to: what was left of an unfinished command, and then `arrived`. */
  begin(arrived: Buffer): Buffer {
    this.#unfinished.push(arrived);
    this.#missing -= arrived.length;
    this.#bytes = NOTHING;
    this.from = this.to = 0;
    if (this.#missing > 0) return NOTHING;
    this.#bytes = this.#unfinished.length === 1 ? arrived : Buffer.concat(this.#unfinished);
    this.#unfinished = [];
    return this.#bytes;
  }

  /** False where no whole command is left; `from` is then the end of the last one. Throws `damaged`. */
  next(): boolean {
    const end = this.#bytes.length;
    this.from = this.to;
    if (this.to === end) return false;
    let words = this.#number(STAR!);
    const nameBytes = this.#number(DOLLAR!);
    const nameAt = this.to;
    this.to += nameBytes + 2;
    for (words -= 1; words > 0 && this.to <= end; words -= 1) {
      const length = this.#number(DOLLAR!);
      this.to += length + 2;
    }
    if (this.to > end) {
      this.#unfinished.push(this.#bytes.subarray(this.from));
      // Not to join and read a large command again for every piece of it.
      this.#missing = this.#isLengthCut ? 1 : this.to - end + words * LEAST_WORD_BYTES;
      this.#isLengthCut = false;
      return false;
    }
    this.#count += 1;
    if (words < 0 || nameBytes > MAX_NAME_BYTES) throw this.#malformed();
    this.name = this.#nameAt(nameAt, nameBytes);
    return true;
  }

  /** Of the current command, its name first. They lie in the bytes that were given. */
  words(): Buffer[] {
    this.to = this.from;
    return Array.from({ length: this.#number(STAR!) }, () => {
      const length = this.#number(DOLLAR!);
      this.to += length + 2;
      return this.#bytes.subarray(this.to - length - 2, this.to - 2);
    });
  }

  /** Where the bytes end before the number does, it is 0 and `to` lies past their end. */
  #number(mark: number): number {
    const bytes = this.#bytes;
    let at = this.to;
    if (at < bytes.length && bytes[at] !== mark) throw this.#malformed();
    let number = 0;
    for (at += 1; at < bytes.length; at += 1) {
      const byte = bytes[at]!;
      if (byte === RETURN) {
        this.to = at + 2;
        return number;
      }
      if (byte < ZERO! || byte > ZERO! + 9) throw this.#malformed();
      number = number * 10 + byte - ZERO!;
    }
    this.to = bytes.length + 1;
    this.#isLengthCut = true;
    return 0;
  }

  #nameAt(from: number, length: number): string {
    const bytes = this.#bytes;
    let hash = 0;
    for (let at = 0; at < length; at += 1) hash = (hash * 31 + bytes[from + at]!) & 0xffffff;
    const known = this.#names.get(hash);
    if (known?.bytes.length === length) {
      let same = 0;
      while (same < length && known.bytes[same] === bytes[from + same]) same += 1;
      if (same === length) return known.name;
    }
    if (this.#names.size >= MAX_NAMES) throw this.#malformed();
    const name = bytes.toString('latin1', from, from + length).toUpperCase();
    this.#names.set(hash, { bytes: Buffer.from(bytes.subarray(from, from + length)), name });
    return name;
  }

  #malformed(): Error {
    return damaged('damage.aof-malformed', { number: this.#count + 1 });
  }
}
