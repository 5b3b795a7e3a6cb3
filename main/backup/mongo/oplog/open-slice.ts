// Opens a slice of the oplog for a restore, which may outlast it: housekeeping removes slices once a merged one has their writes.

import type { OplogSlice } from '../../../../shared/model/coverage.ts';
import type { BackupSetCatalogue } from '../../catalogue.ts';
import { readRestorableOplog } from '../../recovery/read-coverage.ts';
import type { OpenedBackup } from '../../set/open-set.ts';
import { buildOplogSliceChains, mergedSlicesCovering } from '../../../../shared/backups/branches.ts';

export type PlannedOplogSlice = Pick<OplogSlice, 'id' | 'link' | 'after' | 'upTo'> &
  Pick<OpenOplogSlice, 'sharedUpTo'> & { readonly branch?: string };

export interface OpenOplogSlice extends OpenedBackup {
  /** In a slice of an ancestor of the branch that is read: later entries were lost, and are passed over. */
  readonly sharedUpTo?: OplogSlice['upTo'] | undefined;
  /** Opens the merged slice that has its writes. Null unless this one is gone. */
  readonly replacement?: () => Promise<OpenOplogSlice | null>;
}

export interface OplogSliceSource {
  readonly oplog: BackupSetCatalogue;
  readonly profileId: string;
  readonly signal: AbortSignal;
}

/** Opens the merged slice that has its writes if it is gone itself. */
export async function openOplogSlice(source: OplogSliceSource, planned: PlannedOplogSlice): Promise<OpenOplogSlice> {
  const { oplog, profileId, signal } = source;
  const { id, after, upTo, branch, sharedUpTo } = planned;
  const replacement = async (): Promise<OpenOplogSlice | null> => {
    oplog.expire();
    const slices = await readRestorableOplog(oplog, profileId);
    if (slices.some((slice) => slice.id === id)) return null;
    const chains = buildOplogSliceChains(slices).filter((chain) => (branch ?? chain.branch) === chain.branch);
    const [merged] = mergedSlicesCovering(
      chains.flatMap((chain) => chain.slices),
      { after, upTo },
    );
    return merged ? openOplogSlice(source, { ...merged, sharedUpTo, ...(branch !== undefined && { branch }) }) : null;
  };
  try {
    return { ...(await oplog.open(id, { signal })), sharedUpTo, replacement };
  } catch (error) {
    const merged = await replacement();
    if (merged === null) throw error;
    return merged;
  }
}
