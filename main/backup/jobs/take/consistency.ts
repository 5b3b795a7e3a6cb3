// These warnings name what would prevent a MongoDB backup from being consistent or complete, as far as that is known when planning.

import { AppError } from '../../../../shared/errors.ts';
import { someOf, textsOf, type Text } from '../../../../shared/text.ts';
import { backupSourceOf } from '../../mongo/copy/backup-source.ts';
import { isOplogWindowShort } from '../../mongo/oplog/oplog-window.ts';
import type { TakeBackupPlanData } from '../../take/plan-data.ts';
import { canReadOplog } from '../../../servers/mongo/oplog/find-entry.ts';
import { findAdminCollections } from '../../mongo/collections/accounts.ts';
import { withMongoErrors } from '../../../servers/mongo/errors.ts';
import type { MongoAccess } from '../../../servers/mongo/mongo-access.ts';
import { isShard } from '../../../servers/mongo/reading/set-status.ts';
import type { JobContext } from '../../context.ts';
import { hasSnapshotReads } from '../../../servers/mongo/withheld.ts';
import type { TakeWords } from '../word-keys.ts';
import { unknownIf, isServerFailure } from '../../../kit/evidence.ts';

const text = textsOf<TakeWords>();

/**
 * Whether the last plan warned of a short oplog window. The window can cross the limit at any time, and a run whose
 * warnings differ from its plan would be refused.
 */
const wasWindowShort = new WeakMap<MongoAccess, boolean>();

/** Returns null if the servers cannot be read now, which the checks report. */
export async function backupConsistencyWarnings(
  context: JobContext,
  { mongoFrom }: TakeBackupPlanData,
): Promise<readonly Text[] | null> {
  const { mongo, isConfirmed } = context;
  try {
    const { reading, member, client } = await backupSourceOf(context, mongoFrom);
    if (reading.summary.mode !== 'replica-set') return [text('warning.standalone')];
    return await withMongoErrors(member.host, async () => {
      const [hasSnapshots, isOfShard, hasOplog] = await Promise.all([
        hasSnapshotReads(client),
        isShard(client),
        canReadOplog(client),
      ]);
      if (!hasSnapshots) return [text('warning.noSnapshots')];
      const ofShard = isOfShard ? [text('warning.shard')] : [];
      if (!hasOplog) return [...ofShard, text('warning.noOplog')];
      const isShort = (isConfirmed && wasWindowShort.get(mongo!)) ?? (await isOplogWindowShort(client));
      wasWindowShort.set(mongo!, isShort);
      if (isShort) return [...ofShard, text('warning.shortOplog')];
      return ofShard;
    });
  } catch (error) {
    if (error instanceof AppError) return null;
    throw error;
  }
}

export async function adminCollectionWarnings(
  context: JobContext,
  { mongoFrom }: TakeBackupPlanData,
): Promise<readonly Text[]> {
  const source = await backupSourceOf(context, mongoFrom).catch(unknownIf(isServerFailure));
  if (source === null) return []; // the checks report why the server cannot be read
  const names = await findAdminCollections(source.client).catch(unknownIf(isServerFailure));
  if (names === null) return [text('warning.adminUnread')];
  return names.length === 0 ? [] : [text('warning.adminCollections', { names: someOf(names) })];
}
