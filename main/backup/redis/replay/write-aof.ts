// Writes a shard's base and stream as one AOF, and finds where the point in time lies in it. Only the framing of commands is read here;
// what they do is left to a real server.

import { type FileHandle, open } from 'node:fs/promises';
import { discardAs } from '../../../../shared/errors/discard.ts';
import { isOlderVersion } from '../../../../shared/model/server-version.ts';
import { truncateRegularFile } from '../../../kit/files/plain-file.ts';
import { encodeRespCommand } from '../../../servers/redis/wire/resp.ts';
import { toBackupStoreError } from '../../set/errors.ts';
import { readBackupFile } from '../../set/read-file.ts';
import type { ReplicationFrame } from '../stream/frames.ts';
import { hpersistWorkaroundCommand, RELATIVE_TTL_COMMANDS, withAbsoluteExpiry } from './absolute-expiry.ts';
import { ReplicationCommandCursor } from '../../../servers/redis/replication/command-cursor.ts';
import type { AofPosition } from './check-replay.ts';
import { commandKind } from '../../../servers/redis/replication/commands.ts';
import {
  type RdbSourceServer,
  CLUSTER_FLUSH_WINDOW_MS,
  KEY_MIGRATION_WINDOW_MS,
  readRdbSourceServer,
  type RedisPitrTarget,
  type ShardHistory,
} from './history.ts';
import { KeyMigrations, type KeyMigrationFixes } from './migrations.ts';
import { EVENT_MERGE_WINDOW_MS } from '../../../../shared/timeline/activity.ts';
import { limits } from '../../../../shared/limits.ts';
import { IDMP_SINCE_VERSION, replayableStreamWrite, STREAM_WRITES } from './stream-options.ts';
import { isOwnReplayScript, SERIES_INCREMENTS, withSampleTime } from './own-scripts.ts';

export interface ShardAof {
  readonly path: string;
  /** The bytes before this are replayed. It never lies inside a transaction. */
  readonly cut: number;
  readonly commands: number;
  /** The commands from here to the cut are held against the result. */
  readonly checkedFrom: AofPosition;
  readonly names: ReadonlySet<string>;
  readonly migrations: KeyMigrations;
  /** The time series with samples whose time is that of their arrival, in latin1. */
  readonly redated: ReadonlySet<string>;
  /** The databases that the FLUSHDB at the cut emptied, with those that followed it at once. */
  readonly flushed: ReadonlySet<number>;
}

interface WriteOptions {
  readonly time: RedisPitrTarget;
  /** Keys can migrate. */
  readonly hasOtherShards: boolean;
  /** The file holds only the commands, which a spare server gets from a client. */
  readonly isForSpare?: boolean;
  readonly signal: AbortSignal;
}

/** They decide where the stream is cut, or tell of migrating keys. */
const WATCHED = ['MULTI', 'EXEC', 'SELECT', 'FLUSHALL', 'FLUSHDB', 'CLUSTER', 'DEL', 'RESTORE-ASKING'];
/** These may be written otherwise than they were replicated. */
const REWRITTEN = ['HPERSIST', 'FUNCTION', 'EVAL', ...SERIES_INCREMENTS];

/** Throws `damaged`, and `limited` on a full disk. */
export async function writeAof(history: ShardHistory, path: string, options: WriteOptions): Promise<ShardAof> {
  const { time, hasOtherShards, signal } = options;
  const origin = await readRdbSourceServer(history);
  return withFile(path, 'wx', async (file) => {
    let baseBytes = 0;
    for await (const bytes of history.base && !options.isForSpare
      ? readBackupFile(history.set, history.base.snapshotFile ?? history.base.file)
      : []) {
      signal.throwIfAborted();
      await file.writeFile(bytes);
      baseBytes += bytes.length;
    }
    const lastCutMs = time.stop ? Math.max(time.atMs + CLUSTER_FLUSH_WINDOW_MS, history.lastFlushMs ?? 0) : time.atMs;
    const stream = new StreamCutter(baseBytes, origin, options, lastCutMs);
    // The disk takes one portion while the next is read.
    let writing = Promise.resolve();
    for await (const arrival of history.arrivals()) {
      if (arrival.atMs > lastCutMs + KEY_MIGRATION_WINDOW_MS) break;
      stream.push(arrival);
      if (stream.isCut && !hasOtherShards && time.stop !== 'flushdb') break;
      if (stream.heldBytes < limits.aofWriteBytes) continue;
      signal.throwIfAborted();
      await writing;
      writing = append(file, stream.take());
      writing.catch(discardAs('reported')); // awaited in its turn
    }
    await writing;
    await append(file, stream.take());
    return { path, ...stream.end() };
  });
}

async function append(file: FileHandle, parts: readonly Buffer[]): Promise<void> {
  const { bytesWritten } = await file.writev(parts);
  // Only a write of the rest says why it was cut short.
  if (parts.reduce((sum, { length }) => sum + length, 0) > bytesWritten)
    await file.writeFile(Buffer.concat(parts).subarray(bytesWritten));
}

/** Cuts the file at the point in time, and adds what settles its migrating keys. */
export async function finishAof({ path, cut }: ShardAof, { arriving, leaving }: KeyMigrationFixes): Promise<void> {
  const select = (database: number): Buffer => encodeRespCommand(['SELECT', String(database)]);
  const added = leaving.flatMap(({ database, key }) => [select(database), encodeRespCommand(['DEL', key])]);
  await withFile(path, 'r', async (file) => {
    for (const { database, key, from, to } of arriving) {
      const { buffer } = await file.read(Buffer.allocUnsafe(to - from), 0, to - from, from);
      added.push(select(database), encodeRespCommand(['DEL', key]), buffer);
    }
  });
  await truncateRegularFile(path, cut);
  await withFile(path, 'a', (file) => file.writeFile(Buffer.concat(added)));
}

async function withFile<Result>(path: string, flags: string, use: (file: FileHandle) => Promise<Result>) {
  try {
    await using file = await open(path, flags, 0o600);
    return await use(file);
  } catch (error) {
    throw error instanceof Error && 'syscall' in error ? toBackupStoreError(error, path) : error;
  }
}

function hasSubcommand([, word]: readonly Buffer[], subcommand: string): boolean {
  return word?.toString().toUpperCase() === subcommand;
}

type Cut = Pick<ShardAof, 'cut' | 'commands'>;

class StreamCutter {
  heldBytes = 0;
  readonly #held: Buffer[] = [];
  /** The size of the file with all that is held. */
  #size: number;
  #leftOut = 0;
  #database: number;
  #transaction: Cut | null = null;
  #atTime: Cut | null = null;
  #atFlush: Cut | null = null;
  #flushedMs = -Infinity;
  readonly #flushed = new Set<number>();
  readonly #hasRelativeTtl: boolean;
  readonly #isRedis: boolean;
  readonly #streamWrites: readonly string[];
  readonly #options: WriteOptions;
  /** A flush that arrives later is another event. */
  readonly #lastCutMs: number;
  readonly #cursor: ReplicationCommandCursor;
  readonly #names = new Set(['SELECT', 'DEL']);
  readonly #redated = new Set<string>();
  readonly #migrations = new KeyMigrations();
  /** Places between commands, at least `replayCheckedBytes` apart. Only the last ones before the cut are kept. */
  readonly #places: AofPosition[];

  constructor(
    baseBytes: number,
    { server, version, hasRelativeTtl, database }: RdbSourceServer,
    options: WriteOptions,
    lastCutMs: number,
  ) {
    this.#lastCutMs = lastCutMs;
    this.#size = baseBytes;
    this.#database = database;
    this.#hasRelativeTtl = hasRelativeTtl;
    this.#isRedis = server === 'Redis';
    this.#options = options;
    const hasIdmp = this.#isRedis && !isOlderVersion(version, IDMP_SINCE_VERSION);
    this.#streamWrites = hasIdmp || options.isForSpare ? STREAM_WRITES : [];
    const watched = new Set([
      ...WATCHED,
      ...REWRITTEN,
      ...this.#streamWrites,
      ...(hasRelativeTtl ? RELATIVE_TTL_COMMANDS : []),
    ]);
    this.#cursor = new ReplicationCommandCursor({
      has: (name) => watched.has(name) || commandKind(name) === 'message',
    });
    this.#places = [{ at: baseBytes, database }];
    this.#hold(encodeRespCommand(['SELECT', String(database)]));
  }

  get isCut(): boolean {
    return (this.#options.time.stop ? this.#atFlush : this.#atTime) !== null;
  }

  push({ atMs, bytes: arrived, renamed }: ReplicationFrame): void {
    const { time, hasOtherShards } = this.#options;
    const cursor = this.#cursor;
    if (atMs >= time.atMs) this.#atTime ??= this.#cutAt(this.#size);
    if (
      this.#atTime === null &&
      this.#transaction === null &&
      this.#size - this.#places.at(-1)!.at >= limits.replayCheckedBytes
    )
      this.#places.splice(0, this.#places.push({ at: this.#size, database: this.#database }) - 2);
    const awaitsFlush = time.stop !== undefined && this.#atTime !== null && atMs <= this.#lastCutMs;
    const isNear = hasOtherShards && atMs >= time.atMs - KEY_MIGRATION_WINDOW_MS;
    // Commands that stay as they are go out in one piece, which begins here.
    let kept = 0;
    if (renamed) cursor.rename(renamed);
    const bytes = cursor.begin(arrived);
    while (cursor.next()) {
      const { name, from, to } = cursor;
      const at = this.#size + from - kept;
      let instead: Buffer | null = null;
      if (commandKind(name) === 'message' || (name === 'CLUSTER' && hasSubcommand(cursor.words(), 'SETSLOT'))) {
        // Valkey replicates CLUSTER SETSLOT. The keys of the slot move by other commands.
        instead = Buffer.alloc(0);
        this.#leftOut += 1;
      } else {
        if (!this.isCut && !(name === 'EVAL' && isOwnReplayScript(cursor.words()))) this.#names.add(name);
        if (SERIES_INCREMENTS.includes(name)) instead = this.#datedIncrement(atMs);
        if (this.#hasRelativeTtl && RELATIVE_TTL_COMMANDS.has(name)) {
          const words = withAbsoluteExpiry(name, cursor.words(), atMs);
          instead = words && encodeRespCommand(words);
        }
        if (name === 'HPERSIST' && this.#isRedis) {
          const words = cursor.words();
          instead = Buffer.concat([encodeRespCommand(hpersistWorkaroundCommand(words)), encodeRespCommand(words)]);
        }
        // Redis 7.0 can crash when a background thread frees the functions while it loads.
        if (name === 'FUNCTION' && hasSubcommand(cursor.words(), 'FLUSH'))
          instead = encodeRespCommand(['FUNCTION', 'FLUSH', 'SYNC']);
        if (this.#streamWrites.includes(name)) {
          const words = cursor.words();
          const replayable = replayableStreamWrite(words);
          if (replayable !== words) instead = replayable ? encodeRespCommand(replayable) : Buffer.alloc(0);
        }
        if (cursor.isRenamed) instead ??= encodeRespCommand(cursor.words());
        if (name === 'MULTI') this.#transaction = this.#cutAt(at);
        else if (name === 'EXEC') this.#transaction = null;
        else if (name === 'SELECT') this.#database = Number(cursor.words()[1]);
        else if (awaitsFlush && (name === 'FLUSHALL' || name === 'FLUSHDB')) this.#noteFlush(at, atMs);
        else if (isNear) this.#noteMigration(at, instead?.length ?? to - from);
      }
      if (instead === null) continue;
      this.#hold(bytes.subarray(kept, from));
      this.#hold(instead);
      kept = to;
    }
    this.#hold(bytes.subarray(kept, cursor.from));
  }

  take(): readonly Buffer[] {
    this.heldBytes = 0;
    return this.#held.splice(0);
  }

  end(): Omit<ShardAof, 'path'> {
    const cut = this.#atFlush ?? this.#atTime ?? this.#cutAt(this.#size);
    return {
      ...cut,
      checkedFrom: this.#places[0]!,
      names: this.#names,
      redated: this.#redated,
      migrations: this.#migrations,
      flushed: this.#flushed,
    };
  }

  #datedIncrement(atMs: number): Buffer | null {
    const words = this.#cursor.words();
    const dated = withSampleTime(this.#cursor.name, words, atMs);
    if (dated && !this.isCut) this.#redated.add(words[1]!.toString('latin1'));
    return dated && encodeRespCommand(dated);
  }

  #noteFlush(at: number, atMs: number): void {
    const { flushedDatabase = this.#database } = this.#options.time;
    if (this.#cursor.name === 'FLUSHDB' && flushedDatabase !== this.#database) return;
    if (this.#atFlush !== null && atMs - this.#flushedMs > EVENT_MERGE_WINDOW_MS) return;
    this.#atFlush ??= this.#cutAt(at);
    this.#flushedMs = atMs;
    if (this.#cursor.name === 'FLUSHDB') this.#flushed.add(this.#database);
  }

  #noteMigration(at: number, length: number): void {
    const [cursor, database] = [this.#cursor, this.#database];
    if (cursor.name === 'DEL')
      for (const key of cursor.words().slice(1)) this.#migrations.addDeleted(database, key, at);
    else if (cursor.name === 'RESTORE-ASKING')
      this.#migrations.received.push({ database, key: Buffer.from(cursor.words()[1]!), from: at, to: at + length });
  }

  #cutAt(cut: number): Cut {
    return this.#transaction ?? { cut, commands: this.#cursor.count - this.#leftOut };
  }

  #hold(bytes: Buffer): void {
    if (bytes.length > 0) this.#held.push(bytes);
    this.heldBytes += bytes.length;
    this.#size += bytes.length;
  }
}
