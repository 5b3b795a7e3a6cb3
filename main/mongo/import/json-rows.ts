// Finds the documents in a JSON file: one on each line, or in an array, or indented one after the other.

import { isUtf8 } from 'node:buffer';
import { BSONType } from '../values/documents.ts';
import type { BsonWriter } from './bson-writer.ts';
import {
  BACKSLASH,
  CLOSE_ARRAY,
  CLOSE_OBJECT,
  COMMA,
  OPEN_ARRAY,
  OPEN_OBJECT,
  QUOTE,
  writeJsonAsBson,
} from './json-bson.ts';
import { rejectedRowError, checkImportRowLength, type ImportRow, type ImportRowReader } from './rows.ts';

interface JsonRow extends ImportRow {
  readonly source: Buffer;
}

const [LINE_FEED, SPACE, STAR, SLASH] = [0x0a, 0x20, 0x2a, 0x2f];

/** `start`: the beginning of the file. Null if it is not JSON. */
export function detectJsonLayout(start: string): 'lines' | 'documents' | null {
  const text = start.slice(/^(?:\s+|\/\/.*|\/\*[^]*?\*\/)*/.exec(start)![0].length);
  if (/^\[\s*(?:[{\]/]|$)/.test(text)) return 'documents';
  if (!text.startsWith('{')) {
    // The banner of a shell may stand in front. Its lines are rejected as rows. In CSV, JSON would be inside quotes.
    const banner = /^(?:[^"\n]*\n){1,10}?(?=\[?\s*\{\s*")/.exec(text.slice(0, 2000));
    return banner && detectJsonLayout(text.slice(banner[0].length));
  }
  // By lines, a broken document cannot take the next ones with it.
  return /^.*\r?\n(?:\s*\n)?\{/.test(text) ? 'lines' : 'documents';
}

export class JsonRowReader implements ImportRowReader<JsonRow> {
  readonly #isByLine: boolean;
  #rest: Buffer = Buffer.alloc(0);
  #line = 1;
  #isInArray = false;

  constructor(layout: 'lines' | 'documents') {
    this.#isByLine = layout === 'lines';
  }

  split(utf8: Buffer, isLast: boolean): readonly JsonRow[] {
    const bytes = Buffer.concat([this.#rest, utf8]);
    const rows: JsonRow[] = [];
    let at = 0;
    while (at < bytes.length) {
      const first = bytes[at]!;
      const isBracket = !this.#isByLine && first === (this.#isInArray ? CLOSE_ARRAY : OPEN_ARRAY);
      if (isBracket) this.#isInArray = !this.#isInArray;
      if (first === LINE_FEED) this.#line += 1;
      if (first <= SPACE || first === COMMA || isBracket) {
        at += 1;
        continue;
      }
      const closing = first !== SLASH ? null : bytes[at + 1] === STAR ? '*/' : bytes[at + 1] === SLASH ? '\n' : null;
      const end = closing
        ? endOfComment(bytes, at, closing)
        : this.#isByLine
          ? bytes.indexOf(LINE_FEED, at)
          : endOfValue(bytes, at);
      if (end < 0 && !isLast) break;
      const source = bytes.subarray(at, end < 0 ? bytes.length : end);
      if (closing === null || (closing === '*/' && end < 0)) rows.push({ line: this.#line, source });
      if (closing || !this.#isByLine) this.#line += lineFeedsIn(source);
      if (end < 0) this.#isInArray = false;
      at += source.length;
    }
    this.#rest = bytes.subarray(at);
    checkImportRowLength(this.#rest.length, this.#line);
    // A file that was cut off between two documents must not pass for a whole one.
    return isLast && this.#isInArray ? [...rows, { line: this.#line, source: this.#rest }] : rows;
  }

  write({ source }: JsonRow, out: BsonWriter): void {
    if (!isUtf8(source)) throw rejectedRowError('import.no-utf-8');
    if (writeJsonAsBson(source, out) !== BSONType.object) throw rejectedRowError('import.no-document');
  }
}

function endOfComment(bytes: Buffer, from: number, closing: string): number {
  const at = bytes.indexOf(closing, from + 2);
  return at < 0 ? at : at + closing.length;
}

/** -1 if it does not end in these bytes. */
function endOfValue(bytes: Buffer, from: number): number {
  let depth = 0;
  for (let at = from; at < bytes.length; at += 1) {
    const byte = bytes[at];
    if (byte === QUOTE) {
      for (at += 1; at < bytes.length && bytes[at] !== QUOTE && bytes[at] !== LINE_FEED; at += 1)
        if (bytes[at] === BACKSLASH) at += 1;
    } else if (byte === OPEN_OBJECT || byte === OPEN_ARRAY) depth += 1;
    else if (byte === CLOSE_OBJECT || byte === CLOSE_ARRAY) {
      if (depth === 0) return Math.max(at, from + 1);
      if ((depth -= 1) === 0) return at + 1;
    } else if (depth === 0 && (byte === COMMA || byte === LINE_FEED)) return at;
  }
  return -1;
}

function lineFeedsIn(bytes: Buffer): number {
  let count = 0;
  for (let at = bytes.indexOf(LINE_FEED); at >= 0; at = bytes.indexOf(LINE_FEED, at + 1)) count += 1;
  return count;
}
