// The three-way merge of one document or key: its changes are taken back one by one, the newest first. Pure.

import type { RevertOutcome, RevertRow } from '../../../shared/model/revert.ts';
import { pickItems, type LazyList } from './lazy-list.ts';
import { ROOT_FIELD_PATH, type FieldPath } from './paths.ts';

/** What one selected write did, or several with no other write between them. Null: it did not exist. */
export interface ChangeToRevert<Value> {
  readonly before: Value | null;
  readonly after: Value | null;
  /** Its position in the stream. */
  readonly position: number;
}

/** The values before the first change and after the last, each with the later writes on top. */
export type RepeatedChange<Value> = Pick<ChangeToRevert<Value>, 'before' | 'after'>;

/** A document or key that the mistake wrote to. */
export interface RevertSubject<Value> {
  readonly number: number;
  readonly container: string;
  readonly id: Buffer;
  /** Oldest first. */
  readonly changes: readonly ChangeToRevert<Value>[];
  /** A drop or a flush is its only change: see `gone-subjects.ts`. */
  readonly isGone?: true;
}

/** For each path, the position of the last write to it that is no part of the mistake. */
export type LaterWritesByField = ReadonlyMap<FieldPath, number>;

export const NO_LATER_WRITES: LaterWritesByField = new Map();

/** The documents or keys that the selected writes changed, with what was written to them since. */
export interface RevertChangeSet<Value> {
  readonly size: number;
  /** So many subjects must be written, postponed ones too, before any later one is. A batch ends there. */
  readonly firstPartSize?: number;
  readonly fields?: readonly FieldPath[] | undefined;
  /** Without drops and flushes. */
  readonly selectedWrites?: number;
  readonly laterWrites: number;
  readonly isStreamComplete: boolean;
  /** `batchAfter` may run for this number while an earlier batch is merged and written. */
  readsAhead?(after: number): boolean;
  /** At least one while `after` is below `size`. Some may have no changes. Either all of them are gone, or none. */
  batchAfter(after: number, most: number): Promise<LazyList<RevertSubject<Value>>>;
  /** Reads the writes that came since the last call, and returns the position of the last one. */
  catchUp(): Promise<number>;
  touchesOf(subject: RevertSubject<Value>): LaterWritesByField;
  /** Has a server repeat the later writes, where the merge needs that. `now` is the live value. */
  repeatLaterWrites?(
    subject: RevertSubject<Value>,
    touches: LaterWritesByField,
    now: Value | null,
  ): Promise<RepeatedChange<Value> | undefined> | undefined;
  /** It belongs to a queue that stays as it is, or only says that a worker is alive. */
  readonly isLeft?: ((subject: RevertSubject<Value>) => boolean) | undefined;
  /** This one was written, and is not merged again. */
  forget?(written: RevertSubject<Value>): void;
  /** Waits until the writes up to now can be read. Absent where `catchUp` reads them from the server. */
  untilSaved?(): Promise<void>;
}

export interface RevertMergeStep {
  /** What later writes have touched. */
  readonly touched: ReadonlySet<FieldPath>;
  /** Only these paths go back. */
  readonly fields: readonly FieldPath[];
  /** An untouched path goes back whatever its value is now. */
  readonly isForced: boolean;
  onConflict(path: FieldPath): void;
}

/** What the merge needs to know about the values of one database. */
export interface RevertMergeStrategy<Value> {
  merge(subject: RevertSubject<Value>, now: Value | null, options: RevertMergeOptions<Value>): RevertMergeDraft<Value>;
  /** For one that is gone and that nobody has touched. True if its merge would give the old value as it is. */
  comesBackWhole(subject: RevertSubject<Value>, fields: readonly FieldPath[] | undefined): boolean;
  /** Absent where the log names the fields of every write. */
  changesAnyOf?(change: ChangeToRevert<Value>, fields: readonly FieldPath[]): boolean;
  isSame(a: Value | null, b: Value | null, path?: FieldPath): boolean;
  differences(a: Value | null, b: Value | null): readonly FieldPath[];
  valueText(value: Value | null, path: FieldPath): string | null;
  fieldText(path: FieldPath): string;
  idText(id: Buffer): string;
  encode(value: Value): string;
  decode(text: string): Value;
}

export interface RevertMergeOptions<Value> {
  readonly touches?: LaterWritesByField | undefined;
  readonly fields?: readonly FieldPath[] | undefined;
  /** The old value wins over writes up to this position. */
  readonly forcedUpTo?: number | undefined;
  /** Default: true. */
  readonly isStreamComplete?: boolean;
  readonly repeated?: RepeatedChange<Value> | undefined;
}

export interface RevertMergeDraft<Value> {
  readonly result: Value | null;
  readonly conflicts: readonly FieldPath[];
  /** A write that is not in the stream yet may change the result. */
  readonly isUnexplained?: boolean;
}

export interface RevertMergeResult<Value> extends RevertMergeDraft<Value> {
  readonly subject: RevertSubject<Value>;
  readonly now: Value | null;
  readonly isChanged: boolean;
}

/** False if the selection has left it no change, or none of the chosen fields. */
function hasChangesToRevert<Value>(
  { changesAnyOf }: RevertMergeStrategy<Value>,
  { changes }: RevertSubject<Value>,
  fields: readonly FieldPath[] | undefined,
): boolean {
  return fields && changesAnyOf ? changes.some((change) => changesAnyOf(change, fields)) : changes.length > 0;
}

/**
 * `absent` are gone, and the log shows no later write to them, so they need neither a read nor a merge. Subjects without changes are in
 * neither list. `mayBeAbsent`: the batch is of gone ones, and the log is complete and has just been read.
 */
export function splitAbsentSubjects<Value>(
  subjects: LazyList<RevertSubject<Value>>,
  mistake: RevertChangeSet<Value>,
  model: RevertMergeStrategy<Value>,
  mayBeAbsent: boolean,
): Readonly<Record<'absent' | 'others', LazyList<RevertSubject<Value>>>> {
  const [absent, others]: [number[], number[]] = [[], []];
  for (let index = 0; index < subjects.length; index += 1) {
    const subject = subjects.at(index)!;
    if (!hasChangesToRevert(model, subject, mistake.fields) || mistake.isLeft?.(subject)) continue;
    const isAbsent =
      mayBeAbsent && mistake.touchesOf(subject).size === 0 && model.comesBackWhole(subject, mistake.fields);
    (isAbsent ? absent : others).push(index);
  }
  return { absent: pickItems(subjects, absent), others: pickItems(subjects, others) };
}

const NO_CONFLICTS: readonly FieldPath[] = [];

/** The merge of one for which `comesBackWhole` holds. */
export function wholeComeBack<Value>(subject: RevertSubject<Value>): RevertMergeResult<Value> {
  return { subject, now: null, result: subject.changes[0]!.before, isChanged: true, conflicts: NO_CONFLICTS };
}

export function mergeRevertSubject<Value>(
  model: RevertMergeStrategy<Value>,
  subject: RevertSubject<Value>,
  now: Value | null,
  options: RevertMergeOptions<Value> = {},
): RevertMergeResult<Value> {
  if (subject.isGone && now === null && !options.touches?.size && model.comesBackWhole(subject, options.fields))
    return wholeComeBack(subject);
  const { result, conflicts, isUnexplained = false } = model.merge(subject, now, options);
  return { subject, now, result, isChanged: !model.isSame(now, result), conflicts, isUnexplained };
}

export interface LiveRevertSubject<Value> extends Pick<RevertMergeOptions<Value>, 'forcedUpTo'> {
  readonly subject: RevertSubject<Value>;
  readonly now: Value | null;
}

/** Merges each with what the change set knows of its later writes by now. */
export async function mergeRevertBatch<Value>(
  mistake: RevertChangeSet<Value>,
  model: RevertMergeStrategy<Value>,
  batch: readonly LiveRevertSubject<Value>[],
): Promise<readonly RevertMergeResult<Value>[]> {
  const { fields, isStreamComplete } = mistake;
  const merged: RevertMergeResult<Value>[] = [];
  for (const { subject, now, forcedUpTo } of batch) {
    const touches = mistake.touchesOf(subject);
    const repeating = mistake.repeatLaterWrites?.(subject, touches, now);
    const repeated = repeating && (await repeating);
    merged.push(mergeRevertSubject(model, subject, now, { touches, fields, forcedUpTo, isStreamComplete, repeated }));
  }
  return merged;
}

/** Makes the merge of a database in which a later write decides every path that it touches. */
export function mergeChangeByChange<Value>(
  takeBack: (change: ChangeToRevert<Value>, now: Value | null, step: RevertMergeStep) => Value | null,
): RevertMergeStrategy<Value>['merge'] {
  return function (
    this: RevertMergeStrategy<Value>,
    { changes },
    now,
    { touches = NO_LATER_WRITES, fields = [ROOT_FIELD_PATH], forcedUpTo },
  ) {
    const found = new Set<FieldPath>();
    const onConflict = (path: FieldPath): void => void found.add(path);
    let result = now;
    for (const change of changes.toReversed()) {
      const position = Math.max(change.position, forcedUpTo ?? 0);
      const touched = new Set([...touches].flatMap(([path, at]) => (at > position ? [path] : [])));
      result = takeBack(change, result, { touched, fields, isForced: forcedUpTo !== undefined, onConflict });
    }
    // What has its old value again needs nobody's attention, whoever wrote it.
    return { result, conflicts: [...found].filter((path) => !this.isSame(changes[0]!.before, result, path)) };
  };
}

export function revertConflictKind({ now, result }: RevertMergeResult<unknown>): 'conflict' | 'deleted' {
  return now === null && result === null ? 'deleted' : 'conflict';
}

export function* revertReportRows<Value>(
  model: RevertMergeStrategy<Value>,
  merged: RevertMergeResult<Value>,
  outcome: RevertOutcome,
  reason?: string,
): Generator<RevertRow> {
  const { subject, now, result, conflicts } = merged;
  const { container, id, changes } = subject;
  const ofMistake = (): readonly FieldPath[] => [
    ...new Set(changes.flatMap(({ before, after }) => model.differences(before, after))),
  ];
  const paths =
    outcome === 'conflict' ? conflicts : outcome === 'deleted' ? ofMistake() : model.differences(now, result);
  for (const path of paths) {
    const own = changes.filter(({ before, after }) => !model.isSame(before, after, path));
    yield {
      container,
      id: model.idText(id),
      field: model.fieldText(path),
      before: model.valueText((own[0] ?? changes[0]!).before, path),
      after: model.valueText((own.at(-1) ?? changes[0]!).after, path),
      now: model.valueText(now, path),
      result: model.valueText(outcome === 'refused' ? now : result, path),
      outcome,
      ...(reason !== undefined && { reason }),
    };
  }
}
