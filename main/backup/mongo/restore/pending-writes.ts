// Gathers writes of the oplog to one collection, and sends them as ordinary deletes, inserts and updates: `applyOps` takes the role root.
// Writes to different documents do not depend on each other, so three commands carry them in any order they came.

import { BSON, type MongoClient } from 'mongodb';
import { encodeDocument, rawBsonDocument, rawBsonValue } from '../../../servers/mongo/values/documents.ts';
import { buildBsonDocument, parseBsonFields, type RawBsonField } from '../../../servers/mongo/raw/bson.ts';
import { findDocumentId } from '../../../servers/mongo/raw/id-order.ts';
import { insertRawDocuments } from '../../../servers/mongo/raw/insert-raw.ts';
import type { StorageNamespace } from '../../../servers/mongo/collections/list-collections.ts';
import { isAcceptedByServer } from '../../../servers/mongo/collections/build-indexes.ts';
import type { CapturedOplogWrite } from '../oplog/saved-writes.ts';
import { sendWrites, sendApplyOps } from '../../../servers/mongo/raw/write-commands.ts';

interface PendingDocument {
  readonly id: RawBsonField;
  readonly inserted: Buffer | undefined;
  readonly changes: Buffer[];
}

interface Update {
  readonly id: RawBsonField;
  readonly change: Buffer;
}

export class PendingOplogWrites {
  readonly #isExact: boolean;
  readonly #deleted = new Map<string, RawBsonField>();
  readonly #written = new Map<string, PendingDocument>();

  /** `isExact` false: the collection may hold these writes and later ones already. */
  constructor(isExact: boolean) {
    this.#isExact = isExact;
  }

  add({ op, id, o }: Pick<CapturedOplogWrite, 'op' | 'id' | 'o'>): void {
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
  async send(client: MongoClient, to: StorageNamespace): Promise<number> {
    const written = [...this.#written.values()];
    const deletes = [...this.#deleted.values()].map((id) => buildBsonDocument([['q', byId(id)], ...ONE_DOCUMENT]));
    const parts = written.flatMap(({ inserted }) => inserted ?? []);
    const updates = written.flatMap(({ id, changes }) => changes.map((change) => ({ id, change })));
    const deleted = await run(client, to, 'delete', deletes);
    const refused = await insertRawDocuments(client, to, parts);
    const updated = await run(client, to, 'update', updates.map(updateOf), (at, code) =>
      updateOddDocument(client, to, updates[at]!, code),
    );
    const unmatched = deletes.length - deleted.matched + updates.length - updated.matched;
    return refused.length + (this.#isExact ? unmatched : deleted.refused + updated.refused);
  }
}

const ONE_DOCUMENT = parseBsonFields(encodeDocument({ limit: 1 }));
const DOLLAR_PREFIXED_FIELD_NAME = 52;
const DUPLICATE_FIELD_NAME = 7_693_400;

const nested = (name: string, value: RawBsonField): RawBsonField => ({
  type: BSON.BSONType.object,
  bytes: buildBsonDocument([[name, value]]),
});

const byId = (id: RawBsonField): RawBsonField => nested('_id', nested('$eq', id));

/** The server itself applies the change, with the stage that it has for updates of an oplog. */
function updateOf({ id, change }: Update): Buffer {
  const o = { type: BSON.BSONType.object, bytes: change };
  const stage = findDocumentId(change)
    ? nested('$replaceWith', nested('$literal', o))
    : nested('$_internalApplyOplogUpdate', nested('oplogUpdate', o));
  const pipeline = buildBsonDocument([['0', stage]]);
  return buildBsonDocument([
    ['q', byId(id)],
    ['u', { type: BSON.BSONType.array, bytes: pipeline }],
  ]);
}

/** MongoDB 8.3 refuses a pipeline on a document with a top-level `$`-prefixed field or a duplicate field name. True if it was updated. */
async function updateOddDocument(client: MongoClient, to: StorageNamespace, { id, change }: Update, code: number) {
  if (code !== DOLLAR_PREFIXED_FIELD_NAME && code !== DUPLICATE_FIELD_NAME) return false;
  const diff = findDocumentId(change) ? undefined : parseBsonFields(change).get('diff');
  if (code === DOLLAR_PREFIXED_FIELD_NAME && diff !== undefined) {
    const oneLevelDown = [
      { $replaceWith: { _id: '$_id', inner: '$$ROOT' } },
      { $_internalApplyOplogUpdate: { oplogUpdate: { $v: 2, diff: { sinner: rawBsonValue(diff) } } } },
      { $replaceWith: '$inner' },
    ];
    const { matched } = await run(client, to, 'update', [
      encodeDocument({ q: rawBsonValue(byId(id)), u: oneLevelDown }),
    ]);
    if (matched > 0) return true;
  }
  // Only `applyOps` is left. If the user may not run it, the collection is reported as different.
  const operation = {
    op: 'u',
    ns: `${to.database}.${to.name}`,
    o2: { _id: rawBsonValue(id) },
    o: rawBsonDocument(change),
  };
  return isAcceptedByServer(sendApplyOps(client, [operation]));
}

/** In their order. It goes on behind a statement that the server refuses, which `retry` may carry out in another way. */
async function run(
  client: MongoClient,
  to: StorageNamespace,
  command: 'delete' | 'update',
  all: readonly Buffer[],
  retry?: (index: number, code: number) => Promise<boolean>,
): Promise<{ readonly matched: number; readonly refused: number }> {
  let [matched, refused] = [0, 0];
  for (let rest = all; rest.length > 0;) {
    const reply = await sendWrites(client, to, command, rest, { isOrdered: true });
    const [error] = reply.refused;
    matched += reply.count;
    if (!error) break;
    if (await retry?.(all.length - rest.length + error.index, error.code)) matched += 1;
    else refused += 1;
    rest = rest.slice(error.index + 1);
  }
  return { matched, refused };
}
