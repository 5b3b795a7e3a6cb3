// Reads a document that was edited as text, and finds what differs. A part whose text was not touched keeps its stored bytes, so values
// that no notation expresses (text that is not UTF-8, deprecated types) survive an edit beside them.

import { hash } from 'node:crypto';
import { BSON } from 'mongodb';
import { AppError } from '../../../shared/errors.ts';
import {
  BSONType,
  elementOf,
  elementsOf,
  isSameElement,
  rawDocument,
  type BsonElement,
  type BsonEntry,
} from './documents.ts';
import { isWrapperKey } from './extended-json.ts';
import { outlineOf, UnreadableText, type OutlineNode } from './outline.ts';
import { nameOf, parseValue, reading, valueOf, volatileText, type TypedField } from './parse.ts';
import { shellLines, shellText } from './print.ts';
import { isNumber } from './scalars.ts';

export const versionOf = (document: Buffer): string => hash('sha256', document, 'hex');

export interface EditedDocument {
  readonly bytes: Buffer;
  /** In mongosh notation, with `new Date()` and the like as they were typed, so that a plan reads the same when it is made again. */
  readonly print: (value: unknown) => string;
}

interface Stored {
  readonly node: OutlineNode;
  readonly element: BsonElement;
}

export function parseEdited(typed: string, stored: Buffer, field: string): EditedDocument {
  const volatile = new Map<string, string>();

  function merge(node: OutlineNode, before: Stored | undefined): BsonElement {
    if (node.source === before?.node.source) return before.element;
    const children = childrenOf(node);
    if (children === null) {
      const value = valueOf(node, true);
      const source = volatileText(node, value);
      if (source !== null) volatile.set(shellText(value), source);
      const digits = node.kind === 'word' && isNumber(node.source) ? node.source : null;
      return elementOf(likeBefore(before?.element.type, { value, digits }));
    }
    const isArray = node.kind === 'array';
    const former = before === undefined ? [] : storedChildren(before);
    const named = Map.groupBy(former, ([name]) => name);
    const bySource = new Map(former.map(([, each]) => [each.node.source, each]));
    const fields = children.map(([name, child]): BsonEntry<BsonElement> => {
      const inPlace = named.get(name)?.shift()?.[1];
      // An element of an array may have moved.
      const moved = isArray && inPlace?.node.source !== child.source ? bySource.get(child.source) : undefined;
      return [name, merge(child, moved ?? inPlace)];
    });
    return { type: isArray ? BSONType.array : BSONType.object, bytes: joinElements(fields) };
  }

  return reading(typed, field, () => {
    const whole = rawDocument(stored);
    const { type, bytes } = merge(outlineOf(typed), { node: outlineOf(shellLines(whole)), element: elementOf(whole) });
    if (type !== BSONType.object) throw new UnreadableText('syntax', typed);
    const print = (value: unknown): string =>
      [...volatile].reduce((text, [printed, source]) => text.split(printed).join(source), shellText(value));
    return { bytes, print };
  });
}

/** Null for a single value. */
function childrenOf(node: OutlineNode): readonly BsonEntry<OutlineNode>[] | null {
  if (node.kind === 'array') return node.items.map((item, index) => [String(index), item]);
  if (node.kind === 'document') {
    const fields = node.fields.map(([name, value]): BsonEntry<OutlineNode> => [nameOf(name), value]);
    const names = new Set(fields.map(([name]) => name));
    // The ordinary parser refuses a repeated name.
    return names.size < fields.length || [...names].some(isWrapperKey) ? null : fields;
  }
  const [list] = node.kind === 'call' && node.name === 'Map' && node.args.length === 1 ? node.args : [];
  if (list?.kind !== 'array') return null;
  return list.items.map((pair) => {
    if (pair.kind !== 'array' || pair.items.length !== 2) throw new UnreadableText('syntax', pair.source);
    return [nameOf(pair.items[0]!), pair.items[1]!];
  });
}

function storedChildren({ node, element }: Stored): readonly BsonEntry<Stored>[] {
  if (!isContainer(element)) return [];
  const elements = elementsOf(element.bytes);
  return (childrenOf(node) ?? []).map(([name, child], index) => [name, { node: child, element: elements[index]![1] }]);
}

export const isContainer = ({ type }: BsonElement): boolean => type === BSONType.object || type === BSONType.array;

function joinElements(fields: readonly BsonEntry<BsonElement>[]): Buffer {
  const parts = fields.flatMap(([name, { type, bytes }]) => [Buffer.of(type), Buffer.from(`${name}\0`), bytes]);
  const document = Buffer.concat([Buffer.alloc(4), ...parts, Buffer.alloc(1)]);
  document.writeInt32LE(document.length);
  return document;
}

const NUMBER_TYPES = new Map<number | undefined, string>([
  [BSONType.int, 'Int32'],
  [BSONType.long, 'Long'],
  [BSONType.double, 'Double'],
  [BSONType.decimal, 'Decimal128'],
]);

/** A number that is typed without a type takes the type that the field has, which the application expects, if it fits that type exactly. */
export function likeBefore(
  bsonType: number | undefined,
  { value, digits }: Pick<TypedField, 'value' | 'digits'>,
): unknown {
  const type = NUMBER_TYPES.get(bsonType);
  if (digits === null || type === undefined) return value;
  if (type === 'Double' && value instanceof BSON.Long && BigInt(value.toNumber()) !== value.toBigInt()) return value;
  try {
    return parseValue(`${type}('${digits}')`, 'set');
  } catch (error) {
    if (error instanceof AppError) return value; // the plan warns that the type changes
    throw error;
  }
}

export interface Difference {
  readonly path: string;
  readonly before: BsonElement | undefined;
  readonly after: BsonElement | undefined;
}

/** `isUpdate`: `$set` and `$unset` of these paths give exactly the new document. */
export function differencesOf(
  before: Buffer,
  after: Buffer,
): { readonly differences: readonly Difference[]; readonly isUpdate: boolean } {
  const [old, fresh] = [elementsOf(before), elementsOf(after)];
  const [oldByName, freshByName] = [new Map(old), new Map(fresh)];
  const names = [...new Set([...oldByName.keys(), ...freshByName.keys()])];
  const changed = names
    .map((path) => ({ path, before: oldByName.get(path), after: freshByName.get(path) }))
    .filter((each) => !each.before || !each.after || !isSameElement(each.before, each.after));
  const kept = names.filter((name) => freshByName.has(name));
  const isUpdate =
    oldByName.size === old.length &&
    fresh.every(([name], index) => name === kept[index]) &&
    // The server sorts the fields that one update adds.
    names.length <= old.length + 1 &&
    changed.every(({ path }) => /^[^$.\p{Cc}\uFFFD][^.\p{Cc}\uFFFD]*$/u.test(path));
  return { differences: changed.flatMap(narrowed), isUpdate };
}

function narrowed(difference: Difference): readonly Difference[] {
  const { path, before, after } = difference;
  if (!before || !after || before.type !== after.type || !isContainer(before)) return [difference];
  const { differences, isUpdate } = differencesOf(before.bytes, after.bytes);
  // `$unset` would leave null in the array.
  const isShorter = before.type === BSONType.array && elementsOf(after.bytes).length < elementsOf(before.bytes).length;
  return isUpdate && !isShorter ? differences.map((each) => ({ ...each, path: `${path}.${each.path}` })) : [difference];
}
