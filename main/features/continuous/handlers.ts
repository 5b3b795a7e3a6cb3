// Answers the calls about continuous backup. Consoles with a window or a page do the work while they are open; the command line only when
// told to.

import type { continuousContract } from '../../../shared/contract/backups.ts';
import { isRpoLate, rpoOf, profileDatabaseKinds } from '../../../shared/backups/rpo.ts';
import { rtoStatus } from '../../../shared/backups/rto/rto.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import { waitUntil } from '../../../shared/errors/retry.ts';
import type {
  ContinuousBackupDatabase,
  ContinuousBackupStatus,
  ContinuousBackupWait,
  RtoStatus,
} from '../../../shared/model/continuous.ts';
import { runAudited } from '../../kit/audit/audited.ts';
import {
  inFirstWorkingStore,
  readNewestBackupHeartbeat,
  enabledBackupHeartbeat,
  writeBackupHeartbeat,
  type BackupHeartbeat,
  writeRtoTarget,
} from '../../backup/status.ts';
import { appError } from '../../kit/app-error.ts';
import type { Handlers } from '../../kit/handlers.ts';
import { machineName } from '../../kit/platform/process-table.ts';
import { mayProcessBeAlive } from '../../kit/process/process-identity.ts';
import { withTimeout } from '../../kit/within-time.ts';
import { createContinuousBackups, type ContinuousBackups } from './service.ts';
import { createContinuousBackupFlags } from './switches.ts';
import type { ContinuousServices } from './services.ts';
import type { BackupLoop } from './work.ts';
import { unfollowableDatabases } from './unfollowable.ts';

const LISTING_TIMEOUT_MS = 10_000;
const ASKING_TIMEOUT_MS = 10_000;
const GIVING_BACK_TIMEOUT_MS = 10_000;

export function continuousBackupHandlers(engine: ContinuousServices): Handlers<typeof continuousContract> {
  const { fleet, clock } = engine;
  const switches = createContinuousBackupFlags(engine);
  const service = createContinuousBackups(engine, switches);
  if (engine.host.face !== 'command-line') service.start(null);

  /** Throws if nothing could ever be saved. The switch does not depend on servers that are locked or do not respond. */
  async function databasesToSave(profileId: string): Promise<readonly ContinuousBackupDatabase[]> {
    const asking = fleet.connect(profileId, {}).then(unfollowableDatabases);
    const reasons = await withTimeout(asking, { clock, timeoutMs: ASKING_TIMEOUT_MS }).catch(
      discardAs('unknown', null),
    );
    const databases = profileDatabaseKinds(fleet.profile(profileId)).filter((database) => !reasons?.has(database));
    if (databases.length === 0) throw reasons!.values().next().value!;
    return databases;
  }

  /** The switch of one connection turns no other's on or off. */
  async function ownHeartbeat(profileId: string): Promise<BackupHeartbeat | null> {
    const found = await readNewestBackupHeartbeat((await fleet.storesOf(profileId)).backups, profileId, clock);
    return found?.isOfOtherConnection ? null : found;
  }

  /** The board of every console warns from now on, also while none saves; or no longer. */
  async function announce(profileId: string, enabled: boolean): Promise<void> {
    const databases = enabled ? await databasesToSave(profileId) : profileDatabaseKinds(fleet.profile(profileId));
    const { backups } = await fleet.storesOf(profileId);
    const heartbeat = await ownHeartbeat(profileId).catch(discardAs('unknown'));
    if (heartbeat !== undefined && (heartbeat?.on ?? false) === enabled) return;
    const next = enabledBackupHeartbeat(heartbeat ?? null, databases, clock.now());
    await inFirstWorkingStore(backups, ({ id }) =>
      writeBackupHeartbeat(backups, profileId, { ...next, on: enabled }, id),
    );
    fleet.sessionOf(profileId)?.backupsChanged();
  }

  /**
   * A service on this machine learns of the switch a moment later, and its beats say "on" until then. It may also have other settings, and
   * go on.
   */
  async function untilLeaseIsGivenBack(profileId: string): Promise<void> {
    async function isFree(): Promise<boolean> {
      const holder = (await ownHeartbeat(profileId).catch(discardAs('unknown', null)))?.holder;
      return !holder || holder.host !== machineName() || holder.pid === process.pid || !mayProcessBeAlive(holder);
    }
    await waitUntil(isFree, { clock, pauseMs: 200, withinMs: GIVING_BACK_TIMEOUT_MS });
  }

  const status = async (profileId: string) =>
    statusOf(engine, service, profileId, (await switches.read()).includes(profileId));

  async function rto(profileId: string): Promise<RtoStatus> {
    const profile = fleet.profile(profileId);
    if (profile.stores.length === 0) return rtoStatus({ objectiveMs: null, sides: null });
    const { readRtoForecast } = await import('../../backup/coverage.ts');
    return rtoStatus(await readRtoForecast((await fleet.storesOf(profileId)).backups, profile));
  }

  return {
    'continuous.rto': ({ profileId }) => rto(profileId),
    async 'continuous.setRto'({ profileId, objectiveMs }) {
      const { name, stores } = fleet.profile(profileId);
      if (stores.length === 0) throw appError('bad_request', 'continuous.needs-store', { name });
      const subject = `${name}: ${objectiveMs === null ? 'off' : `${objectiveMs / 1000} s`}`;
      await runAudited(engine, { action: 'continuous.rto', profileId, subject }, async () =>
        writeRtoTarget((await fleet.storesOf(profileId)).backups, profileId, objectiveMs),
      );
      return rto(profileId);
    },
    'continuous.status': ({ profileId }) => status(profileId),
    'continuous.watch': async () => {
      await service.look();
      return { live: service.switchedOn };
    },
    'continuous.start': ({ onProfile }) => {
      service.start(onProfile);
      return null;
    },
    async 'continuous.set'({ profileId, enabled }) {
      const profile = fleet.profile(profileId);
      if (enabled && (profile.stores.length === 0 || profileDatabaseKinds(profile).length === 0))
        throw appError('bad_request', 'continuous.needs-store', { name: profile.name });
      const action = enabled ? 'continuous.enable' : 'continuous.disable';
      await runAudited(engine, { action, profileId, subject: profile.name }, async () => {
        if (enabled) await announce(profileId, true); // the switch is refused if no store can be written
        await switches.set(profileId, enabled);
        await service.look();
        if (!enabled)
          await untilLeaseIsGivenBack(profileId)
            .then(() => announce(profileId, false))
            .catch(engine.report);
      });
      return status(profileId);
    },
  };
}

async function statusOf(
  { fleet, clock }: ContinuousServices,
  service: ContinuousBackups,
  profileId: string,
  enabled: boolean,
): Promise<ContinuousBackupStatus> {
  const profile = fleet.profile(profileId);
  const work = service.workOf(profileId);
  const read = async (): Promise<BackupHeartbeat | null> =>
    profile.stores.length === 0
      ? null
      : readNewestBackupHeartbeat((await fleet.storesOf(profileId)).backups, profileId, clock);
  // While the store is away, the console that works knows why.
  const heartbeat = await (work === undefined ? read() : read().catch(discardAs('tried-again', null)));
  const reported = heartbeat?.on ? heartbeat.sides : {};
  const databases = profileDatabaseKinds(profile).filter(
    (database) => !heartbeat?.on || reported[database] !== undefined,
  );
  const restorableMs = async (database: ContinuousBackupDatabase, claimedMs: number): Promise<number | null> => {
    const { restorableUpToMs } = await import('../../backup/coverage.ts');
    // A store that does not answer says nothing about what it holds. The follower watches its own store.
    if (heartbeat === null) return claimedMs;
    const asking = restorableUpToMs((await fleet.storesOf(profileId)).backups, profileId, database, claimedMs);
    return withTimeout(asking, { clock, timeoutMs: LISTING_TIMEOUT_MS }).catch(discardAs('unknown', () => claimedMs));
  };
  return {
    enabled,
    fallbackStore: (heartbeat?.on && heartbeat.fallback?.store) || null,
    leftOut: profileDatabaseKinds(profile).filter((database) => !databases.includes(database)),
    sides: await Promise.all(
      databases.map(async (database) => {
        const own = work?.sides[database];
        const problem = reported[database]?.problem ?? reported[database]?.unrestorable ?? null;
        const claimedMs = own?.savedUpToMs ?? reported[database]?.savedUpToMs ?? null;
        const savedUpToMs = claimedMs && (await restorableMs(database, claimedMs));
        const cutOff = savedUpToMs === claimedMs ? null : appError('conflict', 'continuous.cut-off');
        const error = own
          ? (own.error ?? own.unrestorable)
          : problem && appError('unreachable', 'continuous.reported', { problem });
        return {
          side: database,
          phase: own?.phase ?? (work?.error ? 'retrying' : enabled || heartbeat?.on ? 'standby' : 'off'),
          waitsFor: enabled || heartbeat?.on ? waitOf(database, work, heartbeat, clock.now()) : null,
          savedUpToMs,
          rpoMs: rpoOf(savedUpToMs, clock.now()),
          error: (error ?? work?.error ?? cutOff)?.toData() ?? null,
        };
      }),
    ),
  };
}

function waitOf(
  database: ContinuousBackupDatabase,
  work: BackupLoop | undefined,
  heartbeat: BackupHeartbeat | null,
  nowMs: number,
): ContinuousBackupWait | null {
  const isAttended = heartbeat?.holder && !isRpoLate(nowMs - heartbeat.atMs);
  const phase = work?.sides[database]?.phase ?? (isAttended ? heartbeat.sides[database]?.phase : undefined);
  if (phase !== undefined)
    return ({ starting: 'servers', base: 'full-backup', saving: null, retrying: null } as const)[phase];
  if (work === undefined) return 'console';
  return work.error ? null : heartbeat?.holder ? 'lease' : 'servers';
}
