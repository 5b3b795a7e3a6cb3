// What the documents of a collection have in common, as a sample of them tells: fields, types, how many values there are, and what a cluster
// would get from parting its documents by one of them.

import { hash } from 'node:crypto';
import { BSON, type Document } from 'mongodb';
import type { SampledFieldStats, ShardKeyVerdict } from '../../../../shared/contract/mongo/data.ts';
import { formatExtendedJson } from '../values/print.ts';

const MAX_FIELDS = 300;
/** Of the other fields only the names are kept, and only so many: some applications use ids as names. */
const MAX_LEFT_OUT = 10_000;
/** A list of thousands says no more than its first elements. */
export const MAX_ELEMENTS = 20;
const DEEPEST = 8;
/** Longer values are counted by their hash, which bounds the memory. Binary data is ordered by this many bytes. */
const COMPARED = 120;
/** With fewer documents the sample says nothing of how values are spread. */
const MIN_SAMPLE = 100;

interface Seen {
  readonly types: Map<string, number>;
  readonly values: Map<string, number>;
  /** Of each document that has it, in the order of _id. Only where one value is greater than another. */
  readonly inOrder: (number | string)[];
  documents: number;
}

/** A decoded document takes many times its size, so only one is decoded at a time. */
export interface SampledDocument {
  /** Null where its `_id` is something else, and tells no time. */
  readonly id: BSON.ObjectId | null;
  /** Decodes without promoting values, so that their types are those of the server. */
  readonly read: () => Document;
}

export function describeDocumentFields(documents: readonly SampledDocument[]): {
  readonly fields: readonly SampledFieldStats[];
  readonly leftOut: number;
} {
  const seen = new Map<string, Seen>();
  const leftOut = new Set<string>();
  const timeline = inOrderOfTime(documents);
  for (const document of timeline ?? documents) {
    const here = new Set<string>();
    lookAt(document.read(), '', 0, (path, value) => {
      let field = seen.get(path);
      if (field === undefined && seen.size === MAX_FIELDS) {
        if (leftOut.size < MAX_LEFT_OUT) leftOut.add(path);
        return;
      }
      if (field === undefined)
        seen.set(path, (field = { types: new Map(), values: new Map(), inOrder: [], documents: 0 }));
      if (!here.has(path)) field.documents += 1;
      here.add(path);
      const type = typeOf(value);
      add(field.types, type);
      if (type === 'array' || type === 'document') return;
      add(field.values, `${type} ${textOf(value)}`);
      const place = placeOf(value);
      if (place !== null) field.inOrder.push(place);
    });
  }
  const fields = [...seen].map(([path, field]) => rowOf(path, field, documents.length, timeline !== null));
  return { fields, leftOut: leftOut.size };
}

function lookAt(document: Document, prefix: string, depth: number, tell: (path: string, value: unknown) => void): void {
  const entries = document instanceof Map ? [...(document as Map<string, unknown>)] : Object.entries(document);
  for (const [name, value] of entries) {
    const path = `${prefix}${name}`;
    tell(path, value);
    if (depth === DEEPEST) continue;
    if (isNested(value)) lookAt(value, `${path}.`, depth + 1, tell);
    if (Array.isArray(value))
      for (const element of value.slice(0, MAX_ELEMENTS))
        if (isNested(element)) lookAt(element, `${path}[].`, depth + 1, tell);
  }
}

function rowOf(
  path: string,
  { types, values, inOrder, documents }: Seen,
  all: number,
  isTimed: boolean,
): SampledFieldStats {
  const count = sum(types);
  const compared = sum(values);
  const row = {
    path,
    types: [...types].toSorted(([, a], [, b]) => b - a).map(([name, times]) => ({ name, share: times / count })),
    present: documents / all,
    distinct: compared === 0 ? null : values.size,
    commonest: compared === 0 ? null : Math.max(...values.values()) / compared,
  };
  const isSampled = all >= MIN_SAMPLE;
  return { ...row, shardKey: isSampled ? verdictOf(row, isTimed ? isMonotonic(inOrder) : null) : null };
}

/** A value that more of them share cannot be parted, however large it grows. */
const MAX_COMMON = 0.1;
/** Of a key with fewer values only so many servers have work. */
const MIN_VALUES = 50;

/** `isOneWay`: null where nobody can tell in which order the documents came. */
function verdictOf(row: Omit<SampledFieldStats, 'shardKey'>, isOneWay: boolean | null): ShardKeyVerdict | null {
  if (row.path.includes('[]') || row.types.some(({ name }) => name === 'array')) return 'array';
  if (row.distinct === null || row.commonest === null) return null;
  if (row.present < 1) return 'missing';
  if (row.commonest > MAX_COMMON) return 'one-value';
  if (row.distinct < MIN_VALUES) return 'few-values';
  if (row.path === '_id' && row.types[0]!.name !== 'string') return 'hashed';
  // The date of the last change is out of order in a sample, and still sends every write to one server.
  if (isOneWay === false && row.types[0]!.name === 'date') return null;
  return isOneWay === null ? null : isOneWay ? 'hashed' : 'good';
}

const MOSTLY = 0.95;

/**
 * All new documents would go to the one shard that has the highest or the lowest values. Distant documents are compared as well as
 * neighbours, because the ObjectIds of one second sort by their writer, and the clocks of writers differ.
 */
function isMonotonic(inOrder: readonly (number | string)[]): boolean {
  const distant = [7, 3, 2].map((parts) => Math.ceil(inOrder.length / parts));
  return [[1], distant].some((distances) => {
    let [up, down] = [0, 0];
    for (const distance of distances)
      for (let index = distance; index < inOrder.length; index += 1) {
        if (inOrder[index]! > inOrder[index - distance]!) up += 1;
        else if (inOrder[index]! < inOrder[index - distance]!) down += 1;
      }
    return up + down > 0 && Math.max(up, down) / (up + down) >= MOSTLY;
  });
}

/** By the time that an ObjectId holds. Null where ids tell no time. */
function inOrderOfTime(documents: readonly SampledDocument[]): readonly SampledDocument[] | null {
  if (documents.some(({ id }) => id === null)) return null;
  return documents.toSorted((a, b) => Buffer.compare(a.id!.id, b.id!.id));
}

const NAMES: Readonly<Record<string, string>> = { Int32: 'int', Decimal128: 'decimal', ObjectId: 'objectId' };

function typeOf(value: unknown): string {
  if (value === null || value === undefined) return 'null';
  if (Array.isArray(value)) return 'array';
  if (value instanceof Date) return 'date';
  if (typeof value === 'boolean') return 'bool';
  if (typeof value !== 'object') return typeof value;
  const { _bsontype: name } = value as { readonly _bsontype?: string };
  return name === undefined ? 'document' : (NAMES[name] ?? name.replace(/^[A-Z]/, (letter) => letter.toLowerCase()));
}

function isNested(value: unknown): value is Document {
  return typeOf(value) === 'document';
}

function placeOf(value: unknown): number | string | null {
  if (typeof value === 'string') return value;
  if (value instanceof Date) return value.getTime();
  if (value instanceof BSON.ObjectId) return value.toHexString();
  if (value instanceof BSON.Int32 || value instanceof BSON.Double) return value.value;
  if (value instanceof BSON.Decimal128) return Number(value.toString());
  if (value instanceof BSON.Binary) return Buffer.from(value.buffer.subarray(0, COMPARED)).toString('hex');
  return value instanceof BSON.Long ? value.toNumber() : null;
}

function textOf(value: unknown): string {
  const whole = typeof value === 'string' ? value : formatExtendedJson(value);
  return whole.length > COMPARED ? hash('sha256', whole) : whole;
}

function add(counts: Map<string, number>, name: string): void {
  counts.set(name, (counts.get(name) ?? 0) + 1);
}

function sum(counts: ReadonlyMap<string, number>): number {
  return [...counts.values()].reduce((all, count) => all + count, 0);
}
