// The collections whose documents and indexes a library defines: queues, sessions, locks and file buckets. Advice leaves those to it.

import { belongsTogether } from '../../shared/model/apps/inventory.ts';
import type { ServerContext } from '../steps/step.ts';
import { readInventory } from './inventory.ts';

export async function readLibraryCollections(context: ServerContext): Promise<ReadonlySet<string>> {
  const { groups } = await readInventory(context, { depth: 'data', systems: ['mongo'] });
  const owned = groups.filter(
    (group) => belongsTogether(group) || group.purpose === 'sessions' || group.purpose === 'locks',
  );
  return new Set(owned.flatMap(({ members }) => members));
}
