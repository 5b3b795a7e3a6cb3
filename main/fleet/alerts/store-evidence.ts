// Says when an alert about backups may end. A problem also leaves the board when its store can no longer be read, and that resolves nothing.

import { isRpoLate } from '../../../shared/backups/rpo.ts';
import type { FleetState } from '../../../shared/model/fleet.ts';
import type { Problem } from '../../../shared/model/health.ts';
import { STORE_CHECK_KINDS } from '../areas/backups/store-kinds.ts';

const isAboutOneStore = ({ kind }: Problem): boolean => kind === 'backup.store' || kind === 'backup.store-behind';

/** True unless the stores show that the problem is over. */
export function lacksStoreEvidence(problem: Problem, { backups }: FleetState): boolean {
  const stores = backups?.stores ?? [];
  if (problem.area !== 'backup' || stores.length === 0) return false;
  if (problem.kind === 'backup.store') return false; // it stays on the board until its store is read
  if (problem.kind === 'backup.owner') return stores.some(({ state }) => state === 'unreadable');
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
