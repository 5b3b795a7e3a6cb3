// Reverts a mistake batch by batch: read the live values, read the stream up to now, merge, save what will be replaced, and write on the
// condition that nothing has changed meanwhile. It knows neither database.

import { setImmediate } from 'node:timers/promises';
import { crc32 } from 'node:zlib';
import { collectGarbageNow } from '../../kit/garbage.ts';
import {
  ZERO_REVERT_COUNTS,
  type RevertCounts,
  type RevertOutcome,
  type RevertRow,
} from '../../../shared/model/revert.ts';
import { limits } from '../../../shared/limits.ts';
import {
  revertConflictKind,
  mergeRevertBatch,
  revertReportRows,
  type LiveRevertSubject,
  type RevertMergeResult,
  type RevertSubject,
  type RevertChangeSet,
  type RevertMergeStrategy,
} from './merge.ts';
import type { UndoLog } from './undo-log.ts';

/**
 * `changed`: the condition failed. `unsure`: it failed, or the reply was lost. `mayPass`: it may be accepted later, for example once other documents are reverted.
 * `isInPart`: some of it may have been written all the same.
 */
export type RevertWriteResult =
  | 'written'
  | 'changed'
  | 'unsure'
  | { readonly reason: string; readonly mayPass?: boolean; readonly isInPart?: boolean };

export interface LiveValueAccess<Value> {
  readonly model: RevertMergeStrategy<Value>;
  read(subjects: readonly RevertSubject<Value>[]): Promise<readonly (Value | null)[]>;
  /** Those that `write` would refuse, as far as that is known beforehand. */
  refusalsOf?(
    edits: readonly RevertMergeResult<Value>[],
  ): Promise<ReadonlyMap<RevertMergeResult<Value>, { readonly reason: string }>>;
  /** `tries`: how often these were sent before. */
  write(edits: readonly RevertMergeResult<Value>[], tries: number): Promise<readonly RevertWriteResult[]>;
}

export interface RevertCheckpoint {
  /** Subjects up to this number are finished. */
  readonly done: number;
  /** Of the id with that number. */
  readonly checksum: number;
  readonly counts: RevertCounts;
  readonly conflictPages: number;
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
  beforeBatch(size: number, done: number): Promise<void>;
  onCheckpoint(checkpoint: RevertCheckpoint): Promise<void>;
}

const COLLECT_EVERY_BATCHES = 10;
const MAX_TRIES = 30;
/** Each checkpoint goes into the journal. */
const MOST_FAMILIES = 30;

export interface SettledRevertMerge<Value> extends RevertMergeResult<Value> {
  readonly refusal?: Exclude<RevertWriteResult, string>;
}

export function revertOutcomesOf(settled: SettledRevertMerge<unknown>): readonly RevertOutcome[] {
  const outcomes: RevertOutcome[] = settled.isChanged ? [settled.refusal ? 'refused' : 'reverted'] : [];
  if (settled.conflicts.length > 0) outcomes.push(revertConflictKind(settled));
  return outcomes.length > 0 ? outcomes : ['unchanged'];
}

export async function revertChangeSet<Value>(
  mistake: RevertChangeSet<Value>,
  live: LiveValueAccess<Value>,
  options: RevertOptions,
): Promise<Required<Pick<RevertCheckpoint, 'counts' | 'families'>>> {
  const { log, batchSize } = options;
  // The numbers are others if retention has removed the backup since. Going over everything again is harmless.
  const [reached] = options.from.done === 0 ? [] : await mistake.batchAfter(options.from.done - 1, 1);
  const from = reached && checksumOf(reached) === options.from.checksum ? options.from : INITIAL_REVERT_CHECKPOINT;
  const startedAt = await mistake.catchUp();
  const work = { mistake, live, log, forcedUpTo: options.oldWins ? startedAt : undefined };
  const counts = { ...from.counts };
  const families = new Map(Object.entries(structuredClone<Record<string, typeof counts>>(from.families ?? {})));
  const totals = () => structuredClone({ counts, families: Object.fromEntries(families) });
  let { done, conflictPages } = from;
  let postponed: SettledRevertMerge<Value>[] = [];

  const report = async (batch: readonly SettledRevertMerge<Value>[]): Promise<void> => {
    const rows: RevertRow[] = [];
    for (const settled of batch)
      for (const outcome of revertOutcomesOf(settled)) {
        const own = options.familyOf(settled.subject);
        const family = families.has(own) || families.size < MOST_FAMILIES ? own : '*';
        if (!families.has(family)) families.set(family, { ...ZERO_REVERT_COUNTS });
        counts[outcome] += 1;
        families.get(family)![outcome] += 1;
        if (outcome === 'reverted' || outcome === 'unchanged') continue;
        const reason = outcome === 'refused' ? settled.refusal!.reason : undefined;
        for (const row of revertReportRows(live.model, settled, outcome, reason)) rows.push(row);
      }
    if (rows.length > 0) await log.saveConflicts((conflictPages += 1), rows);
  };
  /** `onWrite` is given in the first pass, which leaves to the second what a write that is not saved yet may change. */
  const settle = async (subjects: readonly RevertSubject<Value>[], onWrite?: () => void): Promise<void> => {
    await options.beforeBatch(subjects.length, done);
    // One that is gone and that nobody has touched is not read first. If it is there after all, its write fails, and it is read then.
    const mayBeAbsent = onWrite !== undefined && mistake.isStreamComplete && subjects.some(({ isGone }) => isGone);
    if (mayBeAbsent) await mistake.catchUp();
    const { absent = [], unknown = [] } = Object.groupBy(subjects, (subject) =>
      mayBeAbsent && subject.isGone && mistake.touchesOf(subject).size === 0 ? 'absent' : 'unknown',
    );
    const batch = [
      ...(await writeBatch(absent, { ...work, isAbsent: true }, onWrite)),
      ...(await writeBatch(unknown, work, onWrite)),
    ];
    mistake.forget?.(batch.filter(({ isChanged, refusal }) => isChanged && !refusal).map(({ subject }) => subject));
    postponed.push(...batch.filter(({ refusal }) => refusal?.mayPass));
    await report(batch.filter(({ refusal }) => !refusal?.mayPass));
  };
  // A unique value may still be held by a document whose turn comes later. Going backwards frees a whole chain of them.
  const retryPostponed = async (): Promise<void> => {
    for (let before = Infinity; postponed.length > 0 && postponed.length < before;) {
      const subjects = postponed.map(({ subject }) => subject).reverse();
      [before, postponed] = [subjects.length, []];
      await mistake.untilSaved?.();
      while (subjects.length > 0) await settle(subjects.splice(0, Math.min(batchSize, limits.revertBatchSubjects)));
    }
    while (postponed.length > 0) await report(postponed.splice(0, limits.revertBatchSubjects));
  };

  for await (const batch of revertSubjectBatches(mistake, done, batchSize)) {
    await settle(batch.subjects, batch.readAhead);
    done = batch.done;
    if (done === mistake.size || postponed.length > limits.revertPostponedSubjects) await retryPostponed();
    if (postponed.length === 0)
      await options.onCheckpoint({ done, checksum: checksumOf(batch.last), conflictPages, ...totals() });
  }
  return totals();
}

/** Earlier releases took the subjects that are gone in another order, so their checkpoints must not match. */
const checksumOf = ({ id, isGone }: RevertSubject<unknown>): number => crc32(id, isGone ? 1 : 0);

export async function* revertSubjectBatches<Value>(
  mistake: RevertChangeSet<Value>,
  after: number,
  size: number,
): AsyncGenerator<{
  readonly subjects: readonly RevertSubject<Value>[];
  readonly done: number;
  readonly last: RevertSubject<Value>;
  /** Begins to read the next batch. Call it just before the longest wait for the live server. */
  readonly readAhead: () => void;
}> {
  let next: Promise<readonly RevertSubject<Value>[]> | undefined;
  try {
    for (let done = after, sinceCollected = 0; done < mistake.size;) {
      const batch = await (next ?? mistake.batchAfter(done, size));
      done = batch.at(-1)!.number;
      next = undefined;
      const readAhead = (): void => {
        if (!mistake.readsAhead || done >= mistake.size) return;
        // After a turn of the event loop, so that the caller's command reaches the live server first.
        next ??= setImmediate().then(() => mistake.batchAfter(done, size));
        next.catch(() => undefined); // the next round throws it
      };
      // The buffers of a batch outlive the nursery, and V8 hardly counts their bytes.
      if ((sinceCollected += 1) >= COLLECT_EVERY_BATCHES) {
        collectGarbageNow();
        sinceCollected = 0;
      }
      yield { subjects: batch.filter(({ changes }) => changes.length > 0), done, last: batch.at(-1)!, readAhead };
    }
  } finally {
    await next?.catch(() => undefined);
  }
}

interface BatchWork<Value> {
  readonly mistake: RevertChangeSet<Value>;
  readonly live: LiveValueAccess<Value>;
  readonly log: UndoLog;
  readonly forcedUpTo: number | undefined;
  /** The log has just been read, and shows that none of the subjects exists. */
  readonly isAbsent?: boolean;
}

async function writeBatch<Value>(
  subjects: readonly RevertSubject<Value>[],
  { mistake, live, log, forcedUpTo, isAbsent }: BatchWork<Value>,
  onWrite: (() => void) | undefined,
): Promise<readonly SettledRevertMerge<Value>[]> {
  const { model } = live;
  const settled = new Map<RevertSubject<Value>, SettledRevertMerge<Value>>();
  const values = isAbsent ? [] : await live.read(subjects);
  let open = subjects.map<LiveRevertSubject<Value>>((subject, index) => ({
    subject,
    now: values[index] ?? null,
    forcedUpTo,
  }));
  for (let tries = 0; open.length > 0; tries += 1) {
    if (!isAbsent || tries > 0) await mistake.catchUp();
    const edits: RevertMergeResult<Value>[] = [];
    const mayWait = onWrite !== undefined && mistake.untilSaved !== undefined && mistake.isStreamComplete;
    for (const merged of await mergeRevertBatch(mistake, model, open)) {
      const { subject } = merged;
      if (mayWait && merged.isUnexplained && !settled.has(subject))
        settled.set(subject, { ...merged, refusal: { reason: 'WriteConflict', mayPass: true } });
      else if (!merged.isChanged) settled.set(subject, settled.get(subject) ?? merged);
      else if (tries === MAX_TRIES) settled.set(subject, { ...merged, refusal: { reason: 'WriteConflict' } });
      else edits.push(merged);
    }
    if (edits.length === 0) break;

    const page = await log.saveEdits(model, edits);
    onWrite?.();
    const results = await live.write(edits, tries);
    const written = edits.filter((_, index) => results[index] === 'written');
    const again = [...edits.keys()].filter((index) => results[index] === 'unsure' || results[index] === 'changed');
    const forced = new Map(again.length === 0 ? [] : open.map((each) => [each.subject, each.forcedUpTo]));
    open = (await live.read(again.map((index) => edits[index]!.subject))).map((now, index) => {
      const [edit, isUnsure] = [edits[again[index]!]!, results[again[index]!] === 'unsure'];
      if (isUnsure && model.differences(edit.now, edit.result).some((path) => model.isSame(edit.result, now, path)))
        written.push(edit);
      // The old value never wins over a client that writes during the revert.
      return {
        subject: edit.subject,
        now,
        forcedUpTo: model.isSame(edit.now, now) ? forced.get(edit.subject) : undefined,
      };
    });
    for (const edit of written) settled.set(edit.subject, edit);
    for (const [index, refusal] of results.entries()) {
      if (typeof refusal !== 'object') continue;
      settled.set(edits[index]!.subject, { ...edits[index]!, refusal });
      if (refusal.isInPart) written.push(edits[index]!);
    }
    // An undo must not take back what was never written.
    if (written.length < edits.length) await log.saveEdits(model, written, page);
  }
  return subjects.map((subject) => settled.get(subject)!);
}
