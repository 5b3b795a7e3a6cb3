// The one decoder of the oplog: an entry becomes writes to documents and changes of the catalogue. What it does not know becomes an operation
// of the kind `unknown`, which every reader has to refuse or name. Pure. `transactions.ts` says when the operations take effect.

import { BSON, type Document } from 'mongodb';
import type { AppError } from '../../../../shared/errors.ts';
import { appError, errorPart } from '../../../kit/app-error.ts';
import { damaged } from '../../../kit/damage.ts';
import { SYSTEM_DATABASES } from '../mongo-access.ts';
import { decodeDocument, encodeDocument } from '../values/documents.ts';
import { BsonFieldCursor, bsonStringField, eachBsonDocument, parseBsonFields } from '../raw/bson.ts';
import { timeSeriesOptions } from '../collections/metadata.ts';
import { namespaceOf, parseNamespace, parseUserNamespace, timeSeriesName } from '../collections/names.ts';
import { OplogEntry } from './oplog-entry.ts';

interface Decoded {
  /** The namespace as users know it: a time series has its own name, not that of its buckets. `<database>.$cmd` for a whole database. */
  readonly namespace: string;
  /** The entry, or the operation inside `applyOps`, that it was decoded from. */
  readonly raw: OplogEntry;
}

/** A write to one document, or to one bucket of a time series. It shares the memory of its entry. */
export interface OplogWrite extends Decoded {
  readonly kind: 'write';
  readonly op: 'i' | 'u' | 'd';
  /** The document, the change to it, or for a delete its `_id`. */
  readonly o: Buffer;
  /** The `_id` of an update. */
  readonly o2: Buffer | undefined;
  /** MongoDB 6.0 logs a client's `applyOps` as it was sent. Such an insert may have replaced a document, and a delete may have found none. */
  readonly isAsSent: boolean;
}

type Change =
  | {
      readonly kind: 'create';
      readonly type: 'collection' | 'timeseries';
      readonly options: Document;
      readonly indexes: Document[];
    }
  | { readonly kind: 'drop' | 'dropDatabase' }
  /** `replaces`: the target existed, and is dropped. `$out`, `convertToCapped` and a rename across databases end in this way. */
  | { readonly kind: 'rename'; readonly to: string; readonly replaces: boolean }
  /** The specs of a time series are those of its buckets. */
  | { readonly kind: 'createIndexes'; readonly specs: readonly Document[] }
  /** Backups before format 5 hold the indexes that were being built, so an aborted build removes its indexes, too. */
  | { readonly kind: 'dropIndexes' | 'abortIndexBuild'; readonly names: readonly string[] }
  | { readonly kind: 'collMod'; readonly index: Document | undefined; readonly options: Document }
  /** A view is created or changed. `isOfSeries`: the server made it for the buckets of a time series. */
  | { readonly kind: 'defineView'; readonly options: Document; readonly isOfSeries: boolean }
  /** `dropViews` drops all views of a database, and has the namespace `<database>.system.views`. */
  | { readonly kind: 'dropView' | 'dropViews' };

/** Only `raw` shares the memory of its entry. */
export type CatalogueChange = Decoded & Change;

/** Its namespace is a guess: most commands begin with the name of their collection. */
export interface UnknownOperation extends Decoded {
  readonly kind: 'unknown';
  /** The name of the command, or the type of the entry. */
  readonly name: string;
}

export type OplogOperation = OplogWrite | CatalogueChange | UnknownOperation;

const VIEWS = 'system.views';
/** These change neither documents nor definitions. An index counts when its build is committed. */
const WITHOUT_EFFECT: ReadonlySet<string> = new Set([
  'startIndexBuild',
  'commitTransaction',
  'abortTransaction',
  'dbCheck',
]);

/** The operations of an entry in their order, with those inside `applyOps`. Throws `damaged`. */
export function decodeOplogEntry(raw: OplogEntry, isAsSent = false): readonly OplogOperation[] {
  const { op, namespace: stored, o, o2 } = raw;
  if (op === 'i' || op === 'u' || op === 'd') {
    const namespace = stored.includes('.system.') ? userNamespace(stored) : stored;
    if (namespace.endsWith(VIEWS) && parseNamespace(namespace).name === VIEWS) return [decodeViewWrite(raw)];
    return [{ kind: 'write', op, namespace, o, o2: op === 'u' ? o2 : undefined, isAsSent, raw }];
  }
  if (op === 'n') return [];
  if (op !== 'c') return [{ kind: 'unknown', name: `op:${op}`, namespace: userNamespace(stored), raw }];

  const command = new BsonFieldCursor(o);
  const name = command.next() ? command.name : '';
  if (name !== 'applyOps') return WITHOUT_EFFECT.has(name) ? [] : [decodeCommand(raw, name, command.text)];
  const items = new BsonFieldCursor(command.value);
  let isOfClient = isAsSent;
  while (command.next()) isOfClient ||= command.isNamed('$db');
  const operations: OplogOperation[] = [];
  while (items.next()) {
    const { document } = items;
    if (document === undefined) throw damaged('damage.holds-something-no-document', { name });
    for (const inner of decodeOplogEntry(new OplogEntry(document), isOfClient)) operations.push(inner);
  }
  return operations;
}

/** True if the entry only inserts into that namespace, and is no part of a longer transaction. It is much faster than decoding. */
export function holdsOnlyInserts({ op, namespace: own, o }: OplogEntry, namespace: string): boolean {
  if (op !== 'c') return op === 'i' && own === namespace;
  const command = new BsonFieldCursor(o);
  if (!command.next() || !command.isNamed('applyOps')) return false;
  // The server begins each operation with these two fields.
  const [items, head] = [command.value, encodeDocument({ op: 'i', ns: namespace }).subarray(4, -1)];
  let isAll = !command.next();
  eachBsonDocument(items, (start, end) => {
    isAll &&= head.compare(items, start + 4, Math.min(end, start + 4 + head.length)) === 0;
  });
  return isAll;
}

const userNamespace = (stored: string): string => namespaceOf(parseUserNamespace(stored));

/** Some decoded values share the memory of their bytes, which are only lent. */
const decodeCopy = (bytes: Buffer): Document => decodeDocument(Buffer.from(bytes));

function decodeCommand(raw: OplogEntry, name: string, subject: string): CatalogueChange | UnknownOperation {
  const { database } = parseNamespace(raw.namespace);
  const stored = name === 'renameCollection' ? subject : `${database}.${subject || '$cmd'}`;
  const { [name]: _subject, ...body } = decodeCopy(raw.o);
  const change = changeOf(name, subject, body, raw.o2) ?? { kind: 'unknown', name };
  return { ...change, namespace: userNamespace(stored), raw };
}

/** Undefined for a command, or a form of one, that is not known. */
function changeOf(command: string, collection: string, body: Document, o2: Buffer | undefined): Change | undefined {
  switch (command) {
    case 'create': {
      const { idIndex, temp: _temp, ...options } = body;
      if (timeSeriesName(collection) === null && !options['timeseries'])
        return { kind: 'create', type: 'collection', options, indexes: idIndex ? [idIndex] : [] };
      return { kind: 'create', type: 'timeseries', options: timeSeriesOptions(options), indexes: [] };
    }
    case 'drop':
      return { kind: collection === VIEWS ? 'dropViews' : 'drop' };
    case 'dropDatabase':
      return { kind: 'dropDatabase' };
    case 'renameCollection':
      // `dropTarget` is the UUID of the collection that was replaced.
      return { kind: 'rename', to: userNamespace(String(body['to'])), replaces: Boolean(body['dropTarget']) };
    case 'createIndexes':
      return body['key'] && { kind: 'createIndexes', specs: [body] };
    case 'commitIndexBuild':
      return body['indexes'] && { kind: 'createIndexes', specs: body['indexes'] };
    case 'abortIndexBuild':
      return { kind: 'abortIndexBuild', names: (body['indexes'] ?? []).map(({ name }: Document) => String(name)) };
    case 'dropIndexes':
    case 'deleteIndexes':
      return { kind: 'dropIndexes', names: [String(body['index'])] };
    case 'collMod': {
      // MongoDB 8.0 keeps options that older members do not know outside of the command.
      const { index, ...options } = { ...body, ...(o2 && decodeCopy(o2)['backwardsIncompatibleCollModParameters']) };
      return { kind: 'collMod', index, options };
    }
    default:
      return undefined;
  }
}

/** A view is a document of `system.views`, whose `_id` is its namespace. The server always replaces the whole document. */
function decodeViewWrite(raw: OplogEntry): CatalogueChange | UnknownOperation {
  const namespace = bsonStringField(parseBsonFields(raw.o2 ?? raw.o), '_id');
  if (raw.op === 'd') return { kind: 'dropView', namespace, raw };
  const { _id, ...options } = decodeCopy(raw.o);
  if (_id === undefined) return { kind: 'unknown', name: `op:${raw.op}`, namespace, raw };
  const isOfSeries = timeSeriesName(String(options['viewOn'])) === parseNamespace(namespace).name;
  return { kind: 'defineView', options, isOfSeries, namespace, raw };
}

/** The UUID of the collection, in hex. Null if the operation has none. */
export function collectionUuidOf({ raw }: OplogOperation): string | null {
  const ui = raw.fields.get('ui');
  return ui?.type === BSON.BSONType.binData ? ui.bytes.toString('hex', 5) : null;
}

/** The first operation of an entry that may change users' data and that no restore can replay. */
export function findUnreplayableOperation(entry: OplogEntry): UnknownOperation | undefined {
  const isOfUsers = (database: string): boolean => database !== '' && !SYSTEM_DATABASES.has(database);
  return decodeOplogEntry(entry)
    .filter((operation) => operation.kind === 'unknown')
    .find(({ namespace }) => isOfUsers(parseNamespace(namespace).database));
}

export function unknownOperationError({ name }: UnknownOperation): AppError {
  const what = errorPart('backup.cannot-replayed.command', { command: name });
  return appError('unsupported', 'backup.cannot-replayed', { what });
}
