// Rewrites the history of a shard for the ordinary replay. It keeps only the needed keys, and adds a COPY of a key before and after each
// selected write. The copies are then read from the result. No key expires during a replay, so they hold exactly what was there.

import { limits } from '../../../../shared/limits.ts';
import { encodeRespCommands } from '../../../servers/redis/wire/resp.ts';
import type { ReplicationFrame } from '../../redis/stream/frames.ts';
import type { ReplicatedCommand } from '../../redis/decoder/command-reader.ts';
import type { KeyWrite } from '../../../servers/redis/replication/commands.ts';
import { formatExpiryArgument } from '../../../servers/redis/rdb/restore-payload.ts';
import { readRdbAsDumpPayloads, type DumpedRdbEntry } from '../../redis/values/read-keys.ts';
import { RedisValue, redisKindOfRdbType } from '../../redis/values/redis-value.ts';
import type { OpenedBackup } from '../../set/open-set.ts';
import { RevertWriteIndex, asBuffer, type IndexedWrite } from '../write-index.ts';
import type { RedisValueWithExpiry } from './key-value.ts';
import { RevertKeyCollector } from './key-survey.ts';
import { COPY_ANY_VALUE_SCRIPT, withSampleTime } from '../../redis/replay/own-scripts.ts';

type Words = readonly (string | Buffer)[];

/** Followed by the row of the index that the copy belongs to. */
const COPY_PREFIX = '\0marsad-revert\0';
/** Ends the name of a copy that holds the DUMP of the value. */
const DUMPED = ' dumped';

/** The operation of a row that holds a value before a change. The next row holds the value after it. */
export const BEFORE_IMAGE_OP = 'before';
export const BEFORE_EXPIRY_IMAGE_OP = 'before-expiry';

export interface KeySnapshotScriptOptions {
  readonly index: RevertWriteIndex;
  readonly survey: RevertKeyCollector;
  /** Selected writes to a key that follow each other share one pair of copies. */
  readonly joins: boolean;
  /** A write that is no part of the mistake. */
  onOtherWrite(command: ReplicatedCommand, write: KeyWrite): void;
}

export class KeySnapshotScript {
  readonly #options: KeySnapshotScriptOptions;
  #database = 0;
  /** Until then the plain COPY does, which is faster than a script. */
  #mayHoldOpaque = false;

  constructor(options: KeySnapshotScriptOptions) {
    this.#options = options;
    options.index.sql('DELETE FROM present').run();
  }

  *restore({ database, key, expiresAtMs, dump }: DumpedRdbEntry): Generator<Words> {
    this.#notePresent(database, key);
    this.#mayHoldOpaque ||= new RedisValue(dump).isOpaque;
    yield* this.#in(database, ['RESTORE', key, formatExpiryArgument(expiresAtMs ?? 0), dump, 'ABSTTL']);
  }

  *takeAll(commands: readonly ReplicatedCommand[]): Generator<Words> {
    for (const command of commands) yield* this.#take(command);
  }

  *#take(command: ReplicatedCommand): Generator<Words> {
    const { index, survey, onOtherWrite } = this.#options;
    const { name, kind, words, database, writes, connected } = command;
    if (kind === 'flush') {
      // A real flush would delete the copies, too.
      const only = name === 'FLUSHDB' ? database : -1;
      for (const [db, key] of index.rows<[number, Uint8Array]>(
        'SELECT db, key FROM present WHERE ?1 IN (db, -1)',
        only,
      )) {
        const write: KeyWrite = { database: db, key: asBuffer(key), effect: 'delete', members: [], words };
        yield* this.#write(command, [write], db, ['DEL', write.key]);
      }
      index.sql('DELETE FROM present WHERE ?1 IN (db, -1)').run(only);
    } else if (kind === 'swap') {
      const both = [Number(words[1]), Number(words[2])];
      index
        .sql('INSERT OR IGNORE INTO present SELECT ?1 + ?2 - db, key FROM present WHERE db IN (?1, ?2)')
        .run(...both);
      const swapped = Array.from(
        index.rows<[number, Uint8Array]>('SELECT db, key FROM present WHERE db IN (?1, ?2)', ...both),
        ([db, key]): KeyWrite => ({ database: db, key: asBuffer(key), effect: 'replace', members: [], words }),
      );
      yield* this.#write(command, swapped, database, words);
    } else {
      const isConnected = connected.some((key) => survey.isNeeded(key));
      const needed: KeyWrite[] = [];
      for (const write of writes) {
        if (isConnected || survey.isNeeded(write.key)) needed.push(write);
        else if (!survey.isMigration(command, write.key)) onOtherWrite(command, write);
      }
      if (needed.length === 0) return;
      for (const write of needed) this.#notePresent(write.database, write.key);
      // The other keys of an MSETNX would be stale here, and make it fail.
      const own =
        needed.length === writes.length ? words : [words[0]!, ...needed.flatMap((write) => write.words.slice(1))];
      this.#mayHoldOpaque ||= name.startsWith('RESTORE')
        ? new RedisValue(words[3]!).isOpaque
        : kind === 'unknown' || /^V|\./.test(name);
      yield* this.#write(command, needed, database, withSampleTime(name, words, command.atMs) ?? own);
    }
  }

  *end(): Generator<Words> {
    const { index } = this.#options;
    for (const [subject, database, key, position] of index.rows<[number, number, Uint8Array, number]>(
      'SELECT * FROM begun',
    ))
      yield* this.#copy(subject, { database, key: asBuffer(key) }, { position });
    index.sql('DELETE FROM begun').run();
  }

  *#write(command: ReplicatedCommand, writes: readonly KeyWrite[], selected: number, words: Words): Generator<Words> {
    const { index, survey, joins, onOtherWrite } = this.#options;
    const { name, position, offset, atMs, mayBeExpiry } = command;
    const ending = new Map<number, KeyWrite>();
    for (const write of writes) {
      const { database, key } = write;
      const isMigration = survey.isMigration(command, key);
      const isSelected = !isMigration && survey.isSelected(command, write);
      const subject = isSelected ? index.add(database, key) : index.find(database, key);
      if (subject === undefined || ending.has(subject)) continue;
      const begunAt = index.sql('DELETE FROM begun WHERE subject = ? RETURNING position').get(subject)?.[0] as
        | number
        | undefined;
      const isJoined = isSelected && joins && !mayBeExpiry;
      if (begunAt !== undefined && !isJoined) yield* this.#copy(subject, write, { position: begunAt });
      // A key that expires after the mistake may do so because of it.
      const isCopied = isSelected || (mayBeExpiry && !isMigration && joins && this.#wasSelectedLast(subject));
      if (isCopied && (begunAt === undefined || !isJoined))
        yield* this.#copy(subject, write, {
          position,
          atMs,
          isSelected,
          operation: mayBeExpiry ? BEFORE_EXPIRY_IMAGE_OP : BEFORE_IMAGE_OP,
        });
      if (isJoined) index.sql('INSERT INTO begun VALUES (?, ?, ?, ?)').run(subject, database, key, position);
      else if (isCopied) ending.set(subject, write);
      else if (!isMigration) onOtherWrite(command, write);
    }
    yield* this.#in(selected, words);
    for (const [subject, write] of ending) yield* this.#copy(subject, write, { position, offset, operation: name });
  }

  #wasSelectedLast(subject: number): boolean {
    return (
      this.#options.index
        .sql('SELECT isSelected FROM writes WHERE subject = ? ORDER BY position DESC, rowid DESC LIMIT 1, 1')
        .get(subject)?.[0] === 1
    );
  }

  #copy(
    subject: number,
    { database, key }: Pick<KeyWrite, 'database' | 'key'>,
    write: Partial<IndexedWrite>,
  ): Generator<Words> {
    const row = this.#options.index.addWrite(subject, {
      position: 0,
      atMs: 0,
      moment: '',
      offset: 0,
      operation: '',
      isSelected: true,
      body: null,
      ...write,
    });
    const copy = `${COPY_PREFIX}${row}`;
    return this.#in(
      database,
      this.#mayHoldOpaque ? ['EVAL', COPY_ANY_VALUE_SCRIPT, '3', key, copy, copy + DUMPED] : ['COPY', key, copy],
    );
  }

  #notePresent(database: number, key: Buffer): void {
    this.#options.index.sql('INSERT OR IGNORE INTO present VALUES (?, ?)').run(database, key);
  }

  *#in(database: number, words: Words): Generator<Words> {
    if (database !== this.#database) yield ['SELECT', String((this.#database = database))];
    yield words;
  }
}

export function* arrivalsOf(commands: Iterable<Words>, atMs: number): Generator<ReplicationFrame> {
  const held: Words[] = [];
  let bytes = 0;
  for (const command of commands) {
    held.push(command);
    bytes += command.reduce((sum, { length }) => sum + length, 0);
    if (bytes < limits.revertArrivalBytes) continue;
    yield { atMs, bytes: encodeRespCommands(held.splice(0)) };
    bytes = 0;
  }
  if (held.length > 0) yield { atMs, bytes: encodeRespCommands(held) };
}

const EXPIRY_BYTES = 8;

/** By the RDB type of its value. */
export const mayBeQueue = (type: number): boolean => ['list', 'zset', 'stream'].includes(redisKindOfRdbType(type));

/**
 * Puts the copies in the result of the replay into their rows. A row without one stands for a key that did not exist. Returns the subjects
 * that may be queues.
 */
export async function collectKeySnapshots(
  set: OpenedBackup,
  index: RevertWriteIndex,
  signal: AbortSignal,
): Promise<ReadonlySet<number>> {
  const queues = new Set<number>();
  const isCopy = (key: Buffer): boolean => key.toString('latin1', 0, COPY_PREFIX.length) === COPY_PREFIX;
  for (const { file } of set.manifest.redis!.shards) {
    for await (const { key, expiresAtMs, dump } of readRdbAsDumpPayloads(set, file, isCopy, signal)) {
      const name = key.toString('latin1', COPY_PREFIX.length);
      const body = Buffer.concat([
        Buffer.alloc(EXPIRY_BYTES),
        name.endsWith(DUMPED) ? new RedisValue(dump).bytes! : dump,
      ]);
      body.writeDoubleLE(expiresAtMs ?? 0);
      const row = Number.parseInt(name, 10);
      index.sql('UPDATE writes SET body = ? WHERE rowid = ?').run(body, row);
      if (mayBeQueue(dump[0]!))
        queues.add(index.sql('SELECT subject FROM writes WHERE rowid = ?').get(row)![0] as number);
    }
  }
  return queues;
}

export function keySnapshotValue({ body }: IndexedWrite): RedisValueWithExpiry | null {
  return body && { content: new RedisValue(body.subarray(EXPIRY_BYTES)), expiresAtMs: body.readDoubleLE() || null };
}
