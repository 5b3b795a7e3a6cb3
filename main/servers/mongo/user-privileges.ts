// Asks a server what the connection's user may do. It asks each time, because roles are granted and revoked while Marsad runs.

import type { Document, MongoClient } from 'mongodb';
import { isWithheld } from './errors.ts';

const ASK_MS = 10_000;

/** Null if nobody has authenticated, or the server does not list privileges. */
export async function readUserPrivileges(client: MongoClient): Promise<readonly Document[] | null> {
  try {
    const { authInfo } = await client
      .db('admin')
      .command({ connectionStatus: 1, showPrivileges: true }, { maxTimeMS: ASK_MS });
    return authInfo?.authenticatedUsers?.length > 0 ? (authInfo.authenticatedUserPrivileges ?? null) : null;
  } catch (error) {
    if (isWithheld(error)) return null;
    throw error;
  }
}

/** To other users `listDatabases` shows only the databases on which they have a privilege, and does not say so. */
export async function seesAllDatabases(client: MongoClient): Promise<boolean> {
  const showsAll = ({ resource, actions }: Document): boolean =>
    resource.anyResource === true ||
    actions.includes('listDatabases') ||
    (resource.db === '' && resource.collection === '');
  return (await readUserPrivileges(client))?.some(showsAll) ?? true;
}
