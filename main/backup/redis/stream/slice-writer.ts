// Writes the slices of Redis' stream into the store that continuous backup uses now. Redis cannot send its stream again with the times of
// the writes, so the newest slices stay in memory: another store gets them from here if theirs fails before it has been copied.

import type { ReplStreamSegment } from '../../../../shared/model/redis-coverage.ts';
import { mergeWriteActivity, type DestructiveWriteMark } from '../../../../shared/timeline/activity.ts';
import { mapConcurrently } from '../../../kit/at-once.ts';
import { unlessAborted } from '../../../kit/within-time.ts';
import type { BackupFollowerContext, FollowedStore } from '../../continuous/follower.ts';
import { writeBackupSlice, type BackupSliceContent } from '../../continuous/write-slice.ts';
import { BackupFileWriter, type BackupWriteContext } from '../../set/file-writer.ts';
import type { ManifestFileEntry } from '../../set/manifest.ts';
import type { WorkerPool } from '../../workers/worker-pool.ts';
import type { UnsavedReplicationSlice } from './followed-shards.ts';
import { readRedisSlices } from './read-stream.ts';

/** The other stores are up to 7 minutes behind. */
const KEPT_MS = 10 * 60_000;
const MOST_KEPT_BYTES = 32 * 1024 * 1024;
const WRITES_AT_ONCE = 8;

interface SliceInMemory {
  readonly header: Omit<UnsavedReplicationSlice, 'pieces'>;
  readonly pieces: readonly { readonly piece: Omit<ReplStreamSegment, 'file'>; readonly blocks: readonly Buffer[] }[];
  readonly renamedCommands: Readonly<Record<string, string>>;
}

const bytesOf = (blocks: readonly Buffer[]): number => blocks.reduce((sum, { length }) => sum + length, 0);
const sizeOf = ({ pieces }: SliceInMemory): number => bytesOf(pieces.flatMap(({ blocks }) => blocks));
const startOf = (pieces: readonly { readonly fromMs: number }[]): number =>
  Math.min(...pieces.map(({ fromMs }) => fromMs));

export class RedisSliceWriter {
  readonly #following: BackupFollowerContext<unknown>;
  readonly #pool: WorkerPool;
  readonly #kept: SliceInMemory[] = [];
  #keptBytes = 0;
  /** The store that has all kept slices. */
  #storeId: string;

  constructor(following: BackupFollowerContext<unknown>, pool: WorkerPool) {
    [this.#following, this.#pool, this.#storeId] = [following, pool, following.storeId];
  }

  /** Resolves with the id of the slice, whose frames may then be freed. It rejects at once when the store is left. */
  async write(
    unsaved: UnsavedReplicationSlice,
    renamedCommands: SliceInMemory['renamedCommands'],
    { id: storeId, left }: FollowedStore,
    outer: AbortSignal,
  ): Promise<string> {
    const [slice, signal] = [inMemory(unsaved, renamedCommands), AbortSignal.any([outer, left])];
    if (storeId !== this.#storeId) await unlessAborted(left, this.#writeKept(storeId, signal));
    this.#storeId = storeId;
    const id = await unlessAborted(left, this.#writeOne(slice, storeId, signal));
    if (this.#following.profile.stores.length > 1) this.#keep(slice);
    return id;
  }

  #keep(slice: SliceInMemory): void {
    const pieces = slice.pieces.map(({ piece, blocks }) => ({ piece, blocks: [Buffer.concat(blocks)] }));
    this.#kept.push({ ...slice, pieces });
    this.#keptBytes += sizeOf(slice);
    while (this.#keptBytes > MOST_KEPT_BYTES || (this.#kept[0] ?? slice).header.upToMs < slice.header.upToMs - KEPT_MS)
      this.#keptBytes -= sizeOf(this.#kept.shift()!);
  }

  async #writeKept(storeId: string, signal: AbortSignal): Promise<void> {
    const { backups, profile } = this.#following;
    const held = await readRedisSlices(backups.stream, profile.id, storeId);
    const lacking = this.#kept.filter(({ header, pieces }) => {
      const fromMs = startOf(pieces.map(({ piece }) => piece));
      return !held.some((slice) => slice.upToMs >= header.upToMs && startOf(slice.pieces) <= fromMs);
    });
    await mapConcurrently(lacking, WRITES_AT_ONCE, (slice, stopped) => this.#writeOne(slice, storeId, stopped), signal);
  }

  async #writeOne(slice: SliceInMemory, storeId: string, signal: AbortSignal): Promise<string> {
    const { backups, profile, operator, clock } = this.#following;
    const target = { catalogue: backups.stream, storeId, profileId: profile.id, operator, clock, pool: this.#pool };
    return (await writeBackupSlice({ ...target, signal }, (format) => writePieces(format, slice))).id;
  }
}

function inMemory(
  { pieces: unsaved, ...header }: UnsavedReplicationSlice,
  renamedCommands: SliceInMemory['renamedCommands'],
): SliceInMemory {
  const pieces = unsaved.map(({ piece, frames }) => ({ piece, blocks: [...frames.blocks()] }));
  if (Object.keys(renamedCommands).length === 0) return { header, pieces, renamedCommands };
  // Hardening guides advise renaming just the commands that the timeline is there to undo.
  const marks = unsaved
    .flatMap(({ commands }) => commands)
    .flatMap(({ name, atMs }): DestructiveWriteMark[] => {
      const kind = renamedCommands[name]?.toLowerCase();
      return kind === 'flushall' || kind === 'flushdb' ? [{ kind, atMs, toMs: atMs, count: 1 }] : [];
    });
  const activity = mergeWriteActivity([header.activity, { stepMs: 1000, counts: [], marks }]);
  return { header: { ...header, activity }, pieces, renamedCommands };
}

async function writePieces(format: BackupWriteContext, slice: SliceInMemory): Promise<BackupSliceContent> {
  const files: ManifestFileEntry[] = [];
  const pieces: ReplStreamSegment[] = [];
  for (const [index, { piece, blocks }] of slice.pieces.entries()) {
    if (piece.from === piece.to) {
      pieces.push({ ...piece, file: null });
      continue;
    }
    const writer = await BackupFileWriter.create({ ...format, fileBytes: bytesOf(blocks) }, `redis/${index}.stream`);
    try {
      for (const block of blocks) await writer.write(block);
      files.push(await writer.finish());
    } catch (error) {
      await writer.abandon();
      throw error;
    }
    pieces.push({ ...piece, file: files.at(-1)!.path });
  }
  const { header, renamedCommands } = slice;
  return { files, stream: { ...header, pieces }, ...(Object.keys(renamedCommands).length > 0 && { renamedCommands }) };
}
