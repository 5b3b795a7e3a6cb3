// The rehearsals of this console. Only one runs at a time on a machine, because a lab takes much of it. The target's servers are only read;
// its audit log gets one entry.

import { randomUUID } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import lockfile from 'proper-lockfile';
import type { Clock } from '../../../shared/clock.ts';
import { AppError, isCancelled, type ErrorData } from '../../../shared/errors.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import type { Lifetime } from '../../../shared/lifetime.ts';
import type { Rehearsal, RehearsalState } from '../../../shared/model/runs/rehearsal.ts';
import type { Session } from '../../fleet/session.ts';
import type { Live } from '../../kit/live.ts';
import type { RunbookEngine } from '../../runbooks/engine/runbook-engine.ts';
import type { RunbookLibrary } from '../../runbooks/engine/runbook.ts';
import type { ConsoleFactory } from './lab-console.ts';
import { bootstrapRehearsalNotes, planBootstrapRehearsal, canSubstituteLabServers } from './new-servers.ts';
import { runRehearsal } from './rehearse.ts';
import { fitLabShapeToLimits, describeLabShape, labShapeForFleet } from './shape.ts';
import { createRehearsalTracker, type RehearsalTracker } from './stage.ts';
import { engineText } from '../../../shared/texts/texts.ts';
import { appError } from '../../kit/app-error.ts';

export interface StartRehearsalRequest {
  readonly profileId: string;
  readonly runbookId: string;
  readonly parameters: Readonly<Record<string, string>>;
  /** Take the largest possible lab where the target is larger. */
  readonly largest: boolean;
}

export interface Rehearsals {
  /** Resolves with its id once it is known what to do. Throws what planning on the target throws, `limited` and `conflict`. */
  start(order: StartRehearsalRequest): Promise<string>;
  /** Throws `not_found`. */
  rehearsal(id: string): Live<RehearsalState>;
  cancel(id: string): void;
}

export interface RehearsalsOptions {
  readonly cacheFolder: string;
  readonly clock: Clock;
  readonly lifetime: Lifetime;
  /** Throws `not_found` where the profile is not connected. */
  sessionOf(profileId: string): Session;
  readonly runbooks: Pick<RunbookEngine, 'plan'>;
  readonly library: RunbookLibrary;
  readonly open: ConsoleFactory;
  audit(order: StartRehearsalRequest, result: string): Promise<void>;
  readonly report: (error: unknown) => void;
}

interface Known {
  readonly stage: RehearsalTracker;
  readonly controller: AbortController;
}

const KEPT = 10;

export function createRehearsals(options: RehearsalsOptions): Rehearsals {
  const { clock, lifetime, library } = options;
  const folder = join(options.cacheFolder, 'rehearsals');
  const known = new Map<string, Known>();
  let current: { readonly id: string; readonly ended: Promise<void> } | null = null;
  let isStarting = false;

  function find(id: string): Known {
    const found = known.get(id);
    if (found) return found;
    throw appError('not_found', 'rehearsals.no-rehearsal', { id });
  }

  async function begin(order: StartRehearsalRequest): Promise<string> {
    const runbook = library.get(order.runbookId);
    // It would reach for the real servers: the lab has none that stand for them.
    if (!canSubstituteLabServers(runbook)) throw appError('unsupported', 'rehearsals.needs-new-servers');
    if (runbook.fields.some(({ kind, required }) => kind === 'connection' && required))
      throw appError('unsupported', 'between.no-rehearsal');
    if (runbook.needsApps) throw appError('unsupported', 'apps.no-rehearsal');
    const session = options.sessionOf(order.profileId);
    const targetPlan = await options.runbooks.plan(order.profileId, order.runbookId, order.parameters);
    const fleet = await session.reading();
    const founding = runbook.origin === 'own' ? null : planBootstrapRehearsal(targetPlan, order.largest);
    const whole = founding?.shape ?? labShapeForFleet(fleet, runbook.area);
    const shape = fitLabShapeToLimits(whole, order.largest);
    if (shape.redis === null && shape.mongo === null)
      throw appError('unsupported', 'rehearsals.profile-no-servers-kind-runbook');
    const release = await takeTurn(folder);
    const id = randomUUID();
    const { profileId, runbookId, parameters } = order;
    const stage = createRehearsalTracker(
      { id, profileId, runbookId, parameters: targetPlan.parameters },
      targetPlan,
      clock,
    );
    const controller = new AbortController();
    remember(id, { stage, controller });
    await stage.during('shape', () => Promise.resolve());
    stage.note(
      ...(founding ? bootstrapRehearsalNotes(founding) : describeLabShape(shape, whole, fleet)),
      engineText('rehearsal.small'),
    );
    if (runbook.guided) stage.note(engineText('rehearsal.manual'));
    if (runbook.origin !== 'code') stage.note(engineText('rehearsal.outside'));
    const play = runRehearsal({
      stage,
      runbook,
      parameters,
      target: session.profile,
      targetPlan,
      fleet,
      shape,
      founding,
      folder: join(folder, id),
      cacheFolder: options.cacheFolder,
      open: options.open,
      collections: async () => (await session.mongo?.readCollections()) ?? {},
      signal: controller.signal,
    });
    const ended = finish(play, order, stage, controller.signal).finally(async () => {
      current = null;
      await release();
    });
    current = { id, ended };
    return id;
  }

  async function finish(
    play: Promise<void>,
    order: StartRehearsalRequest,
    stage: RehearsalTracker,
    signal: AbortSignal,
  ): Promise<void> {
    const [status, error] = await play.then(
      (): readonly [Rehearsal['status'], ErrorData | null] => ['done', null],
      (thrown: unknown) => outcomeOf(thrown, signal, options.report),
    );
    const { result } = stage.live.get().state.rehearsal;
    await options.audit(order, status === 'done' ? `rehearsed: ${result ?? 'blocked'}` : status).catch(options.report);
    stage.end(status, error);
  }

  function remember(id: string, one: Known): void {
    known.set(id, one);
    for (const oldest of [...known.keys()].slice(0, -KEPT)) known.delete(oldest);
  }

  lifetime.add(async () => {
    for (const { controller } of known.values()) controller.abort(appError('cancelled', 'rehearsals.console-closed'));
    await current?.ended;
  });

  return {
    async start(order) {
      if (current !== null || isStarting) {
        throw appError(
          'conflict',
          'rehearsals.another-rehearsal-going',
          {},
          { ...(current && { details: { rehearsalId: current.id } }) },
        );
      }
      isStarting = true;
      try {
        return await begin(order);
      } finally {
        isStarting = false;
      }
    },
    rehearsal: (id) => find(id).stage.live,
    cancel: (id) => find(id).controller.abort(appError('cancelled', 'rehearsals.rehearsal-cancelled')),
  };
}

function outcomeOf(
  thrown: unknown,
  signal: AbortSignal,
  report: (error: unknown) => void,
): readonly [Rehearsal['status'], ErrorData | null] {
  if (signal.aborted || isCancelled(thrown)) return ['cancelled', null];
  if (thrown instanceof AppError) return ['failed', thrown.toData()];
  report(thrown);
  return ['failed', appError('internal', 'rehearsals.rehearsal-failed-reason-own').toData()];
}

/** Across the consoles of this machine; given back by itself when its console dies. */
async function takeTurn(folder: string): Promise<() => Promise<void>> {
  await mkdir(folder, { recursive: true, mode: 0o700 });
  try {
    const release = await lockfile.lock(join(folder, 'turn'), {
      realpath: false,
      stale: 10_000,
      update: 2_000,
      onCompromised: () => undefined,
    });
    return () => release().catch(discardAs('clean-up')); // lost already: nothing left to give back
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ELOCKED') throw error;
    throw appError('conflict', 'rehearsals.another-console-machine-rehearses-now');
  }
}
