// Runs what is due while this console runs. It looks at the wall clock at least every few seconds, so that suspend, daylight
// saving and a corrected clock cannot make it sleep past a due time. Schedules of one profile run one after the other.

import type { Clock } from '../../../../shared/clock.ts';
import { discardAs } from '../../../../shared/errors/discard.ts';
import type { Lifetime } from '../../../../shared/lifetime.ts';
import {
  SCHEDULES_TABLES,
  type Schedule,
  type ScheduleOutcome,
  type SchedulesState,
} from '../../../../shared/model/schedule.ts';
import { createLiveState, type Live } from '../../../kit/live.ts';
import type { RunbookEngine } from '../../../runbooks/engine/runbook-engine.ts';
import type { ScheduleClaim, ScheduleClaims } from './claims.ts';
import { decideScheduleDue } from './decide.ts';
import { createScheduleDeferral } from './leave-to-others.ts';
import { runClaimedSchedule, type RunClaimedScheduleOptions } from './run-claim.ts';
import type { ScheduleStore } from '../schedule-store.ts';
import { createScheduleView, scheduleOutcomeOfClaim } from '../schedule-view.ts';
import { claimDueSchedule, claimScheduleNow, type ScheduleClaimResult } from './take-due.ts';
import { appError } from '../../../kit/app-error.ts';

export interface SchedulerOptions {
  readonly store: ScheduleStore;
  readonly claims: ScheduleClaims;
  readonly fleet: RunClaimedScheduleOptions['fleet'];
  readonly setReadOnly: RunClaimedScheduleOptions['setReadOnly'];
  readonly runbookOf: RunClaimedScheduleOptions['runbookOf'];
  listedIdOf(schedule: Schedule): Promise<string>;
  /** This console can connect without asking anybody. */
  readonly hasPasswords: (profileId: string) => boolean;
  readonly runbooks: RunClaimedScheduleOptions['runbooks'] & Pick<RunbookEngine, 'runs' | 'cancel'>;
  readonly clock: Clock;
  readonly lifetime: Lifetime;
  readonly toError: RunClaimedScheduleOptions['toError'];
  readonly report: (error: unknown) => void;
  readonly isOutageOver: (profileId: string, causes: readonly string[]) => boolean;
  /** An outcome is final. */
  readonly onOutcome: (schedule: Schedule, outcome: ScheduleOutcome) => Promise<void>;
}

export interface Scheduler {
  readonly state: Live<SchedulesState>;
  /** Looks again and again until the lifetime ends. */
  start(): void;
  /** Looks now: something was changed. */
  look(): Promise<void>;
  /** The enabled schedules that are due now. */
  due(profileId: string | null): Promise<readonly Schedule[]>;
  /** Takes what is due and resolves when all of it has ended. */
  runDue(profileId: string | null): Promise<readonly ScheduleOutcome[]>;
  /** Resolves when the run has begun or failed to. Throws `conflict` while one goes on. */
  runNow(schedule: Schedule): Promise<ScheduleOutcome>;
}

/** Between two looks at the clock; also how soon what other consoles did is seen. */
const LOOK_MS = 20_000;

export function createScheduler(options: SchedulerOptions): Scheduler {
  const { store, claims, runbooks, clock, lifetime, report } = options;
  const state = createLiveState<SchedulesState>({ schedules: {}, outcomes: {} }, SCHEDULES_TABLES);
  const view = createScheduleView();
  const ending = new AbortController();
  const under = new Set<Promise<ScheduleClaim>>();
  const runIds = new Set<string>();
  /** The schedules whose due time the last look has left to others. */
  const left = new Set<string>();
  const lastOn = new Map<string, Promise<unknown>>();
  let looking: Promise<unknown> = Promise.resolve();
  let nap = new AbortController();
  let shows = 0;

  const isLeftToOthers = createScheduleDeferral(clock, options.hasPasswords);
  const take = {
    claims,
    clock,
    isOutageOver: options.isOutageOver,
    // Another console's schedule may have the same id.
    runs: () => Object.values(runbooks.runs.get().state.runs).filter((run) => !run.console),
  };

  lifetime.add(
    runbooks.runs.subscribe(() => {
      if (take.runs().some(({ scheduleId }) => scheduleId !== null)) void show().catch(report);
    }),
  );
  lifetime.add(async () => {
    ending.abort(appError('cancelled', 'schedules.console-closed'));
    await looking;
    // A run that has just ended refuses: that is all that is wanted.
    for (const runId of runIds) await runbooks.cancel(runId).catch(discardAs('clean-up'));
    await Promise.all(under);
  });

  async function show(): Promise<void> {
    const turn = ++shows;
    const schedules = await store.read();
    const known = await Promise.all(
      schedules.map(async (schedule) => {
        const runbookId = await options.listedIdOf(schedule).catch(discardAs('optional', () => schedule.runbookId));
        const own = await claims.of(schedule.id);
        const due = left.has(schedule.id)
          ? decideScheduleDue(schedule, { claims: own, isRunning: false }, clock.now())
          : null;
        return { schedule, runbookId, claims: own, overdueMs: due?.dueMs };
      }),
    );
    const { runs } = runbooks.runs.get().state;
    if (turn !== shows) return; // a later look knows better
    state.update(() => view(known, runs, clock.now()));
  }

  async function announce(schedule: Schedule, ended: ScheduleClaim): Promise<ScheduleClaim> {
    await options.onOutcome(schedule, scheduleOutcomeOfClaim(ended, {})).catch(report);
    return ended;
  }

  /** Runs one claim in its profile's turn. Never rejects. */
  function run(
    schedule: Schedule,
    claim: ScheduleClaim,
    onBegun: (claim: ScheduleClaim) => void,
  ): Promise<ScheduleClaim> {
    const tell = async (now: ScheduleClaim): Promise<void> => {
      if (now.runId !== null) runIds.add(now.runId);
      await claims.write(now).catch(report);
      await show().catch(report);
      if (now.runId !== null) onBegun(now);
    };
    const turn = (lastOn.get(schedule.profileId) ?? Promise.resolve()).then(async () => {
      const ended = await runClaimedSchedule(schedule, claim, options, tell, ending.signal);
      if (ended.runId !== null) runIds.delete(ended.runId);
      return announce(schedule, ended);
    });
    lastOn.set(schedule.profileId, turn);
    under.add(turn);
    void turn.finally(() => under.delete(turn));
    return turn;
  }

  function accept(
    schedule: Schedule,
    { over, toRun }: ScheduleClaimResult,
    onBegun: (claim: ScheduleClaim) => void = () => {},
  ): Promise<ScheduleClaim>[] {
    return [
      ...over.map((claim) => announce(schedule, claim)),
      ...(toRun === null ? [] : [run(schedule, toRun, onBegun)]),
    ];
  }

  async function isDue(schedule: Schedule): Promise<boolean> {
    const known = { claims: await claims.of(schedule.id), isRunning: false };
    return decideScheduleDue(schedule, known, clock.now())?.does === 'run';
  }

  /** One look at a time: takes what is due, and gives what became or will become of it. `isReported`: somebody wants it now. */
  function lookOnce(profileId: string | null, isReported: boolean): Promise<Promise<ScheduleClaim>[]> {
    const next = looking.then(async () => {
      const found: Promise<ScheduleClaim>[] = [];
      for (const schedule of await store.read()) {
        if (ending.signal.aborted) break;
        if (profileId !== null && schedule.profileId !== profileId) continue;
        try {
          if (!isReported && (await isLeftToOthers(schedule, () => isDue(schedule)))) {
            left.add(schedule.id);
            continue;
          }
          left.delete(schedule.id);
          found.push(...accept(schedule, await claimDueSchedule(schedule, take)));
        } catch (error) {
          report(error); // a disk that is full must not keep the others from running
        }
      }
      await show();
      return found;
    });
    looking = next.catch(discardAs('reported'));
    return next;
  }

  async function loop(): Promise<void> {
    while (!ending.signal.aborted) {
      await lookOnce(null, false).catch(report);
      nap = new AbortController();
      const next = Math.min(...Object.values(state.get().state.schedules).map(({ nextMs }) => nextMs[0] ?? Infinity));
      await clock
        .sleep(Math.max(50, Math.min(LOOK_MS, next - clock.now())), AbortSignal.any([nap.signal, ending.signal]))
        .catch(discardAs('wait-ended')); // woken
    }
  }

  return {
    state,
    start: () => void loop().catch(report),
    async look() {
      await show();
      nap.abort();
    },
    async due(profileId) {
      const found: Schedule[] = [];
      for (const schedule of await store.read())
        if ((profileId === null || schedule.profileId === profileId) && (await isDue(schedule))) found.push(schedule);
      return found;
    },
    async runDue(profileId) {
      const ended = await Promise.all(await lookOnce(profileId, true));
      return ended.map((claim) => scheduleOutcomeOfClaim(claim, {}));
    },
    async runNow(schedule) {
      const taken = await claimScheduleNow(schedule, take);
      const { promise: begun, resolve } = Promise.withResolvers<ScheduleClaim>();
      const ended = accept(schedule, taken, resolve).at(-1)!;
      await show();
      return scheduleOutcomeOfClaim(await Promise.race([ended, begun]), {});
    },
  };
}
