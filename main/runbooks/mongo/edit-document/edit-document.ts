// Changes one document. It is only written if the document is still what was shown: somebody else's change is never lost without a word.

import type { Document } from 'mongodb';
import { z } from 'zod';
import { textsOf } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import {
  BSONType,
  decodeFieldsAt,
  documentFromEntries,
  toBsonElement,
  parseBsonElements,
  documentEntries,
  documentFromBase64,
  isSameBsonElement,
  rawBsonDocument,
  rawBsonValue,
  documentToBase64,
  valueAtFieldPath,
} from '../../../servers/mongo/values/documents.ts';
import { documentVersionHash } from '../../../servers/mongo/values/edits.ts';
import { formatFieldsForPlan, formatMongosh } from '../../../servers/mongo/values/print.ts';
import type { Step, StepContext } from '../../engine/runbook.ts';
import {
  findDocumentById,
  rawDocumentId,
  MAX_DOCUMENT_TEXT_LENGTH,
  COLLECTION_RUNBOOK_DEFAULTS,
  plannedMongoshCommand,
  requireUnchangedDocument,
  touchesCollection,
} from '../../data-edits/documents.ts';
import { plannedValueChange } from '../../data-edits/parts.ts';
import { defineRunbook, concludeWith, stepCompletionVerdict, wordsIn } from '../../parts.ts';
import type { Namespace } from '../indexes.ts';
import { majorityWriteCheck } from '../../../steps/mongo-primary.ts';
import { parseNamespace, requireCollection } from '../reindex/plan.ts';
import { documentEditFromFields, documentEditFromText, type DocumentEdit } from './changes.ts';
import { changingDocuments, namingApplications } from '../../applications/affected-runbook.ts';
import type en from './en.json';
import { parameter } from '../../../../shared/input/parameter-form.ts';
import { writeIfUnchanged } from '../../data-edits/write-documents.ts';

const text = textsOf<typeof en>();

interface EditData extends Namespace {
  /** `{_id}` as BSON. */
  readonly id: string;
  /** SHA-256 of the whole document. The journal need not know what else is in it. */
  readonly before: string;
  /** Fields by their paths, as BSON. */
  readonly set: string;
  /** `set` as the plan shows it. */
  readonly shown: string;
  readonly unset: readonly string[];
  /** The whole new document as BSON, in place of `set` and `unset`. */
  readonly replacement?: string;
}

const runbook = defineRunbook({
  ...COLLECTION_RUNBOOK_DEFAULTS,
  id: 'mongo.edit-document',
  touches: touchesCollection('update'),
  undo: { saves: () => 'mongo' },
  effect: 'write',
  texts: wordsIn(import.meta.dirname, '../../../steps', '../../data-edits'),
  parameters: z.strictObject({
    namespace: parameter(z.string().regex(/^[^.\s$]+\.[^$]+$/, 'schema.collection'), {
      kind: 'mongo-collection',
    }),
    id: z.string().min(1).max(10_000),
    set: z.string().max(1_000_000).default(''),
    unset: parameter(z.string().max(10_000).default(''), { kind: 'list' }),
    document: parameter(z.string().max(MAX_DOCUMENT_TEXT_LENGTH).optional(), { rare: true }),
    expected: parameter(z.string().max(100).optional(), { rare: true }),
  }),
  // The audit log has the difference. It need not hold the rest of the document.
  about: (data: EditData) => ({ ...COLLECTION_RUNBOOK_DEFAULTS.about(data), document: null }),
  async plan(context, { namespace: name, id, set, unset, document, expected }) {
    const namespace = parseNamespace(name);
    if (document !== undefined && set + unset !== '')
      throw appError('bad_request', 'data.not-together', { one: 'document', other: set ? 'set' : 'unset' });
    await requireCollection(context, namespace);
    const stored = await requireUnchangedDocument(context, namespace, id, expected);
    const { differences, replacement } =
      document === undefined ? documentEditFromFields(stored, set, unset) : documentEditFromText(stored, document);
    const retyped = differences.filter(
      ({ before, after }) => before && after && before.type !== BSONType.null && before.type !== after.type,
    );
    const byPath = replacement ? [] : differences;
    const byId = { _id: rawDocumentId(stored) };
    return {
      title: text('plan.title', { id: formatMongosh(rawDocumentId(stored)), namespace: name }),
      // An equal value was refused, and the rows may not show the bytes that differ.
      outcome: { changesNothing: false },
      changes: differences.map(({ path, before, shown }) =>
        plannedValueChange(path, before && formatMongosh(rawBsonValue(before)), shown),
      ),
      warnings: [
        ...retyped.map(({ path }) => text('warning.type', { path })),
        ...(differences.length === 0 ? [text('warning.order')] : []),
      ],
      wayBack: null,
      data: {
        ...namespace,
        ...updateTo(byPath),
        id: documentToBase64(byId),
        before: documentVersionHash(stored),
        shown: formatFieldsForPlan(
          byPath.flatMap(({ path, shown }) =>
            shown === undefined ? [] : { name: path, value: null, volatile: shown },
          ),
        ),
        ...(replacement && { replacement: replacement.toString('base64') }),
      } satisfies EditData,
    };
  },
  steps: (data: EditData): readonly Step[] => [
    majorityWriteCheck(),
    {
      kind: 'act',
      id: 'write',
      title: text('act.write'),
      commands: [
        plannedMongoshCommand(data, 'updateOne', formatMongosh(documentFromBase64(data.id)), updateText(data)),
      ],
      cancellable: false,
      observe: (context) => stepCompletionVerdict(() => isWritten(context, data)),
      async act(context) {
        // Unlike a replacement, a pipeline takes any field name, and only the difference goes into the oplog.
        const u = data.replacement
          ? [{ $replaceWith: { $literal: rawBsonDocument(Buffer.from(data.replacement, 'base64')) } }]
          : operatorsOf(data);
        const shown = { id: documentFromBase64(data.id)['_id'], version: data.before };
        await writeIfUnchanged(context, data, shown, u);
        await context.record('written', true);
        return undefined;
      },
    },
  ],
  conclude: concludeWith('documents'),
});

export const mongoEditDocumentRunbook = namingApplications(
  runbook,
  changingDocuments('edits', (data: EditData) => data),
);

type Update = Pick<EditData, 'set' | 'unset'>;

function updateTo(differences: DocumentEdit['differences']): Update {
  return {
    set: documentToBase64(
      documentFromEntries(
        differences.flatMap(({ path, after: element }) => (element ? [[path, rawBsonValue(element)] as const] : [])),
      ),
    ),
    unset: differences.filter((each) => !each.after).map(({ path }) => path),
  };
}

function operatorsOf({ set, unset }: Update): Document {
  const fields = Buffer.from(set, 'base64');
  return {
    ...(parseBsonElements(fields).length === 0 ? {} : { $set: rawBsonDocument(fields) }),
    ...(unset.length === 0 ? {} : { $unset: documentFromEntries(unset.map((path) => [path, ''])) }),
  };
}

function updateText(data: EditData): string {
  if (data.replacement) return '[{ $replaceWith: { $literal: <document> } }]';
  const parts = documentEntries(operatorsOf(data)).map(
    ([name, value]) => `${name}: ${name === '$set' ? data.shown : formatMongosh(value)}`,
  );
  return `{ ${parts.join(', ')} }`;
}

/** An application may change the document again at once, so a write that was acknowledged counts without a look. */
async function isWritten(context: StepContext, data: EditData): Promise<boolean> {
  if (context.recorded('written') === true) return true;
  const stored = await findDocumentById(context, data, documentFromBase64(data.id)['_id']);
  if (stored === null) return false;
  if (data.replacement) return stored.toString('base64') === data.replacement;
  const set = documentEntries(documentFromBase64(data.set));
  const document = decodeFieldsAt(stored, [...set.map(([path]) => path), ...data.unset]);
  const holds = (path: string, value: unknown): boolean => {
    const present = valueAtFieldPath(document, path);
    return present !== undefined && isSameBsonElement(toBsonElement(present), toBsonElement(value));
  };
  return (
    set.every(([path, value]) => holds(path, value)) &&
    data.unset.every((path) => valueAtFieldPath(document, path) === undefined)
  );
}
