// What was received of one shard since the last slice, and up to which time that is all of it. It touches no socket.
//
// A stream carries no times, and a replica may lag. So the primary is asked for its offset several times a second. Once the stream has reached
// that offset, every write before the question is here; and a write up to that offset is never noted later than the answer.

import type {
  TimePeriod,
  ReplStreamBreakReason,
  ReplStreamSegment,
  ReplicationPosition,
} from '../../../../shared/model/redis-coverage.ts';
import { formatSlotRanges, type SlotRange } from '../../../../shared/slots.ts';
import type { RedisWriteActivityRecorder } from '../../activity/redis-activity.ts';
import { ReplicationCommandScanner, type ScannedCommand } from '../decoder/command-scanner.ts';
import { ReplicationFrameBuffer } from './frames.ts';
import { StreamTailBuffer, type ReplicationTail } from './saved-tails.ts';
import { branchOfStreamSegment } from '../../../../shared/backups/stream-runs.ts';
import type { ReplicationOffsetProbe, StreamReceiver } from '../../../servers/redis/replication/stream-receiver.ts';

export interface UnsavedStreamPiece {
  readonly piece: Omit<ReplStreamSegment, 'file'>;
  readonly frames: ReplicationFrameBuffer;
  readonly commands: readonly ScannedCommand[];
}

/** What all shards of a connection have in common. */
export interface ReplicationLineage {
  readonly deployment: string;
  branch: ReplStreamSegment['branch'];
}

interface End {
  readonly offset: number;
  readonly atMs: number;
}

/** A failover rolls back the writes of some seconds. A new primary that lacks older ones has gone back, and those are worth keeping. */
const LONGEST_ROLLBACK_MS = 60_000;

/** A longer time between two answers is listed by itself, so that it does not spoil the exactness of the whole piece. */
const BLIND_MS = 1000;

/** Beyond this, the older half is thinned out. */
const MOST_ENDS = 1000;

const UNKNOWN = { writes: -1, isEmpty: false };

interface OpenPiece extends Pick<ReplStreamSegment, 'from' | 'fromMs' | 'gap'> {
  readonly frames: ReplicationFrameBuffer;
  readonly blind: TimePeriod[];
  /** The scanner's count when it began. */
  readonly writes: number;
  keys?: number;
  lagMs: number;
  emptyAt: number | null;
}

export class ShardReplicationBuffer implements StreamReceiver {
  confirmedMs: number;
  readonly #activity: RedisWriteActivityRecorder;
  #history: Pick<ReplStreamSegment, 'replicationId' | 'fork'> | null = null;
  #scanner: ReplicationCommandScanner;
  #open: OpenPiece;
  #closed: UnsavedStreamPiece[] = [];
  #slots: ReplStreamSegment['slots'][number][];
  /** Those that the stream has not reached yet, all of one replication id. */
  #probes: ReplicationOffsetProbe[] = [];
  /** The scanner's count and the shard's state at the last probe that was reached. */
  #confirmed = { ...UNKNOWN, writes: 0 };
  /** Writes since then may be missing or late, whatever was confirmed. */
  #doubtMs = Infinity;
  #stampMs = 0;
  /** Of its pieces, oldest first. */
  #ends: End[];
  readonly #lineage: ReplicationLineage;
  #lastBytes: StreamTailBuffer;
  #source: ReplStreamSegment['source'];
  #savedBranch: string | null;
  /** It was found in the store, and no server has shown yet that it continues it. */
  #isUnchecked: boolean;

  constructor(
    activity: RedisWriteActivityRecorder,
    lineage: ReplicationLineage,
    sinceMs: number,
    ranges: readonly SlotRange[],
    tail?: ReplicationTail,
  ) {
    this.#activity = activity;
    this.#lineage = lineage;
    this.confirmedMs = sinceMs;
    this.#slots = [{ fromMs: sinceMs, ranges }];
    this.#scanner = new ReplicationCommandScanner(tail?.last.resumeAt ?? 0, activity, () => this.ranges);
    if (tail) this.#history = { replicationId: tail.last.replicationId, fork: tail.last.fork };
    this.#ends = tail?.run.pieces.map(({ to: offset, toMs: atMs }) => ({ offset, atMs })) ?? [];
    this.#lastBytes = tail?.bytes ?? new StreamTailBuffer();
    this.#source = tail?.last.source;
    this.#savedBranch = tail?.run.branch ?? null;
    this.#isUnchecked = tail !== undefined;
    this.#open = this.#newPiece(null);
  }

  get position(): ReplicationPosition | null {
    return this.#history && { replicationId: this.#history.replicationId, offset: this.#scanner.offset };
  }

  get formerId(): string | undefined {
    return this.#isRepointed() ? undefined : this.#history?.fork?.replicationId;
  }

  get settledOffset(): number {
    if (this.#isRepointed()) return this.#scanner.offset;
    return this.#ends.findLast(({ atMs }) => atMs < this.confirmedMs - LONGEST_ROLLBACK_MS)?.offset ?? 0;
  }

  get runId(): string | undefined {
    return this.#source?.runId;
  }

  /** The branch of its last closed piece. */
  get savedBranch(): string | null {
    return this.#savedBranch;
  }

  timeOf(offset: number): number | null {
    return this.#ends.findLast((end) => end.offset <= offset)?.atMs ?? null;
  }

  bytesBetween(from: number, to: number): Buffer {
    return this.#lastBytes.before(this.#scanner.offset - to, to - from);
  }

  resume(): void {
    this.#isUnchecked = false;
  }

  get ranges(): readonly SlotRange[] {
    return this.#slots.at(-1)!.ranges;
  }

  get unsavedBytes(): number {
    return this.#closed.reduce((sum, { frames }) => sum + frames.sizeBytes, this.#open.frames.sizeBytes);
  }

  behind(nowMs: number): { readonly bytes: number; readonly ms: number } {
    const [oldest, newest] = [this.#probes[0], this.#probes.at(-1)];
    if (!oldest || !newest) return { bytes: 0, ms: 0 };
    return { bytes: newest.offset - this.#scanner.offset, ms: nowMs - oldest.answeredMs };
  }

  begin({ replicationId, offset }: ReplicationPosition, gap: ReplStreamBreakReason | null, isEmpty: boolean): void {
    this.#close(false);
    if (gap === 'restarted') this.#probes = [];
    this.#switchTo({ replicationId, fork: null }, offset);
    this.#ends = [];
    this.#isUnchecked = false;
    this.#doubtMs = this.confirmedMs;
    this.#open = { ...this.#newPiece(gap), emptyAt: isEmpty ? offset : null };
  }

  failOver(replicationId: string, fork: ReplicationPosition, sinceMs: number): void {
    this.#close(false);
    this.#switchTo({ replicationId, fork }, fork.offset < this.#scanner.offset ? fork.offset : null);
    this.#ends = this.#ends.filter(({ offset }) => offset <= fork.offset);
    this.#doubtMs = Math.min(this.#doubtMs, sinceMs);
    this.#open = this.#newPiece(null);
  }

  receive(bytes: Buffer, nowMs: number): void {
    this.#lastBytes.push(bytes);
    for (let at = 0; at < bytes.length;) {
      const probe = this.#nextProbe();
      const part = bytes.subarray(at, probe && at + probe.offset - this.#scanner.offset);
      this.#stampMs = Math.max(this.#stampMs, probe?.answeredMs ?? nowMs);
      if (this.#stampMs - this.confirmedMs > BLIND_MS) this.#activity.backlog(this.confirmedMs, this.#stampMs);
      this.#scanner.push(part, this.#stampMs);
      this.#open.frames.add(this.#stampMs, part);
      at += part.length;
      this.#confirm();
    }
  }

  probed(probe: ReplicationOffsetProbe): void {
    if (this.#probes[0]?.replicationId !== probe.replicationId) this.#probes = [];
    this.#probes.push(probe);
    this.#confirm();
  }

  setRanges(ranges: readonly SlotRange[], fromMs: number): void {
    if (formatSlotRanges(ranges) !== formatSlotRanges(this.ranges)) this.#slots.push({ fromMs, ranges });
  }

  /** The shard has left, and others own its slots. Its last writes went there with the keys, if they did not arrive here. */
  retire(nowMs: number): void {
    this.setRanges([], nowMs);
    this.#open.blind.push({ fromMs: this.confirmedMs, toMs: Math.max(this.confirmedMs, nowMs) });
    this.confirmedMs = Math.max(this.confirmedMs, nowMs);
    this.#close(true);
    this.#history = null;
  }

  closePiece(): void {
    if (this.#close(false)) this.#open = this.#newPiece(null);
  }

  /** What is new since it was last taken. */
  take(): readonly UnsavedStreamPiece[] {
    this.closePiece();
    return this.#closed.splice(0);
  }

  /** `offset`: null if the stream goes on with the next byte, perhaps inside a command. */
  #switchTo(history: Pick<ReplStreamSegment, 'replicationId' | 'fork'>, offset: number | null): void {
    this.#history = history;
    this.#source = undefined;
    if (offset !== null) {
      this.#scanner = new ReplicationCommandScanner(offset, this.#activity, () => this.ranges);
      this.#lastBytes = new StreamTailBuffer();
    }
    this.#probes = this.#probes.filter(({ offset: at }) => at >= this.#scanner.offset);
    this.#confirmed = UNKNOWN;
  }

  /** The connection names other addresses than when the stream was saved, so what these servers lack was not rolled back by a failover. */
  #isRepointed(): boolean {
    return this.#isUnchecked && this.#source !== undefined && this.#source.deployment !== this.#lineage.deployment;
  }

  #nextProbe(): ReplicationOffsetProbe | undefined {
    this.#confirm();
    const [probe] = this.#probes;
    return probe?.replicationId === this.#history?.replicationId ? probe : undefined;
  }

  #confirm(): void {
    if (this.#isUnchecked) return;
    const { offset, writes } = this.#scanner;
    for (let probe = this.#probes[0]; probe; probe = this.#probes[0]) {
      if (probe.replicationId !== this.#history?.replicationId || probe.offset > offset) return;
      this.#probes.shift();
      this.#source = { deployment: this.#lineage.deployment, runId: probe.runId, release: probe.release };
      const period = { fromMs: Math.min(this.confirmedMs, this.#doubtMs), toMs: probe.answeredMs };
      const lagMs = period.toMs - period.fromMs;
      if (lagMs <= BLIND_MS && this.#doubtMs === Infinity) this.#open.lagMs = Math.max(this.#open.lagMs, lagMs);
      else if (lagMs > 0 && writes !== this.#confirmed.writes) this.#open.blind.push(period);
      this.confirmedMs = Math.max(this.confirmedMs, probe.askedMs);
      if (probe.keys !== null) this.#open.keys = probe.keys;
      // Writes beyond the probe's offset belong to the next period, too.
      this.#confirmed = { writes: probe.offset === offset ? writes : -1, isEmpty: probe.isEmpty };
      this.#doubtMs = Infinity;
    }
  }

  #newPiece(gap: ReplStreamBreakReason | null): OpenPiece {
    const { offset: from, writes } = this.#scanner;
    const frames = new ReplicationFrameBuffer();
    return { from, fromMs: this.confirmedMs, gap, frames, blind: [], writes, lagMs: 0, emptyAt: null };
  }

  /** False if the open piece has nothing to say yet. */
  #close(isLast: boolean): boolean {
    const { frames, writes, ...open } = this.#open;
    const { offset: to, commandEnd: resumeAt } = this.#scanner;
    if (this.#history === null || (to === open.from && this.confirmedMs === open.fromMs && !isLast)) return false;
    const hasSlots = this.#slots.some(({ ranges }) => ranges.length > 0);
    const isQuiet = writes === this.#scanner.writes && resumeAt === to;
    const emptyAt = open.emptyAt ?? (isQuiet && !hasSlots && this.#confirmed.isEmpty ? to : null);
    const migrations = this.#scanner.migrations.splice(0);
    const ends = { to, resumeAt, toMs: this.confirmedMs, isLast, ...(migrations.length > 0 && { migrations }) };
    const [{ branch }, source] = [this.#lineage, this.#source];
    const names = { ...this.#history, ...(branch && { branch }), ...(source && { source }) };
    this.#savedBranch = branchOfStreamSegment(names);
    const piece = { ...names, ...open, ...ends, slots: this.#slots, emptyAt };
    this.#closed.push({ piece, frames, commands: this.#scanner.takeCommands() });
    this.#slots = this.#slots.slice(-1);
    this.#ends.push({ offset: to, atMs: this.confirmedMs });
    if (this.#ends.length > MOST_ENDS) this.#ends = this.#ends.filter((_, at) => at % 2 === 0 || at > MOST_ENDS / 2);
    return true;
  }
}
