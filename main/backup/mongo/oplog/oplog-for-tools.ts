// Writes the oplog of a set as `mongorestore --oplogReplay` takes it: only what the files lack, under the names that the collections have
// in the set.

import { BSON, type Document } from 'mongodb';
import { limits } from '../../../../shared/limits.ts';
import { encodeDocument } from '../../../servers/mongo/values/documents.ts';
import type { OpenedBackup } from '../../set/open-set.ts';
import { buildBsonDocument, parseBsonFields, type RawBsonField } from '../../../servers/mongo/raw/bson.ts';
import { storageCollectionName } from '../../../servers/mongo/collections/list-collections.ts';
import { namespaceOf } from '../../../servers/mongo/collections/names.ts';
import { cappedLimitsDuringReplay } from '../restore/apply-writes.ts';
import { readCollectionMetadata } from '../restore/load-collection.ts';
import {
  needsOplogReplay,
  type ReplayedCollection,
  type CapturedOplogWrite,
  readCapturedOplogWrites,
} from './saved-writes.ts';
import { toBsonTimestamp } from '../../../servers/mongo/oplog/find-entry.ts';

export async function* oplogForMongorestore(set: OpenedBackup): AsyncGenerator<Buffer> {
  let [entries, bytes] = [[] as Buffer[], 0];
  for await (const entry of entriesOf(set)) {
    entries.push(entry);
    if ((bytes += entry.length) < limits.oplogExportPieceBytes) continue;
    yield Buffer.concat(entries);
    [entries, bytes] = [[], 0];
  }
  yield Buffer.concat(entries);
}

async function* entriesOf(set: OpenedBackup): AsyncGenerator<Buffer> {
  const { collections, oplog, clusterTime } = set.manifest.mongo!;
  if (oplog === undefined) return;
  const replayed = collections.filter(needsOplogReplay);
  const [lifts, reinstatements]: [Buffer[], Buffer[]] = [[], []];
  for (const each of replayed) {
    const collMod = (at: string, change: Document): Buffer =>
      encodeDocument({
        ts: toBsonTimestamp(at),
        op: 'c',
        ns: `${each.database}.$cmd`,
        o: { collMod: each.name, ...change },
      });
    for (const { lift, reinstate } of cappedLimitsDuringReplay(set, each, await readCollectionMetadata(set, each))) {
      lifts.push(collMod(oplog.after, lift));
      reinstatements.push(collMod(clusterTime!, reinstate));
    }
  }
  const deleted = await lastDeletes(
    set,
    replayed.filter(({ replay }) => !replay.isExact),
  );
  yield* lifts;
  for await (const write of readCapturedOplogWrites(set, replayed)) {
    const { op, number, collection, isInFiles } = write;
    if (isInFiles || (op === 'u' && deleted.size > 0 && number < (deleted.get(keyOf(write)) ?? 0))) continue;
    // The files may hold the document already, and its place in a capped collection must be that of this insert.
    if (op === 'i' && !collection.replay.isExact) yield entryOf({ ...write, op: 'd' });
    yield entryOf(write);
  }
  yield* reinstatements;
}

const keyOf = ({ collection, id }: CapturedOplogWrite): string =>
  `${collection.replay.uuid} ${id.type} ${id.bytes.toString('base64')}`;

/** Files that are not exact may lack a document that is updated and then deleted. Newer servers refuse such an update. */
async function lastDeletes(
  set: OpenedBackup,
  inexact: readonly ReplayedCollection[],
): Promise<ReadonlyMap<string, number>> {
  const updated = new Set<string>();
  const deleted = new Map<string, number>();
  for await (const write of readCapturedOplogWrites(set, inexact)) {
    if (write.op === 'u') updated.add(keyOf(write));
    if (write.op === 'd' && updated.delete(keyOf(write))) deleted.set(keyOf(write), write.number);
  }
  return deleted;
}

function entryOf({ collection, at, op, id, o }: CapturedOplogWrite): Buffer {
  const ns = namespaceOf({ database: collection.database, name: storageCollectionName(collection) });
  const nested = (bytes: Buffer): RawBsonField => ({ type: BSON.BSONType.object, bytes });
  const byId = nested(buildBsonDocument([['_id', id]]));
  return buildBsonDocument([
    ...parseBsonFields(encodeDocument({ ts: toBsonTimestamp(at), op, ns })),
    ['o', op === 'd' ? byId : nested(o)],
    ...(op === 'u' ? [['o2', byId] as const] : []),
  ]);
}
