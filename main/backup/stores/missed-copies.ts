// Keeps track of the copies that a store has yet to get, and of those that it will never get. The notes lie beside the backups, so every
// console sees them, also while that store is away.

import type { StoreRetention } from '../../../shared/backups/retention.ts';
import { joinStoreHoles } from '../../../shared/backups/stores/holes.ts';
import type { StoreHole } from '../../../shared/model/backup.ts';
import type { BackupSetCatalogue } from '../catalogue.ts';
import type { BackupSetStore } from './set-store.ts';

/** Call it before the copies are tried, so that a crash leaves them noted. */
export async function noteAwaitedCopies(
  source: BackupSetStore,
  setId: string,
  storeIds: readonly string[],
): Promise<void> {
  const { awaitedBy: noted = [] } = await source.verification(setId);
  const added = storeIds.filter((id) => id !== source.id && !noted.includes(id));
  if (added.length === 0) return;
  await source.recordVerification(setId, ({ awaitedBy = [] }) => ({
    awaitedBy: [...new Set([...awaitedBy, ...added])],
  }));
}

/** Gives the copy the holes that its source names. Once it is noted as delivered, a copy that goes missing was deleted on purpose. */
export async function noteDeliveredCopy(source: BackupSetStore, setId: string, target: BackupSetStore): Promise<void> {
  const { awaitedBy: noted = [], holes } = await source.verification(setId);
  if (holes) await addHoles(target, setId, holes);
  if (!noted.includes(target.id)) return;
  await source.recordVerification(setId, ({ awaitedBy = [] }) => ({
    awaitedBy: awaitedBy.filter((id) => id !== target.id),
  }));
}

/**
 * Call it before retention deletes `going`. The holes that this leaves in other stores are noted with the next backup that stays, together
 * with those that the deleted ones had named. Safe to repeat.
 */
export async function noteHoles(
  backups: BackupSetCatalogue,
  { store, fates }: Pick<StoreRetention, 'store' | 'fates'>,
  going: readonly string[],
): Promise<void> {
  const lost = fates.filter(({ set, lostTo }) => going.includes(set.id) && lostTo.length > 0);
  if (lost.length === 0) return;
  const next =
    fates.findLast(({ set }) => !going.includes(set.id) && set.startedMs > lost[0]!.set.startedMs) ?? fates[0]!;
  const holes = lost.flatMap(({ set, lostTo }) => [
    ...(set.holes ?? []),
    ...lostTo.map((id) => ({ store: id, sets: [set.id] })),
  ]);
  await addHoles(await backups.find(store), next.set.id, [...(next.set.holes ?? []), ...holes]);
}

function addHoles(store: BackupSetStore, setId: string, added: readonly StoreHole[]): Promise<void> {
  return store.recordVerification(setId, ({ holes = [] }) => ({ holes: joinStoreHoles([...holes, ...added]) }));
}
