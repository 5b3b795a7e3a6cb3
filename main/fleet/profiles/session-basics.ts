// What every session of a connection has, whether it asks servers or only reads backup stores.

import type { Lifetime } from '../../../shared/lifetime.ts';
import type { Profile, Secrets } from '../../../shared/model/profile.ts';
import type { FleetOptions } from '../fleet-options.ts';
import { NO_RUN_TOPOLOGY_CHANGES } from '../run-work.ts';
import type { SessionOptions } from '../session.ts';
import { startsReadOnly } from './profile-rules.ts';
import type { DeploymentOptions } from '../../backup/catalogue.ts';
import { loadDatabaseDrivers, type DatabaseAccesses } from '../connections.ts';
import { createMoveReader } from '../move/move-watch.ts';
import { originOf } from './known-servers.ts';

type Basics = Omit<SessionOptions, 'redis' | 'mongo' | 'onTick'>;

/** `find` gives a connection as it is stored now. */
export function commonSessionOptionsFactory(
  options: FleetOptions,
  find: (profileId: string) => Profile | undefined,
): (one: Profile, known: Secrets, own: Lifetime, accesses?: DatabaseAccesses) => Basics {
  const {
    settings,
    clock,
    factories,
    lingerMs,
    measuresCollections,
    report,
    isBackupRunning,
    schedulesOf,
    workOf = () => NO_RUN_TOPOLOGY_CHANGES,
  } = options;

  /** A command that only reads the stores has no connections. It opens some briefly when it must learn whose the backups are. */
  const serversOf =
    (one: Profile, known: Secrets, own: Lifetime, accesses?: DatabaseAccesses): DeploymentOptions['withServers'] =>
    async (read, mayConnect) => {
      const lacksAny = (one.redis && !accesses?.redis) || (one.mongo && !accesses?.mongo);
      if (!mayConnect || !lacksAny) return read(accesses ?? { mongo: null, redis: null });
      const brief = own.child('identity');
      try {
        return await read((await loadDatabaseDrivers(factories, one, true))(known, brief, clock));
      } finally {
        await brief.dispose();
      }
    };

  return (one, known, own, accesses) => ({
    profile: one,
    backups: factories.createBackupCatalogue({
      profile: one,
      storeKeys: known.stores ?? {},
      passphrase: known.backupPassphrase,
      backupKey: known.backupKey,
      addresses: originOf(one),
      withServers: serversOf(one, known, own, accesses),
      report,
      clock,
      lifetime: own,
    }),
    readOnly: startsReadOnly(one),
    clock,
    lifetime: own,
    intervalMs: () => settings.get().pollIntervalMs,
    proofDays: () => settings.get().proofDays,
    mayLackBackups: options.lab.mayLackBackups?.(one) ?? false,
    isBackupRunning: () => isBackupRunning(one.id),
    work: () => ({
      ...workOf(one.id),
      labUndoneMs: options.lab.undoneMs?.(one.id),
      isScratch: (namespace: string) => options.lab.isScratch?.(one.id, namespace) === true,
    }),
    readMove: createMoveReader(options.host.paths.data, one.id, report),
    schedules: () => schedulesOf(find(one.id) ?? one),
    scheduledBackups: () => options.scheduledBackupsOf?.(one) ?? [],
    readDeclarations: async () => (await options.declarationsOf?.(one.id)) ?? [],
    rules: () => options.rulesOf?.(one.id) ?? [],
    outlook: () => options.outlookOf?.(one.id) ?? [],
    lingerMs,
    measuresCollections,
    report,
    alertsOnDataLoss: () => options.alertsOnDataLoss?.() ?? false,
    ...(options.recall && { recall: options.recall }),
  });
}
