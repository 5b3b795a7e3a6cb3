// BSON for the proof, written from bsonspec.org. It shares nothing with Marsad or the driver, and it can write what no driver can.

/** A value as its type and bytes. */
export class Value {
  readonly type: number;
  readonly bytes: Buffer;

  constructor(type: number, ...parts: readonly Buffer[]) {
    this.type = type;
    this.bytes = Buffer.concat(parts);
  }

  /** The fields of a document or the elements of an array, in order and with repeated names. */
  fields(): Field[] {
    const fields: Field[] = [];
    for (let at = 4; at < this.bytes.length - 1;) {
      const type = this.bytes[at]!;
      const from = this.bytes.indexOf(0, at + 1) + 1;
      const to = from + lengthOf(type, this.bytes, from);
      fields.push([this.bytes.toString('utf8', at + 1, from - 1), new Value(type, this.bytes.subarray(from, to))]);
      at = to;
    }
    return fields;
  }

  get(name: string): Value | undefined {
    return this.fields().find(([each]) => each === name)?.[1];
  }

  items(): Value[] {
    return this.fields().map(([, value]) => value);
  }

  string(): string {
    return this.bytes.toString('utf8', 4, this.bytes.length - 1);
  }

  number(): number {
    if (this.type === 0x01) return this.bytes.readDoubleLE();
    return this.type === 0x10 ? this.bytes.readInt32LE() : Number(this.bytes.readBigInt64LE());
  }

  /** Close to mongosh. Two values have the same text only if they have the same bytes. */
  toString(): string {
    const { type, bytes } = this;
    const named = ([name, value]: Field): string => `${/^\$?\w+$/.test(name) ? name : JSON.stringify(name)}: ${value}`;
    if (type === 0x03) return `{${this.fields().map(named).join(', ')}}`;
    if (type === 0x04) return `[${this.items().join(', ')}]`;
    if (type === 0x02 && !this.string().includes('\ufffd')) return JSON.stringify(this.string());
    if (type === 0x01 && Math.abs(this.number()) > 0) return `Double(${this.number()})`;
    if (type === 0x08) return String(bytes[0] === 1);
    if (type === 0x09) return `Date(${bytes.readBigInt64LE()})`;
    if (type === 0x10) return String(this.number());
    if (type === 0x12) return `Long(${bytes.readBigInt64LE()})`;
    return `Bson(0x${type.toString(16)}, "${bytes.toString('hex')}")`;
  }
}

export type Field = readonly [name: string, value: Value];

/** A number is an int if it is whole, and a bigint is a long. */
export type Written = Value | string | number | bigint | boolean | null | readonly Written[] | Options;
export interface Options {
  readonly [name: string]: Written;
}

export function valueOf(written: Written): Value {
  if (written instanceof Value) return written;
  if (written === null) return new Value(0x0a);
  if (typeof written === 'string') return new Value(0x02, stringBytes(written));
  if (typeof written === 'boolean') return new Value(0x08, Buffer.from([Number(written)]));
  if (typeof written === 'bigint') return new Value(0x12, int64(written));
  if (typeof written === 'number') return written === (written | 0) ? new Value(0x10, int32(written)) : double(written);
  return new Value(Array.isArray(written) ? 0x04 : 0x03, ordered(...Object.entries(written)).bytes);
}

/** A document with exactly these fields. An object would sort numeric names and merge repeated ones. */
export function ordered(...fields: readonly (readonly [string, Written])[]): Value {
  const body = Buffer.concat(
    fields.flatMap(([name, written]) => {
      const { type, bytes } = valueOf(written);
      return [Buffer.from([type]), Buffer.from(`${name}\0`), bytes];
    }),
  );
  return new Value(0x03, int32(body.length + 5), body, Buffer.alloc(1));
}

export function int32(number: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32LE(number);
  return bytes;
}

export function int64(number: bigint): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64LE(number);
  return bytes;
}

export function double(number: number): Value {
  const bytes = Buffer.alloc(8);
  bytes.writeDoubleLE(number);
  return new Value(0x01, bytes);
}

export function stringBytes(text: string | Buffer): Buffer {
  return Buffer.concat([int32(Buffer.byteLength(text) + 1), Buffer.from(text), Buffer.alloc(1)]);
}

export const date = (ms: bigint): Value => new Value(0x09, int64(ms));

export const binary = (subtype: number, content: Buffer): Value =>
  new Value(0x05, int32(content.length), Buffer.from([subtype]), content);

export const regex = (pattern: string, flags: string): Value => new Value(0x0b, Buffer.from(`${pattern}\0${flags}\0`));

const FIXED_LENGTHS: Readonly<Record<number, number>> = { 1: 8, 7: 12, 8: 1, 9: 8, 16: 4, 17: 8, 18: 8, 19: 16 };
/** What a value has beyond the length that it begins with. */
const EXTRA_LENGTHS: Readonly<Record<number, number>> = { 2: 4, 3: 0, 4: 0, 5: 5, 12: 16, 13: 4, 14: 4, 15: 0 };

function lengthOf(type: number, bytes: Buffer, from: number): number {
  if (type === 0x0b) return bytes.indexOf(0, bytes.indexOf(0, from) + 1) + 1 - from;
  const extra = EXTRA_LENGTHS[type];
  return extra === undefined ? (FIXED_LENGTHS[type] ?? 0) : bytes.readInt32LE(from) + extra;
}
