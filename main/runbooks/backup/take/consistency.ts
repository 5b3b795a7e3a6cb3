// What keeps a backup of MongoDB from being one point in time, as far as the plan can know it.

import { MongoServerError, type MongoClient } from 'mongodb';
import { msOfMoment } from '../../../../shared/backups/moment.ts';
import { AppError } from '../../../../shared/errors.ts';
import { text, type Text } from '../../../../shared/text.ts';
import { storageStatsOf } from '../../../backup/mongo/collections/list-collections.ts';
import { canReadOplog, oldestEntry, OPLOG } from '../../../backup/mongo/oplog/slice-range.ts';
import { isShard } from '../../../mongo/reading/set-status.ts';
import type { RunbookContext } from '../../../runbook/runbook.ts';
import { withMongoErrors } from '../../mongo/primary.ts';
import { mongoSource } from '../mongo-source.ts';
import type { TakeData } from './plan.ts';

/** The oplog is read every second, so it only has to outlast an election or a short interruption. */
const SHORT_WINDOW_MS = 5 * 60_000;
const FULL_SHARE = 0.9;

/** None if the servers cannot be asked now: the checks say that. */
export async function consistencyWarnings(
  { mongo }: RunbookContext,
  { mongoFrom }: TakeData,
): Promise<readonly Text[]> {
  try {
    const { reading, member, client } = await mongoSource(mongo!, mongoFrom);
    if (reading.summary.mode !== 'replica-set') return [text('warning.standalone')];
    return await withMongoErrors(member.host, async () => {
      const ofShard = (await isShard(client)) ? [text('warning.shard')] : [];
      if (!(await canReadOplog(client))) return [...ofShard, text('warning.noOplog')];
      if (await isWindowShort(client)) return [...ofShard, text('warning.shortOplog')];
      return ofShard.length > 0 ? ofShard : [text('warning.mongo')];
    });
  } catch (error) {
    if (error instanceof AppError) return [];
    throw error;
  }
}

/** The window of an oplog that is not full yet says nothing. */
async function isWindowShort(client: MongoClient): Promise<boolean> {
  const { lastWrite } = await client.db('admin').command({ hello: 1 });
  if (lastWrite.lastWriteDate.getTime() - msOfMoment((await oldestEntry(client)).at) >= SHORT_WINDOW_MS) return false;
  const stats = await storageStatsOf(client, { database: OPLOG.database, name: OPLOG.collection }).catch((error) => {
    if (error instanceof MongoServerError) return null;
    throw error;
  });
  return stats !== null && Number(stats['size']) >= FULL_SHARE * Number(stats['maxSize']);
}
