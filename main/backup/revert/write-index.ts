// The writes of a stream, grouped by document or key. They lie in a temporary SQLite file, so that memory does not grow with the size of
// the mistake. SQLite unlinks that file as it opens it, so nothing stays behind after a kill.

import { DatabaseSync, type StatementSync } from 'node:sqlite';
import { limits } from '../../../shared/limits.ts';
import type { FieldPath } from './paths.ts';

export interface IndexedWrite {
  readonly position: number;
  readonly atMs: number;
  /** MongoDB: the cluster time. */
  readonly moment: string;
  /** See `RevertRule.offset`. */
  readonly offset: number;
  readonly operation: string;
  readonly isSelected: boolean;
  readonly body: Buffer | null;
}

export interface IndexedRevertSubject {
  readonly number: number;
  readonly container: number;
  readonly id: Buffer;
  /** In their order. */
  readonly writes: readonly IndexedWrite[];
}

const SCHEMA = `
  PRAGMA journal_mode = OFF;
  PRAGMA cache_size = -8000;
  CREATE TABLE subjects (number INTEGER PRIMARY KEY, container INTEGER, id BLOB, UNIQUE (container, id));
  CREATE TABLE writes (subject INTEGER, position INTEGER, atMs INTEGER, moment TEXT, offset INTEGER, operation TEXT, isSelected INTEGER, body BLOB);
  CREATE INDEX writes_in_order ON writes (subject, position);
  CREATE TABLE deferred (container INTEGER, id BLOB);
  CREATE TABLE touches (subject INTEGER, path TEXT, position INTEGER, PRIMARY KEY (subject, path)) WITHOUT ROWID;
  BEGIN;`;
/** With 100,000 ids in it, one of 80 others costs a query. With a million, one of nine does. */
const FILTER_BYTES = 1024 * 1024;

type WriteRow = [number, number, Uint8Array, number | null, number, string, number, string, number, Uint8Array | null];

export const asBuffer = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);

/** FNV-1a. It is taken of every `_id` in a backup, and a call into zlib costs more than these few bytes. */
function hashOf(id: Buffer): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < id.length; at += 1) hash = Math.imul(hash ^ id[at]!, 0x01000193);
  return hash >>> 0;
}

/** One bit for each hash of an id. It spares a query for nearly every document or key that the mistake left alone. */
export class IdFilter {
  readonly #bits = new Uint8Array(FILTER_BYTES);

  add(id: Buffer): void {
    const hash = hashOf(id);
    this.#bits[(hash >>> 3) % FILTER_BYTES]! |= 1 << (hash & 7);
  }

  mayHave(id: Buffer): boolean {
    const hash = hashOf(id);
    return (this.#bits[(hash >>> 3) % FILTER_BYTES]! & (1 << (hash & 7))) !== 0;
  }
}

export class RevertWriteIndex implements Disposable {
  /** Subjects are numbered from 1, in the order in which they were added. */
  size = 0;
  #followed = 0;
  readonly #database = new DatabaseSync('');
  readonly #statements = new Map<string, StatementSync>();
  readonly #filter = new IdFilter();

  constructor(moreTables = '') {
    this.#database.exec(SCHEMA + moreTables);
  }

  /** Its rows are arrays. */
  sql(text: string): StatementSync {
    if (!this.#statements.has(text)) {
      this.#statements.set(text, this.#database.prepare(text));
      this.#statements.get(text)!.setReturnArrays(true);
    }
    return this.#statements.get(text)!;
  }

  rows<Row>(text: string, ...values: readonly (number | string | Buffer)[]): Iterable<Row> {
    return this.sql(text).iterate(...values) as Iterable<Row>;
  }

  find(container: number, id: Buffer): number | undefined {
    if (!this.#filter.mayHave(id)) return undefined;
    return this.sql('SELECT number FROM subjects WHERE container = ? AND id = ?').get(container, id)?.[0] as
      | number
      | undefined;
  }

  /** Returns its number, also if it was known. */
  add(container: number, id: Buffer): number {
    return this.find(container, id) ?? this.#insert((this.size += 1), container, id);
  }

  /** It gets its number, and so its turn, only with `addDeferred`. */
  defer(container: number, id: Buffer): void {
    this.sql('INSERT INTO deferred VALUES (?, ?)').run(container, id);
  }

  addDeferred(): void {
    for (const [container, id] of this.rows<[number, Uint8Array]>('SELECT * FROM deferred'))
      this.add(container, asBuffer(id));
  }

  /** For the later writes to a subject that the index does not hold. Its number is negative, so that no batch has it. */
  follow(container: number, id: Buffer): number {
    return this.find(container, id) ?? this.#insert((this.#followed -= 1), container, id);
  }

  #insert(number: number, container: number, id: Buffer): number {
    this.#filter.add(id);
    this.sql('INSERT INTO subjects VALUES (?, ?, ?)').run(number, container, id);
    return number;
  }

  /** Returns the id of its row. */
  addWrite(subject: number, { position, atMs, moment, offset, operation, isSelected, body }: IndexedWrite): number {
    const insert = this.sql('INSERT INTO writes VALUES (?, ?, ?, ?, ?, ?, ?, ?)');
    return Number(
      insert.run(subject, position, atMs, moment, offset, operation, Number(isSelected), body).lastInsertRowid,
    );
  }

  touch(subject: number, paths: readonly FieldPath[], position: number): void {
    const upsert = this.sql(
      'INSERT INTO touches VALUES (?, ?, ?) ON CONFLICT DO UPDATE SET position = max(position, excluded.position)',
    );
    for (const path of paths) upsert.run(subject, path, position);
  }

  touchesOf(subject: number): Map<FieldPath, number> {
    return new Map(
      this.sql('SELECT path, position FROM touches WHERE subject = ?').all(subject) as unknown as [FieldPath, number][],
    );
  }

  /** The next subjects after that number: at most `most`, and fewer if they are large. */
  batchAfter(after: number, most: number): readonly IndexedRevertSubject[] {
    return this.#batchOf(this.#rowsOf(after + 1, after + Math.min(most, limits.revertBatchSubjects)));
  }

  /** The subjects with these numbers, in this order, or the first of them if they are large. */
  subjectsOf(numbers: readonly number[]): readonly IndexedRevertSubject[] {
    const rowsOf = this.#rowsOf.bind(this);
    function* rows(): Generator<WriteRow> {
      for (let [from, to] = [0, 1]; to <= numbers.length; to += 1) {
        if (numbers[to] === numbers[to - 1]! + 1) continue;
        yield* rowsOf(numbers[from]!, numbers[to - 1]!);
        from = to;
      }
    }
    return this.#batchOf(rows());
  }

  #rowsOf(first: number, last: number): Iterable<WriteRow> {
    return this.rows<WriteRow>(
      `SELECT number, container, id, position, atMs, moment, offset, operation, isSelected, body FROM subjects LEFT JOIN writes ON subject = number
       WHERE number >= ? AND number <= ? ORDER BY number, position, writes.rowid`,
      first,
      last,
    );
  }

  #batchOf(rows: Iterable<WriteRow>): readonly IndexedRevertSubject[] {
    const batch: (IndexedRevertSubject & { readonly writes: IndexedWrite[] })[] = [];
    let bytes = 0;
    for (const [number, container, id, position, atMs, moment, offset, operation, isSelected, body] of rows) {
      if (batch.at(-1)?.number !== number) {
        if (bytes > limits.revertBatchBytes) break;
        batch.push({ number, container, id: asBuffer(id), writes: [] });
      }
      if (position === null) continue;
      batch.at(-1)!.writes.push({
        position,
        atMs,
        moment,
        offset,
        operation,
        isSelected: isSelected === 1,
        body: body && asBuffer(body),
      });
      bytes += body?.length ?? 0;
    }
    return batch;
  }

  [Symbol.dispose](): void {
    this.#database.close();
  }
}
