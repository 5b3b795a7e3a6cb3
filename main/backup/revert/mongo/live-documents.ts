// Reads and writes the live documents of a revert. Every write carries the value that was read as its condition, and none needs more than
// the role readWrite.

import { MongoServerError, type MongoClient } from 'mongodb';
import { rawBsonValue } from '../../../mongo/values/documents.ts';
import { rawDocumentSequence } from '../../../mongo/wire/bulk-connection.ts';
import { requireDocumentId } from '../../mongo/bson/id-order.ts';
import { readRawCursorDocuments } from '../../mongo/bson/raw-batches.ts';
import { listCollections, type ListedCollection } from '../../mongo/collections/list-collections.ts';
import { parseNamespace, type Namespace } from '../../mongo/collections/names.ts';
import {
  MEMBER_RECONNECT_TIMEOUT_MS,
  isTransientMongoError,
  isPerItemMongoError,
  pauseBeforeNextTry,
} from '../../mongo/server-errors.ts';
import type { LiveValueAccess, RevertWriteResult } from '../revert.ts';
import { documentMergeStrategy, packDocumentId, unpackDocumentId } from './document-model.ts';
import { retryReadAfterElection } from './oplog-reader.ts';
import { MAX_STATEMENT_BYTES, buildRevertStatements, type DocumentRevert, type WriteStatement } from './statements.ts';

/** Deletes come first and inserts last, so that unique values are free when they are needed. */
const COMMANDS = { delete: 'deletes', update: 'updates', insert: 'documents' } as const;

const DUPLICATE_KEY = 11_000;
const REFUSALS: Readonly<Record<number, string>> = {
  [DUPLICATE_KEY]: 'DuplicateKey',
  121: 'DocumentValidationFailure',
};

export function createLiveDocumentAccess(client: MongoClient, signal: AbortSignal): LiveValueAccess<Buffer> {
  const collated = new Map<string, boolean>();
  const hasCollation = async (namespace: string): Promise<boolean> => {
    if (!collated.has(namespace))
      collated.set(
        namespace,
        (await retryReadAfterElection(() => readLiveCollectionDefinition(client, parseNamespace(namespace)), signal))
          ?.options['collation'] !== undefined,
      );
    return collated.get(namespace)!;
  };
  return {
    model: documentMergeStrategy,
    async read(subjects) {
      const found = new Map<string, Buffer>();
      const keyOf = (namespace: string, id: Buffer): string => `${namespace}\0${id.toString('latin1')}`;
      for (const [namespace, group] of Map.groupBy(subjects, ({ container }) => container)) {
        const { database, name } = parseNamespace(namespace);
        const filter = { _id: { $in: group.map(({ id }) => rawBsonValue(unpackDocumentId(id))) } };
        for (const document of await retryReadAfterElection(
          () => readRawCursorDocuments(client, database, { find: name, filter }),
          signal,
        ))
          found.set(keyOf(namespace, packDocumentId(requireDocumentId(document))), document);
      }
      return subjects.map(({ container, id }) => found.get(keyOf(container, id)) ?? null);
    },
    async write(edits, tries) {
      const results = new Map<DocumentRevert, RevertWriteResult>();
      for (const [namespace, group] of Map.groupBy(edits, ({ subject }) => subject.container)) {
        const statements = buildRevertStatements(group, await hasCollation(namespace), tries);
        for (const command of Object.keys(COMMANDS)) {
          for (const pending = statements.filter((each) => each.command === command); pending.length > 0;) {
            let size = 0;
            const sent = pending.splice(
              0,
              pending.filter(({ bytes }) => (size += bytes.length) <= 2 * MAX_STATEMENT_BYTES).length,
            );
            for (const [index, result] of (await send(client, parseNamespace(namespace), sent, signal)).entries())
              for (const edit of sent[index]!.edits) results.set(edit, result);
          }
        }
      }
      return edits.map((edit) => results.get(edit) ?? { reason: 'BSONObjectTooLarge' });
    },
  };
}

export async function readLiveCollectionDefinition(
  client: MongoClient,
  { database, name }: Namespace,
): Promise<ListedCollection | undefined> {
  return (await listCollections(client, database, (entry) => entry['name'] === name))[0];
}

async function send(
  client: MongoClient,
  { database, name }: Namespace,
  statements: readonly WriteStatement[],
  signal: AbortSignal,
): Promise<readonly RevertWriteResult[]> {
  const { command } = statements[0]!;
  const field = COMMANDS[command];
  try {
    const reply = await client.db(database).command({
      [command]: name,
      [field]: rawDocumentSequence(
        field,
        statements.map(({ bytes }) => bytes),
      ),
      ordered: false,
      writeConcern: { w: 'majority', wtimeout: MEMBER_RECONNECT_TIMEOUT_MS },
    });
    if (reply['writeConcernError']) throw new MongoServerError(reply['writeConcernError']);
    const errors = (reply['writeErrors'] ?? []) as readonly { readonly index: number; readonly code: number }[];
    const failed = new Set(errors.map(({ index }) => statements[index]!).filter(({ edits }) => edits.length === 1));
    const expected = statements.reduce((sum, { edits }) => sum + edits.length, -failed.size);
    // The reply counts the matches, and does not say which statements had none.
    const results = statements.map((): RevertWriteResult => (Number(reply['n']) === expected ? 'written' : 'unsure'));
    for (const { index, code } of errors) {
      // Without the server's message, which quotes values.
      const error: unknown = new MongoServerError({ code, message: `error ${code}` });
      if (!isPerItemMongoError(error)) throw error;
      if (failed.has(statements[index]!))
        results[index] = { reason: REFUSALS[code] ?? `error ${code}`, mayPass: code === DUPLICATE_KEY };
    }
    return results;
  } catch (error) {
    if (!isTransientMongoError(error)) throw error;
    await pauseBeforeNextTry(signal);
    return statements.map(() => 'unsure');
  }
}
