// Reads from this machine's copy what other consoles have written.

import type { KnownConsole } from '../../shared/model/team.ts';
import type { LocalCopy } from './local-copy.ts';
import type { LogKind, SharedLog, SignOfLife } from './team-history.ts';

const IS_TRUSTED = 'coalesce(trust, knowsKey)';
const ENDED = /^\{"type":"end"/;
const CONSOLE = `SELECT id, profile, operator, machine, firstSeenMs, writtenMs AS lastWrittenMs, ${IS_TRUSTED} AS isTrusted FROM consoles`;

type ConsoleRow = Omit<KnownConsole, 'isTrusted'> & { readonly profile: string; readonly isTrusted: number };

/** Those of the deployment that the connection leads to now. */
export function followedConsoles(copy: LocalCopy, profileId: string): readonly KnownConsole[] {
  return copy
    .all<ConsoleRow>(`${CONSOLE} WHERE profile = ? AND isFollowed ORDER BY firstSeenMs, id`, profileId)
    .map(({ profile: _profile, isTrusted, ...known }) => ({ ...known, isTrusted: isTrusted === 1 }));
}

/** Trust is part of the number, because it changes how a log is read. */
export function logNames(copy: LocalCopy, kind: LogKind): ReadonlyMap<string, number> {
  const rows = copy.all<{ name: string; revision: number }>(
    `SELECT name, sum(2 * pieces.id + ${IS_TRUSTED}) AS revision FROM pieces JOIN consoles ON consoles.id = console WHERE kind = ? GROUP BY name`,
    kind,
  );
  return new Map(rows.map(({ name, revision }) => [name, revision]));
}

export function readSharedLogs(copy: LocalCopy, kind: LogKind, name: string): readonly SharedLog[] {
  const pieces = copy.all<{ console: string; number: number; start: number; lines: string }>(
    'SELECT console, number, start, lines FROM pieces WHERE kind = ? AND name = ? ORDER BY console, number, id',
    kind,
    name,
  );
  const isNumbered = kind === 'run' || kind === 'incident';
  return [...Map.groupBy(pieces, (piece) => piece.console)].map(([id, own]) => {
    const { profile, operator, machine, isTrusted } = copy.get<ConsoleRow>(`${CONSOLE} WHERE id = ?`, id)!;
    const lines: string[] = [];
    let [next, gapAt] = [0, null as number | null];
    for (const piece of own) {
      const added = JSON.parse(piece.lines) as string[];
      const start = isNumbered ? piece.start : next;
      if (start > next) gapAt ??= lines.length;
      // A log that was put back from a copy is sent again from its beginning.
      for (const line of added.slice(Math.max(0, next - start))) lines.push(line);
      next = Math.max(next, start + added.length);
    }
    if (kind === 'run' && !ENDED.test(lines.at(-1) ?? '') && hasHoleAfter(copy, id, own.at(-1)!.number))
      gapAt ??= lines.length;
    return { profileId: profile, console: { id, operator, machine, isTrusted: isTrusted === 1 }, name, lines, gapAt };
  });
}

/** A batch that is missing or cannot be read may hold the rest of a run. */
function hasHoleAfter(copy: LocalCopy, consoleId: string, number: number): boolean {
  const { count, last } = copy.get<{ count: number; last: number | null }>(
    'SELECT count(*) AS count, max(number) AS last FROM batches WHERE console = ? AND number > ?',
    consoleId,
    number,
  )!;
  const listed = copy.get<{ number: number }>('SELECT number FROM listed WHERE console = ?', consoleId)?.number ?? 0;
  return number + count < Math.max(last ?? 0, listed);
}

export function readSignOfLife(copy: LocalCopy, consoleId: string, runId: string): SignOfLife | undefined {
  const row = copy.get<{ number: number; heardMs: number; writtenMs: number; progress: string; isGone: number }>(
    'SELECT number, heardMs, writtenMs, progress, isGone FROM beats WHERE console = ? AND run = ?',
    consoleId,
    runId,
  );
  return row && { ...row, consoleId, runId, progress: JSON.parse(row.progress), isGone: row.isGone === 1 };
}
