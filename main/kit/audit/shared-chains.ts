// The audit entries of other consoles, as the shared history has brought them. Anybody who can write to a store can make such a line,
// so none is shown before it has been parsed.

import { z } from 'zod';
import { parsedOr } from '../../../shared/errors/discard.ts';
import { AUDIT_SIDES, type AuditEntry, type AuditFault } from '../../../shared/model/audit.ts';
import type { TeamConsole } from '../../../shared/model/team.ts';
import { auditFault, hashOfAuditLine, parseAuditLine } from './chain.ts';
import { auditLogSizeBytes, readLines } from './log-file.ts';

/** The entries of one console about one connection. Their numbers skip, because its other entries are not shared. */
export interface SharedAuditChain {
  /** This console's id for the connection. */
  readonly profileId: string;
  readonly console: TeamConsole;
  /** The chain of its audit log. */
  readonly name: string;
  readonly lines: readonly string[];
}

/** `engine.team` is one. */
export interface SharedAuditLogs {
  names(kind: 'audit'): ReadonlyMap<string, number>;
  logs(kind: 'audit', name: string): readonly SharedAuditChain[];
}

/** Reads a chain again only after it has grown. A console sends its log again after it got a new key or an older copy, and each line counts once. */
export function createSharedChainReader(
  logFile: string,
): (team: SharedAuditLogs) => Promise<readonly SharedAuditChain[]> {
  const cache = new Map<string, { readonly size: number; readonly chains: readonly SharedAuditChain[] }>();

  async function read(team: SharedAuditLogs, name: string): Promise<readonly SharedAuditChain[]> {
    const logs = team.logs('audit', name);
    const seen = await ownLinesOf(logFile, name);
    return logs.map((log) => ({
      ...log,
      lines: byNumber(log.lines.filter((line) => !seen.has(line) && seen.add(line))),
    }));
  }

  return async (team) => {
    const names = [...team.names('audit')];
    for (const [name, size] of names)
      if (cache.get(name)?.size !== size) cache.set(name, { size, chains: await read(team, name) });
    return names.flatMap(([name]) => cache.get(name)!.chains);
  };
}

const numberOf = (line: string): number | undefined => Number(/^\{"number":(\d{1,15}),/.exec(line)?.[1]) || undefined;

/** A second version of an entry arrives last, and belongs beside the first. */
function byNumber(lines: readonly string[]): string[] {
  let number = 0;
  return lines
    .map((line) => ({ line, number: (number = numberOf(line) ?? number) }))
    .sort((a, b) => a.number - b.number)
    .map(({ line }) => line);
}

/** Empty unless this machine's log is that chain. */
async function ownLinesOf(logFile: string, chain: string): Promise<Set<string>> {
  const own = new Set<string>();
  for await (const lines of readLines(logFile, await auditLogSizeBytes(logFile))) {
    if (own.size === 0 && parseAuditLine(String(lines[0]))?.prevHash !== chain) break;
    for (const line of lines) own.add(String(line));
  }
  return own;
}

/** The writer cuts a detail at 4,000 characters, which escapes can double. */
const Detail = z
  .unknown()
  .refine((detail) => detail === null || (detail !== undefined && JSON.stringify(detail).length <= 10_000));

const SharedEntry = z.object({
  number: z.int().positive(),
  prevHash: z.string(),
  version: z.number().optional(),
  at: z.iso.datetime(),
  who: z.string(),
  action: z.string(),
  target: z.string(),
  subject: z.string(),
  why: z.string(),
  approvedBy: z.string().nullable().optional(),
  about: Detail.optional(),
  runId: z.string().nullable(),
  planHash: z.string().nullable(),
  before: Detail,
  planned: Detail.optional(),
  after: Detail,
  ar: z.partialRecord(z.enum(AUDIT_SIDES), Detail).optional(),
  result: z.string(),
  hash: z.string().length(64),
});

/** Null where the line is no entry. */
export function parseSharedAuditLine(line: string, { profileId, console }: SharedAuditChain): AuditEntry | null {
  const entry = parsedOr(undefined, () => SharedEntry.safeParse(JSON.parse(line)).data as AuditEntry | undefined);
  if (entry === undefined) return null;
  const actual = hashOfAuditLine(line);
  return {
    ...entry,
    ...(actual !== entry.hash && { changedHash: actual }),
    target: profileId,
    ...(entry.target !== profileId && { writtenTarget: entry.target }),
    console,
  };
}

/** Finds an entry that was changed on its own machine before it was sent. The history's signatures cover what happens to it later. */
export function findSharedChainFault(chain: SharedAuditChain): AuditFault | null {
  let last = { number: 0, hash: chain.name };
  for (const line of chain.lines) {
    const entry = parseSharedAuditLine(line, chain);
    if (entry === null) return auditFault('unreadable', numberOf(line) ?? last.number + 1);
    const { number, prevHash, changedHash } = entry;
    if (changedHash !== undefined) return auditFault('changed', number);
    if (number <= last.number || (number === last.number + 1 && prevHash !== last.hash))
      return auditFault('order', number);
    last = entry;
  }
  return null;
}
