// Takes the names of keys from the replication stream of one shard.

import type { ReplicationPosition } from '../../../../shared/model/redis-coverage.ts';
import { slotOfKey } from '../../../../shared/slots.ts';
import { monotonicClock } from '../../../kit/system-clock.ts';
import { printableKeyName } from '../../../servers/redis/keys/key-name.ts';
import { ReplicationCommandCursor } from '../../../servers/redis/replication/command-cursor.ts';
import {
  commandKeys,
  commandKind,
  searchCommandOf,
  writesOnlyFirstKey,
} from '../../../servers/redis/replication/commands.ts';
import type { ReplicationOffsetProbe, StreamReceiver } from '../../../servers/redis/replication/stream-receiver.ts';
import type { BusyKeys } from './busy-keys.ts';

/** A stream that is joined in the middle tells its database only with its next SELECT. */
export const UNKNOWN_DATABASE = -1;

export interface LogPosition extends ReplicationPosition {
  readonly database: number;
}

export interface LogListener {
  readonly busy: BusyKeys;
  changed(database: string, key: string): void;
  /** Keys may have changed that the log does not name. */
  lostTrack(): void;
  definitionsChanged(): void;
  /** Null unless the keys come from a single server, and go to a cluster. */
  readonly crossedSlots: ((example: () => string) => void) | null;
}

/** An expiry is replicated as one of these. */
const REMOVALS: ReadonlySet<string> = new Set(['DEL', 'UNLINK', 'HDEL']);

export class ShardLog implements StreamReceiver {
  confirmedMs = 0;
  /** The same time on the monotonic clock. */
  readUpToMs = -Infinity;
  clientWrites = 0;
  position: ReplicationPosition | null = null;
  /** Where the last whole command ends. */
  #commandEnd = 0;
  #database = UNKNOWN_DATABASE;
  #space = String(UNKNOWN_DATABASE);
  #cursor = new ReplicationCommandCursor();
  #probes: (ReplicationOffsetProbe & { readonly monotonicMs: number })[] = [];
  /** Null outside a transaction, and empty before its first key. */
  #transactionKey: Buffer | null = null;
  readonly #node: string;
  readonly #listener: LogListener;

  constructor(node: string, listener: LogListener, saved: LogPosition | undefined) {
    this.#node = node;
    this.#listener = listener;
    if (saved) this.#startAt(saved, saved.database);
  }

  /** Null until it has begun. */
  get checkpoint(): LogPosition | null {
    return this.position && { ...this.position, offset: this.#commandEnd, database: this.#database };
  }

  begin(position: ReplicationPosition): void {
    this.#startAt(position, UNKNOWN_DATABASE);
    this.#listener.lostTrack();
  }

  /** The target may have values that the failover has rolled back, and no log names those. */
  failOver(replicationId: string, fork: ReplicationPosition): void {
    this.begin({ replicationId, offset: Math.min(fork.offset, this.#commandEnd) });
  }

  #startAt({ replicationId, offset }: ReplicationPosition, database: number): void {
    [this.position, this.#commandEnd, this.#probes] = [{ replicationId, offset }, offset, []];
    [this.#cursor, this.#transactionKey] = [new ReplicationCommandCursor(), null];
    this.#select(database);
  }

  #select(database: number): void {
    [this.#database, this.#space] = [database, String(database)];
  }

  probed(probe: ReplicationOffsetProbe): void {
    if (probe.replicationId !== this.position?.replicationId) return;
    this.#probes.push({ ...probe, monotonicMs: monotonicClock.now() - (probe.answeredMs - probe.askedMs) });
    this.#confirm();
  }

  #confirm(): void {
    while (this.#probes[0] && this.#probes[0].offset <= this.#commandEnd)
      ({ askedMs: this.confirmedMs, monotonicMs: this.readUpToMs } = this.#probes.shift()!);
  }

  behind(nowMs: number): { readonly bytes: number; readonly ms: number } {
    const [oldest, newest] = [this.#probes[0], this.#probes.at(-1)];
    return oldest
      ? { bytes: newest!.offset - this.position!.offset, ms: nowMs - oldest.answeredMs }
      : { bytes: 0, ms: 0 };
  }

  receive(lent: Buffer): void {
    const [cursor, { replicationId, offset }] = [this.#cursor, this.position!];
    this.position = { replicationId, offset: offset + lent.length };
    const bytes = cursor.begin(Buffer.from(lent));
    for (const start = this.position.offset - bytes.length; cursor.next();) {
      this.#commandEnd = start + cursor.to;
      if (writesOnlyFirstKey(cursor.name)) this.#takeSingleKey(bytes);
      else this.#takeCommand();
    }
    this.#confirm();
  }

  /** Nearly all commands go this way, which decodes nothing. */
  #takeSingleKey(bytes: Buffer): void {
    const { name, argumentFrom, argumentTo } = this.#cursor;
    const key = bytes.toString('latin1', argumentFrom, argumentTo);
    if (this.#listener.busy.has(key) || (this.#transactionKey && this.#listener.crossedSlots)) return this.#takeKeys();
    if (name !== 'HDEL') this.clientWrites += 1;
    this.#listener.changed(this.#space, key);
  }

  #takeCommand(): void {
    const { name } = this.#cursor;
    const kind = commandKind(name);
    if (name === 'SELECT') this.#select(Number(this.#cursor.words()[1]));
    else if (kind === 'control') this.#transactionKey = name === 'MULTI' ? Buffer.alloc(0) : null;
    else if (name === 'FUNCTION' || searchCommandOf(name)) this.#listener.definitionsChanged();
    else if (kind === 'keys' || (kind === 'unknown' && this.#cursor.words().length > 1)) this.#takeKeys();
    else if (kind === 'slots' && String(this.#cursor.words()[1]).toUpperCase() === 'SETSLOT') return;
    // An unknown command without arguments may be a FLUSHALL that was renamed.
    else if (kind !== 'message' && kind !== 'read' && kind !== 'functions') this.#listener.lostTrack();
  }

  #takeKeys(): void {
    const [{ name }, words, { busy, crossedSlots }] = [this.#cursor, this.#cursor.words(), this.#listener];
    const { writes, connected } = commandKeys(name, words, this.#database);
    if (!REMOVALS.has(name)) this.clientWrites += 1;
    for (const write of writes) {
      const origin = { node: this.#node, offset: this.#commandEnd, name, connected };
      if (!busy.take(write, origin)) this.#listener.changed(String(write.database), write.key.toString('latin1'));
    }
    const mayBeExpiry = REMOVALS.has(name) && writes.length === 1;
    if (!crossedSlots || mayBeExpiry || writes.length === 0 || commandKind(name) === 'unknown') return;
    const earlier = this.#transactionKey?.length ? [this.#transactionKey] : [];
    const [first, ...others] = [...earlier, ...writes.map(({ key }) => key), ...connected];
    if (this.#transactionKey) this.#transactionKey = first!;
    const other = others.find((key) => slotOfKey(key) !== slotOfKey(first!));
    if (other)
      crossedSlots(
        () => `${earlier.length > 0 ? 'MULTI' : name} ${[first!, other].map((key) => printableKeyName(key)).join(' ')}`,
      );
  }
}
