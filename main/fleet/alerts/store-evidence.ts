// Says when an alert about backups may end. A problem also leaves the board when its store can no longer be read, and that resolves nothing.

import { isRpoLate } from '../../../shared/backups/rpo.ts';
import type { FleetState } from '../../../shared/model/fleet.ts';
import type { Problem } from '../../../shared/model/health.ts';
import type { StoreFreshness } from '../../../shared/model/backup.ts';
import { FAILURE_CAUSES } from '../../../shared/model/schedule.ts';
import { STORE_CHECK_KINDS } from '../areas/backups/store-kinds.ts';
import { advanceAlertEpisodes, initialAlertState, type AlertEpisode, type AlertStep } from './episode.ts';

const isAboutOneStore = ({ kind }: Problem): boolean => kind === 'backup.store' || kind === 'backup.store-behind';

/** The stores whose failure the problem reports. */
export function storesOfProblem({ causes, kind, subject }: Problem, stores: readonly StoreFreshness[]) {
  const isOwn = (id: string): boolean =>
    id === subject.id && (kind === 'backup.store-behind' || (kind === 'backup.store' && causes !== undefined));
  return stores.filter(({ id }) => causes?.includes(FAILURE_CAUSES.store(id)) || isOwn(id));
}

/** A store that has returned is not well until it has what it missed. */
const isBehind = ({ state, isScheduled, awaits }: StoreFreshness): boolean =>
  state === 'unreadable' || awaits !== undefined || (isScheduled && state !== 'fresh' && state !== 'waiting');

/** True unless the stores show that the problem is over. */
export function lacksStoreEvidence(problem: Problem, { backups }: FleetState): boolean {
  const stores = backups?.stores ?? [];
  if (storesOfProblem(problem, stores).some(isBehind)) return true;
  if (problem.area !== 'backup' || stores.length === 0) return false;
  if (problem.kind === 'backup.store') return false; // it stays on the board until its store is read
  if (problem.kind === 'backup.owner' || problem.kind === 'backup.proof-stale')
    return stores.some(({ state }) => state === 'unreadable');
  if (problem.kind === 'backup.rpo')
    return (
      backups?.continuous?.some(({ side, rpoMs }) => side === problem.subject.id && isRpoLate(rpoMs ?? Infinity)) ??
      true
    );
  if (isAboutOneStore(problem)) return stores.some(({ id, state }) => id === problem.subject.id && state !== 'fresh');
  if (stores.some(({ state }) => state === 'fresh')) return false;
  return STORE_CHECK_KINDS.has(problem.kind) || stores.some(({ state }) => state === 'unreadable');
}

/** True if the problem has ended only because the connection no longer has the store. */
export function isStoreRemoved(problem: Problem, { backups }: FleetState): boolean {
  if (!STORE_CHECK_KINDS.has(problem.kind)) return false;
  return !backups?.stores?.some(({ id }) => !isAboutOneStore(problem) || id === problem.subject.id);
}

export interface StoreCheck {
  /** The ids of the schedules whose last run failed. */
  readonly failing: readonly string[];
  readonly isQuiet: boolean;
  /** False: it only continues the open alerts. */
  readonly mayOpen: boolean;
  /** False for an alert whose channels this process cannot reach. */
  isHeard(episode: AlertEpisode): boolean;
}

/** Advances the alerts by a single check of the stores and the schedules. Those about the servers stay as they are. */
export function advanceByStoreCheck(open: readonly AlertEpisode[], reading: FleetState, check: StoreCheck): AlertStep {
  const nowMs = reading.clock.atMs;
  const isChecked = ({ kind }: Problem): boolean => STORE_CHECK_KINDS.has(kind) || kind === 'schedule.failed';
  const { own = [], others = [] } = Object.groupBy(open, (episode) =>
    check.isHeard(episode) && episode.told.some(({ problem }) => isChecked(problem)) ? 'own' : 'others',
  );
  const told = own.flatMap((episode) => episode.told);
  const isOpen = (id: string): boolean => told.some(({ problem }) => problem.id === id);
  const [after, messages] = advanceAlertEpisodes(initialAlertState(nowMs, own), {
    problems: Object.fromEntries(Object.entries(reading.problems).filter(([id]) => check.mayOpen || isOpen(id))),
    nowMs,
    isSingleReading: true,
    shardOf: () => null,
    isUnlisted: () => false,
    isExpected: () => false,
    lacksEvidence: (problem) =>
      !isChecked(problem) ||
      // A run has failed since this check began.
      told.some((each) => each.problem === problem && each.atMs > nowMs) ||
      (problem.kind === 'schedule.failed' && check.failing.includes(problem.subject.id!)) ||
      lacksStoreEvidence(problem, reading),
    mayTell: () => !check.isQuiet,
    answerMs: null,
  });
  return [
    initialAlertState(nowMs, [...others, ...after.episodes]),
    messages.map((message) => (message.news === 'over' && others.length > 0 ? { ...message, news: 'ended' } : message)),
  ];
}
