// One of the two connections of a comparison or a copy.

import type { ComparedSystem } from '../../shared/contract/compare.ts';
import type { DeploymentServerIds } from '../../shared/model/deployment.ts';
import { appError, errorPart } from '../kit/app-error.ts';
import { withMongoErrors } from '../servers/mongo/errors.ts';
import type { ServerContext } from '../steps/step.ts';
import { matchServers, readMongoIds, readRedisIds } from '../backup/identity.ts';
import type { RunContext } from '../backup/context.ts';

export type Side = Pick<ServerContext, 'profile' | 'redis' | 'mongo' | 'readValueFormats' | 'readDeclarations'>;

/** What a copy needs of the side that it writes to. Its journal keeps the position from which it goes on after a break. */
export type CopyContext = Pick<
  RunContext,
  'redis' | 'mongo' | 'clock' | 'signal' | 'undo' | 'record' | 'recorded' | 'untilContinued'
>;

/** Errors name the connection, because either of the two may be the one that fails. */
export const onMongoOf = <Result>({ profile }: Side, work: () => Promise<Result>): Promise<Result> =>
  withMongoErrors(errorPart('between.primary-of', { name: profile.name }), work);

/**
 * It goes by the ids of the servers' processes, so other addresses, logins and tunnels make no difference. With `idsOfB`, as a backup has
 * recorded them, `b` is not asked.
 */
export async function areSameServers(
  a: Side,
  b: Side,
  system: ComparedSystem,
  idsOfB?: DeploymentServerIds,
): Promise<boolean> {
  // A managed service may tell no id.
  const addressOf = ({ profile }: Side) => JSON.stringify([profile[system]?.seeds, profile.ssh, profile.kubernetes]);
  if (addressOf(a) === addressOf(b)) return true;
  const idsOf = async (side: Side) =>
    system === 'redis'
      ? { redis: (await readRedisIds(side.redis!)).ids }
      : { mongo: (await onMongoOf(side, () => readMongoIds(side.mongo!, undefined, []))).ids };
  return matchServers(...(await Promise.all([idsOf(a), idsOfB ?? idsOf(b)])), system) === 'same-process';
}

export function requireSystem(system: ComparedSystem, ...sides: readonly Side[]): void {
  const lacking = sides.find((side) => side[system] === null);
  const key = system === 'redis' ? 'readings.profile-no-redis' : 'readings.profile-no-mongodb';
  if (lacking) throw appError('bad_request', key, { name: lacking.profile.name });
}
