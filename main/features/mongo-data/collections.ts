// The collections, the largest first, and how they have grown since a backup. What was restored beside is among them: people look at it
// before they cut over.

import type { CollectionList, CollectionRow } from '../../../shared/contract/mongo/data.ts';
import type { Session } from '../../fleet/session.ts';
import { systemClock } from '../../kit/system-clock.ts';
import { withTimeout } from '../../kit/within-time.ts';
import { requireMongoWithState } from '../ask-members.ts';
import { buildRankedList } from '../server-lists.ts';

const MAX_ROWS = 5_000;

export async function readCollections(session: Session, atMs: number): Promise<CollectionList> {
  const { mongo } = await requireMongoWithState(session);
  const then = await backedUp(session, atMs);
  const all = [...Object.values(await mongo.readCollections()), ...(await mongo.readRestored())];
  const rows = all.map(({ indexes, ...collection }): CollectionRow => ({
    ...collection,
    meanBytes: collection.documents === 0 ? null : collection.dataBytes / collection.documents,
    indexBytes: indexes.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
    indexes: indexes.length,
    grown: grownSince(then?.documents.get(collection.namespace), collection.documents),
  }));
  const list = buildRankedList({ nodes: 1, unread: [] }, rows, ({ storageBytes }) => storageBytes, {
    atMs,
    most: MAX_ROWS,
  });
  return { ...list, grownSinceMs: then?.atMs ?? null };
}

function grownSince(before: number | undefined, now: number): number | null {
  return before === undefined ? null : now - before;
}

const MONTH_MS = 31 * 86_400_000;
/** The list does not wait for a slow bucket. */
const ANSWER_MS = 3_000;

/** What the oldest backup of the last month says of the collections. Null where there is none, or it cannot be read. */
async function backedUp({ backups }: Session, nowMs: number) {
  const read = async () => {
    const sets = (await backups.list()).filter(
      ({ mongo, isEncrypted, startedMs, ownership }) =>
        ownership === 'own' && mongo !== null && !isEncrypted && nowMs - startedMs < MONTH_MS,
    );
    const [oldest] = sets.toSorted((a, b) => a.startedMs - b.startedMs);
    if (oldest === undefined) return null;
    const { mongo } = await backups.manifestOf(oldest.id);
    const documents = new Map<string, number>(
      (mongo?.collections ?? []).map((each) => [`${each.database}.${each.name}`, each.documents] as const),
    );
    return { atMs: oldest.startedMs, documents };
  };
  const signal = new AbortController().signal;
  return withTimeout(read(), { clock: systemClock, timeoutMs: ANSWER_MS, signal }).catch(() => null);
}
