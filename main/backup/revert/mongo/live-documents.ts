// Reads and writes the live documents of a revert. Every write carries the value that was read as its condition, and none needs more than
// the role readWrite.

import { MongoServerError, type Document, type MongoClient } from 'mongodb';
import { BSONType, rawDocument, encodeDocument, rawValue } from '../../../mongo/values/documents.ts';
import { rawSequence } from '../../../mongo/wire/bulk-connection.ts';
import type { RawField } from '../../mongo/bson/bson.ts';
import { idOf } from '../../mongo/bson/id-order.ts';
import { hasEmptyTimestamp } from '../../mongo/bson/insert-raw.ts';
import { rawDocumentsOf } from '../../mongo/bson/raw-batches.ts';
import { listCollections, type FoundCollection } from '../../mongo/collections/list-collections.ts';
import { placeOf, type Place } from '../../mongo/collections/names.ts';
import { LONGEST_LOSS_MS, isBrokenOff, isRefusal, pauseBeforeNextTry } from '../../mongo/server-errors.ts';
import type { Merged } from '../merge.ts';
import { ROOT, namesIn } from '../paths.ts';
import type { LiveValues, WriteResult } from '../revert.ts';
import { documentModel, fieldAt, fieldDifferences, packId, unpackId } from './document-model.ts';
import { throughElections } from './oplog-reader.ts';

type Edit = Merged<Buffer>;

/** Deletes come first and inserts last, so that unique values are free when they are needed. */
const COMMANDS = { delete: 'deletes', update: 'updates', insert: 'documents' } as const;
type WriteCommand = keyof typeof COMMANDS;

const DUPLICATE_KEY = 11_000;
const REFUSALS: Readonly<Record<number, string>> = {
  [DUPLICATE_KEY]: 'DuplicateKey',
  121: 'DocumentValidationFailure',
};
const MAX_STATEMENT_BYTES = 16 * 1024 * 1024;
/** After so many tries a busy document gets its missing fields at its end, which needs no condition on the others. */
const TRIES_IN_ORDER = 5;

export function liveDocuments(client: MongoClient, signal: AbortSignal): LiveValues<Buffer> {
  const collated = new Map<string, boolean>();
  const hasCollation = async (namespace: string): Promise<boolean> => {
    if (!collated.has(namespace))
      collated.set(
        namespace,
        (await throughElections(() => liveDefinition(client, placeOf(namespace)), signal))?.options['collation'] !==
          undefined,
      );
    return collated.get(namespace)!;
  };
  return {
    model: documentModel,
    async read(subjects) {
      const found = new Map<string, Buffer>();
      const keyOf = (namespace: string, id: Buffer): string => `${namespace}\0${id.toString('latin1')}`;
      for (const [namespace, group] of Map.groupBy(subjects, ({ container }) => container)) {
        const { database, name } = placeOf(namespace);
        const filter = { _id: { $in: group.map(({ id }) => rawValue(unpackId(id))) } };
        for (const document of await throughElections(
          () => rawDocumentsOf(client, database, { find: name, filter }),
          signal,
        ))
          found.set(keyOf(namespace, packId(idOf(document))), document);
      }
      return subjects.map(({ container, id }) => found.get(keyOf(container, id)) ?? null);
    },
    async write(edits, tries) {
      const results = new Map<Edit, WriteResult>();
      for (const [namespace, group] of Map.groupBy(edits, ({ subject }) => subject.container)) {
        const isCollated = await hasCollation(namespace);
        const byCommand = Map.groupBy(group, commandFor);
        for (const command of Object.keys(COMMANDS) as WriteCommand[]) {
          const pending = (byCommand.get(command) ?? []).flatMap((edit) => {
            const statement = statementOf(edit, isCollated, tries);
            return statement ? [{ edit, statement }] : [];
          });
          while (pending.length > 0) {
            let bytes = 0;
            const sent = pending.splice(
              0,
              pending.filter(({ statement }) => (bytes += statement.length) <= 2 * MAX_STATEMENT_BYTES).length,
            );
            const replies = await send(
              client,
              placeOf(namespace),
              command,
              sent.map(({ statement }) => statement),
              signal,
            );
            for (const [index, { edit }] of sent.entries()) results.set(edit, replies[index]!);
          }
        }
      }
      return edits.map((edit) => results.get(edit) ?? { reason: 'BSONObjectTooLarge' });
    },
  };
}

export async function liveDefinition(
  client: MongoClient,
  { database, name }: Place,
): Promise<FoundCollection | undefined> {
  return (await listCollections(client, database, (entry) => entry['name'] === name))[0];
}

/** An insert would replace an empty timestamp by the current time, so such a document is upserted. */
function commandFor({ now, result }: Edit): WriteCommand {
  return result === null ? 'delete' : now === null && !hasEmptyTimestamp(result) ? 'insert' : 'update';
}

/** Null if the condition and the new value together are too large for a statement. */
function statementOf(edit: Edit, isCollated: boolean, tries: number): Buffer | null {
  const { subject, now, result } = edit;
  if (commandFor(edit) === 'insert') return result;
  const _id = { $eq: rawValue(unpackId(subject.id)) };
  const replacement = result && [{ $replaceWith: { $literal: rawDocument(result) } }];
  // No document matches, so one with this _id makes the upsert fail as it would an insert.
  if (now === null)
    return encodeDocument({ q: { _id, $nor: [{ _id: { $exists: true } }] }, u: replacement, upsert: true });

  const changed = fieldDifferences(now, result).map((each) => ({ ...each, names: namesIn(each.path) }));
  const canSet = changed.every(
    ({ names, to }) =>
      names.length > 0 && names.every((name) => /^[^$.][^.]*$/.test(name)) && to?.type !== BSONType.timestamp,
  );
  const fitsWhole = now.length + (result?.length ?? 0) <= MAX_STATEMENT_BYTES;
  if (!canSet || (fitsWhole && tries < TRIES_IN_ORDER && changed.some(({ from }) => from === undefined))) {
    const q = { _id, $expr: isStill('$$ROOT', fieldAt(now, ROOT), isCollated) };
    return fitsWhole ? encodeDocument(replacement ? { q, u: replacement } : { q, limit: 1 }) : null;
  }
  if (
    changed.reduce((sum, { from, to }) => sum + (from?.bytes.length ?? 0) + (to?.bytes.length ?? 0), 0) >
    MAX_STATEMENT_BYTES
  )
    return null;
  const conditions = changed.flatMap(({ names, from }) => [
    isStill(`$${names.join('.')}`, from, isCollated),
    // `$set` would create the parent again if a client has just removed it.
    ...(from === undefined && names.length > 1
      ? [{ $eq: [{ $type: `$${names.slice(0, -1).join('.')}` }, 'object'] }]
      : []),
  ]);
  const $set = new Map(changed.flatMap(({ names, to }) => (to ? [[names.join('.'), rawValue(to)]] : [])));
  const $unset = new Map(changed.flatMap(({ names, to }) => (to ? [] : [[names.join('.'), 1]])));
  return encodeDocument({
    q: { _id, $expr: { $and: conditions } },
    u: { ...($set.size > 0 && { $set }), ...($unset.size > 0 && { $unset }) },
  });
}

/** `$eq` alone takes 1 for 1.0, and under a collation 'a' for 'A'. A hash ignores the collation. */
function isStill(field: string, value: RawField | undefined, isCollated: boolean): Document {
  if (value === undefined) return { $eq: [{ $type: field }, 'missing'] };
  const traits = (of: string): unknown[] => [
    of,
    { $type: of },
    { $bsonSize: { value: of } },
    ...(isCollated ? [{ $toHashedIndexKey: of }] : []),
  ];
  return { $let: { vars: { seen: { $literal: rawValue(value) } }, in: { $eq: [traits(field), traits('$$seen')] } } };
}

async function send(
  client: MongoClient,
  { database, name }: Place,
  command: WriteCommand,
  statements: readonly Buffer[],
  signal: AbortSignal,
): Promise<readonly WriteResult[]> {
  const field = COMMANDS[command];
  try {
    const reply = await client
      .db(database)
      .command({
        [command]: name,
        [field]: rawSequence(field, statements),
        ordered: false,
        writeConcern: { w: 'majority', wtimeout: LONGEST_LOSS_MS },
      });
    if (reply['writeConcernError']) throw new MongoServerError(reply['writeConcernError']);
    const errors = (reply['writeErrors'] ?? []) as readonly { readonly index: number; readonly code: number }[];
    // The reply counts the matches, and does not say which statements had none.
    const results = statements.map((): WriteResult =>
      Number(reply['n']) + errors.length === statements.length ? 'written' : 'unsure',
    );
    for (const { index, code } of errors) {
      // Without the server's message, which quotes values.
      const error: unknown = new MongoServerError({ code, message: `error ${code}` });
      if (!isRefusal(error)) throw error;
      results[index] = { reason: REFUSALS[code] ?? `error ${code}`, mayPass: code === DUPLICATE_KEY };
    }
    return results;
  } catch (error) {
    if (!isBrokenOff(error)) throw error;
    await pauseBeforeNextTry(signal);
    return statements.map(() => 'unsure');
  }
}
