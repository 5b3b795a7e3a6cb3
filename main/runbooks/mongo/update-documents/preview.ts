// What an update would make of one document. A plan may not write, not even in a transaction that is aborted, so each operator becomes
// an aggregation expression that the server computes.

import { MongoServerError, type Document } from 'mongodb';
import { AppError } from '../../../../shared/errors.ts';
import { appError } from '../../../kit/app-error.ts';
import {
  decodeDocument,
  decodeFieldsAt,
  documentFromBase64,
  rawBsonDocument,
  documentEntries,
  getDocumentField,
  isDocument,
  rawBsonValue,
  valueAtFieldPath,
} from '../../../servers/mongo/values/documents.ts';
import { diffDocuments } from '../../../servers/mongo/values/edits.ts';
import { formatMongosh } from '../../../servers/mongo/values/print.ts';
import { isPerItemMongoError } from '../../../servers/mongo/transient-errors.ts';
import type { RunbookContext } from '../../engine/runbook.ts';
import { mongoCollectionHandle } from '../indexes.ts';
import { parseNamespace } from '../reindex/plan.ts';

/** Runs stages on the document. */
export type RunPipelineOnDocument = (stages: readonly Document[]) => Promise<Buffer>;

export interface DocumentUpdatePreview {
  readonly before: string;
  readonly after: string;
}

interface Operation {
  readonly operator: string;
  readonly path: string;
  readonly argument: unknown;
}

const literal = (value: unknown): Document => ({ $literal: value });
const ABSENT = '$$REMOVE';

const itemsOf = (argument: unknown): Document =>
  literal((isDocument(argument) && getDocumentField(argument, '$each')) || [argument]);
const without = (now: unknown, items: unknown): unknown =>
  now === undefined
    ? ABSENT
    : { $filter: { input: literal(now), cond: { $not: { $in: ['$$this', literal(items)] } } } };
const extreme = (comparison: string) => (now: unknown, argument: unknown) =>
  now === undefined
    ? literal(argument)
    : { $cond: [{ [comparison]: [literal(argument), literal(now)] }, literal(argument), literal(now)] };

/** The expression for the new value. `now` is undefined if the field is missing. */
const EXPRESSIONS: Readonly<Record<string, (now: unknown, argument: unknown) => unknown>> = {
  $set: (_now, argument) => literal(argument),
  $unset: () => ABSENT,
  $rename: () => ABSENT,
  $inc: (now = 0, argument) => ({ $add: [literal(now), literal(argument)] }),
  $mul: (now = 0, argument) => ({ $multiply: [literal(now), literal(argument)] }),
  $min: extreme('$lt'),
  $max: extreme('$gt'),
  $currentDate: () => '$$NOW',
  $push: (now = [], argument) => ({ $concatArrays: [literal(now), itemsOf(argument)] }),
  $addToSet: (now = [], argument) => ({
    $reduce: {
      input: itemsOf(argument),
      initialValue: literal(now),
      in: { $cond: [{ $in: ['$$this', '$$value'] }, '$$value', { $concatArrays: ['$$value', ['$$this']] }] },
    },
  }),
  $pop: (now, end) =>
    Array.isArray(now) ? literal(Number(end) < 0 ? now.slice(1) : now.slice(0, -1)) : without(now, []),
  $pull: (now, item) => without(now, [item]),
  $pullAll: without,
};

/** Throws unless the document consists of update operators: without them, it would replace every document. */
export function parseUpdateOperators(update: Document): readonly Operation[] {
  const refuse = () => appError('bad_request', 'mongo.needs-operators', {}, { details: { field: 'update' } });
  const operations = documentEntries(update).flatMap(([operator, fields]) => {
    if (!isDocument(fields) || !(Object.hasOwn(EXPRESSIONS, operator) || operator === '$bit')) throw refuse();
    return documentEntries(fields).map(([path, argument]) => ({ operator, path, argument }));
  });
  if (operations.length === 0) throw refuse();
  return operations;
}

/** False for positional paths, conditions and modifiers, which have no expression that is sure to give the same. */
export function canPreviewUpdateOperator({ operator, path, argument }: Operation): boolean {
  if (operator === '$bit' || path.includes('$')) return false;
  if (operator === '$pull') return !/^(?:[{/]|new Map|BSONRegExp)/.test(formatMongosh(argument));
  if (operator === '$currentDate') return !isDocument(argument);
  return !(
    operator === '$push' &&
    isDocument(argument) &&
    getDocumentField(argument, '$each') &&
    documentEntries(argument).length > 1
  );
}

/** A rename becomes its two halves, and the removal of an array's element the null that it leaves. */
function plainOperations(document: Document, typed: readonly Operation[]): readonly Operation[] {
  return typed.flatMap((operation): readonly Operation[] => {
    const { operator, path, argument } = operation;
    const now = valueAtFieldPath(document, path);
    if (now === undefined) return [operation];
    if (operator === '$rename') return [operation, { operator: '$set', path: String(argument), argument: now }];
    const isInArray = Array.isArray(valueAtFieldPath(document, path.split('.').slice(0, -1).join('.')));
    return [operator === '$unset' && isInArray ? { operator: '$set', path, argument: null } : operation];
  });
}

const expressionOf = (document: Document, { operator, path, argument }: Operation): unknown =>
  EXPRESSIONS[operator]!(valueAtFieldPath(document, path), argument);

/**
 * What an update makes of a document, for the batch that a killed run has left unanswered. The result may be wrong, as with `$currentDate`. An
 * undo then finds the document changed, and leaves it.
 */
export async function predictUpdatedDocument(
  context: RunbookContext,
  namespace: string,
  before: Buffer,
  update: string,
): Promise<Buffer | undefined> {
  const [{ u }, document, at] = [documentFromBase64(update), decodeDocument(before), parseNamespace(namespace)];
  try {
    const operations = Array.isArray(u) ? [] : plainOperations(document, parseUpdateOperators(u));
    if (!operations.every(canPreviewUpdateOperator)) return undefined;
    const stages = Array.isArray(u)
      ? u
      : [{ $set: new Map(operations.map((each) => [each.path, expressionOf(document, each)])) }];
    const pipeline = [{ $limit: 1 }, { $replaceWith: { $literal: rawBsonDocument(before) } }, ...stages];
    return (await mongoCollectionHandle(context, at).aggregate<Buffer>(pipeline, { raw: true }).toArray())[0];
  } catch (error) {
    // It is a replacement, or the server cannot compute it for this document.
    if (error instanceof AppError || (error instanceof MongoServerError && isPerItemMongoError(error)))
      return undefined;
    throw error;
  }
}

export async function previewOperatorUpdate(
  bytes: Buffer,
  typed: readonly Operation[],
  compute: RunPipelineOnDocument,
): Promise<DocumentUpdatePreview> {
  const document = decodeFieldsAt(
    bytes,
    typed.map(({ path }) => path),
  );
  const operations = plainOperations(document, typed);
  const expressions = operations.map((each, index) => [
    `v${index}`,
    canPreviewUpdateOperator(each) ? expressionOf(document, each) : ABSENT,
  ]);
  const computed = decodeDocument(await compute([{ $project: Object.fromEntries(expressions) }]));
  return {
    before: operations
      .map(({ path }) => (path.includes('$') ? `${path}: ?` : fieldText(path, valueAtFieldPath(document, path))))
      .join(', '),
    after: operations
      .map((each, index) =>
        canPreviewUpdateOperator(each) ? fieldText(each.path, computed[`v${index}`]) : `${each.path}: ?`,
      )
      .join(', '),
  };
}

export async function previewPipelineUpdate(
  bytes: Buffer,
  stages: readonly Document[],
  compute: RunPipelineOnDocument,
): Promise<DocumentUpdatePreview> {
  // An update keeps the `_id` that a stage leaves out.
  const differences = diffDocuments(bytes, await compute(stages)).differences.filter(
    ({ path, after }) => path !== '_id' || after,
  );
  const fields = (when: keyof DocumentUpdatePreview): string =>
    differences.map(({ path, [when]: element }) => fieldText(path, element && rawBsonValue(element))).join(', ') || '=';
  return { before: fields('before'), after: fields('after') };
}

const fieldText = (path: string, value: unknown): string =>
  `${path}: ${value === undefined ? '–' : formatMongosh(value)}`;
