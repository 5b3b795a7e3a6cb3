// Stays attached to one shard: to a replica where there is one, else to the primary. It follows the history of whichever node the cluster or
// the Sentinels call the primary.
//
// To a primary it acknowledges offset 0, so WAIT, WAITAOF and FAILOVER never count it. To a replica it acknowledges the truth, which is safe
// because a replica closes the connections of its own replicas when it is promoted.

import { formatAddress } from '../../../../shared/address.ts';
import type { Clock } from '../../../../shared/clock.ts';
import { discardAs } from '../../../../shared/errors/discard.ts';
import type { RedisNode, Shard } from '../../../../shared/model/redis.ts';
import type { ReplStreamBreakReason } from '../../../../shared/model/redis-coverage.ts';
import { appError } from '../../../kit/app-error.ts';
import type { RedisAccess } from '../redis-access.ts';
import { requireMemoryForBacklog } from './backlog-room.ts';
import {
  hasReplicationRolledBack,
  parseReplicationSourceState,
  resumeOffsetOrBreak,
  type ReplicationSourceState,
} from './server-state.ts';
import type { StreamReceiver } from './stream-receiver.ts';
import { openPsyncConnection, type PsyncConnection } from './stream-link.ts';

export interface ShardFollowerContext<Receiver = StreamReceiver> {
  readonly redis: RedisAccess;
  readonly clock: Clock;
  /** How long to wait between two questions to the primary. */
  probeEveryMs(): number;
  /** Null while there is memory for more; else it resolves when there is. */
  untilRoom(): Promise<void> | null;
  /** The stream has begun anew, so a full backup may be needed. */
  onBreak(): void;
  /** The primary does not continue what the record has. See `RedisHistoryBranch` for `sharedMs`. */
  onFork(record: Receiver, sharedMs: number | null): void;
  /** A connection was lost, perhaps to a failover. */
  onDetached(): void;
}

interface Source {
  readonly node: RedisNode;
  readonly state: ReplicationSourceState;
}

interface Attached extends Source {
  readonly link: PsyncConnection;
  heardMs: number;
}

const INFO_TIMEOUT_MS = 2000;
const DETACHED_EVERY_MS = 50;
/** A replica that is this far behind is given up for another node. */
const LAG_MS = 2000;
const RECONSIDER_MS = 2000;
const SHUNNED_MS = 30_000;
const SILENCE_MS = 10_000;
/** While the store keeps it from reading, a server's output buffer may grow by this much. */
const MOST_GROWTH_BYTES = 16 * 1024 * 1024;
/** The others learn of a failover a little later than it happens. */
const UNNOTICED_MS = 2000;
/** A primary that crashed may be back, with a new history, before its promoted replica is announced. The stream goes on at that replica. */
const FAILOVER_MS = 10_000;
/** A former primary that is still called the primary after this long has taken over again. */
const FORMER_MS = 30_000;

export class ShardFollower<Receiver extends StreamReceiver> {
  readonly record: Receiver;
  /** Why it is not attached, if a server said so. */
  trouble: unknown = null;
  #shard: Shard;
  readonly #around: ShardFollowerContext<Receiver>;
  readonly #firstGap: ReplStreamBreakReason | null;
  #attached: Attached | null = null;
  /** When each node was last seen as a replica. */
  readonly #replicaMs = new Map<string, number>();
  readonly #shunnedMs = new Map<string, number>();
  #reconsiderMs = 0;
  /** Each full sync that a server began doubles the pause before the next try. */
  #surprises = { count: 0, untilMs: 0 };
  /** Since the store first kept it from reading, until it has caught up. `bytes`: how far behind it was then. */
  #held: { bytes: number | null } | null = null;
  /** The replication id under which a server has other writes than the record. */
  #divergedId: string | null = null;
  #formerSinceMs: number | null = null;
  #wake = new AbortController();
  #failure: { readonly error: unknown } | null = null;

  constructor(
    record: Receiver,
    shard: Shard,
    around: ShardFollowerContext<Receiver>,
    firstGap: ReplStreamBreakReason | null,
  ) {
    this.record = record;
    this.#shard = shard;
    this.#around = around;
    this.#firstGap = firstGap;
  }

  get shard(): Shard {
    return this.#shard;
  }

  get isAttached(): boolean {
    return this.#attached !== null;
  }

  /** It does not read, because the store has not taken what it has. */
  get isHeld(): boolean {
    return this.#held !== null;
  }

  /** `readMs`: when the reading began. */
  update(shard: Shard, readMs: number): void {
    if (shard.primary.id !== this.#shard.primary.id) this.#wake.abort();
    this.#shard = shard;
    for (const { id } of shard.replicas) this.#replicaMs.set(id, readMs);
    this.record.setRanges?.(shard.primary.ranges, readMs);
  }

  /** Runs until `signal` aborts. Throws if the store is too slow. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock } = this.#around;
    signal.addEventListener('abort', () => this.#wake.abort(), { once: true });
    try {
      while (!signal.aborted) {
        if (this.#failure) throw this.#failure.error;
        this.#wake = new AbortController();
        const primary = await this.#probe(signal);
        this.#letGoIfHarmful(primary);
        if (primary && this.#wantsSource())
          await this.#attach(primary, signal).catch((error) => (this.trouble = error));
        const isUrgent = !this.isAttached && this.trouble === null;
        const pauseMs = isUrgent ? DETACHED_EVERY_MS : this.#around.probeEveryMs();
        await clock.sleep(pauseMs, this.#wake.signal).catch(discardAs('wait-ended'));
      }
    } finally {
      this.#detach();
    }
  }

  /** Keeps the server from closing the connection after `repl-timeout`. */
  acknowledge(): void {
    const attached = this.#attached;
    attached?.link.acknowledge(attached.state.isPrimary ? 0 : this.record.position!.offset);
  }

  async #stateOf({ id }: RedisNode, signal: AbortSignal): Promise<ReplicationSourceState> {
    return parseReplicationSourceState(
      String(await this.#around.redis.command(id, ['INFO'], { signal, timeoutMs: INFO_TIMEOUT_MS })),
    );
  }

  /** Null if the primary does not answer, or is none any more. */
  async #probe(signal: AbortSignal): Promise<Source | null> {
    const { clock } = this.#around;
    const node = this.#shard.primary;
    const askedMs = Math.floor(clock.now());
    const { position, formerId } = this.record;
    try {
      const state = await this.#stateOf(node, signal);
      const { isPrimary, isReady, replicationId, offset, oldest } = state;
      this.#formerSinceMs = isPrimary && replicationId === formerId ? (this.#formerSinceMs ?? askedMs) : null;
      if (!isPrimary || !isReady || askedMs - (this.#formerSinceMs ?? -Infinity) < FORMER_MS) return null;
      if (replicationId === position?.replicationId && offset < position.offset) this.#divergedId = replicationId;
      if (replicationId === this.#divergedId) this.#detach();
      // Without a backlog the offset stands still, whatever is written.
      else if (oldest !== null) this.record.probed({ ...state, askedMs, answeredMs: Math.floor(clock.now()) });
      this.trouble = this.isAttached ? null : this.trouble;
      return { node, state };
    } catch (error) {
      this.trouble = error;
      return null;
    }
  }

  #letGoIfHarmful(primary: Source | null): void {
    const attached = this.#attached;
    if (attached === null || primary === null) return;
    const { node, state } = primary;
    const nowMs = this.#around.clock.now();
    const behind = this.record.behind(nowMs);
    if (state.replicationId !== attached.state.replicationId) return this.#detach();
    if (attached.node.id === node.id && (state.countsReplicas || (state.isEnding && behind.bytes === 0)))
      return this.#detach();
    if (this.#held) {
      this.#held.bytes ??= behind.bytes;
      if (behind.bytes - this.#held.bytes > MOST_GROWTH_BYTES)
        throw appError('limited', 'backup.stream-store-too-slow', { server: formatAddress(attached.node) });
      if (this.#around.untilRoom() === null && behind.ms < this.#around.probeEveryMs()) this.#held = null;
    } else if (behind.ms > LAG_MS) {
      if (!attached.state.isPrimary) this.#shunnedMs.set(attached.node.id, nowMs + SHUNNED_MS);
      if (Math.min(behind.ms, nowMs - attached.heardMs) > SILENCE_MS) this.#detach();
    }
  }

  #isShunned({ id }: RedisNode): boolean {
    return (this.#shunnedMs.get(id) ?? 0) > this.#around.clock.now();
  }

  #wantsSource(): boolean {
    const nowMs = this.#around.clock.now();
    if (nowMs < this.#surprises.untilMs) return false;
    if (this.#attached === null) return true;
    const { node, state } = this.#attached;
    if (nowMs < this.#reconsiderMs || !(state.isPrimary || this.#isShunned(node))) return false;
    this.#reconsiderMs = nowMs + RECONSIDER_MS;
    return true;
  }

  /** The nodes that are better than the one it is attached to, best first. */
  #candidates(): readonly RedisNode[] {
    const { primary, replicas } = this.#shard;
    const live = replicas.filter(({ presence }) => presence === 'live');
    const all = [
      ...live.filter((node) => !this.#isShunned(node)),
      primary,
      ...live.filter((node) => this.#isShunned(node)),
    ];
    const current = all.findIndex(({ id }) => id === this.#attached?.node.id);
    return current < 0 ? all : all.slice(0, current);
  }

  async #attach(primary: Source, signal: AbortSignal): Promise<void> {
    const { record } = this;
    const { position } = record;
    const absentMs = this.#around.clock.now() - record.confirmedMs;
    const hasDiverged = primary.state.replicationId === this.#divergedId;
    const wayAtPrimary =
      position &&
      (hasDiverged || hasReplicationRolledBack(primary.state, position, record.settledOffset ?? 0)
        ? 'restarted'
        : resumeOffsetOrBreak(primary.state, position, absentMs, record.runId));
    const isLost = wayAtPrimary === 'restarted';
    // Whatever the break is called: after the promoted replica has confirmed the stream, the restart looks like an overrun.
    const hasOtherHistory = typeof wayAtPrimary === 'string' && primary.state.replicationId !== position?.replicationId;
    if (hasOtherHistory && this.#replicaMs.size > 0 && primary.state.upMs < FAILOVER_MS) return;
    let fresh: { readonly node: RedisNode; readonly gap: ReplStreamBreakReason | null } | undefined;
    // Replicas may still be on the history that their primary has left, under the same id.
    for (const node of [...(hasDiverged ? [primary.node] : []), ...this.#candidates()]) {
      const state = await this.#stateOf(node, signal).catch(discardAs('tried-again', null));
      if (!state?.isReady || state.isEnding || state.countsReplicas) continue;
      if (state.replicationId !== primary.state.replicationId) continue;
      // The stream may have moved on while the node was asked.
      const reached = record.position;
      const way =
        reached === null ? this.#firstGap : isLost ? 'restarted' : resumeOffsetOrBreak(state, reached, absentMs);
      if (typeof way === 'number') return this.#resume({ node, state }, way, primary.node, signal);
      fresh ??= { node, gap: way === 'restarted' && !isLost ? 'outrun' : way }; // only the primary can go back
    }
    if (this.isAttached) return;
    const { fork } = primary.state;
    const isForkKnown = fork !== null && fork.replicationId === position?.replicationId && !hasDiverged;
    if (fresh)
      return this.#begin(fresh.node, fresh.gap, isForkKnown ? (record.timeOf?.(fork.offset) ?? null) : null, signal);
    if (primary.state.countsReplicas)
      throw appError('blocked', 'backup.stream-would-count', { server: formatAddress(primary.node) });
  }

  async #resume(source: Source, offset: number, primary: RedisNode, signal: AbortSignal): Promise<void> {
    const { record } = this;
    const { replicationId, fork, oldest } = source.state;
    const link = await this.#open(source, () => offset, signal, record.bytesBetween?.(oldest!, offset));
    if (link === null) return;
    record.resume?.();
    this.#detach();
    if (replicationId !== record.position!.replicationId) {
      const sinceMs = Math.min(record.confirmedMs, this.#replicaMs.get(primary.id) ?? Infinity);
      record.failOver(replicationId, fork!, Math.max(0, sinceMs - UNNOTICED_MS));
    }
    this.#read({ ...source, link, heardMs: this.#around.clock.now() }, offset);
  }

  /** Begins at the server's newest offset, which a small backlog holds under any load. */
  async #begin(
    node: RedisNode,
    gap: ReplStreamBreakReason | null,
    sharedMs: number | null,
    signal: AbortSignal,
  ): Promise<void> {
    const { redis, clock } = this.#around;
    let state = await this.#stateOf(node, signal);
    if (!state.isReady || state.countsReplicas) return;
    // A primary that never had a replica has no backlog. A request that it cannot continue makes it create one.
    if (state.oldest === null) await requireMemoryForBacklog(redis, node);
    const newest = async (): Promise<number> => (state = await this.#stateOf(node, signal)).offset;
    const link = await this.#open({ node, state }, newest, signal);
    if (link === null) return;
    const isEmpty = state.isEmpty && this.record.ranges?.length === 0;
    if (gap === 'restarted') this.#around.onFork(this.record, sharedMs);
    this.#divergedId = null;
    this.record.begin(state, gap, isEmpty);
    this.#around.onBreak();
    this.#read({ node, state, link, heardMs: clock.now() }, state.offset);
  }

  async #open(
    { node, state: { replicationId } }: Source,
    offsetOf: () => number | Promise<number>,
    signal: AbortSignal,
    expected?: Buffer,
  ): Promise<PsyncConnection | null> {
    const { redis, clock } = this.#around;
    const link = await openPsyncConnection(redis.socketOptions(node.id), replicationId, offsetOf, signal, expected);
    if (link === 'differs') {
      if (this.isAttached) this.#shunnedMs.set(node.id, clock.now() + SHUNNED_MS);
      else this.#divergedId = replicationId;
      return null;
    }
    const count = link === null ? this.#surprises.count + 1 : 0;
    this.#surprises = { count, untilMs: count < 2 ? 0 : clock.now() + 1000 * 2 ** count };
    this.trouble =
      count < 2 ? null : appError('limited', 'backup.stream-backlog-small', { server: formatAddress(node) });
    return link;
  }

  /** The link begins after `offset`. What the record has already is skipped. */
  #read(attached: Attached, offset: number): void {
    const { record } = this;
    const { clock, untilRoom } = this.#around;
    this.#attached = attached;
    const receive = async (): Promise<void> => {
      for (let skipped = record.position!.offset - offset; ;) {
        const portion = await attached.link.next().catch(discardAs('tried-again', null));
        if (portion === null || this.#attached !== attached) return;
        attached.heardMs = Math.floor(clock.now());
        record.receive(skipped > 0 ? portion.subarray(skipped) : portion, attached.heardMs);
        skipped = Math.max(0, skipped - portion.length);
        const room = untilRoom();
        if (room === null) continue;
        this.#held ??= { bytes: null };
        await room;
      }
    };
    void receive()
      .catch((error: unknown) => (this.#failure = { error }))
      .finally(() => {
        if (this.#attached !== attached) return;
        this.#detach();
        this.#wake.abort();
        this.#around.onDetached();
      });
  }

  #detach(): void {
    this.#attached?.link.close();
    this.#attached = null;
    this.#held = null;
  }
}
