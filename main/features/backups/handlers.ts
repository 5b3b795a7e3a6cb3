// Answers the calls about what the stores hold, and about backup keys.

import type { backupKeysContract } from '../../../shared/contract/backup-keys.ts';
import type { backupsContract } from '../../../shared/contract/backups.ts';
import { runAudited } from '../../kit/audit/audited.ts';
import {
  readMongoPitrCoverage,
  withOplogRolloverCheck,
  readBackedUpRedisSettings,
  readRedisPitrCoverage,
  lookUpRedisRestorePoint,
  prepareRedisUserComparison,
} from '../../backup/coverage.ts';
import type { BackupCatalogue } from '../../backup/catalogue.ts';
import type { BackupTimelineReader } from '../../backup/timeline.ts';
import type { Handlers } from '../../kit/handlers.ts';
import { appError, errorPart } from '../../kit/app-error.ts';
import { redisTimelineCoverage } from '../../../shared/timeline/lanes.ts';
import { profileDatabaseKinds } from '../../../shared/backups/rpo.ts';
import type { Services } from '../feature.ts';
import { countsFor } from '../../../shared/backups/stores/own-sets.ts';

export type BackupsServices = Services<'clock' | 'lifetime' | 'operator' | 'audit' | 'keyRing' | 'fleet'>;

const NAMES_WITHIN_MS = 20_000;

export function backupsHandlers(engine: BackupsServices): Handlers<typeof backupsContract & typeof backupKeysContract> {
  const { fleet } = engine;
  let readTimeline: BackupTimelineReader | undefined;
  return {
    ...keyHandlers(engine),
    async 'backups.check'({ profileId, isQuick }, { signal }) {
      const request = { asksServers: true, readsAll: isQuick !== true, signal };
      const { backups, problems } = await fleet.checkStores(profileId, request);
      return { stores: backups?.stores ?? [], problems: Object.values(problems) };
    },
    'backups.coverage': async ({ profileId }) => {
      const coverage = await readMongoPitrCoverage((await fleet.storesOf(profileId)).backups, profileId);
      return withOplogRolloverCheck(coverage, fleet.sessionOf(profileId)?.mongo ?? null, engine.clock);
    },
    'backups.redisCoverage': async ({ profileId, atMs }) => {
      const { backups } = await fleet.storesOf(profileId);
      const lane = redisTimelineCoverage(await readRedisPitrCoverage(backups, profileId));
      if (atMs === undefined) return lane;
      const answer = await lookUpRedisRestorePoint(backups, profileId, { atMs });
      return { ...lane, set: answer.possible ? answer.point.setId : null };
    },
    async 'backups.deployments'({ profileId }, { signal }) {
      const { backups } = await fleet.storesOf(profileId);
      const { createBackupTimelineReader, listBackedUpDeployments } = await import('../../backup/timeline.ts');
      const read = (readTimeline ??= createBackupTimelineReader(engine));
      const ever = { lengthMs: engine.clock.now(), patienceMs: NAMES_WITHIN_MS };
      const session = fleet.sessionOf(profileId);
      return listBackedUpDeployments({
        backups,
        target: profileDatabaseKinds(fleet.profile(profileId)),
        restoresUsers:
          !!session?.mongo && (await (await import('./new-servers.ts')).isNewMongoForUsers(session, engine.clock)),
        signal,
        eventsOf: (source) => read(backups, { profileId: source, ...ever }).then(({ marks }) => marks),
      });
    },
    'backups.restoresLeft': async ({ profileId }) => {
      const { mongo } = fleet.session(profileId);
      if (mongo === null) return [];
      // They load the driver, which a list of backups does not need.
      const { readRestoreLeftovers } = await import('../../backup/cut-over.ts');
      const { toMongoError } = await import('../../servers/mongo/errors.ts');
      return readRestoreLeftovers(mongo.client()).catch((error: unknown) => {
        throw toMongoError(error, errorPart('server.primary'));
      });
    },
    'backups.collections': async ({ profileId, setId }) => {
      const { mongo } = await (await fleet.storesOf(profileId)).backups.manifestOf(setId);
      return (mongo?.collections ?? []).map(({ database, name, documents, sizeBytes }) => ({
        database,
        name,
        documents,
        sizeBytes,
      }));
    },
    'backups.redisSettings': async ({ profileId, setId }) => {
      const { backups } = await fleet.storesOf(profileId);
      const set = await backups.open(setId === 'newest' ? await newestRedisBackupId(backups, profileId) : setId);
      const { id, startedMs: atMs } = set.manifest;
      const from = (await backups.list()).find((each) => each.id === id && !countsFor(each, profileId))?.profileId;
      const compare = await prepareRedisUserComparison(set);
      const changedUsers = await compare({ mongo: null, redis: fleet.sessionOf(profileId)?.redis ?? null });
      return (await readBackedUpRedisSettings(set)).map((node) => ({
        ...node,
        set: id,
        atMs,
        ...(from && { from }),
        changedUsers,
      }));
    },
  };
}

/** On a new machine the connection has no backup of its own yet, so the only deployment in its stores is meant. */
async function newestRedisBackupId(backups: BackupCatalogue, profileId: string): Promise<string> {
  const all = (await backups.list()).filter(({ redis, isAdopted }) => redis !== null && !isAdopted);
  const sources = new Set(all.map((set) => set.profileId));
  const newest = sources.size === 1 ? all[0] : all.find((set) => countsFor(set, profileId));
  if (newest) return newest.id;
  throw appError('not_found', sources.size > 1 ? 'backups.newest-of-several' : 'backup.profile-no-backup-set-yet');
}

/** Whatever makes, shows, takes in or forgets a key is in the audit log; no key is. */
function keyHandlers({ keyRing, fleet, audit, operator }: BackupsServices): Handlers<typeof backupKeysContract> {
  const noted = <Result>(action: string, subject: string, work: () => Promise<Result>): Promise<Result> =>
    runAudited({ audit, operator }, { action, profileId: '', subject }, work);
  const nameOf = async (keyId: string): Promise<string> => `${(await keyRing.nameOf(keyId)) ?? '?'} (${keyId})`;

  return {
    'backupKeys.list': () => keyRing.list(),
    'backupKeys.create': ({ name }) => noted('backupKey.create', name, () => keyRing.create(name)),
    'backupKeys.export': async ({ keyId }) =>
      noted('backupKey.export', await nameOf(keyId), () => keyRing.export(keyId)),
    'backupKeys.import': ({ name, recoveryText, keyId, mayHoldInMemory }) =>
      noted('backupKey.import', name ?? keyId ?? '', async () => {
        if (keyId !== undefined) await keyRing.check(keyId, recoveryText);
        return keyRing.import(name, recoveryText, mayHoldInMemory);
      }),
    'backupKeys.check': async ({ keyId, recoveryText }) => {
      await keyRing.check(keyId, recoveryText);
      const known = (await keyRing.list()).keys.find((key) => key.keyId === keyId);
      if (known) return known;
      throw appError('not_found', 'backups.no-key-id-known-here');
    },
    'backupKeys.remove': async ({ keyId }) => {
      const user = Object.values(fleet.profiles.get().state.profiles).find(
        ({ profile }) => profile.backup?.keyId === keyId,
      );
      if (user) {
        throw appError(
          'conflict',
          'backups.profile-encrypts-sets-by-key',
          { name: user.profile.name },
          { retryable: false },
        );
      }
      return noted('backupKey.remove', await nameOf(keyId), async () => {
        await keyRing.remove(keyId);
        return keyRing.list();
      });
    },
  };
}
