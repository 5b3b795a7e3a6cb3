// Finds out whether the collection of an import removes documents by itself, and whether a row can be sent to it twice.

import { isRefused } from '../../../servers/mongo/errors.ts';
import { collectionExists } from '../../data-edits/documents.ts';
import type { RunbookContext } from '../../engine/runbook.ts';
import { mongoCollectionHandle, withNamespaceErrors, type Namespace } from '../indexes.ts';

export interface ImportTarget {
  readonly isCapped: boolean;
  /** A time series has no unique _id, and a capped collection may have removed the row since. */
  readonly refusesRepeats: boolean;
  /** Null: the user may not read the collection's options. */
  readonly ttlIndexes: readonly string[] | null;
}

/** Null if the collection does not exist. A user who may only insert learns nothing more. */
export async function describeImportTarget(
  context: RunbookContext,
  namespace: Namespace,
): Promise<ImportTarget | null> {
  if (!(await collectionExists(context, namespace))) return null;
  const collection = mongoCollectionHandle(context, namespace);
  return withNamespaceErrors(namespace, async () => {
    try {
      const options = await collection.options();
      const indexes = options['viewOn'] === undefined ? await collection.indexes() : [];
      return {
        isCapped: options['capped'] === true,
        refusesRepeats: options['capped'] !== true && options['timeseries'] === undefined,
        ttlIndexes: [
          // Time series and clustered collections have the TTL among their options.
          ...(options['expireAfterSeconds'] === undefined ? [] : ['expireAfterSeconds']),
          ...indexes.flatMap(({ name, expireAfterSeconds }) => (expireAfterSeconds === undefined ? [] : name!)),
        ],
      };
    } catch (error) {
      if (!isRefused(error)) throw error;
      return { isCapped: false, refusesRepeats: false, ttlIndexes: null };
    }
  });
}
