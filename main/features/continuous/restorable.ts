// Checks before the day all that a restore to the last saved time would need. The errors reach the status file, which is not encrypted, so
// they name no data.

import type { ContinuousBackupDatabase } from '../../../shared/model/continuous.ts';
import { joinWordings } from '../../../shared/text.ts';
import { readMongoPitrCoverage, planMongoPitr, readRedisPitrCoverage } from '../../backup/coverage.ts';
import {
  deniedRestoreCommands,
  requireReadableOplog,
  prepareRedisReplay,
  requireModulesLoad,
  withRedisBackupAtTime,
  withPreemptibleScratch,
} from '../../backup/restore.ts';
import { sumFileSizes } from '../../backup/sets.ts';
import { appError } from '../../kit/app-error.ts';
import { backupCorruptionError } from '../../kit/damage.ts';
import { isRefused } from '../../servers/mongo/errors.ts';
import type { RunbookContext } from '../../runbooks/engine/runbook.ts';
import { findMissingPrivileges, privilegesForOplogReplay, withPrimaryClient } from '../../steps/mongo-primary.ts';

/** Throws what is missing: files, the key, privileges, room or a server. `readsWrites`: it also goes through all writes since the full backup. */
export function requireRestorable(
  context: RunbookContext,
  database: ContinuousBackupDatabase,
  readsWrites: boolean,
): Promise<void> {
  return (database === 'mongo' ? requireMongo : requireRedis)(context, readsWrites);
}

async function requireRedis(context: RunbookContext, readsWrites: boolean): Promise<void> {
  const span = (await readRedisPitrCoverage(context.backups, context.profile.id)).spans.at(-1);
  if (span === undefined) return;
  const time = { atMs: span.toMs, ...(span.branch && { branch: span.branch }) };
  const setup = await prepareRedisReplay(context, time);
  await withPreemptibleScratch(context, (own) => requireModulesLoad(own, setup));
  await requireComplete(context, setup.histories[0]!.set.manifest.id);
  const denied = await deniedRestoreCommands(context.redis!);
  if (denied.length > 0) throw appError('denied', 'backup.restore-needs-rights', { missing: denied.join(', ') });
  if (readsWrites)
    await withPreemptibleScratch(context, (own) => withRedisBackupAtTime(own, time, async () => undefined));
}

async function requireMongo(context: RunbookContext, readsWrites: boolean): Promise<void> {
  const { backups, profile, signal } = context;
  const span = (await readMongoPitrCoverage(backups, profile.id)).spans.at(-1);
  if (span === undefined) return;
  const point = await planMongoPitr(backups, profile.id, { moment: span.to, branch: span.branch });
  const { set } = point;
  const { mongo, files } = (await backups.open(set.id, { signal })).manifest;
  await requireComplete(context, set.id);
  await withPrimaryClient(async (_, client) => {
    // Either way of restoring will do.
    const inPlace = await findMissingPrivileges(client, privilegesForOplogReplay(mongo!.databases, true));
    const beside = inPlace?.length ? await findMissingPrivileges(client, privilegesForOplogReplay([], false)) : null;
    if (beside?.length) throw appError('denied', 'backup.restore-needs-rights', { missing: joinWordings(beside) });
    const stats = await client
      .db('admin')
      .stats()
      .catch((error: unknown) => {
        if (!isRefused(error)) throw error;
      });
    const freeBytes = stats && Number(stats['fsTotalSize']) - Number(stats['fsUsedSize']);
    const bytes = sumFileSizes(files.filter(({ path }) => path.startsWith('mongo/')));
    if (freeBytes !== undefined && freeBytes < bytes)
      throw appError('limited', 'backup.restore-needs-disk', { bytes, freeBytes });
  })(context);
  if (readsWrites) await requireReadableOplog(context, point);
}

async function requireComplete({ backups }: RunbookContext, setId: string): Promise<void> {
  const missing = await (await backups.holderOf(setId)).incompleteness(setId);
  if (missing !== null) throw backupCorruptionError(missing);
}
