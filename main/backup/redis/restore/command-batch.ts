// Commands on one key each, encoded one after another into one piece of memory. A restore sends millions, and a buffer for each would
// cost more time in the garbage collector than the server needs to execute them.

import { RespCommandWriter } from '../../../servers/redis/wire/command-writer.ts';

export interface KeyCommand<Note> {
  /** Copied at once, so it may be borrowed. */
  readonly key: Buffer;
  readonly database: number;
  /** What stands before the key: see `respCommandHeader`. */
  readonly head: Buffer;
  /** Writes the arguments behind the key. It is called at once. */
  readonly rest?: (out: RespCommandWriter) => void;
  /** Default: the reply is short. */
  readonly replyBytes?: number;
  /** Comes back with the reply. It must not refer to borrowed memory. */
  readonly note: Note;
}

export class KeyCommandBatch<Note> {
  readonly #out = new RespCommandWriter();
  /** For each command: where its key begins and ends, and where it ends itself. */
  readonly #places: number[] = [];
  readonly #notes: (Note | undefined)[] = [];
  #count = 0;
  #replyBytes = 0;

  get count(): number {
    return this.#count;
  }

  get bytes(): Buffer {
    return this.#out.written();
  }

  /** Of its commands and their replies. */
  get sizeBytes(): number {
    return this.#out.at + this.#replyBytes;
  }

  add({ key, head, rest, replyBytes = 0, note }: KeyCommand<Note>): void {
    this.#replyBytes += replyBytes;
    const out = this.#out;
    out.raw(head);
    out.argument(key);
    const keyEnd = out.at - 2;
    rest?.(out);
    const index = this.#count++;
    this.#places[3 * index] = keyEnd - key.length;
    this.#places[3 * index + 1] = keyEnd;
    this.#places[3 * index + 2] = out.at;
    this.#notes[index] = note;
  }

  noteAt(index: number): Note {
    return this.#notes[index] as Note;
  }

  /** Like `wireAt`: valid until the batch is cleared. */
  keyAt(index: number): Buffer {
    return this.#out.bytes.subarray(this.#places[3 * index], this.#places[3 * index + 1]);
  }

  wireAt(index: number): Buffer {
    return this.#out.bytes.subarray(this.#places[3 * index - 1] ?? 0, this.#places[3 * index + 2]);
  }

  /** Keeps its memory for the next commands. The lists too: they outlive the young generation, and new ones would fill the old one. */
  clear(): void {
    this.#out.at = 0;
    this.#notes.fill(undefined);
    this.#count = 0;
    this.#replyBytes = 0;
  }
}
