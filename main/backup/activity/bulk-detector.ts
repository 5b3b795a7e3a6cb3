// Tells a bulk change from usual traffic. Its writes have one shape, come much faster than that shape usually does, reach each document or
// key about once, and end. It sees only hashes, and is called for every write.

import { EVENT_MERGE_WINDOW_MS, type DestructiveWriteMark } from '../../../shared/timeline/activity.ts';
import type { ClusterTime } from '../../../shared/backups/moment.ts';
import { limits } from '../../../shared/limits.ts';

/** How many times faster than usual it is, at least. */
const BULK_CHANGE_RATE_FACTOR = 3;
/** Overwrites of one shape that come more slowly are an application's traffic. */
export const LEAST_PER_MS = 0.1;
/** A server updates faster than this by itself. What is slower may be a client without retryable writes. */
const COMMAND_PER_MS = 1;
/** What lasts longer is the new usual. */
const LONGEST_MS = 10 * 60_000;
const STALL_MS = 15_000;
const GROUP_MS = 250;
const GROUP_GAP_MS = 50;
const LEAST_GROUP = 5;
const MEMORY_MS = 30_000;
const SAMPLED_IDS = 64;
const MOST_SHAPES = 2000;

interface Writes {
  atMs: number;
  toMs: number;
  count: number;
  before: ClusterTime | undefined;
}

interface Shape {
  readonly least: number;
  /** Its writes come from one command on the server, so they are marked without waiting for their end. */
  readonly isOneCommand: boolean;
  usualPerMs: number;
  /** The latest writes that came without a gap. */
  readonly group: Writes;
  previous: Writes;
  wasRaised: boolean;
  burst: (Writes & { reported: number; revisits: number; readonly ids: Set<number> }) | null;
  lastId: number;
  lastValue: number;
  /** How many writes in a row had that value. */
  equalValues: number;
  isActive: boolean;
}

export type WriteOrigin = 'command' | 'singles' | 'unknown';

export class BulkChangeDetector {
  readonly #shapes = new Map<number | string, Shape>();
  readonly #marks: DestructiveWriteMark[] = [];

  write(
    key: number | string,
    origin: WriteOrigin,
    id: number,
    atMs: number,
    count: number,
    before?: ClusterTime,
    value = id,
  ): void {
    const shape = this.#shapes.get(key) ?? this.#add(key, origin, atMs);
    const { group } = shape;
    shape.equalValues = value === shape.lastValue ? shape.equalValues + 1 : 1;
    shape.lastValue = value;
    if (atMs - group.atMs >= GROUP_MS || atMs - group.toMs > GROUP_GAP_MS) this.#endGroup(shape, atMs);
    if (group.count === 0) [group.atMs, group.before] = [atMs, before];
    group.toMs = atMs;
    group.count += count;
    const { burst } = shape;
    if (burst && id !== shape.lastId) {
      if (burst.ids.has(id)) burst.revisits += 1;
      else if (burst.ids.size < SAMPLED_IDS) burst.ids.add(id);
    }
    shape.lastId = id;
    shape.isActive = true;
  }

  /**
   * `streamMs`: the time that the stream has reached. `lastSinceMs` says that no call follows, and when the reading began. A burst that is
   * still going on is then marked, unless it was there from the beginning, as usual traffic is.
   */
  take(streamMs: number, lastSinceMs = Infinity): readonly DestructiveWriteMark[] {
    for (const shape of this.#shapes.values()) {
      const isCommand =
        shape.isOneCommand &&
        (shape.burst === null ||
          lengthOf(shape.burst) <= EVENT_MERGE_WINDOW_MS ||
          rateOf(shape.burst) >= COMMAND_PER_MS);
      const isLastChance = (shape.burst ?? shape.group).atMs - lastSinceMs > GROUP_MS;
      if (!shape.isActive || isCommand || isLastChance || streamMs - shape.group.toMs > EVENT_MERGE_WINDOW_MS) {
        this.#endGroup(shape, Math.max(streamMs, shape.group.toMs));
        this.#report(shape);
      }
      shape.isActive = false;
    }
    return this.#marks.splice(0);
  }

  #add(key: number | string, origin: WriteOrigin, atMs: number): Shape {
    if (this.#shapes.size >= MOST_SHAPES) {
      const weight = ({ burst, group, usualPerMs }: Shape): number =>
        (burst?.count ?? 0) + group.count + usualPerMs * MEMORY_MS;
      for (const [rare] of [...this.#shapes].sort(([, a], [, b]) => weight(a) - weight(b)).slice(0, MOST_SHAPES / 2))
        this.#shapes.delete(rare);
    }
    const least = origin === 'singles' ? limits.bulkSingleWrites : limits.bulkWrites;
    const group = { atMs, toMs: atMs, count: 0, before: undefined };
    const shape = {
      least,
      isOneCommand: origin === 'command',
      usualPerMs: 0,
      group,
      previous: group,
      wasRaised: false,
      burst: null,
      lastId: -1,
      lastValue: -1,
      equalValues: 0,
      isActive: true,
    };
    this.#shapes.set(key, shape);
    return shape;
  }

  #endGroup(shape: Shape, nowMs: number): void {
    const { group } = shape;
    const expected = BULK_CHANGE_RATE_FACTOR * shape.usualPerMs * Math.max(GROUP_GAP_MS, group.toMs - group.atMs);
    const follows = shape.burst !== null && group.atMs - shape.burst.toMs <= GROUP_GAP_MS;
    // Random traffic comes in small clusters. Where there is none, even a few writes may be the edge of a burst.
    const isEdge = shape.usualPerMs * EVENT_MERGE_WINDOW_MS < 1 && (follows || shape.isOneCommand);
    const isUniform = shape.isOneCommand && shape.burst?.revisits === 0 && shape.equalValues > shape.burst.count;
    const isRaised = (isUniform && group.count > 0) || group.count > expected + (isEdge ? 0 : LEAST_GROUP);
    // Traffic that has just begun looks like a burst, and must not hide a real one.
    if (
      shape.burst &&
      lengthOf(shape.burst) > EVENT_MERGE_WINDOW_MS &&
      shape.burst.reported === 0 &&
      !isUniform &&
      group.count > 10 * rateOf(shape.burst) * GROUP_MS
    )
      learn(shape);
    // Amid other traffic, the first and last writes of a burst hide in the groups next to it.
    if (isRaised || (follows && shape.wasRaised && group.count > 0)) {
      shape.burst ??= {
        ...(group.atMs - shape.previous.toMs <= GROUP_GAP_MS ? shape.previous : group),
        count: 0,
        reported: 0,
        revisits: 0,
        ids: new Set(),
      };
      shape.burst.toMs = group.toMs;
      shape.burst.count += group.count;
    } else shape.usualPerMs += group.count / MEMORY_MS;
    shape.usualPerMs *= Math.exp(Math.min(0, group.atMs - nowMs) / MEMORY_MS);
    if (group.count > 0) [shape.previous, shape.wasRaised] = [{ ...group }, isRaised];
    [group.atMs, group.count] = [nowMs, 0];

    if (shape.burst === null) return;
    // An `updateMany` on a busy server is slow and stalls, but it gives itself away by writing one value everywhere.
    const isPatient = shape.isOneCommand && shape.burst.revisits === 0 && shape.equalValues >= shape.burst.count;
    const pauseMs = isPatient ? STALL_MS : shape.burst.count < shape.least ? GROUP_MS : EVENT_MERGE_WINDOW_MS;
    if (isTraffic(shape.burst, isPatient)) learn(shape);
    else if (nowMs - shape.burst.toMs > pauseMs) {
      this.#report(shape);
      if (shape.burst.count <= LEAST_GROUP) shape.usualPerMs += shape.burst.count / MEMORY_MS;
      shape.burst = null;
    }
  }

  #report({ burst, least, usualPerMs }: Shape): void {
    if (burst === null || burst.count === burst.reported) return;
    // A stream that stalls delivers some seconds of usual traffic at once.
    if (burst.count < Math.max(least, usualPerMs * BULK_CHANGE_RATE_FACTOR * Math.max(1000, lengthOf(burst)))) return;
    const { atMs, toMs, count, reported, before } = burst;
    this.#marks.push({
      kind: 'updates',
      atMs: Math.floor(atMs),
      toMs: Math.floor(toMs),
      count: count - reported,
      ...(before && { before }),
    });
    burst.reported = count;
  }
}

const lengthOf = ({ atMs, toMs }: Writes): number => Math.max(GROUP_MS, toMs - atMs);
const rateOf = (writes: Writes): number => writes.count / lengthOf(writes);

function isTraffic(burst: NonNullable<Shape['burst']>, mayBeSlow: boolean): boolean {
  const isSlow = !mayBeSlow && lengthOf(burst) > EVENT_MERGE_WINDOW_MS && rateOf(burst) < LEAST_PER_MS;
  return isSlow || burst.revisits > 2 * SAMPLED_IDS || lengthOf(burst) > LONGEST_MS;
}

function learn(shape: Shape): void {
  shape.usualPerMs = Math.max(shape.usualPerMs, rateOf(shape.burst!));
  shape.burst = null;
}

/** Fits a small integer, so that a map needs no allocation for it. */
export function hashOfBytes(bytes: Uint8Array, from: number, to: number, seed = 0): number {
  let hash = seed;
  for (let at = from; at < to; at += 1) hash = (Math.imul(hash, 0x01000193) ^ bytes[at]!) & 0x3fffffff;
  return hash;
}
