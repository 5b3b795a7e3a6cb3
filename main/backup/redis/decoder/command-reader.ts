// Reads the saved replication stream as commands with their keys, their place in the stream and their origin.

import type { ShardReplayPlan } from '../../../../shared/model/redis-coverage.ts';
import type { BackupSetCatalogue } from '../../catalogue.ts';
import type { ReplicationFrame } from '../stream/frames.ts';
import { readShardStream } from '../stream/read-stream.ts';
import { ReplicationCommandCursor } from '../../../servers/redis/replication/command-cursor.ts';
import {
  commandKeys,
  commandKind,
  spellAsMerged,
  type CommandKeys,
  type CommandKind,
} from '../../../servers/redis/replication/commands.ts';
import { isTurnOver, nextTurn } from '../../continuous/turns.ts';

export interface ReplicatedCommand extends CommandKeys {
  /** The real name in upper case, whatever `rename-command` has made of it. */
  readonly name: string;
  readonly kind: CommandKind;
  readonly words: readonly Buffer[];
  /** The database that was selected. */
  readonly database: number;
  readonly atMs: number;
  /** Orders the commands of all shards by their time. It is unique within a shard. */
  readonly position: number;
  /** The index of its shard among those that are read. */
  readonly shard: number;
  /** The replication offset at which it ends. It is the same wherever the reading began. */
  readonly offset: number;
  /** The offset of the MULTI around it, or null. Redis replicates the writes of a script as a transaction, too. */
  readonly transaction: number | null;
  /** It looks like the DEL or UNLINK by which Redis replicates an expiry. */
  readonly mayBeExpiry: boolean;
  /** A revert sent it to put an old value under later writes. */
  readonly isMerge: boolean;
}

type Unplaced = { -readonly [Field in keyof ReplicatedCommand]: ReplicatedCommand[Field] };

export const POSITIONS_PER_MS = 1000;
/** These change no data, so they are not returned. */
const PASSED_OVER: ReadonlySet<CommandKind> = new Set(['control', 'message', 'read', 'slots']);

/** Reads the stream of one shard. */
export class ReplicatedCommandReader {
  position = 0;
  /** The offset of the last byte that was read. */
  offset: number;
  /** Commands that arrived earlier are passed over. */
  fromMs = 0;
  /** A RESTORE is passed over if this returns true. Its key is `bytes[from, to)`. */
  passesOverRestore: ((database: number, bytes: Buffer, from: number, to: number) => boolean) | undefined;
  readonly #shard: number;
  #database: number;
  /** All commands of a transaction get the time of its EXEC, so that no window cuts it. */
  #transaction: { readonly offset: number; readonly commands: (Unplaced | null)[] } | null = null;
  readonly #cursor = new ReplicationCommandCursor();

  /** `offset` must be the end of a command. */
  constructor(offset: number, database: number, shard = 0) {
    this.offset = offset;
    this.#database = database;
    this.#shard = shard;
  }

  /** Yields the commands of each arrival. It can be called again with the pieces that were saved since. */
  async *read(
    stream: BackupSetCatalogue,
    pieces: ShardReplayPlan['pieces'],
    signal: AbortSignal,
  ): AsyncGenerator<readonly ReplicatedCommand[]> {
    for await (const frame of readShardStream(stream, { offset: this.offset, pieces }, { signal })) {
      if (isTurnOver()) await nextTurn();
      const commands = this.push(frame);
      if (commands.length > 0) yield commands;
    }
  }

  /** Returns the commands that these bytes complete. Throws `damaged`. */
  push({ atMs, bytes, renamed }: ReplicationFrame): readonly ReplicatedCommand[] {
    const cursor = this.#cursor;
    // Null keeps the position of a RESTORE that is passed over, so that every reading gives the others the same positions.
    const commands: (Unplaced | null)[] = [];
    if (renamed) cursor.rename(renamed);
    this.offset += bytes.length;
    const joined = cursor.begin(bytes);
    for (const start = this.offset - joined.length; cursor.next();) {
      const { name } = cursor;
      const kind = commandKind(name);
      if (name === 'SELECT') this.#database = Number(cursor.words()[1]);
      else if (name === 'MULTI') this.#transaction = { offset: start + cursor.to, commands: [] };
      else if (name === 'EXEC') {
        for (const command of this.#transaction?.commands ?? []) commands.push(command);
        this.#transaction = null;
      } else if (!PASSED_OVER.has(kind) && atMs >= this.fromMs) {
        const isPassed =
          name === 'RESTORE' &&
          this.passesOverRestore?.(this.#database, joined, cursor.argumentFrom, cursor.argumentTo);
        const command = isPassed ? null : this.#decode(name, kind, cursor.words(), start + cursor.to);
        (this.#transaction?.commands ?? commands).push(command);
      }
    }
    for (const command of commands) {
      this.position = Math.max(this.position + 1, atMs * POSITIONS_PER_MS);
      if (command === null) continue;
      command.atMs = atMs;
      command.position = this.position;
    }
    return commands.filter((command) => command !== null);
  }

  #decode(name: string, kind: CommandKind, words: readonly Buffer[], offset: number): Unplaced {
    const { writes, connected } = commandKeys(name, words, this.#database);
    const spelled = words[0]!.toString('latin1');
    return {
      name,
      kind,
      words,
      writes,
      connected,
      database: this.#database,
      atMs: 0,
      position: 0,
      shard: this.#shard,
      offset,
      transaction: this.#transaction?.offset ?? null,
      mayBeExpiry: (spelled === 'DEL' || spelled === 'UNLINK') && words.length === 2,
      isMerge: spelled === spellAsMerged(name),
    };
  }
}

export interface ShardStreamStart extends Pick<ShardReplayPlan, 'offset' | 'pieces'> {
  /** The database that is selected at `offset`. */
  readonly database: number;
}

/** Reads the shards as one stream, in the order of time. Each yielded list comes from one shard, and has one time. */
export function readReplicatedCommands(
  stream: BackupSetCatalogue,
  shards: readonly ShardStreamStart[],
  signal: AbortSignal,
  fromMs = 0,
): AsyncGenerator<readonly ReplicatedCommand[]> {
  return mergeByTime(
    shards.map(({ offset, database, pieces }, shard) =>
      Object.assign(new ReplicatedCommandReader(offset, database, shard), { fromMs }).read(stream, pieces, signal),
    ),
  );
}

export async function* mergeByTime<Command extends { readonly atMs: number }>(
  shards: readonly AsyncGenerator<readonly Command[]>[],
): AsyncGenerator<readonly Command[]> {
  const heads = new Map<(typeof shards)[number], readonly Command[]>();
  const advance = async (shard: (typeof shards)[number]): Promise<void> => {
    const next = await shard.next();
    if (next.done) heads.delete(shard);
    else heads.set(shard, next.value);
  };
  try {
    for (const shard of shards) await advance(shard);
    while (heads.size > 0) {
      const [shard, commands] = [...heads].reduce((a, b) => (b[1][0]!.atMs < a[1][0]!.atMs ? b : a));
      yield commands;
      await advance(shard);
    }
  } finally {
    for (const shard of shards) await shard.return(undefined);
  }
}
