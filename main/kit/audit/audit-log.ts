// Who did what, why, to what, what was before and after, and how it ended: append-only lines, each on disk before anything goes
// on, chained (chain.ts) and anchored outside of their folder (anchor.ts, seal.ts; verify-log.ts says what finds what).
// Never holds a secret. Nothing here changes or removes an entry: a damaged log is set aside whole.

import { hash, randomBytes } from 'node:crypto';
import { mkdir, readdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { Clock } from '../../../shared/clock.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import type {
  AuditEntry,
  AuditEvent,
  AuditFilter,
  AuditChainHead,
  AuditPage,
  AuditVerificationResult,
} from '../../../shared/model/audit.ts';
import { openCacheFile } from '../files/code-cache.ts';
import { ifMissing, fileExists } from '../files/missing.ts';
import type { AuditCheckpoint } from './checkpoint.ts';
import { withFileLock, type AssertLockHeld } from '../files/file-lock.ts';
import type { SecretStore } from '../host.ts';
import { createAuditAnchor, type AuditAnchor, type AuditAnchorRecord } from './anchor.ts';
import {
  AUDIT_VERSION,
  createAuditChainVerifier,
  buildNextAuditLine,
  parseAuditLine,
  type AuditChainLink,
} from './chain.ts';
import {
  appendAuditLine,
  auditLogSizeBytes,
  auditWriteErrorHandler,
  readAuditLogTail,
  type AuditLogTail,
  readLines,
} from './log-file.ts';
import type { AuditPageRequest } from './search.ts';
import type { SharedAuditChain, SharedAuditLogs } from './shared-chains.ts';
import { openAuditSeal, type AuditSeal } from './seal.ts';
import {
  AUDIT_ACCEPT_DAMAGE_ACTION,
  verifyAuditLog,
  type AuditSnapshot,
  type ExternalAuditHead,
} from './verify-log.ts';
import { appError } from '../app-error.ts';
import { renamePath } from '../platform/files.ts';
import { textHasNewerFormatVersion, newerVersionError } from '../files/stored-version.ts';

export type {
  AuditDetail,
  AuditEntry,
  AuditEvent,
  AuditChainHead,
  AuditVerificationResult,
} from '../../../shared/model/audit.ts';

export interface AuditLog {
  /** Resolves when the entry is on the disk. Throws `damaged` when the log does not end where its anchor says, except for backups and restores. */
  append(event: AuditEvent): Promise<AuditChainHead>;
  /** Reads the whole log and holds it against its anchors. */
  verify(): Promise<AuditVerificationResult>;
  /** The same for the start of a process, which may use a checkpoint. */
  verifyAtStart(): Promise<AuditVerificationResult>;
  /** The last entry. Null if there is none, or it cannot be read. */
  newest(): AuditEntry | null;
  /** Newest first. */
  search(filter: Partial<AuditFilter>, page: AuditPageRequest, signal?: AbortSignal): Promise<AuditPage>;
  /** What other consoles have shared of their logs, without the lines that came twice. */
  sharedChains(team: SharedAuditLogs): Promise<readonly SharedAuditChain[]>;
  /**
   * Sets the log aside as it is and begins a new chain, whose first entry tells so and why. Throws `conflict` where the log is
   * whole. Resolves with the path of what was set aside, null where nothing was left.
   */
  accept(by: { readonly who: string; readonly reason: string }): Promise<string | null>;
  /** Hears of every entry this process wrote. */
  onAppend(listener: (entry: AuditEntry) => void): () => void;
  /** Resolves when everything that was written is told to the keystore as well. */
  idle(): Promise<void>;
}

export interface AuditLogOptions {
  readonly folder: string;
  readonly clock: Clock;
  /** The settings folder: outside of `folder`, so that both must be changed to hide a change. */
  readonly anchorFolder?: string;
  /** For checkpoints. Without it there are none. */
  readonly cacheFolder?: string | undefined;
  readonly secrets?: Pick<SecretStore, 'available' | 'get' | 'set'>;
  /** Heads that are named outside of the log. */
  readonly witnesses?: () => Promise<readonly ExternalAuditHead[]>;
  readonly report?: (error: unknown) => void;
}

const LOG = 'audit.jsonl';
const ANCHOR = 'audit-anchor-';
const OLD_HEAD = 'audit-head.json';

/** Tells logs of several data folders apart, in the settings folder and in the keystore. */
function placeOf(folder: string): string {
  return hash('sha256', resolve(folder)).slice(0, 16);
}

export function auditAnchorPath(folder: string, anchorFolder: string): string {
  return join(anchorFolder, ANCHOR + placeOf(folder));
}

export function createAuditLog(options: AuditLogOptions): AuditLog {
  const { folder, clock, anchorFolder = join(folder, 'anchor'), secrets, witnesses, report = () => {} } = options;
  const logFile = join(folder, LOG);
  const place = placeOf(folder);
  const anchorFile = auditAnchorPath(folder, anchorFolder);
  const opened = once(async () => {
    const seal = await openAuditSeal(secrets, place, report);
    if (!seal.isKnown) await setOldFormatAside(folder, anchorFile);
    return { seal, anchor: createAuditAnchor(anchorFile, seal.key) };
  });
  const sharedReader = once(async () => (await import('./shared-chains.ts')).createSharedChainReader(logFile));
  const sharedChains = async (team: SharedAuditLogs) => (await sharedReader())(team);
  const listeners = new Set<(entry: AuditEntry) => void>();
  let last: Promise<unknown> = Promise.resolve();

  function knownEnd(): AuditLogTail {
    const end = readAuditLogTail(logFile);
    if (end.line !== null && textHasNewerFormatVersion(AUDIT_VERSION, end.line.toString('utf8')))
      throw newerVersionError(logFile);
    return end;
  }

  /**
   * An anchor is named after the log's path, which changes when the folders are moved or reached through a link. Another anchor takes the place
   * of this path's if the log ends exactly where it says, and it is further on: an older one must not hide a cut.
   */
  async function followMove(anchor: AuditAnchor): Promise<void> {
    const [own, { line }] = [await anchor.read(), readAuditLogTail(logFile)];
    const link = line === null ? null : linkOf(line);
    if (link === null || (own !== null && own.number >= link.number)) return;
    for (const name of await readdir(anchorFolder).catch(ifMissing([]))) {
      if (!name.startsWith(ANCHOR) || join(anchorFolder, name) === anchorFile) continue;
      const other = await createAuditAnchor(join(anchorFolder, name), null).read();
      if (other !== null && (own === null || own.chain === other.chain) && endsAt(other, link))
        return anchor.confirm({ chain: other.chain, ...link }, clock.now());
    }
  }

  async function appendOne(event: AuditEvent, assertHeld: AssertLockHeld): Promise<AuditChainHead> {
    const { anchor, seal } = await opened();
    await followMove(anchor);
    const found = knownEnd();
    const anchored = await anchoredEnd(anchor, found);
    if (anchored === null) return appendUnanchored(event, found, assertHeld);
    const { end, wholeBytes } = anchored;
    const atMs = clock.now();
    const { line, link } = buildNextAuditLine(end, event, atMs);
    assertHeld();
    await anchor.announce(end, link.hash, atMs);
    assertHeld();
    await appendAuditLine(logFile, line, wholeBytes);
    return written({ anchor, seal }, { chain: end.chain, ...link }, line, atMs);
  }

  /**
   * Settings that were put back from a copy bring an anchor of another day. That must not stop a backup or a restore, and must not hide a
   * change either. So the entry is written, the anchors stay as they are, and `verify` reports the fault until somebody accepts it.
   */
  async function appendUnanchored(
    event: AuditEvent,
    found: AuditLogTail,
    assertHeld: AssertLockHeld,
  ): Promise<AuditChainHead> {
    const end = isOfRecovery(event) ? await ownEnd(logFile, found) : null;
    if (end === null) throw appError('damaged', 'audit.audit-log-does-not-end');
    const { line, link } = buildNextAuditLine(end, event, clock.now());
    assertHeld();
    await appendAuditLine(logFile, line, found.wholeBytes);
    notify(line);
    return { chain: end.chain, ...link };
  }

  function notify(line: string): void {
    const entry = parseAuditLine(line);
    if (entry !== null) for (const listener of listeners) listener(entry);
  }

  async function written(
    { anchor, seal }: Opened,
    head: AuditChainHead,
    line: string,
    atMs: number,
  ): Promise<AuditChainHead> {
    await anchor.confirm(head, atMs).catch(report); // the announcement stands
    seal.tell(head);
    notify(line);
    return head;
  }

  /** Several consoles of this machine may write: each holds the log while it adds its line. */
  async function exclusively<Result>(work: (assertHeld: AssertLockHeld) => Promise<Result>): Promise<Result> {
    await mkdir(folder, { recursive: true, mode: 0o700 });
    return withFileLock(logFile, { staleMs: 5_000, waitMs: 8_000, lookEveryMs: 20, attempts: 3 }, work);
  }

  function inOrder<Result>(work: (assertHeld: AssertLockHeld) => Promise<Result>): Promise<Result> {
    const result = last.then(() => exclusively(work)).catch(auditWriteErrorHandler(folder));
    last = result.catch(discardAs('reported'));
    return result;
  }

  async function snapshot(): Promise<AuditSnapshot> {
    const { anchor, seal } = await opened();
    await followMove(anchor);
    return { lengthBytes: await auditLogSizeBytes(logFile), record: await anchor.read(), sealed: await seal.read() };
  }

  async function verifyAt(take: () => Promise<AuditSnapshot>, cacheFolder?: string): Promise<AuditVerificationResult> {
    const seen = (await witnesses?.()) ?? []; // before the snapshot: what they name must be in it
    const { seal } = await opened();
    const checkpoints = cacheFolder ? openCacheFile<AuditCheckpoint>(cacheFolder, 'audit', place) : undefined;
    return verifyAuditLog({ logFile, seal, checkpoints, ...(await take()), witnesses: seen, nowMs: clock.now });
  }

  return {
    append: (event) => inOrder((assertHeld) => appendOne(event, assertHeld)),
    verify: () => verifyAt(() => inOrder(snapshot)),
    verifyAtStart: () => verifyAt(() => inOrder(snapshot), options.cacheFolder),
    search: async (filter, page, signal) =>
      (await import('./search.ts')).searchAuditLog(
        logFile,
        page.team ? await sharedChains(page.team) : [],
        filter,
        page,
        signal,
      ),
    sharedChains,
    newest() {
      const { line } = readAuditLogTail(logFile);
      return line && parseAuditLine(line.toString('utf8'));
    },
    accept: ({ who, reason }) =>
      inOrder(async () => {
        knownEnd(); // what looks damaged here may be whole for the version that wrote it
        const verdict = await verifyAt(snapshot);
        if (verdict.fault === null) {
          throw appError('conflict', 'audit.audit-log-whole-nothing-accept', {}, { retryable: false });
        }
        const { anchor, seal } = await opened();
        const atMs = clock.now();
        const aside = await setAside(logFile, atMs);
        const start = newChain();
        const { line, link } = buildNextAuditLine(start, acceptance(who, reason, verdict, aside), atMs);
        await anchor.announce(start, link.hash, atMs);
        await appendAuditLine(logFile, line, 0);
        await written({ anchor, seal }, { chain: start.chain, ...link }, line, atMs);
        return aside;
      }),
    onAppend(listener) {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
    async idle() {
      await last;
      await (await opened()).seal.idle();
    },
  };
}

interface Opened {
  readonly anchor: AuditAnchor;
  readonly seal: AuditSeal;
}

/** Where the next line goes. Null where the log does not end where its anchor says. */
async function anchoredEnd(
  anchor: AuditAnchor,
  { line, wholeBytes }: AuditLogTail,
): Promise<{ end: AuditChainHead; wholeBytes: number } | null> {
  const record = await anchor.read();
  if (record === null && line === null) return { end: newChain(), wholeBytes: 0 };
  const link = line === null ? null : linkOf(line);
  if (record !== null) {
    const { chain, number, hash: anchored } = record;
    if (link === null && line === null && number === 0)
      return { end: { chain, number, hash: anchored }, wholeBytes: 0 };
    if (link && endsAt(record, link)) return { end: { chain, ...link }, wholeBytes };
  }
  return null;
}

/** Where the log ends by its own lines. Null if the first or the last is damaged. */
async function ownEnd(logFile: string, { line, wholeBytes }: AuditLogTail): Promise<AuditChainHead | null> {
  if (line === null) return newChain();
  const [link, check] = [linkOf(line), createAuditChainVerifier()];
  for await (const [first] of readLines(logFile, wholeBytes))
    if (first) return link && check.take(first) === null ? { chain: check.chain!, ...link } : null;
  return null;
}

/** Nothing that deletes backups is among them. */
const RECOVERY_RUNBOOKS =
  /^backup\.(take|resume|copy|oplog-slice|verify|drill|prove-replay|import|restore|cut-over|cut-back)$/;
/** A restore may need a new connection, or one that is not read-only. */
const RECOVERY_ACTIONS = ['profile.add', 'profile.unlock', 'profile.lock', 'continuous.enable'];

function isOfRecovery({ action, subject }: AuditEvent): boolean {
  return /^(run|worker)\./.test(action) ? RECOVERY_RUNBOOKS.test(subject) : RECOVERY_ACTIONS.includes(action);
}

/** True if the link is the anchor's, or the one that it announces. */
function endsAt({ number, hash: anchored, next }: AuditAnchorRecord, link: AuditChainLink): boolean {
  return (link.number === number && link.hash === anchored) || (link.number === number + 1 && link.hash === next);
}

/** Null where the line itself is damaged. */
function linkOf(line: Buffer): AuditChainLink | null {
  const entry = parseAuditLine(line.toString('utf8'));
  if (entry === null) return null;
  return createAuditChainVerifier(entry.number - 1).take(line) === null
    ? { number: entry.number, hash: entry.hash }
    : null;
}

function newChain(): AuditChainHead {
  const chain = randomBytes(32).toString('hex');
  return { chain, number: 0, hash: chain };
}

/**
 * Logs of 0.1 had their head beside them and no anchor. They are kept under another name, and a new chain begins. Whoever could
 * make a log look like that had to remove the anchor first, and could as well have written it.
 */
async function setOldFormatAside(folder: string, anchorFile: string): Promise<void> {
  const isThere = (path: string): Promise<boolean> => fileExists(path);
  if (!(await isThere(join(folder, OLD_HEAD))) || (await isThere(anchorFile))) return;
  await renamePath(join(folder, LOG), join(folder, 'audit-0.1.jsonl')).catch(ifMissing(null));
  await renamePath(join(folder, OLD_HEAD), join(folder, 'audit-0.1-head.json')).catch(ifMissing(null));
}

/** Null where there was no log any more. */
async function setAside(logFile: string, atMs: number): Promise<string | null> {
  const aside = logFile.replace(/\.jsonl$/, `.damaged-${new Date(atMs).toISOString().replaceAll(':', '-')}.jsonl`);
  return renamePath(logFile, aside).then(() => aside, ifMissing(null));
}

function acceptance(
  who: string,
  why: string,
  { fault, entries, head }: AuditVerificationResult,
  aside: string | null,
): AuditEvent {
  return {
    who,
    action: AUDIT_ACCEPT_DAMAGE_ACTION,
    target: '',
    subject: 'audit.accept',
    why,
    runId: null,
    planHash: null,
    result: 'done',
    before: {
      fault: fault === null ? null : `entry ${fault.number} ${fault.reason}`,
      certainEntries: entries,
      lastNumber: head?.number ?? 0,
      lastHash: head?.hash ?? null,
    },
    after: { keptAs: aside },
  };
}

function once<Value>(make: () => Promise<Value>): () => Promise<Value> {
  let made: Promise<Value> | undefined;
  return () => (made ??= make());
}
