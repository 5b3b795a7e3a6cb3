// The first reading of the stream: which keys have to be replayed. Those are the ones that the mistake wrote to, and every key that a
// command such as RENAME or SUNIONSTORE connects with them.

import type { ReplicatedCommand } from '../../redis/decoder/command-reader.ts';
import { readsKeysByPattern, type KeyWrite } from '../../../servers/redis/replication/commands.ts';
import { KEY_MIGRATION_WINDOW_MS } from '../../redis/replay/history.ts';
import { pathsOverlap } from '../paths.ts';
import { matchesRevertRule, type RedisRevertSelection } from '../selection.ts';
import { IdFilter, RevertWriteIndex, asBuffer } from '../write-index.ts';
import { pathsOfKeyWrite } from './key-paths.ts';
import { commandWriteKind, shapeOfCommand } from '../ledger/redis-writes.ts';

export const REVERT_KEY_TABLES_SQL = `
  CREATE TABLE needed (key BLOB PRIMARY KEY) WITHOUT ROWID;
  CREATE TABLE links (one BLOB, other BLOB, PRIMARY KEY (one, other)) WITHOUT ROWID;
  CREATE TABLE migrations (key BLOB, shard INTEGER, atMs INTEGER);
  CREATE INDEX migrations_by_key ON migrations (key);
  CREATE TABLE present (db INTEGER, key BLOB, PRIMARY KEY (db, key)) WITHOUT ROWID;
  CREATE TABLE begun (subject INTEGER PRIMARY KEY, db INTEGER, key BLOB, position INTEGER);
  CREATE TABLE restores (subject INTEGER, position INTEGER, expiresAtMs REAL, dump BLOB, PRIMARY KEY (subject, position));
  CREATE TABLE edits (subject INTEGER, position INTEGER, effect TEXT, command BLOB);
  CREATE INDEX edits_in_order ON edits (subject, position);`;

export function meetsRevertRules(
  { rules, commands }: RedisRevertSelection,
  command: ReplicatedCommand,
  own?: KeyWrite,
): boolean {
  if (commands?.test(command.name) === false) return false;
  const write = {
    atMs: command.atMs,
    offset: command.offset,
    kind: commandWriteKind(command),
    session: String(own?.database),
    shape: () => shapeOfCommand(command, own),
  };
  return rules.some((rule) => matchesRevertRule(rule, write));
}

export class RevertKeyCollector {
  /** Selected writes before this position are left out. */
  fromPosition = 0;
  leftOut = 0;
  isEmpty = true;
  selectedWrites = 0;
  /** The keys that a flush took are needed only if `needWritten` or `needConnected` has named them. The others come straight from the backup. */
  partsFlushedKeys = false;
  readonly #index: RevertWriteIndex;
  readonly #selection: RedisRevertSelection;
  readonly #newest: number[] = [];
  /** The first flush of each database of each shard, by `${shard} ${database}`. FLUSHALL stands under the database -1. */
  readonly #firstFlushes = new Map<string, ReplicatedCommand>();
  readonly #needed = new IdFilter();
  /** The rules say the same of all keys in one database of a shard, and those follow each other in a backup. */
  #lastFlush: { shard: number; database: number; selected: ReplicatedCommand | undefined } | undefined;
  #hasFlush = false;
  #hasSwap = false;
  #lastSelectedMs = 0;
  #hasMigrations = false;
  #needsAll = false;

  constructor(index: RevertWriteIndex, selection: RedisRevertSelection) {
    this.#index = index;
    this.#selection = selection;
  }

  /** A flush has no `write`. */
  meetsRules(command: ReplicatedCommand, own?: KeyWrite): boolean {
    return command.position >= this.fromPosition && meetsRevertRules(this.#selection, command, own);
  }

  isSelected(command: ReplicatedCommand, write: KeyWrite): boolean {
    const { hasKey, fields } = this.#selection;
    return (
      this.meetsRules(command, write) &&
      hasKey(write.key, write.database) &&
      (fields?.some((field) => pathsOfKeyWrite(write).some((path) => pathsOverlap(field, path))) ?? true)
    );
  }

  /** A key that moves to another shard is restored there and deleted here. Neither is a change. */
  isMigration({ name, atMs, shard }: ReplicatedCommand, key: Buffer): boolean {
    if (name !== 'DEL' || !this.#hasMigrations) return name === 'RESTORE-ASKING';
    const nearest = this.#index.sql(
      'SELECT shard FROM migrations WHERE key = ?1 AND abs(atMs - ?2) <= ?3 ORDER BY abs(atMs - ?2)',
    );
    return (nearest.get(key, atMs, KEY_MIGRATION_WINDOW_MS)?.[0] ?? shard) !== shard;
  }

  isNeeded(key: Buffer): boolean {
    if (this.#needsAll || (this.#hasFlush && !this.partsFlushedKeys && this.#selection.hasKey(key))) return true;
    return this.#needed.mayHave(key) && this.#index.sql('SELECT 1 FROM needed WHERE key = ?').get(key) !== undefined;
  }

  /** Only the replay tells the moves of a migration from changes. */
  get needsReplay(): boolean {
    return !this.partsFlushedKeys || this.#hasMigrations || this.#index.sql('SELECT 1 FROM needed').get() !== undefined;
  }

  /** `most`: only so many of the newest writes are wanted. */
  take(command: ReplicatedCommand, most: number | undefined): void {
    const { name, words, atMs, shard, connected, writes } = command;
    if (name === 'RESTORE-ASKING') {
      this.#hasMigrations = true;
      return void this.#index.sql('INSERT INTO migrations VALUES (?, ?, ?)').run(words[1]!, shard, atMs);
    }
    // These may change any key. A history shows a swap, and a revert refuses both a swap and a script.
    if (command.kind === 'flush' || command.kind === 'swap' || command.kind === 'script') {
      if (this.meetsRules(command)) [this.#hasFlush, this.isEmpty, this.#lastSelectedMs] = [true, false, atMs];
      const place = `${shard} ${name === 'FLUSHDB' ? command.database : -1}`;
      if (command.kind !== 'flush') this.#hasSwap = true;
      else if (!this.#firstFlushes.has(place)) this.#firstFlushes.set(place, command);
      return;
    }
    for (const other of connected.slice(1))
      this.#index.sql('INSERT OR IGNORE INTO links VALUES (?1, ?2), (?2, ?1)').run(connected[0]!, other);
    this.#needsAll ||= readsKeysByPattern(name, words);
    for (const { key, database } of writes.filter((write) => this.isSelected(command, write))) {
      this.isEmpty = false;
      this.selectedWrites += 1;
      this.#lastSelectedMs = atMs;
      this.#need(key);
      this.#index.add(database, key);
      if (most !== undefined && this.#newest.push(command.position) > 2 * most) this.#keepNewest(most);
    }
  }

  /** Call it after the last `take`. */
  end(most: number | undefined): void {
    if (most !== undefined) this.#keepNewest(most);
    if (this.leftOut > 0) this.fromPosition = this.#newest[0]!;
    this.partsFlushedKeys = most === undefined && this.#hasFlush && !this.#hasSwap && !this.#needsAll;
  }

  /** For a second reading of the stream. Returns false once the command lies after the mistake. */
  needWritten({ atMs, name, words, writes }: ReplicatedCommand): boolean {
    if (atMs > this.#lastSelectedMs) return false;
    for (const key of name === 'RESTORE-ASKING' ? [words[1]!] : writes.map((write) => write.key))
      if (this.#selection.hasKey(key)) this.#need(key);
    return true;
  }

  /** The flush that took this key of a shard's backup, if it is part of the mistake. */
  selectedFlushOf(shard: number, database: number, key: Buffer): ReplicatedCommand | undefined {
    if (this.#lastFlush?.shard !== shard || this.#lastFlush.database !== database) {
      const [own, all] = [this.#firstFlushes.get(`${shard} ${database}`), this.#firstFlushes.get(`${shard} -1`)];
      const flush = own && own.position < (all?.position ?? Infinity) ? own : all;
      const isSelected =
        flush && this.meetsRules(flush, { database, key, effect: 'delete', members: [], words: flush.words });
      this.#lastFlush = { shard, database, selected: isSelected ? flush : undefined };
    }
    return this.#selection.hasKey(key, database) ? this.#lastFlush.selected : undefined;
  }

  /** Adds the keys that commands connect with the needed ones. */
  needConnected(): void {
    for (const [key] of this.#index.rows<[Uint8Array]>('SELECT DISTINCT one FROM links'))
      if (this.isNeeded(asBuffer(key))) this.#need(asBuffer(key));
    this.#index
      .sql(
        `WITH RECURSIVE reached (key) AS (SELECT one FROM links JOIN needed ON one = key UNION SELECT other FROM links JOIN reached ON one = key)
         INSERT OR IGNORE INTO needed SELECT key FROM reached`,
      )
      .run();
    for (const [key] of this.#index.rows<[Uint8Array]>('SELECT DISTINCT one FROM links'))
      this.#needed.add(asBuffer(key));
  }

  #need(key: Buffer): void {
    this.#needed.add(key);
    this.#index.sql('INSERT OR IGNORE INTO needed VALUES (?)').run(key);
  }

  #keepNewest(most: number): void {
    this.leftOut += this.#newest.sort((a, b) => a - b).splice(0, this.#newest.length - most).length;
  }
}
