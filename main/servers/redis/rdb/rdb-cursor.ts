// Reads the basic parts of an RDB from a window of its bytes. If the window ends too early it throws RDB_NEED_MORE_BYTES_ERROR, and `needed` says how far
// the window must reach. The record is then read again from its start.

import { damaged, type CorruptionErrorKey } from '../../../kit/damage.ts';
import { LZF_MAX_GROWTH, unpackLzf } from './lzf.ts';

/** Only for control flow, a few times per megabyte. It never leaves this folder. */
export const RDB_NEED_MORE_BYTES_ERROR = new Error('more bytes are needed');

/** The default limit of a server for strings. */
const MAX_UNPACKED_BYTES = 512 * 1024 * 1024;

export class RdbCursor {
  bytes: Buffer = Buffer.alloc(0);
  at = 0;
  needed = 0;
  /** Where the window begins in the file, for messages. */
  base = 0;

  fail(key: CorruptionErrorKey, values?: Readonly<Record<string, number>>): Error {
    return damaged(key, { ...values, offset: this.base + this.at });
  }

  /** Skips `count` bytes and returns where they start. */
  skip(count: number): number {
    const from = this.at;
    const to = from + count;
    if (to > this.bytes.length) {
      this.needed = to;
      throw RDB_NEED_MORE_BYTES_ERROR;
    }
    this.at = to;
    return from;
  }

  byte(): number {
    if (this.at >= this.bytes.length) {
      this.needed = this.at + 1;
      throw RDB_NEED_MORE_BYTES_ERROR;
    }
    const value = this.bytes[this.at]!;
    this.at += 1;
    return value;
  }

  /** Reads a length or a plain number in the variable form of Redis. */
  length(): number {
    const first = this.byte();
    if (first < 0x40) return first;
    if (first < 0x80) return ((first & 0x3f) << 8) | this.byte();
    if (first === 0x80) return this.bytes.readUInt32BE(this.skip(4));
    if (first === 0x81) return this.#number(this.bytes, this.skip(8));
    throw this.fail('damage.length-has-unknown-form');
  }

  /** Like {@link length}, for numbers that may use all 64 bits and whose value does not matter. */
  skipNumber(): void {
    const first = this.byte();
    if (first < 0x40) return;
    if (first < 0x80) this.skip(1);
    else if (first === 0x80) this.skip(4);
    else if (first === 0x81) this.skip(8);
    else throw this.fail('damage.number-has-unknown-form');
  }

  /** The whole 64-bit number, for ids of modules. */
  number64(): bigint {
    const first = this.byte();
    if (first < 0x40) return BigInt(first);
    if (first < 0x80) return BigInt(((first & 0x3f) << 8) | this.byte());
    if (first === 0x80) return BigInt(this.bytes.readUInt32BE(this.skip(4)));
    if (first === 0x81) return this.bytes.readBigUInt64BE(this.skip(8));
    throw this.fail('damage.number-has-unknown-form');
  }

  skipString(): void {
    this.skip(this.stringBytes());
  }

  /** Reads the head of a string and returns how many bytes follow. */
  stringBytes(): number {
    const first = this.byte();
    if (first < 0x40) return first;
    if (first < 0x80) return ((first & 0x3f) << 8) | this.byte();
    if (first === 0x80) return this.bytes.readUInt32BE(this.skip(4));
    if (first === 0x81) return this.#number(this.bytes, this.skip(8));
    if (first <= 0xc2 && first >= 0xc0) return 1 << (first & 3);
    if (first === 0xc3) return this.#packedBytes();
    throw this.fail('damage.string-has-unknown-form');
  }

  /** Reads the head of the next string. `storedBytes` follow, which unpack to `bytes`. A small number comes as text. */
  stringHead():
    | { readonly text: Buffer }
    | { readonly storedBytes: number; readonly bytes: number; readonly isPacked: boolean } {
    const first = this.byte();
    if (first === 0xc3) {
      const storedBytes = this.length();
      return { storedBytes, bytes: this.length(), isPacked: true };
    }
    this.at -= 1;
    if (first >= 0xc0) return { text: this.string() };
    const storedBytes = this.length();
    return { storedBytes, bytes: storedBytes, isPacked: false };
  }

  /** The next string, without a copy where it is stored as it is. */
  borrowedString(): Buffer {
    if ((this.bytes[this.at] ?? 0) >= 0xc0) return this.string();
    return this.bytes.subarray(this.skip(this.length()), this.at);
  }

  /** Copies and unpacks the next string. */
  string(): Buffer {
    const first = this.byte();
    if (first >= 0xc0) {
      if (first === 0xc0) return Buffer.from(String(this.bytes.readInt8(this.skip(1))));
      if (first === 0xc1) return Buffer.from(String(this.bytes.readInt16LE(this.skip(2))));
      if (first === 0xc2) return Buffer.from(String(this.bytes.readInt32LE(this.skip(4))));
      if (first !== 0xc3) throw this.fail('damage.string-has-unknown-form');
      const packedLength = this.length();
      const length = this.length();
      if (length > MAX_UNPACKED_BYTES) throw this.fail('damage.packed-string-longer-can-be');
      const from = this.skip(packedLength);
      return unpackLzf(this.bytes.subarray(from, this.at), length);
    }
    this.at -= 1;
    const length = this.length();
    const from = this.skip(length);
    return Buffer.from(this.bytes.subarray(from, this.at));
  }

  #packedBytes(): number {
    const packedLength = this.length();
    const length = this.length();
    if (length > packedLength * LZF_MAX_GROWTH) throw this.fail('damage.packed-string-says-longer-can');
    return packedLength;
  }

  #number(bytes: Buffer, from: number): number {
    const value = bytes.readBigUInt64BE(from);
    if (value > BigInt(Number.MAX_SAFE_INTEGER)) throw this.fail('damage.length-larger-anything-exists');
    return Number(value);
  }
}
