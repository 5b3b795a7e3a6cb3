// The names a restore gives to its collections while it works. To put them in place, it makes them in their own database under another
// name: renaming inside one database only changes the catalogue, but renaming across databases copies every document and locks both.

import { createHash } from 'node:crypto';
import type { Namespace } from '../../../servers/mongo/collections/names.ts';

const MAX_NAMESPACE_BYTES = 255;
const MAX_DATABASE_BYTES = 63;
export const RESTORE_ID_LENGTH = 8;
const SIDE = '__restore_';
const BEFORE = '__before_';

/** Short, and the same if another process continues the run. */
export function shortRestoreId(runId: string): string {
  return runId
    .replaceAll(/[^A-Za-z0-9]/g, '')
    .slice(-RESTORE_ID_LENGTH)
    .toLowerCase();
}

/** The buckets of a time series have a longer name than the series, and need room for it. */
export interface TypedNamespace extends Namespace {
  readonly type?: string;
}

/** `number`, from 2 on: tells apart what clients made under the same name during a rename. */
export function stagingCollectionName(id: string, collection: TypedNamespace, number = 1): string {
  // A server refuses every name with `.system.` in it.
  if (collection.name === 'system.js') return `${SIDE}${numbered(id, 0)}.js`;
  return fittingName({ ...collection, name: `${SIDE}${numbered(id, number)}.${collection.name}` });
}

/** The name under which the old collection is kept. */
export function preRestoreCollectionName(id: string, collection: Namespace, number = 1): string {
  return fittingName({ database: collection.database, name: `${BEFORE}${numbered(id, number)}.${collection.name}` });
}

/** Where a restore beside puts a collection. */
export function sideBySideNamespace(id: string, collection: TypedNamespace): Namespace {
  const database = sideBySideDatabase(id, collection.database);
  return { database, name: fittingName({ ...collection, database }) };
}

/** A name under which a definition is tried for a moment. No restored collection waits under it. */
export function scratchCollectionName(id: string): string {
  return `${SIDE}${numbered(id, 2)}.scratch`;
}

function numbered(id: string, number: number): string {
  return number === 1 ? id : `${id}_${number}`;
}

/** True for collections of a running restore, and for those it keeps. Backups leave them out, or they would grow with each restore. */
export function isStagingCollection(collection: string): boolean {
  return collection.startsWith(SIDE) || collection.startsWith(BEFORE);
}

/** Where a restore of these databases has its own collections, and with `isInPlace` also the live ones. */
export function restoreNamespacePatterns(databases: readonly string[], isInPlace: boolean): readonly string[] {
  const ofOne = (database: string): readonly string[] => [
    `${sideBySideDatabase('*'.repeat(RESTORE_ID_LENGTH), database)}.*`,
    ...(isInPlace ? [''] : [SIDE, BEFORE]).map((prefix) => `${database}.${prefix}*`),
  ];
  return [...new Set(databases)].flatMap(ofOne);
}

export function sideBySideDatabase(id: string, database: string): string {
  const suffix = `${SIDE}${id}`;
  return shortened(database, MAX_DATABASE_BYTES - suffix.length) + suffix;
}

function fittingName({ database, name, type }: TypedNamespace): string {
  const prefix = `${database}.${type === 'timeseries' ? 'system.buckets.' : ''}`;
  return shortened(name, MAX_NAMESPACE_BYTES - Buffer.byteLength(prefix));
}

/** A name that is too long keeps its beginning, and gets a hash to tell it from others. */
function shortened(name: string, maxBytes: number): string {
  if (Buffer.byteLength(name) <= maxBytes) return name;
  const ending = `_${createHash('sha256').update(name).digest('hex').slice(0, 8)}`;
  const letters = [...name];
  while (Buffer.byteLength(letters.join('') + ending) > maxBytes) letters.pop();
  return letters.join('') + ending;
}
