// Reads what is saved of Redis' replication streams: which times can be restored, and the bytes of one shard.

import { redisBaseBackups, computeRedisPitrCoverage } from '../../../../shared/backups/redis-coverage.ts';
import { discardAs } from '../../../../shared/errors/discard.ts';
import type { BackupSet } from '../../../../shared/model/backup.ts';
import type {
  RedisPitrCoverage,
  ReplStreamSlice,
  SavedReplStreamSegment,
  ShardReplayPlan,
  ReplStreamSegment,
} from '../../../../shared/model/redis-coverage.ts';
import { damaged } from '../../../kit/damage.ts';
import type { BackupCatalogue, BackupSetCatalogue, BackupReadOptions } from '../../catalogue.ts';
import { readBackupFile } from '../../set/read-file.ts';
import { ReplicationFrameReader, type ReplicationFrame } from './frames.ts';
import { isSameReplicationStream } from '../../../../shared/backups/stream-runs.ts';
import { pitrHistoryOf, savingConnectionOf } from '../../../../shared/backups/stores/own-sets.ts';

/** Only of this profile, because others may use the same store. Oldest first, and none that was found damaged. `storeId`: only slices in that store. */
export async function readRedisSlices(
  stream: BackupSetCatalogue,
  profileId: string,
  storeId?: string,
): Promise<readonly ReplStreamSlice[]> {
  return redisSlicesOf(await listBackupsInStore(stream, storeId), profileId, storeId);
}

/** The slices from which a source is restored, whichever connection to its servers has saved them. */
export async function readRestorableStream(
  stream: BackupSetCatalogue,
  source: string,
): Promise<readonly ReplStreamSlice[]> {
  const all = await stream.list();
  return redisSlicesOf(all, savingConnectionOf(all, source));
}

function redisSlicesOf(all: readonly BackupSet[], profileId: string, storeId?: string): readonly ReplStreamSlice[] {
  return all
    .filter((slice) => (slice.copies.find(({ store }) => store === storeId) ?? slice).verified?.ok !== false)
    .flatMap(({ id, sizeBytes, stream: header, profileId: of }) =>
      header && of === profileId ? [{ id, sizeBytes, ...header }] : [],
    )
    .toReversed();
}

export async function listBackupsInStore(
  catalogue: BackupSetCatalogue,
  storeId: string | null | undefined,
): Promise<readonly BackupSet[]> {
  const all = await catalogue.list();
  return all.filter(({ copies }) => !storeId || copies.some(({ store }) => store === storeId));
}

/** `storeId`: what can be restored from that store alone. Its `sets` are those of all connections. */
export async function readRedisHistory(backups: BackupCatalogue, source: string, storeId?: string) {
  const [sets, all] = await Promise.all([
    listBackupsInStore(backups, storeId),
    listBackupsInStore(backups.stream, storeId),
  ]);
  const own = pitrHistoryOf(sets, all, source);
  const redisSlices = redisSlicesOf(own.slices, source, storeId);
  return {
    source,
    sets,
    redisSlices,
    redis: computeRedisPitrCoverage(redisBaseBackups(own.sets, source), redisSlices),
  };
}

export async function readRedisPitrCoverage(
  backups: BackupCatalogue,
  profileId: string,
  storeId?: string,
): Promise<RedisPitrCoverage> {
  return (await readRedisHistory(backups, profileId, storeId)).redis;
}

/**
 * The stream of a shard from its base on, as far as it is saved: each byte once, without what was rolled back, and with times that never go
 * back. It may end inside a command. Throws `damaged`, `not_found`, and `denied` without the key.
 */
export async function* readShardStream(
  stream: BackupSetCatalogue,
  shard: Pick<ShardReplayPlan, 'offset' | 'pieces'>,
  reading: BackupReadOptions = {},
): AsyncGenerator<ReplicationFrame> {
  const chunks = readChunks(stream, shard, reading);
  try {
    for (let chunk = await chunks.next(); !chunk.done;) {
      // The next one is fetched and unpacked meanwhile. Damage in it must not fail a replay that ends before it.
      const next = chunks.next();
      next.catch(discardAs('reported'));
      yield* chunk.value;
      chunk = await next;
    }
  } finally {
    await chunks.return(undefined);
  }
}

async function* readChunks(
  stream: BackupSetCatalogue,
  { offset, pieces }: Pick<ShardReplayPlan, 'offset' | 'pieces'>,
  reading: BackupReadOptions,
): AsyncGenerator<readonly ReplicationFrame[]> {
  const { signal, storeId } = reading;
  let reached = offset;
  let latestMs = 0;
  const toRead = pieces.toReversed();
  for (let piece = toRead.pop(); piece; piece = toRead.pop()) {
    const { sliceId, file, from, to } = piece;
    if (file === null || to <= reached) continue;
    try {
      const set = await stream.open(sliceId, reading);
      const { renamedCommands: renamed } = set.manifest;
      const frames = new ReplicationFrameReader();
      let at = from;
      for await (const portion of readBackupFile(set, file)) {
        signal?.throwIfAborted();
        const arrivals: ReplicationFrame[] = [];
        for (const { atMs, bytes } of frames.push(portion)) {
          const wanted = bytes.subarray(Math.max(0, reached - at), Math.max(0, to - at));
          at += bytes.length;
          if (wanted.length === 0) continue;
          reached += wanted.length;
          latestMs = Math.max(latestMs, atMs);
          arrivals.push({ atMs: latestMs, bytes: wanted, ...(renamed && { renamed }) });
        }
        yield arrivals;
      }
    } catch (error) {
      const merged = signal?.aborted ? undefined : await replacementOf(stream, storeId, piece, toRead);
      if (merged === undefined) throw error;
      toRead.push(merged);
      continue;
    }
    if (reached !== to) throw damaged('damage.stream-incomplete', { id: sliceId, file });
  }
}

/** The merged piece that has the bytes of one whose slice is gone. It is read no further than `rest` goes: a failover may have cut that. */
async function replacementOf(
  stream: BackupSetCatalogue,
  storeId: BackupReadOptions['storeId'],
  gone: SavedReplStreamSegment,
  rest: readonly SavedReplStreamSegment[],
): Promise<SavedReplStreamSegment | undefined> {
  stream.expire();
  const slices = await listBackupsInStore(stream, storeId);
  if (slices.some(({ id }) => id === gone.sliceId)) return undefined;
  const isOwn = (piece: ReplStreamSegment): boolean => isSameReplicationStream(piece, gone);
  const end = rest.filter(isOwn).reduce((last, { to }) => Math.max(last, to), gone.to);
  return slices
    .flatMap(({ id, stream: header }) => header?.pieces.map((piece) => ({ ...piece, sliceId: id })) ?? [])
    .filter((piece) => isOwn(piece) && piece.from <= gone.from && gone.to <= piece.to)
    .map((piece) => ({ ...piece, to: Math.min(piece.to, end) }))[0];
}
