// Reads several slices as one oplog: in order, each entry once, up to a moment.

import { clusterTimeParts, compareClusterTimes, type ClusterTime } from '../../../../shared/backups/moment.ts';
import { borrowBackupFile } from '../../set/read-file.ts';
import { bsonDocumentLength } from '../../../servers/mongo/raw/bson.ts';
import { DocumentSplitter } from '../../../servers/mongo/raw/split-documents.ts';
import { OplogEntry } from '../../../servers/mongo/oplog/oplog-entry.ts';
import type { OpenOplogSlice } from './open-slice.ts';

/** To await each entry would take longer than to parse it. The bytes of a page last only until the next one is asked for: copy what you keep. */
export type OplogPages = AsyncIterable<readonly OplogEntry[]>;

/** The parsed entries of a whole chunk would take many times its size. */
const PAGE_ENTRIES = 128;

/** Each slice begins with the last entry of the one before it. A set alone, made of a dump with its oplog, works too. */
export async function* readOplogPages(slices: readonly OpenOplogSlice[], upTo: ClusterTime): OplogPages {
  const end = clusterTimeParts(upTo);
  let last: OplogEntry['time'] = [0, 0];
  const toRead = slices.toReversed();
  for (let slice = toRead.pop(); slice; slice = toRead.pop()) {
    const splitter = new DocumentSplitter();
    const { oplog, mongo } = slice.manifest;
    if (oplog && compareClusterTimes(oplog.upTo, last.join('.')) <= 0) continue; // it was in a merged one
    const sharedEnd = slice.sharedUpTo ? clusterTimeParts(slice.sharedUpTo) : null;
    try {
      for await (const chunk of borrowBackupFile(slice, (oplog ?? mongo!.dump!.oplog!).file))
        for (const parsed of parsedEntries(splitter, chunk)) {
          const page: OplogEntry[] = [];
          let isOver = false;
          for (const entry of parsed) {
            if (sharedEnd && entry.isAfter(sharedEnd)) continue;
            if ((isOver = entry.isAfter(end))) break;
            if (!entry.isAfter(last)) continue;
            last = entry.time;
            page.push(entry);
          }
          yield page;
          if (isOver) return;
        }
      splitter.end();
    } catch (error) {
      const merged = await slice.replacement?.();
      if (!merged) throw error;
      toRead.push(merged);
    }
  }
}

function* parsedEntries(splitter: DocumentSplitter, chunk: Buffer): Generator<readonly OplogEntry[]> {
  // An entry that began in an earlier chunk is a run of its own.
  const runs: { readonly bytes: Buffer; readonly from: number; to: number }[] = [];
  splitter.push(chunk, (bytes, from, to) => {
    const run = runs.at(-1);
    if (run?.bytes === bytes) run.to = to;
    else runs.push({ bytes, from, to });
  });
  for (const { bytes, from, to } of runs)
    for (let at = from; at < to;) {
      const entries: OplogEntry[] = [];
      while (at < to && entries.length < PAGE_ENTRIES)
        entries.push(new OplogEntry(bytes.subarray(at, (at += bsonDocumentLength(bytes, at)))));
      yield entries;
    }
}

/** For readers that await something for most entries anyway. */
export async function* readOplogEntries(
  slices: readonly OpenOplogSlice[],
  upTo: ClusterTime,
): AsyncGenerator<OplogEntry> {
  for await (const page of readOplogPages(slices, upTo)) yield* page;
}
