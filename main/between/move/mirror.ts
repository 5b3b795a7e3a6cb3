// Keeps a `MirrorSession` running. Whatever fails, the remedy is the same: a new session begins at the last checkpoint.

import type { AppError } from '../../../shared/errors.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import type { MovedSystem, MoveProgress } from '../../../shared/model/move.ts';
import { monotonicClock } from '../../kit/system-clock.ts';
import { unlessAborted } from '../../kit/within-time.ts';
import { MirrorSession, type MirrorCheckpoint, type MirrorOptions } from './mirror-session.ts';

const REOPEN_MS = 500;

export class Mirror {
  readonly system: MovedSystem;
  readonly #options: MirrorOptions<unknown>;
  #running: { readonly session: MirrorSession; readonly signal: AbortSignal } | null = null;
  #opening = Promise.withResolvers<void>();
  #last: MoveProgress | null = null;
  #failure: { readonly error: AppError; readonly atMs: number } | null = null;

  constructor(options: MirrorOptions<unknown>) {
    this.system = options.system;
    this.#options = options;
  }

  /** Runs until the target's signal aborts. After any failure it begins again at its checkpoint. */
  async run(): Promise<void> {
    const { signal } = this.#options.target;
    while (!signal.aborted) {
      await this.#runSession().catch((thrown: unknown) => {
        if (!signal.aborted) this.#failure = { error: this.#options.toError(thrown), atMs: monotonicClock.now() };
      });
      await monotonicClock.sleep(REOPEN_MS, signal).catch(discardAs('wait-ended'));
    }
  }

  async #runSession(): Promise<void> {
    const ended = new AbortController();
    const signal = AbortSignal.any([this.#options.target.signal, ended.signal]);
    const session = new MirrorSession({ ...this.#options, target: { ...this.#options.target, signal } });
    const opening = this.#opening;
    try {
      await using channel = await session.open();
      this.#running = { session, signal };
      opening.resolve();
      const tasks = [channel.follow(), session.copyInRounds(), session.keepUp()];
      await Promise.race(tasks).catch((thrown: unknown) => ended.abort(this.#options.toError(thrown)));
      this.#last = this.progress();
      [this.#running, this.#opening] = [null, Promise.withResolvers()];
      // The next session may begin only when nothing of this one can arrive any more.
      await Promise.allSettled(tasks);
      signal.throwIfAborted();
    } catch (thrown) {
      ended.abort(thrown);
      [this.#running, this.#opening] = [null, this.#opening === opening ? Promise.withResolvers() : this.#opening];
      opening.promise.catch(discardAs('reported'));
      opening.reject(this.#options.toError(thrown));
      throw thrown;
    }
  }

  /** Null until it has something to say. */
  progress(): MoveProgress | null {
    const { system } = this;
    // A failure counts until a session has outlasted the pause after it several times.
    const isFailing = this.#failure && (!this.#running || monotonicClock.now() - this.#failure.atMs < 4 * REOPEN_MS);
    const error = isFailing ? this.#failure!.error.toData() : null;
    if (this.#running) return { ...this.#running.session.progress(), system, error };
    const nothing = { phase: 'copying', done: 0, waiting: 0, obstacles: [], crossSlot: null } as const;
    return error && { ...(this.#last ?? nothing), system, lagMs: null, pauseMs: null, error };
  }

  async #inSession<Result>(
    signal: AbortSignal,
    work: (session: MirrorSession, signal: AbortSignal) => Promise<Result>,
  ) {
    while (!this.#running) await unlessAborted(signal, this.#opening.promise);
    const either = AbortSignal.any([signal, this.#running.signal]);
    return unlessAborted(either, work(this.#running.session, either));
  }

  /** Waits until the target's replicas have every write from before the call. Returns about how long the pause of a switch would be. */
  catchUp(signal: AbortSignal): Promise<number> {
    return this.#inSession(
      signal,
      async (session, either) => (await session.catchUp(false, either)) + session.channel.finalWorkMs,
    );
  }

  drain(signal: AbortSignal): Promise<MirrorCheckpoint> {
    return this.#inSession(signal, (session, either) => session.drain(either));
  }
}
