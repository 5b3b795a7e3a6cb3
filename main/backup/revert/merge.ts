// The three-way merge of one document or key: its changes are taken back one by one, the newest first. Pure.

import type { RevertOutcome, RevertRow } from '../../../shared/model/revert.ts';
import { ROOT_FIELD_PATH, type FieldPath } from './paths.ts';

/** What one selected write did, or several with no other write between them. Null: it did not exist. */
export interface ChangeToRevert<Value> {
  readonly before: Value | null;
  readonly after: Value | null;
  /** Its position in the stream. */
  readonly position: number;
}

/** A document or key that the mistake wrote to. */
export interface RevertSubject<Value> {
  readonly number: number;
  readonly container: string;
  readonly id: Buffer;
  /** Oldest first. */
  readonly changes: readonly ChangeToRevert<Value>[];
}

/** For each path, the position of the last write to it that is no part of the mistake. */
export type LaterWritesByField = ReadonlyMap<FieldPath, number>;

/** The documents or keys that the selected writes changed, with what was written to them since. */
export interface RevertChangeSet<Value> {
  readonly size: number;
  readonly fields?: readonly FieldPath[] | undefined;
  readonly laterWrites: number;
  readonly isStreamComplete: boolean;
  /** `batchAfter` may run while an earlier batch is merged and written. */
  readonly readsAhead?: boolean;
  /** At least one while `after` is below `size`. Some may have no changes. */
  batchAfter(after: number, most: number): Promise<readonly RevertSubject<Value>[]>;
  /** Reads the writes that came since the last call, and returns the position of the last one. */
  catchUp(): Promise<number>;
  touchesOf(subject: RevertSubject<Value>): LaterWritesByField;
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
  takeBack(change: ChangeToRevert<Value>, now: Value | null, step: RevertMergeStep): Value | null;
  /** Corrects the result once all changes are taken back. */
  finish?(
    result: Value | null,
    now: Value | null,
    hasLaterWrites: boolean,
    onConflict: RevertMergeStep['onConflict'],
  ): Value | null;
  isSame(a: Value | null, b: Value | null, path?: FieldPath): boolean;
  differences(a: Value | null, b: Value | null): readonly FieldPath[];
  valueText(value: Value | null, path: FieldPath): string | null;
  fieldText(path: FieldPath): string;
  idText(id: Buffer): string;
  encode(value: Value): string;
  decode(text: string): Value;
}

export interface RevertMergeOptions {
  readonly touches?: LaterWritesByField | undefined;
  readonly fields?: readonly FieldPath[] | undefined;
  /** The old value wins over writes up to this position. */
  readonly forcedUpTo?: number | undefined;
}

export interface RevertMergeResult<Value> {
  readonly subject: RevertSubject<Value>;
  readonly now: Value | null;
  readonly result: Value | null;
  readonly isChanged: boolean;
  readonly conflicts: readonly FieldPath[];
}

export function mergeRevertSubject<Value>(
  model: RevertMergeStrategy<Value>,
  subject: RevertSubject<Value>,
  now: Value | null,
  options: RevertMergeOptions = {},
): RevertMergeResult<Value> {
  const { touches = [], fields = [ROOT_FIELD_PATH], forcedUpTo } = options;
  const [first, last] = [subject.changes[0]!, subject.changes.at(-1)!];
  const touchedAfter = (position: number): Set<FieldPath> =>
    new Set([...touches].flatMap(([path, at]) => (at > position ? [path] : [])));
  const found = new Set<FieldPath>();
  const onConflict = (path: FieldPath): void => void found.add(path);
  let result = now;
  for (const change of subject.changes.toReversed()) {
    const touched = touchedAfter(Math.max(change.position, forcedUpTo ?? 0));
    result = model.takeBack(change, result, { touched, fields, isForced: forcedUpTo !== undefined, onConflict });
  }
  if (model.finish) {
    const hasLaterWrites = touchedAfter(first.position).size > 0 || !model.isSame(last.after, now);
    result = model.finish(result, now, hasLaterWrites, onConflict);
  }
  // What has its old value again needs nobody's attention, whoever wrote it.
  const conflicts = [...found].filter((path) => !model.isSame(first.before, result, path));
  return { subject, now, result, isChanged: !model.isSame(now, result), conflicts };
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
