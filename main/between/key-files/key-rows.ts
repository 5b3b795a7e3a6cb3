// Strings and hashes as CSV. An export has a row for each string and each field. A table without the column `value` has a hash in each row.

import { isUtf8 } from 'node:buffer';
import { csvRow, type CsvValue } from '../../../shared/writers/csv.ts';
import { RedisValue } from '../../backup/redis-data.ts';
import { appError } from '../../kit/app-error.ts';
import { CSV_DELIMITERS } from '../../servers/mongo/import/csv-layout.ts';
import { CsvSplitter, type CsvDialect, type CsvRecord } from '../../servers/mongo/import/csv-records.ts';
import { excerptOf, expiryInFile, parseExpiry, stringValueOf, type FileKey, type KeyFileParser } from './file-key.ts';

const COLUMNS = ['key', 'type', 'field', 'value', 'expiresAt', 'ttl'] as const;
type Column = (typeof COLUMNS)[number];

export const KEY_ROWS_HEADER = csvRow(COLUMNS.slice(0, -1));

/** No spreadsheet keeps these. */
const CONTROLS = /[^\P{Cc}\t\r\n]/u;

/** Null if CSV cannot hold the key exactly. */
export function keyRows(key: Buffer, value: RedisValue, expiresAtMs: number | null): string | null {
  const { kind } = value;
  if (kind !== 'string' && kind !== 'hash') return null;
  const rows =
    kind === 'string'
      ? [[Buffer.alloc(0), value.bytes!]]
      : Array.from(value.members, ([name, parts]) => [Buffer.from(name, 'latin1'), ...parts]);
  const [name, expiry] = [cellOf(key), expiresAtMs === null ? null : expiryInFile(expiresAtMs)];
  let text = '';
  for (const row of rows) {
    const cells = row.map(cellOf);
    if (name === null || cells.length > 2 || cells.includes(null)) return null;
    text += csvRow([name, kind, ...cells, expiry]);
  }
  return text;
}

function cellOf(bytes: Buffer): CsvValue {
  const text = bytes.toString();
  if (!isUtf8(bytes) || CONTROLS.test(text)) return null;
  // Without quotes, a BOM at the start of a row would be skipped.
  return text.startsWith('\uFEFF') ? { text } : { digits: text };
}

const plainName = (name: string): string => name.replaceAll(/[\s_-]/g, '').toLowerCase();
const columnOf = (name: string): Column | undefined => COLUMNS.find((each) => plainName(each) === plainName(name));

interface OpenHash extends Omit<FileKey, 'value'> {
  readonly members: Map<string, readonly Buffer[]>;
}

export class KeyRowParser implements KeyFileParser {
  readonly #nowMs: number;
  readonly #splitter: CsvSplitter;
  readonly #header: CsvRecord;
  readonly #names: readonly string[];
  readonly #columns: readonly (Column | undefined)[];
  #hash: OpenHash | undefined;

  /** `start` is the beginning of the file. Its header is the first line with a column `key`. */
  constructor(start: string, nowMs: number) {
    const newline = start.includes('\n') || !start.includes('\r') ? '\n' : '\r';
    const [found] = Object.values(CSV_DELIMITERS)
      .flatMap((delimiter) => {
        const records = [...new CsvSplitter({ delimiter, newline }).split(Buffer.from(start), true)].slice(0, 20);
        const header = records.find(({ cells }) => cells.length > 1 && cells.map(columnOf).includes('key'));
        return header ? { delimiter, header } : [];
      })
      .toSorted((a, b) => a.header.line - b.header.line);
    if (!found) throw appError('bad_request', 'key-file.no-header');
    const { header } = found;
    const isSpaced = header.cells.slice(1).every((name) => name.startsWith(' '));
    const delimiter = found.delimiter + (isSpaced ? ' ' : '');
    const isOwn = header.source.toString().trim() === KEY_ROWS_HEADER.trim();
    const dialect: CsvDialect = { delimiter, newline, ...(isOwn && { ownExport: 'certain' }) };
    this.#nowMs = nowMs;
    this.#header = header;
    this.#names = [...new CsvSplitter(dialect).split(header.source, true)][0]!.cells.map((name) => name.trim());
    this.#splitter = new CsvSplitter(dialect, header.length);
    const columns = this.#names.map(columnOf);
    const hasValue = columns.includes('value');
    // This is an export that has lost its values, and no table of hashes.
    if (!hasValue && columns.includes('field')) throw appError('bad_request', 'key-file.no-value');
    this.#columns = columns.map((each) => (hasValue || each !== 'type' ? each : undefined));
    const named = this.#names.flatMap((name, at) => (name === '' ? [] : (this.#columns[at] ?? name)));
    const twice = named.find((name, at) => named.indexOf(name) < at);
    if (twice !== undefined) throw appError('bad_request', 'import.column-twice', { name: twice });
    const name = hasValue ? named.find((each) => !columnOf(each)) : undefined;
    if (name !== undefined)
      throw appError('bad_request', 'key-file.unknown-name', {
        line: String(header.line),
        name,
        names: COLUMNS.join(', '),
      });
  }

  *parse(utf8: Buffer, isLast: boolean): Generator<FileKey> {
    const keys: FileKey[] = [];
    for (const record of this.#splitter.split(utf8, isLast)) {
      if (record.line > this.#header.line && record.hasValueFrom(0) && !this.#isHeader(record)) this.#add(record, keys);
      if (keys.length > 0) yield* keys.splice(0);
    }
    if (isLast) this.#endHash(keys);
    yield* keys;
  }

  #isHeader(record: CsvRecord): boolean {
    return this.#names.every((name, at) => record.text(at).trim() === name);
  }

  #add(record: CsvRecord, keys: FileKey[]): void {
    const [{ line }, names, columns] = [record, this.#names, this.#columns];
    const at = { line: String(line) };
    if (!isUtf8(record.source)) throw appError('bad_request', 'key-file.no-utf-8', at);
    if (record.hasOpenQuote) throw appError('bad_request', 'key-file.open-quote', at);
    const isUnnamed = (name: string, index: number): boolean => name === '' && !record.isBlank(index);
    if (record.length <= names.findLastIndex(Boolean) || record.hasValueFrom(names.length) || names.some(isUnnamed))
      throw appError('bad_request', 'key-file.cells', at);
    const textOf = (name: Column): string => (columns.includes(name) ? record.text(columns.indexOf(name)) : '');
    const bytesOf = (name: Column): Buffer => Buffer.from(textOf(name));
    const [key, written] = [bytesOf('key'), textOf('type').trim()];
    // A spreadsheet leaves the cell empty below a merged one. An export gives every row its type.
    if (key.length === 0 && written === '') throw appError('bad_request', 'key-file.no-key', at);
    const expiresAtMs = parseExpiry(textOf('expiresAt'), textOf('ttl'), this.#nowMs, line);
    if (!columns.includes('value')) {
      const fields = names.flatMap((name, index) =>
        columns[index] || name === '' || record.text(index) === ''
          ? []
          : [[Buffer.from(name).toString('latin1'), [record.bytes(index)]] as const],
      );
      if (fields.length === 0) throw appError('bad_request', 'key-file.empty-value', at);
      return void keys.push({ line, key, expiresAtMs, value: RedisValue.ofMembers('hash', new Map(fields))!.encoding });
    }
    const field = bytesOf('field').toString('latin1');
    const type = written.toLowerCase() || (field === '' ? 'string' : 'hash');
    if (type !== 'string' && type !== 'hash')
      throw appError('bad_request', 'key-file.type', { ...at, type: excerptOf(written), types: 'string, hash' });
    if (type === 'string' && field !== '') throw appError('bad_request', 'key-file.string-field', at);
    if (type === 'string' || !this.#hash?.key.equals(key)) this.#endHash(keys);
    if (type === 'string') return void keys.push({ line, key, expiresAtMs, value: stringValueOf(bytesOf('value')) });
    const hash = (this.#hash ??= { line, key, expiresAtMs, members: new Map() });
    if (hash.members.has(field) || (expiresAtMs !== null && expiresAtMs !== hash.expiresAtMs))
      throw appError('bad_request', 'key-file.hash-rows', { ...at, first: String(hash.line) });
    hash.members.set(field, [bytesOf('value')]);
  }

  #endHash(keys: FileKey[]): void {
    if (this.#hash === undefined) return;
    const { members, ...place } = this.#hash;
    keys.push({ ...place, value: RedisValue.ofMembers('hash', members)!.encoding });
    this.#hash = undefined;
  }
}
