// The parts of a run's conclusion that lead on to something other than a runbook.

import type { Text } from '../../text.ts';

/** A next step that is no runbook: the documents of a collection (or the list of all), or the form of a nightly backup. */
export type SuggestedView = { readonly label: Text } & (
  | { readonly opens: 'documents'; readonly namespace: string | null }
  | { readonly opens: 'backup-schedule' }
);

/** MongoDB data that a run has replaced. A cache may still hold copies of it. */
export interface ReplacedData {
  readonly collections: readonly string[];
  /** The replaced values were written from then on. Null if that is unknown. */
  readonly sinceMs: number | null;
}
