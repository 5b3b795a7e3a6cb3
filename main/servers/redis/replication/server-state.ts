// What a server's INFO says about following it: whether that is possible and harmless, and where its stream could be continued.

import type { ReplStreamBreakReason, ReplicationPosition } from '../../../../shared/model/redis-coverage.ts';
import { LazyRedisInfo, totalKeyspaceCounts, numericInfoField } from '../reading/parse-info.ts';
import { rdbFormatFromInfo } from '../bulk/write-limits.ts';

export interface ReplicationSourceState extends ReplicationPosition {
  readonly isPrimary: boolean;
  /** It has loaded its data and, if it is a replica, has a link to its primary. */
  readonly isReady: boolean;
  /** It waits for its replicas before it shuts down. */
  readonly isEnding: boolean;
  /** It has `min-replicas-to-write`, and would count every follower, whatever that acknowledges. */
  readonly countsReplicas: boolean;
  /** Where its history branched off from the one before. */
  readonly fork: ReplicationPosition | null;
  /** The oldest offset that it can continue from. Null without a backlog. */
  readonly oldest: number | null;
  readonly upMs: number;
  readonly runId: string;
  /** Empty if it does not say. */
  readonly release: string;
  /** It never was a replica, so its `fork` comes from the RDB that it started with. */
  readonly isFromFile: boolean;
  /** Null if it does not say. */
  readonly keys: number | null;
  /** It is a node of a cluster without keys. */
  readonly isEmpty: boolean;
}

export function parseReplicationSourceState(reply: string): ReplicationSourceState {
  const info = new LazyRedisInfo(reply);
  const figure = (field: string): number => numericInfoField(info, field) ?? 0;
  const isPrimary = info.get('role') === 'master';
  const forkOffset = figure('second_repl_offset') - 1;
  const { keys } = totalKeyspaceCounts(info);
  return {
    replicationId: info.get('master_replid') ?? '',
    offset: figure('master_repl_offset'),
    isPrimary,
    isReady: figure('loading') === 0 && (isPrimary || info.get('master_link_status') === 'up'),
    isEnding: info.has('shutdown_in_milliseconds'),
    countsReplicas: isPrimary && info.has('min_slaves_good_slaves'),
    fork: forkOffset < 0 ? null : { replicationId: info.get('master_replid2') ?? '', offset: forkOffset },
    oldest: figure('repl_backlog_active') === 1 ? figure('repl_backlog_first_byte_offset') - 1 : null,
    upMs: figure('uptime_in_seconds') * 1000,
    runId: info.get('run_id') ?? '',
    release: rdbFormatFromInfo(info)?.name ?? '',
    isFromFile: numericInfoField(info, 'total_net_repl_input_bytes') === 0,
    keys,
    isEmpty: figure('cluster_enabled') === 1 && keys === 0,
  };
}

/**
 * The offset from which the server can continue a stream that was received up to `position`, or why it cannot. `absentMs`: how long ago that
 * stream was last known to be complete. `runId`: of the primary then.
 */
export function resumeOffsetOrBreak(
  server: ReplicationSourceState,
  position: ReplicationPosition,
  absentMs: number,
  runId?: string,
): number | ReplStreamBreakReason {
  const shared = [server, server.fork].find((each) => each?.replicationId === position.replicationId);
  const isRestarted = server.upMs <= absentMs + 1000;
  // A primary also changes its replication id when it frees an idle backlog.
  if (!shared) return (runId ? runId !== server.runId : isRestarted) ? 'restarted' : 'outrun';
  // A primary that came back from an older RDB has lost writes that nobody rolled back. They are worth keeping.
  if (shared !== server && server.isPrimary && (isRestarted || server.isFromFile) && shared.offset < position.offset)
    return 'restarted';
  const offset = Math.min(position.offset, shared.offset);
  return server.oldest !== null && server.oldest <= offset ? offset : 'outrun';
}

/** True if a primary left the stream before `settledOffset`, as a replica does that is promoted long after it lost its link. */
export function hasReplicationRolledBack(
  { fork }: ReplicationSourceState,
  { replicationId }: ReplicationPosition,
  settledOffset: number,
): boolean {
  return fork?.replicationId === replicationId && fork.offset < settledOffset;
}
