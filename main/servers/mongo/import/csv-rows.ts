// Makes a document of each record of a CSV file. An empty cell makes no field.

import { isUtf8 } from 'node:buffer';
import { BSONType } from '../values/documents.ts';
import type { BsonWriter } from './bson-writer.ts';
import { SHAPE, shapeOfCell } from './cell-shape.ts';
import { cellWriterFor, writeStringCell, type CellWriter } from './cell-writers.ts';
import {
  faultOfWidth,
  isBelowHeader,
  isRepeatedHeader,
  parseColumnFieldPath,
  type CsvColumn,
  type CsvLayout,
  type CsvTable,
} from './csv-layout.ts';
import { CsvSplitter, type CsvRecord } from './csv-records.ts';
import { isMarkedAsString, isNonFiniteDouble } from './own-export.ts';
import { rejectedRowError, type ImportRowReader } from './rows.ts';

interface Leaf {
  readonly index: number;
  readonly column: CsvColumn;
  readonly path: readonly string[];
  readonly write: CellWriter;
  readonly hasValue: (record: CsvRecord) => boolean;
}

interface Field {
  readonly name: string;
  readonly leaves: readonly Leaf[];
  readonly hasValue: Leaf['hasValue'];
  /** Null for a single cell. */
  readonly children: readonly Field[] | null;
}

export class CsvRowReader implements ImportRowReader<CsvRecord> {
  readonly #table: CsvTable;
  readonly #splitter: CsvSplitter;
  readonly #fields: readonly Field[];
  /** The columns without a name that had no values when the file was surveyed. */
  readonly #empty: readonly number[];

  constructor(layout: CsvLayout) {
    const { columns } = layout;
    this.#table = { ...layout, names: columns.map(({ name, isUnnamed }) => (isUnnamed ? '' : name)) };
    this.#splitter = new CsvSplitter(layout, columns.length);
    this.#empty = columns.flatMap(({ name, type }, index) => (name === '' && type !== 'skip' ? index : []));
    const leaves = columns.flatMap((column, index) =>
      column.type === 'skip' || column.name === '' ? [] : leafOf(layout, column, index),
    );
    this.#fields = fieldsOf(leaves, 0);
  }

  *split(utf8: Buffer, isLast: boolean): Generator<CsvRecord> {
    for (const record of this.#splitter.split(utf8, isLast))
      if (isBelowHeader(record, this.#table) && !isRepeatedHeader(record, this.#table)) yield record;
  }

  write(record: CsvRecord, out: BsonWriter): void {
    const { names } = this.#table;
    if (record.hasOpenQuote) throw rejectedRowError('import.open-quote');
    if (!isUtf8(record.source)) throw rejectedRowError('import.no-utf-8');
    const fault = faultOfWidth(record, names);
    if (fault === 'few') throw rejectedRowError('import.few-cells', { found: record.length, expected: names.length });
    const stray =
      fault === 'many'
        ? record.cells.findLastIndex((cell) => cell.trim() !== '')
        : this.#empty.find((index) => !record.isBlank(index));
    if (stray !== undefined) throw rejectedRowError('import.stray-cell', { position: stray + 1 });
    writeFields(this.#fields, record, out, BSONType.object);
  }
}

function leafOf(layout: CsvLayout, column: CsvColumn, index: number): Leaf {
  const write = cellWriterFor(column);
  const path = parseColumnFieldPath(column.name, layout);
  const isFilled = (record: CsvRecord): boolean => record.firstByte(index) !== undefined;
  if (layout.ownExport === undefined || !column.isInferred) return { index, column, path, write, hasValue: isFilled };
  const writeExported: CellWriter = (record, _index, out) => {
    if (isMarkedAsString(layout, record, index)) return writeStringCell(record, index, out);
    return isNonFiniteDouble(layout, record, index)
      ? out.double(Number(record.text(index)))
      : write(record, index, out);
  };
  return {
    index,
    column,
    path,
    write: column.type === 'string' ? write : writeExported,
    hasValue: (record) => isFilled(record) || record.isQuoted(index),
  };
}

function fieldsOf(all: readonly Leaf[], depth: number): readonly Field[] {
  return [...Map.groupBy(all, ({ path }) => path[depth]!)].map(([name, leaves]) => {
    const isCell = leaves.some(({ path }) => path.length === depth + 1);
    if (isCell && leaves.length > 1) throw rejectedRowError('import.column-twice', { name: leaves[0]!.column.name });
    if (isCell) return { name, leaves, hasValue: leaves[0]!.hasValue, children: null };
    const hasValue = (record: CsvRecord): boolean => leaves.some((leaf) => leaf.hasValue(record));
    return { name, leaves, hasValue, children: fieldsOf(leaves, depth + 1) };
  });
}

function writeFields(fields: readonly Field[], record: CsvRecord, out: BsonWriter, type: number): number {
  // A gap in an array becomes null, so that the elements behind it keep their positions.
  const present =
    type === BSONType.array ? fields.slice(0, fields.findLastIndex((field) => field.hasValue(record)) + 1) : fields;
  const start = out.reserve(4);
  for (const field of present) {
    if (field.hasValue(record)) out.setByte(out.field(field.name), writeField(field, record, out));
    else if (type === BSONType.array) out.setByte(out.field(field.name), BSONType.null);
  }
  return out.end(start, type);
}

function writeField({ leaves, children }: Field, record: CsvRecord, out: BsonWriter): number {
  if (children)
    return writeFields(
      children,
      record,
      out,
      children.every(({ name }, index) => name === String(index)) ? BSONType.array : BSONType.object,
    );
  const { index, column, write } = leaves[0]!;
  const type = write(record, index, out);
  if (type !== null) return type;
  const value = record.text(index).trim().slice(0, 60);
  const isHijri = column.type.startsWith('date') && shapeOfCell(value) === SHAPE.hijri;
  throw rejectedRowError(isHijri ? 'import.hijri' : 'import.not-of-type', {
    name: column.name,
    type: column.type,
    value,
  });
}
