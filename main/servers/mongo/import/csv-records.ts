// Splits the bytes of a CSV file into records, each with its line. A stray quote costs the line that it is on, and no other.
//
// No library does this part. An import reads the file twice, and Papa Parse or csv-parse need longer for that than mongoimport needs for
// the whole import. They also join the lines behind a stray quote into one record. A test compares this reader with Papa Parse.

import { unguardCsvText } from '../../../../shared/writers/csv.ts';
import type { BsonWriter } from './bson-writer.ts';
import { MAX_ROW_BYTES, UnfinishedRow, type ImportRow } from './rows.ts';

export interface CsvDialect {
  readonly delimiter: string;
  /** LF also stands for CRLF, because files that were joined have both. */
  readonly newline: '\n' | '\r';
  /** Set if Marsad wrote the file: see `own-export.ts`. */
  readonly ownExport?: 'certain' | 'possible';
}

const [TAB, RETURN, SPACE, QUOTE, APOSTROPHE] = [0x09, 0x0d, 0x20, 0x22, 0x27];
const [PLAIN, QUOTED, HAS_DOUBLED_QUOTES] = [0, 1, 2];

export class CsvRecord implements ImportRow {
  readonly line: number;
  readonly source: Buffer;
  /** The cells of such a record are its line, split at every delimiter. */
  readonly hasOpenQuote: boolean;
  /** Three numbers for each cell: where it begins and ends in `source`, and how it is quoted. */
  readonly #bounds: readonly number[];
  readonly #isGuarded: boolean;
  #latin1: string | undefined;

  constructor(line: number, source: Buffer, bounds: readonly number[], hasOpenQuote: boolean, isGuarded: boolean) {
    this.line = line;
    this.source = source;
    this.hasOpenQuote = hasOpenQuote;
    this.#bounds = bounds;
    this.#isGuarded = isGuarded;
  }

  get length(): number {
    return this.#bounds.length / 3;
  }

  get cells(): string[] {
    return Array.from({ length: this.length }, (_, index) => this.text(index));
  }

  isQuoted(index: number): boolean {
    return this.#bounds[3 * index + 2]! > PLAIN;
  }

  /** Undefined for an empty cell, and for one that the record does not have. */
  firstByte(index: number): number | undefined {
    const from = this.#bounds[3 * index]!;
    return from < this.#bounds[3 * index + 1]! ? this.source[from] : undefined;
  }

  lastByte(index: number): number | undefined {
    return this.source[this.#bounds[3 * index + 1]! - 1];
  }

  isBlank(index: number): boolean {
    const first = this.firstByte(index);
    return first === undefined || ((first <= SPACE || first > 0x7f) && this.text(index).trim() === '');
  }

  /** Whether any cell from `index` on has a value. */
  hasValueFrom(index: number): boolean {
    for (let each = index; each < this.length; each += 1) if (!this.isBlank(each)) return true;
    return false;
  }

  text(index: number): string {
    if (index >= this.length) return '';
    // One call of Node's decoder for the record costs less than one for each cell.
    this.#latin1 ??= this.source.toString('latin1');
    const text = this.#latin1.slice(this.#bounds[3 * index], this.#bounds[3 * index + 1]);
    return /["'\x80-\xff]/.test(text) ? this.bytes(index).toString() : text;
  }

  copyTo(out: BsonWriter, index: number): void {
    if (this.isQuoted(index)) out.copy(this.bytes(index));
    else out.copy(this.source, this.#bounds[3 * index], this.#bounds[3 * index + 1]);
  }

  bytes(index: number): Buffer {
    const [from, to] = [this.#bounds[3 * index]!, this.#bounds[3 * index + 1]!];
    const quoting = this.#bounds[3 * index + 2];
    const bytes = quoting === HAS_DOUBLED_QUOTES ? undoubled(this.source, from, to) : this.source.subarray(from, to);
    const mayBeGuarded = this.#isGuarded && quoting !== PLAIN && bytes.includes(APOSTROPHE);
    return mayBeGuarded ? Buffer.from(unguardCsvText(bytes.toString())) : bytes;
  }
}

function undoubled(source: Buffer, from: number, to: number): Buffer {
  const bytes = Buffer.allocUnsafe(to - from);
  let length = 0;
  for (let at = from; at < to; at += 1) {
    const byte = source[at]!;
    bytes[length++] = byte;
    if (byte === QUOTE) at += 1;
  }
  return bytes.subarray(0, length);
}

export class CsvSplitter {
  readonly #dialect: CsvDialect;
  readonly #delimiter: Buffer;
  readonly #newline: number;
  readonly #width: number;
  readonly #unfinished = new UnfinishedRow();
  #line = 1;
  /** A stray quote was followed as far as this line. The lines before it are read one by one, so that none is searched a third time. */
  #faultLine = 0;
  /** The results of the last `#scan`. */
  #bounds: number[] = [];
  #lineBreaks = 0;

  /** `width`: the number of the table's columns, where it is known. */
  constructor(dialect: CsvDialect, width = 0) {
    this.#dialect = dialect;
    this.#delimiter = Buffer.from(dialect.delimiter);
    this.#newline = dialect.newline.charCodeAt(0);
    this.#width = width;
  }

  /** The records that end in this part of the file. They come one by one, because millions may have waited behind a stray quote. */
  *split(part: Buffer, isLast: boolean): Generator<CsvRecord> {
    const all = this.#unfinished.add(part, isLast);
    if (all === null) return;
    const bytes = isLast ? all : all.subarray(0, all.lastIndexOf(this.#newline) + 1);
    const isGuarded = this.#dialect.ownExport !== undefined;
    let from = 0;
    while (from < bytes.length) {
      const end = this.#scan(bytes, from, true);
      if (end === 'open' && !isLast && all.length - from <= MAX_ROW_BYTES) break;
      const isWhole = typeof end === 'number' && !this.#hasSwallowedRows(bytes, from, end);
      if (!isWhole) this.#faultLine = Math.max(this.#faultLine, this.#line + this.#lineBreaks);
      const to = isWhole ? end : (this.#scan(bytes, from, false) as number);
      yield new CsvRecord(this.#line, bytes.subarray(from, to), this.#bounds, !isWhole, isGuarded);
      this.#line += this.#lineBreaks + 1;
      from = to;
    }
    this.#unfinished.keep(all.subarray(from), this.#line);
  }

  /** Returns where the next record begins. `open`: the bytes end inside quotes. `stray`: text follows a closing quote. */
  #scan(bytes: Buffer, from: number, readsQuotes: boolean): number | 'open' | 'stray' {
    const { length } = bytes;
    const newline = this.#newline;
    const delimiter = this.#delimiter[0]!;
    const bounds: number[] = (this.#bounds = []);
    this.#lineBreaks = 0;
    // Each of the files that were joined may begin with a BOM.
    let at = bytes[from] === 0xef && bytes[from + 1] === 0xbb && bytes[from + 2] === 0xbf ? from + 3 : from;
    for (; ; at += this.#delimiterLength(bytes, at)) {
      const start = at;
      if (readsQuotes && bytes[at] === QUOTE) {
        let quoting = QUOTED;
        for (at += 1; ; at += 1) {
          if (at >= length) return 'open';
          const byte = bytes[at];
          if (byte === QUOTE) {
            if (bytes[at + 1] !== QUOTE) break;
            quoting = HAS_DOUBLED_QUOTES;
            at += 1;
          } else if (byte === newline) {
            if (this.#line < this.#faultLine) return 'stray';
            this.#lineBreaks += 1;
          }
        }
        bounds.push(start + 1 - from, at - from, quoting);
        for (at += 1; at < length && bytes[at] !== newline && this.#delimiterLength(bytes, at) === 0; at += 1)
          if (bytes[at] !== SPACE && bytes[at] !== TAB && bytes[at] !== RETURN) return 'stray';
      } else {
        for (; at < length; at += 1) {
          const byte = bytes[at];
          if (byte === newline || (byte === delimiter && this.#delimiterLength(bytes, at) > 0)) break;
        }
        const endsWithReturn = at > start && bytes[at - 1] === RETURN && bytes[at] !== delimiter;
        bounds.push(start - from, at - from - Number(endsWithReturn), PLAIN);
      }
      if (at >= length || bytes[at] === newline) return Math.min(at + 1, length);
    }
  }

  /** Returns 0 if no delimiter is there. One that ends with a space may lack it before a quote, and at the end of a line. */
  #delimiterLength(bytes: Buffer, at: number): number {
    const delimiter = this.#delimiter;
    for (let index = 0; index < delimiter.length; index += 1) {
      const byte = bytes[at + index] ?? 0;
      if (byte !== delimiter[index]) return delimiter[index] === SPACE && (byte === QUOTE || byte < SPACE) ? index : 0;
    }
    return delimiter.length;
  }

  /** Two stray quotes, as in `"Best tea` and `pipe 5"`, make valid CSV of the rows between them. Each of those lines still looks like a row. */
  #hasSwallowedRows(bytes: Buffer, from: number, to: number): boolean {
    const { delimiter, newline, ownExport } = this.#dialect;
    const width = this.#width;
    if (this.#lineBreaks === 0 || width < 2 || ownExport === 'certain') return false;
    const lines = bytes
      .toString('utf8', from, to)
      .split(newline)
      .filter((line) => line.trim() !== '');
    const rows = lines.map((line) => line.split(delimiter)).filter((cells) => cells.length === width);
    if (this.#bounds.length !== 3 * width) return 2 * rows.length > lines.length;
    if (rows.length < lines.length || rows.length < 2) return false;
    if (rows.length >= 10) return true;
    const [first, ...others] = rows.map((cells) => cells.map((cell) => Number(/^\W*\d/.test(cell))).join(''));
    return rows.length + width > 4 && first!.includes('1') && others.every((digits) => digits === first);
  }
}
