// The rows of an import, as the readers of JSON and CSV deliver them.

import type { AppError } from '../../../../shared/errors.ts';
import type { TextPlaceholderValue } from '../../../../shared/text.ts';
import { appError, type ErrorKey } from '../../../kit/app-error.ts';
import type { BsonWriter } from './bson-writer.ts';

export interface ImportRow {
  /** The line on which the row begins, from 1. */
  readonly line: number;
  /** The row as it stands in the file, in UTF-8. */
  readonly source: Buffer;
}

export interface ImportRowReader<Own extends ImportRow = ImportRow> {
  /** The rows that end in this part of the file. It keeps the rest for the next call. */
  split(utf8: Buffer, isLast: boolean): Iterable<Own>;
  /** Writes the row as one document, or throws an AppError that says why it is rejected. */
  write(row: Own, out: BsonWriter): void;
}

/** A document has at most 16 MiB. A much longer row has an open quote or bracket, and would fill the memory. */
export const MAX_ROW_BYTES = 32 * 1024 * 1024;

/** The bytes of a row that has not ended yet. They are read again only when they have doubled, so that time grows with the size. */
export class UnfinishedRow {
  #parts: Buffer[] = [];
  #bytes = 0;
  #keptBytes = 0;

  /** The row with all that has come since, or null if it is too early to read it again. */
  add(part: Buffer, isLast: boolean): Buffer | null {
    this.#parts.push(part);
    this.#bytes += part.length;
    const isDue = isLast || this.#bytes >= 2 * this.#keptBytes || this.#bytes > MAX_ROW_BYTES;
    return isDue ? Buffer.concat(this.#parts) : null;
  }

  keep(rest: Buffer, line: number): void {
    if (rest.length > MAX_ROW_BYTES) throw appError('limited', 'import.endless-row', { line: String(line) });
    this.#parts = [rest];
    this.#bytes = this.#keptBytes = rest.length;
  }
}

export const rejectedRowError = (
  key: ErrorKey,
  values: Readonly<Record<string, TextPlaceholderValue>> = {},
): AppError => appError('bad_request', key, values);
