// The switch: fence the source, copy its last writes, commit, and open the target. Before the commit any failure reopens the source. The source
// is closed before the commit and the target is opened after it, so no crash leaves both sides open.

import { otherMoveSide } from '../../../../shared/model/move.ts';
import { appError } from '../../../kit/app-error.ts';
import { monotonicClock } from '../../../kit/system-clock.ts';
import { unlessAborted } from '../../../kit/within-time.ts';
import { endSwitch, fencesOf, keepFences, onAllFences } from '../fences/keep-fences.ts';
import type { Mirroring } from '../mirroring.ts';
import type { MoveTurn } from '../turn.ts';
import { retry } from '../../../../shared/errors/retry.ts';

/** The catching up is repeated until it takes no longer, because what piles up during the last one has to be copied in the pause. */
const QUICK_MS = 60;
const MOST_CATCH_UPS = 8;
/** Covers an election on the side that is to be opened. */
const REOPENING_MS = 30_000;

async function catchUpClosely(running: Mirroring): Promise<number> {
  for (let tries = 1; ; tries += 1) {
    const beganMs = monotonicClock.now();
    const forecastMs = await running.catchUp();
    if (monotonicClock.now() - beganMs < QUICK_MS || tries === MOST_CATCH_UPS) return forecastMs;
  }
}

interface SwitchOptions {
  readonly switchId: string;
  /** The source is reopened if the commit has not come after this time. */
  readonly withinMs: number;
  /** Runs when the mirrors have caught up, and throws if the switch must not begin. */
  beforeFence(): Promise<void>;
}

export async function switchOver(
  turn: MoveTurn,
  running: Mirroring,
  { switchId, withinMs, beforeFence }: SwitchOptions,
): Promise<void> {
  const { active: from, switches } = turn.move;
  const to = otherMoveSide(from);
  await running.catchUp();
  await beforeFence();
  await keepFences(turn);
  const [ofSource, ofTarget] = await Promise.all([fencesOf(turn, from), fencesOf(turn, to)]);
  const forecastMs = await catchUpClosely(running);
  if (forecastMs > withinMs) throw appError('blocked', 'move.pause-too-long', { forecastMs, withinMs });
  await turn.change({ stage: 'switching' });
  let closing: Promise<unknown> = Promise.resolve();
  try {
    const [closers, openers] = await Promise.all([
      Promise.all(Array.from(ofSource.values(), (fence) => fence.prepareToClose())),
      Promise.all(Array.from(ofTarget.values(), (fence) => fence.prepareToOpen())),
    ]);
    await running.catchUp();
    const [fencedMs, deadline] = [monotonicClock.now(), new AbortController()];
    const timer = setTimeout(
      () => deadline.abort(appError('timeout', 'move.deadline', { withinMs }, { retryable: false })),
      withinMs,
    );
    const signal = AbortSignal.any([running.signal, deadline.signal]);
    const closed = closers.map((close) => close(withinMs, signal));
    closing = Promise.allSettled(closed);
    const draining = async () => {
      await Promise.all(closed);
      const persisting = onAllFences(ofSource, (fence) => fence.persist());
      closing = Promise.allSettled([persisting]);
      const [seeds] = await Promise.all([
        Promise.all(running.mirrors.map(async (mirror) => [mirror.system, await mirror.drain(signal)])),
        persisting,
      ]);
      return Object.fromEntries(seeds);
    };
    // The fence of one database must not go on closing when that of the other has failed.
    const seed = await unlessAborted(signal, draining()).finally(() => (clearTimeout(timer), deadline.abort()));
    const atMs = turn.options.clock.now();
    await turn.change({
      active: to,
      stage: 'opening',
      switches: switches + 1,
      switchId,
      seed,
      lastSwitch: { atMs, pauseMs: null },
    });
    await Promise.all(openers.map((open) => open()));
    const pauseMs = Math.round(monotonicClock.now() - fencedMs);
    await onAllFences(ofTarget, (fence) => fence.persist());
    await turn.change({ stage: 'steady', lastSwitch: { atMs, pauseMs } });
  } catch (error) {
    // A fence that is still on its way must not arrive after the reopening.
    await closing;
    await retry(() => endSwitch(turn), {
      clock: monotonicClock,
      withinMs: REOPENING_MS,
      pauseMs: 100,
      mayRepeat: true,
    });
    if (turn.move.switches === switches) throw error;
  }
}
