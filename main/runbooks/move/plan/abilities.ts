// What each side lets a move do: set a fence, and read its log. Managed services withhold both.

import type { Document } from 'mongodb';
import type { MovedSystem } from '../../../../shared/model/move.ts';
import { onMongoOf } from '../../../between/side.ts';
import { isRefusal, unknownIf } from '../../../kit/evidence.ts';
import { canReadOplog } from '../../../servers/mongo/oplog/find-entry.ts';
import { readUserPrivileges } from '../../../servers/mongo/user-privileges.ts';
import { deniedCommands } from '../../../servers/redis/bulk/write-limits.ts';
import { readRedisWithRetry } from '../../../servers/redis/reading/read-with-retry.ts';
import { parseReplicationSourceState } from '../../../servers/redis/replication/server-state.ts';
import { readShards } from '../../../between/move/redis/shard-logs.ts';
import type { RunbookContext } from '../../engine/runbook.ts';
import { readNodeAclStates } from '../../redis/acl-user/acl-nodes.ts';

export interface Abilities {
  readonly unfenced: MovedSystem[];
  readonly unlogged: MovedSystem[];
  /** The Redis nodes that keep their users in no file. */
  readonly forgetful: readonly string[];
}

export const hasAction = (privileges: readonly Document[], action: string): boolean =>
  privileges.some(({ actions }) => actions.includes(action) || actions.includes('anyAction'));

export async function readAbilities(side: RunbookContext, systems: readonly MovedSystem[]): Promise<Abilities> {
  const found = await Promise.all(
    systems.map(async (system) => ({ system, ...(await (system === 'redis' ? ofRedis : ofMongo)(side)) })),
  );
  const lacking = (what: 'hasFence' | 'hasLog'): MovedSystem[] =>
    found.filter((each) => !each[what]).map(({ system }) => system);
  return {
    unfenced: lacking('hasFence'),
    unlogged: lacking('hasLog'),
    forgetful: found.flatMap(({ forgetful }) => forgetful),
  };
}

async function ofRedis(side: RunbookContext) {
  const redis = side.redis!;
  await readRedisWithRetry(redis);
  // Marsad's second user has the password of its first, and a token or a certificate names one user.
  const mayFence = side.profile.redis!.signIn === undefined && !redis.isBehindProxy();
  const [nodes, withheld, denied, shards] = await Promise.all([
    mayFence ? readNodeAclStates(side).catch(unknownIf(isRefusal)) : null,
    redis.withheld(['PSYNC', 'REPLCONF']),
    deniedCommands(redis, [['PSYNC', '?', '-1'], ['REPLCONF']]),
    readShards(redis, side.signal),
  ]);
  // A lone primary with min-replicas-to-write would count Marsad as a replica.
  const lone = shards.filter(({ replicas }) => replicas.length === 0);
  const infos = await Promise.all(lone.map(({ primary }) => redis.command(primary.id, ['INFO', 'replication'])));
  const wouldCount = infos.some((info) => parseReplicationSourceState(String(info)).countsReplicas);
  const forgetful = (nodes ?? []).filter(({ keeps }) => keeps === 'nowhere').map(({ label }) => label);
  return { hasFence: nodes !== null, hasLog: withheld.length + denied.length === 0 && !wouldCount, forgetful };
}

async function ofMongo(side: RunbookContext) {
  const client = side.mongo!.client();
  const [privileges, hasLog] = await onMongoOf(side, () =>
    Promise.all([readUserPrivileges(client), canReadOplog(client)]),
  );
  const hasFence =
    privileges === null ||
    ['setUserWriteBlockMode', 'bypassWriteBlockingMode'].every((action) => hasAction(privileges, action));
  return { hasFence, hasLog, forgetful: [] };
}
