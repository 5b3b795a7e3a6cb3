// What an import can be told about a file.

/** `number` is an int, a long or a double, by each value. `-comma` reads 1.234,5. */
export const IMPORT_COLUMN_TYPES = [
  'string',
  'number',
  'int',
  'long',
  'double',
  'double-comma',
  'decimal',
  'decimal-comma',
  'bool',
  'date',
  'date-dmy',
  'date-mdy',
  'objectId',
  'json',
  'skip',
] as const;
export type ImportColumnType = (typeof IMPORT_COLUMN_TYPES)[number];

export const IMPORT_ENCODINGS = ['auto', 'windows-1256', 'windows-1252'] as const;
