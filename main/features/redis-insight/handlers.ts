// Answers the calls and the stream about what Redis is filled and busy with.

import type { redisInsightContract } from '../../../shared/contract/redis/insight.ts';
import { databaseOf } from '../../../shared/model/profile.ts';
import type { Session } from '../../fleet/session.ts';
import { appError } from '../../kit/app-error.ts';
import { mapError, type Handlers } from '../../kit/handlers.ts';
import type { Engine } from '../feature.ts';
import { askTyped, helpFor } from './ask.ts';
import { readConsumerGroups } from './browse/consumer-groups.ts';
import { keyspaceOf } from './browse/key-nodes.ts';
import { listKeys } from './browse/list-keys.ts';
import { readStoredValue } from './browse/stored-value.ts';
import { readClients } from './clients.ts';
import { readCommands } from './commands.ts';
import { readDatabases } from './databases.ts';
import { readKey } from './key-details.ts';
import { createKeyScanner, type KeyScanner } from './key-scanner.ts';
import { readSlowLog } from './slow-log.ts';

export function redisInsightHandlers({ fleet, clock, log }: Engine): Handlers<typeof redisInsightContract> {
  const scanners = new WeakMap<Session, Map<number, KeyScanner>>();
  const scannerOf = (profileId: string, wanted: number | undefined): KeyScanner => {
    const session = fleet.session(profileId);
    const database = databaseOf(session.profile, wanted);
    const ofSession = scanners.get(session) ?? new Map<number, KeyScanner>();
    const scanner =
      ofSession.get(database) ??
      createKeyScanner(session, database, clock, (thrown) => mapError(thrown, 'redis.keyScan', log));
    scanners.set(session, ofSession.set(database, scanner));
    return scanner;
  };
  return {
    'redis.databases': ({ profileId }, { signal }) => readDatabases(fleet.session(profileId), signal),
    'redis.keyScan': ({ profileId, database }) => ({
      live: scannerOf(profileId, database).live,
      ended: fleet.session(profileId).ended,
    }),
    'redis.startKeyScan': async ({ profileId, database, share }) => {
      await scannerOf(profileId, database).start(share);
      return null;
    },
    'redis.stopKeyScan': async ({ profileId, database }) => {
      await scannerOf(profileId, database).stop();
      return null;
    },
    'redis.keys': async (search, { signal }) =>
      listKeys(await keyspaceOf(fleet.session(search.profileId), search, signal), search),
    'redis.key': async ({ profileId, key, ...wanted }, { signal }) =>
      readKey(await keyspaceOf(fleet.session(profileId), wanted, signal), {
        ...wanted,
        key: Buffer.from(key, 'base64'),
      }),
    'redis.value': async ({ profileId, key, ...wanted }, { signal }) =>
      readStoredValue(await keyspaceOf(fleet.session(profileId), wanted, signal), Buffer.from(key, 'base64'), wanted),
    'redis.consumerGroups': async ({ profileId, database, key }, { signal }) =>
      readConsumerGroups(
        await keyspaceOf(fleet.session(profileId), { database, readFrom: 'primary' }, signal),
        Buffer.from(key, 'base64'),
      ),
    'redis.sentinels': ({ profileId }, { signal }) => {
      const { redis } = fleet.session(profileId);
      if (redis === null) throw appError('not_found', 'fleet.profile-no-redis');
      return redis.sentinels({ signal });
    },
    'redis.slowLog': ({ profileId }, { signal }) => readSlowLog(fleet.session(profileId), clock.now(), signal),
    'redis.clients': ({ profileId }, { signal }) => readClients(fleet.session(profileId), clock.now(), signal),
    'redis.commandHelp': ({ profileId, name }) => helpFor(fleet.session(profileId), name),
    'redis.ask': ({ profileId, ...typed }, { signal }) => askTyped(fleet.session(profileId), typed, signal),
    'redis.commands': ({ profileId }, { signal }) => readCommands(fleet.session(profileId), clock.now(), signal),
  };
}
