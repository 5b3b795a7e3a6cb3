// The files of a set that hold the documents of a collection.

import type { BsonFileEntry, CollectionManifest } from '../../set/manifest.ts';

/** In the order in which they are loaded. None for a view. */
export function collectionDataFiles(collection: CollectionManifest): readonly BsonFileEntry[] {
  const { dataFile: file, segments = [], documents, sizeBytes, contentHash } = collection;
  return file === null ? segments : [{ file, documents, sizeBytes, contentHash }];
}
