// Splits CSV into records, each with its line and its text.

import Papa from 'papaparse';
import type { Row } from './rows.ts';

export interface Dialect {
  readonly delimiter: string;
  /** LF also stands for CRLF, because files that were joined have both. */
  readonly newline: '\n' | '\r';
}

export interface CsvRecord extends Row {
  readonly source: string;
  readonly cells: readonly string[];
  readonly hasOpenQuote: boolean;
}

/** The last record ends where the text ends, so it may be incomplete or empty. */
export function recordsOf(text: string, dialect: Dialect, firstLine = 1): CsvRecord[] {
  const records: CsvRecord[] = [];
  // The library drops a BOM, and counts from behind it.
  const shift = text.startsWith('\ufeff') ? 1 : 0;
  let [from, line] = [0, firstLine];
  Papa.parse<string[]>(text, {
    ...dialect,
    step({ data: cells, errors, meta: { cursor } }) {
      const source = text.slice(from, (from = cursor + shift));
      if (cells.at(-1)!.endsWith('\r') && !/\r"\r?\n?$/.test(source.slice(-4))) cells.push(cells.pop()!.slice(0, -1));
      records.push({ line, source, cells, hasOpenQuote: errors.length > 0 });
      for (let at = source.indexOf(dialect.newline); at >= 0; at = source.indexOf(dialect.newline, at + 1)) line += 1;
    },
  });
  return records;
}

export const isFilled = (cell: string): boolean => cell.trim() !== '';
