// Clients go on writing during a restore. The saved replication stream shows which of the keys that differ afterwards they have changed.

import { contiguousReplStreams, type ContiguousReplStream } from '../../../../shared/backups/stream-runs.ts';
import { AppError } from '../../../../shared/errors.ts';
import { readReplicatedCommands } from '../decoder/command-reader.ts';
import type { RestoredKeysComparison, KeyDifference } from './compare-keys.ts';
import { printableKeyName } from '../../../servers/redis/keys/key-name.ts';
import { readRestorableStream } from '../stream/read-stream.ts';
import type { RecoveryContext } from '../../context.ts';
import { CONTINUOUS_BACKUP_WAIT_MS, waitForContinuousBackup } from '../../recovery/until-saved.ts';
import { isContinuousBackupOn } from '../../continuous/heartbeat.ts';

/** The database is unknown until the stream selects one. */
const ANY_DATABASE = -1;
/** Another console's clock may have noted the times. */
const MARGIN_MS = 2000;

/** The comparison without the keys that clients have written since they were restored. `written`: how many those are. */
export async function excludeClientWrittenKeys(
  context: RecoveryContext,
  found: RestoredKeysComparison,
  sinceMs: number,
): Promise<RestoredKeysComparison & { readonly written: number }> {
  const written = await readWritten(context, found.differences, sinceMs).catch((error: unknown) => {
    if (!(error instanceof AppError) || context.signal.aborted) throw error;
    return new Set<KeyDifference>(); // the differences then stay unexplained
  });
  const differences = found.differences.filter((each) => !written.has(each));
  const left = (kind: KeyDifference['kind']): number =>
    found[kind] - [...written].filter((each) => each.kind === kind).length;
  const nameOf = (first: KeyDifference | undefined): string | null => (first ? printableKeyName(first.key) : null);
  return {
    ...found,
    differences,
    missing: left('missing'),
    otherTtl: left('otherTtl'),
    otherValue: left('otherValue'),
    example: nameOf(differences[0]),
    missingExample: nameOf(differences.find(({ kind }) => kind === 'missing')),
    written: new Set([...written].map(({ database, key }) => `${database} ${key.toString('latin1')}`)).size,
  };
}

async function readWritten(
  context: RecoveryContext,
  differences: readonly KeyDifference[],
  sinceMs: number,
): Promise<ReadonlySet<KeyDifference>> {
  const { backups, profile, clock, signal } = context;
  const slices = () => readRestorableStream(backups.stream, profile.id);
  backups.stream.expire();
  const isOn = await isContinuousBackupOn(context, profile.id);
  // The restore's own writes may keep the saving busy.
  await waitForContinuousBackup(context, clock.now(), 5 * CONTINUOUS_BACKUP_WAIT_MS, async () => {
    const savedMs = (await slices()).reduce((latest, { upToMs }) => Math.max(latest, upToMs), 0);
    return isOn || savedMs > sinceMs || savedMs > clock.now() - CONTINUOUS_BACKUP_WAIT_MS ? savedMs : undefined;
  });
  const byName = Map.groupBy(differences, ({ key }) => key.toString('latin1'));
  const written = new Set<KeyDifference>();
  const shards = contiguousReplStreams(await slices())
    .filter(({ toMs }) => toMs >= sinceMs)
    .map((run) => ({ offset: commandEndBefore(run, sinceMs - MARGIN_MS), pieces: run.pieces, database: ANY_DATABASE }));
  for await (const commands of readReplicatedCommands(backups.stream, shards, signal))
    for (const { name, writes } of commands.filter(({ atMs }) => atMs >= sinceMs))
      for (const { key, database } of writes)
        for (const each of byName.get(key.toString('latin1')) ?? []) {
          if (database !== ANY_DATABASE && database !== each.database) continue;
          // What a client wrote before the key was restored explains nothing.
          if (name.startsWith('RESTORE')) written.delete(each);
          else written.add(each);
        }
  return written;
}

function commandEndBefore({ pieces, from }: ContiguousReplStream, atMs: number): number {
  const last = pieces.findLast(({ toMs }) => toMs < atMs);
  return last ? Math.max(from, Math.min(last.resumeAt, last.to)) : from;
}
