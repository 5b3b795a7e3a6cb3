// Makes a document of each record of a CSV file. An empty cell makes no field.

import { isUtf8 } from 'node:buffer';
import { BSONType } from '../values/documents.ts';
import type { BsonWriter } from './bson-writer.ts';
import { csvCellToBsonWriter } from './column-types.ts';
import { isCsvHeaderRow, parseColumnFieldPath, type CsvColumn, type CsvLayout } from './csv-layout.ts';
import { isNonBlankCell, parseCsvRecords, type CsvRecord } from './csv-records.ts';
import { rejectedRowError, checkImportRowLength, type ImportRowReader } from './rows.ts';

interface Leaf {
  readonly index: number;
  readonly column: CsvColumn;
  readonly write: ReturnType<typeof csvCellToBsonWriter>;
}

interface Field {
  readonly name: string;
  readonly leaves: readonly Leaf[];
  /** Null for a single cell. */
  readonly children: readonly Field[] | null;
}

export class CsvRowReader implements ImportRowReader<CsvRecord> {
  readonly #layout: CsvLayout;
  readonly #names: readonly string[];
  readonly #fields: readonly Field[];
  readonly #minCells: number;
  #rest = { line: 1, source: '' };
  #isUtf8 = true;

  constructor(layout: CsvLayout) {
    this.#layout = layout;
    this.#names = layout.columns.map(({ name }) => name);
    this.#minCells = this.#names.findLastIndex(isNonBlankCell) + 1;
    const leaves = layout.columns.flatMap((column, index) =>
      column.type === 'skip' || column.name === ''
        ? []
        : { index, column, write: csvCellToBsonWriter(column.type, column.isInferred) },
    );
    this.#fields = fieldsOf(leaves, 0);
  }

  split(utf8: Buffer, isLast: boolean): readonly CsvRecord[] {
    const { delimiter, newline, headerLine } = this.#layout;
    this.#isUtf8 &&= isUtf8(utf8);
    const records = parseCsvRecords(this.#rest.source + utf8.toString(), { delimiter, newline }, this.#rest.line);
    if (!isLast) this.#rest = records.pop() ?? this.#rest;
    checkImportRowLength(this.#rest.source.length, this.#rest.line);
    // DOS programs end a file with Ctrl-Z.
    return records.filter(
      ({ line, cells, source }) =>
        line > headerLine && cells.some(isNonBlankCell) && !isCsvHeaderRow(cells, this.#names) && source !== '\x1a',
    );
  }

  write({ cells, source, hasOpenQuote }: CsvRecord, out: BsonWriter): void {
    const { columns } = this.#layout;
    if (hasOpenQuote) throw rejectedRowError('import.open-quote');
    if (!this.#isUtf8 && source.includes('\ufffd')) throw rejectedRowError('import.no-utf-8');
    if (cells.length < this.#minCells)
      throw rejectedRowError('import.few-cells', { found: cells.length, expected: this.#minCells });
    const stray = cells.findIndex(
      (cell, index) => !columns[index]?.name && columns[index]?.type !== 'skip' && isNonBlankCell(cell),
    );
    if (stray >= 0) throw rejectedRowError('import.stray-cell', { position: stray + 1 });
    writeFields(this.#fields, cells, out, BSONType.object);
  }
}

function fieldsOf(all: readonly Leaf[], depth: number): readonly Field[] {
  return [...Map.groupBy(all, ({ column }) => parseColumnFieldPath(column.name)[depth]!)].map(([name, leaves]) => {
    const isCell = leaves.some(({ column }) => parseColumnFieldPath(column.name).length === depth + 1);
    if (isCell && leaves.length > 1) throw rejectedRowError('import.column-twice', { name: leaves[0]!.column.name });
    return { name, leaves, children: isCell ? null : fieldsOf(leaves, depth + 1) };
  });
}

function writeFields(fields: readonly Field[], cells: readonly string[], out: BsonWriter, type: number): number {
  const hasValue = ({ leaves }: Field): boolean => leaves.some(({ index }) => cells[index] !== '');
  // A gap in an array becomes null, so that the elements behind it keep their positions.
  const present = type === BSONType.array ? fields.slice(0, fields.findLastIndex(hasValue) + 1) : fields;
  const start = out.reserve(4);
  for (const field of present) {
    if (hasValue(field)) out.setByte(out.field(field.name), writeField(field, cells, out));
    else if (type === BSONType.array) out.setByte(out.field(field.name), BSONType.null);
  }
  return out.end(start, type);
}

function writeField({ leaves, children }: Field, cells: readonly string[], out: BsonWriter): number {
  if (children)
    return writeFields(
      children,
      cells,
      out,
      children.every(({ name }, index) => name === String(index)) ? BSONType.array : BSONType.object,
    );
  const { index, column, write } = leaves[0]!;
  const type = write(cells[index]!, out);
  if (type === null)
    throw rejectedRowError('import.not-of-type', {
      name: column.name,
      type: column.type,
      value: cells[index]!.slice(0, 60),
    });
  return type;
}
