// Reads and writes the live documents of a revert. Every write carries the value that was read as its condition, and none needs more than
// the role readWrite. A document that a TTL index would delete at once is not written.

import { UUID, type MongoClient } from 'mongodb';
import type { UnrevertedSchemaChange } from '../../../../shared/model/revert.ts';
import { limits } from '../../../../shared/limits.ts';
import { mapConcurrently } from '../../../kit/at-once.ts';
import { documentEntries, rawBsonValue } from '../../../servers/mongo/values/documents.ts';
import { requireDocumentId } from '../../../servers/mongo/raw/id-order.ts';
import { hasEmptyTimestamp } from '../../../servers/mongo/raw/insert-raw.ts';
import { readRawCursorDocuments } from '../../../servers/mongo/raw/raw-batches.ts';
import { expiresAtMs, ttlRulesOf } from '../../../servers/mongo/collections/expiry.ts';
import { listCollections, type ListedCollection } from '../../../servers/mongo/collections/list-collections.ts';
import type { CollectionMetadata } from '../../../servers/mongo/collections/metadata.ts';
import { parseNamespace, type Namespace } from '../../../servers/mongo/collections/names.ts';
import { afterTransientError } from '../../../servers/mongo/transient-errors.ts';
import { allItems, splitList, type LazyList } from '../lazy-list.ts';
import type { LiveValueAccess, RevertWriteResult } from '../write-batch.ts';
import { documentMergeStrategy, packDocumentId, unpackDocumentId } from './document-model.ts';
import { matchingDocuments } from './replay-documents.ts';
import { insertAll, sendBypassingIfOld, type WriteTarget } from './send-statements.ts';
import { buildRevertStatements, type DocumentRevert } from './statements.ts';
import { retry } from '../../../../shared/errors/retry.ts';

/** Deletes come first and inserts last, so that unique values are free when they are needed. */
const COMMANDS = ['delete', 'update', 'insert'] as const;
/** Only the inserts of dropped documents are too many for one command. The server works on one while another waits for the majority. */
const COMMANDS_AT_ONCE = 4;

export interface LiveDocumentAccess extends LiveValueAccess<Buffer> {
  /** The TTL indexes that have kept documents from being reverted so far. */
  readonly skipped: readonly UnrevertedSchemaChange[];
  /** A preview sets the indexes that the run would create before it writes, by namespace. */
  readonly planned: Map<string, CollectionMetadata>;
}

export function createLiveDocumentAccess(client: MongoClient, signal: AbortSignal): LiveDocumentAccess {
  const [skipped, planned] = [[] as UnrevertedSchemaChange[], new Map<string, CollectionMetadata>()];
  const definitions = new Map<string, ListedCollection | undefined>();
  const reading = <Result>(work: () => Promise<Result>): Promise<Result> => retry(work, afterTransientError(signal));
  const definitionOf = async (namespace: string): Promise<ListedCollection | undefined> => {
    if (!definitions.has(namespace))
      definitions.set(namespace, await reading(() => readLiveCollectionDefinition(client, parseNamespace(namespace))));
    return definitions.get(namespace);
  };
  const refusalsOf = async (edits: readonly DocumentRevert[]) => {
    const refusals = new Map<DocumentRevert, { readonly reason: string }>();
    for (const [namespace, group] of Map.groupBy(edits, ({ subject }) => subject.container))
      for (const metadata of [await definitionOf(namespace), planned.get(namespace)])
        for (const [edit, name] of metadata
          ? await reading(() => findExpired(client, namespace, metadata, group))
          : []) {
          refusals.set(edit, { reason: `TTL ${name}` });
          if (!skipped.some((each) => each.namespace === namespace && each.name === name))
            skipped.push({ namespace, name, reason: 'expired' });
        }
    return refusals;
  };
  const targetOf = (namespace: string, definition: ListedCollection | undefined): WriteTarget => ({
    client,
    place: parseNamespace(namespace),
    collectionUUID: definition?.uuid ? new UUID(definition.uuid) : undefined,
    signal,
  });
  const write = async (edits: readonly DocumentRevert[], tries: number): Promise<readonly RevertWriteResult[]> => {
    const results = new Map<DocumentRevert, RevertWriteResult>(await refusalsOf(edits));
    const wanted = edits.filter((edit) => !results.has(edit));
    for (const [namespace, group] of Map.groupBy(wanted, ({ subject }) => subject.container)) {
      const definition = await definitionOf(namespace);
      const to = targetOf(namespace, definition);
      const statements = buildRevertStatements(group, definition?.options['collation'] !== undefined, tries);
      for (const command of COMMANDS) {
        const own = statements.filter((each) => each.command === command);
        for (const sent of Map.groupBy(own, (each) => each.isUnconditional && each).values())
          for (const [index, result] of (await sendBypassingIfOld(to, sent)).entries()) {
            for (const edit of sent[index]!.edits) results.set(edit, result);
            if (result === 'unsure') definitions.delete(namespace);
          }
      }
    }
    return edits.map((edit) => results.get(edit)!);
  };
  return {
    model: documentMergeStrategy,
    skipped,
    planned,
    refusalsOf,
    async read(subjects) {
      const found = new Map<string, Buffer>();
      const keyOf = (namespace: string, id: Buffer): string => `${namespace}\0${id.toString('latin1')}`;
      for (const [namespace, group] of Map.groupBy(subjects, ({ container }) => container)) {
        const { database, name } = parseNamespace(namespace);
        const filter = { _id: { $in: group.map(({ id }) => rawBsonValue(unpackDocumentId(id))) } };
        for (const document of await reading(() => readRawCursorDocuments(client, database, { find: name, filter })))
          found.set(keyOf(namespace, packDocumentId(requireDocumentId(document))), document);
      }
      return subjects.map(({ container, id }) => found.get(keyOf(container, id)) ?? null);
    },
    async write(edits, tries) {
      const writeSome = async (some: LazyList<DocumentRevert>): Promise<readonly RevertWriteResult[]> => {
        const { container } = some.at(0)!.subject;
        const definition = await definitionOf(container);
        const documents =
          tries === 0 && definition && ttlRulesOf(definition).length === 0 && droppedDocumentsIn(some, container);
        if (!documents) return write(allItems(some), tries);
        const results = await insertAll(targetOf(container, definition), documents);
        if (results.includes('unsure')) definitions.delete(container);
        return results;
      };
      return (await mapConcurrently(splitList(edits, limits.revertBatchSubjects), COMMANDS_AT_ONCE, writeSome)).flat();
    },
  };
}

export async function readLiveCollectionDefinition(
  client: MongoClient,
  { database, name }: Namespace,
): Promise<ListedCollection | undefined> {
  return (await listCollections(client, database, (entry) => entry['name'] === name))[0];
}

/** The edits whose result is past a TTL by the server's clock, each with the name of that index. One that is past it already loses nothing. */
async function findExpired(
  client: MongoClient,
  namespace: string,
  metadata: CollectionMetadata,
  edits: readonly DocumentRevert[],
): Promise<ReadonlyMap<DocumentRevert, string>> {
  const [found, rules] = [new Map<DocumentRevert, string>(), ttlRulesOf(metadata)];
  if (rules.length === 0) return found;
  const nowMs = Number((await client.db('admin').command({ hello: 1 }))['localTime']);
  for (const rule of rules) {
    const versions = edits.flatMap(({ now, result }) => [now, result].filter((each) => each !== null));
    const past = versions.filter((document) => expiresAtMs(document, rule) < nowMs);
    const isPartial = documentEntries(rule.only).length > 0;
    const { database } = parseNamespace(namespace);
    const expired = isPartial
      ? await matchingDocuments((work) => work(client), past, rule.only, metadata.options, database)
      : new Set(past);
    for (const edit of edits) if (expired.has(edit.result!) && !expired.has(edit.now!)) found.set(edit, rule.name);
  }
  return found;
}

/** Null unless all of them are dropped documents of that collection which a plain insert brings back. */
function droppedDocumentsIn(edits: LazyList<DocumentRevert>, namespace: string): readonly Buffer[] | null {
  const documents: Buffer[] = [];
  for (let index = 0; index < edits.length; index += 1) {
    const { subject, now, result } = edits.at(index)!;
    if (!subject.isGone || now !== null || subject.container !== namespace || hasEmptyTimestamp(result!)) return null;
    documents.push(result!);
  }
  return documents;
}
