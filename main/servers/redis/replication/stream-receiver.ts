// What a `ShardFollower` hands the replication stream to. Continuous backup saves the bytes, and a move takes the names of keys from them.

import type { ReplStreamBreakReason, ReplicationPosition } from '../../../../shared/model/redis-coverage.ts';
import type { SlotRange } from '../../../../shared/slots.ts';

/** An answer of the primary. */
export interface ReplicationOffsetProbe extends ReplicationPosition {
  readonly askedMs: number;
  readonly answeredMs: number;
  readonly runId: string;
  readonly release: string;
  readonly keys: number | null;
  /** It is a node of a cluster without keys. */
  readonly isEmpty: boolean;
}

/** The optional members serve a receiver that has to know which writes a failover has rolled back. */
export interface StreamReceiver {
  /** Null until it has begun. */
  readonly position: ReplicationPosition | null;
  /** Every write that was acknowledged before this time was received. */
  readonly confirmedMs: number;
  /** The bytes are only lent. */
  receive(bytes: Buffer, nowMs: number): void;
  probed(probe: ReplicationOffsetProbe): void;
  /** How far the stream is known to be behind the primary. */
  behind(nowMs: number): { readonly bytes: number; readonly ms: number };
  /** Begins without what came before. `isEmpty`: the shard has neither slots nor keys there. */
  begin(position: ReplicationPosition, gap: ReplStreamBreakReason | null, isEmpty: boolean): void;
  /** Goes on in the history of a new primary, which may have taken writes since `sinceMs`. What lies beyond the fork was rolled back. */
  failOver(replicationId: string, fork: ReplicationPosition, sinceMs: number): void;

  /** The replication id that the last failover left behind. */
  readonly formerId?: string | undefined;
  /** No failover rolls back what lies before this offset. */
  readonly settledOffset?: number;
  /** Of the primary that last confirmed the stream. */
  readonly runId?: string | undefined;
  readonly ranges?: readonly SlotRange[];
  setRanges?(ranges: readonly SlotRange[], fromMs: number): void;
  /** Every write before this time lies before the offset. Null if the offset is older than all that was saved. */
  timeOf?(offset: number): number | null;
  /** The last bytes that were received between two offsets. */
  bytesBetween?(from: number, to: number): Buffer;
  /** A server has sent those bytes again. */
  resume?(): void;
}
