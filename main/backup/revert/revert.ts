// Reverts a mistake batch by batch. It counts and reports what became of each document or key, and keeps the checkpoints.

import { setImmediate } from 'node:timers/promises';
import { crc32 } from 'node:zlib';
import { discardAs } from '../../../shared/errors/discard.ts';
import {
  ZERO_REVERT_COUNTS,
  type RevertCounts,
  type RevertOutcome,
  type RevertRow,
} from '../../../shared/model/revert.ts';
import { limits } from '../../../shared/limits.ts';
import { splitList, type LazyList } from './lazy-list.ts';
import { revertConflictKind, revertReportRows, type RevertSubject, type RevertChangeSet } from './merge.ts';
import type { UndoLog } from './undo/undo-log.ts';
import { writeRevertBatch, type LiveValueAccess, type SettledRevertMerge } from './write-batch.ts';

export interface RevertCheckpoint {
  /** Subjects up to this number are finished. */
  readonly done: number;
  /** Of the subject with that number, and of the count of all. */
  readonly checksum: number;
  readonly counts: RevertCounts;
  readonly conflictPages: number;
  /** Later pages of the undo log hold writes that `counts` lacks. */
  readonly undoPages?: number;
  /** The same counts for each collection or family of keys. The journals of earlier releases have none. */
  readonly families?: Readonly<Record<string, RevertCounts>>;
}

export const INITIAL_REVERT_CHECKPOINT: RevertCheckpoint = {
  done: 0,
  checksum: 0,
  counts: ZERO_REVERT_COUNTS,
  conflictPages: 0,
};

export interface RevertOptions {
  readonly log: UndoLog;
  readonly oldWins: boolean;
  readonly from: RevertCheckpoint;
  /** At most. The change set has limits of its own. */
  readonly batchSize: number;
  familyOf(subject: Pick<RevertSubject<unknown>, 'container' | 'id'>): string;
  /** Awaited before each batch: the rate limit, a pause, a cancel. */
  beforeBatch(subjects: LazyList<RevertSubject<unknown>>, done: number): Promise<void>;
  onCheckpoint(checkpoint: RevertCheckpoint): Promise<void>;
  /** Asked at the end. If so, every written value is read again. */
  readonly findDoubtful?: (() => Promise<((id: Buffer) => boolean) | null>) | undefined;
}

/** Each checkpoint goes into the journal. */
const MOST_FAMILIES = 30;

export function revertOutcomesOf(settled: SettledRevertMerge<unknown>): readonly RevertOutcome[] {
  const outcomes: RevertOutcome[] = settled.isChanged ? [settled.refusal ? 'refused' : 'reverted'] : [];
  if (settled.conflicts.length > 0) outcomes.push(revertConflictKind(settled));
  return outcomes.length > 0 ? outcomes : ['unchanged'];
}

export async function revertChangeSet<Value>(
  mistake: RevertChangeSet<Value>,
  live: LiveValueAccess<Value>,
  options: RevertOptions,
): Promise<Required<Pick<RevertCheckpoint, 'counts' | 'families'>> & { readonly lost: number }> {
  const { log, batchSize } = options;
  // The numbers are others if retention has removed the backup since, or a collection is now left out. Going over everything again is harmless.
  const reached =
    options.from.done === 0 || options.from.done > mistake.size
      ? undefined
      : (await mistake.batchAfter(options.from.done - 1, 1)).at(0);
  const from =
    reached && checksumOf(reached, mistake) === options.from.checksum ? options.from : INITIAL_REVERT_CHECKPOINT;
  const startedAt = await mistake.catchUp();
  const work = { mistake, live, log, forcedUpTo: options.oldWins ? startedAt : undefined };
  const counts = { ...from.counts };
  const families = new Map(Object.entries(structuredClone<Record<string, typeof counts>>(from.families ?? {})));
  const totals = () => structuredClone({ counts, families: Object.fromEntries(families) });
  let { done, conflictPages } = from;
  let postponed: SettledRevertMerge<Value>[] = [];

  const withEarlierTries = await writtenByEarlierTries(log, live, from.undoPages ?? 0);

  const count = (subject: RevertSubject<Value>, outcome: RevertOutcome, by = 1): void => {
    const own = options.familyOf(subject);
    const family = families.has(own) || families.size < MOST_FAMILIES ? own : '*';
    if (!families.has(family)) families.set(family, { ...ZERO_REVERT_COUNTS });
    counts[outcome] += by;
    families.get(family)![outcome] += by;
  };
  const report = async (batch: readonly SettledRevertMerge<Value>[]): Promise<void> => {
    const rows: RevertRow[] = [];
    for (const settled of batch)
      for (const outcome of revertOutcomesOf(withEarlierTries(settled))) {
        count(settled.subject, outcome);
        if (outcome === 'reverted' || outcome === 'unchanged') continue;
        const reason = outcome === 'refused' ? settled.refusal!.reason : undefined;
        for (const row of revertReportRows(live.model, settled, outcome, reason)) rows.push(row);
      }
    if (rows.length > 0) await log.saveConflicts((conflictPages += 1), rows);
  };
  const settle = async (subjects: LazyList<RevertSubject<Value>>, onWrite?: () => void): Promise<void> => {
    await options.beforeBatch(subjects, done);
    const { restored, settled } = await writeRevertBatch(subjects, { ...work, onWrite });
    for (let index = 0; index < restored.length; index += 1) {
      const subject = restored.at(index)!;
      mistake.forget?.(subject);
      count(subject, 'reverted');
    }
    for (const { subject, isChanged, refusal } of settled)
      if (isChanged && !refusal && !subject.isGone) mistake.forget?.(subject);
    postponed.push(...settled.filter(({ refusal }) => refusal?.mayPass));
    await report(settled.filter(({ refusal }) => !refusal?.mayPass));
  };
  // A unique value may still be held by a document whose turn comes later. Going backwards frees a whole chain of them.
  const retryPostponed = async (): Promise<void> => {
    for (let before = Infinity; postponed.length > 0 && postponed.length < before;) {
      const subjects = postponed.map(({ subject }) => subject).reverse();
      [before, postponed] = [subjects.length, []];
      await mistake.untilSaved?.();
      for (const part of splitList(subjects, Math.min(batchSize, limits.revertBatchSubjects))) await settle(part);
    }
    while (postponed.length > 0) await report(postponed.splice(0, limits.revertBatchSubjects));
  };

  for await (const batch of revertSubjectBatches(mistake, done, batchSize)) {
    await settle(batch.subjects, batch.readAhead);
    done = batch.done;
    const endsPart = done === mistake.size || done === mistake.firstPartSize;
    if (endsPart || postponed.length > limits.revertPostponedSubjects) await retryPostponed();
    if (postponed.length === 0)
      await options.onCheckpoint({
        done,
        checksum: checksumOf(batch.last, mistake),
        conflictPages,
        undoPages: await log.lastPage(),
        ...totals(),
      });
  }
  // A flush or a drop may have come since the log was last read.
  if (counts.reverted > 0) {
    await mistake.untilSaved?.();
    await mistake.catchUp();
  }
  const { reverted } = counts;
  const mayBeLost = await options.findDoubtful?.();
  if (mayBeLost)
    for await (const subject of lostWrites(log, live))
      if (counts.reverted > 0 && mayBeLost(subject.id)) count(subject, 'reverted', -1);
  return { ...totals(), lost: reverted - counts.reverted };
}

/** A value that an interrupted try has written needs no change now, like one that was never wrong. The undo log tells them apart. */
async function writtenByEarlierTries<Value>(
  log: UndoLog,
  { model }: LiveValueAccess<Value>,
  afterPage: number,
): Promise<(settled: SettledRevertMerge<Value>) => SettledRevertMerge<Value>> {
  const sent = new Map<string, number>();
  for await (const { edits } of log.pagesAfter(afterPage))
    for (const [container, id, , after] of edits) sent.set(`${container} ${id}`, crc32(after ?? ''));
  return (settled) => {
    const {
      subject: { container, id },
      now,
      conflicts,
    } = settled;
    const checksum = sent.size === 0 ? undefined : sent.get(`${container} ${id.toString('base64')}`);
    if (checksum === undefined) return settled;
    // A client has deleted it after that try, as it may after any revert.
    if (now === null && !settled.isChanged) return { ...settled, isChanged: true, conflicts: [] };
    const wasWritten = conflicts.length === 0 || checksum === crc32(now === null ? '' : model.encode(now));
    return wasWritten ? { ...settled, isChanged: true } : settled;
  };
}

/** Those that are again as they were before the revert wrote them. */
async function* lostWrites<Value>(log: UndoLog, live: LiveValueAccess<Value>): AsyncGenerator<RevertSubject<Value>> {
  const named = new Set<string>();
  for await (const { edits } of log.pagesAfter(0)) {
    const subjects = edits.map(([container, id], number) => ({
      number,
      container,
      id: Buffer.from(id, 'base64'),
      changes: [],
    }));
    for (const [index, now] of (await live.read(subjects)).entries()) {
      const [container, id, before] = edits[index]!;
      if (
        named.has(`${container} ${id}`) ||
        !live.model.isSame(before === null ? null : live.model.decode(before), now)
      )
        continue;
      named.add(`${container} ${id}`);
      yield subjects[index]!;
    }
  }
}

const checksumOf = (
  { container, id }: RevertSubject<unknown>,
  { size }: Pick<RevertChangeSet<unknown>, 'size'>,
): number => crc32(id, crc32(`${size} ${container}`));

export async function* revertSubjectBatches<Value>(
  mistake: RevertChangeSet<Value>,
  after: number,
  size: number,
): AsyncGenerator<{
  /** Some may have no changes. */
  readonly subjects: LazyList<RevertSubject<Value>>;
  readonly done: number;
  readonly last: RevertSubject<Value>;
  /** Begins to read the next batch. Call it just before the longest wait for the live server. */
  readonly readAhead: () => void;
}> {
  let next: Promise<LazyList<RevertSubject<Value>>> | undefined;
  try {
    for (let done = after; done < mistake.size;) {
      const batch = await (next ?? mistake.batchAfter(done, size));
      const last = batch.at(batch.length - 1)!;
      done = last.number;
      next = undefined;
      const readAhead = (): void => {
        if (!mistake.readsAhead?.(done) || done >= mistake.size) return;
        // After a turn of the event loop, so that the caller's command reaches the live server first.
        next ??= setImmediate().then(() => mistake.batchAfter(done, size));
        next.catch(discardAs('reported')); // the next round throws it
      };
      yield { subjects: batch, done, last, readAhead };
    }
  } finally {
    await next?.catch(discardAs('clean-up'));
  }
}
