// The three-way merge of one document or key: its changes are taken back one by one, the newest first. Pure.

import type { RevertOutcome, RevertRow } from '../../../shared/model/revert.ts';
import { ROOT, type Path } from './paths.ts';

/** What one selected write did, or several with no other write between them. Null: it did not exist. */
export interface Change<Value> {
  readonly before: Value | null;
  readonly after: Value | null;
  /** Its position in the stream. */
  readonly position: number;
}

/** A document or key that the mistake wrote to. */
export interface Subject<Value> {
  readonly number: number;
  readonly container: string;
  readonly id: Buffer;
  /** Oldest first. */
  readonly changes: readonly Change<Value>[];
}

/** For each path, the position of the last write to it that is no part of the mistake. */
export type Touches = ReadonlyMap<Path, number>;

/** The documents or keys that the selected writes changed, with what was written to them since. */
export interface Mistake<Value> {
  readonly size: number;
  readonly fields?: readonly Path[] | undefined;
  readonly laterWrites: number;
  readonly isStreamComplete: boolean;
  /** `batchAfter` may run while an earlier batch is merged and written. */
  readonly readsAhead?: boolean;
  /** At least one while `after` is below `size`. Some may have no changes. */
  batchAfter(after: number, most: number): Promise<readonly Subject<Value>[]>;
  /** Reads the writes that came since the last call, and returns the position of the last one. */
  catchUp(): Promise<number>;
  touchesOf(subject: Subject<Value>): Touches;
}

export interface MergeStep {
  /** What later writes have touched. */
  readonly touched: ReadonlySet<Path>;
  /** Only these paths go back. */
  readonly fields: readonly Path[];
  /** An untouched path goes back whatever its value is now. */
  readonly isForced: boolean;
  onConflict(path: Path): void;
}

/** What the merge needs to know about the values of one database. */
export interface ValueModel<Value> {
  takeBack(change: Change<Value>, now: Value | null, step: MergeStep): Value | null;
  /** Corrects the result once all changes are taken back. */
  finish?(
    result: Value | null,
    now: Value | null,
    hasLaterWrites: boolean,
    onConflict: MergeStep['onConflict'],
  ): Value | null;
  isSame(a: Value | null, b: Value | null, path?: Path): boolean;
  differences(a: Value | null, b: Value | null): readonly Path[];
  valueText(value: Value | null, path: Path): string | null;
  fieldText(path: Path): string;
  idText(id: Buffer): string;
  encode(value: Value): string;
  decode(text: string): Value;
}

export interface MergeOptions {
  readonly touches?: Touches | undefined;
  readonly fields?: readonly Path[] | undefined;
  /** The old value wins over writes up to this position. */
  readonly forcedUpTo?: number | undefined;
}

export interface Merged<Value> {
  readonly subject: Subject<Value>;
  readonly now: Value | null;
  readonly result: Value | null;
  readonly isChanged: boolean;
  readonly conflicts: readonly Path[];
}

export function mergeSubject<Value>(
  model: ValueModel<Value>,
  subject: Subject<Value>,
  now: Value | null,
  options: MergeOptions = {},
): Merged<Value> {
  const { touches = [], fields = [ROOT], forcedUpTo } = options;
  const [first, last] = [subject.changes[0]!, subject.changes.at(-1)!];
  const touchedAfter = (position: number): Set<Path> =>
    new Set([...touches].flatMap(([path, at]) => (at > position ? [path] : [])));
  const found = new Set<Path>();
  const onConflict = (path: Path): void => void found.add(path);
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

export function conflictKind({ now, result }: Merged<unknown>): 'conflict' | 'deleted' {
  return now === null && result === null ? 'deleted' : 'conflict';
}

export function* revertRows<Value>(
  model: ValueModel<Value>,
  merged: Merged<Value>,
  outcome: RevertOutcome,
  reason?: string,
): Generator<RevertRow> {
  const { subject, now, result, conflicts } = merged;
  const { container, id, changes } = subject;
  const ofMistake = (): readonly Path[] => [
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
