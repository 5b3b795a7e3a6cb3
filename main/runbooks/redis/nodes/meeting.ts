// Makes servers of a cluster know each other. Nothing else may follow before every node lists every other: a replica cannot follow a
// primary it does not know, and nobody votes for a node he has not heard of.

import { AppError } from '../../../../shared/errors.ts';
import { formatAddress } from '../../../../shared/address.ts';
import { appError } from '../../../kit/app-error.ts';
import { clusterReading } from '../../readings/cluster-reading.ts';
import { redisOf } from '../../../steps/shared-reading.ts';
import { unjoinedNodeAddress, type RedisNodeView } from '../../../servers/redis/redis-access.ts';
import type { Reading } from '../../../steps/step.ts';
import type { RunbookContext, StepContext } from '../../engine/runbook.ts';
import { readUnjoinedNode, type ClusterMeetAddress } from './outsider.ts';
import { someOf, textsOf } from '../../../../shared/text.ts';
import type en from './en.json';

const text = textsOf<typeof en>();

/** A node id, or the name that `unjoinedNodeId` gives; and `host:port`. */
export interface ServerName {
  readonly id: string;
  readonly label: string;
}

const VIEW_TIMEOUT_MS = 2000;
const MEETING_MS = 60_000;
const POLL_MS = 100;
/** A handshake takes a moment; after that a meeting may have been lost on the way. */
const AGAIN_MS = 2000;
/** Gossip brings the rest: in a large cluster not every pair has to be introduced. */
const MAX_MEETINGS = 50;

/** The nodes that answer now. */
export async function liveClusterNodes(context: RunbookContext): Promise<readonly ServerName[]> {
  const { nodes } = await clusterReading(context);
  return Object.values(nodes)
    .filter(({ presence, flags }) => presence === 'live' && !flags.includes('handshake'))
    .map((node) => ({ id: node.id, label: formatAddress(node) }));
}

export function readClusterNodesFrom(context: RunbookContext, { id }: ServerName): Promise<readonly RedisNodeView[]> {
  return redisOf(context).viewOf(id, { timeoutMs: VIEW_TIMEOUT_MS });
}

/** The id by which the others know it. */
export async function nodeIdOf(context: RunbookContext, server: ServerName): Promise<string> {
  if (unjoinedNodeAddress(server.id) === undefined) return server.id;
  return (await readClusterNodesFrom(context, server)).find(({ isMyself }) => isMyself)?.id ?? '';
}

interface Pair {
  readonly from: ServerName;
  readonly to: ServerName;
}

/** Finds nodes that do not list each other yet. Throws where one of them does not answer. */
export async function findUnmetNodePairs(
  context: RunbookContext,
  servers: readonly ServerName[],
): Promise<readonly Pair[]> {
  const views = await Promise.all(servers.map((server) => readClusterNodesFrom(context, server)));
  const ids = views.map((view) => view.find(({ isMyself }) => isMyself)?.id);
  return servers.flatMap((from, index) => {
    const known = new Set(views[index]!.filter(({ flags }) => !flags.includes('handshake')).map(({ id }) => id));
    return servers.filter((_, other) => !known.has(ids[other] ?? '')).map((to) => ({ from, to }));
  });
}

/** Two that do not know each other need one introduction: the later one calls. */
function introductions(strangers: readonly Pair[], servers: readonly ServerName[]): readonly Pair[] {
  const isStranger = (from: ServerName, to: ServerName): boolean =>
    strangers.some((pair) => pair.from === from && pair.to === to);
  return strangers.filter(({ from, to }) => servers.indexOf(from) > servers.indexOf(to) || !isStranger(to, from));
}

/** Resolves when each of them lists all others. Members come first and newcomers last: those call, because a member's address is certain. */
export async function meetNodes(context: StepContext, servers: readonly ServerName[]): Promise<void> {
  const places = new Map<ServerName, ClusterMeetAddress>();
  const deadlineMs = performance.now() + MEETING_MS;
  const [host] = servers;
  let meetAtMs = 0;
  let isFirst = true;
  let last: unknown;
  for (;;) {
    const strangers = await findUnmetNodePairs(context, servers).catch((error: unknown) => {
      last = error;
      return null; // one of them is busy: asked again
    });
    if (strangers?.length === 0) return;
    const nowMs = performance.now();
    if (nowMs > deadlineMs) throw notMet(strangers, last);
    if (strangers !== null && nowMs > meetAtMs) {
      const pairs = introductions(strangers, servers).filter(({ to }) => !isFirst || to === host);
      await Promise.all(pairs.slice(0, MAX_MEETINGS).map((pair) => meet(context, pair, places)));
      isFirst = false;
      meetAtMs = nowMs + AGAIN_MS;
    }
    await context.clock.sleep(POLL_MS, context.signal);
  }
}

async function meet(
  context: StepContext,
  { from, to }: Pair,
  places: Map<ServerName, ClusterMeetAddress>,
): Promise<void> {
  const place = places.get(to) ?? (await placeOf(context, to));
  places.set(to, place);
  await redisOf(context).command(from.id, [
    ...['CLUSTER', 'MEET', place.host],
    ...[String(place.port), String(place.busPort)],
  ]);
}

async function placeOf(context: RunbookContext, server: ServerName): Promise<ClusterMeetAddress> {
  const address = unjoinedNodeAddress(server.id);
  if (address !== undefined) return (await readUnjoinedNode(context, address)).place;
  const own = (await readClusterNodesFrom(context, server)).find(({ isMyself }) => isMyself);
  if (own !== undefined && own.host !== '') return own;
  return (await readUnjoinedNode(context, server.label)).place;
}

function notMet(strangers: readonly Pair[] | null, last: unknown): AppError {
  if (strangers === null) return last as AppError;
  const pairs = someOf(
    strangers.map(({ from, to }) => `${from.label} → ${to.label}`),
    5,
  );
  return appError('timeout', 'redis.nodes-do-not-meet', { pairs });
}

/** A dead node holds nobody up; one that is suspected or joining might. */
export async function checkMembershipStable(context: RunbookContext): Promise<Reading> {
  const { nodes } = await clusterReading(context);
  const restless = Object.values(nodes).filter(({ flags }) =>
    flags.some((flag) => flag === 'handshake' || flag === 'fail?'),
  );
  const names = someOf(restless.map(formatAddress));
  return {
    ok: restless.length === 0,
    text: restless.length === 0 ? text('calm.ok') : text('calm.not', { nodes: names }),
  };
}
