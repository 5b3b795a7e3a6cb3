// Moves a collection from the database in which it was restored side by side into the database where it belongs.

import { appError } from '../../../kit/app-error.ts';
import { readCollectionTotals } from '../../../servers/mongo/collections/collection-totals.ts';
import {
  changeCollectionLimits,
  collectionLimitsToLift,
  type CollectionLimit,
} from '../../../servers/mongo/collections/limits.ts';
import {
  readCollectionsByName,
  readCollectionsOfDatabases,
} from '../../../servers/mongo/collections/list-collections.ts';
import { namespaceOf, type Namespace } from '../../../servers/mongo/collections/names.ts';
import { MAJORITY_WRITE_CONCERN } from '../../../servers/mongo/majority.ts';
import { isPerItemMongoError } from '../../../servers/mongo/transient-errors.ts';
import type { RunContext } from '../../context.ts';
import type { CutOverEntry } from './cut-over-plan.ts';
import { stagingCollectionName } from './restore-names.ts';
import { journalKey } from '../../../../shared/model/runs/journal-key.ts';

/** Before the first is brought. From then on, what is there under both names is a copy of this run's own, and made anew. */
export async function requireFreeStagingNames(
  context: RunContext,
  id: string,
  away: readonly CutOverEntry[],
): Promise<void> {
  const client = context.mongo!.client();
  const all = await readCollectionsOfDatabases(
    client,
    away.flatMap(({ database, at }) => [database, at.database]),
  );
  const taken = away.flatMap(({ database, name, at }) => {
    const side = stagingCollectionName(id, { database, name });
    return all.get(database)!.has(side) && all.get(at.database)!.has(at.name) ? `${database}.${side}` : [];
  });
  if (taken.length === 0) return;
  throw appError('conflict', 'backup.names-taken-what-restored-needs', { taken: taken.join(', ') });
}

/** Interrupted in the middle, the server removes its half copy by itself; a whole one whose original is still there is made anew. */
export async function moveToTargetDatabase(
  context: RunContext,
  id: string,
  { database, name, at }: CutOverEntry,
): Promise<void> {
  const client = context.mongo!.client();
  const side = { database, name: stagingCollectionName(id, { database, name }) };
  const exists = async (place: Namespace): Promise<boolean> =>
    (await readCollectionsByName(client, place.database, place.name)).has(place.name);
  const lifted = journalKey<readonly CollectionLimit[]>(`lifted ${namespaceOf(at)}`);
  let limits = context.recorded(lifted);
  const isBrought = await exists(side);
  if (await exists(at)) {
    limits ??= await collectionLimitsToLift(client, at, await readCollectionTotals(client, at));
    if (limits.length > 0) await context.record(lifted, limits);
    try {
      await changeCollectionLimits(client, at, limits, 'lift');
      const names = { renameCollection: namespaceOf(at), to: namespaceOf(side) };
      await client.db('admin').command({ ...names, dropTarget: isBrought, ...MAJORITY_WRITE_CONCERN });
    } catch (error) {
      if (isPerItemMongoError(error)) await changeCollectionLimits(client, at, limits, 'reinstate');
      throw error;
    }
  } else if (!isBrought) throw appError('conflict', 'backup.gone', { namespaceOf: namespaceOf(at) });
  await changeCollectionLimits(client, side, limits ?? [], 'reinstate');
}
