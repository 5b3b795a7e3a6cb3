// The log has two entries for most actions: one before the work, and one with its result. The feed has one row for both.

import { auditEntryKey, type AuditDetail, type AuditEntry, type AuditSide } from '../../model/audit.ts';
import type { Language } from '../../text.ts';

export interface LoggedAction {
  /** The entry that says most about it: a run's first, and otherwise the last. */
  readonly entry: AuditEntry;
  /** The entry that has its result. */
  readonly last: AuditEntry;
  readonly result: string;
  readonly numbers: readonly number[];
  /** Of its entries, by `auditEntryKey`. */
  readonly keys: readonly string[];
}

const ENDS_OF_RUNS: Readonly<Record<string, string>> = { 'run.end': 'run.start', 'run.dry.end': 'run.dry' };
const GOES_ON = ['run.resume', 'run.undo'];

const identityOf = ({ action, who, target, subject, runId, console }: AuditEntry): string =>
  JSON.stringify(
    runId === null ? [action, who, target, subject, console?.id] : [ENDS_OF_RUNS[action] ?? action, runId],
  );

/** Both lists have the newest first. An entry whose other half is not among them stands alone. */
export function actionsOf(entries: readonly AuditEntry[]): readonly LoggedAction[] {
  const rows: AuditEntry[][] = [];
  const begun = new Map<string, AuditEntry[]>();
  /** A run that was taken over ends on another console, whose clock may put the end before the start. */
  const earlyEnds = new Map<string, AuditEntry[]>();
  /** The rows of runs that another console went on with. Their end belongs to that console's row. */
  const takenOver = new Set<readonly AuditEntry[]>();
  for (const entry of [...entries].reverse()) {
    const ofRun = identityOf({ ...entry, action: 'run.start' });
    const before = GOES_ON.includes(entry.action) ? begun.get(ofRun) : undefined;
    if (before && before[0]!.console?.id !== entry.console?.id) {
      takenOver.add(before);
      rows.push([entry]);
      begun.set(ofRun, rows.at(-1)!);
      continue;
    }
    const identity = identityOf(entry);
    const isStart = entry.result === 'started';
    const halves = isStart ? earlyEnds : begun;
    const row = halves.get(identity);
    halves.delete(identity);
    if (row) {
      row.splice(isStart ? 0 : 1, 0, entry);
      continue;
    }
    rows.push([entry]);
    if (isStart) begun.set(identity, rows.at(-1)!);
    else if (Object.hasOwn(ENDS_OF_RUNS, entry.action)) earlyEnds.set(identity, rows.at(-1)!);
  }
  return rows.reverse().map((row) => {
    const [first, last] = [row[0]!, row.at(-1)!];
    const numbers = row.map(({ number }) => number);
    const result = takenOver.has(row) ? 'interrupted' : last.result;
    return { entry: first.runId ? first : last, last, result, numbers, keys: row.map(auditEntryKey) };
  });
}

/** A plan is never given as the state afterwards, nor are the steps' ids that earlier releases wrote at a run's end. */
export function statesOfAction(
  { entry, last }: Pick<LoggedAction, 'entry' | 'last'>,
  language: Language,
): Readonly<Record<AuditSide, AuditDetail>> {
  const side = (of: AuditEntry, name: AuditSide) => (language === 'ar' ? of.ar?.[name] : null) ?? of[name] ?? null;
  const isOnlyPlanned = last.result === 'started' || (last.action in ENDS_OF_RUNS && last.ar === undefined);
  return {
    before: side(entry, 'before'),
    planned: side(entry, 'planned') ?? (entry.result === 'started' ? entry.after : null),
    after: isOnlyPlanned ? null : side(last, 'after'),
  };
}
