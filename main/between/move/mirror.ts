// Keeps a `MirrorSession` running. Whatever fails, the remedy is the same: a new session begins at the last checkpoint.

import type { AppError } from '../../../shared/errors.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import type { MovedSystem, MoveProgress } from '../../../shared/model/move.ts';
import { monotonicClock } from '../../kit/system-clock.ts';
import { unlessAborted } from '../../kit/within-time.ts';
import { MirrorSession, type MirrorCheckpoint, type MirrorOptions } from './mirror-session.ts';

const REOPEN_MS = 500;
/** A failover or a restart is over by then, and needs nobody. */
const PASSING_MS = 20_000;
/** A failure is over when a session has lasted so long after it. */
const RECOVERED_MS = 5000;

interface Running {
  readonly session: MirrorSession;
  readonly signal: AbortSignal;
}

export class Mirror {
  readonly system: MovedSystem;
  readonly #options: MirrorOptions<unknown>;
  /** Settles when the next session has opened, or could not. */
  #next = Promise.withResolvers<Running>();
  #running: Running | null = null;
  #openedMs = 0;
  #last: MoveProgress;
  #failure: { readonly error: AppError; readonly sinceMs: number } | null = null;

  /** `last` is what the previous follower has reported. */
  constructor(options: MirrorOptions<unknown>, last: MoveProgress) {
    [this.system, this.#options, this.#last] = [options.system, options, last];
  }

  /** Runs until the target's signal aborts. */
  async run(): Promise<void> {
    const { signal } = this.#options.target;
    while (!signal.aborted) {
      const opening = this.#next;
      opening.promise.catch(discardAs('reported'));
      await this.#runSession().catch((thrown: unknown) => {
        const error = this.#options.toError(thrown);
        this.#failure = { error, sinceMs: this.#failure?.sinceMs ?? monotonicClock.now() };
        opening.reject(error);
      });
      if (this.#next === opening) this.#next = Promise.withResolvers();
      await monotonicClock.sleep(REOPEN_MS, signal).catch(discardAs('wait-ended'));
    }
  }

  async #runSession(): Promise<void> {
    const ended = new AbortController();
    const signal = AbortSignal.any([this.#options.target.signal, ended.signal]);
    const session = new MirrorSession({ ...this.#options, target: { ...this.#options.target, signal } });
    await using channel = await session.open();
    [this.#running, this.#openedMs] = [{ session, signal }, monotonicClock.now()];
    this.#next.resolve(this.#running);
    const tasks = [channel.follow(), session.copyInRounds(), session.keepUp()];
    await Promise.race(tasks).catch((thrown: unknown) => ended.abort(this.#options.toError(thrown)));
    [this.#last, this.#running, this.#next] = [this.progress(), null, Promise.withResolvers()];
    // The next session may begin only when nothing of this one can arrive any more.
    await Promise.allSettled(tasks);
    ended.signal.throwIfAborted();
  }

  progress(): MoveProgress {
    const [{ system }, nowMs] = [this, monotonicClock.now()];
    if (this.#running && nowMs - this.#openedMs > RECOVERED_MS) this.#failure = null;
    const { error: cause, sinceMs = nowMs } = this.#failure ?? {};
    const error = cause && (!cause.retryable || nowMs - sinceMs > PASSING_MS) ? cause.toData() : null;
    if (this.#running) return { ...this.#running.session.progress(), system, error };
    return { ...this.#last, system, lagMs: null, pauseMs: null, error };
  }

  async #inSession<Result>(
    signal: AbortSignal,
    work: (session: MirrorSession, signal: AbortSignal) => Promise<Result>,
  ) {
    const running = await unlessAborted(signal, this.#next.promise);
    const either = AbortSignal.any([signal, running.signal]);
    either.throwIfAborted();
    return unlessAborted(either, work(running.session, either));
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
