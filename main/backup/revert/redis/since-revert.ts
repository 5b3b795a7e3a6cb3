// The later writes of an undo. A client may set a key to the very value that the revert gave it, and only the stream shows that.

import { AppError } from '../../../../shared/errors.ts';
import type { TimePeriod } from '../../../../shared/model/redis-coverage.ts';
import type { RecoveryContext } from '../../context.ts';
import { planRedisRevertHistory } from '../../recovery/revert-history.ts';
import { readReplicatedCommands } from '../../redis/decoder/command-reader.ts';
import type { KeyWrite } from '../../../servers/redis/replication/commands.ts';
import { readRdbSourceServer } from '../../redis/replay/history.ts';
import type { RevertChangeSet } from '../merge.ts';
import type { FieldPath } from '../paths.ts';
import type { RevertWriteIndex } from '../write-index.ts';
import { CLOCK_SLACK_MS } from './key-merge.ts';
import { databaseOf } from './key-value.ts';
import { laterWritePath, laterWritePaths, REPLACING } from './later-writes.ts';

const MIGRATED = 'migrated';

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
  let last = 0;
  const note = (
    { database, key }: Pick<KeyWrite, 'database' | 'key'>,
    paths: readonly FieldPath[],
    position: number,
    mayBeOwn: boolean,
  ): void => {
    last = Math.max(last, position);
    for (const isOfAbsent of mayBeOwn ? [true] : [true, false])
      index.touch(index.follow(containerOf(database, isOfAbsent), key), paths, position);
  };
  for await (const commands of readReplicatedCommands(backups.stream, starts, signal, fromMs))
    for (const { name, words, database, atMs, position, isMerge, writes } of commands) {
      if (name === 'RESTORE-ASKING') note({ database, key: words[1]! }, [MIGRATED], position, false);
      // It changes no sample, and a revert sends it after each series that it restores.
      if (name === 'TS.CREATERULE') continue;
      for (const write of isMerge || name.startsWith('RESTORE') ? [] : writes) {
        if (!REPLACING.includes(write.effect) && write.effect !== 'set-members') continue;
        // A revert writes whole keys by RESTORE, but deletes keys and sets members as clients do.
        const mayBeOwn =
          (write.effect === 'delete' || write.effect === 'set-members') && atMs <= revert.toMs + CLOCK_SLACK_MS;
        note(write, laterWritePaths(write, false), position, mayBeOwn);
      }
    }
  return {
    catchUp: async () => last,
    touchesOf({ container, id, changes }) {
      const wasAbsent = changes.every(({ before }) => before === null);
      const touches = index.touchesOf(index.find(containerOf(databaseOf(container), wasAbsent), id) ?? 0);
      // A key that moves to another shard is deleted in the one that it leaves.
      if (touches.delete(MIGRATED)) touches.delete(laterWritePath('delete'));
      return touches;
    },
  };
}

/** A key that was absent got nothing but a RESTORE from the revert, so more of its writes are clients'. The undo log's own containers count up from 0. */
const containerOf = (database: number, isOfAbsent: boolean): number => -1 - 2 * database - Number(isOfAbsent);
