// Copies the oplog from one entry to another into one file, as far as a majority has confirmed it.

import { limits } from '../../../../shared/limits.ts';
import { damaged } from '../../../kit/damage.ts';
import { MongoWriteActivityRecorder } from '../../activity/mongo-activity.ts';
import type { BackupWriteContext } from '../../set/file-writer.ts';
import type { OplogSliceManifest, ManifestFileEntry } from '../../set/manifest.ts';
import type { DumpSource } from '../copy/snapshots.ts';
import { afterTransientError } from '../../../servers/mongo/transient-errors.ts';
import { BsonFileWriter } from '../copy/write-documents.ts';
import { type OpTime } from '../../../servers/mongo/oplog/find-entry.ts';
import type { OplogEntry } from '../../../servers/mongo/oplog/oplog-entry.ts';
import { originOf } from '../../../servers/mongo/oplog/transactions.ts';
import { blankPasswordHashes, mayHoldPasswordHashes } from './password-hashes.ts';
import { retry } from '../../../../shared/errors/retry.ts';
import { OplogGap, opTimeOfEntry, readOplog } from '../../../servers/mongo/oplog/read-oplog.ts';

export const OPLOG_FOLDER = 'oplog';

export interface DumpOplogOptions {
  readonly source: DumpSource;
  readonly format: BackupWriteContext;
  /** The last entry of the slice before it; the new slice begins with it. */
  readonly from: OpTime;
  readonly upTo: OpTime;
  readonly signal: AbortSignal;
  readonly onBytes: (bytes: number) => void;
  /** Kept from slice to slice, it sees where a burst of deletes began. */
  readonly activity?: MongoWriteActivityRecorder;
}

export type DumpedOplog = Pick<
  OplogSliceManifest,
  'entries' | 'sizeBytes' | 'contentHash' | 'activity' | 'swaps' | 'unreplayable'
> & {
  readonly file: ManifestFileEntry;
};

export function dumpOplog(options: DumpOplogOptions): Promise<DumpedOplog> {
  return retry(() => dumpOnce(options), afterTransientError(options.signal, options.source));
}

async function dumpOnce(options: DumpOplogOptions): Promise<DumpedOplog> {
  const { source, format, from, upTo, signal, onBytes, activity = new MongoWriteActivityRecorder() } = options;
  const file = await BsonFileWriter.create(format, `${OPLOG_FOLDER}/oplog.bson`);
  let last: OpTime | undefined;
  let beganMs: number | undefined;
  try {
    const range = { from, upTo: upTo.at, level: 'majority', batchSize: limits.oplogSliceBatchEntries } as const;
    for await (const { array, entries } of readOplog({ ...range, client: source.client(), signal })) {
      const blanksHashes = format.seal === null && mayHoldPasswordHashes(array);
      let newest: OplogEntry | undefined;
      // The first entry belongs to the slice before.
      for (newest of entries) {
        if (blanksHashes) blankPasswordHashes(newest);
        if (beganMs === undefined) beganMs = originOf(newest).wallMs;
        else activity.entry(newest);
      }
      if (newest) last = opTimeOfEntry(newest);
      onBytes((await file.write(array)).bytes);
    }
    if (last === undefined) throw new OplogGap('rollback');
    if (last.at !== upTo.at || last.term !== upTo.term)
      throw damaged('damage.oplog-ended-early', { at: last.at, at2: upTo.at });
    const { documents, ...written } = await file.finish();
    // A recorder that is not kept gets no later chance to mark a burst.
    return {
      entries: documents - 1,
      ...written,
      activity: activity.take(options.activity ? undefined : beganMs),
      ...activity.takeStops(),
    };
  } catch (error) {
    await file.abandon();
    throw error;
  }
}
