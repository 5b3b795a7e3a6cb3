// Tells the recorder what an entry of the oplog is. What the server and Marsad do for themselves is left out.

import { previousClusterTime, type ClusterTime } from '../../../shared/backups/moment.ts';
import type { DestructiveWriteKind } from '../../../shared/timeline/activity.ts';
import { SYSTEM_DATABASES } from '../../servers/mongo/mongo-access.ts';
import { restoreIdOfDatabase, parseRestoreCollectionName } from '../../servers/mongo/own-names.ts';
import {
  decodeOplogEntry,
  findUnreplayableOperation,
  type CatalogueChange,
  type OplogWrite,
} from '../../servers/mongo/oplog/decode.ts';
import type { OplogEntry } from '../../servers/mongo/oplog/oplog-entry.ts';
import { originOf, type OplogOrigin } from '../../servers/mongo/oplog/transactions.ts';
import { RESTORE_ID_LENGTH } from '../mongo/in-place/restore-names.ts';
import { WriteActivityRecorder } from './recorder.ts';
import type { CollectionSwap, OplogSliceHeader, UnreplayableCommands } from '../../../shared/model/coverage.ts';
import { parseNamespace } from '../../servers/mongo/collections/names.ts';
import { hashOfBytes } from './bulk-detector.ts';
import { updatedFieldPaths } from './write-shapes.ts';

const HASHED_BYTES = 256;
/** The server fills these for `$out`, a rename across databases and `convertToCapped`, and then renames them. */
const SERVER_TEMPORARY = /^tmp(?:\.agg_out\.|\w{5}\.(?:renameCollection|convertToCapped)\b)/;

export class MongoWriteActivityRecorder extends WriteActivityRecorder {
  readonly #swaps = new Map<string, CollectionSwap>();
  #unreplayable: UnreplayableCommands | undefined;

  /** The parts of a transaction count where they stand, so that a mark begins before the first of them. */
  entry(entry: OplogEntry): void {
    const [origin, before] = [originOf(entry), previousClusterTime(entry.at)];
    this.reachedMs = origin.wallMs;
    for (const operation of decodeOplogEntry(entry)) {
      if (operation.kind === 'write') this.#write(operation, origin, before);
      else if (operation.kind !== 'unknown') this.#change(operation, origin.wallMs, before);
      else if (findUnreplayableOperation(entry)) this.#unreplayable = { before, ...this.#unreplayable, last: entry.at };
      const restore = operation.kind === 'rename' ? swappedBy(operation) : undefined;
      if (restore) this.#swaps.set(restore, { restore, before, ...this.#swaps.get(restore), last: entry.at });
    }
  }

  /** What a replay may not get past, since it was last taken: cut-overs, cut-backs and unknown commands. */
  takeStops(): Pick<OplogSliceHeader, 'swaps' | 'unreplayable'> {
    const [swaps, unreplayable] = [[...this.#swaps.values()], this.#unreplayable];
    this.#swaps.clear();
    this.#unreplayable = undefined;
    return { ...(swaps.length > 0 && { swaps }), ...(unreplayable && { unreplayable: [unreplayable] }) };
  }

  #write({ op, namespace, o, o2: id, raw }: OplogWrite, { wallMs, session }: OplogOrigin, before: ClusterTime): void {
    if (!isUserNamespace(namespace)) return;
    this.count(wallMs, 1, op === 'd' ? 1 : 0);
    if (op === 'd' && !raw.fromMigrate) this.deleted(wallMs, 1, before);
    // An insert into a time series is logged as an update of its bucket.
    if (!id || raw.namespace.includes('.system.')) return;
    this.bulk.write(
      `${session === null}${namespace}\0${updatedFieldPaths(o).toSorted().join('\0')}`,
      session === null ? 'command' : 'singles',
      hashOfBytes(id, 0, id.length),
      wallMs,
      1,
      before,
      hashOfBytes(o, 0, Math.min(o.length, HASHED_BYTES)),
    );
  }

  #change(change: CatalogueChange, atMs: number, before: ClusterTime): void {
    const [kind, namespace] = [destructiveKindOf(change), change.kind === 'rename' ? change.to : change.namespace];
    if (kind === null || !isUserNamespace(namespace)) return;
    this.count(atMs, 1, 0);
    this.mark(kind, atMs, { before });
  }
}

/** The restore whose leftover collection this rename gives a live name. */
function swappedBy({ namespace, to }: CatalogueChange & { kind: 'rename' }): string | undefined {
  const id = parseRestoreCollectionName(parseNamespace(namespace).name)?.id;
  return isRestoreId(id) && isUserNamespace(to) ? id : undefined;
}

function destructiveKindOf(change: CatalogueChange): DestructiveWriteKind | null {
  if (change.kind === 'rename') return change.replaces && !swappedBy(change) ? 'rename' : null;
  if (change.kind === 'dropDatabase') return 'drop-database';
  return change.kind === 'drop' || change.kind === 'dropViews' ? 'drop' : null;
}

export function isUserNamespace(namespace: string): boolean {
  const dot = namespace.indexOf('.');
  const [database, collection] = [namespace.slice(0, dot), namespace.slice(dot + 1)];
  if (SYSTEM_DATABASES.has(database) || SERVER_TEMPORARY.test(collection)) return false;
  return !isRestoreId(restoreIdOfDatabase(database)) && !isRestoreId(parseRestoreCollectionName(collection)?.id);
}

/** A reader of the oplog has no record of the restores, so it goes by the form of their ids. */
function isRestoreId(id: string | null | undefined): boolean {
  return id?.length === RESTORE_ID_LENGTH;
}
