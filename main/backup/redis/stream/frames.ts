// The file of a piece is a row of frames: a time (6 bytes), a length (4 bytes), and that many bytes of the stream. Two files that follow each
// other are therefore merged by writing one after the other.

export const FRAME_HEAD_BYTES = 10;

export function writeFrameHead(target: Buffer, at: number, atMs: number, bytes: number): void {
  target.writeUIntBE(atMs, at, 6);
  target.writeUInt32BE(bytes, at + 6);
}

/** Bytes of a stream that arrived together. They begin and end anywhere, also inside a command: its time is that of its last byte. */
export interface Arrival {
  readonly atMs: number;
  readonly bytes: Buffer;
}

/** Takes a file in portions of any size. A frame that lies in two portions is returned in two parts. */
export class FrameReader {
  readonly #head = Buffer.alloc(FRAME_HEAD_BYTES);
  #headBytes = 0;
  #left = 0;

  *push(portion: Buffer): Generator<Arrival> {
    for (let at = 0; at < portion.length;) {
      if (this.#left === 0) {
        const copied = portion.copy(this.#head, this.#headBytes, at, at + FRAME_HEAD_BYTES - this.#headBytes);
        at += copied;
        this.#headBytes = (this.#headBytes + copied) % FRAME_HEAD_BYTES;
        if (this.#headBytes === 0) this.#left = this.#head.readUInt32BE(6);
        continue;
      }
      const bytes = portion.subarray(at, at + this.#left);
      at += bytes.length;
      this.#left -= bytes.length;
      yield { atMs: this.#head.readUIntBE(0, 6), bytes };
    }
  }
}
