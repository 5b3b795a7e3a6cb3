// Sends a typed command to one member, and prints its reply page by page with the server's own types.

import { MongoWriteConcernError, type ClientSession, type Document, type MongoClient } from 'mongodb';
import type { Clock } from '../../../../shared/clock.ts';
import { discardAs } from '../../../../shared/errors/discard.ts';
import { appError } from '../../../kit/app-error.ts';
import { mongoTimeMs } from '../clock.ts';
import { mongoCommandName } from '../guard.ts';
import { readInternalNamespaces } from '../own-names.ts';
import {
  decodeBsonElement,
  decodeDocument,
  getDocumentField,
  isDocument,
  parseBsonElements,
  rawBsonValue,
  type BsonElement,
} from '../values/documents.ts';
import { withTimeOfNow } from '../values/parse.ts';
import { formatMongosh, formatMongoshIndented, formatWriteError } from '../values/print.ts';
import {
  parseMongoScript,
  withPasswordsHidden,
  type TypedMongoCommand,
  type TypedMongoScript,
} from './typed-command.ts';

/** `new Date()` means the servers' time. A command that needs a database and names none gets the only one, if there is only one. */
export async function resolveMongoScript(
  client: () => MongoClient,
  clock: Pick<Clock, 'now'>,
  typed: string,
  database: string,
): Promise<TypedMongoScript> {
  const script = parseMongoScript(typed, database);
  const isVolatile = script.commands.some(({ volatile }) => volatile !== null);
  const timed = isVolatile
    ? parseMongoScript(withTimeOfNow(typed, await mongoTimeMs(client(), clock)), database)
    : script;
  const only = script.commands.some((each) => each.database === '') ? await onlyDatabase(client()) : '';
  const commands = script.commands.map((each, index) => ({
    ...each,
    command: timed.commands[index]!.command,
    database: each.database || only,
  }));
  return { ...script, commands };
}

async function onlyDatabase(client: MongoClient): Promise<string> {
  const listing = { listDatabases: 1, nameOnly: true, authorizedDatabases: true };
  const [{ databases }, own] = await Promise.all([
    client.db('admin').command(listing, { readPreference: 'primaryPreferred' }),
    readInternalNamespaces(client),
  ]);
  const names = (databases as Document[]).map(({ name }) => String(name)).filter((name) => !own.hasDatabase(name));
  if (names.length === 1) return names[0]!;
  throw appError(
    'bad_request',
    'mongo.which-database',
    { names: [...names, 'admin'].join(', ') },
    { details: { field: 'database' } },
  );
}

/** A page of large documents ends early. */
const PAGE_CHARACTERS = 1_000_000;
const MAX_LISTED = 10_000;

export interface ReplyPage {
  /** In mongosh notation. */
  readonly text: string;
  /** Null: the reply is no cursor. */
  readonly documents: number | null;
  readonly hasMore: boolean;
}

export interface SendOptions {
  readonly session: ClientSession;
  readonly signal?: AbortSignal;
  readonly pageSize: number;
  /** For a reply that is recorded. */
  readonly hidesPasswords?: boolean;
}

/** Closes the cursor when the caller stops. Throws where the reply reports that a write failed. */
export async function* sendTypedCommand(
  client: MongoClient,
  typed: TypedMongoCommand,
  { pageSize, hidesPasswords, ...options }: SendOptions,
): AsyncGenerator<ReplyPage, void> {
  const { database, path = [] } = typed;
  if (!/^(?:\$external|[^/\\. "$\0]{1,63})$/.test(database))
    throw appError('bad_request', 'mongo.no-database-name', { database }, { details: { field: 'database' } });
  const db = client.db(database);
  const isOnlyPrinted =
    path.length === 0 && !hidesPasswords && /^(?:find|aggregate)$/.test(mongoCommandName(typed.command));
  const ask = async (command: Document): Promise<Document> =>
    exactReply(
      await db
        .command(command, { ...options, raw: true, promoteValues: false, bsonRegExp: true })
        .catch(asWriteFailure),
      isOnlyPrinted,
    );
  const print = (value: unknown): string => formatMongoshIndented(hidesPasswords ? withPasswordsHidden(value) : value);
  const reply = await ask(withFirstBatch(typed.command, pageSize));
  let cursor: Document | undefined = Array.isArray(reply['cursor']?.firstBatch) ? reply['cursor'] : undefined;
  const collection = String(cursor?.['ns']).replace(/^[^.]*\./, '');
  const isOpen = (): boolean => cursor !== undefined && String(cursor['id']) !== '0';
  const next = async (): Promise<Document[]> => {
    cursor = (await ask({ getMore: cursor!['id'], collection, batchSize: pageSize + 1 }))['cursor'];
    return cursor!['nextBatch'];
  };
  try {
    requireWritten(reply);
    let waiting: Document[] = cursor?.['firstBatch'] ?? [];
    if (cursor === undefined || path.length > 0) {
      while (isOpen()) {
        if (waiting.length > MAX_LISTED || isEndless(typed.command))
          throw appError('limited', 'mongo.list-too-long', { max: MAX_LISTED });
        waiting = waiting.concat(await next());
      }
      const picked = valueAt(cursor === undefined ? reply : waiting, path);
      const value = picked === undefined ? typed.otherwise : picked;
      return yield { text: value === undefined ? 'undefined' : print(value), documents: null, hasMore: false };
    }
    // One document is read ahead, so that no page promises another that is empty. A cursor that waits for changes ends where it has none.
    for (let hasMore = true; hasMore;) {
      if (waiting.length === 0 && isOpen()) waiting = await next();
      const page: string[] = [];
      for (let length = 0; waiting.length > 0 && page.length < pageSize && length < PAGE_CHARACTERS;) {
        length += page[page.push(print(waiting.shift())) - 1]!.length;
        if (waiting.length === 0 && isOpen()) waiting = await next();
      }
      hasMore = waiting.length > 0;
      yield { text: page.join('\n'), documents: page.length, hasMore };
    }
  } finally {
    if (isOpen())
      await db
        .command({ killCursors: collection, cursors: [cursor!['id']] }, { session: options.session })
        .catch(discardAs('clean-up')); // it ends with its session, too
  }
}

const isEndless = (command: Document): boolean =>
  Boolean(command['tailable']) || command['pipeline']?.[0]?.$changeStream !== undefined;

function withFirstBatch(command: Document, pageSize: number): Document {
  const batch = { batchSize: pageSize + 1 };
  const name = mongoCommandName(command);
  if (name === 'aggregate' && !command['explain']) return { ...command, cursor: { ...batch, ...command['cursor'] } };
  // A single batch is the whole result.
  return name === 'find' && !command['singleBatch'] ? { ...command, ...batch, ...command } : command;
}

/** With `raw`, the driver leaves each embedded document as its bytes. The gossip of the cluster's time is no part of an answer. */
function exactReply(
  { $clusterTime: _gossip, operationTime: _time, ...reply }: Document,
  isOnlyPrinted: boolean,
): Document {
  const exact = (value: unknown): unknown =>
    Array.isArray(value) ? value.map(exact) : value instanceof Uint8Array ? decodeDocument(Buffer.from(value)) : value;
  if (isOnlyPrinted && reply['cursor'] instanceof Uint8Array)
    reply['cursor'] = withRawBatch(Buffer.from(reply['cursor']));
  return Object.fromEntries(
    Object.entries(reply).map(([name, value]) => [name, name === 'ok' ? Number(value) : exact(value)]),
  );
}

/** Documents are printed from their bytes, so to decode them would only double the work. */
function withRawBatch(cursor: Buffer): Document {
  const valueOf = (name: string, element: BsonElement): unknown =>
    name.endsWith('Batch')
      ? parseBsonElements(element.bytes).map(([, each]) => rawBsonValue(each))
      : decodeBsonElement(element);
  return Object.fromEntries(parseBsonElements(cursor).map(([name, element]) => [name, valueOf(name, element)]));
}

/** `*` stands for each item of a list. */
function valueAt(value: unknown, [name, ...rest]: readonly string[]): unknown {
  if (name === undefined) return value;
  if (!Array.isArray(value)) return isDocument(value) ? valueAt(getDocumentField(value, name), rest) : undefined;
  if (name === '*') return value.map((item) => valueAt(item, rest));
  return valueAt(name === 'length' ? value.length : value[Number(name)], rest);
}

function asWriteFailure(error: unknown): Document {
  if (error instanceof MongoWriteConcernError) return error.result;
  throw error;
}

/** The server answers `ok: 1` when single writes fail, and when the other members do not acknowledge them. */
function requireWritten({
  writeErrors,
  writeConcernError,
  nErrors,
  cursor,
  n,
  nInserted,
  nModified,
  nDeleted,
}: Document): void {
  const errors: readonly Document[] =
    writeErrors ?? (Number(nErrors) > 0 ? cursor.firstBatch.filter(({ ok }: Document) => Number(ok) === 0) : []);
  const failed = Math.max(errors.length, Number(nErrors ?? 0));
  if (failed > 0) {
    const counts = formatMongosh({ n, nInserted, nModified, nDeleted });
    throw appError(
      'conflict',
      'mongo.writes-failed',
      { failed, counts, reason: formatWriteError(errors[0] ?? {}) },
      { retryable: false },
    );
  }
  if (writeConcernError)
    throw appError(
      'conflict',
      'mongo.write-unconfirmed',
      { reason: String(writeConcernError.errmsg) },
      { retryable: false },
    );
}
