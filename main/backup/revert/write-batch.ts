// Writes one batch of a revert: read the live values, read the log up to now, merge, save what will be replaced, and write on the
// condition that nothing has changed meanwhile. It knows neither database.

import { limits } from '../../../shared/limits.ts';
import { allItems, pickItems, splitList, type LazyList } from './lazy-list.ts';
import {
  mergeRevertBatch,
  splitAbsentSubjects,
  wholeComeBack,
  type LiveRevertSubject,
  type RevertChangeSet,
  type RevertMergeResult,
  type RevertMergeStrategy,
  type RevertSubject,
} from './merge.ts';
import type { UndoLog } from './undo/undo-log.ts';
import { nextTurn } from '../continuous/turns.ts';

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
  write(edits: LazyList<RevertMergeResult<Value>>, tries: number): Promise<readonly RevertWriteResult[]>;
}

export interface SettledRevertMerge<Value> extends RevertMergeResult<Value> {
  readonly refusal?: Exclude<RevertWriteResult, string>;
}

export interface BatchWork<Value> {
  readonly mistake: RevertChangeSet<Value>;
  readonly live: LiveValueAccess<Value>;
  readonly log: UndoLog;
  readonly forcedUpTo: number | undefined;
  /** It is given in the first pass, which leaves to the second what a write that is not saved yet may change. */
  readonly onWrite?: (() => void) | undefined;
}

export interface WrittenBatch<Value> {
  /** Those that were gone, and have their old value again. */
  readonly restored: LazyList<RevertSubject<Value>>;
  /** All others that have changes. */
  readonly settled: readonly SettledRevertMerge<Value>[];
}

/** Edits that were saved in the undo log and sent. */
interface SentEdits<Value> {
  readonly edits: readonly RevertMergeResult<Value>[];
  readonly results: readonly RevertWriteResult[];
  /** Takes those with these indexes out of the undo log, because an undo must not take back what was never written. */
  unlog(indexes: readonly number[]): Promise<void>;
}

const MAX_TRIES = 30;

export async function writeRevertBatch<Value>(
  subjects: LazyList<RevertSubject<Value>>,
  work: BatchWork<Value>,
): Promise<WrittenBatch<Value>> {
  const { mistake, live, onWrite } = work;
  await nextTurn();
  const mayBeAbsent = onWrite !== undefined && mistake.isStreamComplete && subjects.at(0)!.isGone === true;
  if (mayBeAbsent) await mistake.catchUp();
  const { absent, others } = splitAbsentSubjects(subjects, mistake, live.model, mayBeAbsent);
  const { restored, settled } = await restoreAbsent(absent, work);
  const merged = [settled];
  for (const part of splitList(others, limits.revertBatchSubjects))
    merged.push(await mergeAndWrite(allItems(part), work));
  return { restored, settled: merged.flat() };
}

/** They are neither read nor merged, because the log shows that nobody has touched them. The write of one that is there after all fails. */
async function restoreAbsent<Value>(
  subjects: LazyList<RevertSubject<Value>>,
  work: BatchWork<Value>,
): Promise<WrittenBatch<Value>> {
  if (subjects.length === 0) return { restored: [], settled: [] };
  const { live, log, onWrite } = work;
  const all = { length: subjects.length, at: (index: number) => wholeComeBack(subjects.at(index)!) };
  const page = await log.saveEdits(live.model, all);
  onWrite?.();
  const results = await live.write(all, 0);
  if (results.every((result) => result === 'written')) return { restored: subjects, settled: [] };

  const { written = [], failed = [] } = Object.groupBy(results.keys(), (index) =>
    results[index] === 'written' ? 'written' : 'failed',
  );
  const edits = failed.map((index) => all.at(index)!);
  const settled = await mergeAndWrite(
    edits.map(({ subject }) => subject),
    work,
    {
      edits,
      results: failed.map((index) => results[index]!),
      unlog: (indexes) => page.remove(indexes.map((nth) => failed[nth]!)),
    },
  );
  return { restored: pickItems(subjects, written), settled };
}

/** `first`: they were taken to be absent, and have been sent once. */
async function mergeAndWrite<Value>(
  subjects: readonly RevertSubject<Value>[],
  { mistake, live, log, forcedUpTo, onWrite }: BatchWork<Value>,
  first?: SentEdits<Value>,
): Promise<readonly SettledRevertMerge<Value>[]> {
  const { model } = live;
  const settled = new Map<RevertSubject<Value>, SettledRevertMerge<Value>>();
  /** Edits without a reply and without an effect so far. A link that comes back may still deliver them. */
  const underWay = new Map<RevertSubject<Value>, RevertMergeResult<Value>>();
  const isApplied = (edit: RevertMergeResult<Value>, now: Value | null): boolean =>
    model.differences(edit.now, edit.result).some((path) => model.isSame(edit.result, now, path));

  async function send(open: readonly LiveRevertSubject<Value>[], tries: number): Promise<SentEdits<Value> | null> {
    await mistake.catchUp();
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
    if (edits.length === 0) return null;
    const page = await log.saveEdits(model, edits);
    onWrite?.();
    return { edits, results: await live.write(edits, tries), unlog: page.remove };
  }

  const values = first ? [] : await live.read(subjects);
  let open = subjects.map<LiveRevertSubject<Value>>((subject, index) => ({
    subject,
    now: values[index] ?? null,
    forcedUpTo,
  }));
  for (let tries = 0; open.length > 0; tries += 1) {
    const sent = first && tries === 0 ? first : await send(open, tries);
    if (sent === null) break;
    const { edits, results } = sent;
    const written = edits.filter((_, index) => results[index] === 'written');
    const again = [...edits.keys()].filter((index) => results[index] === 'unsure' || results[index] === 'changed');
    const forced = new Map(again.length === 0 ? [] : open.map((each) => [each.subject, each.forcedUpTo]));
    open = (await live.read(again.map((index) => edits[index]!.subject))).map((now, index) => {
      const [edit, isUnsure] = [edits[again[index]!]!, results[again[index]!] === 'unsure'];
      if (isUnsure && isApplied(edit, now)) written.push(edit);
      else if (isUnsure && model.isSame(edit.now, now)) underWay.set(edit.subject, edit);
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
    for (const { subject } of written) underWay.delete(subject);
    const logged = new Set(written);
    await sent.unlog([...edits.keys()].filter((index) => !logged.has(edits[index]!)));
  }
  const lastValues = underWay.size === 0 ? [] : await live.read([...underWay.keys()]);
  const late = [...underWay.values()].filter((edit, index) => isApplied(edit, lastValues[index] ?? null));
  if (late.length > 0) await log.saveEdits(model, late);
  for (const edit of late) settled.set(edit.subject, edit);
  return subjects.map((subject) => settled.get(subject)!);
}
