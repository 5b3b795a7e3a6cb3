// Finds the collections and views that were created after a backup, so that a restore to a point in time can be asked for them by name.

import type { ClusterTime } from '../../../../shared/backups/moment.ts';
import type { OplogPages } from './entries.ts';
import { applyCatalogueEdits, catalogueEdits, type CollectionDefinition } from './model/catalogue.ts';
import { decodeOplogEntry } from '../../../servers/mongo/oplog/decode.ts';
import { TransactionAssembler } from '../../../servers/mongo/oplog/transactions.ts';

/** By the namespaces that were given after `after` and are still in use at the last entry. */
export async function collectionsCreatedAfter(
  pages: OplogPages,
  after: ClusterTime,
): Promise<ReadonlyMap<string, CollectionDefinition>> {
  const created = new Map<string, CollectionDefinition>();
  const transactions = new TransactionAssembler(after, (entry) =>
    decodeOplogEntry(entry).filter(({ kind }) => kind !== 'write'),
  );
  for await (const page of pages)
    for (const operation of page.flatMap((entry) => transactions.take(entry)))
      if (operation.kind !== 'write' && operation.kind !== 'unknown')
        applyCatalogueEdits(created, catalogueEdits(created, operation));
  return created;
}
