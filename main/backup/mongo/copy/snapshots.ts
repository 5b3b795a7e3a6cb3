// The cluster time at which a copy reads. It stays the same for as long as the server serves it, so a short copy is of one time by itself.
// When the server has dropped that history, the copy goes on at a newer time, and the saved oplog bridges the difference.

import { type MongoClient, MongoServerError } from 'mongodb';
import { compareClusterTimes, type ClusterTime } from '../../../../shared/backups/moment.ts';
import { appError } from '../../../kit/app-error.ts';
import { awaitMajorityCommitTime } from '../../../servers/mongo/majority.ts';
import type { DumpReadConcern } from '../../../servers/mongo/raw/raw-batches.ts';
import {
  afterTransientError,
  MEMBER_PAUSE_MS,
  memberWait,
  isTransientMongoError,
  MEMBER_RECONNECT_TIMEOUT_MS,
} from '../../../servers/mongo/transient-errors.ts';
import { formatClusterTime } from '../../../servers/mongo/oplog/find-entry.ts';
import { retry, waitUntil } from '../../../../shared/errors/retry.ts';
import { monotonicClock } from '../../../kit/system-clock.ts';

/** The member that is read. It may change. */
export interface DumpSource {
  client(): MongoClient;
  /** Follows the primary, whichever member is read. Absent if that member is the only one to ask. */
  primary?(): MongoClient;
  /** Looks for a member that answers after a reading broke off. Stays with the old one if there is none. */
  renew(): Promise<void>;
}

/** `snapshot` shows exactly `clusterTime`. `majority` shows all writes up to it, and perhaps later ones. `local` promises no time. */
export interface SnapshotReadConcern {
  readonly readConcern: DumpReadConcern;
  readonly clusterTime: ClusterTime | null;
}

export interface MongoSnapshotReaderOptions {
  readonly source: DumpSource;
  /** Null for a standalone server, and for a replica set without a majority. */
  readonly start: ClusterTime | null;
  /** Called before the start is given up because a collection was changed. It may throw to begin the copy again. */
  readonly onChanged: (namespace: string) => void;
}

export interface SnapshotReadTask<Result> {
  readonly namespace: string;
  /** It cannot continue in the middle, so it gets one snapshot only. */
  readonly isAllOrNothing: boolean;
  readonly signal: AbortSignal;
  /** Called again after every failure that passes. It calls `onProgress` whenever it has kept something. */
  read(reading: SnapshotReadConcern, onProgress: () => void): Promise<Result>;
}

/** The collection was dropped, or another one took its place. */
export class CollectionDroppedError extends Error {}

const SNAPSHOT_TOO_OLD = 239;
/** History is gone, the collection was changed since, or this server or kind of collection has no snapshots. */
const NO_SNAPSHOT_CODES: ReadonlySet<unknown> = new Set([20, 72, 115, SNAPSHOT_TOO_OLD, 246]);
/** NamespaceNotFound and CollectionUUIDMismatch. */
const GONE_CODES: ReadonlySet<unknown> = new Set([26, 361]);
/** After this many snapshots in a row that gave nothing, the rest is read without one. */
const MAX_REFUSALS = 5;

export function isSnapshotRefused(error: unknown): error is MongoServerError {
  return error instanceof MongoServerError && NO_SNAPSHOT_CODES.has(error.code);
}

export function isCollectionDropped(error: unknown): boolean {
  return error instanceof MongoServerError && GONE_CODES.has(error.code);
}

export class MongoSnapshotReader {
  readonly #options: MongoSnapshotReaderOptions;
  #time: ClusterTime | null;

  constructor(options: MongoSnapshotReaderOptions) {
    this.#options = options;
    this.#time = options.start;
  }

  /** `time` is one that a majority has confirmed. */
  moveTo(time: ClusterTime): void {
    this.#time = time;
  }

  /** Goes on to the member's last write, once a majority has it and it is not before `earliest`. Throws `blocked` if that takes too long. */
  async advance(signal: AbortSignal, earliest: ClusterTime = '0.0'): Promise<ClusterTime> {
    const { source } = this.#options;
    const look = async (tries: number): Promise<string | false> => {
      if (tries > 1) await source.renew();
      const found = await retry(
        () => awaitMajorityCommitTime({ client: source.client(), signal }),
        afterTransientError(signal, source),
      );
      const time = found && formatClusterTime(found);
      return time !== null && [earliest, this.#time!].every((each) => compareClusterTimes(time, each) >= 0) && time;
    };
    const time = await waitUntil(look, { ...memberWait(signal), pauseMs: MEMBER_PAUSE_MS });
    if (time !== undefined) return (this.#time = time);
    throw appError('blocked', 'backup.majority-set-does-not-confirm');
  }

  /** Reads through elections and lost snapshots. Throws {@link CollectionDroppedError}. */
  async read<Result>({ namespace, isAllOrNothing, signal, read }: SnapshotReadTask<Result>): Promise<Result> {
    const { source, start, onChanged } = this.#options;
    let refusals = 0;
    let lostAtMs: number | undefined;
    const onProgress = (): void => void ([refusals, lostAtMs] = [0, undefined]);
    for (;;) {
      const clusterTime = this.#time;
      const readConcern = clusterTime === null ? 'local' : refusals < MAX_REFUSALS ? 'snapshot' : 'majority';
      const begunMs = performance.now();
      try {
        return await read({ readConcern, clusterTime }, onProgress);
      } catch (error) {
        signal.throwIfAborted();
        const isRefused = readConcern === 'snapshot' && isSnapshotRefused(error);
        const isChanged =
          isCollectionDropped(error) || (isRefused && !isAllOrNothing && error.code !== SNAPSHOT_TOO_OLD);
        if (isChanged && start !== null && this.#time === start) onChanged(namespace);
        if (isCollectionDropped(error)) throw new CollectionDroppedError(namespace, { cause: error });
        if (isRefused) {
          refusals = isAllOrNothing ? MAX_REFUSALS : refusals + 1;
          if (!isAllOrNothing && this.#time === clusterTime) await this.advance(signal);
          continue;
        }
        // An attempt that ran for long had a member that answered.
        if (lostAtMs === undefined || performance.now() - begunMs > MEMBER_RECONNECT_TIMEOUT_MS)
          lostAtMs = performance.now();
        if (!isTransientMongoError(error) || performance.now() - lostAtMs > MEMBER_RECONNECT_TIMEOUT_MS) throw error;
        await monotonicClock.sleep(MEMBER_PAUSE_MS, signal);
        await source.renew();
      }
    }
  }
}
