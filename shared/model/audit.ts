// The audit log as data: who did what, why, to what, what was there before and after, and how it ended.

import type { Text } from '../text.ts';
import type { ChainFault, ChainVerdict, TeamConsole } from './team.ts';

/** Short text or small JSON. */
export type AuditDetail =
  | string
  | number
  | boolean
  | null
  | readonly AuditDetail[]
  | { readonly [name: string]: AuditDetail };

export interface AuditEvent {
  readonly who: string;
  /** `run.start`, `run.end`, `run.resume`, `profile.unlock`, … */
  readonly action: string;
  /** Profile id; empty where it is about none. */
  readonly target: string;
  /** The runbook or call, and what of it. */
  readonly subject: string;
  readonly why: string;
  /** Whose signature it needed; absent or null: nobody's. Older entries do not say. */
  readonly approvedBy?: string | null;
  /** What exactly: the backup set, the collections, what was chosen. */
  readonly about?: AuditDetail;
  readonly runId: string | null;
  readonly planHash: string | null;
  /** `started`, a run's status, or an error code. */
  readonly result: string;
  readonly before?: AuditDetail;
  /** What a run set out to do. Releases up to 0.5.0 have it in `after` of the run's start. */
  readonly planned?: AuditDetail;
  /** Of a run: what was read once it had ended. Releases up to 0.5.0 have the status of each step here. */
  readonly after?: AuditDetail;
  /** The states of a run in Arabic. */
  readonly ar?: Readonly<Partial<Record<AuditSide, AuditDetail>>>;
}

export const AUDIT_SIDES = ['before', 'planned', 'after'] as const;
export type AuditSide = (typeof AUDIT_SIDES)[number];

export interface AuditEntry extends AuditEvent {
  readonly before: AuditDetail;
  readonly after: AuditDetail;
  readonly number: number;
  /** Of the format of its line. */
  readonly version?: number;
  readonly at: string;
  readonly prevHash: string;
  readonly hash: string;
  /** The console that wrote it. Absent for the entries of this machine. */
  readonly console?: TeamConsole;
  /** That console's id for the connection, which `hash` covers. Absent if it equals `target`. */
  readonly writtenTarget?: string;
  /** Set where another console's entry was changed after it was written: the hash of what it says now. */
  readonly changedHash?: string;
}

/** The same in both languages. Without a machine, it is the person alone. */
export function personAndMachine(who: string, machine: string | undefined): string {
  return machine === undefined ? who : `${who} (${machine})`;
}

/** Each chain counts its own entries, so a number alone names only an entry of this machine. */
export function auditEntryKey({ number, hash, changedHash, console }: AuditEntry): string {
  return console ? `${number}-${(changedHash ?? hash).slice(0, 16)}` : String(number);
}

/** Names one entry of one chain: what anchors, journals and reports keep outside of the log. */
export interface AuditChainHead {
  /** The previous hash of the chain's first entry: random, so that a chain begun anew is another one. */
  readonly chain: string;
  readonly number: number;
  readonly hash: string;
}

export type AuditFaultKind =
  | 'unreadable' // a line is no entry
  | 'order' // an entry does not follow the one before it
  | 'changed' // an entry is not what its hash says
  | 'cut' // entries at the end are missing
  | 'grown' // entries at the end that no console has anchored
  | 'rebuilt' // whole in itself, but not the log that was anchored
  | 'rolled-back' // log and anchor are older than what the keystore or a run has seen
  | 'anchor-missing'
  | 'anchor-forged' // not written by a console that holds the key
  | 'seal-missing'; // the keystore has lost what it knew

export interface AuditFault {
  readonly kind: AuditFaultKind;
  /** The first entry that is wrong, counted from 1. */
  readonly number: number;
  /** In English, for programs; `text` is for people. */
  readonly reason: string;
  readonly text: Text;
}

export interface AuditVerificationResult {
  readonly ok: boolean;
  /** Entries that are certain: those before the fault. */
  readonly entries: number;
  readonly fault: AuditFault | null;
  readonly head: AuditChainHead | null;
  /** When the anchor was written. */
  readonly anchoredMs: number | null;
  /** The last entry the keystore vouches for; null where this face reaches none. */
  readonly sealedNumber: number | null;
  readonly checkedMs: number;
  readonly tookMs: number;
}

/** `unread`: it could not be checked, so it is neither intact nor broken. */
export type AuditChainStatus = 'intact' | 'broken' | 'unread';

export function teamAuditStatus(faults: readonly ChainFault[]): AuditChainStatus {
  if (faults.length === 0) return 'intact';
  return faults.every(({ kind }) => kind === 'unread') ? 'unread' : 'broken';
}

export interface AuditTeamVerdict {
  /** The worst of all chains and faults. */
  readonly status: AuditChainStatus;
  readonly chains: readonly (ChainVerdict & { readonly status: AuditChainStatus })[];
  /** Those that belong to no known console. */
  readonly faults: readonly ChainFault[];
  readonly checkedMs: number;
}

/** The inherited fields speak of this machine's log alone. */
export interface AuditVerdict extends AuditVerificationResult {
  readonly machine: string;
  /** Null where no connection shares its history. */
  readonly team: AuditTeamVerdict | null;
}

/** Empty fields ask for everything. */
export interface AuditFilter {
  readonly text: string;
  readonly who: string;
  readonly action: string;
  readonly profileId: string;
  readonly fromMs: number | null;
  readonly toMs: number | null;
}

export const EMPTY_AUDIT_FILTER: AuditFilter = {
  text: '',
  who: '',
  action: '',
  profileId: '',
  fromMs: null,
  toMs: null,
};

/** A byte offset in this machine's log and, where other chains have entries left, the number of those in each. */
export type AuditCursor = number | { readonly own: number; readonly others: Readonly<Record<string, number>> };

export interface AuditPage {
  /** Newest first. */
  readonly entries: readonly AuditEntry[];
  /** Where the next page begins; null: there is nothing older. */
  readonly cursor: AuditCursor | null;
}

export interface AuditState {
  readonly log: {
    readonly status: 'checking' | 'whole' | 'damaged';
    readonly entries: number;
    readonly fault: AuditFault | null;
    readonly head: AuditChainHead | null;
    readonly anchoredMs: number | null;
    readonly sealedNumber: number | null;
    readonly checkedMs: number | null;
  };
  /** The result of the last check of all chains. Absent until somebody asks for one. */
  readonly team?: AuditTeamVerdict | null;
  /** How many entries of other consoles this one has. */
  readonly sharedEntries?: number;
  /** The newest, by `auditEntryKey`. */
  readonly entries: Readonly<Record<string, AuditEntry>>;
}

export const AUDIT_TABLES = ['entries'] as const satisfies readonly (keyof AuditState)[];

export function formatAuditDetail(detail: AuditEntry['before']): string {
  if (detail === null) return '';
  return typeof detail === 'string' ? detail : JSON.stringify(detail);
}
