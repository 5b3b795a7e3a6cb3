// Reads the writes that a set saved during its copy, and tells for each whether the files of its collection hold it already.

import { compareMoments, type Moment } from '../../../../shared/backups/moment.ts';
import type { CollectionReplay, MongoCollectionInSet } from '../../set/manifest.ts';
import type { OpenSet } from '../../set/open-set.ts';
import { readFile } from '../../set/read-file.ts';
import { documentOf, fieldsOf, momentOf, type RawField, stringOf } from '../bson/bson.ts';
import { compareIds, idOf, idOfBound } from '../bson/id-order.ts';
import { DocumentSplitter } from '../bson/split-documents.ts';
import { damaged } from '../../set/errors.ts';
import { uuidOf } from './committed-writes.ts';

export type ReplayedCollection = MongoCollectionInSet & { readonly replay: CollectionReplay };

export const isReplayed = (collection: MongoCollectionInSet): collection is ReplayedCollection =>
  collection.replay !== undefined;

export interface SavedWrite {
  readonly collection: ReplayedCollection;
  /** Its place among all writes of the set, from 1. */
  readonly number: number;
  readonly at: Moment;
  /** `i`, `u` or `d`. */
  readonly op: string;
  readonly id: RawField;
  /** The document, or the change to it. */
  readonly o: Buffer;
  /** It was made before the document was read. */
  readonly isInFiles: boolean;
}

/** The writes to these collections, in their order. Throws `damaged`. */
export async function* savedWrites(
  set: OpenSet,
  collections: readonly ReplayedCollection[],
): AsyncGenerator<SavedWrite> {
  const byUuid = new Map(
    collections.map((each) => [each.replay.uuid, { collection: each, readAt: timesOf(each.replay) }]),
  );
  let number = 0;
  for (const { file } of byUuid.size === 0 ? [] : (set.manifest.mongo?.oplog?.parts ?? [])) {
    const splitter = new DocumentSplitter();
    for await (const chunk of readFile(set, file)) {
      const entries: Buffer[] = [];
      splitter.push(chunk, (bytes, from, to) => entries.push(bytes.subarray(from, to)));
      for (const entry of entries) {
        number += 1;
        const fields = fieldsOf(entry);
        const known = byUuid.get(uuidOf(fields) ?? '');
        if (known === undefined) continue;
        const [at, op, o] = [momentOf(fields, 'ts'), stringOf(fields, 'op'), documentOf(fields, 'o')];
        if (at === null || o === undefined) throw damaged('damage.other-entries');
        const id = idOf(op === 'u' ? (documentOf(fields, 'o2') ?? o) : o);
        const isInFiles = compareMoments(at, known.readAt(id)) <= 0;
        yield { collection: known.collection, number, at, op, id, o, isInFiles };
      }
    }
    splitter.end();
  }
}

/** Finds the time at which an _id was read. */
function timesOf({ ranges }: CollectionReplay): (id: RawField) => Moment {
  const starts = ranges.map(({ from }) => (from === null ? null : idOfBound(from)));
  return (id) => {
    let [low, high] = [0, ranges.length - 1];
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      const start = starts[middle];
      if (!start || compareIds(start, id) <= 0) low = middle;
      else high = middle - 1;
    }
    return ranges[low]!.clusterTime;
  };
}
