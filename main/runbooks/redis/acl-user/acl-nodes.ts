// What every node says of its users, and of how it signs in at others. Passwords are hashes here, and go nowhere else.

import { presentIn } from '../../../../shared/model/health.ts';
import { formatAddress } from '../../../../shared/address.ts';
import { appError, errorPart } from '../../../kit/app-error.ts';
import { clusterReading } from '../../readings/cluster-reading.ts';
import { redisOf } from '../../../steps/shared-reading.ts';
import { aclAllowsCommand } from '../../../servers/redis/acl/acl-rules.ts';
import { parseAclList, type AclUser } from '../../../servers/redis/acl/acl-user.ts';
import { readReplicationLogin, type ReplicationLogin } from '../../../servers/redis/acl/node-logins.ts';
import { parseInfo } from '../../../servers/redis/reading/parse-info.ts';
import type { RunbookContext } from '../../engine/runbook.ts';
import type { ServerName } from '../nodes/meeting.ts';
import {
  isReplicationLink,
  isSentinelClient,
  parseClientList,
  type ListedClient,
} from '../../../servers/redis/traffic/client-list.ts';

export interface NodeAclState extends ServerName {
  readonly users: ReadonlyMap<string, AclUser>;
  /** Marsad is signed in there as this user. */
  readonly marsad: string;
  readonly login: ReplicationLogin;
  /** Where it keeps its users for the next start. */
  readonly keeps: 'aclfile' | 'config' | 'nowhere';
}

/**
 * Replicas first: what goes wrong goes wrong there. Throws where a node refuses to tell, or Marsad may not change its users. `rights`: what else
 * it must be allowed, `config|set`.
 */
export async function readNodeAclStates(
  context: RunbookContext,
  rights: readonly string[] = [],
): Promise<readonly NodeAclState[]> {
  const { nodes } = await clusterReading(context);
  const live = Object.values(nodes)
    .filter(({ presence }) => presence === 'live')
    .toSorted((a, b) => Number(a.role === 'primary') - Number(b.role === 'primary') || (a.id < b.id ? -1 : 1));
  return Promise.all(live.map((node) => readAclNode(context, { id: node.id, label: formatAddress(node) }, rights)));
}

async function readAclNode(
  context: RunbookContext,
  { id, label }: ServerName,
  rights: readonly string[],
): Promise<NodeAclState> {
  const redis = redisOf(context);
  const [list, marsad, aclFile, info, login] = await Promise.all([
    redis.command(id, ['ACL', 'LIST']),
    redis.command(id, ['ACL', 'WHOAMI']),
    redis.command(id, ['CONFIG', 'GET', 'aclfile']),
    redis.command(id, ['INFO', 'server']),
    readReplicationLogin(redis, id),
  ]);
  const hasAclFile = Array.isArray(aclFile) && Boolean(aclFile[1]);
  const users = parseAclList(list);
  requireRights(label, users.get(String(marsad)), [hasAclFile ? 'acl|save' : 'config|rewrite', ...rights]);
  const hasConfig = Boolean(parseInfo(String(info)).get('config_file'));
  return {
    id,
    label,
    login,
    users,
    marsad: String(marsad),
    keeps: hasAclFile ? 'aclfile' : hasConfig ? 'config' : 'nowhere',
  };
}

/** Said before anything is changed: a run that may not go back must not begin. */
function requireRights(label: string, self: AclUser | undefined, rights: readonly string[]): void {
  const missing = ['acl|setuser', 'acl|deluser', ...rights].filter(
    (command) => self !== undefined && !aclAllowsCommand(self.rules, command),
  );
  if (missing.length === 0) return;
  throw appError('denied', 'redis.mayNot', {
    server: errorPart('server.redis', { where: label }),
    act: errorPart('redis.act.run', { command: missing.join(', ').replaceAll('|', ' ').toUpperCase() }),
    grant: missing.map((command) => `+${command}`).join(' '),
  });
}

/** Who is signed in as this user now, on any of these nodes. */
export async function clientsOfAclUser(
  context: RunbookContext,
  nodes: readonly ServerName[],
  user: string,
): Promise<readonly ListedClient[]> {
  const lists = await Promise.all(nodes.map(({ id }) => redisOf(context).command(id, ['CLIENT', 'LIST'])));
  return lists.flatMap(parseClientList).filter((client) => client.user === user);
}

export const isOfServers = (client: ListedClient): boolean => isReplicationLink(client) || isSentinelClient(client);

/** Names the nodes that should answer, and do not. */
export async function unresponsiveNodes(context: RunbookContext): Promise<readonly string[]> {
  const { nodes } = await clusterReading(context);
  return presentIn(nodes)
    .filter(({ presence }) => presence !== 'live')
    .map(formatAddress);
}

const SAVE_TIMEOUT_MS = 20_000;

/** Users may stand in a file of their own, beside the one with the settings. */
export async function saveAclNode(
  context: RunbookContext,
  { id, keeps }: Pick<NodeAclState, 'id' | 'keeps'>,
): Promise<void> {
  const redis = redisOf(context);
  if (keeps === 'aclfile') await redis.command(id, ['ACL', 'SAVE'], { timeoutMs: SAVE_TIMEOUT_MS });
  if (keeps === 'nowhere') return;
  await redis.command(id, ['CONFIG', 'REWRITE'], { timeoutMs: SAVE_TIMEOUT_MS });
}
