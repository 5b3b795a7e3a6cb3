// Keeps the slices of one database few and in every store: merges short ones, copies them, and removes those that a longer one replaced.
// Every step only adds a whole slice or removes a spare one, so it may be cut off anywhere. Headers only say which slices may be
// spare: one is removed after the merged slice was read, and found to hold the same bytes.

import {
  sliceGroupsToMerge,
  slicesPastMergeDelay,
  SLICE_MERGE_DELAY_MS,
  type MergeableSlice,
} from '../../../shared/backups/merging.ts';
import { AppError } from '../../../shared/errors.ts';
import type { BackupSet } from '../../../shared/model/backup.ts';
import type { ContinuousBackupDatabase } from '../../../shared/model/continuous.ts';
import type { BackupCatalogue } from '../catalogue.ts';
import { startMsFromBackupId } from '../set/set-folder.ts';
import type { ReplacedBackupSlice, BackupSliceAdapter } from './slice-kind.ts';
import type { BackupSliceTarget } from './write-slice.ts';
import { writeRestoreGuide } from '../recovery/restore-guide.ts';
import { copiesAwaitedBy } from '../../../shared/backups/retention.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import { noteAwaitedCopies, noteDeliveredCopy } from '../stores/missed-copies.ts';

/** Replaced slices stay this long, for listings that are under way and plans that were just made. */
const REPLACED_SLICE_RETENTION_MS = 5 * 60_000;
const ABANDONED_MS = 3_600_000;

export interface SliceHousekeepingOptions extends Omit<BackupSliceTarget, 'catalogue'> {
  readonly backups: BackupCatalogue;
  readonly profile: Pick<Profile, 'id' | 'stores' | 'mongo' | 'redis'>;
  readonly side: ContinuousBackupDatabase;
  readonly kind: BackupSliceAdapter;
  /** The connection's other stores. */
  readonly copyTo: readonly string[];
  /** Asked before every removal. */
  mayRemove(): boolean;
}

/** A step that fails does not keep the others from being done. Throws the first failure at the end. */
export async function runSliceHousekeeping(work: SliceHousekeepingOptions): Promise<void> {
  const { storeId, copyTo, kind, backups, clock, signal } = work;
  const failures: unknown[] = [];
  const attempt = async (step: () => Promise<void>): Promise<void> => {
    signal.throwIfAborted();
    await step().catch((error: unknown) => failures.push(error));
  };
  const target = { ...work, catalogue: kind.catalogueIn(backups) };
  const { sets, slices, isOwn } = await readStore(work, storeId);
  for (const run of kind.chainsOf(sets, slices).flatMap((chain) => sliceGroupsToMerge(chain, clock.now()))) {
    const ids = run.map(({ id }) => id);
    if (ids.every(isOwn)) await attempt(() => unlessRemoved(work, ids, () => kind.merge(target, ids)));
  }
  await attempt(() => removeSpare(work, storeId));
  for (const other of copyTo) await attempt(() => copyInto(work, other).then(() => removeSpare(work, other)));
  if (failures.length > 0) throw failures[0];
}

/** Retention runs beside housekeeping, and may remove a slice while it is read. The next round does without it. */
async function unlessRemoved(
  work: SliceHousekeepingOptions,
  ids: readonly string[],
  step: () => Promise<void>,
  storeId = work.storeId,
): Promise<void> {
  try {
    await step();
  } catch (error) {
    work.kind.catalogueIn(work.backups).expire();
    const present = new Set((await readStore(work, storeId)).slices.map(({ id }) => id));
    if (ids.every((id) => present.has(id))) throw error;
  }
}

/**
 * The connection's full backups in all stores, and its slices in one. Chains lead through slices that are only presumed to be its own,
 * which are left as they are. Throws if that store cannot be read.
 */
async function readStore({ backups, kind, profileId }: SliceHousekeepingOptions, storeId: string) {
  const catalogue = kind.catalogueIn(backups);
  const { unfinished } = await (await catalogue.find(storeId)).read();
  const own = (all: readonly BackupSet[]) => all.filter((set) => set.profileId === profileId);
  const slices = own(await catalogue.list()).filter((slice) => isIn(slice, storeId));
  const known = new Set(slices.flatMap(({ id, ownership }) => (ownership === 'own' ? id : [])));
  return { sets: own(await backups.list()), slices, unfinished, isOwn: (id: string): boolean => known.has(id) };
}

function isIn({ copies }: BackupSet, storeId: string): boolean {
  return copies.some(({ store }) => store === storeId);
}

async function removeSpare(work: SliceHousekeepingOptions, storeId: string): Promise<void> {
  const { kind, backups, clock, signal, mayRemove } = work;
  const catalogue = kind.catalogueIn(backups);
  const store = await catalogue.find(storeId);
  const { sets, slices, unfinished, isOwn } = await readStore(work, storeId);
  const finishedMs = new Map(slices.map((slice) => [slice.id, slice.finishedMs]));
  const due = kind
    .replacedIn(sets, slices)
    .filter(({ id, by }) => isOwn(id) && isOwn(by) && clock.now() - finishedMs.get(by)! >= REPLACED_SLICE_RETENTION_MS);
  const removeParts = async (by: string, replaced: readonly ReplacedBackupSlice[]): Promise<void> => {
    if (!mayRemove() || (await store.incompleteness(by)) !== null) return;
    // Another store may keep its copy in an archive storage class. Its hashes were compared when it was copied.
    const copy = isIn(
      slices.find(({ id }) => id === by)!,
      work.storeId,
    )
      ? work.storeId
      : storeId;
    const merged = await catalogue.open(by, { storeId: copy, signal }).catch(unless('not_found'));
    for (const id of merged ? await kind.provenIn(merged, openEach(work, storeId, replaced), signal) : []) {
      signal.throwIfAborted();
      if (!mayRemove()) return;
      await store.remove(id, { evenIfLocked: true }).catch(unless('not_found'));
    }
  };
  for (const [by, replaced] of Map.groupBy(due, (each) => each.by))
    await unlessRemoved(work, [by, ...replaced.map(({ id }) => id)], () => removeParts(by, replaced), storeId);
  for (const { name, setId, lastWriteMs } of unfinished)
    if (clock.now() - Math.max(lastWriteMs, startMsFromBackupId(setId)) > ABANDONED_MS)
      await store.removeUnfinished(name).catch(unless('not_found', 'denied'));
}

/** Passes over those that have gone since they were listed. */
async function* openEach(
  { kind, backups, signal }: SliceHousekeepingOptions,
  storeId: string,
  slices: readonly ReplacedBackupSlice[],
) {
  for (const { id } of slices) {
    const slice = await kind.catalogueIn(backups).open(id, { storeId, signal }).catch(unless('not_found'));
    if (slice) yield slice;
  }
}

/**
 * Gives another store the newest full backup and those that it has missed, and the slices from its own oldest on: what its retention policy removed is not brought
 * back. Slices wait until they are merged, which saves most requests.
 */
async function copyInto(work: SliceHousekeepingOptions, storeId: string): Promise<void> {
  const { backups, kind, side: database, clock, signal } = work;
  const from = await readStore(work, work.storeId);
  const own = from.sets.filter(
    (set) => set.ownership === 'own' && set[database] !== null && !set.isAdopted && set.verified?.ok !== false,
  );
  const [base] = own;
  if (base === undefined) return;
  if (!isIn(base, storeId)) await noteAwaitedCopies(await backups.find(base.store), base.id, [storeId]);
  const [to, store] = [await readStore(work, storeId), await backups.find(storeId)];
  const awaited = copiesAwaitedBy(storeId, work.profile, to.sets, clock.now());
  for (const set of own
    .filter((each) => (each === base && !isIn(each, storeId)) || awaited.some(({ id }) => id === each.id))
    .toReversed()) {
    const holder = await backups.find(set.store);
    await store.put(set.id, await holder.files(set.id, signal), { signal }, set.proven);
    await noteDeliveredCopy(holder, set.id, store);
    await writeRestoreGuide(store);
  }
  const held = new Set(to.slices.map(({ id }) => id));
  const starts = kind.chainsOf(to.sets, to.slices).map((chain) => chain[0]!.toMs);
  const fromMs = Math.min(base.startedMs - SLICE_MERGE_DELAY_MS, ...starts);
  const isDue = ({ id, toMs }: MergeableSlice): boolean => from.isOwn(id) && !held.has(id) && toMs >= fromMs;
  const catalogue = kind.catalogueIn(backups);
  const [source, target] = [await catalogue.find(work.storeId), await catalogue.find(storeId)];
  for (const chain of kind.chainsOf(from.sets, from.slices))
    for (const { id } of slicesPastMergeDelay(chain, clock.now()).filter(isDue))
      await unlessRemoved(work, [id], async () => target.put(id, await source.files(id, signal), { signal }, null));
}

function unless(...codes: readonly AppError['code'][]) {
  return (error: unknown): void => {
    if (!(error instanceof AppError) || !codes.includes(error.code)) throw error;
  };
}
