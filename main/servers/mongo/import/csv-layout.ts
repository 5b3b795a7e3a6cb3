// Finds out from the beginning of a CSV file how it was saved: its delimiter, its line ends and its header.

import { appError } from '../../../kit/app-error.ts';
import type { CellFormat } from './cell-writers.ts';
import { commonest, findCsvHeader } from './csv-header.ts';
import { CsvSplitter, type CsvDialect, type CsvRecord } from './csv-records.ts';
import type { FileStart } from './file-text.ts';
import { detectOtherText } from './not-a-table.ts';
import { detectOwnExport, looksLikePath } from './own-export.ts';

export interface CsvTable extends CsvDialect {
  /** The lines up to this one are no rows. It is 0 if the names were given. */
  readonly headerLine: number;
  /** The rows that begin below this line are left out. */
  readonly lastLine?: number | undefined;
  /** As the header has them, so some may be empty. */
  readonly names: readonly string[];
  /** The user has given the names, so an empty one leaves its column out. */
  readonly hasGivenNames?: true;
  /** The names that an export has marked as fields, although they look like paths. */
  readonly literalNames?: readonly string[];
}

export interface CsvColumn extends CellFormat {
  /** A dotted name is a field of an embedded document. The name is empty if the column has neither a name nor values. */
  readonly name: string;
  /** The header has no name for this column, and Marsad has made one. */
  readonly isUnnamed?: true;
}

export interface CsvLayout extends Omit<CsvTable, 'names'> {
  readonly columns: readonly CsvColumn[];
}

export interface CsvTableOptions {
  readonly delimiter: string | undefined;
  readonly headerLine: number | undefined;
  readonly lastLine?: number | undefined;
  /** For a file without a header. */
  readonly names: readonly string[] | undefined;
}

/** A comma comes last, because it also stands in the numbers and texts of files that use another delimiter. */
export const CSV_DELIMITERS = { tab: '\t', semicolon: ';', pipe: '|', comma: ',' } as const;

const GUESS_LENGTH = 32_000;
const EXAMINED_ROWS = 200;

export function detectCsvTable(start: FileStart, options: CsvTableOptions): CsvTable {
  const { text } = start;
  const newline = /^[^\n]*\r(?!\r*\n)/.test(text.slice(0, GUESS_LENGTH).replaceAll(/"[^"]*"/g, '')) ? '\r' : '\n';
  const declared = /^"?sep=(.)"?[\r\n]/.exec(text)?.[1];
  const recordsOf = (dialect: CsvDialect): readonly CsvRecord[] =>
    [...new CsvSplitter(dialect).split(Buffer.from(text), start.isWhole)]
      .slice(declared ? 1 : 0, (options.headerLine ?? 0) + EXAMINED_ROWS)
      .filter(({ line }) => line <= (options.lastLine ?? Infinity));
  const delimiter = options.delimiter ?? declared ?? guessDelimiter(text.slice(0, GUESS_LENGTH), newline);
  if (options.names)
    return {
      delimiter,
      newline,
      headerLine: declared ? 1 : 0,
      names: options.names.map((name) => name.trim()),
      hasGivenNames: true,
    };
  const records = recordsOf({ delimiter, newline });
  const isLeftToMarsad = options.headerLine === undefined && options.delimiter === undefined;
  const other = isLeftToMarsad ? detectOtherText(text, delimiter) : null;
  if (other) throw appError('bad_request', `import.no-table.${other}`, {}, { advice: 'import.no-table.hint' });
  const { line } = findCsvHeader(records, options.headerLine);
  const ownExport = line === 1 && delimiter === ',' ? detectOwnExport(records, start.hasBom) : undefined;
  const dialect: CsvDialect = { delimiter, newline, ...(ownExport && { ownExport }) };
  const header = recordsOf(dialect).find((record) => record.line === line)!;
  const { cells } = header;
  const literalNames = ownExport ? cells.filter((name, index) => header.isQuoted(index) && looksLikePath(name)) : [];
  const table = {
    ...dialect,
    headerLine: line,
    ...(literalNames.length > 0 && { literalNames }),
    names: ownExport === 'certain' ? cells : cells.map((cell) => cell.trim()),
  };
  if (isLeftToMarsad) requireEvenRows(table, records);
  return table;
}

/** The delimiter that gives the most records the same number of cells. */
function guessDelimiter(text: string, newline: CsvDialect['newline']): string {
  if (/^_id(?:,[^;\t|\n ][^;\t|\n]*)?\r?\n/.test(text)) return ',';
  const bytes = Buffer.from(text);
  const scored = Object.values(CSV_DELIMITERS).map((delimiter) => {
    const records = [...new CsvSplitter({ delimiter, newline }).split(bytes, true)].filter((each) =>
      each.hasValueFrom(0),
    );
    const widths = records
      .filter(({ length, hasOpenQuote }) => length > 1 && !hasOpenQuote)
      .map(({ length }) => length);
    const isUsual = widths.length > records.length / 3;
    return { delimiter, score: isUsual ? widths.length + commonest(widths).length : 0 };
  });
  const [best] = scored.toSorted((a, b) => b.score - a.score);
  const delimiter = best!.score === 0 ? ',' : best!.delimiter;
  // Typed by hand, a file may have a space after every delimiter.
  const cells = text
    .trimEnd()
    .replaceAll(/"[^"]*"/g, '""')
    .split(delimiter)
    .slice(1);
  const isSpaced = cells[0]?.startsWith(' ') && cells.every((cell) => /^(?:[ "\r\n]|$)/.test(cell));
  return best!.score > 0 && isSpaced ? `${delimiter} ` : delimiter;
}

/** The lines of a letter or a program have commas, too, but not equally many. */
function requireEvenRows({ headerLine, names }: CsvTable, records: readonly CsvRecord[]): void {
  const rows = records.filter((record) => record.line > headerLine && record.hasValueFrom(0));
  const uneven = rows.filter((row) => faultOfWidth(row, names) !== null);
  if (uneven.length > 2 && uneven.length > rows.length / 2)
    throw appError('bad_request', 'import.uneven-rows', {
      headerLine: String(headerLine),
      expected: names.length,
      line: String(uneven[0]!.line),
      found: uneven[0]!.length,
    });
}

/** A row may lack the unnamed cells at its end, and have empty ones more. In a longer row, a value behind the last name has slipped there. */
export function faultOfWidth(record: CsvRecord, names: readonly string[]): 'few' | 'many' | null {
  if (record.length === names.length) return null;
  const named = names.findLastIndex((name) => name !== '') + 1;
  if (record.length < named) return 'few';
  return record.length > names.length && record.hasValueFrom(named) ? 'many' : null;
}

/** Files that were joined repeat their header. */
export function isRepeatedHeader(record: CsvRecord, { names }: CsvTable): boolean {
  return names.length > 1 && names.every((name, index) => record.text(index).trim() === name);
}

/** The header of a joined file that has the same columns in other positions. The rows below it would fill the wrong fields. */
export function isRearrangedHeader(record: CsvRecord, { names, hasGivenNames }: CsvTable): boolean {
  if (hasGivenNames || names.length < 2 || record.length < names.length) return false;
  // This keeps the cells of an ordinary row from being decoded.
  if (record.length === names.length && !names.includes(record.text(0).trim())) return false;
  const cells = record.cells.map((cell) => cell.trim());
  const words = names.filter((name) => /\p{L}/u.test(name));
  return (
    words.length > 1 &&
    words.every((name) => cells.includes(name)) &&
    words.some((name) => cells.indexOf(name) !== names.indexOf(name))
  );
}

const END_MARKS = ['\x1a', '```'];

/** DOS programs end a file with Ctrl-Z, and a table that was copied from a chat with a fence. */
export const isBelowHeader = (record: CsvRecord, { headerLine, lastLine = Infinity }: CsvTable): boolean =>
  record.line > headerLine &&
  record.line <= lastLine &&
  record.hasValueFrom(0) &&
  !(record.length === 1 && END_MARKS.includes(record.text(0)));

/** `address.city` and `items[0].sku` are paths. `No.`, `Qty. sold` and `31.12.2026` are names. */
export function parseColumnFieldPath(
  name: string,
  { literalNames }: Pick<CsvTable, 'literalNames'>,
): readonly string[] {
  if (literalNames?.includes(name)) return [name];
  const parts = name.replaceAll(/\[(\d+)\]/g, '.$1').split('.');
  const isPath = parts.length <= 50 && parts.every((part) => part !== '' && part === part.trim());
  return isPath && !/^[\d.]+$/.test(name) ? parts : [name];
}
