// The one way to write many keys. A server confirms writes that its replicas may not have yet, so they can be made only inside
// `KeyWriter.write`, which notices a failover or a restart and sends them again.

import type { Clock } from '../../../../shared/clock.ts';
import { discardAs } from '../../../../shared/errors/discard.ts';
import { isUnanswered, retry } from '../../../../shared/errors/retry.ts';
import { appError } from '../../../kit/app-error.ts';
import { SlotOwners } from '../keys/slot-owners.ts';
import { WHILE_LATE } from '../reading/read-with-retry.ts';
import type { RedisAccess } from '../redis-access.ts';
import { readDoubtfulSlots } from './doubtful-slots.ts';
import { FailoverWatch } from './failover-watch.ts';
import { KeyCommandBatcher } from './key-batches.ts';
import { FAILOVER_PATIENCE_MS, KeyReader } from './key-reader.ts';
import { KeyWrites, type WriteTarget } from './key-writes.ts';
import { MemoryBudget, RESERVED_MEMORY_SHARE } from './memory-budget.ts';
import { readSizeLimits, readTargetRdbFormat } from './write-limits.ts';
import type { UndoSaver } from '../../undo.ts';
import { SavingWrites } from './saving-writes.ts';

export interface KeyWriterOptions {
  readonly redis: RedisAccess;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Saves what the writes replace. Null for temporary servers, for a job that saves by itself, and if the operator has declined it. */
  readonly undo: UndoSaver | null;
  /**
   * How full it may make a server. By default it leaves a share of maxmemory to clients. `up-to-limit` is for a job whose plan has promised
   * all of it, and `beyond-limit` for one whose operator has accepted evictions.
   */
  readonly fills?: 'up-to-limit' | 'beyond-limit';
  /** It may begin from a reading of this age. A failover since then counts as one during its first round, which is repeated. */
  readonly maxAgeMs?: number;
}

export interface OpenKeyWrites extends AsyncDisposable {
  readonly writes: KeyWrites;
  /** Waits for the answers, and briefly for the replicas. `lost`: a failover or a restart may have taken writes back. */
  confirm(): Promise<'replicated' | 'unreplicated' | 'lost'>;
}

const MAX_ROUNDS = 3;
const PAUSE_MS = 200;

export class KeyWriter {
  readonly #options: KeyWriterOptions;
  readonly #target: WriteTarget;
  readonly #failovers: FailoverWatch;

  private constructor(options: KeyWriterOptions, target: WriteTarget, failovers: FailoverWatch) {
    this.#options = options;
    this.#target = target;
    this.#failovers = failovers;
  }

  static async open(options: KeyWriterOptions, known?: SlotOwners): Promise<KeyWriter> {
    const { redis, clock, signal, fills, maxAgeMs = 0 } = options;
    const reading = await retry(() => redis.read({ isExact: true, maxAgeMs }), WHILE_LATE);
    const owners = known ?? new SlotOwners(redis, reading);
    known?.update(reading);
    const patiently = <Result>(work: () => Promise<Result>): Promise<Result> =>
      retry(work, {
        clock,
        signal,
        withinMs: FAILOVER_PATIENCE_MS,
        pauseMs: PAUSE_MS,
        mayRepeat: isUnanswered,
        renew: () => owners.refresh().catch(discardAs('tried-again')), // the next try says what is wrong
      });
    const budget = fills === 'beyond-limit' ? null : new MemoryBudget(redis, owners, fills ? 0 : RESERVED_MEMORY_SHARE);
    const [form, sizes] = await patiently(() =>
      Promise.all([readTargetRdbFormat(redis, owners.nodes), readSizeLimits(redis, owners.nodes), budget?.refresh()]),
    );
    const failovers = new FailoverWatch({ redis, owners, clock, signal }, reading);
    return new KeyWriter(options, { redis, owners, form, sizes, budget, patiently }, failovers);
  }

  /** A failover came while replicas lacked writes that an earlier call had reported as kept. */
  get mayHaveLostEarlier(): boolean {
    return this.#failovers.mayHaveLostEarlier;
  }

  /** Differs after a failover or a restart. Null if a primary does not tell its replication id. */
  get primariesId(): string | null {
    return this.#failovers.primariesId;
  }

  /** Resolves when the writes of `work` are answered, and no failover can be seen to have lost them. `work` must be safe to repeat, and can ask `writes.mayBeLost`. */
  async write<Result>(work: (writes: KeyWrites, round: number) => Promise<Result>): Promise<Result> {
    const before = this.#failovers.reading;
    let doubtful: ReadonlySet<number> | null = null;
    for (let round = 1; round <= MAX_ROUNDS; round += 1) {
      const { result, isKept } = await this.#round((writes) => work(writes, round), false, doubtful);
      if (isKept) return result;
      doubtful = await readDoubtfulSlots(this.#options, before);
      await this.#target.owners.refresh().catch(discardAs('tried-again')); // the next command says what is wrong
    }
    throw appError('conflict', 'redis.failovers-lose-writes', {}, { retryable: false });
  }

  /** For commands that must not arrive twice. One whose answer was lost gets no result. Returns false if a failover may have lost any. */
  async writeOnce(work: (writes: KeyWrites) => Promise<void>): Promise<boolean> {
    return (await this.#round(work, true)).isKept;
  }

  /** For a job that writes for days, and repairs by itself what a failover has lost. */
  openWrites(sendsOnce = false, doubtful: ReadonlySet<number> | null = null): OpenKeyWrites {
    const { redis, clock, signal, undo } = this.#options;
    const { owners } = this.#target;
    const stack = new AsyncDisposableStack();
    const reader = stack.use(new KeyReader(redis, signal, owners));
    const batches = stack.use(new KeyCommandBatcher({ redis, clock, signal, owners, sendsOnce }));
    const saving = stack.use(undo ? new SavingWrites(undo.saveKeys, reader, clock) : null);
    const writes = new KeyWrites(this.#target, batches, reader, saving, doubtful);
    return {
      writes,
      confirm: async () => {
        await writes.flush();
        if (!(await this.#failovers.isKept(batches.pipes))) return 'lost';
        return this.#failovers.isReplicated ? 'replicated' : 'unreplicated';
      },
      [Symbol.asyncDispose]: () => stack.disposeAsync(),
    };
  }

  async #round<Result>(
    work: (writes: KeyWrites) => Promise<Result>,
    sendsOnce: boolean,
    doubtful: ReadonlySet<number> | null = null,
  ) {
    await using open = this.openWrites(sendsOnce, doubtful);
    const result = await work(open.writes);
    return { result, isKept: (await open.confirm()) !== 'lost' };
  }
}

/** For a job that writes once. */
export async function writingKeys<Result>(
  options: KeyWriterOptions,
  work: (writes: KeyWrites, round: number) => Promise<Result>,
): Promise<Result> {
  return (await KeyWriter.open(options)).write(work);
}
