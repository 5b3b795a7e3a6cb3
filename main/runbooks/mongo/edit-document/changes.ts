// The two ways to say an edit, single fields or the whole edited text, as the same list of differences.

import { appError } from '../../../kit/app-error.ts';
import {
  decodeFieldsAt,
  toBsonElement,
  isSameBsonElement,
  rawBsonValue,
  valueAtFieldPath,
  type BsonElement,
} from '../../../servers/mongo/values/documents.ts';
import {
  diffDocuments,
  keepBsonNumberType,
  parseEditedDocument,
  type DocumentFieldDiff,
} from '../../../servers/mongo/values/edits.ts';
import { parseDocumentFields } from '../../../servers/mongo/values/parse.ts';
import { formatMongosh } from '../../../servers/mongo/values/print.ts';

export interface DocumentEdit {
  /** `shown`: the new value as the plan shows it. */
  readonly differences: readonly (DocumentFieldDiff & { readonly shown: string | undefined })[];
  /** The whole new document, if `$set` and `$unset` cannot make it: its fields have another order, or names that no path reaches. */
  readonly replacement?: Buffer;
}

export function documentEditFromFields(stored: Buffer, typedSet: string, typedUnset: string): DocumentEdit {
  const [fields, removed] = [parseDocumentFields(typedSet, 'set', { isData: true }), typedUnset.split(/[\s,]+/)];
  const document = decodeFieldsAt(stored, [...fields.map(({ name }) => name), ...removed]);
  const elementAt = (path: string): BsonElement | undefined => {
    const value = valueAtFieldPath(document, path);
    return value === undefined ? undefined : toBsonElement(value);
  };
  const set = fields.map((field) => {
    const before = elementAt(field.name);
    const value = keepBsonNumberType(before?.type, field);
    return { path: field.name, before, after: toBsonElement(value), shown: field.volatile ?? formatMongosh(value) };
  });
  const unset = removed
    .map((path) => ({ path, before: elementAt(path), after: undefined, shown: undefined }))
    .filter(({ path, before }) => path !== '' && before);
  // Of a list, MongoDB would leave null in the place.
  const inList = unset.find(({ path }) =>
    Array.isArray(valueAtFieldPath(document, path.split('.').slice(0, -1).join('.'))),
  );
  const odd = [...set, ...unset].find(({ path }) => path === '_id' || path.startsWith('$')) ?? inList;
  if (odd) throw appError('bad_request', 'mongo.field-stays', { path: odd.path }, { details: { field: 'set' } });
  const differences = [...set.filter(({ before, after }) => !before || !isSameBsonElement(before, after)), ...unset];
  if (differences.length === 0) throw appError('bad_request', 'mongo.nothing-to-change');
  return { differences };
}

export function documentEditFromText(stored: Buffer, typed: string): DocumentEdit {
  const { bytes, print } = parseEditedDocument(typed, stored, 'document');
  const { differences, isUpdate } = diffDocuments(stored, bytes);
  if (bytes.equals(stored) || (isUpdate && differences.length === 0)) throw appError('bad_request', 'data.unchanged');
  if (differences.some(({ path }) => path.split('.')[0] === '_id'))
    throw appError('bad_request', 'mongo.field-stays', { path: '_id' }, { details: { field: 'document' } });
  return {
    differences: differences.map((each) => ({ ...each, shown: each.after && print(rawBsonValue(each.after)) })),
    ...(!isUpdate && { replacement: bytes }),
  };
}
