// Moments of MongoDB: `seconds.increment`, the cluster time of a write. Pure.

import { parseDateTime } from '../input/date-time.ts';
import type { ParseResult } from '../input/fault.ts';
import { normaliseTypedInput } from '../input/typed-text.ts';

/** `1795178572.8`. Increments begin at 1: `<seconds>.0` is the moment before the first write of that second. */
export type ClusterTime = string;

export type ClusterTimeParts = readonly [seconds: number, increment: number];

const MOMENT = /^(\d{1,10})\.(\d{1,10})$/;

export function isClusterTime(text: string): boolean {
  return MOMENT.test(text);
}

/** Below 0: `a` is earlier. */
export function compareClusterTimes(a: ClusterTime, b: ClusterTime): number {
  const first = clusterTimeParts(a);
  const second = clusterTimeParts(b);
  return first[0] - second[0] || first[1] - second[1];
}

export function minClusterTime(a: ClusterTime, b: ClusterTime): ClusterTime {
  return compareClusterTimes(a, b) <= 0 ? a : b;
}

export function maxClusterTime(a: ClusterTime, b: ClusterTime): ClusterTime {
  return compareClusterTimes(a, b) >= 0 ? a : b;
}

/** Increments begin at 1, so no entry lies between the two. */
export function previousClusterTime(moment: ClusterTime): ClusterTime {
  const [seconds, increment] = moment.split('.');
  return `${seconds}.${Math.max(0, Number(increment) - 1)}`;
}

export function nextClusterTime(moment: ClusterTime): ClusterTime {
  const [seconds, increment] = clusterTimeParts(moment);
  return `${seconds}.${increment + 1}`;
}

/** To the second: that is what a cluster time knows of the clock. */
export function clusterTimeToMs(moment: ClusterTime): number {
  return clusterTimeParts(moment)[0] * 1000;
}

/** As engine and command line say it, to the second: `2026-11-20 14:32:00 UTC`. */
export function formatClusterTimeUtc(moment: ClusterTime): string {
  return `${new Date(clusterTimeToMs(moment)).toISOString().slice(0, 19).replace('T', ' ')} UTC`;
}

/** In a form that `until` takes: `2026-11-20 14:32:00.250 UTC`. */
export function formatExactUtcTime(atMs: number): string {
  return new Date(atMs)
    .toISOString()
    .replace('T', ' ')
    .replace(/(?:\.000)?Z/, ' UTC');
}

/** Everything written before that second, and nothing of it. */
export function msToClusterTime(atMs: number): ClusterTime {
  return `${Math.floor(atMs / 1000)}.0`;
}

/** A moment as somebody types it: a cluster time, whose seconds have ten digits, or a date and time. */
export function parseClusterTime(typed: string): ParseResult<ClusterTime> {
  const text = normaliseTypedInput(typed);
  if (/^\d{10}\./.test(text) && isClusterTime(text)) return { value: text };
  const { value, fault } = parseDateTime(text);
  return fault ? { fault } : { value: msToClusterTime(value) };
}

/** The digits are read without making strings of them, because whole logs are compared. */
export function clusterTimeParts(moment: ClusterTime): ClusterTimeParts {
  const point = moment.indexOf('.');
  return [numberIn(moment, 0, point), numberIn(moment, point + 1, moment.length)];
}

function numberIn(text: string, from: number, to: number): number {
  let number = 0;
  for (let at = from; at < to; at += 1) {
    const digit = text.charCodeAt(at) - 0x30;
    number = digit >= 0 && digit <= 9 ? number * 10 + digit : Number.NaN;
  }
  return number;
}

/** In UTC, to the second. */
export function formatUtcTime(atMs: number): string {
  return formatClusterTimeUtc(msToClusterTime(atMs));
}
