// The file of a piece is a row of frames: a time (6 bytes), a length (4 bytes), and that many bytes of the stream. Two files that follow each
// other are therefore merged by writing one after the other.

const FRAME_HEAD_BYTES = 10;

/** Bytes of a stream that arrived together. They begin and end anywhere, also inside a command: its time is that of its last byte. */
export interface ReplicationFrame {
  readonly atMs: number;
  readonly bytes: Buffer;
  /** The real names of commands that the server's `rename-command` has changed. */
  readonly renamed?: Readonly<Record<string, string>>;
}

/** Takes a file in portions of any size. A frame that lies in two portions is returned in two parts. */
export class ReplicationFrameReader {
  readonly #head = Buffer.alloc(FRAME_HEAD_BYTES);
  #headBytes = 0;
  #left = 0;

  *push(portion: Buffer): Generator<ReplicationFrame> {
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

const BLOCK_BYTES = 256 * 1024;

/** Gathers frames in memory. */
export class ReplicationFrameBuffer {
  readonly #blocks: Buffer<ArrayBuffer>[] = [];
  /** Of the last block. */
  #used = BLOCK_BYTES;

  get sizeBytes(): number {
    return (this.#blocks.length - 1) * BLOCK_BYTES + this.#used;
  }

  /** Copies the bytes. */
  add(atMs: number, bytes: Buffer): void {
    const head = Buffer.allocUnsafe(FRAME_HEAD_BYTES);
    head.writeUIntBE(atMs, 0, 6);
    head.writeUInt32BE(bytes.length, 6);
    this.#append(head);
    this.#append(bytes);
  }

  *blocks(): Generator<Buffer> {
    for (const block of this.#blocks) yield block === this.#blocks.at(-1) ? block.subarray(0, this.#used) : block;
  }

  /** Frees the memory at once. The garbage collector might keep it for long. */
  free(): void {
    for (const { buffer } of this.#blocks.splice(0)) buffer.transfer(0);
    this.#used = BLOCK_BYTES;
  }

  #append(bytes: Buffer): void {
    for (let at = 0; at < bytes.length;) {
      if (this.#used === BLOCK_BYTES) {
        this.#blocks.push(Buffer.allocUnsafeSlow(BLOCK_BYTES));
        this.#used = 0;
      }
      const copied = bytes.copy(this.#blocks.at(-1)!, this.#used, at);
      this.#used += copied;
      at += copied;
    }
  }
}
