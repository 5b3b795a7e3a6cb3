// CRC-64 as Redis writes it at the end of every RDB and DUMP payload: Jones polynomial, reflected, no final xor.

import { crc64Loop, type Crc64Loop } from './crc64-loop.ts';

const OF_REDIS = crc64Loop(0x95ac9329ac4bc9b5n);

/** Writes the checksum of `bytes[from, to)` behind them. It makes no object, as a restore needs one for every key. */
export function appendCrc64(bytes: Buffer, from: number, to: number): void {
  const { checksum } = OF_REDIS;
  checksum[0] = checksum[1] = 0;
  OF_REDIS.update(bytes, from, to);
  bytes.writeInt32LE(checksum[0], to);
  bytes.writeInt32LE(checksum[1], to + 4);
}

/** `update` accepts bytes in any portions. */
export class Crc64 {
  readonly #loop: Crc64Loop;
  #low: number;
  #high: number;

  /** Others count with another polynomial, and begin with all bits set (`start` -1). */
  constructor(loop = OF_REDIS, start: 0 | -1 = 0) {
    this.#loop = loop;
    this.#low = start;
    this.#high = start;
  }

  update(bytes: Uint8Array, from = 0, to = bytes.length): this {
    const { checksum } = this.#loop;
    checksum[0] = this.#low;
    checksum[1] = this.#high;
    this.#loop.update(bytes, from, to);
    this.#low = checksum[0];
    this.#high = checksum[1];
    return this;
  }

  /** 8 bytes, little endian, as Redis stores it. */
  digest(): Buffer {
    const bytes = Buffer.allocUnsafe(8);
    bytes.writeInt32LE(this.#low, 0);
    bytes.writeInt32LE(this.#high, 4);
    return bytes;
  }
}
