// Makes the entry of the manifest for a collection that was copied.

import { minClusterTime } from '../../../../shared/backups/moment.ts';
import type { CollectionReplay, BsonFileEntry, CollectionManifest, ManifestFileEntry } from '../../set/manifest.ts';
import { combineContentHashes } from '../bson/content-hash.ts';
import { dependsOnCollation, rangeBoundToId } from '../../../servers/mongo/raw/id-order.ts';
import type { ListedCollection } from '../../../servers/mongo/collections/list-collections.ts';
import { commonClusterTime, type CopiedCollection, sumOfSegments } from './dump-collection.ts';
import type { CollectionSegment } from './read-segments.ts';
import { EMPTY_COLLECTION_TOTALS } from './write-documents.ts';

type InFile = Pick<CollectionSegment, 'file' | 'documents' | 'sizeBytes' | 'contentHash'>;

export function segmentFileEntries(parts: readonly InFile[]): BsonFileEntry[] {
  return parts.flatMap(({ file, documents, sizeBytes, contentHash }) =>
    file ? [{ file: file.path, documents, sizeBytes, contentHash }] : [],
  );
}

/** `isWritten`: the set's oplog holds writes to it. */
export function collectionManifestEntry(
  found: ListedCollection,
  copied: CopiedCollection,
  metadata: ManifestFileEntry,
  isWritten: boolean,
): CollectionManifest {
  const { database, name, type, indexes } = found;
  const { segments } = copied;
  const files = segmentFileEntries(segments);
  const dataFile = segments.length === 1 ? (files[0]?.file ?? null) : null;
  return {
    database,
    name,
    type,
    documents: sumOfSegments(segments, 'documents'),
    sizeBytes: sumOfSegments(segments, 'sizeBytes'),
    contentHash:
      files.length === 0
        ? EMPTY_COLLECTION_TOTALS.contentHash
        : files.map((each) => each.contentHash).reduce(combineContentHashes),
    indexes: indexes.length,
    readConcern: segments.find(({ readConcern }) => readConcern !== 'snapshot')?.readConcern ?? 'snapshot',
    clusterTime: commonClusterTime(segments),
    dataFile,
    ...(type !== 'view' && dataFile === null && { segments: files }),
    metadataFile: metadata.path,
    ...(isWritten && { replay: replayOf(found, copied) }),
  };
}

function replayOf(
  { storedUuid, options }: ListedCollection,
  { segments, counted }: CopiedCollection,
): CollectionReplay {
  const all = segments.map(({ from, clusterTime }) => ({ from, clusterTime: clusterTime! }));
  const ranges = all.filter(({ clusterTime }, index) => clusterTime !== all[index - 1]?.clusterTime);
  // Only the server knows the order of a collation.
  const isOrderKnown =
    options['collation'] === undefined || !ranges.some(({ from }) => from && dependsOnCollation(rangeBoundToId(from)));
  const first = { from: null, clusterTime: ranges.map(({ clusterTime }) => clusterTime).reduce(minClusterTime) };
  const isExact = isOrderKnown && segments.every(({ readConcern }) => readConcern === 'snapshot');
  return { uuid: storedUuid!, ranges: isOrderKnown ? ranges : [first], isExact, counted };
}
