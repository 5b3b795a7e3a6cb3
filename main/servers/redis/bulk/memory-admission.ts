// Holds back the writes for which the memory budget has run out, reads the servers again, and then sends or refuses each.

import { limits } from '../../../../shared/limits.ts';
import { estimateMemoryBytes } from '../rdb/memory-estimate.ts';
import type { EncodedRdbValue } from '../rdb/older-form.ts';
import { decodeDumpPayload } from '../rdb/restore-payload.ts';
import type { KeyPlace } from './command-batch.ts';
import type { KeyCommandBatcher } from './key-batches.ts';
import type { KeyReader } from './key-reader.ts';
import type { MemoryBudget } from './memory-budget.ts';
import { batchesBySize } from './node-reader.ts';
import type { KeyRefusal, OnWritten } from './refused-keys.ts';

interface Write extends KeyPlace {
  needBytes: number;
  /** Given if the key's present value is unknown. Replacing one takes less memory, and keeping it takes none. */
  readonly restores?: { readonly replaces: boolean; readonly payloadBytes: number };
  readonly onResult: OnWritten;
}

interface WaitingWrite extends Write {
  readonly send: () => Promise<void> | undefined;
}

export interface TargetMemory {
  /** Null if evictions are accepted. */
  readonly budget: MemoryBudget | null;
  /** Repeats a reading during a failover. */
  readonly patiently: <Result>(work: () => Promise<Result>) => Promise<Result>;
}

export const NO_MEMORY: KeyRefusal = { why: 'memory', detail: 'maxmemory' };

/** A server reads a long argument into a buffer of its own, which counts as used memory until the command has run. */
const bufferBytesOf = (payloadBytes: number): number => (payloadBytes < 32 * 1024 ? 0 : payloadBytes);

/** At the peak, while the server holds both the command and the new key. */
export const memoryNeedOf = (key: Buffer, value: EncodedRdbValue, allBytes = value.value.length): number =>
  key.length + estimateMemoryBytes(value, allBytes) + bufferBytesOf(allBytes);

export class MemoryAdmission {
  readonly #target: TargetMemory;
  readonly #batches: KeyCommandBatcher;
  readonly #reader: KeyReader;
  readonly #waiting: WaitingWrite[] = [];
  #waitingBytes = 0;
  #flushing: Promise<void> = Promise.resolve();

  constructor(target: TargetMemory, batches: KeyCommandBatcher, reader: KeyReader) {
    this.#target = target;
    this.#batches = batches;
    this.#reader = reader;
  }

  /** True if the write may be sent at once. Otherwise it has to `wait`. */
  admits(key: Buffer, bytesOf: () => number): boolean {
    const { budget } = this.#target;
    return budget === null || (!budget.isExpired && budget.admit(key, bytesOf));
  }

  /** `heldBytes`: what the write keeps in this process meanwhile. */
  wait(write: WaitingWrite, heldBytes: number): Promise<void> | undefined {
    this.#waitingBytes += heldBytes;
    const isFull = this.#waiting.push(write) >= limits.pipelineCommands || this.#waitingBytes >= limits.pipelineBytes;
    return isFull ? this.flush() : undefined;
  }

  /** Returns whether it may be sent now. Otherwise it has got its result. */
  async admitNow(write: Write): Promise<boolean> {
    let isAdmitted = this.admits(write.key, () => write.needBytes);
    if (isAdmitted) return true;
    this.#waiting.push({ ...write, send: () => void (isAdmitted = true) });
    await this.flush();
    return isAdmitted;
  }

  hasRoom(key: Buffer, needBytes: number): Promise<boolean> {
    return this.admitNow({ key, database: 0, needBytes, onResult: () => undefined });
  }

  flush(): Promise<void> {
    const writes = this.#waiting.splice(0);
    this.#waitingBytes = 0;
    return (this.#flushing = this.#flushing.then(() => this.#admitAll(writes)));
  }

  /** Estimates are generous, so the servers are read again for as long as some more writes fit. */
  async #admitAll(writes: readonly WaitingWrite[]): Promise<void> {
    const { budget, patiently } = this.#target;
    for (let [left, isFirst] = [writes, true]; budget && left.length > 0; isFirst = false) {
      budget.expire();
      await this.#batches.finish();
      await patiently(() => budget.refresh());
      const { fitting = [], others = [] } = Object.groupBy(left, ({ key, needBytes }) =>
        budget.admit(key, () => needBytes) ? 'fitting' : 'others',
      );
      for (const { send } of fitting) await send();
      left = isFirst ? await this.#countPresentValues(others) : others;
      if (isFirst || fitting.length > 0) continue;
      for (const { key, onResult } of left) onResult(NO_MEMORY, () => key, false);
      return;
    }
  }

  /** Lowers each need by the value that it replaces, which is measured in the same way. Returns the writes that remain. */
  async #countPresentValues(writes: readonly WaitingWrite[]): Promise<readonly WaitingWrite[]> {
    const keysOf = (some: readonly Write[]): readonly Buffer[] => some.map(({ key }) => key);
    const kept = new Set<Write>();
    const restoring = writes.filter(({ restores }) => restores);
    for (const [database, own] of Map.groupBy(restoring, (each) => each.database)) {
      const exist = await this.#reader.exist(database, keysOf(own));
      const present = own.filter((_, index) => exist[index]);
      for (const write of present) if (!write.restores!.replaces) kept.add(write);
      const replacing = present.filter((write) => !kept.has(write));
      const sizes = await this.#reader.sizes(database, keysOf(replacing));
      for (const { batch, isLarge } of batchesBySize(replacing, sizes)) {
        const values = isLarge ? [] : await this.#reader.read(database, keysOf(batch));
        for (const [index, write] of batch.entries()) {
          const dump = values[index]?.dump;
          const ofValue = dump ? write.key.length + estimateMemoryBytes(decodeDumpPayload(dump)) : 0;
          const presentBytes = isLarge ? sizes[replacing.indexOf(write)]! : ofValue;
          write.needBytes = Math.max(write.needBytes - presentBytes, bufferBytesOf(write.restores!.payloadBytes));
        }
      }
    }
    for (const { key, onResult } of kept) onResult('exists', () => key, false);
    return writes.filter((write) => !kept.has(write));
  }
}
