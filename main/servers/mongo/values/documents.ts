// BSON documents as values that the driver sends back byte for byte. A plain object cannot always do that: JavaScript sorts integer-like
// keys, keeps one of two equal keys, and has no value for some BSON types.

import { isUtf8 } from 'node:buffer';
import { BSON, type Document, ObjectId } from 'mongodb';

export const { BSONType } = BSON;

export type BsonEntry<Value = unknown> = readonly [name: string, value: Value];

/** A value as it is stored: its BSON type and its bytes. */
export interface BsonElement {
  readonly type: number;
  readonly bytes: Buffer;
}

/** A document with these fields in this order. It is a plain object if that keeps them as they are, and a `Map` otherwise. */
export function documentFromEntries(fields: readonly BsonEntry[]): Document {
  if (fields.some(([name, value]) => value instanceof RawValue && name.includes('\x07')))
    throw new BSON.BSONError('U+0007'); // RawValue would take that character for its type byte.
  const plain = Object.fromEntries(fields);
  const names = Object.keys(plain);
  const isFaithful = fields.every(([name], index) => name === names[index] && name !== '_bsontype');
  return isFaithful ? plain : new FieldList(fields);
}

export function documentEntries(document: Document): [name: string, value: unknown][] {
  return document instanceof Map ? [...(document as Map<string, unknown>)] : Object.entries(document);
}

export function getDocumentField(document: Document, name: string): unknown {
  if (document instanceof Map) return document.get(name);
  return Object.hasOwn(document, name) ? document[name] : undefined;
}

/** `items.0.price`, as the server reads paths. Undefined: there is no such field. */
export function valueAtFieldPath(document: unknown, path: string): unknown {
  return path.split('.').reduce<unknown>((at, name) => {
    if (Array.isArray(at)) return at[Number(name)];
    return isDocument(at) ? getDocumentField(at, name) : undefined;
  }, document);
}

export function isDocument(value: unknown): value is Document {
  if (typeof value !== 'object' || value === null) return false;
  return value instanceof Map || [Object.prototype, null].includes(Object.getPrototypeOf(value));
}

export function encodeDocument(document: Document): Buffer {
  return Buffer.from(BSON.serialize(document, { ignoreUndefined: true }));
}

/** Numbers stay `Int32`, `Long` and `Double`. Encoding the result gives the same bytes again. */
export function decodeDocument(bytes: Buffer): Document {
  return decodeDocumentStart(bytes, Infinity);
}

/** The same, with only the first `items` of each array. */
export function decodeDocumentStart(bytes: Buffer, items: number): Document {
  return documentFromEntries(parseBsonElements(bytes).map(([name, each]) => [name, decodeBsonElement(each, items)]));
}

/** Only the top-level fields in which these paths lie. The others may be megabytes. */
export function decodeFieldsAt(bytes: Buffer, paths: readonly string[]): Document {
  const names = new Set(paths.map((path) => path.split('.')[0]));
  const fields = parseBsonElements(bytes).filter(([name]) => names.has(name));
  return documentFromEntries(fields.map(([name, element]) => [name, decodeBsonElement(element)]));
}

/** For plan data and journals, which are JSON. */
export const documentToBase64 = (document: Document): string => encodeDocument(document).toString('base64');

export const documentFromBase64 = (text: string): Document => decodeDocument(Buffer.from(text, 'base64'));

/** The driver writes it as these bytes. It can be a field of a command, but not the command itself. */
export function rawBsonDocument(bytes: Buffer): Document {
  return new RawValue({ type: BSONType.object, bytes });
}

export function rawBsonValue(element: BsonElement): unknown {
  return new RawValue(element);
}

/** The fields of an encoded document or array, in their order. They share its memory. */
export function parseBsonElements(bytes: Buffer): readonly BsonEntry<BsonElement>[] {
  return Array.from(BSON.onDemand.parseToElements(bytes, 0), ([type, nameAt, nameLength, at, length]) => [
    bytes.toString('utf8', nameAt, nameAt + nameLength),
    { type, bytes: bytes.subarray(at, at + length) },
  ]);
}

/** What the driver sends for this value. */
export function toBsonElement(value: unknown): BsonElement {
  if (value instanceof RawValue) return value.element;
  return parseBsonElements(encodeDocument({ v: value ?? null }))[0]![1];
}

const TYPE_NAMES = new Map(Object.entries(BSONType).map(([name, type]) => [type & 0xff, name]));

/** As `$type` names it. */
export const bsonTypeName = ({ type }: BsonElement): string => TYPE_NAMES.get(type)!;

export function isSameBsonElement(one: BsonElement, other: BsonElement): boolean {
  return one.type === other.type && one.bytes.equals(other.bytes);
}

export function decodeBsonElement(element: BsonElement, items = Infinity): unknown {
  if (element.type === BSONType.object) return decodeDocumentStart(element.bytes, items);
  if (element.type === BSONType.array)
    return parseBsonElements(element.bytes)
      .slice(0, items)
      .map(([, item]) => decodeBsonElement(item, items));
  const common = decodeCommonValue(element);
  if (common !== undefined) return common;
  try {
    const value = bsonToDriverValue(element);
    if (isSameBsonElement(toBsonElement(value), element)) return value;
  } catch (error) {
    if (!BSON.BSONError.isBSONError(error)) throw error;
  }
  return new RawValue(element);
}

const LAST_DATE_MS = 8.64e15;

/** Undefined unless the value is certain to be encoded as it was. To find that out by encoding it takes ten times as long. */
function decodeCommonValue({ type, bytes }: BsonElement): unknown {
  switch (type) {
    case BSONType.int:
      return new BSON.Int32(bytes.readInt32LE());
    case BSONType.double:
      return Number.isNaN(bytes.readDoubleLE()) ? undefined : new BSON.Double(bytes.readDoubleLE());
    case BSONType.string:
      return isUtf8(bytes.subarray(4)) && bytes.at(-1) === 0 ? bytes.toString('utf8', 4, bytes.length - 1) : undefined;
    case BSONType.date: {
      const milliseconds = Number(bytes.readBigInt64LE());
      return Math.abs(milliseconds) <= LAST_DATE_MS ? new Date(milliseconds) : undefined;
    }
    default:
      return undefined;
  }
}

const KEEP_TYPES = { promoteValues: false, bsonRegExp: true, validation: { utf8: false } } as const;

/** The nearest value that the driver has. It is not exact for distant dates, deprecated types and text that is not UTF-8. */
export function bsonToDriverValue({ type, bytes }: BsonElement): unknown {
  const document = Buffer.concat([Buffer.from([0, 0, 0, 0, type, 0x76, 0]), bytes, Buffer.alloc(1)]);
  document.writeInt32LE(document.length);
  return BSON.deserialize(document, KEEP_TYPES)['v'];
}

/** A BSON date is any 64-bit count of milliseconds, of which JavaScript's `Date` holds only a part. */
export function bsonDateFromMs(milliseconds: bigint): unknown {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64LE(milliseconds);
  return decodeBsonElement({ type: BSONType.date, bytes });
}

/** The driver lets an ObjectId write its own bytes. This one writes any value, and corrects the type byte before the field's name. */
class RawValue extends ObjectId {
  readonly element: BsonElement;

  constructor(element: BsonElement) {
    super(Buffer.alloc(12));
    this.element = element;
  }

  serializeInto(command: Uint8Array, at: number): number {
    command[command.lastIndexOf(BSONType.objectId, at - 2)] = this.element.type;
    command.set(this.element.bytes, at);
    return this.element.bytes.length;
  }
}

/** The driver writes the entries of a map in the order in which it gets them, and each as often as it comes. */
class FieldList extends Map<string, unknown> {
  readonly #fields: readonly BsonEntry[];

  constructor(fields: readonly BsonEntry[]) {
    super(fields);
    this.#fields = fields;
  }

  override entries(): MapIterator<[string, unknown]> {
    return this.#fields.map(([name, value]): [string, unknown] => [name, value])[Symbol.iterator]();
  }

  override [Symbol.iterator](): MapIterator<[string, unknown]> {
    return this.entries();
  }
}
