// Gathers writes of the oplog to one collection, and sends them as ordinary deletes, inserts and updates: `applyOps` takes the role root.
// Writes to different documents do not depend on each other, so three commands carry them in any order they came.

import { BSON, type MongoClient, MongoServerError } from 'mongodb';
import { appError } from '../../../kit/app-error.ts';
import { encodeDocument } from '../../../mongo/values/documents.ts';
import { rawSequence } from '../../../mongo/wire/bulk-connection.ts';
import { documentFrom, fieldsOf, type RawField } from '../bson/bson.ts';
import { findId } from '../bson/id-order.ts';
import { insertRaw } from '../bson/insert-raw.ts';
import type { StoredPlace } from '../collections/list-collections.ts';
import { seriesName } from '../collections/names.ts';
import type { SavedWrite } from '../oplog/saved-writes.ts';
import { isElection, isOfServer } from '../server-errors.ts';

interface PendingDocument {
  readonly id: RawField;
  readonly inserted: Buffer | undefined;
  readonly changes: Buffer[];
}

export class PendingWrites {
  readonly #isExact: boolean;
  readonly #deleted = new Map<string, RawField>();
  readonly #written = new Map<string, PendingDocument>();

  /** `isExact` false: the collection may hold these writes and later ones already. */
  constructor(isExact: boolean) {
    this.#isExact = isExact;
  }

  add({ op, id, o }: SavedWrite): void {
    const key = `${id.type} ${id.bytes.toString('latin1')}`;
    const pending = this.#written.get(key);
    // A copy, or the whole chunk of the file would stay in memory.
    const own = { type: id.type, bytes: Buffer.from(id.bytes) };
    if (op === 'u') {
      if (pending) pending.changes.push(Buffer.from(o));
      else this.#written.set(key, { id: own, inserted: undefined, changes: [Buffer.from(o)] });
      return;
    }
    this.#written.delete(key);
    if (op === 'd' ? pending?.inserted === undefined : !this.#isExact) this.#deleted.set(key, own);
    if (op === 'i') this.#written.set(key, { id: own, inserted: Buffer.from(o), changes: [] });
  }

  /** Resolves once a majority has them. Returns how many did not have their effect. */
  async send(client: MongoClient, to: StoredPlace): Promise<number> {
    const written = [...this.#written.values()];
    const deletes = [...this.#deleted.values()].map((id) => documentFrom([['q', byId(id)], ...ONE_DOCUMENT]));
    const parts = written.flatMap(({ inserted }) => inserted ?? []);
    const updates = written.flatMap(({ id, changes }) => changes.map((change) => updateOf(id, change)));
    const bytes = parts.reduce((sum, part) => sum + part.length, 0);
    const deleted = await run(client, to, 'delete', deletes);
    const refused = parts.length === 0 ? [] : await insertRaw(client, to, { documents: parts.length, bytes, parts });
    const updated = await run(client, to, 'update', updates);
    const unmatched = deletes.length - deleted.matched + updates.length - updated.matched;
    return refused.length + (this.#isExact ? unmatched : deleted.refused + updated.refused);
  }
}

const ONE_DOCUMENT = fieldsOf(encodeDocument({ limit: 1 }));
/** Without it, MongoDB 8.3 refuses a document with a field whose name begins with `$`. */
const KEEP_ALL_NAMES = { type: BSON.BSONType.object, bytes: encodeDocument({ $replaceWith: '$$ROOT' }) };

const nested = (name: string, value: RawField): RawField => ({
  type: BSON.BSONType.object,
  bytes: documentFrom([[name, value]]),
});

const byId = (id: RawField): RawField => nested('_id', nested('$eq', id));

/** The server itself applies the change, with the stage that it has for updates of an oplog. */
function updateOf(id: RawField, change: Buffer): Buffer {
  const o = { type: BSON.BSONType.object, bytes: change };
  const stages = findId(change)
    ? [nested('$replaceWith', nested('$literal', o))]
    : [nested('$_internalApplyOplogUpdate', nested('oplogUpdate', o)), KEEP_ALL_NAMES];
  const pipeline = documentFrom(stages.map((stage, index) => [String(index), stage]));
  return documentFrom([
    ['q', byId(id)],
    ['u', { type: BSON.BSONType.array, bytes: pipeline }],
  ]);
}

/** In their order. It goes on behind a statement that the server refuses. */
async function run(
  client: MongoClient,
  { database, name, ...raw }: StoredPlace,
  command: 'delete' | 'update',
  all: readonly Buffer[],
) {
  let [matched, refused] = [0, 0];
  for (let rest = all; rest.length > 0;) {
    const reply = await client.db(database).command({
      [command]: name,
      [`${command}s`]: rawSequence(`${command}s`, rest),
      ...(command === 'update' && { bypassDocumentValidation: !raw.rawData && seriesName(name) === null }),
      ...raw,
      writeConcern: { w: 'majority' },
    });
    const [error] = (reply['writeErrors'] ?? []) as readonly { readonly index: number; readonly code: number }[];
    if (error && (isOfServer(error.code) || isElection(new MongoServerError(error))))
      throw appError('unreachable', 'backup.took-no-documents-error', { database, collection: name, code: error.code });
    if (reply['writeConcernError'])
      throw appError('unreachable', 'backup.majority-did-not-take-documents', { database, collection: name });
    matched += Number(reply['n']);
    refused += error ? 1 : 0;
    rest = error ? rest.slice(error.index + 1) : [];
  }
  return { matched, refused };
}
