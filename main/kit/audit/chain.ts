// The chain: every entry is one line that holds the hash of the line before it and ends with its own. The hash covers the bytes of
// the line, so checking needs no parsing. Pure: it knows no file.

import { hash } from 'node:crypto';
import { discard } from '../../../shared/errors/discard.ts';
import type { AuditChainHead, AuditDetail, AuditEntry, AuditEvent, AuditFault } from '../../../shared/model/audit.ts';
import { engineText, type EngineTextKey } from '../../../shared/texts/texts.ts';
import { translateEngineText } from '../../../shared/texts/say-server.ts';
import type { Text } from '../../../shared/text.ts';

/** Where a chain stands: its last entry, or (number 0) the random value it begins with. */
export interface AuditChainLink {
  readonly number: number;
  readonly hash: string;
}

/** Every line has it, because consoles of several versions add to one log. It holds for the anchor, too. */
export const AUDIT_VERSION = 1;

const HASH_LENGTH = 64;
const TAIL = ',"hash":"';
const TAIL_LENGTH = TAIL.length + HASH_LENGTH + '"}'.length;
/** Longer details are cut, and say so: the log is no place for data. */
const MAX_DETAIL_LENGTH = 4000;

/** The line of the entry that follows `previous`, without its line end. */
export function buildNextAuditLine(
  previous: AuditChainLink,
  event: AuditEvent,
  atMs: number,
): { readonly line: string; readonly link: AuditChainLink } {
  const { who, action, target, subject, why, approvedBy = null, runId, planHash, result } = event;
  const number = previous.number + 1;
  const body = JSON.stringify({
    number,
    prevHash: previous.hash,
    version: AUDIT_VERSION,
    at: new Date(atMs).toISOString(),
    who,
    action,
    target,
    subject,
    why,
    approvedBy,
    about: bounded(event.about),
    runId,
    planHash,
    before: bounded(event.before),
    planned: event.planned && bounded(event.planned),
    after: bounded(event.after),
    ar: event.ar && Object.fromEntries(Object.entries(event.ar).map(([side, detail]) => [side, bounded(detail)])),
    result,
  }).slice(0, -1);
  const own = hash('sha256', body);
  return { line: `${body}${TAIL}${own}"}`, link: { number, hash: own } };
}

function bounded(detail: AuditDetail | undefined): AuditDetail {
  if (detail === undefined) return null;
  const text = JSON.stringify(detail);
  return text.length <= MAX_DETAIL_LENGTH ? detail : `${text.slice(0, MAX_DETAIL_LENGTH)}… (cut)`;
}

/** What the hash at the end of the line has to be. */
export function hashOfAuditLine(line: string): string {
  return hash('sha256', line.slice(0, -TAIL_LENGTH));
}

/** Null where the line is no entry. */
export function parseAuditLine(line: string): AuditEntry | null {
  try {
    const entry = JSON.parse(line) as Partial<AuditEntry> | null;
    if (typeof entry?.hash !== 'string' || typeof entry.number !== 'number') return null;
    return entry as AuditEntry;
  } catch (error) {
    discard('invalid', error);
    return null;
  }
}

/** Takes lines in order; tells the first that is wrong. Stateful, one for a reading. */
export interface AuditChainVerifier {
  /** `line` without its line end. Null: it follows. */
  take(line: Buffer): AuditFault | null;
  readonly last: AuditChainLink;
  /** What the first entry names as its forerunner; null before there is one. */
  readonly chain: string | null;
}

/** The first line must follow `after`. If that is only a number, the line's previous hash is not checked. */
export function createAuditChainVerifier(after: number | AuditChainHead = 0): AuditChainVerifier {
  const start = typeof after === 'number' ? { number: after, hash: '', chain: null } : after;
  let last: AuditChainLink = { number: start.number, hash: start.hash };
  let { chain } = start;
  const fault = (kind: 'unreadable' | 'changed' | 'order'): AuditFault => auditFault(kind, last.number + 1);

  return {
    get last() {
      return last;
    },
    get chain() {
      return chain;
    },
    take(line) {
      const number = last.number + 1;
      const head = `{"number":${number},"prevHash":"`;
      if (line.length < head.length + HASH_LENGTH + TAIL_LENGTH) return fault('unreadable');
      const start = line.toString('latin1', 0, head.length + HASH_LENGTH);
      const stated = line.toString('latin1', line.length - TAIL_LENGTH);
      if (!stated.startsWith(TAIL) || !start.startsWith('{"number":')) return fault('unreadable');
      const own = hash('sha256', line.subarray(0, line.length - TAIL_LENGTH));
      if (stated !== `${TAIL}${own}"}`) return fault('changed');
      const forerunner = start.slice(head.length);
      if (!start.startsWith(head) || (chain !== null && forerunner !== last.hash)) return fault('order');
      chain ??= forerunner;
      last = { number, hash: own };
      return null;
    },
  };
}

/** `why`: which of several things its kind can be. */
export function auditFault(
  kind: AuditFault['kind'],
  number: number,
  why: Extract<EngineTextKey, `audit.fault.${string}`> = `audit.fault.${kind}`,
  values: Text['values'] = {},
): AuditFault {
  const said = engineText(why, values);
  return { kind, number, reason: translateEngineText(said), text: said };
}
