// Tells the recorder what the commands of the replication streams do. A burst may be spread over the shards, and their bytes arrive in any
// order, so the commands of all shards wait here and reach the recorder in the order of time.

import {
  EVENT_MERGE_WINDOW_MS,
  type DestructiveWriteKind,
  type DestructiveWriteMark,
  type WriteActivity,
} from '../../../shared/timeline/activity.ts';
import { KEY_FAMILY_BUFFER, writeKeyFamilyFastPath } from '../../servers/redis/keys/key-family.ts';
import type { ScannedCommand, ScannedShard } from '../redis/decoder/command-scanner.ts';
import { hashOfBytes, LEAST_PER_MS } from './bulk-detector.ts';
import { WriteActivityRecorder, type MarkPlace } from './recorder.ts';
import { OVERWRITING_COMMANDS } from './write-shapes.ts';

const COLON = 0x3a;

/** The commands that arrived from one shard at one time. */
interface Arrival {
  readonly atMs: number;
  writes: number;
  deletes: number;
  /** The deletes that are no expiry or eviction. */
  clientDeletes: number;
  readonly marks: (readonly [DestructiveWriteKind, MarkPlace?])[];
  /** Three numbers for each overwriting command: the hashes of its shape and its key, and its count of keys. */
  readonly overwrites: number[];
}

export class RedisWriteActivityRecorder extends WriteActivityRecorder {
  #arrivals: Arrival[] = [];
  /** These have waited for one slice already. */
  #held: Arrival[] = [];
  #backlog: { readonly fromMs: number; readonly toMs: number } | null = null;

  /** The commands that arrive at `toMs` were sent at unknown times since `fromMs`, as after a restart of the console. */
  backlog(fromMs: number, toMs: number): void {
    const isSame = this.#backlog !== null && toMs - this.#backlog.toMs <= EVENT_MERGE_WINDOW_MS;
    this.#backlog = { fromMs: isSame ? Math.min(fromMs, this.#backlog!.fromMs) : fromMs, toMs };
  }

  /** `parts` counts the name and its arguments. `key` begins with the first `keyBytes` bytes of the first argument. */
  command(
    { name, kind, hash, isUpperCase }: ScannedCommand,
    parts: number,
    atMs: number,
    key: Buffer,
    keyBytes: number,
    shard: ScannedShard,
  ): void {
    if (kind === 'control' || kind === 'message' || kind === 'read' || name === 'SCRIPT') return;
    let arrival = this.#arrivals.at(-1);
    if (arrival?.atMs !== atMs)
      this.#arrivals.push((arrival = { atMs, writes: 0, deletes: 0, clientDeletes: 0, marks: [], overwrites: [] }));
    if (name === 'DEL' || name === 'UNLINK') {
      arrival.writes += parts - 1;
      arrival.deletes += parts - 1;
      // Redis replicates an expiry or eviction as DEL or UNLINK of one key, in capitals. A client that writes the same looks the same.
      if (parts > 2 || !isUpperCase) arrival.clientDeletes += parts - 1;
      return;
    }
    arrival.writes += 1;
    if (kind === 'flush') arrival.marks.push([name === 'FLUSHDB' ? 'flushdb' : 'flushall', placeOfFlush(name, shard)]);
    else if (name === 'RESTORE-ASKING') arrival.marks.push(['slot-move']);
    else if (OVERWRITING_COMMANDS.has(name)) {
      const length = writeKeyFamilyFastPath(key, 0, keyBytes);
      const prefix = length > 0 || keyBytes === 0 ? 0 : key.lastIndexOf(COLON, keyBytes - 1);
      if (length === 0 && prefix <= 0) return;
      const shape = hashOfBytes(length > 0 ? KEY_FAMILY_BUFFER : key, 0, length + prefix, hash);
      arrival.overwrites.push(shape, hashOfBytes(key, 0, keyBytes), name === 'MSET' ? parts >> 1 : 1);
    }
  }

  /** Every shard has delivered what came before `completeMs`. Later commands wait for the next slice, unless they make a mark. */
  takeUpTo(completeMs: number): WriteActivity {
    const isDue = ({ atMs, marks }: Arrival): boolean => atMs < completeMs || marks.length > 0;
    const due = [...this.#held, ...this.#arrivals.filter(isDue)].sort((a, b) => a.atMs - b.atMs);
    this.#held = this.#arrivals.filter((arrival) => !isDue(arrival));
    this.#arrivals = [];
    for (const { atMs, writes, deletes, clientDeletes, marks, overwrites } of due) {
      this.count(atMs, writes, deletes);
      if (clientDeletes > 0) this.deleted(atMs, clientDeletes);
      for (const [kind, place] of marks) this.mark(kind, atMs, place);
      for (let at = 0; at < overwrites.length; at += 3)
        this.bulk.write(overwrites[at]!, 'unknown', overwrites[at + 1]!, atMs, overwrites[at + 2]!);
    }
    const activity = this.take();
    return { ...activity, marks: activity.marks.filter((mark) => !this.#isLateTraffic(mark)) };
  }

  /** Minutes of ordinary writes that arrive at once look like a bulk change, so they are judged by the time in which they were sent. */
  #isLateTraffic({ kind, toMs, count }: DestructiveWriteMark): boolean {
    const backlog = this.#backlog;
    if (kind !== 'updates' || backlog === null || Math.abs(toMs - backlog.toMs) > EVENT_MERGE_WINDOW_MS) return false;
    return count / (backlog.toMs - backlog.fromMs) < LEAST_PER_MS;
  }
}

function placeOfFlush(name: string, { database, ranges }: ScannedShard): MarkPlace {
  const [first] = ranges();
  if (first) return { slots: [first.from] };
  return name === 'FLUSHDB' && database !== undefined ? { redisDatabase: database } : {};
}
