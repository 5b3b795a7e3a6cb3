// Stops a schedule from being added while another console has one that does the same.

import type { ScheduleDraft } from '../../../../shared/model/schedule.ts';
import { findDuplicateSchedule, type SharedSchedule } from '../../../../shared/model/places/shared-schedule.ts';
import { appError } from '../../../kit/app-error.ts';

/** Throws `conflict`. */
export function requireNoDuplicateSchedule(draft: ScheduleDraft, others: readonly SharedSchedule[]): void {
  const found = findDuplicateSchedule(draft, others);
  if (found === undefined) return;
  const { runbookId, cron, timeZone, console } = found;
  const { operator, machine } = console;
  throw appError('conflict', 'schedules.duplicate', { runbookId, cron, timeZone, operator, machine });
}
