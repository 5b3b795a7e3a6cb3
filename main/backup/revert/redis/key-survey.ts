// The first reading of the stream: which keys have to be replayed. Those are the ones that the mistake wrote to, and every key that a
// command such as RENAME or SUNIONSTORE connects with them.

import { redisShape } from '../../activity/write-shapes.ts';
import { MIGRATION_WITHIN_MS } from '../../redis/replay/history.ts';
import { pathsOverlap } from '../paths.ts';
import { meetsRule, type RedisSelection } from '../selection.ts';
import { WriteIndex, asBuffer } from '../write-index.ts';
import { involvedKeys, isFlush, keyWrites, kindOfCommand, readsUnnamedKeys, type KeyWrite } from './commands.ts';
import type { StreamCommand } from './stream-reader.ts';

export const KEY_TABLES = `
  CREATE TABLE needed (key BLOB PRIMARY KEY) WITHOUT ROWID;
  CREATE TABLE links (one BLOB, other BLOB, PRIMARY KEY (one, other)) WITHOUT ROWID;
  CREATE TABLE migrations (key BLOB, shard INTEGER, atMs INTEGER);
  CREATE INDEX migrations_by_key ON migrations (key);
  CREATE TABLE present (db INTEGER, key BLOB, PRIMARY KEY (db, key)) WITHOUT ROWID;
  CREATE TABLE begun (subject INTEGER PRIMARY KEY, db INTEGER, key BLOB, position INTEGER);`;

export class KeySurvey {
  /** Selected writes before this position are left out. */
  fromPosition = 0;
  leftOut = 0;
  isEmpty = true;
  readonly #index: WriteIndex;
  readonly #selection: RedisSelection;
  readonly #newest: number[] = [];
  #hasFlush = false;
  #hasMigrations = false;
  #needsAll = false;

  constructor(index: WriteIndex, selection: RedisSelection) {
    this.#index = index;
    this.#selection = selection;
  }

  meetsRules(command: StreamCommand): boolean {
    const { name, words, atMs, position } = command;
    const write = {
      atMs,
      kind: kindOfCommand(command),
      shape: () => redisShape(name, words),
      value: () => writtenValue(command),
    };
    return position >= this.fromPosition && this.#selection.rules.some((rule) => meetsRule(rule, write));
  }

  isSelected(command: StreamCommand, { key, database, paths }: KeyWrite): boolean {
    const { hasKey, fields } = this.#selection;
    return (
      this.meetsRules(command) &&
      hasKey(key, database) &&
      (fields?.some((field) => paths.some((path) => pathsOverlap(field, path))) ?? true)
    );
  }

  /** A key that moves to another shard is restored there and deleted here. Neither is a change. */
  isMigration({ name, words, atMs }: StreamCommand, shard: number): boolean {
    if (name !== 'DEL' || !this.#hasMigrations) return name === 'RESTORE-ASKING';
    const nearest = this.#index.sql(
      'SELECT shard FROM migrations WHERE key = ?1 AND abs(atMs - ?2) <= ?3 ORDER BY abs(atMs - ?2)',
    );
    return (nearest.get(words[1]!, atMs, MIGRATION_WITHIN_MS)?.[0] ?? shard) !== shard;
  }

  isNeeded(key: Buffer): boolean {
    if (this.#needsAll || (this.#hasFlush && this.#selection.hasKey(key))) return true;
    return this.#index.sql('SELECT 1 FROM needed WHERE key = ?').get(key) !== undefined;
  }

  /** `most`: only so many of the newest writes are wanted. */
  take(command: StreamCommand, shard: number, most: number | undefined): void {
    const { name, words, atMs } = command;
    if (name === 'RESTORE-ASKING') {
      this.#hasMigrations = true;
      return void this.#index.sql('INSERT INTO migrations VALUES (?, ?, ?)').run(words[1]!, shard, atMs);
    }
    if (isFlush(command)) {
      if (this.meetsRules(command)) [this.#hasFlush, this.isEmpty] = [true, false];
      return;
    }
    const [first, ...others] = involvedKeys(command);
    for (const other of others)
      this.#index.sql('INSERT OR IGNORE INTO links VALUES (?1, ?2), (?2, ?1)').run(first!, other);
    this.#needsAll ||= readsUnnamedKeys(command);
    if (!this.meetsRules(command)) return;
    for (const { key, database } of keyWrites(command).filter((write) => this.isSelected(command, write))) {
      this.isEmpty = false;
      this.#need(key);
      this.#index.add(database, key);
      if (most !== undefined && this.#newest.push(command.position) > 2 * most) this.#keepNewest(most);
    }
  }

  end(most: number | undefined): void {
    if (most !== undefined) this.#keepNewest(most);
    if (this.leftOut > 0) this.fromPosition = this.#newest[0]!;
    for (const [key] of this.#index.rows<[Uint8Array]>('SELECT DISTINCT one FROM links'))
      if (this.isNeeded(asBuffer(key))) this.#need(asBuffer(key));
    this.#index
      .sql(
        `WITH RECURSIVE reached (key) AS (SELECT one FROM links JOIN needed ON one = key UNION SELECT other FROM links JOIN reached ON one = key)
         INSERT OR IGNORE INTO needed SELECT key FROM reached`,
      )
      .run();
  }

  #need(key: Buffer): void {
    this.#index.sql('INSERT OR IGNORE INTO needed VALUES (?)').run(key);
  }

  #keepNewest(most: number): void {
    this.leftOut += this.#newest.sort((a, b) => a - b).splice(0, this.#newest.length - most).length;
  }
}

/** The first value of a command that sets one; otherwise empty. */
export function writtenValue({ name, words }: StreamCommand): Buffer {
  return (name.includes('SET') && words[/^(?:SET|MSET|GETSET)$/.test(name) ? 2 : 3]) || Buffer.alloc(0);
}
