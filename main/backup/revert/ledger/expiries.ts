// Redis replicates an expiry as the DEL that a client might send. The two differ in one thing: an expired key's TTL had run out. So this
// follows the TTLs from the backup through the stream, and counts those deletes in their cells. It reads a whole backup, so it is asked only
// about deletes that are in doubt.

import { limits } from '../../../../shared/limits.ts';
import type { RedisRestorableRange } from '../../../../shared/model/redis-coverage.ts';
import type { BackupCatalogue } from '../../catalogue.ts';
import { readReplicatedCommands } from '../../redis/decoder/command-reader.ts';
import { expiryAfterWrite } from '../../redis/replay/absolute-expiry.ts';
import { readBaseKeys } from '../../redis/replay/read-base.ts';
import { CLOCK_SLACK_MS } from '../redis/key-merge.ts';
import { mayHoldExpiries, shapeOfCommand } from './redis-writes.ts';
import { shapeKeyOf, type Cell, type Series } from './tally.ts';
import { hullOf } from './traffic.ts';

export async function countExpiries(
  backups: BackupCatalogue,
  reach: RedisRestorableRange,
  all: readonly Series[],
  signal: AbortSignal,
): Promise<void> {
  const { shards } = reach;
  const series = all.filter(({ shape }) => mayHoldExpiries(shape));
  const byShape = Map.groupBy(series, ({ shape }) => shapeKeyOf(shape));
  const { toMs } = hullOf(series.flatMap(({ cells }) => cells));
  // Only the keys that are due by the last of those deletes. One that finds no room here stays in doubt.
  const dueOfShards = shards.map(() => new Map<string, number>());
  const nameOf = (database: number, key: Buffer): string => `${database} ${key.toString('latin1')}`;
  const note = (due: Map<string, number>, name: string, expiresAtMs: number | null): false => {
    const isDue = expiresAtMs !== null && expiresAtMs <= toMs + CLOCK_SLACK_MS;
    if (isDue && (due.size < limits.ledgerDueKeys / shards.length || due.has(name))) due.set(name, expiresAtMs);
    else due.delete(name);
    return false;
  };
  const { starts } = await readBaseKeys(
    backups,
    reach,
    {
      wantsValue: ({ database, key, expiresAtMs }, shard) =>
        expiresAtMs !== null && note(dueOfShards[shard]!, nameOf(database, key), expiresAtMs),
    },
    signal,
  );
  const counts = new Map<Cell, number>();
  for await (const commands of readReplicatedCommands(backups.stream, starts, signal)) {
    if (commands[0]!.atMs > toMs) break;
    for (const command of commands) {
      const due = dueOfShards[command.shard]!;
      if (command.kind === 'flush' || command.kind === 'swap' || command.kind === 'script') due.clear();
      for (const write of command.writes) {
        const name = nameOf(write.database, write.key);
        if (command.mayBeExpiry && (due.get(name) ?? Infinity) <= command.atMs + CLOCK_SLACK_MS) {
          const own = byShape.get(shapeKeyOf(shapeOfCommand(command, write)));
          // Two series of one shape are told apart by the parameters of the revert, which are not known here.
          const cell = own?.length === 1 ? cellAt(own[0]!.cells, command.atMs) : undefined;
          if (cell) counts.set(cell, (counts.get(cell) ?? 0) + 1);
        }
        if (['replace', 'delete', 'overwrite', 'expiry'].includes(write.effect))
          note(due, name, expiryAfterWrite(command, write));
      }
    }
  }
  for (const [cell, count] of counts) cell.expired = Math.min(count, cell.count);
}

/** `cells` are in the order of time. */
function cellAt(cells: readonly Cell[], atMs: number): Cell | undefined {
  let [low, high] = [0, cells.length - 1];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (cells[middle]!.toMs < atMs) low = middle + 1;
    else high = middle;
  }
  return cells[low]!.fromMs <= atMs && atMs <= cells[low]!.toMs ? cells[low] : undefined;
}
