// The operations of the oplog as the ledger counts them, and as the rules of a revert recognise them again.

import { BSON } from 'mongodb';
import type { WriteShape } from '../../../../shared/model/revert.ts';
import { parseRestoreCollectionName } from '../../../servers/mongo/own-names.ts';
import { isUserNamespace } from '../../activity/mongo-activity.ts';
import { updatedFieldPaths } from '../../activity/write-shapes.ts';
import { bsonDocumentField, eachBsonField, parseBsonFields } from '../../../servers/mongo/raw/bson.ts';
import { parseNamespace } from '../../../servers/mongo/collections/names.ts';
import { packDocumentId } from '../mongo/document-model.ts';
import { idOfWrite, KIND_OF_WRITE } from '../mongo/indexed-writes.ts';
import type { CommittedOperation } from '../mongo/oplog-reader.ts';
import { splitFieldPath, type FieldPath } from '../paths.ts';
import type { LoggedWrite } from './tally.ts';

const NO_SUBJECT = Buffer.alloc(0);
/** A field that is named after a number, a date or an id. */
const GENERATED_NAME = /^\d|^[0-9a-f-]{12,}$/i;

/** Null for an operation that leaves existing collections as they are, and for what the server and Marsad do for themselves. */
export function shapeOfOperation(operation: CommittedOperation): WriteShape | null {
  const { grouping, session } = operation.origin;
  const origin = grouping === 'transaction' ? grouping : session === null ? 'command' : 'session';
  const of = (container: string, kind: WriteShape['kind'], name = '', fields: readonly string[] = []) =>
    isUserNamespace(container) ? ({ container, kind, operation: name, fields, origin } as const) : null;
  const { namespace } = operation;
  switch (operation.kind) {
    case 'write':
      return of(namespace, KIND_OF_WRITE[operation.op], '', operation.op === 'u' ? fieldsOf(operation.o) : []);
    case 'dropDatabase':
      return of(`${parseNamespace(namespace).database}.*`, 'drop', operation.kind);
    case 'dropViews':
      return of(`${parseNamespace(namespace).database}.system.views`, 'drop', 'drop');
    case 'rename':
      if (!isUserNamespace(namespace) && parseRestoreCollectionName(parseNamespace(namespace).name)) return null;
      return operation.replaces ? of(operation.to, 'drop', 'replace') : of(namespace, 'drop', 'rename');
    case 'drop':
    case 'dropView':
    case 'dropIndexes':
    case 'collMod':
      return of(namespace, 'drop', operation.kind);
    case 'createIndexes': {
      const names = operation.specs.map(({ name }) => String(name));
      return of(namespace, 'drop', operation.kind, names);
    }
    case 'unknown':
      return of(namespace, 'drop', operation.name);
    default:
      return null;
  }
}

/** The updates of a bulk change follow each other. */
let last: { readonly key: string; readonly fields: readonly string[] } = { key: '', fields: [] };

function fieldsOf(update: Buffer): readonly string[] {
  const paths = updatedFieldPaths(update);
  const key = paths.join(' ');
  if (key !== last.key) last = { key, fields: fieldNamesOf(paths) };
  return last.fields;
}

function fieldNamesOf(paths: readonly FieldPath[]): readonly string[] {
  const names = paths.map((path) =>
    splitFieldPath(path)
      .map((name) => (GENERATED_NAME.test(name) ? '*' : name))
      .join('.'),
  );
  return [...new Set(names)].filter((name) => name !== '').sort();
}

export function loggedOperation(operation: CommittedOperation, shape: WriteShape, isAsked: boolean): LoggedWrite {
  const { atMs, at, origin } = operation;
  const write = operation.kind === 'write' ? operation : undefined;
  const id = write && idOfWrite(write);
  return {
    shape,
    isAsked,
    atMs,
    at,
    unit: origin.grouping === 'transaction' ? at : null,
    session: origin.session,
    subject: () => (id ? packDocumentId(id) : NO_SUBJECT),
    body: write?.op === 'u' && origin.session === null ? write.o : undefined,
  };
}

/** The values that an update writes, down to the fields of embedded documents. An array is left out, because its diff is no value. */
export function valuesOfUpdate(update: Buffer): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  const addFields = (document: Buffer, parent: string): void => {
    for (const [name, { type, bytes }] of eachBsonField(document))
      if (type === BSON.BSONType.object) addFields(bytes, `${parent}${name}.`);
      else values.set(parent + name, `${type} ${bytes.toString('latin1')}`);
  };
  const addDiff = (diff: Buffer, parent: string): void => {
    for (const [section, { bytes }] of eachBsonField(diff)) {
      if (section === 'a') return;
      if (section.startsWith('s')) addDiff(bytes, `${parent}${section.slice(1)}.`);
      else addFields(bytes, parent);
    }
  };
  const fields = parseBsonFields(update);
  const diff = fields.has('_id') ? undefined : bsonDocumentField(fields, 'diff');
  if (diff) addDiff(diff, '');
  else addFields(update, '');
  return values;
}
