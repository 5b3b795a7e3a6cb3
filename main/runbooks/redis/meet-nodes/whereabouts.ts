// Asks servers which cluster node they are, and at which address their peers can reach them now.

import { formatAddress } from '../../../../shared/address.ts';
import { presentIn } from '../../../../shared/model/health.ts';
import { redisOf } from '../../../steps/shared-reading.ts';
import { unjoinedNodeId, type RedisNodeView, type RedisReading } from '../../../servers/redis/redis-access.ts';
import type { RunbookContext } from '../../engine/runbook.ts';
import type { ServerName } from '../nodes/meeting.ts';
import { clusterMeetIp, type ClusterMeetAddress } from '../nodes/outsider.ts';

/** `id` is the name by which Marsad reaches it. */
export interface LocatedClusterNode extends ServerName {
  readonly nodeId: string;
  readonly place: ClusterMeetAddress;
}

const TIMEOUT = { timeoutMs: 2000 } as const;

/** Throws where the server does not answer, or is no cluster node. */
export async function identifyNodeAtAddress(context: RunbookContext, address: string): Promise<LocatedClusterNode> {
  const [redis, id] = [redisOf(context), unjoinedNodeId(address)];
  const own = (await redis.viewOf(id, TIMEOUT)).find(({ isMyself }) => isMyself)!;
  const questions = [
    ['CONFIG', 'GET', 'cluster-announce-ip'],
    ['CLIENT', 'INFO'],
  ];
  const [announced, client] = await redis.pipeline(id, questions, TIMEOUT);
  // Its own line is no help here: it keeps the IP address that the node had before the restart.
  const host = (Array.isArray(announced) && String(announced[1] ?? '')) || clusterMeetIp(address, String(client));
  return { id, label: address, nodeId: own.id, place: { host, port: own.port, busPort: own.busPort } };
}

/** The nodes of this cluster that answer, at a seed or elsewhere, although the cluster has a wrong address of them. */
export async function nodesAtNewAddresses(
  context: RunbookContext,
  { nodes, views }: RedisReading,
): Promise<readonly LocatedClusterNode[]> {
  const known = presentIn(nodes).filter(({ hasMoved }) => hasMoved);
  const addresses = new Set([...(context.profile.redis?.seeds ?? []), ...known.map(formatAddress)]);
  const answers = await Promise.allSettled([...addresses].map((address) => identifyNodeAtAddress(context, address)));
  const lines = Object.values(views).flat();
  return answers
    .flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : []))
    .filter(({ nodeId, place }) => {
      const node = nodes[nodeId];
      if (node === undefined || node.hasMoved) return node !== undefined;
      // An open console may reach it as before, by a name or a forwarded port, while its peers dial another address.
      if (lines.some((line) => line.id === nodeId && leadsElsewhere(line, place))) return true;
      return node.presence !== 'live' && node.presence !== 'unread' && formatAddress(place) !== formatAddress(node);
    });
}

/**
 * Another host alone may be a second way to the same node, so the peer must also have lost its link. It suspects the node only a node
 * timeout later.
 */
function leadsElsewhere({ host, port, flags, linkState }: RedisNodeView, place: ClusterMeetAddress): boolean {
  const isUnheard = linkState === 'disconnected' || flags.includes('fail?') || flags.includes('fail');
  if (isUnheard) return formatAddress({ host, port }) !== formatAddress(place);
  return port !== place.port;
}

/** The nodes that answer where the cluster knows them. */
export function nodesAtKnownAddresses({ nodes, views }: RedisReading): readonly LocatedClusterNode[] {
  return presentIn(nodes).flatMap((node) => {
    const own = views[node.id]?.find(({ isMyself }) => isMyself);
    if (own?.id !== node.id || node.hasMoved) return [];
    const place = { host: own.host || node.host, port: own.port, busPort: own.busPort };
    return [{ id: node.id, label: formatAddress(node), nodeId: node.id, place }];
  });
}
