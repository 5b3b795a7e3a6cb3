// These are the preconditions of a backup. Each reads the servers or the store, and gives a reason if it fails.

import { formatAddress } from '../../../../shared/address.ts';
import { AppError } from '../../../../shared/errors.ts';
import { textsOf, type Text } from '../../../../shared/text.ts';
import { backupSourceOf } from '../../mongo/copy/backup-source.ts';
import { sumFileSizes } from '../../set/files.ts';
import { estimateMongoBackupBytes, estimateRedisBackupBytes } from '../../take/estimate-size.ts';
import type { TakeBackupPlanData } from '../../take/plan-data.ts';
import { requireMemoryForBacklog } from '../../../servers/redis/replication/backlog-room.ts';
import { requirePsyncSupport } from '../../../servers/redis/replication/replication-stream.ts';
import { readSlotLayout, chooseShardBackupSources } from '../../redis/copy/shard-sources.ts';
import { wouldDumpAffectEviction, requireScanAndDumpSupport } from '../../redis/scan/scan-checks.ts';
import { earlierFailedBackups } from '../../take/resumable-part.ts';
import { groupDatabasesByAccess } from '../../../servers/mongo/collections/list-collections.ts';
import { toMongoError, withMongoErrors } from '../../../servers/mongo/errors.ts';
import { hasMajority } from '../../../servers/mongo/majority.ts';
import type { CheckStep } from '../job.ts';
import type { JobContext } from '../../context.ts';
import { failedCheckResult, check, checkStep, runbookOffer } from '../../../steps/make-steps.ts';
import type { RedisNode } from '../../../../shared/model/redis.ts';
import type { Read } from '../../../../shared/errors/evidence.ts';
import { aclGrantCommand, readCommandPermissions } from '../../../servers/redis/acl/permissions.ts';
import { behindProxyError } from '../../../servers/redis/proxies.ts';
import type { RedisAccess } from '../../../servers/redis/redis-access.ts';
import { storeFreeSpaceCheck } from './new-set.ts';
import { errorWordingWithHint } from '../../../kit/app-error.ts';
import { readRedisWithRetry } from '../../../servers/redis/reading/read-with-retry.ts';
import type { TakeWords } from '../word-keys.ts';
import { read, sumOfReadings } from '../../../kit/evidence.ts';

const text = textsOf<TakeWords>();

export const mongoBackupSourceCheck = ({ mongoFrom, leavesDenied }: TakeBackupPlanData): CheckStep =>
  checkStep(
    'check-mongo',
    text('check.mongo'),
    async (context) => {
      const { member, client, instead } = await backupSourceOf(context, mongoFrom);
      // A database that the user cannot list cannot be backed up. Report that before the run starts.
      const [{ denied }, isConfirmed] = await withMongoErrors(member.host, () =>
        Promise.all([groupDatabasesByAccess(client), hasMajority(client, context.signal)]),
      );
      const [first] = denied.values();
      if (first !== undefined) {
        const reason = errorWordingWithHint(toMongoError(first, formatAddress(member)));
        const values = { host: formatAddress(member), databases: [...denied.keys()].join(', '), reason };
        return { ok: leavesDenied === true, text: text(leavesDenied ? 'mongo.leaves' : 'mongo.denied', values) };
      }
      const key = !isConfirmed ? 'mongo.unconfirmed' : instead === null ? 'mongo.from' : 'mongo.instead';
      return { ok: true, text: text(key, { host: formatAddress(member), state: member.state }) };
    },
    // The hint names the role that is missing.
    (error) => failedCheckResult(errorWordingWithHint(error)),
  );

export const redisBackupCoverageCheck = ({ redisFrom, redisBy, parameters }: TakeBackupPlanData): CheckStep =>
  check('redis', async ({ redis, profile, signal }) => {
    const reading = await readRedisWithRetry(redis!, signal);
    const nodes = chooseShardBackupSources(reading, redisFrom).map(({ node }) => node);
    if (reading.summary.isBehindProxy) return failedCheckResult(errorWordingWithHint(behindProxyError(nodes[0]!)));
    if (redisBy !== 'scan') await readSlotLayout(redis!, reading);
    const key = reading.summary.mode === 'cluster' ? 'redis.ok' : 'redis.single';
    const figures = { shards: nodes.length, slots: reading.summary.slotsCovered };
    if (redisBy === 'scan') {
      await Promise.all(nodes.map((node) => requireScanAndDumpSupport(redis!, node)));
      const disturbed = await Promise.all(nodes.map((node) => wouldDumpAffectEviction(redis!, node)));
      return { ok: true, text: text(disturbed.includes(true) ? `${key}.touches` : key, figures) };
    }
    const offers = [runbookOffer('scan', 'backup.take', { ...parameters, redisBy: 'scan' })];
    try {
      await Promise.all(
        nodes.flatMap((node) => [requirePsyncSupport(redis!, node), requireMemoryForBacklog(redis!, node)]),
      );
    } catch (error) {
      if (!(error instanceof AppError)) throw error;
      return { ...failedCheckResult(errorWordingWithHint(error)), offers };
    }
    const permission = await psyncPermission(redis!, profile.redis?.username, nodes);
    return permission?.isDenied
      ? { ok: false, text: text('redis.psyncDenied', permission.values), offers }
      : { ok: true, text: text(key, figures) };
  });

/**
 * Without ACL DRYRUN, only a backup shows whether the user may run PSYNC. So this is a warning of the plan and no finding of the run, and it
 * ends with the first such backup. The checks report what cannot be read.
 */
export async function psyncWarnings(context: JobContext, data: TakeBackupPlanData): Promise<readonly Text[]> {
  const { redis, profile, backups, signal } = context;
  const user = profile.redis?.username;
  if (!data.redis || data.redisBy === 'scan' || user === undefined) return [];
  try {
    const sources = chooseShardBackupSources(await readRedisWithRetry(redis!, signal), data.redisFrom);
    const permission = await psyncPermission(
      redis!,
      user,
      sources.map(({ node }) => node),
    );
    if (permission === null || permission.isDenied) return [];
    const sets = Object.values((await backups.read()).sets);
    const hasWorked = sets.some(({ profileId, positions }) => profileId === profile.id && positions !== undefined);
    return hasWorked ? [] : [text('warning.psyncUnchecked', permission.values)];
  } catch (error) {
    if (error instanceof AppError) return [];
    throw error;
  }
}

/** Null if the user may run PSYNC on all the nodes. The default user is not checked. */
async function psyncPermission(
  redis: RedisAccess,
  user: string | undefined,
  nodes: readonly RedisNode[],
): Promise<{ readonly isDenied: boolean; readonly values: { user: string; grant: string } } | null> {
  if (user === undefined) return null;
  const found = await Promise.all(nodes.map(({ id }) => readCommandPermissions(redis, id, user, ['PSYNC'])));
  const isDenied = found.some(({ denied }) => denied.length > 0);
  if (!isDenied && found.every(({ unchecked }) => unchecked.length === 0)) return null;
  return { isDenied, values: { user, grant: aclGrantCommand(user, ['PSYNC', 'REPLCONF']) } };
}

export const estimateBackupBytes = async (
  context: JobContext,
  { mongo, redis, exclude }: Pick<TakeBackupPlanData, 'mongo' | 'redis' | 'exclude'>,
): Promise<Read<number>> =>
  sumOfReadings([
    mongo ? await estimateMongoBackupBytes(context, exclude) : read(0),
    redis ? await estimateRedisBackupBytes(context) : read(0),
  ]);

export const backupSpaceCheck = (data: TakeBackupPlanData): CheckStep =>
  storeFreeSpaceCheck(
    data,
    (context) => estimateBackupBytes(context, data),
    // A resumed backup needs no new space for its existing files, and a new backup first deletes the files of failed ones.
    async (context) => sumFileSizes(await unfinishedNow(context, data)),
  );

async function unfinishedNow(context: JobContext, data: TakeBackupPlanData) {
  const { store, resumes } = data;
  if (resumes === undefined) return earlierFailedBackups(context, data);
  const { unfinished = [] } = (await context.backups.read()).stores[store] ?? {};
  return unfinished.filter(({ setId }) => setId === resumes.id);
}
