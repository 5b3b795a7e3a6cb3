// Opens a slice of the oplog for a restore, which may outlast it: housekeeping removes slices once a merged one has their writes.

import { mergedOver } from '../../../../shared/backups/coverage.ts';
import type { Slice } from '../../../../shared/model/coverage.ts';
import type { SetCatalogue } from '../../catalogue.ts';
import { readSlices } from '../../read-coverage.ts';
import type { OpenSet } from '../../set/open-set.ts';

/** Runs of earlier versions did not note what a slice holds. */
export type PlannedSlice = Pick<Slice, 'id' | 'link'> & Partial<Pick<Slice, 'after' | 'upTo'>>;

export interface OpenSlice extends OpenSet {
  /** Opens the merged slice that has its writes. Null unless this one is gone. */
  readonly replacement?: () => Promise<OpenSlice | null>;
}

export interface SliceSource {
  readonly oplog: SetCatalogue;
  readonly profileId: string;
  readonly signal: AbortSignal;
}

/** Opens the merged slice that has its writes if it is gone itself. */
export async function openSlice(source: SliceSource, planned: PlannedSlice): Promise<OpenSlice> {
  const { oplog, profileId, signal } = source;
  const { id, after, upTo } = planned;
  const replacement = async (): Promise<OpenSlice | null> => {
    if (after === undefined || upTo === undefined) return null;
    oplog.expire();
    const slices = await readSlices(oplog, profileId);
    const merged = slices.some((slice) => slice.id === id) ? undefined : mergedOver(slices, { after, upTo });
    return merged ? openSlice(source, merged) : null;
  };
  try {
    return { ...(await oplog.open(id, { signal })), replacement };
  } catch (error) {
    const merged = await replacement();
    if (merged === null) throw error;
    return merged;
  }
}
