// Reads this machine's audit log and the chains of other consoles as one list, newest first. Times only decide whose line is next,
// so no clock can reorder the entries of a chain.

import { setImmediate } from 'node:timers/promises';
import type { AuditCursor } from '../../../shared/model/audit.ts';
import { readLinesBackwards } from './log-file.ts';
import type { SharedAuditChain } from './shared-chains.ts';

export interface MergedAuditLine {
  readonly line: string;
  /** Absent for a line of this machine. */
  readonly chain?: SharedAuditChain;
}

export interface MergedAuditLines {
  /** In lots, between which other work gets its turn. */
  lots(): AsyncGenerator<Iterable<MergedAuditLine>>;
  /** Where to go on after the last line that was taken. Null if nothing is left. */
  cursor(): AuditCursor | null;
}

interface Source {
  readonly chain?: SharedAuditChain;
  /** Its unread lines are those before this place: a byte offset in the own log, and an index in another chain. */
  end: number;
  /** The newest unread line, with its time and its place. Undefined while the own log's next lot has not been read. */
  next: { readonly line: string; readonly at: string; readonly start: number } | undefined;
}

const LOT = 500;
const AT = '"at":"';

/** ISO times sort as text, and finding one is much cheaper than parsing its line. */
function timeOf(line: string): string {
  const start = line.indexOf(AT) + AT.length;
  const at = line.slice(start, start + 24);
  return at.endsWith('Z') ? at : '~'; // a damaged line must not hold back the rest of its chain
}

const keyOf = ({ console, profileId, name }: SharedAuditChain): string => `${console.id} ${profileId} ${name}`;

/** Each chain ends at its first line that is older than `oldestAt`, an ISO time. */
export function mergeAuditLines(
  logFile: string,
  chains: readonly SharedAuditChain[],
  cursor: AuditCursor | null,
  oldestAt = '',
): MergedAuditLines {
  const from = typeof cursor === 'number' ? { own: cursor, others: {} } : cursor;
  const ends = new Map(Object.entries(from?.others ?? {}));
  const own: Source = { end: from?.own ?? Number.MAX_SAFE_INTEGER, next: undefined };
  let ownLot: { readonly line: string; readonly start: number }[] = [];
  const others = chains.map((chain): Source => {
    const end = Math.min(chain.lines.length, from ? (ends.get(keyOf(chain)) ?? 0) : Infinity);
    return { chain, end, next: undefined };
  });

  function advance(source: Source): void {
    const { chain, end } = source;
    const found = chain ? end > 0 && { line: chain.lines[end - 1]!, start: end - 1 } : ownLot.pop();
    const next = found ? { ...found, at: timeOf(found.line) } : undefined;
    const isPast = next !== undefined && next.at < oldestAt;
    source.next = isPast ? undefined : next;
    if (isPast) source.end = 0;
  }

  function* lot(): Generator<MergedAuditLine> {
    for (let count = 0; count < LOT && (own.next || own.end === 0); count += 1) {
      let newest = own;
      for (const source of others)
        if (source.next && (!newest.next || source.next.at > newest.next.at)) newest = source;
      const { next, chain } = newest;
      if (next === undefined) return;
      newest.end = next.start;
      advance(newest);
      yield { line: next.line, ...(chain && { chain }) };
    }
  }

  others.forEach(advance);
  return {
    async *lots() {
      const file = readLinesBackwards(logFile, from?.own);
      try {
        while (own.end > 0 || others.some(({ next }) => next)) {
          if (own.end > 0 && !own.next) {
            const { done, value } = await file.next();
            if (done) own.end = 0;
            else {
              ownLot = value.toReversed();
              // Entries that are added between two pages must not turn up in the second.
              if (own.end === Number.MAX_SAFE_INTEGER && value[0])
                own.end = value[0].start + Buffer.byteLength(value[0].line) + 1;
            }
            advance(own);
          } else await setImmediate();
          yield lot();
        }
      } finally {
        await file.return(undefined);
      }
    },
    cursor() {
      const left = others.filter(({ end }) => end > 0).map(({ chain, end }) => [keyOf(chain!), end] as const);
      if (left.length > 0) return { own: own.end, others: Object.fromEntries(left) };
      return own.end > 0 ? own.end : null;
    },
  };
}
