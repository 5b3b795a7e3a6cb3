// Lets many small collections be worked on side by side, but only two large ones. Memory and the load on the server then stay the same,
// however many lanes there are.

import { limits } from '../../../../shared/limits.ts';

/** While one waits for the server or the disk, the other one has its turn. */
export const LARGE_COLLECTIONS_AT_ONCE = 2;

export class ByteBudget {
  #freeBytes = LARGE_COLLECTIONS_AT_ONCE * limits.largeCollectionBytes;
  readonly #waiting: { readonly bytes: number; begin(): void }[] = [];

  /** Work begins in the order of the calls. A collection of unknown size counts as large. */
  async during<Result>(
    sizeBytes: number | undefined,
    signal: AbortSignal,
    work: () => Promise<Result>,
  ): Promise<Result> {
    const bytes = Math.min(sizeBytes ?? Infinity, limits.largeCollectionBytes);
    await new Promise<void>((begin) => {
      this.#waiting.push({ bytes, begin });
      this.#admit();
    });
    try {
      signal.throwIfAborted();
      return await work();
    } finally {
      this.#freeBytes += bytes;
      this.#admit();
    }
  }

  #admit(): void {
    while (this.#waiting[0] && this.#waiting[0].bytes <= this.#freeBytes) {
      const next = this.#waiting.shift()!;
      this.#freeBytes -= next.bytes;
      next.begin();
    }
  }
}

/** Over a slow link a cursor waits for its round trip and for the server about three times as long as its batch is on the wire. */
export const RANGE_CURSORS = 4;

/** Lets the large collections of a backup share {@link RANGE_CURSORS}, each of which holds two batches and a chunk. */
export class CursorBudget {
  readonly #bytes = new ByteBudget();

  during(signal: AbortSignal, read: () => Promise<void>): Promise<void> {
    return this.#bytes.during((LARGE_COLLECTIONS_AT_ONCE * limits.largeCollectionBytes) / RANGE_CURSORS, signal, read);
  }
}
