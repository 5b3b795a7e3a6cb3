// Finds the subscribers that Redis disconnects at their output limit. Redis 7.0 does not count them, and a burst may fill a buffer between
// two readings. But the client returns and subscribes again, after more was published than its limit allows. Pure.

import type { Counters } from '../../connect/traffic/traffic-watch.ts';

export interface OutputLimit {
  readonly hardBytes: number;
  /** The soft limit, if that is lower. */
  readonly leastBytes: number;
}

const DEFAULT_SETTING = 'pubsub 33554432 8388608 60';
/** Most clients reconnect within this time. */
const RETURN_MS = 10_000;
/** Three times in five minutes, as for the disconnections that Redis counts. */
const RECURS_SECONDS = 100;
const FEWEST_DROPS = 3;

/** `setting`: client-output-buffer-limit. A limit of 0 is none. */
export function subscriberLimit(setting = DEFAULT_SETTING): OutputLimit {
  const [hardBytes, softBytes] = [1, 2].map((at) => Number(/pubsub (\d+) (\d+)/.exec(setting)?.[at]) || Infinity);
  return { hardBytes: hardBytes!, leastBytes: Math.min(hardBytes!, softBytes!) };
}

type Count = (name: string) => number;

export const countsOf =
  (counters: Counters): Count =>
  (name) =>
    counters.get(name) ?? 0;

const sumOf = (count: Count, prefix: string, commands: readonly string[]): number =>
  commands.reduce((sum, name) => sum + count(`${prefix}:${name}`), 0);

export const standingSubscriptions = (count: Count): number =>
  sumOf(count, 'calls', ['subscribe', 'psubscribe', 'ssubscribe']) -
  sumOf(count, 'calls', ['unsubscribe', 'punsubscribe', 'sunsubscribe']);

/** Redis counts the input of all commands together. That of PUBLISH is estimated by its share of their time. */
const publishedBytes = (count: Count): number =>
  (count('inputBytes') * sumOf(count, 'micros', ['publish', 'spublish'])) / Math.max(1, count('micros'));

/** Counts the drops that this console sees. */
export class DroppedSubscriberCounter {
  #count = 0;
  #before: Counters | undefined;
  #pressedMs = -Infinity;

  /** Adds them to `dropped`, unless the server counts them itself. */
  take(counters: Counters, atMs: number, { hardBytes, leastBytes }: OutputLimit): Counters {
    if (counters.get('countsDrops')) return counters;
    const [total, before] = [countsOf(counters), countsOf(this.#before ?? counters)];
    const grown: Count = (name) => Math.max(0, total(name) - before(name));
    this.#before = counters;
    const published = publishedBytes(grown);
    const isPressed = published >= hardBytes || (published > 0 && total('unreadBytes') >= leastBytes);
    if (isPressed) this.#pressedMs = atMs;
    if (atMs - this.#pressedMs <= RETURN_MS && grown('connections') > 0 && standingSubscriptions(grown) > 0)
      [this.#count, this.#pressedMs] = [this.#count + 1, -Infinity];
    return new Map(counters).set('dropped', total('dropped') + this.#count);
  }
}

/**
 * From the totals, for a console that has just started: the mean time between two drops, or null unless they have recurred for most of the
 * server's life. `held`: the subscriptions that its clients have now.
 */
export function secondsBetweenDrops(total: Count, held: number, limitBytes: number): number | null {
  const returns = Math.min(standingSubscriptions(total) - held, total('connections') - total('clients'));
  // Subscribers that come and go by design return more often than the messages could explain.
  const isExplained = publishedBytes(total) >= returns * limitBytes && total('peakAboveUse') >= limitBytes / 2;
  const drops = total('countsDrops') ? Math.min(returns, total('outputDrops')) : isExplained ? returns : 0;
  return drops >= FEWEST_DROPS && total('uptime') <= drops * RECURS_SECONDS ? total('uptime') / drops : null;
}
