// The parts of a run's conclusion that lead on to something other than a runbook.

import { exactNamePattern } from '../../name-patterns.ts';
import type { Text, Wording } from '../../text.ts';
import { journalKey } from './journal-key.ts';

/** The screens on which the result of a run can be seen. */
export type ResultScreen =
  | 'servers'
  | 'applications'
  | 'backups'
  | 'move'
  | 'slots'
  | 'keys'
  | 'clients'
  | 'settings'
  | 'sentinels'
  | 'members'
  | 'documents'
  | 'indexes'
  | 'users'
  | 'queries'
  | 'operations';

/** A next step that is no runbook: a screen, or the form of a nightly backup. */
export interface SuggestedView {
  readonly opens: ResultScreen | 'backup-schedule';
  /** Without one, the button names the screen. */
  readonly label?: Text;
  /** The collection whose documents are opened. */
  readonly namespace?: string | null;
  /** Without that, the patterns of the collections that are listed. */
  readonly among?: readonly string[];
}

/** An address has room for only so many names. */
const MOST_LISTED = 50;

/** Opens one collection, or lists several. */
export function viewOfCollections(label: Text, namespaces: readonly string[]): SuggestedView {
  if (namespaces.length === 1) return { label, opens: 'documents', namespace: namespaces[0]! };
  const among =
    namespaces.length > MOST_LISTED
      ? [...new Set(namespaces.map((each) => `${each.split('.')[0]}.*`))]
      : namespaces.map(exactNamePattern);
  return { label, opens: 'documents', namespace: null, among };
}

/** The passwords of new users are shown for so long after their run. Later they are only in their files. */
export const NEW_PASSWORDS_SHOWN_MS = 3_600_000;

export interface ConclusionDetails {
  /** The run found nothing to change. Its status is `done`, because programs read that as success. */
  readonly changedNothing?: true;
  readonly views?: readonly SuggestedView[];
  readonly replaced?: ReplacedData;
  readonly restored?: RestoredData;
  /** The data that is again as before its restore. */
  readonly unrestored?: RestoredData;
  /** The figures are in the readings of the last acts, so those stand below the sentence. */
  readonly showsActs?: boolean;
  /** The steps are the result, as in a health check, so they are not folded. */
  readonly showsSteps?: boolean;
  /** The MongoDB users for which the run has generated a password, as `database.name`. */
  readonly newUsers?: readonly string[];
}

/** The patterns of the collections and keys that a restore has brought back, by their names in the backup. */
export type RestoredData = Readonly<Record<'mongo' | 'redis', readonly string[]>>;

/** MongoDB data that a run has replaced. A cache may still hold copies of it. */
export interface ReplacedData {
  readonly collections: readonly string[];
  /** The replaced values were written from then on. Null if that is unknown. */
  readonly sinceMs: number | null;
}

/** What a step has to say about applications. The run ends with all such notes, also with those of runbooks that it calls. */
export const applicationNotesKey = (name: string) => journalKey<readonly Wording[]>(`${name} application-notes`);

export function applicationNotesIn(records: Readonly<Record<string, unknown>>): readonly Wording[] {
  return Object.entries(records).flatMap(([name, notes]) =>
    name.endsWith(applicationNotesKey('')) ? (notes as readonly Wording[]) : [],
  );
}
