// Moments of MongoDB: `seconds.increment`, the cluster time of a write. Pure.

import { parseDateTime } from '../input/date-time.ts';
import type { Parsed } from '../input/fault.ts';
import { plainTyped } from '../input/typed-text.ts';

/** `1795178572.8`. Increments begin at 1: `<seconds>.0` is the moment before the first write of that second. */
export type Moment = string;

const MOMENT = /^(\d{1,10})\.(\d{1,10})$/;

export function isMoment(text: string): boolean {
  return MOMENT.test(text);
}

/** Below 0: `a` is earlier. */
export function compareMoments(a: Moment, b: Moment): number {
  const first = partsOf(a);
  const second = partsOf(b);
  return first[0] - second[0] || first[1] - second[1];
}

export function earlier(a: Moment, b: Moment): Moment {
  return compareMoments(a, b) <= 0 ? a : b;
}

export function later(a: Moment, b: Moment): Moment {
  return compareMoments(a, b) >= 0 ? a : b;
}

export function nextMoment(moment: Moment): Moment {
  const [seconds, increment] = partsOf(moment);
  return `${seconds}.${increment + 1}`;
}

/** To the second: that is what a cluster time knows of the clock. */
export function msOfMoment(moment: Moment): number {
  return partsOf(moment)[0] * 1000;
}

/** As engine and command line say it, to the second: `2026-11-20 14:32:00 UTC`. */
export function momentText(moment: Moment): string {
  return `${new Date(msOfMoment(moment)).toISOString().slice(0, 19).replace('T', ' ')} UTC`;
}

/** In a form that `until` takes: `2026-11-20 14:32:00.250 UTC`. */
export function exactTimeText(atMs: number): string {
  return new Date(atMs)
    .toISOString()
    .replace('T', ' ')
    .replace(/(?:\.000)?Z/, ' UTC');
}

/** Everything written before that second, and nothing of it. */
export function momentOfMs(atMs: number): Moment {
  return `${Math.floor(atMs / 1000)}.0`;
}

/** A moment as somebody types it: a cluster time, whose seconds have ten digits, or a date and time. */
export function parseMoment(typed: string): Parsed<Moment> {
  const text = plainTyped(typed);
  if (/^\d{10}\./.test(text) && isMoment(text)) return { value: text };
  const { value, fault } = parseDateTime(text);
  return fault ? { fault } : { value: momentOfMs(value) };
}

/** A replay compares each entry several times, and `split` would take a fifth of its time. */
function partsOf(moment: Moment): readonly [number, number] {
  const point = moment.indexOf('.');
  return [Number(moment.slice(0, point)), Number(moment.slice(point + 1))];
}
