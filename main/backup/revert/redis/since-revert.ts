// The later writes of an undo. A client may set a key to the very value that the revert gave it, and only the stream shows that.

import { AppError } from '../../../../shared/errors.ts';
import type { TimePeriod } from '../../../../shared/model/redis-coverage.ts';
import type { RecoveryContext } from '../../context.ts';
import { planRedisRevertHistory } from '../../recovery/revert-history.ts';
import { readReplicatedCommands, type ReplicatedCommand } from '../../redis/decoder/command-reader.ts';
import { readRdbSourceServer } from '../../redis/replay/history.ts';
import type { RevertChangeSet } from '../merge.ts';
import type { RevertWriteIndex } from '../write-index.ts';
import { CLOCK_SLACK_MS } from './key-merge.ts';
import { databaseOf } from './key-value.ts';
import { laterWritePaths, REPLACING } from './later-writes.ts';

/** Returns null if the saved stream does not cover the revert, or an earlier release ran it. The undo then compares values alone. */
export async function readWritesSinceRevert(
  context: RecoveryContext,
  revert: TimePeriod | null,
  index: RevertWriteIndex,
  waitsForStream: boolean,
): Promise<Pick<RevertChangeSet<unknown>, 'catchUp' | 'touchesOf'> | null> {
  if (revert === null) return null;
  const { backups, clock, signal } = context;
  const fromMs = Math.floor(revert.fromMs);
  const window = { fromMs, toMs: fromMs, isPosition: true };
  const history = await planRedisRevertHistory(context, window, waitsForStream ? Math.floor(clock.now()) : 0).catch(
    (error: unknown) => {
      if (error instanceof AppError && error.code === 'bad_request') return null;
      throw error;
    },
  );
  if (history === null) return null;
  const set = await backups.open(history.point.setId, { signal });
  const starts = await Promise.all(
    history.point.shards.map(async (shard) => {
      const base = shard.baseShard === null ? null : set.manifest.redis!.shards[shard.baseShard]!;
      return { ...shard, database: (await readRdbSourceServer({ set, base })).database };
    }),
  );
  // A revert writes whole keys by RESTORE, and members as clients do.
  const isOfClient = ({ name, atMs }: ReplicatedCommand, isWhole: boolean): boolean =>
    isWhole ? atMs >= fromMs && name !== 'RESTORE' && name !== 'RESTORE-ASKING' : atMs > revert.toMs + CLOCK_SLACK_MS;
  let last = 0;
  for await (const commands of readReplicatedCommands(backups.stream, starts, signal, fromMs))
    for (const command of commands)
      for (const write of command.writes) {
        const isWhole = write.effect !== 'delete' && REPLACING.includes(write.effect);
        if (command.isMerge || !(isWhole || write.effect === 'set-members') || !isOfClient(command, isWhole)) continue;
        last = Math.max(last, command.position);
        index.touch(index.follow(-1 - write.database, write.key), laterWritePaths(write, false), command.position);
      }
  return {
    catchUp: async () => last,
    // The undo log numbers its containers from 0, so these are negative.
    touchesOf: ({ container, id }) => index.touchesOf(index.find(-1 - databaseOf(container), id) ?? 0),
  };
}
