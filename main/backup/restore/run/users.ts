// Restores users and roles: they are loaded into temporary collections, and the server merges those into its own.

import type { MongoClient } from 'mongodb';
import { appError } from '../../../kit/app-error.ts';
import { ACCOUNT_DATABASE, accountCollections } from '../../../servers/mongo/collections/names.ts';
import { MAJORITY_WRITE_CONCERN } from '../../../servers/mongo/majority.ts';
import type { RunContext } from '../../context.ts';
import { mergeUsersAndRoles } from '../../mongo/collections/accounts.ts';
import { restoreDocuments } from '../../mongo/restore/load-collection.ts';
import type { CollectionManifest } from '../../set/manifest.ts';
import type { RestorePlanData } from '../plan/choice.ts';
import { type MongoRestoreContext, openMongoRestoreContext } from './staging.ts';

/** Resolves with the number of those in the backup that has more. A merge changes none that exists, so the restored backup goes first. */
export async function restoreUsersAndRoles(context: RunContext, data: RestorePlanData): Promise<number> {
  const work = await openMongoRestoreContext(context, data);
  const own = await mergeFromBackup(context, work);
  const other = data.mongo?.accountsFrom;
  if (other === undefined) return own;
  const set = await context.backups.open(other, { signal: context.signal });
  return Math.max(own, await mergeFromBackup(context, { ...work, set }));
}

async function mergeFromBackup(context: RunContext, work: MongoRestoreContext): Promise<number> {
  const { users, roles } = accountCollections(work.set.manifest.mongo?.collections ?? []);
  const names = { users: `marsad_users_${work.id}`, roles: `marsad_roles_${work.id}` };
  try {
    const loaded = (await load(context, work, users, names.users)) + (await load(context, work, roles, names.roles));
    const merged = await mergeUsersAndRoles(work.client, names);
    if (merged !== loaded) throw appError('conflict', 'backup.server-took-over-users-roles', { merged, loaded });
    return merged;
  } finally {
    for (const name of Object.values(names)) await drop(work.client, name);
  }
}

async function load(
  context: RunContext,
  { client, set }: MongoRestoreContext,
  collection: CollectionManifest | null,
  name: string,
): Promise<number> {
  await drop(client, name); // of an earlier attempt
  await client.db(ACCOUNT_DATABASE).createCollection(name, MAJORITY_WRITE_CONCERN);
  if (collection === null) return 0;
  const to = { database: ACCOUNT_DATABASE, name };
  const onDocuments = (): void => undefined;
  const refused = await restoreDocuments(
    { client, set, collection, to, signal: context.signal, onDocuments },
    { indexes: [], options: {} },
  );
  if (refused) throw appError('conflict', 'backup.server-refused-users-or-roles', { documents: refused.documents });
  return collection.documents;
}

async function drop(client: MongoClient, name: string): Promise<void> {
  await client.db(ACCOUNT_DATABASE).dropCollection(name, MAJORITY_WRITE_CONCERN);
}
