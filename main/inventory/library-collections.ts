// The collections whose documents and indexes a library defines: queues, sessions, locks and file buckets. Advice leaves those to it.

import { belongsTogether } from '../../shared/model/apps/inventory.ts';
import type { ServerContext } from '../steps/step.ts';
import { isBucketHalf } from './collection-groups.ts';
import { readInventory } from './inventory.ts';

/** It reads only `among`, and the halves of file buckets, which are known by each other. */
export async function readLibraryCollections(
  context: ServerContext,
  among: readonly string[],
): Promise<ReadonlySet<string>> {
  const asked = new Set(among);
  const isWanted = (namespace: string): boolean => asked.has(namespace) || isBucketHalf(namespace);
  const { groups } = await readInventory(context, { depth: 'data', systems: ['mongo'], isWanted });
  const owned = groups.filter(
    (group) => belongsTogether(group) || group.purpose === 'sessions' || group.purpose === 'locks',
  );
  return new Set(owned.flatMap(({ members }) => members));
}
