// The collections, the largest first, and how they have grown since a backup. What was restored beside is among them: people look at it
// before they cut over.

import type { Document, MongoClient } from 'mongodb';
import type { CollectionList, CollectionRow, ViewRow } from '../../../shared/contract/mongo/data.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import { namespaceBeforeDrop } from '../../../shared/model/data/dropped-names.ts';
import { mapConcurrently } from '../../kit/at-once.ts';
import { isRefused, withMongoErrors } from '../../servers/mongo/errors.ts';
import { readInternalNamespaces } from '../../servers/mongo/own-names.ts';
import type { Session } from '../../fleet/session.ts';
import { systemClock } from '../../kit/system-clock.ts';
import { withTimeout } from '../../kit/within-time.ts';
import { MONGO_INSPECT_READ_OPTIONS, requireMongoWithState } from '../ask-members.ts';
import { buildRankedList } from '../server-lists.ts';

const MAX_ROWS = 5_000;

export async function readCollections(session: Session, atMs: number, isFirstLook: boolean): Promise<CollectionList> {
  const { mongo } = await requireMongoWithState(session);
  const then = await backedUp(session, atMs);
  const all = [
    ...Object.values(await mongo.readCollections(isFirstLook ? 'in-turn' : 'all')),
    ...(await mongo.readRestored()),
  ];
  const rows = all.map(({ indexes, ...collection }): CollectionRow => ({
    ...collection,
    meanBytes: collection.documents === 0 ? null : collection.dataBytes / collection.documents,
    indexBytes: indexes.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
    indexes: indexes.length,
    grown: grownSince(then?.documents.get(collection.namespace), collection.documents),
  }));
  const views = await withMongoErrors(session.profile.name, () => readViews(mongo.client()));
  const dropped = [...rows, ...views].flatMap((row) => {
    const was = namespaceBeforeDrop(row.namespace);
    const size = 'documents' in row ? { documents: row.documents, diskBytes: row.storageBytes + row.indexBytes } : null;
    return was === null ? [] : [{ namespace: row.namespace, was, documents: null, diskBytes: null, ...size }];
  });
  const isLive = ({ namespace }: { readonly namespace: string }): boolean => namespaceBeforeDrop(namespace) === null;
  const list = buildRankedList({ nodes: 1, unread: [] }, rows.filter(isLive), ({ storageBytes }) => storageBytes, {
    atMs,
    most: MAX_ROWS,
  });
  return { ...list, views: views.filter(isLive), dropped, grownSinceMs: then?.atMs ?? null };
}

/** The board names the privilege that a user lacks to list a database. */
async function readViews(client: MongoClient): Promise<readonly ViewRow[]> {
  const unlessRefused = (error: unknown): Document[] => {
    if (isRefused(error)) return [];
    throw error;
  };
  const listing = { listDatabases: 1, nameOnly: true, authorizedDatabases: true };
  const [databases, own] = await Promise.all([
    client
      .db('admin')
      .command(listing, MONGO_INSPECT_READ_OPTIONS)
      .then((reply): Document[] => reply['databases'], unlessRefused),
    readInternalNamespaces(client),
  ]);
  const names = databases.map(({ name }) => String(name)).filter((name) => !own.hasDatabase(name));
  const found = await mapConcurrently(names, 4, async (database) => {
    const entries: Document[] = await client
      .db(database)
      .listCollections({ type: { $in: ['view', 'timeseries'] } }, MONGO_INSPECT_READ_OPTIONS)
      .toArray()
      .catch(unlessRefused);
    return entries.map(({ name, type, options }): ViewRow => ({
      namespace: `${database}.${name}`,
      type,
      viewOn: options?.viewOn ?? null,
    }));
  });
  return found.flat().sort((a, b) => (a.namespace < b.namespace ? -1 : 1));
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
  return withTimeout(read(), { clock: systemClock, timeoutMs: ANSWER_MS, signal }).catch(discardAs('unknown', null));
}
