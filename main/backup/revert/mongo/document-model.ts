// Merges documents field by field, as bytes, so that every BSON type stays exact. An array is one value.

import { isSameBsonElement, rawBsonValue } from '../../../servers/mongo/values/documents.ts';
import { formatMongosh } from '../../../servers/mongo/values/print.ts';
import {
  buildBsonDocument,
  eachBsonField,
  BsonFieldCursor,
  type RawBsonField,
  type RawBsonFields,
} from '../../../servers/mongo/raw/bson.ts';
import { mergeChangeByChange, type RevertMergeStep, type RevertMergeStrategy } from '../merge.ts';
import { ROOT_FIELD_PATH, splitFieldPath, pathsOverlap, toFieldPath, type FieldPath } from '../paths.ts';

type Field = RawBsonField | undefined;

const DOCUMENT = 0x03;

/** An `_id` as the index keeps it: its type, then its bytes. */
export function packDocumentId({ type, bytes }: RawBsonField): Buffer {
  const packed = Buffer.allocUnsafe(bytes.length + 1);
  packed[0] = type;
  packed.set(bytes, 1);
  return packed;
}

export const unpackDocumentId = (id: Buffer): RawBsonField => ({ type: id[0]!, bytes: id.subarray(1) });

const asField = (document: Buffer | null): Field => (document ? { type: DOCUMENT, bytes: document } : undefined);
const isSame = (a: Field, b: Field): boolean => (a && b ? isSameBsonElement(a, b) : a === b);

/** Null for any other value, and for a document that could not be put together again from its names. */
function childrenOf(field: Field): RawBsonFields | null {
  if (field?.type !== DOCUMENT) return null;
  const children = new Map<string, RawBsonField>();
  for (const [name, child] of eachBsonField(field.bytes)) {
    if (children.has(name) || name.includes('\uFFFD')) return null;
    children.set(name, child);
  }
  return children;
}

export function bsonFieldAtPath(document: Buffer | null, path: FieldPath): Field {
  if (path === ROOT_FIELD_PATH) return asField(document);
  return splitFieldPath(path).reduce((field: Field, name) => childrenOf(field)?.get(name), asField(document));
}

function takeBack(path: FieldPath, before: Field, after: Field, now: Field, step: RevertMergeStep): Field {
  if (isSame(before, after) || isSame(before, now) || !step.fields.some((field) => pathsOverlap(field, path)))
    return now;
  const isTouched = [...step.touched].some((touched) => pathsOverlap(touched, path));
  const isAsLeft = !isTouched && isSame(after, now);
  const isWhole = step.fields.some((field) => path.startsWith(field));
  if (isAsLeft && isWhole) return before;

  // An embedded document that the mistake created may have gained other fields since, and one that it removed may be wanted in part.
  const open = (field: Field, mayLack: boolean): RawBsonFields | null =>
    field === undefined && mayLack && path !== ROOT_FIELD_PATH ? new Map() : childrenOf(field);
  const [old, bad, current] = [open(before, true), open(after, !isWhole), open(now, !isWhole)];
  if (old && bad && current) {
    const fields = namesInOrder(old, current).flatMap((name) => {
      const merged = takeBack(path + toFieldPath(name), old.get(name), bad.get(name), current.get(name), step);
      return merged ? [[name, merged] as const] : [];
    });
    const isGone = fields.length === 0 && (now === undefined || (before === undefined && !isTouched));
    return isGone ? undefined : { type: DOCUMENT, bytes: buildBsonDocument(fields) };
  }
  const isDeletedSince = path === ROOT_FIELD_PATH && now === undefined && after !== undefined;
  if (isAsLeft || (step.isForced && !isTouched && !isDeletedSince)) return before;
  step.onConflict(path);
  return now;
}

/** The current names, and each missing one behind the name that it followed. Queries compare embedded documents in their order. */
function namesInOrder(old: RawBsonFields, current: RawBsonFields): readonly string[] {
  const following = new Map<string | null, string[]>([[null, []]]);
  let last: string | null = null;
  for (const name of old.keys()) {
    if (current.has(name)) following.set((last = name), []);
    else following.get(last)!.push(name);
  }
  return [...following.get(null)!, ...[...current.keys()].flatMap((name) => [name, ...(following.get(name) ?? [])])];
}

export interface FieldDifference {
  readonly path: FieldPath;
  readonly from: Field;
  readonly to: Field;
}

function differences(path: FieldPath, from: Field, to: Field): readonly FieldDifference[] {
  if (isSame(from, to)) return [];
  if (from?.type !== DOCUMENT || to?.type !== DOCUMENT) return [{ path, from, to }];
  const ofValues = valueDifferences(path, from.bytes, to.bytes);
  if (ofValues) return ofValues;
  const [a, b] = [childrenOf(from), childrenOf(to)];
  if (!a || !b) return [{ path, from, to }];
  const common = [...a.keys()].filter((name) => b.has(name));
  const isReordered = [...b.keys()].filter((name) => a.has(name)).some((name, index) => name !== common[index]);
  if (isReordered) return [{ path, from, to }];
  return [...new Set([...a.keys(), ...b.keys()])]
    .filter((name) => !isSame(a.get(name), b.get(name)))
    .flatMap((name) => differences(path + toFieldPath(name), a.get(name), b.get(name)));
}

/** For the usual case, which needs no maps. Null unless both have the same names in the same order, each once and in ASCII. */
function valueDifferences(path: FieldPath, from: Buffer, to: Buffer): readonly FieldDifference[] | null {
  const [a, b, names] = [new BsonFieldCursor(from), new BsonFieldCursor(to), new Set<string>()];
  const changed: [string, RawBsonField, RawBsonField][] = [];
  while (a.next()) {
    const { name } = a;
    if (!b.next() || !b.isNamed(name) || /[^ -~]/.test(name) || names.has(name)) return null;
    names.add(name);
    const [old, now] = [
      { type: a.type, bytes: a.value },
      { type: b.type, bytes: b.value },
    ];
    if (!isSame(old, now)) changed.push([name, old, now]);
  }
  return b.next() ? null : changed.flatMap(([name, old, now]) => differences(path + toFieldPath(name), old, now));
}

export const fieldDifferences = (from: Buffer | null, to: Buffer | null): readonly FieldDifference[] =>
  differences(ROOT_FIELD_PATH, asField(from), asField(to));

export const documentMergeStrategy: RevertMergeStrategy<Buffer> = {
  merge: mergeChangeByChange(
    ({ before, after }, now, step) =>
      takeBack(ROOT_FIELD_PATH, asField(before), asField(after), asField(now), step)?.bytes ?? null,
  ),
  // A revert of chosen fields selects no drop.
  comesBackWhole: () => true,
  isSame: (a, b, path = ROOT_FIELD_PATH) => isSame(bsonFieldAtPath(a, path), bsonFieldAtPath(b, path)),
  differences: (a, b) => fieldDifferences(a, b).map(({ path }) => path),
  valueText(document, path) {
    const field = bsonFieldAtPath(document, path);
    return field ? formatMongosh(rawBsonValue(field)) : null;
  },
  fieldText: (path) => splitFieldPath(path).join('.'),
  idText: documentIdText,
  encode: (document) => document.toString('base64'),
  decode: (text) => Buffer.from(text, 'base64'),
};

export function documentIdText(id: Buffer): string {
  return formatMongosh(rawBsonValue(unpackDocumentId(id)));
}
