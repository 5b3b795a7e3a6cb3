// Whether two documents hold the same. Types count, so 1 and 1.0 differ. The order of fields does not count, nor which bits stand for NaN.

import { buildBsonDocument, eachBsonField, type RawBsonField } from '../../servers/mongo/raw/bson.ts';
import { BSONType } from '../../servers/mongo/values/documents.ts';
import { MAX_FIELDS_NAMED } from '../findings.ts';

const NOT_A_NUMBER = Buffer.from(Float64Array.of(Number.NaN).buffer);

/** Equal bytes for equal content. */
export function canonicalDocument(document: Buffer, keepsOrder = false): Buffer {
  return canonical({ type: BSONType.object, bytes: document }, keepsOrder).bytes;
}

function canonical({ type, bytes }: RawBsonField, keepsOrder: boolean): RawBsonField {
  if (type === BSONType.double && Number.isNaN(bytes.readDoubleLE())) return { type, bytes: NOT_A_NUMBER };
  if (type !== BSONType.object && type !== BSONType.array) return { type, bytes };
  const fields = Array.from(
    eachBsonField(bytes),
    ([name, field], index) => [type === BSONType.array ? String(index) : name, canonical(field, keepsOrder)] as const,
  );
  if (type === BSONType.object && !keepsOrder) fields.sort(([a], [b]) => (a < b ? -1 : Number(a > b)));
  return { type, bytes: buildBsonDocument(fields) };
}

/** The first paths at which two documents differ. */
export function differentFields(here: Buffer, other: Buffer): readonly string[] {
  const paths: string[] = [];
  const walk = (a: Buffer, b: Buffer, prefix: string): void => {
    const [own, others] = [new Map(eachBsonField(a)), new Map(eachBsonField(b))];
    for (const name of new Set([...own.keys(), ...others.keys()])) {
      if (paths.length === MAX_FIELDS_NAMED) return;
      const [x, y] = [own.get(name), others.get(name)];
      if (!x || x.type !== y?.type) paths.push(prefix + name);
      else if (x.bytes.equals(y.bytes)) continue;
      else if (x.type === BSONType.object || x.type === BSONType.array) walk(x.bytes, y.bytes, `${prefix}${name}.`);
      else paths.push(prefix + name);
    }
  };
  walk(canonicalDocument(here), canonicalDocument(other), '');
  return paths;
}
