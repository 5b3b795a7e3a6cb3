// The copy of MongoDB in the journal of an unfinished set: how its notes are written, what a later run keeps of them, and whether the servers
// still let it continue.

import { BSON, type Document } from 'mongodb';
import { documentFromBase64 } from '../../servers/mongo/values/documents.ts';
import { readRawBatches } from '../../servers/mongo/raw/raw-batches.ts';
import { hashKindOf } from '../mongo/bson/content-hash.ts';
import type { ListedCollection } from '../../servers/mongo/collections/list-collections.ts';
import { namespaceOf } from '../../servers/mongo/collections/names.ts';
import { stableCollectionKey } from '../mongo/copy/dump-collection.ts';
import type { DumpCheckpoint, DumpStartCatalog, DumpResumeState } from '../mongo/copy/dump-mongo.ts';
import { FULL_ID_RANGE, namespaceToRead, type CollectionSegment } from '../mongo/copy/read-segments.ts';
import { type DumpSource, isCollectionDropped, isSnapshotRefused } from '../mongo/copy/snapshots.ts';
import type { OplogPart } from '../mongo/oplog/save-writes.ts';
import { afterTransientError } from '../../servers/mongo/transient-errors.ts';
import type { ServerDocumentCount, ManifestFileEntry } from '../set/manifest.ts';
import type { BackupJournalLineContents, BackupJournalWriter } from './journal.ts';
import type { ResumableMongoJournal } from './take-over.ts';
import {
  formatClusterTime,
  canReadOplog,
  findOplogEntry,
  toBsonTimestamp,
} from '../../servers/mongo/oplog/find-entry.ts';
import { retry } from '../../../shared/errors/retry.ts';

export function appendDumpCheckpoint(
  append: BackupJournalWriter['append'],
  atMs: number,
  note: DumpCheckpoint,
): Promise<void> {
  switch (note.kind) {
    case 'moment': {
      const { collections, accounts } = note.found;
      const shown = { atMs, collections: collections.length + (accounts?.length ?? 0) };
      return append('moment', shown, momentContent(note.found));
    }
    case 'ranges':
      return append('ranges', { atMs }, { key: note.key, bounds: [...note.bounds] });
    case 'segment':
      return append('segment', { atMs }, { key: note.key, ...note.segment });
    case 'collection':
      return append('collection', { atMs, documents: note.documents }, { key: note.key, counted: note.counted });
    case 'oplog': {
      const { created, written } = note.part;
      return append('oplog', { atMs }, { ...note.part, created: [...created], written: [...written] });
    }
  }
}

function momentContent(found: DumpStartCatalog): BackupJournalLineContents['moment'] {
  const { clusterTime, asOf, databases, collections, accounts, unsettled, excluded } = found;
  return {
    clusterTime: clusterTime && formatClusterTime(clusterTime),
    asOf: asOf && { fromMs: asOf.fromMs, toMs: asOf.toMs },
    databases: [...databases],
    found: collections.map(encodeListedCollection),
    accounts: accounts && accounts.map(encodeListedCollection),
    unsettled: [...unsettled],
    ...(excluded.length > 0 && { excluded: [...excluded] }),
  };
}

export function toDumpResumeState({
  moment,
  ranges,
  segments,
  collections: finished,
  oplog: parts,
}: ResumableMongoJournal): DumpResumeState {
  const { clusterTime, asOf, databases, accounts, unsettled, excluded = [] } = moment;
  const found: DumpStartCatalog = {
    clusterTime: clusterTime === null ? null : toBsonTimestamp(clusterTime),
    asOf,
    databases,
    collections: moment.found.map(decodeListedCollection),
    accounts: accounts && accounts.map(decodeListedCollection),
    unsettled: new Set(unsettled),
    excluded,
  };
  const collections = new Map<
    string,
    { bounds?: string[]; segments: CollectionSegment[]; counted?: ServerDocumentCount | null }
  >();
  const of = (key: string) => collections.get(key) ?? collections.set(key, { segments: [] }).get(key)!;
  const keys = new Map(found.collections.map((each) => [namespaceOf(each), stableCollectionKey(each)]));
  for (const { key, bounds } of ranges) of(key).bounds = bounds;
  for (const { key, ...segment } of segments) of(key).segments.push(segment);
  for (const line of finished) {
    if ('key' in line) of(line.key).counted = line.counted;
    else if (keys.has(line.namespace)) collections.set(keys.get(line.namespace)!, ofOlderVersion(line));
  }
  const byStart = new Map(parts.map((part) => [part.after, part]));
  const oplog: OplogPart[] = [];
  for (let part = byStart.get(clusterTime ?? ''); part; part = byStart.get(part.upTo)) {
    byStart.delete(part.after);
    oplog.push(part);
  }
  return { found, collections, oplog };
}

/** What it read at another time than the start is read again. */
function ofOlderVersion({ written, apart }: Exclude<BackupJournalLineContents['collection'], { key: string }>) {
  const file = written?.files.find(({ path }) => path === written.collection.dataFile);
  if (!written || !file || apart || hashKindOf(written.collection.contentHash) !== 'murmur3') return { segments: [] };
  const { readConcern, clusterTime, documents, sizeBytes, contentHash } = written.collection;
  return {
    segments: [{ ...FULL_ID_RANGE, readConcern, clusterTime, file, documents, sizeBytes, contentHash }],
    counted: null,
  };
}

export function resumableDumpFiles({ collections, oplog }: DumpResumeState): readonly ManifestFileEntry[] {
  return [...[...collections.values()].flatMap(({ segments }) => segments), ...oplog].flatMap(({ file }) => file ?? []);
}

/** True if going on gives as consistent a set as beginning again would. */
export function canResumeDump(kept: DumpResumeState, source: DumpSource, signal: AbortSignal): Promise<boolean> {
  const { found, collections, oplog } = kept;
  const ask = async (): Promise<boolean> => {
    const client = source.client();
    // A standalone server has no point in time to lose.
    if (found.clusterTime === null) return (await client.db('admin').command({ hello: 1 }))['setName'] === undefined;
    const start = formatClusterTime(found.clusterTime);
    if (await canReadOplog(client)) return (await findOplogEntry(client, oplog.at(-1)?.upTo ?? start)) !== null;
    const segments = [...collections.values()].flatMap((each) => each.segments);
    return segments.some(({ clusterTime }) => clusterTime !== start) || isStartServed(kept, source, signal);
  };
  return retry(ask, afterTransientError(signal, source));
}

async function isStartServed({ found, collections }: DumpResumeState, source: DumpSource, signal: AbortSignal) {
  const next = found.collections.find(
    (each) =>
      each.type !== 'view' &&
      !each.options['capped'] &&
      collections.get(stableCollectionKey(each))?.counted === undefined,
  );
  if (next === undefined) return true;
  const reading = { level: 'snapshot', at: found.clusterTime, batchSize: 1, signal } as const;
  const batches = readRawBatches({ client: source.client(), ...namespaceToRead(next), ...reading });
  try {
    await batches.next();
    await batches.return(undefined);
    return true;
  } catch (error) {
    if (isSnapshotRefused(error) || isCollectionDropped(error)) return false;
    throw error;
  }
}

export function encodeListedCollection(found: ListedCollection): string {
  return Buffer.from(BSON.serialize(found as unknown as Document, { ignoreUndefined: true })).toString('base64');
}

export function decodeListedCollection(bytes: string): ListedCollection {
  return documentFromBase64(bytes) as unknown as ListedCollection;
}
