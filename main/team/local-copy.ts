// This machine's copy of the history, in one SQLite file: its own signed batches, and what it has read of other consoles. All processes of the
// machine use it at once, so a chain is extended only inside a transaction.

import { closeSync, mkdirSync, renameSync } from 'node:fs';
import { dirname } from 'node:path';
import { DatabaseSync, type SQLInputValue, type StatementSync } from 'node:sqlite';
import { openRegularFileSync } from '../kit/files/plain-file.ts';
import { newerVersionError } from '../kit/files/stored-version.ts';

const VERSION = 1;

const SCHEMA = [
  // This console's chain for each connection. The place and the wrapped key are JSON.
  `CREATE TABLE own (
    profile TEXT PRIMARY KEY, consoleId TEXT, publicKey TEXT, privateKey TEXT, place TEXT, placeReadMs INTEGER,
    wrappedKey TEXT, dataKey BLOB)`,
  // How much of each local log is in a batch. A log of another connection has isOurs = 0.
  `CREATE TABLE sent (
    profile TEXT, kind TEXT, name TEXT, bytes INTEGER, lines INTEGER, isOurs INTEGER, hasHashes INTEGER, PRIMARY KEY (profile, kind, name)) WITHOUT ROWID`,
  // What this console has posted. A line waits for a batch while isNew = 1, and the last of each log stays.
  `CREATE TABLE posted (profile TEXT, kind TEXT, name TEXT, line TEXT, isNew INTEGER)`,
  // The other consoles. trust is an operator's decision, which overrules knowsKey.
  `CREATE TABLE consoles (
    id TEXT PRIMARY KEY, profile TEXT, operator TEXT, machine TEXT, firstSeenMs INTEGER, writtenMs INTEGER, number INTEGER,
    knowsKey INTEGER, trust INTEGER, isFollowed INTEGER)`,
  // Only the batches of this console have a row in lines.
  `CREATE TABLE batches (console TEXT, number INTEGER, hash TEXT, bytes INTEGER, PRIMARY KEY (console, number)) WITHOUT ROWID`,
  `CREATE TABLE lines (hash TEXT PRIMARY KEY, line TEXT)`,
  // The highest number that a console's files name, also those that could not be read.
  `CREATE TABLE listed (console TEXT PRIMARY KEY, number INTEGER)`,
  `CREATE TABLE pieces (id INTEGER PRIMARY KEY, kind TEXT, name TEXT, console TEXT, number INTEGER, start INTEGER, lines TEXT)`,
  `CREATE INDEX pieces_by_log ON pieces (kind, name, console)`,
  `CREATE TABLE beats (
    console TEXT, run TEXT, number INTEGER, heardMs INTEGER, writtenMs INTEGER, progress TEXT, isGone INTEGER, PRIMARY KEY (console, run))`,
  // Deriving a key from a passphrase takes a third of a second, so the key of another console is derived once.
  `CREATE TABLE keys (console TEXT, wrapped TEXT, key BLOB, PRIMARY KEY (console, wrapped))`,
  `PRAGMA user_version = ${VERSION}`,
].join(';');

const BUSY_MS = 2000;
/** SQLite's codes for a file that is broken, or none of its own. */
const DAMAGED = [11, 26];

export class LocalCopy {
  readonly #database: DatabaseSync;
  readonly #statements = new Map<string, StatementSync>();

  /** A damaged file is set aside: the journals and the stores have all that it held. Throws `damaged` for one of a newer version. */
  static open(path: string): LocalCopy {
    try {
      return new LocalCopy(path);
    } catch (error) {
      if (!DAMAGED.includes((error as { errcode?: number }).errcode ?? 0)) throw error;
      renameSync(path, `${path}.damaged`);
      return new LocalCopy(path);
    }
  }

  private constructor(path: string) {
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    closeSync(openRegularFileSync(path, { to: 'append' })); // SQLite would make it readable to everybody
    this.#database = new DatabaseSync(path, { timeout: BUSY_MS });
    const version = (): number => this.get<{ user_version: number }>('PRAGMA user_version')!.user_version;
    try {
      if (version() > VERSION) throw newerVersionError(path);
      this.#database.exec('PRAGMA journal_mode = WAL');
      if (version() === 0) this.transaction(() => version() === 0 && this.#database.exec(SCHEMA));
    } catch (error) {
      this.#database.close();
      throw error;
    }
  }

  all<Row>(sql: string, ...values: SQLInputValue[]): Row[] {
    return this.#prepared(sql).all(...values) as Row[];
  }

  get<Row>(sql: string, ...values: SQLInputValue[]): Row | undefined {
    return this.#prepared(sql).get(...values) as Row | undefined;
  }

  /** Returns the number of rows that it changed. */
  run(sql: string, ...values: SQLInputValue[]): number {
    return Number(this.#prepared(sql).run(...values).changes);
  }

  transaction<Result>(work: () => Result): Result {
    this.#database.exec('BEGIN IMMEDIATE');
    try {
      const result = work();
      this.#database.exec('COMMIT');
      return result;
    } finally {
      if (this.#database.isTransaction) this.#database.exec('ROLLBACK');
    }
  }

  close(): void {
    this.#database.close();
  }

  #prepared(sql: string): StatementSync {
    if (!this.#statements.has(sql)) this.#statements.set(sql, this.#database.prepare(sql));
    return this.#statements.get(sql)!;
  }
}
