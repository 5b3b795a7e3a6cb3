// Saves one slice of the oplog in a run. Continuous backup writes its slices without a run (continuous/write-slice.ts).

import { formatAddress } from '../../../shared/address.ts';
import { oplogSliceEndLink } from '../../../shared/backups/branches.ts';
import { appError } from '../../kit/app-error.ts';
import { withMongoErrors } from '../../servers/mongo/errors.ts';
import type { ReplayContext, RunContext } from '../context.ts';
import {
  chooseMongoBackupSource,
  type MongoBackupSource,
  dumpSourceWithFailover,
} from '../mongo/copy/backup-source.ts';
import { OPLOG_FOLDER, dumpOplog } from '../mongo/oplog/dump-oplog.ts';
import type { SavedOplogHistory } from '../mongo/oplog/lineage.ts';
import { findNextOplogSliceRange, type OplogSliceRange } from '../mongo/oplog/slice-range.ts';
import { pitrBaseBackups, readOplogSlices } from '../recovery/read-coverage.ts';
import type { OplogSliceManifest, ManifestFileEntry } from '../set/manifest.ts';
import { withWorkerPool } from '../workers/worker-pool.ts';
import { type NewBackupPlanData, ignoreObjectLockError, openBackupPart } from './new-set.ts';
import { journalKey } from '../../../shared/model/runs/journal-key.ts';
import { OplogGap } from '../../servers/mongo/oplog/read-oplog.ts';

export const OPLOG_PART = journalKey<OplogSlicePart>('oplog');

/** `store`: where it is made. */
export interface OplogSlicePlanData extends NewBackupPlanData {
  /** Further stores it goes to, the one it is made for last. */
  readonly copies: readonly string[];
  /** Those of them that failed when the plan was made. */
  readonly failing?: readonly string[];
  readonly mongoFrom: 'primary' | 'secondary';
  readonly encrypts: boolean;
}

function sliceSource({ mongo }: ReplayContext, { mongoFrom }: Pick<OplogSlicePlanData, 'mongoFrom'>) {
  return chooseMongoBackupSource(mongo!, { from: mongoFrom, mostLagSeconds: null, tags: {} });
}

async function rangeNow(context: ReplayContext, { client, member }: MongoBackupSource): Promise<OplogSliceRange> {
  const { backups, profile, signal } = context;
  backups.oplog.expire();
  const saved: SavedOplogHistory = {
    sets: pitrBaseBackups(await backups.list(), profile.id),
    slices: await readOplogSlices(backups.oplog, profile.id),
  };
  return withMongoErrors(formatAddress(member), () => findNextOplogSliceRange(client, saved, signal));
}

export interface OplogSlicePart {
  readonly oplog: OplogSliceManifest;
  readonly files: readonly ManifestFileEntry[];
}

/** Between the look and the reading the oplog moved on. */
function sayGap(error: unknown): never {
  if (!(error instanceof OplogGap)) throw error;
  throw appError('conflict', 'backup.oplog-changed-while-read-does', {}, { retryable: true });
}

/** What an interrupted slice leaves is of no use to anybody: the next one holds it all. */
async function removeAbandoned({ backups }: RunContext, { store }: OplogSlicePlanData): Promise<void> {
  const unfinished = (await backups.oplog.read()).stores[store]?.unfinished ?? [];
  for (const { name } of unfinished.filter((each) => each.name !== each.setId))
    await backups.oplog.removeUnfinished(store, name).catch(ignoreObjectLockError);
}

/** The stretch of the oplog that a slice would hold now. */
export async function planOplogSliceRange(context: ReplayContext, data: OplogSlicePlanData): Promise<OplogSliceRange> {
  return rangeNow(context, await sliceSource(context, data));
}

/** `piece` is null if nothing was written since the last slice. */
export async function writeOplogSlicePart(
  context: RunContext,
  data: OplogSlicePlanData,
  onBytes: (bytes: number) => void,
): Promise<{ readonly upTo: string; readonly piece: OplogSlicePart | null }> {
  await removeAbandoned(context, data);
  const source = await sliceSource(context, data);
  const { from, upTo, lineage, previous, gap } = await rangeNow(context, source);
  if (from.at === upTo.at) return { upTo: upTo.at, piece: null };
  const { member, reading } = source;
  return withWorkerPool(async (pool) => {
    const choice = { from: data.mongoFrom, mostLagSeconds: null, tags: {} } as const;
    const format = await openBackupPart(context, context.backups.oplog, data, OPLOG_FOLDER, pool, null);
    const dump = dumpOplog({
      source: dumpSourceWithFailover(context.mongo!, source, choice),
      format,
      from,
      upTo,
      signal: context.signal,
      onBytes,
    });
    const { file, ...content } = await withMongoErrors(formatAddress(member), () => dump).catch(sayGap);
    const oplog: OplogSliceManifest = {
      version: member.version,
      replicaSet: reading.summary.name,
      readFrom: formatAddress(member),
      after: from.at,
      upTo: upTo.at,
      term: upTo.term,
      ...content,
      file: file.path,
      previous: previous && oplogSliceEndLink(previous),
      gap,
      lineage,
    };
    const piece: OplogSlicePart = { oplog, files: [file] };
    await context.record(OPLOG_PART, piece);
    return { upTo: upTo.at, piece };
  });
}
