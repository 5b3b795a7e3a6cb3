// Follows one move whenever nobody else has it. It also ends a switch whose run has died, so that no side stays fenced for want of an operator.

import { discardAs } from '../../../shared/errors/discard.ts';
import { isError } from '../../../shared/errors/kinds.ts';
import { isClaimAlive, type MoveFiles } from '../../between/move/move-files.ts';
import { appError } from '../../kit/app-error.ts';
import { toClientSafeError } from '../../kit/handlers.ts';
import { monotonicClock } from '../../kit/system-clock.ts';
import { mirroring } from '../../runbooks/move/mirroring.ts';
import { MoveTurn } from '../../runbooks/move/turn.ts';
import type { Services } from '../feature.ts';

export type MoveServices = Services<
  | 'host'
  | 'clock'
  | 'lifetime'
  | 'log'
  | 'report'
  | 'reportFile'
  | 'operator'
  | 'fleet'
  | 'contextOf'
  | 'otherConnections'
>;

const LOOK_EVERY_MS = 100;
const AFTER_FAILURE_MS = 2000;

/** Ends with the move, or with the signal. */
export async function followMove(
  engine: MoveServices,
  files: MoveFiles,
  id: string,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    try {
      await takeTurn(engine, files, id, signal);
    } catch (error) {
      if (isError(error, 'move.finished')) return;
      throw error;
    }
    await monotonicClock.sleep(LOOK_EVERY_MS, signal).catch(discardAs('wait-ended'));
  }
}

async function takeTurn(engine: MoveServices, files: MoveFiles, id: string, outer: AbortSignal): Promise<void> {
  const { otherConnections, clock, log, report } = engine;
  if ((await files.get(id)).stage === 'preparing') return;
  const givingWay = new AbortController();
  const signal = AbortSignal.any([outer, givingWay.signal]);
  let hasFailed = false;
  {
    await using turn = await MoveTurn.tryToTake(
      { files, otherConnections, operator: engine.operator(), clock, signal },
      id,
    );
    if (turn === null) return;
    const watchWaiter = async (): Promise<void> => {
      while (!isClaimAlive((await files.get(id)).waiter)) await monotonicClock.sleep(LOOK_EVERY_MS, turn.signal);
    };
    void watchWaiter()
      .catch(discardAs('wait-ended'))
      .then(() => turn.signal.aborted || givingWay.abort(appError('cancelled', 'kit.call-cancelled')));
    await mirroring(turn, { report }, (running) => running.guard()).catch(async (thrown: unknown) => {
      if (signal.aborted) return;
      hasFailed = true;
      const error = toClientSafeError(thrown, 'move', log).toData();
      await files.writeCheckpoint(id, { ...(await files.readCheckpoint(turn.move)), atMs: Date.now(), error });
    });
  }
  // Another console may have the passwords or the way to the servers that this one lacks.
  if (hasFailed) await monotonicClock.sleep(AFTER_FAILURE_MS, outer).catch(discardAs('wait-ended'));
}
