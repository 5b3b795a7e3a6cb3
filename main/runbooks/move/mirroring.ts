// Runs the mirrors of a move in its present direction, and saves their checkpoint and progress every second.

import { isCancelled, type AppError } from '../../../shared/errors.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import { retry } from '../../../shared/errors/retry.ts';
import {
  CURED_BY_RESYNC,
  MOVE_USER,
  otherMoveSide,
  type MovedSystem,
  type MoveProgress,
} from '../../../shared/model/move.ts';
import { stepJournalOver } from '../../../shared/model/runs/journal-key.ts';
import type { Wording } from '../../../shared/text.ts';
import { Mirror } from '../../between/move/mirror.ts';
import { openMongoChannel } from '../../between/move/mongo/mongo-channel.ts';
import { openRedisChannel } from '../../between/move/redis/redis-channel.ts';
import { appError, errorPart } from '../../kit/app-error.ts';
import { isMongoDriverError, isServerFailure, unknownIf } from '../../kit/evidence.ts';
import { monotonicClock } from '../../kit/system-clock.ts';
import { withTimeout } from '../../kit/within-time.ts';
import { toMongoError } from '../../servers/mongo/errors.ts';
import { toRunError } from '../engine/step-context.ts';
import { endSwitch, keepFences } from './fences/keep-fences.ts';
import { readOutage } from './outage.ts';
import type { MoveTurn } from './turn.ts';
import { isError } from '../../../shared/errors/kinds.ts';
import type { OpenChannel } from '../../between/move/channel.ts';
import { lastProgressOf } from '../../between/move/move-status.ts';

const REPORT_EVERY_MS = 1000;
const FENCES_EVERY_MS = 2000;
/** The connections of the turn close after this time, which ends whatever still waits for a silent server. */
const STOPPING_MS = 1000;
/** A run waits so long for mirrors that keep failing. It covers an election and a restart. */
const PATIENCE_MS = 60_000;

export interface Mirroring {
  readonly mirrors: readonly Mirror[];
  readonly signal: AbortSignal;
  /** Waits through failovers until every mirror has caught up. Returns about how long the pause of a switch would be. */
  catchUp(): Promise<number>;
  /** Keeps the fences closed and reports outages, until the signal aborts. It must not run beside a switch. */
  guard(): Promise<never>;
}

interface Listeners {
  onProgress?(progress: readonly MoveProgress[]): void;
  report?(error: unknown): void;
}

const withoutOutage = ({ hasOutage, ...progress }: MoveProgress): MoveProgress =>
  hasOutage ? { ...progress, obstacles: [] } : progress;

export async function mirroring<Result>(
  turn: MoveTurn,
  { onProgress, report = () => undefined }: Listeners,
  work: (running: Mirroring) => Promise<Result>,
): Promise<Result> {
  await endSwitch(turn);
  await keepFences(turn);
  const { move, options } = turn;
  const [from, to] = [move.active, otherMoveSide(move.active)];
  const [source, target, saved] = await Promise.all([
    turn.servers(from),
    turn.servers(to),
    options.files.readCheckpoint(move),
  ]);
  const ended = new AbortController();
  const signal = AbortSignal.any([turn.signal, ended.signal]);
  const entries = new Map(Object.entries(saved.entries));
  const journal = stepJournalOver(
    async (name, value) => void (value === null ? entries.delete(name) : entries.set(name, value)),
    (name) => entries.get(name),
  );
  const toError = (thrown: unknown): AppError =>
    isMongoDriverError(thrown) ? toMongoError(thrown, errorPart('server.primary')) : toRunError(thrown, report);
  const writer =
    move.systems.includes('redis') && !move[to].unfenced.includes('redis')
      ? target.redis!.asUser(MOVE_USER)
      : target.redis;
  const mirrorOf = (system: MovedSystem): Mirror =>
    new Mirror(
      {
        system,
        open: (system === 'redis' ? openRedisChannel : openMongoChannel) as OpenChannel<unknown>,
        source,
        target: {
          ...target,
          ...journal,
          redis: writer,
          signal,
          undo: null,
          untilContinued: async () => signal.throwIfAborted(),
        },
        hasLog: { source: !move[from].unlogged.includes(system), target: !move[to].unlogged.includes(system) },
        doubts: () => turn.move.doubts,
        resyncs: move.resyncs,
        toError,
      },
      lastProgressOf(move, { ...saved, progress: saved.progress.map(withoutOutage) }, system),
    );
  const mirrors = move.systems.map(mirrorOf);

  const outages = new Map<MovedSystem, readonly Wording[]>();
  /** A mirror waits through an outage in silence, and a switch needs more servers than a mirror does. */
  async function watchServers(system: MovedSystem): Promise<never> {
    for (;;) {
      outages.set(system, (await Promise.all([source, target].map((side) => readOutage(side, system)))).flat());
      await monotonicClock.sleep(FENCES_EVERY_MS, signal);
    }
  }
  async function guardFences(): Promise<never> {
    for (;;) {
      await monotonicClock.sleep(FENCES_EVERY_MS, signal);
      await keepFences(turn).catch(
        unknownIf((error) => isServerFailure(error) && !isError(error, 'move.fence-lifted')),
      );
    }
  }

  async function save(): Promise<void> {
    const progress = mirrors.map((mirror) => {
      const [own, silent] = [mirror.progress(), outages.get(mirror.system) ?? []];
      return silent.length > 0 ? { ...own, obstacles: silent, hasOutage: true as const, pauseMs: null } : own;
    });
    onProgress?.(progress);
    const checkpoint = {
      switches: move.switches,
      atMs: Date.now(),
      entries: Object.fromEntries(entries),
      progress,
      error: null,
    };
    // A checkpoint that cannot be written only makes the next start repeat more.
    await options.files.writeCheckpoint(move.id, checkpoint).catch(report);
  }
  async function keepSaving(): Promise<void> {
    for (let pauseMs = REPORT_EVERY_MS / 4; !signal.aborted; pauseMs = REPORT_EVERY_MS) {
      await monotonicClock.sleep(pauseMs, signal).catch(discardAs('wait-ended'));
      await save();
    }
  }

  const [saving, running] = [keepSaving(), Promise.all(mirrors.map((mirror) => mirror.run()))];
  const patience = { clock: monotonicClock, signal, withinMs: PATIENCE_MS, progressMs: PATIENCE_MS, pauseMs: 200 };
  const mayRepeat = (error: unknown): boolean =>
    !signal.aborted &&
    !isCancelled(error) &&
    !isError(error, 'move.refused', ...CURED_BY_RESYNC) &&
    (error as AppError).code !== 'denied';
  try {
    return await work({
      mirrors,
      signal,
      async catchUp() {
        const catchingUp = mirrors.map((mirror) =>
          retry(() => mirror.catchUp(signal).catch((thrown: unknown) => Promise.reject(toError(thrown))), {
            ...patience,
            mayRepeat,
          }),
        );
        return Math.max(...(await Promise.all(catchingUp)));
      },
      guard: () => Promise.race([guardFences(), ...move.systems.map(watchServers)]),
    });
  } finally {
    ended.abort(appError('cancelled', 'kit.call-cancelled'));
    await saving;
    await withTimeout(running, { clock: options.clock, timeoutMs: STOPPING_MS }).catch(discardAs('wait-ended'));
  }
}
