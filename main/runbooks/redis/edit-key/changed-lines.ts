// The difference between two texts, for a plan.

export interface ChangedLines {
  /** Null for a text of one line. */
  readonly line: number | null;
  readonly before: string;
  readonly after: string;
}

const MAX_ROWS = 20;
/** Of a long line, so many characters before its first difference are kept. */
const CONTEXT = 40;

/** Line by line if no line was added or removed, and otherwise as one block. */
export function changedLines(before: string, after: string): readonly ChangedLines[] {
  const [old, fresh] = [before.split('\n'), after.split('\n')];
  if (old.length === fresh.length) {
    const rows = old.flatMap((line, index) =>
      line === fresh[index]
        ? []
        : [{ line: old.length === 1 ? null : index + 1, ...fromDifference(line, fresh[index]!) }],
    );
    if (rows.length <= MAX_ROWS) return rows;
  }
  const start = commonLength(old, fresh);
  const end = commonLength(old.slice(start).toReversed(), fresh.slice(start).toReversed());
  const block = (lines: readonly string[]): string => lines.slice(start, lines.length - end).join('\n');
  return [{ line: start + 1, before: block(old), after: block(fresh) }];
}

function fromDifference(before: string, after: string): Omit<ChangedLines, 'line'> {
  const start = commonLength(before, after) - CONTEXT;
  return start < CONTEXT ? { before, after } : { before: `…${before.slice(start)}`, after: `…${after.slice(start)}` };
}

function commonLength(one: ArrayLike<string>, other: ArrayLike<string>): number {
  let length = 0;
  while (length < one.length && one[length] === other[length]) length += 1;
  return length;
}
