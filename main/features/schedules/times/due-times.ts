// Computes when a schedule is due, always forward through `next`: claims are named after a due time, so it must be the same millisecond
// however it was found. A time that daylight saving leaves out is due right after the gap. A time that comes twice is due once, unless the
// hour is `*`.

import { Cron } from 'croner';
import { parseCron } from './cron-fields.ts';
import { appError } from '../../../kit/app-error.ts';
import { canonicalTimeZone, parseTimeZone } from '../../../../shared/input/time-zone.ts';
import { normaliseTypedInput } from '../../../../shared/input/typed-text.ts';
import type { AppError } from '../../../../shared/errors.ts';

export interface CronSchedule {
  readonly cron: string;
  readonly timeZone: string;
}

const HOUR_MS = 3_600_000;

/** The times as they are stored: Latin digits, single spaces, and the zone's canonical name. Throws as `validateCronSchedule` does. */
export function normaliseCronSchedule(typed: CronSchedule, nowMs: number): CronSchedule {
  const timeZone = parseTimeZone(typed.timeZone);
  if (timeZone === undefined) throw noTimeZone(typed);
  const times = { cron: normaliseTypedInput(typed.cron), timeZone };
  validateCronSchedule(times, nowMs);
  return times;
}

function noTimeZone({ timeZone }: CronSchedule): AppError {
  return appError('bad_request', 'schedules.no-time-zone', { timeZone: timeZone.slice(0, 60) });
}

/** Throws `bad_request` where the expression or the zone is wrong, or where it would never be due. */
export function validateCronSchedule(times: CronSchedule, nowMs = 0): void {
  parseCron(times.cron);
  if (canonicalTimeZone(times.timeZone) === undefined) throw noTimeZone(times);
  if (nextTime(times, nowMs) === null) {
    throw appError('bad_request', 'schedules.would-never-due-no-such');
  }
}

/** The first due time after `afterMs`; null where there is none. */
function nextTime(times: CronSchedule, afterMs: number): number | null {
  return cronOf(times).nextRun(new Date(afterMs))?.getTime() ?? null;
}

/** At most `count`, after `afterMs` and not after `untilMs`. */
export function nextCronTimes(times: CronSchedule, afterMs: number, count: number, untilMs = Infinity): number[] {
  const found: number[] = [];
  for (let next = nextTime(times, afterMs); next !== null && next <= untilMs; next = nextTime(times, next)) {
    found.push(next);
    if (found.length === count) break;
  }
  return found;
}

/** The latest due time after `sinceMs` and not after `nowMs`; null where there is none. */
export function latestCronTime(times: CronSchedule, sinceMs: number, nowMs: number): number | null {
  for (let backMs = HOUR_MS; ; backMs *= 2) {
    const startMs = Math.max(sinceMs, nowMs - backMs);
    let latest: number | null = null;
    for (let next = nextTime(times, startMs); next !== null && next <= nowMs; next = nextTime(times, next))
      latest = next;
    if (latest !== null || startMs <= sinceMs) return latest;
  }
}

/** How many due times lie between the two, both left out; counted no further than `most`. */
export function countCronTimes(times: CronSchedule, afterMs: number, beforeMs: number, most = 1000): number {
  return nextCronTimes(times, afterMs, most, beforeMs - 1).length;
}

const made = new Map<string, Cron>();

function cronOf({ cron, timeZone }: CronSchedule): Cron {
  const key = `${timeZone} ${cron}`;
  let one = made.get(key);
  if (!one) {
    if (made.size > 200) made.clear();
    one = new Cron(cron, { timezone: timeZone, mode: '5-part', paused: true });
    made.set(key, one);
  }
  return one;
}
