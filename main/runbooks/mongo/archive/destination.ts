// Whether a collection keeps what is moved into it. Once a document is deleted from its source, the copy is all that is left of it.

import type { Document } from 'mongodb';
import { textsOf } from '../../../../shared/text.ts';
import { readRawCursorDocuments } from '../../../servers/mongo/raw/raw-batches.ts';
import { decodeDocument } from '../../../servers/mongo/values/documents.ts';
import { mongoOf } from '../../../steps/shared-reading.ts';
import type { Reading } from '../../../steps/step.ts';
import type { RunbookContext } from '../../engine/runbook.ts';
import {
  mongoCollectionHandle,
  mongoDatabaseHandle,
  queryCaughtUpSecondary,
  withNamespaceErrors,
  type Namespace,
} from '../indexes.ts';
import type en from './en.json';

const text = textsOf<typeof en>();

export interface ArchiveDestination {
  /** Why documents would vanish or change there. Null: it keeps them. */
  readonly danger: {
    readonly kind: 'capped' | 'view' | 'timeseries' | 'clustered' | 'there';
    readonly name?: string;
  } | null;
  /** What can make it refuse a document, which then stays in the source. */
  readonly constraints: readonly string[];
  readonly isValidated: boolean;
}

export async function readArchiveDestination(context: RunbookContext, into: Namespace): Promise<ArchiveDestination> {
  return withNamespaceErrors(into, async () => {
    const [found] = await mongoDatabaseHandle(context, into)
      .listCollections({ name: into.collection }, { nameOnly: false })
      .toArray();
    if (found === undefined) return { danger: null, constraints: [], isValidated: false }; // the first insert creates it
    const options: Document = found.options ?? {};
    const refused = (danger: ArchiveDestination['danger']): ArchiveDestination => ({
      danger,
      constraints: [],
      isValidated: false,
    });
    if (found.type === 'view' || found.type === 'timeseries') return refused({ kind: found.type });
    if (options['capped']) return refused({ kind: 'capped' });
    if (options['expireAfterSeconds'] !== undefined) return refused({ kind: 'clustered' });
    const indexes: readonly Document[] = await mongoCollectionHandle(context, into).listIndexes().toArray();
    const expiring = indexes.find((index) => index['expireAfterSeconds'] !== undefined);
    if (expiring) return refused({ kind: 'there', name: String(expiring['name']) });
    const isValidated =
      options['validator'] !== undefined &&
      options['validationLevel'] !== 'off' &&
      options['validationAction'] !== 'warn';
    const unique = indexes.filter((index) => (index['unique'] || index['prepareUnique']) && !index['clustered']);
    return {
      danger: null,
      isValidated,
      constraints: [
        ...(isValidated ? ['validator'] : []),
        ...unique.map((index) => `unique: ${index['name']}`),
        ...(options['collation'] === undefined ? [] : [`collation: ${options['collation'].locale}`]),
      ],
    };
  });
}

export async function checkArchiveDestination(
  context: RunbookContext,
  { from, into, filter }: { readonly from: Namespace; readonly into: Namespace; readonly filter: Document },
): Promise<Reading> {
  const { danger, constraints, isValidated } = await readArchiveDestination(context, into);
  const values = { into: `${into.database}.${into.collection}` };
  if (danger) return { ok: false, text: text(`expiry.${danger.kind}`, { ...values, name: danger.name ?? '' }) };
  const count = isValidated ? await countRejected(context, from, into, filter) : 0;
  if (count) return { ok: false, text: text('expiry.validator', { ...values, count }) };
  if (constraints.length === 0) return { ok: true, text: text('expiry.none') };
  return { ok: true, text: text('expiry.constraints', { ...values, constraints: constraints.join(', ') }) };
}

/** A validator is a query, so the server can say which documents of the source it rejects. Null: that takes too long. */
async function countRejected(
  context: RunbookContext,
  from: Namespace,
  into: Namespace,
  filter: Document,
): Promise<number | null> {
  const command = { listCollections: 1, filter: { name: into.collection } };
  const [found] = await withNamespaceErrors(into, () =>
    readRawCursorDocuments(mongoOf(context).client(), into.database, command),
  );
  const { validator = {}, collation } = found === undefined ? {} : decodeDocument(found)['options'];
  // One query has one collation, and the rule needs that of the source. The run itself reports what the archive then refuses.
  if (collation !== undefined) return null;
  return queryCaughtUpSecondary(context, from, (options) =>
    mongoCollectionHandle(context, from).countDocuments({ $and: [filter, { $nor: [validator] }] }, options),
  );
}
