// Only one process works on a move at a time. A console follows whenever no run wants the move, and gives way to one that does. On the servers the
// turn is the lease `move`, which leaves failovers and backups free, and closes the connections of whoever had it before.

import { randomUUID } from 'node:crypto';
import type { Clock } from '../../../shared/clock.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import { waitUntil } from '../../../shared/errors/retry.ts';
import type { MoveSide } from '../../../shared/model/move.ts';
import { isClaimAlive, liveClaims, type MoveFiles, type MoveRecord } from '../../between/move/move-files.ts';
import { appError } from '../../kit/app-error.ts';
import { ownProcessIdentity } from '../../kit/process/process-identity.ts';
import { monotonicClock } from '../../kit/system-clock.ts';
import type { CrossConnectionAccess } from '../engine/other-connections.ts';
import type { RunbookContext, StepContext } from '../engine/runbook.ts';
import type { LeasedRun } from '../lease/lease.ts';

export interface TurnOptions {
  readonly files: MoveFiles;
  readonly otherConnections: CrossConnectionAccess;
  readonly operator: string;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

const GIVING_WAY_MS = 60_000;

export class MoveTurn implements AsyncDisposable {
  move: MoveRecord;
  /** Also aborts when a lease is lost. */
  readonly signal: AbortSignal;
  readonly options: TurnOptions;
  readonly #token: string;
  readonly #lost = new AbortController();
  readonly #held = new Map<MoveSide, Promise<LeasedRun>>();

  private constructor(options: TurnOptions, move: MoveRecord, token: string) {
    [this.options, this.move, this.#token] = [options, move, token];
    this.signal = AbortSignal.any([options.signal, this.#lost.signal]);
  }

  /** Null while somebody else has the move, or waits for it. `token` is that of a waiter. */
  static async tryToTake(options: TurnOptions, id: string, token: string = randomUUID()): Promise<MoveTurn | null> {
    const isFree = ({ holder, waiter }: MoveRecord): boolean =>
      !isClaimAlive(holder) && (waiter?.token === token || !isClaimAlive(waiter));
    if (!isFree(await options.files.get(id))) return null;
    const wasLive = liveClaims.has(token);
    liveClaims.add(token);
    let isTaken = false;
    try {
      const holder = { process: ownProcessIdentity(), token };
      const move = await options.files.change(id, (now) => (isFree(now) ? { holder, waiter: null } : {}));
      isTaken = move.holder?.token === token;
      return isTaken ? new MoveTurn(options, move, token) : null;
    } finally {
      if (!isTaken && !wasLive) liveClaims.delete(token);
    }
  }

  /** Asks the console that follows to give way. */
  static async takeForRun(context: StepContext, id: string): Promise<MoveTurn> {
    const { operator, clock, signal } = context;
    const options = {
      files: await context.openMoves!(),
      otherConnections: context.otherConnections!,
      operator,
      clock,
      signal,
    };
    const token = randomUUID();
    liveClaims.add(token);
    let turn: MoveTurn | undefined;
    try {
      const { holder } = await options.files.change(id, () => ({ waiter: { process: ownProcessIdentity(), token } }));
      const patience = { clock: monotonicClock, signal, withinMs: GIVING_WAY_MS, pauseMs: 25 };
      turn = await waitUntil(() => MoveTurn.tryToTake(options, id, token), patience);
      if (turn) return turn;
      throw appError('conflict', 'move.held', { pid: holder?.process.pid ?? 0 });
    } finally {
      if (!turn)
        await options.files
          .change(id, ({ waiter }) => (waiter?.token === token ? { waiter: null } : {}))
          .finally(() => liveClaims.delete(token));
    }
  }

  async reload(): Promise<MoveRecord> {
    return (this.move = await this.options.files.get(this.move.id));
  }

  async change(change: Partial<MoveRecord>): Promise<void> {
    this.move = await this.options.files.change(this.move.id, () => change);
  }

  /** Connections that may write. They outlast the signal, so that a switch that is cancelled can reopen its source. */
  async servers(side: MoveSide): Promise<RunbookContext> {
    if (!this.#held.has(side)) this.#held.set(side, this.#hold(side));
    const holding = this.#held.get(side)!;
    const { context } = await holding.catch((error: unknown) => {
      this.#held.delete(side);
      throw error;
    });
    // The engine opens every connection with the context of a runbook.
    return context as RunbookContext;
  }

  async #hold(side: MoveSide): Promise<LeasedRun> {
    const [
      { otherConnections, operator },
      {
        id,
        systems,
        [side]: { profileId },
      },
    ] = [this.options, this.move];
    const { signal } = new AbortController();
    const { redis, mongo } = await otherConnections.read(profileId, signal);
    await Promise.all(systems.map((system) => ({ redis, mongo })[system]!.read({ maxAgeMs: 1000 })));
    return otherConnections.hold({
      profileId,
      areas: systems,
      scopes: ['move'],
      operator,
      runId: id,
      runbookId: 'move',
      isAllowed: true,
      hasEnded: async ({ runId }) => runId === id,
      signal,
      onLost: (error) => this.#lost.abort(error),
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#lost.abort(appError('cancelled', 'kit.call-cancelled'));
    await Promise.allSettled(Array.from(this.#held.values(), async (holding) => (await holding).close()));
    liveClaims.delete(this.#token);
    // The move may have been finished.
    await this.options.files
      .change(this.move.id, ({ holder }) => (holder?.token === this.#token ? { holder: null } : {}))
      .catch(discardAs('clean-up'));
  }
}
