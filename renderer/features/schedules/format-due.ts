// A due time for reading: the day of the week belongs to it.

import type { SchedulePreset } from '../../../shared/contract/schedules.ts';
import { uiStore } from '../../stores/ui-store.ts';

function locale(): string {
  return uiStore.getState().language === 'ar' ? 'ar-u-nu-latn' : 'en-GB';
}

/** `Sun 22 Nov, 01:00`, in the given zone or that of this machine. */
export function formatDueTime(ms: number, timeZone?: string): string {
  return new Intl.DateTimeFormat(locale(), {
    weekday: 'short',
    day: 'numeric',
    month: 'short',
    hour: '2-digit',
    minute: '2-digit',
    hourCycle: 'h23',
    ...(timeZone === undefined ? {} : { timeZone }),
  }).format(ms);
}

/** `15:00`, or `Sun 22` on the axis of days. */
export function formatScheduleAxisTick(ms: number, span: 'day' | 'week'): string {
  const options =
    span === 'day'
      ? ({ hour: '2-digit', minute: '2-digit' } as const)
      : ({ weekday: 'short', day: 'numeric' } as const);
  return new Intl.DateTimeFormat(locale(), { ...options, hourCycle: 'h23' }).format(ms);
}

/** What a preset is called: its runbook, and what it is for where several have the same. */
export function schedulePresetName({ id, parameters }: SchedulePreset, runbookTitle: string): string {
  const subject = parameters['namespace'] || (id.startsWith('reindex-') ? id.slice('reindex-'.length) : '');
  return subject === '' ? runbookTitle : `${runbookTitle}: ${subject}`;
}
