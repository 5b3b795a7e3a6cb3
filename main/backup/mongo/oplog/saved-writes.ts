// Reads the writes that a set saved during its copy, and tells for each whether the files of its collection hold it already.

import { compareClusterTimes, type ClusterTime } from '../../../../shared/backups/moment.ts';
import { damaged } from '../../../kit/damage.ts';
import type { CollectionReplay, CollectionManifest } from '../../set/manifest.ts';
import type { OpenedBackup } from '../../set/open-set.ts';
import { readBackupFile } from '../../set/read-file.ts';
import type { RawBsonField } from '../../../servers/mongo/raw/bson.ts';
import { compareDocumentIds, requireDocumentId, rangeBoundToId } from '../../../servers/mongo/raw/id-order.ts';
import { DocumentSplitter } from '../../../servers/mongo/raw/split-documents.ts';
import { collectionUuidOf, decodeOplogEntry, type OplogWrite } from '../../../servers/mongo/oplog/decode.ts';
import { OplogEntry } from '../../../servers/mongo/oplog/oplog-entry.ts';

export type ReplayedCollection = CollectionManifest & { readonly replay: CollectionReplay };

export const needsOplogReplay = (collection: CollectionManifest): collection is ReplayedCollection =>
  collection.replay !== undefined;

export interface CapturedOplogWrite {
  readonly collection: ReplayedCollection;
  /** Its place among all writes of the set, from 1. */
  readonly number: number;
  readonly at: ClusterTime;
  readonly op: OplogWrite['op'];
  readonly id: RawBsonField;
  /** The document, or the change to it. */
  readonly o: Buffer;
  /** It was made before the document was read. */
  readonly isInFiles: boolean;
}

/** The writes to these collections, in their order. Throws `damaged`. */
export async function* readCapturedOplogWrites(
  set: OpenedBackup,
  collections: readonly ReplayedCollection[],
): AsyncGenerator<CapturedOplogWrite> {
  const byUuid = new Map(
    collections.map((each) => [each.replay.uuid, { collection: each, readAt: timesOf(each.replay) }]),
  );
  let number = 0;
  for (const { file } of byUuid.size === 0 ? [] : (set.manifest.mongo?.oplog?.parts ?? [])) {
    const splitter = new DocumentSplitter();
    for await (const chunk of readBackupFile(set, file)) {
      const entries: Buffer[] = [];
      splitter.push(chunk, (bytes, from, to) => entries.push(bytes.subarray(from, to)));
      for (const entry of entries) {
        number += 1;
        const raw = new OplogEntry(entry);
        const [write] = decodeOplogEntry(raw);
        if (write?.kind !== 'write' || raw.at === '0.0') throw damaged('damage.other-entries');
        const known = byUuid.get(collectionUuidOf(write) ?? '');
        if (known === undefined) continue;
        const [{ at }, { op, o, o2 }] = [raw, write];
        const id = requireDocumentId(o2 ?? o);
        const isInFiles = compareClusterTimes(at, known.readAt(id)) <= 0;
        yield { collection: known.collection, number, at, op, id, o, isInFiles };
      }
    }
    splitter.end();
  }
}

/** Finds the time at which an _id was read. */
function timesOf({ ranges }: CollectionReplay): (id: RawBsonField) => ClusterTime {
  const starts = ranges.map(({ from }) => (from === null ? null : rangeBoundToId(from)));
  return (id) => {
    let [low, high] = [0, ranges.length - 1];
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      const start = starts[middle];
      if (!start || compareDocumentIds(start, id) <= 0) low = middle;
      else high = middle - 1;
    }
    return ranges[low]!.clusterTime;
  };
}
