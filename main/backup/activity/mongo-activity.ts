// Tells the recorder what an entry of the oplog is. What the server and Marsad do for themselves is left out.

import type { ClusterTime } from '../../../shared/backups/moment.ts';
import type { DestructiveWriteKind } from '../../../shared/timeline/activity.ts';
import { SYSTEM_DATABASES } from '../../mongo/mongo-access.ts';
import { restoreIdOfDatabase, parseRestoreCollectionName } from '../../mongo/own-names.ts';
import {
  bsonDocumentField,
  bsonDocumentArrayField,
  parseBsonFields,
  isBsonFieldTrue,
  bsonStringField,
  type RawBsonFields,
} from '../mongo/bson/bson.ts';
import { WriteActivityRecorder } from './recorder.ts';
import type { CollectionSwap } from '../../../shared/model/coverage.ts';
import { parseNamespace } from '../mongo/collections/names.ts';
import { hashOfBytes } from './bulk-detector.ts';
import { mongoWriteShape, updatedFieldPaths } from './write-shapes.ts';

const DATE = 0x09;
const HASHED_BYTES = 256;

type OnDestroyed = (kind: DestructiveWriteKind, namespace: string, atMs: number) => void;

export class MongoWriteActivityRecorder extends WriteActivityRecorder {
  readonly #onDestroyed: OnDestroyed | undefined;
  readonly #swaps = new Map<string, CollectionSwap>();
  /** Of the entry that is being read. */
  #hasSession = false;

  /** `onDestroyed` is told the names, which the activity does not keep. */
  constructor(onDestroyed?: OnDestroyed) {
    super();
    this.#onDestroyed = onDestroyed;
  }

  /** One whole entry as BSON. */
  entry(bytes: Buffer): void {
    this.fields(parseBsonFields(bytes));
  }

  fields(fields: RawBsonFields): void {
    const [ts, wall] = [fields.get('ts')?.bytes, fields.get('wall')];
    if (ts === undefined) return;
    const seconds = ts.readUInt32LE(4);
    const atMs = wall?.type === DATE ? Number(wall.bytes.readBigInt64LE(0)) : seconds * 1000;
    const before = `${seconds}.${Math.max(0, ts.readUInt32LE(0) - 1)}`;
    this.#hasSession = fields.has('lsid');
    this.#operation(fields, atMs, before);
    const restore = swappedBy(fields);
    if (restore === null) return;
    this.#swaps.set(restore, {
      restore,
      before,
      ...this.#swaps.get(restore),
      last: `${seconds}.${ts.readUInt32LE(0)}`,
    });
  }

  /** The cut-overs and cut-backs since they were last taken. */
  takeSwaps(): readonly CollectionSwap[] {
    const swaps = [...this.#swaps.values()];
    this.#swaps.clear();
    return swaps;
  }

  #operation(fields: RawBsonFields, atMs: number, before: ClusterTime): void {
    const [op, namespace] = [bsonStringField(fields, 'op'), bsonStringField(fields, 'ns')];
    if (op === 'c') return this.#command(namespace, parseBsonFields(bsonDocumentField(fields, 'o')!), atMs, before);
    if (op === 'n' || !isUserNamespace(namespace)) return;
    this.count(atMs, 1, op === 'd' ? 1 : 0);
    if (op === 'u' && !namespace.includes('.system.')) this.#update(namespace, fields, atMs, before);
    if (op !== 'd' || isBsonFieldTrue(fields, 'fromMigrate')) return;
    this.deleted(atMs, 1, before);
    this.#onDestroyed?.('deletes', seriesName(namespace), atMs);
  }

  #update(namespace: string, fields: RawBsonFields, atMs: number, before: ClusterTime): void {
    const [o, id] = [bsonDocumentField(fields, 'o'), bsonDocumentField(fields, 'o2')];
    if (!o || !id) return;
    const shape = mongoWriteShape(namespace, this.#hasSession, updatedFieldPaths(o));
    this.bulk.write(
      shape,
      this.#hasSession ? 'singles' : 'command',
      hashOfBytes(id, 0, id.length),
      atMs,
      1,
      before,
      hashOfBytes(o, 0, Math.min(o.length, HASHED_BYTES)),
    );
  }

  #command(namespace: string, command: RawBsonFields, atMs: number, before: ClusterTime): void {
    for (const inner of bsonDocumentArrayField(command, 'applyOps'))
      this.#operation(parseBsonFields(inner), atMs, before);
    const prefix = namespace.slice(0, -'$cmd'.length);
    const kind = isUserNamespace(namespace) && destroys(prefix, command);
    if (!kind) return;
    this.count(atMs, 1, 0);
    this.mark(kind, atMs, before);
    const name = kind === 'rename' ? bsonStringField(command, 'to') : prefix + bsonStringField(command, 'drop');
    this.#onDestroyed?.(kind, seriesName(name), atMs);
  }
}

/** The restore whose leftover collection this entry gives a live name. */
function swappedBy(fields: RawBsonFields): string | null {
  if (bsonStringField(fields, 'op') !== 'c') return null;
  const command = parseBsonFields(bsonDocumentField(fields, 'o')!);
  if (!command.has('renameCollection') || !isUserNamespace(bsonStringField(command, 'to'))) return null;
  return parseRestoreCollectionName(parseNamespace(bsonStringField(command, 'renameCollection')).name)?.id ?? null;
}

/** `prefix`: the database and a dot. */
function destroys(prefix: string, command: RawBsonFields): DestructiveWriteKind | null {
  const [name] = command.keys();
  if (name === 'dropDatabase') return 'drop-database';
  if (name === 'drop') return isUserNamespace(prefix + bsonStringField(command, 'drop')) ? 'drop' : null;
  if (name !== 'renameCollection') return null;
  // `dropTarget` is the UUID of the collection that was replaced.
  const replaces = command.get('dropTarget')?.type === 0x05 || isBsonFieldTrue(command, 'dropTarget');
  const isOwn = parseRestoreCollectionName(bsonStringField(command, name).slice(prefix.length)) !== null;
  return replaces && !isOwn && isUserNamespace(bsonStringField(command, 'to')) ? 'rename' : null;
}

/** The oplog names a time series by its buckets. */
function seriesName(namespace: string): string {
  return namespace.replace('.system.buckets.', '.');
}

export function isUserNamespace(namespace: string): boolean {
  const dot = namespace.indexOf('.');
  const [database, collection] = [namespace.slice(0, dot), namespace.slice(dot + 1)];
  if (SYSTEM_DATABASES.has(database) || /^tmp(?:\.agg_out|\w{5})\./.test(collection)) return false;
  return restoreIdOfDatabase(database) === null && parseRestoreCollectionName(collection) === null;
}
