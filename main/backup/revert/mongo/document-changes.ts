// Replays the writes of documents, to find the value of each before and after its selected writes.

import type { ChangeToRevert } from '../merge.ts';
import type { IndexedRevertSubject, IndexedWrite } from '../write-index.ts';
import { replayDocuments, type TemporaryMongo } from './replay-documents.ts';

export interface DocumentChange extends ChangeToRevert<Buffer> {
  /** The last write of the change. */
  readonly write: IndexedWrite;
}

interface ReplayOptions {
  readonly server: TemporaryMongo;
  readonly signal: AbortSignal;
  /** Selected writes that follow each other make one change. */
  readonly joins: boolean;
  /** The earlier values of this document cannot be computed, so it gets no changes. The others go on. */
  onUnreplayed(subject: IndexedRevertSubject): void;
}

export async function replayChanges(
  subjects: readonly IndexedRevertSubject[],
  { server, signal, joins, onUnreplayed }: ReplayOptions,
): Promise<Map<IndexedRevertSubject, DocumentChange[]>> {
  const changes = new Map(subjects.map((subject) => [subject, [] as DocumentChange[]]));
  let open = subjects.map((subject) => ({
    subject,
    document: null as Buffer | null,
    runs: runsOf(subject.writes, joins),
  }));
  for (let round = 0; (open = open.filter(({ runs }) => round < runs.length)).length > 0; round += 1) {
    signal.throwIfAborted();
    const jobs = open.map(({ document, runs }) => ({ document, writes: runs[round]! }));
    for (const [index, after] of (await replayDocuments(server, jobs)).entries()) {
      const [{ subject, document: before }, write] = [open[index]!, jobs[index]!.writes.at(-1)!];
      if (after === undefined) {
        onUnreplayed(subject);
        changes.set(subject, []);
        open[index]!.runs = [];
        continue;
      }
      if (write.isSelected && (before ?? after) !== null)
        changes.get(subject)!.push({ before, after, position: write.position, write });
      open[index]!.document = after;
    }
  }
  return changes;
}

/** Cuts the writes wherever the document's value is needed. Those after the last selected one are left out. */
function runsOf(writes: readonly IndexedWrite[], joins: boolean): readonly IndexedWrite[][] {
  const runs: IndexedWrite[][] = [];
  for (const write of writes.slice(0, writes.findLastIndex(({ isSelected }) => isSelected) + 1)) {
    const run = runs.at(-1);
    if (run?.[0]!.isSelected === write.isSelected && (joins || !write.isSelected)) run.push(write);
    else runs.push([write]);
  }
  return runs;
}
