// Reads entries newest first: page by page for screens, all of them (bounded) for an export. A line that cannot be read is left
// out here; that the log is damaged is told by its check.

import {
  formatAuditDetail,
  EMPTY_AUDIT_FILTER,
  personAndMachine,
  type AuditCursor,
  type AuditEntry,
  type AuditFilter,
  type AuditPage,
} from '../../../shared/model/audit.ts';
import { parseAuditLine } from './chain.ts';
import { mergeAuditLines, type MergedAuditLine } from './merged-lines.ts';
import { parseSharedAuditLine, type SharedAuditChain, type SharedAuditLogs } from './shared-chains.ts';

/** What a row shows and its line in the log does not have, such as the title of a runbook. */
export interface ShownAuditText {
  /** False if no row adds this word, so that it must stand in the line. */
  mayShow(word: string): boolean;
  /** It may leave out the parts that cannot have one of `words`. */
  of(entry: AuditEntry, words: readonly string[]): string;
}

export interface AuditPageRequest {
  readonly limit: number;
  /** Of the page before; null: the newest. */
  readonly cursor: AuditCursor | null;
  /** Adds the entries of the other consoles. */
  readonly team?: SharedAuditLogs | undefined;
  /** Searches the start and the end of a run as the one row that they are on the screen, and returns both. */
  readonly withEnds?: boolean;
  readonly shown?: ShownAuditText | undefined;
}

export async function searchAuditLog(
  logFile: string,
  chains: readonly SharedAuditChain[],
  filter: Partial<AuditFilter>,
  { limit, cursor, withEnds = false, shown }: AuditPageRequest,
  signal?: AbortSignal,
): Promise<AuditPage> {
  const whole = { ...EMPTY_AUDIT_FILTER, ...filter };
  const matches = matcher(whole, shown);
  const mayMatch = rawMatcher(whole, shown);
  /** By their places in the merged log. */
  const found = new Map<number, AuditEntry>();
  /** By run. Their starts are still to come. */
  const ends = new Map<string, MergedAuditLine & { readonly place: number }>();
  const page = (next: AuditCursor | null): AuditPage => ({
    entries: [...found].sort(([a], [b]) => a - b).map(([, entry]) => entry),
    cursor: next,
  });
  const merged = mergeAuditLines(
    logFile,
    chains.filter(({ profileId }) => whole.profileId === '' || profileId === whole.profileId),
    cursor,
    whole.fromMs === null ? '' : (new Date(whole.fromMs - CLOCK_SLACK_MS).toJSON() ?? ''),
  );
  let place = 0;
  for await (const lines of merged.lots()) {
    signal?.throwIfAborted();
    for (const one of lines) {
      place += 1;
      const [, half, runId] = (withEnds && HALF_OF_RUN.exec(one.line)) || [];
      const isEnd = half?.endsWith('end') === true;
      const end = runId === undefined || isEnd ? undefined : ends.get(runId);
      if (isEnd) ends.set(runId!, { ...one, place });
      else if (end) ends.delete(runId!);
      const entry = mayMatch(end ? [one, end] : [one]) ? entryOf(one) : null;
      if (entry === null) continue;
      const last = (end && entryOf(end)) ?? undefined;
      if (!matches(entry, last)) continue;
      if (end && last) found.set(end.place, last);
      found.set(place, entry);
      if (found.size >= limit) return page(merged.cursor());
    }
  }
  return page(null);
}

/** Finds the start or the end of a run, and its id, without parsing the line. */
const HALF_OF_RUN = /"action":"run\.(start|end|dry|dry\.end)",.*?"runId":"([^"]+)","planHash"/s;

function entryOf({ line, chain }: MergedAuditLine): AuditEntry | null {
  return chain ? parseSharedAuditLine(line, chain) : parseAuditLine(line);
}

/** Most lines are told without being parsed: words that JSON writes as they are must stand in the line. */
function rawMatcher(
  filter: AuditFilter,
  shown: ShownAuditText | undefined,
): (row: readonly MergedAuditLine[]) => boolean {
  const stored = wordsOf(filter).filter((word) => !shown?.mayShow(word));
  const fields = [filter.profileId, filter.action, ...filter.who.split(' ')].map((part) => part.toLowerCase());
  const words = [...stored, ...fields].filter((word) => word !== '' && !/["\\\p{Cc}]/u.test(word));
  if (words.length === 0) return () => true;
  return (row) => {
    const raw = row
      .map(({ line, chain }) => (chain ? `${line} (${chain.console.machine}) ${chain.profileId}` : line))
      .join('')
      .toLowerCase();
    return words.every((word) => raw.includes(word));
  };
}

/** A word that is copied from a row may bring the quotes, commas and direction marks around it. */
function wordsOf({ text }: AuditFilter): string[] {
  return text
    .toLowerCase()
    .split(/[\s\u200e\u200f\u2066-\u2069“”«»·]+/)
    .map((word) => word.replace(/[,،:]$/, ''))
    .filter((word) => word !== '');
}

function matcher(
  filter: AuditFilter,
  shown: ShownAuditText | undefined,
): (entry: AuditEntry, end?: AuditEntry) => boolean {
  const words = wordsOf(filter);
  const has = (value: string, part: string): boolean => part === '' || value.toLowerCase().includes(part.toLowerCase());
  return (entry, end) => {
    const atMs = Date.parse(entry.at);
    const isIn =
      (filter.fromMs === null || atMs >= filter.fromMs) &&
      (filter.toMs === null || atMs <= filter.toMs) &&
      (filter.profileId === '' || entry.target === filter.profileId) &&
      has(personAndMachine(entry.who, entry.console?.machine), filter.who) &&
      has(entry.action, filter.action);
    if (!isIn) return false;
    const row = end ? [entry, end] : [entry];
    const stored = words.length === 0 ? '' : row.map(wholeText).join('\n');
    const missing = words.filter((word) => !stored.includes(word));
    const added =
      missing.length > 0 && shown
        ? row
            .map((each) => shown.of(each, missing))
            .join('\n')
            .toLowerCase()
        : '';
    return missing.every((word) => added.includes(word));
  };
}

/** A clock that was set back may have written entries out of order. */
const CLOCK_SLACK_MS = 86_400_000;

function wholeText({
  before,
  after,
  about = null,
  planned = null,
  ar = {},
  hash: _hash,
  prevHash: _prevHash,
  console,
  ...words
}: AuditEntry): string {
  return [
    ...Object.values(words),
    console?.machine,
    ...[about, before, planned, after, ...Object.values(ar)].map(formatAuditDetail),
  ]
    .join('\n')
    .toLowerCase();
}
