// Keeps one follower for each shard, as shards come, fail over and go, and gathers what they received.

import { randomBytes } from 'node:crypto';
import type { Clock } from '../../../../shared/clock.ts';
import { formatAddress } from '../../../../shared/address.ts';
import { branchOfStreamSegment } from '../../../../shared/backups/stream-runs.ts';
import { AppError } from '../../../../shared/errors.ts';
import { isDataBearingPrimary, type Shard } from '../../../../shared/model/redis.ts';
import type { ReplStreamBreakReason } from '../../../../shared/model/redis-coverage.ts';
import { SLOT_COUNT } from '../../../../shared/slots.ts';
import type { WriteActivity } from '../../../../shared/timeline/activity.ts';
import { appError } from '../../../kit/app-error.ts';
import type { RedisReading } from '../../../servers/redis/redis-access.ts';
import { RedisWriteActivityRecorder } from '../../activity/redis-activity.ts';
import {
  shouldFollowShard,
  matchStreamsToShards,
  shardsEligibleToFollow,
  type ShardIdentityHints,
} from './match-shards.ts';
import { ShardFollower, type ShardFollowerContext } from '../../../servers/redis/replication/shard-follower.ts';
import { ShardReplicationBuffer, type UnsavedStreamPiece, type ReplicationLineage } from './shard-record.ts';
import type { SavedReplicationTails } from './saved-tails.ts';

export interface UnsavedReplicationSlice {
  readonly version: string;
  readonly upToMs: number;
  readonly pieces: readonly UnsavedStreamPiece[];
  readonly activity: WriteActivity;
}

type Follower = ShardFollower<ShardReplicationBuffer>;

interface Stream {
  readonly record: ShardReplicationBuffer;
  /** Null for one that was found in the store, until its shard is. */
  follower: Follower | null;
  readonly stop: AbortController;
}

export interface ShardFollowerPoolOptions extends Omit<ShardFollowerContext, 'probeEveryMs' | 'onFork'> {
  readonly deployment: string;
  readonly signal: AbortSignal;
  /** Takes a follower's run. What that throws ends all of them. */
  watch(run: Promise<void>): void;
}

const PROBE_EVERY_MS = 250;
/** At most 200 questions a second, however many shards there are. */
const PROBE_MS_PER_SHARD = 5;
/** A failover takes a while. Meanwhile the other shards stay attached, so that their backlogs are not overrun. */
const PATIENCE_MS = 60_000;
/** Enough for the other replicas to join a new primary. */
const REFUSAL_MS = 5000;

export class ShardFollowerPool {
  readonly #options: ShardFollowerPoolOptions;
  readonly #clock: Clock;
  readonly #startedMs: number;
  readonly #lineage: ReplicationLineage;
  readonly #activity = new RedisWriteActivityRecorder();
  #streams: Stream[];
  #ended: Stream[] = [];
  #version = '';
  /** Until then there was no shard that is not followed. */
  #readMs: number;
  #newGap: ReplStreamBreakReason | null;

  constructor(options: ShardFollowerPoolOptions, { savedMs, branch, tails }: SavedReplicationTails) {
    this.#options = options;
    this.#clock = options.clock;
    this.#startedMs = Math.floor(options.clock.now());
    this.#lineage = { deployment: options.deployment, branch };
    this.#readMs = savedMs ?? this.#startedMs;
    this.#newGap = savedMs === null ? null : 'new-shard';
    this.#streams = tails.map((tail) =>
      newStream(
        new ShardReplicationBuffer(this.#activity, this.#lineage, tail.run.toMs, tail.last.slots.at(-1)!.ranges, tail),
      ),
    );
  }

  get followers(): readonly Follower[] {
    return this.#streams.flatMap(({ follower }) => follower ?? []);
  }

  get isAttached(): boolean {
    return this.#needed().every(({ isAttached }) => isAttached);
  }

  get unsavedBytes(): number {
    return [...this.#streams, ...this.#ended].reduce((sum, { record }) => sum + record.unsavedBytes, 0);
  }

  /** Every write before it was received. */
  get upToMs(): number {
    return this.#needed().reduce((earliest, { record }) => Math.min(earliest, record.confirmedMs), this.#readMs);
  }

  /** `readMs`: when the reading began. */
  update(reading: RedisReading, readMs: number): void {
    const { mode, version, slotsAssigned } = reading.summary;
    const isCluster = mode === 'cluster';
    const shards = shardsEligibleToFollow(reading);
    if (shards.length === 0) return;
    const matched = matchStreamsToShards(
      new Map(this.#streams.map((stream) => [stream, signsOf(stream)])),
      shards,
      isCluster,
    );
    const kept = new Set(matched.values());
    if (kept.size === 0 && this.#streams[0]) this.#fork(this.#streams[0].record, null); // servers of another shape
    for (const stream of this.#streams.filter((each) => !kept.has(each))) {
      stream.stop.abort();
      if (stream.follower && kept.size > 0 && slotsAssigned === SLOT_COUNT) stream.record.retire(readMs);
      this.#ended.push(stream);
      this.#options.onBreak();
    }
    this.#streams = [...kept];
    for (const shard of shards) {
      const stream = matched.get(shard) ?? (shouldFollowShard(shard, reading) ? this.#add(shard) : undefined);
      if (stream) (stream.follower ??= this.#follow(stream, shard)).update(shard, readMs);
    }
    for (const follower of this.followers) if (isIdleNewcomer(follower)) follower.record.confirmedMs = this.#readMs;
    this.#version = version;
    this.#readMs = Math.max(this.#readMs, readMs);
    this.#newGap = 'new-shard';
  }

  /** Throws if a server refuses to be followed, or if a shard has not been saved for long. */
  requireProgress(): void {
    for (const { record, trouble, shard, isAttached, isHeld } of this.#needed()) {
      const stalledMs = this.#clock.now() - Math.max(record.confirmedMs, this.#startedMs);
      const code = !isAttached && trouble instanceof AppError ? trouble.code : null;
      if (code === 'denied' || code === 'unsupported' || (code === 'blocked' && stalledMs > REFUSAL_MS)) throw trouble;
      if (stalledMs <= PATIENCE_MS) continue;
      const values = { server: formatAddress(shard.primary) };
      if (isHeld) throw appError('limited', 'backup.stream-store-too-slow', values);
      throw trouble ?? appError('unreachable', 'backup.stream-stalled', values);
    }
  }

  /** `isLast`: no further slice will be taken. */
  take(isLast: boolean): UnsavedReplicationSlice {
    const streams = [...this.#ended.splice(0), ...this.#streams];
    return {
      version: this.#version,
      upToMs: this.upToMs,
      pieces: streams.flatMap(({ record }) => record.take()),
      activity: this.#activity.takeUpTo(isLast || streams.length === 1 ? Infinity : this.upToMs),
    };
  }

  #needed(): readonly Follower[] {
    return this.followers.filter((follower) => !isIdleNewcomer(follower));
  }

  /** All shards go on in the new branch. Those that went back together begin only one. */
  #fork(cause: ShardReplicationBuffer, sharedMs: number | null): void {
    for (const { record } of [...this.#ended, ...this.#streams]) record.closePiece();
    const parent = branchOfStreamSegment(this.#lineage);
    if (cause.savedBranch !== parent) return;
    this.#lineage.branch = {
      name: randomBytes(3).toString('hex'),
      parent,
      atMs: Math.floor(this.#clock.now()),
      sharedMs,
    };
  }

  #add({ primary }: Shard): Stream {
    const stream = newStream(new ShardReplicationBuffer(this.#activity, this.#lineage, this.#readMs, primary.ranges));
    this.#streams.push(stream);
    return stream;
  }

  #follow({ record, stop }: Stream, shard: Shard): Follower {
    const probeEveryMs = (): number => Math.max(PROBE_EVERY_MS, this.#streams.length * PROBE_MS_PER_SHARD);
    const around = { ...this.#options, probeEveryMs, onFork: this.#fork.bind(this) };
    const follower = new ShardFollower(record, shard, around, this.#newGap);
    this.#options.watch(follower.run(AbortSignal.any([this.#options.signal, stop.signal])));
    return follower;
  }
}

const newStream = (record: ShardReplicationBuffer): Stream => ({ record, follower: null, stop: new AbortController() });

function signsOf({ record, follower }: Stream): ShardIdentityHints {
  const nodes = follower ? [follower.shard.primary, ...follower.shard.replicas] : [];
  return { replicationId: record.position?.replicationId, nodeIds: nodes.map(({ id }) => id), ranges: record.ranges };
}

/** A node that has joined the cluster and holds nothing yet. It does not matter that it cannot be followed. */
function isIdleNewcomer({ record, shard: { primary } }: Follower): boolean {
  return record.position === null && !isDataBearingPrimary(primary) && primary.open.length === 0;
}
