// The workers of this console: what it knows of their runs, and one shared link to each for the screens. A link stays open while it is used
// or a run goes on there. Nothing here keeps a run alive.

import type { Clock } from '../../../../shared/clock.ts';
import type { Lifetime } from '../../../../shared/lifetime.ts';
import {
  WORKERS_TABLES,
  type WorkerConnectionStatus,
  type WorkerRun,
  type WorkersState,
} from '../../../../shared/model/places/worker-runs.ts';
import { workerLocationOf, type WorkerLocation } from '../../../../shared/model/places/worker.ts';
import type { Profile } from '../../../../shared/model/profile.ts';
import { isRunActive, isRunFinished, type RunsState } from '../../../../shared/model/run.ts';
import { isJsonEqual } from '../../../../shared/wire/same.ts';
import { appError } from '../../../kit/app-error.ts';
import { toClientSafeError } from '../../../kit/handlers.ts';
import { createLiveState, type Live } from '../../../kit/live.ts';
import type { Log } from '../../../kit/log.ts';
import { unlessAborted } from '../../../kit/within-time.ts';
import { openKnownRuns } from './known-runs.ts';
import {
  openWorkerClient,
  type WorkerClientContext,
  type WorkerClient,
  type WorkerClientRequest,
} from './open-worker.ts';

export interface WorkerManagerOptions extends WorkerClientContext {
  readonly clock: Clock;
  readonly log: Log;
  readonly lifetime: Lifetime;
  readonly report: (error: unknown) => void;
}

export interface WorkerManager {
  readonly state: Live<WorkersState>;
  /** Undefined where no worker has told of it. Other consoles of this machine count. */
  runOf(runId: string): Promise<WorkerRun | undefined>;
  /** A link of the caller's own. The runs that are seen on it are remembered. */
  open(request: WorkerClientRequest): Promise<WorkerClient>;
  /** The shared link, until `signal` aborts. */
  borrow(profileId: string, on: WorkerLocation, signal: AbortSignal): Promise<WorkerClient>;
  /** Reads what other consoles have remembered, and reaches the workers on which a run was going on. */
  catchUp(): Promise<void>;
}

interface Link {
  readonly opening: Promise<WorkerClient>;
  readonly lifetime: Lifetime;
  /** As it was sent to the worker. */
  readonly profile: Profile;
  users: number;
  usedMs: number;
}

const IDLE_MS = 60_000;
/** Screens ask again every few seconds, and a host may ban whoever fails to sign in that often. */
const REST_AFTER_FAILURE_MS = 15_000;

export async function createWorkers(options: WorkerManagerOptions): Promise<WorkerManager> {
  const { host, fleet, clock, log, report } = options;
  const lifetime = options.lifetime.child('workers');
  const known = openKnownRuns(host.paths.data, report);
  lifetime.add(known.idle);
  const state = createLiveState<WorkersState>({ runs: await known.read(), contacts: {} }, WORKERS_TABLES);
  const links = new Map<string, Link>();
  const runs = (): readonly WorkerRun[] => Object.values(state.get().state.runs);

  async function readKnown(): Promise<void> {
    const stored = await known.read();
    const isLive = ({ profileId }: WorkerRun): boolean => state.get().state.contacts[profileId]?.status === 'connected';
    show([...Object.values(stored).filter((run) => !isLive(run)), ...runs().filter(isLive)]);
  }

  function show(all: readonly WorkerRun[]): void {
    state.update((before) => ({ ...before, runs: Object.fromEntries(all.map((run) => [run.id, run])) }));
  }

  function remember({ profileId, on }: WorkerClientRequest, reported: RunsState): void {
    // A worker also lists the runs of the team's other consoles.
    const now = Object.values(reported.runs)
      .filter((run) => !run.console)
      .map((run): WorkerRun => ({ ...run, profileId, on }));
    const before = state.get().state.runs;
    if (now.some(({ id, status }) => isRunFinished(status) && before[id]?.status !== status))
      fleet.sessionOf(profileId)?.backupsChanged();
    show([...runs().filter((run) => run.profileId !== profileId), ...now]);
    known.replace(profileId, now).catch(report);
  }

  async function open(request: WorkerClientRequest, onLost = (): void => {}): Promise<WorkerClient> {
    const worker = await openWorkerClient(options, request);
    await new Promise<void>((resolve, reject) => {
      const stop = worker.watch(
        'runs.watch',
        {},
        { onState: (reported) => resolve(remember(request, reported)), onEnd: (error) => (reject(error), onLost()) },
      );
      request.lifetime.add(() => (stop(), reject(appError('cancelled', 'kit.call-cancelled'))));
    });
    return worker;
  }

  function showContact(profileId: string, contact: WorkerConnectionStatus | undefined): void {
    state.update(({ contacts: { [profileId]: _old, ...others }, ...rest }) => ({
      ...rest,
      contacts: contact ? { ...others, [profileId]: contact } : others,
    }));
  }

  function openLink(profileId: string, on: WorkerLocation): Link {
    const profile = fleet.profile(profileId);
    const own = lifetime.child(profileId);
    const ending = new AbortController();
    const close = (): void => void own.dispose().catch(report);
    const connect = async (): Promise<WorkerClient> => {
      const sshPassword = await fleet.sshPassword(profileId);
      return open({ profileId, on, sshPassword, lifetime: own, signal: ending.signal }, close);
    };
    const link: Link = { opening: connect(), lifetime: own, profile, users: 0, usedMs: clock.now() };
    const isCurrent = (): boolean => links.get(profileId) === link;
    links.set(profileId, link);
    showContact(profileId, { status: 'connecting' });
    own.add(() => {
      ending.abort();
      if (!isCurrent()) return;
      links.delete(profileId);
      if (state.get().state.contacts[profileId]?.status !== 'failed') showContact(profileId, undefined);
    });
    const isNeeded = (): boolean =>
      link.users > 0 ||
      clock.now() - link.usedMs < IDLE_MS ||
      runs().some((run) => run.profileId === profileId && isRunActive(run.status));

    async function keep(): Promise<void> {
      try {
        await link.opening;
      } catch (error) {
        if (isCurrent())
          showContact(profileId, { status: 'failed', error: toClientSafeError(error, 'worker', log).toData() });
        return clock.sleep(REST_AFTER_FAILURE_MS, ending.signal);
      }
      if (isCurrent()) showContact(profileId, { status: 'connected' });
      do await clock.sleep(IDLE_MS / 4, ending.signal);
      while (isNeeded());
    }
    keep().then(close, close);
    return link;
  }

  async function borrow(profileId: string, on: WorkerLocation, signal: AbortSignal): Promise<WorkerClient> {
    signal.throwIfAborted();
    const profile = fleet.profile(profileId);
    if (workerLocationOf(profile) !== on) throw appError('bad_request', `worker.needs-${on}`, { name: profile.name });
    const old = links.get(profileId);
    const link = old && isJsonEqual(old.profile, profile) ? old : openLink(profileId, on);
    if (old !== link) old?.lifetime.dispose().catch(report);
    link.users += 1;
    signal.addEventListener('abort', () => Object.assign(link, { users: link.users - 1, usedMs: clock.now() }));
    return unlessAborted(signal, link.opening);
  }

  return {
    state,
    open: (request) => open(request),
    borrow,
    async runOf(runId) {
      if (!Object.hasOwn(state.get().state.runs, runId)) await readKnown();
      return runs().find(({ id }) => id === runId);
    },
    async catchUp() {
      await readKnown();
      // Only connections that are open: the passwords of the others may not be known.
      for (const { profileId, on, status } of runs()) {
        const isReachable = fleet.sessionOf(profileId) && workerLocationOf(fleet.profile(profileId)) === on;
        if (isRunActive(status) && isReachable && !links.has(profileId) && !lifetime.ended) openLink(profileId, on);
      }
    },
  };
}
