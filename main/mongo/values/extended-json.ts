// Extended JSON, canonical and relaxed, read into BSON values. The driver's `EJSON.parse` must not be used for this: it rounds 64-bit
// numbers, turns distant dates into invalid ones, and drops the operators beside a `$regex`.

import { BSON, type Document } from 'mongodb';
import { BSONType, elementOf, entriesOf, fieldOf, isDocument, rawValue } from './documents.ts';
import { UnreadableText } from './outline.ts';
import * as scalars from './scalars.ts';

function textOf(value: unknown): string {
  const isNumber = [BSON.Long, BSON.Int32, BSON.Double].some((type) => value instanceof type);
  if (typeof value === 'string' || typeof value === 'number' || isNumber) return String(value);
  throw new UnreadableText('invalid-value', String(JSON.stringify(value)));
}

/** The values of a document that has these fields and no others. */
export function partsOf(value: unknown, ...names: readonly string[]): readonly unknown[] {
  const found = isDocument(value) ? entriesOf(value).map(([name]) => name) : [];
  if (!isDocument(value) || found.some((name) => !names.includes(name)))
    throw new UnreadableText('invalid-value', `{ ${names.join(', ')} }`);
  return names.map((name) => fieldOf(value, name));
}

function binaryOf(value: unknown, legacyType: unknown): unknown {
  const [base64, subtype = '0'] = typeof value === 'string' ? [value, legacyType] : partsOf(value, 'base64', 'subType');
  return scalars.binaryOf(String(Number(`0x${textOf(subtype)}`)), textOf(base64));
}

function pointerOf(value: unknown): unknown {
  const [namespace, id] = partsOf(value, '$ref', '$id');
  if (!(id instanceof BSON.ObjectId)) throw new UnreadableText('invalid-value', '$dbPointer');
  return rawValue({ type: BSONType.dbPointer, bytes: Buffer.concat([elementOf(textOf(namespace)).bytes, id.id]) });
}

export function codeOf(code: unknown, scope: unknown): BSON.Code {
  if (scope !== undefined && !isDocument(scope)) throw new UnreadableText('invalid-value', textOf(code));
  return new BSON.Code(textOf(code), scope);
}

export function timestampFrom(value: unknown): unknown {
  const [seconds, increment] = partsOf(value, 't', 'i');
  return scalars.timestampOf(textOf(seconds), textOf(increment));
}

const WRAPPERS = new Map<string, (value: unknown, companion: unknown) => unknown>([
  ['$oid', (value) => scalars.objectIdOf(textOf(value))],
  ['$numberInt', (value) => scalars.int32Of(textOf(value))],
  ['$numberLong', (value) => scalars.longOf(textOf(value))],
  ['$numberDouble', (value) => scalars.doubleOf(textOf(value))],
  ['$numberDecimal', (value) => scalars.decimalOf(textOf(value))],
  ['$date', (value) => (typeof value === 'string' ? scalars.dateFrom(value) : scalars.dateAt(textOf(value)))],
  ['$uuid', (value) => scalars.uuidOf(textOf(value))],
  ['$binary', binaryOf],
  ['$timestamp', timestampFrom],
  ['$symbol', (value) => new BSON.BSONSymbol(textOf(value))],
  ['$code', codeOf],
  ['$dbPointer', pointerOf],
  ['$minKey', () => new BSON.MinKey()],
  ['$maxKey', () => new BSON.MaxKey()],
  ['$undefined', () => null],
  [
    '$regularExpression',
    (value) => {
      const [pattern, flags = ''] = partsOf(value, 'pattern', 'options');
      return scalars.regexOf(textOf(pattern), textOf(flags));
    },
  ],
]);

const COMPANIONS: Readonly<Record<string, string>> = { $binary: '$type', $code: '$scope' };

/** Whether a field of this name makes its document stand for a single value. `$regex`, `$type` and `$ref` do not. */
export const isWrapperKey = (name: string): boolean => WRAPPERS.has(name);

/** The value that `{ $oid: … }` and the like stand for. Any other document is returned as it is. */
export function unwrap(document: Document): unknown {
  const names = entriesOf(document).map(([name]) => name);
  const key = names.find(isWrapperKey);
  if (key === undefined) return document;
  const companion = COMPANIONS[key];
  if (names.some((name) => name !== key && name !== companion))
    throw new UnreadableText('extra-keys', `{ ${names.join(', ')} }`);
  return WRAPPERS.get(key)!(fieldOf(document, key), companion && fieldOf(document, companion));
}

/**
 * Reads JSON that a server wrote, such as a line of its log. A number is a JavaScript number wherever that is exact, and a `Long` otherwise.
 * A wrapper that the server truncated or redacted stays a document. Throws a `SyntaxError` if the text is not JSON.
 */
export function parseServerJson(text: string): Document {
  return JSON.parse(text, (_name, value: unknown, context?: { readonly source?: string }) => {
    try {
      if (typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER && /^-?\d+$/.test(context!.source!))
        return scalars.longOf(context!.source!);
      if (!isDocument(value)) return value;
      const read = unwrap(value);
      if (read instanceof BSON.Int32 || read instanceof BSON.Double) return read.value;
      const isLong = read instanceof BSON.Long && !(read instanceof BSON.Timestamp);
      return isLong && Number.isSafeInteger(read.toNumber()) ? read.toNumber() : read;
    } catch (error) {
      if (error instanceof UnreadableText) return value;
      throw error;
    }
  }) as Document;
}
