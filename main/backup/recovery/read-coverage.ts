// Finds out to which moments MongoDB can be restored, from the sets and slices in the stores of a profile.

import type { MongoClient } from 'mongodb';
import type { Clock } from '../../../shared/clock.ts';
import { toMongoBaseBackup, computeOplogCoverage } from '../../../shared/backups/coverage.ts';
import { compareClusterTimes, maxClusterTime } from '../../../shared/backups/moment.ts';
import { type BackupSet, type BackupStoreState, sortBackupsNewestFirst } from '../../../shared/model/backup.ts';
import type { MongoBaseBackup, OplogCoverage, OplogSlice } from '../../../shared/model/coverage.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import { withTimeout } from '../../kit/within-time.ts';
import type { BackupCatalogue, BackupSetCatalogue } from '../catalogue.ts';
import { pitrHistoryOf, savingConnectionOf } from '../../../shared/backups/stores/own-sets.ts';

export async function readMongoPitrCoverage(backups: BackupCatalogue, profileId: string): Promise<OplogCoverage> {
  return (await readOplogBackupStatus(backups, profileId)).coverage;
}

/**
 * The same, as if every command could be replayed. One that cannot costs only its own collection, so a restore or revert that somebody
 * asks for may go past it, and its run names what it leaves out.
 */
export async function readPartialMongoCoverage(backups: BackupCatalogue, profileId: string): Promise<OplogCoverage> {
  const { sets, slices } = pitrHistoryOf(...(await Promise.all([backups.list(), backups.oplog.list()])), profileId);
  return computeOplogCoverage(
    pitrBaseBackups(sets, profileId),
    oplogSlicesOf(slices, profileId).map((slice) => ({ ...slice, unreplayable: undefined })),
  );
}

const OPLOG_TIMEOUT_MS = 3000;

/** Adds whether a slice could still extend it. The stores can be asked while the servers are down, so without an answer it stays as it is. */
export async function withOplogRolloverCheck(
  coverage: OplogCoverage,
  mongo: { client(): MongoClient } | null,
  clock: Clock,
): Promise<OplogCoverage> {
  if (mongo === null || coverage.spans.length === 0) return coverage;
  // They load the driver.
  const [{ oldestOplogEntry }, { locateOplogBranch }] = await Promise.all([
    import('../../servers/mongo/oplog/find-entry.ts'),
    import('../mongo/oplog/lineage.ts'),
  ]);
  const { spans } = coverage;
  const saved = { sets: spans.flatMap(({ sets }) => sets), slices: spans.flatMap(({ slices }) => slices) };
  const ask = async (): Promise<OplogCoverage> => {
    const { fork, branch } = await locateOplogBranch(mongo.client(), saved);
    if (fork) return { ...coverage, outrun: true, diverged: true };
    const end = spans.map(({ to }) => to).reduce(maxClusterTime);
    const isOutrun = compareClusterTimes((await oldestOplogEntry(mongo.client())).at, end) > 0;
    return { ...coverage, ...(isOutrun && { outrun: true }), ...(coverage.forks && { liveBranch: branch }) };
  };
  return withTimeout(ask(), { clock, timeoutMs: OPLOG_TIMEOUT_MS }).catch(discardAs('unknown', coverage));
}

/** What the saving of the oplog is judged by. */
export interface OplogBackupStatus {
  readonly coverage: OplogCoverage;
  /** Slices of this profile, in the order they were finished. */
  readonly saved: readonly SavedOplogSlice[];
  /** Stores whose slices could not all be read. */
  readonly troubled: readonly BackupStoreState[];
}

export interface SavedOplogSlice extends OplogSlice {
  readonly finishedMs: number;
}

export async function readOplogBackupStatus(backups: BackupCatalogue, profileId: string): Promise<OplogBackupStatus> {
  const [listed, { sets: all, stores }] = await Promise.all([backups.list(), backups.oplog.read()]);
  const { sets, slices } = pitrHistoryOf(listed, sortBackupsNewestFirst(Object.values(all)), profileId);
  const saved = oplogSlicesOf(slices, profileId).toSorted((a, b) => a.finishedMs - b.finishedMs);
  return {
    coverage: computeOplogCoverage(pitrBaseBackups(sets, profileId), saved),
    saved,
    troubled: Object.values(stores).filter(({ trouble }) => trouble !== null),
  };
}

/** Only of this profile, because others may use the same store. `storeId`: only slices in that store. */
export async function readOplogSlices(
  oplog: BackupSetCatalogue,
  profileId: string,
  storeId?: string,
): Promise<readonly OplogSlice[]> {
  const all = await oplog.list();
  const listed = all.filter(({ copies }) => storeId === undefined || copies.some(({ store }) => store === storeId));
  return oplogSlicesOf(listed, profileId);
}

/** The slices from which a source is restored, whichever connection to its servers has saved them. */
export async function readRestorableOplog(oplog: BackupSetCatalogue, source: string): Promise<readonly OplogSlice[]> {
  const all = await oplog.list();
  return oplogSlicesOf(all, savingConnectionOf(all, source));
}

/** A slice that was found damaged is left out, as if it had gone. */
export function oplogSlicesOf(sets: readonly BackupSet[], profileId: string): readonly SavedOplogSlice[] {
  return sets.flatMap(({ id, sizeBytes, finishedMs, oplog, profileId: of, verified }) =>
    oplog && of === profileId && verified?.ok !== false ? [{ id, sizeBytes, finishedMs, ...oplog }] : [],
  );
}

/** Sets that the oplog can be replayed on, and that are not known to be damaged. */
export function pitrBaseBackups(sets: readonly BackupSet[], profileId: string): readonly MongoBaseBackup[] {
  return sets.flatMap(
    (set) => (set.profileId === profileId && set.verified?.ok !== false && toMongoBaseBackup(set)) || [],
  );
}
