// Changes single fields of one document. It is only written if the document is still what the plan has shown: somebody else's change is never
// lost without a word.

import { hash } from 'node:crypto';
import { BSON, type Document } from 'mongodb';
import { z } from 'zod';
import { AppError } from '../../../../shared/errors.ts';
import { text } from '../../../../shared/text.ts';
import { rawDocumentsOf } from '../../../backup/mongo/bson/raw-batches.ts';
import { appError } from '../../../kit/app-error.ts';
import {
  decodeDocument,
  documentOf,
  elementOf,
  encodeDocument,
  entriesOf,
  fieldOf,
  fromBase64,
  isDocument,
  isSameElement,
  toBase64,
} from '../../../mongo/values/documents.ts';
import { parseFields, parseValue, type TypedField } from '../../../mongo/values/parse.ts';
import { plannedText, shellText } from '../../../mongo/values/print.ts';
import { mongoOf } from '../../../readings/shared-reading.ts';
import { defineRunbook, type RunbookContext, type Step } from '../../../runbook/runbook.ts';
import { field, verdictOf, wordsIn } from '../../parts.ts';
import { mongoCall, runCommand, type Namespace } from '../indexes.ts';
import { MAJORITY, majorityCheck } from '../primary.ts';
import { parseNamespace, requireCollection } from '../reindex/plan.ts';

interface EditData extends Namespace {
  /** `{_id}` as BSON. */
  readonly id: string;
  /** SHA-256 of the whole document. The journal need not know what else is in it. */
  readonly before: string;
  /** Fields by their paths, as BSON. */
  readonly set: string;
  /** `set` as the plan shows it. Journals of earlier versions lack it. */
  readonly shown?: string;
  readonly unset: readonly string[];
}

export const mongoEditDocument = defineRunbook({
  id: 'mongo.edit-document',
  area: 'mongo',
  effect: 'write',
  intends: () => ['changes-collections'],
  collections: ({ database, collection }: EditData) => [`${database}.${collection}`],
  texts: wordsIn(import.meta.dirname, '..'),
  fields: [
    { ...field('namespace', 'mongo-collection', false), required: true },
    { ...field('id', 'text'), required: true },
    field('set', 'text'),
    field('unset', 'list'),
  ],
  parameters: z.strictObject({
    namespace: z.string().regex(/^[^.\s$]+\.[^\s$]+$/, 'write database.collection'),
    id: z.string().min(1).max(10_000),
    set: z.string().max(1_000_000).default(''),
    unset: z.string().max(10_000).default(''),
  }),
  about: ({ database, collection }: EditData) => ({ collection: `${database}.${collection}` }),
  async plan(context, { namespace: typed, id, set: typedSet, unset: typedUnset }) {
    const namespace = parseNamespace(typed);
    await requireCollection(context, namespace);
    const wanted = { _id: parseValue(id, 'id') };
    const document = await findDocument(context, namespace, wanted);
    if (document === null) throw appError('not_found', 'mongo.no-such-document', { id, namespace: typed });
    const set = parseFields(typedSet, 'set', { isData: true }).map((each) => ({
      ...each,
      value: likeBefore(valueAt(document, each.name), each),
    }));
    const unset = typedUnset.split(/[\s,]+/).filter((path) => path !== '' && valueAt(document, path) !== undefined);
    const paths = [...set.map(({ name }) => name), ...unset];
    // Of a list, MongoDB would leave null in the place.
    const inLists = unset.filter((path) => Array.isArray(valueAt(document, path.split('.').slice(0, -1).join('.'))));
    const odd = paths.find((path) => path === '_id' || path.startsWith('$')) ?? inLists[0];
    if (odd !== undefined)
      throw appError('bad_request', 'mongo.field-stays', { path: odd }, { details: { field: 'set' } });
    const changed = set.filter(({ name, value }) => !holds(document, name, value));
    if (changed.length + unset.length === 0) throw appError('bad_request', 'mongo.nothing-to-change');
    const retyped = changed.filter(({ name, value }) => isOtherType(valueAt(document, name), value));
    return {
      title: text('plan.title', { id: shellText(fieldOf(document, '_id')), namespace: typed }),
      changes: [
        ...changed.map(({ name: path, value, volatile }) => ({
          where: path,
          now: text('value', { value: textAt(document, path) ?? '–' }),
          after: text('value', { value: volatile ?? shellText(value) }),
        })),
        ...unset.map((path) => ({
          where: path,
          now: text('value', { value: textAt(document, path)! }),
          after: text('after.gone'),
        })),
      ],
      warnings: retyped.map(({ name: path }) => text('warning.type', { path })),
      wayBack: text('wayBack', { command: undoCommand(namespace, document, paths) }),
      data: {
        ...namespace,
        id: toBase64({ _id: fieldOf(document, '_id') }),
        before: hashOf(document),
        set: toBase64(documentOf(changed.map(({ name, value }) => [name, value]))),
        shown: plannedText(changed),
        unset,
      } satisfies EditData,
    };
  },
  steps: (data: EditData): readonly Step[] => [
    majorityCheck(),
    {
      kind: 'act',
      id: 'write',
      title: text('act.write'),
      commands: [{ where: `${data.database}.${data.collection}`, command: commandText(data) }],
      cancellable: false,
      observe: (context) => verdictOf(() => isWritten(context, data)),
      async act(context) {
        const document = await findDocument(context, data, fromBase64(data.id));
        const hasChanged = document === null || hashOf(document) !== data.before;
        const answer = hasChanged ? { n: 0 } : await runCommand(context, data, commandOf(data, document));
        const [fault] = (answer['writeErrors'] ?? []) as readonly Document[];
        if (fault)
          throw appError(
            'conflict',
            'mongo.document-refused',
            { reason: String(fault['errmsg']) },
            { retryable: false },
          );
        if (Number(answer['n']) === 0) throw appError('conflict', 'mongo.document-changed', {}, { retryable: false });
        return undefined;
      },
    },
  ],
});

/** With `$eq`, a regular expression or an operator that was typed as the `_id` cannot select some other document. */
const byId = (id: Document): Document => ({ _id: { $eq: id['_id'] } });

async function findDocument(context: RunbookContext, namespace: Namespace, id: Document): Promise<Document | null> {
  const [found] = await mongoCall(namespace, () =>
    rawDocumentsOf(mongoOf(context).client(), namespace.database, {
      find: namespace.collection,
      filter: byId(id),
      limit: 1,
    }),
  );
  return found === undefined ? null : decodeDocument(found);
}

function changeOf({ set, unset }: EditData): Document {
  const fields = fromBase64(set);
  return {
    ...(entriesOf(fields).length === 0 ? {} : { $set: fields }),
    ...(unset.length === 0 ? {} : { $unset: Object.fromEntries(unset.map((path) => [path, ''])) }),
  };
}

function commandText(data: EditData): string {
  const parts = entriesOf(changeOf(data)).map(
    ([name, value]) => `${name}: ${(name === '$set' ? data.shown : undefined) ?? shellText(value)}`,
  );
  return `db.getCollection(${shellText(data.collection)}).updateOne(${shellText(fromBase64(data.id))}, { ${parts.join(', ')} })`;
}

/** Writes only if the document is still this one. */
function commandOf(data: EditData, document: Document): Document {
  const unchanged = { ...byId(fromBase64(data.id)), $expr: { $eq: ['$$ROOT', { $literal: document }] } };
  return { update: data.collection, updates: [{ q: unchanged, u: changeOf(data) }], ...MAJORITY };
}

function hashOf(document: Document): string {
  return hash('sha256', encodeDocument(document), 'hex');
}

async function isWritten(context: RunbookContext, data: EditData): Promise<boolean> {
  const document = await findDocument(context, data, fromBase64(data.id));
  if (document === null) return false;
  return (
    entriesOf(fromBase64(data.set)).every(([path, value]) => holds(document, path, value)) &&
    data.unset.every((path) => valueAt(document, path) === undefined)
  );
}

/** `items.0.price`, as the server reads paths. Undefined: there is no such field. */
function valueAt(document: unknown, path: string): unknown {
  return path.split('.').reduce<unknown>((at, name) => {
    if (Array.isArray(at)) return at[Number(name)];
    return isDocument(at) ? fieldOf(at, name) : undefined;
  }, document);
}

function textAt(document: Document, path: string): string | null {
  const value = valueAt(document, path);
  return value === undefined ? null : shellText(value);
}

function holds(document: Document, path: string, value: unknown): boolean {
  const present = valueAt(document, path);
  return present !== undefined && isSameElement(elementOf(present), elementOf(value));
}

/** A number that is typed without a type takes the type that the field has, which the application expects, if it fits that type exactly. */
function likeBefore(before: unknown, { value, digits }: TypedField): unknown {
  if (digits === null) return value;
  const type = NUMBER_TYPES.find(([kind]) => before instanceof kind && !(before instanceof BSON.Timestamp))?.[1];
  if (type === undefined) return value;
  if (type === 'Double' && value instanceof BSON.Long && BigInt(value.toNumber()) !== value.toBigInt()) return value;
  try {
    return parseValue(`${type}('${digits}')`, 'set');
  } catch (error) {
    if (error instanceof AppError) return value; // the plan warns that the type changes
    throw error;
  }
}

const NUMBER_TYPES = [
  [BSON.Int32, 'Int32'],
  [BSON.Long, 'Long'],
  [BSON.Double, 'Double'],
  [BSON.Decimal128, 'Decimal128'],
] as const;

function isOtherType(before: unknown, value: unknown): boolean {
  return before !== undefined && before !== null && elementOf(before).type !== elementOf(value).type;
}

function undoCommand({ collection }: Namespace, document: Document, paths: readonly string[]): string {
  const were = paths.filter((path) => valueAt(document, path) !== undefined);
  const set = documentOf(were.map((path) => [path, valueAt(document, path)]));
  const added = paths.filter((path) => !were.includes(path)).map((path) => [path, ''] as const);
  const change = {
    ...(were.length === 0 ? {} : { $set: set }),
    ...(added.length === 0 ? {} : { $unset: Object.fromEntries(added) }),
  };
  const id = fieldOf(document, '_id');
  return `db.getCollection(${shellText(collection)}).updateOne(${shellText({ _id: id })}, ${shellText(change)})`;
}
