// Splits CSV into records, each with its line and its text. Papa Parse, with which a test compares it, builds a cell with
// doubled quotes from many small strings: that took half of the time to read a file with embedded JSON.

import type { ImportRow } from './rows.ts';

export interface CsvDialect {
  readonly delimiter: string;
  /** LF also stands for CRLF, because files that were joined have both. */
  readonly newline: '\n' | '\r';
}

export interface CsvRecord extends ImportRow {
  readonly source: string;
  readonly cells: readonly string[];
  readonly hasOpenQuote: boolean;
}

const QUOTE = 0x22;

/** The last record ends where the text ends, so it may be incomplete or empty. */
export function parseCsvRecords(text: string, { delimiter, newline }: CsvDialect, firstLine = 1): CsvRecord[] {
  const records: CsvRecord[] = [];
  const [nextDelimiter, nextNewline] = [finder(text, delimiter), finder(text, newline)];
  const endOfCell = (from: number): number => Math.min(nextDelimiter(from), nextNewline(from));
  const unquoted = Buffer.allocUnsafeSlow(2 * text.length);
  const units = new DataView(unquoted.buffer);
  let at = text.startsWith('\ufeff') ? 1 : 0;
  let hasOpenQuote = false;

  function plainCell(): string {
    const cell = text.slice(at, (at = endOfCell(at)));
    return cell.endsWith('\r') && at === nextNewline(at) ? cell.slice(0, -1) : cell;
  }

  /** A single quote closes it if only spaces follow. Any other is a fault, and the cell goes on. */
  function quotedCell(): string {
    let size = 0;
    let index = at + 1;
    for (; index < text.length; index += 1, size += 2) {
      const unit = text.charCodeAt(index);
      if (unit === QUOTE) {
        if (text.charCodeAt(index + 1) === QUOTE) index += 1;
        else if (isNonBlankCell(text.slice(index + 1, endOfCell(index)))) hasOpenQuote = true;
        else break;
      }
      units.setUint16(size, unit, true);
    }
    hasOpenQuote ||= index === text.length;
    at = endOfCell(index);
    return unquoted.toString('utf16le', 0, size);
  }

  for (let from = 0, line = firstLine; at <= text.length; from = at) {
    const cells: string[] = [];
    for (hasOpenQuote = false; ; at += delimiter.length) {
      cells.push(text.charCodeAt(at) === QUOTE ? quotedCell() : plainCell());
      if (at === nextNewline(at)) break;
    }
    const source = text.slice(from, (at += 1));
    records.push({ line, source, cells, hasOpenQuote });
    for (let end = source.indexOf(newline); end >= 0; end = source.indexOf(newline, end + 1)) line += 1;
  }
  return records;
}

/** Finds the next `mark`, or the end. Positions must not go back: no part of the text is searched twice. */
function finder(text: string, mark: string): (from: number) => number {
  let next = -1;
  return (from) => {
    if (next < from) next = text.indexOf(mark, from);
    if (next < 0) next = text.length;
    return next;
  };
}

export const isNonBlankCell = (cell: string): boolean => cell.trim() !== '';
