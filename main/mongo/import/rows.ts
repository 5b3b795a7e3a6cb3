// What the readers of JSON and CSV have in common.

import type { AppError } from '../../../shared/errors.ts';
import type { TextPlaceholderValue } from '../../../shared/text.ts';
import { appError, type ErrorKey } from '../../kit/app-error.ts';
import type { BsonWriter } from './bson-writer.ts';

export interface ImportRow {
  /** Where it begins in the file, from 1. */
  readonly line: number;
  /** As it stands in the file. */
  readonly source: Buffer | string;
}

export interface ImportRowReader<Own extends ImportRow = ImportRow> {
  /** The rows that end in this part of the file. It keeps the rest for the next call. */
  split(utf8: Buffer, isLast: boolean): readonly Own[];
  /** Writes the row as one document, or throws an AppError that says why it is rejected. */
  write(row: Own, out: BsonWriter): void;
}

/** A document has at most 16 MiB. A much longer row has an open quote or bracket, and would fill the memory. */
const MAX_ROW_LENGTH = 32 * 1024 * 1024;

export function checkImportRowLength(length: number, line: number): void {
  if (length > MAX_ROW_LENGTH) throw appError('limited', 'import.endless-row', { line: String(line) });
}

export const rejectedRowError = (
  key: ErrorKey,
  values: Readonly<Record<string, TextPlaceholderValue>> = {},
): AppError => appError('bad_request', key, values);
