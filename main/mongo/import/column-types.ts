// Reads the cells of a CSV column as one type, and finds that type from a sample. What could be read in two ways stays text.

import { AppError } from '../../../shared/errors.ts';
import { parseDateTime } from '../../../shared/input/date-time.ts';
import { normaliseTypedInput } from '../../../shared/input/typed-text.ts';
import type { ImportColumnType } from '../../../shared/model/data/column-types.ts';
import { BSONType } from '../values/documents.ts';
import { BsonWriter } from './bson-writer.ts';
import { writeExactDecimal128, writeFiniteDouble, writeJsonAsBson } from './json-bson.ts';

/** Returns the BSON type, or null if the text is no such value. */
type WriteCell = (text: string, out: BsonWriter) => number | null;

const INTEGER = /^[-+]?\d{1,19}$/;
const NUMBER = /^[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?$/i;
const GROUPED = /^[-+]?[1-9]\d{0,2}([, '’])\d{3}(?:\1\d{3})*(?:\.\d+)?$/;
const NULL = /^(?:null|\\N|#?N\/A|NA|None|NaN|-)$/i;

const withPoint =
  (write: WriteCell): WriteCell =>
  (text, out) => {
    if (NUMBER.test(text)) return write(text, out);
    // Accountants write a negative amount as (7.25) or 7.25-.
    const plain = normaliseTypedInput(text).replace(/^\((.*\..*)\)$|^(.*\..*)-$/, '-$1$2');
    return NUMBER.test(plain) || GROUPED.test(plain) ? write(plain.replaceAll(/[, '’]/g, ''), out) : null;
  };

const withComma =
  (write: WriteCell): WriteCell =>
  (text, out) =>
    withPoint(write)(
      text.replaceAll(/[.,]/g, (mark) => (mark === '.' ? ',' : '.')),
      out,
    );

const DAY_AND_MONTH = /^(\d\d?)([-/.])(\d\d?)\2(\d{4})\b/;

/** A time without a zone is UTC, as in ISODate(). */
function writeDate(text: string, out: BsonWriter): number | null {
  const iso = out.isoDate(text) ?? out.isoDate(text.length === 10 ? `${text}T00:00:00Z` : `${text.replace(' ', 'T')}Z`);
  if (iso !== null || DAY_AND_MONTH.test(normaliseTypedInput(text))) return iso;
  const inUtc = parseDateTime(text.includes(':') ? `${text} UTC` : `${text} 00:00 UTC`);
  const parsed = inUtc.fault ? parseDateTime(text) : inUtc;
  return parsed.fault ? null : out.date(parsed.value);
}

const WRITERS: Readonly<Record<Exclude<ImportColumnType, 'string' | 'skip'>, WriteCell>> = {
  number: withPoint((digits, out) => (/[.e]/i.test(digits) ? writeFiniteDouble(digits, out) : out.integer(digits))),
  int: withPoint((digits, out) => ((Number(digits) | 0) === Number(digits) ? out.int(Number(digits)) : null)),
  long: withPoint((digits, out) => (INTEGER.test(digits) ? out.long(BigInt(digits)) : null)),
  double: withPoint(writeFiniteDouble),
  'double-comma': withComma(writeFiniteDouble),
  decimal: withPoint(writeExactDecimal128),
  'decimal-comma': withComma(writeExactDecimal128),
  bool: (text, out) =>
    /^(?:true|yes|1|نعم)$/i.test(text) ? out.bool(true) : /^(?:false|no|0|لا)$/i.test(text) ? out.bool(false) : null,
  date: writeDate,
  'date-dmy': (text, out) => writeDate(normaliseTypedInput(text).replace(DAY_AND_MONTH, '$4-$3-$1'), out),
  'date-mdy': (text, out) => writeDate(normaliseTypedInput(text).replace(DAY_AND_MONTH, '$4-$1-$3'), out),
  objectId: (text, out) =>
    out.objectId(text.length === 24 ? text : text.replace(/^ObjectId\(["']?(\w+)["']?\)$/, '$1')),
  json(text, out) {
    const start = out.length;
    try {
      return writeJsonAsBson(Buffer.from(text), out);
    } catch (error) {
      if (!(error instanceof AppError)) throw error;
      out.length = start;
      return null;
    }
  },
};

/** `isInferred`: nobody chose the type, so a value that it would alter is refused, such as 00963 in a column of numbers. */
export function csvCellToBsonWriter(type: Exclude<ImportColumnType, 'skip'>, isInferred: boolean): WriteCell {
  if (type === 'string') return (text, out) => out.string(text);
  const write = WRITERS[type];
  const isSafe = isInferred ? SAFE[type] : undefined;
  return (cell, out) => {
    const text = cell.trim();
    return (
      (isSafe?.(text) === false ? null : write(text, out)) ?? (text === '' || NULL.test(text) ? BSONType.null : null)
    );
  };
}

/** Postal codes, phone numbers and ids such as 12E45 only look like numbers. */
const isQuantity = (text: string): boolean => !/^(?:-?[0٠۰]\p{Nd}|\+\p{Nd}[\p{Nd} ]{6}|\d+e\d|\d{20})/iu.test(text);

/** A double holds 15 digits for certain. With more, it must be what a program prints for a double. */
const fitsDouble = (text: string): boolean =>
  isQuantity(text) &&
  (text.length <= 15 ||
    text.replaceAll(/\D/g, '').length <= 15 ||
    String(Number(text.replace(',', '.'))) === text.replace(',', '.'));

/** The types that are inferred, in the order in which they are tried. */
const SAFE: Readonly<Partial<Record<ImportColumnType, (text: string) => boolean>>> = {
  number: (text) => (INTEGER.test(text) ? isQuantity(text) : fitsDouble(text)),
  double: fitsDouble,
  'double-comma': fitsDouble,
  decimal: isQuantity,
  'decimal-comma': isQuantity,
  bool: (text) => /^(?:true|false)$/i.test(text),
  objectId: (text) => /\D/.test(text),
  date: () => true,
  'date-dmy': () => true,
  'date-mdy': () => true,
  json: (text) => /^[[{]/.test(text),
};

export interface ColumnTypeInference {
  readonly type: ImportColumnType;
  /** It stays text, although it could be one of these types. `value` is the cell that is in the way. */
  readonly doubt?: { readonly types: readonly ImportColumnType[]; readonly value: string };
}

/** `mayUseComma`: the file is separated by semicolons, as spreadsheets do where the comma is the decimal mark. */
export function inferColumnType(cells: readonly string[], mayUseComma: boolean): ColumnTypeInference {
  const values = cells.map((cell) => cell.trim()).filter((cell) => cell !== '' && !NULL.test(cell));
  const scratch = new BsonWriter();
  const fitting = (type: ImportColumnType): ((value: string) => boolean) => {
    const write = csvCellToBsonWriter(type as keyof typeof WRITERS, true);
    return (value) => write(value, scratch) !== null;
  };
  const fitsAll = (type: ImportColumnType): boolean => values.length > 0 && values.every(fitting(type));
  const types = Object.keys(SAFE) as ImportColumnType[];
  const type = types.find(fitsAll);
  if (type === undefined) {
    const first = values.slice(0, 20);
    const likely = types.find((each) => first.filter(fitting(each)).length > first.length / 2);
    return {
      type: 'string',
      ...(likely && { doubt: { types: [likely], value: values.find((value) => !fitting(likely)(value))! } }),
    };
  }
  if (type === 'date-dmy' && fitsAll('date-mdy'))
    return { type: 'string', doubt: { types: [type, 'date-mdy'], value: values[0]! } };
  if (type !== 'number') return { type };
  const marked = values.find((value) => value.includes(',') || (mayUseComma && value.includes('.')));
  if (marked && fitsAll('double-comma'))
    return { type: 'string', doubt: { types: [type, 'double-comma'], value: marked } };
  return { type: values.some((value) => /[.٫]/.test(value)) && fitsAll('double') ? 'double' : type };
}
