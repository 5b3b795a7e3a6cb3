// Decides where the next slice of the oplog begins: at the end of the last one of the server's branch, or at a set of that branch if there
// is none or the oplog no longer reaches back to it. A chain that began anywhere else could restore nothing.

import type { MongoClient } from 'mongodb';
import { historyBranchOfBackup, buildOplogSliceChains } from '../../../../shared/backups/branches.ts';
import { compareClusterTimes } from '../../../../shared/backups/moment.ts';
import type { AppError } from '../../../../shared/errors.ts';
import type { MongoBaseBackup, OplogGapReason, OplogLineage, OplogSlice } from '../../../../shared/model/coverage.ts';
import { appError } from '../../../kit/app-error.ts';
import { requireMajorityCommitTime } from '../copy/moment.ts';
import {
  formatClusterTime,
  findTransactionBoundary,
  findOplogEntry,
  type OpTime,
} from '../../../servers/mongo/oplog/find-entry.ts';
import { readOplogFingerprintAt, locateOplogBranch, type SavedOplogHistory } from './lineage.ts';

export interface OplogSliceRange {
  readonly from: OpTime;
  readonly upTo: OpTime;
  readonly lineage: OplogLineage;
  readonly previous: OplogSlice | null;
  /** The set that the chain begins at; null if the chain continues. */
  readonly set: MongoBaseBackup | null;
  /** Why the chain before it ended. */
  readonly gap: OplogGapReason | null;
}

/** Throws `blocked` if there is no set to begin at, or if this member does not have all that was saved. */
export async function findNextOplogSliceRange(
  client: MongoClient,
  saved: SavedOplogHistory,
  signal: AbortSignal,
): Promise<OplogSliceRange> {
  const upTo = await findTransactionBoundary(
    client,
    formatClusterTime(await requireMajorityCommitTime({ client, signal })),
  );
  if (upTo === null) throw behind('backup.oplog-too-fast');
  const { fork, ...located } = await locateOplogBranch(client, saved);
  if (fork && compareClusterTimes(upTo.at, fork.lost) < 0) throw behind('backup.member-behind-slices');
  if (fork) throw appError('blocked', 'backup.oplog-rolled-back');

  const chains = buildOplogSliceChains(saved.slices);
  const tail = chains.find(({ branch }) => branch === located.branch)?.slices.at(-1);
  if (tail && compareClusterTimes(upTo.at, tail.upTo) < 0) throw behind('backup.member-behind-slices');
  const end = { upTo, lineage: { ...located, entry: await readOplogFingerprintAt(client, upTo.at) } };
  if (tail && (await findOplogEntry(client, tail.upTo))?.term === tail.term)
    return { from: { at: tail.upTo, term: tail.term }, ...end, previous: tail, set: null, gap: null };

  const gap = tail ? 'outrun' : chains.length > 0 ? 'rollback' : null;
  const sets = saved.sets
    .filter(
      (set) =>
        historyBranchOfBackup(set, chains) === located.branch &&
        compareClusterTimes(set.moment, tail?.upTo ?? '0.0') > 0,
    )
    .sort((a, b) => compareClusterTimes(a.moment, b.moment));
  for (const set of sets) {
    const from = await findTransactionBoundary(client, set.moment);
    if (from && compareClusterTimes(from.at, upTo.at) <= 0) return { from, ...end, previous: null, set, gap };
  }
  throw appError('blocked', gap === null ? 'backup.no-slice-yet' : 'backup.oplog-outrun');
}

function behind(key: 'backup.oplog-too-fast' | 'backup.member-behind-slices'): AppError {
  return appError('blocked', key, {}, { retryable: true });
}
