// What the checks of both databases have in common.

import type { Reading } from '../../../steps/step.ts';
import type { RunbookContext } from '../../engine/runbook.ts';

export type SideCheck = (source: RunbookContext, target: RunbookContext) => Promise<Reading>;

export interface Size {
  /** Keys or documents. */
  readonly items: number;
  readonly bytes: number | null;
  /** How long it would take to read all of it, and the part that can only be copied during the pause. */
  readonly readMs: number;
  readonly wholeMs: number;
}
