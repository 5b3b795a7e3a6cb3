// What on the servers is the console's own: databases that restores made beside, collections they keep or work in. Told by the names
// together with the console's record of every restore, so that nobody's database is left out because it is called alike.

import type { MongoClient } from 'mongodb';
import { isRefused } from './errors.ts';
import { MARSAD_DATABASE, SYSTEM_DATABASES } from './mongo-access.ts';

/** One document for each restore that ever made something here, by its id. */
export const RESTORES_COLLECTION = 'restored';

export interface RestoreCollectionName {
  readonly kind: 'side' | 'before';
  readonly id: string;
  readonly collection: string;
  readonly number: number;
}

/** Whose a side collection or a kept one is, and what it is called otherwise. Null: neither. */
export function parseRestoreCollectionName(name: string): RestoreCollectionName | null {
  const found = /^__(restore|before)_([a-z0-9]+)(?:_(\d+))?\.(.+)$/s.exec(name);
  if (!found) return null;
  const [, word, id, number, collection] = found;
  return {
    kind: word === 'restore' ? 'side' : 'before',
    id: id!,
    collection: collection!,
    number: Number(number ?? 1),
  };
}

/** Whose a side database is. Null: it is none. */
export function restoreIdOfDatabase(name: string): string | null {
  return /__restore_([a-z0-9]+)$/.exec(name)?.[1] ?? null;
}

export interface InternalNamespaces {
  /** Also true of those that belong to the server. */
  hasDatabase(name: string): boolean;
  hasCollection(name: string): boolean;
}

export function internalNamespaces(restores: Iterable<string>): InternalNamespaces {
  const ids = new Set(restores);
  return namespacesOf((id) => ids.has(id));
}

const namespacesOf = (isRestore: (id: string) => boolean): InternalNamespaces => ({
  hasDatabase: (name) => SYSTEM_DATABASES.has(name) || isRestore(restoreIdOfDatabase(name) ?? ''),
  hasCollection: (name) => isRestore(parseRestoreCollectionName(name)?.id ?? ''),
});

/** The end of a run's id: three digits of its time, the Z, and four random characters. */
const RESTORE_ID = /^\d{3}z[a-z0-9]{4}$/;

/**
 * `further`: restores known from elsewhere. A user who may not read the records is shown everything else, because a backup must leave out
 * nothing on a guess. With `by-name`, the form of the id decides for that user.
 */
export async function readInternalNamespaces(
  client: MongoClient,
  further: Iterable<string> = [],
  withoutRecords?: 'by-name',
): Promise<InternalNamespaces> {
  const options = { projection: { _id: 1 }, readPreference: 'primaryPreferred' } as const;
  try {
    const records = await client
      .db(MARSAD_DATABASE)
      .collection<{ _id: string }>(RESTORES_COLLECTION)
      .find({}, options)
      .toArray();
    return internalNamespaces([...records.map(({ _id }) => _id), ...further]);
  } catch (error) {
    if (!isRefused(error)) throw error;
    return withoutRecords ? namespacesOf((id) => RESTORE_ID.test(id)) : internalNamespaces(further);
  }
}
