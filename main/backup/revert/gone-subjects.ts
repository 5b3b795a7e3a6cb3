// The documents or keys that a drop or a flush took, and that the log names nowhere before it. The backup has their old values, so they
// are read from its files as their turn comes, and need neither the index nor a replay.

import { limits } from '../../../shared/limits.ts';
import type { LazyList } from './lazy-list.ts';
import type { RevertSubject } from './merge.ts';
import { isTurnOver, nextTurn } from '../continuous/turns.ts';

export interface GoneValue {
  readonly container: string;
  readonly id: Buffer;
  /** A document, or the DUMP of a key. */
  readonly bytes: Buffer;
  readonly expiresAtMs: number | null;
  /** Of the drop or the flush. */
  readonly position: number;
}

type MakeValue<Value> = (bytes: Buffer, expiresAtMs: number | null) => Value;

export class GoneSubjects<Value> implements AsyncDisposable {
  /** The change set counts them while it loads. */
  size = 0;
  readonly #read: () => AsyncGenerator<readonly GoneValue[]>;
  readonly #makeValue: MakeValue<Value>;
  #portions: AsyncGenerator<readonly GoneValue[]> | undefined;
  #portion: readonly GoneValue[] = [];
  #at = 0;
  #taken = 0;

  /** `read` yields the same values in the same order each time, so that a resumed run finds its place. */
  constructor(read: () => AsyncGenerator<readonly GoneValue[]>, makeValue: MakeValue<Value>) {
    this.#read = read;
    this.#makeValue = makeValue;
  }

  /** As `RevertChangeSet.batchAfter`. Their numbers begin after `offset`. */
  async batchAfter(after: number, most: number, offset: number): Promise<LazyList<RevertSubject<Value>>> {
    if (after - offset < this.#taken) await this[Symbol.asyncDispose]();
    this.#portions ??= this.#read();
    const last = Math.min(this.size, after - offset + Math.min(most, limits.revertGoneSubjects));
    const batch = new GoneBatch(after + 1, this.#makeValue);
    while (this.#taken < last && batch.sizeBytes <= limits.revertBatchBytes) {
      const gone = this.#portion[this.#at++];
      if (gone === undefined) {
        if (isTurnOver()) await nextTurn();
        const next = await this.#portions.next();
        if (next.done) throw new RangeError('The backup has fewer values than it had when they were counted');
        [this.#portion, this.#at] = [next.value, 0];
      } else if (offset + (this.#taken += 1) > after) batch.add(gone);
    }
    return batch;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#portions?.return(undefined);
    [this.#portions, this.#portion, this.#at, this.#taken] = [undefined, [], 0, 0];
  }
}

/** Holds its subjects in columns, so that it has no object for each of them. */
class GoneBatch<Value> implements LazyList<RevertSubject<Value>> {
  length = 0;
  sizeBytes = 0;
  readonly #firstNumber: number;
  readonly #makeValue: MakeValue<Value>;
  readonly #containers: string[] = [];
  readonly #ids = new PackedBuffers();
  readonly #values = new PackedBuffers();
  readonly #expiries: (number | null)[] = [];
  readonly #positions: number[] = [];

  constructor(firstNumber: number, makeValue: MakeValue<Value>) {
    this.#firstNumber = firstNumber;
    this.#makeValue = makeValue;
  }

  add({ container, id, bytes, expiresAtMs, position }: GoneValue): void {
    this.#containers.push(container);
    this.#ids.push(id);
    this.#values.push(bytes);
    this.#expiries.push(expiresAtMs);
    this.#positions.push(position);
    this.length += 1;
    this.sizeBytes += id.length + bytes.length;
  }

  at(index: number): RevertSubject<Value> {
    const before = this.#makeValue(this.#values.at(index), this.#expiries[index]!);
    return {
      number: this.#firstNumber + index,
      container: this.#containers[index]!,
      id: this.#ids.at(index),
      changes: [{ before, after: null, position: this.#positions[index]! }],
      isGone: true,
    };
  }
}

/** Copies small buffers into blocks, and keeps the others as they are. */
class PackedBuffers {
  /** For each buffer: its block, and where it begins and ends there. */
  readonly #blocks: Buffer[] = [];
  readonly #bounds: number[] = [];
  #open = Buffer.alloc(0);
  #filled = 0;

  push(bytes: Buffer): void {
    if (bytes.length >= limits.revertPackedBytes) {
      this.#blocks.push(bytes);
      this.#bounds.push(0, bytes.length);
      return;
    }
    // A subject that waits for another try keeps its block alive, so the blocks are small.
    if (this.#filled + bytes.length > this.#open.length)
      [this.#open, this.#filled] = [Buffer.allocUnsafeSlow(4 * limits.revertPackedBytes), 0];
    this.#open.set(bytes, this.#filled);
    this.#blocks.push(this.#open);
    this.#bounds.push(this.#filled, (this.#filled += bytes.length));
  }

  at(index: number): Buffer {
    return this.#blocks[index]!.subarray(this.#bounds[2 * index], this.#bounds[2 * index + 1]);
  }
}
