// Creates a collection as another server listed it, and drops one. A majority confirms both.

import { type Document, type MongoClient, MongoServerError } from 'mongodb';
import { withoutIcuVersion, type CollectionMetadata } from './metadata.ts';
import type { Namespace } from './names.ts';
import { sendApplyOps } from '../raw/write-commands.ts';

const NAMESPACE_NOT_FOUND = 26;

/**
 * Creates the empty collection, view or time series with its options. It leaves out the time after which documents expire: the server would
 * delete some before they are compared.
 */
export async function createCollection(
  client: MongoClient,
  to: Namespace,
  { options }: CollectionMetadata,
): Promise<void> {
  const {
    autoIndexId: _obsolete,
    uuid: _uuid,
    temp: _temp,
    expireAfterSeconds: _later,
    ...rest
  } = withoutIcuVersion(options);
  const run = (command: Document) => client.db(to.database).command({ ...command, writeConcern: { w: 'majority' } });
  const { capped: _capped, size, max, ...uncapped } = rest;
  // Only `convertToCapped` can give a clustered collection a size.
  const isConverted = size !== undefined && rest['clusteredIndex'] !== undefined;
  await run({ create: to.name, ...(isConverted ? uncapped : rest) });
  if (isConverted) await run({ convertToCapped: to.name, size });
  if (isConverted && max !== undefined) await run({ collMod: to.name, cappedMax: max });
}

/** Does nothing if there is no such collection. */
export async function dropCollection(client: MongoClient, { database, name }: Namespace): Promise<void> {
  try {
    // A server refuses to drop stored functions, except as an entry of an oplog.
    if (name === 'system.js') await sendApplyOps(client, [{ op: 'c', ns: `${database}.$cmd`, o: { drop: name } }]);
    else await client.db(database).command({ drop: name, writeConcern: { w: 'majority' } });
  } catch (error) {
    if (!(error instanceof MongoServerError && error.code === NAMESPACE_NOT_FOUND)) throw error;
  }
}
